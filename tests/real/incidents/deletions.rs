//! Tests recovery after a stack's namespace or objects are deleted, or its StatefulSet is scaled down.

use super::on_call::OnCall;
use crate::harness::{
    changing::{bootstrapped, members},
    kubernetes::{Place, kubectl, says},
};

/// Saves a snapshot, and lets clients write more. Gives how many writes it has at least.
fn back_up(place: &Place, person: &OnCall<'_>) -> usize {
    let saved = person.load.acknowledged();
    place.tool("backup", &["--no-drill"]).expect(0);
    saved
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_stack_is_restored_from_a_snapshot_after_its_namespace_is_deleted() {
    let place = Place::new("gone", &members(3));
    let mut person = OnCall::of(&place);
    let saved = back_up(&place, &person);
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    let after = person.load.acknowledged() - saved;
    let plan = place.tool("plan", &[]).expect(3);
    println!("{}", plan.stdout);
    says(&plan, &["snapshot", "--restore"]);
    says(&person.follows(&["GONE", "--restore"]), &["clients"]);
    assert!(person.ends("the namespace is deleted", 3) <= after);
}

/// As docs/backups.md says.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_with_saved_ca_secrets_keeps_client_certificates_valid() {
    let place = bootstrapped("kept", 1);
    place.etcdctl(&["put", "order", "first"]).expect(0);
    let snapshot = place.tool("backup", &["--no-drill"]).expect(0).stdout;
    let saved = place.kubectl(&["get", "secret", "kept-client-ca", "kept-peer-ca", "-o", "yaml"]).expect(0);
    let file = place.write_file("authorities.yaml", saved.stdout);
    let ca = || place.get("secret", "kept-operator")["data"]["ca.crt"].clone();
    let before = ca();
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);

    place.create_namespace();
    kubectl(&["create", "-f", &file.to_string_lossy()]).expect(0);
    let restored = place.apply(&["--restore", snapshot.trim()]);
    assert!(!restored.stdout.contains("clients need new certificates"), "{}", restored.stdout);
    place.is_settled(1);
    assert_eq!(ca(), before);
    says(&place.etcdctl(&["get", "order"]), &["first"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_pruned_stack_is_restored_with_new_cas() {
    let place = Place::new("pruned", &members(3));
    let mut person = OnCall::of(&place);
    let saved = back_up(&place, &person);
    let all = ["delete", "sts,svc,pvc,secret,cm,pdb", "-l", "app.kubernetes.io/instance=pruned"];
    place.kubectl(&all).expect(0);
    place.kubectl(&["get", "configmap", "pruned-journal"]).expect(0);
    let after = person.load.acknowledged() - saved;
    person.follows(&["--restore", "--allow-new-certificates"]);
    assert!(person.ends("everything but the journal is deleted", 3) <= after);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_deleted_cas_and_a_manual_scale_down_are_repaired_without_losing_writes() {
    let place = Place::new("s", &members(3));
    deleted_cas_are_reissued(&place);
    pdb_is_not_lowered_while_manually_scaled_down_members_restart(&place);
}

fn deleted_cas_are_reissued(place: &Place) {
    let mut person = OnCall::of(place);
    for side in ["client", "peer"] {
        place.kubectl(&["delete", "secret", &format!("s-{side}-ca")]).expect(0);
        person.follows(&["--allow-new-certificates"]);
        place.is_settled(3);
        person.load.restart_clients(place);
    }
    assert_eq!(person.ends("each authority is deleted in turn", 3), 0);
}

fn pdb_is_not_lowered_while_manually_scaled_down_members_restart(place: &Place) {
    let mut person = OnCall::of(place);
    place.kubectl(&["scale", "statefulset", "s", "--replicas=1"]).expect(0);
    place.kubectl(&["wait", "--for=delete", "pod/s-1", "pod/s-2", "--timeout=90s"]);
    place.write(&members(1));
    let plan = place.tool("plan", &[]).expect(3);
    println!("{}", plan.stdout);
    assert!(!plan.stdout.contains("the live value"), "{}", plan.stdout);
    person.follows(&["--take"]);
    let budget = || place.get("poddisruptionbudget", "s")["spec"]["minAvailable"].clone();
    assert_eq!(budget(), 2);
    person.types(&format!("etcdctl-stack apply {}", place.file.display()));
    assert_eq!(person.ends("`kubectl scale` from 3 to 1", 1), 0);
}
