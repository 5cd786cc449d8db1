//! Tests the etcd users that the stack file does not list: deleted ones, and those that someone added by hand.

use crate::harness::{
    changing::members,
    kubernetes::{Ended, Place, says},
    snapshots::saved,
};

/// A stack file whose only etcd user has this name. The certificate is always for `reader`.
fn file(user: &str) -> String {
    let auth = r#"
[[tls.users]]
name = "reader"
secret = "reader"
[auth]
enabled = true
roles = [{ name = "USER", permissions = [{ access = "readwrite", prefix = "orders/" }] }]
users = [{ name = "USER", roles = ["USER"] }]
"#;
    members(1) + &auth.replace("USER", user)
}

fn as_root(place: &Place, arguments: &[&str]) -> Ended {
    place.tool("connect", &[&["--", "etcdctl"], arguments].concat()).expect(0)
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_does_not_revive_a_deleted_user_and_names_one_made_by_hand() {
    let place = Place::applied("revived", &file("reader"));
    as_root(&place, &["user", "add", "audit", "--no-password"]);
    let snapshot = saved(&place);
    as_root(&place, &["user", "delete", "audit"]);
    place.write(&file("successor"));
    place.apply(&["--allow-downtime"]);

    let restored = place.apply(&["--restore", &snapshot, "--allow-downtime", "--allow-rollback"]);
    println!("{}{}", restored.stdout, restored.stderr);
    says(&restored, &["the user `audit` (no role) came with the restored data"]);
    says(&place.as_reader(None, &["put", "orders/x", "1"]).expect(1), &["permission denied"]);
    assert_eq!(as_root(&place, &["user", "list"]).stdout, "audit\nroot\nsuccessor\n");
    assert_eq!(as_root(&place, &["role", "list"]).stdout, "root\nsuccessor\n");
    says(&place.tool("plan", &["--drift"]).expect(0), &["No drift"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_user_added_by_hand_is_drift_until_an_apply_has_named_it() {
    let place = Place::applied("appeared", &file("reader"));
    as_root(&place, &["user", "add", "extra", "--no-password"]);
    as_root(&place, &["user", "grant-role", "extra", "root"]);
    let drift = place.tool("plan", &["--drift"]).expect(2);
    println!("{}{}", drift.stdout, place.tool("plan", &["--drift", "--json"]).stdout);
    says(&drift, &["+ user extra: added by another tool or user, with role root"]);

    let applied = place.apply(&[]);
    println!("{}{}", applied.stdout, applied.stderr);
    says(&applied, &["the user `extra` (role `root`) appeared since the last apply"]);
    says(&place.tool("plan", &["--drift"]).expect(0), &["No drift"]);

    // This is what an earlier release leaves when it writes the journal.
    let without_record = r#"[{"op":"remove","path":"/data/accounts.v1"}]"#;
    let journal = format!("{}-journal", place.name);
    place.kubectl(&["patch", "configmap", &journal, "--type=json", "-p", without_record]).expect(0);
    says(&place.tool("plan", &["--drift"]).expect(0), &["No drift"]);
}
