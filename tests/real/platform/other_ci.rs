//! Tests `docs/workflows/other-ci.sh` with the permissions that the manual gives each of its commands.

use std::{fs, path::Path, process::Command};

use crate::{
    data::continuous::Streamed,
    harness::{
        changing::members,
        identities::Identity,
        kubernetes::{Ended, NO_METADATA, Place, run},
        s3::KEYS,
        snapshots::{has, saved},
    },
};

/// A checkout with one stack, and the two identities.
struct Pipeline<'a> {
    place: &'a Place,
    planner: Identity<'a>,
    deployer: Identity<'a>,
    checkout: tempfile::TempDir,
}

impl<'a> Pipeline<'a> {
    fn new(place: &'a Place, more_permissions: &[&str]) -> Self {
        let mut planner = Identity::beside(place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
        let deployer = Identity::beside(place, "deployer", &["apply.yaml"]);
        more_permissions.iter().for_each(|file| planner.add(file));
        let checkout = tempfile::tempdir().expect("a folder");
        fs::create_dir(checkout.path().join("stacks")).expect("a writable folder");
        Pipeline { place, planner, deployer, checkout }
    }

    fn commit(&self, rest: &str) {
        self.place.write(rest);
        fs::copy(&self.place.file, self.checkout.path().join("stacks/a.toml")).expect("a writable folder");
    }

    /// Runs a job with a fresh home directory. Only the plan job has credentials for the bucket.
    fn job(&self, command: &str) -> Ended {
        let home = tempfile::tempdir().expect("a folder");
        let programs = self.place.program.parent().unwrap_or(Path::new("/"));
        let mut script = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/workflows/other-ci.sh"));
        script.arg(command).current_dir(self.checkout.path()).env_clear().env("HOME", home.path());
        script.env("PATH", format!("{}:/usr/bin:/bin", programs.display())).envs([NO_METADATA]);
        if command == "apply" {
            script.env("KUBECONFIG", &self.deployer.kubeconfig).env("BUILD_URL", "https://ci.example.com/7");
        } else {
            script.env("KUBECONFIG", &self.planner.kubeconfig).envs(KEYS);
        }
        run(&mut script)
    }

    /// Commits a change that needs a token, and then the table that the plan prints. Checks that a later commit with
    /// that table stops no member. Returns the table.
    #[track_caller]
    fn makes(&self, settings: &str, table: &str) -> String {
        self.commit(&format!("{settings}{table}"));
        let refused = self.job("plan").expect(3).stdout;
        println!("{refused}");
        let printed = refused.lines().map(str::trim).skip_while(|line| *line != "[once]");
        let table =
            String::from_iter(printed.take_while(|line| !line.is_empty()).map(|line| format!("{line}\n")));
        self.commit(&format!("{settings}{table}"));
        self.job("plan").expect(0);
        self.job("apply").expect(0);

        let members =
            || Vec::from_iter((0..3).map(|ordinal| self.place.uid("pod", &self.place.member(ordinal))));
        let before = members();
        self.commit(&format!("{settings}{table}[service]\nannotations.commit = 'unrelated'\n"));
        self.job("plan").expect(0);
        self.job("apply").expect(0);
        assert_eq!(members(), before);
        table
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_script_for_other_ci_systems_applies_exactly_its_plan_and_finds_drift() {
    let place = Place::with_namespace("script", "");
    let pipeline = Pipeline::new(&place, &[]);
    pipeline.commit(&members(1));
    pipeline.job("plan").expect(0);
    pipeline.job("apply").expect(0);
    place.is_settled(1);
    pipeline.job("drift").expect(0);

    pipeline.commit(&format!("labels.team = 'shop'\n{}", members(1)));
    pipeline.job("plan").expect(0);
    place.kubectl(&["delete", "service", "script"]).expect(0);
    pipeline.job("apply").expect(4);
    pipeline.job("drift").expect(2);
}

/// Returns the stack file without its `[stack]` table.
fn settings_of(place: &Place) -> String {
    let text = fs::read_to_string(&place.file).expect("a stack file");
    text[text.find("[cluster]").expect("a table")..].to_owned()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_years_changes_to_clients_and_members_go_through_the_script() {
    let streamed =
        Streamed::new("orders", 3, "[[tls.users]]\nname = 'api'\n[[tls.users]]\nname = 'billing'\n");
    let place = &streamed.place;
    let pipeline = Pipeline::new(place, &["streamer.yaml"]);

    let settings = settings_of(place).replace("[[tls.users]]\nname = 'billing'\n", "");
    let removal = pipeline.makes(&settings, "");
    place.kubectl(&["get", "secret", "orders-user-billing"]).expect(1);

    let settings = settings.replace("name = 'api'", "name = 'api-2'\nsecret = 'orders-user-api'");
    pipeline.makes(&settings, &removal);

    let pod = place.uid("pod", "orders-0");
    pipeline.makes(&settings, "[once]\nrestart = true\n");
    assert_ne!(place.uid("pod", "orders-0"), pod);

    let pvc = place.uid("pvc", "data-orders-1");
    let replacement = pipeline.makes(&settings, "[once]\nreplace = ['orders-1']\n");
    assert_ne!(place.uid("pvc", "data-orders-1"), pvc);
    let history = place.tool("history", &["--json"]).expect(0).json();
    assert_eq!(history["runs"][0]["job"], "https://ci.example.com/7");

    // The second scale-up has to delete the PVC that the scale-down has left.
    let larger = settings.replace("members = 3", "members = 4");
    for settings in [&larger, &settings] {
        pipeline.commit(&format!("{settings}{replacement}"));
        pipeline.job("plan").expect(0);
        pipeline.job("apply").expect(0);
    }
    pipeline.makes(&larger, &replacement);
    place.is_settled(4);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_and_recovery_go_through_the_script() {
    let streamed = Streamed::new("orders", 3, "");
    let place = &streamed.place;
    let settings = settings_of(place);
    place.put(&["key", "saved"]);
    saved(place);
    place.put(&["key", "mistake"]);
    let pipeline = Pipeline::new(place, &["streamer.yaml"]);
    let restore = pipeline.makes(&settings, "[once]\nrestore = 'latest'\n");
    assert_eq!(has(place, "key"), "saved");
    place.put(&["key", "last"]);
    streamed.is_up_to_date();
    drop(pipeline);

    streamed.loses_its_namespace();
    streamed.namespace_with_keys();
    let pipeline = Pipeline::new(place, &["streamer.yaml"]);
    pipeline.commit(&format!("{settings}{restore}"));
    let lost = pipeline.job("plan").expect(3).stdout;
    assert!(
        lost.contains("is from another install") && lost.contains("the stack seems to be lost"),
        "{lost}"
    );
    pipeline.makes(&settings, "[once]\nrestore = '@end'\n");
    assert_eq!(has(place, "key"), "last");
}
