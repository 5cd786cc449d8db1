//! Describes the recent defragmentations that neither a run nor the stack's CronJob has made, for `status` and
//! `probe --from`.
//!
//! etcd does not log who asked for a defragmentation. So only those after the end of the last run, and after the end of
//! the CronJob's last Job, are reported.

use jiff::{SignedDuration, Timestamp};

use crate::{
    desired::Desired,
    value::{object::items, quantity::count},
    world::observed::{Live, Lookup, Members, Observed},
};

/// Allows for the clock of a member's node, and for timestamps that are rounded down to seconds.
const CLOCK_MARGIN: SignedDuration = SignedDuration::from_secs(5);

/// How long a Job may need for each member beyond `maintenance.timeout`, to start containers and check health.
const JOB_OVERHEAD: SignedDuration = SignedDuration::from_mins(1);

/// Returns a note on the member that someone else has defragmented most often, or `None` if there is no such member.
pub fn note(desired: &Desired, observed: &Observed, now: Timestamp) -> Option<String> {
    let Members::Read(etcd_state) = &observed.members else { return None };
    let ours_until = end_of_last_run(&observed.live, now)?.max(end_of_last_job(desired, &observed.live)?);
    let members = etcd_state.metrics.iter().filter_map(|(name, metrics)| {
        let all = metrics.as_ref().ok()?.performance.defragmentations.iter();
        let foreign =
            Vec::from_iter(all.filter(|one| one.finished_at.duration_since(ours_until) > CLOCK_MARGIN));
        Some((name, foreign.len(), *foreign.last()?))
    });
    let (name, times, last) = members.max_by_key(|(_, times, last)| (*times, last.took))?;
    Some(format!(
        "{name} was defragmented {} in the last 15 minutes, but not by this stack. The last one ended at {}, took \
         {:.1} s and freed {} KiB. A member serves no requests while it is defragmented, so if clients time out, look \
         for the job or the user that does this",
        count(times, "time"),
        last.finished_at.strftime("%H:%M:%S UTC"),
        last.took.as_secs_f64(),
        last.freed_bytes / 1024
    ))
}

/// Returns `None` if the end is unknown: a run is in progress or was interrupted, or no run is recorded.
fn end_of_last_run(live: &Live, now: Timestamp) -> Option<Timestamp> {
    if live.lock_holder(now).is_some() {
        return None;
    }
    live.journal.found()?.run.as_ref()?.finished_at
}

/// Returns the latest time at which the CronJob may have defragmented a member. Returns `None` if a Job is running, or
/// if the CronJob could not be read.
fn end_of_last_job(desired: &Desired, live: &Live) -> Option<Timestamp> {
    let status = match live.objects.get(&desired.names.defragment()) {
        None | Some(Lookup::Absent) => return Some(Timestamp::UNIX_EPOCH),
        Some(Lookup::Failed(_)) => return None,
        Some(Lookup::Found(cron_job)) => &cron_job.body["status"],
    };
    if items(&status["active"]).next().is_some() {
        return None;
    }
    let time = |field: &str| status[field].as_str().and_then(|time| time.parse::<Timestamp>().ok());
    let succeeded_at = time("lastSuccessfulTime").unwrap_or_default();
    let Some(started_at) = time("lastScheduleTime").filter(|started_at| *started_at > succeeded_at) else {
        return Some(succeeded_at);
    };
    // The CronJob does not record when a Job has failed.
    let timeout = SignedDuration::from_secs(desired.stack.maintenance.as_ref()?.timeout.into());
    started_at.checked_add((timeout + JOB_OVERHEAD) * i32::from(desired.stack.members)).ok()
}

#[cfg(test)]
mod tests;
