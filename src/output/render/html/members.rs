//! Draws members as a row of SVG dots. For accessibility, each picture has a text label and does not rely on colour
//! alone.

use maud::{Html, html};

use crate::{
    plan::Tally,
    report::status::{ClusterStatus, MemberStatus},
    value::{member::Role, quantity::count},
};

const DOT_SPACING: usize = 22;

/// Draws a dot for each member. The leader has a ring, learners are smaller, and unhealthy members are crossed out.
pub fn members(status: &ClusterStatus) -> Html {
    let all = &status.members;
    let label = match (status.voters_up, status.quorum) {
        (Some(up), Some(quorum)) => format!("healthy voters: {up}, needed: {quorum}"),
        _ => "members that could not be checked".to_owned(),
    };
    dot_row(
        all.len(),
        &label,
        &html! { @for (index, member) in all.iter().enumerate() { (member_dot(index, member)) } },
    )
}

fn member_dot(index: usize, member: &MemberStatus) -> Html {
    let x = DOT_SPACING * index + DOT_SPACING / 2;
    let class = match member.healthy {
        Some(true) => "up",
        Some(false) => "down",
        None => "unknown",
    };
    let radius = if member.role == Some(Role::Learner) { 4 } else { 7 };
    html! {
        circle.(class) cx=(x) cy="11" r=(radius) {}
        @if member.leader == Some(true) { circle.leads cx=(x) cy="11" r="9.5" {} }
        @if member.healthy == Some(false) { path.cross d={ "M" (x - 4) " 7l8 8m0-8l-8 8" } {} }
    }
}

/// Draws the voters after a step, showing how many the quorum needs and how many more can fail.
pub fn draw_voter_tally(Tally { voters, quorum, can_lose }: Tally) -> Html {
    let spare = quorum + can_lose;
    let class = |index: usize| match index {
        _ if index < quorum.min(voters) => "up",
        _ if index < spare => "spare",
        _ => "down",
    };
    let label = format!("{}, quorum {quorum}, can lose {can_lose}", count(voters, "voter"));
    dot_row(
        voters,
        &label,
        &html! {
            @for index in 0..voters { circle.(class(index)) cx=(DOT_SPACING * index + DOT_SPACING / 2) cy="11" r="7" {} }
        },
    )
}

fn dot_row(count: usize, label: &str, dots: &Html) -> Html {
    let width = (DOT_SPACING * count).max(1);
    html! {
        svg.members role="img" aria-label=(label) width=(width) height="22" viewBox={ "0 0 " (width) " 22" } {
            title { (label) }
            (dots)
        }
    }
}

/// Draws a bar that is `percent` full. At 80% or more, the bar has the colour of an unhealthy member.
pub fn gauge(percent: i64, label: &str) -> Html {
    let percent = percent.clamp(0, 100);
    let class = if percent >= 80 { "down" } else { "up" };
    html! {
        svg.gauge role="img" aria-label=(label) width="80" height="8" viewBox="0 0 100 8" preserveAspectRatio="none" {
            title { (label) }
            rect.empty width="100" height="8" {}
            rect.(class) width=(percent) height="8" {}
        }
    }
}
