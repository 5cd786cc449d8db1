//! Renders the runs recorded in the journal, newest first.

use super::style::{Style, count, escaped, when};
use crate::{
    plan::Digest,
    report::{Audit, ChangedNames, Effects, Ended, Entry, History, NameList, short_name},
};

/// Renders a stack's history, with one paragraph per run.
pub fn history(history: &History, style: Style) -> String {
    let History { stack, namespace, runs } = history;
    let parts = [style.bold(stack), format!("namespace {}", escaped(namespace)), format_apply_count(runs)];
    let mut text = format!("{}\n", style.join(2, &parts));
    for run in runs {
        text.push('\n');
        text.push_str(&render_run(run, style));
    }
    text
}

fn format_apply_count(runs: &[Entry]) -> String {
    match runs.len() {
        0 => "no applies recorded".to_owned(),
        1 => "1 apply".to_owned(),
        more => format!("{more} applies"),
    }
}

fn render_run(run: &Entry, style: Style) -> String {
    let Entry { started_at, finished_at: _, who, digest, tool_version, steps, ended, .. } = run;
    let all = steps.all;
    let done = steps.done;
    let state = match ended {
        Ended::Finished => style.good("finished"),
        Ended::Stopped => style.mind("stopped"),
        Ended::GoesOn => style.mind("in progress, holds the lock"),
    };
    let progress = match ended {
        Ended::Finished => count(all, "step"),
        Ended::Stopped | Ended::GoesOn => format!("{done} of {}", count(all, "step")),
    };
    let first = [
        style.bold(&when(*started_at)),
        state,
        progress,
        format!("plan {}", Digest(escaped(digest)).short()),
    ];
    let mut text = format!("{}\n", style.join(2, &first));
    let who = if run.repairs.is_empty() { short_name(who) } else { "the guard" };
    let proofs = run.repairs.iter().map(|(repair, proof)| format!("{repair}: {proof}"));
    let approver = run.pipeline.approver.iter().map(|approver| format!("approved by: {approver}"));
    let job = run.pipeline.job.iter().map(|job| format!("job: {job}"));
    let origin = run.audit.iter().flat_map(describe_origin).chain(approver).chain(job);
    for line in [format!("by {who}, etcdctl-stack {tool_version}")].into_iter().chain(origin).chain(proofs) {
        text += &style.line("  ", 4, &line);
    }
    if !run.summary.is_empty() {
        text += &style.line("  ", 4, &run.summary);
    }
    let changes = run.audit.iter().flat_map(|audit| describe_changes(&audit.changed));
    for line in describe_effects(&run.effects).into_iter().chain(changes) {
        text += &style.line("  ", 4, &line);
    }
    if let Some(snapshot) = &run.snapshot {
        let line = format!("snapshot {}, revision {}", snapshot.path, snapshot.revision);
        text += &style.line("  ", 4, &line);
    }
    text
}

/// Returns a line for the Kubernetes user, and one for the Git commit if there is one.
fn describe_origin(audit: &Audit) -> Vec<String> {
    let user = match &audit.kubernetes_user {
        Some(user) => format!("Kubernetes user: {user}"),
        None => "Kubernetes user unknown, because the API server did not say".to_owned(),
    };
    let commit = audit.commit.as_ref().map(|commit| {
        let caveat = if commit.has_uncommitted_changes { ", with uncommitted changes" } else { "" };
        format!("Git commit: {:.12}{caveat}", commit.id)
    });
    [user].into_iter().chain(commit).collect()
}

fn describe_effects(Effects { allowances, access_began, access_ended }: &Effects) -> Vec<String> {
    describe_lists(&[("allowed", allowances), ("access began", access_began), ("access ended", access_ended)])
}

fn describe_changes(ChangedNames { settings, objects, users, roles }: &ChangedNames) -> Vec<String> {
    describe_lists(&[
        ("settings", settings),
        ("objects", objects),
        ("etcd users", users),
        ("etcd roles", roles),
    ])
}

/// Returns a labelled line for each list that is not empty.
fn describe_lists(lists: &[(&str, &NameList)]) -> Vec<String> {
    let describe = |(label, NameList { names, omitted }): &(&str, &NameList)| {
        let more = (*omitted > 0).then(|| format!("{omitted} more"));
        let parts = Vec::from_iter(names.iter().cloned().chain(more));
        (!parts.is_empty()).then(|| format!("{label}: {}", parts.join(", ")))
    };
    lists.iter().filter_map(describe).collect()
}
