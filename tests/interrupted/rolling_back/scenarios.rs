//! Tests single edits, and what their rollback restores and says.

use std::assert_matches;

use etcdctl_stack::{
    engine::{execute::StopSignal, observe::Planned},
    plan::{Intent, PlanInputs, Rollback, plan},
    report::{Outcome, Report},
    world::observed::{Fetched, Lookup},
};

use super::{
    CRASHES_ONCE_READY, HARMLESS, LARGER_VOLUMES, MISSING_IMAGE, MISSING_SECRET, OLD_VERSION, REJECTED_FLAG,
    TOO_MUCH_CPU, TOO_MUCH_CPU_FOR_ONE_NODE, check_advice, check_history,
    user::{Executor, User, desired_of, stack_file},
};
use crate::{simulator::Fault, texts::Texts as _};

const GUARD: &str = "[guard]\nimage = 'tool'\nrepairs = ['replicas']\n";

#[test]
fn rollback_restarts_only_the_member_that_is_down() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(0);
    user.edit(OLD_VERSION, TOO_MUCH_CPU_FOR_ONE_NODE);
    let began = user.world.read().now;
    let report = user.apply().expect("a report");

    assert_matches!(report.outcome, Outcome::Stopped { number: 3, .. }, "{report:?}");
    assert!(user.are_all_ready());
    assert!((180..240).contains(&user.world.read().now.duration_since(began).as_secs()));
    assert_eq!(user.deleted_pods(), ["orders-2", "orders-1", "orders-1"]);
    assert!(format!("{:?}", user.status().remedy).contains("The last run was rolled back"));
    assert!(
        user.plan().plan.warnings[0]
            .message
            .text()
            .starts_with("orders-1 could not start with this pod template")
    );
}

#[test]
fn second_bad_edit_after_a_rollback_is_rolled_back_too() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    for edit in [TOO_MUCH_CPU, REJECTED_FLAG, MISSING_IMAGE] {
        user.edit(OLD_VERSION, edit);
        let report = user.apply().expect("a report");
        assert!(user.are_all_ready(), "{edit}: {report:?}");
    }
}

#[test]
fn rollback_waits_for_the_step_timeout_if_an_autoscaler_may_add_a_node() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, &format!("{TOO_MUCH_CPU}[placement]\nautoscaler = true\n"));
    let began = user.world.read().now;
    user.apply();
    assert!(user.are_all_ready());
    assert!(user.world.read().now.duration_since(began).as_secs() >= 600);
}

#[test]
fn plan_announces_a_rollback_only_where_one_is_safe() {
    let announces = |members: usize, version: &str, edit: &str| {
        let mut user = User::with_cluster(members, Executor::RollsBack);
        user.edit(version, edit);
        let Planned { plan: made, desired, mut observed } = user.plan();
        assert!(made.is_applicable(), "{:?}", made.blocked);
        assert!(made.rollback.is_some(), "the plan says nothing about a rollback");
        let is_announced = user.is_rollback_promised();
        // Without the previous stack file, there is nothing to roll back to.
        let Lookup::Found(journal) = &mut observed.live.journal else { panic!("there is no journal") };
        journal.run.as_mut().expect("a run").stack.clear();
        let plain = plan(PlanInputs::new(&desired, &observed, &Intent::default(), user.world.read().now));
        assert_eq!(made.digest != plain.digest, is_announced);
        is_announced
    };
    assert!(announces(3, OLD_VERSION, HARMLESS));
    assert!(announces(3, OLD_VERSION, LARGER_VOLUMES));
    assert!(announces(3, "3.7.3", ""));
    assert!(announces(1, "3.6.17", ""));
    assert!(!announces(1, "3.7.3", ""));
    assert!(!announces(3, OLD_VERSION, "[tls.client]\naccept_plain = true\n"));
}

#[test]
fn resumed_run_is_not_rolled_back() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let stop = StopSignal::default();
    stop.ask();
    assert_eq!(user.apply_with(&stop).map(|report| report.outcome), Some(Outcome::Interrupted));

    let Some(Report { outcome: Outcome::Stopped { details, .. }, .. }) = user.apply() else {
        panic!("it did not stop")
    };
    assert!(!user.has_begun_rollback());
    assert!(
        details.last().expect("details").text().starts_with("help: revert or correct the edit"),
        "{details:?}"
    );
}

