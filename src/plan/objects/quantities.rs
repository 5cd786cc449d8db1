//! Rewrites resource quantities in the notation that the live object uses.
//!
//! Server-side apply compares values as text. Our `2Gi` would conflict with another manager's `2147483648`, even
//! though the two are equal.

use serde_json::Value;

use crate::value::quantity::Quantity;

/// Replaces each quantity in `wanted` with the corresponding quantity in `live`, if the two are equal.
pub fn use_live_notation(wanted: &mut Value, live: &Value) {
    match (wanted, live) {
        (Value::Object(wanted), Value::Object(live)) => {
            for (name, wanted) in wanted {
                match live.get(name) {
                    Some(live) if name == "resources" => use_live_resource_notation(wanted, live),
                    Some(live) if name == "sizeLimit" => use_live_quantity_notation(wanted, live),
                    Some(live) => use_live_notation(wanted, live),
                    None => {}
                }
            }
        }
        (Value::Array(wanted), Value::Array(live)) => {
            for wanted in wanted {
                let name = item_name(wanted).cloned();
                if let Some(live) =
                    live.iter().find(|live| name.is_some() && self::item_name(live) == name.as_ref())
                {
                    use_live_notation(wanted, live);
                }
            }
        }
        _ => {}
    }
}

/// Returns the name of a container, volume or PVC template.
fn item_name(item: &Value) -> Option<&Value> {
    item.get("name").or_else(|| item.pointer("/metadata/name"))
}

fn use_live_resource_notation(wanted: &mut Value, live: &Value) {
    for kind in ["requests", "limits"] {
        let tables = (wanted.get_mut(kind).and_then(Value::as_object_mut), live.get(kind));
        let (Some(wanted), Some(live)) = tables else { continue };
        for (name, wanted) in wanted {
            if let Some(live) = live.get(name) {
                use_live_quantity_notation(wanted, live);
            }
        }
    }
}

fn use_live_quantity_notation(wanted: &mut Value, live: &Value) {
    if Quantity::are_equal(wanted, live) {
        *wanted = live.clone();
    }
}
