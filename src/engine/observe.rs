//! Reads the live state of a stack for plans, `status`, recordings and the guard.
//!
//! `plan::reads` decides which data each caller needs, and `survey` fetches it.

mod defragmentations;
mod from_guard;
mod guard;
mod members;
mod metrics;
mod planning;
mod pod_failures;
mod snapshots;
mod streamer;
mod survey;
mod their_cluster;

use jiff::Timestamp;

use crate::{
    clients::kubernetes::{self, Reader},
    desired::{Desired, desired},
    plan::{
        Advice, Intent, Plan, PlanInputs, advice_for,
        commands::Found,
        reads::{self, Read, Reads},
    },
    stack::Stack,
    world::observed::{Members, Observed},
};

pub(crate) use from_guard::{Pulse, observe_for_guard};
pub use planning::{Gathered, Purpose, gather};
pub(crate) use planning::{gather_with_kept_defaults, observe_adjusted};
pub use snapshots::Backups;
use survey::Survey;
pub(crate) use their_cluster::adoption_blockers;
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
        advice_for(PlanInputs::new(&self.desired, &self.observed, intent, now), &self.plan)
    }

    /// Returns what is needed to plan a suggested command.
    pub(crate) fn found(&self, now: Timestamp) -> Found<'_> {
        Found { desired: &self.desired, observed: &self.observed, now }
    }
}

/// Whether a status checks that the backups are still in the store. Providers charge for each listing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum StoreCheck {
    /// List the store.
    List,
    /// Report that the store was not checked, unless the plan has listed it.
    Skip,
}

/// Reads the additional data that `status` needs. Planning skips these reads if there are no changes.
///
/// # Errors
///
/// Fails only if the API server cannot be queried at all.
pub async fn read_for_status(
    reader: &Reader,
    planned: &mut Planned,
    store: StoreCheck,
) -> Result<(), kubernetes::Error> {
    let Planned { desired, observed, .. } = planned;
    let intent = Intent::default();
    let mut survey = Survey::new(reader, &intent);
    let mut due = reads::for_status(desired, observed);
    due.retain(|read| *read != Read::Snapshots || store == StoreCheck::List);
    survey.read(due, desired, observed).await?;
    survey.read(reads::for_status_after_nodes(desired, &observed.live), desired, observed).await?;
    if let Members::Read(etcd_state) = &mut observed.members {
        metrics::add_recent_log_findings(reader, &desired.names, etcd_state).await;
        defragmentations::add_recent(reader, &desired.names, etcd_state).await;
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
