//! Decides when `--restore previous` has to raise the revision, and whether it can.
//!
//! A watch that was opened on the restored cluster waits for a revision that the earlier data may never reach, and
//! etcd reports no error for that. Only `etcdutl snapshot restore` can raise a revision. So the undo has two phases,
//! each with its own plan. The first switches back, and ends the emergency. The second, the *rebuild*, stops the
//! members again and restores their own databases, so that it keeps every write made in between.
//!
//! For example, a restore has moved the members from `data`, at revision 3, to `data-7`, at revision 1,000,000,003. The
//! undo switches back to `data`. The rebuild copies `data` into `data-9`, at revision 3,000,000,003, and marks all
//! earlier revisions as compacted. Another `--restore previous` would return to `data-7`.

use std::collections::BTreeSet;

use super::{active_data_dir, cannot_restore, lost::voters, pending, version::version_for_data};
use crate::{
    desired::Desired,
    plan::{
        Blocked, Command, Draft, Intent, WarningCode,
        data::data_dirs::reconciled_volume_record,
        model::{context::PlanContext, facts::is_scaled_to_zero},
    },
    value::message::{Message, message},
    world::{
        observed::{
            Journal, Live, ResolvedIntent,
            journal::{RestoreSource, Restored},
        },
        roster::Roster,
    },
};

/// Decides whether a new `--restore previous` needs a rebuild, and moves an unfinished one to the phase that is due.
pub(super) fn resolve(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    intent: &Intent,
    resolved_intent: &mut ResolvedIntent,
) {
    let Some(restored) = resolved_intent.restore.clone().filter(Restored::is_undo) else {
        resolved_intent.undone = None;
        return;
    };
    let is_resumed = intent
        .unfinished_run(live)
        .is_some_and(|run| run.resolved_intent.restore.as_ref() == Some(&restored));
    if let RestoreSource::DataDir(target) = &restored.source
        && !is_resumed
    {
        let needs_rebuild = leaves_served_data(desired, live, target) && !returns_from_rebuild(live, target);
        resolved_intent.undone = if needs_rebuild { restored.instead_of } else { None };
    } else if is_outstanding(desired, live) {
        let active = active_data_dir(desired, live);
        // Only the run that has stopped the members knows whether they shut down cleanly. Any other run starts them
        // first, so that they replay their write-ahead logs.
        if intent.postpones_rebuild || resolved_intent.is_rebuild() && is_scaled_to_zero(desired, live) {
            resolved_intent.restore = active.map(|data_dir| Restored {
                source: RestoreSource::DataDir(data_dir),
                instead_of: resolved_intent.undone.clone(),
                old_version: None,
            });
        } else if resolved_intent.owes_rebuild() && roster.has_quorum() {
            let old_version =
                version_for_data(desired, live, roster.etcd_state).map(|version| version.to_string());
            resolved_intent.restore =
                Some(Restored { source: RestoreSource::Rebuild, instead_of: active, old_version });
        }
    }
}

/// Whether clients may have used another data directory since they last used `target`.
fn leaves_served_data(desired: &Desired, live: &Live, target: &str) -> bool {
    reconciled_volume_record(desired, live)
        .map_or(true, |record| record.served.directories_other_than(target).next().is_some())
}

/// Whether `target` is the directory that an unfinished rebuild has copied. The user is then escaping from a copy that
/// does not start, and another rebuild would take the cluster down again.
fn returns_from_rebuild(live: &Live, target: &str) -> bool {
    let unfinished = live.journal.found().and_then(Journal::unfinished_restore);
    unfinished.is_some_and(|restore| restore.is_rebuild() && restore.instead_of.as_deref() == Some(target))
}

/// Whether an unfinished `--restore previous` has switched back, but has not switched to the rebuilt data yet.
pub fn is_outstanding(desired: &Desired, live: &Live) -> bool {
    let Some(run) = live.journal.found().and_then(Journal::unfinished) else { return false };
    match pending(desired, live, &run.resolved_intent) {
        Some(restored) => restored.is_rebuild(),
        None => run.resolved_intent.owes_rebuild(),
    }
}

