//! Tracks a plan's state by reading the events of `apply --json` line by line.

use serde_json::Value;
use thiserror::Error;

use super::State;
use crate::{
    output::render::count,
    report::{Event, Outcome, Report},
};

/// The progress of a run, according to the events read so far.
#[derive(Clone, Debug, Default)]
pub struct Followed {
    state: State,
    /// The first error diagnostic. It is reported as the cause if the run exits without a summary.
    first_error: Option<String>,
    has_summary: bool,
    has_events: bool,
    lines_read: usize,
    /// The number of the first line that looks like an event but could not be parsed. It may have been the summary.
    damaged_line: Option<usize>,
    /// The paths or URLs of the snapshots that the run has saved.
    snapshots: Vec<String>,
}

/// The reason why the output does not show whether the run succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum UnreadableEvents {
    /// No line is an event.
    #[error("it has no events")]
    Missing,
    /// The line with this number looks like an event, but could not be parsed.
    #[error("the event on line {0} is damaged, or was written by a different version of this tool")]
    Damaged(usize),
}

impl Followed {
    /// Processes one line of output, and returns true if the state changed. Lines that are not events are
    /// skipped, because log output may be mixed in.
    pub fn line(&mut self, line: &str) -> bool {
        self.lines_read += 1;
        let Ok(value) = serde_json::from_str::<Value>(line) else {
            // A line with NUL may be an event in UTF-16, which PowerShell's `>>` can append to a UTF-8 file.
            if line.contains("\"@level\"") || line.contains('\0') {
                self.damaged_line.get_or_insert(self.lines_read);
            }
            return false;
        };
        self.has_events |= value["@level"].is_string() && value["type"].is_string();
        let before = self.state.clone();
        match value["type"].as_str() {
            Some("diagnostic") if value["@level"] == "error" => {
                let reason = value["@message"].as_str().map(str::to_owned);
                self.first_error = self.first_error.take().or(reason);
            }
            Some("apply_summary") => {
                if let Ok(report) = serde_json::from_value::<Report>(value) {
                    self.has_summary = true;
                    self.state = final_state(report);
                } else {
                    self.damaged_line.get_or_insert(self.lines_read);
                }
            }
            Some(_) => match serde_json::from_value(value) {
                Ok(Event::StepStart { number, of, title }) => {
                    self.state = State::Applying { step: number, of, title };
                }
                Ok(Event::StepSaved { path, .. }) => self.snapshots.push(path),
                _ => {}
            },
            None => {}
        }
        self.state != before
    }

    /// Returns the plan's latest known state.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// Returns the paths or URLs of the snapshots saved so far.
    pub(crate) fn snapshots(&self) -> &[String] {
        &self.snapshots
    }

    /// Returns the final state after the last line of output. A run that printed no summary counts as failed.
    ///
    /// # Errors
    ///
    /// Fails if the run may have printed a summary that could not be read. Its result is then unknown.
    pub fn end(self) -> Result<State, UnreadableEvents> {
        if self.has_summary {
            return Ok(self.state);
        }
        if let Some(line) = self.damaged_line {
            return Err(UnreadableEvents::Damaged(line));
        }
        if !self.has_events {
            return Err(UnreadableEvents::Missing);
        }
        let step = match self.state {
            State::Applying { step, .. } => Some(step),
            _ => None,
        };
        let unknown = || "the run ended without a result: check its log".to_owned();
        Ok(State::Failed { step, lines: vec![self.first_error.unwrap_or_else(unknown)] })
    }
}

