//! Describes a move that was interrupted after fencing its source: which cluster accepts writes, and what the user
//! can do next.
//!
//! The *phase* is the progress recorded in the journal. The *stage* also reflects whether the copied data may have
//! received new writes, which going back to the source would lose. The copy inherits the source's fence, the CORRUPT
//! alarm that blocks writes.
//!
//! For example, the source is confirmed stopped, and the run is killed before the StatefulSet exists. The stage is
//! `Stopped`: neither cluster accepts writes, and the user can finish the move, or `destroy` the stack and return to
//! the source without loss. Once a member could have started, anyone could have disarmed its alarm, so the stage is
//! `MayServe`. Once that member is seen with a quorum and no alarm, the stage is `Serves`.

use super::move_in_command;
use crate::{
    desired::Desired,
    plan::{Command, Ending, Help, Intent, data::data_dirs},
    value::{
        message::{Message, message},
        object::{Kind, Named},
        source::{Moving, Phase, SourceState},
    },
    world::{
        observed::{Journal, Observed, Pvc, Served},
        roster::Roster,
    },
};

/// An unfinished move that may have blocked writes to its source cluster.
#[derive(Clone, Copy)]
pub struct Unfinished<'a> {
    pub moving: &'a Moving,
    pub stage: Stage,
    /// The source cluster's status, or `None` if it does not respond.
    pub source: Option<&'a SourceState>,
    /// The PVCs that are known to exist.
    pvcs: &'a [Pvc],
}

/// Which side of a move has, or may have, the newest writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The source has all data, and no member may start.
    BeforeTheStop,
    /// The source has stopped. No member has been started on the copy, so the copy has no new writes.
    Stopped,
    /// A member could have started on the copy, so the copy may have writes that the source lacks.
    MayServe,
    /// The first member accepts writes now.
    Serves,
    /// The source has stopped, and the volume with the copy is gone.
    CopyLost(CopyWrites),
}

/// Whether the new cluster could have accepted writes after the source's data was copied to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CopyWrites {
    None,
    Possible,
}

impl CopyWrites {
    fn describe_loss(self) -> &'static str {
        match self {
            CopyWrites::None => {
                "this stack never started a member with the copied data, so the source has \
                every write"
            }
            CopyWrites::Possible => {
                "this stack may have accepted writes that the source cluster does not have"
            }
        }
    }
}

/// Explains how to return to the source cluster after the copied data was lost.
pub fn lost_copy_advice(writes: CopyWrites) -> Message {
    message!(
        "go back to the source: run {destroy}, and start the source; then {disarm}. Note that {loss}",
        destroy = destroy_command(),
        disarm = disarm_advice(),
        loss = writes.describe_loss(),
    )
}

impl<'a> Unfinished<'a> {
    /// Returns the move's recorded state, without querying etcd. Returns `None` if there is no move, or if the source
    /// has not been fenced yet. `pvcs` is `None` if the PVCs could not be read.
    pub fn from_journal(journal: &'a Journal, served: &Served, pvcs: Option<&'a [Pvc]>) -> Option<Self> {
        let moving = journal.moving.as_ref()?;
        let stage = match moving.phase {
            Phase::Open => return None,
            Phase::Fenced | Phase::Stopping => Stage::BeforeTheStop,
            Phase::Stopped if pvcs.is_some_and(|pvcs| journal.has_lost_moved_data(pvcs)) => {
                Stage::CopyLost(if served.is_nothing() { CopyWrites::None } else { CopyWrites::Possible })
            }
            Phase::Stopped if served.is_nothing() => Stage::Stopped,
            Phase::Stopped => Stage::MayServe,
        };
        Some(Unfinished { moving, stage, source: None, pvcs: pvcs.unwrap_or_default() })
    }

    /// Returns the move's recorded state, updated with the current status of both clusters. Returns `None` if there
    /// is no move, or if the source has not been fenced yet.
    pub fn of(desired: &Desired, observed: &'a Observed) -> Option<Self> {
        let live = &observed.live;
        let journal = live.journal.found().filter(|journal| journal.moving.is_some())?;
        let unknown = || Served::infer_from_journal(journal, desired.names.default_data_dir());
        let served = data_dirs::reconciled_volume_record(desired, live)
            .map_or_else(|_| unknown(), |record| record.served);
        let recorded = Unfinished::from_journal(journal, &served, live.pvcs.found().map(Vec::as_slice))?;
        let fence = recorded.moving.fence;
        let roster = Roster::of(&desired.names, observed);
        let serves = roster.has_quorum()
            && roster.etcd_state.is_some_and(|etcd_state| !etcd_state.alarms.contains(&fence.alarm()));
        // Check the cluster ID, because the source's address may already route to the new member.
        let is_the_source =
            |source: &&SourceState| source.statuses().any(|status| status.cluster_id == fence.cluster_id);
        Some(Unfinished {
            stage: if serves { Stage::Serves } else { recorded.stage },
            source: live.source.iter().flatten().find(is_the_source),
            ..recorded
        })
    }

