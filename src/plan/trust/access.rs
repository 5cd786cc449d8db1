//! Plans changes to etcd's users and roles by comparing the stack file with the cluster.
//!
//! A client must not temporarily lose access that it has both before and after the change, so grants come first
//! and revocations last. Auth is enabled only after both. Every member then restarts, because etcd does not
//! check permissions on watches that are already open.
//!
//! Roles and users that this tool did not create are kept, unless the user asks to delete them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use serde::{Deserialize, Serialize};

use crate::{
    desired::{Desired, enables_auth, parse_applied_stack},
    plan::{
        Action, Blocked, Code, Command, Cost, Intent, Step, Verb, Warning, WarningCode,
        model::facts::certificate_in,
    },
    value::{
        access::{Access, Auth, Change, Keys, ROOT, SecretVersion, User},
        certificate::Side,
        object::{Kind, Named},
        shell::{backquoted, quoted, sanitize_untrusted},
    },
    world::observed::{
        EtcdReading, Journal, Live, Lookup, Members, Observed, Password, Pod, Unread, journal::Made,
    },
};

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

/// Returns true if this entry of [`AccessChange::detail`] grants a user the `root` role.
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
    /// Steps that grant access, change passwords, and enable or disable auth. If the plan enables auth, the
    /// revocations are included here too, because they must come first.
    pub gives: Vec<Step>,
    /// Steps that revoke access.
    pub takes: Vec<Step>,
    /// Whether all members must restart to close the watches that were opened before auth was enabled.
    pub restarts: bool,
    /// Why the plan cannot be applied.
    pub blocked: Vec<Blocked>,
    /// Warnings to show with the plan.
    pub warnings: Vec<Warning>,
    /// The reads that failed.
    pub unread: Vec<Unread>,
    /// Whether the changes are deferred to the next plan, for example because etcd cannot be queried yet.
    pub later: bool,
}

/// Defers all changes to the next plan, which can see the users and roles in the restored data.
pub fn deferred_to_next_plan(desired: &Desired, live: &Live) -> Changes {
    Changes { later: is_managed(desired, live), ..Changes::default() }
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
    let made = journal.map(|journal| journal.auth.clone()).unwrap_or_default();
    let mut changes = Changes::default();
    if desired.stack.auth.is_none() && made.is_nothing() {
        return changes;
    }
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
            let comparison = AuthComparison {
                applied: applied.as_ref(),
                wanted: &wanted,
                current: &current,
                made: &made,
                delete: &intent.delete,
                origin,
            };
            let edits = comparison.subject_changes(
                &passwords_with_placeholders(desired, &observed.live, &current, &made),
                &mut changes,
            );
            let is_serving = observed.live.object(&desired.names.client_service()).is_some();
            let enable = changes.toggle_auth(&wanted, &current, &made, journal, is_serving);
            let revokes = edits.iter().any(|(_, edits)| edits.revokes_access());
            if revokes && current.enabled && (enables || !made.enabled) {
                changes.warnings.push(WarningCode::OpenWatchesKeepAccess.warning(format!(
                    "watches that are already open keep their access: to close them, run {} afterwards",
                    Command::restart()
                )));
            }
            if enable.is_some() && is_serving {
                changes.warnings.extend(tampering_warning(&wanted, &current, &made));
                changes.warnings.extend(http_warning(desired));
            }
            changes.add_steps(edits, enable);
        }
        Ok(None) => changes.later = true,
        Err(unread) => changes.unread.push(unread),
    }
    changes
}

/// Predicts what will block the plan that follows a restore or move, given the users in the incoming data.
pub(super) fn blockers_after_restore(desired: &Desired, live: &Live, current: &Auth) -> Vec<Blocked> {
    let made = live.journal.found().map(Journal::auth_after_restore).unwrap_or_default();
    let wanted = with_root_user_and_role(desired.stack.auth.clone().unwrap_or_default());
    let mut changes = Changes::default();
    let compared = AuthComparison {
        wanted: &wanted,
        applied: None,
        current,
        made: &made,
        delete: &BTreeSet::new(),
        origin: "",
    };
    compared.subject_changes(&passwords_with_placeholders(desired, live, current, &made), &mut changes);
    changes.blocked
}

