//! Plans for a stack created by an earlier release, which had different defaults.
//!
//! The first apply adds the annotations that stop Argo CD from pruning the stack. Changes to the
//! pod template are deferred until all members restart for another reason. `tests/releases` covers
//! this with recordings from real releases.

use etcdctl_stack::{
    engine::{observe::Planned, stack_file::StackFile},
    plan::{Against, Caller, Plan, adjust_to_live, drift},
    report::status,
    world::observed::{Members, ResolvedIntent},
};
use serde_json::{Value, json};

use crate::{
    harness::{
        records::{run, snapshot},
        warnings::{WarningTexts, warns_of},
        worlds::{NOW, TEMPLATE, World, codes, reasons, stack, stack_file, titles},
    },
    members::in_pods::bootstrapped_with,
    objects::quotas,
    stored::recorded::owned,
    texts::Texts as _,
};

const WAITS: &str = "new defaults (memory, pod annotations) are postponed until all members restart. To apply them now, run `etcdctl-stack apply FILE --restart`";

fn without(object: &mut Value, field: &str) {
    object.as_object_mut().expect("an object").remove(field);
}

/// Three members with the templates from before memory followed the quota.
fn earlier() -> World {
    let mut world = World::bootstrapped();
    let spec = &mut world.body(&world.desired.names.stateful_set())["spec"];
    without(&mut spec["template"]["metadata"], "annotations");
    without(&mut spec["volumeClaimTemplates"][0]["metadata"], "annotations");
    let etcd = &mut spec["template"]["spec"]["containers"][0];
    etcd["resources"]["limits"]["memory"] = json!("2Gi");
    etcd["env"].as_array_mut().expect("variables").retain(|variable| variable["name"] != "GOMEMLIMIT");
    world.live.revisions = etcdctl_stack::world::observed::Fetched::Found(Vec::new());
    world.keeps_template(TEMPLATE);
    world.desired = adjust_to_live(&stack(""), &world.live);
    world
}

/// The same before its first apply with this release.
pub fn unprotected() -> World {
    let mut world = earlier();
    for object in stack("").objects() {
        let annotations =
            world.body(&object.key)["metadata"]["annotations"].as_object_mut().expect("annotations");
        annotations.retain(|name, _| !name.starts_with("argocd.argoproj.io/"));
    }
    world.pvcs().iter_mut().for_each(|pvc| pvc.prunable = true);
    world
}

/// The plan for a stack file with these lines, made twice if need be.
fn planned(world: &World, rest: &str) -> Planned {
    let mut observed = world.observed();
    for object in observed.live.objects.values_mut() {
        if let etcdctl_stack::world::observed::Lookup::Found(object) = object {
            owned(&mut object.body);
        }
    }
    let against = Against { file: "orders.json".into(), applied_at: None };
    let file = StackFile::of("FILE", &stack_file(rest)).expect("a valid stack file");
    file.plan_offline(observed, &world.intent, Caller::default(), NOW, against)
}

fn waits(plan: &Plan) -> bool {
    plan.warning_texts().iter().any(|warning| warning == WAITS)
}

#[test]
fn stack_with_old_defaults_gets_a_warning_but_no_changes() {
    let world = earlier();
    let Planned { plan, desired, observed } = planned(&world, "");
    assert!(plan.is_empty(), "{:?} {:?}", titles(&plan), plan.changes);
    assert_eq!(plan.warning_texts(), [WAITS]);
    let status = status::of(&plan, &desired, &observed, NOW);
    assert_eq!((status.notes.texts(), status.needs_attention()), (vec![WAITS.to_owned()], false));
}

#[test]
fn new_defaults_are_deferred_unless_all_members_restart() {
    let mut replaces = earlier();
    replaces.intent.replace.insert("orders-1".into());
    let mut maintains = earlier();
    maintains.intent.maintain = true;
    let mut orphans = earlier();
    orphans.delete(&orphans.desired.names.stateful_set());
    for (world, rest) in [
        (earlier(), "[cluster]\nmembers = 5\n"),
        (earlier(), "[cluster]\nmembers = 1\n"),
        (earlier(), "[storage]\nclass = \"local\"\n"),
        (replaces, ""),
        (maintains, ""),
        (orphans, ""),
    ] {
        let plan = planned(&world, rest).plan;
        assert!(
            !plan.steps.is_empty() && plan.restarts().is_empty() && waits(&plan),
            "{rest}: {:?}",
            titles(&plan)
        );
    }
}

