//! etcd's own users and roles: the wanted ones compared with those that are there.
//!
//! No client may lose access that it keeps. So whatever gives access comes first, and
//! whatever takes it away comes last. Auth is only enabled once all of that is done. Then
//! every member restarts, because watches that are already open are never checked.
//!
//! Roles and users that no run has created belong to others and are kept.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use serde::{Deserialize, Serialize};

use crate::{
    desired::{Desired, enables_auth},
    plan::{Action, Blocked, Code, Command, Cost, Intent, Step, Verb, model::facts::certificate_in},
    value::{
        access::{Access, Auth, Change, Keys, ROOT, SecretVersion, User},
        certificate::Side,
        object::{Kind, Named},
        shell::{backquoted, inert, quoted},
    },
    world::observed::{
        EtcdReading, Journal, Live, Lookup, Members, Observed, Password, Pod, Unread, journal::Made,
    },
};

/// What happens to a role, to a user, or to auth itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessChange {
    /// What it is about.
    pub of: Subject,
    /// What happens; `None` if it belongs to others and is kept.
    pub verb: Option<Verb>,
    /// More about it, in words.
    pub detail: Vec<String>,
}

/// Whether this part of [`AccessChange::detail`] gives a user the role that can do everything. Saved plans
/// store a detail as words, so their spelling is a part of that format.
pub fn gives_root(part: &str) -> bool {
    part.trim_start_matches("+ ").strip_prefix("role ") == Some(ROOT)
}

/// What a change of access is about.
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

/// What happens to users and roles, and what prevents it.
#[derive(Debug, Default)]
pub struct Changes {
    /// Each of them, for people.
    pub shown: Vec<AccessChange>,
    /// Gives access, then enables or disables auth. Before auth is enabled, it also takes access away.
    pub gives: Vec<Step>,
    /// Takes access away.
    pub takes: Vec<Step>,
    /// Whether all members restart: watches that are already open are never checked.
    pub restarts: bool,
    /// Why the plan cannot be applied.
    pub blocked: Vec<Blocked>,
    /// What a reviewer should know.
    pub warnings: Vec<String>,
    /// What could not be read.
    pub unread: Vec<Unread>,
    /// Whether etcd cannot be asked yet, so that the changes are planned later.
    pub later: bool,
}

/// No changes yet: users and roles come with the data, and the next plan compares them.
pub fn deferred_to_next_plan(desired: &Desired, live: &Live) -> Changes {
    Changes { later: is_managed(desired, live), ..Changes::default() }
}

/// Plans all changes. `bootstrapped` says whether there is a cluster already.
pub fn changes(desired: &Desired, observed: &Observed, intent: &Intent, bootstrapped: bool) -> Changes {
    if !bootstrapped && observed.live.is_restored() {
        return deferred_to_next_plan(desired, &observed.live);
    }
    // A new cluster has no users or roles, whatever runs made of an earlier one.
    let journal = if bootstrapped { observed.live.journal.found() } else { None };
    let made = journal.map(|journal| journal.auth.clone()).unwrap_or_default();
    let mut changes = Changes::default();
    if desired.stack.auth.is_none() && made.is_nothing() {
        return changes;
    }
    let enables = desired.stack.auth.as_ref().is_some_and(|auth| auth.enabled);
    match live_auth(desired, observed, bootstrapped) {
        Ok(Some(there)) if enables && !there.enabled && !ask_for_certificates(observed) => {
            changes.later = true;
        }
        Ok(Some(there)) => {
            let wanted = with_root(desired.stack.auth.clone().unwrap_or_default());
            let origin = if observed.live.is_restored() {
                "restored from a snapshot or created by others"
            } else {
                "created by others"
            };
            let parts =
                Compared { wanted: &wanted, there: &there, made: &made, delete: &intent.delete, origin };
            let parts = parts.parts(&with_generated(desired, &observed.live, &there, &made), &mut changes);
            let serves = observed.live.object(&desired.names.client_service()).is_some();
            let enable = changes.switch(&wanted, &there, &made, journal, serves);
            let revokes = parts.iter().any(|(_, parts)| parts.revokes());
            if revokes && there.enabled && (enables || !made.enabled) {
                changes.warnings.push(format!(
                    "watches that are already open keep their access: to end them, run {} afterwards",
                    Command::restart()
                ));
            }
            if enable.is_some() && serves {
                changes.warnings.extend(tampering_warning(&wanted, &there, &made));
                changes.warnings.extend(http_warning(desired));
            }
            changes.steps(parts, enable);
        }
        Ok(None) => changes.later = true,
        Err(unread) => changes.unread.push(unread),
    }
    changes
}

