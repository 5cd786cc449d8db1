//! Tests interrupted runs that are not resumed. Instead, the user abandons the run, destroys or releases
//! the stack, or deletes the journal.

use crate::harness::{
    changing::bootstrapped,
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

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn interrupted_restore_of_one_member_needs_approval_to_serve_the_snapshot() {
    let (place, file) = restored_until("half", 1, INTO_A_NEW_DATA_DIR);
    let snapshot = file.rsplit('/').next().expect("a name");
    says(&runs(&place, "status", &[]), &[snapshot, "--restore previous"]);
    place.is_blocked_by("plan::unfinished_restore", &["--abandon", "--allow-downtime"]);
    says(&runs(&place, "release", &["--auto-approve"]).expect(3), &["--abandon"]);
    let released = runs(&place, "plan", &["--release", "--abandon"]).expect(0);
    says(&released, &[snapshot]);

    says(&destroys(&place), &[snapshot, "--restore previous"]);
    for is_journal_deleted in [false, true] {
        if is_journal_deleted {
            place.kubectl(&["delete", "configmap", "half-journal"]).expect(0);
        }
        says(&runs(&place, "status", &[]), &["--restore previous"]);
        says(&runs(&place, "apply", &["--allow-downtime"]).expect(3), &[snapshot, "--allow-rollback"]);
    }
    let status = place.tool("status", &[]).stdout;
    let [switch_back] = quoted(&status, "etcdctl-stack apply").try_into().expect("one command in a sentence");
    place.types(&switch_back).expect(0);
    place.is_settled(1);
    assert_eq!(has(&place, "key"), "new");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_writes_made_after_an_interrupted_restore_are_protected_from_rollback() {
    let (place, file) = restored_until("served", 1, "replicas 0 -> 1");
    place.etcdctl(&["put", "key", "newest"]).expect(0);
    destroys(&place);
    place.is_blocked_by("plan::needs_rollback", &["--restore", &file]);
    place.apply(&[&["--restore", &file], &ALLOWED[..]].concat());
    assert_eq!(has(&place, "key"), "old");
    place.apply(&[&["--restore", "previous"], &ALLOWED[..]].concat());
    assert_eq!(has(&place, "key"), "newest");
    place.is_settled(1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_interrupted_recovery_needs_allow_rollback_after_a_destroy() {
    let place = bootstrapped("saved", 3);
    place.etcdctl(&["put", "key", "kept"]).expect(0);
    lose_volumes(&place, &[0, 1]);
    interrupted_in(&place, &[&["--recover"], &ALLOWED[..]].concat(), INTO_A_NEW_DATA_DIR);
    destroys(&place);
    place.is_blocked_by("plan::needs_rollback", &[]);
    runs(&place, "apply", &["--allow-rollback"]).expect(0);
    place.is_settled(3);
    assert_eq!(has(&place, "key"), "kept");
}
