//! Decides which comment to write and which duplicates to hide, based on the comments that we already posted.
//!
//! ```text
//! no comment                         create one
//! one comment                        update it, unless it is already up to date
//! a comment from a newer run         leave it alone
//! several comments (two runs raced)  keep the oldest, hide the others
//! ```
//!
//! A comment is ours if its marker matches and the token's user posted it. The author matters because anyone
//! can write a marker. Hidden comments are ignored, because nobody would see an update to them.

use jiff::Timestamp;

use super::{Marker, own_comments, request::Note};
use crate::output::render::volatile::{DATABASE, LEADER, ON_BASE, SEPARATOR};

/// The changes to make to a pull request's comments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    /// What to do with the new text.
    pub what: What,
    /// The IDs of the comments to hide.
    pub hide: Vec<u64>,
}

/// What to do with a newly rendered comment. The numbers are comment IDs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum What {
    /// Post a new comment.
    Create,
    /// Replace the text of this comment.
    Update(u64),
    /// Write nothing, because this comment is already up to date.
    Nothing(u64),
    /// Leave this comment alone, because a newer run has already posted its plan.
    Leave(u64),
    /// There is no comment, and none is needed.
    None,
}

/// Whether to create a comment if there is none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// Create the comment.
    Create,
    /// Do not create a comment, because there is nothing to report.
    Leave,
}

/// Decides how to publish `body`, given the existing comments in `notes`. `me` is the token's user.
pub fn decide(notes: &[Note], me: &str, marker: &Marker, body: &str, missing: Missing) -> Decision {
    let ours = own_comments_matching_marker(notes, me, marker);
    let Some((oldest, _)) = ours.first() else {
        let what = if missing == Missing::Create { What::Create } else { What::None };
        return Decision { what, hide: Vec::new() };
    };
    let newer =
        ours.iter().filter(|(note, existing)| existing.is_newer_than(marker) && !note.is_edited_by_another);
    let newest = newer
        .reduce(|latest, candidate| if candidate.1.is_newer_than(&latest.1) { candidate } else { latest });
    let what = match newest {
        Some(_) => What::Leave(oldest.id),
        None if oldest.is_edited_by_another => What::Update(oldest.id),
        None if same(&oldest.body, body) || has_equivalent_content(&oldest.body, body) => {
            What::Nothing(oldest.id)
        }
        None => What::Update(oldest.id),
    };
    // Do not hide a newer run's duplicate. That run will copy its text into the oldest comment.
    let stays_visible = |id: u64| id == oldest.id || newest.is_some_and(|(note, _)| note.id == id);
    let hide = ours.iter().map(|(note, _)| note.id).filter(|id| !stays_visible(*id)).collect();
    Decision { what, hide }
}

/// Returns the visible comments by `me` that match `marker`, oldest first.
fn own_comments_matching_marker<'a>(notes: &'a [Note], me: &str, marker: &Marker) -> Vec<(&'a Note, Marker)> {
    let mut ours: Vec<(&Note, Marker)> =
        own_comments(notes, me).filter(|(_, existing)| is_same_comment(existing, marker)).collect();
    ours.sort_by_key(|(note, _)| (note.created_at, note.id));
    ours
}

/// Returns true if two markers identify the same comment.
///
/// The names must match. If both markers cover a single stack and record its target, then either the targets or the
/// plan digests must match too.
fn is_same_comment(left: &Marker, right: &Marker) -> bool {
    let target = |marker: &Marker| match marker.stacks.as_slice() {
        [only] if only.file == marker.name => only.target.clone(),
        _ => None,
    };
    let targets_differ = matches!((target(left), target(right)), (Some(left), Some(right)) if left != right);
    // Two kubeconfigs can use different names for one cluster. The digest does not depend on those names.
    let digest = |marker: &Marker| marker.stacks.first()?.plan.clone();
    left.name == right.name && (!targets_differ || digest(left).is_some() && digest(left) == digest(right))
}

/// Returns true if two comments differ only in their CI run, base commit, etcd leader and database size.
/// Updating a comment for those details would needlessly invalidate its approval.
fn has_equivalent_content(stored: &str, text: &str) -> bool {
    let before_base = format!("{ON_BASE}`");
    let normalize = |text: &str| {
        let marker = Marker { run: Timestamp::UNIX_EPOCH, attempt: 0, base: None, ..Marker::read(text)? };
        let parts = text.trim_end().lines().skip(1).flat_map(|line| line.split(SEPARATOR));
        let parts = parts.filter(|part| !part.starts_with(LEADER) && !part.starts_with(DATABASE));
        let parts = parts.filter_map(|part| part.split(&before_base).next()).map(strip_link_urls);
        Some((marker, parts.collect::<Vec<_>>()))
    };
    normalize(stored).is_some_and(|stored| Some(stored) == normalize(text))
}

/// Removes the URLs from Markdown links, because they differ for every CI run.
fn strip_link_urls(text: &str) -> String {
    let mut parts = text.split("](<");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |before, part| before + "](" + part.split_once(">)").map_or(part, |(_, after)| after))
}

