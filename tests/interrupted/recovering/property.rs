//! Draws histories in which clients and their etcd users are added, renamed and removed, between backups, restores,
//! `destroy` and losses of the namespace. Any run may be killed. Every history must satisfy these properties:
//!
//! - A certificate that was refused is never accepted again, and a removed client has no certificate that works.
//! - A deleted user does not return unless the stack file lists it again. Only a restore into a running cluster may bring
//!   one back, until that restore is finished.
//! - A client in the stack file keeps its certificates, unless a plan needed consent to revoke them or the CA is lost.
//!
//! `HISTORIES=n` runs n histories, starting at the seed in `SEEDS`.

use std::collections::{BTreeMap, BTreeSet};

use etcdctl_stack::{
    desired::revocation::serials_in,
    plan::{Intent, Plan, Restore},
    value::{
        certificate::{Facts, Side},
        object::{Kind, Object},
    },
    world::observed::SecretFacts,
};
use jiff::SignedDuration;

use crate::{
    drive::{nothing_wrong, stack, stride, titles},
    ending::{destroy, ended},
    histories::dice::Dice,
    simulator::{Ended, Fault, Simulator},
};

const NAMES: [&str; 4] = ["api", "billing", "search", "web"];

/// The user `app` is the simulator's own client, which must never be refused.
const AUTH: &str = r#"
[auth]
enabled = true
[[auth.roles]]
name = "keys"
permissions = [{ access = "readwrite", prefix = "keys/" }, { access = "read", key = "b" }]
[[auth.users]]
name = "app"
roles = ["keys"]
"#;

const INCLUDE_CAS: &str = r#"
[backup]
bucket = "s3://backups"
encrypt_to = ["KEY"]
include_cas = true
"#;

/// Where a recovery gets its CAs.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Cas {
    Stored,
    ExportedOnTheFirstDay,
    New,
}

/// A certificate that an application has loaded.
struct Held {
    secret: String,
    facts: Facts,
    was_refused: bool,
    may_be_refused: bool,
}

struct History {
    dice: Dice,
    world: Simulator,
    cas: Cas,
    settings: String,
    /// The Secret of each client in the stack file.
    clients: BTreeMap<&'static str, String>,
    exported: Vec<(Object, SecretFacts)>,
    held: Vec<Held>,
    /// Each user that etcd has had, and whether it has been deleted since the stack file last listed it.
    users: BTreeMap<String, bool>,
    /// The restore that was asked for, until the journal has it.
    restore: Option<Restore>,
    may_revive_users: bool,
    events: Vec<String>,
}

#[test]
fn access_that_has_ended_never_returns_and_no_client_is_locked_out_without_consent() {
    let first = stride("SEEDS", 0);
    let wrong = (first..first + stride("HISTORIES", 40)).filter_map(|seed| {
        let mut history = History::new(seed);
        let why = history.play().err()?;
        Some(format!("seed {seed}, {:?}: {why}, after {:?}", history.cas, history.events))
    });
    nothing_wrong(&wrong.collect::<Vec<_>>());
}

/// The run that records the revocation is killed before it stores the record, and the next run once the members have the
/// list. The stack file then lists the client again, so only the record can keep its old certificate revoked.
#[test]
fn certificate_that_killed_runs_have_revoked_stays_revoked_after_a_recovery() -> Result<(), String> {
    for is_during_recovery in [false, true] {
        let mut history = History::with(Dice::with(0), Cas::Stored);
        history.list_clients([("api", "client-old".to_owned())].into());
        history.apply()?;
        history.back_up();
        if is_during_recovery {
            history.lose_namespace();
        }
        history.list_clients(BTreeMap::new());
        history.apply_until_after("record client certificates")?;
        history.apply_until_after("apply ConfigMap/ns/orders-revoked-clients")?;
        history.list_clients([("api", "client-new".to_owned())].into());
        history.lose_namespace();
        history.apply()?;
        assert!(!history.accepts(&history.held[0].facts), "{:?}", history.events);
    }
    Ok(())
}

