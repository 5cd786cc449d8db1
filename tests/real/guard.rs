//! Tests a guard that runs in its own pod, with the Role that `apply` creates for it, while clients write.
//! The guard makes all repairs unless a test runs `apply` explicitly.

use std::fs;

use serde_json::Value;

use crate::harness::{
    changing::members,
    kubernetes::{Ended, Place, run, wait_until},
    s3::{Server, place_with_keys},
};

mod access;
mod alarms;
pub mod drains;
mod meanwhile;
mod people;
pub mod prometheus;
mod random;
mod repairs;

const MEMORY: &str = "[storage]\nkind = \"memory\"\n";

/// A stack file of three members with these further sections, and these lines under `[guard]`.
fn file(sections: &str, guard: &str) -> String {
    let usual = members(3);
    let usual = if guard.contains("sizes") { usual.replace("members = 3\n", "") } else { usual };
    format!("{usual}{sections}[guard]\nimage = \"etcdctl-stack\"\n{guard}\n")
}

/// The section that lets a guard save snapshots.
fn bucket(server: &Server) -> String {
    format!(
        "[backup]\nbucket = \"s3://backups\"\nendpoint = \"http://{}\"\nsecret = \"bucket\"\n",
        server.address
    )
}

/// A stack whose guard runs. It has the name that `deploy/guard.yaml` uses.
fn guarded(sections: &str, guard: &str) -> Place {
    with_running_guard(place_with_keys("orders", &file(sections, guard)))
}

/// The same in the shared directory, where `lost-volume` repairs every empty volume.
fn guarded_in_shared_directory(sections: &str, guard: &str) -> Place {
    with_running_guard(place_with_keys("orders", &file(sections, guard)).in_shared_directory())
}

/// A stack of one member whose guard runs, for the repairs that need no quorum.
fn guarded_single_member(sections: &str, guard: &str) -> Place {
    with_running_guard(place_with_keys(
        "orders",
        &file(sections, guard).replace("members = 3", "members = 1"),
    ))
}

fn with_running_guard(place: Place) -> Place {
    run(place.apply_command().envs(crate::harness::s3::KEYS)).expect(0);
    place.guard_runs();
    place
}

impl Place {
    #[track_caller]
    fn guard_runs(&self) {
        self.kubectl(&["rollout", "status", "deployment/orders-guard", "--timeout=120s"]).expect(0);
    }

    fn guard_pod(&self) -> Value {
        let of_guard = "app.kubernetes.io/name=etcdctl-stack-guard";
        let all = self.kubectl(&["get", "pods", "-l", of_guard, "-o", "json"]).expect(0).json();
        let mut pods = all["items"].as_array().into_iter().flatten();
        pods.find(|pod| pod["metadata"]["deletionTimestamp"].is_null()).cloned().unwrap_or_default()
    }

    /// Makes the guard look at what nothing tells it about.
    fn restart_guard(&self) {
        self.kubectl(&["delete", "pods", "-l", "app.kubernetes.io/name=etcdctl-stack-guard"]).expect(0);
    }

    /// `etcdctl-stack guard COMMAND FILE`.
    fn guard(&self, command: &str, rest: &[&str]) -> Ended {
        run(std::process::Command::new(&self.program).args(["guard", command]).arg(&self.file).args(rest))
    }

    fn metrics(&self) -> String {
        let pod = self.guard_pod();
        let pod = pod["metadata"]["name"].as_str().unwrap_or_default();
        let path = format!("/api/v1/namespaces/{}/pods/{pod}:2382/proxy/metrics", self.namespace);
        self.kubectl(&["get", "--raw", &path]).stdout
    }

    /// The value of a metric of the guard whose line has these words.
    fn metric(&self, name: &str, words: &str) -> Option<f64> {
        let (text, start) = (self.metrics(), format!("etcdctl_stack_{name}{{"));
        text.lines()
            .find(|line| line.starts_with(&start) && line.contains(words))?
            .rsplit(' ')
            .next()?
            .parse()
            .ok()
    }

    /// The Events of the guard, each as `reason: message`.
    fn guard_events(&self) -> Vec<String> {
        let about = "--field-selector=involvedObject.kind=StatefulSet";
        let all = self.kubectl(&["get", "events", about, "-o", "json"]).expect(0).json();
        let line = |one: &Value| Some(format!("{}: {}", one["reason"].as_str()?, one["message"].as_str()?));
        all["items"].as_array().into_iter().flatten().filter_map(line).collect()
    }

