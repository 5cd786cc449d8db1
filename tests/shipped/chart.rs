//! Checks that the Helm chart matches its sources: the values schema is derived from the stack file
//! schema, and the Role from the manifests in `deploy/`.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::{documents, read, strings};

fn table(properties: Value) -> Value {
    json!({ "type": "object", "additionalProperties": false, "properties": properties })
}

fn remove(table: &mut Value, key: &str) {
    table.as_object_mut().and_then(|table| table.remove(key)).expect(key);
}

/// A parent removes a value by setting it to null.
fn allow_nulls(schema: &mut Value) {
    for list in ["properties", "definitions"] {
        for (_, inner) in schema.get_mut(list).and_then(Value::as_object_mut).into_iter().flatten() {
            if inner["type"].is_string() {
                inner["type"] = json!([inner["type"], "null"]);
            }
            if let Some(choices) = inner.get_mut("enum").and_then(Value::as_array_mut) {
                choices.push(Value::Null);
            }
            if let Some(choices) = inner.get_mut("oneOf").and_then(Value::as_array_mut) {
                choices.push(json!({ "type": "null" }));
            }
            allow_nulls(inner);
        }
    }
}

#[test]
fn chart_values_schema_is_derived_from_the_stack_file_schema() {
    let mut schema: Value = serde_json::from_str(&read("stack.schema.json")).unwrap();
    // The chart fills these in.
    for place in ["", "/properties/stack", "/definitions/GuardSection"] {
        remove(schema.pointer_mut(place).unwrap(), "required");
    }
    remove(&mut schema["properties"], "extends");
    // `helm uninstall` never deletes a PVC.
    remove(&mut schema["definitions"]["StorageSection"]["properties"], "on_destroy");
    let (text, texts) =
        (json!({ "type": "string" }), json!({ "type": "array", "items": { "type": "string" } }));
    schema["properties"]["tool"] = table(json!({
        "image": text,
        "expect": { "type": "string", "pattern": "^([0-9a-f]{32,64})?$" },
        "require_expect": { "type": "boolean" },
        "allow": table(json!({ "once": text, "data_loss": texts, "delete": texts, "downtime": { "type": "boolean" } })),
        "snapshots": table(json!({ "size": text, "class": text })),
        "uninstall_deletes_data": { "type": "boolean" },
        "node_selector": { "type": "object" },
        "resources": { "type": "object" },
        "fs_group": { "type": ["integer", "null"] },
    }));
    schema["properties"]["enabled"] = json!({ "type": "boolean" });
    schema["properties"]["global"] = json!({ "type": "object" });
    // The templates turn these into strings.
    for (section, key) in
        [("Resources", "requests"), ("Resources", "limits"), ("Etcd", "extra_args"), ("Etcd", "extra_env")]
    {
        let place = format!("/definitions/{section}Section/properties/{key}/additionalProperties/type");
        *schema.pointer_mut(&place).unwrap() = json!(["string", "number", "null"]);
    }
    allow_nulls(&mut schema);
    // The templates refuse these, with a better message.
    for theirs in documents("deploy/chart/bitnami.yaml")[0].as_object().unwrap().keys() {
        let (table, key) = match theirs.split_once('.') {
            Some((table, key)) => {
                (format!("/definitions/{}{}Section", table[..1].to_uppercase(), &table[1..]), key)
            }
            None => (String::new(), theirs.as_str()),
        };
        let keys = schema.pointer_mut(&format!("{table}/properties")).unwrap().as_object_mut().unwrap();
        assert_eq!(keys.insert(key.to_owned(), json!({})), None, "{theirs}");
    }
    crate::expected::compare("deploy/chart/values.schema.json", &format!("{schema:#}\n"));
}

fn granted<'a>(rules: impl Iterator<Item = &'a Value>) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for rule in rules {
        for resource in strings(&rule["resources"]) {
            all.extend(
                strings(&rule["verbs"])
                    .iter()
                    .map(|verb| format!("{verb} {}/{resource}", rule["apiGroups"][0])),
            );
        }
    }
    all
}

#[test]
fn chart_role_matches_the_namespaced_roles_in_deploy() {
    let mut roles =
        ["apply", "apply-guard", "streamer"].map(|name| documents(&format!("deploy/{name}.yaml"))).concat();
    roles.retain(|role| role["metadata"]["name"] != "etcdctl-stack-apply-cluster");
    let mut wanted = granted(roles.iter().filter_map(|role| role["rules"].as_array()).flatten());
    wanted.insert("get \"\"/namespaces".to_owned());
    assert_eq!(granted(documents("deploy/chart/rules.yaml")[0].as_array().unwrap().iter()), wanted);
}

#[test]
fn chart_version_matches_the_crate_version() {
    let chart = &documents("deploy/chart/Chart.yaml")[0];
    assert_eq!([&chart["version"], &chart["appVersion"]], [env!("CARGO_PKG_VERSION"); 2]);
}
