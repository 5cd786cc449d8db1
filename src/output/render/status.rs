//! Renders the output of `status`. Members are shown in a table or, if the terminal is too narrow, on a few lines
//! each. No information is dropped to save space.

use std::{collections::BTreeSet, fmt::Write as _};

use unicode_width::UnicodeWidthStr as _;

use super::{
    path::{self, Problem},
    performance::performance_section,
    plan::recording,
    remedy::{advice, command_and_purpose},
    style::{Style, bytes, count, escaped, padded, when},
};
use crate::{
    plan::Advice,
    report::status::{
        CertificateStatus, Clue, ClusterStatus, MemberStatus, Next, Pending, PendingState, SOON, State,
    },
    value::{
        command::{Command, Target},
        member::Role,
        message::{Message, message},
        path_stage::PathStage,
        repair::Repair,
    },
};

/// Whether a status includes the members' performance metrics.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Metrics {
    /// As with `--verbose`.
    Shown,
    /// The default.
    Hidden,
}

/// Renders a cluster's status. `target` names the stack in suggested commands.
pub fn status(status: &ClusterStatus, target: &Target, metrics: Metrics, style: Style) -> String {
    let mut text = format!("{}\n\n", style.join(2, &header(status, style)));
    text.push_str(&member_table(&status.members, style));
    text.push_str(&problems_and_warnings(status, style));
    if !status.members.is_empty() {
        text.push('\n');
    }
    if metrics == Metrics::Shown {
        text.push_str(&performance_section(status, style));
    }
    for Fact { name, mark, words } in cluster_facts(status, style) {
        text += &style.line(&format!("{name:<14}{mark}"), 14, words);
    }
    for reason in &status.failed_reads {
        text += &style.line(&format!("{} ", style.bad("✗")), 2, reason);
    }
    text + &next_step(status, target, style).unwrap_or_default()
}

/// Renders the suggested next step: a specific fix if one is known, or else a `plan` or `apply` command.
pub(super) fn next_step(status: &ClusterStatus, target: &Target, style: Style) -> Option<String> {
    let exact = status
        .remedy
        .clone()
        .map(|remedy| advice(&Advice { remedy, last_resort: status.last_resort.clone() }, target, style));
    exact.or_else(|| Some(render_next_command(status.next?, target, style)))
}

pub(super) fn health_label(status: &ClusterStatus, style: Style) -> String {
    let state = state_name(status);
    match (status.restarting.len(), status.state) {
        (1, _) => style.bad(&format!("{state}: 1 member keeps restarting")),
        (members @ 2.., _) => style.bad(&format!("{state}: {members} members keep restarting")),
        (0, State::Absent) if status.snapshot.is_none() => style.mind(state),
        (0, State::Absent | State::Unhealthy) => style.bad(state),
        (0, State::Healthy) => style.good(state),
        (0, State::Hibernating) => style.mind(&format!("{state}: all members are stopped")),
        (0, State::Unknown) => style.bad(&format!("{state}: could not be checked")),
    }
}

/// Returns the cluster's state without any details.
pub(super) fn state_name(status: &ClusterStatus) -> &'static str {
    match status.state {
        State::Unhealthy => "UNHEALTHY",
        _ if !status.restarting.is_empty() => "UNSTABLE",
        State::Absent if status.snapshot.is_some() => "GONE",
        State::Absent => "not created yet",
        State::Healthy => "healthy",
        State::Hibernating => "hibernating",
        State::Unknown => "unknown",
    }
}

