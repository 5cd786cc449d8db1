//! Tests `destroy` and `release`, including runs with a fault injected at each call.

use std::assert_matches;

use etcdctl_stack::{
    desired::{MANAGED_BY, STACK_LABEL},
    plan::{Intent, action_hashes, resumes},
    report::{Outcome, Report},
    value::object::Kind,
    world::observed::journal::Ending,
};

use crate::{
    drive::{bootstrapped, nothing_wrong, stack, titles},
    simulator::{Ended, Fault, Simulator},
};

pub fn destroy(delete: &[&str]) -> Intent {
    let delete = delete.iter().map(|named| named.parse().expect("an object")).collect();
    Intent { end: Some(Ending::Destroy), delete, ..Intent::default() }
}

fn release() -> Intent {
    Intent { end: Some(Ending::Release), ..Intent::default() }
}

/// Plans and applies until nothing is left. Only the first run gets the one-time
/// operations.
pub fn ended(world: &Simulator, intent: &Intent) -> Result<(), String> {
    let state = &world.state;
    (state.borrow_mut().rules.downtime, state.borrow_mut().rules.ends) = (true, true);
    let again = Intent { end: intent.end, ..Intent::default() };
    let mut asked = false;
    for _ in 0..6 {
        world.let_time_pass(10);
        let plan = world.plan_with(if asked { &again } else { intent });
        if !plan.is_applicable() {
            return Err(format!("blocked: {:?} {:?}", plan.blocked, plan.failed_reads));
        }
        let journal = world.read().journal.clone();
        // A run that could not record its end still has to do that.
        if plan.is_empty() && journal.as_ref().is_none_or(|journal| journal.unfinished().is_none()) {
            return sound(world);
        }
        if let Some(run) = journal.as_ref().and_then(|journal| journal.unfinished())
            && run.resolved_intent.end == intent.end
            && !resumes(&run.actions, &action_hashes(&plan.steps))
        {
            return Err(format!("the approval does not hold for the rest: {:?}", titles(&plan)));
        }
        match world.run(&plan) {
            Ended::Report(Report { outcome: Outcome::Completed | Outcome::Stopped { .. }, .. })
            | Ended::Crashed => {}
            Ended::Report(report) => return Err(format!("ended with {report:?}")),
        }
        let journal = world.read().journal.clone();
        let run = journal.as_ref().and_then(|journal| journal.run.as_ref());
        asked = asked || run.is_some_and(|run| run.resolved_intent == plan.resolved_intent);
    }
    Err(format!("not at an end after six runs: {:?}", titles(&world.plan_with(&again))))
}

fn sound(world: &Simulator) -> Result<(), String> {
    let wrong = world.violations();
    if wrong.is_empty() { Ok(()) } else { Err(wrong.join("; ")) }
}

/// Runs every fault at every call. Returns one world at its end.
#[track_caller]
fn interrupted(name: &str, world: &Simulator, intent: &Intent, is: &dyn Fn(&Simulator)) -> Simulator {
    world.begin();
    let whole = world.clone();
    ended(&whole, intent).unwrap_or_else(|why| panic!("{name}: {why}; calls {:?}", whole.history()));
    is(&whole);
    let (mut count, mut wrong) = (1, Vec::new());
    for (call, fault) in (0..whole.calls())
        .flat_map(|call| Fault::ALL.map(|fault| (call, fault)))
        .step_by(crate::drive::fault_stride(1))
    {
        let copy = world.clone();
        copy.fault(call, fault);
        match ended(&copy, intent) {
            Ok(()) => is(&copy),
            Err(why) => wrong.push(format!("{name}, {fault:?} at call {call}: {why}; {:?}", copy.history())),
        }
        count += 1;
    }
    println!("{name}: {count} interleavings");
    nothing_wrong(&wrong);
    whole
}

/// The names of all objects, except the namespace.
fn left(world: &Simulator) -> Vec<String> {
    let state = world.read();
    let objects = state.objects.keys().filter(|key| key.kind != Kind::Namespace);
    let objects = objects.map(|key| format!("{}/{}", key.kind, key.name));
    let pvcs = state.pvcs.keys().map(|ordinal| world.desired.names.pvc(*ordinal).name);
    let journal = state.journal.iter().map(|_| "journal".to_owned());
    objects.chain(pvcs).chain(journal).collect()
}

#[test]
fn destroy_keeps_the_pvcs_and_the_cas_and_the_journal_by_default() {
    for members in [1, 3] {
        let world = bootstrapped(members);
        world.write_a_key();
        interrupted(&format!("destroy {members}"), &world, &destroy(&[]), &|world| {
            let pvcs = (0..members).map(|ordinal| world.desired.names.pvc(ordinal).name);
            let secrets = ["Secret/orders-client-ca", "Secret/orders-peer-ca"].map(str::to_owned);
            let expected: Vec<String> =
                secrets.into_iter().chain(pvcs).chain(["journal".to_owned()]).collect();
            assert_eq!(left(world), expected);
            let state = world.read();
            let journal = state.journal.as_ref().expect("just seen");
            assert_eq!((journal.members.len(), journal.unfinished()), (members, None));
            assert!(journal.cluster_id.is_some() && !state.snapshots.is_empty() && state.pods.is_empty());
            assert_eq!(state.lost_keys(), Vec::<u64>::new());
        });
    }
}

