//! Gives each test its own namespace, and runs the tool's binary and `kubectl` against it.
//!
//! `KUBECONFIG` selects the cluster. `tests/cluster/enter` sets that variable.

use std::{
    fs,
    path::PathBuf,
    process::{Child, Command, Output, Stdio},
    sync::atomic::{AtomicU32, Ordering},
    time::{Duration, Instant},
};

use serde_json::Value;

/// Without keys, a client of S3 would ask the machine's metadata service.
pub const NO_METADATA: (&str, &str) = ("AWS_METADATA_ENDPOINT", "http://127.0.0.1:9");

/// A stack file in a folder of its own, for a namespace of its own. Dropped,
/// both are removed.
pub struct Place {
    /// What the tool gets besides.
    pub variables: Vec<(&'static str, String)>,
    pub namespace: String,
    pub name: String,
    pub file: PathBuf,
    /// The tool.
    pub program: PathBuf,
    dir: tempfile::TempDir,
}

/// How a program ended.
#[derive(Debug)]
pub struct Ended {
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
}

impl Ended {
    pub fn of(output: Output) -> Self {
        Ended {
            code: output.status.code().unwrap_or(-1),
            stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }

    /// Fails the test unless the exit code is this one.
    #[track_caller]
    pub fn expect(self, code: i32) -> Self {
        let Ended { code: is, stdout, stderr } = &self;
        // The reason comes first, in one line: the summary of a run shows only the first few.
        let end = |text: &str| text.lines().skip(text.lines().count().saturating_sub(12)).collect::<String>();
        assert!(
            *is == code,
            "exit code {is}, not {code}: {}\n{}\n--- stdout\n{stdout}\n--- stderr\n{stderr}",
            end(stderr),
            end(stdout)
        );
        self
    }

    /// Standard output as JSON.
    #[track_caller]
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.stdout).unwrap_or_else(|error| panic!("{error}: {}", self.stdout))
    }
}

impl Place {
    /// A stack named `name` whose file has these further lines.
    pub fn new(name: &str, rest: &str) -> Self {
        static COUNTER: AtomicU32 = AtomicU32::new(0);
        let number = COUNTER.fetch_add(1, Ordering::Relaxed);
        let namespace = format!("test-{name}-{}-{number}", std::process::id());
        let homes = std::env::var_os("CLUSTER_HOMES").unwrap_or_else(|| env!("CARGO_TARGET_TMPDIR").into());
        let dir = tempfile::tempdir_in(homes).expect("a temporary folder");
        let file = dir.path().join("stack.toml");
        let program = env!("CARGO_BIN_EXE_etcdctl-stack").into();
        let place = Place { namespace, name: name.to_owned(), file, program, dir, variables: Vec::new() };
        place.write(rest);
        place
    }

    /// Like [`Place::new`], but the namespace exists before the tool first runs.
    #[track_caller]
    pub fn with_namespace(name: &str, rest: &str) -> Self {
        let place = Place::new(name, rest);
        place.create_namespace();
        place
    }

    /// Another stack in the same namespace.
    pub fn beside(&self, name: &str, rest: &str) -> Self {
        let mut other = Place::new(name, rest);
        other.namespace.clone_from(&self.namespace);
        other.write(rest);
        other
    }

    #[track_caller]
    pub fn create_namespace(&self) {
        kubectl(&["create", "namespace", &self.namespace]).expect(0);
    }

    /// Writes the stack file anew.
    pub fn write(&self, rest: &str) {
        let head = format!("[stack]\nname = \"{}\"\nnamespace = \"{}\"\n", self.name, self.namespace);
        fs::write(&self.file, format!("{head}{rest}")).expect("a writable folder");
    }

    /// Writes a file next to the stack file, and returns its path.
    pub fn write_file(&self, name: &str, content: impl AsRef<[u8]>) -> PathBuf {
        let path = self.file.with_file_name(name);
        fs::write(&path, content).expect("a writable folder");
        path
    }

    /// The tool, on this stack file: `command FILE rest...`.
    pub fn command(&self, command: &str, rest: &[&str]) -> Command {
        let mut program = Command::new(&self.program);
        program.arg(command).arg(&self.file).args(rest).current_dir(self.dir.path());
        program.stdin(Stdio::null()).env_remove("CI").env("NO_COLOR", "1");
        program.envs([NO_METADATA]);
        // Snapshots go with the place.
        program.env("XDG_STATE_HOME", self.dir.path()).envs(self.variables.clone());
        program
    }

