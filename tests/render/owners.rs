//! Output of plans that are blocked by a field conflict with another manager.

use etcdctl_stack::{
    output::render::Style,
    plan::{Blocked, Code, Draft, Fact},
};

use crate::{
    NARROW, WIDE, fits,
    plans::{ABOUT, usual_view},
    rendered, shows, worlds,
};

fn conflict() -> Draft {
    let fact = |label: &str, text: &str| Fact { label: label.into(), text: text.into() };
    let facts = vec![
        fact("you want", "2"),
        fact("now", "1"),
        fact("set by", "kubectl-edit, 2026-11-20T18:25:21Z"),
        fact("meaning", "this budget controls how many members a drain may evict at once"),
        fact("take it", "--take 'PodDisruptionBudget/orders:spec.minAvailable@kubectl-edit'"),
    ];
    let blocked = Blocked {
        facts: facts.into(),
        ..Blocked::because(
            Code::Conflict,
            "`spec.minAvailable` of `PodDisruptionBudget/etcd-orders/orders` was set by kubectl-edit, and \
             the plan would change it",
            "copy the live value into the stack file, take the field back, or list it under \
             `[[ownership.tolerate]]`",
        )
    };
    Draft { blocked: vec![blocked], ..worlds::unchanged() }
}

fn card(style: Style) -> String {
    let text = rendered(&conflict(), usual_view(), style);
    text[text.find('✗').expect("a reason")..].to_owned()
}

#[test]
fn field_conflict_matches_the_example_in_the_docs() {
    let text = card(WIDE);
    let page = include_str!("../../docs/other-tools.md");
    let end = text.find("  plan::conflict").expect("its code");
    assert!(page.contains(&text[..end]), "not in the docs:\n{text}");
}

#[test]
fn field_conflict_output_fits_forty_columns() {
    let text = card(NARROW);
    fits(&text, 40);
    shows(
        &text,
        r#"✗ `spec.minAvailable` of
  `PodDisruptionBudget/etcd-orders/orders`
  was set by kubectl-edit, and the plan
  would change it
    you want 2
    now      1
    set by   kubectl-edit,
             2026-11-20T18:25:21Z
    meaning  this budget controls how
             many members a drain may
             evict at once
    take it  --take 'PodDisruptionBudget/orders:spec.minAvailable@kubectl-edit'
  help: copy the live value into the
        stack file, take the field back,
        or list it under
        `[[ownership.tolerate]]`
  plan::conflict

Blocked for 1 reason. Nothing was
changed.
"#,
    );
}

#[test]
fn plan_json_includes_the_details_of_a_field_conflict() {
    let json = crate::json(&conflict(), ABOUT);
    assert_eq!(json["diagnostics"][0]["facts"][1]["label"], "now");
    assert_eq!(json["diagnostics"][0]["facts"][1]["text"], "1");
}
