//! The runs of `apply` that the journal records.

use jiff::Timestamp;
use serde::Serialize;

use crate::world::observed::{
    Journal, LeaseHolder,
    guard::Proofs,
    journal::{PastRun, Run, Snapshot, StepCount},
};

/// The runs of one stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct History {
    /// The stack's name.
    pub stack: String,
    /// Its namespace.
    pub namespace: String,
    /// The runs, the newest first.
    pub runs: Vec<Entry>,
}

/// One run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// When it started.
    pub started_at: Timestamp,
    /// When it finished; `None` if something was left to do.
    pub finished_at: Option<Timestamp>,
    /// Who ran it.
    pub who: String,
    /// The digest that was approved.
    pub digest: String,
    /// The tool's version.
    pub tool_version: String,
    /// How many steps it had, and how many of them were done.
    pub steps: StepCount,
    /// How it ended.
    pub ended: Ended,
    /// Its plan in numbers.
    pub summary: String,
    /// The snapshot that it saved.
    pub snapshot: Option<Snapshot>,
    /// What the guard repaired, each with its proof; empty in the run of a person.
    #[serde(skip_serializing_if = "Proofs::is_empty")]
    pub repairs: Proofs,
}

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Ended {
    /// With nothing left to do.
    Finished,
    /// With something left to do.
    Stopped,
    /// Not yet: it holds the lock.
    GoesOn,
}

/// The runs in a journal. `holder` is who holds the lock, if anyone does.
pub fn history(stack: &str, namespace: &str, journal: &Journal, holder: Option<&LeaseHolder>) -> History {
    let current = journal.run.as_ref().map(|run| newest(run, holder));
    History {
        stack: stack.to_owned(),
        namespace: namespace.to_owned(),
        runs: current.into_iter().chain(journal.history.iter().map(past)).collect(),
    }
}

fn newest(run: &Run, holder: Option<&LeaseHolder>) -> Entry {
    let Run { digest, actions: _, who, tool_version, started_at, finished_at, .. } = run;
    let in_progress = holder.is_some_and(|holder| holder.identity == *who);
    Entry {
        started_at: *started_at,
        finished_at: *finished_at,
        who: who.clone(),
        digest: digest.clone(),
        tool_version: tool_version.clone(),
        steps: run.steps,
        ended: match finished_at {
            Some(_) => Ended::Finished,
            None if in_progress => Ended::GoesOn,
            None => Ended::Stopped,
        },
        summary: run.summary.clone(),
        snapshot: run.snapshot.clone(),
        repairs: run.intended.repairs.clone(),
    }
}

fn past(run: &PastRun) -> Entry {
    let PastRun { digest, who, tool_version, started_at, finished_at, summary, steps, snapshot, repairs } =
        run.clone();
    let ended = if finished_at.is_some() { Ended::Finished } else { Ended::Stopped };
    Entry { started_at, finished_at, who, digest, tool_version, steps, ended, summary, snapshot, repairs }
}

/// What the guard has repaired since a person last applied, in words.
pub(crate) fn repairs_since_last_apply(journal: &Journal) -> Option<String> {
    let all = history("", "", journal, None).runs;
    let since = all.iter().take_while(|run| !run.repairs.is_empty()).count();
    let (newest, earlier) = (all.first()?, since.checked_sub(1)?);
    let proofs: Vec<String> =
        newest.repairs.iter().map(|(repair, proof)| format!("`{repair}`: {proof}")).collect();
    let earlier = if earlier == 0 { String::new() } else { format!("; `history` shows {earlier} more") };
    let at = newest.started_at.strftime("%Y-%m-%d %H:%M UTC");
    Some(format!("at {at}, the guard made the repair {}{earlier}", proofs.join("; ")))
}
