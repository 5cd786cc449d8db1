//! Checks the user ID that members run as. A wrong ID can pass the dry run and still prevent them from starting.

use super::Comparison;
use crate::{
    plan::{Blocked, Code, WarningCode, model::context::PlanContext, objects::dry_runs::admitted_pod},
    value::object::{Object, STACK_LABEL, etcd_container},
};

/// The annotation in which OpenShift records the security context constraint (SCC) that admitted a pod.
const SCC_ANNOTATION: &str = "openshift.io/scc";

/// The lowest user ID that OpenShift assigns by default.
const OPENSHIFT_MIN_UID: i64 = 1_000_000_000;

impl Comparison {
    pub(super) fn check_run_as_user(&mut self, PlanContext { desired, observed, .. }: PlanContext<'_>) {
        let wanted = &desired.stack.pod;
        let running = observed.live.object(&desired.stateful_set.key);
        let before = running
            .and_then(|set| set.body["spec"]["template"]["spec"]["securityContext"]["runAsUser"].as_i64());
        // An adoption has its own warning.
        let is_ours = running.is_some_and(|set| set.label(STACK_LABEL).is_some());
        if is_ours && before == Some(0) && wanted.run_as_user != 0 && desired.pvc.is_some() {
            self.warnings.push(WarningCode::NoLongerRoot.warning(
                "members will no longer run as root. They will be unable to read their data on volumes that \
                 ignore `fsGroup`, such as `hostPath` and most NFS volumes. If you use such volumes, keep \
                 `pod.run_as_user = 0`",
            ));
        }
        let Some(pod) = admitted_pod(desired, observed) else { return };
        let is_openshift = pod.annotation(SCC_ANNOTATION).is_some();
        if wanted.platform_ids {
            if !is_openshift && !has_run_as_user(pod) {
                self.blocked.push(unassigned_user_reason());
            }
        } else if is_openshift && wanted.run_as_user < OPENSHIFT_MIN_UID && before != Some(wanted.run_as_user)
        {
            // OpenShift admits the dry run using the caller's permissions, which the StatefulSet's pods will not have.
            self.warnings.push(WarningCode::OpenShiftRejectsUser.warning(format!(
                "OpenShift rejects pods that run as user {}, unless their service account is allowed to use \
                 that UID: set `platform_ids = true` under `[pod]`, and remove `run_as_user` and `fs_group`",
                wanted.run_as_user
            )));
        }
    }
}

fn has_run_as_user(pod: &Object) -> bool {
    let mut places = etcd_container(&pod.body, "/spec/containers").into_iter().chain([&pod.body["spec"]]);
    places.any(|place| place["securityContext"]["runAsUser"].is_i64())
}

/// Builds the error for a pod without a user ID. etcd's image defaults to root, so the kubelet would refuse to run it.
fn unassigned_user_reason() -> Blocked {
    Blocked::because(
        Code::PodRefused,
        "members would not start: `pod.platform_ids` is set, but this cluster does not assign a UID to their pods",
        "remove `pod.platform_ids`",
    )
    .with_stack_key("pod.platform_ids")
}
