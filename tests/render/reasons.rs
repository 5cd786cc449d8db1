//! Terminal output of blocked plans and the reasons that block them.

use etcdctl_stack::{
    output::render::{self, View},
    plan::Draft,
    world::observed::FailedRead,
};

use crate::{
    NARROW, WIDE, finished, fits,
    plans::{NOTHING, plan, usual_view},
    rendered, shows, worlds,
};

#[test]
fn blocked_plan_prints_each_reason_with_its_help_and_code() {
    let text = plan(&worlds::blocked(), NARROW);
    fits(&text, 40);
    shows(
        &text[text.find('✗').expect("a reason")..],
        r#"✗ only 2 of 3 voters are healthy:
  `orders-2` does not answer
  help: repair it first;
        `etcdctl-stack status` shows
        what is wrong with it
  plan::unhealthy

✗ the API server refuses
  `Service/etcd-orders/orders`:
  port \u{1b}[31m0 is invalid
  plan::refused

Blocked for 2 reasons. Nothing was
changed.
"#,
    );
}

#[test]
fn plan_with_a_failed_read_is_shown_as_blocked_without_an_apply_command() {
    let failed_reads = vec![FailedRead::read("`Service/etcd-orders/orders`", "timeout")];
    let world = Draft { failed_reads, digest: None, ..worlds::unchanged() };
    shows(
        &plan(&world, WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders
cluster 9f1e  ·  3 of 3 voters healthy  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB

✗ `Service/etcd-orders/orders` cannot be read: timeout

Blocked for 1 reason. Nothing was changed.
"#,
    );
}

/// A plan that may read nothing.
fn forbidden() -> Draft {
    let one = |name: &str| {
        let reason = format!(
            r#"secrets "{name}" is forbidden: User "x" cannot get resource "secrets" in API group "" in the namespace "n""#
        );
        FailedRead::read(format!("`Secret/n/{name}`"), &reason)
    };
    let failed_reads = ["a", "b", "c"].map(one).to_vec();
    let namespace_exists = false;
    Draft {
        failed_reads,
        digest: None,
        etcd: None,
        unchanged: Vec::new(),
        namespace_exists,
        ..worlds::unchanged()
    }
}

#[test]
fn forbidden_reads_of_several_objects_are_merged_into_one_reason() {
    shows(
        &plan(&forbidden(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders (unknown)

✗ 3 reads are forbidden: user "x" is not allowed to get secrets in namespace "n"

Blocked for 1 reason. Nothing was changed.
"#,
    );
}

#[test]
fn forbidden_reads_are_omitted_when_missing_permissions_are_listed() {
    let reason = "2 of 30 permissions are missing: get secrets in n, list pods in n";
    let blocked = vec![worlds::without_help("plan::missing_rights", reason)];
    let world = Draft { blocked, ..forbidden() };
    shows(
        &plan(&world, WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders (unknown)

✗ 2 of 30 permissions are missing: get secrets in n, list pods in n
  plan::missing_rights

Blocked for 1 reason. Nothing was changed.
"#,
    );
    let summary = render::summary(&[("orders.toml", Ok(&finished(&world)))], &NOTHING, WIDE);
    assert!(summary.contains(
        "orders.toml  error: 2 of 30 permissions are missing: get secrets in n, list pods in \
                       n\n"
    ));
}

#[test]
fn plan_header_shows_the_namespace_as_missing_if_create_namespace_is_false() {
    let reason = "`Namespace/etcd-orders` does not exist, and `create_namespace` is false";
    let blocked = vec![worlds::without_help("plan::namespace_missing", reason)];
    let world = Draft { namespace_exists: false, blocked, ..worlds::unchanged() };
    assert!(plan(&world, WIDE).contains("namespace etcd-orders (missing)"));
}

#[test]
fn blocked_plan_says_whether_the_namespace_was_already_created() {
    let blocked = worlds::blocked();
    let text_with = |made_namespace| rendered(&blocked, View { made_namespace, ..usual_view() }, WIDE);
    assert!(text_with(false).contains("Nothing was changed."));
    let made = "The namespace was created; nothing else was changed.";
    assert!(text_with(true).contains(made) && !text_with(true).contains("Nothing was changed."));
}
