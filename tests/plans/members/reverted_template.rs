//! Plans that revert an edited pod template. A member is not restarted if its ControllerRevision shows
//! that it already runs the desired template.

use etcdctl_stack::world::observed::{Fetched, Revision};
use serde_json::json;

use crate::harness::{
    edits::{adds_env, sets},
    worlds::{Change, TEMPLATE, World, stack, titles, uid},
};

/// The revision of the edited template.
const EDITED: &str = "orders-7d";

const APPLY: &str = "apply StatefulSet/etcd-orders/orders";

impl World {
    /// The controller has observed the current pod template, and stores
    /// it under this name.
    pub fn keeps_template(&mut self, name: &str) {
        let key = self.desired.names.stateful_set();
        let owner = Some(uid(&key));
        let template = self.body(&key)["spec"]["template"].clone();
        let generation = self.body(&key)["metadata"]["generation"].clone();
        self.body(&key)["status"] = json!({ "observedGeneration": generation, "updateRevision": name });
        let number = self.revisions().len() as i64 + 1;
        self.revisions().push(Revision { name: name.into(), number, owner, template });
    }

    /// The same, and every pod was recreated from it.
    pub fn takes_template_up(&mut self, name: &str) {
        self.keeps_template(name);
        self.pods().iter_mut().for_each(|pod| pod.revision = Some(name.into()));
    }

    pub fn revisions(&mut self) -> &mut Vec<Revision> {
        match &mut self.live.revisions {
            Fetched::Found(revisions) => revisions,
            other => panic!("{other:?}"),
        }
    }
}

/// The template was edited, but no member has restarted since.
fn edited() -> World {
    let mut world = World::bootstrapped();
    edit(&mut world, 7);
    world.keeps_template(EDITED);
    world
}

fn edit(world: &mut World, seconds: u32) {
    world.stateful_set()["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = json!(seconds);
}

fn take(world: &mut World, field: &str) {
    let field = format!("StatefulSet/orders:spec.template.{field}@kubectl-edit");
    world.intent.take.insert(field.parse().expect("a field"));
}

#[test]
fn reverting_a_template_edit_restarts_only_pods_created_from_the_edited_template() {
    let mut world = edited();
    let plan = world.applicable_plan();
    assert_eq!((titles(&plan), plan.voters.after), (vec![APPLY], 3));
    world.pods()[2].revision = Some(EDITED.into());
    assert_eq!(titles(&world.plan()), [APPLY, "restart orders-2"]);
}

#[test]
fn reverting_a_template_edit_on_a_single_member_needs_downtime_only_if_it_restarts() {
    let mut world = World::of(1, "[cluster]\nmembers = 1\n");
    edit(&mut world, 7);
    world.keeps_template(EDITED);
    assert!(world.plan().needs().downtime.is_empty());
    world.pods()[0].revision = Some(EDITED.into());
    assert_eq!(world.plan().needs().downtime.len(), 1);
}

#[test]
fn reverting_a_template_restarts_pods_not_proven_to_match_it() {
    let all = ["orders-2", "orders-1", "orders-0"];
    let table: [(&str, Change<'_>, &[&str]); 10] = [
        ("they may not be listed", &|world| world.live.revisions = Fetched::Failed("forbidden".into()), &all),
        ("the history is too short", &|world| drop(world.revisions().remove(0)), &all),
        ("of another StatefulSet", &|world| world.revisions()[0].owner = Some("another".into()), &all),
        ("of nobody", &|world| world.revisions()[0].owner = None, &all),
        (
            "one value differs",
            &|world| world.revisions()[0].template["spec"]["hostNetwork"] = json!(true),
            &all,
        ),
        (
            "another order",
            &|world| {
                let list = world.revisions()[0].template["spec"]["volumes"].as_array_mut().expect("a list");
                list.reverse();
            },
            &all,
        ),
        ("nothing on the pod", &|world| world.pods()[1].revision = None, &["orders-1"]),
        ("made anew just now", &|world| world.pods()[1].terminating = true, &["orders-1"]),
        ("never made", &|world| drop(world.pods().remove(2)), &["orders-2"]),
        ("asked for", &|world| world.intent.restart = true, &all),
    ];
    assert_eq!(edited().plan().restarts(), Vec::<&str>::new());
    for (what, change, restarts) in table {
        let mut world = edited();
        change(&mut world);
        assert_eq!(world.plan().restarts(), restarts, "{what}");
    }
}

#[test]
fn template_with_redacted_values_matches_no_controller_revision() {
    let mut world = World::bootstrapped();
    adds_env(&mut world, "TOKEN", "(not shown)");
    world.takes_template_up("orders-6c");
    edit(&mut world, 7);
    world.keeps_template(EDITED);
    assert_eq!(world.plan().restarts().len(), 3);
}

#[test]
fn newest_of_two_identical_controller_revisions_is_treated_as_current() {
    let mut world = edited();
    let mut newer = world.revisions()[0].clone();
    (newer.name, newer.number) = ("orders-9f".into(), 5);
    world.revisions().insert(0, newer);
    world.pods()[1].revision = Some("orders-9f".into());
    assert_eq!(world.plan().restarts(), ["orders-2", "orders-0"]);
}

#[test]
fn removing_foreign_template_fields_only_restarts_pods_that_have_them() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    adds_env(&mut world, "GODEBUG", "x");
    world.body(&key)["spec"]["template"]["metadata"]["annotations"]["a.b/note"] = json!("x");
    let note = json!({ "f:metadata": { "f:annotations": { ".": {}, "f:a.b/note": {} } } });
    sets(&mut world, &key, "kubectl-edit", json!({ "f:spec": { "f:template": note } }));
    world.keeps_template(EDITED);
    // It is kept, so that they are to take it up.
    assert_eq!(world.plan().restarts().len(), 3);
    take(&mut world, "spec.containers[name=\"etcd\"].env[name=\"GODEBUG\"]");
    assert_eq!(world.plan().restarts().len(), 3);
    take(&mut world, "metadata.annotations.a.b/note");
    let plan = world.applicable_plan();
    assert!(titles(&plan).iter().all(|title| title.starts_with("remove ")), "{:?}", titles(&plan));
    assert_eq!(plan.steps.len(), 2);
    world.pods()[1].revision = Some(EDITED.into());
    assert_eq!(world.plan().restarts(), ["orders-1"]);
}

#[test]
fn reverting_a_template_edit_restarts_pods_that_lack_a_preserved_foreign_annotation() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    let restarted = json!({ "f:annotations": { ".": {}, "f:kubectl.kubernetes.io/restartedAt": {} } });
    let restarted = json!({ "f:spec": { "f:template": { "f:metadata": restarted } } });
    world.body(&key)["spec"]["template"]["metadata"]["annotations"]["kubectl.kubernetes.io/restartedAt"] =
        json!("now");
    sets(&mut world, &key, "kubectl-rollout", restarted);
    world.keeps_template("orders-6d");
    world.pods()[0].revision = Some("orders-6d".into());
    edit(&mut world, 7);
    world.keeps_template(EDITED);
    assert_eq!(world.plan().restarts(), ["orders-2", "orders-1"]);
}

