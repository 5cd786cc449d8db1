//! Helpers for tests that change a running stack. They apply a stack file, then check that the cluster
//! matches it and that only the expected pods changed.

use std::fs;

use etcdctl_stack::{desired::desired, stack::parse_and_check, value::field::OURS};
use serde_json::{Value, json};

use crate::harness::kubernetes::{Ended, Place, fault, kubectl, run, says, try_fault, wait_until};

/// Words of a member that lost its volume and stays out.
pub const STAYS_OUT: &str = "couldn't find local name";

/// A stack file of so many members, which fit on three small nodes beside those of other tests.
pub fn members(count: usize) -> String {
    format!(
        "[cluster]\nmembers = {count}\n[resources]\nrequests.cpu = \"50m\"\n[placement]\nnodes = \"preferred\"\n"
    )
}

/// The same, for a test that needs the leader to stay: on a busy machine, a member can be silent
/// for the second after which the others usually elect another. It ends in `[etcd]`.
pub fn steady(count: usize) -> String {
    format!("{}[etcd]\nelection_timeout = \"5s\"\n", members(count))
}

/// A stack of so many members that serves.
pub fn bootstrapped(name: &str, count: usize) -> Place {
    Place::applied(name, &members(count))
}

/// The same in the shared directory. See [`Place::in_shared_directory`].
pub fn bootstrapped_in_shared_directory(name: &str, count: usize) -> Place {
    let place = Place::new(name, &members(count)).in_shared_directory();
    place.apply(&[]);
    place
}

/// A pod: name, uid, restarts.
type Pod = (String, String, i64);

impl Place {
    /// A stack that has been applied, and whose file has these further lines.
    #[track_caller]
    pub fn applied(name: &str, rest: &str) -> Self {
        let place = Place::new(name, rest);
        place.apply(&[]);
        place
    }

    /// Makes a new stack use the directory `data`, as if an earlier release had begun its bootstrap. An empty volume
    /// then counts as lost. In a named directory it could be someone else's, because this cluster's volumes are static.
    #[track_caller]
    pub fn in_shared_directory(self) -> Self {
        if kubectl(&["get", "namespace", &self.namespace]).code != 0 {
            self.create_namespace();
        }
        let text = fs::read_to_string(&self.file).expect("the stack file");
        let bootstrap = desired(&parse_and_check("stack.toml", &text).expect("a good file").stack).bootstrap;
        self.kubectl_with(&bootstrap.body, &["apply", "--server-side", "--field-manager", OURS]);
        self
    }

    /// The directory that a new cluster of this stack is bootstrapped in.
    pub fn named_directory(&self) -> String {
        format!("data.{}.{}", self.namespace, self.name)
    }

    /// The directory that the members use.
    pub fn data_directory(&self) -> String {
        let bootstrap = self.get("configmap", &format!("{}-bootstrap", self.name));
        bootstrap["data"]["data-folder"].as_str().expect("a directory").to_owned()
    }

    /// Applies to the end, with these further flags.
    #[track_caller]
    pub fn apply(&self, flags: &[&str]) -> Ended {
        self.tool("apply", &[&["--auto-approve", "--lock-timeout", "60s"], flags].concat()).expect(0)
    }

    /// Applies, although a member may come or go between the plan and the lock.
    pub fn apply_amid_changes(&self, flags: &[&str]) -> Ended {
        run(self.apply_command().args(flags))
    }

    /// The cluster is as the file says: nothing left to change, these voters
    /// and no other member, healthy, sealed.
    #[track_caller]
    pub fn is_settled(&self, members: usize) {
        let plan = self.tool("plan", &["--detailed-exitcode"]).expect(0);
        assert!(plan.stdout.contains("No changes"), "{}", plan.stdout);
        let mut status = Value::Null;
        // A process that was killed waits out its back-off.
        wait_until("every voter is healthy", 120, || {
            status = self.status();
            status["healthy"] == json!(true) && (0..members).all(|one| self.is_ready(&self.member(one)))
        });
        let wanted: Vec<_> = (0..members).map(|ordinal| json!([self.member(ordinal), "voter"])).collect();
        let listed = status["members"].as_array().into_iter().flatten();
        let listed: Vec<_> = listed.map(|member| json!([member["name"], member["role"]])).collect();
        assert_eq!(listed, wanted);
        let list = self.etcdctl(&["member", "list"]).expect(0).stdout;
        assert_eq!(list.lines().count(), members, "{list}");
        assert_eq!(self.get("statefulset", &self.name)["spec"]["replicas"], json!(members));
        assert!(self.bootstrap().contains("sealed.invalid"), "the window is open: {}", self.bootstrap());
    }

    /// `status` as JSON.
    #[track_caller]
    pub fn status(&self) -> Value {
        self.tool("status", &["--json"]).expect(0).json()
    }

