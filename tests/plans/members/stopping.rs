//! The checks in `plan` and `status` that a stopped member could start again, and that the other
//! members could keep a quorum without it.

use std::assert_matches;

use etcdctl_stack::{
    output::plan_file::PlanFile,
    plan::{CheckKind, CheckOutcome, Plan, Remedy},
    report::status::{self, ClusterStatus, State},
    value::{
        certificate::{Refused, Side},
        member::{Id, Role},
        metrics::MemberMetrics,
    },
    world::{
        observed::{DryRun, Eviction, Lookup, Members, PodProblem, Pvc},
        recording::Recording,
    },
};
use serde_json::Value;

use crate::{
    harness::{
        records::run,
        warnings::WarningTexts,
        worlds::{NOW, World, codes, good, reasons, stack},
    },
    texts::Texts as _,
};

const HOLD: &str = "example.com/hold";

/// Links and dry-runs are in no recording, so these plans are not compared with one.
fn planned(world: &World) -> Plan {
    world.unchecked_plan()
}

fn status(world: &World) -> ClusterStatus {
    status::of(&planned(world), &world.desired, &world.observed(), NOW)
}

fn checked(plan: &Plan, kind: CheckKind) -> (CheckOutcome, String) {
    let check = plan.checks.iter().find(|check| check.kind == kind).expect("a check");
    (check.outcome, check.detail.text())
}

/// Lets each member report that it is connected to the others, except from the first to the second of each pair.
fn reporting(mut world: World, lacking: &[(u64, u64)]) -> World {
    for from in 0..3 {
        let others = (0..3).filter(|to| *to != from && !lacking.contains(&(from, *to)));
        let metrics = MemberMetrics {
            connected: Some(others.map(|to| Id(0xa0 + to)).collect()),
            ..MemberMetrics::default()
        };
        world.etcd_state().metrics.insert(format!("orders-{from}"), Ok(metrics));
    }
    world
}

fn replacing(mut world: World, member: &str) -> World {
    world.intent.replace.insert(member.to_owned());
    world
}

pub fn make_unresponsive(world: &mut World, ordinal: usize, log_tail: Option<&str>) {
    let name = format!("orders-{ordinal}");
    world.etcd_state().statuses.insert(name.clone(), Err("nobody listens".to_owned()));
    world.handshakes.remove(&name);
    let pod = &mut world.pods()[ordinal];
    pod.ready = false;
    pod.problem = log_tail.map(|words| PodProblem {
        reason: "CrashLoopBackOff".into(),
        message: String::new(),
        log_tail: Some(words.into()),
        exit_code: Some(1),
    });
}

fn without_leader(world: &mut World) {
    world.etcd_state().linearizable = false;
    world.etcd_state().statuses.values_mut().flatten().for_each(|status| status.leader = Id(0));
    world.pods().iter_mut().for_each(|pod| pod.ready = false);
}

#[test]
fn partition_between_followers_is_unhealthy_and_blocks_replacing_the_leader() {
    let cut = || reporting(World::bootstrapped(), &[(1, 2), (2, 1)]);
    let report = status(&cut());
    assert_eq!((report.state, report.can_lose), (State::Unhealthy, Some(0)));
    assert_eq!(report.problems.texts(), ["orders-1 and orders-2 cannot reach each other"]);
    assert_matches!(report.remedy, Some(Remedy::ByHand { what }) if what.text().starts_with("reconnect orders-1 and orders-2"));
    let reason =
        "the other members may lose quorum without orders-0: orders-1 and orders-2 cannot reach each other";
    assert_eq!(reasons(&planned(&replacing(cut(), "orders-0"))), [("plan::members_cut", reason)]);
    assert_eq!(reasons(&planned(&replacing(cut(), "orders-2"))), []);
}

