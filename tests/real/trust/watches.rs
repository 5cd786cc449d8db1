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
    place.start_client_with("reader");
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
