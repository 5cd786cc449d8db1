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

use super::{Marker, request::Note};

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
    let ours = ours(notes, me, marker);
    let Some((keep, _)) = ours.first() else {
        let what = if missing == Missing::Create { What::Create } else { What::None };
        return Decision { what, hide: Vec::new() };
    };
    let newer = ours.iter().filter(|(note, its)| its.is_newer_than(marker) && !note.is_edited_by_another);
    let newest = newer.reduce(|one, other| if other.1.is_newer_than(&one.1) { other } else { one });
    let what = match newest {
        Some(_) => What::Leave(keep.id),
        None if keep.is_edited_by_another => What::Update(keep.id),
        None if same(&keep.body, body) || says_the_same(&keep.body, body) => What::Nothing(keep.id),
        None => What::Update(keep.id),
    };
    // Do not hide a newer run's duplicate. That run will copy its text into the oldest comment.
    let stays = |id: u64| id == keep.id || newest.is_some_and(|(note, _)| note.id == id);
    let hide = ours.iter().map(|(note, _)| note.id).filter(|id| !stays(*id)).collect();
    Decision { what, hide }
}

/// Returns the visible comments by `me` that match `marker`, oldest first.
fn ours<'a>(notes: &'a [Note], me: &str, marker: &Marker) -> Vec<(&'a Note, Marker)> {
    let is_mine = |note: &&Note| note.author == me && !note.is_hidden;
    let marked = notes.iter().filter(is_mine).filter_map(|note| Some((note, Marker::read(&note.body)?)));
    let mut ours: Vec<(&Note, Marker)> = marked.filter(|(_, its)| is_same(its, marker)).collect();
    ours.sort_by_key(|(note, _)| (note.created_at, note.id));
    ours
}

/// Returns true if two markers identify the same comment.
///
/// The names must match. Single-stack comments whose targets are both known must also have the same target or
/// the same plan digest.
fn is_same(one: &Marker, other: &Marker) -> bool {
    let target = |marker: &Marker| match marker.stacks.as_slice() {
        [only] if only.file == marker.name => only.target.clone(),
        _ => None,
    };
    let differ = matches!((target(one), target(other)), (Some(one), Some(other)) if one != other);
    // Two kubeconfigs may name one cluster differently. The digest is tied to the cluster itself.
    let digest = |marker: &Marker| marker.stacks.first()?.plan.clone();
    one.name == other.name && (!differ || digest(one).is_some() && digest(one) == digest(other))
}

/// Returns true if two comments differ only in their CI run, base commit, etcd leader and database size.
/// Updating a comment for those details would needlessly invalidate its approval.
fn says_the_same(stored: &str, text: &str) -> bool {
    let said = |text: &str| {
        let marker = Marker { run: Timestamp::UNIX_EPOCH, attempt: 0, base: None, ..Marker::read(text)? };
        let parts = text.trim_end().lines().skip(1).flat_map(|line| line.split(" · "));
        let parts = parts.filter(|part| !part.starts_with("leader ") && !part.starts_with("database "));
        let parts = parts.filter_map(|part| part.split(" on base `").next()).map(without_targets);
        Some((marker, parts.collect::<Vec<_>>()))
    };
    said(stored).is_some_and(|stored| Some(stored) == said(text))
}

/// Removes the URLs from Markdown links, because they differ for every CI run.
fn without_targets(text: &str) -> String {
    let mut parts = text.split("](<");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |before, part| before + "](" + part.split_once(">)").map_or(part, |(_, after)| after))
}