/// The recovery is killed before it has stored a record, and a backup then stores one that names no CAs.
#[test]
fn backup_during_an_unfinished_recovery_does_not_hide_the_stored_cas() -> Result<(), String> {
    let mut history = History::with(Dice::with(0), Cas::Stored);
    history.list_clients([("api", "client-api".to_owned())].into());
    history.apply()?;
    history.back_up();
    history.lose_namespace();
    history.apply_until_after("apply StatefulSet/ns/orders")?;
    history.back_up();
    assert_eq!(history.world.read().backups.records.last().unwrap().access.cas, None);
    history.lose_namespace();
    history.apply()?;
    assert!(history.accepts(&history.held[0].facts), "{:?}", history.events);
    Ok(())
}

impl History {
    fn new(seed: usize) -> Self {
        let mut dice = Dice::with(seed);
        let cas = dice.one_of(&[Cas::Stored, Cas::Stored, Cas::ExportedOnTheFirstDay, Cas::New]).unwrap();
        History::with(dice, cas)
    }

    fn with(dice: Dice, cas: Cas) -> Self {
        let key = age::pq::Identity::generate().to_public().to_string();
        let settings =
            if cas == Cas::Stored { INCLUDE_CAS.replace("KEY", &key) + AUTH } else { AUTH.to_owned() };
        History {
            dice,
            world: Simulator::new(stack(1, &settings)),
            cas,
            settings,
            clients: BTreeMap::new(),
            exported: Vec::new(),
            held: Vec::new(),
            users: BTreeMap::new(),
            restore: None,
            may_revive_users: false,
            events: Vec::new(),
        }
    }

    fn play(&mut self) -> Result<(), String> {
        self.apply()?;
        self.export_cas();
        self.edit();
        self.apply()?;
        self.back_up();
        for _ in 0..8 {
            match self.dice.below(10) {
                0..4 => self.edit(),
                4 => self.back_up(),
                5 if self.restore.is_none() && self.is_at_rest() => self.ask_for_restore(),
                6 if self.is_at_rest() => self.destroy()?,
                _ => self.lose_namespace(),
            }
            if self.dice.percent(40) { self.apply_and_get_killed() } else { self.apply() }?;
        }
        self.apply()
    }

    /// Adds, renames or removes a client, together with its etcd user.
    fn edit(&mut self) {
        let name = self.dice.one_of(&NAMES).unwrap();
        let other = self.dice.one_of(&NAMES).unwrap();
        let mut clients = self.clients.clone();
        match clients.remove(name) {
            None => drop(clients.insert(name, format!("client-{}", self.events.len()))),
            Some(secret) if other != name && !clients.contains_key(other) => {
                clients.insert(other, secret);
            }
            Some(_) => {}
        }
        self.list_clients(clients);
    }

    fn list_clients(&mut self, clients: BTreeMap<&'static str, String>) {
        self.clients = clients;
        let entry = |(name, secret)| {
            format!(
                "[[auth.users]]\nname = '{name}'\nroles = ['keys']\n[[tls.users]]\nname = '{name}'\nsecret = '{secret}'\n"
            )
        };
        self.world.desired =
            stack(1, &(self.settings.clone() + &String::from_iter(self.clients.iter().map(entry))));
        self.users.retain(|user, _| !self.clients.contains_key(user.as_str()));
        self.events.push(format!("edit to {:?}", self.clients));
    }

    fn export_cas(&mut self) {
        let state = self.world.read();
        let export = |key| (state.objects[&key].clone(), state.secrets[&key].clone());
        self.exported = Side::BOTH.map(|side| export(state.names.ca(side))).into();
    }

    fn is_at_rest(&self) -> bool {
        let state = self.world.read();
        let journal = state.journal.as_ref();
        self.restore.is_none()
            && state.has_quorum()
            && journal.is_some_and(|journal| journal.unfinished().is_none())
    }

    fn back_up(&mut self) {
        let mut state = self.world.state.borrow_mut();
        let Some(log) = state.furthest().filter(|log| log.auth.enabled && state.has_quorum()) else { return };
        let number = state.fresh();
        let path = format!("ns_orders-{}-1-{number}.db", state.data(0).unwrap().cluster);
        state.snapshots.insert(path.clone(), log.keys.clone());
        state.backups.auth.insert(path.clone(), log.auth.clone());
        state.store_record_from_pod();
        drop(state);
        self.events.push(format!("back up to {path}"));
        self.load_certificates();
    }

