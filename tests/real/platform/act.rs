//! Creates a Git repository with the shipped workflows and runs their jobs locally with `act`.
//!
//! This file does what GitHub documents for each event: it chooses the commit whose workflow runs. `act` ignores
//! environments, so each job is simply given its secret.
//!
//! The test cluster's network is isolated, so every action is a local directory. Our action is part of the repository,
//! where a pull request can edit it. GitHub's own actions are replaced by stubs.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use serde_json::{Value, json};

use crate::{
    github::{GitHub, Review},
    harness::{
        identities::Identity,
        kubernetes::{Ended, NO_METADATA, run},
        production::edited,
        s3::KEYS,
    },
    server::Server,
};

const SOURCES: &str = env!("CARGO_MANIFEST_DIR");
const REPOSITORY: &str = "acme/etcd";

/// Stands for `actions/checkout`.
const CHECKOUT: &str = r#"
commit='${{ inputs.ref || github.sha }}'
git init -q '${{ inputs.path }}' && cd '${{ inputs.path }}'
if [ '${{ inputs.fetch-depth }}' = 0 ]; then
  git fetch -q "$TEST_FOLDER/origin" '+refs/heads/*:refs/remotes/origin/*' "$commit"
else
  git fetch -q --depth 1 "$TEST_FOLDER/origin" "$commit"
fi
git checkout -q "$commit"
"#;

/// Stands for `actions/upload-artifact`. Also notes which files of the checkout differ from its commit.
const UPLOAD: &str = r#"
mkdir -p "$TEST_FOLDER/artifacts"
if [ -d '${{ inputs.path }}' ]; then cp -r '${{ inputs.path }}' "$TEST_FOLDER/artifacts"; fi
git status --porcelain > "$TEST_FOLDER/changed"
"#;

pub struct Repository {
    dir: tempfile::TempDir,
    /// The inputs that tell our action where the tool is.
    release_inputs: String,
}

/// Pull request 7 of a [`Repository`].
pub struct PullRequest<'a> {
    repository: &'a Repository,
    pub head: &'static str,
    pub github: Server<GitHub>,
}

