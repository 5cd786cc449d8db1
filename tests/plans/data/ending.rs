//! Plans that destroy or release a stack: what they delete and in which order, what they keep, and what
//! blocks them.

use etcdctl_stack::{
    desired::STACK_LABEL,
    plan::{Action, Cost, Intent, Plan, Precondition, Verb, Wait, action_hashes},
    value::object::{Kind, Named, ObjectKey},
    world::observed::{
        Fetched, Inventory, Journal, Lookup, Members, Neighbours, Pvc,
        journal::{BootstrapRecord, Ending, ResolvedIntent, RunRecord, Snapshot, StepCount},
    },
};
use serde_json::json;

use crate::harness::{
    edits::adds_env,
    records::saved,
    warnings::{WarningTexts, first_warning_starts, warns_of},
    worlds::{NOW, World, codes, days, reasons, titles, uid},
};

const PVCS: [&str; 3] = ["data-orders-0", "data-orders-1", "data-orders-2"];
pub const DELETES_DATA: &str = "[storage]\non_destroy = \"delete\"\n";

pub fn destroyed(mut world: World, delete: &[&str]) -> World {
    let delete = delete.iter().map(|named| named.parse().expect("an object")).collect();
    world.intent = Intent { end: Some(Ending::Destroy), delete, ..world.intent };
    world
}

fn with_pvcs(more: &[&str]) -> Vec<String> {
    let pvcs = PVCS.iter().map(|pvc| format!("PersistentVolumeClaim/{pvc}"));
    pvcs.chain(more.iter().map(|named| (*named).to_owned())).collect()
}

fn named(all: &[String]) -> Vec<&str> {
    all.iter().map(String::as_str).collect()
}

/// A run that started to destroy or release the stack, and was interrupted.
pub fn begun(end: Ending, plan: &Plan, snapshot: Option<Snapshot>) -> RunRecord {
    RunRecord {
        digest: "d".into(),
        actions: action_hashes(&plan.steps),
        who: "ann@laptop".into(),
        tool_version: "1".into(),
        resolved_intent: ResolvedIntent { end: Some(end), ..ResolvedIntent::default() },
        steps: StepCount { all: 5, done: 2 },
        snapshot,
        ..RunRecord::started(NOW)
    }
}

#[test]
fn destroy_disconnects_clients_then_saves_a_snapshot_then_stops_members() {
    let plan = destroyed(World::bootstrapped(), &[]).plan();
    assert!(plan.is_applicable() && plan.complete, "{:?}", plan.blocked);
    assert_eq!(
        titles(&plan),
        [
            "delete Service/etcd-orders/orders: new clients can no longer find the cluster",
            "disconnect all clients: restart orders-0, orders-1, orders-2 together with connections allowed \
             only from inside the pods",
            "save a snapshot and verify it",
            "delete StatefulSet/etcd-orders/orders: orders-0, orders-1, orders-2 stop together and the \
             cluster becomes unavailable; wait until they are gone",
            "delete ConfigMap/etcd-orders/orders-bootstrap, Service/etcd-orders/orders-peer, \
             PodDisruptionBudget/etcd-orders/orders",
            "delete Secret/etcd-orders/orders-operator, Secret/etcd-orders/orders-peer-tls, \
             Secret/etcd-orders/orders-server: `apply` can issue their certificates again",
        ]
    );
    let stop = &plan.steps[3];
    let set = World::bootstrapped().desired.names.stateful_set();
    assert_eq!(
        stop.actions,
        [Action::Delete { uid: uid(&set), key: set }, Action::EndPods { ordinals: vec![0, 1, 2] }]
    );
    assert_eq!(stop.after, [0, 1, 2].map(|ordinal| Wait::Gone { ordinal }));
    let needs = plan.needs();
    assert!(needs.data_loss.is_empty() && needs.delete.is_empty() && needs.downtime.is_empty());
    assert!(plan.changes.iter().all(|change| change.verb == Verb::Delete) && plan.changes.len() == 8);
    assert_eq!((plan.voters.before, plan.voters.after), (3, 0));
    assert_eq!(
        plan.warning_texts(),
        ["kept: PersistentVolumeClaim/data-orders-0, PersistentVolumeClaim/data-orders-1, \
             PersistentVolumeClaim/data-orders-2, Secret/orders-client-ca, Secret/orders-peer-ca. `apply` with the \
             same stack file brings the cluster back from the kept objects; to delete them as well, \
             name them with `--delete`"]
    );
}

