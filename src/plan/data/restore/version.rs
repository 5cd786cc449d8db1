//! Which etcd version wrote the data that a restore replaces, and may the restored cluster run another?
//!
//! The restored cluster keeps that minor version, so that members can still start with the old data if the restore
//! is abandoned or undone. The exceptions are 3.4 and older, which cannot restore a snapshot, and data that is lost
//! anyway.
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
            facts::{configured_version, data_folder},
            given::Given,
        },
    },
    value::version::Version,
    world::{
        observed::{
            EtcdReading, Live, Members,
            journal::{Restored, Source},
        },
        roster::Roster,
    },
};

/// An etcd version that can start on the members' data; `None` if nothing tells. During an unfinished upgrade or
/// downgrade, members may report two versions. Either can read the data, so the stack file decides.
pub(super) fn version_for_data(
    desired: &Desired,
    live: &Live,
    reading: Option<&EtcdReading>,
) -> Option<Version> {
    let reported = reading.map(EtcdReading::versions).unwrap_or_default();
    let (replaced, configured) = (being_replaced(desired, live), configured_version(desired, live));
    let wanted = reported.iter().copied().find(|version| version.minor == desired.stack.version.minor);
    let chosen = wanted.or(replaced).or(reported.first().copied()).or(configured)?;
    // The patch version is part of the digest, so it should not depend on which members answer.
    let mut recorded = [replaced, configured, live.version_before()].into_iter().flatten();
    Some(recorded.find(|version| version.minor == chosen.minor).unwrap_or(chosen))
}

/// Whether a snapshot replaces data that members can never go back to: too many voters are lost, and no member
/// answers. The version of such data no longer matters.
fn replaces_lost_data(desired: &Desired, live: &Live, roster: &Roster<'_>, source: &Source) -> bool {
    matches!(source, Source::Snapshot { .. })
        && is_mostly_lost(desired, live, roster)
        && !roster.has_answers()
}

/// The version from before an unfinished upgrade or downgrade, if the stack file returns to it and
/// no member answers. Only starting the members shows whether it can still read their data.
fn untried(given: Given<'_>) -> Option<Version> {
    given
        .observed
        .live
        .version_before()
        .filter(|version| !given.roster.has_answers() && version.minor == given.desired.stack.version.minor)
}

/// The version of the old data, as an unfinished restore has recorded it. `None` if there is no such restore, or
/// once it has switched folders.
fn being_replaced(desired: &Desired, live: &Live) -> Option<Version> {
    live.journal.found()?.version_being_replaced(&data_folder(desired, live))?.parse().ok()
}

/// The version of the members' data, if this plan restores other data or abandons a restore. A
/// restore updates the template first, so the StatefulSet may show another one.
pub fn old_version(given: Given<'_>) -> Option<Version> {
    let (desired, live) = (given.desired, &given.observed.live);
    match given.restore {
        Some(restored) => restored.old_version.as_deref()?.parse().ok(),
        None => {
            being_replaced(desired, live)?;
            untried(given).or_else(|| version_for_data(desired, live, given.roster.reading))
        }
    }
}

/// The version that the stack file asked for when an unfinished restore began. `None` if there is no such restore,
/// or once it has switched folders.
fn version_at_start(desired: &Desired, live: &Live) -> Option<Version> {
    being_replaced(desired, live)?;
    live.journal.found()?.version.as_deref()?.parse().ok()
}

/// Whether the restored cluster runs another minor version than the old data, and is allowed to.
pub fn changes_version(given: Given<'_>) -> bool {
    let Some(Restored { source, .. }) = given.restore else { return false };
    let (desired, live, wanted) = (given.desired, &given.observed.live, given.desired.stack.version);
    // A restore that began with this version was already allowed. That cannot be checked again,
    // because stopped members have no logs to show that their data is lost.
    let was_allowed = matches!(source, Source::Snapshot { .. })
        && version_at_start(desired, live).is_some_and(|began| began.minor == wanted.minor);
    let is_allowed =
        moves_on_to_3_5(given) || was_allowed || replaces_lost_data(desired, live, given.roster, source);
    is_allowed && wanted.supported() && old_version(given).is_some_and(|old| old.minor != wanted.minor)
}

/// Whether a snapshot is restored with etcd 3.5 because the members' own version cannot do that.
/// The restored cluster does not use their data, so no upgrade steps are needed.
fn moves_on_to_3_5(given: Given<'_>) -> bool {
    let is_old = old_version(given).is_some_and(Version::is_before_3_5);
    needs_etcdutl(given) && given.desired.stack.version.minor == 5 && is_old
}

/// Whether the plan restores a database into a new folder, which takes `etcdutl`. Every restore does, except a
/// return to an earlier folder.
pub(super) fn needs_etcdutl(given: Given<'_>) -> bool {
    given.restore.is_some_and(|restored| !matches!(restored.source, Source::Folder(_)))
}

/// Why the restored cluster cannot run the version in the stack file, and which version to set. `None` if it can.
pub(super) fn wrong_version(given: Given<'_>) -> Option<Blocked> {
    let wanted = given.desired.stack.version;
    let runs = old_version(given).unwrap_or(wanted);
    let (reason, help) = match () {
        () if changes_version(given) => return None,
        () if needs_etcdutl(given) && runs.is_before_3_5() => (
            format!("etcd {runs} has no `etcdutl`, so the restored cluster has to run 3.5"),
            format!(
                "set `cluster.version` to \"{}\", and remove any old `repository`, `tag` or `digest` under `[image]`",
                Version::newest("3.5")?
            ),
        ),
        () if runs.minor != wanted.minor && can_go_back(given) => (
            format!(
                "the upgrade or downgrade to etcd {runs} is unfinished and no member answers, so {wanted} may no \
                 longer be able to read the data"
            ),
            format!(
                "to restore now, set `cluster.version` to \"{runs}\". To try {wanted} first, apply with `--abandon` \
                 and without `--restore`, then restore once the members are running"
            ),
        ),
        () if runs.minor != wanted.minor => (
            format!("a restore cannot also change etcd from {runs} to {wanted}"),
            format!("first set `cluster.version` to \"{runs}\", and change it after the restore"),
        ),
        () => return None,
    };
    Some(Blocked::because(Code::CannotRestore, reason, help))
}

/// Whether a plan without the restore could start the members on the version from before an unfinished upgrade or
/// downgrade. The refusal then offers that as a second way.
fn can_go_back(given: Given<'_>) -> bool {
    // In a recovery, too few members are left.
    let recovers = given.restore.is_some_and(Restored::is_recovery);
    // Stopped members keep their version, unless a restore stopped them.
    let is_stopped = given.observed.members == Members::NotRunning
        && being_replaced(given.desired, &given.observed.live).is_none();
    untried(given).is_some() && !recovers && !is_stopped
}
