//! Tests the steps that change `tool.require_expect`, and the approvals that cover them.

use jiff::Timestamp;

use super::*;
use crate::{
    desired::desired,
    output::plan_file::PlanFile,
    plan::{Plan, ResolvedIntent, action_hashes, resumes},
    stack::parse_and_check,
    world::{
        observed::{Journal, Lookup},
        recording::Recording,
    },
};

const MONDAY: Timestamp = Timestamp::constant(1_799_020_800, 0);

/// Plans a compaction for a Helm release with this value, on a stack that has had the requirement since `since`.
fn plan_with(require_expect: bool, since: Option<Timestamp>) -> Plan {
    let saved = PlanFile::read(include_str!("../../../../tests/fixtures/saved/1.5.json")).unwrap();
    let stored = saved.stored_plan().unwrap();
    let desired = desired(&parse_and_check("stack.toml", &stored.stack).unwrap().stack);
    let mut observed =
        Recording::read(include_str!("../../../../tests/fixtures/recordings/1.5.json")).unwrap().observed();
    observed.live.journal = Lookup::Found(Journal { expect_required_since: since, ..Journal::default() });
    let steps = vec![Step::new("compact", vec![Action::Compact])];
    let mut plan = Draft {
        steps,
        blocked: Vec::new(),
        resolved_intent: ResolvedIntent::default(),
        ..Draft::clone(&stored.plan)
    };
    plan.add_expect_requirement(require_expect, &observed.live);
    plan.finish(&desired, &observed, &[])
}

fn actions(plan: Plan) -> Vec<Action> {
    plan.steps.iter().flat_map(|step| step.actions.clone()).collect()
}

#[test]
fn requirement_is_turned_on_first_and_off_last() {
    assert_eq!(actions(plan_with(false, None)), [Action::Compact]);
    assert_eq!(actions(plan_with(true, None)), [Action::RequireExpect, Action::Compact]);
    assert_eq!(actions(plan_with(true, Some(MONDAY))), [Action::Compact]);
    assert_eq!(
        actions(plan_with(false, Some(MONDAY))),
        [Action::Compact, Action::StopRequiringExpect { since: MONDAY }]
    );
}

#[test]
fn no_other_approval_turns_the_requirement_off() {
    let turning_off = plan_with(false, Some(MONDAY));
    assert!(turning_off.has_its_digest());
    let turned_off_earlier = plan_with(false, Some(Timestamp::UNIX_EPOCH));
    for approved in
        [plan_with(false, None), plan_with(true, None), plan_with(true, Some(MONDAY)), turned_off_earlier]
    {
        assert_ne!(approved.digest, turning_off.digest);
        assert!(!resumes(&action_hashes(&approved.steps), &action_hashes(&turning_off.steps)));
    }
}
