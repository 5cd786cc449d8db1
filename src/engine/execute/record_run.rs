//! Records a run in the journal: its start, the members, each completed step, and its end.
//!
//! A run can be killed at any moment, so the journal must tell the next run what was approved and what was saved. A
//! run *resumes* the previous run if that run is unfinished and has the same approved digest.
//!
//! For example, a run with five steps saves `a.db` and is killed in step 3. The resuming run plans only three steps,
//! but inherits the snapshot and the approved actions of all five steps. A run with another digest inherits neither
//! the snapshot nor the approval.

use super::{
    Failure, Halt, Options, Run, World, record_served::RecordUpdate, store_record::merge_access,
    until::SECOND,
};
use crate::{
    desired::{CLUSTER_ID, DATA_DIR},
    plan::{
        Action, Etcd, Expects, Placeholder, Plan, action_hashes, fields_set_by_others, helm, removed,
        rollback::RollbackPlan,
    },
    value::{
        field::{self, Path},
        object::{Named, Object},
    },
    world::observed::{
        Conflict,
        audit::{Audit, ChangedNames},
        journal::{
            self, Ending, Journal, RecordedMember, StepCount, UnknownFields, earlier::TEMPLATE_ANNOTATION,
        },
    },
};

/// How many past runs the journal keeps. The limit applies separately to user runs and to guard repairs.
const HISTORY_LIMIT: usize = 30;

/// What a run has achieved once its last step is done.
pub(super) struct RunEnd {
    /// Whether the plan was complete, so that no work is left for another run.
    pub is_complete: bool,
    /// Whether the run restarted members. The run has then seen those members become healthy, so the journal no
    /// longer needs the pre-upgrade version.
    pub has_restarted: bool,
}

