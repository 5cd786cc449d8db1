//! Plans that change how long backups are kept, and the install's ID in the pods that store backups.

use std::assert_matches;

use etcdctl_stack::{
    output::{
        plan_file::{Content, PlanFile, StoredPlan},
        render::{self, About, Limit, Links, PlanWithStatus, Style},
    },
    plan::{
        Action, Allowances, Confidence, Ending, Intent, Placeholder, Plan, Step, action_hashes,
        adjust_to_live, unknown, without_ended_holds,
    },
    value::{
        object::{Kind, Object},
        safeguard::Safeguard,
    },
    world::observed::{Lookup, ResolvedIntent, journal::RunRecord},
};
use serde_json::{Value, json};

use crate::harness::{
    records::run,
    rendering::text,
    warnings::warns_of,
    worlds::{NOW, World, codes, stack, stack_file},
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
    world.desired = adjust_to_live(&stack(file), &world.live);
    world.intent.end = resolved_intent.end;
    let backups = world.unchecked_plan().backups.as_ref().map(|backups| backups.record_at(NOW));
    world.intent.end = None;
    world.journal().backups = backups;
    world.journal().run.insert(RunRecord { stack: stack_file(file), ..run(resolved_intent, None) })
}

/// Returns for how many hours the plan holds the existing snapshots. The inner `None` means forever.
fn new_hold(plan: &Plan) -> Option<Option<u64>> {
    Some(plan.backups.as_ref()?.new_hold?.snapshots.map(|seconds| seconds / 3600))
}

fn store_arguments(plan: &Plan) -> String {
    let cron_job = plan.changes.iter().find(|change| change.key.kind == Kind::CronJob).expect("a CronJob");
    cron_job.wanted.pointer(&format!("{STORE}/args")).expect("arguments").to_string()
}

#[test]
fn shorter_retention_holds_the_existing_backups_and_needs_no_consent() {
    let hourly = |settings: &str| file(settings).replace("0 3 * * *", "@hourly");
    for (before, after, hours) in [
        (file("keep = 28"), file("keep = 2"), Some(Some(28 * 24))),
        (hourly("keep = 28"), hourly("keep = 2"), Some(Some(28))),
        (file(""), file("keep = 2"), Some(None)),
        (hourly("keep = 1; keep_daily = 30"), hourly("keep = 9"), Some(Some(30 * 24))),
        (hourly("keep = 1; continuous = '72h'"), hourly("keep = 1"), Some(Some(73))),
        (file("continuous = '72h'"), file("continuous = '36h'"), Some(None)),
        (file("keep = 14"), hourly("keep = 14"), Some(Some(14 * 24))),
        (file("keep = 2"), file("keep = 2; endpoint = 'http://other.invalid'"), Some(Some(48))),
        (file("keep = 2"), file("keep = 3; keep_daily = 7; continuous = '1h'"), None),
        (file("keep = 2"), hourly(""), None),
    ] {
        let plan = plan_to(after_applying(&before), &after);
        assert_eq!(new_hold(&plan), hours, "{before} -> {after}");
        assert_eq!(store_arguments(&plan).contains("--holds"), hours.is_some(), "{before} -> {after}");
        assert!(!plan.safeguards_given_up().contains(&Safeguard::BackupHistory));
    }
    let plan = plan_to(after_applying(&file("keep = 28")), &file("keep = 2"));
    assert!(plan.grants().is_empty());
    warns_of(&plan, "any existing snapshots stay until they are 28 days old");
    assert_matches!(&plan.steps[0].actions[0], Action::Apply { placeholders, .. } if *placeholders == [Placeholder::Install]);
}

#[test]
fn first_retention_only_holds_backups_if_an_earlier_release_may_have_saved_some() {
    assert_eq!(new_hold(&plan_to(World::with_namespace(), &file("keep = 3"))), None);
    assert_eq!(new_hold(&plan_to(after_applying(""), &file("keep = 3"))), None);
    let mut from_earlier_release = after_applying("");
    from_earlier_release.journal().backups = None;
    assert_eq!(new_hold(&plan_to(from_earlier_release, &file("keep = 3"))), Some(None));
}

#[test]
fn retention_outlives_the_cron_job() {
    let destroy = ResolvedIntent { end: Some(Ending::Destroy), ..ResolvedIntent::default() };
    for (last_file, last_run) in [(String::new(), ResolvedIntent::default()), (file("keep = 2"), destroy)] {
        let with = |settings: &str| {
            let mut world = after_applying(&file("keep = 3"));
            begin_run(&mut world, &last_file, last_run.clone()).finished_at = Some(NOW);
            world.delete(&world.desired.names.backup());
            new_hold(&plan_to(world, &file(settings)))
        };
        assert_eq!([with("keep = 3"), with("keep = 2")], [None, Some(Some(72))], "{last_file}");
    }
}

#[test]
fn ending_scheduled_or_continuous_backups_needs_consent_but_hibernating_does_not() {
    let streaming = file("continuous = '1h'");
    for (after, is_needed) in [
        (String::new(), true),
        ("[backup]\nbucket = 's3://backups'\n".to_owned(), true),
        (file(""), true),
        (format!("[cluster]\nhibernate = true\n{streaming}"), false),
    ] {
        let plan = plan_to(after_applying(&streaming), &after);
        assert_eq!(plan.grants().safeguards() == [Safeguard::Backups], is_needed, "{after}");
    }
}

#[test]
fn allowance_ends_the_holds_and_every_format_says_that_backups_are_deleted() {
    let mut world = after_applying(&file("keep = 28"));
    world.intent.delete.insert(Safeguard::BackupHistory.allowance());
    world.desired =
        without_ended_holds(adjust_to_live(&stack(&file("keep = 2")), &world.live), &world.intent);
    let plan = world.applicable_plan();
    assert!(!store_arguments(&plan).contains("--holds") && new_hold(&plan).is_none());
    assert_eq!(plan.grants().flags(), ["--allow-delete Safeguard/backup-history"]);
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
        assert!(output.contains("permanently deletes those"), "{output}");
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