#[test]
fn member_that_starts_the_new_version_during_the_rollback_keeps_that_version() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.at_rollback = |world| {
        world.state.borrow_mut().problems.has_late_image = true;
        world.let_time_pass(20);
    };
    user.edit("3.6.99", "");
    let report = user.apply().expect("a report");
    assert!(format!("{report:?}").contains("keeps the new pod template"), "{report:?}");

    for ordinal in 0..3 {
        user.world.delete_pod(ordinal);
        user.world.let_time_pass(15);
    }
    let started = user.world.read().format.started.clone();
    assert!(started.values().all(|versions| versions.is_sorted()), "{started:?}");
}

#[test]
fn crash_after_a_change_of_the_image_digest_is_not_rolled_back() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, &format!("{REJECTED_FLAG}[image]\ndigest = 'sha256:{}'\n", "a".repeat(64)));
    let report = user.apply().expect("a report");
    assert!(!user.has_begun_rollback());
    assert!(format!("{report:?}").contains("may have opened the data"), "{report:?}");
}

#[test]
fn failed_fix_for_a_member_that_was_already_down_is_not_blamed_for_the_fault() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.state.borrow_mut().problems.hungry.insert(1, "64Gi".parse().expect("a quantity"));
    user.world.delete_pod(1);
    user.world.let_time_pass(60);
    user.edit(OLD_VERSION, "[resources]\nlimits = { memory = '32Gi' }\n");
    user.apply().expect("a report");

    let advice = format!("{:?}", user.status().remedy);
    assert!(advice.contains("orders-1 runs out of memory"), "{advice}");
}

#[test]
fn upgrade_that_is_killed_before_its_first_step_is_never_reverted_to_the_older_version() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.step_timeout = 60;
    user.edit("3.6.17", TOO_MUCH_CPU_FOR_ONE_NODE);
    for call in 0..4 {
        let killed = user.clone();
        killed.world.fault(call, Fault::CrashAfter);
        assert_eq!(check_history(killed, "3.6.17"), Ok(()), "killed after call {call}");
    }
}

/// Applies an edit that is rolled back, and returns the last lines of the run.
fn roll_back(user: &mut User, settings: &str) -> Vec<String> {
    user.edit(OLD_VERSION, settings);
    let report = user.apply().expect("a report");
    assert!(user.has_begun_rollback() && user.are_all_ready(), "{report:?}");
    assert_eq!(user.world.violations(), [""; 0]);
    let Outcome::Stopped { details, .. } = report.outcome else { panic!("{report:?}") };
    details.texts()
}

#[test]
fn members_that_were_ready_once_and_keep_crashing_are_rolled_back() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(0);
    let template = user.template();
    roll_back(&mut user, CRASHES_ONCE_READY);
    assert_eq!(user.template(), template);
    assert!(!user.deleted_pods().contains(&"orders-0".to_owned()), "{:?}", user.deleted_pods());
    user.world.let_time_pass(30);
    assert!(user.world.read().pods.values().all(|pod| pod.restarts == 0));
}

#[test]
fn no_member_is_stopped_while_a_restarted_one_keeps_crashing_even_without_a_rollback() {
    let mut user = User::with_cluster(5, Executor::Plain);
    user.world.let_lead(0);
    user.edit(OLD_VERSION, CRASHES_ONCE_READY);
    let report = user.apply().expect("a report");
    assert_matches!(report.outcome, Outcome::Stopped { .. }, "{report:?}");
    assert!(user.deleted_pods().len() <= 2, "{:?}", user.deleted_pods());
}

#[test]
fn rollback_recreates_a_pod_that_was_evicted_during_the_run_and_counts_the_voters() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(1);
    user.eviction = Some((2, 0));
    let details = roll_back(&mut user, TOO_MUCH_CPU);
    assert_eq!(
        details[details.len() - 2..],
        [
            "rolled back: orders-0 and orders-2 are healthy again, with the previous pod template",
            "cluster: 3 of 3 voters up, quorum 2: serving"
        ]
    );
}

fn backups_to(bucket: &str) -> String {
    format!("[backup]\nbucket = 's3://{bucket}'\nschedule = '0 * * * *'\nimage = 'tool'\nsecret = 'keys'\n")
}

#[test]
fn rollback_restores_the_backups_and_the_guard_and_records_the_previous_file() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, &format!("{}{GUARD}", backups_to("old")));
    assert_eq!(user.apply().map(|report| report.outcome), Some(Outcome::Completed));
    let (file, objects) = (user.file.clone(), user.objects());

    let details = roll_back(&mut user, &format!("{}{GUARD}{TOO_MUCH_CPU}", backups_to("new")));
    assert_eq!(user.objects(), objects);
    assert_eq!(user.without_file().file, file);
    assert!(user.without_file().plan().plan.is_empty());
    assert_eq!(user.why_guard_stands_down(), None);
    assert!(details.iter().any(|line| line.contains("the new `[backup]` settings")), "{details:?}");
}

