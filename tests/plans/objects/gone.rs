//! Plans for a stack whose StatefulSet was deleted: how members are identified without the journal,
//! which pods and PVCs get a dry run, and how they count against a ResourceQuota.

use etcdctl_stack::{
    value::{member::Id, object::ObjectKey},
    world::observed::{DryRun, Journal, Lookup, Members},
};

use crate::{
    harness::{
        warnings::WarningTexts,
        worlds::{CLUSTER, World, codes, reasons, titles},
    },
    objects::quotas::with,
};

fn gone() -> World {
    let mut world = World::bootstrapped();
    world.delete_stateful_set();
    world
}

/// Its pods are gone too, but its PVCs are not.
pub fn destroyed() -> World {
    let mut world = gone();
    world.live.pods = Lookup::Found(Vec::new());
    world.members = Members::NotRunning;
    world
}

/// How a quota rejects one more object, even if one with that name exists.
fn exceeded(world: &mut World, key: ObjectKey) {
    let message = format!("`{}` is forbidden: exceeded quota: team", key.name);
    world.dry_runs.insert(key, DryRun::Rejected { message, fields: Vec::new() });
}

/// Someone deleted the journal as a leftover of `destroy`, which keeps PVCs.
pub fn forgotten() -> World {
    let mut world = destroyed();
    world.live.journal = Lookup::Absent;
    world
}

#[test]
fn data_directory_set_by_a_restore_is_not_reported_as_an_admission_change() {
    let mut world = destroyed();
    world.delete(&world.desired.names.bootstrap());
    world.journal().data_dir = Some("data-restored".into());
    let key = world.desired.names.bootstrap();
    let mut dry_run = world.observed().dry_runs[&key].clone();
    let DryRun::Accepted { object, .. } = &mut dry_run else { panic!("{dry_run:?}") };
    object.body["metadata"]["managedFields"] = serde_json::json!([
        { "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": { "f:data": { "f:data-folder": {} } } },
    ]);
    world.dry_runs.insert(key, dry_run);
    let plan = world.plan();
    assert!(plan.changes.iter().all(|change| change.fields.is_empty()), "{:?}", plan.changes);
}

#[test]
fn members_are_identified_by_pvc_annotations_when_the_journal_is_deleted() {
    let plan = forgotten().plan();
    assert_eq!(reasons(&plan), []);
    let back = "create StatefulSet/etcd-orders/orders with 3 replicas: bring orders-0, orders-1, orders-2 back with \
                their data";
    assert_eq!((titles(&plan), plan.complete), (vec![back], false));
    let expected = "the journal, which records the members, was deleted. The members whose PVCs are annotated with this \
             cluster's ID will be started (orders-0, orders-1, orders-2)";
    assert_eq!(plan.warning_texts(), [expected]);
    assert!(plan.needs().data_loss.is_empty());
    let mut unread = forgotten();
    unread.live.journal = Lookup::Failed("forbidden".into());
    assert!(
        unread.plan().steps.iter().all(|step| step.tally.is_none()) && !unread.plan().failed_reads.is_empty()
    );
    assert!(!unread.plan().warning_texts().iter().any(|warning| warning.contains("deleted")));
}

#[test]
fn rebuilding_a_partly_written_journal_from_pvc_annotations_resumes() {
    let mut world = forgotten();
    let begun = Journal { cluster_id: Some(CLUSTER), ..Journal::default() };
    world.live.journal = Lookup::Found(begun);
    assert_eq!(titles(&world.plan()), titles(&forgotten().plan()));
}

/// Unknown data would be served as this cluster's.
#[test]
fn members_restart_without_a_journal_only_if_their_pvcs_are_intact_and_annotated() {
    let mut world = forgotten();
    world.pvcs()[1].cluster_id = None;
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::stateful_set_gone"]);
    let command = "`kubectl annotate pvc -n etcd-orders data-orders-1 etcdctl-stack/cluster-id=c1`";
    let help = plan.blocked[0].help_message().text();
    assert!(help.ends_with(command), "{help}");
    world.pvcs()[1].cluster_id = Some(CLUSTER);
    world.pvcs()[1].terminating = true;
    assert_eq!(codes(&world.plan()), ["plan::stateful_set_gone"]);
    world.pvcs()[1].terminating = false;
    world.pvcs()[1].cluster_id = Some(Id(0xd2));
    assert_eq!(codes(&world.plan()), ["plan::two_clusters"]);
}

#[test]
fn orphaned_pods_need_no_additional_resource_quota() {
    let full = [("requests.cpu", "750m", "750m"), ("pods", "3", "3"), ("requests.storage", "24Gi", "24Gi")];
    let mut world = with(gone(), &full);
    let names = world.desired.names.clone();
    exceeded(&mut world, names.pod(0));
    exceeded(&mut world, names.pvc(0));
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn recreating_a_destroyed_stack_needs_quota_for_pods_but_not_retained_pvcs() {
    let fits = [("requests.cpu", "750m", "0"), ("requests.storage", "24Gi", "24Gi")];
    let mut world = with(destroyed(), &fits);
    let pvc = world.desired.names.pvc(0);
    exceeded(&mut world, pvc);
    assert_eq!(reasons(&world.plan()), []);
    let world = with(destroyed(), &[("requests.cpu", "750m", "250m")]);
    let reason = "3 members need 750m cpu, but quota `team` has only 500m of 750m left";
    assert_eq!(reasons(&world.plan()), [("plan::quota", reason)]);
}

#[test]
fn first_missing_pod_gets_a_dry_run_when_the_stateful_set_is_deleted() {
    let mut world = gone();
    world.pods().remove(1);
    let pod = world.desired.names.pod(1);
    exceeded(&mut world, pod);
    assert_eq!(codes(&world.plan()), ["plan::pod_refused"]);
}
