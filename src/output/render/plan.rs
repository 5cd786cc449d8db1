//! Renders a plan for the terminal: its objects, steps, checks, errors and totals.

use std::{collections::BTreeSet, fmt::Write as _};

use anstyle::Style as Ansi;

use super::{
    access::access,
    cost::summarize_impact,
    detail::Detail,
    diff::objects,
    foreign::{foreign_field_count_notice, foreign_fields_section},
    keys::keys,
    steps::render_steps,
    style::{Style, bytes, count, escaped, plain, verbatim, when},
    volatile::{DATABASE, LEADER},
};
use crate::{
    plan::{
        self, Against, Allowances, Check, CheckKind, CheckOutcome, Code, Digest, Ending, Etcd, Grants, Plan,
        Warning, helm::is_helm_release_file, subcommand,
    },
    report::{self, Unfinished, format_failed_reads, in_numbers, short_name},
    value::{
        command::{Command, Target},
        member::{Member, Role, quorum},
        message::{Message, message},
        object::Kind,
    },
};

/// Explains why an incomplete plan must be followed by another plan.
const REPLAN_REASON: &str = "any remaining changes cannot be planned until these steps are done.";

/// The context needed to render a plan, as text or as JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct About<'a> {
    /// The stack file, as it was named on the command line.
    pub file: &'a str,
    /// The allowances that the user gave with `--allow-*` flags.
    pub permissions: &'a Allowances,
    /// The run that the plan resumes.
    pub unfinished: Option<&'a Unfinished>,
}

/// Options for rendering a plan as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct View<'a> {
    /// The stack file's name, the allowances and any unfinished run.
    pub about: About<'a>,
    /// The verbosity level.
    pub detail: Detail,
    /// Whether this run has already created the namespace. If so, a blocked plan must not say "Nothing was
    /// changed".
    pub made_namespace: bool,
    /// The apply command to suggest. `None` omits it, for example when `apply` is about to prompt, or in
    /// automation.
    pub hint: Option<Hint<'a>>,
    /// The plan's warnings that other plans have too. They are left out, because they are shown after all plans.
    pub shared_warnings: &'a [&'a Warning],
}

impl<'a> View<'a> {
    /// Returns a view that suggests no next command and leaves out no warnings. `verbosity` is the number of `-v` flags.
    pub(crate) fn new(about: About<'a>, verbosity: u8) -> Self {
        let detail = Detail::from_verbosity(verbosity);
        View { about, detail, made_namespace: false, hint: None, shared_warnings: &[] }
    }
}

/// The arguments for the suggested command that applies a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hint<'a> {
    /// Apply the stack file, with `--expect` to ensure that the plan has not changed.
    File {
        /// Whether to show the full digest. Without a terminal, `apply` rejects the short digest, which does not
        /// identify a plan reliably.
        whole_digest: bool,
        /// The stack file.
        target: &'a Target,
        /// The flags for the one-time operations.
        flags: &'a [String],
    },
    /// Apply the saved plan, which already contains the stack file, the operations and the digest.
    Saved {
        /// The saved plan.
        target: &'a Target,
    },
}

/// Returns a label and a sentence that explain what happens after an incomplete plan is applied.
fn follow_up_notice(plan: &Plan) -> [&'static str; 2] {
    if plan.resolved_intent.owes_rebuild() {
        return [
            "Afterwards: ",
            "`apply` raises the revision, so that clients' watches fail instead of missing changes. To do so, \
             it stops the members again and restores a copy of their data, which needs room on each volume. \
             That loses no writes, and the cluster gets a new ID.",
        ];
    }
    match plan.resolved_intent.restore.is_some() && plan.resolved_intent.rotate.is_empty() {
        true => [
            "Afterwards: ",
            "`apply` updates etcd's users and roles to match the stack file. If that takes read access away \
             or replaces a password, the members restart once more. Any other change needs a new plan.",
        ],
        false => ["Plan again afterwards: ", REPLAN_REASON],
    }
}

