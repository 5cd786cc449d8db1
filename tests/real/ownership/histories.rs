//! Checks that `apply` changes only the fields that its plan showed, whichever field managers edited an
//! object before.
//!
//! Each random history consists of a few edits by different managers, a plan, and an apply of that plan.
//! `HISTORIES` sets the number of histories (default 12).

use std::collections::BTreeMap;

use etcdctl_stack::plan::differences;
use proptest::{
    collection::vec,
    prelude::*,
    strategy::ValueTree,
    test_runner::{Config, RngAlgorithm, TestRng, TestRunner},
};
use serde_json::{Value, json};

use crate::harness::kubernetes::{Ended, Place};

/// An object of the stack.
struct Subject {
    kind: &'static str,
    api: &'static str,
    /// What follows the stack's name.
    suffix: &'static str,
}

const SERVICE: Subject = Subject { kind: "Service", api: "v1", suffix: "" };
const PEER_SERVICE: Subject = Subject { kind: "Service", api: "v1", suffix: "-peer" };
const BUDGET: Subject = Subject { kind: "PodDisruptionBudget", api: "policy/v1", suffix: "" };
const STATEFUL_SET: Subject = Subject { kind: "StatefulSet", api: "apps/v1", suffix: "" };
const BOOTSTRAP: Subject = Subject { kind: "ConfigMap", api: "v1", suffix: "-bootstrap" };
const SERVER_SECRET: Subject = Subject { kind: "Secret", api: "v1", suffix: "-server" };

/// A field that somebody may set, and values for it.
struct Field {
    of: Subject,
    path: &'static [&'static str],
    values: [fn() -> Value; 2],
}

const FIELDS: [Field; 11] = [
    Field { of: SERVICE, path: &["metadata", "labels", "team"], values: [|| json!("db"), || json!("web")] },
    Field {
        of: SERVICE,
        path: &["metadata", "labels", "app.kubernetes.io/name"],
        values: [|| json!("etcd"), || json!("database")],
    },
    Field {
        of: SERVICE,
        path: &["spec", "sessionAffinity"],
        values: [|| json!("ClientIP"), || json!("None")],
    },
    Field {
        of: PEER_SERVICE,
        path: &["metadata", "annotations", "example.test/note"],
        values: [|| json!("a"), || json!("b")],
    },
    Field { of: BUDGET, path: &["spec", "minAvailable"], values: [|| json!(0), || json!(1)] },
    Field {
        of: BUDGET,
        path: &["spec", "unhealthyPodEvictionPolicy"],
        values: [|| json!("AlwaysAllow"), || json!("IfHealthyBudget")],
    },
    Field {
        of: STATEFUL_SET,
        path: &["metadata", "labels", "team"],
        values: [|| json!("db"), || json!("web")],
    },
    Field { of: STATEFUL_SET, path: &["spec", "minReadySeconds"], values: [|| json!(0), || json!(1)] },
    Field {
        of: BOOTSTRAP,
        path: &["data", "initial-cluster-state"],
        values: [|| json!("existing"), || json!("new")],
    },
    Field { of: BOOTSTRAP, path: &["data", "note"], values: [|| json!("a"), || json!("b")] },
    Field {
        of: SERVER_SECRET,
        path: &["metadata", "labels", "team"],
        values: [|| json!("db"), || json!("web")],
    },
];

const MANAGERS: [&str; 3] = ["helm", "kustomize-controller", "kubectl-edit"];

