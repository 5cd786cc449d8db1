//! Plans that restart members: what triggers a restart, the order of restarts, their downtime, and what
//! blocks them.

use std::assert_matches;

use etcdctl_stack::{
    plan::{Action, Cost, Precondition, RestartReason, Tally, Wait},
    value::member::{Alarm, Role::Learner},
    world::observed::{Evidence, Fetched, Members},
};
use serde_json::json;

use crate::harness::{
    faults::{dies, waiting},
    leaked::LeakedText as _,
    warnings::{WarningTexts, first_warning_starts, warns_of},
    worlds::{NOW, World, codes, reasons, titles},
};

const QUOTA: &str = "[etcd]\nquota = \"1Gi\"\n";

#[test]
fn new_template_restarts_members_one_by_one_with_the_leader_last() {
    let plan = World::wanting(QUOTA).plan();
    assert_eq!(
        titles(&plan),
        [
            "apply StatefulSet/etcd-orders/orders",
            "restart orders-2",
            "restart orders-1",
            "restart orders-0, which transfers leadership first",
        ]
    );
    assert!(plan.is_applicable() && plan.needs().downtime.is_empty());
    assert_eq!(plan.restarts(), ["orders-2", "orders-1", "orders-0"]);
    assert_eq!(plan.steps[1].tally, Some(Tally { voters: 3, quorum: 2, can_lose: 0 }));
}

#[test]
fn restart_step_targets_a_pod_uid_and_waits_for_a_new_pod() {
    let world = World::wanting(QUOTA);
    let step = &world.plan().steps[1];
    assert_eq!(
        step.actions,
        [Action::Restart {
            ordinal: 2,
            name: "orders-2".into(),
            pod_uid: "pod 2".into(),
            why: RestartReason::Outdated,
            hand_over: vec![0, 1],
        }]
    );
    assert_eq!(step.before, [Precondition::MayRestart { ordinal: 2, full: false, unreachable: false }]);
    let peer_url = world.desired.names.peer_url(2);
    assert_eq!(step.after, [Wait::Restarted { ordinal: 2, peer_url, pod_uid: "pod 2".into() }]);
    assert_eq!(step.costs, [Cost::Restart { member: "orders-2".into() }]);
}

#[test]
fn interrupted_rolling_restart_resumes_with_the_outdated_pods() {
    let mut world = World::bootstrapped();
    world.pods()[0].revision = Some("orders-5b".into());
    world.pods()[2].revision = Some("orders-5b".into());
    let plan = world.plan();
    assert!(plan.changes.is_empty());
    assert_eq!(plan.restarts(), ["orders-2", "orders-0"]);
}

#[test]
fn all_pods_restart_if_the_controller_has_no_revision_for_the_template_yet() {
    let mut world = World::bootstrapped();
    world.stateful_set()["metadata"]["generation"] = json!(2);
    world.revisions().clear();
    assert_eq!(world.plan().restarts().len(), 3);
}

#[test]
fn requested_restart_records_pod_uids_but_keeps_them_out_of_the_plan_digest() {
    let mut world = World::bootstrapped();
    world.intent.restart = true;
    let plan = world.plan();
    assert_eq!(plan.restarts(), ["orders-2", "orders-1", "orders-0"]);
    assert_matches!(&plan.steps[0].actions[0], Action::Restart { why: RestartReason::Asked, .. });
    assert_eq!(plan.resolved_intent.restart["orders-1"], "pod 1");
    assert_ne!(plan.digest, World::bootstrapped().plan().digest);
    // A pod that was recreated since is restarted all the same.
    world.pods()[1].uid = "another".into();
    assert_eq!(world.plan().digest, plan.digest);
}