/// A placeholder UID for a password Secret that the plan has not created yet.
const PLACEHOLDER_UID: &str = "generated";

/// Returns the existing password Secrets, plus placeholders for those that the plan will create.
///
/// A newly generated password could lock out a user that already has a password. So that user's missing Secret is only
/// recreated if the password can be recovered from the Secret that the application mounts.
fn passwords_with_placeholders(
    desired: &Desired,
    live: &Live,
    current: &Auth,
    made: &Made,
) -> BTreeMap<String, Lookup<Password>> {
    let mut all = live.passwords.clone();
    for user in &desired.stack.tls.users {
        let has_no_password =
            !current.users.contains_key(&user.name) || made.users.get(&user.name) == Some(&None);
        if let Some(name) = &user.generated
            && super::bindings::can_recover_password(desired, live, name)
                .is_some_and(|is_recoverable| is_recoverable || has_no_password)
        {
            let secret = SecretVersion { uid: PLACEHOLDER_UID.to_owned(), version: String::new() };
            all.insert(name.clone(), Lookup::Found(Password { secret, is_set: true, is_too_long: false }));
        }
    }
    all
}

/// Warns that enabling auth locks out HTTP API clients whose certificates have a common name. We cannot tell
/// which API a client uses, so the warning lists every such user.
fn http_warning(desired: &Desired) -> Option<Warning> {
    let tls = &desired.stack.tls;
    let named = tls.users.iter().filter_map(|user| user.common_name()).map(backquoted);
    let named = named
        .reduce(|list, name| format!("{list}, {name}"))
        .or_else(|| tls.existing.client.as_ref().map(|_| "any client".to_owned()))?;
    Some(WarningCode::HttpClientsLockedOut.warning(format!(
        "with auth enabled, etcd's HTTP API refuses every certificate that has a common name. If {named} \
         uses that API, as Patroni and APISIX do, it will be locked out. First give that client a \
         password, and set `login = \"password\"` so that its certificate has no common name"
    )))
}

/// Returns true if the stack file has an `[auth]` section, or the journal records auth changes by earlier runs.
pub fn is_managed(desired: &Desired, live: &Live) -> bool {
    desired.stack.auth.is_some() || live.journal.found().is_some_and(|journal| !journal.auth.is_nothing())
}

/// Returns true if auth was enabled when the last run finished, even if it was enabled before the adoption.
pub fn had_auth(journal: &Journal) -> bool {
    let finished = journal.run.as_ref().filter(|run| run.finished_at.is_some());
    journal.auth.enabled || finished.is_some_and(|run| enables_auth(&run.stack))
}

/// Warns that, while auth was disabled, any client could have set a password for the users that this tool created.
fn tampering_warning(wanted: &Auth, current: &Auth, made: &Made) -> Option<Warning> {
    let kept = wanted
        .users
        .keys()
        .filter(|name| current.users.contains_key(*name) && made.users.contains_key(*name));
    let names: Vec<String> = kept.map(|name| backquoted(name)).collect();
    (!names.is_empty()).then(|| {
        WarningCode::PasswordsMayBeTampered.warning(format!(
            "while auth is disabled, any client can set a password for {}, and that password stays valid \
             after auth is enabled. If this may have happened, first run `etcdctl user delete NAME` for \
             each of these users",
            names.join(", ")
        ))
    })
}

/// Returns the cluster's current users and roles.
///
/// Returns `None` if etcd cannot be queried yet: no member is running, there is no quorum, or the operator
/// certificate has yet to be reissued for `root`.
fn live_auth(desired: &Desired, observed: &Observed, cluster: Cluster) -> Result<Option<Auth>, Unread> {
    let operator = certificate_in(&observed.live, &desired.names.operator_secret());
    let is_root = operator.is_none_or(|facts| facts.subject == ROOT);
    match &observed.members {
        Members::Read(EtcdReading { auth: Lookup::Found(auth), .. }) => Ok(Some(auth.clone())),
        Members::Read(EtcdReading { auth: Lookup::Failed(reason), .. }) if is_root => {
            Err(Unread::read("the list of users and roles", reason))
        }
        // This happens with a recording of a stack that did not manage users and roles.
        Members::Read(EtcdReading { auth: Lookup::Absent, linearizable: true, .. }) => {
            Ok(Some(Auth::default()))
        }
        _ => Ok((cluster == Cluster::New).then(Auth::default)),
    }
}