/// Returns a warning about the remaining work if the plan can be applied but is incomplete.
pub fn incomplete_plan_warning(plan: &Plan) -> Option<String> {
    (!plan.complete && plan.is_applicable() && !plan.is_empty()).then(|| follow_up_notice(plan).concat())
}

/// Returns true if the plan has no changes, read errors or `[once]` operations, so that one line describes it.
pub fn has_nothing_to_report(plan: &Plan) -> bool {
    plan.is_empty() && plan.failed_reads.is_empty() && plan.once.operations.is_empty()
}

/// Renders a plan for the terminal.
pub fn plan(plan: &Plan, view: View<'_>, style: Style) -> String {
    let sections = if has_nothing_to_report(plan) {
        let unmanaged = (view.detail >= Detail::Listed)
            .then(|| access(plan, style) + &foreign_fields_section(plan, style));
        vec![
            keys(plan, view.detail, style),
            render_empty_plan(plan, view, style),
            unmanaged.unwrap_or_default(),
            warnings_section(plan, view.shared_warnings, style),
        ]
    } else {
        vec![
            objects(plan, view.detail, style),
            access(plan, style),
            foreign_fields_section(plan, style),
            keys(plan, view.detail, style),
            render_steps(plan, style),
            checks_section(plan, style),
            warnings_section(plan, view.shared_warnings, style),
            blocked_section(plan, style),
            footer(plan, view, style),
        ]
    };
    header(plan, view, style) + &sections.concat() + &offline_notice(plan, style)
}

/// For an offline plan, returns the notice that it has no digest to approve. Otherwise returns an empty string.
fn offline_notice(plan: &Plan, style: Style) -> String {
    let Some(Against { file, .. }) = &plan.against else { return String::new() };
    let line = format!(
        "predicted from {file}, without contacting a cluster. This plan has no digest for `apply --expect`; \
         to get one, plan without --against."
    );
    style.line(&style.mind("Offline: "), 2, &line)
}

fn header(plan: &Plan, view: View<'_>, style: Style) -> String {
    let mut parts = vec![
        style.bold(&plan.stack),
        plan.against.as_ref().map_or_else(|| format!("context {}", escaped(&plan.target.context)), recording),
        format!("namespace {}{}", escaped(&plan.namespace), namespace_suffix(plan)),
    ];
    if plan.resolved_intent.end.is_some() && plan.blocked.is_empty() {
        parts.push(style.bad(subcommand(plan.resolved_intent.end)));
    }
    parts.extend(plan.digest.as_ref().map(|digest| format!("plan {}", escaped(digest.short()))));
    let mut text = format!("{}\n", style.join(2, &parts));
    if let Some(etcd) = &plan.etcd {
        let _infallible = writeln!(text, "{}", style.join(2, &describe_etcd_state(plan, etcd, style)));
    }
    if let Some(unfinished) = view.about.unfinished {
        let (first, words) = resumes(unfinished);
        text += &style.line(&style.mind(first), 2, &words);
    }
    text.push('\n');
    text
}

/// Describes the recording that an offline plan uses. Headers show this in place of the Kubernetes context.
pub fn recording(against: &Against) -> String {
    let applied = against.applied_at.map(|at| format!(", last applied {}", when(at)));
    format!("offline, against {}{}", escaped(&against.file), applied.unwrap_or_default())
}

/// Returns a label and a one-line description of an unfinished run.
pub fn resumes(unfinished: &Unfinished) -> (&'static str, String) {
    let Unfinished { who, started_at, digest: _, steps, asked_for, holds_lock } = unfinished;
    let asked = report::requested(asked_for);
    let first = if *holds_lock { "in progress: " } else { "resumes " };
    let from = format!("the apply by {}, started {}", short_name(who), when(*started_at));
    (first, format!("{from}, with {} of {} done{asked}", steps.done, count(steps.all, "step")))
}

/// Returns the suffix for the namespace in the header. A namespace that could not be read is "(unknown)".
fn namespace_suffix(plan: &Plan) -> &'static str {
    let is_created = plan.changes.iter().any(|change| change.key.kind == Kind::Namespace);
    let missing = plan.blocked.iter().any(|blocked| blocked.is(Code::NamespaceMissing));
    match plan.namespace_exists {
        true => "",
        false if is_created => " (new)",
        false if missing => " (missing)",
        false => " (unknown)",
    }
}

