//! Tests that a client which loses read access also loses the watches that it has open.

use std::{fs, path::PathBuf, process::Command};

use crate::{
    harness::{
        changing::members,
        killing::killed_in,
        kubernetes::{Place, says, wait_until},
    },
    process::Process,
};

/// A stack file in which the user `reader` has this role, and the user `login` has a password.
fn file(count: usize, role: &str) -> String {
    let auth = r#"
[[tls.users]]
name = "reader"
secret = "reader"
[auth]
enabled = true
roles = [
  { name = "orders", permissions = [{ access = "read", prefix = "orders/" }] },
  { name = "all", permissions = [{ access = "read", prefix = "" }] },
  { name = "nothing" },
]
users = [{ name = "reader", roles = ["ROLE"] }, { name = "login", roles = ["orders"], password_secret = "login" }]
"#;
    members(count) + &auth.replace("ROLE", role)
}

fn applied(name: &str, count: usize) -> Place {
    let place = Place::with_namespace(name, &file(count, "orders"));
    place.kubectl(&["create", "secret", "generic", "login", "--from-literal=password=first"]).expect(0);
    place.apply(&[]);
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
            "volumes": [{ "name": "tls", "secret": { "secretName": "reader" } }],
        },
    });
    place.kubectl_with(&pod, &["create"]);
    place.kubectl(&["wait", "pod/client", "--for=condition=Ready", "--timeout=60s"]).expect(0);
    place
}

/// A watch on `orders/` in the client's pod. etcdctl reconnects by itself, and exits once etcd refuses the watch.
struct Watch {
    process: Process,
    log: PathBuf,
}

impl Watch {
    fn open(place: &Place, flags: &[&str]) -> Watch {
        let log = place.write_file("watch.log", "");
        let mut command = Command::new("kubectl");
        command.args(["-n", &place.namespace, "exec", "client", "--", "/usr/local/bin/etcdctl"]);
        command.arg(format!("--endpoints=https://{}.{}.svc:2379", place.name, place.namespace));
        command.args(["--cacert=/tls/ca.crt", "--cert=/tls/tls.crt", "--key=/tls/tls.key"]).args(flags);
        command.args(["watch", "--prefix", "orders/", "--rev=1"]);
        let child = command.stdout(fs::File::create(&log).expect("a writable folder")).spawn();
        let watch = Watch { process: Process(child.expect("kubectl")), log };
        watch.receives(place, "opened");
        watch
    }

    fn has_seen(&self, value: &str) -> bool {
        fs::read_to_string(&self.log).expect("the log").contains(value)
    }

    fn receives(&self, place: &Place, value: &str) {
        put(place, value);
        wait_until("the watch receives the value", 60, || self.has_seen(value));
    }

    fn has_ended(mut self, place: &Place) {
        put(place, "confidential");
        wait_until("the watch ends", 120, || self.process.0.try_wait().expect("our own child").is_some());
        assert!(!self.has_seen("confidential"));
    }
}

fn put(place: &Place, value: &str) {
    place.tool("connect", &["--", "etcdctl", "put", "orders/x", value]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_watch_ends_when_its_user_loses_a_role_although_the_run_is_killed() {
    let place = applied("watching", 3);
    let watch = Watch::open(&place, &[]);

    let pods = place.pods();
    place.write(&file(3, "all"));
    place.apply(&[]);
    assert_eq!(place.pods(), pods);
    watch.receives(&place, "with a wider role");

    place.write(&file(3, "nothing"));
    let plan = place.tool("plan", &[]).expect(0);
    println!("{}", plan.stdout);
    says(&plan, &["the members restart to close the watches of `reader`"]);
    killed_in(&place, &[], "restart");
    says(&place.as_reader(None, &["get", "orders/x"]).expect(1), &["permission denied"]);
    println!("{}", place.apply_amid_changes(&[]).stdout);
    watch.has_ended(&place);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_watch_outlives_its_password_until_the_member_restarts() {
    let place = applied("rotated", 1);
    let watch = Watch::open(&place, &["--user=login:first"]);
    place
        .tool("connect", &["--", "sh", "-c", "echo by-hand | etcdctl user passwd login --interactive=false"])
        .expect(0);
    watch.receives(&place, "with another password");

    place.kubectl(&["patch", "secret", "login", "-p", r#"{"stringData":{"password":"second"}}"#]).expect(0);
    says(&place.tool("apply", &["--auto-approve"]).expect(3), &["--allow-downtime"]);
    place.apply(&["--allow-downtime"]);
    watch.has_ended(&place);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_access_is_revoked_while_a_terminating_pvc_postpones_the_restart() {
    let place = applied("postponed", 3);
    let watch = Watch::open(&place, &[]);
    let member = format!("{}-1", place.name);
    let pvc = format!("data-{member}");
    place.kubectl(&["delete", "pvc", &pvc, "--wait=false"]).expect(0);

    let pods = place.pods();
    place.write(&file(3, "nothing"));
    let stopped = place.tool("apply", &["--auto-approve"]);
    println!("exit {}\n{}{}", stopped.code, stopped.stdout, stopped.stderr);
    says(&stopped, &["watches that are already open keep their old access", "the next plan is blocked"]);
    assert_ne!(stopped.code, 0);
    assert_eq!(place.pods(), pods);
    says(&place.as_reader(None, &["get", "orders/x"]).expect(1), &["permission denied"]);

    place.apply(&["--replace", &member, "--allow-data-loss", &pvc]);
    watch.has_ended(&place);
}