/// Returns true if every member requests a client certificate. Once auth is enabled, a member that still runs
/// with older TLS settings would reject all clients, including this tool.
fn all_members_request_certificates(observed: &Observed) -> bool {
    let asks = |pod: &Pod| {
        let handshake = observed.handshakes.get(&pod.name).and_then(|handshake| handshake.get(&Side::Client));
        !pod.plain.contains(&Side::Client) && handshake.is_none_or(|handshake| handshake.accepts.is_some())
    };
    observed.live.pods.found().into_iter().flatten().all(asks)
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

/// The changes to one role or user.
#[derive(Default)]
struct SubjectChanges {
    gives: Vec<Action>,
    password: Option<Action>,
    takes: Vec<Action>,
    costs: Vec<Cost>,
    details: Vec<String>,
}

impl SubjectChanges {
    /// Returns true if a client may lose access through a revocation, a new password or a recreated user.
    fn revokes_access(&self) -> bool {
        let deletes =
            |action: &Action| matches!(action, Action::ChangeAuth { change: Change::DeleteUser { .. }, .. });
        !self.takes.is_empty() || self.password.is_some() || self.gives.iter().any(deletes)
    }
}

fn auth_action(change: Change) -> Action {
    Action::ChangeAuth { change, password: None }
}

/// The inputs for comparing the desired users and roles with those in etcd.
struct AuthComparison<'a> {
    wanted: &'a Auth,
    /// The users and roles in the last run's stack file, if it is known.
    applied: Option<&'a Auth>,
    current: &'a Auth,
    made: &'a Made,
    delete: &'a BTreeSet<Named>,
    /// A phrase for messages that explains the origin of roles and users missing from the journal.
    origin: &'a str,
}

