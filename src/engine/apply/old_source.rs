//! Checks that the source cluster stays stopped after a move.
//!
//! A supervisor may restart a member that was killed. The fence (a CORRUPT alarm) still blocks writes, but
//! that member's clients read stale data and renew leases that have expired in the stack.

use std::time::Duration;

use tokio::time::Instant;

use crate::{
    engine::{execute::LiveWorld, observe::Planned},
    report::{Event, Outcome, Report},
    value::{message::message, source::Answerer},
    world::rules::source::is_source_member,
};

/// How long to watch the source after it was stopped. The kubelet restarts a container after ten seconds.
const WATCH_PERIOD: Duration = Duration::from_secs(15);

/// Changes the report's outcome to `Stopped` if a member of the source responds. The move itself remains
/// finished. Does nothing unless the run was a move and completed all of its `steps`.
pub(super) async fn check_source_stays_stopped(
    world: &LiveWorld,
    planned: &Planned,
    steps: usize,
    report: &mut Report,
    events: &mut dyn FnMut(Event),
) {
    let has_moved =
        report.done >= steps && matches!(report.outcome, Outcome::Completed | Outcome::Stopped { .. });
    let Some(cluster) = planned.plan.resolved_intent.move_source_id() else { return };
    if !has_moved {
        return;
    }
    let source_status = planned.observed.live.source.iter().flatten().next();
    let until = world.source_stopped_at.lock().await.map_or_else(Instant::now, |then| then + WATCH_PERIOD);
    let mut note = |text: String| events(Event::StepNote { number: report.done, text: text.into() });
    if Instant::now() < until {
        note("the stack is serving clients; checking that the source stays stopped".to_owned());
    }
    loop {
        let is_last = Instant::now() >= until;
        let Some(responders) = world.probe_source_endpoints().await else {
            return note(
                "no source endpoints are configured, so check manually that the source is still stopped"
                    .to_owned(),
            );
        };
        let describe_matching = |verdict: Option<bool>| {
            let found = responders
                .iter()
                .filter(|responder| is_source_member(responder, cluster, source_status) == verdict);
            found.map(describe_responder).reduce(|list, item| format!("{list}, {item}"))
        };
        if let Some(old) = describe_matching(Some(true)) {
            return report_running_source(report, &old);
        }
        if is_last {
            if let Some(unknown) = describe_matching(None) {
                note(format!(
                    "an unidentified server responds at a source endpoint. Check that it is not the \
                     source cluster: {unknown}"
                ));
            }
            return;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

fn report_running_source(report: &mut Report, old: &str) {
    let reason = message!(
        "the source cluster is running again: {old}. Its clients read stale data, and still hold locks \
         that have expired in this stack",
        old
    );
    let help = "stop the source permanently, and disable whatever restarts it. The move is finished, and \
         this stack has the newest data. Do not switch clients back to the source, and do not \
         disarm the source's alarm";
    if let Outcome::Stopped { details, .. } = &mut report.outcome {
        return details.extend([reason, help.into()]);
    }
    let number = report.done + 1;
    let title = "check that the source stays stopped".to_owned();
    report.outcome = Outcome::Stopped { number, title, reason, details: vec![help.into()] };
}

fn describe_responder(Answerer { endpoint, member_id, .. }: &Answerer) -> String {
    let who = member_id.map_or("something".to_owned(), |id| format!("member {id}"));
    format!("{who} answers at {endpoint}")
}
