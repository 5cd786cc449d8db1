//! Gathers the inputs of a plan, from a cluster or from a recording, and hands them to the planner.

use jiff::Timestamp;

use super::{Backups, Planned, survey::Survey};
use crate::{
    clients::kubernetes::{Error, Reader},
    desired::{Desired, desired},
    engine::stack_file::StackFile,
    plan::{
        Against, Caller, Draft, Intent, PlanInputs, Warning, adjust_to_live, as_applied, draft,
        may_be_renamed,
        new_defaults::{self, Choice},
        peers_are_as_mounted, plan, predict,
        reads::{self, Read, Reads},
        without_ended_holds,
    },
    stack::Stack,
    world::observed::Observed,
};

/// What a plan is made for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// The plan may be applied.
    Run,
    /// The plan is only shown. A run plans again, so the checks that need a pod can wait until then.
    Preview,
}

/// The desired and observed state, with everything read that a plan for them depends on.
pub struct Gathered {
    /// The desired state, including the values that are kept from the live cluster.
    pub desired: Desired,
    /// The observed state.
    pub observed: Observed,
    /// The draft that decided what to read.
    draft: Draft,
    /// Why the desired state lacks this release's new defaults, although every member restarts.
    defaults_warning: Option<Warning>,
}

impl Gathered {
    /// Plans the stack that `file` describes. `against` names the recording, if the state comes from one.
    pub fn plan(
        self,
        file: &StackFile,
        intent: &Intent,
        mut caller: Caller,
        now: Timestamp,
        against: Option<&Against>,
    ) -> Planned {
        let Gathered { desired, observed, defaults_warning, .. } = self;
        caller.warnings.extend(defaults_warning);
        let siblings = may_be_renamed(&desired, &observed.live).then(|| file.sibling_stacks());
        let plan = plan(PlanInputs {
            against,
            file: Some(file.for_planner(siblings.as_ref())),
            caller: Some(&caller),
            ..PlanInputs::new(&desired, &observed, intent, now)
        });
        Planned { plan, desired, observed }
    }

    /// Plans without a stack file or a caller.
    pub(super) fn plan_without_file(self, intent: &Intent, now: Timestamp) -> Planned {
        let Gathered { desired, observed, .. } = self;
        Planned { plan: plan(PlanInputs::new(&desired, &observed, intent, now)), desired, observed }
    }

    /// Returns the desired state with this release's new defaults, if every member restarts anyway.
    fn desired_with_new_defaults(&self, stack: &Stack, intent: &Intent) -> Option<Desired> {
        if self.desired.waiting.is_empty() {
            return None;
        }
        new_defaults::renewed(&desired(stack), &self.desired, &self.draft, &self.observed.live, intent)
    }

    /// Chooses between this state, which keeps the members' defaults, and the state with the new defaults.
    fn or_renewed(self, renewed: Gathered) -> Gathered {
        match new_defaults::choose(&self.draft, &renewed.draft) {
            Choice::Renew => renewed,
            Choice::Keep(defaults_warning) => Gathered { defaults_warning, ..self },
        }
    }
}

