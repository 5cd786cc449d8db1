//! Tests `docs/workflows/other-ci.sh` with the permissions that the manual gives each of its commands.

use std::{fs, path::Path, process::Command};

use crate::harness::{
    changing::members,
    identities::Identity,
    kubernetes::{Place, run},
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_script_for_other_ci_systems_applies_exactly_its_plan_and_finds_drift() {
    let place = Place::new("script", &members(1));
    let planner = Identity::new(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    let checkout = tempfile::tempdir().expect("a folder");
    fs::create_dir(checkout.path().join("stacks")).expect("a writable folder");
    let commit = |rest: &str| {
        place.write(rest);
        fs::copy(&place.file, checkout.path().join("stacks/a.toml")).expect("a writable folder");
    };
    let job = |command: &str, identity: &Identity<'_>| {
        let programs = place.program.parent().unwrap_or(Path::new("/"));
        let mut script = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/workflows/other-ci.sh"));
        script.arg(command).current_dir(checkout.path()).env_clear().env("HOME", checkout.path());
        script.env("PATH", format!("{}:/usr/bin:/bin", programs.display()));
        run(script.env("KUBECONFIG", &identity.kubeconfig))
    };

    commit(&members(1));
    job("plan", &planner).expect(0);
    job("apply", &deployer).expect(0);
    place.is_settled(1);
    job("drift", &planner).expect(0);

    commit(&format!("labels.team = 'shop'\n{}", members(1)));
    job("plan", &planner).expect(0);
    place.kubectl(&["delete", "service", "script"]).expect(0);
    job("apply", &deployer).expect(4);
    job("drift", &planner).expect(2);
}
