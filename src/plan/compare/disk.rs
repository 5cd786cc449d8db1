//! Limits on the disk of members that keep their data on their nodes.
//!
//! Such a limit makes no write fail. The kubelet evicts the pod, whatever the disruption budget says,
//! and deletes its data. All members have the same log, so they reach a limit together.
//! (`localStorageEviction` in `pkg/kubelet/eviction/eviction_manager.go` of Kubernetes)

use serde_json::Value;

use super::{Comparison, template::Template};
use crate::{
    desired::{DISK, Desired, data_folder_limit},
    plan::{Blocked, Code, model::given::Given},
    value::{
        object::{Kind, items},
        quantity::Quantity,
    },
    world::observed::Proposal,
};

impl Comparison {
    /// No member is given such a limit. If members have it already, that must not hold up their repair.
    pub(super) fn disk_limit(&mut self, Given { desired, observed, bootstrapped, .. }: Given<'_>) {
        if !desired.stack.storage.is_on_node() {
            return;
        }
        let is_member = |name: &str| desired.names.ordinal_named(name).is_some();
        let mut answers =
            observed.proposals.iter().filter(|(key, _)| key.kind == Kind::Pod && is_member(&key.name));
        let (of_file, added) =
            (in_stack_file(desired), answers.find_map(|(_, answer)| by_admission(desired, answer)));
        if !bootstrapped || self.template != Template::Stays {
            self.blocked.extend(of_file.or(added));
        } else if of_file.is_none() {
            // A limit in the file is among the dangers, which every plan lists.
            self.warnings.extend(added.map(Blocked::into_warning));
        }
    }
}

fn in_stack_file(desired: &Desired) -> Option<Blocked> {
    let (key, limit) = (format!("resources.limits.{DISK}"), desired.stack.evicting_disk_limit()?);
    let help = format!("remove it, or raise it to {}", desired.stack.lowest_disk_limit());
    let reason = evicts(&format!("`{key}` limits the disk of each member to {limit}"), help);
    Some(reason.about(&key))
}

/// What a LimitRange, a policy or the platform makes of a member's pod.
fn by_admission(desired: &Desired, answer: &Proposal) -> Option<Blocked> {
    let (stack, lowest) = (&desired.stack, desired.stack.lowest_disk_limit());
    // Some platforms replace the limit with the request.
    let table = if stack.resources.limits.contains_key(DISK) { "requests" } else { "limits" };
    let help =
        format!("set `{table}.{DISK} = \"{lowest}\"` under `[resources]`, or keep the data on volumes");
    let spec = match answer {
        Proposal::Accepted { object, .. } => &object.body["spec"],
        Proposal::Rejected { message, .. } if message.contains(&format!("equal to {DISK} limit")) => {
            return Some(evicts("admission limits the disk of each member to less than it requests", help));
        }
        _ => return None,
    };
    if let Some(limit) = pod_limit(spec).filter(|limit| *limit < lowest) {
        return Some(evicts(&format!("admission limits the disk of each member to {limit}"), help));
    }
    let is_added = data_folder_limit(stack, &desired.pod.body["spec"]).is_none();
    let limit = data_folder_limit(stack, spec).filter(|limit| is_added && *limit < lowest)?;
    Some(evicts(
        &format!("admission gives the members' data a `sizeLimit` of {limit}"),
        "exempt their pods from the policy that adds it, or keep the data on volumes".to_owned(),
    ))
}

fn evicts(cause: &str, help: String) -> Blocked {
    let reason = format!("{cause}: large writes can get all members evicted at once, which deletes all data");
    Blocked::because(Code::PodRefused, reason, help)
}

/// The limit of any container counts for the whole pod: the sum of those that run together, or that of
/// one that runs before them.
fn pod_limit(spec: &Value) -> Option<Quantity> {
    let limit = |container: &Value| container["resources"]["limits"][DISK].as_str()?.parse::<Quantity>().ok();
    let (sidecars, before): (Vec<&Value>, Vec<&Value>) =
        items(&spec["initContainers"]).partition(|one| one["restartPolicy"] == "Always");
    let together = items(&spec["containers"]).chain(sidecars).filter_map(limit).reduce(|all, one| all + one);
    before.into_iter().filter_map(limit).chain(together).max()
}
