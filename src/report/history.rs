//! The runs of `apply` that the journal records.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::Serialize;

use crate::{
    desired::parse_applied_stack,
    plan::{Grant, Plan, Subject, Verb},
    stack::changed_keys,
    value::object::Named,
    world::observed::{
        Journal, LeaseHolder,
        audit::{Audit, ChangedNames, Effects, Pipeline},
        guard::Proofs,
        journal::{PastRun, RunRecord, Snapshot, StepCount},
    },
};

/// The runs of one stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct History {
    /// The stack's name.
    pub stack: String,
    /// The stack's namespace.
    pub namespace: String,
    /// The runs, newest first.
    pub runs: Vec<Entry>,
}

/// One run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// When the run started.
    pub started_at: Timestamp,
    /// When the run finished, or `None` if it did not complete its plan.
    pub finished_at: Option<Timestamp>,
    /// Who started the run.
    pub who: String,
    /// The digest that was approved.
    pub digest: String,
    /// The tool's version.
    pub tool_version: String,
    /// The total and completed step counts.
    pub steps: StepCount,
    /// How the run ended.
    pub ended: Ended,
    /// A one-line summary of the plan.
    pub summary: String,
    /// Who made the run and what it changed. `None` if it changed nothing, or if an earlier release made it.
    pub audit: Option<Audit>,
    /// The run's allowances, and whose access it changed.
    #[serde(flatten)]
    pub effects: Effects,
    /// The CI job that made the run, and who approved it.
    #[serde(flatten)]
    pub pipeline: Pipeline,
    /// The snapshot that the run saved, if any.
    pub snapshot: Option<Snapshot>,
    /// The guard's repairs, each with the evidence that justified it. Empty if a user started the run.
    #[serde(skip_serializing_if = "Proofs::is_empty")]
    pub repairs: Proofs,
}

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Ended {
    /// The run completed its plan.
    Finished,
    /// The run stopped with work remaining.
    Stopped,
    /// The run is still in progress and holds the lock.
    GoesOn,
}

/// Lists the runs in a journal. `holder` is the current lock holder, if any.
pub fn history(stack: &str, namespace: &str, journal: &Journal, holder: Option<&LeaseHolder>) -> History {
    let current = journal.run.clone().map(|run| {
        let holds_lock = holder.is_some_and(|holder| holder.identity == run.who);
        entry(run.into(), if holds_lock { Ended::GoesOn } else { Ended::Stopped })
    });
    let earlier = journal.history.iter().map(|run| entry(run.clone(), Ended::Stopped));
    let mut runs: Vec<Entry> = Vec::new();
    for run in current.into_iter().chain(earlier) {
        match runs.last_mut() {
            Some(later) if later.continues(&run) => later.absorb_earlier_part(run),
            _ => runs.push(run),
        }
    }
    History { stack: stack.to_owned(), namespace: namespace.to_owned(), runs }
}

impl Entry {
    /// Whether the same process went on from the plan of `earlier` to this one. For example, a restore can only plan
    /// the users once the members are running, and the journal records each of its plans as a run.
    fn continues(&self, earlier: &Entry) -> bool {
        earlier.finished_at.is_none()
            && earlier.repairs.is_empty()
            && earlier.who == self.who
            && earlier.digest == self.digest
    }

    /// Merges the earlier part of the same run into this entry, whose steps are numbered after those of that part.
    fn absorb_earlier_part(&mut self, earlier: Entry) {
        self.started_at = earlier.started_at;
        self.summary = earlier.summary;
        self.snapshot = earlier.snapshot.or(self.snapshot.take());
        self.effects.add(earlier.effects);
        match (&mut self.audit, earlier.audit) {
            (Some(audit), Some(earlier)) => audit.changed.add(earlier.changed),
            (None, earlier) => self.audit = earlier,
            (Some(_), None) => {}
        }
    }
}

fn entry(run: PastRun, if_unfinished: Ended) -> Entry {
    Entry {
        ended: if run.finished_at.is_some() { Ended::Finished } else { if_unfinished },
        started_at: run.started_at,
        finished_at: run.finished_at,
        who: run.who,
        digest: run.digest,
        tool_version: run.tool_version,
        steps: run.steps,
        summary: run.summary,
        audit: run.audit,
        effects: run.effects,
        pipeline: run.pipeline,
        snapshot: run.snapshot,
        repairs: run.repairs,
    }
}

/// Names what a run changes if it applies `plan` and records the stack file `text`. `last` is the previous run.
pub(crate) fn changed_names(plan: &Plan, last: Option<&RunRecord>, text: &str) -> ChangedNames {
    let settings = match last {
        // The first release did not record its file, so the changes are unknown.
        Some(last) if last.stack.is_empty() => Vec::new(),
        Some(last) => changed_keys(&last.stack, text),
        None => changed_keys("", text),
    };
    let mut users = Vec::new();
    let mut roles = Vec::new();
    for change in plan.access.iter().filter(|change| change.verb.is_some()) {
        match &change.of {
            Subject::User(name) => users.push(name.clone()),
            Subject::Role(name) => roles.push(name.clone()),
            Subject::Auth => {}
        }
    }
    ChangedNames {
        settings: settings.into_iter().collect(),
        objects: plan.changes.iter().map(|change| Named::from(&change.key).to_string()).collect(),
        users: users.into_iter().collect(),
        roles: roles.into_iter().collect(),
    }
}

/// Names the allowances of `plan`, and whose access it begins or ends. See [`changed_names`] for the other arguments.
pub(crate) fn effects(plan: &Plan, last: Option<&RunRecord>, text: &str) -> Effects {
    let clients_in = |text: &str| {
        let users = parse_applied_stack(text).map_or_default(|stack| stack.tls.users);
        BTreeSet::from_iter(users.iter().map(|user| format!("client {}", user.name)))
    };
    let new_clients = &clients_in(text) - &last.map_or_default(|last| clients_in(&last.stack));
    let users_with = |verb: Verb| {
        let changes = plan.access.iter().filter(move |change| change.verb == Some(verb));
        changes.filter(|change| matches!(change.of, Subject::User(_))).map(|change| change.of.to_string())
    };
    let revoked_clients =
        plan.revoked_certificates().map(|certificate| format!("client {}", certificate.client()));
    Effects {
        allowances: plan.grants().0.iter().map(Grant::flag).map(|flag| flag.to_string()).collect(),
        access_began: new_clients.into_iter().chain(users_with(Verb::Create)).collect(),
        access_ended: revoked_clients.chain(users_with(Verb::Delete)).collect(),
    }
}

/// Describes the guard's latest repair, and counts the guard's other runs since the last apply by a user. Returns
/// `None` if the latest run was not a repair.
pub(crate) fn describe_recent_repairs(journal: &Journal) -> Option<String> {
    let runs = history("", "", journal, None).runs;
    let repair_runs = runs.iter().take_while(|run| !run.repairs.is_empty()).count();
    let newest = runs.first()?;
    let earlier = repair_runs.checked_sub(1)?;
    let proofs: Vec<String> =
        newest.repairs.iter().map(|(repair, proof)| format!("`{repair}`: {proof}")).collect();
    let earlier = if earlier == 0 { String::new() } else { format!("; `history` shows {earlier} more") };
    let at = newest.started_at.strftime("%Y-%m-%d %H:%M UTC");
    Some(format!("at {at}, the guard made the repair {}{earlier}", proofs.join("; ")))
}