#[test]
fn destroy_deletes_named_pvcs_and_ca_secrets_and_requires_allowances() {
    let all = with_pvcs(&["Secret/orders-client-ca", "Secret/orders-peer-ca"]);
    let plan = destroyed(World::bootstrapped(), &named(&all)).plan();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let last: Vec<&str> = titles(&plan).into_iter().skip(6).collect();
    assert_eq!(
        last,
        [
            "delete Secret/etcd-orders/orders-client-ca: no new member or client will trust the certificates \
             it signed",
            "delete Secret/etcd-orders/orders-peer-ca: no new member or client will trust the certificates \
             it signed",
            "delete PersistentVolumeClaim/etcd-orders/data-orders-0: requested with `--delete`",
            "delete PersistentVolumeClaim/etcd-orders/data-orders-1: requested with `--delete`",
            "delete PersistentVolumeClaim/etcd-orders/data-orders-2: requested with `--delete`",
            "delete the journal and the lock",
        ]
    );
    assert_eq!(plan.needs().data_loss, PVCS.map(str::to_owned).into());
    let secrets = ["Secret/orders-client-ca", "Secret/orders-peer-ca"];
    assert_eq!(plan.needs().delete, secrets.map(|named| named.parse::<Named>().unwrap()).into());
    assert_eq!(plan.warning_texts(), Vec::<String>::new());
}

#[test]
fn on_destroy_setting_deletes_only_pvcs_annotated_with_this_cluster() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    let other = Pvc { cluster_id: None, ..world.pvcs()[0].clone() };
    world.pvcs().push(Pvc { name: "data-orders-7".into(), uid: "other".into(), ..other });
    let plan = world.plan();
    assert_eq!(plan.needs().data_loss, PVCS.map(str::to_owned).into());
    let delete = |title: &&str| title.contains("`storage.on_destroy` is `delete`");
    assert_eq!(titles(&plan).into_iter().filter(delete).count(), 3);
    first_warning_starts(&plan, "kept: PersistentVolumeClaim/data-orders-7, Secret/");
    assert!(!titles(&plan).iter().any(|title| title.contains("journal")), "a PVC is left");
}

#[test]
fn delete_flag_rejects_unknown_objects_but_accepts_missing_member_pvcs() {
    let plan = destroyed(World::bootstrapped(), &["Secret/payments-ca"]).plan();
    assert_eq!(reasons(&plan), [("plan::no_such_object", "there is no `Secret/payments-ca` to delete")]);
    let plan = destroyed(World::bootstrapped(), &["PersistentVolumeClaim/data-orders-1"]).plan();
    assert!(
        plan.warning_texts()[0].contains("Without the deleted PVCs, `apply` cannot bring the cluster back")
    );
    let plan = destroyed(World::bootstrapped(), &["PersistentVolumeClaim/data-orders-5"]).plan();
    assert!(plan.is_applicable(), "the stack may have had it");
}

#[test]
fn destroy_does_not_delete_recreated_objects_or_those_of_another_stack() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    let names = world.desired.names.clone();
    world.body(&names.budget())["metadata"]["labels"][STACK_LABEL] = json!("payments");
    world.body(&names.bootstrap())["metadata"]["uid"] = json!("another");
    let plan = world.plan();
    assert_eq!(
        plan.warning_texts()[..2],
        [
            "`ConfigMap/etcd-orders/orders-bootstrap` is left alone, because someone recreated it",
            "`PodDisruptionBudget/etcd-orders/orders` is left alone, because it belongs to stack `payments`",
        ]
    );
    assert!(titles(&plan).contains(&"delete Service/etcd-orders/orders-peer"));
    world.body(&names.stateful_set())["metadata"]["labels"][STACK_LABEL] = json!("payments");
    assert_eq!(codes(&world.plan()), ["plan::foreign_object"]);
}

#[test]
fn foreign_fields_do_not_block_destroy() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    world.stateful_set()["metadata"]["managedFields"] =
        json!([{ "manager": "kubectl-rollout", "operation": "Update", "fieldsV1": { "f:spec": {} } }]);
    assert!(world.plan().is_applicable());
}