    /// Runs the tool to its end.
    pub fn tool(&self, command: &str, rest: &[&str]) -> Ended {
        run(&mut self.command(command, rest))
    }

    /// `apply`, whose output is kept.
    pub fn apply_command(&self) -> Command {
        let mut command = self.command("apply", &["--auto-approve", "--lock-timeout", "60s"]);
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    /// Starts `apply` and leaves it running.
    pub fn spawn_apply(&self) -> Child {
        self.apply_command().spawn().expect("the tool starts")
    }

    /// Runs kubectl in the namespace.
    pub fn kubectl(&self, arguments: &[&str]) -> Ended {
        kubectl(&[&["-n", &self.namespace], arguments].concat())
    }

    /// Runs kubectl in the namespace with this object in a file, and expects it to succeed.
    #[track_caller]
    pub fn kubectl_with(&self, object: &Value, arguments: &[&str]) {
        let file = self.write_file("object.json", object.to_string());
        self.kubectl(&[arguments, &["-f", &file.to_string_lossy()]].concat()).expect(0);
    }

    /// An object of the namespace as JSON.
    pub fn get(&self, kind: &str, name: &str) -> Value {
        self.kubectl(&["get", kind, name, "-o", "json"]).expect(0).json()
    }

    /// etcdctl in the pod of ordinal 0, which finds its own certificates.
    pub fn etcdctl(&self, arguments: &[&str]) -> Ended {
        self.etcdctl_in(0, arguments)
    }

    /// etcdctl in the pod of an ordinal.
    pub fn etcdctl_in(&self, ordinal: usize, arguments: &[&str]) -> Ended {
        let pod = format!("{}-{ordinal}", self.name);
        self.kubectl(&[&["exec", &pod, "-c", "etcd", "--", "etcdctl"], arguments].concat())
    }

    /// A pod beside the cluster with etcdctl, the operator's certificate under
    /// `/tls` and no settings: what a client in the namespace is.
    pub fn start_client(&self) {
        self.start_client_with(&format!("{}-operator", self.name));
    }

    /// Like [`Place::start_client`], but `/tls` has the keys of this Secret.
    pub fn start_client_with(&self, secret: &str) {
        let pod = serde_json::json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "client" },
            "spec": {
                "terminationGracePeriodSeconds": 0,
                "containers": [{
                    "name": "client", "image": "registry.k8s.io/etcd:v3.6.18",
                    // Nothing in the image sleeps, so an etcd of its own does.
                    "command": ["/usr/local/bin/etcd", "--data-dir=/var/lib/etcd/idle"],
                    "volumeMounts": [{ "name": "tls", "mountPath": "/tls" }],
                }],
                "volumes": [{ "name": "tls", "secret": { "secretName": secret } }],
            },
        });
        self.kubectl_with(&pod, &["create"]);
        self.kubectl(&["wait", "pod/client", "--for=condition=Ready", "--timeout=60s"]).expect(0);
    }

    /// etcdctl in the client's pod, with nothing but these arguments.
    pub fn client(&self, arguments: &[&str]) -> Ended {
        let fixed =
            ["exec", "client", "--", "/usr/local/bin/etcdctl", "--command-timeout=4s", "--dial-timeout=3s"];
        self.kubectl(&[&fixed, arguments].concat())
    }

    /// Whether a pod is Ready and stays: one that is being deleted is Ready
    /// until its member has ended.
    pub fn is_ready(&self, pod: &str) -> bool {
        let Ended { code: 0, stdout, .. } = self.kubectl(&["get", "pod", pod, "-o", "json"]) else {
            return false;
        };
        let pod: Value = serde_json::from_str(&stdout).expect("JSON");
        let conditions = pod["status"]["conditions"].as_array().into_iter().flatten();
        let is_ready = conditions.filter(|one| one["type"] == "Ready").any(|one| one["status"] == "True");
        is_ready && pod["metadata"]["deletionTimestamp"].is_null()
    }

    /// The name, UID and restart count of every pod.
    ///
    /// The tool deletes the pod of a drill, a transfer or a probe without waiting until it is gone, so such a
    /// pod is left out once it is terminating. A terminating member is included, because it may still serve.
    pub fn pods(&self) -> Vec<(String, String, i64)> {
        let list = self.kubectl(&["get", "pods", "-o", "json"]).expect(0).json();
        let items = list["items"].as_array().cloned().unwrap_or_default();
        items
            .iter()
            .filter(|pod| pod["metadata"]["name"] != "client")
            .filter(|pod| is_member(pod) || pod["metadata"]["deletionTimestamp"].is_null())
            .map(|pod| {
                let text = |pointer: &str| {
                    pod.pointer(pointer).and_then(Value::as_str).unwrap_or_default().to_owned()
                };
                let restarts = pod.pointer("/status/containerStatuses/0/restartCount");
                (
                    text("/metadata/name"),
                    text("/metadata/uid"),
                    restarts.and_then(Value::as_i64).unwrap_or(-1),
                )
            })
            .collect()
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        // Volumes are made anew by the cluster once their PVCs are gone.
        super::cleaning::delete_namespace(&self.namespace);
    }
}

