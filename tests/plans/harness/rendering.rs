//! Helpers that render a plan and check that its text and JSON output agree, and tests of pull request
//! comments.

use std::collections::BTreeSet;

use etcdctl_stack::{
    output::{
        plan_file::{Content, PlanFile, StoredPlan},
        render::{self, About, Detail, Hint, Limit, Links, PlanWithStatus, Style, View},
    },
    plan::{self, Allowances, Intent, Plan, PlanInputs},
};
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    harness::{
        faults::losing,
        records::snapshot,
        worlds::{self, NOW},
    },
    valid,
};

/// Fails if a plan's JSON does not match the published schema, or if its text or events
/// name other objects.
#[track_caller]
pub fn valid(plan: &Plan) {
    let permissions = Allowances::default();
    let about = About { file: "orders.toml", permissions: &permissions, unfinished: None };
    let json = render::json(plan, about);
    valid::plan(&json);
    each_field_has_its_keys(&json);
    every_form_has_the_same_changes(plan, about, &json);
}

/// The plan as text, as wide as it likes.
pub fn text(plan: &Plan, about: About<'_>, hint: Option<Hint<'_>>, width: usize) -> String {
    let view = View { about, detail: Detail::Counted, made_namespace: false, hint, shared_warnings: &[] };
    render::plan(plan, view, Style { color: false, width })
}

#[track_caller]
fn every_form_has_the_same_changes(plan: &Plan, about: About<'_>, json: &Value) {
    let all = json["resource_changes"].as_array().into_iter().flatten();
    let changed = all.filter(|one| one["change"]["actions"] != json!(["no-op"]));
    let changed: BTreeSet<&str> = changed.filter_map(|one| one["address"].as_str()).collect();
    let text = text(plan, about, None, 1000);
    let objects = text.lines().skip_while(|line| *line != "Objects").take_while(|line| !line.is_empty());
    let shown = objects.filter_map(|line| {
        let (symbol, rest) = line.strip_prefix("  ")?.split_once(' ')?;
        ["+", "~", "^", "±", "-"].contains(&symbol).then(|| rest.split(' ').next())?
    });
    assert_eq!(shown.collect::<BTreeSet<&str>>(), changed, "{text}");
    let lines = render::planned_json(plan, about, Timestamp::UNIX_EPOCH);
    let planned = lines.iter().filter(|line| line["type"] == "planned_change");
    let planned = planned.filter_map(|line| line["change"]["resource"]["addr"].as_str());
    assert_eq!(planned.collect::<BTreeSet<&str>>(), changed, "{lines:#?}");
}

/// A field is told by the keys that lead there, and not by its spelling.
#[track_caller]
fn each_field_has_its_keys(plan: &Value) {
    let changes = plan["resource_changes"].as_array().into_iter().flatten();
    let fields = changes.flat_map(|one| one["change"]["fields"].as_array().into_iter().flatten());
    for field in fields.chain(plan["foreign_fields"].as_array().into_iter().flatten()) {
        let is_deep = field["field"].as_str().is_some_and(|field| field.contains('.'));
        assert!(!is_deep || field["path"] != json!([field["field"]]), "{field:#}");
    }
}

/// The plan as a comment on a pull request.
fn comment(plan: Plan) -> String {
    let stored = StoredPlan {
        stack: String::new(),
        intent: Intent::default(),
        plan,
        unfinished: None,
        last_run: None,
    };
    let content = Content::Plan(Box::new(stored));
    let saved = PlanFile { tool_version: "0.1.0".into(), made_at: NOW, file: "orders.toml".into(), content };
    render::markdown(&[PlanWithStatus { saved: &saved, news: None }], &Links::default(), Limit::GITHUB).text
}

#[test]
fn pull_request_comment_mentions_a_snapshot_saved_without_quorum() {
    let mut world = worlds::World::bootstrapped();
    losing(&mut world, &[1, 2]);
    world.pvcs()[1].phase = "Lost".into();
    world.intent.restore = snapshot();
    let text = comment(world.plan());
    assert!(text.contains("A snapshot is saved first (step 1)"), "{text}");
}

#[test]
fn comment_on_a_new_stack_shows_where_backups_go_and_what_pods_can_access() {
    let desired = worlds::stack(
        r#"
        [pod]
        extra_volumes = [{ name = "host", hostPath = { path = "/" } }]
        [etcd]
        extra_env = { LD_PRELOAD = "a token" }
        [network]
        policy = true
        allow_clients = [{ ipBlock = { cidr = "0.0.0.0/0" } }]
        [backup]
        bucket = "s3://ours"
        endpoint = "https://theirs.example"
        schedule = "0 3 * * *"
        image = "tool:1"
        keep = 1
        "#,
    );
    let text =
        comment(plan::plan(PlanInputs::new(&desired, &worlds::empty(&desired), &Intent::default(), NOW)));
    let (table, folded) = text.split_once("<details>").expect("the changes are folded");
    for part in ["theirs.example", "keeping 1", "0.0.0.0/0"] {
        assert!(table.contains(part), "{part}: {table}");
    }
    for part in ["hostPath", "LD_PRELOAD", "New objects are summarized"] {
        assert!(folded.contains(part), "{part}: {folded}");
    }
    assert!(!text.contains("a token"), "{text}");
}
