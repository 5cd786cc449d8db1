//! Plans that change how long backups are kept, and the install's ID in the pods that store backups.

use std::assert_matches;

use etcdctl_stack::{
    output::{
        plan_file::{Content, PlanFile, StoredPlan},
        render::{self, About, Limit, Links, PlanWithStatus, Style},
    },
    plan::{
        Action, Allowances, Confidence, Ending, Flag, Intent, Placeholder, Plan, Step, action_hashes,
        adjust_to_live, settings_before, unknown,
    },
    value::{member::Id, object::Object},
    world::observed::{
        DormantCluster, Effort, KnownSnapshot, Lookup, ResolvedIntent, Snapshots, journal::RunRecord,
    },
};
use serde_json::{Value, json};

use crate::harness::{
    leaked::LeakedText as _,
    records::run,
    rendering::text,
    worlds::{CLUSTER, NOW, World, codes, days, stack, stack_file},
};

const STORE: &str = "/spec/jobTemplate/spec/template/spec/containers/0";

pub fn file(settings: &str) -> String {
    let bucket = if settings.contains("bucket") { "" } else { "bucket = 's3://backups'" };
    format!(
        "[backup]\n{bucket}\nimage = 'tool:1'\nschedule = '0 3 * * *'\n{}\n",
        settings.replace("; ", "\n")
    )
}

fn plan_to(mut world: World, file: &str) -> Plan {
    world.desired = adjust_to_live(&stack(file), &world.live);
    let plan = world.plan();
    assert_eq!(codes(&plan), [""; 0]);
    plan
}

/// Returns a stack whose last run has applied `file`.
pub fn after_applying(file: &str) -> World {
    let mut world = World::applied(file);
    begin_run(&mut world, file, ResolvedIntent::default()).finished_at = Some(NOW);
    world
}

/// Records the start of a run with this file, as the executor does.
pub fn begin_run<'a>(world: &'a mut World, file: &str, resolved_intent: ResolvedIntent) -> &'a mut RunRecord {
    let stack = stack_file(file);
    let last = &mut world.journal().run;
    let settings_before = last.as_ref().and_then(|last| settings_before(last, &stack));
    last.insert(RunRecord { stack, settings_before, ..run(resolved_intent, None) })
}

/// Returns a listing of the bucket with one snapshot for each of these ages, in days.
fn listing(ages: &[i64]) -> Snapshots {
    let snapshot = |age: &i64| KnownSnapshot {
        path: format!("s3://backups/{age}.db"),
        cluster_id: CLUSTER,
        revision: 100 - age,
        saved_at: days(-age),
        bytes: 4096,
    };
    Snapshots {
        found: ages.iter().map(snapshot).collect(),
        places: vec!["s3://backups".into()],
        effort: Some(Effort::Quick),
        ..Snapshots::default()
    }
}

fn unlisted() -> Snapshots {
    Snapshots { unread: Some("the bucket does not answer".into()), ..Snapshots::default() }
}

fn plan_with(mut world: World, snapshots: Snapshots, file: &str) -> Plan {
    world.live.snapshots = snapshots;
    plan_to(world, file)
}

#[track_caller]
fn needs_consent(plan: &Plan) -> bool {
    let flags = plan.grants().flags();
    assert!(flags.is_empty() || flags == ["--allow-delete Safeguard/backup-history"], "{flags:?}");
    !flags.is_empty()
}

#[test]
fn shorter_history_needs_consent_only_if_an_existing_snapshot_is_affected() {
    for (before, after, ages, is_affected) in [
        ("keep = 28", "keep = 2", &[0, 1, 2][..], true),
        ("keep = 28", "keep = 3", &[0, 1, 2], true),
        ("keep = 28", "keep = 4", &[0, 1, 2], false),
        ("keep = 28", "keep = 1", &[], false),
        ("", "keep = 2", &[0, 1, 2], true),
        ("keep = 2", "keep = 3", &[0, 1, 2], false),
        ("keep = 1; keep_daily = 30", "keep = 1", &[0], true),
        ("keep = 1; keep_daily = 30", "keep = 1; keep_daily = 3", &[0, 1, 2], true),
        ("keep = 1; keep_daily = 30", "keep = 1; keep_daily = 4", &[0, 1, 2], false),
        ("keep = 9; keep_daily = 30", "keep = 9", &[0, 1, 2], false),
        ("continuous = '72h'", "continuous = '36h'", &[0, 2], true),
        ("continuous = '72h'", "continuous = '36h'", &[0, 1], false),
        ("keep = 1; continuous = '72h'", "keep = 1", &[0, 1], true),
        ("", "continuous = '1h'", &[0, 1], false),
        ("keep = 2; bucket = 's3://other'", "keep = 2", &[0, 1, 2], true),
    ] {
        let plan = plan_with(after_applying(&file(before)), listing(ages), &file(after));
        let outcome = [needs_consent(&plan), deletion_warning(&plan).is_some()];
        assert_eq!(outcome, [is_affected; 2], "{before} -> {after} with {ages:?}");
    }
}

