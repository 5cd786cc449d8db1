//! Checks the ephemeral storage limits of members that keep their data on the node's disk.
//!
//! Exceeding such a limit does not make writes fail. Instead, the kubelet evicts the pod and deletes its data,
//! regardless of the PodDisruptionBudget. All members store the same log, so they reach the limit together. See
//! `localStorageEviction` in Kubernetes' `pkg/kubelet/eviction/eviction_manager.go`.

use serde_json::Value;

use super::{Comparison, template::Template};
use crate::{
    desired::{DISK, Desired, data_volume_size_limit},
    plan::{Blocked, Code, WarningCode, model::context::PlanContext},
    value::{
        object::{Kind, items},
        quantity::Quantity,
    },
    world::observed::DryRun,
};

impl Comparison {
    /// Blocks a plan that would roll out a disk limit low enough to cause evictions. If the cluster exists and its
    /// pod template is unchanged, the low limit is only a warning, so that repairs can proceed.
    pub(super) fn check_disk_limit(
        &mut self,
        PlanContext { desired, observed, bootstrapped, .. }: PlanContext<'_>,
    ) {
        if !desired.stack.storage.is_on_node_disk() {
            return;
        }
        let is_member = |name: &str| desired.names.ordinal_named(name).is_some();
        let mut responses =
            observed.dry_runs.iter().filter(|(key, _)| key.kind == Kind::Pod && is_member(&key.name));
        let configured = low_limit_in_stack_file(desired);
        let added = responses.find_map(|(_, response)| low_limit_from_admission(desired, response));
        if !bootstrapped || self.template != Template::Stays {
            self.blocked.extend(configured.or(added));
        } else if configured.is_none() {
            // Every plan already warns about a limit that is set in the stack file.
            self.warnings
                .extend(added.map(|low_limit| low_limit.into_warning(WarningCode::AdmissionDiskLimitTooLow)));
        }
    }
}

fn low_limit_in_stack_file(desired: &Desired) -> Option<Blocked> {
    let key = format!("resources.limits.{DISK}");
    let limit = desired.stack.disk_limit_if_too_low()?;
    let help = format!("remove the limit, or raise it to {}", desired.stack.min_safe_disk_limit());
    let reason = eviction_reason(&format!("`{key}` limits each member's ephemeral storage to {limit}"), help);
    Some(reason.with_stack_key(&key))
}

/// Checks a pod's dry run for a low disk limit added by a LimitRange, an admission policy or the platform.
fn low_limit_from_admission(desired: &Desired, response: &DryRun) -> Option<Blocked> {
    let stack = &desired.stack;
    let lowest = desired.stack.min_safe_disk_limit();
    // Some platforms replace the limit with the request.
    let table = if stack.resources.limits.contains_key(DISK) { "requests" } else { "limits" };
    let help = format!("set `{table}.{DISK} = \"{lowest}\"` under `[resources]`, or store the data on PVCs");
    let spec = match response {
        DryRun::Accepted { object, .. } => &object.body["spec"],
        DryRun::Rejected { message, .. } if message.contains(&format!("equal to {DISK} limit")) => {
            return Some(eviction_reason(
                "a LimitRange or admission webhook sets each member's ephemeral-storage limit below its request",
                help,
            ));
        }
        _ => return None,
    };
    if let Some(limit) = pod_ephemeral_storage_limit(spec).filter(|limit| *limit < lowest) {
        return Some(eviction_reason(
            &format!(
                "a LimitRange or admission webhook sets each member's ephemeral-storage limit to {limit}"
            ),
            help,
        ));
    }
    let is_added = data_volume_size_limit(stack, &desired.pod.body["spec"]).is_none();
    let limit = data_volume_size_limit(stack, spec).filter(|limit| is_added && *limit < lowest)?;
    Some(eviction_reason(
        &format!("an admission webhook or policy gives each member's data volume a `sizeLimit` of {limit}"),
        "exempt the members' pods from the policy that adds the limit, or store the data on PVCs".to_owned(),
    ))
}

fn eviction_reason(cause: &str, help: String) -> Blocked {
    let reason = format!("{cause}: large writes can get all members evicted at once, which deletes all data");
    Blocked::because(Code::PodRefused, reason, help)
}

/// Returns the pod's effective disk limit. This is the sum over its containers and sidecars, or the highest
/// limit of an init container if that is larger.
fn pod_ephemeral_storage_limit(spec: &Value) -> Option<Quantity> {
    let limit = |container: &Value| container["resources"]["limits"][DISK].as_str()?.parse::<Quantity>().ok();
    let (sidecars, init_containers): (Vec<&Value>, Vec<&Value>) =
        items(&spec["initContainers"]).partition(|container| container["restartPolicy"] == "Always");
    let together =
        items(&spec["containers"]).chain(sidecars).filter_map(limit).reduce(|sum, limit| sum + limit);
    init_containers.into_iter().filter_map(limit).chain(together).max()
}
