//! Tests snapshot transfers over slow, stalled or broken connections, and the storage that transfer pods
//! need.

use std::{
    fs,
    io::{BufRead as _, BufReader},
    os::unix::fs::PermissionsExt as _,
    process::{Command, Stdio},
};

use serde_json::{Value, json};

use crate::{
    harness::{
        kubernetes::{Place, kubectl, says, skip_unless_may_break, wait_until},
        link::Link,
        snapshots::{ALLOWED, has},
    },
    process::Process,
};

const ONE: &str = "[cluster]\nmembers = 1\n";

/// A run whose events are read as they come. Dropped, it is killed.
pub struct Watched {
    process: Process,
    lines: Box<dyn Iterator<Item = String>>,
    pub seen: Vec<Value>,
}

impl Watched {
    pub fn start(command: &mut Command) -> Watched {
        let mut child = command.arg("--json").stderr(Stdio::null()).spawn().expect("the tool starts");
        let lines =
            Box::new(BufReader::new(child.stdout.take().expect("piped")).lines().map_while(Result::ok));
        Watched { process: Process(child), lines, seen: Vec::new() }
    }

    #[track_caller]
    fn until(&mut self, is_it: impl Fn(&Value) -> bool) {
        for line in self.lines.by_ref() {
            self.seen.push(serde_json::from_str(&line).expect("an event"));
            if self.seen.last().is_some_and(&is_it) {
                return;
            }
        }
        panic!("the run has ended: {:#?}", self.messages());
    }

    /// Returns in the middle of the transfer that begins with this word.
    #[track_caller]
    pub fn amid(&mut self, what: &str) {
        let is_it = |event: &Value| event["what"].as_str().is_some_and(|text| text.starts_with(what));
        self.until(|event| is_it(event) && event["percent"].as_u64().is_some_and(|percent| percent < 90));
    }

    /// Reads the rest, and expects this exit code.
    #[track_caller]
    pub fn ends_with(&mut self, code: i32) -> String {
        self.until(|event| event["type"] == "apply_summary");
        let status = self.process.0.wait().expect("our own child");
        assert_eq!(status.code(), Some(code), "{:#?}", self.messages());
        self.messages().join("\n")
    }

    fn messages(&self) -> Vec<&str> {
        self.seen.iter().filter_map(|event| event["@message"].as_str()).collect()
    }
}

/// A stack with this many megabytes, and `old` in `key`.
pub fn filled(place: &Place, megabytes: usize) {
    place.apply(&[]);
    place.fill(&["-size", "100000", "-keys", &(10 * megabytes).to_string()]);
    place.etcdctl(&["put", "key", "old"]).expect(0);
}

/// The same, saved, and then `new` in `key`.
fn with_snapshot(place: &Place, megabytes: usize) -> String {
    filled(place, megabytes);
    let saved = place.tool("backup", &["--no-drill"]).expect(0);
    place.etcdctl(&["put", "key", "new"]).expect(0);
    saved.stdout.trim().to_owned()
}

fn applying(place: &Place, config: &str, flags: &[&str]) -> Watched {
    Watched::start(place.apply_command().args(["--kubeconfig", config]).args(ALLOWED).args(flags))
}