/// Returns the parts of the header line that describes etcd's current state: health, leader, database size and
/// alarms.
pub fn describe_etcd_state(plan: &Plan, etcd: &Etcd, style: Style) -> Vec<String> {
    let Etcd { cluster_id, members, healthy, has_quorum, leader, alarms, .. } = etcd;
    let (voters, learners): (Vec<&Member>, Vec<&Member>) =
        members.iter().partition(|member| member.role == Role::Voter);
    let up = voters.iter().filter(|voter| healthy.contains(&voter.name)).count();
    // Voters that we could not reach might still be healthy. If a quorum has just responded, most voters are healthy.
    let may_have_quorum = *has_quorum || plan.checks.iter().any(|check| check.kind == CheckKind::Quorum);
    let is_below_quorum = up < quorum(voters.len());
    let known = if is_below_quorum && may_have_quorum { "known to be " } else { "" };
    let health = format!("{up} of {} {known}healthy", count(voters.len(), "voter"));
    // Members keep reporting a deleted member as their leader until they notice that it is gone.
    let leader = match leader {
        Some(name) if is_below_quorum && *has_quorum => format!("{LEADER}{}", escaped(name)),
        _ if is_below_quorum && may_have_quorum => style.bad("quorum unknown"),
        _ if is_below_quorum => style.bad("no quorum"),
        Some(name) if healthy.contains(name) => format!("{LEADER}{}", escaped(name)),
        _ if *has_quorum => style.bad(&format!("{LEADER}unknown")),
        _ => style.bad("no leader"),
    };
    let mut parts = vec![
        format!("cluster {cluster_id}"),
        if up == voters.len() { health } else { style.bad(&health) },
        leader,
    ];
    // Recordings omit volatile values such as the database size. A size of 0 means that no member reported one.
    if plan.against.is_none() && etcd.db_size > 0 {
        parts.push(format_database_size(etcd));
    }
    if !learners.is_empty() {
        parts.insert(2, count(learners.len(), "learner"));
    }
    let kinds: BTreeSet<&str> = alarms.iter().map(|alarm| alarm.name.as_str()).collect();
    parts.extend(kinds.into_iter().map(|name| style.bad(&format!("alarm {}", escaped(name)))));
    parts
}

/// Formats the database size and the quota that the members run with. Falls back to the stack file's quota.
fn format_database_size(etcd: &Etcd) -> String {
    let size = bytes(u64::try_from(etcd.db_size).unwrap_or(0));
    match etcd.running_quota {
        Some(quota) => format!("{DATABASE}{size} of {}", bytes(quota)),
        None => format!("{DATABASE}{size} (quota {} in the stack file)", bytes(etcd.quota)),
    }
}

fn render_empty_plan(plan: &Plan, view: View<'_>, style: Style) -> String {
    match plan.resolved_intent.end {
        Some(Ending::Destroy) => return format!("{}\n", style.good("Nothing left to destroy.")),
        Some(Ending::Release) => return format!("{}\n", style.good("Nothing left to release.")),
        None => {}
    }
    let objects = count(plan.unchanged.len(), "object");
    let voters = count(plan.voters.after, "voter");
    let mut line = format!("{objects} and {voters} match {}.", view.about.file);
    if view.detail == Detail::Counted
        && let Some(foreign) = foreign_field_count_notice(plan)
    {
        let _infallible = write!(line, " {foreign}");
    }
    style.line(&style.good("No changes. "), 0, &line)
}

fn checks_section(plan: &Plan, style: Style) -> String {
    let done: Vec<Message> = plan
        .checks
        .iter()
        .filter_map(|check| match check.outcome {
            CheckOutcome::Pass => Some(message!("{detail} ok", detail = check.detail)),
            CheckOutcome::Fail => Some(message!("{detail}: NOT OK", detail = check.detail)),
            CheckOutcome::Unchecked => None,
        })
        .collect();
    let mut text = String::new();
    if !done.is_empty() {
        text += &style.line("Checked      ", 13, Message::join(done, " · "));
    }
    for (detail, names) in open(&plan.checks) {
        let line = message!("{names}: {detail}", names = names.join(", "), detail);
        text += &style.line("Not checked  ", 13, line);
    }
    with_trailing_blank_line(text)
}