#[test]
fn rollback_deletes_the_objects_that_only_the_edit_asks_for() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    let objects = user.objects();
    roll_back(&mut user, &format!("{}{GUARD}{TOO_MUCH_CPU}", backups_to("new")));
    assert_eq!(user.objects(), objects);
    assert!(user.without_file().plan().plan.is_empty());
}

#[test]
fn volumes_stay_grown_and_the_journal_records_their_size() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, GUARD);
    user.apply();
    let template = user.template();
    let details = roll_back(&mut user, &format!("{GUARD}{LARGER_VOLUMES}{TOO_MUCH_CPU}"));

    assert_eq!(user.template(), template);
    let remains = "still applied: `storage.size` is 16Gi, because a volume can never shrink".to_owned();
    assert!(details.contains(&remains), "{details:?}");
    assert!(format!("{:?}", user.status().remedy).contains("Keep `storage.size`"));
    assert!(format!("{:?}", user.without_file().status().remedy).contains("Keep `storage.size`"));
    let plan = user.without_file().plan().plan;
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    assert_eq!(user.why_guard_stands_down(), None);
}

#[test]
fn plan_that_revokes_a_certificate_promises_no_rollback() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, "[[tls.users]]\nname = 'api'\n");
    user.apply();
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let sentence = user.plan().plan.rollback.expect("a sentence").describe();
    assert!(sentence.ends_with("that would undo the revocation of a certificate"), "{sentence}");
    user.apply();
    assert!(!user.has_begun_rollback());
    assert!(user.template()["metadata"]["annotations"]["etcdctl-stack/revocations"].is_string());
}

#[test]
fn plan_promises_no_rollback_without_access_to_revisions() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let Planned { desired, mut observed, .. } = user.plan();
    observed.live.revisions = Fetched::Failed("forbidden".into());
    let made = plan(PlanInputs::new(&desired, &observed, &Intent::default(), user.world.read().now));
    let sentence = made.rollback.expect("a sentence").describe();
    assert!(sentence.ends_with("ControllerRevision of the StatefulSet cannot be read"), "{sentence}");
}

#[test]
fn promise_covers_the_restarts_but_not_the_members_that_join_afterwards() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    let template = user.template();
    user.file = stack_file(5, OLD_VERSION, TOO_MUCH_CPU);
    user.world.desired = desired_of(&user.file);
    let sentence = user.plan().plan.rollback.expect("a sentence").describe();
    assert!(
        sentence.ends_with("rolled back, unless the run has begun to add or remove members"),
        "{sentence}"
    );
    user.apply();
    assert!(user.are_all_ready());
    assert_eq!(user.template(), template);
    assert!(user.without_file().plan().plan.is_empty());
}

#[test]
fn reverted_file_restores_the_quorum_without_access_to_nodes() {
    for edit in [REJECTED_FLAG, MISSING_SECRET] {
        let mut user = User::with_cluster(2, Executor::Plain);
        user.world.state.borrow_mut().problems.hides_nodes = true;
        user.step_timeout = 60;
        user.edit(OLD_VERSION, edit);
        user.apply();
        assert!(!user.are_all_ready());
        user.edit(OLD_VERSION, "");
        assert_eq!(user.apply().map(|report| report.outcome), Some(Outcome::Completed), "{edit}");
    }
}

#[test]
fn advice_finishes_a_rollback_that_is_killed_at_any_call() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.step_timeout = 60;
    user.eviction = Some((2, 0));
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let mut whole = user.clone();
    whole.apply();
    let last_of_run =
        whole.world.history().iter().position(|call| call.starts_with("delete")).expect("a call");
    for call in last_of_run..whole.world.calls() {
        let killed = user.clone();
        killed.world.fault(call, Fault::CrashAfter);
        assert_eq!(
            check_history(killed, OLD_VERSION),
            Ok(()),
            "killed after {}",
            whole.world.history()[call]
        );
    }
}

