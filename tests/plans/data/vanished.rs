//! Plans that would create an empty cluster, although an earlier cluster has left traces.

use etcdctl_stack::{
    plan::{Allowances, Caller, Plan, PlanInputs, PlannedFile, WarningCode, destination::Destination, plan},
    stack::parse_and_check,
    value::{kubernetes_cluster::KubernetesCluster, member::Id},
    world::observed::{Destroy, Effort, KnownSnapshot, Lookup, Target, Volume, journal::RunRecord},
};
use jiff::SignedDuration;
use serde_json::json;

use crate::harness::{
    records::snapshot,
    warnings::warns_of,
    worlds::{NOW, World, stack_file},
};
use crate::members::room::volume;

const MONDAY: &str = "/backups/monday.db";

/// A new namespace, and a snapshot of an earlier cluster.
fn lost(revision: i64) -> World {
    let mut world = World::with_namespace();
    let path = MONDAY.to_owned();
    world.live.snapshots.found.push(KnownSnapshot {
        path,
        cluster_id: Id(7),
        revision,
        saved_at: NOW,
        bytes: 9,
    });
    world
}

fn needs_consent(world: &World) -> bool {
    world.applicable_plan().needs().rollback
}

#[test]
fn empty_cluster_needs_consent_if_an_earlier_cluster_has_a_snapshot_with_data() {
    let first_install = World::with_namespace().applicable_plan();
    assert!(first_install.warnings.is_empty() && !first_install.needs().rollback);
    assert!(!needs_consent(&lost(1)));

    let mut world = lost(40);
    let empty = world.applicable_plan();
    assert!(empty.replaces_lost_cluster() && empty.needs().rollback);
    assert_eq!(empty.digest, first_install.digest, "a machine that sees no backups approves the same steps");
    warns_of(&empty, "`etcdctl-stack apply FILE --restore /backups/monday.db`");

    world.intent.restore = snapshot();
    assert!(!needs_consent(&world));
    warns_of(&world.plan(), "clients need new certificates");
}

#[test]
fn snapshot_of_destroyed_data_needs_no_consent_but_a_later_snapshot_does() {
    let mut world = lost(40);
    world.live.snapshots.ancestry.destroyed.insert("monday".to_owned());
    assert!(!needs_consent(&world));
    warns_of(&world.plan(), "--restore /backups/monday.db");

    let monday = world.live.snapshots.found[0].clone();
    let tuesday = KnownSnapshot { path: "/backups/tuesday.db".to_owned(), cluster_id: Id(8), ..monday };
    world.live.snapshots.found.push(tuesday);
    assert!(needs_consent(&world));
    let warning = world.plan().warnings[0].message.clone();
    assert!(warning.text().contains("tuesday") && !warning.text().contains("monday"), "{warning:?}");
}

#[test]
fn local_snapshot_needs_consent_unless_it_is_known_to_be_from_another_context() {
    let needs_consent_for = |saved_in: KubernetesCluster| {
        let mut world = lost(40);
        world.live.snapshots.ancestry.kubernetes_clusters.insert(MONDAY.to_owned(), saved_in);
        world.live.target =
            Target { context: "production".to_owned(), cluster_uid: Lookup::Found("new".to_owned()) };
        needs_consent(&world)
    };
    assert!(needs_consent_for(KubernetesCluster::new("new", "another name for production")));
    assert!(needs_consent_for(KubernetesCluster::new("old", "production")), "the cluster was rebuilt");
    assert!(needs_consent_for(KubernetesCluster::parse("v1.old").unwrap()));
    assert!(!needs_consent_for(KubernetesCluster::new("other", "staging")));
}

fn released(pvc: &str) -> Volume {
    let pvc = Some(format!("etcd-orders/{pvc}"));
    Volume { name: "old".to_owned(), pvc, released: true, phase_since: Some(NOW), ..volume(1, false) }
}

#[test]
fn released_volume_of_the_stack_needs_consent_unless_a_destroy_gave_it_up() {
    let mut world = World::with_namespace();
    world.live.released_volumes = vec![released("data-billing-0")];
    assert!(!needs_consent(&world));

    world.live.released_volumes = vec![released("data-orders-1")];
    assert!(needs_consent(&world));
    warns_of(&world.plan(), "kubectl patch pv old");
    for (hours_later, is_needed) in [(-1, true), (0, false)] {
        let at = NOW + SignedDuration::from_hours(hours_later);
        world.live.snapshots.ancestry.destroys = vec![Destroy { at, kubernetes_cluster: None }];
        assert_eq!(needs_consent(&world), is_needed);
    }
}

