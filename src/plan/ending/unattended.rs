//! Prepares a released stack for running without the guard and without `apply`.
//!
//! Without the guard's metrics, `EtcdGuardMissing` would fire forever, and the guard's other alerts never could. And
//! nothing renews the certificates any more, so their new owner needs to know when the first one expires.

use super::{manifest::no_op_manifest, unfinished_adoption::has_foreign_pods};
use crate::{
    desired::{Desired, Window, expiry, without_guard_alerts},
    plan::{
        Action, Draft, Expects, Step, Warning, WarningCode, model::facts::certificate_in,
        order::end_of_stack::Target,
    },
    value::object::{Kind, Named},
    world::observed::Live,
};

/// Adds the step that removes the guard's alerts from the PrometheusRule, if that object is among the `released`.
///
/// The step starts from the live alerts, because the stack file may have edits that were never applied.
pub fn remove_guard_alerts(plan: &mut Draft, desired: &Desired, live: &Live, released: &[Target]) {
    let key = desired.names.monitoring(Kind::PrometheusRule);
    let Some(target) = released.iter().find(|target| target.key == key) else { return };
    let Some(found) = live.object(&key).filter(|found| without_guard_alerts(found).is_some()) else { return };
    // The list of alerts is a single field, so whoever edits one alert takes all of them.
    let Some(object) = without_guard_alerts(&no_op_manifest(found)) else {
        return plan.warnings.push(WarningCode::ReleaseKeepsGuardAlerts.warning(format!(
            "the guard's alerts stay in `{key}`, because another tool or user has edited its alerts. Remove \
             them yourself, or `EtcdGuardMissing` will keep firing"
        )));
    };
    let apply = Action::Apply {
        object,
        expects: Expects::Uid(target.uid.clone()),
        placeholders: Vec::new(),
        take: Vec::new(),
    };
    plan.steps.push(Step::new(format!("remove the guard's alerts from {key}"), vec![apply]));
}

/// Says when the first of the `released` certificates expires. Returns `None` if there are none, as with
/// `[tls.existing]`.
pub fn expiry_warning(live: &Live, released: &[Target]) -> Option<Warning> {
    let keys = || released.iter().map(|target| &target.key);
    let (date, key) = keys().filter_map(|key| Some((certificate_in(live, key)?.not_after, key))).min()?;
    let has_alert =
        keys().filter_map(|key| live.object(key)).any(|object| !expiry::covered_secrets(object).is_empty());
    let alert = if has_alert {
        "The alert `EtcdCertificateExpiring` has a fixed date, so update the alert after each renewal"
    } else {
        "No alert of this stack will announce that"
    };
    Some(WarningCode::ReleaseEndsRenewal.warning(format!(
        "after the release, you must renew the certificates yourself. The first one expires on {}, in `{key}`. \
         {alert}",
        date.strftime("%Y-%m-%d")
    )))
}

/// Describes how the `released` StatefulSet differs from an ordinary one. Returns `None` if it is not released, or if
/// its pods still come from the tool that ran the cluster before an adoption.
pub fn handover_warning(desired: &Desired, live: &Live, released: &[Target]) -> Option<Warning> {
    let key = desired.names.stateful_set();
    if has_foreign_pods(live) || !released.iter().any(|target| target.key == key) {
        return None;
    }
    let mut sentences = Vec::new();
    if live.object(&key)?.body["spec"]["updateStrategy"]["type"] == "OnDelete" {
        sentences.push(
            "Its update strategy is `OnDelete`, so an edit reaches a member only when you delete its pod"
                .to_owned(),
        );
    }
    let bootstrap = desired.names.bootstrap();
    if live.object(&bootstrap).and_then(|found| Window::read(&desired.names, found)) == Some(Window::Sealed) {
        sentences.push(format!(
            "The member list in `{bootstrap}` is sealed, so a member without data cannot start until you add it \
             to etcd and to that list"
        ));
    }
    sentences.push(format!(
        "To manage the stack with this tool again, apply with `--adopt {}`",
        Named::from(&key)
    ));
    Some(
        WarningCode::ReleaseHandsOver.warning(format!(
            "after the release, you must operate `{key}` yourself. {}",
            sentences.join(". ")
        )),
    )
}
