//! Tests the Job in `deploy/sync` with a real Argo CD.

use std::{fs, path::Path, process::Command};

use crate::harness::{
    argo_cd::ArgoCd,
    changing::members,
    identities::Identity,
    kubernetes::{Place, kubectl, run, wait_until},
};

/// Commits the example with this digest, as kustomize builds it: this Argo CD has no kustomize.
fn commit(place: &Place, repository: &Path, digest: &str) {
    let (example, copy) =
        (Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy/sync"), place.file.with_file_name("sync"));
    fs::create_dir_all(&copy).expect("a writable folder");
    for file in ["job.yaml", "kustomization.yaml"] {
        let text = fs::read_to_string(example.join(file)).expect("shipped");
        let text = text.replace("namespace: etcdctl-stack", &format!("namespace: {}-id", place.namespace));
        fs::write(copy.join(file), text).expect("written");
    }
    fs::copy(&place.file, copy.join("stack.toml")).expect("copied");
    fs::write(copy.join("digest"), format!("{digest}\n")).expect("written");
    let built = kubectl(&["kustomize", &copy.to_string_lossy()]).expect(0).stdout;
    fs::create_dir_all(repository)
        .and_then(|()| fs::write(repository.join("all.yaml"), built))
        .expect("written");
    for words in [&["init"][..], &["add", "--all"], &["commit", "--message", "stack"]] {
        let identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
        run(Command::new("git").args(identity).args(words).current_dir(repository)).expect(0);
    }
}

#[test]
#[ignore = "needs a real Kubernetes and Argo CD: make soak"]
fn soak_sync_job_in_argo_cd_applies_only_the_plan_with_the_committed_digest() {
    let place = Place::new("orders", &members(1));
    let _deployer = Identity::new(&place, "deployer", &["apply.yaml"]);
    let repository = place.file.with_file_name("repository");
    let digest =
        || place.tool("plan", &["--json"]).expect(0).json()["digest"].as_str().expect("a digest").to_owned();
    let ends = |phase: &str| {
        let head =
            run(Command::new("git").args(["rev-parse", "HEAD"]).current_dir(&repository)).expect(0).stdout;
        let state = "jsonpath={.items[0].status.operationState['phase','syncResult.revision']}";
        wait_until(phase, 300, || {
            kubectl(&["get", "applications", "-A", "-o", state]).stdout == format!("{phase} {}", head.trim())
        });
    };
    let first = digest();
    commit(&place, &repository, &first);
    let _argo = ArgoCd::syncing(&place, "sync", &repository, "label");
    ends("Succeeded");
    place.is_settled(1);

    // The same digest still holds while there is nothing to do.
    place.write(&format!("{}# A comment.\n", members(1)));
    commit(&place, &repository, &first);
    ends("Succeeded");

    place.write(&members(2));
    commit(&place, &repository, &digest());
    ends("Succeeded");
    place.is_settled(2);

    let pods = place.pods();
    place.write(&members(3));
    commit(&place, &repository, &first);
    let failure = "jsonpath={.items[*].status.containerStatuses[0].state.terminated.exitCode}";
    let home = format!("{}-id", place.namespace);
    wait_until("the Job refuses", 300, || {
        kubectl(&["-n", &home, "get", "pods", "-o", failure]).stdout.contains('4')
    });
    assert_eq!(place.pods(), pods);
}
