//! Plans that depend on where snapshots and volumes are, and the reads that such plans ask for.

use jiff::Timestamp;
use serde_json::json;

use crate::{
    desired::Desired,
    plan::{
        CheckKind, CheckOutcome, Ending, Intent, Plan, PlanInputs, Step, WarningCode, action_hashes,
        adjust_to_live, has_settings_of, plan, predict, reads, removed,
    },
    quickstart,
    world::observed::{Budget, Fetched, Journal, Lookup, Members, Observed, Volume, journal::Snapshot},
};

const ON_PVC: &str = "[backup]\nclaim = 'backups'\nimage = 'tool:1'\n";
const IN_BUCKET: &str = "[backup]\nbucket = 's3://backups'\nimage = 'tool:1'\n";

fn journal_of(observed: &mut Observed) -> &mut Journal {
    let Lookup::Found(journal) = &mut observed.live.journal else { panic!("the recording has a journal") };
    journal
}

fn snapshot_at(path: &str) -> Snapshot {
    Snapshot { path: path.to_owned(), revision: 2, sha256: "5a".into(), saved_at: Timestamp::UNIX_EPOCH }
}

/// The running quickstart stack, and what is asked of it.
struct Scene {
    desired: Desired,
    observed: Observed,
    intent: Intent,
}

impl Scene {
    /// `more` continues the stack file, whose last table is `[cluster]`.
    fn new(more: &str) -> Self {
        Scene::with_observed(more, quickstart::observed())
    }

    fn with_observed(more: &str, mut observed: Observed) -> Self {
        let desired = adjust_to_live(&quickstart::desired(more), &observed.live);
        observed.dry_runs = predict(&desired, &observed.live, &Intent::default());
        Scene { desired, observed, intent: Intent::default() }
    }

    /// A `destroy` that deletes the PVCs, after an earlier one has stopped the members and saved a snapshot.
    fn second_destroy() -> Self {
        let mut scene = Scene::new(&format!("[storage]\non_destroy = 'delete'\n{ON_PVC}"));
        scene.intent.end = Some(Ending::Destroy);
        scene.observed.members = Members::NotRunning;
        let live = &mut scene.observed.live;
        live.pods = Lookup::Found(Vec::new());
        live.objects.insert(scene.desired.names.stateful_set(), Lookup::Absent);
        let run = journal_of(&mut scene.observed).run.as_mut().unwrap();
        run.resolved_intent.end = Some(Ending::Destroy);
        run.snapshot = Some(snapshot_at("pvc://backups/final.db"));
        scene
    }

    /// A hibernation under an autoscaler, planned with the permissions of the Helm chart's Jobs.
    fn hibernation(backup: &str) -> Self {
        let mut scene = Scene::new(&format!("hibernate = true\n[placement]\nautoscaler = true\n{backup}"));
        scene.observed.live.volumes = Fetched::Failed("not allowed to list volumes".to_owned());
        scene
    }

    /// Records an unfinished run of the current plan, with a snapshot in a bucket that refuses this machine.
    fn interrupt_after_snapshot(&mut self) {
        let steps = self.plan().into_draft().steps;
        let run = journal_of(&mut self.observed).run.as_mut().unwrap();
        run.snapshot = Some(snapshot_at("s3://backups/a.db"));
        run.finished_at = None;
        run.actions = action_hashes(&steps);
        run.removed = removed(&steps).collect();
        self.observed.live.saved_snapshot = Fetched::Failed("refused".to_owned());
    }

    fn needs_consent(&self) -> bool {
        let plan = self.plan();
        assert_eq!(plan.blocked, []);
        !plan.grants().pvcs_at_risk().is_empty()
    }

    fn plan(&self) -> Plan {
        plan(PlanInputs::new(&self.desired, &self.observed, &self.intent, Timestamp::UNIX_EPOCH))
    }

    fn needs(&self, read: reads::Read) -> bool {
        let done = reads::for_changes(&self.observed.live);
        reads::missing_reads(&self.plan(), &self.intent, &self.desired, &self.observed, &done).contains(&read)
    }
}

/// Returns `[backup]` with a schedule, a Secret, a public key and this `keep`.
fn keeping(keep: u8) -> String {
    format!(
        "[backup]\nbucket = 's3://b'\nimage = 'tool:1'\nsecret = 'keys'\nschedule = '@daily'\nkeep = {keep}\n\
         encrypt_to = ['age12rygkjpq83pe48zmu82k9vx89hyws50dctlkx0dzffsygvs9dqtsd5ng3g']\n"
    )
}

/// Returns the running stack, with the CronJob and the last run of the file `before`, and the desired state of `after`.
fn edited(before: &str, after: &str) -> Scene {
    let mut observed = quickstart::observed();
    let mut cron_job = quickstart::desired(before).schedules.remove(0);
    cron_job.body["metadata"]["uid"] = json!("cron-job");
    cron_job.body["metadata"]["generation"] = json!(1);
    let journal = journal_of(&mut observed);
    journal.run.as_mut().unwrap().stack = quickstart::stack_file(before);
    journal.inventory.record(&cron_job.key, "cron-job");
    observed.live.objects.insert(cron_job.key.clone(), Lookup::Found(cron_job));
    Scene::with_observed(after, observed)
}

