//! Plans changes to etcd's users and roles by comparing the stack file with the cluster.
//!
//! A client must not temporarily lose access that it has both before and after the change, so grants come first
//! and revocations last. Auth is enabled only after both. If a client loses read access, every member then restarts,
//! because etcd does not check permissions on watches that are already open.
//!
//! Roles and users that this tool did not create are kept, unless the user asks to delete them. A restore
//! does not bring back those that this tool has deleted.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use serde::{Deserialize, Serialize};

use crate::{
    desired::{Desired, parse_applied_stack},
    plan::{Blocked, Intent, Step, Verb, Warning, model::facts::certificate_in},
    value::access::{Auth, ROOT, User},
    world::observed::{
        EtcdState, FailedRead, Fetched, Journal, Live, Members, Observed,
        journal::{Account, AuthRecord},
    },
};

mod compare;
pub mod consent;
mod others;
mod passwords;
mod released;
mod restored;
mod steps;
mod switch;
pub mod watches;

use compare::AuthComparison;
use passwords::passwords_with_placeholders;
pub use switch::had_auth;
use switch::{all_members_request_certificates, http_warning};

/// A planned change to a role, a user, or etcd's auth setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessChange {
    /// The role, user or setting that the change applies to.
    pub of: Subject,
    /// The kind of change, or `None` if someone else created the subject and the plan leaves it alone.
    pub verb: Option<Verb>,
    /// Human-readable details, such as `+ role reader`.
    pub detail: Vec<String>,
}

/// Precedes the name of a user's role in [`AccessChange::detail`]. Saved plans store this text, so do not reword it.
const ROLE_LABEL: &str = "role ";
/// Precedes `ROLE_LABEL` if an existing user gains the role. Saved plans store this text too.
const GAINED: &str = "+ ";

/// Returns true if this entry of [`AccessChange::detail`] grants a user the `root` role. It has to
/// read the wording, because that is all that a saved plan stores.
pub fn gives_root(part: &str) -> bool {
    part.trim_start_matches(GAINED).strip_prefix(ROLE_LABEL) == Some(ROOT)
}

/// The target of an `AccessChange`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Subject {
    /// Whether etcd checks permissions.
    Auth,
    /// The role with this name.
    Role(String),
    /// The user with this name.
    User(String),
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Subject::Auth => f.write_str("auth"),
            Subject::Role(name) => write!(f, "role {name}"),
            Subject::User(name) => write!(f, "user {name}"),
        }
    }
}

/// The part of a plan that deals with users, roles and the auth setting.
#[derive(Debug, Default)]
pub struct Changes {
    /// The changes to display in the plan.
    pub shown: Vec<AccessChange>,
    /// The users that are only recreated because auth was disabled, although nothing is known to differ.
    pub precautions: BTreeSet<Subject>,
    /// Steps that grant access, change passwords, and enable or disable auth. They precede all restarts, so the
    /// revocations are included here too if the plan enables auth or must close watches.
    pub gives: Vec<Step>,
    /// Steps that revoke access.
    pub takes: Vec<Step>,
    /// Whether all members must restart to close the watches that were opened before these changes.
    pub restarts: bool,
    /// The users whose open watches must be closed, because they lose read access or a password.
    pub disconnected: BTreeSet<String>,
    /// The users and roles of others, as the journal will list them. `None` if they are unknown.
    pub kept: Option<BTreeSet<Account>>,
    /// Those of `appeared` that stay drift after this plan. `None` if they are unknown.
    pub undecided: Option<BTreeSet<Account>>,
    /// The users and roles of a released or restored stack, which the journal will list as the stack's own.
    pub adopted: Option<AuthRecord>,
    /// The users and roles that others have created since the last apply, and that the plan leaves alone.
    pub appeared: Vec<AccessChange>,
    /// Why the plan cannot be applied.
    pub blocked: Vec<Blocked>,
    /// Warnings to show with the plan.
    pub warnings: Vec<Warning>,
    /// The reads that failed.
    pub failed_reads: Vec<FailedRead>,
    /// Whether the changes are deferred to the next plan, for example because etcd cannot be queried yet.
    pub later: bool,
}

/// Defers the changes to the next plan, which can see the users and roles in the restored data. Only the users that are
/// known to be unwanted are deleted at once.
fn deferred_to_next_plan(desired: &Desired, live: &Live) -> Changes {
    let deletions = restored::deletion_step(desired, live);
    Changes {
        later: is_managed(desired, live) || deletions.is_some(),
        gives: Vec::from_iter(deletions),
        kept: recorded_others(live),
        ..Changes::default()
    }
}

fn recorded_others(live: &Live) -> Option<BTreeSet<Account>> {
    live.journal.found()?.accounts.kept.clone()
}

/// Defers all changes until after a restore. If the restore is just beginning, also records the current users and roles
/// of others, so that the run can tell which ones the restored data adds.
pub fn before_restore(desired: &Desired, observed: &Observed) -> Changes {
    let mut changes = deferred_to_next_plan(desired, &observed.live);
    let journal = observed.live.journal.found();
    if let Members::Read(EtcdState { auth: Fetched::Found(current), .. }) = &observed.members
        && changes.later
        && journal.and_then(Journal::unfinished_restore).is_none()
    {
        let wanted = with_root_user_and_role(desired.stack.auth.clone().unwrap_or_default());
        let recorded = journal.map_or_default(|journal| journal.auth.clone());
        changes.track_others(current, &wanted, &recorded, journal, false);
    }
    changes
}

/// Whether the etcd cluster has been bootstrapped.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cluster {
    Existing,
    New,
}