fn final_state(Report { outcome, done, left }: Report) -> State {
    let left = format!("{} done, {} left", count(done, "step"), left.len());
    match outcome {
        Outcome::Completed => State::Applied { steps: done },
        Outcome::Interrupted => {
            State::Failed { step: None, lines: vec!["interrupted between two steps".to_owned(), left] }
        }
        Outcome::BrokenOff { number, title, .. } => {
            let first = format!("interrupted in the middle of a step: {title}");
            State::Failed { step: Some(number), lines: vec![first, left] }
        }
        Outcome::Stopped { number, reason, details, .. } => {
            let lines =
                std::iter::once(reason).chain(details).map(|line| line.text()).chain([left]).collect();
            State::Failed { step: Some(number), lines }
        }
        Outcome::LockLost(reason) => {
            State::Failed { step: None, lines: vec![format!("lost the lock: {reason}"), left] }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::{assert_matches, time::Duration};

    use jiff::Timestamp;

    use super::*;
    use crate::output::{plan_file::PlanFile, render};

    fn step_start_line() -> String {
        let event = Event::StepStart { number: 2, of: 3, title: "restart".into() };
        render::event_json(&event, None, Duration::ZERO, Timestamp::UNIX_EPOCH).to_string()
    }

    fn summary_line(outcome: Outcome) -> String {
        let report = Report { outcome, done: 2, left: vec!["restart".into()] };
        let saved = PlanFile::read(include_str!("../../../tests/fixtures/saved/1.0.json")).unwrap();
        let plan = &saved.stored_plan().unwrap().plan;
        let lines = render::report_json(&report, plan, Timestamp::UNIX_EPOCH);
        lines.last().unwrap().to_string()
    }

    fn state_after(lines: &[String]) -> State {
        result_after(lines).unwrap()
    }

    fn result_after(lines: &[String]) -> Result<State, UnreadableEvents> {
        let mut followed = Followed::default();
        for line in lines {
            followed.line(line);
        }
        followed.end()
    }

    #[test]
    fn step_and_summary_events_advance_the_state() {
        let mut followed = Followed::default();
        assert!(!followed.line("Applying ...") && !followed.line("{\"type\":\"version\"}"));
        assert!(followed.line(&step_start_line()) && !followed.line(&step_start_line()));
        let applying = State::Applying { step: 2, of: 3, title: "restart".into() };
        assert_eq!(followed.state(), &applying);
        assert!(followed.line(&summary_line(Outcome::Completed)));
        assert_eq!(followed.end(), Ok(State::Applied { steps: 2 }));
    }

    #[test]
    fn failed_run_reports_the_step_and_the_reason() {
        let stopped = Outcome::Stopped {
            number: 2,
            title: "restart".into(),
            reason: "no quorum".into(),
            details: vec!["orders-1 is pending".into()],
        };
        let lines = ["no quorum", "orders-1 is pending", "2 steps done, 1 left"].map(str::to_owned).to_vec();
        assert_eq!(
            state_after(&[step_start_line(), summary_line(stopped)]),
            State::Failed { step: Some(2), lines }
        );
    }

    #[test]
    fn snapshot_paths_are_collected_from_events() {
        let mut followed = Followed::default();
        let event = Event::StepSaved { number: 2, path: "/a.db".into() };
        followed.line(&render::event_json(&event, None, Duration::ZERO, Timestamp::UNIX_EPOCH).to_string());
        assert_eq!(followed.snapshots(), ["/a.db"]);
    }

    #[test]
    fn run_without_a_summary_counts_as_failed() {
        assert_matches!(state_after(&[step_start_line()]), State::Failed { step: Some(2), .. });
        let first_error =
            r#"{"@level":"error","@message":"the plan cannot be applied","type":"diagnostic"}"#.to_owned();
        let lines = vec!["the plan cannot be applied".to_owned()];
        assert_eq!(state_after(&[first_error]), State::Failed { step: None, lines });
    }

    #[test]
    fn output_without_events_is_not_a_failed_run() {
        assert_eq!(result_after(&[]), Err(UnreadableEvents::Missing));
        let other_output = ["Applied 9 steps.", r#"{"type":"log"}"#].map(str::to_owned);
        assert_eq!(result_after(&other_output), Err(UnreadableEvents::Missing));
    }

    #[test]
    fn unreadable_summary_is_not_a_failed_run() {
        let summary = summary_line(Outcome::Completed);
        let cut_off = summary[..summary.len() - 1].to_owned();
        let utf16 = String::from_iter(summary.chars().flat_map(|character| [character, '\0']));
        for damaged in [cut_off, utf16, format!("13:00 {summary}"), summary.replace("completed", "novel")] {
            assert_eq!(
                result_after(&[step_start_line(), damaged.clone()]),
                Err(UnreadableEvents::Damaged(2))
            );
            assert_eq!(state_after(&[damaged, summary.clone()]), State::Applied { steps: 2 });
        }
    }
}