#[test]
fn destroy_without_a_journal_identifies_objects_by_their_labels() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    world.live.journal = Lookup::Absent;
    let plan = world.plan();
    assert!(plan.is_applicable() && plan.steps.len() == 6, "{:?}", plan.blocked);
    // The run records the voters that answer.
    assert_eq!(plan.warnings.len(), 1, "{:?}", plan.warnings);
    world.etcd_state().statuses.insert("orders-2".into(), Err("no answer".into()));
    let warnings = world.plan().warning_texts();
    assert!(warnings[0].starts_with("the journal has no record of orders-0, orders-1, orders-2: "));
}

/// No member answers, but all objects still exist.
pub fn all_members_unresponsive(more: &str, delete: &[&str]) -> World {
    let mut world = destroyed(World::wanting(more), delete);
    world.members = Members::Failed("connection refused".into());
    world
}

#[test]
fn deleting_the_data_of_unreachable_members_requires_skip_snapshot() {
    let plan = all_members_unresponsive("", &[]).plan();
    assert!(plan.is_applicable() && !titles(&plan)[0].contains("snapshot"));
    assert_eq!(
        plan.warning_texts()[0],
        "no snapshot will be saved, because the members cannot be queried: connection refused; the volumes \
         keep their data"
    );
    let mut world = all_members_unresponsive(DELETES_DATA, &[]);
    assert_eq!(codes(&world.plan()), ["plan::no_snapshot"]);
    world.intent.skip_snapshot = true;
    assert!(world.plan().is_applicable());
    assert!(
        !titles(&destroyed(World { intent: world.intent, ..World::bootstrapped() }, &[]).plan())[0]
            .contains("snapshot")
    );
}

/// A member that answers without a quorum may not answer again after it has stopped.
#[test]
fn destroy_without_quorum_is_blocked_and_suggests_a_snapshot_of_the_surviving_member() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    let etcd_state = world.etcd_state();
    etcd_state.linearizable = false;
    for name in ["orders-0", "orders-1"] {
        etcd_state.statuses.insert(name.into(), Err("no such file".into()));
    }
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::no_snapshot"]);
    let help = plan.blocked[0].help_message().text();
    assert!(
        help.contains("`etcdctl-stack connect FILE --member orders-2 -- etcdctl snapshot save orders-2.db`"),
        "{help}"
    );
    world.intent.skip_snapshot = true;
    assert!(world.plan().is_applicable());
}

/// Clients are disconnected by a restart.
#[test]
fn destroy_only_restarts_members_for_a_snapshot_if_a_quorum_is_schedulable() {
    let cordoned = |nodes: usize, file: &str| {
        let mut world = destroyed(World::wanting(file), &[]);
        let taint = json!({ "key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule" });
        world.nodes()[..nodes]
            .iter_mut()
            .for_each(|node| node.traits.as_mut().expect("known").taints.push(taint.clone()));
        world.plan()
    };
    let one = cordoned(1, DELETES_DATA);
    assert!(one.is_applicable(), "{:?}", one.blocked);
    assert_eq!(one.steps[1].after, [Wait::Back { ordinals: vec![1, 2] }]);
    let two = cordoned(2, DELETES_DATA);
    assert_eq!(
        reasons(&two),
        [(
            "plan::no_snapshot",
            "no snapshot can be saved before the data is deleted: members have to restart to disconnect \
             clients, but only 1 of 3 could be scheduled again"
        )]
    );
    let help = two.blocked[0].help_message().text();
    assert!(help.starts_with("make nodes schedulable first"), "{help}");
    let kept = cordoned(2, "");
    assert!(kept.is_applicable() && kept.steps.iter().all(|step| !step.title.contains("snapshot")));
}

#[test]
fn destroy_does_not_restart_members_for_a_snapshot_if_a_pvc_was_recreated() {
    let plan = |file: &str| {
        let mut world = destroyed(World::wanting(file), &[]);
        (world.pvcs()[1].uid, world.pvcs()[1].cluster_id) = ("new".into(), None);
        world.plan()
    };
    let blocked = plan(DELETES_DATA).into_draft().blocked;
    assert!(
        blocked.iter().any(|stop| stop
            .help
            .as_ref()
            .is_some_and(|help| help.text().contains("first repair that member")))
    );
    assert!(plan("").is_applicable() && titles(&plan("")).iter().all(|title| !title.contains("restart")));
}

