//! Output of plans and run reports for `destroy` and `release`.

use etcdctl_stack::{
    output::render,
    plan::{Cost, Draft, Verb},
    report::{Outcome, Report},
    value::{
        command::Target,
        object::{Kind, ObjectKey},
    },
    world::observed::journal::Ending,
};
use serde_json::{Value, json};

use crate::{
    WIDE, finished,
    plans::{NOTHING, usual_view},
    rendered, worlds,
};

fn ends(end: Ending, verb: Verb) -> Draft {
    let mut plan = worlds::unchanged();
    let key = ObjectKey::new(Kind::StatefulSet, "etcd-orders", "orders");
    let mut change = worlds::create().changes[0].clone();
    (change.key, change.verb, change.after) = (key, verb, Value::Null);
    let mut step = worlds::create().steps[0].clone();
    (step.title, step.actions, step.costs) = ("delete it".into(), Vec::new(), Vec::new());
    if end == Ending::Destroy {
        step.costs = vec![
            Cost::DataLoss { pvc: "data-orders-0".into() },
            Cost::Deletion { object: "Secret/orders-peer-ca".parse().expect("an object") },
        ];
        plan.voters.after = 0;
    }
    plan.resolved_intent.end = Some(end);
    plan.unchanged = Vec::new();
    Draft { changes: vec![change], steps: vec![step], ..plan }
}

fn shown(plan: &Draft) -> String {
    rendered(plan, usual_view(), WIDE)
}

#[test]
fn destroy_plan_shows_what_it_deletes_and_the_command_that_allows_it() {
    let text = shown(&ends(Ending::Destroy, Verb::Delete));
    for line in [
        "namespace etcd-orders  ·  destroy  ·  plan 7f3a-91c2",
        "  - StatefulSet/etcd-orders/orders                   deleted",
        "  - PersistentVolumeClaim/etcd-orders/data-orders-0  DELETES DATA",
        "Plan: 0 to create, 0 to change, 2 to delete, 1 step, voters 3 -> 0",
        "Shuts down the cluster. Deletes the data of 1 member.",
        "Needs: --allow-data-loss data-orders-0",
        "Needs: --allow-delete Secret/orders-peer-ca",
        "Destroy it:  etcdctl-stack destroy orders.toml --allow-data-loss data-orders-0 --allow-delete \
         Secret/orders-peer-ca --expect 7f3a-91c2",
    ] {
        assert!(text.contains(line), "`{line}` is not in:\n{text}");
    }
}

#[test]
fn release_plan_says_that_the_cluster_keeps_running() {
    let text = shown(&ends(Ending::Release, Verb::Release));
    for line in [
        "·  release  ·",
        "  ~ StatefulSet/etcd-orders/orders  released",
        "Plan: 0 to create, 0 to change, 0 to delete, 1 to release, 1 step, voters 3 -> 3",
        "The cluster keeps running. No data is deleted.",
        "Release it:  etcdctl-stack release orders.toml --expect 7f3a-91c2",
    ] {
        assert!(text.contains(line), "`{line}` is not in:\n{text}");
    }
}

#[test]
fn empty_destroy_or_release_plan_says_that_nothing_is_left() {
    for (end, words) in
        [(Ending::Destroy, "Nothing left to destroy."), (Ending::Release, "Nothing left to release.")]
    {
        let plan = Draft { changes: Vec::new(), steps: Vec::new(), ..ends(end, Verb::Delete) };
        assert!(shown(&plan).contains(words));
    }
}

#[test]
fn plan_json_distinguishes_destroy_and_release_from_apply() {
    let about = render::About { file: "orders.toml", permissions: &NOTHING, unfinished: None };
    let json = crate::json(&ends(Ending::Destroy, Verb::Delete), about);
    assert_eq!(
        (&json["end"], &json["summary"]["delete"], &json["applyable"]),
        (&json!("destroy"), &json!(2), &json!(false))
    );
    assert_eq!(json["resource_changes"][0]["change"]["actions"], json!(["delete"]));
    let codes: Vec<&Value> =
        json["diagnostics"].as_array().expect("a list").iter().map(|one| &one["code"]).collect();
    assert_eq!(codes, ["plan::needs_data_loss", "plan::needs_delete"]);
    let json = crate::json(&ends(Ending::Release, Verb::Release), about);
    assert_eq!((&json["end"], &json["summary"]["forget"]), (&json!("forget"), &json!(1)));
    assert_eq!(json["resource_changes"][0]["change"]["actions"], json!(["forget"]));
    assert_eq!(crate::json(&worlds::unchanged(), about)["end"], Value::Null);
}

#[test]
fn summary_counts_a_release_as_a_change_instead_of_a_deletion() {
    let released = ends(Ending::Release, Verb::Release);
    let text = render::summary(&[("a.toml", Ok(&finished(&released)))], &NOTHING, WIDE);
    assert!(text.ends_with("1 stack: 1 to change\n"), "{text}");
}

#[test]
fn a_run_that_stops_says_which_command_resumes_it() {
    let report = Report { outcome: Outcome::Interrupted, done: 1, left: vec!["delete it".into()] };
    let text = |end| render::report(&report, end, &Target::file("orders.toml"), &[], WIDE);
    let all = Report { outcome: Outcome::Completed, done: 2, left: Vec::new() };
    let lines = render::report_json(
        &all,
        &finished(&ends(Ending::Destroy, Verb::Delete)),
        jiff::Timestamp::UNIX_EPOCH,
    );
    assert_eq!(lines[0]["changes"]["operation"], "destroy");
    let released = render::report_json(
        &all,
        &finished(&ends(Ending::Release, Verb::Release)),
        jiff::Timestamp::UNIX_EPOCH,
    );
    assert_eq!(released[0]["changes"]["operation"], "forget");
    assert_eq!(lines[1]["@message"], "destroyed; 2 steps done, 0 left");
    assert!(text(Some(Ending::Destroy)).contains("Next: etcdctl-stack destroy orders.toml"));
    assert!(text(Some(Ending::Release)).contains("Next: etcdctl-stack release orders.toml"));
    assert!(text(None).contains("Next: etcdctl-stack apply orders.toml"));
}