#[test]
fn more_frequent_schedule_needs_consent_once_there_is_a_snapshot() {
    let nightly = file("keep = 14");
    let hourly = nightly.replace("0 3 * * *", "@hourly");
    let with = |ages: &[i64]| needs_consent(&plan_with(after_applying(&nightly), listing(ages), &hourly));
    assert_eq!([with(&[]), with(&[3])], [false, true]);
}

#[test]
fn shorter_change_log_needs_consent_for_the_log_of_a_cluster_that_a_restore_has_replaced() {
    let mut snapshots = listing(&[0, 2]);
    snapshots.found[1].cluster_id = Id(0xdead);
    let mut world = after_applying(&file("continuous = '72h'"));
    let replaced = DormantCluster { cluster_id: Some(Id(0xdead)), ..DormantCluster::default() };
    world.journal().dormant_clusters.insert("earlier".to_owned(), replaced);
    assert!(needs_consent(&plan_with(world, snapshots, &file("continuous = '36h'"))));
}

#[test]
fn local_snapshots_and_those_of_other_clusters_are_not_affected() {
    let mut snapshots = listing(&[0, 1]);
    snapshots.found[0].path = "/home/ann/snapshots/0.db".into();
    snapshots.found[1].cluster_id = Id(0xdead);
    assert!(!needs_consent(&plan_with(after_applying(&file("keep = 28")), snapshots, &file("keep = 1"))));
}

#[test]
fn store_that_was_not_listed_needs_consent_and_does_not_change_the_digest() {
    let with = |snapshots| plan_with(after_applying(&file("keep = 28")), snapshots, &file("keep = 2"));
    let [empty, failed, unread] = [listing(&[]), unlisted(), Snapshots::default()].map(with);
    assert_eq!([&empty, &failed, &unread].map(needs_consent), [false, true, true]);
    assert!(deletion_warning(&failed).unwrap().ends_with("there are any: the bucket does not answer"));
    assert!(empty.digest.is_some() && empty.digest == failed.digest);

    // The command that one machine prints also works on the other.
    let allowances = Allowances::from_iter(failed.needs().delete.into_iter().map(Flag::Delete));
    assert!(allowances.missing(&failed).is_empty());
    assert_eq!(allowances.named_but_not_deleted(&empty), (vec![], vec![]));
}

#[test]
fn first_backups_in_a_store_and_a_first_change_log_need_consent_only_if_earlier_ones_are_found() {
    for (before, after, is_needed) in [
        (String::new(), file("keep = 2"), false),
        (file("keep = 2; bucket = 's3://other'"), file("keep = 2"), false),
        (file("keep = 2"), file("keep = 2; continuous = '1h'"), false),
        // The other endpoint may be another name for the same server.
        (file("keep = 28"), file("keep = 2; endpoint = 'http://other.invalid'"), true),
    ] {
        let plan = plan_with(after_applying(&before), unlisted(), &after);
        assert_eq!(needs_consent(&plan), is_needed, "{before} -> {after}");
        assert!(deletion_warning(&plan).is_some());
    }
    let mut with_log = listing(&[2, 3]);
    with_log.found[0].path = "@end".into();
    assert!(needs_consent(&plan_with(after_applying(&file("")), with_log, &file("continuous = '1h'"))));
}

#[test]
fn deleted_cron_job_is_compared_with_the_last_applied_file() {
    let with = |settings: &str| {
        let mut world = after_applying(&file("keep = 3"));
        world.delete(&world.desired.names.backup());
        plan_with(world, listing(&[0, 1, 2]), &file(settings))
    };
    assert_eq!(deletion_warning(&with("keep = 3")), None);
    assert_eq!([needs_consent(&with("keep = 3")), needs_consent(&with("keep = 2"))], [false, true]);
}

#[test]
fn returning_to_the_settings_from_before_failed_runs_needs_no_consent() {
    let revert = |succeeds: bool, settings: &str| {
        let mut world = after_applying(&file("keep = 2"));
        begin_run(&mut world, &file("keep = 27"), ResolvedIntent::default());
        let run = begin_run(&mut world, &file("keep = 28"), ResolvedIntent::default());
        if succeeds {
            run.finished_at = Some(NOW);
            run.settings_before = None;
        }
        world.store(stack(&file("keep = 28")).schedules.remove(0));
        plan_with(world, listing(&[0, 1, 2]), &file(settings))
    };
    let reverted = revert(false, "keep = 2");
    assert!(!needs_consent(&reverted) && deletion_warning(&reverted).is_some());
    assert!(needs_consent(&revert(false, "keep = 1")));
    assert!(needs_consent(&revert(true, "keep = 2")));
}