#[test]
fn reverting_a_template_restarts_all_members_if_the_stateful_set_is_recreated() {
    let mut world = edited();
    world.desired = stack("[storage]\nclass = \"local\"\n");
    let plan = world.plan();
    assert!(plan.blocked.is_empty(), "{:?}", plan.blocked);
    assert!(
        titles(&plan).iter().any(|title| title.starts_with("recreate StatefulSet")),
        "{:?}",
        titles(&plan)
    );
    assert_eq!(plan.restarts().len(), 3);
}

#[test]
fn template_not_yet_observed_by_the_controller_is_matched_to_its_revision() {
    let mut world = edited();
    let wanted = world.desired.stateful_set.body["spec"]["template"].clone();
    world.stateful_set()["spec"]["template"] = wanted;
    world.stateful_set()["metadata"]["generation"] = json!(3);
    assert!(world.plan().is_empty(), "{:?}", titles(&world.plan()));
    world.pods()[1].revision = Some(EDITED.into());
    assert_eq!(world.plan().restarts(), ["orders-1"]);
    world.revisions().clear();
    assert_eq!(world.plan().restarts().len(), 3);
}

#[test]
fn plan_digest_covers_restarts_but_ignores_unrelated_controller_revisions() {
    let digest = |change: Change<'_>| {
        let mut world = edited();
        change(&mut world);
        world.plan().into_draft().digest
    };
    let approved = digest(&|_| {});
    let other = digest(&|world| {
        let mut other = world.revisions()[1].clone();
        (other.name, other.number) = ("orders-1a".into(), 0);
        world.revisions().push(other);
        world.revisions()[1].number = 40;
    });
    assert_eq!(other, approved);
    assert_ne!(digest(&|world| world.revisions().retain(|one| one.name != TEMPLATE)), approved);
    assert_ne!(digest(&|world| world.pods()[0].revision = Some(EDITED.into())), approved);
}