/// Whether a StatefulSet has created this pod. The label stays even if the StatefulSet is deleted.
fn is_member(pod: &Value) -> bool {
    pod["metadata"]["labels"]["statefulset.kubernetes.io/pod-name"].is_string()
}

/// Runs a program to its end.
pub fn run(command: &mut Command) -> Ended {
    Ended::of(command.output().expect("the program starts"))
}

/// Breaks something on the tests' own cluster: `tests/cluster/fault`.
#[track_caller]
pub fn fault(arguments: &[&str]) {
    try_fault(arguments).expect(0);
}

/// The same, where it may come too late.
pub fn try_fault(arguments: &[&str]) -> Ended {
    let program = std::env::var("CLUSTER_FAULT").expect("tests/cluster/enter sets CLUSTER_FAULT");
    run(Command::new(program).args(arguments))
}

/// Whether nodes and volumes are the tests' own to break; says what is left
/// out otherwise.
pub fn may_break(what: &str) -> bool {
    super::own_cluster::own("CLUSTER_FAULT", what).is_some()
}

/// Returns from the test unless [`may_break`] allows it to go on.
macro_rules! skip_unless_may_break {
    ($what:literal) => {
        if !$crate::harness::kubernetes::may_break($what) {
            return;
        }
    };
}
pub(crate) use skip_unless_may_break;

/// Runs kubectl to its end.
pub fn kubectl(arguments: &[&str]) -> Ended {
    run(Command::new("kubectl").args(arguments).stdin(Stdio::null()))
}

/// The kubeconfig in use as JSON, changed by a test.
pub fn kubeconfig(place: &Place, change: impl FnOnce(&mut Value)) -> String {
    let mut config = kubectl(&["config", "view", "--raw", "-o", "json"]).expect(0).json();
    change(&mut config);
    let path = place.write_file("kubeconfig.json", config.to_string());
    path.to_string_lossy().into_owned()
}

/// A kubeconfig for the service account `deployer` of the namespace, both new.
pub fn as_service_account(place: &Place) -> String {
    place.create_namespace();
    place.kubectl(&["create", "serviceaccount", "deployer"]).expect(0);
    let token = place.kubectl(&["create", "token", "deployer"]).expect(0).stdout.trim().to_owned();
    kubeconfig(place, |config| {
        for user in config["users"].as_array_mut().into_iter().flatten() {
            user["user"] = serde_json::json!({ "token": token });
        }
    })
}

/// The text says each of these.
#[track_caller]
pub fn says(ended: &Ended, words: &[&str]) {
    // Long lines are broken, between any two words.
    let text = format!("{}{}", ended.stdout, ended.stderr);
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for word in words {
        assert!(text.contains(word), "`{word}` is not in:\n{text}");
    }
}

/// Asks again twice a second until the answer is yes; fails with `what` after
/// the time is over.
#[track_caller]
pub fn wait_until(what: &str, seconds: u64, mut holds: impl FnMut() -> bool) {
    let start = Instant::now();
    while !holds() {
        assert!(start.elapsed() < Duration::from_secs(seconds), "not within {seconds} s: {what}");
        std::thread::sleep(Duration::from_millis(500));
    }
}

/// Sends a signal, such as `-INT`, to a process that the test started.
pub fn signal(child: &Child, which: &str) {
    Command::new("kill").args([which, &child.id().to_string()]).status().expect("kill is there");
}
