//! Tracks which data directory has served clients, and so may have the newest writes. This is stored in the *volume
//! record*, an annotation on the members' PVCs that survives deletion of the journal.
//!
//! The volume record also mirrors the journal's entries about data directories. A directory is marked as possibly
//! serving before members start on it, so the record stays correct if the run is killed. For example, in a restore:
//!
//! ```text
//! the members serve `data`                        last: data
//! the StatefulSet is about to start on `data-7`   last: data, since: data-7    RecordUpdate::MayServe
//! the first member is seen to serve               last: data-7                 RecordUpdate::Serves
//! ```

use futures::future::join_all;

use super::{Halt, Run, World, until::SOON};
use crate::{
    desired::{ORDINALS, VOLUME_RECORD},
    plan::{
        Action, Etcd, Plan, Step, Wait,
        reconcile::{Reconciled, Sources, reconcile},
    },
    value::{
        data_directory,
        member::Role,
        object::{Object, ObjectKey},
        source::Demands,
    },
    world::observed::{
        Lookup, Pvc, Served, VolumeRecord,
        journal::{Ending, RecordedMember, Restored},
    },
};

/// An update to the volume record.
#[derive(Clone, Copy)]
pub(super) enum RecordUpdate {
    /// Only copy the journal's current state into the volume record.
    Journal,
    /// The members may soon serve clients from the active data directory.
    MayServe,
    /// The members were seen serving clients from the active data directory.
    Serves,
    /// The settings that the stack file needs in order to hold the data of a `--move-in` source.
    Source(Demands),
}

/// The run's in-memory volume record, and the state of the stored copies on the PVCs.
#[derive(Default)]
pub(super) struct Volumes {
    pub record: VolumeRecord,
    /// The volume record that this run last wrote to the PVCs.
    written: Option<VolumeRecord>,
    /// Whether the stored record is unreadable, perhaps because a later release wrote it. An unreadable record is not
    /// overwritten until members start.
    is_stored_unreadable: bool,
}

