//! Lists the StorageClasses, and determines which one is the default.

use std::cmp::Reverse;

use serde_json::Value;

use super::{Error, Reader, parse::metadata_field, path};
use crate::{
    value::object::Kind,
    world::observed::{Lookup, StorageClass},
};

/// Kubernetes accepts either annotation.
const DEFAULT_ANNOTATIONS: [&str; 2] =
    ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];

impl Reader {
    pub(super) async fn storage_classes(&self) -> Result<Lookup<Vec<StorageClass>>, Error> {
        let path = path::collection(Kind::StorageClass, None);
        let bodies =
            self.http.list_optional_cached(&path, "StorageClasses", |body| Some(body.clone())).await?;
        Ok(bodies.map(|bodies| parse_classes(&bodies)))
    }
}

fn parse_classes(bodies: &[Value]) -> Vec<StorageClass> {
    let default = default_class_name(bodies);
    let parse = |body: &Value| {
        let name = metadata_field(body, "name");
        StorageClass {
            name: name.to_owned(),
            is_default: default == Some(name),
            expandable: body["allowVolumeExpansion"] == true,
            binding_mode: body["volumeBindingMode"].as_str().unwrap_or("Immediate").to_owned(),
            provisioner: body["provisioner"].as_str().map(str::to_owned),
        }
    };
    bodies.iter().map(parse).collect()
}

/// If several classes are annotated as the default, Kubernetes uses the newest, and breaks ties by name.
fn default_class_name(bodies: &[Value]) -> Option<&str> {
    let is_annotated =
        |body: &&Value| DEFAULT_ANNOTATIONS.iter().any(|key| body["metadata"]["annotations"][key] == "true");
    // The API server writes timestamps in UTC with a fixed width, so they can be compared as text.
    let newest = bodies.iter().filter(is_annotated).min_by_key(|body| {
        (Reverse(metadata_field(body, "creationTimestamp")), metadata_field(body, "name"))
    })?;
    Some(metadata_field(newest, "name"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn class(name: &str, year: u16, annotation: &str) -> Value {
        let created = format!("{year}-01-01T00:00:00Z");
        json!({ "metadata": { "name": name, "creationTimestamp": created, "annotations": { annotation: "true" } } })
    }

    #[test]
    fn only_the_newest_annotated_class_is_the_default() {
        for annotation in DEFAULT_ANNOTATIONS {
            let classes = parse_classes(&[
                class("gp2", 2020, annotation),
                class("gp3", 2024, annotation),
                class("io1", 2024, annotation),
                class("io2", 2026, "unrelated"),
            ]);
            let is_default: Vec<bool> = classes.iter().map(|class| class.is_default).collect();
            assert_eq!(is_default, [false, true, false, false]);
        }
    }
}
