//! The certificate expiry alert for stacks without a guard.
//!
//! Without a guard, no metric has the expiry dates. However, only `apply` renews the certificates, so `apply` can
//! write the earliest date directly into the rule.

use jiff::Timestamp;
use serde_json::{Value, json};

use super::{RULES_POINTER, alert};
use crate::{
    desired::Desired,
    stack::Stack,
    value::object::{Kind, Object, ObjectKey, items},
};

/// Returns how many days before expiry the alert fires. It never fires before renewal is due, which also suits
/// short-lived certificates from external issuers.
pub(super) fn warning_days(stack: &Stack) -> u32 {
    stack.tls.renew_before_days.min(30)
}

/// Adds the alert with a placeholder date, which [`set_expiry_date`] fills in later.
pub fn add_alert(Desired { stack, secrets, monitoring, .. }: &mut Desired) {
    let rules =
        monitoring.iter_mut().find_map(|object| object.body.pointer_mut(RULES_POINTER)?.as_array_mut());
    let Some(rules) = rules else { return };
    if stack.guard.is_some() || stack.hibernate || secrets.is_empty() {
        return;
    }
    let days = warning_days(stack);
    let summary = format!("a certificate expires within {days} days; `apply` renews it");
    let mut rule = alert(
        stack,
        "EtcdCertificateExpiring",
        "warning",
        "1h",
        format!("vector(+Inf) - time() < {days} * 86400"),
        &summary,
    );
    rule["annotations"]["secrets"] =
        json!(Vec::from_iter(secrets.iter().map(|secret| secret.object.key.name.as_str())).join(" "));
    rules.push(rule);
}

/// Returns the Secrets that the object's expiry alert covers, or nothing if it has no such alert.
pub fn covered_secrets(object: &Object) -> Vec<ObjectKey> {
    let named = object
        .body
        .pointer(RULES_POINTER)
        .into_iter()
        .flat_map(items)
        .filter_map(|rule| rule["annotations"]["secrets"].as_str());
    let key = |name: &str| ObjectKey { kind: Kind::Secret, name: name.to_owned(), ..object.key.clone() };
    named.flat_map(str::split_whitespace).map(key).collect()
}

/// Writes the earliest expiry date into the alert. With `None`, the alert never fires.
pub fn set_expiry_date(object: &mut Object, date: Option<Timestamp>) {
    let rules = object.body.pointer_mut(RULES_POINTER).and_then(Value::as_array_mut).into_iter().flatten();
    for rule in rules.filter(|rule| rule["annotations"]["secrets"].is_string()) {
        let rest =
            rule["expr"].as_str().and_then(|expression| expression.split_once(')')).unwrap_or_default().1;
        rule["expr"] = json!(format!(
            "vector({}){rest}",
            date.map_or("+Inf".to_owned(), |date| date.as_second().to_string())
        ));
    }
}