#[test]
fn leader_affects_the_restart_order_but_not_the_plan_digest() {
    let world = World::wanting(QUOTA);
    let mut other = World::wanting(QUOTA);
    for member in ["orders-0", "orders-1", "orders-2"] {
        other.status(member).leader = etcdctl_stack::value::member::Id(0xa2);
    }
    assert_eq!(other.plan().restarts(), ["orders-1", "orders-0", "orders-2"]);
    assert_eq!(other.plan().digest, world.plan().digest);
}

#[test]
fn restarting_a_cluster_of_one_or_two_members_requires_downtime() {
    for members in [1, 2] {
        let file = format!("[cluster]\nmembers = {members}\n{QUOTA}");
        let plan = World::of(members, &file).plan();
        assert_eq!(plan.needs().downtime.len(), members, "{:?}", plan.steps);
        assert!(plan.blocked.is_empty());
    }
}

#[test]
fn unavailable_members_restart_first_even_without_quorum() {
    let mut world = World::wanting(QUOTA);
    world.etcd_state().statuses.insert("orders-0".into(), Err("connection refused".into()));
    world.pods()[0].ready = false;
    let plan = world.plan();
    assert_eq!(titles(&plan)[1], "restart orders-0, which currently serves no requests");
    assert_eq!(plan.steps[1].tally.map(|tally| tally.can_lose), Some(0));
    assert!(plan.is_applicable(), "{:?}", plan.blocked);

    let mut world = World::wanting(QUOTA);
    world.etcd_state().linearizable = false;
    for (ordinal, name) in [(1, "orders-1"), (2, "orders-2")] {
        world.etcd_state().statuses.insert(name.into(), Err("connection refused".into()));
        world.pods()[ordinal].ready = false;
    }
    world.status("orders-0").leader = etcdctl_stack::value::member::Id(0);
    let plan = world.plan();
    assert_eq!(
        titles(&plan),
        [
            "apply StatefulSet/etcd-orders/orders",
            "restart orders-1, orders-2, which currently serve no requests"
        ]
    );
    assert!(plan.is_applicable() && !plan.complete, "{:?}", plan.blocked);
}

#[test]
fn unreachable_member_that_may_be_serving_clients_is_not_restarted() {
    // The pod is Ready: only our connection to it is broken.
    let mut world = World::wanting(QUOTA);
    world.etcd_state().statuses.insert("orders-0".into(), Err("forbidden".into()));
    assert_eq!(codes(&world.plan()), ["plan::unhealthy"]);
    // Its node does not report, but its peers may still reach it.
    world.pods()[0].ready = false;
    let Fetched::Found(nodes) = &mut world.live.nodes else { panic!("nodes were read") };
    nodes[0].ready = false;
    assert_eq!(codes(&world.plan()), ["plan::unhealthy"]);
    // It cannot be read, and there is no quorum to say who serves.
    let mut world = World::wanting(QUOTA);
    world.live.nodes = Fetched::Failed("forbidden".into());
    world.pods()[0].ready = false;
    world.etcd_state().statuses.insert("orders-0".into(), Err("connection refused".into()));
    world.etcd_state().linearizable = false;
    let plan = world.plan();
    let warned = plan.warning_texts().iter().any(|warning| warning.contains("no quorum"));
    assert!(warned && plan.restarts().is_empty(), "{plan:?}");
    // No member can be asked.
    let mut world = World::wanting(QUOTA);
    world.members = Members::Failed("the operator's Secret may not be read".into());
    let plan = world.plan();
    assert_eq!((plan.failed_reads.len(), plan.restarts().len(), plan.digest.clone()), (1, 0, None));
}

/// A cluster of one or two members whose last member is down, as seen by an identity that cannot list nodes.
fn small_cluster_without_nodes(members: usize, evidence: Evidence) -> World {
    let mut world = World::of(members, &format!("[cluster]\nmembers = {members}\n{QUOTA}"));
    let last = members - 1;
    dies(&mut world, last, "unexpected TLS cipher suite");
    if evidence.is_waiting_to_start {
        let pod = &mut world.pods()[last];
        pod.phase = "Pending".into();
        pod.problem = waiting("ImagePullBackOff", "Back-off pulling image");
    }
    world.etcd_state().linearizable = false;
    if members == 1 {
        world.members = Members::Failed("connection refused".into());
    }
    world.live.nodes = Fetched::Failed("not allowed to list nodes".into());
    world.live.evidence.insert(format!("orders-{last}"), evidence);
    world
}

