//! Decides whether `--restore previous` can return to the data from before the last restore, and with which members.
//!
//! A quorum of intact volumes is enough, because every quorum includes a member that has every acknowledged write. The
//! other members are replaced afterwards.
//!
//! For example, a restore points three members at `data-7` and is killed, and then the first PVC is deleted. The
//! second and third volumes still have `data`, so those two members can start on it again.

use std::collections::BTreeSet;

use super::{lost::is_beyond_repair, pending_run};
use crate::{
    desired::{Desired, ORDINALS},
    plan::{
        Blocked, Code, Command, Intent, Restore, data::data_dirs, model::facts::foreign_data_dir_field_owners,
    },
    value::{
        member::quorum,
        message::{Message, message},
        reason::Phase,
        version::Version,
    },
    world::{
        observed::{DormantCluster, Journal, Live, Pvc},
        roster::Roster,
    },
};

/// Returns the data directory that `--restore previous` switches to, or the reason why it cannot.
pub(super) fn previous_data_directory(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
) -> Result<String, Blocked> {
    let refuse = |reason: String, help: Message| Err(Blocked::because(Code::NothingToRestore, reason, help));
    // `--abandon` does not help if an earlier restore left the members on data that is outdated or lost.
    let is_abandon_enough = || {
        roster.has_quorum()
            || !data_dirs::may_have_newer_directory(desired, live) && !is_beyond_repair(desired, live, roster)
    };
    if pending_run(desired, live).is_some_and(|(_, begun)| !begun.is_undo()) && is_abandon_enough() {
        return refuse(
            "the unfinished restore has not changed the members' data yet, so there is nothing to undo"
                .to_owned(),
            message!(
                "run {abandon} to restart the members with their existing data",
                abandon = Command::abandon(),
            ),
        );
    }
    let Some((data_dir, previous)) = live.journal.found().and_then(Journal::previous) else {
        return refuse(
            format!(
                "the journal of stack `{}` records no restore, so there is no earlier data to return to",
                desired.stack.name
            ),
            "name a snapshot: `--restore SNAPSHOT`".into(),
        );
    };
    match why_cannot_switch_back(desired, live, previous) {
        None => Ok(data_dir.to_owned()),
        Some(why) => refuse(
            why,
            "restore a snapshot instead. Run `history` to see whether an earlier run saved a snapshot, \
                and where"
                .into(),
        ),
    }
}

/// Returns the flags that switch back to the previous data directory, or `None` if it is missing or unusable.
pub fn switch_back_intent(desired: &Desired, live: &Live) -> Option<Intent> {
    let journal = live.journal.found()?;
    let (_, cluster) = journal.previous()?;
    if why_cannot_switch_back(desired, live, cluster).is_some() {
        return None;
    }
    Some(Intent {
        restore: Some(Restore::Previous),
        // Without `--abandon`, a second `--restore previous` would resume the first.
        abandon: journal.is_restoring_previous(),
        take: live
            .object(&desired.names.bootstrap())
            .into_iter()
            .flat_map(foreign_data_dir_field_owners)
            .collect(),
        ..Intent::default()
    })
}

/// The ordinals of the voters of a dormant cluster, which is a cluster whose data directory is not in use.
pub struct Voters {
    pub all: BTreeSet<usize>,
    /// The voters whose volumes were deleted or replaced.
    pub lost: BTreeSet<usize>,
}

impl Voters {
    pub fn of(desired: &Desired, live: &Live, cluster: &DormantCluster) -> Self {
        let names = &desired.names;
        let pvcs = live.pvcs.found().map_or(&[][..], Vec::as_slice);
        let bootstrap_uid = cluster.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.as_ref());
        let annotated_id = |ordinal: usize| live.pvc(&names.pvc(ordinal).name)?.cluster_id;
        let mut all: BTreeSet<usize> =
            cluster.members.keys().filter_map(|name| names.ordinal_named(name)).collect();
        // Member 0 is always a voter. Its record can be missing if a run was interrupted right after recording the
        // cluster.
        all.insert(0);
        // If the journal was deleted, only the PVCs' annotations show who the members were.
        if cluster.members.is_empty() && cluster.cluster_id.is_some() {
            let highest = (0..ORDINALS).rfind(|ordinal| annotated_id(*ordinal) == cluster.cluster_id);
            all.extend(0..=highest.unwrap_or(0));
        }
        let is_annotated = |ordinal: usize| {
            live.pvc(&names.pvc(ordinal).name).is_some_and(|pvc| {
                pvc.cluster_id.is_some() && pvc.cluster_id == cluster.cluster_id && pvc.phase != Phase::Lost
            })
        };
        let is_intact = |ordinal: usize| match (cluster.members.get(&names.member(ordinal)), bootstrap_uid) {
            // A backup tool may have recreated the PVC with the same data and a new UID.
            _ if is_annotated(ordinal) => true,
            (Some(member), _) => Pvc::is_listed_with_volume(pvcs, &member.pvc_uid),
            (None, Some(uid)) if ordinal == 0 => Pvc::is_listed_with_volume(pvcs, uid),
            // The cluster has a single member, whose PVC was not recorded. Assume that the current PVC is the original.
            (None, _) if cluster.cluster_id.is_some() && all.len() == 1 => {
                live.pvc(&names.pvc(0).name).is_some()
            }
            (None, _) if cluster.cluster_id.is_some() => annotated_id(ordinal).is_some(),
            (None, _) => cluster.bootstrap.is_some(),
        };
        let lost = all.iter().copied().filter(|ordinal| !is_intact(*ordinal)).collect();
        Voters { all, lost }
    }
}

/// Explains why the members cannot start a dormant cluster again, or returns `None` if they can. For example, too few
/// volumes are left, a PVC is being deleted, another minor version of etcd wrote the data, or a peer URL has changed.
pub fn why_cannot_switch_back(desired: &Desired, live: &Live, previous: &DormantCluster) -> Option<String> {
    if previous.cluster_id.is_none() && previous.bootstrap.is_none() {
        return Some(
            "the journal does not record which cluster the previous data directory belongs to".to_owned(),
        );
    }
    let Voters { all, lost } = Voters::of(desired, live, previous);
    if all.len() - lost.len() < quorum(all.len()) {
        let lost: Vec<String> = lost.iter().map(|ordinal| desired.names.member(*ordinal)).collect();
        return Some(format!(
            "the data from before the last restore is incomplete: the volume of {} was lost or replaced",
            lost.join(", ")
        ));
    }
    let mut terminating = live.pvcs.found().into_iter().flatten().filter(|pvc| pvc.terminating);
    if let Some(pvc) =
        terminating.find(|pvc| previous.members.values().any(|member| member.pvc_uid == pvc.uid))
    {
        return Some(format!(
            "PVC `{}`, which has data from before the last restore, is being deleted",
            pvc.name
        ));
    }
    let wanted = desired.stack.version;
    let version = previous.version.as_deref().and_then(|version| version.parse::<Version>().ok());
    if let Some(version) = version.filter(|version| version.minor != wanted.minor) {
        return Some(format!(
            "the data from before the last restore was written by etcd {version}, but the stack file asks for {wanted}"
        ));
    }
    let moved = previous.members.iter().find(|(name, member)| {
        let url = desired.names.ordinal_named(name).map(|ordinal| desired.names.peer_url(ordinal));
        url.is_some_and(|url| url != member.peer_url)
    });
    moved.map(|(name, member)| {
        format!(
            "before the last restore, {name} had another address: {}. To return to the earlier data, first \
             revert the setting that changed the address, such as peer TLS",
            member.peer_url
        )
    })
}
