//! Tests `tool.require_expect`, with which no Helm upgrade or rollback changes etcd without a reviewed plan.

use std::process::Command;

use serde_json::{Value, json};

use super::{CHART, IMAGE, place, safety::under};
use crate::{
    harness::{
        kubernetes::{Ended, Place, run, says, skip_unless_may_break, wait_until},
        typing::after,
    },
    members::earlier::load_image,
};

const REQUIRED: &str = "tool.require_expect=true";
const NO_DIGEST: &str = "this stack requires a reviewed plan";

/// Returns Helm's arguments for a release with one member and these further values.
fn release(values: &str) -> String {
    format!("shop {CHART} --set tool.image={IMAGE},cluster.members=1,storage.size=1Gi,{values}")
}

/// Runs `plan -`, and then Helm with the flag that it prints. Returns the output of `plan -`.
#[track_caller]
pub fn review_and_upgrade(place: &Place, release: &str) -> Ended {
    let plan = place.helm(&format!("template {release} | etcdctl-stack plan -")).expect(0);
    place.helm(&format!("upgrade --install {release} {}", approval_flag(&plan))).expect(0);
    wait_for_jobs(place);
    plan
}

pub fn approval_flag(plan: &Ended) -> String {
    format!("--set {}", after(&plan.stdout, "  --set ")[0])
}

/// Waits for both apply Jobs. Helm only waits for the hook.
pub fn wait_for_jobs(place: &Place) {
    wait_until("the Jobs have finished", 180, || {
        place
            .kubectl(&["get", "jobs", "-o", "jsonpath={.items[*].status.active}"])
            .expect(0)
            .stdout
            .trim()
            .is_empty()
    });
}

fn hook_log(place: &Place) -> Ended {
    place.kubectl(&["logs", "job/shop-etcd-applied"]).expect(0)
}

fn journal(place: &Place) -> Value {
    place.get("configmap", "shop-etcd-journal")["data"].take()
}

fn is_required(place: &Place) -> bool {
    journal(place)["journal"].as_str().expect("text").contains("\"expect_required_since\"")
}

fn etcd_state(place: &Place) -> Value {
    let set = place.get("statefulset", &place.name);
    json!([set["metadata"]["labels"], set["spec"], place.uid("pod", "shop-etcd-0")])
}

/// Asserts that a Helm command fails, and changes neither etcd nor the journal.
#[track_caller]
fn assert_refused(place: &Place, command: &str) -> Ended {
    let before = (etcd_state(place), journal(place));
    let refused = place.helm(command).expect(1);
    wait_for_jobs(place);
    assert_eq!((etcd_state(place), journal(place)), before, "{command}");
    refused
}