/// Renders one line per cluster, each followed by that cluster's problems and warnings.
pub fn statuses(all: &[(&str, Result<&ClusterStatus, Message>)], style: Style) -> String {
    let widest = all.iter().map(|(file, _)| escaped(file).width()).max().unwrap_or(0);
    let mut text = String::new();
    for (file, status) in all {
        let name = style.bold(&padded(&escaped(file), widest));
        let status = match status {
            Ok(status) => status,
            Err(reason) => {
                let _infallible =
                    writeln!(text, "{name}  {}", style.wrap(&style.bad("✗ "), widest + 4, reason));
                continue;
            }
        };
        let mut parts = vec![health_label(status, style)];
        parts.extend(status.voters_up.map(|up| count(up, "healthy voter")));
        parts.extend(describe_fault_tolerance(status, style));
        let version = status.members.iter().find_map(|member| member.version.as_deref());
        parts.extend(version.map(|version| format!("etcd {}", escaped(version))));
        let _infallible = writeln!(text, "{name}  {}", style.join(widest + 2, &parts));
        text.push_str(&problems_and_warnings(status, style));
    }
    let needing_attention =
        all.iter().filter(|(_, status)| status.as_ref().map_or(true, |status| status.needs_attention()));
    let _infallible = match (needing_attention.count(), count(all.len(), "stack")) {
        (0, _) => writeln!(text, "\nNo stack needs attention."),
        (1, all) => writeln!(text, "\n1 of {all} needs attention."),
        (needing_attention, all) => writeln!(text, "\n{needing_attention} of {all} need attention."),
    };
    text
}

fn header(status: &ClusterStatus, style: Style) -> Vec<String> {
    let health = health_label(status, style);
    let mut parts = vec![style.bold(&status.stack), format!("namespace {}", escaped(&status.namespace))];
    parts.extend(status.against.as_ref().map(recording));
    parts.extend(status.cluster_id.map(|id| format!("cluster {id}")));
    parts.push(health);
    parts.extend(describe_fault_tolerance(status, style));
    parts
}

/// Describes the quorum and how many more voters can fail. Returns `None` if that is unknown.
pub(super) fn describe_fault_tolerance(status: &ClusterStatus, style: Style) -> Option<String> {
    if status.state == State::Unknown {
        return None;
    }
    let quorum = status.quorum?;
    Some(match status.can_lose? {
        _ if status.voters_up? < quorum && status.has_quorum != Some(true) => style.bad("no quorum"),
        0 => style.mind(&format!("quorum {quorum}, can lose 0")),
        spare => format!("quorum {quorum}, can lose {spare}"),
    })
}

fn problems_and_warnings(status: &ClusterStatus, style: Style) -> String {
    let mind = format!("{} ", style.mind("!"));
    let notes = status.notes.iter().chain(&status.attention).map(|note| style.line(&mind, 2, note));
    path::render_problems(&collect_problems(status), style) + &notes.collect::<String>()
}

/// Collects member problems, cluster problems and alarms, in that order. Recent changes are attached to the last
/// problem before the alarms.
pub(super) fn collect_problems(status: &ClusterStatus) -> Vec<Problem> {
    let mut shown = BTreeSet::new();
    let member_problem = |member: &MemberStatus| {
        let unready = (!member.evidence.is_empty()).then_some("is not Ready");
        let problem = member.problem.as_deref().or(unready)?;
        let problem = message!("{name} {problem}", name = member.name, problem);
        let cause = member.cause.iter().map(|cause| message!("cause: {cause}", cause));
        let explained = cause.chain(member.likely.iter().map(path::format_likely_cause));
        let clues = Clue::format_new_clues(&member.evidence, &mut shown);
        Some((problem, explained.chain(clues).collect()))
    };
    let cluster_problem = |problem: &Message| {
        let mut failures = status
            .path
            .iter()
            .flat_map(|checked| checked.failures().iter().map(move |failure| (checked, failure)));
        let found = failures.find(|(checked, failure)| {
            Message::from(&failure.problem) == *problem && checked.stage != PathStage::Quorum
        });
        found.map_or_else(
            || (problem.clone(), Vec::new()),
            |(checked, failure)| path::describe_failure(checked, failure),
        )
    };
    let mut all: Vec<Problem> = status.members.iter().filter_map(member_problem).collect();
    all.extend(status.problems.iter().map(cluster_problem));
    if let Some((_, below)) = all.last_mut() {
        below.extend(status.changed.iter().map(path::format_recent_change));
    }
    all.extend(status.describe_alarms().into_iter().map(|alarm| (alarm.into(), Vec::new())));
    all
}