#[test]
fn peer_connection_failure_blocks_the_plan_only_once_both_members_report_it() {
    let mut world = replacing(reporting(World::bootstrapped(), &[(1, 2)]), "orders-0");
    let doubt = "orders-1 reports no connection to orders-2, but orders-2 does not confirm the failure";
    assert_eq!(
        checked(&planned(&world), CheckKind::PeerConnections),
        (CheckOutcome::Unchecked, doubt.to_owned())
    );
    assert_eq!(
        (status(&world).state, status(&world).notes.texts()),
        (State::Healthy, vec![doubt.to_owned()])
    );
    let metrics = world.etcd_state().metrics.get_mut("orders-2").expect("read").as_mut().expect("an answer");
    metrics.unreached.insert(Id(0xa1), "no such host".into());
    assert!(planned(&world).blocked[0].reason.text().ends_with("cannot reach each other (no such host)"));
}

#[test]
fn peer_check_passes_for_members_that_follow_the_leader_and_skips_unreadable_metrics() {
    let mut world = replacing(reporting(World::bootstrapped(), &[(0, 1), (1, 0)]), "orders-2");
    assert_eq!(checked(&planned(&world), CheckKind::PeerConnections).0, CheckOutcome::Pass);
    world.etcd_state().metrics.insert("orders-1".into(), Err("404".into()));
    let unread = (CheckOutcome::Unchecked, "the metrics of orders-1 cannot be read: 404".to_owned());
    assert_eq!(
        (checked(&planned(&world), CheckKind::PeerConnections), codes(&planned(&world))),
        (unread, Vec::new())
    );
}

#[test]
fn lost_quorum_is_blamed_on_peer_connections_if_all_members_respond() {
    let mut world = reporting(World::bootstrapped(), &[(0, 1), (0, 2), (1, 2)]);
    without_leader(&mut world);
    let plan = planned(&world);
    let reason = "the cluster has no quorum, although 3 of 3 members answer: orders-0 and orders-1 cannot reach each \
                  other; orders-0 and orders-2 cannot reach each other; orders-1 and orders-2 cannot reach each other";
    assert_eq!(reasons(&plan), [("plan::no_quorum", reason)]);
}

#[test]
fn restart_is_blocked_if_a_dry_run_rejects_the_pod_even_with_an_unchanged_template() {
    let with = |dry_run: DryRun| {
        let mut world = World::bootstrapped();
        world.intent.restart = true;
        world.dry_runs.insert(world.desired.names.pod(0), dry_run);
        planned(&world)
    };
    let down = with(DryRun::Failed("failed calling webhook \"policy\"".into()));
    let reason = "orders-2 would not come back: the API server would refuse a new pod: failed calling webhook \"policy\"";
    assert_eq!(reasons(&down), [("plan::pod_refused", reason)]);
    assert_eq!(
        codes(&with(DryRun::Rejected { message: "denied".into(), fields: Vec::new() })),
        ["plan::pod_refused"]
    );
    let forbidden = with(DryRun::Failed("not allowed".into()));
    assert_eq!(checked(&forbidden, CheckKind::NewPods), (CheckOutcome::Unchecked, "not allowed".to_owned()));
    assert!(forbidden.is_applicable() && forbidden.digest == with(DryRun::Exists).digest);
}

#[test]
fn missing_pod_is_explained_by_its_admission_error_without_suggesting_replace() {
    let mut world = World::bootstrapped();
    world.pods().pop();
    world.etcd_state().statuses.remove("orders-2");
    let refusal = DryRun::Rejected { message: "no webhook".into(), fields: Vec::new() };
    world.dry_runs.insert(world.desired.names.pod(2), refusal);
    let cause = "the StatefulSet could not create its pod: no webhook";
    assert_eq!(status(&world).members[2].problem, Some(format!("is down: {cause}")));
    assert_eq!(planned(&world).warning_texts(), [format!("orders-2 has no pod: {cause}")]);
    world.intent.restart = true;
    let help = planned(&world).blocked[0].help.clone().expect("help");
    assert!(
        help.text().contains("reject the pod of orders-2") && !help.text().contains("--replace"),
        "{help:?}"
    );
}

