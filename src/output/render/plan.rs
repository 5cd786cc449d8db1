//! A plan for a person: objects, steps, checks, the reasons that block it, and one
//! line that counts.

use std::{collections::BTreeSet, fmt::Write as _};

use super::{
    access::access,
    cost::in_total,
    detail::Detail,
    diff::objects,
    foreign::{counted, kept},
    keys::keys,
    steps::steps,
    style::{Style, bytes, count, plain, when},
};
use crate::{
    plan::{self, Against, Check, Code, Digest, Ending, Etcd, Outcome, Plan},
    report::{self, Allowances, Unfinished, in_numbers, needed, short_name, unread},
    value::{
        member::{Member, Role, quorum},
        object::Kind,
        shell::inert,
    },
};

/// Why another plan is needed after this one.
const THEN: &str = "any remaining changes can only be planned once these steps are done.";

/// What a plan is shown with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct About<'a> {
    /// The stack file, as it was named on the command line.
    pub file: &'a str,
    /// What was allowed.
    pub permissions: &'a Allowances,
    /// The run that the plan resumes.
    pub unfinished: Option<&'a Unfinished>,
}

/// How a plan is shown to a person.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct View<'a> {
    /// What it is shown with.
    pub about: About<'a>,
    /// How much of it.
    pub detail: Detail,
    /// Whether the namespace was created first: then something was changed.
    pub made_namespace: bool,
    /// How the next command is shown; `None` if `apply` asks anyway, or if no
    /// person reads the output.
    pub hint: Option<Hint<'a>>,
}

/// What the next command needs, so that it can be copied. The targets come
/// from [`target`](super::target).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hint<'a> {
    /// The stack file is applied, if it still results in this plan.
    File {
        /// Whether the full digest is shown: without a terminal, `apply` rejects
        /// the short one, which does not identify a plan reliably.
        whole_digest: bool,
        /// The stack file.
        target: &'a str,
        /// The flags for the one-time operations.
        asked: &'a [String],
    },
    /// The saved plan is applied, which contains all of that.
    Saved {
        /// The saved plan.
        target: &'a str,
    },
}

/// What follows a plan that is not complete.
fn afterwards(plan: &Plan) -> [&'static str; 2] {
    match plan.intended.restore.is_some() && plan.intended.rotate.is_empty() {
        true => [
            "Afterwards: ",
            "`apply` sets users and roles as the stack file says. Any other change needs a new plan.",
        ],
        false => ["Plan again afterwards: ", THEN],
    }
}

/// The warning that another plan is needed after this one, if one is.
pub fn plan_again(plan: &Plan) -> Option<String> {
    (!plan.complete && plan.is_applicable() && !plan.is_empty()).then(|| afterwards(plan).concat())
}

/// The plan as text.
pub fn plan(plan: &Plan, view: View<'_>, style: Style) -> String {
    let sections = if plan.is_empty() && plan.unread.is_empty() {
        let of_others = (view.detail >= Detail::Listed).then(|| access(plan, style) + &kept(plan, style));
        vec![
            keys(plan, view.detail, style),
            nothing_to_do(plan, view, style),
            of_others.unwrap_or_default(),
            notes(plan, style),
        ]
    } else {
        vec![
            objects(plan, view.detail, style),
            access(plan, style),
            kept(plan, style),
            keys(plan, view.detail, style),
            steps(plan, style),
            checked(plan, style),
            notes(plan, style),
            blocked(plan, style),
            footer(plan, view, style),
        ]
    };
    header(plan, view, style) + &sections.concat() + &offline(plan, style)
}

/// What a plan that was made without a cluster cannot be used for.
fn offline(plan: &Plan, style: Style) -> String {
    let Some(Against { file, .. }) = &plan.against else { return String::new() };
    let line = format!(
        "predicted from {}, without contacting a cluster. This plan has no digest for `apply --expect`; to \
         get one, plan without --against.",
        plain(file)
    );
    style.line(&style.mind("Offline: "), 2, &line)
}

fn header(plan: &Plan, view: View<'_>, style: Style) -> String {
    let mut parts = vec![
        style.bold(&plan.stack),
        plan.against.as_ref().map_or_else(|| format!("context {}", plain(&plan.target.context)), recording),
        format!("namespace {}{}", plan.namespace, new_marker(plan)),
    ];
    if plan.intended.end.is_some() && plan.blocked.is_empty() {
        parts.push(style.bad(report::command(plan.intended.end)));
    }
    parts.extend(plan.digest.as_ref().map(|digest| format!("plan {}", digest.short())));
    let mut text = format!("{}\n", style.join(2, &parts));
    if let Some(etcd) = &plan.etcd {
        let _infallible = writeln!(text, "{}", style.join(2, &running(plan, etcd, style)));
    }
    if let Some(unfinished) = view.about.unfinished {
        let (first, words) = resumes(unfinished);
        text += &style.line(&style.mind(first), 2, &words);
    }
    text.push('\n');
    text
}

