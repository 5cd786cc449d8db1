//! Finds the last completed apply, which is the baseline for drift detection.

use jiff::Timestamp;
use serde::Serialize;

use crate::world::observed::{
    Journal, Lookup,
    journal::{Ending, RunRecord},
};

/// The last run that completed its plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LastApply {
    /// The digest that was approved.
    pub digest: String,
    /// Who started the run.
    pub who: String,
    /// When the run finished.
    pub finished_at: Timestamp,
    /// Whether the run destroyed the stack, in which case missing objects are not drift.
    pub destroyed: bool,
    /// The text of the stack file.
    #[serde(skip)]
    pub stack: String,
}

/// Returns the last completed apply of a stack.
///
/// # Errors
///
/// Returns a reason and a suggested fix if the journal is missing or unreadable, or records no run or stack file.
/// An unfinished run is also an error, because its remaining steps would look like drift.
pub fn last_apply<V>(journal: &Lookup<(Journal, V)>) -> Result<LastApply, (String, &'static str)> {
    let instead = "`plan` compares the cluster with the stack file instead";
    let journal = match journal {
        Lookup::Found((journal, _)) => journal,
        Lookup::Failed(reason) => return Err((reason.clone(), instead)),
        Lookup::Absent => {
            return Err((
                "there is no journal, so the last applied configuration is unknown".to_owned(),
                instead,
            ));
        }
    };
    let Some(run) = &journal.run else {
        return Err(("nothing has been applied yet".to_owned(), "run `apply` first"));
    };
    let Some(finished_at) = run.finished_at else {
        let all = run.steps.all;
        let done = run.steps.done;
        let (what, help) = describe_unfinished_run(run);
        // The journal only counts the steps of the current phase, and `--restore previous` has two.
        let progress = if done == all && journal.is_restoring_previous() {
            "its second phase left".to_owned()
        } else {
            format!("{done} of {all} steps done")
        };
        return Err((format!("{what} is unfinished, with {progress}"), help));
    };
    let destroyed = run.resolved_intent.end == Some(Ending::Destroy);
    if run.stack.is_empty() && !destroyed {
        let reason = "the last apply did not record its stack file".to_owned();
        return Err((reason, "apply again with this version"));
    }
    let RunRecord { digest, who, stack, .. } = run.clone();
    // The guard's repairs do not revert other people's edits, so the baseline for drift is the last run by a user.
    let user_run = journal
        .before_repairs()
        .and_then(|run| Some((run.digest.clone(), run.who.clone(), run.finished_at?)));
    let (digest, who, finished_at) = user_run.unwrap_or((digest, who, finished_at));
    Ok(LastApply { digest, who, finished_at, destroyed, stack })
}

fn describe_unfinished_run(run: &RunRecord) -> (&'static str, &'static str) {
    match run.resolved_intent.end {
        None => ("an apply", "`apply` resumes it; `plan` shows what is left"),
        Some(Ending::Destroy) => ("a destroy", "`destroy` resumes it; `plan --destroy` shows what is left"),
        Some(Ending::Release) => ("a release", "`release` resumes it; `plan --release` shows what is left"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::observed::{ResolvedIntent, journal::StepCount};

    fn journal(end: Option<Ending>, finished_at: Option<Timestamp>) -> Lookup<(Journal, ())> {
        let resolved_intent = ResolvedIntent { end, ..ResolvedIntent::default() };
        let steps = StepCount { all: 5, done: 2 };
        let stack = "[stack]".into();
        let run = RunRecord {
            finished_at,
            resolved_intent,
            steps,
            stack,
            ..RunRecord::started(Timestamp::UNIX_EPOCH)
        };
        Lookup::Found((Journal { run: Some(run), ..Journal::default() }, ()))
    }

    #[test]
    fn last_apply_reports_a_finished_destroy_and_fails_on_an_unfinished_one() {
        let ended = Some(Timestamp::UNIX_EPOCH);
        let destroyed = |end| last_apply(&journal(end, ended)).map(|last| last.destroyed);
        assert_eq!([destroyed(None), destroyed(Some(Ending::Destroy))], [Ok(false), Ok(true)]);
        let (reason, help) = last_apply(&journal(Some(Ending::Destroy), None)).unwrap_err();
        assert_eq!(reason, "a destroy is unfinished, with 2 of 5 steps done");
        assert!(help.contains("`destroy` resumes it"));
    }
}