#[test]
fn destroy_warns_when_it_deletes_data_without_a_snapshot() {
    let warns = |file: &str| {
        let mut world = destroyed(World::wanting(file), &[]);
        world.intent.skip_snapshot = true;
        world
            .plan()
            .warning_texts()
            .iter()
            .any(|text| text.starts_with("data will be deleted without a snapshot"))
    };
    assert!(warns(DELETES_DATA) && !warns(""));
}

#[test]
fn destroying_a_stopped_cluster_does_not_count_as_a_shutdown() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    assert!(world.plan().shuts_down());
    world.delete(&world.desired.names.stateful_set());
    world.pods().clear();
    world.members = Members::NotRunning;
    assert!(!world.plan().shuts_down());
}

#[test]
fn data_deletion_is_blocked_if_no_responding_member_runs_the_current_template() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    world.pods()[..2].iter_mut().for_each(|pod| pod.revision = Some("older".to_owned()));
    assert_eq!(world.plan().blocked, []);
    world.etcd_state().statuses.insert("orders-2".to_owned(), Err("connection refused".to_owned()));
    let reason = "no snapshot can be saved before the data is deleted: members have to restart to disconnect \
                  clients, but no responding member runs the current pod template";
    assert_eq!(reasons(&world.plan()), [("plan::no_snapshot", reason)]);
}

/// A snapshot that was saved on a CI runner is gone with that runner.
#[test]
fn deleting_the_data_of_a_stopped_cluster_requires_its_snapshot_on_this_machine() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    let plan = world.plan();
    let mut run = begun(Ending::Destroy, &plan, saved());
    run.finished_at = Some(days(-40));
    world.journal().run = Some(run);
    stop(&mut world);
    world.live.has_snapshot = true;
    let plan = world.applicable_plan();
    let was_saved = "the data to be deleted was saved to `/s/orders.db` after all clients were disconnected";
    assert_eq!(plan.warning_texts()[0], was_saved);

    world.live.has_snapshot = false;
    let help = |world: &World| {
        let blocked = world.plan().into_draft().blocked;
        assert_eq!(blocked.len(), 1, "{blocked:?}");
        assert_eq!(
            blocked[0].reason.text(),
            "no snapshot can be saved before the data is deleted: no member is running"
        );
        blocked[0].help.clone().expect("a way out")
    };
    assert!(help(&world).text().starts_with(
        "ann@laptop saved a snapshot to `/s/orders.db`, but this machine does not have that \
                          file."
    ));
    world.journal().run = None;
    assert!(
        help(&world)
            .text()
            .ends_with("Otherwise bring the members back with `etcdctl-stack apply FILE` first")
    );
    world.intent.skip_snapshot = true;
    assert!(world.plan().is_applicable());
}

/// Someone only deleted the pods, and clients may have connected since.
#[test]
fn destroy_does_not_reuse_a_snapshot_if_clients_may_have_written_since() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    let plan = world.plan();
    world.journal().run = Some(begun(Ending::Destroy, &plan, saved()));
    world.live.has_snapshot = true;
    world.members = Members::Failed("connection refused".into());
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::no_snapshot"]);
    let help = plan.blocked[0].help_message().text();
    assert!(help.starts_with("clients may have written since `/s/orders.db` was saved"), "{help}");
}

/// Whoever scaled it to zero may have let clients in before that, and so may whoever
/// restored an older StatefulSet.
#[test]
fn resumed_destroy_reuses_its_snapshot_only_if_the_stateful_set_is_deleted() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    let plan = world.plan();
    let [Action::Apply { object, .. }, _] = plan.steps[1].actions.as_slice() else { panic!("{plan:?}") };
    let closed = object.body["spec"]["template"].clone();
    world.journal().run = Some(begun(Ending::Destroy, &plan, saved()));
    world.live.has_snapshot = true;
    world.pods().clear();
    world.members = Members::NotRunning;
    world.stateful_set()["spec"]["template"] = closed;
    let plan = world.plan();
    assert_eq!((codes(&plan), &plan.saved), (vec!["plan::no_snapshot"], &None));
    stop(&mut world);
    assert_eq!(world.plan().saved, saved());
}