#[test]
fn finalizer_on_a_pod_or_pvc_to_delete_blocks_the_plan_unless_the_stack_file_lists_it() {
    let held = |file: &str| {
        let mut world = World::wanting(file);
        world.pvcs()[1].finalizers = vec![HOLD.into()];
        world
    };
    let plan = replacing(held(""), "orders-1").plan();
    let reason = "orders-1 would stop, but its deletion would not finish: PVC `data-orders-1` is held by the finalizer `example.com/hold`";
    assert_eq!(reasons(&plan), [("plan::finalizer", reason)]);
    let command = r#"kubectl -n etcd-orders patch pvc data-orders-1 -p '{"metadata":{"$deleteFromPrimitiveList/finalizers":["example.com/hold"]}}'"#;
    assert_eq!(plan.blocked[0].facts[0].text.text(), command);
    let trusting = held("[ownership]\nfinalizers = [\"example.com/hold\"]\n");
    assert_eq!(reasons(&replacing(trusting, "orders-1").plan()), []);
    let mut restarting = held("");
    restarting.intent.restart = true;
    assert_eq!(reasons(&restarting.plan()), []);
    restarting.pods()[1].finalizers = vec![HOLD.into()];
    assert_eq!(codes(&restarting.plan()), ["plan::finalizer"]);
}

#[test]
fn finalizers_and_webhook_failures_only_warn_when_replacing_a_dead_member() {
    let mut world = replacing(World::bootstrapped(), "orders-1");
    make_unresponsive(&mut world, 1, Some("crc mismatch"));
    world.pvcs()[1].finalizers = vec![HOLD.into()];
    world.dry_runs.insert(world.desired.names.pod(1), DryRun::Failed("failed calling webhook".into()));
    let plan = planned(&world);
    assert_eq!(reasons(&plan), []);
    assert_eq!(
        plan.warning_texts().iter().filter(|one| one.contains(HOLD) || one.contains("webhook")).count(),
        2
    );
}

#[test]
fn status_names_the_finalizer_that_holds_a_stopped_pod_and_how_to_remove_it() {
    let mut world = World::bootstrapped();
    make_unresponsive(&mut world, 1, None);
    (world.pods()[1].terminating, world.pods()[1].finalizers) = (true, vec![HOLD.into()]);
    let report = status(&world);
    let problem = "is down: pod `orders-1` is held by the finalizer `example.com/hold`";
    assert_eq!(report.members[1].problem.as_deref(), Some(problem));
    assert_matches!(report.remedy, Some(Remedy::Kubectl { arguments, .. }) if arguments[2..5] == ["patch", "pod", "orders-1"]);
}

#[test]
fn status_suggests_retaining_the_volumes_of_terminating_pvcs_held_by_a_finalizer() {
    let mut world = World::bootstrapped();
    (world.members, world.live.pods, world.live.journal) =
        (Members::NotRunning, Lookup::Found(Vec::new()), Lookup::Absent);
    for (number, pvc) in world.pvcs().iter_mut().enumerate() {
        (pvc.terminating, pvc.finalizers, pvc.volume) =
            (true, vec![HOLD.into()], Some(format!("pv-{number}")));
    }
    let Some(Remedy::Kubectl { arguments, purpose }) = status(&world).remedy else { panic!("no advice") };
    assert_eq!(arguments[..5], ["patch", "pv", "pv-0", "pv-1", "pv-2"]);
    assert!(purpose.text().contains("still have the data"), "{purpose:?}");
}

#[test]
fn suggested_resume_command_includes_the_required_allowances() {
    let mut world = replacing(World::bootstrapped(), "orders-1");
    let resolved_intent = planned(&world).into_draft().resolved_intent;
    world.intent = Default::default();
    world.journal().run = Some(run(resolved_intent, None));
    let Some(Remedy::Apply { flags, .. }) = status(&world).remedy else { panic!("no advice") };
    assert_eq!(flags, ["--allow-data-loss data-orders-1"]);
}