const EVERYTHING: [&str; 5] = [
    "PersistentVolumeClaim/data-orders-0",
    "PersistentVolumeClaim/data-orders-1",
    "PersistentVolumeClaim/data-orders-2",
    "Secret/orders-client-ca",
    "Secret/orders-peer-ca",
];

#[test]
fn destroy_that_deletes_all_pvcs_and_cas_leaves_only_the_namespace() {
    let world = bootstrapped(3);
    interrupted("destroy all", &world, &destroy(&EVERYTHING), &|world| {
        assert_eq!(left(world), Vec::<String>::new());
        let state = world.read();
        assert!(state.objects.keys().all(|key| key.kind == Kind::Namespace) && !state.objects.is_empty());
    });
}

#[test]
fn destroy_that_also_deletes_the_namespace_leaves_nothing() {
    let named = [&EVERYTHING[..], &["Namespace/ns"]].concat();
    interrupted("destroy the namespace", &bootstrapped(3), &destroy(&named), &|world| {
        assert!(world.read().objects.is_empty() && left(world).is_empty());
    });
}

#[test]
fn destroy_cleans_up_an_interrupted_bootstrap() {
    let world = Simulator::new(stack(3, ""));
    world.fault(22, Fault::CrashAfter);
    let plan = world.plan();
    assert_matches!(world.run(&plan), Ended::Crashed);
    world.begin();
    ended(&world, &destroy(&[])).expect("destroyed");
    let kept = left(&world);
    assert!(
        kept.iter().all(|name| name.contains("-ca") || name.contains("data-") || name == "journal"),
        "{kept:?}"
    );
}

/// After the plan was made, someone told the StatefulSet to delete its PVCs when it is
/// deleted or scaled down.
#[test]
fn destroy_stops_if_the_pvc_retention_policy_changes_to_delete() {
    for (when, reasons) in [("whenDeleted", 2), ("whenScaled", 1)] {
        let world = bootstrapped(3);
        world.begin();
        world.write_a_key();
        // If clients are disconnected first, that step applies the StatefulSet.
        let plan = world.plan_with(&Intent { skip_snapshot: true, ..destroy(&[]) });
        let set = world.desired.names.stateful_set();
        world.edit(&set, |body| {
            body["spec"]["persistentVolumeClaimRetentionPolicy"][when] = "Delete".into();
        });
        let ended = world.run(&plan);
        assert_matches!(ended, Ended::Report(Report { outcome: Outcome::Stopped { .. }, .. }));
        assert_eq!((world.read().pvcs.len(), world.read().pods.len()), (3, 3), "{when}");
        assert!(world.read().pvcs.values().all(|pvc| !pvc.terminating));
        let blocked = world.plan_with(&destroy(&[])).into_draft().blocked;
        let codes: Vec<&str> = blocked.iter().map(|blocked| blocked.code.as_str()).collect();
        assert_eq!(codes, vec!["plan::claims_not_kept"; reasons], "{when}");
    }
}

#[test]
fn unfinished_destroy_blocks_apply_unless_it_is_abandoned() {
    let world = bootstrapped(3);
    world.begin();
    world.fault(3, Fault::CrashAfter);
    let plan = world.plan_with(&destroy(&[]));
    assert_matches!(world.run(&plan), Ended::Crashed);
    // A plan from the stack file does not recreate what was deleted either.
    let codes: Vec<String> =
        world.plan().into_draft().blocked.into_iter().map(|blocked| blocked.code).collect();
    assert_eq!(codes, ["plan::unfinished_destroy"]);
    let abandoned = world.plan_with(&Intent { abandon: true, ..Intent::default() });
    assert!(abandoned.blocked.iter().all(|blocked| blocked.code != "plan::unfinished_destroy"));
}

#[test]
fn release_removes_the_labels_and_journal_but_keeps_specs_and_data() {
    let world = bootstrapped(3);
    let before = world.read().objects.clone();
    let whole = interrupted("release", &world, &release(), &|world| {
        let state = world.read();
        assert!(state.journal.is_none() && state.pods.len() == 3);
        for (key, object) in state.objects.iter().filter(|(key, _)| key.kind != Kind::Namespace) {
            assert_eq!((object.label(STACK_LABEL), object.label(MANAGED_BY)), (None, None), "{key}");
            assert_eq!(object.body["spec"], before[key].body["spec"], "{key}");
            assert_eq!((object.uid(), &object.body["data"]), (before[key].uid(), &before[key].body["data"]));
        }
    });
    let plan = whole.plan();
    assert!(!plan.is_applicable());
    assert!(plan.blocked.iter().any(|blocked| blocked.code == "plan::foreign_object"), "{:?}", plan.blocked);
}