#[test]
fn edit_of_the_backup_reads_the_private_keys_but_never_lists_the_snapshots() {
    let reads =
        |scene: &Scene| [reads::Read::Snapshots, reads::Read::BackupKeys].map(|read| scene.needs(read));
    assert_eq!(reads(&edited(&keeping(28), &keeping(28))), [false, false]);
    assert_eq!(reads(&edited(&keeping(28), &keeping(29))), [false, true]);
    assert_eq!(reads(&edited(&keeping(28), &keeping(2))), [false, true]);
    let unencrypted = keeping(28).replace("encrypt_to", "#");
    assert_eq!(reads(&edited(&unencrypted, &keeping(28))), [false, true]);
}

#[test]
fn check_for_other_budgets_adds_no_round_trip_to_a_plan_without_changes() {
    let mut scene = Scene::new("");
    let Scene { desired, observed, intent } = &scene;
    let first_round = reads::reads_due_at(reads::PLAN, reads::Milestone::File, desired, observed, intent);
    assert!(first_round.contains(&reads::Read::Budgets));

    let budget = Budget { name: "teamwide".to_owned(), selector: json!({}) };
    scene.observed.live.budgets = Fetched::Found(vec![budget]);
    let Scene { desired, observed, intent } = &scene;
    let now = observed.live.journal.found().and_then(|journal| journal.run.as_ref()).unwrap().started_at;
    let mut plan = plan(PlanInputs::new(desired, observed, intent, now)).into_draft();
    plan.warnings.retain(|warning| warning.code == WarningCode::SeveralBudgets);
    assert_eq!((plan.is_empty(), plan.failed_reads.len(), plan.warnings.len()), (true, 0, 1), "{plan:?}");
    let later_rounds = reads::missing_reads(&plan, intent, desired, observed, &reads::Reads::new());
    assert_eq!(later_rounds, reads::Reads::new());
}

#[test]
fn file_without_a_version_matches_members_that_run_an_earlier_default() {
    let Scene { desired, observed, .. } = Scene::new("");
    assert!(desired.stack.version < quickstart::desired("").stack.version);
    let matches = |more: &str| has_settings_of(&quickstart::stack_file(more), &desired, &observed.live);
    assert!(matches(""));
    assert!(!matches("[etcd]\nlog_level = 'warn'"));
}

fn unchecked(plan: &Plan, kind: CheckKind) -> Option<String> {
    let check =
        plan.checks.iter().find(|check| check.kind == kind && check.outcome == CheckOutcome::Unchecked)?;
    Some(check.detail.text())
}

#[test]
fn destroy_only_vouches_for_a_final_snapshot_that_was_found() {
    let vouches =
        |plan: &Plan| plan.warnings.iter().any(|warning| warning.message.text().contains("was saved to"));
    let mut scene = Scene::second_destroy();
    scene.observed.live.saved_snapshot = Fetched::Found(());
    assert!(scene.plan().is_applicable() && vouches(&scene.plan()), "{:?}", scene.plan().blocked);
    assert!(!scene.needs(reads::Read::SavedSnapshotThoroughly));

    for (found, reason) in
        [(Fetched::NotRead, "its store was not read"), (Fetched::Failed("refused".into()), "refused")]
    {
        scene.observed.live.saved_snapshot = found;
        let plan = scene.plan();
        let detail = format!("whether `pvc://backups/final.db` still exists: {reason}");
        assert_eq!(unchecked(&plan, CheckKind::Snapshot), Some(detail));
        assert!(!vouches(&plan) && scene.needs(reads::Read::SavedSnapshotThoroughly));
    }
}

#[test]
fn destroy_is_blocked_if_the_final_snapshot_is_gone_or_cannot_be_read() {
    for (found, reason) in
        [(Lookup::Absent, "no longer there"), (Lookup::Failed("refused".into()), "exists: refused.")]
    {
        let mut scene = Scene::second_destroy();
        scene.observed.live.has_snapshot = false;
        scene.observed.live.saved_snapshot = found.into();
        let help = scene.plan().into_draft().blocked.pop().unwrap().help.unwrap().text();
        assert!(help.contains(reason) && help.ends_with("`--skip-snapshot`"), "{help}");
        scene.intent.skip_snapshot = true;
        assert!(scene.plan().is_applicable());
    }
}

