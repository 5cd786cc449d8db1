//! Which folder on the volumes has served clients, and so may have the newest writes? Keeps the answer in the
//! *record*, an annotation on the members' PVCs, which survives if the journal is deleted.
//!
//! The record also has a copy of what the journal says about folders. A run notes that a folder may serve before it
//! starts members on that folder, so the record is right wherever the run is killed. For example, in a restore:
//!
//! ```text
//! the members serve `data`                        last: data
//! the StatefulSet is about to start on `data-7`   last: data, since: data-7    News::MayServe
//! the first member is seen to serve               last: data-7                 News::Serves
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
        member::Role,
        object::{Object, ObjectKey},
        source::Demands,
    },
    world::observed::{
        Claim, Lookup, Served, VolumeRecord,
        journal::{Ending, RecordedMember, Restored},
    },
};

/// What a run has to add to the record.
#[derive(Clone, Copy)]
pub(super) enum News {
    /// Nothing but the current contents of the journal.
    Journal,
    /// The members are about to be able to serve the folder in use.
    MayServe,
    /// The members were seen to serve the folder in use.
    Serves,
    /// The source of a move was read, and its data needs this from the stack file.
    Source(Demands),
}

/// What a run knows about the folders on the volumes.
#[derive(Default)]
pub(super) struct Volumes {
    pub record: VolumeRecord,
    /// The record as it was when the PVCs were last brought up to date.
    written: Option<VolumeRecord>,
    /// A later release may have written a record that cannot be read. It is only replaced once members start.
    is_stored_unreadable: bool,
}