/// A quota or a full node may have kept the pod away, and it would come back
/// from the old template.
#[test]
fn restart_that_disconnects_clients_includes_members_without_a_pod() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    world.pods().remove(1);
    let plan = world.plan();
    assert!(titles(&plan)[1].starts_with("disconnect all clients: restart orders-0, orders-2 together"));
    assert_eq!(plan.steps[1].actions[1], Action::RestartTogether { ordinals: vec![0, 1, 2] });
}

/// The foreign field stays until the end, but our own apply does not include it.
#[test]
fn template_that_disconnects_clients_omits_foreign_environment_variables() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    adds_env(&mut world, "TZ", "(not shown)");
    let plan = world.plan();
    let Action::Apply { object, .. } = &plan.steps[1].actions[0] else { panic!("{plan:?}") };
    let variables = object.body.pointer("/spec/template/spec/containers/0/env").expect("ours");
    let wanted = world.desired.stateful_set.body.pointer("/spec/template/spec/containers/0/env");
    assert_eq!(Some(variables), wanted);
}

#[test]
fn destroy_checks_data_consistency_only_if_it_deletes_data() {
    let first = |file: &str| destroyed(World::wanting(file), &[]).plan().steps[0].before.clone();
    assert_eq!((first(DELETES_DATA), first("")), (vec![Precondition::SameData], Vec::new()));
}

/// The first member serves before its cluster is recorded.
#[test]
fn destroy_saves_a_snapshot_even_if_the_cluster_id_was_never_recorded() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    let pvc_uid = Some(world.pvcs()[0].uid.clone());
    *world.journal() = Journal {
        bootstrap: Some(BootstrapRecord { started_at: NOW, pvc_uid, snapshot: None }),
        ..Journal::default()
    };
    world.stateful_set()["metadata"]["annotations"] = json!({});
    world.pvcs().iter_mut().for_each(|pvc| pvc.cluster_id = None);
    assert!(titles(&world.plan()).contains(&"save a snapshot and verify it"), "{:?}", world.plan());
    stop(&mut world);
    assert_eq!(codes(&world.plan()), ["plan::no_snapshot"]);
}

#[test]
fn destroy_is_blocked_if_owner_references_would_delete_objects_outside_the_stack() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    let owned = ["PersistentVolumeClaim/backups".to_owned()].into();
    world.live.neighbours = Fetched::Found(Neighbours { owned, ..Neighbours::default() });
    let reason = "Kubernetes would also delete objects that do not belong to this stack, because they have \
                  owner references to this stack's objects: PersistentVolumeClaim/backups";
    assert_eq!(reasons(&world.plan()), [("plan::others_go_along", reason)]);
}

/// The members have stopped and their StatefulSet is gone.
pub fn stop(world: &mut World) {
    let names = world.desired.names.clone();
    world.delete(&names.stateful_set());
    world.delete(&names.client_service());
    world.pods().clear();
    world.members = Members::NotRunning;
}

#[test]
fn interrupted_destroy_resumes_without_repeating_its_delete_flags() {
    let all = with_pvcs(&[]);
    let mut world = destroyed(World::bootstrapped(), &named(&all));
    let whole = world.plan();
    let mut run = begun(Ending::Destroy, &whole, saved().map(|saved| Snapshot { saved_at: NOW, ..saved }));
    run.resolved_intent = whole.resolved_intent.clone();
    world.journal().run = Some(run);
    stop(&mut world);
    world.live.has_snapshot = true;
    world.intent.delete.clear();
    let plan = world.applicable_plan();
    assert_eq!(titles(&plan), titles(&whole)[4..]);
    assert!(etcdctl_stack::plan::resumes(&action_hashes(&whole.steps), &action_hashes(&plan.steps)));
    // A recreated PVC is a different one.
    world.pvcs()[1].uid = "new".into();
    assert!(!world.plan().needs().data_loss.contains("data-orders-1"));
}

#[test]
fn destroy_deletes_orphaned_pods_and_warns_that_it_saves_no_snapshot() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    world.delete_stateful_set();
    let plan = world.plan();
    assert_eq!(
        titles(&plan)[1],
        "delete orders-0, orders-1, orders-2, left behind by a deleted StatefulSet; wait until they are gone"
    );
    let why = "no snapshot will be saved, because clients cannot be disconnected without \
               `StatefulSet/etcd-orders/orders`";
    first_warning_starts(&plan, why);
    assert_eq!(plan.steps[1].actions, [Action::EndPods { ordinals: vec![0, 1, 2] }]);
}