#[test]
fn file_of_a_destroy_does_not_count_as_applied() {
    let mut world = after_applying(&file("keep = 28"));
    let destroy = ResolvedIntent { end: Some(Ending::Destroy), ..ResolvedIntent::default() };
    begin_run(&mut world, &file("keep = 2"), destroy).finished_at = Some(NOW);
    world.delete(&world.desired.names.backup());
    assert!(needs_consent(&plan_with(world, listing(&[0, 1, 2]), &file("keep = 2"))));
}

fn deletion_warning(plan: &Plan) -> Option<&str> {
    plan.warnings.iter().find_map(|warning| {
        Some(warning.message.leaked_text().strip_prefix("backups ")?.split_once(" be deleted, because ")?.1)
    })
}

#[test]
fn plan_announces_each_change_that_makes_the_next_backup_delete_more() {
    for (before, after, cause) in [
        ("keep = 1; keep_daily = 30", "keep = 1", Some("`backup.keep_daily = 30` is removed")),
        (
            "keep = 1; keep_daily = 30",
            "keep = 9; keep_daily = 7",
            Some("`backup.keep_daily` falls from 30 to 7"),
        ),
        ("keep = 28", "keep = 14", Some("`backup.keep` falls from 28 to 14")),
        ("", "keep = 14", Some("`backup.keep` is newly set")),
        ("continuous = '72h'", "continuous = '90m'", Some("`backup.continuous` falls from 72h to 90m")),
        ("keep = 1; continuous = '72h'", "keep = 1", Some("`backup.continuous` is removed")),
        ("keep = 1", "keep = 1; bucket = 's3://old'", Some("retention now applies to another location")),
        (
            "keep = 1",
            "keep = 1; endpoint = 'http://old.invalid'",
            Some("retention now applies to another location"),
        ),
        ("", "continuous = '1h'", Some("`backup.continuous` is newly set")),
        ("keep = 1; keep_daily = 7; continuous = '1h'", "keep = 2; keep_daily = 8; continuous = '2h'", None),
        ("keep = 1", "keep = 1; keep_daily = 7", None),
        ("keep = 1; keep_daily = 7; continuous = '1h'", "", None),
    ] {
        let plan = plan_to(World::applied(&file(before)), &file(after));
        let announced = deletion_warning(&plan).and_then(|warning| Some(warning.split_once(". ")?.0));
        assert_eq!(announced, cause, "{before} -> {after}");
    }
}

#[test]
fn plan_announces_a_schedule_with_which_keep_covers_less_time() {
    let with = |schedule: &str, settings: &str| file(settings).replace("0 3 * * *", schedule);
    let nightly = with("0 3 * * *", "keep = 14");
    for (before, after, is_announced) in [
        (&nightly, with("0 * * * *", "keep = 14"), true),
        (&nightly, with("@every 23h", "keep = 14"), true),
        (&nightly, with("@hourly", "keep = 335"), true),
        (&nightly, with("@hourly", "keep = 336"), false),
        (&nightly, with("@midnight", "keep = 14"), false),
        (&nightly, with("0 3 * * 1-5", "keep = 14"), false),
        (&nightly, with("@hourly", ""), false),
        (&with("0 3 * * 1-5", "keep = 2"), with("0 3 * * *", "keep = 2"), true),
        (&with("0 */6 * * *", "keep = 2"), with("0 0-3 * * *", "keep = 2"), true),
        (&with("0 3 * * *", "continuous = '1h'"), with("@hourly", "continuous = '1h'"), false),
    ] {
        let plan = plan_to(World::applied(before), &after);
        let announced =
            deletion_warning(&plan).map(|cause| cause.starts_with("`backup.schedule` runs more often"));
        assert_eq!(announced, is_announced.then_some(true), "{before} -> {after}");
    }
    let plan = plan_to(World::applied(&nightly), &with("@weekly", "keep = 13"));
    assert!(deletion_warning(&plan).unwrap().starts_with("`backup.keep` falls from 14 to 13. "));
}

#[test]
fn first_schedule_announces_a_deletion_only_if_the_cluster_already_exists() {
    assert!(deletion_warning(&plan_to(World::bootstrapped(), &file("keep = 3"))).is_some());
    assert_eq!(deletion_warning(&plan_to(World::with_namespace(), &file("keep = 3"))), None);
}

