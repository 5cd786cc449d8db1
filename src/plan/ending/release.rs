//! Releases a stack: everything keeps running, and this tool no longer manages it.
//!
//! A release removes the two labels that identify this tool's objects, and this tool's entry in `managedFields`. The
//! release keeps the labels that the Services and the StatefulSet use to select pods. The guard, its alerts and the
//! journal are deleted.

use super::{
    destroy::{left_alone_warning, pvc_key},
    unattended, unfinished_adoption,
};
use crate::{
    desired::{Desired, Window},
    plan::{
        Change, Command, Draft, Verb, Warning, WarningCode,
        data::{data_dirs, served},
        order::{self, end_of_stack::Target},
        ownership::{inventory::recorded_inventory, prune::delete},
    },
    value::{message::message, object::Kind, version::minor_of},
    world::observed::{Journal, Live, Lookup, Members, Observed, ResolvedIntent, journal::Ending},
};

/// Adds the steps and warnings for releasing the stack to `plan`.
pub fn release(plan: &mut Draft, desired: &Desired, observed: &Observed) {
    let live = &observed.live;
    plan.resolved_intent = ResolvedIntent { end: Some(Ending::Release), ..ResolvedIntent::default() };
    let mut targets = Vec::new();
    let found = live.objects.values().filter_map(Lookup::found);
    for object in found.filter(|object| object.key.kind != Kind::Namespace) {
        match left_alone_warning(desired, live, object) {
            None => targets.push(Target::of(object)),
            // The object was already released, or no run ever created it.
            Some(_) if !recorded_inventory(desired, live).has(&object.key) => {}
            Some(warning) => plan.warnings.push(warning),
        }
    }
    let has_records = live.has_journal_or_lock();
    if targets.is_empty() && !has_records {
        return;
    }
    let is_on_volume = live.pvcs.found().into_iter().flatten().any(|pvc| pvc.record.is_some());
    let will_be_on_volume = is_on_volume || served::find_missing_writes(desired, observed).is_some();
    if live.journal.found().and_then(Journal::previous).is_some() && !will_be_on_volume {
        let warning = "the journal will be deleted, so `--restore previous` will no longer be able to return to the data from \
         before the last restore";
        plan.warnings.push(WarningCode::ReleaseForgetsPreviousData.warning(warning));
    }
    if unfinished_adoption::has_foreign_pods(live) {
        unfinished_adoption::undo_adoption(plan, desired, observed);
    }
    plan.warnings.extend(interrupted_join_warning(desired, live));
    plan.warnings.extend(downgrade_warning(observed));
    let pvcs = live.pvcs.found().into_iter().flatten().filter(|pvc| pvc.cluster_id.is_some());
    targets.extend(pvcs.map(|pvc| Target { key: pvc_key(desired, pvc), uid: pvc.uid.clone() }));
    // The guard is deleted, because it cannot work without the journal.
    let belongs_to_guard = |Target { key, .. }: &Target| {
        key.kind != Kind::Secret && key.kind != Kind::Service && *key == desired.names.guard(key.kind)
    };
    let (guard, released): (Vec<Target>, Vec<Target>) = targets.into_iter().partition(belongs_to_guard);
    let deleted = guard.iter().filter_map(|target| live.object(&target.key)).map(|object| delete(object, ""));
    plan.changes =
        deleted.chain(released.iter().map(|target| Change::new(&target.key, Verb::Release))).collect();
    plan.steps.extend(order::end_of_stack::stop_guard_step(&Vec::from_iter(&guard)));
    unattended::remove_guard_alerts(plan, desired, live, &released);
    plan.warnings.extend(unattended::expiry_warning(live, &released));
    plan.warnings.extend(unattended::handover_warning(desired, live, &released));
    plan.steps.extend(order::end_of_stack::release(&released));
}

/// Warns if a run was interrupted while a member was joining. That can leave the bootstrap ConfigMap unsealed
/// or the PVCs without a cluster ID, and the stack could then not be adopted again.
fn interrupted_join_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let key = desired.names.bootstrap();
    let is_open = Window::read(&desired.names, live.object(&key)?) != Some(Window::Sealed);
    let is_annotated = live.pvcs.found().into_iter().flatten().any(|pvc| pvc.cluster_id.is_some());
    let has_restored_data = live.is_restored() && data_dirs::has_unrecorded_cluster(desired, live);
    // An adoption annotates the PVCs only after it has restarted the members.
    let should_be_annotated =
        !has_restored_data && !desired.names.data_in_pods && !unfinished_adoption::has_foreign_pods(live);
    (is_open || should_be_annotated && !is_annotated).then(|| {
        WarningCode::ReleaseDuringJoin.warning(message!(
            "a run was interrupted while a member was joining, so `--adopt` would refuse `{key}` after \
             the release. To avoid that, first finish the run with {apply}",
            key,
            apply = Command::plain_apply()
        ))
    })
}

/// Warns if etcd has a downgrade enabled. An interrupted run can leave it that way, even during an upgrade.
fn downgrade_warning(observed: &Observed) -> Option<Warning> {
    let Members::Read(etcd_state) = &observed.members else { return None };
    let to = etcd_state.statuses.values().flatten().find_map(|status| status.downgrade.as_deref())?;
    Some(WarningCode::ReleaseDuringDowngrade.warning(message!(
        "a downgrade to etcd {minor} is enabled, so no new member can join. First finish the version change \
         with `apply`, or run {cancel}",
        minor = minor_of(to),
        cancel = Command::fixed("etcdctl downgrade cancel")
    )))
}