#[test]
fn resuming_a_restart_from_an_earlier_release_defers_new_defaults() {
    let mut world = earlier();
    let restart = [("orders-0".to_owned(), "pod 0".to_owned())].into();
    world.journal().run = Some(run(ResolvedIntent { restart, ..ResolvedIntent::default() }, None));
    let plan = planned(&world, "").plan;
    assert_eq!((plan.restarts(), waits(&plan)), (vec!["orders-0"], true));
}

#[test]
fn new_defaults_are_applied_when_all_members_restart_anyway() {
    let mut asked = earlier();
    asked.intent.restart = true;
    let mut restores = earlier();
    restores.intent.restore = snapshot();
    for (world, rest) in [
        (asked, ""),
        (restores, ""),
        (earlier(), "[etcd]\nlog_level = \"debug\"\n"),
        (earlier(), "[cluster]\nmembers = 1\n[etcd]\nlog_level = \"debug\"\n"),
        (earlier(), "[cluster]\nhibernate = true\n"),
        (earlier(), "[resources]\nlimits = { memory = \"5Gi\" }\n"),
    ] {
        let Planned { plan, desired, .. } = planned(&world, rest);
        assert_eq!((reasons(&plan), waits(&plan)), (vec![], false), "{rest}");
        assert_eq!(
            desired.stateful_set.body["spec"]["template"],
            stack(rest).stateful_set.body["spec"]["template"]
        );
    }
}

#[test]
fn restart_skips_new_defaults_that_would_exceed_a_resource_quota() {
    let mut world = quotas::with(earlier(), &[("limits.memory", "6Gi", "6Gi")]);
    world.intent.restart = true;
    let plan = planned(&world, "").plan;
    assert_eq!((reasons(&plan), plan.restarts().len(), waits(&plan)), (vec![], 3, true));
    warns_of(&plan, "would block this plan, so they are left out");
}

#[test]
fn prune_protection_is_added_without_restarting_or_recreating() {
    let world = unprotected();
    let plan = planned(&world, "").plan;
    assert_eq!(titles(&plan)[0], "annotate 3 PVCs, so that Argo CD never prunes the data");
    let counts = plan.counts();
    assert_eq!((plan.steps.len(), counts.change, counts.recreate), (2, stack("").objects().len() - 1, 0));
    assert_eq!(plan.restarts(), Vec::<&str>::new());
}

#[test]
fn plan_warns_when_it_orphans_pods_without_prune_protection() {
    let warns = |world: &World| {
        planned(world, "[storage]\nclass = \"local\"\n")
            .plan
            .warning_texts()
            .concat()
            .contains("could prune the members' pods")
    };
    assert!(warns(&earlier()) && !warns(&World::bootstrapped()));
}

#[test]
fn missing_prune_protection_is_drift_only_if_it_was_applied_before() {
    let drift_count = |world: &World| drift(&world.desired, &world.observed(), NOW).count();
    assert_eq!(drift_count(&unprotected()), 0);
    let mut removed = earlier();
    without(&mut removed.body(&removed.desired.names.budget())["metadata"], "annotations");
    assert_eq!(drift_count(&removed), 1);
}

#[test]
fn lost_quorum_blocks_the_plan_even_when_prune_protection_is_pending() {
    let mut world = unprotected();
    let Members::Read(etcd_state) = &mut world.members else { unreachable!() };
    etcd_state.linearizable = false;
    etcd_state.statuses.values_mut().skip(1).for_each(|status| *status = Err("connection refused".into()));
    assert_eq!(codes(&world.plan()), ["plan::no_quorum"]);
}

#[test]
fn argo_cd_sync_options_set_by_another_manager_do_not_block_the_plan() {
    let mut world = unprotected();
    let key = world.desired.names.budget();
    let metadata = &mut world.body(&key)["metadata"];
    metadata["annotations"]["argocd.argoproj.io/sync-options"] = json!("Prune=false");
    let fields = json!({ "f:metadata": { "f:annotations": { "f:argocd.argoproj.io/sync-options": {} } } });
    metadata["managedFields"] =
        json!([{ "manager": "kubectl-annotate", "operation": "Update", "fieldsV1": fields }]);
    assert_eq!(reasons(&planned(&world, "").plan), []);
}