    /// Returns true if `destroy` can safely discard the copied data, because it holds no writes that the source lacks
    /// or is already gone.
    pub fn is_copy_dispensable(self) -> bool {
        match self.stage {
            Stage::BeforeTheStop | Stage::Stopped | Stage::CopyLost(CopyWrites::None) => true,
            // If a PVC exists, the data might have survived: a recreated PVC can bind to the same volume.
            Stage::CopyLost(CopyWrites::Possible) => self.pvcs.is_empty(),
            Stage::MayServe | Stage::Serves => false,
        }
    }

    /// Returns true if the source responds and is no longer fenced, so it accepts writes.
    pub fn is_source_writable(self) -> bool {
        self.source.is_some_and(|source| !source.alarms.contains(&self.moving.fence.alarm()))
    }

    /// Returns true if the source responds, and either accepts writes or has changed since it was copied.
    pub(super) fn has_source_changed(self) -> bool {
        let mut statuses = self.source.into_iter().flat_map(SourceState::statuses);
        self.is_source_writable() || statuses.any(|status| Some(status.revision) > self.copied_revision())
    }

    /// The source's revision when it was copied; `None` if no copy is recorded.
    pub(super) fn copied_revision(self) -> Option<i64> {
        self.moving.copied.as_ref().map(|copied| copied.position.revision)
    }

    /// Describes the state of the move, including which cluster accepts writes.
    pub fn describe(self) -> String {
        let id = self.moving.fence.cluster_id;
        match self.stage {
            Stage::Serves if self.is_source_writable() => {
                format!(
                    "both this stack and the source cluster {id} accept writes, so their data can \
                    diverge"
                )
            }
            Stage::MayServe if self.has_source_changed() => format!(
                "the move from cluster {id} is unfinished. The source cluster became writable after its data was \
                 copied, and this stack may have accepted writes too"
            ),
            Stage::Serves => {
                format!("the move from cluster {id} is unfinished, but this stack accepts writes")
            }
            Stage::MayServe => format!(
                "the move from cluster {id} is unfinished. The source cluster was stopped, and this stack may \
                 have accepted writes"
            ),
            _ if self.is_source_writable() => {
                format!(
                    "the move from cluster {id} is unfinished. The source cluster currently accepts writes"
                )
            }
            Stage::CopyLost(_) => format!(
                "the move from cluster {id} cannot be finished, because the PVC that held the copied data was \
                 deleted or replaced"
            ),
            Stage::Stopped => format!(
                "a move has blocked writes to the source cluster {id}, and the source has since been \
                 stopped: clients cannot write until the move is finished"
            ),
            Stage::BeforeTheStop if self.source.is_some() => format!(
                "a move has blocked writes to the source cluster {id}: clients cannot write until the move \
                 is finished or abandoned"
            ),
            Stage::BeforeTheStop => format!(
                "a move may have blocked writes to the source cluster {id}. If the source has a CORRUPT \
                 alarm, clients cannot write until the move is finished or abandoned"
            ),
        }
    }

    /// Returns true if the move is disrupting clients: neither cluster accepts writes, both do, or we cannot tell
    /// whether the new cluster does.
    pub fn is_outage(self) -> bool {
        match self.stage {
            Stage::Serves => self.is_source_writable(),
            Stage::MayServe => true,
            Stage::BeforeTheStop | Stage::Stopped | Stage::CopyLost(_) => !self.is_source_writable(),
        }
    }

