//! Helpers that run workflow scripts in bash, with `etcdctl-stack` and `curl` replaced by stubs so that
//! tests can inspect the calls.

use std::{
    collections::BTreeMap,
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::{Value, json};

use crate::{documents, read};

/// A script of a job.
#[derive(Clone, Debug)]
pub struct Script {
    /// `github-plan.yaml plan: Comment`.
    pub name: String,
    pub text: String,
    /// What it is given from outside, as the file has it.
    pub env: BTreeMap<String, String>,
}

pub const GITHUB: [&str; 4] =
    ["github-plan.yaml", "github-plan-offline.yaml", "github-apply.yaml", "github-drift.yaml"];
pub const GITLAB: &str = "gitlab-ci.yaml";
pub const OTHER_CI: &str = "other-ci.sh";

/// The commit of a pull request, unless a test makes real commits.
pub const SHA: &str = "0123456789abcdef0123456789abcdef01234567";

/// The only document of a workflow file.
pub fn workflow(file: &str) -> Value {
    let mut all = documents(&format!("docs/workflows/{file}"));
    assert_eq!(all.len(), 1, "{file}");
    all.remove(0)
}

/// The jobs of a file by name.
pub fn jobs(file: &str) -> Vec<(String, Value)> {
    let whole = workflow(file);
    let jobs = if file == GITLAB { &whole } else { &whole["jobs"] };
    let jobs = jobs.as_object().expect("a table").clone();
    let is_job = |job: &Value| job.get("steps").is_some() || job.get("script").is_some();
    jobs.into_iter().filter(|(_, job)| is_job(job)).collect()
}

/// Every script of all files.
pub fn all() -> Vec<Script> {
    let github = GITHUB.iter().flat_map(|file| of_github(file));
    github.chain(of_gitlab()).chain(of_other_ci()).collect()
}

/// The script of this name.
pub fn named(name: &str) -> Script {
    let found = all().into_iter().find(|script| script.name == name);
    found.unwrap_or_else(|| panic!("no script `{name}`"))
}

/// The steps of a job, with those that our action runs for its `command` in the place of the action.
pub fn steps(job: &Value) -> Vec<Value> {
    let action = documents("action.yml").remove(0);
    let expanded = |step: &Value| {
        let Some(command) = step["with"]["command"].as_str() else { return vec![step.clone()] };
        let condition = format!("inputs.command == '{command}'");
        let runs = |step: &&Value| step["if"].as_str().is_none_or(|when| when.ends_with(&condition));
        action["runs"]["steps"].as_array().expect("steps").iter().filter(runs).cloned().collect()
    };
    job["steps"].as_array().expect("steps").iter().flat_map(expanded).collect()
}

fn of_github(file: &str) -> Vec<Script> {
    let whole = workflow(file);
    let mut all = Vec::new();
    for (job, body) in jobs(file) {
        for step in &steps(&body) {
            let Some(text) = step["run"].as_str() else { continue };
            let tables = [&whole["env"], &body["env"], &step["env"]];
            let env = tables.into_iter().flat_map(environment).collect();
            let name = format!("{file} {job}: {}", step["name"].as_str().expect("a name"));
            all.push(Script { name, text: text.to_owned(), env });
        }
    }
    all
}

fn of_gitlab() -> Vec<Script> {
    let whole = workflow(GITLAB);
    let script = |(job, body): (String, Value)| {
        assert_eq!(body["extends"], ".tool", "{job}");
        let before = body.get("before_script").unwrap_or(&whole[".tool"]["before_script"]);
        let lines = [commands_in(before), commands_in(&body["script"])].concat();
        let env = environment(&whole["variables"]).collect();
        Script { name: format!("{GITLAB} {job}"), text: lines.join("\n"), env }
    };
    jobs(GITLAB).into_iter().map(script).collect()
}

/// GitLab flattens the nested lists of a script.
fn commands_in(script: &Value) -> Vec<&str> {
    match script {
        Value::Array(parts) => parts.iter().flat_map(commands_in).collect(),
        command => vec![command.as_str().expect("text")],
    }
}

/// The script for other CI systems, once with each of its commands.
fn of_other_ci() -> [Script; 3] {
    let text = read(&format!("docs/workflows/{OTHER_CI}"));
    ["plan", "apply", "drift"].map(|command| Script {
        name: format!("{OTHER_CI} {command}"),
        text: format!("set -- {command}\n{text}"),
        env: BTreeMap::new(),
    })
}

/// GitLab's webhook payload for a new merge request 3 with this commit.
/// <https://docs.gitlab.com/user/project/integrations/webhook_events/#merge-request-events>
pub fn merge_request_event(head: &str) -> Value {
    let request = json!({
        "iid": 3, "action": "open", "state": "opened", "last_commit": { "id": head },
        "source_project_id": 10, "target_project_id": 10, "target_branch": "main",
    });
    json!({ "object_kind": "merge_request", "object_attributes": request })
}

fn environment(table: &Value) -> impl Iterator<Item = (String, String)> + '_ {
    let pairs = table.as_object().into_iter().flatten();
    pairs.map(|(name, value)| (name.clone(), value.as_str().expect("text").to_owned()))
}

/// A checkout, and programs that write down their arguments.
pub struct Runner {
    dir: tempfile::TempDir,
}

/// How a script ended.
pub struct Ran {
    pub code: i32,
    pub said: String,
    /// What our program was asked for, call by call.
    pub calls: Vec<Vec<String>>,
}