/// Why the plan after a restore or a move will be blocked, if the data has these users.
pub(super) fn blocked_after(desired: &Desired, live: &Live, there: &Auth) -> Vec<Blocked> {
    let made = live.journal.found().map(Journal::users_in_other_data).unwrap_or_default();
    let (wanted, mut changes) =
        (with_root(desired.stack.auth.clone().unwrap_or_default()), Changes::default());
    let compared = Compared { wanted: &wanted, there, made: &made, delete: &BTreeSet::new(), origin: "" };
    compared.parts(&with_generated(desired, live, there, &made), &mut changes);
    changes.blocked
}

/// Stands for the UID of a Secret that the plan has yet to store.
const GENERATED: &str = "generated";

/// The passwords, with those that are about to be generated. A user that may have a password never gets another unasked.
fn with_generated(
    desired: &Desired,
    live: &Live,
    there: &Auth,
    made: &Made,
) -> BTreeMap<String, Lookup<Password>> {
    let mut all = live.passwords.clone();
    for user in &desired.stack.tls.users {
        let has_none = !there.users.contains_key(&user.name) || made.users.get(&user.name) == Some(&None);
        if let Some(name) = &user.generated
            && super::bindings::is_in_copy(desired, live, name).is_some_and(|is_known| is_known || has_none)
        {
            let secret = SecretVersion { uid: GENERATED.to_owned(), version: String::new() };
            all.insert(name.clone(), Lookup::Found(Password { secret, is_set: true, is_too_long: false }));
        }
    }
    all
}

/// Nothing says which API a client uses.
fn http_warning(desired: &Desired) -> Option<String> {
    let tls = &desired.stack.tls;
    let named = tls.users.iter().filter_map(|user| user.common_name()).map(backquoted);
    let named = named
        .reduce(|one, other| format!("{one}, {other}"))
        .or_else(|| tls.existing.client.as_ref().map(|_| "any client".to_owned()))?;
    Some(format!(
        "with auth, etcd's HTTP API refuses every certificate that has a common name. If {named} uses that API, as Patroni \
         and APISIX do, it is locked out: first give it a password, and a certificate with `login = \"password\"`"
    ))
}

/// Whether the stack file names users and roles, or runs have created any.
pub fn is_managed(desired: &Desired, live: &Live) -> bool {
    desired.stack.auth.is_some() || live.journal.found().is_some_and(|journal| !journal.auth.is_nothing())
}

/// Whether auth was enabled after the last run: by this tool, or before it adopted the cluster.
pub fn had_auth(journal: &Journal) -> bool {
    let finished = journal.run.as_ref().filter(|run| run.finished_at.is_some());
    journal.auth.enabled || finished.is_some_and(|run| enables_auth(&run.stack))
}

/// Warns that users which runs have created may not be as they were left.
fn tampering_warning(wanted: &Auth, there: &Auth, made: &Made) -> Option<String> {
    let kept =
        wanted.users.keys().filter(|name| there.users.contains_key(*name) && made.users.contains_key(*name));
    let names: Vec<String> = kept.map(|name| backquoted(name)).collect();
    (!names.is_empty()).then(|| {
        format!(
            "while auth is disabled, any client can set a password for {}, and it would stay valid: if you \
             can't rule that out, run `etcdctl user delete NAME` for each first",
            names.join(", ")
        )
    })
}

/// Users and roles as they are; `None` if etcd cannot be asked yet: no member runs, there is
/// no quorum, or the operator's certificate is for another user until this plan renews it.
fn live_auth(desired: &Desired, observed: &Observed, bootstrapped: bool) -> Result<Option<Auth>, Unread> {
    let operator = certificate_in(&observed.live, &desired.names.operator_secret());
    let is_root = operator.is_none_or(|facts| facts.subject == ROOT);
    match &observed.members {
        Members::Read(EtcdReading { auth: Lookup::Found(auth), .. }) => Ok(Some(auth.clone())),
        Members::Read(EtcdReading { auth: Lookup::Failed(reason), .. }) if is_root => {
            Err(Unread::read("the list of users and roles", reason))
        }
        // A recording of a stack that had nothing to do with them.
        Members::Read(EtcdReading { auth: Lookup::Absent, linearizable: true, .. }) => {
            Ok(Some(Auth::default()))
        }
        _ => Ok((!bootstrapped).then(Auth::default)),
    }
}