    /// Explains how to finish or abandon the move. If each cluster may have writes that the other lacks, asks the
    /// user to choose between them.
    pub fn finish_or_abandon_advice(self) -> Help {
        let move_in = move_in_command();
        let destroy = destroy_command();
        let advice = match self.stage {
            Stage::BeforeTheStop => message!(
                "set the source's ETCDCTL_ variables. Then finish the move with {move_in} and the same flags \
                 as before, or let the source accept writes again with {abandon}",
                move_in,
                abandon = Command::abandon(),
            ),
            Stage::CopyLost(_) if !self.is_copy_dispensable() => return self.recreated_pvc_advice(),
            Stage::CopyLost(writes) => lost_copy_advice(writes),
            Stage::Stopped if self.has_source_changed() => message!(
                "the copy is outdated. Run {destroy} to discard it, then run {move_in} to start the move \
                 again",
                destroy,
                move_in,
            ),
            Stage::MayServe | Stage::Serves if self.has_source_changed() => message!(
                "choose which cluster to keep, because each may have writes that the other lacks. To keep \
                 this stack's data, stop the source for good, and finish the move with {move_in}. To keep \
                 the source's data, run {destroy} with `--delete` for every PVC, and move again",
                move_in,
                destroy,
            ),
            Stage::Stopped | Stage::MayServe | Stage::Serves if self.source.is_some() => {
                message!("stop the source for good, and finish the move with {move_in}", move_in)
            }
            Stage::Stopped | Stage::MayServe | Stage::Serves => {
                message!("finish the move with {move_in}", move_in)
            }
        };
        advice.into()
    }

    /// Explains how to finish the move, and how to return to a source cluster that has been stopped.
    pub(super) fn finish_or_roll_back_advice(self) -> Message {
        let finish = self.finish_or_abandon_advice().message();
        message!("{finish}. {roll_back}", finish, roll_back = self.rollback_advice())
    }

    fn recreated_pvc_advice(self) -> Help {
        let named = |pvc: &Pvc| Named { kind: Kind::PersistentVolumeClaim, name: pvc.name.clone() };
        let delete = self.pvcs.iter().map(named).collect();
        let destroy = Command::apply(Intent {
            end: Some(Ending::Destroy),
            delete,
            skip_snapshot: true,
            ..Intent::default()
        });
        Help::with_last_resort(
            format!(
                "check whether the recreated PVC has the copy, because {}",
                CopyWrites::Possible.describe_loss()
            ),
            "the recreated PVC is empty",
            message!(
                "go back to the source. Run {destroy}, and start the source; then {disarm}",
                destroy,
                disarm = disarm_advice(),
            ),
        )
    }

    /// Explains how to return to a source cluster that has been stopped.
    fn rollback_advice(self) -> Message {
        if self.stage == Stage::Stopped {
            return message!(
                "To go back instead, run {destroy} first; then {disarm}",
                destroy = destroy_command(),
                disarm = disarm_advice(),
            );
        }
        message!(
            "Going back to the source would lose every write after revision {revision}. To do that anyway, \
             first destroy this stack with `--delete` for every PVC",
            revision = self.copied_revision().unwrap_or_default(),
        )
    }

    /// Returns a warning about what destroying or releasing the stack means for the fenced source and the copied
    /// data.
    pub fn after(self, ending: Ending) -> Message {
        let id = self.moving.fence.cluster_id;
        let disarm = disarm_advice();
        match (self.stage, ending) {
            (Stage::BeforeTheStop | Stage::Stopped, Ending::Destroy) => message!(
                "this abandons the move from cluster {id}. The copied data will never be used, and another \
                 `--move-in` starts over. The source has all the data, but its CORRUPT alarm still blocks \
                 writes. Once the source is running, {disarm}",
                id,
                disarm,
            ),
            (Stage::CopyLost(writes), _) if !self.is_copy_dispensable() => message!(
                "the move from cluster {id} stays unfinished until all of this stack's PVCs are deleted, \
                 because {loss}",
                id,
                loss = writes.describe_loss(),
            ),
            (Stage::CopyLost(writes), _) => message!(
                "this abandons the move from cluster {id}: {loss}. The source's CORRUPT alarm still blocks \
                 writes. Once the source is running, {disarm}",
                id,
                loss = writes.describe_loss(),
                disarm,
            ),
            (Stage::BeforeTheStop, Ending::Release) => message!(
                "the move from cluster {id} is unfinished. The source has all the data, but its CORRUPT \
                 alarm still blocks writes: {disarm}",
                id,
                disarm,
            ),
            (Stage::Stopped, Ending::Release) => message!(
                "the move from cluster {id} stays unfinished. The source cluster and its copy both have a \
                 CORRUPT alarm, so neither accepts writes. Disarm the alarm on just one cluster, and keep the \
                 other cluster stopped",
                id,
            ),
            (Stage::MayServe | Stage::Serves, _) => message!(
                "this stack may have writes that are missing from the source cluster {id}, so keep the \
                 source stopped. {roll_back}",
                id,
                roll_back = self.rollback_advice(),
            ),
        }
    }
}

fn disarm_advice() -> Message {
    let disarm = Command::fixed("etcdctl alarm disarm");
    message!("run {disarm} against the source to allow writes again", disarm)
}

fn destroy_command() -> Command {
    Command::apply(Intent { end: Some(Ending::Destroy), ..Intent::default() })
}