/// Appends a blank line, unless `lines` is empty.
fn with_trailing_blank_line(lines: String) -> String {
    if lines.is_empty() { lines } else { lines + "\n" }
}

/// Returns the names of the checks that could not run, grouped by reason.
///
/// Some checks are repeated for each member. Each check's name is listed only once per reason.
pub fn open(checks: &[Check]) -> Vec<(&Message, Vec<&str>)> {
    let mut reasons: Vec<(&Message, Vec<&str>)> = Vec::new();
    for Check { kind, outcome, detail } in checks {
        if *outcome != CheckOutcome::Unchecked {
            continue;
        }
        let name = kind.display_name();
        match reasons.iter_mut().find(|(reason, _)| *reason == detail) {
            Some((_, names)) if names.contains(&name) => {}
            Some((_, names)) => names.push(name),
            None => reasons.push((detail, vec![name])),
        }
    }
    reasons
}

fn warnings_section(plan: &Plan, shared: &[&Warning], style: Style) -> String {
    let own = plan.warnings.iter().filter(|warning| !shared.contains(warning));
    let mut text: String = own.map(|warning| warning_lines(&warning.message, style)).collect();
    if !shared.is_empty() {
        let pointer =
            format!("{} shared with other stacks: see below the plans", count(shared.len(), "warning"));
        text += &warning_lines(&pointer.into(), style);
    }
    with_trailing_blank_line(text)
}

/// Renders a warning after a `!`. Any further lines of the message are indented.
pub(super) fn warning_lines(message: &Message, style: Style) -> String {
    let mark = format!("{} ", style.mind("!"));
    let rendered = message.text();
    let mut lines = rendered.lines().map(verbatim);
    let first = style.line(&mark, 2, lines.next().unwrap_or_default());
    lines.fold(first, |text, line| text + &style.line("    ", 6, line))
}

fn blocked_section(plan: &Plan, style: Style) -> String {
    let mut text = String::new();
    let mark = style.bad("✗");
    for reason in format_failed_reads(plan) {
        let _infallible = writeln!(text, "{}\n", style.wrap(&format!("{mark} "), 2, &reason));
    }
    // The next step has a line of its own, except in a plan of the operations in `[once]`.
    let describe_help =
        if plan.once.operations.is_empty() { plan::Help::without_next_step } else { plan::Help::message };
    text + &blockers(&plan.blocked, describe_help, style)
}

/// Renders the reasons that block a plan, each with its facts and its help.
pub(crate) fn blockers(
    all: &[plan::Blocked],
    describe_help: fn(&plan::Help) -> Message,
    style: Style,
) -> String {
    let mut text = String::new();
    let mark = style.bad("✗");
    for blocked in all {
        text += &style.line(&format!("{mark} "), 2, &blocked.reason);
        for plan::Fact { label, text: fact } in &blocked.facts {
            let first = format!("    {}", style.dim(&format!("{label:<9}")));
            // Users copy commands and flags, and a line break inside their quotes would change a value.
            let shown = fact.text();
            text += &if label == plan::Fact::COMMAND || shown.starts_with("--take ") {
                format!("{first}{}\n", plain(&shown))
            } else {
                style.line(&first, 13, fact)
            };
        }
        if let Some(help) = &blocked.help {
            text += &style.line("  help: ", 8, describe_help(help));
        }
        let _infallible = writeln!(text, "  {}\n", style.dim(&blocked.code));
    }
    text
}