/// Plans the changes to users, roles and auth.
pub fn changes(desired: &Desired, observed: &Observed, intent: &Intent, cluster: Cluster) -> Changes {
    if cluster == Cluster::New && observed.live.is_restored() {
        return deferred_to_next_plan(desired, &observed.live);
    }
    // A new cluster has no users or roles, so ignore those that the journal recorded for an earlier cluster.
    let journal = if cluster == Cluster::Existing { observed.live.journal.found() } else { None };
    let released = released::accounts_to_adopt(desired, &observed.live, intent);
    let warning = released.as_ref().and_then(|_| released::warning(desired));
    let adopted = released.or_else(|| restored::accounts_to_adopt(desired, journal?, &observed.members));
    let recorded = adopted.clone().or_else(|| Some(journal?.auth.clone())).unwrap_or_default();
    if desired.stack.auth.is_none() && !journal.is_some_and(Journal::manages_auth) {
        return Changes::default();
    }
    let mut changes = Changes { kept: recorded_others(&observed.live), adopted, ..Changes::default() };
    changes.warnings.extend(warning);
    let enables = desired.stack.auth.as_ref().is_some_and(|auth| auth.enabled);
    match live_auth(desired, observed, cluster) {
        Ok(Some(current)) if enables && !current.enabled && !all_members_request_certificates(observed) => {
            changes.later = true;
        }
        Ok(Some(current)) => {
            let wanted = with_root_user_and_role(desired.stack.auth.clone().unwrap_or_default());
            let origin = if observed.live.is_restored() {
                "restored from a snapshot or created by others"
            } else {
                "created by others"
            };
            let applied = journal.and_then(|journal| parse_applied_stack(&journal.run.as_ref()?.stack)?.auth);
            let is_serving = observed.live.object(&desired.names.client_service()).is_some();
            let comparison = AuthComparison {
                applied: applied.as_ref(),
                wanted: &wanted,
                current: &current,
                recorded: &recorded,
                delete: &intent.delete,
                revived: &journal.map_or_default(others::revived),
                origin,
                distrusts_passwords: enables && !current.enabled && is_serving,
            };
            let edits = comparison.subject_changes(
                &passwords_with_placeholders(desired, &observed.live, &current, &recorded),
                &mut changes,
            );
            let is_recovery =
                journal.is_some_and(|journal| restored::is_recovery_of_own_backup(desired, journal));
            changes.track_others(&current, &wanted, &recorded, journal, is_recovery);
            let enable = changes.toggle_auth(&wanted, &current, &recorded, journal, is_serving);
            let stays_enabled = current.enabled && (enables || !recorded.enabled);
            // Hibernation closes every watch by itself.
            if stays_enabled && !desired.stack.hibernate {
                changes.disconnected = watches::users_to_disconnect(&current, &wanted, &edits);
                changes.restarts = !changes.disconnected.is_empty() && !desired.names.data_in_pods;
            }
            if enable.is_some() && is_serving {
                changes.warnings.extend(http_warning(desired));
            }
            changes.add_steps(edits, enable, is_serving);
        }
        Ok(None) => changes.later = true,
        Err(failed_read) => changes.failed_reads.push(failed_read),
    }
    changes
}

/// Predicts what will block the plan that follows a restore or move, given the users in the incoming data.
pub(super) fn blockers_after_restore(desired: &Desired, live: &Live, current: &Auth) -> Vec<Blocked> {
    let recorded = live.journal.found().map_or_default(Journal::auth_after_restore);
    let wanted = with_root_user_and_role(desired.stack.auth.clone().unwrap_or_default());
    let mut changes = Changes::default();
    let compared = AuthComparison {
        wanted: &wanted,
        applied: None,
        current,
        recorded: &recorded,
        delete: &BTreeSet::new(),
        revived: &BTreeSet::new(),
        origin: "",
        distrusts_passwords: false,
    };
    compared.subject_changes(&passwords_with_placeholders(desired, live, current, &recorded), &mut changes);
    changes.blocked
}

/// Returns true if the stack file has an `[auth]` section, or the journal records auth changes by earlier runs.
fn is_managed(desired: &Desired, live: &Live) -> bool {
    desired.stack.auth.is_some() || live.journal.found().is_some_and(Journal::manages_auth)
}

/// Returns the cluster's current users and roles.
///
/// Returns `None` if etcd cannot be queried yet: no member is running, there is no quorum, or the operator
/// certificate has yet to be reissued for `root`.
fn live_auth(desired: &Desired, observed: &Observed, cluster: Cluster) -> Result<Option<Auth>, FailedRead> {
    let operator = certificate_in(&observed.live, &desired.names.operator_secret());
    let is_root = operator.is_none_or(|facts| facts.subject == ROOT);
    match &observed.members {
        Members::Read(EtcdState { auth: Fetched::Found(auth), .. }) => Ok(Some(auth.clone())),
        Members::Read(EtcdState { auth: Fetched::Failed(reason), .. }) if is_root => {
            Err(FailedRead::read("the list of users and roles", reason))
        }
        // This happens with a recording of a stack that did not manage users and roles.
        Members::Read(EtcdState { auth: Fetched::NotRead, linearizable: true, .. }) => {
            Ok(Some(Auth::default()))
        }
        _ => Ok((cluster == Cluster::New).then(Auth::default)),
    }
}

/// Adds the `root` user and role where they are needed. etcd refuses to enable auth without them.
fn with_root_user_and_role(mut wanted: Auth) -> Auth {
    let all = BTreeSet::from([ROOT.to_owned()]);
    if wanted.enabled {
        wanted.users.insert(ROOT.to_owned(), User { roles: all, password_secret: None });
    }
    if wanted.users.values().any(|user| user.roles.contains(ROOT)) {
        wanted.roles.insert(ROOT.to_owned(), BTreeMap::new());
    }
    wanted
}
