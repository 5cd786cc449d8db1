//! Renders plans as JSON and Markdown, adding details from the stack file: its hash, its warnings, and the line
//! that sets each field.

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    desired::keys,
    output::{
        plan_file::PlanFile,
        render::{self, About, Limit, Links, PlanWithStatus},
    },
    plan::Plan,
    stack::{Checked, Places, Position},
    value::{canonical::sha256_of_text, object::Kind},
};

/// Renders a plan as JSON, including the stack file's warnings.
pub fn json(plan: &Plan, about: About<'_>, text: &str, checked: &Checked, made_at: Timestamp) -> Value {
    let mut plan = render::json(plan, about);
    add_source_details(&mut plan, text, &checked.places, made_at);
    if let Some(diagnostics) = plan["diagnostics"].as_array_mut() {
        diagnostics.extend(checked.warnings.iter().map(|warning| json!(warning)));
    }
    plan
}

/// Renders plans as Markdown, within the size limit of a GitHub job summary.
pub fn markdown(plans: &[PlanFile]) -> String {
    let plans: Vec<PlanWithStatus<'_>> =
        plans.iter().map(|saved| PlanWithStatus { saved, news: None }).collect();
    render::markdown(&plans, &Links::default(), Limit::STEP_SUMMARY).text
}

/// Adds the stack file's hash, the timestamp, and the source positions of fields and diagnostics.
fn add_source_details(plan: &mut Value, text: &str, places: &Places, made_at: Timestamp) {
    plan["stack"]["sha256"] = json!(sha256_of_text(text));
    plan["timestamp"] = json!(made_at);
    for change in plan["resource_changes"].as_array_mut().into_iter().flatten() {
        let kind: Option<Kind> = change["kind"].as_str().and_then(|kind| kind.parse().ok());
        let fields = change["change"]["fields"].as_array_mut();
        for field in fields.into_iter().flatten().filter(|field| field["source"] == "stack") {
            let source_key =
                kind.and_then(|kind| key_that_sets_field(kind, field["field"].as_str()?, places));
            field["key"] = json!(source_key);
            field["span"] = json!(source_key.and_then(|key| span_of_key(key, places)));
        }
    }
    for diagnostic in plan["diagnostics"].as_array_mut().into_iter().flatten() {
        if let Some(span) = diagnostic["key"].as_str().and_then(|key| span_of_key(key, places)) {
            diagnostic["span"] = span;
        }
    }
}

/// Returns the stack file key that sets an object's field. Returns `None` if the file has no such key, or several.
fn key_that_sets_field(kind: Kind, field: &str, places: &Places) -> Option<&'static str> {
    let mut candidates = keys(kind, field).iter().filter(|key| places.keys.contains_key(**key));
    let (Some(only), None) = (candidates.next(), candidates.next()) else { return None };
    Some(only)
}

fn span_of_key(key: &str, places: &Places) -> Option<Value> {
    let Position { line, column, .. } = places.keys.get(key)?.position;
    Some(json!({ "file": places.file_of(key), "line": line, "column": column }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stack::parse_and_check;

    #[test]
    fn field_span_points_to_the_stack_file_line_that_sets_it() {
        let text = "[stack]\nname = \"orders\"\nnamespace = \"etcd\"\n[cluster]\nmembers = 5\n[image]\nrepository = \"example.com/etcd\"\ntag = \"v3.6.16\"\n";
        let places = parse_and_check("orders.toml", text).expect("a good file").places;
        let field = |field: &str, source: &str| json!({ "field": field, "source": source, "key": null, "span": null });
        let fields = [
            field("spec.replicas", "stack"),
            field("spec.template.spec.containers[etcd].image", "stack"),
            field("spec.replicas", "other"),
        ];
        let mut plan = json!({
            "stack": {},
            "resource_changes": [{ "kind": "StatefulSet", "change": { "fields": fields } }],
            "diagnostics": [{ "key": "cluster.members" }, { "key": "storage.size" }, {}],
        });
        add_source_details(&mut plan, text, &places, Timestamp::UNIX_EPOCH);
        let span = json!({ "file": "orders.toml", "line": 5, "column": 11 });
        let fields = &plan["resource_changes"][0]["change"]["fields"];
        assert_eq!((&fields[0]["key"], &fields[0]["span"]), (&json!("cluster.members"), &span));
        // The image has no span, because both `image.repository` and `image.tag` contribute to it.
        assert_eq!((&fields[1]["span"], &fields[2]["span"]), (&Value::Null, &Value::Null));
        assert_eq!(
            plan["diagnostics"],
            json!([{ "key": "cluster.members", "span": span }, { "key": "storage.size" }, {}])
        );
        assert_eq!(plan["timestamp"], "1970-01-01T00:00:00Z");
        assert_eq!(plan["stack"]["sha256"].as_str().map(str::len), Some(64));
    }
}