#[test]
fn member_on_an_unread_node_is_restarted_without_quorum_only_if_its_kubelet_responds() {
    let has_log = Evidence { log: Some(Vec::new()), ..Evidence::default() };
    let is_waiting = Evidence { is_waiting_to_start: true, ..Evidence::default() };
    for members in [1, 2] {
        let restart = format!("restart orders-{}, which currently serves no requests", members - 1);
        for evidence in [&has_log, &is_waiting] {
            let plan = small_cluster_without_nodes(members, evidence.clone()).unchecked_plan();
            assert_eq!(titles(&plan), ["apply StatefulSet/etcd-orders/orders", &restart], "{evidence:?}");
            assert!(plan.is_applicable(), "{:?} {:?}", plan.blocked, plan.failed_reads);
        }
        let plan = small_cluster_without_nodes(members, Evidence::default()).unchecked_plan();
        assert!(plan.restarts().is_empty(), "{:?}", titles(&plan));
    }
}

#[test]
fn readable_log_does_not_overrule_a_node_that_is_not_ready() {
    let mut world = small_cluster_without_nodes(2, Evidence { log: Some(Vec::new()), ..Evidence::default() });
    world.live.nodes = World::bootstrapped().live.nodes;
    world.nodes()[1].ready = false;
    assert!(world.unchecked_plan().restarts().is_empty());
}

/// Gives these members a newer pod from another template, which is Ready but does not answer.
fn lock_out(world: &mut World, ordinals: &[usize]) {
    for ordinal in ordinals {
        let pod = &mut world.pods()[*ordinal];
        (pod.revision, pod.created) = (Some("orders-5b".into()), Some(jiff::Timestamp::MAX));
        world
            .etcd_state()
            .statuses
            .insert(format!("orders-{ordinal}"), Err("the connection was closed".into()));
    }
}

#[test]
fn a_change_that_made_members_refuse_this_tool_can_be_reverted() {
    for (members, ordinals, is_down) in
        [(3, &[1][..], false), (5, &[0, 4], false), (3, &[0, 2], true), (2, &[1], true)]
    {
        let mut world = World::of(members, &format!("[cluster]\nmembers = {members}\n"));
        lock_out(&mut world, ordinals);
        let plan = world.unblocked_plan();
        assert_matches!(titles(&plan)[..], [one] if one.contains("not answered since"),
            "{:?}",
            titles(&plan));
        assert_eq!(plan.restarts().len(), ordinals.len());
        assert_eq!(!plan.needs().downtime.is_empty(), is_down, "{ordinals:?} of {members}");
    }
}

