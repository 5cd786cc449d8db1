//! What other data means for etcd's users, and for their clients.

use crate::{
    desired::Desired,
    plan::{Action, Plan},
    value::{access::Change, shell::backquoted},
    world::observed::{Intended, Members, Observed, journal::Source},
};

/// A token ends with a Raft index, which a member waits for before it judges the token. Other data has another
/// index, so an old token is never refused, and its client never logs in again.
pub fn clients_to_restart(desired: &Desired, observed: &Observed, intended: &Intended) -> Option<String> {
    let is_new_cluster = intended.put_back.as_ref().is_some_and(|keys| keys.cluster_id.is_none());
    (intended.restore.is_some() || is_new_cluster).then_some(())?;
    let wanted = desired.stack.auth.clone().filter(|auth| auth.enabled).unwrap_or_default();
    let there = if let Members::Read(reading) = &observed.members { reading.auth.found() } else { None };
    let ours = wanted.users.iter().filter(|(_, user)| user.password_secret.is_some()).map(|(name, _)| name);
    // Nothing says whether the users of others have passwords.
    let others = there.filter(|auth| auth.enabled).into_iter().flat_map(|auth| auth.users.keys());
    let others =
        others.filter(|name| !wanted.users.contains_key(*name) && *name != crate::value::access::ROOT);
    let names =
        ours.chain(others).map(|name| backquoted(name)).reduce(|one, other| format!("{one} or {other}"));
    let source = intended.restore.as_ref().map(|restored| &restored.source);
    let is_unmanaged =
        !wanted.enabled && matches!(source, Some(Source::Snapshot { contents, .. }) if contents.has_auth);
    Some(format!(
        "after this restore, restart every client that logs in with a password as {}: etcd neither accepts nor refuses \
         their old tokens, so they hang",
        names.or(is_unmanaged.then(|| "any user".to_owned()))?
    ))
}

/// Whether all that is left of a restore is to set users and roles as the stack file says. Its plan has announced
/// that, but could not know the users in the snapshot.
pub fn only_sets_users(left: &Plan) -> bool {
    let sets_user = |action: &Action| {
        matches!(action, Action::ChangeAuth { change, .. } if *change != Change::Disable)
            || matches!(action, Action::Bind { .. })
    };
    left.intended.restore.is_some()
        && left.is_applicable()
        && !left.is_empty()
        && left.steps.iter().all(|step| step.costs.is_empty() && step.actions.iter().all(sets_user))
}