impl<W: World> Run<'_, W> {
    /// Reads the journal, brings it up to date with what has happened since the last run, and records this run as
    /// the current one. Also deletes the helper pods that an interrupted run has left.
    pub(super) async fn record_run_start(&mut self, plan: &Plan) -> Result<(), Halt> {
        self.journal = self.world.journal().await.map_err(Halt::from)?;
        let revokes = |action: &Action| matches!(action, Action::RevokeCertificates { .. });
        self.may_have_unstored_revocations =
            self.journal.unfinished().is_some() || plan.first_step_with(revokes).is_some();
        self.is_repair = !plan.resolved_intent.repairs.is_empty();
        // The guard never migrates the journal, because that locks out the copies of the tool that users still run.
        self.journal.needs_migration &= self.is_repair;
        self.reconcile_data_dirs().await?;
        // The previous run's journal entry is about to be replaced, and may be the only record of missing keys.
        self.annotate_missing_keys().await?;
        self.delete_leftover_helper_pods(plan).await?;
        let place = Some(self.names.data_place());
        if self.journal.place.is_none() {
            self.journal.place = place;
        } else if !self.journal.has_data() && self.journal.place != place {
            // The data location has changed, so the members would not find a snapshot restored to the old location.
            self.journal.dormant_clusters.retain(|_, dormant| !dormant.is_new);
            self.journal.place = place;
        }
        // If the journal was deleted, use the cluster ID that the planner found elsewhere. An adoption records the ID
        // later, after it has saved a snapshot.
        let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
        let adopts = actions.any(|action| matches!(action, Action::AdoptCluster { .. }));
        if !adopts {
            self.journal.cluster_id = self.journal.cluster_id.or(plan.recorded);
        }
        self.record_live_cluster(plan).await?;
        let Options { approved, made_namespace, who, tool_version, stack, .. } = self.options;
        let summary = crate::report::run_summary(plan, *made_namespace, self.journal.version.as_deref());
        let run = journal::RunRecord {
            digest: approved.clone(),
            actions: action_hashes(&plan.steps),
            removed: removed(&plan.steps).collect(),
            fields_set_by_others: fields_set_by_others(plan).into_keys().collect(),
            who: who.clone(),
            tool_version: tool_version.clone(),
            started_at: self.world.now(),
            finished_at: None,
            earliest_start: None,
            resolved_intent: plan.resolved_intent.clone(),
            summary,
            audit: self.build_audit_record(plan).await,
            effects: crate::report::effects(plan, self.journal.run.as_ref(), stack),
            pipeline: self.options.pipeline.clone(),
            token: plan.once.spent.clone(),
            steps: StepCount { all: self.number + plan.steps.len(), done: self.number },
            snapshot: plan.saved.clone(),
            stack: stack.clone(),
            unknown: UnknownFields::new(),
        };
        if let Some(token) =
            run.token.as_ref().filter(|token| !self.journal.spent_tables.contains(&token.table))
        {
            self.journal.spent_tables.push(token.table.clone());
        }
        self.journal.helm_upgrade = helm::rollback::last_upgrade(&self.journal, &run);
        if let Some(backups) = &plan.backups {
            self.journal.backups = Some(backups.record_at(run.started_at));
        }
        set_current_run(&mut self.journal, run);
        self.journal.inventory = plan.inventory.clone();
        self.journal.guard = plan.guard.clone();
        merge_access(&mut self.journal, plan);
        self.journal.from_version = starting_etcd_version(&self.journal, plan.etcd.as_ref());
        self.journal.version = Some(plan.version.clone());
        if let Some(record) = &self.template_change.record_at_start {
            self.journal.template_change.clone_from(record);
        }
        self.write_journal().await?;
        if self.template_change.is_on_peer_service {
            self.annotate_peer_service(TEMPLATE_ANNOTATION, None).await?;
        }
        Ok(())
    }

    /// Records a rollback as a finished run, and returns to the settings that the journal had before the failed run.
    pub(super) async fn record_rollback(&mut self, plan: &RollbackPlan) -> Result<(), Halt> {
        let before = &plan.journal;
        let restored = plan.objects.iter().chain(&plan.bootstrap).chain([&plan.stateful_set]);
        let objects = restored.map(|undo| &undo.old.key).chain(&plan.created);
        let changed = ChangedNames {
            settings: plan.reverted_settings.iter().cloned().collect(),
            objects: objects.map(|key| Named::from(key).to_string()).collect(),
            ..ChangedNames::default()
        };
        let kubernetes_user = self.world.kubernetes_user().await;
        let now = self.world.now();
        let run = journal::RunRecord {
            digest: plan.digest.clone(),
            who: self.options.who.clone(),
            tool_version: self.options.tool_version.clone(),
            finished_at: Some(now),
            summary: "rollback of the pod template, because a member could not start".to_owned(),
            audit: Some(Audit { kubernetes_user, commit: None, changed }),
            pipeline: self.options.pipeline.clone(),
            steps: StepCount { all: 1, done: 1 },
            stack: plan.stack.clone(),
            ..journal::RunRecord::started(plan.record.failure.as_ref().map_or(now, |failure| failure.at))
        };
        set_current_run(&mut self.journal, run);
        self.journal.guard.clone_from(&before.guard);
        self.journal.version.clone_from(&before.version);
        self.journal.from_version.clone_from(&before.from_version);
        self.repeat_after_outages(async |run| run.write_journal().await).await
    }

    /// Returns this run's audit record. Returns `None`, and sends no request, if the run changes nothing.
    async fn build_audit_record(&self, plan: &Plan) -> Option<Audit> {
        let changed = crate::report::changed_names(plan, self.journal.run.as_ref(), &self.options.stack);
        if plan.steps.is_empty() && changed == ChangedNames::default() {
            return None;
        }
        let kubernetes_user = self.world.kubernetes_user().await;
        Some(Audit { kubernetes_user, commit: self.options.commit.clone(), changed })
    }

    /// Records that one more step is done.
    pub(super) async fn record_step_done(&mut self) -> Result<(), Halt> {
        let number = self.number;
        if let Some(run) = &mut self.journal.run {
            run.steps.done = number;
        }
        self.write_journal().await
    }

    /// Records the end of the run. If the plan was not `complete`, the run stays unfinished, because the next run
    /// must know what was requested.
    pub(super) async fn record_run_end(&mut self, end: RunEnd) -> Result<(), Halt> {
        if !end.is_complete {
            return Ok(());
        }
        if end.has_restarted {
            self.journal.from_version = None;
        }
        // If the stack is destroyed before it has served the data from `--move-in`, members must never start on that
        // data later.
        let is_destroyed =
            self.journal.run.as_ref().is_some_and(|run| run.resolved_intent.end == Some(Ending::Destroy));
        if is_destroyed && self.journal.moving.is_some() {
            self.discard_unused_copy().await?;
        }
        self.clear_missing_keys_annotation().await?;
        if let Some(record) = &self.template_change.record_at_end {
            self.journal.template_change.clone_from(record);
        }
        if let Some(run) = &mut self.journal.run {
            run.finished_at = Some(self.world.now());
        }
        self.write_journal().await
    }

    /// Records a member with its ID and the UID of its PVC, and annotates the PVC with the cluster ID and the data
    /// directory. Fails unless the member's own status and the member list agree on its ID.
    ///
    /// `pvc` is the metadata to apply to the PVC; `None` if the member keeps its data in its pod.
    pub(super) async fn record_member(
        &mut self,
        ordinal: usize,
        name: &str,
        peer_url: &str,
        pvc: Option<&Object>,
    ) -> Result<(), Halt> {
        let status = self.wait_for_status(ordinal).await?;
        let membership = self.wait_for_member_list().await?;
        let listed =
            membership.at(peer_url).ok_or_else(|| Halt::because(format!("etcd does not list {name}")))?;
        if listed.id != status.member_id {
            let reason = format!(
                "{name} reports member ID {}, but etcd lists {} at its address",
                status.member_id, listed.id
            );
            return Err(Halt::because(reason));
        }
        let Some(live_pvc) = self.read_member_pvc(ordinal).await? else {
            return Err(Halt::because(format!("the PVC of {name} is gone")));
        };
        // Only compare with the bootstrap PVC while no member is recorded. After that, the first member's PVC may
        // legitimately have been replaced, or restored by a backup tool.
        let none_recorded = self.journal.members.is_empty();
        let bootstrapped_on =
            self.journal.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.as_ref());
        if ordinal == 0 && none_recorded && bootstrapped_on.is_some_and(|uid| *uid != live_pvc.uid) {
            return Err(Halt::because(format!("PVC `{}` was recreated after the bootstrap", live_pvc.name)));
        }
        let recorded =
            RecordedMember { peer_url: peer_url.to_owned(), id: listed.id, pvc_uid: live_pvc.uid.clone() };
        self.journal.members.insert(name.to_owned(), recorded);
        self.write_journal().await?;
        let Some(mut pvc) = pvc.cloned() else { return Ok(()) };
        if live_pvc.prunable {
            self.protect_pvc_from_pruning(ordinal).await?;
        }
        let mut take = Vec::new();
        if let Some(data_dir) = &self.journal.data_dir {
            pvc.body["metadata"]["annotations"][DATA_DIR] = data_dir.as_str().into();
            take.extend(self.read_live_object(&pvc.key).await?.iter().flat_map(foreign_annotation_conflicts));
        }
        self.apply(&pvc, &Expects::Uid(live_pvc.uid), &[Placeholder::ClusterId], &take).await
    }

    /// Writes the journal, and then the annotations on the peer Service and the PVCs. Does nothing once this run
    /// has deleted the journal and the lock.
    pub(super) async fn write_journal(&mut self) -> Result<(), Halt> {
        if !self.world.has_lock_and_journal() {
            return Ok(());
        }
        self.write_journal_without_annotations().await?;
        self.annotate_missing_keys().await?;
        self.update_volume_record(RecordUpdate::Journal).await
    }

    /// Writes the journal without updating any annotations. Retries up to five times if the outcome is unknown.
    async fn write_journal_without_annotations(&mut self) -> Result<(), Halt> {
        self.journal.update_access(self.world.now());
        // `poll_until_done` gives up when the run is aborted, but completed work must still be recorded.
        for _ in 0..5 {
            match self.world.write_journal(&self.journal).await {
                Err(Failure::Unknown(_)) => self.world.sleep(SECOND).await,
                response => return Ok(response?),
            }
        }
        Ok(self.world.write_journal(&self.journal).await?)
    }
}