/// Members with the template from before the log was bounded, and before memory allowed for tiny values.
fn unbounded(mut world: World, limit: &str, heap: &str) -> World {
    let size = world.desired.stack.storage.size;
    let pod = &mut world.body(&world.desired.names.stateful_set())["spec"]["template"]["spec"];
    if let Some(empty_dir) = pod.pointer_mut("/volumes/2/emptyDir") {
        empty_dir["sizeLimit"] = json!(size);
    }
    let etcd = &mut pod["containers"][0];
    without(&mut etcd["resources"]["requests"], "ephemeral-storage");
    etcd["resources"]["limits"]["memory"] = json!(limit);
    etcd["env"].as_array_mut().and_then(|all| all.last_mut()).expect("GOMEMLIMIT")["value"] = json!(heap);
    let arguments = etcd["args"].as_array_mut().expect("arguments");
    arguments.retain(|one| !one.to_string().contains("--max-wals"));
    let count = arguments.iter_mut().find(|one| one.to_string().contains("--snapshot-count"));
    *count.expect("it is always set") = json!("--snapshot-count=10000");
    world.live.revisions = etcdctl_stack::world::observed::Fetched::Found(Vec::new());
    world.keeps_template(TEMPLATE);
    world
}

#[test]
fn old_default_that_risks_data_loss_is_reported_until_the_user_restarts() {
    let (node, memory) = ("[storage]\nkind = \"node\"\n", "[storage]\nkind = \"memory\"\n");
    for (mut world, file, subjects, danger) in [
        (unbounded(World::bootstrapped(), "5Gi", "4608MiB"), "", "log size, memory limit", None),
        (
            unbounded(bootstrapped_with(node), "5Gi", "4608MiB"),
            node,
            "disk limit, log size, memory limit",
            Some(
                "evicts all members once their write-ahead logs outgrow 8Gi, and a large number of small keys",
            ),
        ),
        (
            unbounded(bootstrapped_with(memory), "3Gi", "1843MiB"),
            memory,
            "log size",
            Some("their write-ahead logs have filled 1Gi"),
        ),
    ] {
        let Planned { plan, desired, observed } = planned(&world, file);
        assert!(plan.is_empty(), "{file}: {:?}", plan.changes);
        warns_of(&plan, &format!("new defaults ({subjects}) are postponed"));
        for said in [plan.warning_texts(), status::of(&plan, &desired, &observed, NOW).attention.texts()] {
            let said = said.iter().find(|one| one.starts_with("all data can be lost"));
            assert_eq!(
                said.map(|one| one.contains(danger.unwrap_or("none"))),
                danger.map(|_| true),
                "{said:?}"
            );
        }
        world.intent.restart = true;
        let Planned { plan, desired, .. } = planned(&world, file);
        assert_eq!((reasons(&plan), &desired.pod), (vec![], &stack(file).pod));
        assert!(!plan.warning_texts().concat().contains("defaults"), "{:?}", plan.warnings);
    }
}

#[test]
fn alert_rules_from_an_earlier_release_are_not_drift() {
    let mut world = World::applied("[monitoring]\nrules = true\n");
    let rules = world.body(&world.desired.monitoring[0].key.clone());
    rules["spec"]["groups"][0]["rules"].as_array_mut().expect("alerts").pop();
    let mut has_drift = |manager: &str| {
        let fields = json!({ "f:spec": { "f:groups": {} } });
        world.body(&world.desired.monitoring[0].key.clone())["metadata"]["managedFields"] =
            json!([{ "manager": manager, "operation": "Apply", "fieldsV1": fields }]);
        drift(&world.desired, &world.observed(), NOW).count() > 0
    };
    assert_eq!([has_drift("etcdctl-stack"), has_drift("kubectl-edit")], [false, true]);
}

#[test]
fn larger_storage_size_is_not_taken_for_a_new_default() {
    for (kind, from, to) in
        [("persistent", "512Mi", "8Gi"), ("memory", "1Gi", "2Gi"), ("memory", "2Gi", "3Gi")]
    {
        let storage = |size: &str| match kind {
            "memory" => format!("[storage]\nkind = 'memory'\nsize = '{size}'\n"),
            _ => format!("[storage]\nsize = '{size}'\n"),
        };
        let world = World::applied(&storage(from));
        assert_eq!(adjust_to_live(&stack(&storage(to)), &world.live).waiting, [], "{kind} {from}");
    }
}

#[test]
fn blocked_plan_does_not_suggest_a_restart_for_postponed_defaults() {
    let Planned { plan, desired, observed } = planned(&earlier(), "[storage]\nsize = '4Gi'\n");
    assert_eq!((codes(&plan), desired.waiting.is_empty()), (vec!["plan::volume_cannot_shrink"], false));
    let notes = status::of(&plan, &desired, &observed, NOW).notes;
    let said = format!("{:?} {notes:?}", plan.warnings);
    assert!(!said.contains("postponed"), "{said}");
}