/// Whether every member asks clients for a certificate. One that has yet to restart with other
/// TLS settings would refuse everybody once auth is enabled, and this tool too.
fn ask_for_certificates(observed: &Observed) -> bool {
    let asks = |pod: &Pod| {
        let said = observed.handshakes.get(&pod.name).and_then(|said| said.get(&Side::Client));
        !pod.plain.contains(&Side::Client) && said.is_none_or(|said| said.accepts.is_some())
    };
    observed.live.pods.found().into_iter().flatten().all(asks)
}

/// etcd only enables auth if the user `root` has the role `root`.
fn with_root(mut wanted: Auth) -> Auth {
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
struct Parts {
    gives: Vec<Action>,
    password: Option<Action>,
    takes: Vec<Action>,
    costs: Vec<Cost>,
    words: Vec<String>,
}

impl Parts {
    /// Whether a client may lose access, also because its user is recreated.
    fn revokes(&self) -> bool {
        let deletes =
            |action: &Action| matches!(action, Action::ChangeAuth { change: Change::DeleteUser { .. }, .. });
        !self.takes.is_empty() || self.password.is_some() || self.gives.iter().any(deletes)
    }
}

fn action(change: Change) -> Action {
    Action::ChangeAuth { change, password: None }
}

/// What is wanted, next to what is there.
struct Compared<'a> {
    wanted: &'a Auth,
    there: &'a Auth,
    made: &'a Made,
    delete: &'a BTreeSet<Named>,
    /// Where roles and users come from that the journal does not have.
    origin: &'a str,
}

impl Compared<'_> {
    /// The changes to each role and user, roles first.
    fn parts(
        &self,
        passwords: &BTreeMap<String, Lookup<Password>>,
        changes: &mut Changes,
    ) -> Vec<(Subject, Parts)> {
        let Compared { wanted, there, made, .. } = self;
        let mut all = Vec::new();
        let mut add = |of: Subject, verb: Option<Verb>, parts: Parts, changes: &mut Changes| {
            if verb.is_none() || !parts.words.is_empty() {
                changes.shown.push(AccessChange { of: of.clone(), verb, detail: parts.words.clone() });
            }
            all.push((of, parts));
        };
        let verb = |is_there: bool| Some(if is_there { Verb::Update } else { Verb::Create });
        for (name, allows) in &wanted.roles {
            let has = there.roles.get(name);
            add(Subject::Role(name.clone()), verb(has.is_some()), role(name, allows, has), changes);
        }
        for name in there.roles.keys().filter(|name| !wanted.roles.contains_key(*name)) {
            let (verb, parts) = self.unwanted(Kind::Role, name, made.roles.contains(name));
            add(Subject::Role(name.clone()), verb, parts, changes);
        }
        for (name, user) in &wanted.users {
            let has = there.users.get(name);
            let is_theirs = has.is_some() && !made.users.contains_key(name);
            if is_theirs && wanted.enabled && !there.enabled && user.password_secret.is_none() {
                let end_of_flags = if name.starts_with('-') { "-- " } else { "" };
                changes.warnings.push(format!(
                    "someone else created the user {}, and any password that they gave it stays valid: if \
                     you did not expect this user, run `etcdctl user delete {end_of_flags}{}` first",
                    backquoted(name),
                    quoted(name)
                ));
            }
            let parts = self::user(name, user, has, made.users.get(name), passwords, changes);
            add(Subject::User(name.clone()), verb(has.is_some()), parts, changes);
        }
        for name in there.users.keys().filter(|name| !wanted.users.contains_key(*name)) {
            let (verb, parts) = self.unwanted(Kind::User, name, made.users.contains_key(name));
            add(Subject::User(name.clone()), verb, parts, changes);
        }
        all
    }

    /// Deletes a role or user that the stack file does not have, if a run created it or it
    /// was asked for. etcd keeps `root` while auth is enabled.
    fn unwanted(&self, kind: Kind, name: &str, is_ours: bool) -> (Option<Verb>, Parts) {
        let named = Named { kind, name: name.to_owned() };
        let stays_on = self.there.enabled && !self.made.enabled;
        let asked = self.delete.contains(&named);
        if name == ROOT && stays_on || !is_ours && !asked {
            let words = vec![format!("not in the stack file, and {}: it is kept", self.origin)];
            return (None, Parts { words, ..Parts::default() });
        }
        let change = match kind {
            Kind::Role => Change::DeleteRole { role: name.to_owned() },
            _ => Change::DeleteUser { user: name.to_owned() },
        };
        let costs = if is_ours { Vec::new() } else { vec![Cost::Deletion { object: named }] };
        let words = vec![if is_ours { "no longer in the stack file" } else { self.origin }.to_owned()];
        (Some(Verb::Delete), Parts { takes: vec![action(change)], costs, words, ..Parts::default() })
    }
}