    /// Whether `status` calls the cluster healthy, or null if it cannot tell yet. For tests that wait.
    pub fn health(&self) -> Value {
        let status = self.tool("status", &["--json"]);
        if status.code == 1 { Value::Null } else { status.expect(0).json()["healthy"].take() }
    }

    /// The name of a member, which is its pod's.
    pub fn member(&self, ordinal: usize) -> String {
        format!("{}-{ordinal}", self.name)
    }

    /// The PVC of a member.
    pub fn pvc(&self, member: &str) -> String {
        format!("data-{member}")
    }

    /// Who leads, once somebody does: an election may be under way.
    #[track_caller]
    pub fn leader(&self) -> String {
        let mut leader = None;
        wait_until("somebody leads", 60, || {
            let status = self.status();
            let mut members = status["members"].as_array().into_iter().flatten();
            let leads = members.find(|member| member["leader"] == true);
            leader = leads.and_then(|member| member["name"].as_str()).map(str::to_owned);
            leader.is_some()
        });
        leader.expect("somebody leads")
    }

    /// The highest ordinal that follows.
    #[track_caller]
    pub fn follower(&self) -> String {
        let leader = self.leader();
        let pods = self.pods();
        pods.iter().rev().find(|pod| pod.0 != leader).expect("more than one member").0.clone()
    }

    /// The list with which a member starts.
    pub fn bootstrap(&self) -> String {
        let (name, path) = (format!("{}-bootstrap", self.name), "jsonpath={.data.initial-cluster}");
        self.kubectl(&["get", "configmap", &name, "-o", path]).stdout
    }

    /// The uid of an object; empty when there is none.
    pub fn uid(&self, kind: &str, name: &str) -> String {
        self.kubectl(&["get", kind, name, "-o", "jsonpath={.metadata.uid}"]).stdout
    }

    /// Runs `kubectl delete pod` with these arguments, and waits until each pod is gone or has been recreated.
    ///
    /// kubectl 1.34 can wait forever for a StatefulSet's pod. If the pod is recreated just before kubectl starts to
    /// watch it, kubectl waits for the new pod to be deleted.
    #[track_caller]
    pub fn delete_pods(&self, arguments: &[&str]) {
        let deleted =
            self.kubectl(&[&["delete", "pod", "--wait=false", "-o", "name"], arguments].concat()).expect(0);
        for pod in deleted.stdout.lines() {
            let deletion_time =
                ["get", pod, "--ignore-not-found", "-o", "jsonpath={.metadata.deletionTimestamp}"];
            wait_until(&format!("{pod} has terminated"), 180, || {
                self.kubectl(&deletion_time).expect(0).stdout.is_empty()
            });
        }
    }

    /// Empties the volume of a member and ends its process; waits until it says
    /// that it stays out.
    #[track_caller]
    pub fn wipe(&self, member: &str) {
        self.empty(member);
        self.stays_out(member);
    }

    /// Empties the volume of a member and ends its process, so that it notices;
    /// some notice before, and die by themselves.
    #[track_caller]
    pub fn empty(&self, member: &str) {
        fault(&["wipe", &self.namespace, &self.pvc(member)]);
        let killed = try_fault(&["kill", &self.namespace, member, "KILL"]);
        assert!(killed.code == 0 || killed.stderr.contains("no running process"), "{killed:?}");
    }

    /// The plan says what helps a member that lost its data.
    #[track_caller]
    pub fn proposes_to_replace(&self, member: &str) {
        let plan = self.tool("plan", &[]);
        assert!([0, 3].contains(&plan.code), "{plan:?}");
        says(&plan, &[&format!("--replace {member}")]);
    }

    /// Waits until a member without its data says so.
    #[track_caller]
    pub fn stays_out(&self, member: &str) {
        wait_until("the wiped member says why it stays out", 120, || {
            self.kubectl(&["get", "pod", member, "-o", "json"]).stdout.contains(STAYS_OUT)
        });
    }
}

/// Pods that are there before and after are the same, never restarted, but for
/// these.
#[track_caller]
pub fn only_these_changed(before: &[Pod], after: &[Pod], changed: &[&str]) {
    for pod in before.iter().filter(|pod| !changed.contains(&pod.0.as_str())) {
        if let Some(now) = after.iter().find(|one| one.0 == pod.0) {
            assert_eq!(now, pod, "the pod was touched");
        }
    }
    for name in changed {
        let uid = |pods: &[Pod]| pods.iter().find(|pod| pod.0 == *name).map(|pod| pod.1.clone());
        assert_ne!(uid(before), uid(after), "{name} was not made anew");
    }
}

/// Names of pods.
pub fn names(pods: &[Pod]) -> Vec<&str> {
    pods.iter().map(|pod| pod.0.as_str()).collect()
}
