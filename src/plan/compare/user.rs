//! Who members run as, where a dry-run that passes does not mean that they will start.

use super::Comparison;
use crate::{
    plan::{Blocked, Code, model::given::Given, objects::dry_runs::admitted_pod},
    value::object::{Object, etcd_container},
};

/// The annotation with the security context constraint by which OpenShift admitted a pod.
const CONSTRAINT: &str = "openshift.io/scc";

/// By default, OpenShift's ranges of user IDs begin here.
const FIRST_OF_OPENSHIFT: i64 = 1_000_000_000;

impl Comparison {
    pub(super) fn user(&mut self, Given { desired, observed, .. }: Given<'_>) {
        let wanted = &desired.stack.pod;
        let running = observed.live.object(&desired.stateful_set.key);
        let before = running
            .and_then(|set| set.body["spec"]["template"]["spec"]["securityContext"]["runAsUser"].as_i64());
        if before == Some(0) && wanted.run_as_user != 0 && desired.claim.is_some() {
            self.warnings.push(
                "members will no longer run as root. If their volumes ignore `fsGroup`, as `hostPath` and most \
                 NFS volumes do, they cannot read their data: keep `pod.run_as_user = 0` there"
                    .to_owned(),
            );
        }
        let Some(pod) = admitted_pod(desired, observed) else { return };
        let is_openshift = pod.annotation(CONSTRAINT).is_some();
        if wanted.platform_ids {
            self.blocked.extend((!is_openshift && !has_user(pod)).then(nothing_assigns));
        } else if is_openshift
            && wanted.run_as_user < FIRST_OF_OPENSHIFT
            && before != Some(wanted.run_as_user)
        {
            // A dry-run counts the permissions of whoever asks, which the StatefulSet's pods do not have.
            self.warnings.push(format!(
                "OpenShift rejects pods that run as user {}, unless their service account is allowed to choose: \
                 set `platform_ids = true` under `[pod]`, without `run_as_user` and `fs_group`",
                wanted.run_as_user
            ));
        }
    }
}

fn has_user(pod: &Object) -> bool {
    let mut places = etcd_container(&pod.body, "/spec/containers").into_iter().chain([&pod.body["spec"]]);
    places.any(|place| place["securityContext"]["runAsUser"].is_i64())
}

/// The kubelet would refuse etcd's image, whose own user is root.
fn nothing_assigns() -> Blocked {
    Blocked::because(
        Code::PodRefused,
        "members would not start: `pod.platform_ids` is set, but this cluster assigns no user to their pods",
        "remove `pod.platform_ids`",
    )
    .about("pod.platform_ids")
}