/// What an offline plan is made from, instead of a context.
pub fn recording(against: &Against) -> String {
    let applied = against.applied_at.map(|at| format!(", last applied {}", when(at)));
    format!("offline, against {}{}", plain(&against.file), applied.unwrap_or_default())
}

/// The run that the plan resumes, in a line.
pub fn resumes(unfinished: &Unfinished) -> (&'static str, String) {
    let Unfinished { who, started_at, digest: _, steps, asked_for, holds_lock } = unfinished;
    let asked = report::requested(asked_for);
    let first = if *holds_lock { "in progress: " } else { "resumes " };
    let from = format!("the apply by {}, started {}", inert(short_name(who)), when(*started_at));
    (first, format!("{from}, with {} of {} done{asked}", steps.done, count(steps.all, "step")))
}

/// Nothing is claimed about a namespace that could not be read.
fn new_marker(plan: &Plan) -> &'static str {
    let made = plan.changes.iter().any(|change| change.key.kind == Kind::Namespace);
    let missing = plan.blocked.iter().any(|blocked| blocked.is(Code::NamespaceMissing));
    match plan.namespace_exists {
        true => "",
        false if made => " (new)",
        false if missing => " (missing)",
        false => " (unknown)",
    }
}

/// The etcd cluster in a line: what responds now, not what did earlier.
pub fn running(plan: &Plan, etcd: &Etcd, style: Style) -> Vec<String> {
    let Etcd { cluster_id, members, healthy, has_quorum, leader, alarms, .. } = etcd;
    let (voters, learners): (Vec<&Member>, Vec<&Member>) =
        members.iter().partition(|member| member.role == Role::Voter);
    let up = voters.iter().filter(|voter| healthy.contains(&voter.name)).count();
    // The voters that this tool could not ask may be working. If a quorum has just answered, some of them must be.
    let may_have_quorum = *has_quorum || plan.checks.iter().any(|check| check.name == plan::Check::QUORUM);
    let known = if up < quorum(voters.len()) && may_have_quorum { "known to be " } else { "" };
    let health = format!("{up} of {} {known}healthy", count(voters.len(), "voter"));
    // A member that was deleted is still the leader of those that have not
    // noticed.
    let leader = match leader {
        Some(name) if up < quorum(voters.len()) && *has_quorum => format!("leader {}", plain(name)),
        _ if up < quorum(voters.len()) && may_have_quorum => style.bad("quorum unknown"),
        _ if up < quorum(voters.len()) => style.bad("no quorum"),
        Some(name) if healthy.contains(name) => format!("leader {}", plain(name)),
        _ if *has_quorum => style.bad("leader unknown"),
        _ => style.bad("no leader"),
    };
    let mut parts = vec![
        format!("cluster {cluster_id}"),
        if up == voters.len() { health } else { style.bad(&health) },
        leader,
    ];
    // A recording does not hold what changes all the time. A size of 0 means that no member has reported one.
    parts.extend((plan.against.is_none() && etcd.db_size > 0).then(|| database(etcd)));
    if !learners.is_empty() {
        parts.insert(2, count(learners.len(), "learner"));
    }
    let kinds: BTreeSet<&str> = alarms.iter().map(|alarm| alarm.name.as_str()).collect();
    parts.extend(kinds.into_iter().map(|name| style.bad(&format!("alarm {}", plain(name)))));
    parts
}

/// The size of the database, and the quota that the members run with.
fn database(etcd: &Etcd) -> String {
    let size = bytes(u64::try_from(etcd.db_size).unwrap_or(0));
    match etcd.running_quota {
        Some(quota) => format!("database {size} of {}", bytes(quota)),
        None => format!("database {size} (quota {} in the stack file)", bytes(etcd.quota)),
    }
}

fn nothing_to_do(plan: &Plan, view: View<'_>, style: Style) -> String {
    match plan.intended.end {
        Some(Ending::Destroy) => return format!("{}\n", style.good("Nothing left to destroy.")),
        Some(Ending::Release) => return format!("{}\n", style.good("Nothing left to release.")),
        None => {}
    }
    let objects = count(plan.unchanged.len(), "object");
    let voters = count(plan.voters.after, "voter");
    let mut line = format!("{objects} and {voters} match {}.", view.about.file);
    if view.detail == Detail::Counted
        && let Some(foreign) = counted(plan)
    {
        let _infallible = write!(line, " {foreign}");
    }
    style.line(&style.good("No changes. "), 0, &line)
}

fn checked(plan: &Plan, style: Style) -> String {
    let done: Vec<String> = plan
        .checks
        .iter()
        .filter_map(|check| match check.outcome {
            Outcome::Pass => Some(format!("{} ok", check.detail)),
            Outcome::Fail => Some(format!("{}: NOT OK", check.detail)),
            Outcome::Unchecked => None,
        })
        .collect();
    let mut text = String::new();
    if !done.is_empty() {
        text += &style.line("Checked      ", 13, &done.join(" · "));
    }
    for (detail, names) in open(&plan.checks) {
        let line = format!("{}: {detail}", names.join(", "));
        text += &style.line("Not checked  ", 13, &line);
    }
    paragraph(text)
}

