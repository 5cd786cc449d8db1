//! Compares each role and user in the stack file with those in etcd, and lists the changes to each.

use std::collections::{BTreeMap, BTreeSet};

use super::{AccessChange, Changes, GAINED, ROLE_LABEL, Subject, passwords::PLACEHOLDER_UID};
use crate::{
    plan::{Action, Cost, Verb},
    value::{
        access::{Access, Auth, Change, Keys, ROOT, SecretVersion, User},
        object::{Kind, Named},
    },
    world::observed::{
        Lookup, Password,
        journal::{Account, AuthRecord},
    },
};

/// The changes to one role or user.
#[derive(Default)]
pub(super) struct SubjectChanges {
    pub gives: Vec<Action>,
    pub password: Option<Action>,
    pub takes: Vec<Action>,
    pub costs: Vec<Cost>,
    /// Whether the role or user is deleted for good, as opposed to being recreated.
    pub is_deletion: bool,
    /// Whether a password that the user may have had stops working.
    pub ends_password: bool,
    /// Whether an existing user is recreated because any client could have set its password.
    is_distrusted: bool,
    details: Vec<String>,
}

pub(super) fn auth_action(change: Change) -> Action {
    Action::ChangeAuth { change, password: None }
}

/// The inputs for comparing the desired users and roles with those in etcd.
pub(super) struct AuthComparison<'a> {
    pub wanted: &'a Auth,
    /// The users and roles in the last run's stack file, if it is known.
    pub applied: Option<&'a Auth>,
    pub current: &'a Auth,
    pub recorded: &'a AuthRecord,
    pub delete: &'a BTreeSet<Named>,
    /// The users and roles that runs have deleted, and that a restore may have brought back.
    pub revived: &'a BTreeSet<Account>,
    /// A phrase for messages that explains the origin of roles and users missing from the journal.
    pub origin: &'a str,
    /// Whether the plan enables auth on a cluster that clients can reach. Until then, any client can set any password.
    pub distrusts_passwords: bool,
}

impl AuthComparison<'_> {
    /// Returns the changes to each role, followed by the changes to each user.
    pub(super) fn subject_changes(
        &self,
        passwords: &BTreeMap<String, Lookup<Password>>,
        changes: &mut Changes,
    ) -> Vec<(Subject, SubjectChanges)> {
        let AuthComparison { wanted, current, recorded, .. } = self;
        let mut all = Vec::new();
        let mut add = |of: Subject, verb: Option<Verb>, edits: SubjectChanges, changes: &mut Changes| {
            if verb.is_none() || !edits.details.is_empty() {
                changes.shown.push(AccessChange { of: of.clone(), verb, detail: edits.details.clone() });
            }
            if edits.is_distrusted && edits.details.len() == 1 {
                changes.precautions.insert(of.clone());
            }
            all.push((of, edits));
        };
        let verb = |is_there: bool| Some(if is_there { Verb::Update } else { Verb::Create });
        for (name, permissions) in &wanted.roles {
            let existing = current.roles.get(name);
            add(
                Subject::Role(name.clone()),
                verb(existing.is_some()),
                compare_role(name, permissions, existing),
                changes,
            );
        }
        for name in current.roles.keys().filter(|name| !wanted.roles.contains_key(*name)) {
            let (verb, edits) =
                self.delete_or_keep(Account::Role(name.clone()), recorded.roles.contains(name));
            add(Subject::Role(name.clone()), verb, edits, changes);
        }
        for (name, user) in &wanted.users {
            let existing = current.users.get(name);
            let edits = compare_user(name, user, self, passwords, changes);
            add(Subject::User(name.clone()), verb(existing.is_some()), edits, changes);
        }
        for name in current.users.keys().filter(|name| !wanted.users.contains_key(*name)) {
            let (verb, edits) =
                self.delete_or_keep(Account::User(name.clone()), recorded.users.contains_key(name));
            add(Subject::User(name.clone()), verb, edits, changes);
        }
        all
    }

    /// Handles a role or user that exists in etcd but not in the stack file. It is deleted only if this tool created it
    /// or had deleted it before a restore, or if its deletion was requested. etcd does not allow deleting `root` while
    /// auth is enabled.
    fn delete_or_keep(&self, account: Account, is_ours: bool) -> (Option<Verb>, SubjectChanges) {
        let is_revived = self.revived.contains(&account);
        let (named, change) = match account {
            Account::Role(role) => {
                (Named { kind: Kind::Role, name: role.clone() }, Change::DeleteRole { role })
            }
            Account::User(user) => {
                (Named { kind: Kind::User, name: user.clone() }, Change::DeleteUser { user })
            }
        };
        let stays_on = self.current.enabled && !self.recorded.enabled;
        let is_asked = self.delete.contains(&named);
        if (named.name == ROOT && stays_on) || !(is_ours || is_revived || is_asked) {
            let details = vec![format!("not in the stack file, and {}: it is kept", self.origin)];
            return (None, SubjectChanges { details, ..SubjectChanges::default() });
        }
        let (detail, costs) = if is_ours {
            ("no longer in the stack file", Vec::new())
        } else if is_revived {
            ("deleted by an earlier run, and brought back by the restore", Vec::new())
        } else {
            (self.origin, vec![Cost::Deletion { object: named }])
        };
        let details = vec![detail.to_owned()];
        let takes = vec![auth_action(change)];
        (
            Some(Verb::Delete),
            SubjectChanges { takes, costs, details, is_deletion: true, ..SubjectChanges::default() },
        )
    }
}