/// Returns the conflicts on a PVC's cluster ID and data directory annotations. Forcing these conflicts takes the
/// annotations from other field managers, such as a backup tool that has restored the PVC.
fn foreign_annotation_conflicts(pvc: &Object) -> Vec<Conflict> {
    let annotations = [CLUSTER_ID, DATA_DIR].map(|name| Path::of(&["metadata", "annotations", name]));
    let owners = field::owners(&pvc.body);
    let conflicts_with = |owner: &field::Owner| {
        let owned = annotations.iter().filter(|path| !owner.is_us() && owner.fields.contains(*path));
        owned
            .map(|path| Conflict { field: path.to_string(), manager: owner.manager.clone() })
            .collect::<Vec<_>>()
    };
    owners.iter().flat_map(conflicts_with).collect()
}

/// Applies `change` to the journal, and skips the write if nothing changed.
///
/// # Errors
///
/// Fails without writing if the lock has been lost.
pub async fn update_journal<W: World>(world: &W, change: impl FnOnce(&mut Journal)) -> Result<(), Failure> {
    let before = world.journal().await?;
    let mut after = before.clone();
    change(&mut after);
    if after == before {
        return Ok(());
    }
    world.hold_lock().await?;
    world.write_journal(&after).await
}

/// Marks the journal's current run as finished. Used when the run's plan was not `complete`, but the next plan turns
/// out to be empty. The journal takes the accounts from that `empty` plan.
///
/// Fails without writing if the lock has been lost, because the current run may then belong to someone else.
pub async fn finished<W: World>(world: &W, empty: &Plan) -> Result<(), Failure> {
    world.hold_lock().await?;
    let mut journal = world.journal().await?;
    merge_access(&mut journal, empty);
    journal.update_access(world.now());
    if let Some(run) = &mut journal.run {
        run.finished_at.get_or_insert(world.now());
    }
    world.write_journal(&journal).await
}

