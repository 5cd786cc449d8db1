//! Finds the users whose open watches must be closed.
//!
//! etcd checks permissions and passwords only when a watch is opened, and only a restart of the member closes another
//! client's watch. A user's watches must therefore be closed if the user can no longer read some key, or if a password
//! stops working. We cannot tell a routine rotation from a leak, so every new password counts.
//!
//! For example, a user moves from a role with the prefix `a/b/` to a role with the prefix `a/`. The user can still read
//! every key, so nothing restarts. The opposite move restarts every member.

use std::collections::BTreeSet;

use super::{Subject, compare::SubjectChanges};
use crate::{
    plan::{Command, Warning, WarningCode},
    value::{
        access::{Auth, ROOT},
        message::message,
    },
};

/// Returns the users who lose read access or a password through `edits`, while auth stays enabled.
pub(super) fn users_to_disconnect(
    current: &Auth,
    wanted: &Auth,
    edits: &[(Subject, SubjectChanges)],
) -> BTreeSet<String> {
    let mut after = current.clone();
    after.roles.extend(wanted.roles.clone());
    // A plan never takes a role from `root`.
    after.users.extend(wanted.users.clone().into_iter().filter(|(name, _)| name != ROOT));
    let mut new_passwords = BTreeSet::new();
    for (subject, edits) in edits {
        match subject {
            Subject::Role(name) if edits.is_deletion => drop(after.roles.remove(name)),
            Subject::User(name) if edits.is_deletion => drop(after.users.remove(name)),
            Subject::User(name) if edits.ends_password => drop(new_passwords.insert(name)),
            _ => {}
        }
    }
    let must_disconnect = |user: &&String| {
        let kept = if new_passwords.contains(user) { Vec::new() } else { after.readable_keys(user) };
        current.readable_keys(user).iter().any(|keys| !keys.is_within(&kept))
    };
    current.users.keys().filter(must_disconnect).cloned().collect()
}

/// What a plan does to the members that hold the open watches.
#[derive(Clone, Copy)]
pub enum Holders {
    /// Every member restarts or is replaced.
    Restarted,
    /// Some of these voters keep running, because a restart would delete their data.
    KeptRunning { voters: usize },
}

/// Says what happens to the open watches of `users`. Returns `None` if there are no such users.
pub fn warning(users: &BTreeSet<String>, holders: Holders) -> Option<Warning> {
    let names =
        users.iter().map(|name| format!("`{name}`")).reduce(|list, name| format!("{list}, {name}"))?;
    let Holders::KeptRunning { voters } = holders else {
        return Some(WarningCode::RestartClosesWatches.warning(format!(
            "the members restart to close the watches of {names}, because etcd checks permissions and \
             passwords only when a watch is opened"
        )));
    };
    let fix = if voters > 1 {
        message!(
            "run {restart} afterwards, which replaces the members one at a time",
            restart = Command::restart()
        )
    } else {
        "kill the etcd process on its node afterwards. Its container then restarts with the data".into()
    };
    Some(WarningCode::OpenWatchesKeepAccess.warning(message!(
        "the open watches of {names} keep receiving changes, because the members have no PVCs and a restart \
         would delete their data. To close those watches, {fix}",
        names,
        fix
    )))
}
