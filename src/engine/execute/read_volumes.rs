//! Finds the newest data for a recovery. Reads the databases on the volumes of unresponsive members, and saves the
//! newest as a snapshot.
//!
//! A *survivor* is a voter that still responded after the quorum was lost. An earlier step has saved its snapshot.
//!
//! For example, a survivor's snapshot is at revision 500. The volume of `orders-1` is at 480, so it is skipped. The
//! volume of `orders-2` is at 520, so it is saved and used for the recovery. If there is a newer backup, say at 600,
//! the run fails instead and points to that backup.
//!
//! The rebuild after `--restore previous` reads the volumes of cleanly stopped members in the same way. It must lose no
//! write, so it fails if any volume has no usable database.

use std::collections::BTreeMap;

use super::{Halt, Run, World};
use crate::{
    plan::NewestSnapshot,
    report::Event,
    value::{command::Command, member::Id, message::message, object::Object, shell::quoted},
    world::{
        observed::{EMPTY_REVISION, journal::Snapshot},
        rules::snapshots::{Wanting, reason_to_refuse_recovery},
    },
};

/// What was found on a member's volume.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OnVolume {
    /// The volume has no readable database. Contains the reason.
    Nothing(String),
    /// The database is no newer than the data found so far, so it was not saved. Contains its revision.
    Older(i64),
    /// The database is the newest found so far, and was saved as this snapshot.
    Saved(Snapshot),
}

impl<W: World> Run<'_, W> {
    /// Reads each volume, and records the revisions and the newest saved snapshot in the journal. Then fails if there
    /// is no usable data, or if the cluster's latest backup, `newest`, has a higher revision.
    ///
    /// `pods` maps each member's name to the helper pod that reads its volume. If `after_survivors` is set, a volume
    /// is only saved if it is newer than the snapshot that the run already has.
    pub(super) async fn read_volumes(
        &mut self,
        pods: &BTreeMap<String, Object>,
        after_survivors: bool,
        newest: Option<&NewestSnapshot>,
    ) -> Result<(), Halt> {
        let cluster = self.journal.cluster_id.unwrap_or(Id(0));
        let saved = self.journal.run.as_ref().and_then(|run| run.snapshot.clone());
        let mut best = if after_survivors { saved } else { None };
        let is_rebuild = self.journal.unfinished().is_some_and(|run| run.resolved_intent.is_rebuild());
        // An empty database is of no use to a recovery, but a rebuild takes the data as it is.
        let too_old = if is_rebuild { i64::MIN } else { EMPTY_REVISION };
        let mut read = BTreeMap::new();
        for (name, pod) in pods {
            let above = best.as_ref().map_or(too_old, |best| best.revision);
            let on_volume =
                self.run_with_progress(async |world| world.read_volume(pod, cluster, above).await).await?;
            let (revision, what) = match on_volume
                .map_err(|failure| self.explain_unread_volume(name, failure.into(), is_rebuild))?
            {
                OnVolume::Nothing(why) if is_rebuild => {
                    return Err(Halt::because(format!("the volume of {name} has no usable database: {why}")));
                }
                OnVolume::Nothing(why) => (None, format!("no usable database: {why}")),
                OnVolume::Older(..=EMPTY_REVISION) => (None, "an empty database".to_owned()),
                OnVolume::Older(revision) => (Some(revision), format!("revision {revision}")),
                OnVolume::Saved(saved) => {
                    (self.events)(Event::StepSaved { number: self.number, path: saved.path.clone() });
                    let revision = best.insert(saved).revision;
                    (Some(revision), format!("revision {revision}"))
                }
            };
            self.note(format!("the volume of {name} has {what}"));
            read.insert(name.clone(), revision);
        }
        if let Some(run) = &mut self.journal.run {
            run.resolved_intent.read.extend(read);
            run.snapshot.clone_from(&best);
        }
        self.write_journal().await?;
        if is_rebuild {
            return Ok(());
        }
        self.require_newest_data(best.map(|best| best.revision), newest)
    }

    /// Fails if no usable database was found (`best` is `None`), or if an existing snapshot has a higher revision
    /// than `best`: continuing would lose the writes in between.
    fn require_newest_data(
        &mut self,
        best: Option<i64>,
        newest: Option<&NewestSnapshot>,
    ) -> Result<(), Halt> {
        let snapshot = newest.map_or("no snapshot of this cluster was found".to_owned(), |newest| {
            format!("the newest snapshot has revision {}", newest.revision)
        });
        let reason = match reason_to_refuse_recovery(best, newest.map(|newest| newest.revision)) {
            None => {
                self.note(format!("continuing with revision {}; {snapshot}", best.unwrap_or_default()));
                return Ok(());
            }
            Some(Wanting::Nothing) => format!("no volume has a usable database; {snapshot}"),
            Some(Wanting::Older(best)) => {
                format!("the newest database found has revision {best}, but {snapshot}")
            }
        };
        let help = newest.map(|newest| {
            message!(
                "{status} prints the command to restore {path}",
                status = Command::tool("status"),
                path = quoted(&newest.path)
            )
        });
        Err(Halt::with_details(reason, help))
    }

    /// Adds the member's name and advice to an error from reading its volume. The run cannot skip the volume, because
    /// it may have the newest data. A rebuild gets no advice, because the members can simply start again.
    fn explain_unread_volume(&self, name: &str, halt: Halt, is_rebuild: bool) -> Halt {
        let Halt::Stopped { reason, .. } = halt else { return halt };
        let reason = message!("the volume of {name} could not be read: {reason}", name, reason);
        if is_rebuild {
            return Halt::because(reason);
        }
        let pvc = self.names.ordinal_named(name).map_or_default(|ordinal| self.names.pvc(ordinal).name);
        Halt::Stopped {
            reason,
            details: vec![message!(
                "that volume may have the newest data, so first try to make it readable. Only if it is \
                 permanently lost, delete PVC {pvc} and pod {name}, and apply again",
                pvc,
                name
            )],
        }
    }
}
