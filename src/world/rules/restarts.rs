//! Finds the members that restarted recently outside a run, and decides which of them keep restarting.
//!
//! Kubernetes counts a container's restarts, but only has the times of the last process and the current one. The
//! lifetime of the last process therefore stands for the length of the cycle.
//!
//! For example, etcd has exited four times in the pod of `orders-1`. If the last process ran for 30 seconds, the member
//! keeps restarting, until a process has run for three minutes. If the last process ran for a week, its exit is a
//! single restart.

use jiff::{SignedDuration, Timestamp};

use super::causes::EXPECTED_STARTUP_RESTARTS;
use crate::world::observed::{LastExit, Live, Pod, ProbeKind};

/// How long an exit is reported. This covers the longest cycle, including the kubelet's back-off of five minutes.
const RECENT: SignedDuration = SignedDuration::from_mins(30);

/// A node's reboot causes one exit, and the next start may fail while the node's network comes up.
const MIN_EXITS: i32 = 3;

/// A process that ran for longer than this was stable, unless it failed its liveness probe. The kubelet resets its
/// back-off after the same time.
const STABLE_LIFETIME: SignedDuration = SignedDuration::from_mins(10);

/// A process that exits by itself within this time has failed to start. Such a member looks down for as long as the
/// fault lasts, and is fixed once it runs.
const STARTUP_TIME: SignedDuration = SignedDuration::from_secs(15);

/// Replaces `STARTUP_TIME` for a panic. Damaged data makes etcd panic at once, so a later panic suggests that it served.
const STARTUP_PANIC_TIME: SignedDuration = SignedDuration::from_secs(5);

/// The kubelet's longest back-off, plus a margin. A member that stays down for longer has another problem.
const MAX_DOWNTIME: SignedDuration = SignedDuration::from_mins(6);

/// A cycle has ended once a process has run twice as long as the previous one, plus this margin.
const CYCLE_MARGIN: SignedDuration = SignedDuration::from_mins(2);

/// A member whose etcd container exited recently.
#[derive(Clone, Copy)]
pub struct Restart<'a> {
    pub pod: &'a Pod,
    pub exit: &'a LastExit,
    pub exited_at: Timestamp,
    /// Whether the member keeps restarting.
    pub is_repeated: bool,
}

/// Returns the last exit of the pod's etcd container, unless it is old or the pod is being deleted.
pub fn recent_exit(pod: &Pod, now: Timestamp) -> Option<&LastExit> {
    let is_recent = now.duration_since(exit_time(pod)?) < RECENT;
    if is_recent && !pod.terminating { pod.last_exit.as_ref() } else { None }
}

/// Returns the members that exited recently.
///
/// Exits up to the end of the last run are left out, because new members often exit while they join, and because the
/// run may have fixed the cause. A failed liveness probe is always reported. It only starts a cycle during a run if
/// there were more exits than joining can explain.
pub fn recent(live: &Live, now: Timestamp) -> Vec<Restart<'_>> {
    let run_end = end_of_last_run(live, now);
    let pods = live.pods.found().into_iter().flatten();
    let restarts = pods.filter_map(|pod| {
        let exit = recent_exit(pod, now)?;
        let exited_at = exit_time(pod)?;
        let has_failed_liveness = exit.has_failed(ProbeKind::Liveness);
        let was_killed_often = has_failed_liveness && exit.count >= MIN_EXITS + EXPECTED_STARTUP_RESTARTS;
        let is_repeated = start_of_last_process(pod, exit).is_some_and(|started_at| {
            (Some(started_at) > run_end || was_killed_often)
                && is_in_cycle(pod, exit, started_at, exited_at, now)
        });
        (Some(exited_at) > run_end || has_failed_liveness).then_some(Restart {
            pod,
            exit,
            exited_at,
            is_repeated,
        })
    });
    restarts.collect()
}

/// Returns the members that keep restarting.
pub fn repeated(live: &Live, now: Timestamp) -> Vec<Restart<'_>> {
    recent(live, now).into_iter().filter(|restart| restart.is_repeated).collect()
}

/// Returns when etcd last exited or, if Kubernetes has no record of the exit, when it was started again.
fn exit_time(pod: &Pod) -> Option<Timestamp> {
    pod.exited_at.or(pod.last_exit.as_ref()?.restarted_at)
}

/// Returns when the process that exited last was started. Without a record, the pod's average cycle is used.
fn start_of_last_process(pod: &Pod, exit: &LastExit) -> Option<Timestamp> {
    if exit.code != LastExit::NO_RECORD {
        return exit.started_at;
    }
    let restarted_at = exit.restarted_at?;
    Some(restarted_at - restarted_at.duration_since(pod.created?).checked_div(exit.count)?)
}

/// Returns `now` during a run. The end of an interrupted run is not recorded, so its start is used.
fn end_of_last_run(live: &Live, now: Timestamp) -> Option<Timestamp> {
    if live.lock_holder(now).is_some() {
        return Some(now);
    }
    let run = live.journal.found()?.run.as_ref()?;
    Some(run.finished_at.unwrap_or(run.started_at))
}

/// Returns true if the member keeps restarting. `started_at` and `exited_at` describe the process that exited last.
///
/// The member is in a cycle unless one of these cases applies:
///
/// | Case | Evidence |
/// |---|---|
/// | Too few exits | etcd has exited fewer than `MIN_EXITS` times in this pod. |
/// | The process was stable | It outlived `STABLE_LIFETIME`, or `RECENT` if its liveness probe failed. |
/// | The node rebooted | The container runtime lost track of the process. |
/// | etcd failed to start | It exited by itself within `STARTUP_TIME`, or `STARTUP_PANIC_TIME` after a panic. |
/// | A slow start is over | The startup probe failed, but the next process is Ready. |
/// | The next process is stable | It has run for over twice the last lifetime plus `CYCLE_MARGIN`. |
/// | The member stays down | No process is running, and the exit is older than `MAX_DOWNTIME`. |
fn is_in_cycle(
    pod: &Pod,
    exit: &LastExit,
    started_at: Timestamp,
    exited_at: Timestamp,
    now: Timestamp,
) -> bool {
    let lifetime = exited_at.duration_since(started_at);
    let max_lifetime = if exit.has_failed(ProbeKind::Liveness) { RECENT } else { STABLE_LIFETIME };
    let startup_time = if exit.suggests_panic() { STARTUP_PANIC_TIME } else { STARTUP_TIME };
    let has_failed_to_start =
        lifetime < startup_time && !exit.suggests_signal() && !exit.is_out_of_memory_kill();
    let has_ended = match exit.restarted_at {
        Some(_) if pod.ready && exit.has_failed(ProbeKind::Startup) => true,
        Some(at) => now.duration_since(at) > lifetime * 2 + CYCLE_MARGIN,
        None => now.duration_since(exited_at) > MAX_DOWNTIME,
    };
    exit.count >= MIN_EXITS
        && lifetime <= max_lifetime
        && !exit.suggests_reboot()
        && !has_failed_to_start
        && !has_ended
}
