//! Creates a repository with the shipped workflows and runs their jobs locally with `act`.
//!
//! The test cluster's network is isolated, so every action is a local directory. GitHub's own actions are
//! replaced by stubs: uploads do nothing, and the base branch is an empty directory.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use serde_json::{Value, json};

use crate::{
    github::{BASE, GitHub, HEAD, MERGE},
    harness::{
        identities::Identity,
        kubernetes::{Ended, run},
        production::edited,
        s3::KEYS,
    },
    server::Server,
};

const SOURCES: &str = env!("CARGO_MANIFEST_DIR");
const REPOSITORY: &str = "acme/etcd";

pub struct Repository {
    folder: tempfile::TempDir,
    /// Each action with its commit, and the folder that stands for it.
    actions: Vec<(String, PathBuf)>,
}

impl Repository {
    /// One without stack files, set up as `docs/pull-requests.md` says.
    pub fn new() -> Self {
        let mut made = Repository { folder: tempfile::tempdir().expect("a folder"), actions: Vec::new() };
        let inputs = made.release();
        for name in ["plan", "apply"] {
            let text = shipped(&format!("docs/workflows/github-{name}.yaml"));
            let text = edited(&text, "OWNER/etcdctl-stack@", "acme/etcdctl-stack@");
            let text = edited(&text, "sha256: \"SHA256-OF-x86_64-unknown-linux-musl\"", &inputs);
            // `queue` is newer than act.
            let text = text.replace("  queue: max\n", "");
            made.write(&format!("checkout/.github/workflows/{name}.yaml"), &text);
            made.provide_actions_of(&text);
        }
        made.provide_actions_of(&shipped("action.yml"));
        for file in ["action.yml", "Cargo.toml", "tools/release/install.sh"] {
            made.write(&format!("etcdctl-stack/{file}"), &shipped(file));
        }
        for (name, script) in [("upload-artifact", "true"), ("checkout", "mkdir -p '${{ inputs.path }}'")] {
            let steps = json!([{ "shell": "bash", "run": script }]);
            let runs = json!({ "using": "composite", "steps": steps });
            let action = json!({ "name": name, "inputs": { "path": {} }, "runs": runs });
            made.write(&format!("{name}-action/action.yml"), &action.to_string());
        }
        // act asks Git for a commit at every step, and complains if there is none.
        let commit =
            "git init && git -c user.name=test -c user.email=test@example.com commit --allow-empty -m first";
        let mut git = Command::new("sh");
        run(git.args(["-c", commit]).current_dir(made.path("checkout")).env("HOME", made.path("home")))
            .expect(0);
        made
    }

    pub fn set_stack(&self, text: &str) {
        self.write("checkout/stacks/orders.toml", text);
    }

    /// Runs the plan workflow for a pull request from a branch of the repository.
    pub fn plan(&self, github: &Server<GitHub>, planner: &Identity<'_>) -> Ended {
        let mut act = self.act("pull_request", "plan", &pull_request(REPOSITORY), github);
        run(with_secret(&mut act, "PLAN_KUBECONFIG", planner))
    }

    /// The same for one from a fork, which gets no kubeconfig.
    pub fn plan_for_fork(&self, github: &Server<GitHub>) -> Ended {
        run(&mut self.act("pull_request", "plan", &pull_request("fork/etcd"), github))
    }

    /// Runs the apply workflow for the push that merges the pull request.
    pub fn apply(&self, github: &Server<GitHub>, deployer: &Identity<'_>) -> Ended {
        let push = json!({
            "ref": "refs/heads/main", "before": BASE, "after": MERGE, "deleted": false, "commits": [{ "id": MERGE }],
        });
        run(with_secret(&mut self.act("push", "apply", &push, github), "APPLY_KUBECONFIG", deployer))
    }

    fn act(&self, event: &str, workflow: &str, payload: &Value, github: &Server<GitHub>) -> Command {
        self.write("event.json", &payload.to_string());
        let mut act = Command::new(super::downloaded("act", "act"));
        // A job must not inherit the administrator's kubeconfig.
        act.env_clear().env("PATH", "/usr/bin:/bin").env("HOME", self.path("home"));
        act.env("ACT_DISABLE_VERSION_CHECK", "1").current_dir(self.path("checkout")).stdin(Stdio::null());
        act.args([event, "--workflows", &format!(".github/workflows/{workflow}.yaml")]);
        act.arg("--eventpath").arg(self.path("event.json"));
        act.args(["--platform", "ubuntu-24.04=-self-hosted", "--container-daemon-socket", "-"]);
        act.args(["--no-cache-server", "--action-offline-mode", "--secret", "GITHUB_TOKEN=writer"]);
        for (action, folder) in &self.actions {
            act.arg(format!("--local-repository={action}={}", folder.display()));
        }
        let graphql = format!("{}/graphql", github.url);
        let of_runner = [
            ("GITHUB_REPOSITORY", REPOSITORY),
            ("GITHUB_SERVER_URL", &github.url),
            ("GITHUB_API_URL", &github.url),
            ("GITHUB_GRAPHQL_URL", &graphql),
            ("NO_COLOR", "1"),
            ("COLUMNS", "1000"),
        ];
        act.args(of_runner.into_iter().chain(KEYS).map(|(name, value)| format!("--env={name}={value}")));
        act
    }

    /// Packs the binary as a release does, and returns the action's inputs for it.
    fn release(&self) -> String {
        let folder = self.path("release");
        fs::create_dir(&folder).expect("a writable folder");
        let binary = folder.join("etcdctl-stack");
        run(Command::new("strip").arg("-o").arg(&binary).arg(env!("CARGO_BIN_EXE_etcdctl-stack"))).expect(0);
        let archive =
            folder.join(format!("etcdctl-stack-{}-unknown-linux-musl.tar.gz", std::env::consts::ARCH));
        run(Command::new(Path::new(SOURCES).join("tools/release/pack")).args([&archive, &binary])).expect(0);
        let sum = run(Command::new("sha256sum").arg(archive)).expect(0).stdout;
        format!("sha256: \"{}\"\n          release: file://{}", &sum[..64], folder.display())
    }

    fn provide_actions_of(&mut self, text: &str) {
        for action in text.lines().filter_map(|line| line.split_once("uses: ")?.1.split(' ').next()) {
            let folder = match action.split(['/', '@']).nth(1) {
                Some("etcdctl-stack") => "etcdctl-stack",
                Some("checkout") => "checkout-action",
                Some("upload-artifact") => "upload-artifact-action",
                _ => panic!("`{action}` has no stand-in"),
            };
            self.actions.push((action.to_owned(), self.path(folder)));
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        let file = self.path(name);
        let folder = file.parent().expect("a folder");
        fs::create_dir_all(folder).and_then(|()| fs::write(&file, text)).expect("a writable folder");
    }
}

fn shipped(file: &str) -> String {
    fs::read_to_string(Path::new(SOURCES).join(file)).expect("a file of the project")
}

fn pull_request(from: &str) -> Value {
    let head = json!({ "sha": HEAD, "ref": "change", "repo": { "full_name": from } });
    let base = json!({ "sha": BASE, "ref": "main", "repo": { "full_name": REPOSITORY } });
    json!({ "number": 7, "pull_request": { "number": 7, "head": head, "base": base } })
}

fn with_secret<'c>(act: &'c mut Command, name: &str, identity: &Identity<'_>) -> &'c mut Command {
    let kubeconfig = fs::read_to_string(&identity.kubeconfig).expect("a kubeconfig");
    act.arg(format!("--secret={name}={kubeconfig}"))
}