/// Reads everything that the stack's plan depends on, including its backups. The clock is only read
/// after the API server has responded, because a caller might set the clock from that response.
///
/// # Errors
///
/// Fails only if the API server cannot be queried at all. Other failures are reported in the plan.
pub async fn gather(
    backups: Backups<'_>,
    purpose: Purpose,
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Gathered, Error> {
    let mut survey = Survey::new(reader, intent);
    survey.backups = backups;
    survey.is_preview = purpose == Purpose::Preview;
    survey.clock = clock;
    let kept = gather_for_stack(&mut survey, reader, stack).await?;
    let Some(desired) = kept.desired_with_new_defaults(stack, intent) else { return Ok(kept) };
    // The members' responses are still valid, but the reads that depend on the desired objects must be
    // repeated.
    let mut observed = Observed { dry_runs: Default::default(), ..kept.observed.clone() };
    survey.done.retain(|read| [Read::Peers, Read::Metrics, Read::PeerConnections].contains(read));
    let mut again = &reads::for_changes(&observed.live) - &survey.done;
    again.extend([Read::Setbacks, Read::RecoveringPod]);
    survey.read(again, &desired, &mut observed).await?;
    Ok(kept.or_renewed(read_missing(&mut survey, desired, observed).await?))
}

/// Like [`gather`] for a preview, but keeps the members' current defaults even if every member restarts.
pub(crate) async fn gather_with_kept_defaults(
    reader: &Reader,
    stack: &Stack,
    intent: &Intent,
    clock: fn() -> Timestamp,
) -> Result<Gathered, Error> {
    let mut survey = Survey::new(reader, intent);
    survey.is_preview = true;
    survey.clock = clock;
    gather_for_stack(&mut survey, reader, stack).await
}

/// Observes the stack and plans for a desired state that has already been adjusted to the cluster. A run that has stopped
/// uses this to see what its edit has done to the members.
pub(crate) async fn observe_adjusted(
    reader: &Reader,
    desired: &Desired,
    clock: fn() -> Timestamp,
) -> Result<Planned, Error> {
    let intent = Intent::default();
    let mut survey = Survey::new(reader, &intent);
    survey.clock = clock;
    survey.adjust_to_live = |desired, _| desired.clone();
    let (desired, observed) = survey.begin(desired, reads::PLAN, reads_for_possible_changes).await?;
    let gathered = read_missing(&mut survey, desired, observed).await?;
    Ok(gathered.plan_without_file(&intent, reader.to_server_time(clock())))
}

async fn gather_for_stack(
    survey: &mut Survey<'_>,
    reader: &Reader,
    stack: &Stack,
) -> Result<Gathered, Error> {
    // A plan with changes also connects to each member's peer port. Opening those connections now saves it two round
    // trips, but most plans that are only shown have no changes.
    let ports = if survey.is_preview && *survey.intent == Intent::default() { 1 } else { 2 };
    reader.preconnect_for_forwards(if stack.hibernate { 0 } else { ports * usize::from(stack.members) });
    let (desired, observed) = survey.begin(&desired(stack), reads::PLAN, reads_for_possible_changes).await?;
    read_missing(survey, desired, observed).await
}

async fn read_missing(
    survey: &mut Survey<'_>,
    desired: Desired,
    mut observed: Observed,
) -> Result<Gathered, Error> {
    let draft = Box::pin(survey.read_for_draft(&desired, &mut observed)).await?;
    Ok(Gathered { desired, observed, draft, defaults_warning: None })
}

/// Returns the additional reads that are needed to plan a change. If nothing has changed since the last apply, the
/// dry-run results are already known. In that case, adds those results to `observed` and skips most reads.
fn reads_for_possible_changes(desired: &Desired, observed: &mut Observed, intent: &Intent) -> Reads {
    if *intent == Intent::default()
        && let Some(known) = as_applied(desired, &observed.live)
    {
        observed.dry_runs.extend(known);
        return Reads::from_iter((!peers_are_as_mounted(desired, &observed.live)).then_some(Read::Peers));
    }
    reads::for_changes(&observed.live)
}

impl StackFile {
    /// Computes a plan from a recording, without contacting a cluster.
    pub fn plan_offline(
        &self,
        recorded: Observed,
        intent: &Intent,
        caller: Caller,
        now: Timestamp,
        against: Against,
    ) -> Planned {
        let predicted = |desired: Desired| {
            let observed =
                Observed { dry_runs: predict(&desired, &recorded.live, intent), ..recorded.clone() };
            let draft = draft(&desired, &observed, intent, now);
            Gathered { desired, observed, draft, defaults_warning: None }
        };
        let stack = &self.checked.stack;
        let kept = predicted(without_ended_holds(adjust_to_live(&desired(stack), &recorded.live), intent));
        let gathered = match kept.desired_with_new_defaults(stack, intent) {
            Some(desired) => kept.or_renewed(predicted(desired)),
            None => kept,
        };
        gathered.plan(self, intent, caller, now, Some(&against))
    }
}
