//! Plans that change how long backups are kept, and the install's ID in the pods that store backups.

use etcdctl_stack::{
    output::{
        plan_file::{Content, Made, Saved},
        render::{self, About, Limit, Links, Style, Told},
    },
    plan::{Action, Allowances, Confidence, Fill, Intent, Plan, action_hashes, settle, unknown},
    world::observed::{Intended, journal::Run},
};
use serde_json::json;

use crate::harness::{
    records::run,
    told::text,
    worlds::{NOW, World, codes, stack},
};

const STORE: &str = "/spec/jobTemplate/spec/template/spec/containers/0";

fn file(settings: &str) -> String {
    let bucket = if settings.contains("bucket") { "" } else { "bucket = 's3://backups'" };
    format!(
        "[backup]\n{bucket}\nimage = 'tool:1'\nschedule = '0 3 * * *'\n{}\n",
        settings.replace("; ", "\n")
    )
}

fn plan_to(mut world: World, file: &str) -> Plan {
    world.desired = settle(&stack(file), &world.live);
    let plan = world.plan();
    assert_eq!(codes(&plan), [""; 0]);
    plan
}

fn deletion_warning(plan: &Plan) -> Option<&str> {
    plan.warnings.iter().find_map(|warning| {
        Some(warning.message.strip_prefix("backups ")?.split_once(" be deleted, because ")?.1)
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
    assert!(deletion_warning(&plan_to(World::founded(), &file("keep = 3"))).is_some());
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
    let made = Made {
        stack: String::new(),
        intent: Intent::default(),
        plan: plan.clone(),
        unfinished: None,
        last_run: None,
    };
    let content = Content::Plan(Box::new(made));
    let saved = Saved { tool_version: "0.1.0".into(), made_at: NOW, file: "orders.toml".into(), content };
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
        render::markdown(&[Told { saved: &saved, news: None }], &Links::default(), Limit::GITHUB).text,
        render::plans_html(&[saved], NOW),
    ];
    for output in outputs {
        assert!(output.contains("permanently deletes this"), "{output}");
        assert!(!output.to_lowercase().contains("no data is deleted"), "{output}");
    }
}

#[test]
fn backup_pods_get_the_install_id_and_a_resumed_run_applies_the_same_action() {
    let mut world = World::founded();
    let before_journal = plan_to(World::founded(), &file(""));
    world.live.install_id = Some("a-1".into());
    world.journal().run = Some(Run { finished_at: Some(NOW), ..run(Intended::default(), None) });
    let with_journal = plan_to(world, &file(""));

    let variable = |plan: &Plan| plan.changes[0].wanted.pointer(&format!("{STORE}/env/0")).cloned();
    assert_eq!(variable(&with_journal), Some(json!({ "name": "ESTACK_INSTALL", "value": "a-1" })));
    assert_eq!(variable(&before_journal), Some(json!({ "name": "ESTACK_INSTALL" })));
    let is_unknown =
        |plan: &Plan| unknown(plan, &plan.changes[0].key).pointer(&format!("{STORE}/env/0/value")).is_some();
    assert_eq!([is_unknown(&before_journal), is_unknown(&with_journal)], [true, false]);
    assert_eq!(action_hashes(&before_journal.steps), action_hashes(&with_journal.steps));
    assert!(
        matches!(&before_journal.steps[0].actions[0], Action::Apply { fill, .. } if *fill == [Fill::Install])
    );
    assert_eq!(with_journal.changes[0].confidence, Confidence::Verified);
}
