//! Finds the plan that a reviewer approved, using our comment and the pull request's reviews.
//!
//! The token's user must have posted the comment. If the comment was edited, that user must also have made the last
//! edit, because anyone with push access can edit any comment. Only GitHub reports the editor. The comment must also
//! describe the head commit, so a push invalidates the approval.
//!
//! The review must be for the head commit too. It must be newer than the comment's last edit, so that the
//! reviewer saw the current text. Approvals from the pull request's author, the token's user or a bot do not count. A
//! branch's own workflow could otherwise approve the branch.
//!
//! These checks cannot tell apart jobs that post as the same user. On GitHub, every workflow in a repository
//! posts as `github-actions[bot]`, including workflows on other branches, unless it has the token of an app.

use super::{
    Marker, Mentioned, own_comments,
    request::{Note, Request, Review, Verdict},
};

/// A valid approval of one stack's plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approval {
    /// The full digest of the approved plan.
    pub digest: String,
    /// The approver's username.
    pub by: String,
}

/// Why there is no approval.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unapproved {
    /// The reason to show to the user.
    pub reason: String,
    /// What the user should do next.
    pub help: &'static str,
}

/// Help text for a comment that is missing, cannot be trusted, or describes another commit.
const PLAN_AGAIN_HELP: &str = "run the plan job again, then have the updated comment approved";

/// Help text for a missing or invalid approval.
const APPROVE_AGAIN_HELP: &str =
    "ask a reviewer to read the current plan comment and then approve the request again";

/// Finds the plan digest that was approved for a stack file. `me` is the token's user, and `reviews` must be
/// sorted oldest first.
///
/// # Errors
///
/// Fails if the file's plan has no valid approval.
pub fn approved(
    file: &str,
    request: &Request,
    notes: &[Note],
    me: &str,
    reviews: &[Review],
) -> Result<Approval, Unapproved> {
    let unapproved = |reason: String, help: &'static str| Unapproved { reason, help };
    let (note, marker, mentioned) =
        find_own_comment_for_file(file, notes, me).map_err(|reason| unapproved(reason, PLAN_AGAIN_HELP))?;
    if request.is_rejected {
        let reason = format!("request {} was closed without being merged", request.number);
        return Err(unapproved(reason, "do not apply its changes"));
    }
    if note.is_edited_by_another {
        return Err(unapproved(
            format!("the comment was edited by someone other than `{me}`"),
            PLAN_AGAIN_HELP,
        ));
    }
    let head = marker.head.as_deref().unwrap_or("no commit");
    if head != request.head {
        let head = short_sha(head);
        let tip = short_sha(&request.head);
        let reason = format!(
            "the plan comment was written for {head}, but the latest commit of request {} is {tip}",
            request.number
        );
        return Err(unapproved(reason, PLAN_AGAIN_HELP));
    }
    let Some(digest) = mentioned.plan else {
        let reason = format!("the plan of `{file}` has no digest to approve");
        return Err(unapproved(reason, "the comment says why"));
    };
    let by =
        find_approver(request, note, me, reviews).map_err(|reason| unapproved(reason, APPROVE_AGAIN_HELP))?;
    Ok(Approval { digest, by })
}

/// Finds the visible comment by `me` that covers `file`. Fails unless there is exactly one.
fn find_own_comment_for_file<'a>(
    file: &str,
    notes: &'a [Note],
    me: &str,
) -> Result<(&'a Note, Marker, Mentioned), String> {
    let match_note = |(note, marker): (&'a Note, Marker)| {
        let entries = marker.stacks.iter().filter(|entry| is_same_file(&entry.file, file));
        let [mentioned] = entries.collect::<Vec<_>>()[..] else { return None };
        let mentioned = mentioned.clone();
        Some((note, marker, mentioned))
    };
    let mut found: Vec<_> = own_comments(notes, me).filter_map(match_note).collect();
    match found.len() {
        0 => Err(format!("`{me}` wrote no comment about `{file}`")),
        1 => Ok(found.remove(0)),
        count => Err(format!("`{me}` wrote {count} comments about `{file}`")),
    }
}

/// Returns the marker of our comment about `file`, if there is exactly one such comment.
pub(crate) fn find_marker_for_file(file: &str, notes: &[Note], me: &str) -> Option<Marker> {
    find_own_comment_for_file(file, notes, me).ok().map(|(_, marker, _)| marker)
}

/// Compares two paths, ignoring a leading `./`: `./orders.toml` equals `orders.toml`.
pub(crate) fn is_same_file(left: &str, right: &str) -> bool {
    left.trim_start_matches("./") == right.trim_start_matches("./")
}

/// Returns the first reviewer with a valid approval. Only each reviewer's latest review counts.
fn find_approver(request: &Request, note: &Note, me: &str, reviews: &[Review]) -> Result<String, String> {
    let is_last = |index: usize, by: &str| !reviews[index + 1..].iter().any(|later| later.by == by);
    let last = reviews.iter().enumerate().filter(|(index, review)| is_last(*index, &review.by));
    let approvals: Vec<&Review> =
        last.map(|(_, review)| review).filter(|review| review.verdict == Verdict::Approved).collect();
    let mut reasons = Vec::new();
    for review in &approvals {
        match invalid_approval_reason(request, note, me, review) {
            None => return Ok(review.by.clone()),
            Some(reason) => reasons.push(reason),
        }
    }
    if reasons.is_empty() {
        return Err(format!("nobody with write access has approved request {}", request.number));
    }
    Err(reasons.join("; "))
}