fn only_reviewed_plans_are_applied(helm_major: u8) {
    let (place, atomic) = under(helm_major);
    place.helm(&format!("install {}", release("stack.labels.mark=first"))).expect(0);
    wait_for_jobs(&place);
    let reviewed = release(&format!("{REQUIRED},stack.labels.mark=reviewed"));
    let stale_flag = approval_flag(&review_and_upgrade(&place, &reviewed));

    assert_refused(&place, "rollback shop 1");
    says(&place.by_name("status", ""), &[NO_DIGEST]);
    place.helm("rollback shop").expect(0);

    let before = etcd_state(&place);
    let unreviewed = release(&format!("{REQUIRED},stack.labels.mark=unreviewed"));
    says(
        &place.helm(&format!("upgrade {unreviewed} {stale_flag} {atomic}")).expect(1),
        &["has been rolled back"],
    );
    wait_for_jobs(&place);
    assert_eq!(etcd_state(&place), before);

    let without_requirement = release("stack.labels.mark=unreviewed");
    for upgrade in [&format!("{unreviewed},tool.expect="), &unreviewed, &without_requirement] {
        assert_refused(&place, &format!("upgrade {upgrade}"));
        says(&hook_log(&place), &[NO_DIGEST]);
    }
    review_and_upgrade(&place, &reviewed);
    assert_eq!(etcd_state(&place), before);

    // Turning the requirement off needs its own digest, although nothing else changes.
    let turned_off = release("stack.labels.mark=reviewed");
    assert_refused(&place, &format!("upgrade {turned_off} {stale_flag}"));
    review_and_upgrade(&place, &turned_off);
    assert!(!is_required(&place));
    place.helm(&format!("upgrade {without_requirement}")).expect(0);
    assert_ne!(etcd_state(&place), before);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_3_applies_only_reviewed_plans_while_they_are_required() {
    only_reviewed_plans_are_applied(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_4_applies_only_reviewed_plans_while_they_are_required() {
    only_reviewed_plans_are_applied(4);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_and_command_line_and_uninstall_need_no_digest_and_keep_the_requirement() {
    let place = place("shop");
    let guarded = release(&format!("{REQUIRED},'guard.repairs={{replicas}}',guard.wait=3s"));
    place.helm(&format!("install {guarded}")).expect(1);
    wait_for_jobs(&place);
    assert!(place.is_stopped());
    review_and_upgrade(&place, &guarded);

    place.kubectl(&["scale", "statefulset", &place.name, "--replicas=2"]).expect(0);
    wait_until("the guard has reset the replicas", 240, || {
        place.get("statefulset", &place.name)["spec"]["replicas"] == 1
            && place.uid("pod", "shop-etcd-1").is_empty()
    });
    says(&place.by_name("history", "").expect(0), &["by the guard"]);
    assert!(is_required(&place));

    // The printed file lacks the chart's header, and so says nothing about the requirement.
    place.gets_the_applied_file();
    place.apply(&[]);
    assert!(is_required(&place));
    place.tool("destroy", &["--auto-approve", "--skip-snapshot"]).expect(0);
    review_and_upgrade(&place, &guarded);
    place.by_name("apply", "--restart --allow-downtime").expect(0);

    place.helm("uninstall shop").expect(0);
    assert!(place.is_stopped());
    place.helm(&format!("install {}", release("stack.labels.mark=again"))).expect(1);
    wait_for_jobs(&place);
    assert!(place.is_stopped() && is_required(&place));
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_rollback_to_an_earlier_chart_and_image_changes_nothing() {
    skip_unless_may_break!("an earlier image");
    let image = load_image("530aeec");
    let place = place("shop");
    let dir = place.file.with_file_name("");
    let unpack = format!("git archive 530aeec deploy/chart | tar -xC {}", dir.display());
    run(Command::new("sh").args(["-c", &unpack]).current_dir(env!("CARGO_MANIFEST_DIR"))).expect(0);
    let earlier = release("stack.labels.mark=first")
        .replace(CHART, &format!("{}deploy/chart", dir.display()))
        .replace(IMAGE, &image);
    place.helm(&format!("install {earlier}")).expect(0);
    place.helm(&format!("upgrade {}", release("stack.labels.mark=second"))).expect(0);
    wait_for_jobs(&place);

    // An image that cannot record the requirement must not appear to accept it.
    let required = release(&format!("{REQUIRED},stack.labels.mark=second"));
    let outdated = format!("upgrade {},tool.expect={}", required.replace(IMAGE, &image), "0".repeat(64));
    says(&assert_refused(&place, &outdated), &["--require-expect"]);

    review_and_upgrade(&place, &required);
    assert!(is_required(&place));
    assert_refused(&place, "rollback shop 1");
    says(&hook_log(&place), &["has format 2.0"]);

    // The manual gives this fix for a pending rollback.
    place.kubectl(&["delete", "secret", "-l", "owner=helm,name=shop,status=pending-rollback"]).expect(0);
    review_and_upgrade(&place, &required);
    place.helm("uninstall shop").expect(0);
    assert!(place.is_stopped());
}
