//! Works out which etcd version wrote the members' current data, and whether a restore may change the version.
//!
//! The restored cluster keeps that minor version, so that members can still start with the old data if the restore is
//! abandoned or undone. The version can change in two cases: the members run 3.4 or older, which cannot restore a
//! snapshot, or their data is lost anyway.
//!
//! For example, the members run 3.5, and the stack file asks for 3.6 together with `--restore a.db`. The plan is
//! blocked, and says to restore with 3.5 first. If most members have lost their data and none answers, the same
//! plan is allowed.

use super::lost::is_mostly_lost;
use crate::{
    desired::Desired,
    plan::{
        Blocked, Code,
        model::{
            context::PlanContext,
            facts::{configured_version, current_data_dir},
        },
    },
    value::version::Version,
    world::{
        observed::{
            EtcdState, Live, Members,
            journal::{RestoreSource, Restored},
        },
        roster::Roster,
    },
};

/// Returns an etcd version that can read the members' data, or `None` if none is known. During an upgrade or
/// downgrade, members may report two versions. Both can read the data, so this prefers the stack file's version.
pub(super) fn version_for_data(
    desired: &Desired,
    live: &Live,
    etcd_state: Option<&EtcdState>,
) -> Option<Version> {
    let reported = etcd_state.map_or_default(EtcdState::versions);
    let replaced = version_of_replaced_data(desired, live);
    let configured = configured_version(desired, live);
    let wanted = reported.iter().copied().find(|version| version.minor == desired.stack.version.minor);
    let chosen = wanted.or(replaced).or(reported.first().copied()).or(configured)?;
    // The patch version is part of the plan's digest, so it should not depend on which members respond.
    let mut recorded = [replaced, configured, live.version_before()].into_iter().flatten();
    Some(recorded.find(|version| version.minor == chosen.minor).unwrap_or(chosen))
}

/// Returns true if a snapshot replaces data that is permanently lost: too many voters are gone, and no member
/// responds. The version that wrote such data no longer matters.
fn replaces_lost_data(desired: &Desired, live: &Live, roster: &Roster<'_>, source: &RestoreSource) -> bool {
    matches!(source, RestoreSource::Snapshot { .. })
        && is_mostly_lost(desired, live, roster)
        && !roster.has_responses()
}

/// Returns the earlier version if the stack file reverts an unfinished upgrade or downgrade while no member responds.
/// Until the members start, we cannot tell whether the earlier version can still read the data.
fn untested_rollback_version(context: PlanContext<'_>) -> Option<Version> {
    context.observed.live.version_before().filter(|version| {
        !context.roster.has_responses() && version.minor == context.desired.stack.version.minor
    })
}

/// Returns the old data's etcd version, as recorded by an unfinished restore. Returns `None` once that restore has
/// switched data directories.
fn version_of_replaced_data(desired: &Desired, live: &Live) -> Option<Version> {
    live.journal.found()?.version_being_replaced(&current_data_dir(desired, live))?.parse().ok()
}

/// Returns the etcd version of the members' data, if this plan performs or abandons a restore. The StatefulSet may
/// show a different version, because a restore updates the pod template first.
pub fn old_version(context: PlanContext<'_>) -> Option<Version> {
    let desired = context.desired;
    let live = &context.observed.live;
    match context.restore {
        Some(restored) => restored.old_version.as_deref()?.parse().ok(),
        None => {
            version_of_replaced_data(desired, live)?;
            untested_rollback_version(context)
                .or_else(|| version_for_data(desired, live, context.roster.etcd_state))
        }
    }
}

/// Returns the version that the stack file specified when the unfinished restore began. Returns `None` once that
/// restore has switched data directories.
fn version_at_start(desired: &Desired, live: &Live) -> Option<Version> {
    version_of_replaced_data(desired, live)?;
    live.journal.found()?.version.as_deref()?.parse().ok()
}

/// Returns true if the restore changes etcd's minor version and is allowed to do so.
pub fn changes_version(context: PlanContext<'_>) -> bool {
    let Some(Restored { source, .. }) = context.restore else { return false };
    let desired = context.desired;
    let live = &context.observed.live;
    let wanted = context.desired.stack.version;
    // If the restore began with this version, its first plan already allowed the change. We cannot repeat that check,
    // because stopped members have no logs to show that their data is lost.
    let was_allowed = matches!(source, RestoreSource::Snapshot { .. })
        && version_at_start(desired, live).is_some_and(|began| began.minor == wanted.minor);
    let is_allowed = upgrades_to_3_5_for_restore(context)
        || was_allowed
        || replaces_lost_data(desired, live, context.roster, source);
    is_allowed && wanted.supported() && old_version(context).is_some_and(|old| old.minor != wanted.minor)
}

/// Returns true if the restore switches to etcd 3.5 because the members' older version cannot restore a snapshot. No
/// upgrade steps are needed, since the restored cluster does not use the old data.
fn upgrades_to_3_5_for_restore(context: PlanContext<'_>) -> bool {
    let is_old = old_version(context).is_some_and(Version::is_before_3_5);
    needs_etcdutl(context) && context.desired.stack.version.minor == 5 && is_old
}

/// Returns true if the plan runs `etcdutl` to create a new data directory. Every restore does, except the
/// first phase of `--restore previous`.
pub(super) fn needs_etcdutl(context: PlanContext<'_>) -> bool {
    context.restore.is_some_and(|restored| !matches!(restored.source, RestoreSource::DataDir(_)))
}

/// Blocks the restore if it cannot use the etcd version in the stack file, and says which version to set.
pub(super) fn check_restore_version(context: PlanContext<'_>) -> Option<Blocked> {
    let wanted = context.desired.stack.version;
    let current = old_version(context).unwrap_or(wanted);
    if changes_version(context) {
        return None;
    }
    let (reason, help) = if needs_etcdutl(context) && current.is_before_3_5() {
        (
            format!("etcd {current} has no `etcdutl`, so the restored cluster has to run 3.5"),
            format!(
                "set `cluster.version` to \"{}\", and remove any old `repository`, `tag` or `digest` under `[image]`",
                Version::newest_of_minor(5)?
            ),
        )
    } else if current.minor == wanted.minor {
        return None;
    } else if can_roll_back_version(context) {
        (
            format!(
                "the upgrade or downgrade to etcd {current} is unfinished, and etcd {wanted} may no longer \
                 be able to read the data. This tool cannot check the data format, because no member \
                 answers"
            ),
            format!(
                "to restore now, set `cluster.version` to \"{current}\". To try {wanted} first, apply with `--abandon` \
                 and without `--restore`, then restore once the members are running"
            ),
        )
    } else {
        (
            format!("a restore cannot also change etcd from {current} to {wanted}"),
            format!("first set `cluster.version` to \"{current}\", and change it after the restore"),
        )
    };
    Some(Blocked::because(Code::CannotRestore, reason, help))
}

/// Returns true if a plan without `--restore` could roll back the unfinished upgrade or downgrade. If so, the error
/// suggests trying that first.
fn can_roll_back_version(context: PlanContext<'_>) -> bool {
    // A cluster that needs a recovery has too few members left to start on either version.
    let recovers = context.restore.is_some_and(Restored::is_recovery);
    // A plan cannot change the version of stopped members, unless a restore stopped them.
    let is_stopped = context.observed.members == Members::NotRunning
        && version_of_replaced_data(context.desired, &context.observed.live).is_none();
    untested_rollback_version(context).is_some() && !recovers && !is_stopped
}