impl Repository {
    /// One without stack files, set up as `docs/pull-requests.md` says.
    pub fn new() -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let made = Repository { release_inputs: pack_release(&dir.path().join("release")), dir };
        let inputs = json!({ "name": {}, "path": { "default": "." }, "ref": {}, "fetch-depth": {} });
        for (name, script) in [("upload-artifact", UPLOAD), ("checkout", CHECKOUT)] {
            let runs = json!({ "using": "composite", "steps": [{ "shell": "bash", "run": script }] });
            let action = json!({ "name": name, "inputs": inputs, "runs": runs });
            made.write(&format!("{name}/action.yml"), &action.to_string());
        }
        for file in ["action.yml", "Cargo.toml", "tools/release/install.sh"] {
            made.write(&format!("origin/action/{file}"), &shipped(file));
        }
        made.git(&["init", "--initial-branch=main"]);
        for name in ["plan", "plan-offline", "apply", "drift"] {
            made.commit_workflow(name, &shipped(&format!("docs/workflows/github-{name}.yaml")));
        }
        made
    }

    /// Fills in the placeholders of a shipped workflow, and commits it to `main`.
    pub fn commit_workflow(&self, name: &str, text: &str) {
        let text = edited(text, &format!("OWNER/etcdctl-stack@{}", "0".repeat(40)), "./action");
        let text = edited(&text, "sha256: \"SHA256-OF-x86_64-unknown-linux-musl\"", &self.release_inputs);
        // `queue` is newer than act.
        self.commit(&[(&format!(".github/workflows/{name}.yaml"), &text.replace("  queue: max\n", ""))]);
    }

    /// The text of a file on `main`.
    pub fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path("origin").join(name)).expect("a committed file")
    }

    /// Commits files to the current branch, which is `main` between calls, and returns the commit.
    pub fn commit(&self, files: &[(&str, &str)]) -> String {
        for (name, text) in files {
            self.write(&format!("origin/{name}"), text);
        }
        self.git(&["add", "--all"]);
        self.git(&["commit", "--allow-empty", "--message=change"]);
        self.git(&["rev-parse", "HEAD"])
    }

    /// Pushes a branch that changes these files, and opens a pull request for it.
    pub fn open_pull_request(&self, files: &[(&str, &str)]) -> PullRequest<'_> {
        self.git(&["switch", "--force-create", "change"]);
        let head = self.commit(files).leak();
        self.git(&["switch", "main"]);
        PullRequest { repository: self, head, github: Server::start(GitHub { head, ..GitHub::default() }) }
    }

    /// Runs the drift workflow on its schedule.
    pub fn drift(&self, planner: &Identity<'_>) -> Ended {
        let github = Server::start(GitHub::default());
        let mut act = self.act("schedule", "drift", &json!({}), &github);
        run(with_secret(&mut act, "PLAN_KUBECONFIG", planner))
    }

    /// The output of `git status` in the checkout of the last job that uploaded an artifact.
    pub fn changed_in_checkout(&self) -> String {
        fs::read_to_string(self.path("changed")).expect("a job has uploaded an artifact")
    }

    /// The text of all files that jobs have uploaded.
    pub fn artifacts(&self) -> String {
        run(Command::new("grep").args(["-r", ""]).arg(self.path("artifacts"))).expect(0).stdout
    }

    /// Runs a workflow as it is in the current commit.
    fn act(&self, event: &str, workflow: &str, payload: &Value, github: &Server<GitHub>) -> Command {
        self.write("event.json", &payload.to_string());
        let mut act = self.command(std::env::var("CLUSTER_ACT").expect("tests/cluster/enter sets it").into());
        act.env("ACT_DISABLE_VERSION_CHECK", "1");
        act.args([event, "--workflows", &format!(".github/workflows/{workflow}.yaml")]);
        act.arg("--eventpath").arg(self.path("event.json"));
        act.args(["--platform", "ubuntu-24.04=-self-hosted", "--container-daemon-socket", "-"]);
        act.args(["--no-cache-server", "--action-offline-mode", "--no-skip-checkout"]);
        act.args(["--secret", "GITHUB_TOKEN=writer", "--secret", "APP_TOKEN=other"]);
        let action = shipped("action.yml");
        for used in action.lines().filter_map(|line| line.split_once("uses: ")?.1.split(' ').next()) {
            let stub = self.path(used.split(['/', '@']).nth(1).expect("a name"));
            act.arg(format!("--local-repository={used}={}", stub.display()));
        }
        let graphql = format!("{}/graphql", github.url);
        let of_runner = [
            ("GITHUB_REPOSITORY", REPOSITORY),
            ("GITHUB_SERVER_URL", &github.url),
            ("GITHUB_API_URL", &github.url),
            ("GITHUB_GRAPHQL_URL", &graphql),
            ("TEST_FOLDER", self.dir.path().to_str().expect("text")),
            ("NO_COLOR", "1"),
            ("COLUMNS", "1000"),
            NO_METADATA,
        ];
        act.args(of_runner.into_iter().chain(KEYS).map(|(name, value)| format!("--env={name}={value}")));
        act
    }

    #[track_caller]
    fn git(&self, arguments: &[&str]) -> String {
        let mut git = self.command("git".into());
        git.args(["-c", "user.name=test", "-c", "user.email=test@example.com"]).args(arguments);
        run(&mut git).expect(0).stdout.trim().to_owned()
    }

    fn command(&self, program: PathBuf) -> Command {
        let mut command = Command::new(program);
        // A job must not inherit the administrator's kubeconfig.
        command.env_clear().env("PATH", "/usr/bin:/bin").env("HOME", self.path("home"));
        command.current_dir(self.path("origin")).stdin(Stdio::null());
        command
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        let file = self.path(name);
        let dir = file.parent().expect("a folder");
        fs::create_dir_all(dir).and_then(|()| fs::write(&file, text)).expect("a writable folder");
    }
}