impl<W: World> Run<'_, W> {
    /// Reconciles the stored journal with the bootstrap ConfigMap and the PVCs, in the same way as the planner.
    pub(super) async fn reconcile_data_dirs(&mut self) -> Result<(), Halt> {
        let bootstrap_data_dir = self.read_bootstrap_data_dir().await?;
        let pvcs = self.member_pvcs().await?;
        let sources = Sources {
            journal: std::mem::take(&mut self.journal),
            bootstrap_data_dir: bootstrap_data_dir.as_deref(),
            pvcs: &pvcs,
        };
        let Reconciled { journal, record, unreadable } = reconcile(self.names, sources);
        self.journal = journal;
        self.volumes = Volumes { record, written: None, is_stored_unreadable: unreadable.is_some() };
        // If both the journal and the ConfigMap were deleted, only the PVCs know a named directory.
        let annotated = pvcs.into_iter().find_map(|pvc| pvc.data_dir);
        let named = annotated
            .filter(|data_dir| self.journal.data_dir.is_none() && data_directory::is_named(data_dir));
        self.switch_journal_data_dir(bootstrap_data_dir.or(named));
        Ok(())
    }

    /// The members' PVCs, ordered by ordinal. Empty if the members have no volumes.
    pub(super) async fn member_pvcs(&mut self) -> Result<Vec<Pvc>, Halt> {
        if self.names.data_in_pods {
            return Ok(Vec::new());
        }
        let lookups = join_all((0..ORDINALS).map(|ordinal| self.world.pvc(ordinal))).await;
        let mut pvcs = Vec::new();
        for (ordinal, lookup) in lookups.into_iter().enumerate() {
            match lookup {
                Lookup::Found(pvc) => pvcs.push(pvc),
                Lookup::Absent => {}
                Lookup::Failed(_) => pvcs.extend(self.read_member_pvc(ordinal).await?),
            }
        }
        Ok(pvcs)
    }

    /// Records whether the members are serving clients from the active data directory. If `plan` stops the cluster,
    /// also records the voters. Call this before the new run replaces the previous one in the journal.
    pub(super) async fn record_live_cluster(&mut self, plan: &Plan) -> Result<(), Halt> {
        // A moved-in cluster does not count as serving while the inherited fence alarm blocks writes.
        let fence = self.journal.moving.as_ref().map(|moving| moving.fence.alarm());
        let serves = |etcd: &&Etcd| etcd.has_quorum && fence.iter().all(|alarm| !etcd.alarms.contains(alarm));
        let Some(etcd) = plan.etcd.as_ref().filter(serves) else {
            if !VolumeRecord::is_kept_for(&self.journal) {
                return Ok(());
            }
            let stateful_set = self.read_live_object(&self.names.stateful_set()).await?;
            let update =
                stateful_set.map_or(RecordUpdate::Journal, |live| self.volume_record_update_for(&live));
            return self.update_volume_record(update).await;
        };
        // Members may have started on older data by themselves. Do not mistake that for the user's choice.
        let is_approved = plan.grants().rolls_back()
            || self.journal.unfinished_restore().is_some()
            || !self.volumes.record.served.has_last_served_elsewhere(self.active_data_dir());
        let has_switched_dirs = is_approved && self.record_serving().await?;
        if stops_the_cluster(plan) {
            self.record_voters(etcd).await?;
        }
        // A restore may have been interrupted after switching data directories but before recording the user's choice
        // of data. Record the choice now, unless this plan resumes that restore.
        let switched = |restored: &Restored| restored.instead_of.as_deref() != Some(self.active_data_dir());
        let last = self.journal.unfinished_restore();
        let is_dropped =
            last.is_some_and(|last| switched(last) && plan.resolved_intent.restore.as_ref() != Some(last));
        if has_switched_dirs || is_dropped { self.record_choice().await } else { Ok(()) }
    }

    /// Records that members are serving clients from the active data directory. Returns `true` if they previously
    /// served from a different directory. Returns `false` if this run does not maintain a volume record.
    async fn record_serving(&mut self) -> Result<bool, Halt> {
        if !VolumeRecord::is_kept_for(&self.journal) || self.is_repair {
            return Ok(false);
        }
        let last = self.volumes.record.served.last.clone();
        self.journal.set_previous_to_undone_directory();
        self.update_volume_record(RecordUpdate::Serves).await?;
        Ok(last.is_some_and(|last| last != self.active_data_dir()))
    }

    /// Adds the cluster ID and the voters to the journal, in case an interrupted run did not record them. The IDs
    /// cannot be queried once the members have stopped. The caller writes the journal.
    async fn record_voters(&mut self, etcd: &Etcd) -> Result<(), Halt> {
        if self.journal.cluster_id.is_none() && self.journal.bootstrap.is_some() {
            self.journal.cluster_id = Some(etcd.cluster_id);
            self.journal.moving = None;
        }
        if self.journal.cluster_id != Some(etcd.cluster_id) || self.names.data_in_pods {
            return Ok(());
        }
        let mut voters = Vec::new();
        for member in etcd.members.iter().filter(|member| member.role == Role::Voter) {
            if self.journal.members.contains_key(&member.name) {
                continue;
            }
            // We only know that a PVC holds the data if its member is healthy. If any voter cannot be verified, add
            // none of them, because a partial list would misrepresent the cluster.
            let Some(ordinal) = self.names.ordinal_named(&member.name) else { return Ok(()) };
            if !etcd.healthy.contains(&member.name) {
                return Ok(());
            }
            let Some(peer_url) = member.peer_urls.first().cloned() else { return Ok(()) };
            let Some(pvc) = self.read_member_pvc(ordinal).await? else { return Ok(()) };
            voters.push((member.name.clone(), RecordedMember { peer_url, id: member.id, pvc_uid: pvc.uid }));
        }
        self.journal.members.extend(voters);
        Ok(())
    }

    /// Returns `MayServe` if the StatefulSet may have started members. This includes a moved-in cluster whose writes
    /// are still blocked, because anyone can disarm the fence alarm.
    pub(super) fn volume_record_update_for(&self, stateful_set: &Object) -> RecordUpdate {
        if self.journal.may_have_started_members(stateful_set) {
            RecordUpdate::MayServe
        } else {
            RecordUpdate::Journal
        }
    }

    /// If `step` has waited for the members to serve clients, records that they are serving. If the members have
    /// switched data directories, also records that the user chose the data in the active directory.
    pub(super) async fn record_serving_after_step(&mut self, step: &Step) -> Result<(), Halt> {
        let proves_serving = |wait: &Wait| matches!(wait, Wait::Bootstrapped { .. } | Wait::Back { .. });
        let has_switched_dirs = step.after.iter().any(proves_serving) && self.record_serving().await?;
        // Skip runs that explicitly choose the cluster's data, such as a restore. They record the user's choice
        // themselves.
        let restores =
            self.journal.run.as_ref().is_some_and(|run| run.resolved_intent.chooses_data_to_keep());
        if has_switched_dirs && !restores { self.record_choice().await } else { Ok(()) }
    }

    /// Updates the volume record from the journal and `update`, and writes it to each PVC whose copy is outdated.
    pub(super) async fn update_volume_record(&mut self, update: RecordUpdate) -> Result<(), Halt> {
        let data_dir = self.active_data_dir().to_owned();
        let Volumes { record, written, is_stored_unreadable } = &mut self.volumes;
        if record.predates_cluster_of(&self.journal) {
            record.served = Served::seen_serving_from(&data_dir);
        }
        record.copy_from(&self.journal);
        match update {
            RecordUpdate::Journal => {}
            RecordUpdate::MayServe => {
                record.served.mark_possibly_served(&data_dir);
                *is_stored_unreadable = false;
            }
            RecordUpdate::Serves => record.served = Served::seen_serving_from(&data_dir),
            RecordUpdate::Source(demands) => record.demands = Some(demands),
        }
        // The guard never switches data directories, and may lack permission to patch PVCs.
        let may_write = self.world.has_lock_and_journal() && !self.is_repair && !*is_stored_unreadable;
        if !may_write || !VolumeRecord::is_kept_for(&self.journal) || written.as_ref() == Some(record) {
            return Ok(());
        }
        self.retry_transient_failures(SOON, async |run| {
            let pvcs = run.member_pvcs().await?;
            let record = &run.volumes.record;
            if pvcs.is_empty() || !record.should_be_written(&run.journal, &data_dir, &pvcs) {
                return Ok(Ok(()));
            }
            let text = record.text();
            let annotation = [(VOLUME_RECORD.to_owned(), text.clone())].into();
            for pvc in pvcs.iter().filter(|pvc| pvc.record.as_ref() != Some(&text)) {
                let key = ObjectKey { name: pvc.name.clone(), ..run.names.pvc(0) };
                if let Err(failure) = run.world.annotate(&key, &pvc.uid, &annotation).await {
                    return Ok(Err(failure));
                }
            }
            run.volumes.written = Some(record.clone());
            Ok(Ok(()))
        })
        .await
    }

    pub(super) fn active_data_dir(&self) -> &str {
        self.journal.data_dir.as_deref().unwrap_or(self.names.default_data_dir())
    }
}

/// Whether the plan stops all members, for a restore or to destroy the stack.
fn stops_the_cluster(plan: &Plan) -> bool {
    let stops = |action: &Action| matches!(action, Action::StopMembers { .. });
    let restores =
        plan.resolved_intent.restore.is_some() && plan.steps.iter().flat_map(|step| &step.actions).any(stops);
    restores || plan.resolved_intent.end == Some(Ending::Destroy)
}