#[test]
fn oldest_file_formats_that_record_finalizers_and_endangered_pvcs_can_still_be_read() {
    let live = Recording::read(include_str!("../../fixtures/recordings/1.5.json")).unwrap().observed().live;
    assert_eq!(live.pods.found().unwrap()[0].finalizers, [HOLD]);
    assert_eq!(live.pvcs.found().unwrap()[0].finalizers, [HOLD]);
    let text = include_str!("../../fixtures/saved/1.5.json");
    let saved = PlanFile::read(text).unwrap();
    assert_eq!(saved.stored_plan().unwrap().plan.needs().at_risk, ["data-orders-0".to_owned()].into());
    let [stored, again] = [text, &saved.text()].map(|text| serde_json::from_str::<Value>(text).unwrap());
    assert_eq!(stored["content"], again["content"]);
}

/// Three members with certificates of another program. This tool's is from another CA.
fn with_renewed_operator() -> World {
    let file = "[tls.existing]\nclient_secret = \"server\"\npeer_secret = \"peer\"\noperator_secret = \"operator\"\n";
    let (mut world, own) = (World::applied(file), stack(""));
    let names = world.desired.names.clone();
    let like = |key| good(own.secret(&key).expect("a Secret"));
    let [server, peer] = Side::BOTH.map(|side| like(own.names.mounted(side)));
    world.live.secrets.insert(names.server_secret(), server);
    world.live.secrets.insert(names.peer_secret(), peer.clone());
    world.live.secrets.insert(names.operator_secret(), peer);
    world.handshakes = crate::harness::worlds::handshakes(&own, 3);
    world
}

#[test]
fn trust_mismatch_between_existing_secrets_blocks_restarts() {
    let mismatch =
        "no CA in `Secret/etcd-orders/server` signed the certificate in `Secret/etcd-orders/operator`";
    let mut world = with_renewed_operator();
    world.intent.restart = true;
    let reason = format!("this tool would be unable to reconnect to orders-2: {mismatch}");
    assert_eq!(reasons(&planned(&world)), [("plan::existing_certificate", reason.as_str())]);

    let mut world = with_renewed_operator();
    world.members = Members::Failed("bad certificate".into());
    for said in world.handshakes.values_mut() {
        said.get_mut(&Side::Client).expect("a handshake").refused = Some(Refused::Ca);
    }
    let (plan, report) = (planned(&world), status(&world));
    let reason = format!("this tool cannot connect to the members: {mismatch}");
    assert_eq!(
        (reasons(&plan), plan.steps.len()),
        (vec![("plan::existing_certificate", reason.as_str())], 0)
    );
    assert_eq!((report.state, report.problems), (State::Unknown, Vec::new()));
    assert_matches!(report.remedy, Some(Remedy::ByHand { what }) if what.text().starts_with(mismatch));
}

#[test]
fn status_suggests_replacing_a_learner_without_a_name_only_if_it_has_lost_entries() {
    for (log, is_lost) in [("panic: tocommit(9) is out of range", true), ("couldn't find local name", false)]
    {
        let mut world = World::bootstrapped();
        world.journal().members.remove("orders-2");
        let learner = &mut world.listed()[2];
        (learner.role, learner.name, learner.client_urls) = (Role::Learner, String::new(), Vec::new());
        make_unresponsive(&mut world, 2, Some(log));
        let remedy = status(&world).remedy;
        let replaces = matches!(&remedy, Some(Remedy::Apply { flags, .. }) if flags.iter().any(|flag| flag.contains("--replace")));
        assert_eq!(replaces, is_lost, "{remedy:?}");
    }
}