#[test]
fn empty_cluster_needs_consent_if_the_helm_release_has_renamed_its_stack() {
    let header = |release: &str, alias: &str, revision: u8| {
        format!(
            "# Applied by the Helm release {release}.\n# {}\n",
            json!({ "values": alias, "revision": revision })
        )
    };
    let needs_consent_beside = |stack: String, hours_ago: i64| {
        let mut world = World::with_namespace();
        let finished_at = Some(NOW - SignedDuration::from_hours(hours_ago));
        world
            .live
            .runs_of_other_stacks
            .insert("old".to_owned(), RunRecord { stack, finished_at, ..RunRecord::started(NOW) });
        planned_by_helm(&world, &header("shop", "etcd.", 2)).needs().rollback
    };
    assert!(needs_consent_beside(header("shop", "etcd.", 1), 0));
    assert!(needs_consent_beside(header("shop", "etcd.", 2), 0), "under Argo CD, the revision never changes");
    assert!(needs_consent_beside(header("shop", "store.", 1), 0), "the alias has changed");
    assert!(!needs_consent_beside(header("shop", "store.", 2), 0), "the release has both stacks");
    assert!(needs_consent_beside(header("shop", "store.", 2), 1), "a later sync of Argo CD");
    assert!(!needs_consent_beside(header("billing", "etcd.", 1), 0));
}

#[test]
fn restore_needs_no_consent_for_a_later_snapshot_from_another_kubernetes_cluster() {
    let mut world = lost(40);
    world.intent.restore = snapshot();
    let monday = world.live.snapshots.found[0].clone();
    let path = "/backups/staging.db".to_owned();
    let saved_at = NOW + SignedDuration::from_hours(24);
    world.live.snapshots.found.push(KnownSnapshot {
        path: path.clone(),
        cluster_id: Id(8),
        saved_at,
        ..monday
    });
    assert!(needs_consent(&world));
    world
        .live
        .snapshots
        .ancestry
        .kubernetes_clusters
        .insert(path, KubernetesCluster::new("other", "staging"));
    assert!(!needs_consent(&world));
}

#[test]
fn unreadable_bucket_needs_consent_only_once_a_pod_has_failed_too() {
    let mut world = World::with_namespace();
    world.live.snapshots.unread = Some("the bucket refuses the key".into());
    assert!(!needs_consent(&world));
    warns_of(&world.plan(), "`apply` first looks for snapshots");

    world.live.snapshots.effort = Some(Effort::Thorough);
    assert!(needs_consent(&world));
    warns_of(&world.plan(), "the bucket refuses the key");
}

/// Returns the warning that names the Helm token for the plan.
fn helm_token(world: &World) -> String {
    let planned = planned_by_helm(world, "# Applied by the Helm release shop.\n# {}\n");
    let warning = planned.warnings.iter().find(|warning| warning.code == WarningCode::HelmNeedsAllowance);
    warning.expect("a token").message.text()
}

/// Previews a Helm release whose stack file has this header.
pub fn planned_by_helm(world: &World, header: &str) -> Plan {
    let text = format!("{header}{}", stack_file(""));
    let checked = parse_and_check("helm:etcd-orders/orders", &text).expect("a valid file");
    let file =
        PlannedFile { path: "helm:etcd-orders/orders", text: &text, checked: &checked, sibling_stacks: None };
    let caller = Caller {
        helm_allowances: Some(Allowances::default()),
        destination: Some(Destination::default()),
        ..Caller::default()
    };
    let observed = world.observed();
    let inputs = PlanInputs::new(&world.desired, &observed, &world.intent, NOW);
    plan(PlanInputs { file: Some(file), caller: Some(&caller), ..inputs })
}

#[test]
fn helm_token_for_an_empty_cluster_fits_no_other_namespace_and_no_newer_snapshot() {
    let token = helm_token(&lost(40));
    assert!(token.contains("tool.allow.once=empty-"), "{token}");
    assert_eq!(helm_token(&lost(40)), token);

    let mut recreated = lost(40);
    let namespace = recreated.desired.namespace.key.clone();
    recreated.body(&namespace)["metadata"]["uid"] = json!("another");
    assert_ne!(helm_token(&recreated), token);

    let mut backed_up_since = lost(40);
    let monday = backed_up_since.live.snapshots.found[0].clone();
    let saved_at = NOW + SignedDuration::from_hours(24);
    let tuesday = KnownSnapshot { path: "/backups/tuesday.db".to_owned(), revision: 2, saved_at, ..monday };
    backed_up_since.live.snapshots.found.push(tuesday);
    assert_ne!(helm_token(&backed_up_since), token);
}