fn render_next_command(next: Next, target: &Target, style: Style) -> String {
    let (verb, purpose) = match next {
        Next::Apply => ("apply", "to create it"),
        Next::ApplyAgain => ("apply", "to resume"),
        Next::Plan => ("plan", "to see what is wrong"),
        Next::Rights => ("plan", "to list the missing permissions"),
    };
    command_and_purpose("Next: ", &Command::tool(verb).with_target(target), purpose, style)
}

pub(super) const TITLES: [&str; 8] =
    ["MEMBER", "ROLE", "HEALTH", "VERSION", "DATABASE", "NODE", "ZONE", "ID"];

fn member_table(members: &[MemberStatus], style: Style) -> String {
    if members.is_empty() {
        return String::new();
    }
    let rows: Vec<[String; 8]> = members.iter().map(member_cells).collect();
    let widest = |column: usize| {
        let cells = rows.iter().map(|row| row[column].width());
        cells.chain([TITLES[column].len()]).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..TITLES.len()).map(widest).collect();
    let table_width: usize = widths.iter().map(|width| width + 2).sum();
    if table_width > style.width + 2 {
        return rows.iter().map(|row| member_card(row, style)).collect();
    }
    let line = |cells: [String; 8]| {
        let padded: Vec<String> =
            cells.iter().zip(&widths).map(|(cell, width)| padded(cell, *width)).collect();
        format!("{}\n", padded.join("  ").trim_end())
    };
    let head = line(TITLES.map(|title| style.dim(title)));
    std::iter::once(head).chain(rows.into_iter().map(line)).collect()
}

/// Returns the escaped cells of a member's row, in the order of `TITLES`.
pub(super) fn member_cells(member: &MemberStatus) -> [String; 8] {
    let dash = || "-".to_owned();
    let role = match (member.role, member.leader) {
        (_, Some(true)) => "leader",
        (Some(Role::Voter), _) => "voter",
        (Some(Role::Learner), _) => "learner",
        (None, _) if member.listed.is_none() => "unknown",
        (None, _) => "not listed",
    };
    let size = member.db_size.and_then(|size| u64::try_from(size).ok()).map(bytes);
    let database = match (size, member.quota) {
        (Some(size), Some(quota)) => format!("{size} of {}", bytes(quota)),
        (Some(size), None) => size,
        (None, _) => dash(),
    };
    [
        escaped(&member.name),
        role.to_owned(),
        match member.healthy {
            Some(true) => "ok",
            Some(false) => "NOT OK",
            None => "unknown",
        }
        .to_owned(),
        member.version.as_deref().map_or_else(dash, escaped),
        database,
        member.node.as_deref().map_or_else(dash, escaped),
        member.zone.as_deref().map_or_else(dash, escaped),
        member.id.map_or_else(dash, |id| id.to_string()),
    ]
}

/// Renders one member on several lines, for terminals that are too narrow for the table.
fn member_card(row: &[String; 8], style: Style) -> String {
    let [name, role, health, rest @ ..] = row;
    let named = TITLES[3..].iter().zip(rest).filter(|(_, cell)| *cell != "-");
    let mut rest: Vec<String> =
        named.map(|(title, cell)| format!("{} {cell}", title.to_lowercase())).collect();
    let head = style.wrap(&format!("{name}  "), 4, format!("{role}, {health}"));
    let Some(first) = rest.first_mut() else { return format!("{head}\n") };
    first.insert_str(0, "    ");
    format!("{head}\n{}\n", style.join(4, &rest))
}

/// A labelled row of cluster-wide information, shown below the member table.
pub(super) struct Fact {
    /// The label, such as `certificates`.
    pub name: &'static str,
    /// A coloured prefix such as `✗` or `pending:`. May be empty.
    pub mark: String,
    /// The text after the prefix.
    pub words: Message,
}

