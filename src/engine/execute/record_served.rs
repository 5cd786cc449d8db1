//! Keeps the record on the first member's PVC as current as the journal, and notes there which folder has served.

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
    /// Only what is in the journal.
    Journal,
    /// The members are about to be able to serve the folder in use.
    MayServe,
    /// They were seen to serve it.
    Serves,
    /// The source of a move was read.
    Source(Demands),
}

impl<W: World> Run<'_, W> {
    /// Continues with what the PVC records, if the journal was deleted.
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
        self.journal = record.into_journal(&claims);
        Ok(())
    }

    /// Records what has become of the members since the last run ended. That run is still the journal's.
    pub(super) async fn record_what_runs(&mut self, plan: &Plan) -> Result<(), Halt> {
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
        // A run that ends before it has recorded its choice leaves that to the next one, whatever that is for.
        let switched = |restored: &Restored| restored.instead_of.as_deref() != Some(self.folder_in_use());
        let last = self.journal.unfinished().and_then(|run| run.intended.restore.as_ref());
        let is_dropped =
            last.is_some_and(|last| switched(last) && plan.intended.restore.as_ref() != Some(last));
        if has_changed_folders || is_dropped { self.record_choice().await } else { Ok(()) }
    }

    /// Notes that the folder in use serves. `true` if another one was the last to do so.
    async fn record_serving(&mut self) -> Result<bool, Halt> {
        if !VolumeRecord::is_kept_for(&self.journal) || self.is_repair {
            return Ok(false);
        }
        let last = self.served().await?.last;
        self.record_on_volume(News::Serves).await?;
        Ok(last.is_some_and(|last| last != self.folder_in_use()))
    }

    /// Records a cluster and its voters before they stop, if an interrupted run has not: afterwards, nothing
    /// could ask them who they are.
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
            // Only a member that answers shows that its PVC has the data. Some of the voters would be no cluster.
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

    /// What this StatefulSet means for the folder in use. The copy of a move serves nobody until its fence is
    /// lifted, however many pods it has.
    pub(super) fn news_of(&self, stateful_set: &Object) -> News {
        let starts = stateful_set.replicas() != Some(0) && !self.journal.has_copy_to_start();
        if starts { News::MayServe } else { News::Journal }
    }

    /// Notes that the members serve, if this step has waited for that.
    pub(super) async fn record_return(&mut self, step: &Step) -> Result<(), Halt> {
        let proves_serving = |wait: &Wait| matches!(wait, Wait::Founded { .. } | Wait::Back { .. });
        let has_changed_folders = step.after.iter().any(proves_serving) && self.record_serving().await?;
        // A restore records its choice itself.
        let restores = self.journal.run.as_ref().is_some_and(|run| run.intended.chooses_data());
        if has_changed_folders && !restores { self.record_choice().await } else { Ok(()) }
    }

    /// Which folder has served, by the journal and the PVC.
    pub(super) async fn served(&mut self) -> Result<Served, Halt> {
        let stored = self.stored_record().await?;
        Ok(VolumeRecord::updated(stored.as_ref(), &self.journal, self.folder_in_use()).served)
    }

    pub(super) async fn stored_record(&mut self) -> Result<Option<VolumeRecord>, Halt> {
        Ok(self.claim(0).await?.and_then(|claim| VolumeRecord::on(&claim).ok()?))
    }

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
                // A later release may have written it. It is only replaced once members start.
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

fn stops_the_cluster(plan: &Plan) -> bool {
    let stops = |action: &Action| matches!(action, Action::StopMembers { .. });
    let restores =
        plan.intended.restore.is_some() && plan.steps.iter().flat_map(|step| &step.actions).any(stops);
    restores || plan.intended.end == Some(Ending::Destroy)
}
