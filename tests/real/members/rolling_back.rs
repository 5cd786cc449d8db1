//! Tests edits with which a member cannot start, while a client writes.

use crate::harness::{
    changing::{founded, members},
    kubernetes::{Ended, Place, says, wait_until},
    load::Load,
};

const ANNOUNCEMENT: &str = "If a member cannot start, the pod template is rolled back.";

fn with_too_much_cpu(count: usize) -> String {
    members(count).replace("\"50m\"", "\"640\"")
}

fn apply_failing(place: &Place, flags: &[&str]) -> Ended {
    let flags = [&["--auto-approve", "--step-timeout", "45s"], flags].concat();
    let stopped = place.tool("apply", &flags).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    stopped
}

/// Applies `edited`, and checks that the run rolls back and that a deleted pod comes back afterwards.
fn is_rolled_back(place: &Place, count: usize, edited: &str, cause: &str) {
    let template = || place.get("statefulset", &place.name)["spec"]["template"].take();
    let before = template();
    let mut load = Load::start(place);
    place.write(edited);
    let flags: &[&str] = if count == 1 { &["--allow-downtime"] } else { &[] };
    let stopped = apply_failing(place, flags);
    says(&stopped, &[ANNOUNCEMENT, cause, "the change was rolled back. The stack file still has the edit"]);
    assert_eq!(template(), before);
    place.sees(&["· healthy", "Next: correct or revert the edit"]);
    says(&place.tool("plan", flags), &["could not start with this pod template"]);

    let first = place.member(0);
    place.delete_pods(&[&first]);
    wait_until("the deleted pod is back", 120, || place.is_ready(&first));
    place.write(&members(count));
    wait_until("the reverted file can be applied", 60, || place.tool("plan", &[]).code == 0);
    says(&place.apply(&[]), &["No changes"]);
    place.is_settled(count);
    load.stop();
    assert_eq!(load.verify().len(), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn edit_with_which_a_member_cannot_be_scheduled_is_rolled_back() {
    is_rolled_back(&founded("greedy", 3), 3, &with_too_much_cpu(3), "Insufficient cpu");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_missing_image_and_rejected_flag_are_rolled_back() {
    let place = founded("mistyped", 3);
    let missing_image = format!("{}[image]\nrepository = \"missing.invalid/etcd\"\n", members(3));
    is_rolled_back(&place, 3, &missing_image, "cannot be pulled");
    let rejected_flag =
        format!("{}[etcd.extra_args]\ncipher-suites = \"ECDHE-RSA-AES128-GCM-SHA256\"\n", members(3));
    is_rolled_back(&place, 3, &rejected_flag, "unexpected TLS cipher suite");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_single_member_is_brought_back_by_a_rollback() {
    is_rolled_back(&founded("only", 1), 1, &with_too_much_cpu(1), "Insufficient cpu");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_anti_affinity_for_members_that_share_a_node_is_blocked() {
    let on_one_node =
        format!("{}node_selector = {{ \"kubernetes.io/hostname\" = \"node-1\" }}\n", members(3));
    let place = Place::applied("crowded", &on_one_node);
    place.write(&members(3).replace("nodes = \"preferred\"\n", ""));
    let blocked = place.tool("apply", &["--auto-approve"]).expect(3);
    println!("{}", blocked.stdout);
    says(&blocked, &["1 ruled out by pod anti-affinity; 2 without access to its volume"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_advises_reverting_after_a_run_was_killed() {
    let place = founded("killed", 3);
    place.write(&with_too_much_cpu(3));
    let mut run = place.spawn_apply();
    let is_pending = || place.kubectl(&["get", "pods"]).stdout.contains("Pending");
    wait_until("the new pod is Pending", 120, is_pending);
    run.kill().and_then(|()| run.wait()).expect("it was running");
    let status = place.sees(&["Next: revert or correct the edit", "may fail in the same way"]);
    let plan = place.tool("plan", &[]).expect(3);
    println!("{}", plan.stdout);
    says(&plan, &["revert or correct the edit"]);
    assert!(!format!("{}{}", status.stdout, plan.stdout).contains("--replace"));
    place.write(&members(3));
    place.sees(&["Next: etcdctl-stack apply"]);
    place.apply(&[]);
    place.is_settled(3);
}