    /// Waits, and shows what the guard has said if that is in vain.
    #[track_caller]
    fn until(&self, what: &str, seconds: u64, holds: impl FnMut() -> bool) {
        let _log = Log(self);
        wait_until(what, seconds, holds);
    }

    /// Waits for an Event.
    #[track_caller]
    fn tells(&self, reason: &str, words: &str) {
        let is_it = |line: &String| line.starts_with(reason) && line.contains(words);
        self.until(&format!("{reason} says `{words}`"), 150, || self.guard_events().iter().any(is_it));
    }

    fn journal(&self) -> Value {
        let text = self.get("configmap", "orders-journal")["data"]["journal"].take();
        serde_json::from_str(text.as_str().expect("a journal")).expect("JSON")
    }

    /// The proofs of the finished runs of a repair, the oldest first.
    fn proofs(&self, repair: &str) -> Vec<String> {
        let journal = self.journal();
        let all = journal["history"].as_array().into_iter().flatten().chain([&journal["run"]]);
        let proof = |run: &Value| {
            let repairs = run.get("repairs").unwrap_or(&run["intended"]["repairs"]);
            repairs[repair].as_str().filter(|_| !run["finished_at"].is_null()).map(str::to_owned)
        };
        all.filter_map(proof).collect()
    }

    /// Calls `harm`, then waits until the guard has made `repair` and `members` members are Ready.
    #[track_caller]
    fn expect_repair(&self, repair: &str, members: usize, harm: impl FnOnce()) {
        let before = self.journal()["run"]["started_at"].clone();
        harm();
        self.until(&format!("the guard has made the repair {repair}"), 300, || {
            let journal = self.journal();
            let (run, recorded) = (&journal["run"], journal["members"].as_object().map(|all| all.len()));
            let is_done = run["started_at"] != before && !run["finished_at"].is_null();
            let is_it =
                is_done && run["intended"]["repairs"][repair].is_string() && recorded == Some(members);
            is_it && (0..members).all(|ordinal| self.is_ready(&self.member(ordinal)))
        });
    }

    /// The requests of the guard in the audit log, each as `verb resource` and its status.
    fn requests_of_guard(&self) -> Vec<(String, i64)> {
        let log = std::env::var("CLUSTER_AUDIT_LOG").expect("tests/cluster/enter sets it");
        let user = format!("system:serviceaccount:{}:orders-guard", self.namespace);
        let text = fs::read_to_string(log).expect("the audit log");
        let events = text
            .lines()
            .filter(|line| line.contains(&user))
            .filter_map(|line| serde_json::from_str(line).ok());
        let request = |event: Value| {
            let what = format!("{} {}", event["verb"].as_str()?, event["objectRef"]["resource"].as_str()?);
            (event["user"]["username"] == user)
                .then(|| (what, event["responseStatus"]["code"].as_i64().unwrap_or(0)))
        };
        events.filter_map(request).collect()
    }

    /// The kinds of writes that the guard has tried. Asking what it may do is a `create` that stores nothing.
    fn writes_of_guard(&self) -> Vec<String> {
        let reads =
            ["get ", "list ", "watch ", "create selfsubjectaccessreviews", "create selfsubjectreviews"];
        let is_read = |what: &String| reads.iter().any(|start| what.starts_with(start));
        let all = self.requests_of_guard().into_iter().map(|(what, _)| what).filter(|what| !is_read(what));
        all.collect::<std::collections::BTreeSet<_>>().into_iter().collect()
    }

    /// The stack is as its file says, and the guard was never refused a write.
    #[track_caller]
    fn ends_well(&self, members: usize) {
        let _log = Log(self);
        self.is_settled(members);
        let is_read = |what: &str| what.starts_with("get ") || what.starts_with("list ");
        let mut refused = self.requests_of_guard();
        refused.retain(|(what, status)| *status == 403 && !is_read(what));
        assert_eq!(refused, []);
    }
}

/// Prints the guard's log if the test fails while this exists.
struct Log<'a>(&'a Place);

impl Drop for Log<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let logs = self.0.kubectl(&["logs", "deployment/orders-guard", "--tail=60"]);
            println!(
                "{}{}{}",
                logs.stdout,
                logs.stderr,
                self.0.kubectl(&["get", "pods", "-o", "wide"]).stdout
            );
        }
    }
}
