//! Adds notes and warnings to a status without changing its overall `state`. Messages are shown in the order in
//! which they are added.

use jiff::Timestamp;

use super::{
    ClusterStatus, Next, State, attention, clients, differences, disks, guard, monitoring, rejected,
    schedule, slowness, stored, streamer, zones,
};
use crate::{
    desired::Desired,
    plan::{self, Code, Plan, helm},
    report::{defragmentations, restarts},
    value::message::message,
    world::{observed::Observed, roster::Roster},
};

pub fn add(
    status: &mut ClusterStatus,
    plan: &Plan,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    now: Timestamp,
) {
    add_data_findings(status, plan, desired, observed);
    add_member_findings(status, desired, observed, roster, now);
    add_auxiliary_findings(status, desired, observed, roster, now);
}

/// Reports data that is lost, being deleted or out of date.
fn add_data_findings(status: &mut ClusterStatus, plan: &Plan, desired: &Desired, observed: &Observed) {
    let live = &observed.live;
    if let Some(newest) = &status.snapshot {
        status.next = status.next.map(|next| if next == Next::Apply { Next::Plan } else { next });
        status.problems.push(if super::health::unexplained_pvcs(desired, observed).is_empty() {
            message!(
                "the cluster does not exist, but it has snapshots. The newest snapshot has {newest}",
                newest
            )
        } else {
            message!("its newest snapshot has {newest}", newest)
        });
    }
    if let Some(moving) = plan::move_in::Unfinished::of(desired, observed) {
        let list = if moving.is_outage() { &mut status.problems } else { &mut status.attention };
        list.push(moving.describe().into());
    }
    status.add_attention(plan::served::restore_status_warning(desired, observed));
    let release_warnings =
        helm::last_release(live).into_iter().flat_map(|release| helm::release_warnings(&release));
    status.add_notes(release_warnings.map(|warning| warning.message));
    status.add_notes(plan::backup_choice::assess_backups(desired, live).describe_unrestorable_timelines());
    if status.state != State::Unhealthy {
        // A running or hibernating cluster looks fine even while its PVCs are being deleted.
        let lost =
            plan.blocked.iter().filter(|blocked| blocked.is(Code::DataGone) || blocked.is(Code::PvcLost));
        status.add_attention(lost.map(|blocked| blocked.reason.clone()));
    }
}

/// Reports members that are degraded, reject some clients, or would not survive a drain.
fn add_member_findings(
    status: &mut ClusterStatus,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    now: Timestamp,
) {
    let live = &observed.live;
    status.add_attention(plan::describe_unfinished_adoption(desired, live));
    status.add_attention(restarts::warnings(live, now));
    status.add_notes(restarts::notes(live, now));
    status.add_attention(attention::collect_warnings(status, desired));
    let evictions = plan::eviction::check(desired, observed);
    status.add_notes(evictions.describe_unchecked());
    status.add_attention(evictions.obstacles);
    status.add_attention(clients::unknown_user_warnings(desired, roster));
    status.add_attention(plan::server_name::describe_running(desired, observed));
    status.add_attention(clients::resized_pod_warnings(desired, live, roster));
    status.add_attention(disks::disk_warnings(desired, roster));
    status.add_attention(plan::revocation::describe_missing_list(desired, live));
    status.add_attention(plan::revocation::describe_unenforced(desired, live));
    status.add_notes(plan::revocation::describe_unrecorded_revoked_clients(desired, live, now));
    status.add_notes(rejected::notes(desired, live));
    status.add_notes(defragmentations::note(desired, observed, now));
    status.add_notes(zones::note(live, roster));
    status.add_notes(plan::applications::notes(desired, live).into_iter().map(|warning| warning.message));
    status.add_notes(plan::applications::disabled_gateway_note(desired, live));
    // Before a cluster is recorded, `apply` replaces the first member's PVC without `--replace`.
    let is_bootstrapping = live
        .journal
        .found()
        .is_some_and(|journal| journal.bootstrap.is_some() && journal.cluster_id.is_none());
    let staying =
        roster.members().filter(|member| !is_bootstrapping && member.ordinal < desired.stack.members.into());
    let pvcs = staying.filter_map(|member| Some((member.ordinal, member.pvc?)));
    status.add_notes(plan::old_class::describe_old_class_pvcs(desired, roster, pvcs));
    super::expansions::add(status, desired, roster);
    differences::add(status, roster);
    slowness::add(status, roster, &desired.stack, now);
}

/// Reports on application Secrets, backups, scheduled jobs, the guard and monitoring.
fn add_auxiliary_findings(
    status: &mut ClusterStatus,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    now: Timestamp,
) {
    let live = &observed.live;
    for (key, problem) in plan::bindings::written_secret_states(desired, live) {
        let is_current = live.bound[&key].as_ref().ok().map(|bound| bound.is_current);
        let state = match is_current {
            Some(true) => "current",
            Some(false) => "stale",
            None => "unreadable",
        };
        if is_current != Some(true) {
            status.add_attention(problem);
        }
        status.application_secrets.insert(key, state);
    }
    let streamer = streamer::state(desired, live, now);
    status.continuous_backup = streamer.is_ready;
    status.add_attention(streamer.problem);
    stored::add(status, desired, live);
    status.add_notes(streamer::gap_note(desired, live, now));
    status.add_attention(
        plan::backup_test::unresolved_failure(desired, live, status.last_backup)
            .map(|failed| plan::backup_test::describe(&desired.names, failed)),
    );
    status.add_attention(live.journal.found().and_then(|journal| {
        plan::recovery::describe_missing_record(journal.record_upload.as_ref()?, status.last_backup)
    }));
    status.add_attention(plan::guard_notices(desired, live, now).into_iter().map(|warning| warning.message));
    guard::add(status, desired, live, &roster.unreached_by_guard(live, now));
    status.add_notes(monitoring::notes(&desired.names, live));
    if !desired.stack.hibernate {
        schedule::add(status, desired, live, now);
    }
}
