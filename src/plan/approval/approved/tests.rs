//! Tests which plans an approval covers.

use serde_json::json;

use super::*;
use crate::{
    output::plan_file::PlanFile,
    plan::{Action, Digest, Step, action_hashes},
    world::{observed::ResolvedIntent, recording::Recording},
};

/// Simulates an interrupted run with the digest `aaaa`. Returns a plan with only the run's last step, and live state
/// whose journal records the unfinished run.
fn interrupted_run() -> (Plan, Live) {
    let saved =
        PlanFile::read(include_str!("../../../../tests/fixtures/saved/1.5.json")).expect("a saved plan");
    let plan = saved.stored_plan().expect("a plan").plan.edited(|plan| {
        plan.digest = Some(Digest("bbbb".to_owned()));
        plan.steps = vec![Step::new("compact", vec![Action::Compact])];
        plan.changes.clear();
        plan.foreign.clear();
        plan.resolved_intent = ResolvedIntent::default();
    });
    let run = json!({
        "digest": "aaaa", "actions": action_hashes(&plan.steps), "who": "ada", "tool_version": "0",
        "started_at": Timestamp::UNIX_EPOCH,
    });
    let journal = Journal { run: serde_json::from_value(run).expect("a run"), ..Journal::default() };
    let recording =
        Recording::read(include_str!("../../../../tests/fixtures/recordings/1.5.json")).expect("a recording");
    (plan, Live { journal: Lookup::Found(journal), ..recording.observed().live })
}

fn check_approval(digest: &str, plan: &Plan, live: &Live) -> Result<String, NotApproved> {
    Approval { digest: digest.to_owned(), saved: None }.require_plan_covered(plan, live, &Intent::default())
}

#[test]
fn resuming_a_run_is_approved_only_by_its_original_plan_digest() {
    let (plan, live) = interrupted_run();
    assert_eq!(check_approval("aa", &plan, &live), Ok("aaaa".to_owned()));
    assert_eq!(check_approval("cc", &plan, &live), Err(NotApproved::Changed));
}

#[test]
fn approval_does_not_cover_an_operation_added_afterwards() {
    let (plan, live) = interrupted_run();
    let plan = plan.edited(|plan| plan.resolved_intent.maintain = true);
    assert_eq!(check_approval("aa", &plan, &live), Err(NotApproved::Changed));
}

#[test]
fn saved_plan_cannot_be_reused_after_a_run_has_applied_it() {
    let (plan, mut live) = interrupted_run();
    let Lookup::Found(Journal { run: Some(run), .. }) = &mut live.journal else { panic!("no run") };
    (run.digest, run.finished_at) = ("bbbb".to_owned(), Some(Timestamp::MAX));
    let made_after = |last_run| {
        let saved = Some(SavedApproval { target: plan.target.clone(), last_run });
        Approval { digest: "bbbb".to_owned(), saved }.require_plan_covered(&plan, &live, &Intent::default())
    };
    let used = Err(NotApproved::CarriedOut { who: "ada".to_owned(), at: Timestamp::UNIX_EPOCH });
    assert_eq!(made_after(None), used);
    assert_eq!(made_after(Some(Timestamp::MIN)), used);
    assert_eq!(made_after(Some(Timestamp::UNIX_EPOCH)), Ok("bbbb".to_owned()));
}

#[test]
fn saved_plan_counts_as_used_once_a_later_run_with_its_digest_finishes() {
    let now = Timestamp::constant(1_800_000_000, 0);
    let journal_with = |digest: &str, finished_at| {
        let run =
            RunRecord { digest: digest.into(), who: "ci@run".into(), finished_at, ..RunRecord::started(now) };
        Journal { run: Some(run), ..Journal::default() }
    };
    let finished_at = Some(now + jiff::SignedDuration::from_hours(1));
    assert_eq!(find_completed_run("ours", None, &Journal::default()), None);
    assert_eq!(find_completed_run("ours", None, &journal_with("ours", None)), None, "it goes on");
    assert_eq!(find_completed_run("ours", None, &journal_with("another", finished_at)), None);
    let journal = journal_with("ours", finished_at);
    assert_eq!(find_completed_run("ours", None, &journal), Some(("ci@run", now)));
    assert_eq!(
        find_completed_run("ours", Some(now), &journal),
        None,
        "that was an earlier plan of the same digest"
    );
}
