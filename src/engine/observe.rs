//! Reads the live state of a stack for plans, `status`, recordings and the guard.
//!
//! `plan::reads` decides which data each caller needs, and `survey` fetches it.

mod beside;
mod defragmentations;
mod guard;
mod members;
mod setbacks;
mod snapshots;
mod streamer;
mod survey;
mod their_cluster;
mod vitals;

use std::path::Path;

use jiff::Timestamp;

use crate::{
    clients::kubernetes::{self, Reader},
    desired::{Desired, desired},
    plan::{
        Advice, Against, Intent, Plan, advice, as_applied, new_defaults, offline, peers_are_as_mounted, plan,
        predict,
        reads::{self, Read, Reads},
        settle,
    },
    stack::Stack,
    world::observed::{Members, Observed},
};

pub(crate) use beside::{Pulse, observe_for_guard};
use survey::Survey;
pub(crate) use their_cluster::blocked_adoption_plan;
pub use their_cluster::stack_file_of;

/// A plan, with the desired and observed state behind it.
pub struct Planned {
    /// The plan.
    pub plan: Plan,
    /// The desired state, including the values that are kept from the live cluster.
    pub desired: Desired,
    /// The observed state.
    pub observed: Observed,
}

impl Planned {
    /// Suggests a fix if the plan is blocked or would leave the cluster unhealthy. `intent` must be the intent that the
    /// plan was made for.
    pub(crate) fn advice(&self, intent: &Intent, now: Timestamp) -> Option<Advice> {
        let Planned { plan: made, desired, observed } = self;
        if *intent == Intent::default() {
            return advice(desired, observed, made, now);
        }
        let is_stuck = !made.blocked.is_empty() && intent.end.is_none() && made.against.is_none();
        if !is_stuck {
            return None;
        }
        let plain_plan = plan(desired, observed, &Intent::default(), now);
        advice(desired, observed, &plain_plan, now)
    }

    /// Returns the desired state with this release's new defaults, if the plan restarts every member anyway.
    fn desired_with_new_defaults(&self, stack: &Stack, intent: &Intent) -> Option<Desired> {
        if self.desired.waiting.is_empty() {
            return None;
        }
        let wanted = desired(stack);
        new_defaults::renewed(&wanted, &self.desired, &self.plan, &self.observed.live, intent)
    }
}

/// Observes the stack and computes a plan. The clock is only read after the API server has responded, because a
/// caller might set the clock from that response.
///
/// # Errors
///
/// Fails only if the API server cannot be queried at all. Other failures are reported in the plan.
pub async fn observe(
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    Ok(observe_with_local_snapshots(None, Purpose::Run, reader, stack, intent, clock).await?)
}

/// What a plan is made for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The plan may be applied.
    Run,
    /// The plan is only shown. A run plans again, so the checks that need a pod can wait until then.
    Preview,
}

/// Like `observe`, but also considers the snapshots in a local directory.
pub(crate) async fn observe_with_local_snapshots(
    folder: Option<&Path>,
    purpose: Purpose,
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    let mut survey = Survey::new(reader, intent);
    survey.folder = folder;
    survey.is_preview = purpose == Purpose::Preview;
    let mut kept = read_and_plan(&mut survey, reader, stack, clock).await?;
    let Some(desired) = kept.desired_with_new_defaults(stack, intent) else {
        return Ok(kept);
    };
    // The members' responses are still valid, but the reads that depend on the desired objects must be
    // repeated.
    let mut observed = Observed { proposals: Default::default(), ..kept.observed.clone() };
    survey.done.retain(|read| [Read::Peers, Read::Vitals, Read::Links].contains(read));
    let mut again = &reads::for_changes(&observed.live) - &survey.done;
    again.extend([Read::Setbacks, Read::RecoveringPod]);
    survey.read(again, &desired, &mut observed).await?;
    let plan = survey.plan(&desired, &mut observed, reader.to_server_time(clock())).await?;
    let renewed = Planned { plan, desired, observed };
    let planned = if new_defaults::choose(&mut kept.plan, &renewed.plan) { renewed } else { kept };
    Ok(planned)
}

/// Like [`observe()`], but keeps the members' current defaults even if the plan restarts every member.
///
/// # Errors
///
/// Fails only if the API server cannot be queried at all. Other failures are reported in the plan.
pub async fn with_kept_defaults(
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    read_and_plan(&mut Survey::new(reader, intent), reader, stack, clock).await
}