#[test]
fn interrupted_destroy_blocks_apply_and_release_until_it_is_abandoned() {
    let mut world = World::bootstrapped();
    let plan = destroyed(World::bootstrapped(), &[]).plan();
    world.journal().run = Some(begun(Ending::Destroy, &plan, None));
    let plan = world.plan();
    assert_eq!(
        reasons(&plan),
        [(
            "plan::unfinished_destroy",
            "stack `orders` is being destroyed: the run started by ann@laptop stopped after 2 of 5 steps"
        )]
    );
    assert!(plan.steps.is_empty() && plan.digest.is_some());
    world.intent.end = Some(Ending::Release);
    assert_eq!(codes(&world.plan()), ["plan::unfinished_destroy"]);
    world.intent = Intent { abandon: true, ..Intent::default() };
    assert!(world.plan().is_empty());
}

/// The stack file brings the cluster back: certificates first, from the CAs that
/// were kept, then only the StatefulSet.
#[test]
fn apply_after_destroy_reissues_certificates_from_kept_cas_without_data_loss() {
    let mut world = World::bootstrapped();
    let goes = destroyed(World::bootstrapped(), &[]).plan();
    for change in &goes.changes {
        world.delete(&change.key);
    }
    world.journal().run =
        Some(RunRecord { finished_at: Some(NOW), ..begun(Ending::Destroy, &goes, saved()) });
    stop(&mut world);
    let plan = world.plan();
    let issues = plan.steps.iter().flat_map(|step| &step.actions);
    let issued = issues.filter(|action| matches!(action, Action::Issue { ca: Some(_), .. })).count();
    assert_eq!((issued, plan.blocked.as_slice(), plan.failed_reads.as_slice()), (3, &[][..], &[][..]));
    assert!(plan.needs().data_loss.is_empty());
}

pub fn with_namespace(neighbours: Neighbours) -> World {
    let all = with_pvcs(&["Secret/orders-client-ca", "Secret/orders-peer-ca", "Namespace/etcd-orders"]);
    let mut world = destroyed(World::bootstrapped(), &named(&all));
    world.live.neighbours = Fetched::Found(neighbours);
    world
}

#[test]
fn namespace_is_not_deleted_if_its_objects_were_not_read() {
    let mut world = with_namespace(Neighbours::default());
    world.live.neighbours = Fetched::NotRead;
    assert_eq!(reasons(&world.plan())[0].0, "plan::namespace_not_read");
}

#[test]
fn namespace_is_deleted_last_and_only_if_empty_and_created_by_the_stack() {
    let plan = with_namespace(Neighbours::default()).plan();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let last = plan.steps.last().expect("steps");
    assert_eq!(last.title, "delete Namespace/etcd-orders and everything that is left in it");
    assert_eq!(last.costs, [Cost::Deletion { object: "Namespace/etcd-orders".parse().unwrap() }]);

    let others = [("ConfigMap".to_owned(), ["app".to_owned()].into())].into();
    let plan = with_namespace(Neighbours {
        objects: others,
        unread: ["Widget.example.com".to_owned()].into(),
        ..Neighbours::default()
    })
    .plan();
    assert_eq!(
        reasons(&plan),
        [
            (
                "plan::namespace_not_empty",
                "`Namespace/etcd-orders` contains objects that do not belong to this stack: 1 ConfigMap"
            ),
            (
                "plan::namespace_not_read",
                "cannot tell what else is in `Namespace/etcd-orders`: Widget.example.com cannot be listed"
            ),
        ]
    );
    let mut world = with_namespace(Neighbours::default());
    world.intent.delete.retain(|named| named.kind != Kind::Secret);
    assert_eq!(
        reasons(&world.plan()),
        [(
            "plan::namespace_not_empty",
            "deleting `Namespace/etcd-orders` would also delete Secret/orders-client-ca, \
             Secret/orders-peer-ca"
        )]
    );
    let mut world = with_namespace(Neighbours::default());
    let peers = world.desired.names.peer_service();
    world.body(&peers)["metadata"]["uid"] = json!("another");
    let expected = "deleting `Namespace/etcd-orders` would also delete Service/orders-peer";
    assert_eq!(reasons(&world.plan()), [("plan::namespace_not_empty", expected)]);
    let mut world = with_namespace(Neighbours::default());
    let key = world.desired.namespace.key.clone();
    world.body(&key)["metadata"]["labels"] = json!({});
    assert_eq!(codes(&world.plan()), ["plan::namespace_not_made"]);
}