/// The upload takes longer than the five minutes that etcd allows a request between members.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_long_snapshot_transfers_survive_one_minute_stalls() {
    let place = Place::new("slow", ONE);
    let file = with_snapshot(&place, 30);
    let (size, member) = (fs::metadata(&file).expect("the snapshot").len(), place.pods());
    let (link, config) = Link::to_api_server(&place, 100 << 10);
    let mut run = applying(&place, &config, &["--restore", &file, "--step-timeout", "25s"]);
    run.amid("sending");
    link.stall(65);
    run.until(|event| {
        event["type"] == "step_transfer" && (event["seconds_left"].is_null() || event["percent"] == 100)
    });
    place.etcdctl(&["put", "during", "the stall"]).expect(0);
    run.until(|event| event["percent"] == 100);
    assert!(place.pods().contains(&member[0]), "the member has stopped before the snapshot arrived");
    link.set_rate(1 << 20);
    run.amid("saving");
    link.stall(65);
    run.ends_with(0);
    assert_eq!(has(&place, "key"), "old");
    let [sent, _] = link.passed();
    assert!((size..size * 3 / 2).contains(&sent), "{sent} bytes for a snapshot of {size}");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_interrupted_snapshot_transfer_resumes_and_any_downtime_is_reported() {
    skip_unless_may_break!("a link that breaks");
    let place = Place::new("cut", ONE);
    let file = with_snapshot(&place, 15);
    let (link, config) = Link::to_api_server(&place, 3 << 20);

    let short = place.write_file("short.db", &fs::read(&file).expect("the snapshot")[..1 << 20]);
    says(
        &place.tool("apply", &["--auto-approve", "--restore", &short.to_string_lossy()]).expect(1),
        &["is truncated"],
    );

    link.break_snapshots(true);
    let flags =
        [&["--kubeconfig", &config, "--auto-approve", "--skip-snapshot", "--restore", &file], &ALLOWED[..]]
            .concat();
    let stopped = place.tool("apply", &flags).expect(5);
    says(&stopped, &["could not be sent"]);
    assert!(!stopped.stderr.contains("is down") && has(&place, "key") == "new", "{}", stopped.stderr);
    let down = place.tool("apply", &[&flags[..], &["--stop-first"]].concat()).expect(5);
    says(&down, &["is down"]);
    assert!(down.stderr.trim_end().ends_with(" --abandon"), "{}", down.stderr);
    link.break_snapshots(false);
    place.apply(&["--abandon"]);
    assert_eq!((has(&place, "key").as_str(), place.pods().len()), ("new", 1));

    applying(&place, &config, &["--restore", &file]).amid("sending");
    // Room for the pod that is left, but not for two.
    place.kubectl(&["create", "quota", "pods", "--hard=pods=2"]).expect(0);
    wait_until("the quota counts", 30, || !place.get("quota", "pods")["status"]["used"].is_null());
    applying(&place, &config, &["--restore", &file]).amid("saving");
    assert_eq!(has(&place, "key"), "new");
    let resumed = applying(&place, &config, &[]).ends_with(0);
    assert!(!resumed.contains("sending"), "{resumed}");
    assert_eq!(has(&place, "key"), "old");
    let dir = fs::read_dir(std::path::Path::new(&file).parent().expect("a folder")).expect("the folder");
    assert!(!dir.flatten().any(|entry| entry.file_name().to_string_lossy().ends_with(".partial")));
}

/// A volume that only one pod can use, for the first member.
struct Exclusive(String, tempfile::TempDir);

impl Exclusive {
    fn of(place: &Place) -> Exclusive {
        let volume = Exclusive(place.namespace.clone(), tempfile::tempdir().expect("a folder"));
        fs::set_permissions(volume.1.path(), fs::Permissions::from_mode(0o777)).expect("our own folder");
        let node = json!({ "key": "kubernetes.io/hostname", "operator": "In", "values": ["node-2"] });
        let spec = json!({
            "capacity": { "storage": "10Gi" },
            "accessModes": ["ReadWriteOncePod"],
            "storageClassName": "local",
            "local": { "path": volume.1.path() },
            "nodeAffinity": { "required": { "nodeSelectorTerms": [{ "matchExpressions": [node] }] } },
        });
        let metadata = json!({ "name": volume.0 });
        let object =
            json!({ "apiVersion": "v1", "kind": "PersistentVolume", "metadata": metadata, "spec": spec });
        place.kubectl_with(&object, &["apply"]);
        volume
    }
}