/// Whether the plan for `intent` is a rebuild, provided that the members are serving.
pub fn is_next(desired: &Desired, live: &Live, intent: &Intent) -> bool {
    let is_resumed = intent.unfinished_run(live).is_some() && !intent.postpones_rebuild;
    is_resumed
        && intent.restore.as_ref().is_none_or(|asked| asked.is(&RestoreSource::Rebuild))
        && is_outstanding(desired, live)
}

/// Returns the members whose volumes a rebuild reads; none for any other plan. These are all voters that still have
/// their data, because the last write may only have reached the database of the member that acknowledged it.
pub fn volumes_to_copy(context: PlanContext<'_>) -> BTreeSet<usize> {
    if !context.resolved_intent.is_rebuild() {
        return BTreeSet::new();
    }
    let recorded = voters(context.desired, &context.observed.live, context.roster);
    context.ordinals_where(|member| {
        let is_voter = member.is_voter() || recorded.iter().any(|voter| voter.ordinal == member.ordinal);
        is_voter && (member.response().is_some() || member.may_hold_data() && !member.cannot_start_again())
    })
}

/// Blocks a rebuild that could lose writes, or that is sure to fail after the members have stopped.
pub(super) fn check_preconditions(context: PlanContext<'_>) -> Option<Blocked> {
    let PlanContext { roster, resolved_intent, .. } = context;
    if !resolved_intent.is_rebuild() {
        return None;
    }
    let refuse = |reason: String| {
        let help = message!("{status} shows the state of each member", status = Command::tool("status"));
        Some(cannot_restore(reason, help))
    };
    // A member that has crashed may have acknowledged writes that are only in its write-ahead log.
    if !roster.has_quorum() {
        return refuse("the revision cannot be raised while the cluster has no quorum".to_owned());
    }
    if let Some(member) = roster.members().find(|member| member.is_pvc_terminating()) {
        return refuse(format!("the PVC of {} is being deleted, so its data cannot be copied", member.name));
    }
    if volumes_to_copy(context).is_empty() {
        return refuse("no volume is known to have the members' data".to_owned());
    }
    let alarm = roster.etcd_state?.alarms.first()?;
    refuse(format!("the revision cannot be raised while the {} alarm is active", alarm.name))
}

/// Tells the user that watchers must restart, if the plan is a blocked rebuild or gives up on raising the revision.
pub fn add_findings(plan: &mut Draft, desired: &Desired, live: &Live) {
    let source = pending(desired, live, &plan.resolved_intent).map(|restored| &restored.source);
    let gives_up = match source {
        Some(RestoreSource::Rebuild) => {
            if let Some(blocked) = plan.blocked.last_mut() {
                let unraised = describe_unraised_revision();
                match blocked.help.as_mut().and_then(|help| help.messages_mut().last()) {
                    Some(end_of_help) => end_of_help.push(message!(". {unraised}", unraised)),
                    None => blocked.help = Some(unraised.into()),
                }
            }
            return;
        }
        Some(RestoreSource::DataDir(target)) => {
            plan.resolved_intent.undone.is_none()
                && (leaves_served_data(desired, live, target) || returns_from_rebuild(live, target))
        }
        Some(_) => false,
        None => plan.resolved_intent.restore.is_none() && is_outstanding(desired, live),
    };
    if gives_up {
        plan.warnings.push(WarningCode::RevisionNotRaised.warning(
            "this plan does not raise the revision after `--restore previous`: restart every client that \
             watches keys, or it will silently miss changes",
        ));
    }
}

/// Says what clients need while the rebuild is outstanding, and how to end that state.
pub fn describe_unraised_revision() -> Message {
    message!(
        "`--restore previous` has switched back to the earlier data, but has not raised the revision, so \
         watches may silently miss changes. Either restart every client that watches keys and run \
         {abandon}, or try again with {apply}, which restarts the members",
        abandon = Command::abandon(),
        apply = Command::plain_apply(),
    )
}
