//! Text and JSON output of plans that change etcd users and roles.

use etcdctl_stack::plan::{AccessChange, Draft, Subject, Verb};
use serde_json::json;

use crate::{
    NARROW, WIDE, fits,
    plans::{ABOUT, plan},
    shows,
    worlds::{step, unchanged},
};

fn change(of: Subject, verb: Option<Verb>, detail: &str) -> AccessChange {
    AccessChange { of, verb, detail: vec![detail.to_owned()] }
}

/// One of each kind.
pub fn access() -> Draft {
    Draft {
        access: vec![
            change(Subject::Role("orders".into()), Some(Verb::Create), "readwrite prefix orders/"),
            change(Subject::User("app".into()), Some(Verb::Update), "+ role orders"),
            change(Subject::User("old".into()), Some(Verb::Delete), "no longer in the stack file"),
            change(Subject::User("audit".into()), None, "created by others: it is kept"),
            change(Subject::Auth, Some(Verb::Update), "off -> on"),
        ],
        steps: vec![
            step("grant access: role orders, user app", None),
            step("enable auth: clients without a user are refused from now on", None),
            step("revoke access: user old", None),
        ],
        ..unchanged()
    }
}

#[test]
fn plan_prints_one_line_per_etcd_role_and_user() {
    let wide = plan(&access(), WIDE);
    shows(
        &wide,
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  3 of 3 voters healthy  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB

Access
  + role orders  readwrite prefix orders/
  ~ user app     + role orders
  - user old     no longer in the stack file
  ! user audit   created by others: it is kept
  ~ auth         off -> on

Steps
  1 > grant access: role orders, user app
  2 > enable auth: clients without a user are refused from now on
  3 > revoke access: user old

Plan: 0 to create, 0 to change, 0 to delete, 4 access changes, 3 steps, voters 3 -> 3
No restart. No data is deleted.

Apply it:  etcdctl-stack apply orders.toml --expect 7f3a-91c2
"#,
    );
    fits(&plan(&access(), NARROW), 40);
}

#[test]
fn plan_json_lists_the_action_for_each_access_change() {
    let document = crate::json(&access(), ABOUT);
    assert_eq!(
        document["access_changes"][1],
        json!({ "kind": "user", "name": "app", "actions": ["update"], "detail": ["+ role orders"] })
    );
    assert_eq!(document["access_changes"][3]["actions"], json!(["no-op"]));
    assert_eq!(document["access_changes"][4]["name"], json!(null));
    assert!(crate::json(&unchanged(), ABOUT).get("access_changes").is_none());
}