/// Compares a role. Access that is exchanged is first raised and later lowered.
fn role(name: &str, allows: &BTreeMap<Keys, Access>, has: Option<&BTreeMap<Keys, Access>>) -> Parts {
    let role = || name.to_owned();
    let grant = |keys: &Keys, access| action(Change::Grant { role: role(), keys: keys.clone(), access });
    let mut parts = Parts::default();
    let nothing = BTreeMap::new();
    if has.is_none() {
        parts.gives.push(action(Change::AddRole { role: role() }));
        if name == ROOT {
            parts.words.push("can read and write everything".to_owned());
        }
    }
    let sign = if has.is_none() { "" } else { "+ " };
    let has = has.unwrap_or(&nothing);
    for (keys, access) in allows {
        let old = has.get(keys).copied();
        let most = old.map_or(*access, |old| old.with(*access));
        if old != Some(most) {
            parts.gives.push(grant(keys, most));
        }
        if most != *access {
            parts.takes.push(grant(keys, *access));
        }
        match old {
            None => parts.words.push(format!("{sign}{access} {keys}")),
            Some(old) if old != *access => parts.words.push(format!("{old} -> {access} {keys}")),
            Some(_) => {}
        }
    }
    for (keys, access) in has.iter().filter(|(keys, _)| name != ROOT && !allows.contains_key(keys)) {
        parts.takes.push(action(Change::Revoke { role: role(), keys: keys.clone() }));
        parts.words.push(format!("- {access} {keys}"));
    }
    if parts.words.is_empty() && !parts.gives.is_empty() {
        parts.words.push("can do nothing yet".to_owned());
    }
    parts
}

/// Compares a user. `known` is what is recorded about its password, if a run created it.
/// etcd cannot add a password to a user or remove it: such a user is deleted and created
/// again.
fn user(
    name: &str,
    wanted: &User,
    has: Option<&User>,
    known: Option<&Option<SecretVersion>>,
    passwords: &BTreeMap<String, Lookup<Password>>,
    changes: &mut Changes,
) -> Parts {
    let user = || name.to_owned();
    let secret = wanted.password_secret.as_ref();
    let had_password = known.is_some_and(Option::is_some);
    let may_stay = if had_password == secret.is_some() { has } else { None };
    let now =
        secret.and_then(|secret| changes.password(name, secret, passwords.get(secret)?, may_stay.is_some()));
    // etcd reports success for changing the password of a user that has none, but changes nothing.
    let is_restored = known == Some(&Some(SecretVersion::UNKNOWN));
    let kept = if is_restored && now.is_some() { None } else { may_stay };
    let mut parts = Parts::default();
    if kept.is_none() {
        if let Some(has) = has {
            parts.gives.push(action(Change::DeleteUser { user: user() }));
            let how = if secret.is_some() { "with a password" } else { "without a password" };
            let why = if is_restored { ", because the snapshot may have a different one" } else { "" };
            parts.words.push(format!("recreated {how}{why}: its clients are briefly refused"));
            parts.words.extend(has.roles.difference(&wanted.roles).map(|role| format!("- role {role}")));
        }
        let change = Change::AddUser { user: user(), password_secret: secret.cloned() };
        parts.gives.push(Action::ChangeAuth { change, password: now.clone() });
    }
    let nothing = BTreeSet::new();
    let roles = kept.map_or(&nothing, |has| &has.roles);
    let sign = if has.is_none() { "" } else { "+ " };
    for role in wanted.roles.difference(roles) {
        parts.gives.push(action(Change::GiveRole { user: user(), role: role.clone() }));
        parts.words.push(format!("{sign}role {role}"));
    }
    for role in roles.difference(&wanted.roles).filter(|_| name != ROOT) {
        parts.takes.push(action(Change::TakeRole { user: user(), role: role.clone() }));
        parts.words.push(format!("- role {role}"));
    }
    if let (Some(_), Some(secret), Some(now), Some(Some(known))) = (kept, secret, now, known)
        && now != *known
    {
        let change = Change::ChangePassword { user: user(), password_secret: secret.clone() };
        parts.words.push(if now.uid == GENERATED {
            format!("keeps the password of the Secret that it mounts; to change it, edit Secret/{secret} afterwards")
        } else {
            format!("new password, because Secret/{secret} has changed: the old one is refused at once")
        });
        parts.password = Some(Action::ChangeAuth { change, password: Some(now) });
    }
    if parts.words.is_empty() && !parts.gives.is_empty() {
        parts.words.push("without any role".to_owned());
    }
    parts
}

