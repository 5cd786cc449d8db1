//! Renders `status` as HTML: an overview table, followed by a section for each cluster.

use jiff::Timestamp;
use maud::{Html, html};

use super::{
    Tone, badge,
    members::{gauge, members},
    note_list, page, render_code_spans,
};
use crate::{
    output::render::{
        size,
        status::{
            Fact, TITLES, cluster_facts, collect_problems, describe_fault_tolerance, describe_last_backup,
            health_label, member_cells, next_step, state_name,
        },
        style::{PLAIN, count, verbatim},
    },
    report::status::{ClusterStatus, MemberStatus, PendingState, State},
    value::{command::Target, message::Message},
};

/// A stack file's name, the stack's status or an error message, the kubeconfig context that the file sets,
/// and the target for suggested commands.
type Row<'a> = (&'a str, Result<&'a ClusterStatus, Message>, Option<&'a str>, Target);

/// Renders the status of the clusters as an HTML page. Clusters that need attention come first.
pub fn clusters(all: &[Row<'_>], made_at: Timestamp) -> String {
    let mut sorted: Vec<&Row<'_>> = all.iter().collect();
    sorted.sort_by_key(|row| status_tone(row));
    let needing_attention = all.iter().filter(|row| status_tone(row) < Tone::Calm).count();
    let title = match all {
        [(_, Ok(status), ..)] => format!("{} · etcd", status.stack),
        _ => count(all.len(), "etcd cluster"),
    };
    let content = html! {
        @if all.len() > 1 {
            h1 { (count(all.len(), "cluster")) }
            p { (match needing_attention {
                0 => "None of them needs attention.".to_owned(),
                1 => "1 needs attention.".to_owned(),
                _ => format!("{needing_attention} need attention."),
            }) }
            (overview_table(&sorted))
        }
        @for (index, row) in sorted.iter().enumerate() { (cluster_section(index, row, all.len() == 1)) }
    };
    page(&title, made_at, content)
}

fn status_tone((_, status, ..): &Row<'_>) -> Tone {
    match status {
        Err(_) => Tone::Bad,
        Ok(status) => match status.state {
            State::Unhealthy | State::Unknown => Tone::Bad,
            State::Absent => Tone::Calm,
            _ if status.needs_attention() => Tone::Mind,
            State::Hibernating => Tone::Calm,
            State::Healthy => Tone::Good,
        },
    }
}

fn overview_table(all: &[&Row<'_>]) -> Html {
    let has_contexts = all.iter().any(|row| row.2.is_some());
    html! {
        div.wide tabindex="0" role="region" aria-label="All clusters" {
            table {
                thead { tr {
                    th scope="col" { "Cluster" }
                    @if has_contexts { th scope="col" { "Context" } }
                    @for title in ["State", "Members", "etcd", "Database", "Last backup", "Stack file"] {
                        th scope="col" { (title) }
                    }
                } }
                tbody { @for (index, row) in all.iter().enumerate() { (overview_row(index, row, has_contexts)) } }
            }
        }
    }
}

fn overview_row(index: usize, row: &Row<'_>, has_contexts: bool) -> Html {
    let context = html! { @if has_contexts { td { (row.2.unwrap_or("-")) } } };
    let anchor = format!("#c{index}");
    let Ok(status) = &row.1 else {
        return html! { tr {
            th scope="row" { a href=(anchor) { (row.0) } }
            (context)
            td colspan="6" { (badge(Tone::Bad, "unknown")) }
        } };
    };
    let version = status.members.iter().find_map(|member| member.version.as_deref()).unwrap_or("-");
    let last_backup = describe_last_backup(status).unwrap_or_else(|| "-".to_owned());
    let applied = match status.pending.state {
        PendingState::None => "applied",
        PendingState::Changes => "pending changes",
        PendingState::Blocked => "blocked",
        PendingState::Unknown => "unknown",
    };
    html! { tr {
        th scope="row" { a href=(anchor) { (status.stack) } " " small { (status.namespace) } }
        (context)
        td { (badge(status_tone(row), state_name(status))) }
        td { (members(status)) }
        td { (version) }
        td { (fullest_database_gauge(&status.members)) }
        td { (last_backup) }
        td { (applied) }
    } }
}

/// Renders a usage gauge for the member whose database is closest to its quota.
fn fullest_database_gauge(members: &[MemberStatus]) -> Html {
    let share = |member: &MemberStatus| {
        let quota = i64::try_from(member.quota?).ok().filter(|quota| *quota > 0)?;
        Some((member.db_size? * 100 / quota, member.db_size?, quota))
    };
    let Some((percent, used, quota)) = members.iter().filter_map(share).max() else { return html! { "-" } };
    let bytes = |number: i64| size(u64::try_from(number).unwrap_or_default());
    let words = format!("{} of {}", bytes(used), bytes(quota));
    html! { (gauge(percent, &format!("{percent}% of the quota"))) " " (words) }
}

fn cluster_section(index: usize, row: &Row<'_>, is_alone: bool) -> Html {
    let (file, status, context, target) = row;
    let context = context.map(|context| format!("context {context}"));
    let status = match status {
        Ok(status) => status,
        Err(reason) => {
            return html! { section id={ "c" (index) } {
                h2 { (file) " " (badge(Tone::Bad, "unknown")) }
                @if let Some(context) = &context { p { (context) } }
                (note_list(Tone::Bad, std::slice::from_ref(reason)))
            } };
        }
    };
    let problems: Vec<Message> = collect_problems(status)
        .into_iter()
        .flat_map(|(problem, evidence)| std::iter::once(problem).chain(evidence))
        .chain(status.failed_reads.iter().map(Message::from))
        .collect();
    let warnings: Vec<Message> = status.notes.iter().chain(&status.attention).cloned().collect();
    let about: Vec<String> = [context, Some(format!("namespace {}", status.namespace))]
        .into_iter()
        .chain([status.cluster_id.map(|id| format!("cluster {id}")), describe_fault_tolerance(status, PLAIN)])
        .flatten()
        .collect();
    let next = next_step(status, target, PLAIN).unwrap_or_default();
    let heading = html! { (status.stack) " " (badge(status_tone(row), &health_label(status, PLAIN))) };
    html! { section id={ "c" (index) } {
        @if is_alone { h1 { (heading) } } @else { h2 { (heading) } }
        p { (members(status)) " " (about.join(" · ")) }
        (note_list(Tone::Bad, &problems))
        (note_list(Tone::Mind, &warnings))
        @if !status.members.is_empty() { (member_table(&status.members)) }
        dl {
            @for Fact { name, mark, words } in cluster_facts(status, PLAIN) { dt { (name) } dd { (mark) (render_code_spans(&words)) } }
        }
        @for line in next.lines() { p { code { (render_code_spans(verbatim(line))) } } }
    } }
}

/// Renders the table of members. On narrow screens, the style sheet turns each row into a card.
fn member_table(members: &[MemberStatus]) -> Html {
    let sentence_case = |title: &str| match title {
        "ID" => title.to_owned(),
        _ => title.chars().take(1).chain(title.to_lowercase().chars().skip(1)).collect(),
    };
    let titles: Vec<String> = TITLES.iter().map(|title| sentence_case(title)).collect();
    html! {
        table.cards {
            thead { tr { @for title in &titles { th scope="col" { (title) } } } }
            tbody {
                @for member in members {
                    tr {
                        @for (column, (title, cell)) in titles.iter().zip(member_cells(member)).enumerate() {
                            @if column == 0 { th scope="row" { (cell) } } @else { td data-title=(title) { (cell) } }
                        }
                    }
                }
            }
        }
    }
}
