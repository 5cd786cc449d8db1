//! Tests the recording format. Also provides `agreed`, which checks that a plan made from a
//! recording has the same changes, steps and blocking reasons as the plan made from the live
//! cluster.

use etcdctl_stack::{
    plan::{Action, Against, Change, ChangeSource, Plan, PlanInputs, Verb, plan, predict},
    value::{
        field::OURS,
        member::Status,
        object::{Kind, Object, ObjectKey},
    },
    world::{
        observed::{EtcdState, Fetched, Lookup, Members, Traits},
        recording::{Recording, Unreadable},
    },
};
use serde_json::{Map, Value, json};

use crate::harness::worlds::{NOW, World, reasons, titles};

/// The recording of a world.
fn recorded(world: &World) -> Result<Recording, Vec<String>> {
    let stack = &world.desired.stack;
    let mut observed = world.observed();
    for object in observed.live.objects.values_mut() {
        if let Lookup::Found(object) = object {
            owned(&mut object.body);
        }
    }
    Recording::of(&stack.name, &stack.namespace, &observed)
}

/// Marks all fields of an object as ours if it has no managers, as the API server of
/// these tests assumes.
pub fn owned(body: &mut Value) {
    if body.pointer("/metadata/managedFields").is_none() {
        let set = fields("", body);
        body["metadata"]["managedFields"] =
            json!([{ "manager": OURS, "operation": "Apply", "fieldsV1": set }]);
    }
}

/// What an API server records about fields that a manager sets.
fn fields(name: &str, value: &Value) -> Value {
    let keys: &[&str] = match name {
        "containers" | "env" | "volumes" => &["name"],
        "volumeMounts" => &["mountPath"],
        "ports" if value[0].get("port").is_some() => &["port", "protocol"],
        "ports" => &["containerPort", "protocol"],
        _ => &[],
    };
    match value {
        Value::Object(fields_of) if name != "selector" => {
            let set = fields_of.iter().filter(|(field, _)| !["uid", "status"].contains(&field.as_str()));
            set.map(|(name, value)| (format!("f:{name}"), fields(name, value))).collect()
        }
        Value::Array(items) if !keys.is_empty() => {
            let item = |item: &Value| {
                let key: Map<String, Value> =
                    keys.iter().map(|key| ((*key).to_owned(), item[key].clone())).collect();
                let mut set = fields("", item);
                set["."] = json!({});
                (format!("k:{}", json!(key)), set)
            };
            items.iter().map(item).collect()
        }
        _ => json!({}),
    }
}

fn against(world: &World, recording: &Recording) -> Plan {
    let mut observed = recording.observed();
    observed.dry_runs = predict(&world.desired, &observed.live, &world.intent);
    let against = Against { file: "state/orders.json".into(), applied_at: recording.applied_at() };
    plan(PlanInputs {
        against: Some(&against),
        ..PlanInputs::new(&world.desired, &observed, &world.intent, NOW)
    })
}

/// What the stack changes of each object.
fn changes(plan: &Plan) -> Vec<(&ObjectKey, Verb, Vec<Value>)> {
    let of_stack = |change: &Change| {
        let fields = change.fields.iter().filter(|field| field.source == ChangeSource::Stack);
        fields.map(|field| json!([field.path, field.before, field.after])).collect()
    };
    plan.changes.iter().map(|change| (&change.key, change.verb, of_stack(change))).collect()
}

fn actions(plan: &Plan) -> Vec<&Action> {
    plan.steps.iter().flat_map(|step| &step.actions).collect()
}

/// Whether a part of a world that a recording needs could not be read.
fn misses_something(world: &World) -> bool {
    let failed = |lookup: &Lookup<Object>| matches!(lookup, Lookup::Failed(_));
    let no_users = |etcd_state: &EtcdState| matches!(etcd_state.auth, Fetched::Failed(_));
    matches!(&world.members, Members::Read(etcd_state) if no_users(etcd_state))
        || world.live.passwords.values().any(|found| matches!(found, Lookup::Failed(_)))
        || matches!(world.members, Members::Failed(_))
        || matches!(world.live.pods, Lookup::Failed(_))
        || matches!(world.live.pvcs, Lookup::Failed(_))
        || matches!(world.live.journal, Lookup::Failed(_))
        || world.live.objects.values().any(failed)
}