impl Changes {
    /// The version of the Secret that holds a user's password. If there is none in it, a user
    /// that exists keeps its password, and a new one cannot be created.
    fn password(
        &mut self,
        user: &str,
        name: &str,
        secret: &Lookup<Password>,
        exists: bool,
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
        if exists {
            self.warnings.push(format!(
                "`Secret/{name}` {lacks}, so the user {} keeps its old password",
                backquoted(user)
            ));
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
            .about("auth.users"),
        );
        None
    }

    fn show(&mut self, verb: Option<Verb>, detail: &str) {
        self.shown.push(AccessChange { of: Subject::Auth, verb, detail: vec![detail.to_owned()] });
    }

    /// Disables auth, or returns the step that enables it. If others enabled it, it stays enabled.
    /// `serves` says whether clients can have watches open.
    fn switch(
        &mut self,
        wanted: &Auth,
        there: &Auth,
        made: &Made,
        journal: Option<&Journal>,
        serves: bool,
    ) -> Option<Step> {
        match (there.enabled, wanted.enabled) {
            (false, true) => {
                let finished = journal.filter(|journal| journal.unfinished().is_none());
                return Some(self.enable(serves, finished.is_some_and(had_auth)));
            }
            (true, false) if made.enabled => self.disable(),
            (true, false) => self.show(None, "enabled by others: it stays enabled"),
            (true, true) | (false, false) => {}
        }
        None
    }

    fn enable(&mut self, serves: bool, was_disabled: bool) -> Step {
        if was_disabled {
            let warning = "auth was disabled since the last apply: until it is enabled again, every client with a \
                           certificate can read and write everything";
            self.warnings.push(warning.to_owned());
        }
        self.restarts = serves;
        let restarts = "; all members restart, because etcd never checks watches that are already open";
        self.show(Some(Verb::Update), &format!("off -> on{}", if serves { restarts } else { "" }));
        let title = "enable auth: clients without a user are refused from now on";
        Step::new(title, vec![action(Change::Enable)])
    }

    fn disable(&mut self) {
        let warning = "the stack file no longer enables auth: every client with a certificate will be able to read \
                       and write everything";
        self.warnings.push(warning.to_owned());
        self.show(Some(Verb::Update), "on -> off");
        let title = "disable auth: every client with a certificate can do everything from now on";
        self.gives.push(Step::new(title, vec![action(Change::Disable)]));
    }

    /// Turns the changes into steps, around the one that disables auth, or before the one that enables it.
    fn steps(&mut self, parts: Vec<(Subject, Parts)>, enable: Option<Step>) {
        let titled = |verb: &str, subjects: Vec<&Subject>| {
            let names: Vec<String> = subjects.into_iter().map(Subject::to_string).collect();
            format!("{verb} {}", inert(&names.join(", ")))
        };
        let gives: Vec<_> = parts.iter().filter(|(_, parts)| !parts.gives.is_empty()).collect();
        if !gives.is_empty() {
            let actions = gives.iter().flat_map(|(_, parts)| parts.gives.clone()).collect();
            let title = titled("grant access:", gives.iter().map(|(of, _)| of).collect());
            self.gives.insert(0, Step::new(title, actions));
        }
        let passwords = parts.iter().filter_map(|(of, parts)| Some((of, parts.password.clone()?)));
        self.gives.extend(passwords.map(|(of, action)| {
            Step::new(
                format!("change the password of {}: the old one is refused at once", inert(&of.to_string())),
                vec![action],
            )
        }));
        // Users lose a role before it is deleted.
        let takes: Vec<_> = parts.iter().rev().filter(|(_, parts)| !parts.takes.is_empty()).collect();
        if !takes.is_empty() {
            let actions = takes.iter().flat_map(|(_, parts)| parts.takes.clone()).collect();
            let costs = takes.iter().flat_map(|(_, parts)| parts.costs.clone());
            let title = titled("revoke access:", takes.iter().map(|(of, _)| of).collect());
            self.takes.push(Step::new(title, actions).costing(costs));
        }
        // Otherwise watches would reconnect after the restarts with the access that is to be revoked.
        if let Some(enable) = enable {
            self.gives.append(&mut self.takes);
            self.gives.push(enable);
        }
    }
}
