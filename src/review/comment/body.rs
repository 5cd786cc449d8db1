//! Renders a comment: the marker line, followed by each plan and its progress.

use super::{CiRun, Marker, Mentioned, Part, State};
use crate::output::{
    plan_file::{Content, PlanFile, StoredPlan},
    render::{Limit, Links, News, PlanWithStatus, by_danger, count, markdown},
};

/// A rendered comment, shortened if necessary to fit the size limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Body {
    /// The text, whose first line is the marker.
    pub text: String,
    /// Whether content was omitted to fit the limit.
    pub truncated: bool,
}

/// Renders a comment. If it covers several stacks, it starts with a summary table.
///
/// The text fits within `limit`, provided that the limit is at least 4,000 and `name` is not unusually long.
/// The same arguments always produce the same bytes.
pub fn body(parts: &[Part<'_>], run: &CiRun, name: &str, limit: Limit) -> Body {
    let mut sections: Vec<PlanWithStatus<'_>> = Vec::new();
    for part in parts {
        let news = describe_state(part.state).map(|news| with_snapshot_locations(news, part.snapshots));
        sections.push(PlanWithStatus { saved: part.saved, news });
    }
    let CiRun { head, base, url, artifact, started_at, attempt } = run;
    let links = Links {
        head: head.as_deref(),
        base: base.as_deref(),
        run: url.as_deref(),
        plans: artifact.as_deref(),
    };
    let most_dangerous_first = by_danger(&sections);
    let mut marker = Marker {
        name: name.to_owned(),
        stacks: most_dangerous_first.iter().map(marker_entry).collect(),
        head: head.clone(),
        base: base.clone(),
        run: *started_at,
        attempt: *attempt,
        truncated: false,
    };
    let has_dropped_stacks = shorten_marker(&mut marker, limit);
    let dropped = &most_dangerous_first[marker.stacks.len()..];
    let unapprovable = dropped
        .iter()
        .filter(|section| marker_entry(section).plan.is_some())
        .filter(|section| section.saved.stored_plan().is_some_and(StoredPlan::has_work))
        .count();
    let note = if unapprovable > 0 { unapprovable_plans_warning(unapprovable) } else { String::new() };
    // The marker is measured with `truncated: false`. Changing that to `true` later only shortens the marker.
    let rendered = markdown(&sections, &links, limit.after(&format!("{}\n {note}", marker.line())));
    marker.truncated = has_dropped_stacks || rendered.truncated;
    Body { text: format!("{}\n{}{note}", marker.line(), rendered.text), truncated: marker.truncated }
}

/// Shrinks the marker to two thirds of `limit`, to leave room for the text. Returns true if stacks were dropped.
///
/// A dropped stack cannot be approved through this comment, so the least dangerous stacks are dropped first.
fn shorten_marker(marker: &mut Marker, limit: Limit) -> bool {
    let marker_limit = Limit { most: limit.most / 3 * 2, ..limit };
    let original_count = marker.stacks.len();
    // An approval only needs the file and the digest.
    if !marker_limit.holds(&marker.line()) {
        for entry in &mut marker.stacks {
            entry.stack = None;
            entry.target = None;
        }
    }
    while !marker_limit.holds(&marker.line()) && !marker.stacks.is_empty() {
        marker.stacks.pop();
    }
    marker.stacks.len() < original_count
}

fn unapprovable_plans_warning(plans: usize) -> String {
    format!(
        "⚠️ **{} cannot be approved here**: the digests do not fit into one comment. Split the plans across \
         several comments (for example, by directory or Kubernetes context), and give each comment a \
         different `--combine NAME`.\n",
        count(plans, "plan")
    )
}

fn marker_entry(plan_with_status: &PlanWithStatus<'_>) -> Mentioned {
    let PlanFile { file, content, .. } = plan_with_status.saved;
    let file = file.clone();
    let Content::Plan(stored) = content else {
        return Mentioned { file, stack: None, target: None, plan: None };
    };
    let plan = &stored.plan;
    let is_approvable = plan.is_applicable() && plan_with_status.news.as_ref().is_none_or(|news| news.holds);
    Mentioned {
        file,
        stack: Some(plan.stack.clone()),
        target: plan.against.is_none().then(|| format!("{}/{}", plan.target.context, plan.namespace)),
        plan: if is_approvable { plan.digest.as_ref().map(|digest| digest.0.clone()) } else { None },
    }
}

/// Describes a plan's progress for the renderer. Returns `None` for `State::Planned`.
fn describe_state(state: &State) -> Option<News> {
    let headline = |symbol, words: String| News {
        symbol,
        words,
        counts_steps: matches!(state, State::Applying { .. } | State::Applied { .. }),
        detail: None,
        lines: Vec::new(),
        stopped: false,
        holds: true,
    };
    match state {
        State::Planned => None,
        State::Applying { step, of, title } => {
            let detail = Some(format!("Step {step}: {title}"));
            Some(News { detail, ..headline("⏳", format!("applying, step {step} of {of}")) })
        }
        State::Applied { steps } => Some(headline("✅", format!("applied, {}", count(*steps, "step")))),
        State::Failed { step, lines } => {
            let words = step
                .map_or("failed before the first step".to_owned(), |step| format!("failed at step {step}"));
            Some(News { lines: lines.clone(), stopped: true, ..headline("❌", words) })
        }
        State::Outdated(why) => Some(News {
            detail: Some(format!("This plan is outdated: {why}")),
            holds: false,
            ..headline("🕸️", "outdated".to_owned())
        }),
    }
}

/// Adds the locations of a run's snapshots to `news`. Local files get a warning, because a file on a CI
/// runner is gone by the time anyone reads the comment.
fn with_snapshot_locations(mut news: News, snapshots: &[String]) -> News {
    let local_paths = Vec::from_iter(snapshots.iter().filter(|path| !path.contains("://")).cloned());
    let quoted_list =
        |paths: &[String]| Vec::from_iter(paths.iter().map(|path| format!("`{path}`"))).join(", ");
    let sentence = match (snapshots, &local_paths[..]) {
        ([], _) => return news,
        (_, []) => format!("The snapshot is in {}.", quoted_list(snapshots)),
        _ => format!(
            "⚠️ The snapshot is not in a bucket. It exists only on the machine that ran apply: {}.",
            quoted_list(&local_paths)
        ),
    };
    // For a failed run, add the sentence to `lines`. In `detail`, it would hide the reason for the failure in the
    // summary table.
    match (&mut news.detail, news.stopped) {
        (_, true) => news.lines.push(sentence),
        (Some(detail), false) => *detail = format!("{detail}. {sentence}"),
        (detail, false) => *detail = Some(sentence),
    }
    news
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comment_shows_snapshot_locations_and_warns_about_local_files() {
        let detail = |paths: &[&str]| {
            let paths = Vec::from_iter(paths.iter().map(|path| (*path).to_owned()));
            with_snapshot_locations(describe_state(&State::Applied { steps: 6 }).unwrap(), &paths).detail
        };
        assert_eq!(detail(&[]), None);
        assert_eq!(detail(&["s3://backups/a.db"]).unwrap(), "The snapshot is in `s3://backups/a.db`.");
        assert_eq!(
            detail(&["s3://backups/a.db", "/home/runner/b.db"]).unwrap(),
            "⚠️ The snapshot is not in a bucket. It exists only on the machine that ran apply: `/home/runner/b.db`."
        );
    }
}
