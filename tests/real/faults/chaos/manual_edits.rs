//! Tests manual changes to a stack: editing the bootstrap ConfigMap, scaling the StatefulSet and adding a
//! member. The plan must report each change, and any fix that it suggests must work.

use crate::harness::{
    amid::{advised, names_one_of},
    changing::{bootstrapped, only_these_changed},
    kubernetes::{Ended, Place, says, wait_until},
    load::Load,
};

/// Plans, and applies with the flag that the plan advises, if it does.
#[track_caller]
fn follows_the_advice(place: &Place, flag: &str, causes: &[&str]) -> Ended {
    let plan = place.tool("plan", &[]);
    assert!([0, 3].contains(&plan.code), "{plan:?}");
    names_one_of(&plan, causes);
    match advised(&plan, flag) {
        Some(value) => place.apply(&[flag, &value]),
        None => place.apply(&[]),
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_manual_edits_of_three_members_are_repaired_by_following_the_plan() {
    let place = bootstrapped("edited", 3);
    let (load, before) = (Load::start(&place), place.pods());
    an_opened_bootstrap_list_is_sealed(&place);
    a_stranger_is_removed(&place, &load, 3, &["--learner"]);
    a_stranger_is_removed(&place, &load, 3, &[]);
    only_these_changed(&before, &place.pods(), &[]);
    manual_scaling_is_reverted(&place, &load);
    load.finish("manual edits");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_added_to_a_single_member_are_removed_or_block_apply() {
    let place = bootstrapped("single", 1);
    let load = Load::start(&place);
    a_stranger_is_removed(&place, &load, 1, &["--learner"]);
    quorum_returns_if_the_added_voter_is_the_next_pod(&place, &load);
    load.finish("members that were added by hand");
    an_unreachable_voter_blocks_apply(&place);
}

fn an_opened_bootstrap_list_is_sealed(place: &Place) {
    let sealed = place.bootstrap();
    let edit = |text: &str| {
        let patch = serde_json::json!({ "data": { "initial-cluster": text } }).to_string();
        place.kubectl(&["patch", "configmap", "edited-bootstrap", "-p", &patch]).expect(0);
    };
    let all =
        [0, 1, 2].map(|i| format!("edited-{i}=https://edited-{i}.edited-peer.{}.svc:2380", place.namespace));
    edit(&all.join(","));
    let plan = place.tool("plan", &[]);
    says(&plan, &["edited-bootstrap"]);
    if plan.code == 3 && advised(&plan, "--take").is_none() {
        edit(&sealed);
    }
    follows_the_advice(place, "--take", &["edited-bootstrap", "No changes"]);
    assert_eq!(place.bootstrap(), sealed);
    place.is_settled(3);
}

fn manual_scaling_is_reverted(place: &Place, load: &Load) {
    for replicas in [1, 5] {
        let to = format!("--replicas={replicas}");
        place.kubectl(&["scale", "statefulset", &place.name, &to]).expect(0);
        wait_until("the pods follow", 90, || place.pods().len() == replicas);
        let what = format!("3 members, and somebody scaled to {replicas}");
        load.during(&what, || follows_the_advice(place, "--take", &["replicas"]));
        place.is_settled(3);
    }
}

/// Adds a member by hand, as soon as etcd calls itself healthy.
fn add(place: &Place, url: &str, kind: &[&str]) {
    let url = format!("--peer-urls={url}");
    wait_until("etcd takes the member", 30, || {
        place.etcdctl(&[&["member", "add", "stranger", &url], kind].concat()).code == 0
    });
}

const STRANGER: &str = "https://stranger.invalid:2380";

/// A member that is not the stack's is named and can be removed.
fn a_stranger_is_removed(place: &Place, load: &Load, count: usize, kind: &[&str]) {
    add(place, STRANGER, kind);
    for command in ["plan", "apply"] {
        let approve: &[&str] = if command == "apply" { &["--auto-approve"] } else { &[] };
        says(&place.tool(command, approve).expect(3), &[STRANGER, "--remove"]);
    }
    let what = format!("{count} members, and somebody added one more {}", kind.concat());
    load.during(&what, || follows_the_advice(place, "--remove", &[STRANGER]));
    place.is_settled(count);
}

/// The single member waits for the added voter forever, so only starting that voter helps.
fn quorum_returns_if_the_added_voter_is_the_next_pod(place: &Place, load: &Load) {
    let url = format!("https://single-1.single-peer.{}.svc:2380", place.namespace);
    add(place, &url, &[]);
    let what = "1 member, and somebody added a voter that never started";
    load.during(what, || follows_the_advice(place, "--replace", &["single-1", &url]));
    place.is_settled(1);
    wait_until("the second pod is gone", 120, || place.pods().len() == 1);
}

/// This leaves the cluster without a quorum.
fn an_unreachable_voter_blocks_apply(place: &Place) {
    place.etcdctl(&["put", "key", "kept"]).expect(0);
    add(place, STRANGER, &[]);
    let before = place.pods();
    for command in ["plan", "apply"] {
        let approve: &[&str] = if command == "apply" { &["--auto-approve"] } else { &[] };
        let refused = place.tool(command, approve).expect(3);
        says(&refused, &[STRANGER, "quorum"]);
    }
    assert_eq!(place.pods(), before);
    let kept = place.etcdctl(&["get", "key", "--consistency=s", "--print-value-only"]).expect(0);
    assert_eq!(kept.stdout.trim(), "kept");
}