impl AuthComparison<'_> {
    /// Returns the changes to each role, followed by the changes to each user.
    fn subject_changes(
        &self,
        passwords: &BTreeMap<String, Lookup<Password>>,
        changes: &mut Changes,
    ) -> Vec<(Subject, SubjectChanges)> {
        let AuthComparison { wanted, current, made, .. } = self;
        let mut all = Vec::new();
        let mut add = |of: Subject, verb: Option<Verb>, edits: SubjectChanges, changes: &mut Changes| {
            if verb.is_none() || !edits.details.is_empty() {
                changes.shown.push(AccessChange { of: of.clone(), verb, detail: edits.details.clone() });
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
            let (verb, edits) = self.delete_or_keep(Kind::Role, name, made.roles.contains(name));
            add(Subject::Role(name.clone()), verb, edits, changes);
        }
        for (name, user) in &wanted.users {
            let existing = current.users.get(name);
            let is_theirs = existing.is_some() && !made.users.contains_key(name);
            if is_theirs && wanted.enabled && !current.enabled && user.password_secret.is_none() {
                let end_of_flags = if name.starts_with('-') { "-- " } else { "" };
                changes.warnings.push(WarningCode::UserCreatedByOthers.warning(format!(
                    "someone else created the user {}, and may know a password that will work once auth \
                     is enabled. If you did not expect this user, run `etcdctl user delete \
                     {end_of_flags}{}` first",
                    backquoted(name),
                    quoted(name)
                )));
            }
            let edits = compare_user(name, user, self, passwords, changes);
            add(Subject::User(name.clone()), verb(existing.is_some()), edits, changes);
        }
        for name in current.users.keys().filter(|name| !wanted.users.contains_key(*name)) {
            let (verb, edits) = self.delete_or_keep(Kind::User, name, made.users.contains_key(name));
            add(Subject::User(name.clone()), verb, edits, changes);
        }
        all
    }

    /// Handles a role or user that exists in etcd but not in the stack file. It is deleted only if this tool
    /// created it or its deletion was requested. etcd does not allow deleting `root` while auth is enabled.
    fn delete_or_keep(&self, kind: Kind, name: &str, is_ours: bool) -> (Option<Verb>, SubjectChanges) {
        let named = Named { kind, name: name.to_owned() };
        let stays_on = self.current.enabled && !self.made.enabled;
        let asked = self.delete.contains(&named);
        if (name == ROOT && stays_on) || (!is_ours && !asked) {
            let details = vec![format!("not in the stack file, and {}: it is kept", self.origin)];
            return (None, SubjectChanges { details, ..SubjectChanges::default() });
        }
        let change = match kind {
            Kind::Role => Change::DeleteRole { role: name.to_owned() },
            _ => Change::DeleteUser { user: name.to_owned() },
        };
        let costs = if is_ours { Vec::new() } else { vec![Cost::Deletion { object: named }] };
        let details = vec![if is_ours { "no longer in the stack file" } else { self.origin }.to_owned()];
        (
            Some(Verb::Delete),
            SubjectChanges { takes: vec![auth_action(change)], costs, details, ..SubjectChanges::default() },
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
fn compare_user(
    name: &str,
    wanted: &User,
    AuthComparison { applied, current, made, .. }: &AuthComparison<'_>,
    passwords: &BTreeMap<String, Lookup<Password>>,
    changes: &mut Changes,
) -> SubjectChanges {
    let user = || name.to_owned();
    let existing = current.users.get(name);
    let recorded = made.users.get(name);
    let secret = wanted.password_secret.as_ref();
    let had_password = recorded.is_some_and(Option::is_some);
    let may_stay = if had_password == secret.is_some() { existing } else { None };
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
        if let Some(existing) = existing {
            edits.gives.push(auth_action(Change::DeleteUser { user: user() }));
            let how = if secret.is_some() { "with a password" } else { "without a password" };
            let why = if is_restored { ", because the snapshot may have a different password" } else { "" };
            edits.details.push(format!("recreated {how}{why}: its clients are briefly refused"));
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
        edits.details.push(format!("{sign}{ROLE_LABEL}{role}"));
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

impl Changes {
    /// Returns the version of the Secret that holds a user's password.
    ///
    /// Returns `None` if the Secret has no usable password. That blocks the plan, unless the user may keep the password
    /// that it has.
    fn password_secret_version(
        &mut self,
        user: &str,
        name: &str,
        secret: &Lookup<Password>,
        may_keep_password: bool,
    ) -> Option<SecretVersion> {
        let lacks = match secret {
            Lookup::Found(Password { is_too_long: true, .. }) => {
                &format!("has a password of more than {} bytes, which etcd refuses", Password::LONGEST)
            }
            Lookup::Found(Password { is_set: true, secret, .. }) => return Some(secret.clone()),
            Lookup::Failed(reason) => {
                self.unread.push(Unread::read(format!("`Secret/{name}`"), reason));
                return None;
            }
            Lookup::Found(_) => "has no key `password`",
            Lookup::Absent => "does not exist",
        };
        if may_keep_password {
            self.warnings.push(WarningCode::OldPasswordKept.warning(format!(
                "`Secret/{name}` {lacks}, so the user {} keeps its old password",
                backquoted(user)
            )));
            return None;
        }
        self.blocked.push(
            Blocked::because(
                Code::NoPassword,
                format!(
                    "`Secret/{name}` {lacks}, but the user {} needs a password from it",
                    backquoted(user)
                ),
                "store the password under `password` in that Secret, then plan again",
            )
            .with_stack_key("auth.users"),
        );
        None
    }

    fn show_auth_change(&mut self, verb: Option<Verb>, detail: &str) {
        self.shown.push(AccessChange { of: Subject::Auth, verb, detail: vec![detail.to_owned()] });
    }

    /// Adds the step that disables auth, or returns the step that enables it. Never disables auth that someone
    /// else enabled. `is_serving` is true if clients may have open watches.
    fn toggle_auth(
        &mut self,
        wanted: &Auth,
        current: &Auth,
        made: &Made,
        journal: Option<&Journal>,
        is_serving: bool,
    ) -> Option<Step> {
        match (current.enabled, wanted.enabled) {
            (false, true) => {
                let finished = journal.filter(|journal| journal.unfinished().is_none());
                if finished.is_some_and(had_auth) {
                    self.warn_that_auth_was_disabled();
                }
                return Some(self.plan_enabling_auth(is_serving));
            }
            (true, false) if made.enabled => self.plan_disabling_auth(),
            (true, false) => self.show_auth_change(None, "enabled by others: it stays enabled"),
            (true, true) | (false, false) => {}
        }
        None
    }

    fn warn_that_auth_was_disabled(&mut self) {
        let warning = "auth was disabled since the last apply: until it is enabled again, every client with a \
                       certificate can read and write everything";
        self.warnings.push(WarningCode::AuthFoundDisabled.warning(warning));
    }

    fn plan_enabling_auth(&mut self, is_serving: bool) -> Step {
        self.restarts = is_serving;
        let restarts =
            "; all members restart, because etcd does not enforce auth on watches that are already open";
        self.show_auth_change(
            Some(Verb::Update),
            &format!("off -> on{}", if is_serving { restarts } else { "" }),
        );
        let title = "enable auth: clients without a user are refused from now on";
        Step::new(title, vec![auth_action(Change::Enable)])
    }

    fn plan_disabling_auth(&mut self) {
        let warning = "the stack file no longer enables auth: every client with a certificate will be able to read \
                       and write everything";
        self.warnings.push(WarningCode::AuthDisabled.warning(warning));
        self.show_auth_change(Some(Verb::Update), "on -> off");
        let title = "disable auth: every client with a certificate can do everything from now on";
        self.gives.push(Step::new(title, vec![auth_action(Change::Disable)]));
    }

    /// Builds the steps in this order: grant access, disable auth, change passwords, revoke access, enable auth.
    fn add_steps(&mut self, edits: Vec<(Subject, SubjectChanges)>, enable: Option<Step>) {
        let titled = |verb: &str, subjects: Vec<&Subject>| {
            let names: Vec<String> = subjects.into_iter().map(Subject::to_string).collect();
            format!("{verb} {}", sanitize_untrusted(&names.join(", ")))
        };
        let gives: Vec<_> = edits.iter().filter(|(_, edits)| !edits.gives.is_empty()).collect();
        if !gives.is_empty() {
            let actions = gives.iter().flat_map(|(_, edits)| edits.gives.clone()).collect();
            let title = titled("grant access:", gives.iter().map(|(of, _)| of).collect());
            self.gives.insert(0, Step::new(title, actions));
        }
        let passwords = edits.iter().filter_map(|(of, edits)| Some((of, edits.password.clone()?)));
        self.gives.extend(passwords.map(|(of, action)| {
            Step::new(
                format!(
                    "change the password of {}: the old password stops working immediately",
                    sanitize_untrusted(&of.to_string())
                ),
                vec![action],
            )
        }));
        // Reverse the order, so that a role is revoked from its users before it is deleted.
        let takes: Vec<_> = edits.iter().rev().filter(|(_, edits)| !edits.takes.is_empty()).collect();
        if !takes.is_empty() {
            let actions = takes.iter().flat_map(|(_, edits)| edits.takes.clone()).collect();
            let costs = takes.iter().flat_map(|(_, edits)| edits.costs.clone());
            let title = titled("revoke access:", takes.iter().map(|(of, _)| of).collect());
            self.takes.push(Step::new(title, actions).costing(costs));
        }
        // Revoke access before enabling auth. Otherwise, watches that reconnect after the restarts would keep
        // the old permissions.
        if let Some(enable) = enable {
            self.gives.append(&mut self.takes);
            self.gives.push(enable);
        }
    }
}
