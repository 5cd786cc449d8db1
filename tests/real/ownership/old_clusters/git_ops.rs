//! Tests adopting clusters that Argo CD or Flux deploys from Git.

use std::{fs, path::Path, process::Command};

use super::printed::{ALONE, Adoption, place, plain, serves};
use crate::harness::{
    argo_cd::ArgoCd,
    kubernetes::{Place, run, says, wait_until},
    typing::after,
};

/// Types every command of the steps that `init` has printed.
#[track_caller]
pub fn types_the_steps(place: &Place, adoption: &Adoption<'_>) {
    let commands = after(&adoption.init.stderr, "    run      ");
    assert!(!commands.is_empty(), "{}", adoption.init.stderr);
    for command in commands {
        place.types(command).expect(0);
    }
}

pub fn commit(repository: &Path) {
    let script =
        "git init -q && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm etcd";
    run(Command::new("sh").args(["-c", script]).current_dir(repository)).expect(0);
}

fn adopted_from_argo_cd(tracking: &str) {
    let place = place();
    let repository = place.file.with_file_name("repository");
    fs::create_dir(&repository).expect("a writable folder");
    // As in charts, pods and PVCs have the label by which Argo CD 2 tracks its objects.
    let labels = ("{ app: kv }", "{ app: kv, app.kubernetes.io/instance: shop }");
    fs::write(repository.join("etcd.yaml"), plain(&[ALONE[0], ALONE[1], labels])).expect("a writable folder");
    let settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: settings }\n";
    fs::write(repository.join("settings.yaml"), settings).expect("a writable folder");
    commit(&repository);
    let _argo = ArgoCd::syncing(&place, "shop", &repository, tracking);
    serves(&place, 1);

    let adoption = Adoption::begin(&place);
    says(&adoption.init, &["Argo CD application", "shop`"]);
    types_the_steps(&place, &adoption);
    assert!(!adoption.is_applicable());
    fs::remove_file(repository.join("etcd.yaml")).expect("a file of this test");
    commit(&repository);
    wait_until("Argo CD has let go", 120, || adoption.is_applicable());
    adoption.apply();

    // It still prunes.
    fs::write(repository.join("settings.yaml"), settings.replace("settings", "other"))
        .expect("a writable folder");
    commit(&repository);
    wait_until("Argo CD prunes", 120, || place.uid("configmap", "settings").is_empty());
    place.kubectl(&["get", "serviceaccount", "kv"]).expect(0);
    assert!(!place.get("statefulset", "kv")["metadata"].to_string().contains("tracking-id"));
    place.is_settled(1);
    adoption.end(&format!("Argo CD, tracking by {tracking}"));
}

#[test]
#[ignore = "needs a real Kubernetes and Argo CD: make soak"]
fn soak_cluster_managed_by_argo_cd_with_prune_and_self_heal_is_adopted() {
    adopted_from_argo_cd("label");
    adopted_from_argo_cd("annotation");
}

/// As when they run in another Kubernetes cluster.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_printed_adoption_steps_remove_gitops_metadata_if_the_controller_is_unreachable() {
    for (manager, mark) in [
        ("argocd-controller", "annotations: { argocd.argoproj.io/tracking-id: 'shop:apps/StatefulSet:kv' }"),
        (
            "kustomize-controller",
            "labels: { kustomize.toolkit.fluxcd.io/name: shop, kustomize.toolkit.fluxcd.io/namespace: git }",
        ),
    ] {
        let place = place();
        let marked = format!("metadata: {{ name: kv, {mark} }}");
        let file = place.write_file(
            "manifest.yaml",
            plain(&[&ALONE[..], &[("metadata: { name: kv }", &marked)]].concat()),
        );
        place
            .kubectl(&["apply", "--server-side", "--field-manager", manager, "-f", &file.to_string_lossy()])
            .expect(0);
        serves(&place, 1);
        let adoption = Adoption::begin(&place);
        types_the_steps(&place, &adoption);
        adoption.apply();
        let service = place.get("service", "kv")["metadata"].to_string();
        assert!(!service.contains("tracking-id") && !service.contains("fluxcd.io/name"), "{service}");
        adoption.end(manager);
    }
}
