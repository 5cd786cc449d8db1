//! Checks that `src/plan/model/defaults.json` lists exactly the defaults that an API server without
//! admission policies sets. Run with `UPDATE=1` to regenerate the entry for the server's version.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};

use etcdctl_stack::{
    desired::{Desired, desired},
    stack::parse_and_check,
    value::{field, object::Object},
    world::observed::DryRun,
};
use serde_json::{Value, json};

use crate::{
    expected,
    space::{Space, cluster, kubectl, live},
};

const STACKS: [(&str, &str); 4] = [
    ("production", include_str!("../../stacks/production.toml")),
    ("quickstart", include_str!("../../stacks/quickstart.toml")),
    ("single", include_str!("../../stacks/single.toml")),
    ("full", include_str!("full.toml")),
];

/// Fields that are different for each object, or that the server chooses.
const VOLATILE: [&str; 12] = [
    "metadata.creationTimestamp",
    "metadata.generation",
    "metadata.managedFields",
    "metadata.resourceVersion",
    "metadata.uid",
    "spec.clusterIP",
    "spec.clusterIPs",
    "spec.healthCheckNodePort",
    "spec.ipFamilies",
    "spec.ports[].nodePort",
    "status",
    "metadata.selfLink",
];

/// Every default that the server set, by kind and path.
type Kinds = BTreeMap<String, BTreeMap<String, Vec<Value>>>;

fn stack(text: &str, namespace: &str) -> Desired {
    let mut text = text.replace("context = \"production\"\n", "");
    let line = text.lines().find(|line| line.starts_with("namespace = ")).expect("a namespace").to_owned();
    text = text.replace(&line, &format!("namespace = \"{namespace}\""));
    desired(&parse_and_check("stack.toml", &text).expect("a good file").stack)
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn table_of_defaults_matches_what_the_api_server_sets() {
    let space = Space::new("defaults");
    let reader = cluster().await.reader();
    let mut found = Kinds::new();
    for (name, text) in STACKS {
        let desired = stack(text, &space.namespace);
        // Other programs define the kinds for monitoring.
        let is_asked =
            |object: &&Object| object.key != desired.namespace.key && !desired.monitoring.contains(object);
        let objects: Vec<Object> = desired.objects().into_iter().filter(is_asked).cloned().collect();
        for (key, dry_run) in reader.ask(&objects).await {
            let DryRun::Accepted { object, .. } = dry_run else { panic!("{name}, {key}: {dry_run:?}") };
            collect(&object.body, found.entry(key.kind.to_string()).or_default());
        }
    }
    found.retain(|_, table| !table.is_empty());
    let minor = live(&reader, &space.stack()).await.unwrap().kubernetes.expect("a version");
    says_the_same(&minor, found);
}

/// Compares with the table's entry for this version of Kubernetes.
fn says_the_same(minor: &str, found: Kinds) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/plan/model/defaults.json");
    let text = fs::read_to_string(&file).expect("the table");
    let mut table: BTreeMap<String, Kinds> = serde_json::from_str(&text).expect("a table");
    if !table.contains_key(minor) && !expected::is_updating() {
        return crate::own_cluster::left_out(&format!(
            "the defaults of Kubernetes {minor}, which the table lacks"
        ));
    }
    table.insert(minor.to_owned(), found);
    expected::compare(file, &format!("{:#}\n", json!(table)));
}

#[test]
fn defaults_module_lists_every_spec_field_that_the_server_assigns() {
    let text =
        fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/plan/model/defaults.rs")).unwrap();
    let chosen = VOLATILE.iter().filter(|path| path.starts_with("spec"));
    assert!(chosen.clone().all(|path| text.contains(&format!("\"{path}\""))), "{VOLATILE:?}");
}

/// Every field without an owner, by its path with the same key for all list
/// items.
fn collect(body: &Value, table: &mut BTreeMap<String, Vec<Value>>) {
    let owners = field::owners(body);
    let owned: BTreeSet<String> =
        owners.iter().flat_map(|owner| owner.leaves()).filter_map(|path| path.pointer(body)).collect();
    let mut todo = vec![(String::new(), String::new(), body)];
    while let Some((pointer, path, value)) = todo.pop() {
        if VOLATILE.contains(&path.as_str()) || covers(&owned, &pointer) {
            continue;
        }
        match value {
            Value::Object(fields) if !fields.is_empty() => todo.extend(fields.iter().map(|(name, value)| {
                let dot = if path.is_empty() { "" } else { "." };
                let token = name.replace('~', "~0").replace('/', "~1");
                (format!("{pointer}/{token}"), format!("{path}{dot}{name}"), value)
            })),
            Value::Array(items) if items.iter().any(Value::is_object) => {
                let item = |(index, item)| (format!("{pointer}/{index}"), format!("{path}[]"), item);
                todo.extend(items.iter().enumerate().map(item));
            }
            _ if is_identity(&path) => {}
            leaf => {
                let values = table.entry(path).or_default();
                if !values.contains(leaf) {
                    values.push(leaf.clone());
                    values.sort_by_key(Value::to_string);
                }
            }
        }
    }
}

/// Whether this field, or one that contains it, has an owner.
fn covers(owned: &BTreeSet<String>, pointer: &str) -> bool {
    owned.iter().any(|one| {
        pointer.strip_prefix(one.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    })
}

/// The fields that identify an object have no managers.
fn is_identity(path: &str) -> bool {
    ["apiVersion", "kind", "metadata.name", "metadata.namespace"].contains(&path)
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn kubernetes_minor_version_is_read_from_the_api_server() {
    let space = Space::new("version");
    let version: Value = serde_json::from_str(&kubectl(&["get", "--raw", "/version"])).expect("JSON");
    let minor = live(&cluster().await.reader(), &space.stack()).await.unwrap().kubernetes;
    assert_eq!(json!(minor), json!(format!("1.{}", version["minor"].as_str().expect("a number"))));
}