fn footer(plan: &Plan, view: View<'_>, style: Style) -> String {
    if !plan.is_applicable() {
        let reasons = count(report::reasons(plan).len(), "reason");
        let line = match view.made_namespace {
            false => format!("for {reasons}. Nothing was changed."),
            true => format!("for {reasons}. The namespace was created; nothing else was changed."),
        };
        return style.line(&style.bad("Blocked "), 0, &line) + &needed_table(plan, view, style);
    }
    let totals = style.wrap("Plan: ", 0, in_numbers(plan));
    let mut text = format!("{}\n", style.paint_lines(&totals, Ansi::new().bold()));
    text += &style.line("", 0, summarize_impact(plan));
    if let Some(rollback) = plan.rollback {
        let notice = format!("{}.", rollback.describe());
        text += &style.line("", 0, &notice);
    }
    if !plan.complete {
        let [when, what] = follow_up_notice(plan);
        text += &style.line(&style.mind(when), 0, what);
    }
    if !plan.once.operations.is_empty() {
        text += &style.line("Once: ", 2, plan.once.operations.join(", "));
    }
    let allowed = Grants(plan.grants().0.into_iter().filter(|grant| plan.once.gives(grant)).collect());
    for flag in allowed.flags() {
        text += &style.line("The token gives: ", 2, &flag);
    }
    let missing = view.about.permissions.missing(plan);
    for flag in missing.flags() {
        text += &style.line(&style.bad("Needs: "), 2, &flag);
    }
    if !missing.is_empty() {
        text += &needed_table(plan, view, style);
    }
    if let (Some(digest), Some(hint)) = (&plan.digest, view.hint) {
        let _infallible = writeln!(text, "\n{}", apply_hint(plan, digest, hint));
    }
    text
}

/// Renders the `[once]` table that would allow the plan. It is never wrapped, so that it can be copied. The plan of a
/// Helm release has a warning with the `--set` flag instead.
fn needed_table(plan: &Plan, view: View<'_>, style: Style) -> String {
    let Some(needed) = plan.once.needed.as_ref().filter(|_| !is_helm_release_file(view.about.file)) else {
        return String::new();
    };
    let impact = if plan.is_applicable() { String::new() } else { style.line("", 0, summarize_impact(plan)) };
    let table = String::from_iter(needed.toml.lines().map(|line| format!("  {}\n", escaped(line))));
    format!("{impact}\n{}\n{table}", style.line("", 0, needed.introduction(plan)))
}

/// Formats the suggested apply command. It is never wrapped, so that it can be copied.
fn apply_hint(plan: &Plan, digest: &Digest, hint: Hint<'_>) -> String {
    let needed = plan.flags_to_pass();
    let command = match hint {
        Hint::Saved { target } => Command::tool("apply").quoted_args(needed).with_target(target),
        Hint::File { whole_digest, target, flags } => {
            let digest = if whole_digest { digest.0.clone() } else { digest.short() };
            apply_command(plan, &digest, target, [flags, &needed].concat())
        }
    };
    format!("{}  {}", apply_label(plan), plain(&command.line()))
}

/// Returns the label for the command that applies a plan, such as `Apply it:`.
pub fn apply_label(plan: &Plan) -> &'static str {
    match plan.resolved_intent.end {
        Some(Ending::Destroy) => "Destroy it:",
        Some(Ending::Release) => "Release it:",
        None => "Apply it:",
    }
}

/// Returns the command that applies exactly this plan. `flags` must already be quoted for a shell.
pub fn apply_command(plan: &Plan, digest: &str, target: &Target, flags: Vec<String>) -> Command {
    let command = Command::tool(subcommand(plan.resolved_intent.end));
    command.quoted_args(flags).args(["--expect", digest]).with_target(target)
}

#[cfg(test)]
mod tests {
    use super::{Check, CheckKind, CheckOutcome, open};

    #[test]
    fn a_check_that_was_skipped_for_several_members_is_listed_once_per_reason() {
        let checks = [
            (CheckKind::Nodes, "forbidden"),
            (CheckKind::Nodes, "forbidden"),
            (CheckKind::Volumes, "forbidden"),
            (CheckKind::Nodes, "forbidden"),
            (CheckKind::Nodes, "timed out"),
        ]
        .map(|(kind, reason)| Check::new(kind, CheckOutcome::Unchecked, reason));
        assert_eq!(
            open(&checks),
            [(&"forbidden".into(), vec!["nodes", "volumes"]), (&"timed out".into(), vec!["nodes"])]
        );
    }
}