    fn ask_for_restore(&mut self) {
        let snapshots = Vec::from_iter(self.world.read().backups.auth.keys().cloned());
        let path = self.dice.one_of(&snapshots).unwrap();
        self.events.push(format!("restore {path}"));
        self.may_revive_users = self.is_serving();
        self.restore =
            Some(Restore::Snapshot { sha256: path.clone(), path, bytes: 9, contents: Default::default() });
    }

    fn destroy(&mut self) -> Result<(), String> {
        self.events.push("destroy".to_owned());
        self.world.fault(self.world.calls() + self.dice.below(40), Fault::CrashAfter);
        ended(&self.world, &destroy(&[]))?;
        self.world.state.borrow_mut().rules.ends = false;
        self.world.state.borrow_mut().faults.clear();
        if self.dice.percent(50) {
            self.ask_for_restore();
        }
        Ok(())
    }

    fn lose_namespace(&mut self) {
        self.events.push("lose the namespace".to_owned());
        let new = Simulator::new(self.world.desired.clone());
        let lost = std::mem::replace(&mut self.world, new).state.into_inner();
        let mut state = self.world.state.borrow_mut();
        state.now = lost.now + SignedDuration::from_hours(1);
        state.counter = lost.counter;
        state.snapshots = lost.snapshots;
        state.backups = lost.backups;
        for (object, facts) in self.exported.iter().filter(|_| self.cas == Cas::ExportedOnTheFirstDay) {
            state.objects.insert(object.key.clone(), object.clone());
            state.secrets.insert(object.key.clone(), facts.clone());
        }
        drop(state);
        self.held.iter_mut().for_each(|held| held.may_be_refused |= self.cas == Cas::New);
        self.ask_for_restore();
    }

    fn apply_and_get_killed(&mut self) -> Result<(), String> {
        self.apply_with_fault(|dice, calls| {
            (dice.below(1 + calls.len()), dice.one_of(&[Fault::CrashBefore, Fault::CrashAfter]).unwrap())
        })
    }

    /// Kills the run after its last call with this name.
    fn apply_until_after(&mut self, name: &str) -> Result<(), String> {
        self.apply_with_fault(|_, calls| {
            let call = calls.iter().rposition(|call| call == name);
            (call.unwrap_or_else(|| panic!("no `{name}` in {calls:?}")), Fault::CrashAfter)
        })
    }

    /// `choose` gets the calls that an undisturbed run would make, and returns the index of one with its fault.
    fn apply_with_fault(
        &mut self,
        choose: impl FnOnce(&mut Dice, &[String]) -> (usize, Fault),
    ) -> Result<(), String> {
        let plan = self.plan()?;
        let whole = self.world.clone();
        whole.run(&plan);
        let calls = whole.history().split_off(self.world.calls());
        let (call, fault) = choose(&mut self.dice, &calls);
        self.events.push(format!("{fault:?} {:?}", calls.get(call)));
        self.world.fault(self.world.calls() + call, fault);
        self.run(&plan)?;
        self.world.state.borrow_mut().faults.clear();
        Ok(())
    }

    /// Applies until nothing is left, and checks that everyone has exactly the access that the stack file grants.
    fn apply(&mut self) -> Result<(), String> {
        self.events.push("apply".to_owned());
        for _ in 0..6 {
            let plan = self.plan()?;
            let ended = self.run(&plan)?;
            if plan.is_empty() && ended != Ended::Crashed {
                self.may_revive_users = false;
                self.load_certificates();
                self.require_nothing_returned()?;
                return self.require_access_as_listed();
            }
        }
        Err(format!("not at an end: {:?}", titles(&self.plan()?)))
    }

