//! Output of plans that delete data, restart members or resume an earlier run.

use std::collections::BTreeMap;

use etcdctl_stack::{
    output::render::{self, About, Style, View},
    plan::{Allowances, Cost, Draft, Flag, action_hashes},
    report::{Unfinished, unfinished},
    world::observed::{
        Journal, LeaseHolder, Live, Lookup, ResolvedIntent,
        journal::{Replaced, RestoreSource, Restored, RunRecord, StepCount},
    },
};
use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use crate::{
    NARROW, WIDE, finished, fits,
    plans::{ABOUT, NOTHING, plan, usual_view},
    rendered, shows, worlds,
};

const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

fn allowed(pvcs: &[&str], downtime: bool) -> Allowances {
    pvcs.iter()
        .map(|pvc| Flag::DataLoss((*pvc).to_owned()))
        .chain(downtime.then_some(Flag::Downtime))
        .collect()
}

#[test]
fn scale_down_plan_lists_the_pvcs_it_deletes_and_the_allowance_it_needs() {
    shows(
        &plan(&worlds::shrink(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  5 of 5 voters healthy  ·  leader orders-4  ·  database 1.2 GiB of 6 GiB

Objects
  ~ StatefulSet/etcd-orders/orders                   verified
      ~ spec.replicas: 5 -> 3
  - PersistentVolumeClaim/etcd-orders/data-orders-4  DELETES DATA
  - PersistentVolumeClaim/etcd-orders/data-orders-3  DELETES DATA
    2 objects unchanged: -v lists them

Steps                                                            voters  quorum  can lose
  1 > save a snapshot and verify it                                   5       3         2
  2 > remove orders-4, replicas 5 -> 4, then wait until its
      pod is gone                                                     4       3         1 ← lowest
  3 > delete PersistentVolumeClaim/etcd-orders/data-orders-4:
      `storage.on_scale_down` is `delete`                             4       3         1
  4 > remove orders-3, replicas 4 -> 3, then wait until its
      pod is gone                                                     3       2         1
  5 > delete PersistentVolumeClaim/etcd-orders/data-orders-3:
      `storage.on_scale_down` is `delete`                             3       2         1

Plan: 0 to create, 1 to change, 2 to delete, 5 steps, voters 5 -> 3
No restart. Deletes the data of 2 members.
Needs: --allow-data-loss data-orders-4,data-orders-3

Apply it:  etcdctl-stack apply orders.toml --allow-data-loss data-orders-4,data-orders-3 --expect 7f3a-91c2
"#,
    );
}

#[test]
fn plan_for_a_rolling_restart_shows_the_member_count_and_fault_tolerance() {
    shows(
        &plan(&worlds::restart(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  3 of 3 voters healthy  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB

Objects
  ~ StatefulSet/etcd-orders/orders  verified  ROLLING RESTART of 3 members
      ~ spec.template.spec.containers[etcd].image:
        - "registry.k8s.io/etcd:v3.6.15"
        + "registry.k8s.io/etcd:v3.6.18"
    2 objects unchanged: -v lists them

Steps                                         voters  quorum  can lose
  1 > apply StatefulSet/etcd-orders/orders
  2 > restart orders-0                             3       2         0 while one restarts ← lowest
  3 > restart orders-1                             3       2         0 while one restarts
  4 > restart orders-2, which transfers
      leadership first                             3       2         0 while one restarts

Plan: 0 to create, 1 to change, 0 to delete, 4 steps, voters 3 -> 3
Restarts 3 members, one by one. No data is deleted.

Apply it:  etcdctl-stack apply orders.toml --expect 7f3a-91c2
"#,
    );
}

#[test]
fn plan_that_restarts_a_single_member_asks_for_the_downtime_allowance() {
    shows(
        &plan(&worlds::restart_alone(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  1 of 1 voter healthy  ·  leader orders-0  ·  database 1.2 GiB of 6 GiB

Objects
  ~ StatefulSet/etcd-orders/orders  verified  RESTART of 1 member with DOWNTIME
      ~ spec.template.spec.containers[etcd].image:
        - "registry.k8s.io/etcd:v3.6.15"
        + "registry.k8s.io/etcd:v3.6.18"
    2 objects unchanged: -v lists them

Steps                                                            voters  quorum  can lose
  1 > apply StatefulSet/etcd-orders/orders
  2 > restart orders-0                                                1       1         0 DOWNTIME

Plan: 0 to create, 1 to change, 0 to delete, 2 steps, voters 1 -> 1
Restarts 1 member; the cluster is unavailable while it restarts. No data is deleted.
Needs: --allow-downtime

Apply it:  etcdctl-stack apply orders.toml --allow-downtime --expect 7f3a-91c2
"#,
    );
}

#[test]
fn plan_that_replaces_a_member_asks_for_the_data_loss_allowance() {
    shows(
        &plan(&worlds::replace(), WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  3 of 3 voters healthy  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB

Objects
  ± PersistentVolumeClaim/etcd-orders/data-orders-1  DELETES DATA, recreated empty
    3 objects unchanged: -v lists them

Steps                                                            voters  quorum  can lose
  1 > save a snapshot and verify it                                   3       2         1
  2 > remove orders-1, so that a new member can take its place        2       2         0 ← lowest
  3 > delete PersistentVolumeClaim/etcd-orders/data-orders-1
      and the pod of orders-1, then wait until both are
      recreated                                                       2       2         0
  4 > add orders-1 as a learner (only orders-1 may join)              2       2         0
  5 > seal the cluster: members without data can no longer
      start                                                           2       2         0
  6 > promote orders-1 once it is connected and has caught up         3       2         1

Plan: 0 to create, 0 to change, 1 to delete, 6 steps, voters 3 -> 3
No restart. Deletes the data of 1 member.
Needs: --allow-data-loss data-orders-1

Apply it:  etcdctl-stack apply orders.toml --allow-data-loss data-orders-1 --expect 7f3a-91c2
"#,
    );
}

fn worlds() -> [Draft; 4] {
    [worlds::shrink(), worlds::restart(), worlds::restart_alone(), worlds::replace()]
}

#[test]
fn disruptive_plans_fit_each_width_and_read_the_same_without_colour() {
    for world in worlds() {
        for width in [40, 80, 100, 120] {
            let text = plan(&world, Style { color: false, width });
            fits(&text, width);
            let colored = plan(&world, Style { color: true, width });
            shows(&anstream::adapter::strip_str(&colored).to_string(), &text);
            assert_eq!(text.matches("lowest").count(), usize::from(world.voters.before > 1), "{text}");
        }
    }
}

#[test]
fn step_remarks_move_below_the_step_on_narrow_terminals() {
    let text = plan(&worlds::restart(), Style { color: false, width: 80 });
    shows(
        &text[text.find("Steps").expect("steps")..text.find("Plan:").expect("a plan")],
        r#"Steps                                                 voters  quorum  can lose
  1 > apply StatefulSet/etcd-orders/orders
  2 > restart orders-0                                     3       2         0
                                                   while one restarts ← lowest
  3 > restart orders-1                                     3       2         0
                                                            while one restarts
  4 > restart orders-2, which transfers leadership
      first                                                3       2         0
                                                            while one restarts

"#,
    );
    let text = plan(&worlds::restart(), NARROW);
    shows(
        &text[text.find("Objects").expect("objects")..text.find("Plan:").expect("a plan")],
        r#"Objects
  ~ StatefulSet/etcd-orders/orders
      verified
      ROLLING RESTART of 3 members
      ~ spec.template.spec.containers[etcd].image:
        - "registry.k8s.io/etcd:v3.6.15"
        + "registry.k8s.io/etcd:v3.6.18"
    2 objects unchanged: -v lists them

Steps
  1 > apply
      StatefulSet/etcd-orders/orders
  2 > restart orders-0
      (3 members voting, quorum 2, can
       lose 0, while one restarts, the
       lowest)
  3 > restart orders-1
      (3 members voting, quorum 2, can
       lose 0, while one restarts)
  4 > restart orders-2, which transfers
      leadership first
      (3 members voting, quorum 2, can
       lose 0, while one restarts)

"#,
    );
}

#[test]
fn granted_allowances_are_not_listed_as_needed() {
    let needs = |world: &Draft, permissions: &Allowances| {
        let view = View { about: About { permissions, ..ABOUT }, ..usual_view() };
        let text = rendered(world, view, WIDE);
        text.lines().filter(|line| line.starts_with("Needs")).map(str::to_owned).collect::<Vec<_>>()
    };
    let shrink = worlds::shrink();
    assert_eq!(
        needs(&shrink, &allowed(&["data-orders-4"], true)),
        ["Needs: --allow-data-loss data-orders-3"]
    );
    let all = allowed(&["all"], false);
    assert_eq!(needs(&shrink, &all), [""; 0]);
    assert_eq!(needs(&worlds::restart_alone(), &all), ["Needs: --allow-downtime"]);
    let other = allowed(&["data-orders-4", "data-orders-7"], false);
    assert_eq!(other.named_but_not_deleted(&shrink), (vec!["data-orders-7".to_owned()], vec![]));
}

#[test]
fn plan_that_restarts_a_two_member_cluster_reports_downtime_for_each_member() {
    let mut world = worlds::restart();
    world.steps.remove(1);
    for step in &mut world.steps[1..] {
        let member = match &step.costs[0] {
            Cost::Restart { member } => member.clone(),
            _ => unreachable!("they restart"),
        };
        step.costs = vec![Cost::Downtime { member }];
    }
    let text = plan(&world, WIDE);
    for line in [
        "ROLLING RESTART of 2 members with DOWNTIME",
        "Restarts 2 members, one by one; the cluster is unavailable while each restarts. No data is deleted.",
    ] {
        assert!(text.contains(line), "{text}");
    }
}

#[test]
fn plan_summary_mentions_restarts_even_if_no_object_changes() {
    let mut world = Draft { changes: Vec::new(), ..worlds::restart() };
    world.steps.remove(0);
    let text = plan(&world, WIDE);
    assert!(!text.contains("ROLLING") && text.contains("Restarts 3 members, one by one."), "{text}");
}

#[test]
fn incomplete_plan_tells_the_user_to_plan_again() {
    let world = Draft { complete: false, ..worlds::grow() };
    let text = plan(&world, WIDE);
    shows(
        &text[text.find("Plan:").expect("a plan")..],
        r#"Plan: 0 to create, 1 to change, 0 to delete, 3 steps, voters 3 -> 5
No restart. No data is deleted.
Plan again afterwards: any remaining changes cannot be planned until these steps are done.

Apply it:  etcdctl-stack apply orders.toml --expect 7f3a-91c2
"#,
    );
    let json = crate::json(&world, ABOUT);
    assert_eq!(
        (&json["complete"], &json["applyable"], &json["errored"]),
        (&false.into(), &true.into(), &false.into())
    );
}

/// What is live after a run for this plan was killed.
fn killed(plan: &Draft, who: &str) -> Live {
    let replaced = Replaced { id: None, started: true, pvc_uid: None };
    let run = RunRecord {
        digest: "c04d5e77".repeat(8),
        actions: action_hashes(&plan.steps),
        who: who.to_owned(),
        tool_version: "0.1.0".into(),
        resolved_intent: ResolvedIntent {
            replace: BTreeMap::from([("orders-1".into(), replaced)]),
            ..ResolvedIntent::default()
        },
        steps: StepCount { all: 8, done: 2 },
        ..RunRecord::started(NOW)
    };
    let journal = Journal { run: Some(run), ..Journal::default() };
    Live {
        target: plan.target.clone(),
        journal: Lookup::Found(journal),
        lease: Lookup::Absent,
        previous_owner: Lookup::Absent,
        ..Live::default()
    }
}

fn header(world: &Draft, unfinished: &Unfinished, style: Style) -> String {
    let about = About { unfinished: Some(unfinished), ..ABOUT };
    let text = rendered(world, View { about, ..usual_view() }, style);
    text.split("\n\n").next().unwrap_or_default().to_owned()
}

#[test]
fn plan_header_identifies_the_run_being_resumed() {
    let world = worlds::replace();
    let mut live = killed(&world, "ann@laptop/4711.81523.3f2a-pid40265");
    let left = Draft { steps: world.steps[2..].to_vec(), ..world.clone() };
    let unfinished_run = unfinished(&finished(&left), &live, NOW).expect("it resumes the run");
    shows(
        &header(&left, &unfinished_run, WIDE),
        r#"orders  ·  context prod-eu  ·  namespace etcd-orders  ·  plan 7f3a-91c2
cluster 9f1e  ·  3 of 3 voters healthy  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB
resumes the apply by ann@laptop/4711, started 2027-01-15 08:00 UTC, with 2 of 8 steps done;
  requested: replace orders-1"#,
    );
    fits(&header(&left, &unfinished_run, NARROW), 40);
    let json = crate::json(&left, About { unfinished: Some(&unfinished_run), ..ABOUT });
    assert_eq!(json["goes_on_with"]["asked_for"], json!(["replace orders-1"]));
    assert_eq!(crate::json(&left, ABOUT)["goes_on_with"], json!(null));

    let until = NOW + SignedDuration::from_secs(9);
    live.lease = Lookup::Found(LeaseHolder { identity: unfinished_run.who.clone(), until });
    let unfinished_run = unfinished(&finished(&left), &live, NOW).expect("it is in progress");
    assert!(header(&left, &unfinished_run, WIDE).contains("\nin progress: the apply by ann@laptop/4711"));
}

#[test]
fn plan_does_not_resume_an_unrelated_or_finished_run() {
    let world = worlds::replace();
    let live = killed(&world, "ann@laptop/4711");
    assert_eq!(unfinished(&finished(&worlds::replace_another()), &live, NOW), None);
    // The steps that abandon a restore may also be among its own.
    let mut restoring = live.clone();
    let Lookup::Found(Journal { run: Some(run), .. }) = &mut restoring.journal else { panic!("no run") };
    run.resolved_intent.restore =
        Some(Restored { source: RestoreSource::Survivors, instead_of: None, old_version: None });
    assert_eq!(unfinished(&finished(&world), &restoring, NOW), None);
    let mut over = live;
    if let Lookup::Found(Journal { run: Some(run), .. }) = &mut over.journal {
        run.finished_at = Some(NOW);
    }
    assert_eq!(unfinished(&finished(&world), &over, NOW), None);
}

#[test]
fn plan_json_reports_data_loss_and_restarts_and_the_allowances_they_need() {
    let json = crate::json(&worlds::shrink(), ABOUT);
    assert_eq!(json["applyable"], false);
    let codes: Vec<_> =
        json["diagnostics"].as_array().into_iter().flatten().map(|one| &one["code"]).collect();
    assert_eq!(codes, ["plan::needs_data_loss"; 2]);
    let summary = &json["summary"];
    assert_eq!(
        summary["needs"],
        json!({ "data_loss": ["data-orders-3", "data-orders-4"], "delete": [], "downtime": [], "rollback": false })
    );
    assert_eq!(
        (&summary["delete"], &summary["data_loss"], &summary["restarts"]),
        (&json!(2), &json!(2), &json!(0))
    );
    let lowest = json!({ "step": 2, "members": 4, "quorum": 3, "can_lose": 1 });
    assert_eq!(summary["members"], json!({ "before": 5, "after": 3, "lowest": lowest }));
    let pvc = &json["resource_changes"][1];
    assert_eq!(pvc["address"], "PersistentVolumeClaim/etcd-orders/data-orders-4");
    assert_eq!(
        (&pvc["change"]["actions"], &pvc["kind"]),
        (&json!(["delete"]), &json!("PersistentVolumeClaim"))
    );
    assert_eq!(json["steps"][2]["costs"], json!([{ "cost": "data_loss", "claim": "data-orders-4" }]));

    let permissions = allowed(&["data-orders-4", "data-orders-3"], false);
    let json = crate::json(&worlds::shrink(), About { permissions: &permissions, ..ABOUT });
    assert_eq!((&json["applyable"], &json["diagnostics"]), (&json!(true), &json!([])));
    let json = crate::json(&worlds::restart(), ABOUT);
    assert_eq!(
        (&json["resource_changes"][0]["restart"], &json["summary"]["restarts"]),
        (&json!("rolling"), &json!(3))
    );
    let json = crate::json(&worlds::replace(), ABOUT);
    assert_eq!(json["resource_changes"][0]["change"]["actions"], json!(["delete", "create"]));
}

#[test]
fn summary_counts_a_plan_with_a_missing_allowance_as_blocked() {
    let shrink = finished(&worlds::shrink());
    let plans = [("a.toml", Ok(&shrink))];
    shows(
        &render::summary(&plans, &NOTHING, WIDE),
        r#"Summary
  ✗ a.toml  needs --allow-data-loss data-orders-4,data-orders-3: 0 to create, 1 to change, 2 to
      delete, 5 steps, voters 5 -> 3
1 stack: 1 blocked
"#,
    );
    let all = allowed(&["all"], false);
    assert!(render::summary(&plans, &all, WIDE).ends_with("1 stack: 1 with deletions\n"));
}
