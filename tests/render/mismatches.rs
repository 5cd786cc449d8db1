//! Output that explains how the current plan differs from the approved plan.

use etcdctl_stack::{
    output::render::mismatch,
    plan::{Basis, Digest, Draft, Verb},
    report::Approved,
    value::{
        member::{Id, Role},
        object::Kind,
    },
    world::observed::Lookup,
};

use crate::{
    NARROW, WIDE, finished, fits, shows,
    worlds::{field, grow, key, unchanged},
};

const PLANNED_BESIDE_NOW: &str = r#"  ~ StatefulSet/etcd-orders/orders metadata.annotations["example.com/runbook"]
      approved  - "old"
      now       no change
  ~ StatefulSet/etcd-orders/orders metadata.labels.team
      approved  + "payments"
      now       no change
  ~ StatefulSet/etcd-orders/orders spec.replicas
      approved  3 -> 5
      now       4 -> 5
  ~ member at https://orders-2:2380
      approved  orders-2, voter, ID a2
      now       orders-2, learner, ID bad
  ~ step
      approved  add orders-3 as a learner (only orders-3 may join)
      now       none
"#;

/// A plan whose parts are these hashes.
fn of(basis: Basis, plan: Draft) -> Draft {
    Draft { digest: Some(Digest::of(&basis)), basis, ..plan }
}

fn basis(stateful_set: &str, members: &str) -> Basis {
    let objects = [(key(Kind::StatefulSet, "orders"), stateful_set.to_owned())].into();
    Basis { objects, members: members.into(), ..Basis::default() }
}

#[test]
fn plan_mismatch_shows_approved_and_current_values_together() {
    let addressed = |mut plan: Draft| {
        for member in &mut plan.etcd.as_mut().expect("it runs").members {
            member.peer_urls = vec![format!("https://{}:2380", member.name)];
        }
        plan
    };
    let approved = of(basis("a", "a"), addressed(grow()));
    let mut now = of(basis("b", "b"), addressed(grow()));
    now.changes[0].fields = vec![field("spec.replicas", Some(4.into()), Some(5.into()))];
    let listed = &mut now.etcd.as_mut().expect("it runs").members;
    listed[2].role = Role::Learner;
    listed[2].id = Id(0xbad);
    now.steps.remove(0);
    let text = mismatch(Approved::Plan(&finished(&approved)), &finished(&now), WIDE);
    shows(&text, PLANNED_BESIDE_NOW);
    let shown = text.split_once("spec.replicas\n").expect("a field").1;
    assert!(include_str!("../../docs/plans.md").contains(shown), "not in the docs:\n{shown}");
    fits(&mismatch(Approved::Plan(&finished(&approved)), &finished(&now), NARROW), 40);
}

#[test]
fn plan_mismatch_names_the_differing_parts_when_only_the_digest_is_known() {
    let approved = Digest::of(&basis("a", "a")).0;
    let now = of(basis("a", "b"), grow());
    let render_mismatch = |digest: &str| mismatch(Approved::Digest(digest), &finished(&now), WIDE);
    shows(&render_mismatch(&approved), "  differs: the etcd members\n");
    shows(&render_mismatch("7f3a91c2"), "");
}

#[test]
fn plan_mismatch_reports_a_different_cluster_or_recreated_namespace() {
    let approved = of(Basis { cluster: "a".into(), ..Basis::default() }, unchanged());
    let now = || of(Basis { cluster: "b".into(), ..Basis::default() }, unchanged());
    let recreated = mismatch(Approved::Plan(&finished(&approved)), &finished(&now()), WIDE);
    shows(&recreated, "  ~ namespace etcd-orders\n      approved  the original\n      now       recreated\n");
    let mut elsewhere = now();
    elsewhere.target.cluster_uid = Lookup::Found("9d2e".into());
    let elsewhere = mismatch(Approved::Plan(&finished(&approved)), &finished(&elsewhere), WIDE);
    let expected = "  ~ the cluster\n      approved  7c1f, namespace etcd-orders\n      now       9d2e, namespace etcd-orders\n";
    shows(&elsewhere, expected);
}

#[test]
fn plan_mismatch_names_a_changed_object_even_without_planned_changes() {
    let approved = of(basis("a", "a"), unchanged());
    let render_mismatch = |now: Draft| mismatch(Approved::Plan(&finished(&approved)), &finished(&now), WIDE);
    let hidden = render_mismatch(of(basis("b", "a"), unchanged()));
    let what = "  ~ StatefulSet/etcd-orders/orders\n      approved  as it was\n";
    shows(&hidden, &format!("{what}      now       changed, in fields that the plan does not display\n"));
    let mut gone = of(basis("b", "a"), grow());
    (gone.changes[0].verb, gone.changes[0].fields) = (Verb::Create, Vec::new());
    (gone.steps, gone.etcd) = (Vec::new(), approved.etcd.clone());
    let what = "  ~ StatefulSet/etcd-orders/orders\n      approved  matches the stack file\n";
    shows(&render_mismatch(gone), &format!("{what}      now       to create\n"));
}