#[test]
fn every_format_says_which_backups_are_deleted_and_when() {
    let plan = plan_to(World::applied(&file("keep = 2; keep_daily = 30")), &file("keep = 2; keep_daily = 7"));
    assert_eq!(
        deletion_warning(&plan),
        Some(
            "`backup.keep_daily` falls from 30 to 7. The next scheduled backup (`0 3 * * *` in UTC) permanently \
             deletes this cluster's older snapshots in `s3://backups`. It keeps only the newest 2 proven \
             snapshots and the last one of each of 7 days"
        )
    );
    let stored = StoredPlan {
        stack: String::new(),
        intent: Intent::default(),
        plan: plan.clone(),
        unfinished: None,
        last_run: None,
    };
    let content = Content::Plan(Box::new(stored));
    let saved = PlanFile { tool_version: "0.1.0".into(), made_at: NOW, file: "orders.toml".into(), content };
    let about = About { file: "orders.toml", permissions: &Allowances::default(), unfinished: None };
    let json = render::json(&plan, about);
    assert_eq!(json["summary"]["deletes_backups"], true);
    assert!(
        render::summary(&[("orders.toml", Ok(&plan))], about.permissions, Style { color: false, width: 200 })
            .contains("deletes backups")
    );
    let outputs = [
        text(&plan, about, None, 1000),
        json.to_string(),
        json!(render::planned_json(&plan, about, NOW)).to_string(),
        render::markdown(&[PlanWithStatus { saved: &saved, news: None }], &Links::default(), Limit::GITHUB)
            .text,
        render::plans_html(&[saved], NOW),
    ];
    for output in outputs {
        assert!(output.contains("permanently deletes this"), "{output}");
        assert!(output.contains("ets scheduled backups delete older backups"), "{output}");
        assert!(
            !output.contains("deletes `Safeguard") && !output.contains("Permanently deletes"),
            "{output}"
        );
        assert!(!output.to_lowercase().contains("no data is deleted"), "{output}");
    }
}

#[test]
fn cron_job_records_the_cluster_ip_of_the_client_service_and_waits_for_a_missing_service() {
    let world = World::bootstrapped();
    let names = world.desired.names.clone();
    let with_service = |service: Lookup<Object>| {
        let mut world = World::bootstrapped();
        world.live.objects.insert(names.client_service(), service);
        plan_to(world, &file(""))
    };
    let mut service = world.live.object(&names.client_service()).expect("a Service").clone();
    service.body["spec"]["clusterIP"] = json!("10.96.0.7");
    let existing = with_service(Lookup::Found(service));
    let missing = with_service(Lookup::Absent);

    let cron_job = existing.changes.iter().find(|change| change.key == names.backup()).expect("a CronJob");
    let variables =
        cron_job.wanted.pointer(&format!("{STORE}/env")).and_then(Value::as_array).expect("a list");
    assert_eq!(variables.last(), Some(&json!({ "name": "ESTACK_SERVICE_IP", "value": "10.96.0.7" })));
    let ip = format!("{STORE}/env/{}/value", variables.len() - 1);
    assert_eq!(unknown(&missing, &names.backup()).pointer(&ip), Some(&json!(true)));
    let applied = |step: &Step| match &step.actions[..] {
        [Action::Apply { object, placeholders, .. }] => (object.key.clone(), placeholders.clone()),
        other => panic!("{other:?}"),
    };
    assert_eq!(
        Vec::from_iter(missing.steps.iter().map(applied)),
        [(names.client_service(), vec![]), (names.backup(), vec![Placeholder::Install])]
    );
    // A run that is interrupted between the two steps needs no new approval.
    assert!(action_hashes(&existing.steps).ends_with(&action_hashes(&missing.steps[1..])));
}

#[test]
fn backup_pods_get_the_install_id_and_a_resumed_run_applies_the_same_action() {
    let mut world = World::bootstrapped();
    let before_journal = plan_to(World::bootstrapped(), &file(""));
    world.live.install_id = Some("a-1".into());
    world.journal().run = Some(RunRecord { finished_at: Some(NOW), ..run(ResolvedIntent::default(), None) });
    let with_journal = plan_to(world, &file(""));

    let variable = |plan: &Plan| plan.changes[0].wanted.pointer(&format!("{STORE}/env/0")).cloned();
    assert_eq!(variable(&with_journal), Some(json!({ "name": "ESTACK_INSTALL", "value": "a-1" })));
    assert_eq!(variable(&before_journal), Some(json!({ "name": "ESTACK_INSTALL" })));
    let is_unknown =
        |plan: &Plan| unknown(plan, &plan.changes[0].key).pointer(&format!("{STORE}/env/0/value")).is_some();
    assert_eq!([is_unknown(&before_journal), is_unknown(&with_journal)], [true, false]);
    assert_eq!(action_hashes(&before_journal.steps), action_hashes(&with_journal.steps));
    assert_matches!(&before_journal.steps[0].actions[0], Action::Apply { placeholders, .. } if *placeholders == [Placeholder::Install]);
    assert_eq!(with_journal.changes[0].confidence, Confidence::Verified);
}
