//! Renders drift: changes made outside this tool since the last apply, and who made them.

use anstyle::Style as Ansi;
use serde_json::{Value, json};

use super::{
    field::{format_change, symbol},
    json::access_change_json,
    style::{Style, count, escaped, verbatim, when},
};
use crate::{
    plan::{AccessChange, Digest, Drift, Drifted, SetBy, Verb},
    report::{LastApply, short_name},
    value::object::ObjectKey,
};

/// Renders the drift report for the terminal.
pub fn drift(stack: &str, since: &LastApply, drift: &Drift, style: Style) -> String {
    let LastApply { digest, who, finished_at, destroyed, stack: _ } = since;
    let how = if *destroyed { "destroyed" } else { "applied" };
    let last = [format!("{how} {}", when(*finished_at)), format!("by {}", escaped(short_name(who)))];
    let plan = format!("plan {}", Digest(escaped(digest)).short());
    let parts: Vec<String> = [style.bold(stack)].into_iter().chain(last).chain([plan]).collect();
    let mut text = format!("{}\n", style.join(2, &parts));
    if *destroyed {
        return text + "No drift: the stack was destroyed. `apply` creates it again.\n";
    }
    if drift.is_none() {
        return text + "No drift: no objects or members have changed since the last apply.\n";
    }
    text.push('\n');
    text.push_str(&render_drifted_objects(drift, style));
    for member in &drift.added {
        let line =
            format!("member {} at {}: added by another tool or user", member.id, member.peer_urls.join(", "));
        text += &style.line(&format!("  {} ", style.good("+")), 6, &line);
    }
    for name in &drift.removed {
        let line = format!("member {name}: no longer in etcd's member list");
        text += &style.line(&format!("  {} ", style.bad("-")), 6, &line);
    }
    for AccessChange { of, verb, detail } in &drift.access {
        let (symbol, line) = match verb {
            Some(Verb::Create) => (style.bad("-"), format!("{of}: deleted")),
            None if detail.is_empty() => (style.good("+"), format!("{of}: added by another tool or user")),
            None => {
                (style.good("+"), format!("{of}: added by another tool or user, with {}", detail.join(", ")))
            }
            _ => (
                style.mind("~"),
                format!("{of}: changed; an apply would correct this: {}", detail.join(", ")),
            ),
        };
        text += &style.line(&format!("  {symbol} "), 6, &line);
    }
    for (key, renewal) in &drift.renewals {
        text += &format!("  {} {}  {}\n", style.mind("~"), escaped(key), style.mind("DUE FOR RENEWAL"));
        text += &style.line("      ", 6, format!("`apply` would {renewal}"));
    }
    for reason in &drift.failed_reads {
        text += &style.line(&format!("  {} ", style.bad("✗")), 6, reason);
    }
    let totals = format_totals(drift);
    let line = if (Drift { renewals: Default::default(), ..drift.clone() }).is_none() {
        format!("Renewal due: nobody has changed the stack, but it has {totals}. Run `apply`.")
    } else {
        format!("Drift: {totals}. `plan` shows what `apply` would do about it.")
    };
    text + "\n" + &style.line("", 0, &line)
}

/// Lists the changed fields, grouped by object, and then the deleted objects.
fn render_drifted_objects(drift: &Drift, style: Style) -> String {
    let mut text = String::new();
    let mut last: Option<&ObjectKey> = None;
    for drifted in &drift.fields {
        if last != Some(&drifted.object) {
            text += &format!("  {} {}\n", style.mind("~"), escaped(&drifted.object));
            last = Some(&drifted.object);
        }
        text.push_str(&render_drifted_field(drifted, style));
    }
    for key in &drift.gone {
        text += &format!("  {} {}  {}\n", style.bad("-"), escaped(key), style.bad("DELETED"));
    }
    text
}

fn render_drifted_field(drifted: &Drifted, style: Style) -> String {
    let Drifted { object: _, path, applied, now, by } = drifted;
    let first = format!("      {} ", symbol(applied, now, style));
    let first = style.wrap(&first, 10, verbatim(&format_change(path, applied, now)));
    let who = style.wrap("          ", 12, describe_field_manager(by.as_ref()));
    format!("{first}\n{}\n", style.paint_lines(&who, Ansi::new().dimmed()))
}

fn describe_field_manager(by: Option<&SetBy>) -> String {
    let Some(SetBy { manager, subresource, time }) = by else {
        return "by an unknown tool or user".to_owned();
    };
    format!("by {}", crate::value::field::who(manager, subresource.as_deref(), time.as_deref()))
}

fn format_totals(drift: &Drift) -> String {
    let Drift { fields, gone, added, removed, access, failed_reads, renewals } = drift;
    let counts = [
        (fields.len(), "field", "changed"),
        (gone.len(), "object", "deleted"),
        (added.len() + removed.len(), "member", "added or removed"),
        (access.len(), "access setting", "changed"),
        (renewals.len(), "certificate", "due for renewal"),
        (failed_reads.len(), "read", "failed"),
    ];
    let mut parts: Vec<String> = Vec::new();
    for (number, noun, verb) in counts {
        if number > 0 {
            parts.push(format!("{} {verb}", count(number, noun)));
        }
    }
    parts.join(", ")
}

/// Renders the drift report as JSON.
pub fn drift_json(file: &str, stack: &str, since: &LastApply, drift: &Drift) -> Value {
    let mut document = json!({
        "format_version": super::json::FORMAT_VERSION,
        "tool_version": env!("CARGO_PKG_VERSION"),
        "stack": { "name": stack, "file": file },
        "since": since,
        "drifted": !drift.is_none(),
        "resource_drift": drift.fields.iter().map(field_json).collect::<Vec<_>>(),
        "gone": drift.gone.iter().map(ToString::to_string).collect::<Vec<_>>(),
        "members_added": drift.added,
        "members_removed": drift.removed,
        "diagnostics": drift.failed_reads.iter().map(|reason| json!({
            "severity": "error", "code": "plan::unread", "summary": reason, "detail": null,
        })).collect::<Vec<_>>(),
    });
    if !drift.access.is_empty() {
        document["access_changes"] = drift.access.iter().map(access_change_json).collect();
    }
    if !drift.renewals.is_empty() {
        let renewals = drift.renewals.iter();
        document["certificates_due"] =
            renewals.map(|(key, renewal)| json!({ "address": key.to_string(), "detail": renewal })).collect();
    }
    document
}

fn field_json(drifted: &Drifted) -> Value {
    let Drifted { object, path, applied, now, by } = drifted;
    json!({
        "address": object.to_string(),
        "kind": object.kind,
        "namespace": object.namespace,
        "name": object.name,
        "path": path,
        "before": applied,
        "after": now,
        "by": by,
    })
}

/// Returns the JSON drift report for a stack file that could not be checked. `diagnostics` gives the reasons.
pub fn json_without_drift(file: &str, diagnostics: &[Value]) -> Value {
    json!({
        "format_version": super::json::FORMAT_VERSION,
        "tool_version": env!("CARGO_PKG_VERSION"),
        "stack": { "file": file },
        "since": null,
        "drifted": null,
        "resource_drift": [],
        "diagnostics": diagnostics,
    })
}