#[test]
fn unreachable_member_is_not_blamed_on_a_template_that_works_elsewhere_or_is_not_newer() {
    let mut world = World::bootstrapped();
    lock_out(&mut world, &[1]);
    world.pods()[2].revision = Some("orders-5b".into());
    assert_eq!(codes(&world.plan()), ["plan::unhealthy"]);
    let mut world = World::bootstrapped();
    lock_out(&mut world, &[1]);
    world.pods().iter_mut().for_each(|pod| pod.created = Some(NOW));
    assert_eq!(codes(&world.plan()), ["plan::unhealthy"]);
    // Unless a run that did not finish created it: the others may have been evicted since.
    world.journal().run = Some(crate::harness::records::run(Default::default(), None));
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn revert_is_suggested_while_the_stack_file_has_a_change_that_made_a_member_unreachable() {
    let suggests =
        |world: &World| world.plan().warning_texts().concat().contains("revert the change and apply");
    let mut world = World::bootstrapped();
    lock_out(&mut world, &[1]);
    assert!(!suggests(&world), "it is reverted already");
    for (ordinal, pod) in world.pods().iter_mut().enumerate() {
        pod.revision = Some(if ordinal == 1 { crate::harness::worlds::TEMPLATE } else { "orders-5b" }.into());
    }
    assert!(suggests(&world));
}

#[test]
fn unreachable_cluster_restarts_only_if_an_unfinished_run_changed_its_only_member() {
    let silenced = |members: usize| {
        let mut world = World::of(members, &format!("[cluster]\nmembers = {members}\n"));
        lock_out(&mut world, &Vec::from_iter(0..members));
        world.members = Members::Failed("the connection was closed".into());
        assert_eq!(world.plan().restarts(), [""; 0]);
        world.journal().run = Some(crate::harness::records::run(Default::default(), None));
        world
    };
    assert_eq!(silenced(3).plan().restarts(), [""; 0]);
    let mut world = silenced(1);
    let plan = world.applicable_plan();
    assert_eq!(plan.needs().downtime, ["orders-0".to_owned()].into());
    let revision = world.pods()[0].revision.replace(crate::harness::worlds::TEMPLATE.into());
    warns_of(&world.plan(), "revert the change and apply");
    world.pods()[0].revision = revision;
    // The pod is older than this run, which may be the revert of the one that changed it.
    let before = NOW - jiff::SignedDuration::from_mins(1);
    world.pods()[0].created = Some(before);
    assert_eq!(world.plan().restarts(), [""; 0]);
    world.journal().run.as_mut().expect("a run").earliest_start = Some(before);
    assert_eq!(world.plan().restarts(), ["orders-0"]);
}

#[test]
fn replace_is_suggested_for_a_learner_that_rejects_this_tool() {
    let mut world = World::bootstrapped();
    world.listed()[2].role = Learner;
    lock_out(&mut world, &[2]);
    world.pods()[2].ready = false;
    let warnings = world.plan().warning_texts();
    assert!(
        warnings
            .iter()
            .any(|one| one.contains("`etcdctl-stack apply FILE --replace orders-2` to replace the member")),
        "{warnings:?}"
    );
}

#[test]
fn template_change_is_allowed_while_a_member_has_no_pod() {
    let mut world = World::wanting(QUOTA);
    world.pods().pop();
    world.etcd_state().statuses.remove("orders-2");
    let plan = world.applicable_plan();
    assert_eq!(titles(&plan)[1], "restart orders-2, which currently serves no requests");
}

#[test]
fn deleted_peer_service_is_created_again_without_quorum() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.peer_service();
    world.delete(&key);
    world.etcd_state().linearizable = false;
    for name in ["orders-1", "orders-2"] {
        world.etcd_state().statuses.insert(name.into(), Err("connection refused".into()));
    }
    world.status("orders-0").leader.0 = 0;
    let plan = world.plan();
    assert!(plan.is_applicable() && !plan.complete, "{:?}", plan.blocked);
    assert_eq!(titles(&plan), ["apply Service/etcd-orders/orders-peer"]);
    first_warning_starts(&plan, "the cluster has no quorum");
}

#[test]
fn member_that_reports_corruption_blocks_a_restart() {
    let mut world = World::bootstrapped();
    world.intent.restart = true;
    world.status("orders-2").errors = vec!["etcdserver: corrupt".into()];
    let reason = "only 2 of 3 voters are known to be healthy, but restarting orders-2 needs 3: orders-2 reports \
                  etcdserver: corrupt";
    assert_eq!(reasons(&world.plan()), [("plan::unhealthy", reason)]);
}