impl PullRequest<'_> {
    /// Runs the plan job, for which GitHub takes the workflow from `main`.
    pub fn plan(&self, planner: &Identity<'_>) -> Ended {
        run(with_secret(&mut self.job_from_main("plan"), "PLAN_KUBECONFIG", planner))
    }

    /// Runs the job that looks for a kubeconfig among the repository's secrets.
    pub fn check_exposure(&self, in_repository_secret: Option<&Identity<'_>>) -> Ended {
        let mut act = self.job_from_main("exposure");
        if let Some(identity) = in_repository_secret {
            with_secret(&mut act, "PLAN_KUBECONFIG", identity);
        }
        run(&mut act)
    }

    /// Runs the offline workflow as if the branch were in a fork, which gets no kubeconfig.
    pub fn plan_for_fork(&self) -> Ended {
        self.run_from_merge_commit("plan-offline", "fork/etcd", |_| {})
    }

    /// Runs a plan workflow of an earlier release, which has the event `pull_request`.
    pub fn plan_from_branch(&self, planner: &Identity<'_>) -> Ended {
        self.run_from_merge_commit("plan", REPOSITORY, |act| {
            with_secret(act, "PLAN_KUBECONFIG", planner);
        })
    }

    pub fn approve(&self) {
        let rules = &mut self.github.board().rules;
        rules.now += 1;
        let at = rules.now;
        rules.reviews.push(Review {
            login: "bob",
            state: "APPROVED",
            commit: self.head,
            at,
            association: "MEMBER",
        });
    }

    pub fn merge(&self) {
        self.repository.git(&["merge", "--no-ff", "--no-edit", self.head]);
        let rules = &mut self.github.board().rules;
        rules.merged = true;
        rules.merge = self.repository.git(&["rev-parse", "HEAD"]).leak();
    }

    /// Runs the apply workflow for the push that has merged the pull request.
    pub fn apply(&self, deployer: &Identity<'_>) -> Ended {
        let after = self.github.board().rules.merge;
        let before = self.repository.git(&["rev-parse", &format!("{after}^")]);
        let push = json!({
            "ref": "refs/heads/main", "before": before, "after": after, "deleted": false, "commits": [{ "id": after }],
        });
        let mut act = self.repository.act("push", "apply", &push, &self.github);
        run(with_secret(&mut act, "APPLY_KUBECONFIG", deployer))
    }

    /// The only comment, which has all of these words.
    #[track_caller]
    pub fn comment_says(&self, words: &[&str]) -> String {
        let comments = self.github.board().rules.comments.clone();
        let [only] = &comments[..] else { panic!("not one comment: {comments:#?}") };
        for word in words {
            assert!(only.body.contains(word), "`{word}` is not in:\n{}", only.body);
        }
        only.body.clone()
    }

    fn job_from_main(&self, job: &str) -> Command {
        let mut act =
            self.repository.act("pull_request_target", "plan", &self.event(REPOSITORY), &self.github);
        act.args(["--job", job]);
        act
    }

    fn run_from_merge_commit(&self, workflow: &str, from: &str, prepare: impl FnOnce(&mut Command)) -> Ended {
        let mut act = self.repository.act("pull_request", workflow, &self.event(from), &self.github);
        prepare(&mut act);
        self.repository.git(&["switch", "--force-create", "merged"]);
        self.repository.git(&["merge", "--no-ff", "--no-edit", self.head]);
        let ended = run(&mut act);
        self.repository.git(&["switch", "main"]);
        ended
    }

    fn event(&self, from: &str) -> Value {
        let head = json!({ "sha": self.head, "ref": "change", "repo": { "full_name": from } });
        let main = self.repository.git(&["rev-parse", "main"]);
        let base = json!({ "sha": main, "ref": "main", "repo": { "full_name": REPOSITORY } });
        json!({ "number": 7, "pull_request": { "number": 7, "head": head, "base": base } })
    }
}

pub fn shipped(file: &str) -> String {
    fs::read_to_string(Path::new(SOURCES).join(file)).expect("a file of the project")
}

/// Packs the binary into `dir` as a release does, and returns the action's inputs for it.
fn pack_release(dir: &Path) -> String {
    fs::create_dir(dir).expect("a writable folder");
    let binary = dir.join("etcdctl-stack");
    run(Command::new("strip").arg("-o").arg(&binary).arg(env!("CARGO_BIN_EXE_etcdctl-stack"))).expect(0);
    let archive = dir.join(format!("etcdctl-stack-{}-unknown-linux-musl.tar.gz", std::env::consts::ARCH));
    run(Command::new(Path::new(SOURCES).join("tools/release/pack")).args([&archive, &binary])).expect(0);
    let sum = run(Command::new("sha256sum").arg(archive)).expect(0).stdout;
    format!("sha256: \"{}\"\n          release: file://{}", &sum[..64], dir.display())
}

fn with_secret<'c>(act: &'c mut Command, name: &str, identity: &Identity<'_>) -> &'c mut Command {
    let kubeconfig = fs::read_to_string(&identity.kubeconfig).expect("a kubeconfig");
    act.arg(format!("--secret={name}={kubeconfig}"))
}