/// Plans the changes to one role. A permission that changes from read to write, or the reverse, is first
/// widened to both and narrowed later.
fn compare_role(
    name: &str,
    permissions: &BTreeMap<Keys, Access>,
    existing: Option<&BTreeMap<Keys, Access>>,
) -> SubjectChanges {
    let role = || name.to_owned();
    let grant = |keys: &Keys, access| auth_action(Change::Grant { role: role(), keys: keys.clone(), access });
    let mut edits = SubjectChanges::default();
    let nothing = BTreeMap::new();
    if existing.is_none() {
        edits.gives.push(auth_action(Change::AddRole { role: role() }));
        if name == ROOT {
            edits.details.push("can read and write everything".to_owned());
        }
    }
    let sign = if existing.is_none() { "" } else { "+ " };
    let existing = existing.unwrap_or(&nothing);
    for (keys, access) in permissions {
        let old = existing.get(keys).copied();
        let widened = old.map_or(*access, |old| old.with(*access));
        if old != Some(widened) {
            edits.gives.push(grant(keys, widened));
        }
        if widened != *access {
            edits.takes.push(grant(keys, *access));
        }
        match old {
            None => edits.details.push(format!("{sign}{access} {keys}")),
            Some(old) if old != *access => edits.details.push(format!("{old} -> {access} {keys}")),
            Some(_) => {}
        }
    }
    for (keys, access) in existing.iter().filter(|(keys, _)| name != ROOT && !permissions.contains_key(keys))
    {
        edits.takes.push(auth_action(Change::Revoke { role: role(), keys: keys.clone() }));
        edits.details.push(format!("- {access} {keys}"));
    }
    if edits.details.is_empty() && !edits.gives.is_empty() {
        edits.details.push("has no permissions yet".to_owned());
    }
    edits
}