/// Observes the stack and plans for a desired state that has already been adjusted to the cluster. A rollback uses this
/// to return to the defaults and the etcd version from before the run.
pub(crate) async fn observe_settled(
    reader: &Reader,
    desired: &Desired,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    let intent = Intent::default();
    let mut survey = Survey::new(reader, &intent);
    survey.clock = clock;
    survey.settle = |desired, _| desired.clone();
    let (desired, mut observed) = survey.begin(desired, reads::PLAN, reads_for_possible_changes).await?;
    let plan = Box::pin(survey.plan(&desired, &mut observed, reader.to_server_time(clock()))).await?;
    Ok(Planned { plan, desired, observed })
}

async fn read_and_plan(
    survey: &mut Survey<'_>,
    reader: &Reader,
    stack: &Stack,
    clock: fn() -> Timestamp,
) -> Result<Planned, kubernetes::Error> {
    survey.clock = clock;
    reader.preconnect_for_forwards(if stack.hibernate { 0 } else { stack.members.into() });
    let (desired, mut observed) =
        survey.begin(&desired(stack), reads::PLAN, reads_for_possible_changes).await?;
    let plan = Box::pin(survey.plan(&desired, &mut observed, reader.to_server_time(clock()))).await?;
    Ok(Planned { plan, desired, observed })
}

/// Returns the additional reads that are needed to plan a change. If nothing has changed since the last apply, the
/// dry-run results are already known. In that case, adds those results to `observed` and skips most reads.
fn reads_for_possible_changes(desired: &Desired, observed: &mut Observed, intent: &Intent) -> Reads {
    if *intent == Intent::default()
        && let Some(known) = as_applied(desired, &observed.live)
    {
        observed.proposals.extend(known);
        return Reads::from_iter((!peers_are_as_mounted(desired, &observed.live)).then_some(Read::Peers));
    }
    reads::for_changes(&observed.live)
}

/// Reads the additional data that `status` needs. Planning skips these reads if there are no changes.
///
/// # Errors
///
/// Fails only if the API server cannot be queried at all.
pub async fn read_for_status(reader: &Reader, planned: &mut Planned) -> Result<(), kubernetes::Error> {
    let Planned { desired, observed, .. } = planned;
    let intent = Intent::default();
    let mut survey = Survey::new(reader, &intent);
    survey.read(reads::for_status(desired, observed), desired, observed).await?;
    if let Members::Read(reading) = &mut observed.members {
        vitals::add_recent_log_findings(reader, &desired.names, reading).await;
        defragmentations::add_recent(reader, &desired.names, reading).await;
    }
    Ok(())
}

/// Observes the whole stack without making any dry runs.
///
/// # Errors
///
/// Fails only if the API server cannot be queried at all. Other failures are reported in the result.
pub async fn look(reader: &Reader, stack: &Stack) -> Result<Observed, kubernetes::Error> {
    observe_only(reader, &desired(stack), reads::LOOK).await
}

/// Reads just enough to display the members. The result is too incomplete for planning.
///
/// # Errors
///
/// Fails only if the API server cannot be queried at all.
pub async fn glance(reader: &Reader, desired: &Desired) -> Result<Observed, kubernetes::Error> {
    observe_only(reader, desired, &[]).await
}

async fn observe_only(
    reader: &Reader,
    wanted: &Desired,
    set: &[Read],
) -> Result<Observed, kubernetes::Error> {
    Ok(Survey::new(reader, &Intent::default()).begin(wanted, set, |_, _, _| Reads::new()).await?.1)
}

/// Computes a plan from a recording, without contacting a cluster.
pub fn from_recording(
    stack: &Stack,
    observed: Observed,
    intent: &Intent,
    now: Timestamp,
    against: Against,
) -> Planned {
    let planned = |desired: Desired| {
        let observed = Observed { proposals: predict(&desired, &observed.live, intent), ..observed.clone() };
        let plan = offline(&desired, &observed, intent, now, against.clone());
        Planned { plan, desired, observed }
    };
    let mut kept = planned(settle(&desired(stack), &observed.live));
    match kept.desired_with_new_defaults(stack, intent).map(planned) {
        Some(renewed) if new_defaults::choose(&mut kept.plan, &renewed.plan) => renewed,
        _ => kept,
    }
}