/// Returns the reason why an approval does not count, or `None` if it is valid.
fn invalid_approval_reason(request: &Request, note: &Note, me: &str, review: &Review) -> Option<String> {
    let by = &review.by;
    if by == me {
        return Some(format!("`{by}` approved, but also wrote the comment"));
    }
    if review.is_bot {
        return Some(format!("`{by}` approved, but is a bot"));
    }
    if *by == request.author {
        return Some(format!("`{by}` approved, but also opened the request"));
    }
    let (Some(of), Some(at)) = (&review.of, review.at) else {
        return Some(format!("`{by}` approved, but the commit or the time of the approval is unknown"));
    };
    if *of != request.head {
        return Some(format!(
            "`{by}` approved {}, but the latest commit is {}",
            short_sha(of),
            short_sha(&request.head)
        ));
    }
    // Timestamps may be whole seconds, so an approval in the same second as the edit could have come first.
    (at <= note.updated_at).then(|| {
        format!("`{by}` approved at {at}, but the comment was changed at {}: approve again", note.updated_at)
    })
}

fn short_sha(commit: &str) -> String {
    commit.chars().take(12).collect()
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;

    const HEAD: &str = "41d9e0a000000000000000000000000000000000";

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    fn request() -> Request {
        Request { number: 7, author: "ann".into(), head: HEAD.into(), is_fork: false, is_rejected: false }
    }

    fn note() -> Note {
        let entry = |file: &str, plan: Option<&str>| Mentioned {
            file: file.into(),
            stack: None,
            target: None,
            plan: plan.map(str::to_owned),
        };
        let marker = Marker {
            name: "all".into(),
            stacks: vec![entry("orders.toml", Some("7f3a")), entry("broken.toml", None)],
            head: Some(HEAD.into()),
            base: None,
            run: at(0),
            attempt: 1,
            truncated: false,
        };
        Note {
            id: 1,
            node: None,
            author: "bot".into(),
            is_edited_by_another: false,
            body: marker.line(),
            created_at: at(10),
            updated_at: at(20),
            is_hidden: false,
            url: None,
        }
    }

    fn valid_approval() -> Review {
        Review {
            by: "bob".into(),
            is_bot: false,
            verdict: Verdict::Approved,
            of: Some(HEAD.into()),
            at: Some(at(21)),
        }
    }

    fn approved_digest(request: &Request, notes: &[Note], reviews: &[Review]) -> Result<String, Unapproved> {
        approved("./orders.toml", request, notes, "bot", reviews).map(|approval| approval.digest)
    }

    #[track_caller]
    fn assert_unapproved(outcome: Result<String, Unapproved>, because: &str) -> &'static str {
        let Unapproved { reason, help } = outcome.expect_err(because);
        assert!(reason.contains(because), "{reason}");
        help
    }

    #[test]
    fn review_of_the_head_commit_approves_the_plan_digest_in_an_earlier_comment() {
        assert_eq!(approved_digest(&request(), &[note()], &[valid_approval()]), Ok("7f3a".to_owned()));
        let changes_requested = Review { verdict: Verdict::ChangesRequested, ..valid_approval() };
        assert_eq!(
            approved_digest(&request(), &[note()], &[changes_requested.clone(), valid_approval()]),
            Ok("7f3a".to_owned())
        );
        assert_unapproved(
            approved_digest(&request(), &[note()], &[valid_approval(), changes_requested]),
            "nobody",
        );
        assert_eq!(
            assert_unapproved(approved_digest(&request(), &[note()], &[]), "nobody"),
            APPROVE_AGAIN_HELP
        );
    }

    #[test]
    fn approval_requires_our_own_comment_on_the_head_commit() {
        let approved_digest = |note: Note| approved_digest(&request(), &[note], &[valid_approval()]);
        assert_unapproved(approved_digest(Note { author: "mallory".into(), ..note() }), "wrote no comment");
        assert_unapproved(approved_digest(Note { is_hidden: true, ..note() }), "wrote no comment");
        let help =
            assert_unapproved(approved_digest(Note { is_edited_by_another: true, ..note() }), "was edited");
        assert_eq!(help, PLAN_AGAIN_HELP);
        assert_unapproved(
            approved_digest(Note { body: note().body.replace(HEAD, "41d9e0a"), ..note() }),
            "was written for 41d9e0a,",
        );
        assert_unapproved(
            approved_digest(Note { body: note().body.replace("orders", "users"), ..note() }),
            "wrote no comment",
        );
        assert_unapproved(
            super::tests::approved_digest(&request(), &[note(), note()], &[valid_approval()]),
            "wrote 2 comments",
        );
        assert_unapproved(
            approved("broken.toml", &request(), &[note()], "bot", &[valid_approval()])
                .map(|approval| approval.digest),
            "no digest",
        );
    }

    #[test]
    fn stale_dismissed_and_self_approvals_do_not_count() {
        for (review, because) in [
            (Review { at: Some(at(20)), ..valid_approval() }, "approve again"),
            (Review { of: Some("9be2f10".into()), ..valid_approval() }, "approved 9be2f10"),
            (Review { of: None, ..valid_approval() }, "the approval is unknown"),
            (Review { at: None, ..valid_approval() }, "the approval is unknown"),
            (Review { by: "ann".into(), ..valid_approval() }, "also opened the request"),
            (Review { by: "bot".into(), ..valid_approval() }, "also wrote the comment"),
            (Review { verdict: Verdict::Withdrawn, ..valid_approval() }, "nobody"),
        ] {
            assert_unapproved(approved_digest(&request(), &[note()], &[review]), because);
        }
        let rejected = Request { is_rejected: true, ..request() };
        assert_unapproved(approved_digest(&rejected, &[note()], &[valid_approval()]), "closed without");
    }
}