#[test]
fn unrelated_objects_are_reported_without_blocking_destroy_or_changing_the_plan_digest() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    let names = ["a".to_owned(), "b".to_owned()];
    let objects = [("Deployment.apps".to_owned(), names.into())].into();
    world.live.neighbours = Fetched::Found(Neighbours { objects, ..Neighbours::default() });
    let plan = world.plan();
    assert!(plan.is_applicable());
    let expected = "left alone in `Namespace/etcd-orders`, because they do not belong to this stack: 2 \
                Deployment.apps";
    assert!(plan.warning_texts().iter().any(|warning| warning == expected), "{:?}", plan.warnings);
    let digest = plan.digest.clone();
    world.live.neighbours = Fetched::Found(Neighbours::default());
    assert_eq!(world.plan().digest, digest, "they come and go");
}

#[test]
fn destroying_or_releasing_an_absent_stack_has_no_changes() {
    let mut world = destroyed(World::with_namespace(), &[]);
    assert!(world.plan().is_empty());
    world.intent.end = Some(Ending::Release);
    assert!(world.plan().is_empty());
}

#[test]
fn destroy_and_its_delete_flags_change_the_plan_digest() {
    let digest = |delete: &[&str]| destroyed(World::bootstrapped(), delete).plan().into_draft().digest;
    let apply = World::bootstrapped().plan().into_draft().digest;
    let (destroy, pvc) = (digest(&[]), digest(&["PersistentVolumeClaim/data-orders-0"]));
    assert!(apply != destroy && destroy != pvc && apply != pvc);
}

#[test]
fn releasing_a_stack_keeps_its_objects_but_deletes_its_journal_and_lock() {
    let mut world = World::bootstrapped();
    world.intent.end = Some(Ending::Release);
    let budget = world.desired.names.budget();
    world.body(&budget)["metadata"]["labels"][STACK_LABEL] = json!("payments");
    let plan = world.applicable_plan();
    assert_eq!(
        titles(&plan),
        [
            "release 12 objects: they stay as they are, and this tool no longer manages them",
            "delete the journal and the lock",
        ]
    );
    let released: Vec<&ObjectKey> = plan.changes.iter().map(|change| &change.key).collect();
    assert_eq!(released.iter().filter(|key| key.kind == Kind::PersistentVolumeClaim).count(), 3);
    assert!(plan.changes.iter().all(|change| change.verb == Verb::Release));
    assert_eq!(
        plan.warning_texts()[2..],
        ["`PodDisruptionBudget/etcd-orders/orders` is left alone, because it belongs to stack `payments`"]
    );
    assert_eq!((plan.needs(), plan.voters.after), (Default::default(), 3));
    assert_eq!(plan.resolved_intent.delete, Inventory::default());
}

#[test]
fn destroy_that_deletes_data_warns_that_the_next_cluster_will_be_empty() {
    let plan = destroyed(World::wanting(DELETES_DATA), &[]).plan();
    warns_of(&plan, "for a new, empty cluster");
}

#[test]
fn destroy_warns_that_it_cannot_stop_a_member_whose_node_is_not_ready() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    world.nodes()[2].ready = false;
    assert!(world.plan().warning_texts().iter().any(|one| one.starts_with("orders-2 cannot be stopped")));
}

#[test]
fn destroy_does_not_tell_the_source_of_a_move_to_start_again() {
    let mut keeping = destroyed(World::bootstrapped(), &[]);
    stop(&mut keeping);
    warns_of(&keeping.plan(), "with `--move-in`, do not apply this stack file again");

    let mut deleting = destroyed(World::wanting(DELETES_DATA), &[]);
    stop(&mut deleting);
    let help = deleting.plan().blocked[0].help.as_ref().unwrap().message().text();
    assert!(help.contains("with `--move-in`, do not start these members again"), "{help}");
}