/// Whether the plan depends on anything that is not recorded: values that change with
/// every write, labels and taints of nodes, and volumes.
fn needs_more_than_is_recorded(world: &World) -> bool {
    let mut nodes = world.live.nodes.found().into_iter().flatten();
    let chosen = !world.desired.stack.placement.node_selector.is_empty();
    let has_other_data =
        world.live.source.is_some() || world.live.snapshot_auth.is_some() || world.live.records.is_some();
    if has_other_data
        || chosen
        || nodes.any(|node| node.traits != Some(Traits::default()))
        || world.live.volumes != Fetched::Absent
        || world.live.previous_owner.found().is_some_and(|owner| !owner.pvcs_without_fs_group.is_empty())
    {
        return true;
    }
    let Members::Read(etcd_state) = &world.members else { return false };
    let etcd = &world.desired.stack.etcd;
    let is_full = |status: &Status| status.db_size.cast_unsigned() + etcd.max_request >= etcd.quota;
    let mut statuses = etcd_state.statuses.values().flatten();
    statuses.any(|status| etcd_state.membership.lags(status, etcd_state.due) || is_full(status))
}

/// A world's plan, after checking that its recording gives the same one, unless it
/// depends on what cannot be predicted or recorded.
#[track_caller]
pub fn agreed(world: &World, plan: Plan) -> Plan {
    let allowed = world.live.rights.iter().all(|right| right.allowed);
    // What else lives in a namespace is not recorded.
    let alone = world.live.neighbours.found().is_some_and(|neighbours| neighbours.owned.is_empty())
        && world.intent.delete.iter().all(|one| one.kind != Kind::Namespace);
    if !(world.dry_runs.is_empty() && allowed && alone) || needs_more_than_is_recorded(world) {
        return plan;
    }
    let Ok(recording) = recorded(world) else {
        assert!(misses_something(world), "a recording was refused of a world that was read");
        return plan;
    };
    let offline = against(world, &recording);
    assert_eq!(offline.digest, None);
    assert_eq!(changes(&offline), changes(&plan));
    assert_eq!((titles(&offline), actions(&offline)), (titles(&plan), actions(&plan)));
    assert_eq!(reasons(&offline), reasons(&plan));
    plan
}

#[test]
fn recording_is_deterministic_and_omits_volatile_state() {
    let world = World::bootstrapped();
    let text = |world: &World| recorded(world).unwrap().text();
    let mut later = World::bootstrapped();
    for member in ["orders-0", "orders-1", "orders-2"] {
        let status = later.status(member);
        (status.raft_index, status.raft_term, status.db_size, status.revision) = (900, 7, 1 << 30, 800);
    }
    let names = later.desired.names.clone();
    for key in [names.stateful_set(), names.client_service()] {
        let body = later.body(&key);
        body["metadata"]["resourceVersion"] = json!("77");
        body["status"]["conditions"] = json!([{ "type": "Seen" }]);
    }
    later.pvcs()[0].version = "99".into();
    assert_eq!(text(&world), text(&later));
    let size = text(&world).len();
    assert!(size < 60_000, "{size}");
}

#[test]
fn recording_round_trips_through_its_text_format() {
    for world in [World::bootstrapped(), World::of(5, ""), World::with_namespace()] {
        let recording = recorded(&world).unwrap();
        assert_eq!(Recording::read(&recording.text()), Ok(recording));
    }
}

#[test]
fn recording_fails_when_members_cannot_be_queried() {
    let mut world = World::bootstrapped();
    world.members = Members::Failed("no route".into());
    assert_eq!(recorded(&world), Err(vec!["the members cannot be queried: no route".to_owned()]));
}

#[test]
fn recording_error_says_whether_the_file_is_unrelated_or_damaged_or_too_new() {
    let text = recorded(&World::bootstrapped()).unwrap().text();
    let why = |text: &str| match Recording::read(text) {
        Ok(_) => "fine",
        Err(Unreadable::NotARecording(_)) => "another",
        Err(Unreadable::Damaged(_)) => "damaged",
        Err(Unreadable::Newer(_)) => "newer",
    };
    let cut = &text[..text.len() / 2];
    let version = |version: &str| {
        text.replace("\"format_version\": \"1.14\"", &format!("\"format_version\": \"{version}\""))
    };
    let merged = text.replacen("\n  ", "\n<<<<<<< HEAD\n  ", 1);
    let without = text.replace("\"pods\":", "\"pots\":");
    for (text, wanted) in [
        (text.as_str(), "fine"),
        ("[stack]\nname = \"orders\"", "another"),
        ("{}", "another"),
        (&version("1.0").replacen('{', "{ \"resource_changes\": [],", 1), "another"),
        (cut, "damaged"),
        (&merged, "damaged"),
        (&without, "damaged"),
        (&version("2.0"), "newer"),
        (&version("1.15").replace("\"pods\":", "\"pots\":"), "newer"),
        (&version("1.15"), "fine"),
    ] {
        assert_eq!(why(text), wanted);
    }
}