/// Returns true if `stored` equals `text`, ignoring line endings and trailing whitespace. A forge may change
/// both when it stores a comment.
pub fn same(stored: &str, text: &str) -> bool {
    let normalize = |text: &str| text.replace("\r\n", "\n").trim_end().to_owned();
    normalize(stored) == normalize(text)
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;
    use crate::review::comment::Mentioned;

    fn marker(run: i64) -> Marker {
        let run = Timestamp::from_second(run).unwrap();
        let mentioned = Mentioned {
            file: "orders.toml".into(),
            stack: Some("orders".into()),
            target: Some("prod/etcd-orders".into()),
            plan: Some("7f3a".into()),
        };
        Marker {
            name: "orders.toml".into(),
            stacks: vec![mentioned],
            head: None,
            base: None,
            run,
            attempt: 1,
            truncated: false,
        }
    }

    fn text(run: i64) -> String {
        format!("{}\nplan of {run}", marker(run).line())
    }

    /// Builds one of our comments. `run` and `created` are Unix times in seconds.
    fn note(id: u64, run: i64, created: i64) -> Note {
        let created = Timestamp::from_second(created).unwrap();
        Note {
            id,
            node: None,
            author: "bot".into(),
            is_edited_by_another: false,
            body: text(run),
            created_at: created,
            updated_at: created,
            is_hidden: false,
            url: None,
        }
    }

    fn decide_for_run(notes: &[Note], run: i64) -> (What, Vec<u64>) {
        let Decision { what, hide } = decide(notes, "bot", &marker(run), &text(run), Missing::Create);
        (what, hide)
    }

    #[test]
    fn one_comment_is_created_and_then_updated() {
        assert_eq!(decide_for_run(&[], 5), (What::Create, vec![]));
        assert_eq!(decide_for_run(&[note(1, 4, 0)], 5), (What::Update(1), vec![]));
        assert_eq!(decide_for_run(&[note(1, 5, 0)], 5), (What::Nothing(1), vec![]));
        let stored = Note { body: text(5).replace('\n', "\r\n") + "\r\n", ..note(1, 5, 0) };
        assert_eq!(decide_for_run(&[stored], 5), (What::Nothing(1), vec![]));
    }

    #[test]
    fn comment_is_not_updated_when_only_run_details_change() {
        let body_of = |run: i64, words: &str| {
            format!("{}\nplan · [run](<https://ci/{run}>){words}", marker(run).line())
        };
        let action_for = |body: String| {
            let existing = [Note { body: body_of(4, ""), ..note(1, 4, 0) }];
            decide(&existing, "bot", &marker(5), &body, Missing::Create).what
        };
        assert_eq!(action_for(body_of(5, "")), What::Nothing(1));
        assert_eq!(action_for(body_of(5, " changed")), What::Update(1));
        assert_eq!(action_for(body_of(5, "").replace("7f3a", "c04d")), What::Update(1));
    }

    #[test]
    fn optional_comment_is_updated_but_never_created() {
        let action_for = |notes: &[Note]| decide(notes, "bot", &marker(5), &text(5), Missing::Leave).what;
        assert_eq!(action_for(&[]), What::None);
        assert_eq!(action_for(&[note(1, 4, 0)]), What::Update(1));
    }

    #[test]
    fn a_comment_that_someone_else_edited_is_always_written_again() {
        for run in [5, 9] {
            let edited = Note { is_edited_by_another: true, ..note(1, run, 0) };
            assert_eq!(decide_for_run(&[edited], 5), (What::Update(1), vec![]));
        }
    }

    #[test]
    fn older_ci_run_or_attempt_leaves_the_comment_unchanged() {
        assert_eq!(decide_for_run(&[note(1, 6, 0)], 5), (What::Leave(1), vec![]));
        let attempt = |attempt| Marker { attempt, ..marker(5) };
        let second = Note { body: attempt(2).line(), ..note(1, 5, 0) };
        let action_for =
            |marker: &Marker| decide(std::slice::from_ref(&second), "bot", marker, "x", Missing::Create).what;
        assert_eq!((action_for(&attempt(1)), action_for(&attempt(2))), (What::Leave(1), What::Update(1)));
    }

    #[test]
    fn racing_runs_keep_the_oldest_comment_with_the_newest_text() {
        // The creation time decides which comment is kept, regardless of the order in the list.
        let both = [note(2, 5, 9), note(1, 4, 8)];
        assert_eq!(decide_for_run(&both, 5), (What::Update(1), vec![2]));
        assert_eq!(decide_for_run(&both, 4), (What::Leave(1), vec![]));
        let moved = [note(2, 4, 9), note(1, 5, 8)];
        assert_eq!(decide_for_run(&moved, 4), (What::Leave(1), vec![2]));
        assert_eq!(decide_for_run(&moved, 5), (What::Nothing(1), vec![2]));
        let in_one_second = [note(2, 5, 9), note(1, 5, 9)];
        assert_eq!(decide_for_run(&in_one_second, 5), (What::Nothing(1), vec![2]));
    }

    #[test]
    fn forged_hidden_and_unrelated_comments_are_ignored() {
        let forged = Note { author: "mallory".into(), ..note(1, 9, 0) };
        let hidden = Note { is_hidden: true, ..note(2, 9, 0) };
        let other = Note { body: text(9).replace("orders.toml", "users.toml"), ..note(3, 9, 0) };
        let staging =
            Note { body: text(9).replace("prod/", "staging/").replace("7f3a", "c04d"), ..note(4, 9, 0) };
        let quoted = Note { body: format!("> quoted\n{}", text(9)), ..note(5, 9, 0) };
        assert_eq!(decide_for_run(&[forged, hidden, other, staging, quoted], 5), (What::Create, vec![]));
        let renamed = Note { body: text(4).replace("prod/", "planner/"), ..note(1, 4, 0) };
        assert_eq!(decide_for_run(&[renamed], 5), (What::Update(1), vec![]));
        let unknown = Note { body: text(4).replace("\"prod/etcd-orders\"", "null"), ..note(1, 4, 0) };
        assert_eq!(decide_for_run(&[unknown], 5), (What::Update(1), vec![]));
    }
}