/// Returns the etcd version that a run starts from: the oldest that a member reports, or else the journal's version.
///
/// If a member is unhealthy, it may be on an older version than those that respond. In that case, we prefer the
/// starting version that an earlier run recorded.
fn starting_etcd_version(journal: &Journal, etcd: Option<&Etcd>) -> Option<String> {
    let all_healthy = etcd.is_some_and(|etcd| etcd.healthy.len() == etcd.members.len());
    let earlier = if all_healthy { None } else { journal.from_version.as_ref() };
    earlier.or_else(|| etcd?.oldest_version.as_ref()).or(journal.version.as_ref()).cloned()
}

/// Makes `run` the journal's current run, and moves the last run to the history.
///
/// If `run` resumes the previous run, it inherits the approval and the saved snapshot, so that the planner still knows
/// about that snapshot. A `destroy` does not inherit the snapshot, because the planner has already chosen which
/// snapshot to use.
fn set_current_run(journal: &mut Journal, mut run: journal::RunRecord) {
    run.earliest_start = journal.unfinished().map(journal::RunRecord::changing_since);
    if let Some(last) = journal.run.take() {
        // The two phases of `--restore previous` share a digest, but each has its own actions and snapshot.
        let is_same_phase = last.resolved_intent.is_rebuild() == run.resolved_intent.is_rebuild();
        let resumes = last.finished_at.is_none() && last.digest == run.digest && is_same_phase;
        if resumes && run.resolved_intent.end != Some(Ending::Destroy) {
            run.snapshot.clone_from(&last.snapshot);
        }
        // The resumed plan only has the remaining steps, so keep the original approval.
        if resumes {
            run.actions.clone_from(&last.actions);
            run.removed.clone_from(&last.removed);
            run.fields_set_by_others.clone_from(&last.fields_set_by_others);
        }
        // Runs that changed nothing are dropped, except for a user run that is followed by a repair. The journal must
        // always contain the latest user run.
        if last.steps.all > 0 || last.audit.is_some() || run.is_repair() && !last.is_repair() {
            journal.history.insert(0, last.into());
        }
        // Count repairs and user runs separately, so that frequent repairs cannot push user runs out of the history.
        let mut user_runs = 0;
        let mut repairs = 0;
        journal.history.retain(|run| {
            let kind_count = if run.repairs.is_empty() { &mut user_runs } else { &mut repairs };
            *kind_count += 1;
            *kind_count <= HISTORY_LIMIT
        });
    }
    journal.run = Some(run);
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use futures::FutureExt;
    use jiff::Timestamp;

    use super::*;
    use crate::{
        desired::{desired, parse_applied_stack},
        engine::execute::fake::Fake,
        plan::{PlanInputs, plan},
        value::member::{Id, Role},
        world::observed::{Members, Observed, ResolvedIntent, journal::Snapshot},
    };

    fn run(digest: &str, seconds: i64) -> journal::RunRecord {
        let digest = digest.to_owned();
        let started_at = Timestamp::constant(seconds, 0);
        let begun = Fake::of(1).state().journal.run.clone().unwrap();
        journal::RunRecord { digest, started_at, steps: StepCount { all: 3, done: 1 }, ..begun }
    }

    fn saved_snapshot() -> Option<Snapshot> {
        Some(Snapshot {
            path: "a.db".to_owned(),
            revision: 7,
            sha256: "5a".to_owned(),
            saved_at: Timestamp::constant(1, 0),
        })
    }

    /// Returns the journal once `next` has replaced `last` as the current run.
    fn journal_after(last: journal::RunRecord, next: journal::RunRecord) -> Journal {
        let mut journal = Journal { run: Some(last), ..Journal::default() };
        set_current_run(&mut journal, next);
        journal
    }

    #[test]
    fn only_a_resumed_run_inherits_the_snapshot_of_the_previous_run() {
        let finished_at = Some(Timestamp::constant(2, 0));
        let before = journal::RunRecord { snapshot: saved_snapshot(), ..run("a", 1) };
        for (last, next, expected) in [
            (before.clone(), "a", saved_snapshot()),
            (before.clone(), "b", None),
            (journal::RunRecord { finished_at, ..before.clone() }, "a", None),
        ] {
            let journal = journal_after(last, run(next, 3));
            assert_eq!(journal.run.as_ref().unwrap().snapshot, expected);
            assert_eq!(journal.history[0].snapshot, saved_snapshot());
        }
    }

    #[test]
    fn the_version_before_an_upgrade_is_kept_until_every_member_is_healthy() {
        let member = serde_json::json!({ "id": Id(1), "name": "a", "peer_urls": [], "client_urls": [], "role": Role::Voter });
        let etcd = |healthy: usize| Etcd {
            cluster_id: Id(9),
            members: vec![serde_json::from_value(member.clone()).unwrap(); 3],
            healthy: vec!["a".to_owned(); healthy],
            has_quorum: true,
            leader: None,
            alarms: Vec::new(),
            db_size: 0,
            quota: 0,
            running_quota: None,
            oldest_version: Some("reported".into()),
        };
        for (earlier, healthy, expected) in [
            (Some("earlier"), Some(2), "earlier"),
            (Some("earlier"), None, "earlier"),
            (Some("earlier"), Some(3), "reported"),
            (None, Some(2), "reported"),
            (None, None, "applied"),
        ] {
            let earlier = earlier.map(str::to_owned);
            let version = Some("applied".into());
            let journal = Journal { from_version: earlier, version, ..Journal::default() };
            assert_eq!(starting_etcd_version(&journal, healthy.map(etcd).as_ref()).unwrap(), expected);
        }
        // A retry with nothing to do finishes, although the last member is still down.
        for has_restarted in [false, true] {
            let fake = Fake::of(3);
            let finish = async |run: &mut Run<'_, Fake>| {
                run.journal.from_version = Some("earlier".into());
                run.record_run_end(RunEnd { is_complete: true, has_restarted }).await
            };
            fake.run(finish).unwrap();
            assert_eq!(fake.state().journal.from_version.is_none(), has_restarted);
        }
    }

    #[test]
    fn resumed_run_inherits_the_approved_actions() {
        let before = journal::RunRecord {
            actions: vec!["a".into(), "b".into()],
            removed: [Id(4)].into(),
            ..run("a", 1)
        };
        for (digest, kept) in [("a", true), ("b", false)] {
            let next = journal::RunRecord { actions: vec!["b".into()], ..run(digest, 3) };
            let run = journal_after(before.clone(), next).run.unwrap();
            assert_eq!((run.actions.len() == 2, run.removed.contains(&Id(4))), (kept, kept));
        }
    }

    #[test]
    fn resumed_destroy_uses_the_snapshot_from_its_plan() {
        let resolved_intent = ResolvedIntent { end: Some(Ending::Destroy), ..ResolvedIntent::default() };
        let last = journal::RunRecord { snapshot: saved_snapshot(), resolved_intent, ..run("a", 1) };
        for named in [None, saved_snapshot()] {
            let next = journal::RunRecord { snapshot: named.clone(), ..last.clone() };
            assert_eq!(journal_after(last.clone(), next).run.unwrap().snapshot, named);
        }
    }

    #[test]
    fn incomplete_plan_leaves_the_run_unfinished() {
        for complete in [true, false] {
            let fake = Fake::of(1);
            fake.state().journal.run = Some(run("a", 1));
            fake.run(async |run| {
                run.record_run_end(RunEnd { is_complete: complete, has_restarted: false }).await
            })
            .unwrap();
            assert_eq!(fake.state().journal.unfinished().is_some(), !complete);
        }
    }

    #[test]
    fn run_is_marked_finished_only_while_the_lock_is_held() {
        let fake = Fake::of(1);
        let before = fake.state().journal.clone();
        assert!(before.unfinished().is_some());
        let desired = desired(&parse_applied_stack("[stack]\nname = 'a'\nnamespace = 'b'").unwrap());
        let observed = Observed {
            live: Default::default(),
            dry_runs: Default::default(),
            members: Members::NotRunning,
            handshakes: Default::default(),
        };
        let empty = plan(PlanInputs::new(&desired, &observed, &Default::default(), Timestamp::UNIX_EPOCH));

        fake.state().is_lock_lost = true;
        let result = finished(&fake, &empty).now_or_never().unwrap();
        assert_matches!(result, Err(Failure::LockLost(_)));
        assert_eq!(fake.state().journal, before);

        fake.state().is_lock_lost = false;
        assert_eq!(finished(&fake, &empty).now_or_never(), Some(Ok(())));
        assert!(fake.state().journal.unfinished().is_none());
    }

    #[test]
    fn run_without_steps_is_left_out_of_the_history() {
        let steps = StepCount::default();
        let idle = journal::RunRecord { steps, finished_at: Some(Timestamp::constant(2, 0)), ..run("a", 1) };
        let journal = journal_after(idle, run("b", 3));
        assert_eq!(journal.history, []);
    }

    #[test]
    fn run_that_only_changed_settings_stays_in_the_history_with_its_audit_record() {
        let audit = Some(Audit { kubernetes_user: Some("ann".into()), ..Audit::default() });
        let last = journal::RunRecord { steps: StepCount::default(), audit: audit.clone(), ..run("a", 1) };
        let journal = journal_after(last, run("b", 3));
        assert_eq!(journal.history[0].audit, audit);
    }

    #[test]
    fn history_keeps_the_last_thirty_runs_newest_first() {
        let mut journal = Journal::default();
        for seconds in 0..40 {
            set_current_run(&mut journal, run("a", seconds));
        }
        let began: Vec<i64> = journal.history.iter().map(|past| past.started_at.as_second()).collect();
        assert_eq!(began, (9..39).rev().collect::<Vec<_>>());
        // None of the runs finished, so `earliest_start` is still the first run's start time.
        let earliest_start = Some(Timestamp::UNIX_EPOCH);
        assert_eq!(journal.run, Some(journal::RunRecord { earliest_start, ..run("a", 39) }));
    }
}
