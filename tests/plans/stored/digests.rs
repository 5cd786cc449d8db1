//! What a plan's digest covers. It must change with anything that a reviewer approves, but not with
//! volatile state such as the current leader, or with who runs the plan.

use etcdctl_stack::{
    plan::{Digest, Intent, Part, PlanInputs},
    value::{
        member::{Id, Role},
        object::Kind,
    },
    world::observed::{DryRun, Fetched, Lookup},
};
use serde_json::json;

use crate::harness::worlds::{Change, NOW, World, days, stack, voter};

const FIVE: &str = "[cluster]\nmembers = 5\n";

fn digest(world: &World) -> Digest {
    world.plan().into_draft().digest.expect("all was read")
}

#[test]
fn plan_digest_ignores_volatile_state_and_the_kubeconfig_context() {
    let names = World::bootstrapped().desired.names;
    let table: [(&str, Change<'_>); 7] = [
        ("resource versions", &|world| {
            for key in world.desired.objects().iter().map(|object| object.key.clone()).collect::<Vec<_>>() {
                world.body(&key)["metadata"]["resourceVersion"] = json!("900");
                world.body(&key)["metadata"]["generation"] = json!(4);
                world.body(&key)["status"]["observedGeneration"] = json!(4);
                world.body(&key)["metadata"]["managedFields"] = json!([{ "manager": "kubelet" }]);
            }
        }),
        ("status", &|world| world.body(&names.stateful_set())["status"] = json!({ "readyReplicas": 2 })),
        ("leader", &|world| {
            for member in ["orders-0", "orders-1", "orders-2"] {
                world.status(member).leader = Id(0xa1);
                world.status(member).raft_term = 3;
                world.status(member).db_size = 8192;
            }
        }),
        ("pods", &|world| {
            world.pods()[1].node = Some("node-9".into());
            world.pods()[1].restarts = 4;
        }),
        ("nodes", &|world| world.live.nodes = Fetched::Failed("forbidden".into())),
        ("rights", &|world| {
            let right = world.live.rights[0].clone();
            world.live.rights.push(right);
        }),
        ("context", &|world| world.live.target.context = "in-cluster".into()),
    ];
    let before = digest(&World::wanting(FIVE));
    for (what, change) in table {
        let mut world = World::wanting(FIVE);
        change(&mut world);
        assert_eq!(digest(&world), before, "{what}");
    }
}

#[test]
fn plan_digest_changes_over_time_only_if_the_plan_changes() {
    let world = World::wanting(FIVE);
    let plan_at = |at| {
        etcdctl_stack::plan::plan(PlanInputs::new(&world.desired, &world.observed(), &Intent::default(), at))
            .into_draft()
            .digest
    };
    assert_eq!(plan_at(days(1)), plan_at(NOW));
    assert_ne!(plan_at(days(300)), plan_at(NOW));
}

#[test]
fn each_reviewable_change_alters_the_matching_parts_of_the_plan_digest() {
    let names = World::bootstrapped().desired.names;
    use Part::{Cluster, Foreign, Members, Objects, Stack, Steps};
    let table: [(&str, &[Part], Change<'_>); 16] = [
        ("the stack", &[Stack, Steps], &|world| world.desired = stack("[cluster]\nmembers = 4\n")),
        ("a live field", &[Objects, Steps], &|world| {
            world.body(&names.peer_service())["spec"]["ports"][0]["port"] = json!(1);
        }),
        ("a field that is to go", &[Objects], &|world| {
            world.body(&names.budget())["metadata"]["labels"]["team"] = json!("db");
        }),
        ("an object in another's place", &[Objects], &|world| {
            world.body(&names.peer_service())["metadata"]["uid"] = json!("another");
        }),
        ("a namespace in another's place", &[Cluster, Objects], &|world| {
            world.body(&names.namespace_key())["metadata"]["uid"] = json!("another");
        }),
        ("an object that is gone", &[Objects], &|world| world.delete(&names.budget())),
        ("an answer of the server", &[Objects], &|world| {
            let mut object = world.desired.budget.clone().expect("a budget");
            object.body["metadata"]["labels"]["injected"] = json!("by a webhook");
            accept(world, object, &[]);
        }),
        ("a warning of the server", &[Objects], &|world| {
            let object = world.desired.budget.clone().expect("a budget");
            accept(world, object, &["deprecated"]);
        }),
        ("a certificate", &[Objects], &|world| {
            world.certificate(&names.server_secret()).not_after = days(200)
        }),
        ("a CA", &[Objects, Steps], &|world| {
            world.trusts(&names.server_secret())[0].sha256 = "another".into();
        }),
        ("a member", &[Members, Steps], &|world| {
            let more = voter(&world.desired, 3);
            world.listed().push(more);
        }),
        ("a member's id", &[Members], &|world| world.listed()[2].id = Id(0xbad)),
        ("a member's role", &[Members, Steps], &|world| world.listed()[2].role = Role::Learner),
        ("a PVC in another's place", &[Objects, Steps], &|world| world.pvcs()[1].uid = "another".into()),
        ("what others set", &[Objects, Foreign], &|world| {
            let body = world.body(&names.budget());
            body["metadata"]["annotations"]["note"] = json!("theirs");
            body["metadata"]["managedFields"] = json!([{ "manager": "kubectl-edit", "operation": "Update",
                "fieldsV1": { "f:metadata": { "f:annotations": { "f:note": {} } } } }]);
        }),
        ("a step", &[Steps], &|world| world.live.journal = Lookup::Absent),
    ];
    let before = digest(&World::wanting(FIVE));
    let mut seen = vec![("nothing", before.clone())];
    for (what, parts, change) in table {
        let mut world = World::wanting(FIVE);
        change(&mut world);
        let one = digest(&world);
        assert!(seen.iter().all(|(_, other)| *other != one), "{what}");
        assert_eq!(before.differs(&one.0), parts, "{what}");
        seen.push((what, one));
    }
}

fn accept(world: &mut World, object: etcdctl_stack::value::object::Object, warnings: &[&str]) {
    let warnings = warnings.iter().map(|warning| (*warning).to_owned()).collect();
    world.dry_runs.insert(object.key.clone(), DryRun::Accepted { object, warnings });
}

#[test]
fn digest_uses_the_cluster_uid_when_the_namespace_does_not_exist() {
    let absent = |uid: &str| {
        let mut world = World::with_namespace();
        world.delete(&world.desired.namespace.key.clone());
        world.live.target.cluster_uid = Lookup::Found(uid.into());
        digest(&world)
    };
    assert_eq!(absent("u"), absent("u"));
    assert_ne!(absent("u"), absent("v"));
}

#[test]
fn admission_warnings_for_the_first_pod_and_pvc_change_the_digest() {
    let pod = World::bootstrapped().desired.pod;
    let pvc = World::bootstrapped().desired.pvc.expect("one");
    let before = digest(&World::with_namespace());
    for object in [pod, pvc] {
        let mut world = World::with_namespace();
        accept(&mut world, object, &["would violate PodSecurity"]);
        let warned = digest(&world);
        world.dry_runs.clear();
        assert_eq!((warned == before, digest(&world) == before), (false, true));
    }
}

#[test]
fn plan_digest_is_the_same_whether_or_not_the_caller_can_dry_run_a_new_role_binding() {
    let mut world = World::wanting("[guard]\nimage = \"tool:1\"\nrepairs = [\"certificates\"]\n");
    let (key, mut dry_run) =
        world.observed().dry_runs.into_iter().find(|(key, _)| key.kind == Kind::RoleBinding).unwrap();
    world.live.objects.insert(key.clone(), Lookup::Absent);
    let as_administrator = digest(&world);
    world.dry_runs.insert(key.clone(), DryRun::NamespaceMissing);
    assert_eq!(digest(&world), as_administrator);

    let DryRun::Accepted { object, .. } = &mut dry_run else { panic!("the dry run succeeds") };
    object.body["subjects"][0]["name"] = json!("changed-by-a-webhook");
    world.dry_runs.insert(key, dry_run);
    assert_ne!(digest(&world), as_administrator);
}