impl<W: World> Run<'_, W> {
    /// Reconciles the stored journal with the bootstrap ConfigMap and the PVCs, as the plan has done.
    pub(super) async fn reconcile_folders(&mut self) -> Result<(), Halt> {
        let bootstrap_folder = self.folder_of_bootstrap().await?;
        let claims = self.volume_claims().await?;
        let sources = Sources {
            journal: std::mem::take(&mut self.journal),
            bootstrap_folder: bootstrap_folder.as_deref(),
            claims: &claims,
        };
        let Reconciled { journal, record, unreadable } = reconcile(self.names, sources);
        self.journal = journal;
        self.volumes = Volumes { record, written: None, is_stored_unreadable: unreadable.is_some() };
        self.follow_folder(bootstrap_folder);
        Ok(())
    }

    /// The members' PVCs, ordered by ordinal. Empty if the members have no volumes.
    pub(super) async fn volume_claims(&mut self) -> Result<Vec<Claim>, Halt> {
        if self.names.data_in_pods {
            return Ok(Vec::new());
        }
        let lookups = join_all((0..ORDINALS).map(|ordinal| self.world.claim(ordinal))).await;
        let mut claims = Vec::new();
        for (ordinal, lookup) in lookups.into_iter().enumerate() {
            match lookup {
                Lookup::Found(claim) => claims.push(claim),
                Lookup::Absent => {}
                Lookup::Failed(_) => claims.extend(self.claim(ordinal).await?),
            }
        }
        Ok(claims)
    }

    /// Records what has become of the members since the last run ended: whether they serve the folder in use, and
    /// who they are if this plan stops them. Must be called while the journal still has the last run as its current
    /// one.
    pub(super) async fn record_what_runs(&mut self, plan: &Plan) -> Result<(), Halt> {
        // The copy of a move does not serve while it still has the alarm of the fence, even with a quorum.
        let fence = self.journal.moving.as_ref().map(|moving| moving.fence.alarm());
        let serves = |etcd: &&Etcd| etcd.has_quorum && fence.iter().all(|alarm| !etcd.alarms.contains(alarm));
        let Some(etcd) = plan.etcd.as_ref().filter(serves) else {
            if !VolumeRecord::is_kept_for(&self.journal) {
                return Ok(());
            }
            let stateful_set = self.look(&self.names.stateful_set()).await?;
            let news = stateful_set.map_or(News::Journal, |live| self.news_of(&live));
            return self.record_on_volume(news).await;
        };
        // Members that have come up on older data by themselves do not make that data the user's choice.
        let is_approved = plan.needs().rollback
            || self.journal.unfinished_restore().is_some()
            || !self.volumes.record.served.excludes(self.folder_in_use());
        let has_changed_folders = is_approved && self.record_serving().await?;
        if stops_the_cluster(plan) {
            self.record_voters(etcd).await?;
        }
        // A restore may have ended after it switched folders, but before it recorded the person's choice. Unless
        // this plan resumes that restore, the choice is recorded here, whatever else the plan is for.
        let switched = |restored: &Restored| restored.instead_of.as_deref() != Some(self.folder_in_use());
        let last = self.journal.unfinished_restore();
        let is_dropped =
            last.is_some_and(|last| switched(last) && plan.intended.restore.as_ref() != Some(last));
        if has_changed_folders || is_dropped { self.record_choice().await } else { Ok(()) }
    }

    /// Notes that the folder in use serves. Returns `true` if another folder was the last to serve, and `false` if
    /// not, or if this run keeps no record.
    async fn record_serving(&mut self) -> Result<bool, Halt> {
        if !VolumeRecord::is_kept_for(&self.journal) || self.is_repair {
            return Ok(false);
        }
        let last = self.volumes.record.served.last.clone();
        self.record_on_volume(News::Serves).await?;
        Ok(last.is_some_and(|last| last != self.folder_in_use()))
    }

    /// Adds the cluster and its voters to the journal before they stop, if an interrupted run has not recorded
    /// them: afterwards, nothing could ask them who they are. The caller writes the journal.
    async fn record_voters(&mut self, etcd: &Etcd) -> Result<(), Halt> {
        if self.journal.cluster_id.is_none() && self.journal.founding.is_some() {
            (self.journal.cluster_id, self.journal.moving) = (Some(etcd.cluster_id), None);
        }
        if self.journal.cluster_id != Some(etcd.cluster_id) || self.names.data_in_pods {
            return Ok(());
        }
        let mut voters = Vec::new();
        for member in etcd.members.iter().filter(|member| member.role == Role::Voter) {
            if self.journal.members.contains_key(&member.name) {
                continue;
            }
            // Only a healthy member shows that its PVC has the data. If a voter cannot be verified, none is
            // added, because a part of the voters would not describe the cluster.
            let ordinal =
                self.names.ordinal_named(&member.name).filter(|_| etcd.healthy.contains(&member.name));
            let (Some(ordinal), Some(peer_url)) = (ordinal, member.peer_urls.first().cloned()) else {
                return Ok(());
            };
            let Some(claim) = self.claim(ordinal).await? else { return Ok(()) };
            voters.push((
                member.name.clone(),
                RecordedMember { peer_url, id: member.id, claim_uid: claim.uid },
            ));
        }
        self.journal.members.extend(voters);
        Ok(())
    }

    /// What to record for a StatefulSet. Even the fenced copy of a move may serve once it has a pod, because anyone
    /// can disarm its alarm.
    pub(super) fn news_of(&self, stateful_set: &Object) -> News {
        if self.journal.may_have_started(stateful_set) { News::MayServe } else { News::Journal }
    }

    /// Notes that the members serve, if this step has waited for that. If they have changed folders, also records
    /// the person's choice of that data.
    pub(super) async fn record_return(&mut self, step: &Step) -> Result<(), Halt> {
        let proves_serving = |wait: &Wait| matches!(wait, Wait::Founded { .. } | Wait::Back { .. });
        let has_changed_folders = step.after.iter().any(proves_serving) && self.record_serving().await?;
        // A run that chooses data, such as a restore, records its choice itself.
        let restores = self.journal.run.as_ref().is_some_and(|run| run.intended.chooses_data());
        if has_changed_folders && !restores { self.record_choice().await } else { Ok(()) }
    }

    /// Updates the record from the journal and `news`, and writes it to every PVC that should have it and does not.
    pub(super) async fn record_on_volume(&mut self, news: News) -> Result<(), Halt> {
        let folder = self.folder_in_use().to_owned();
        let Volumes { record, written, is_stored_unreadable } = &mut self.volumes;
        if record.predates_cluster_of(&self.journal) {
            record.served = Served::only(&folder);
        }
        record.copy_from(&self.journal);
        match news {
            News::Journal => {}
            News::MayServe => {
                record.served.may_include(&folder);
                *is_stored_unreadable = false;
            }
            News::Serves => record.served = Served::only(&folder),
            News::Source(demands) => record.demands = Some(demands),
        }
        // A guard never changes folders, and may not be allowed to change a PVC.
        let may_write = self.world.has_records() && !self.is_repair && !*is_stored_unreadable;
        if !may_write || !VolumeRecord::is_kept_for(&self.journal) || written.as_ref() == Some(record) {
            return Ok(());
        }
        self.repeated(SOON, async |run| {
            let claims = run.volume_claims().await?;
            let record = &run.volumes.record;
            if claims.is_empty() || !record.is_due(&run.journal, &folder, &claims) {
                return Ok(Ok(()));
            }
            let text = record.text();
            let annotation = [(VOLUME_RECORD.to_owned(), text.clone())].into();
            for claim in claims.iter().filter(|claim| claim.record.as_ref() != Some(&text)) {
                let key = ObjectKey { name: claim.name.clone(), ..run.names.claim(0) };
                if let Err(failure) = run.world.annotate(&key, &claim.uid, &annotation).await {
                    return Ok(Err(failure));
                }
            }
            run.volumes.written = Some(record.clone());
            Ok(Ok(()))
        })
        .await
    }

    pub(super) fn folder_in_use(&self) -> &str {
        self.journal.folder.as_deref().unwrap_or(self.names.data_folder())
    }
}

/// Whether the plan stops all members, for a restore or to destroy the stack.
fn stops_the_cluster(plan: &Plan) -> bool {
    let stops = |action: &Action| matches!(action, Action::StopMembers { .. });
    let restores =
        plan.intended.restore.is_some() && plan.steps.iter().flat_map(|step| &step.actions).any(stops);
    restores || plan.intended.end == Some(Ending::Destroy)
}