/// Plans the changes to one user.
///
/// If the user has a password, its entry in the journal holds the version of the password Secret. etcd cannot add or
/// remove an existing user's password, so either change recreates the user.
///
/// If passwords are distrusted, every user is recreated, except those that someone else created.
fn compare_user(
    name: &str,
    wanted: &User,
    AuthComparison { applied, current, recorded, distrusts_passwords, .. }: &AuthComparison<'_>,
    passwords: &BTreeMap<String, Lookup<Password>>,
    changes: &mut Changes,
) -> SubjectChanges {
    let user = || name.to_owned();
    let existing = current.users.get(name);
    let recorded = recorded.users.get(name);
    let secret = wanted.password_secret.as_ref();
    let had_password = recorded.is_some_and(Option::is_some);
    let is_distrusted = *distrusts_passwords && (recorded.is_some() || existing.is_none());
    let may_stay = if had_password == secret.is_some() && !is_distrusted { existing } else { None };
    // Someone who names another Secret may be replacing a leaked password, which must not stay valid.
    let applied_secret = applied.and_then(|applied| applied.users.get(name)?.password_secret.as_ref());
    let may_keep_password =
        may_stay.is_some() && applied_secret.is_none_or(|applied| Some(applied) == secret);
    let version = secret.and_then(|secret| {
        changes.password_secret_version(name, secret, passwords.get(secret)?, may_keep_password)
    });
    // A restored user may have no password. etcd would then silently ignore a password change, so recreate the user.
    let is_restored = recorded == Some(&Some(SecretVersion::UNKNOWN));
    let kept = if is_restored && version.is_some() { None } else { may_stay };
    let mut edits = SubjectChanges::default();
    if kept.is_none() {
        // A client could still create a distrusted user that is missing now. Deleting it in any case also gives a
        // resumed run the same actions.
        if existing.is_some() || is_distrusted {
            edits.gives.push(auth_action(Change::DeleteUser { user: user() }));
        }
        if let Some(existing) = existing {
            edits.ends_password = recorded != Some(&None);
            edits.is_distrusted = is_distrusted;
            let how = if secret.is_some() { "with a password" } else { "without a password" };
            let why = if is_distrusted {
                ", because any client can set a password while auth is disabled"
            } else if is_restored {
                ", because the snapshot may have a different password: its clients are briefly refused"
            } else {
                ": its clients are briefly refused"
            };
            edits.details.push(format!("recreated {how}{why}"));
            edits
                .details
                .extend(existing.roles.difference(&wanted.roles).map(|role| format!("- {ROLE_LABEL}{role}")));
        }
        let change = Change::AddUser { user: user(), password_secret: secret.cloned() };
        edits.gives.push(Action::ChangeAuth { change, password: version.clone() });
    }
    let nothing = BTreeSet::new();
    let roles = kept.map_or(&nothing, |existing| &existing.roles);
    let sign = if existing.is_none() { "" } else { GAINED };
    for role in wanted.roles.difference(roles) {
        edits.gives.push(auth_action(Change::GiveRole { user: user(), role: role.clone() }));
        if existing.is_none_or(|existing| !existing.roles.contains(role)) {
            edits.details.push(format!("{sign}{ROLE_LABEL}{role}"));
        }
    }
    if name != ROOT {
        for role in roles.difference(&wanted.roles) {
            edits.takes.push(auth_action(Change::TakeRole { user: user(), role: role.clone() }));
            edits.details.push(format!("- {ROLE_LABEL}{role}"));
        }
    }
    if let (Some(_), Some(secret), Some(version), Some(Some(recorded))) = (kept, secret, version, recorded)
        && version != *recorded
    {
        let change = Change::ChangePassword { user: user(), password_secret: secret.clone() };
        edits.ends_password = version.uid != PLACEHOLDER_UID;
        edits.details.push(if version.uid == PLACEHOLDER_UID {
            format!(
                "keeps the password from the application's Secret. To change the password, edit \
                 Secret/{secret} afterwards"
            )
        } else {
            format!(
                "new password, because Secret/{secret} has changed: the old password stops working \
                 immediately"
            )
        });
        edits.password = Some(Action::ChangeAuth { change, password: Some(version) });
    }
    if edits.details.is_empty() && !edits.gives.is_empty() {
        edits.details.push("without any role".to_owned());
    }
    edits
}