/// Lines with an empty one after them, if there are any.
fn paragraph(lines: String) -> String {
    if lines.is_empty() { lines } else { lines + "\n" }
}

/// What could not be checked, grouped by reason.
pub fn open(checks: &[Check]) -> Vec<(&str, Vec<&str>)> {
    let mut reasons: Vec<(&str, Vec<&str>)> = Vec::new();
    for Check { name, outcome, detail } in checks {
        if *outcome != Outcome::Unchecked {
            continue;
        }
        let name = Check::in_words(name);
        match reasons.iter_mut().find(|(reason, _)| reason == detail) {
            Some((_, names)) => names.push(name),
            None => reasons.push((detail, vec![name])),
        }
    }
    reasons
}

fn notes(plan: &Plan, style: Style) -> String {
    let mark = format!("{} ", style.mind("!"));
    let warning = |text: &String| {
        let mut lines = text.lines();
        let first = style.line(&mark, 2, lines.next().unwrap_or_default());
        lines.fold(first, |text, line| text + &style.line("    ", 6, line))
    };
    paragraph(plan.warnings.iter().map(warning).collect())
}

pub(crate) fn blocked(plan: &Plan, style: Style) -> String {
    let mut text = String::new();
    let mark = style.bad("✗");
    for reason in unread(plan) {
        let _infallible = writeln!(text, "{}\n", style.wrap(&format!("{mark} "), 2, &reason));
    }
    for blocked in &plan.blocked {
        text += &style.line(&format!("{mark} "), 2, &blocked.reason);
        for plan::Fact { label, text: fact } in &blocked.facts {
            let first = format!("    {}", style.dim(&format!("{label:<9}")));
            text += &match label.as_str() {
                plan::Fact::COMMAND => format!("{first}{}\n", plain(fact)),
                // It is meant to be copied, and a line break within its quotes would change the value.
                _ if fact.starts_with("--take ") => {
                    format!("{first}{}\n", plain(fact))
                }
                _ => style.line(&first, 13, fact),
            };
        }
        if let Some(help) = &blocked.help {
            text += &style.line("  help: ", 8, help);
        }
        let _infallible = writeln!(text, "  {}\n", style.dim(&blocked.code));
    }
    text
}

fn footer(plan: &Plan, view: View<'_>, style: Style) -> String {
    if !plan.is_applicable() {
        let reasons = count(plan.blocked.len() + unread(plan).len(), "reason");
        let line = match view.made_namespace {
            false => format!("for {reasons}. Nothing was changed."),
            true => format!("for {reasons}. The namespace was created; nothing else was changed."),
        };
        return style.line(&style.bad("Blocked "), 0, &line);
    }
    let mut text = format!("{}\n", style.bold(&style.wrap("Plan: ", 0, &in_numbers(plan))));
    text += &style.line("", 0, &in_total(plan));
    if !plan.complete {
        let [when, what] = afterwards(plan);
        text += &style.line(&style.mind(when), 0, what);
    }
    for flag in view.about.permissions.missing(plan).flags() {
        text += &style.line(&style.bad("Needs: "), 2, &flag);
    }
    if let (Some(digest), Some(hint)) = (&plan.digest, view.hint) {
        let _infallible = writeln!(text, "\n{}", apply_it(plan, digest, hint));
    }
    text
}

/// On one line, however long: it is meant to be copied.
fn apply_it(plan: &Plan, digest: &Digest, hint: Hint<'_>) -> String {
    let needed = needed(plan).flags();
    let (first, command) = match hint {
        Hint::Saved { target } => {
            let flags: String = needed.iter().map(|flag| format!(" {flag}")).collect();
            (command(plan, "", "", &[]).0, format!("etcdctl-stack apply {target}{flags}"))
        }
        Hint::File { whole_digest, target, asked } => {
            let digest = if whole_digest { digest.0.clone() } else { digest.short() };
            command(plan, &digest, target, &[asked, &needed].concat())
        }
    };
    format!("{first}  {command}")
}

/// The command that applies exactly this plan, and what introduces it.
pub fn command(plan: &Plan, digest: &str, target: &str, flags: &[String]) -> (&'static str, String) {
    let flags: String = flags.iter().map(|flag| format!(" {flag}")).collect();
    let end = plan.intended.end;
    let first = match end {
        Some(Ending::Destroy) => "Destroy it:",
        Some(Ending::Release) => "Release it:",
        None => "Apply it:",
    };
    let command = report::command(end);
    (first, format!("etcdctl-stack {command} {target}{flags} --expect {digest}"))
}