/// Returns the cluster-wide rows of the status, such as the address, certificates, backups and drift.
pub(super) fn cluster_facts(status: &ClusterStatus, style: Style) -> Vec<Fact> {
    let unmarked = |name, words: String| Fact { name, mark: String::new(), words: words.into() };
    let secrets = status.application_secrets.iter().map(|(key, state)| format!("{key} is {state}"));
    let address = status.address.clone().map(|address| unmarked("address", address));
    let stages = path::stage_summary_rows(&status.path).into_iter().map(|(name, words)| Fact {
        name,
        mark: String::new(),
        words,
    });
    let all = [
        secrets
            .reduce(|joined, secret| format!("{joined}, {secret}"))
            .map(|all| unmarked("applications", all)),
        certificate_expiry_fact(&status.certificates, style),
        describe_last_backup(status).map(|words| unmarked("last backup", words)),
        status.continuous_backup.map(|is_current| {
            let is_checked = status.stored_backups.is_some_and(|stored| stored.checked);
            let words = match (is_current, is_checked) {
                (true, true) => "up to date",
                (true, false) => "up to date, says the streamer; the store was not checked",
                (false, _) => "not up to date",
            };
            unmarked("change log", words.to_owned())
        }),
        status.guard_repairs.as_deref().map(|repairs| unmarked("guard", describe_guard_repairs(repairs))),
        status.auth.map(|enabled| unmarked("auth", if enabled { "on" } else { "off" }.to_owned())),
        Some(pending_changes_fact(&status.pending, style)),
        drift_fact(status.changed_by_others, style),
    ];
    address.into_iter().chain(stages).chain(all.into_iter().flatten()).collect()
}

pub(super) fn describe_last_backup(status: &ClusterStatus) -> Option<String> {
    match status.stored_backups {
        Some(stored) if stored.checked => {
            Some(stored.newest_snapshot.map_or("none in the store".to_owned(), when))
        }
        _ => Some(format!("{}, says the last Job; the store was not checked", when(status.last_backup?))),
    }
}

fn describe_guard_repairs(repairs: &[Repair]) -> String {
    let names: Vec<String> = repairs.iter().map(ToString::to_string).collect();
    if names.is_empty() { "only reports".to_owned() } else { format!("may repair: {}", names.join(", ")) }
}

fn certificate_expiry_fact(all: &[CertificateStatus], style: Style) -> Option<Fact> {
    let first = all.iter().min_by_key(|certificate| certificate.days_left)?;
    let days = count(usize::try_from(first.days_left.unsigned_abs()).unwrap_or(usize::MAX), "day");
    let when = match first.days_left {
        // `days_left` is rounded down, so -1 means that the certificate expired at most 24 hours ago.
        -1 => format!("{} EXPIRED within the last day", first.secret),
        ..0 => format!("{} EXPIRED {days} ago", first.secret),
        _ => format!("the next to expire is {} in {days}", first.secret),
    };
    let mark = match first.days_left {
        days if days < 0 => format!("{} ", style.bad("✗")),
        days if days < SOON => format!("{} ", style.mind("!")),
        _ => String::new(),
    };
    Some(Fact { name: "certificates", mark, words: format!("{}, {when}", all.len()).into() })
}

fn pending_changes_fact(Pending { state, summary }: &Pending, style: Style) -> Fact {
    let mark = match state {
        PendingState::None => style.good("applied: "),
        PendingState::Changes => style.mind("pending: "),
        PendingState::Blocked => style.bad("✗ "),
        PendingState::Unknown => style.bad("unknown: "),
    };
    Fact { name: "stack file", mark, words: summary.clone() }
}

fn drift_fact(changed: Option<usize>, style: Style) -> Option<Fact> {
    let (mark, words) = match changed? {
        0 => (style.good("none"), String::new()),
        all => (style.mind("! "), format!("{} outside this tool: see plan --drift", count(all, "change"))),
    };
    Some(Fact { name: "drift", mark, words: words.into() })
}
