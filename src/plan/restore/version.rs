//! The etcd version of the data that a restore replaces. The restored cluster keeps that minor
//! version, so that members can still start with the old data if the restore is abandoned or undone.

use crate::{
    desired::Desired,
    observed::{EtcdReading, Journal, Live, journal::Source},
    plan::{
        Blocked,
        facts::{data_folder, version_of_the_data},
        given::Given,
    },
    version::Version,
};

/// A version that can start with the members' data. During an unfinished change of version there
/// are two, and the stack file chooses: any that a member runs, or either one if no member answers.
pub(super) fn starts_with_data(
    desired: &Desired,
    live: &Live,
    reading: Option<&EtcdReading>,
) -> Option<Version> {
    let reported = reading.map(EtcdReading::versions).unwrap_or_default();
    let likeliest = being_replaced(desired, live)
        .or_else(|| reported.first().copied())
        .or_else(|| version_of_the_data(desired, live))?;
    let before = live.journal.found().and_then(Journal::version_before).filter(|_| reported.is_empty());
    let mut all = [likeliest].into_iter().chain(reported).chain(before);
    Some(all.find(|one| one.minor == desired.stack.version.minor).unwrap_or(likeliest))
}

/// What an unfinished restore has recorded, until it switches folders.
fn being_replaced(desired: &Desired, live: &Live) -> Option<Version> {
    live.journal.found()?.version_being_replaced(&data_folder(desired, live))?.parse().ok()
}

/// The version of the members' data, if this plan restores other data or abandons a restore. A
/// restore updates the template first, so the StatefulSet may show another one.
pub fn old_version(given: Given<'_>) -> Option<Version> {
    let (desired, live) = (given.desired, &given.observed.live);
    let is_restoring = given.restore.is_some() || being_replaced(desired, live).is_some();
    starts_with_data(desired, live, given.roster.reading).filter(|_| is_restoring)
}

/// Whether a snapshot is restored with etcd 3.5 because the members' own version cannot do that.
/// The restored cluster does not use their data, so no upgrade steps are needed.
pub fn moves_on_to_3_5(given: Given<'_>) -> bool {
    let is_old = old_version(given).is_some_and(Version::is_before_3_5);
    needs_etcdutl(given) && given.desired.stack.version.minor == 5 && is_old
}

pub(super) fn needs_etcdutl(given: Given<'_>) -> bool {
    given.restore.is_some_and(|restored| !matches!(restored.source, Source::Folder(_)))
}

/// Why the restored cluster cannot run the version in the stack file.
pub(super) fn wrong_version(given: Given<'_>) -> Option<Blocked> {
    let wanted = given.desired.stack.version;
    let runs = old_version(given).unwrap_or(wanted);
    let (reason, help) = match () {
        () if moves_on_to_3_5(given) => return None,
        () if needs_etcdutl(given) && runs.is_before_3_5() => (
            format!("etcd {runs} has no `etcdutl`, so the restored cluster has to run 3.5"),
            format!(
                "set `cluster.version` to \"{}\", and remove any old `repository`, `tag` or `digest` under `[image]`",
                Version::newest("3.5")?
            ),
        ),
        () if runs.minor != wanted.minor => (
            format!("a restore cannot also change etcd from {runs} to {wanted}"),
            format!("first set `cluster.version` to \"{runs}\", and change it after the restore"),
        ),
        () => return None,
    };
    Some(Blocked::new("plan::cannot_restore", reason, help))
}
