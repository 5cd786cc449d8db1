//! Tests interrupted runs that are not resumed. Instead, the user abandons the run, destroys or releases
//! the stack, or deletes the journal.

use crate::harness::{
    changing::{bootstrapped, members},
    killing::interrupted_in,
    kubernetes::{Ended, Place, says},
    snapshots::{ALLOWED, has, lose_volumes, saved},
    typing::quoted,
};

pub const INTO_A_NEW_DATA_DIR: &str = "into a new folder";

/// Runs a command that asks no question, and prints what it says.
pub fn runs(place: &Place, command: &str, flags: &[&str]) -> Ended {
    place.types(&format!("etcdctl-stack {command} {} {}", place.file.display(), flags.join(" ")))
}

fn destroys(place: &Place) -> Ended {
    runs(place, "destroy", &["--auto-approve"]).expect(0)
}

/// A cluster whose `key` is `new`, and a restore of `old` that has ended after the step with these words.
pub fn restored_until(name: &str, count: usize, step: &str) -> (Place, String) {
    let place = bootstrapped(name, count);
    place.etcdctl(&["put", "key", "old"]).expect(0);
    let file = saved(&place);
    place.etcdctl(&["put", "key", "new"]).expect(0);
    interrupted_in(&place, &[&["--restore", &file], &ALLOWED[..]].concat(), step);
    (place, file)
}

fn no_command_serves_the_snapshot_unasked(count: usize) {
    let (place, file) = restored_until("half", count, INTO_A_NEW_DATA_DIR);
    let snapshot = format!("the snapshot {}", file.rsplit('/').next().expect("a name"));
    says(&runs(&place, "status", &[]), &["the next start would serve", &snapshot, "--restore previous"]);
    says(&runs(&place, "apply", &["--abandon", "--allow-downtime"]).expect(3), &["cannot undo", &snapshot]);
    says(&runs(&place, "release", &["--auto-approve"]).expect(3), &["a restore is unfinished", "--abandon"]);
    let released = runs(&place, "plan", &["--release", "--abandon"]).expect(0);
    says(&released, &["no member runs", &snapshot, "No member is stopped or started"]);

    let destroyed = destroys(&place);
    says(&destroyed, &["abandons the unfinished run", &snapshot, "--restore previous"]);
    assert!(!["brings the cluster back", "left alone"].iter().any(|words| destroyed.stdout.contains(words)));
    for is_journal_deleted in [false, true] {
        if is_journal_deleted {
            place.kubectl(&["delete", "configmap", "half-journal"]).expect(0);
        }
        says(&runs(&place, "status", &[]), &["UNHEALTHY", "Next: choose", "--restore previous"]);
        says(&runs(&place, "apply", &["--allow-downtime"]).expect(3), &[&snapshot, "--allow-rollback"]);
    }
    let status = place.tool("status", &[]).stdout;
    let [switch_back] = quoted(&status, "etcdctl-stack apply").try_into().expect("one command in a sentence");
    place.types(&switch_back).expect(0);
    place.is_settled(count);
    assert_eq!(has(&place, "key"), "new");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn interrupted_restore_of_one_member_needs_approval_to_serve_the_snapshot() {
    no_command_serves_the_snapshot_unasked(1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_interrupted_restore_of_three_members_needs_approval_to_serve_the_snapshot() {
    no_command_serves_the_snapshot_unasked(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_writes_made_after_an_interrupted_restore_are_protected_from_rollback() {
    let (place, file) = restored_until("served", 1, "replicas 0 -> 1");
    place.etcdctl(&["put", "key", "newest"]).expect(0);
    destroys(&place);
    says(&runs(&place, "status", &[]), &["it was destroyed", "`apply` recreates the cluster"]);
    says(&runs(&place, "apply", &["--restore", &file]).expect(3), &["--allow-rollback"]);
    place.apply(&[&["--restore", &file], &ALLOWED[..]].concat());
    assert_eq!(has(&place, "key"), "old");
    place.apply(&[&["--restore", "previous"], &ALLOWED[..]].concat());
    assert_eq!(has(&place, "key"), "newest");
    place.is_settled(1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_interrupted_scale_down_keeps_writes_after_abandon_or_destroy() {
    for is_destroyed in [false, true] {
        let place = bootstrapped("shrunk", 3);
        place.write(&members(1));
        interrupted_in(&place, &["--allow-downtime"], "shrunk-2");
        place.etcdctl(&["put", "key", "between"]).expect(0);
        if is_destroyed {
            destroys(&place);
            runs(&place, "apply", &["--allow-downtime"]);
            place.apply(&["--allow-downtime"]);
        } else {
            let abandoned = runs(&place, "apply", &["--abandon", "--allow-downtime"]).expect(0);
            says(&abandoned, &["to what the stack file describes"]);
        }
        place.is_settled(1);
        assert_eq!(has(&place, "key"), "between");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_interrupted_recovery_needs_allow_rollback_after_abandon_or_destroy() {
    for is_destroyed in [false, true] {
        let place = bootstrapped("saved", 3);
        place.etcdctl(&["put", "key", "kept"]).expect(0);
        lose_volumes(&place, &[0, 1]);
        interrupted_in(&place, &[&["--recover"], &ALLOWED[..]].concat(), INTO_A_NEW_DATA_DIR);
        let flags: &[&str] = if is_destroyed { &[] } else { &["--abandon"] };
        if is_destroyed {
            says(&destroys(&place), &["the next start would serve"]);
        }
        says(&runs(&place, "apply", flags).expect(3), &["this plan starts", "--allow-rollback"]);
        runs(&place, "apply", &[flags, &["--allow-rollback"]].concat()).expect(0);
        place.is_settled(3);
        assert_eq!(has(&place, "key"), "kept");
    }
}
