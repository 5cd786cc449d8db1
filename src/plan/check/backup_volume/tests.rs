//! Plans for a stack whose backup PVC is tied to some of the nodes.

use jiff::Timestamp;
use serde_json::json;

use super::*;
use crate::{
    plan::{Plan, PlanInputs, adjust_to_live, plan, predict, reads},
    quickstart,
    world::observed::{Fetched, Observed, Traits},
};

const HOST: &str = "kubernetes.io/hostname";
const ZONE: &str = "topology.kubernetes.io/zone";
const BACKUP: &str = "[backup]\nclaim = \"backups\"\nimage = \"etcdctl-stack:0.1.0\"\n";
const NEW_POOL: &str = "[placement]\nnode_selector = { pool = \"new\" }\n";

/// Returns the quickstart stack with `more` settings. Each of the pools `old` and `new` has one node and its own zone.
fn stack_with(more: &str) -> (Desired, Observed) {
    let mut observed = quickstart::observed();
    let node = |pool: &str| {
        let labels = ["pool", HOST, ZONE].map(|key| (key.to_owned(), pool.to_owned())).into();
        let traits = Some(Traits { labels, taints: Vec::new() });
        Node { name: pool.to_owned(), zone: None, ready: true, schedulable: true, traits }
    };
    observed.live.nodes = Fetched::Found(vec![node("old"), node("new")]);
    let desired = adjust_to_live(&quickstart::desired(more), &observed.live);
    observed.dry_runs = predict(&desired, &observed.live, &Intent::default());
    (desired, observed)
}

fn volume_on(key: &str, value: &str) -> Fetched<Volume> {
    let term = json!({ "matchExpressions": [{ "key": key, "operator": "In", "values": [value] }] });
    let body = json!({
        "name": "a", "free": false, "emptied": true, "access_modes": [], "mode": "",
        "nodes": { "nodeSelectorTerms": [term] },
    });
    Fetched::Found(serde_json::from_value(body).unwrap())
}

fn plan_for((desired, observed): &(Desired, Observed), backup_volume: Fetched<Volume>) -> Plan {
    let mut observed = observed.clone();
    observed.live.backup_volume = backup_volume;
    plan(PlanInputs::new(desired, &observed, &Intent::default(), Timestamp::UNIX_EPOCH))
}

fn result(plan: &Plan) -> Option<(CheckOutcome, String)> {
    let check = plan.checks.iter().find(|check| check.kind == CheckKind::BackupPvc)?;
    Some((check.outcome, check.detail.text()))
}

#[test]
fn plan_warns_if_no_allowed_node_can_mount_the_backup_pvc() {
    let stack = stack_with(&format!("{BACKUP}{NEW_POOL}"));
    for (volume, reason) in [
        (volume_on(HOST, "old"), "because its volume is on old, which is excluded by `placement`."),
        (volume_on(ZONE, "old"), "because its volume is on old, which is excluded by `placement`."),
        (volume_on(HOST, "deleted"), "because no existing node can reach its volume."),
    ] {
        let plan = plan_for(&stack, volume);
        assert_eq!(result(&plan), Some((CheckOutcome::Fail, "no node can mount PVC backups".to_owned())));
        let has_reason = plan.warnings.iter().any(|warning| warning.message.text().contains(reason));
        assert!(has_reason, "{:?}", plan.warnings);
    }
    assert_eq!(result(&plan_for(&stack, volume_on(HOST, "new"))), None);
    assert_eq!(result(&plan_for(&stack, Fetched::Absent)), None);
}

#[test]
fn autoscaler_can_add_a_node_for_a_zonal_backup_pvc_but_not_for_a_local_one() {
    let stack = stack_with(&format!("{BACKUP}{NEW_POOL}autoscaler = true\n"));
    let outcome = |key| result(&plan_for(&stack, volume_on(key, "old"))).map(|(outcome, _)| outcome);
    assert_eq!([outcome(ZONE), outcome(HOST)], [Some(CheckOutcome::Unchecked), Some(CheckOutcome::Fail)]);
}

#[test]
fn backup_pvc_is_not_checked_if_its_volume_or_the_nodes_are_unknown() {
    let mut stack = stack_with(&format!("{BACKUP}{NEW_POOL}"));
    assert_eq!(
        result(&plan_for(&stack, Fetched::NotRead)),
        Some((CheckOutcome::Unchecked, NOBODY_ASKED.to_owned()))
    );
    let forbidden = Fetched::Failed("no volumes".to_owned());
    assert_eq!(
        result(&plan_for(&stack, forbidden)),
        Some((CheckOutcome::Unchecked, "no volumes".to_owned()))
    );
    stack.1.live.nodes = Fetched::Failed("no nodes".to_owned());
    assert_eq!(
        result(&plan_for(&stack, volume_on(HOST, "old"))),
        Some((CheckOutcome::Unchecked, "no nodes".to_owned()))
    );
}

#[test]
fn backup_volume_is_only_read_for_a_plan_with_steps() {
    let stack = stack_with(BACKUP);
    let is_read = |plan: &Draft| {
        let done = reads::for_changes(&stack.1.live);
        reads::missing_reads(plan, &Intent::default(), &stack.0, &stack.1, &done)
            .contains(&reads::Read::BackupVolume)
    };
    let plan = plan_for(&stack, Fetched::NotRead);
    assert!(is_read(&plan));
    assert!(!is_read(&Draft { steps: Vec::new(), changes: Vec::new(), ..plan.into_draft() }));
}
