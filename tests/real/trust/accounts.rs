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
fn soak_restore_revives_no_deleted_user_and_users_added_by_hand_are_named() {
    let place = Place::applied("revived", &file("reader"));
    restore_revives_no_deleted_user(&place);
    user_added_by_hand_is_drift_until_an_apply_has_named_it(&place);
}

fn restore_revives_no_deleted_user(place: &Place) {
    as_root(place, &["user", "add", "audit", "--no-password"]);
    let snapshot = saved(place);
    as_root(place, &["user", "delete", "audit"]);
    place.write(&file("successor"));
    place.apply(&["--allow-downtime"]);

    let restored = place.apply(&["--restore", &snapshot, "--allow-downtime", "--allow-rollback"]);
    println!("{}{}", restored.stdout, restored.stderr);
    says(&restored, &["`audit`"]);
    says(&place.as_reader(None, &["put", "orders/x", "1"]).expect(1), &["permission denied"]);
    assert_eq!(as_root(place, &["user", "list"]).stdout, "audit\nroot\nsuccessor\n");
    assert_eq!(as_root(place, &["role", "list"]).stdout, "root\nsuccessor\n");
    place.tool("plan", &["--drift"]).expect(0);
}

fn user_added_by_hand_is_drift_until_an_apply_has_named_it(place: &Place) {
    as_root(place, &["user", "add", "extra", "--no-password"]);
    as_root(place, &["user", "grant-role", "extra", "root"]);
    let drift = place.tool("plan", &["--drift"]).expect(2);
    println!("{}{}", drift.stdout, place.tool("plan", &["--drift", "--json"]).stdout);
    says(&drift, &["user extra"]);

    let applied = place.apply(&[]);
    println!("{}{}", applied.stdout, applied.stderr);
    says(&applied, &["`extra`"]);
    place.tool("plan", &["--drift"]).expect(0);
}