/// Returns true if `stored` equals `text`, ignoring line endings and trailing whitespace. A forge may change
/// both when it stores a comment.
pub fn same(stored: &str, text: &str) -> bool {
    let plain = |text: &str| text.replace("\r\n", "\n").trim_end().to_owned();
    plain(stored) == plain(text)
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;
    use crate::review::comment::Mentioned;

    fn marker(run: i64) -> Marker {
        let run = Timestamp::from_second(run).unwrap();
        let mentioned = |target: &str| Mentioned {
            file: "orders.toml".into(),
            stack: Some("orders".into()),
            target: Some(target.into()),
            plan: Some("7f3a".into()),
        };
        Marker {
            name: "orders.toml".into(),
            stacks: vec![mentioned("prod/etcd-orders")],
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

    /// Builds one of our comments. The last two arguments are Unix times in seconds.
    fn note(id: u64, run: i64, made: i64) -> Note {
        let made = Timestamp::from_second(made).unwrap();
        Note {
            id,
            node: None,
            author: "bot".into(),
            is_edited_by_another: false,
            body: text(run),
            created_at: made,
            updated_at: made,
            is_hidden: false,
            url: None,
        }
    }

    fn decided(notes: &[Note], run: i64) -> (What, Vec<u64>) {
        let Decision { what, hide } = decide(notes, "bot", &marker(run), &text(run), Missing::Create);
        (what, hide)
    }

    #[test]
    fn one_comment_is_created_and_then_updated() {
        assert_eq!(decided(&[], 5), (What::Create, vec![]));
        assert_eq!(decided(&[note(1, 4, 0)], 5), (What::Update(1), vec![]));
        assert_eq!(decided(&[note(1, 5, 0)], 5), (What::Nothing(1), vec![]));
        let stored = Note { body: text(5).replace('\n', "\r\n") + "\r\n", ..note(1, 5, 0) };
        assert_eq!(decided(&[stored], 5), (What::Nothing(1), vec![]));
    }

    #[test]
    fn a_comment_that_says_the_same_is_left_and_keeps_its_approval() {
        let said = |run: i64, words: &str| {
            format!("{}\nplan · [run](<https://ci/{run}>){words}", marker(run).line())
        };
        let by = |body: String| {
            let there = [Note { body: said(4, ""), ..note(1, 4, 0) }];
            decide(&there, "bot", &marker(5), &body, Missing::Create).what
        };
        assert_eq!(by(said(5, "")), What::Nothing(1));
        assert_eq!(by(said(5, " on base `c0ffee0` · leader `orders-1` · database 2 GiB")), What::Nothing(1));
        assert_eq!(by(said(5, " changed")), What::Update(1));
        assert_eq!(by(said(5, "").replace("7f3a", "c04d")), What::Update(1));
    }

    #[test]
    fn nothing_to_say_creates_no_comment_but_updates_an_existing_one() {
        let without = |notes: &[Note]| decide(notes, "bot", &marker(5), &text(5), Missing::Leave).what;
        assert_eq!(without(&[]), What::None);
        assert_eq!(without(&[note(1, 4, 0)]), What::Update(1));
    }

    #[test]
    fn a_comment_that_someone_else_edited_is_always_written_again() {
        for run in [5, 9] {
            let edited = Note { is_edited_by_another: true, ..note(1, run, 0) };
            assert_eq!(decided(&[edited], 5), (What::Update(1), vec![]));
        }
    }

    #[test]
    fn an_older_run_changes_nothing() {
        assert_eq!(decided(&[note(1, 6, 0)], 5), (What::Leave(1), vec![]));
        let attempt = |attempt| Marker { attempt, ..marker(5) };
        let second = Note { body: attempt(2).line(), ..note(1, 5, 0) };
        let by =
            |marker: &Marker| decide(std::slice::from_ref(&second), "bot", marker, "x", Missing::Create).what;
        assert_eq!((by(&attempt(1)), by(&attempt(2))), (What::Leave(1), What::Update(1)));
    }

    #[test]
    fn of_two_that_raced_the_first_stays_with_the_newest_text() {
        // The creation time decides which comment is kept, regardless of the order in the list.
        let both = [note(2, 5, 9), note(1, 4, 8)];
        assert_eq!(decided(&both, 5), (What::Update(1), vec![2]));
        assert_eq!(decided(&both, 4), (What::Leave(1), vec![]));
        let moved = [note(2, 4, 9), note(1, 5, 8)];
        assert_eq!(decided(&moved, 4), (What::Leave(1), vec![2]));
        assert_eq!(decided(&moved, 5), (What::Nothing(1), vec![2]));
        let in_one_second = [note(2, 5, 9), note(1, 5, 9)];
        assert_eq!(decided(&in_one_second, 5), (What::Nothing(1), vec![2]));
    }

    #[test]
    fn comments_by_others_and_hidden_ones_are_not_ours() {
        let forged = Note { author: "mallory".into(), ..note(1, 9, 0) };
        let hidden = Note { is_hidden: true, ..note(2, 9, 0) };
        let other = Note { body: text(9).replace("orders.toml", "users.toml"), ..note(3, 9, 0) };
        let staging =
            Note { body: text(9).replace("prod/", "staging/").replace("7f3a", "c04d"), ..note(4, 9, 0) };
        let quoted = Note { body: format!("> quoted\n{}", text(9)), ..note(5, 9, 0) };
        assert_eq!(decided(&[forged, hidden, other, staging, quoted], 5), (What::Create, vec![]));
        let renamed = Note { body: text(4).replace("prod/", "planner/"), ..note(1, 4, 0) };
        assert_eq!(decided(&[renamed], 5), (What::Update(1), vec![]));
        let unknown = Note { body: text(4).replace("\"prod/etcd-orders\"", "null"), ..note(1, 4, 0) };
        assert_eq!(decided(&[unknown], 5), (What::Update(1), vec![]));
    }
}