/// Its data still exists, and a new member would have the same problem.
#[test]
fn image_pull_failure_suggests_fixing_the_image_instead_of_replace() {
    let mut world = World::bootstrapped();
    world.etcd_state().statuses.insert("orders-2".into(), Err("refused".into()));
    world.pods()[2].ready = false;
    world.pods()[2].unready_since = Some(NOW - jiff::SignedDuration::from_mins(5));
    world.live.evidence.insert("orders-2".into(), Default::default());
    for reason in ["ImagePullBackOff", "InvalidImageName"] {
        world.pods()[2].problem = waiting(reason, "no such image");
        let Some(etcdctl_stack::plan::Remedy::ByHand { what }) = world.report().remedy else {
            panic!("no advice")
        };
        assert!(what.text().ends_with("correct `[image]`"), "{what:?}");
    }
}

#[test]
fn lagging_voter_restarts_first_if_outdated_and_otherwise_blocks_restarts() {
    let mut world = World::wanting(QUOTA);
    world.status("orders-1").raft_applied_index = 6;
    let plan = world.applicable_plan();
    assert_eq!(plan.restarts(), ["orders-1", "orders-2", "orders-0"]);
    let title = "restart orders-1, which is not keeping up with the leader, and wait until it has caught up";
    assert_eq!(titles(&plan)[1], title);
    // Nothing of what is new is for it.
    let mut world = World::bootstrapped();
    world.pods()[2].revision = Some("orders-5b".into());
    world.status("orders-1").raft_applied_index = 6;
    let reason = "only 2 of 3 voters are known to be healthy, but restarting orders-2 needs 3: orders-1 is not keeping up with the leader: it is \
                  1 entry behind";
    assert_eq!(reasons(&world.plan()), [("plan::unhealthy", reason)]);
}

/// A database of 50 MiB, of which 12 are in use.
pub fn grown(mut world: World) -> World {
    for member in ["orders-0", "orders-1", "orders-2"] {
        let status = world.status(member);
        (status.db_size, status.db_size_in_use) = (50 << 20, 12 << 20);
    }
    world
}

pub fn full(mut world: World) -> World {
    let member_id = etcdctl_stack::value::member::Id(0xa1);
    world.etcd_state().alarms = vec![Alarm { member_id, name: "NOSPACE".into() }];
    world
}

#[test]
fn quota_at_or_below_the_database_size_blocks_the_plan_and_shows_both_sizes() {
    let plan = grown(World::wanting("[etcd]\nquota = \"32Mi\"\n")).plan();
    let reason = "the database takes up 50Mi, but `etcd.quota` is 32Mi: etcd would refuse every write";
    assert_eq!(reasons(&plan), [("plan::quota_reached", reason)]);
    let help = "only 12Mi of the database is in use, so `etcdctl-stack apply FILE --maintain` frees enough space, and \
                deletes the old values of keys (current values are kept). `etcdctl-stack usage FILE` shows what \
                fills the database. To delete nothing, set `etcd.quota` above 50Mi";
    assert_eq!(
        (
            plan.blocked[0].help.as_ref().map(|help| help.message().leaked_text()),
            plan.blocked[0].key.as_deref()
        ),
        (Some(help), Some("etcd.quota"))
    );
    assert!(grown(World::wanting("[etcd]\nquota = \"51Mi\"\n")).plan().is_applicable());
    let mut hoping = grown(World::wanting("[etcd]\nquota = \"32Mi\"\n"));
    hoping.intent.maintain = true;
    assert_eq!(codes(&hoping.plan()), ["plan::quota_reached"]);
    // A restart does not free space by itself, whatever its reason.
    let mut world = full(grown(World::bootstrapped()));
    world.desired.stack.etcd.quota = 50 << 20;
    first_warning_starts(&world.plan(), "etcd refuses every write: the database takes up 50Mi");
    world.intent.restart = true;
    assert_eq!(codes(&world.plan()), ["plan::quota_reached"]);
}