    fn plan(&mut self) -> Result<Plan, String> {
        self.world.state.borrow_mut().rules.downtime = true;
        self.world.state.borrow_mut().rules.restores = true;
        self.world.let_time_pass(10);
        let plan = self.world.plan_with(&Intent { restore: self.restore.clone(), ..Intent::default() });
        if plan.is_applicable() {
            Ok(plan)
        } else {
            Err(format!("blocked: {:?} {:?}", plan.blocked, plan.failed_reads))
        }
    }

    fn run(&mut self, plan: &Plan) -> Result<Ended, String> {
        for named in plan.needs().delete {
            let is_named = |held: &&mut Held| match named.kind {
                Kind::Client => named.name == held.facts.subject,
                _ => named.name == held.secret && !self.clients.contains_key(held.facts.subject.as_str()),
            };
            self.held.iter_mut().filter(is_named).for_each(|held| held.may_be_refused = true);
        }
        let ended = self.world.run(plan);
        let run = self.world.read().journal.clone().and_then(|journal| journal.run);
        self.restore
            .take_if(|_| run.is_some_and(|run| run.resolved_intent.restore == plan.resolved_intent.restore));
        self.world.let_time_pass(10);
        self.require_nothing_returned()?;
        Ok(ended)
    }

    /// Applications load their certificates once a run has finished or a backup was made.
    fn load_certificates(&mut self) {
        for (key, secret) in
            self.world.read().secrets.iter().filter(|(key, _)| key.name.starts_with("client-"))
        {
            let facts = secret.certificate.clone().and_then(Result::ok);
            let is_new = |facts: &Facts| self.held.iter().all(|held| held.facts.serial != facts.serial);
            if let Some(facts) = facts.filter(is_new) {
                let may_be_refused = self.clients.get(facts.subject.as_str()) != Some(&key.name);
                self.held.push(Held { secret: key.name.clone(), facts, was_refused: false, may_be_refused });
            }
        }
    }

    fn is_serving(&self) -> bool {
        let state = self.world.read();
        state.has_quorum() && state.objects.contains_key(&state.names.client_service())
    }

    /// Whether the member has loaded the certificate's CA, and does not have the certificate on its revocation list.
    fn accepts(&self, facts: &Facts) -> bool {
        let state = self.world.read();
        let trusts = state.pods[&0].loaded[&Side::Client]
            .iter()
            .any(|ca| facts.signed_by.as_ref() == Some(&ca.key_sha256));
        let list =
            state.objects.get(&state.names.revocation_list()).filter(|_| state.stamps_of_pods()[0].is_some());
        trusts && !list.map_or_default(serials_in).contains(facts.serial.as_ref().unwrap())
    }

    fn require_nothing_returned(&mut self) -> Result<(), String> {
        if !self.is_serving() {
            return Ok(());
        }
        for index in 0..self.held.len() {
            let is_accepted = self.accepts(&self.held[index].facts);
            let Held { facts, was_refused, may_be_refused, .. } = &mut self.held[index];
            if is_accepted && *was_refused {
                return Err(format!("a certificate of `{}` works again", facts.subject));
            }
            if !is_accepted && !*may_be_refused {
                return Err(format!("`{}` is locked out without consent", facts.subject));
            }
            *was_refused = !is_accepted;
        }
        if self.may_revive_users {
            return Ok(());
        }
        let present = BTreeSet::from_iter(self.world.read().auth().users.into_keys());
        for (user, is_deleted) in &mut self.users {
            if *is_deleted && present.contains(user) {
                return Err(format!("the user `{user}` is back"));
            }
            *is_deleted = !present.contains(user) && !self.clients.contains_key(user.as_str());
        }
        self.users.extend(present.into_iter().map(|user| (user, false)));
        Ok(())
    }

    fn require_access_as_listed(&self) -> Result<(), String> {
        let is_removed = |held: &&Held| !self.clients.contains_key(held.facts.subject.as_str());
        if let Some(held) = self.held.iter().filter(is_removed).find(|held| self.accepts(&held.facts)) {
            return Err(format!("`{}` was removed, but its certificate works", held.facts.subject));
        }
        let violations = self.world.violations();
        if violations.is_empty() { self.world.is_access_as_wanted() } else { Err(violations.join("; ")) }
    }
}
