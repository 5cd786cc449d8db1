//! Handles the effects of a restore on etcd's users and their clients.

use crate::{
    desired::Desired,
    plan::{Action, Cost, Draft, RestartReason, Warning, WarningCode},
    value::access::Change,
    world::observed::{Members, Observed, ResolvedIntent, journal::RestoreSource},
};

/// Warns that clients that log in with a password must be restarted after a restore.
///
/// An auth token ends with a Raft index, and a member waits to reach that index before it validates the token.
/// The restored cluster has a different index, so requests with an old token hang and the client never logs in
/// again.
pub fn client_restart_warning(
    desired: &Desired,
    observed: &Observed,
    resolved_intent: &ResolvedIntent,
) -> Option<Warning> {
    let is_new_cluster = resolved_intent.key_restore.as_ref().is_some_and(|keys| keys.cluster_id.is_none());
    if resolved_intent.restore.is_none() && !is_new_cluster {
        return None;
    }
    let wanted = desired.stack.auth.clone().filter(|auth| auth.enabled).unwrap_or_default();
    let current =
        if let Members::Read(etcd_state) = &observed.members { etcd_state.auth.found() } else { None };
    let ours = wanted.users.iter().filter(|(_, user)| user.password_secret.is_some()).map(|(name, _)| name);
    // We cannot tell whether users outside the stack file have passwords, so include them all.
    let others = current.filter(|auth| auth.enabled).into_iter().flat_map(|auth| auth.users.keys());
    let others =
        others.filter(|name| !wanted.users.contains_key(*name) && *name != crate::value::access::ROOT);
    let names =
        ours.chain(others).map(|name| format!("`{name}`")).reduce(|list, name| format!("{list} or {name}"));
    let source = resolved_intent.restore.as_ref().map(|restored| &restored.source);
    let is_unmanaged = !wanted.enabled
        && matches!(source, Some(RestoreSource::Snapshot { contents, .. }) if contents.has_auth);
    Some(WarningCode::AuthTokensInvalid.warning(format!(
        "after this restore, restart every client that logs in with a password as {}. Otherwise their \
         requests hang, because etcd neither accepts nor rejects auth tokens from before the restore",
        names.or(is_unmanaged.then(|| "any user".to_owned()))?
    )))
}

/// Returns true if the only remaining work of a restore is to make users and roles match the stack file.
///
/// The original plan announced this work, but could not list the steps without knowing the snapshot's users. The work
/// includes the restarts that close the watches which clients have opened with the snapshot's permissions.
pub fn only_sets_users(remaining: &Draft) -> bool {
    let sets_user = |action: &Action| {
        matches!(action, Action::ChangeAuth { change, .. } if *change != Change::Disable)
            || matches!(action, Action::Bind { .. } | Action::Restart { why: RestartReason::Asked, .. })
    };
    let is_announced = |cost: &Cost| matches!(cost, Cost::Restart { .. } | Cost::Downtime { .. });
    remaining.resolved_intent.restore.is_some()
        && remaining.is_applicable()
        && !remaining.is_empty()
        && remaining
            .steps
            .iter()
            .all(|step| step.costs.iter().all(is_announced) && step.actions.iter().all(sets_user))
}
