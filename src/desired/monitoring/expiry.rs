//! The alert for expiring certificates of a stack without a guard. Nothing serves their dates then, but only `apply`
//! changes them, so it writes the earliest one into the rule.

use jiff::Timestamp;
use serde_json::{Value, json};

use super::alert;
use crate::{
    desired::Desired,
    stack::Stack,
    value::object::{Kind, Object, ObjectKey, items},
};

const RULES: &str = "/spec/groups/0/rules";

/// How many days before its end a certificate is worth an alert. Nobody is told before a renewal is due, which also
/// suits short certificates of other programs.
pub(super) fn days(stack: &Stack) -> u32 {
    stack.tls.renew_before_days.min(30)
}

/// Adds it, without a date.
pub fn add_alert(Desired { stack, secrets, monitoring, .. }: &mut Desired) {
    let rules = monitoring.iter_mut().find_map(|object| object.body.pointer_mut(RULES)?.as_array_mut());
    let Some(rules) = rules.filter(|_| stack.guard.is_none() && !stack.hibernate && !secrets.is_empty())
    else {
        return;
    };
    let days = days(stack);
    let summary = format!("a certificate expires within {days} days; `apply` renews it");
    let mut one = alert(
        stack,
        "EtcdCertificateExpiring",
        "warning",
        "1h",
        format!("vector(+Inf) - time() < {days} * 86400"),
        &summary,
    );
    one["annotations"]["secrets"] =
        json!(Vec::from_iter(secrets.iter().map(|secret| secret.object.key.name.as_str())).join(" "));
    rules.push(one);
}

/// The Secrets whose earliest date this object has; none if it has no such alert.
pub fn secrets(object: &Object) -> Vec<ObjectKey> {
    let named = object
        .body
        .pointer(RULES)
        .into_iter()
        .flat_map(items)
        .filter_map(|rule| rule["annotations"]["secrets"].as_str());
    let key = |name: &str| ObjectKey { kind: Kind::Secret, name: name.to_owned(), ..object.key.clone() };
    named.flat_map(str::split_whitespace).map(key).collect()
}

/// Writes the date into that alert.
pub fn set(object: &mut Object, date: Option<Timestamp>) {
    let rules = object.body.pointer_mut(RULES).and_then(Value::as_array_mut).into_iter().flatten();
    for rule in rules.filter(|rule| rule["annotations"]["secrets"].is_string()) {
        let rest = rule["expr"].as_str().and_then(|it| it.split_once(')')).unwrap_or_default().1;
        rule["expr"] = json!(format!(
            "vector({}){rest}",
            date.map_or("+Inf".to_owned(), |date| date.as_second().to_string())
        ));
    }
}
