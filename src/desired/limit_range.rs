//! Adjusts the resources of helper containers to satisfy a namespace's LimitRanges.
//!
//! For example, `etcdctl` requests 10m CPU. A minimum of 100m would admit the members but reject the
//! defragmentation pod, so we raise its request to 100m. Members always get exactly what `[resources]` says.
//! <https://kubernetes.io/docs/concepts/policy/limit-range/>

use serde_json::{Value, json};

use crate::value::{object::DISK, quantity::Quantity};

/// Returns true if the API server rejected a pod for a reason that [`fit_to_limit_ranges`] can fix.
pub fn is_fixable_rejection(refusal: &str) -> bool {
    refusal.contains("minimum ") && refusal.contains(" usage per ")
        || refusal.contains("maximum cpu usage per Container")
        || refusal.contains("limit to request ratio")
}

/// Adjusts the containers in a pod's spec, and returns whether anything changed. `ranges` are the entries of the
/// LimitRanges' `spec.limits`. To satisfy a rule for whole pods, we apply that rule to each container.
pub fn fit_to_limit_ranges(spec: &mut Value, ranges: &[Value]) -> bool {
    let before = spec.clone();
    for list in ["initContainers", "containers"] {
        for container in spec.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten() {
            for resource in ["cpu", "memory", DISK] {
                fit_resource_to_limit_ranges(container, resource, ranges);
            }
        }
    }
    *spec != before
}

/// Adjusts a container's request and limit for one resource. If either is unset, the LimitRange's default applies.
fn fit_resource_to_limit_ranges(container: &mut Value, resource: &str, ranges: &[Value]) {
    let rules =
        |rule: &'static str| ranges.iter().filter_map(move |range| parse_quantity(&range[rule][resource]));
    // Only lower the CPU limit, which just slows a container down. With less memory or disk, the container could be
    // killed.
    if resource == "cpu"
        && let Some(maximum) = rules("max").min()
        && let Some(limit) = container.pointer_mut("/resources/limits/cpu")
        && parse_quantity(limit) > Some(maximum)
    {
        *limit = json!(maximum);
    }
    let minimum = rules("min").max();
    raise_to_minimum(container, "limits", resource, minimum);
    let limit =
        parse_quantity(&container["resources"]["limits"][resource]).or_else(|| rules("default").max());
    let ratio = rules("maxLimitRequestRatio").min();
    let by_ratio = limit.zip(ratio).and_then(|(limit, ratio)| lowest_request(resource, limit, ratio));
    raise_to_minimum(container, "requests", resource, minimum.max(by_ratio));
}

fn raise_to_minimum(container: &mut Value, table: &str, resource: &str, lowest: Option<Quantity>) {
    if let Some(amount) = container.pointer_mut(&format!("/resources/{table}/{resource}"))
        && parse_quantity(amount) < lowest
    {
        *amount = json!(lowest);
    }
}

/// Returns `limit / ratio`, rounded up to millicores or mebibytes.
fn lowest_request(resource: &str, limit: Quantity, ratio: Quantity) -> Option<Quantity> {
    let divide = |amount: Quantity| (amount * 1000).bytes().div_ceil((ratio * 1000).bytes().max(1));
    let request = if resource == "cpu" {
        Quantity::milli(divide(limit * 1000).try_into().ok()?)
    } else {
        Quantity::in_mebibytes(divide(limit))
    };
    Some(request.min(limit))
}

fn parse_quantity(amount: &Value) -> Option<Quantity> {
    amount.as_str()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spec([cpu, memory, limit]: [&str; 3]) -> Value {
        let resources =
            json!({ "requests": { "cpu": cpu, "memory": memory }, "limits": { "memory": limit } });
        json!({ "containers": [{ "resources": resources }] })
    }

    #[test]
    fn limit_range_maximum_lowers_the_cpu_limit_but_not_the_memory_limit() {
        let mut spec =
            json!({ "containers": [{ "resources": { "limits": { "cpu": "250m", "memory": "128Mi" } } }] });
        assert!(fit_to_limit_ranges(&mut spec, &[json!({ "max": { "cpu": "200m", "memory": "64Mi" } })]));
        assert_eq!(spec["containers"][0]["resources"]["limits"], json!({ "cpu": "200m", "memory": "128Mi" }));
    }

    #[test]
    fn resources_are_raised_only_as_far_as_the_limit_range_requires() {
        let usual = ["10m", "32Mi", "128Mi"];
        let ratio =
            json!({ "default": { "cpu": "1" }, "maxLimitRequestRatio": { "cpu": "3", "memory": "2" } });
        for (range, expected) in [
            (json!({ "min": { "cpu": "10m", "storage": "1Gi", DISK: "1Gi" } }), usual),
            (json!({ "min": { "cpu": "100m", "memory": "200Mi" } }), ["100m", "200Mi", "200Mi"]),
            (ratio, ["334m", "64Mi", "128Mi"]),
        ] {
            let mut fitted = spec(usual);
            assert_eq!(fit_to_limit_ranges(&mut fitted, &[range]), expected != usual);
            assert_eq!(fitted, spec(expected));
        }
    }
}