impl Drop for Exclusive {
    fn drop(&mut self) {
        kubectl(&["delete", "pv", &self.0, "--wait=false"]);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_with_read_write_once_pod_transfers_the_snapshot_before_stopping_the_member() {
    skip_unless_may_break!("a volume for one pod");
    let place = Place::new("lone", &format!("{ONE}[storage]\naccess_mode = \"ReadWriteOncePod\"\n"));
    let _volume = Exclusive::of(&place);
    let file = with_snapshot(&place, 15);
    let (link, config) = Link::to_api_server(&place, 2 << 20);

    let mut run = applying(&place, &config, &["--restore", &file]);
    run.amid("saving");
    place.kubectl(&["delete", "pod", "lone-incoming"]).expect(0);
    link.set_rate(0);
    let stopped = run.ends_with(5);
    assert!(stopped.contains("deleted or evicted") && has(&place, "key") == "new", "{stopped}");

    let resumed = applying(&place, &config, &[]).ends_with(0);
    let (sent, stop) = (resumed.rfind("sending the snapshot"), resumed.find(": stop lone-0"));
    assert!(sent.is_some() && sent < stop, "{resumed}");
    assert_eq!(has(&place, "key"), "old");
    wait_until("only the member is left", 60, || place.pods().len() == 1);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn restore_is_blocked_if_namespace_limits_allow_too_little_ephemeral_storage() {
    skip_unless_may_break!("limits on disk");
    let place = Place::new("disk", ONE);
    let file = with_snapshot(&place, 15);
    let limit = |kind: &str| {
        let spec = json!({ "limits": [{ "type": "Container", kind: { "ephemeral-storage": "10Mi" } }] });
        let range =
            json!({ "apiVersion": "v1", "kind": "LimitRange", "metadata": { "name": "disk" }, "spec": spec });
        place.kubectl_with(&range, &["apply"]);
    };
    limit("default");
    let (_link, config) = Link::to_api_server(&place, 2 << 20);
    let mut drill = place.command("drill", &[&file, "--kubeconfig", &config]);
    let mut drill = drill.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the tool starts");
    let mut said = BufReader::new(drill.stderr.take().expect("piped")).lines().map_while(Result::ok);
    assert!(said.any(|line| line.contains("sending the snapshot")));
    let name =
        place.pods().into_iter().map(|pod| pod.0).find(|name| name.contains("-drill-")).expect("a drill");
    let asked =
        place.get("pod", &name)["spec"]["containers"][0]["resources"]["limits"]["ephemeral-storage"].clone();
    let eviction = place.file.with_file_name("eviction.json");
    let body = json!({ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": name } });
    fs::write(&eviction, body.to_string()).expect("a writable folder");
    let path = format!("/api/v1/namespaces/{}/pods/{name}/eviction", place.namespace);
    kubectl(&["create", "--raw", &path, "-f", &eviction.to_string_lossy()]).expect(0);
    let said: String = said.collect();
    assert_eq!(drill.wait().expect("our own child").code(), Some(1));
    let asked: u64 =
        asked.as_str().and_then(|amount| amount.strip_suffix("Mi")?.parse().ok()).expect("mebibytes");
    assert!(asked << 20 > (144 << 20) + 2 * fs::metadata(&file).expect("the snapshot").len(), "{asked}");
    assert!(said.contains("evicted") && !said.contains("cannot be restored"), "{said}");

    limit("max");
    says(
        &place.tool("plan", &["--restore", &file]).expect(3),
        &["maximum ephemeral-storage", "--stop-first"],
    );
    says(&place.tool("drill", &[&file]).expect(1), &["twice the snapshot's size"]);
    place.kubectl(&["delete", "limitrange", "disk"]).expect(0);
    place.kubectl(&["create", "quota", "disk", "--hard=requests.ephemeral-storage=50Mi"]).expect(0);
    wait_until("the quota counts", 30, || !place.get("quota", "disk")["status"]["used"].is_null());
    says(&place.tool("plan", &["--restore", &file]).expect(3), &["exceeded quota: disk"]);
}
