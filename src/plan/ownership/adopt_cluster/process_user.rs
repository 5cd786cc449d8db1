//! Checks whether an adoption changes the user that etcd runs as.
//!
//! Only the data directory's owner can read it. Kubernetes grants access to a new user through `fsGroup`, but
//! `hostPath` and NFS volumes ignore that setting, so a member on such a volume would not start again.

use crate::{
    desired::Desired,
    plan::{Warning, WarningCode, model::context::PlanContext},
    value::{object::Object, options::Refusal},
    world::observed::Live,
};

/// Returns the user that etcd runs as, taken from the process or the pod template. `None` if the user is unknown.
fn current_run_as_user(live: &Live, set: &Object) -> Option<i64> {
    let set = live.as_started(set);
    let mut places = set.etcd().into_iter().chain([&set.body["spec"]["template"]["spec"]]);
    places.find_map(|place| place["securityContext"]["runAsUser"].as_i64())
}

/// Describes the change of user. Returns `None` if the user stays the same, or if the platform chooses it.
fn describe_user_change(desired: &Desired, live: &Live, set: &Object) -> Option<String> {
    let wanted = desired.stack.pod.run_as_user;
    match current_run_as_user(live, set) {
        _ if desired.stack.pod.platform_ids => None,
        Some(current) if current == wanted => None,
        Some(0) => Some(format!("etcd runs as root, and will run as user {wanted}")),
        Some(current) => Some(format!("etcd runs as user {current}, and will run as user {wanted}")),
        None => Some(format!(
            "etcd will run as user {wanted}. This may be a different user, because the \
             current user could not be read"
        )),
    }
}

fn how_to_keep_user(live: &Live, set: &Object) -> String {
    match current_run_as_user(live, set) {
        Some(user) => format!("set `run_as_user = {user}` under `[pod]`"),
        None => "set `pod.run_as_user` to the owner of the data directory".to_owned(),
    }
}

/// Warns that the adoption changes the user.
pub fn warning(context @ PlanContext { desired, observed, .. }: PlanContext<'_>) -> Option<Warning> {
    let live = &observed.live;
    let set = context.stateful_set_to_adopt()?;
    let change = describe_user_change(desired, live, set)?;
    // Root can read any data, and members without PVCs start on empty volumes.
    if desired.stack.pod.run_as_user == 0 || set.pvc_template().is_none() {
        return Some(WarningCode::AdoptionChangesUser.warning(change));
    }
    Some(WarningCode::NewUserMayNotReadData.warning(format!(
        "{change}. If the volumes ignore `fsGroup`, as hostPath and NFS volumes do, a new user cannot \
         read the data. To keep the user, {}",
        how_to_keep_user(live, set)
    )))
}

/// Refuses to change the user on a volume that is known to ignore `fsGroup`, unless the stack file chooses the user.
pub fn refusal(desired: &Desired, live: &Live, set: &Object) -> Option<Refusal> {
    if desired.stack.pod.is_user_explicit {
        return None;
    }
    let change = describe_user_change(desired, live, set)?;
    let ignoring = &live.previous_owner.found()?.pvcs_without_fs_group;
    let pvc = live.pvcs.found()?.iter().find(|pvc| ignoring.contains(&pvc.name))?;
    Some(Refusal {
        why: format!(
            "{change}. PVC `{}` is on a hostPath or NFS volume, which ignores `fsGroup`, so a new user could not read the data",
            pvc.name
        ),
        help: format!(
            "{}. To use another user, give that user access to the data on each volume, and set \
             `pod.run_as_user` to that user's ID",
            how_to_keep_user(live, set)
        )
        .into(),
    })
}