#[test]
fn raising_the_quota_restarts_members_then_clears_the_nospace_alarm() {
    let plan = full(grown(World::wanting("[cluster]\nmembers = 4\n[etcd]\nquota = \"64Mi\"\n"))).plan();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    assert_eq!(
        titles(&plan)[1..6],
        [
            "restart orders-2",
            "restart orders-1",
            "restart orders-0, which transfers leadership first",
            "clear the NOSPACE alarm, so that etcd accepts writes again",
            "add orders-3 as a learner (only orders-3 may join)",
        ]
    );
    assert_eq!(
        plan.steps[1].before,
        [Precondition::MayRestart { ordinal: 2, full: true, unreachable: false }]
    );
    // The alarm is raised shortly before the quota is reached.
    let mut world = full(grown(World::bootstrapped()));
    world.desired.stack.etcd.quota = 51 << 20;
    let warning = &world.plan().warning_texts()[0];
    let expected = "etcd refuses every write: the database takes up 50Mi, which leaves no room for another \
                request within `etcd.quota` (51Mi); only 12Mi of the database is in use";
    assert!(world.plan().is_empty() && warning.starts_with(expected), "{warning}");
    // What is left if a run ended before that, or if someone freed space by hand.
    let plan = full(grown(World::bootstrapped())).plan();
    assert_eq!(titles(&plan), ["clear the NOSPACE alarm, so that etcd accepts writes again"]);
}

#[test]
fn nospace_alarm_allows_restarts_but_a_corrupt_alarm_blocks_them() {
    let alarm = |name: &str| Alarm { member_id: etcdctl_stack::value::member::Id(0xa1), name: name.into() };
    let mut world = World::wanting(QUOTA);
    world.etcd_state().alarms = vec![alarm("NOSPACE")];
    for member in ["orders-0", "orders-1", "orders-2"] {
        world.status(member).errors = vec!["memberID:161 alarm:NOSPACE ".into()];
    }
    assert!(world.plan().is_applicable(), "{:?}", world.plan().blocked);
    world.etcd_state().alarms = vec![alarm("CORRUPT")];
    assert_eq!(codes(&world.plan()), ["plan::alarm"]);
}

#[test]
fn patch_downgrade_is_a_rolling_restart_with_a_warning() {
    let plan = World::wanting("[cluster]\nversion = \"3.6.15\"\n").plan();
    assert_eq!(
        (plan.restarts().len(), plan.warning_texts()),
        (3, vec!["etcd will be downgraded from 3.6.18 to 3.6.15".to_owned()])
    );
}

#[test]
fn image_without_a_version_tag_requires_an_explicit_cluster_version() {
    let digest = format!("digest = \"sha256:{}\"", "0".repeat(64));
    let reason = |what: &str| {
        format!("the members run etcd 3.6.18, but {what} does not say which version is in the new image")
    };
    let untold = |image: &str| World::wanting(&format!("[image]\n{image}\n"));
    for (image, what) in [
        ("tag = \"latest\"", "`image.tag` \"latest\""),
        ("tag = \"v3.6\"", "`image.tag` \"v3.6\""),
        (&digest, "`image.digest`"),
    ] {
        let plan = untold(image).plan();
        assert_eq!(reasons(&plan), [("plan::unknown_version", reason(what).as_str())], "{image}");
        // Whoever says which it is has said it.
        let plan = World::wanting(&format!("[cluster]\nversion = \"3.6.18\"\n[image]\n{image}\n")).plan();
        assert_eq!((reasons(&plan), plan.restarts().len()), (vec![], 3), "{image}");
        let other = World::wanting(&format!("[cluster]\nversion = \"3.7.3\"\n[image]\n{image}\n")).plan();
        assert!(
            other.warning_texts().iter().any(|text| text.starts_with("etcd will be upgraded")),
            "{image}"
        );
        // What runs already is no change.
        let mut same = untold(image);
        let key = same.desired.names.stateful_set();
        let body = same.desired.stateful_set.body.clone();
        same.body(&key)["spec"]["template"] = body["spec"]["template"].clone();
        assert_eq!(codes(&same.plan()), Vec::<&str>::new(), "{image}");
        // Nor is it a downgrade to the default version.
        for status in same.etcd_state().statuses.values_mut().flatten() {
            (status.version, status.storage_version) = ("3.7.3".into(), "3.7.0".into());
        }
        let plan = same.plan();
        assert_eq!((codes(&plan), titles(&plan)), (vec!["plan::unknown_version"], vec![]), "{image}");
    }
}