#[test]
fn unreadable_volume_counts_as_local_unless_its_pvc_names_a_cloud_disk() {
    for (provisioner, needs_consent) in
        [("ebs.csi.aws.com", false), ("pd.csi.storage.gke.io", false), ("rancher.io/local-path", true)]
    {
        let mut scene = Scene::hibernation("");
        let pvcs = (0..3).map(|ordinal| scene.desired.names.pvc(ordinal).name);
        scene.observed.live.provisioners = pvcs.map(|pvc| (pvc, provisioner.to_owned())).collect();
        assert_eq!(scene.needs_consent(), needs_consent, "{provisioner}");
        assert_eq!(
            scene.plan().warnings.iter().any(|warning| warning.message.text().contains("autoscaler")),
            needs_consent,
            "{provisioner}"
        );
    }
}

#[test]
fn backup_pvc_only_waives_consent_if_it_is_known_to_outlive_its_node() {
    let volume_tied_to = |key: &str| {
        let term = json!({ "matchExpressions": [{ "key": key, "operator": "In", "values": ["a"] }] });
        let nodes = json!({ "nodeSelectorTerms": [term] });
        let body = json!({ "name": "a", "free": false, "emptied": true, "access_modes": [], "mode": "", "nodes": nodes });
        Fetched::Found(serde_json::from_value::<Volume>(body).unwrap())
    };
    let forbidden = || Fetched::Failed("forbidden".to_owned());
    for (volume, provisioner, needs_consent) in [
        (volume_tied_to("topology.kubernetes.io/zone"), None, false),
        (forbidden(), Some("disk.csi.azure.com"), false),
        (volume_tied_to("kubernetes.io/hostname"), Some("disk.csi.azure.com"), true),
        (forbidden(), None, true),
        (Fetched::Absent, None, true),
        (Fetched::NotRead, None, true),
    ] {
        let mut scene = Scene::hibernation(ON_PVC);
        scene.observed.live.backup_volume = volume;
        scene
            .observed
            .live
            .provisioners
            .extend(provisioner.map(|name| ("backups".to_owned(), name.to_owned())));
        assert_eq!(scene.needs_consent(), needs_consent, "{:?}", scene.observed.live.backup_volume);
    }
}

#[test]
fn resumed_run_only_waives_consent_if_its_snapshot_was_found() {
    let mut scene = Scene::hibernation(IN_BUCKET);
    scene.interrupt_after_snapshot();
    assert!(scene.needs_consent() && scene.needs(reads::Read::SavedSnapshotThoroughly));
    scene.observed.live.saved_snapshot = Fetched::Found(());
    assert!(!scene.needs_consent());
}

#[test]
fn resumed_run_looks_for_its_snapshot_through_a_pod_and_otherwise_saves_another() {
    let mut scene = Scene::new(IN_BUCKET);
    scene.intent.replace.insert(scene.desired.names.member(1));
    scene.interrupt_after_snapshot();
    let saves = |scene: &Scene| scene.plan().steps.iter().any(Step::saves_snapshot);
    let unconfirmed = scene.plan();
    assert!(unconfirmed.digest.is_some());
    assert_eq!(
        unchecked(&unconfirmed, CheckKind::Snapshot).as_deref(),
        Some("whether `s3://backups/a.db` still exists: refused")
    );
    assert!(scene.needs(reads::Read::SavedSnapshotThoroughly) && !saves(&scene));

    for found in [Lookup::Found(()), Lookup::Absent, Lookup::Failed("refused".to_owned())] {
        let is_found = found.found().is_some();
        scene.observed.live.has_snapshot = is_found;
        scene.observed.live.saved_snapshot = found.into();
        assert_eq!(saves(&scene), !is_found);
        assert_eq!(unchecked(&scene.plan(), CheckKind::Snapshot), None);
        assert_eq!(scene.plan().digest, unconfirmed.digest);
    }
}

#[test]
fn unreadable_snapshot_only_counts_after_a_thorough_look_if_the_members_have_stopped() {
    let mut scene = Scene::new("");
    let must_find = |scene: &Scene, read| {
        reads::must_find_snapshot(read, &scene.intent, &scene.desired, &scene.observed.live)
    };
    assert!(!must_find(&scene, reads::Read::SavedSnapshot));
    assert!(must_find(&scene, reads::Read::SavedSnapshotThoroughly));
    scene.observed.live.objects.insert(scene.desired.names.stateful_set(), Lookup::Absent);
    assert!(!must_find(&scene, reads::Read::SavedSnapshotThoroughly));
    scene.intent.end = Some(Ending::Destroy);
    assert!(must_find(&scene, reads::Read::SavedSnapshotThoroughly));
}

#[test]
fn backup_pvc_on_a_host_path_without_node_affinity_waives_no_consent() {
    let body =
        json!({ "name": "a", "free": false, "emptied": true, "access_modes": [], "mode": "", "nodes": null });
    let mut scene = Scene::hibernation(ON_PVC);
    scene.observed.live.backup_volume = Fetched::Found(serde_json::from_value(body).unwrap());
    assert!(!scene.needs_consent());
    scene.observed.live.host_path_volumes.insert("a".to_owned());
    assert!(scene.needs_consent());
}