/// One thing that happens to the stack.
#[derive(Clone, Debug)]
enum Act {
    /// A manager sets a field, by an apply with force or by a patch.
    Sets { manager: usize, field: usize, value: usize, applies: bool },
    /// The stack file is edited: the label `team`.
    Labels(Option<&'static str>),
    /// The stack file leaves a field to a manager.
    Leaves { manager: usize, field: usize },
}

fn acts() -> impl Strategy<Value = Vec<Act>> {
    let sets = (0..MANAGERS.len(), 0..FIELDS.len(), 0..2_usize, any::<bool>())
        .prop_map(|(manager, field, value, applies)| Act::Sets { manager, field, value, applies });
    let labels = prop_oneof![Just(None), Just(Some("db")), Just(Some("web"))].prop_map(Act::Labels);
    let leaves =
        (0..MANAGERS.len(), 0..FIELDS.len()).prop_map(|(manager, field)| Act::Leaves { manager, field });
    vec(prop_oneof![6 => sets, 1 => labels, 1 => leaves], 1..5)
}

/// What the stack file says beside the usual.
#[derive(Default)]
struct File {
    team: Option<&'static str>,
    left: Vec<(usize, usize)>,
}

impl File {
    fn write(&self, place: &Place) {
        let team = self.team.map_or_default(|team| format!("labels = {{ team = \"{team}\" }}\n"));
        let left = self.left.iter().map(|(manager, field)| {
            let Field { of: Subject { kind, suffix, .. }, path, .. } = &FIELDS[*field];
            let (name, manager, path) = (&place.name, MANAGERS[*manager], path.join("."));
            format!(
                "[[ownership.tolerate]]\nobject = \"{kind}/{name}{suffix}\"\nfield = \"{path}\"\n\
                 manager = \"{manager}\"\n"
            )
        });
        let left: String = left.collect();
        place.write(&format!("{team}[cluster]\nmembers = 1\n{left}"));
    }
}

/// Carries an act out; nothing happens where the API server refuses it.
fn happens(place: &Place, file: &mut File, act: &Act) {
    match act {
        Act::Labels(team) => file.team = *team,
        Act::Leaves { manager, field } if FIELDS[*field].path[0] != "data" => {
            if !file.left.contains(&(*manager, *field)) {
                file.left.push((*manager, *field));
            }
        }
        Act::Leaves { .. } => {}
        Act::Sets { manager, field, value, applies } => {
            let Field { of: Subject { kind, api, suffix }, path, values } = &FIELDS[*field];
            let name = format!("{}{suffix}", place.name);
            let set = path.iter().rev().fold(values[*value](), |below, key| json!({ *key: below }));
            let manager = format!("--field-manager={}", MANAGERS[*manager]);
            if *applies {
                let mut object = set;
                object["apiVersion"] = json!(api);
                object["kind"] = json!(kind);
                object["metadata"]["name"] = json!(name);
                let path = place.write_file("theirs.json", object.to_string());
                let path = path.to_string_lossy();
                place.kubectl(&["apply", "--server-side", "--force-conflicts", &manager, "-f", &path]);
            } else {
                place.kubectl(&["patch", kind, &name, &manager, "-p", &set.to_string()]);
            }
        }
    }
    file.write(place);
}

const KINDS: &str = "services,poddisruptionbudgets,statefulsets,configmaps,secrets";

/// Every object of the stack but the journal, which is the run's own.
fn objects(place: &Place) -> BTreeMap<String, Value> {
    let list = place.kubectl(&["get", KINDS, "-o", "json", "--show-managed-fields"]).expect(0).json();
    let named = |object: &Value| {
        let kind = object["kind"].as_str().unwrap_or_default();
        format!("{kind}/{}/{}", place.namespace, object["metadata"]["name"].as_str().unwrap_or_default())
    };
    let items = list["items"].as_array().cloned().unwrap_or_default();
    items
        .into_iter()
        .map(|object| (named(&object), object))
        .filter(|(key, _)| !key.ends_with("-journal"))
        .collect()
}

/// The fields that changed, of all objects: `KIND/NAMESPACE/NAME path`.
fn changed(before: &BTreeMap<String, Value>, after: &BTreeMap<String, Value>) -> Vec<String> {
    let keys = before.keys().chain(after.keys().filter(|key| !before.contains_key(*key)));
    let null = Value::Null;
    keys.flat_map(|key| {
        let fields = differences(before.get(key).unwrap_or(&null), after.get(key).unwrap_or(&null));
        fields.into_iter().map(move |field| format!("{key} {}", field.path))
    })
    .collect()
}

/// The fields that a plan shows, likewise.
fn shown(plan: &Value) -> Vec<String> {
    let changes = plan["resource_changes"].as_array().into_iter().flatten();
    changes
        .flat_map(|change| {
            let address = change["address"].as_str().unwrap_or_default();
            let fields = change["change"]["fields"].as_array().into_iter().flatten();
            fields.map(move |field| format!("{address} {}", field["field"].as_str().unwrap_or_default()))
        })
        .collect()
}

/// What the cards of a plan offer to take, or to remove.
fn offers(plan: &Value) -> Vec<String> {
    let reasons = plan["diagnostics"].as_array().into_iter().flatten();
    let facts = reasons.flat_map(|reason| reason["facts"].as_array().into_iter().flatten());
    let texts = facts.filter_map(|fact| fact["text"].as_str()).filter(|text| text.starts_with("--take "));
    texts.map(|text| text.trim_start_matches("--take ").trim_matches('\'').to_owned()).collect()
}

fn planned(place: &Place, takes: &[String]) -> (Ended, Value) {
    let flags: Vec<&str> = takes.iter().flat_map(|take| ["--take", take.as_str()]).collect();
    let ended = place.tool("plan", &[&["--json"], &flags[..]].concat());
    let plan = ended.json();
    (ended, plan)
}

/// Whether a plan that asks about no object that cannot change is the plan that
/// asks about all of them.
fn agrees(place: &Place, quick: &Value) -> Result<(), String> {
    let asked = place.tool("plan", &["--json", "--verify"]).json();
    let differs = |field: &&String| *field != "timestamp" && asked[field.as_str()] != quick[field.as_str()];
    let fields: Vec<&String> =
        quick.as_object().into_iter().flat_map(|all| all.keys()).filter(differs).collect();
    if fields.is_empty() {
        return Ok(());
    }
    let named = |value: &Value| {
        fields.iter().map(|field| format!("{field}: {:#}", value[field.as_str()])).collect::<String>()
    };
    Err(format!("asked about everything the plan is another: {}\nand not {}", named(&asked), named(quick)))
}

/// One history: what is there, a plan of it, and an apply of that plan.
/// Returns how many fields changed.
fn is_held(place: &Place, acts: &[Act], takes: bool) -> Result<usize, String> {
    let (_, first) = planned(place, &[]);
    agrees(place, &first)?;
    let offered = if takes { offers(&first) } else { Vec::new() };
    let (ended, plan) = planned(place, &offered);
    let before = objects(place);
    let digest = plan["digest"].as_str().unwrap_or_default().to_owned();
    let flags: Vec<&str> = offered.iter().flat_map(|take| ["--take", take.as_str()]).collect();
    let expect = ["--auto-approve", "--allow-downtime", "--expect", &digest];
    let applied = place.tool("apply", &[&expect[..], &flags].concat());
    let (shown, changed) = (shown(&plan), changed(&before, &objects(place)));
    let unseen: Vec<&String> = changed.iter().filter(|field| !shown.contains(field)).collect();
    let story =
        format!("{acts:?}, takes {offered:?}\nshown {shown:?}\nchanged {changed:?}\n{plan:#}\n{applied:?}");
    match (ended.code, applied.code) {
        _ if !unseen.is_empty() => Err(format!("{unseen:?} changed and was not shown: {story}")),
        (0, 0) if shown.iter().all(|field| changed.contains(field)) => Ok(changed.len()),
        (3, 3) if changed.is_empty() => Ok(0),
        _ => Err(format!("the plan ended with {} and the apply with {}: {story}", ended.code, applied.code)),
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn an_apply_never_changes_a_field_that_its_plan_did_not_show() {
    let count = std::env::var("HISTORIES").map_or(12, |count| count.parse().expect("a number"));
    let place = Place::new("history", "[cluster]\nmembers = 1\n");
    place.tool("apply", &["--auto-approve"]).expect(0);
    let mut runner =
        TestRunner::new_with_rng(Config::default(), TestRng::from_seed(RngAlgorithm::ChaCha, &[7; 32]));
    let (mut file, mut fields) = (File::default(), 0);
    for number in 0..count {
        let acts = acts().new_tree(&mut runner).expect("acts").current();
        acts.iter().for_each(|act| happens(&place, &mut file, act));
        // What is only seen to be refused is still there in the next history.
        let takes = number % 3 != 0;
        match is_held(&place, &acts, takes) {
            Ok(changes) => fields += changes,
            Err(reason) => panic!("history {number}: {reason}"),
        }
    }
    println!("{count} histories of owners: {fields} fields were shown, and changed");
    assert!(fields > 0, "the histories change nothing");
}