#[test]
fn version_reported_by_members_overrides_the_image_tag() {
    for (live, wanted, codes_of_it) in [
        ("registry.example.com:5000/etcd:v3.5.21-debian-12-r3", "3.6.18", &["plan::upgrade"][..]),
        ("registry.example.com:5000/etcd:latest", "3.6.18", &["plan::upgrade"]),
        ("registry.example.com:5000/etcd:latest", "3.5.37", &[]),
    ] {
        let mut world = World::wanting(&format!("[cluster]\nversion = \"{wanted}\"\n"));
        world.stateful_set()["spec"]["template"]["spec"]["containers"][0]["image"] = live.into();
        for member in ["orders-0", "orders-1", "orders-2"] {
            world.status(member).version = "3.5.21".into();
        }
        assert_eq!(codes(&world.plan()), codes_of_it, "{live}");
        // If no member answers, only the tag is known.
        let named = etcdctl_stack::plan::adjust_to_live(&crate::harness::worlds::stack(""), &world.live)
            .stack
            .version
            .to_string();
        assert_eq!(named, if live.ends_with("latest") { "3.6.18" } else { "3.5.21" });
    }
}

#[test]
fn members_restart_after_a_scale_down_and_if_possible_before_a_scale_up() {
    let plan = World::of(5, &format!("[cluster]\nmembers = 3\n{QUOTA}")).plan();
    assert_eq!(plan.restarts(), ["orders-2", "orders-1", "orders-0"]);
    let plan = World::of(1, &format!("[cluster]\nmembers = 3\n{QUOTA}")).plan();
    assert_eq!((plan.restarts(), plan.needs().downtime.len()), (vec!["orders-0"], 0));
    // Where nobody is left unserved, new members find the others as they are wanted.
    let plan = World::wanting(&format!("[cluster]\nmembers = 4\n{QUOTA}")).plan();
    let place = |what: &str| titles(&plan).iter().position(|title| title.starts_with(what));
    assert!(place("restart orders-0") < place("add orders-3"), "{:?}", titles(&plan));
}

#[test]
fn changing_the_peer_port_blocks_the_plan() {
    let plan = World::wanting("[ports]\npeer = 12380\n").plan();
    // Nor is any member reported as unknown because of it.
    assert_eq!(codes(&plan), ["plan::not_supported_yet"]);
}

/// A learner can be neither restarted nor defragmented, and would raise the alarm again.
#[test]
fn learner_is_removed_before_nospace_is_cleared_and_added_again_afterwards() {
    for (file, maintain) in [("[etcd]\nquota = \"3Gi\"\n", false), ("", true)] {
        let mut world = full(grown(World::wanting(file)));
        world.intent.maintain = maintain;
        (world.listed()[2].role, world.status("orders-2").role) = (Learner, Learner);
        assert!(
            world.plan().blocked[0]
                .help
                .as_ref()
                .is_some_and(|help| help.text().contains("`etcdctl-stack apply FILE --replace orders-2 "))
        );
        world.intent.replace.insert("orders-2".into());
        let plan = world.unblocked_plan();
        let titles = titles(&plan);
        let at = |start: &str| titles.iter().position(|title| title.starts_with(start)).expect(start);
        assert!(
            at("remove orders-2") < at("clear the NOSPACE") && at("clear the") < at("add orders-2"),
            "{titles:#?}"
        );
    }
}