#[test]
fn status_suggests_recover_if_only_one_in_memory_voter_and_a_learner_survive() {
    let mut world = crate::members::in_pods::bootstrapped();
    world.listed()[0].role = Role::Learner;
    make_unresponsive(&mut world, 1, Some("couldn't find local name"));
    world.pods()[1].evicted = Some(Eviction { at: NOW, message: "Usage exceeds the limit".into() });
    world.pods()[1].mounts_no_pvc = true;
    without_leader(&mut world);
    world.live.pvcs = Lookup::Found(world.pods().iter().map(Pvc::of_pod).collect());
    assert_eq!(codes(&planned(&world)), ["plan::data_gone"]);
    let report = status(&world);
    assert_matches!(&report.remedy, Some(Remedy::Apply { flags, purpose }) if flags[0] == "--recover" && purpose.text().contains("orders-2"),
        "{:?}",
        report.remedy);
    assert_eq!(
        report.attention.texts(),
        ["orders-1 was evicted on 2027-01-15 08:00 UTC: Usage exceeds the limit"]
    );
    let said = format!("{:?} {:?}", report.members[1].problem, report.notes);
    assert!(!said.contains("volume") && !said.contains("claim"), "{said}");
}

#[test]
fn advice_for_full_volumes_depends_on_quorum_and_volume_expansion() {
    let mut world = World::bootstrapped();
    make_unresponsive(&mut world, 2, Some("no space left on device"));
    let Some(Remedy::ByHand { what }) = status(&world).remedy else { panic!("{:?}", status(&world).remedy) };
    assert!(
        what.text().starts_with(
            "free space on the volume of orders-2, so that no data has to be deleted. Only if you cannot"
        ),
        "{what:?}"
    );
    assert!(
        what.text().contains("apply FILE --replace orders-2 --allow-data-loss data-orders-2`"),
        "{what:?}"
    );
    make_unresponsive(&mut world, 0, Some("no space left on device"));
    without_leader(&mut world);
    let Some(Remedy::Edit { set, purpose }) = status(&world).remedy else { panic!("no advice") };
    assert!(set["storage.size"] == "16Gi" && purpose.text().contains("`--recover`"), "{purpose:?}");
    world.intent.restore = Some(etcdctl_stack::plan::Restore::Survivors);
    assert_eq!(codes(&planned(&world)), ["plan::no_room"]);
    world.intent.restore = None;
    world.classes()[0].expandable = true;
    assert_matches!(status(&world).remedy, Some(Remedy::Edit { .. }));
}

#[test]
fn large_write_ahead_log_needs_attention_even_if_the_database_is_small() {
    let with_log = |log_bytes: u64| {
        let mut world = World::bootstrapped();
        world
            .etcd_state()
            .metrics
            .insert("orders-1".into(), Ok(MemberMetrics { log_bytes, ..MemberMetrics::default() }));
        status(&world).attention.texts().concat()
    };
    assert_eq!(with_log(1 << 30), "");
    assert!(
        with_log(7 << 30).starts_with("the write-ahead log of orders-1 has reached 7Gi"),
        "{}",
        with_log(7 << 30)
    );
}

#[test]
fn member_that_refuses_new_connections_is_unhealthy_in_both_plan_and_status() {
    let mut world = World::bootstrapped();
    let said = world.handshakes.get_mut("orders-1").and_then(|said| said.get_mut(&Side::Client));
    said.expect("a handshake").refused = Some(Refused::Ca);
    assert_eq!(planned(&world).into_draft().etcd.expect("a reading").healthy, ["orders-0", "orders-2"]);
    assert_eq!(status(&world).voters_up, Some(2));
}

#[test]
fn peer_connections_are_not_checked_if_the_logs_cannot_show_a_partition() {
    for (setting, outcome) in [
        ("log_level = 'error'", CheckOutcome::Unchecked),
        ("extra_args = { log-format = 'console' }", CheckOutcome::Unchecked),
        ("extra_env = { ETCD_LOG_OUTPUTS = '/tmp/etcd.log' }", CheckOutcome::Unchecked),
        ("extra_args = { log-outputs = 'stderr,/tmp/etcd.log' }", CheckOutcome::Pass),
        ("log_level = 'warn'", CheckOutcome::Pass),
    ] {
        let world = replacing(reporting(World::applied(&format!("[etcd]\n{setting}\n")), &[]), "orders-2");
        assert_eq!(checked(&planned(&world), CheckKind::PeerConnections).0, outcome, "{setting}");
    }
}
