//! Tests etcd users and roles from a client's point of view.

use std::path::PathBuf;

use crate::harness::{
    changing::members,
    kubernetes::{Ended, Place, says},
};

const READER: &str = r#"
[[tls.users]]
name = "reader"
secret = "reader"
"#;

const AUTH: &str = r#"
[auth]
enabled = true
[[auth.roles]]
name = "orders"
permissions = [{ access = "read", prefix = "orders/" }]
[[auth.users]]
name = "reader"
roles = ["orders"]
"#;

const LEGACY: &str = r#"
[[auth.users]]
name = "legacy"
roles = ["orders"]
password_secret = "legacy"
"#;

impl Place {
    /// A file of the reader's Secret.
    pub fn file_of_reader(&self, key: &str) -> PathBuf {
        let template = format!("go-template={{{{index .data \"{key}\" | base64decode}}}}");
        let value = self.kubectl(&["get", "secret", "reader", "-o", &template]).expect(0).stdout;
        self.write_file(key, value)
    }

    /// etcdctl with the reader's certificate, and with a name and password if there are any.
    pub fn as_reader(&self, user: Option<&str>, arguments: &[&str]) -> Ended {
        let [certificate, key] = ["tls.crt", "tls.key"].map(|key| self.file_of_reader(key));
        let certificate = format!("ETCDCTL_CERT={}", certificate.display());
        let key = format!("ETCDCTL_KEY={}", key.display());
        let user = user.map(|user| format!("ETCDCTL_USER={user}"));
        let mut command = vec!["--", "env", &certificate, &key];
        command.extend(user.as_deref());
        command.push("etcdctl");
        self.tool("connect", &[&command, arguments].concat())
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_user_can_read_only_its_prefix_while_auth_is_enabled() {
    let file = |rest: &[&str]| [&[members(1).as_str(), READER], rest].concat().concat();
    let place = Place::applied("access", &file(&[]));
    for key in ["orders/1", "payments/1"] {
        place.as_reader(None, &["put", key, "old"]).expect(0);
    }

    place.kubectl(&["create", "secret", "generic", "legacy", "--from-literal=password=first"]).expect(0);
    place.write(&file(&[AUTH, LEGACY]));
    place.is_blocked_by("plan::needs_downtime", &[]);
    place.apply(&["--allow-downtime"]);
    place.is_settled(1);
    let read = place.as_reader(None, &["get", "--prefix", "orders/", "--print-value-only"]).expect(0);
    assert_eq!(read.stdout.trim(), "old");
    for refused in [["put", "orders/1", "new"].as_slice(), &["get", "payments/1"], &["role", "list"]] {
        says(&place.as_reader(None, refused).expect(1), &["permission denied"]);
    }

    let get = |password: &str| place.as_reader(Some(&format!("legacy:{password}")), &["get", "orders/1"]);
    get("first").expect(0);
    let second = r#"{"stringData":{"password":"second"}}"#;
    place.kubectl(&["patch", "secret", "legacy", "-p", second]).expect(0);
    place.is_blocked_by("plan::needs_downtime", &[]);
    place.apply(&["--allow-downtime"]);
    get("second").expect(0);
    says(&get("first").expect(2), &["authentication failed"]);

    place.write(&file(&[AUTH]));
    place.apply(&["--allow-downtime"]);
    place.is_settled(1);
    says(&get("second").expect(2), &["authentication failed"]);

    let snapshot = place.tool("backup", &["--no-drill"]).expect(0).stdout;
    assert!(etcdctl_stack::backup::snapshot::contents(snapshot.trim().as_ref()).has_auth);

    place.write(&file(&[]));
    says(&place.tool("apply", &["--auto-approve"]).expect(3), &["--allow-delete Safeguard/auth"]);
    says(&place.as_reader(None, &["get", "payments/1"]).expect(1), &["permission denied"]);
    place.apply(&["--allow-delete", "Safeguard/auth"]);
    place.is_settled(1);
    place.as_reader(None, &["put", "payments/1", "new"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_auth_is_enabled_after_mutual_tls_and_new_members_can_still_join() {
    let file = |rest: &str| [members(1).as_str(), READER, rest].concat();
    let place = Place::applied("asking", &file("[tls.client]\nmode = \"server\"\n"));
    place.write(&file(AUTH));
    // Enabling auth needs a second plan.
    place.tool("apply", &["--auto-approve", "--allow-downtime"]).expect(5);
    place.apply(&["--allow-downtime"]);
    place.is_settled(1);
    says(&place.as_reader(None, &["role", "list"]).expect(1), &["permission denied"]);

    // A follower passes a promotion on to the leader, but not who asked for it.
    let grow = |count: usize| {
        place.write(&[members(count).as_str(), READER, AUTH].concat());
        place.apply(&["--step-timeout", "60s"]);
    };
    grow(2);
    let id = place.status()["members"][1]["id"].as_str().expect("an ID").to_owned();
    place.tool("connect", &["--", "etcdctl", "move-leader", &id]).expect(0);
    grow(3);
    place.is_settled(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_password_set_while_auth_was_disabled_does_not_work_afterwards() {
    let place = Place::applied("tampered", &[members(1).as_str(), READER, AUTH].concat());
    place.tool("connect", &["--", "etcdctl", "auth", "disable"]).expect(0);
    place.as_reader(None, &["user", "delete", "root"]).expect(0);
    for user in ["root", "extra"] {
        place.as_reader(None, &["user", "add", &format!("{user}:planted")]).expect(0);
        place.as_reader(None, &["user", "grant-role", user, "root"]).expect(0);
    }

    let refused = place.tool("apply", &["--auto-approve", "--allow-downtime"]).expect(3);
    println!("{}{}", refused.stdout, refused.stderr);
    says(&refused, &["`extra`", "--allow-delete Safeguard/auth-users"]);
    place.apply(&["--allow-downtime", "--allow-delete", "User/extra"]);
    place.is_settled(1);
    for user in ["root:planted", "extra:planted"] {
        says(&place.as_reader(Some(user), &["get", "orders/1"]), &["authentication failed"]);
    }
}