/// Writes its arguments down and ends as `CODE_<command>` says. A plan leaves its folder.
const TOOL: &str = r#"#!/bin/bash
printf '%s\0' "$@" end-of-call >> "$CALLS"
if [ -f "${KUBECONFIG:-}" ]; then ls -l "$KUBECONFIG" > "$RUNNER_TEMP/kubeconfig-mode"; fi
code="CODE_$1"; code="${!code:-0}"
while [ $# -gt 0 ]; do
  if [ "$1" = --out ]; then mkdir -p "$2"; fi
  shift
done
exit "$code"
"#;

/// Stands for a download.
const CURL: &str = "#!/bin/bash\nwhile [ $# -gt 0 ]; do [ \"$1\" = --output ] && cp \"$STUBS/archive\" \"$2\"; shift; done\n";

/// Stands for a complete clone, in which every command succeeds and a branch points to [`SHA`].
const GIT: &str = r#"#!/bin/bash
case $1 in
  rev-parse) echo false ;;
  ls-remote) echo "0123456789abcdef0123456789abcdef01234567 refs/heads/branch" ;;
esac
"#;

/// A test must not install packages.
const APT_GET: &str = "#!/bin/bash\necho 'these tests need jq'\nexit 1\n";

impl Runner {
    /// A checkout with these stack files.
    pub fn new(stacks: &[&str]) -> Runner {
        let runner = Runner { dir: tempfile::tempdir().expect("a folder") };
        for dir in ["work/stacks", "work/plans", "work/base/state", "work/state", "temp", "stubs"] {
            fs::create_dir_all(runner.path(dir)).expect("a writable folder");
        }
        for stack in stacks {
            fs::write(runner.path("work/stacks").join(stack), "").expect("a writable folder");
        }
        fs::write(runner.path("work/plans/made.json"), "{}").expect("a writable folder");
        fs::write(runner.path("payload"), merge_request_event(SHA).to_string()).expect("a writable folder");
        for (name, text) in [("etcdctl-stack", TOOL), ("curl", CURL), ("git", GIT), ("apt-get", APT_GET)] {
            let path = runner.path("stubs").join(name);
            fs::write(&path, text).expect("a writable folder");
            fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("a file of ours");
        }
        let pack = "mkdir man completions; touch man/a.1 completions/etcdctl-stack.{bash,zsh,fish}
            tar -czf archive etcdctl-stack man completions";
        let packed = Command::new("bash").args(["-ec", pack]).current_dir(runner.path("stubs")).status();
        assert!(packed.expect("bash is there").success());
        runner
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// The SHA-256 of what curl brings.
    pub fn checksum(&self) -> String {
        let output = Command::new("sha256sum").arg(self.path("stubs/archive")).output();
        let text = String::from_utf8(output.expect("sha256sum is there").stdout).expect("text");
        text.split(' ').next().unwrap_or_default().to_owned()
    }

    /// Runs a script as a runner does, with these variables.
    pub fn run(&self, script: &Script, env: &[(&str, &str)]) -> Ran {
        let calls = self.path("calls");
        fs::write(&calls, "").expect("a writable folder");
        let mut bash = Command::new("bash");
        bash.args(["--noprofile", "--norc", "-e"]);
        // GitLab's runners may have another shell, which is not asked for it.
        if !script.name.starts_with(GITLAB) {
            bash.args(["-o", "pipefail"]);
        }
        bash.args(["-c", &script.text]);
        bash.current_dir(self.path("work")).env_clear();
        bash.env("PATH", format!("{}:/usr/bin:/bin", self.path("stubs").display()));
        let own = [("CALLS", "calls"), ("STUBS", "stubs"), ("RUNNER_TEMP", "temp"), ("TMPDIR", "temp")];
        let files = ["GITHUB_OUTPUT", "GITHUB_PATH", "GITHUB_STEP_SUMMARY"].map(|name| (name, name));
        bash.envs(own.into_iter().chain(files).map(|(name, file)| (name, self.path(file))));
        bash.env("GITHUB_ACTION_PATH", env!("CARGO_MANIFEST_DIR"));
        bash.env("TRIGGER_PAYLOAD", self.path("payload")).env("CI_DEFAULT_BRANCH", "main");
        bash.envs(env.iter().copied());
        let output = bash.output().expect("bash is there");
        let said = [output.stdout, output.stderr].concat();
        Ran {
            code: output.status.code().unwrap_or(-1),
            said: String::from_utf8_lossy(&said).into_owned(),
            calls: called(&calls),
        }
    }

    /// Every file in this folder of the runner, at any depth.
    pub fn files(&self) -> Vec<String> {
        let mut all = Vec::new();
        walk(self.dir.path(), &mut all);
        all
    }
}

fn walk(dir: &Path, all: &mut Vec<String>) {
    for entry in fs::read_dir(dir).expect("a folder").filter_map(Result::ok) {
        all.push(entry.file_name().to_string_lossy().into_owned());
        if entry.path().is_dir() {
            walk(&entry.path(), all);
        }
    }
}

fn called(log: &Path) -> Vec<Vec<String>> {
    let text = fs::read_to_string(log).expect("a file of ours");
    let mut calls = vec![Vec::new()];
    for word in text.split_terminator('\0') {
        match word {
            "end-of-call" => calls.push(Vec::new()),
            word => calls.last_mut().expect("one at least").push(word.to_owned()),
        }
    }
    calls.pop();
    calls
}