#[test]
fn resumed_run_stops_no_member_while_one_that_the_first_run_restarted_keeps_crashing() {
    let mut user = User::with_cluster(5, Executor::RollsBack);
    user.world.let_lead(0);
    user.edit(OLD_VERSION, CRASHES_ONCE_READY);
    let mut whole = user.clone();
    whole.apply();
    let first_deletion = whole.world.history().iter().position(|call| call.starts_with("delete Pod"));
    user.world.fault(first_deletion.expect("a deletion"), Fault::CrashAfter);
    assert!(user.apply().is_none());

    let is_between_crashes =
        |user: &User| user.are_all_ready() && user.world.read().pods.values().any(|pod| pod.restarts > 0);
    for _ in 0..120 {
        if !is_between_crashes(&user) {
            user.world.let_time_pass(1);
        }
    }
    assert!(is_between_crashes(&user));
    let report = user.apply().expect("a report");
    assert_matches!(report.outcome, Outcome::Stopped { .. }, "{report:?}");
    assert_eq!(user.deleted_pods(), ["orders-4"]);
}

#[test]
fn rollback_keeps_the_pod_whose_pvc_is_terminating_and_recreates_the_other() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(1);
    user.eviction = Some((2, 0));
    user.at_rollback = |world| world.state.borrow_mut().pvcs.get_mut(&0).expect("a PVC").terminating = true;
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    let report = format!("{:?}", user.apply().expect("a report"));

    assert!(report.contains("restarting `orders-0` could lose its data"), "{report}");
    assert!(user.world.read().is_ready(2), "{report}");
    assert_eq!(user.deleted_pods(), ["orders-2", "orders-2"]);
    assert!(format!("{:?}", user.events.last()).contains("the edit may not be the cause"));
}

#[test]
fn missing_secret_is_rolled_back_at_the_step_timeout_if_events_cannot_be_read() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.state.borrow_mut().problems.hides_events = true;
    let began = user.world.read().now;
    roll_back(&mut user, MISSING_SECRET);
    assert!(user.world.read().now.duration_since(began).as_secs() >= 600);
}

#[test]
fn rollback_finishes_after_an_outage_of_the_api_server() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    let template = user.template();
    user.at_rollback = |world| world.state.borrow_mut().begin_outage(90);
    roll_back(&mut user, TOO_MUCH_CPU);
    assert_eq!(user.template(), template);
}

#[test]
fn rollback_to_a_harmful_hand_edit_says_that_the_member_is_still_down() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.set_resource_by_hand("requests", "cpu", "64");
    user.world.let_time_pass(2);
    let pvcs = user.pvcs();
    user.edit(OLD_VERSION, REJECTED_FLAG);
    let report = format!("{:?}", user.apply().expect("a report"));

    assert!(report.contains("rolled back the pod template, but not every member is back"), "{report}");
    assert_eq!(check_advice(user, OLD_VERSION, &pvcs), Ok(()));
}

#[test]
fn rollback_of_a_new_encryption_key_says_to_keep_its_private_key() {
    const KEY: &str = "age12rygkjpq83pe48zmu82k9vx89hyws50dctlkx0dzffsygvs9dqtsd5ng3g";
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, &backups_to("old"));
    user.apply();
    let details =
        roll_back(&mut user, &format!("{}encrypt_to = ['{KEY}']\n{TOO_MUCH_CPU}", backups_to("old")));
    assert!(details.iter().any(|line| line.contains("keep the private key")), "{details:?}");
}

#[test]
fn promise_does_not_cover_a_scale_down() {
    let mut user = User::with_cluster(5, Executor::RollsBack);
    user.members = 3;
    user.edit(OLD_VERSION, HARMLESS);
    let rollback = user.plan().plan.rollback.expect("the plan restarts members");
    assert_ne!(rollback, Rollback::Always);
}

const REFUSES_CLIENTS: &str = "[etcd.extra_args]\nclient-crl-file = '/nope'\n";

#[test]
fn ready_member_that_refuses_every_client_is_rolled_back() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.world.let_lead(0);
    user.step_timeout = 40;
    user.edit(OLD_VERSION, REFUSES_CLIENTS);
    user.apply();
    assert_eq!(user.deleted_pods(), ["orders-2", "orders-2"]);
    assert_eq!(user.status().healthy, Some(true));
}

#[test]
fn reverted_file_repairs_a_cluster_in_which_no_member_answers() {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.step_timeout = 40;
    user.edit(OLD_VERSION, REFUSES_CLIENTS);
    let stop = StopSignal::default();
    stop.ask();
    user.apply_with(&stop);
    // A resumed run is not rolled back.
    user.apply();
    for ordinal in 0..3 {
        user.world.delete_pod(ordinal);
        user.world.let_time_pass(60);
    }
    assert!(!user.plan().plan.is_applicable());

    user.edit(OLD_VERSION, "");
    user.world.state.borrow_mut().rules.downtime = true;
    assert_eq!(user.apply().map(|report| report.outcome), Some(Outcome::Completed), "{:?}", user.status());
    assert_eq!(user.status().healthy, Some(true));
}
