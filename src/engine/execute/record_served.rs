//! Which folder on the volumes has served clients, and so may have the newest writes? Keeps the answer in the
//! *record*, an annotation on the first member's PVC, which survives if the journal is deleted.
//!
//! The record also has a copy of what the journal says about folders. A run notes that a folder may serve before it
//! starts members on that folder, so the record is right wherever the run is killed. For example, in a restore:
//!
//! ```text
//! the members serve `data`                        last: data
//! the StatefulSet is about to start on `data-7`   last: data, since: data-7    News::MayServe
//! the first member is seen to serve               last: data-7                 News::Serves
//! ```

use super::{Halt, Run, World, until::SOON};
use crate::{
    desired::{ORDINALS, VOLUME_RECORD},
    plan::{Action, Etcd, Plan, Step, Wait},
    value::{member::Role, object::Object, source::Demands},
    world::observed::{
        Served, VolumeRecord,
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

impl<W: World> Run<'_, W> {
    /// Rebuilds the journal from the record on the first member's PVC, if the journal has no run because it was
    /// deleted. Does nothing if there is no readable record.
    pub(super) async fn recall_folders(&mut self) -> Result<(), Halt> {
        if self.journal.run.is_some() || self.names.data_in_pods {
            return Ok(());
        }
        let first = self.claim(0).await?;
        let Some(Ok(Some(record))) = first.as_ref().map(VolumeRecord::on) else { return Ok(()) };
        let mut claims = Vec::from_iter(first);
        for ordinal in 1..ORDINALS {
            claims.extend(self.claim(ordinal).await?);
        }
        let folder = self.folder_of_bootstrap().await?;
        self.journal = record.into_journal(&claims, folder.as_deref());
        Ok(())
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
        let has_changed_folders = self.record_serving().await?;
        if stops_the_cluster(plan) {
            self.record_voters(etcd).await?;
        }
        // A restore may have ended after it switched folders, but before it recorded the person's choice. Unless
        // this plan resumes that restore, the choice is recorded here, whatever else the plan is for.
        let switched = |restored: &Restored| restored.instead_of.as_deref() != Some(self.folder_in_use());
        let last = self.journal.unfinished().and_then(|run| run.intended.restore.as_ref());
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
        let last = self.served().await?.last;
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

    /// What to record for this StatefulSet: `MayServe` if it has replicas, and otherwise `Journal`. The copy of a
    /// move is an exception: it serves nobody until its fence is lifted, however many pods it has.
    pub(super) fn news_of(&self, stateful_set: &Object) -> News {
        let starts = stateful_set.replicas() != Some(0) && !self.journal.has_copy_to_start();
        if starts { News::MayServe } else { News::Journal }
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

    /// Which folders have served, according to the journal and the record together.
    pub(super) async fn served(&mut self) -> Result<Served, Halt> {
        let stored = self.stored_record().await?;
        Ok(VolumeRecord::updated(stored.as_ref(), &self.journal, self.folder_in_use()).served)
    }

    /// The record on the first member's PVC; `None` if there is no PVC, or no current record that can be read.
    pub(super) async fn stored_record(&mut self) -> Result<Option<VolumeRecord>, Halt> {
        Ok(self.claim(0).await?.and_then(|claim| VolumeRecord::on(&claim).ok()?))
    }

    /// Updates the record on the first member's PVC from the journal and `news`. Writes nothing if there is no PVC,
    /// if the record would not change, or if the PVC has no record and needs none.
    pub(super) async fn record_on_volume(&mut self, news: News) -> Result<(), Halt> {
        // A guard never changes folders, and may not be allowed to change a PVC.
        if !VolumeRecord::is_kept_for(&self.journal) || !self.world.has_records() || self.is_repair {
            return Ok(());
        }
        self.repeated(SOON, async |run| {
            let Some(claim) = run.claim(0).await? else { return Ok(Ok(())) };
            let folder = run.folder_in_use();
            let stored = match (VolumeRecord::on(&claim), news) {
                (Ok(stored), _) => stored,
                // A later release may have written a record that cannot be read. Such a record is only replaced
                // once members start.
                (Err(_), News::MayServe) => None,
                (Err(_), _) => return Ok(Ok(())),
            };
            let mut record = VolumeRecord::updated(stored.as_ref(), &run.journal, folder);
            match news {
                News::Journal => {}
                News::MayServe => record.served = record.served.with_start(folder),
                News::Serves => record.served = Served::only(folder),
                News::Source(demands) => record.demands = Some(demands),
            }
            let is_due = claim.record.is_some() || record.is_needed(&run.journal, folder);
            if !is_due || stored.as_ref() == Some(&record) {
                return Ok(Ok(()));
            }
            let annotation = [(VOLUME_RECORD.to_owned(), record.text())].into();
            Ok(run.world.annotate(&run.names.claim(0), &claim.uid, &annotation).await)
        })
        .await
    }

    fn folder_in_use(&self) -> &str {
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
