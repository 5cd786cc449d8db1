//! Evaluates Kubernetes label selectors.

use serde_json::Value;

use super::items;

/// Whether a label selector matches these labels. An absent selector matches nothing.
pub(crate) fn selects_labels(selector: &Value, labels: &Value) -> bool {
    let value_of = |key: &str| labels[key].as_str();
    let mut exact = selector["matchLabels"].as_object().into_iter().flatten();
    selector.is_object()
        && exact.all(|(key, value)| value_of(key) == value.as_str())
        && items(&selector["matchExpressions"]).all(|expression| matches_expression(expression, value_of))
}

/// Returns the label keys that a selector uses.
pub(crate) fn selector_keys(selector: &Value) -> impl Iterator<Item = &str> {
    let exact =
        selector["matchLabels"].as_object().into_iter().flat_map(|labels| labels.keys().map(String::as_str));
    exact.chain(items(&selector["matchExpressions"]).filter_map(|expression| expression["key"].as_str()))
}

/// Evaluates one selector expression, using the callback to look up the object's value for a key. An unknown
/// operator never matches.
pub(crate) fn matches_expression<'a>(expression: &Value, value_of: impl Fn(&str) -> Option<&'a str>) -> bool {
    let actual = value_of(expression["key"].as_str().unwrap_or_default());
    let is_listed = || items(&expression["values"]).any(|value| value.as_str() == actual);
    let number = |text: Option<&str>| text.and_then(|text| text.parse::<i64>().ok());
    let limit = number(expression["values"][0].as_str());
    match expression["operator"].as_str() {
        Some("In") => actual.is_some() && is_listed(),
        Some("NotIn") => actual.is_none() || !is_listed(),
        Some("Exists") => actual.is_some(),
        Some("DoesNotExist") => actual.is_none(),
        Some("Gt") => limit.is_some() && number(actual) > limit,
        Some("Lt") => number(actual).is_some_and(|actual| limit.is_some_and(|limit| actual < limit)),
        _ => false,
    }
}
