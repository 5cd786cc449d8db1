//! Tests interrupted `--move-in` runs whose stack, stack file or source changes before the next run.

use std::fs;

use super::{Company, MOVE, Process, TRUSTED, kill, moves, shown};
use crate::harness::{
    killing::interrupted_in,
    kubernetes::{Place, kubectl, says, wait_until},
    typing::after,
};

const ALONE: &str = "[cluster]\nmembers = 1\n";

/// An empty stack, and a source with one member.
fn before(name: &str) -> (Place, Company, Vec<Process>) {
    let mut place = Place::new(name, &format!("{ALONE}{TRUSTED}"));
    let company = Company::beside(&place);
    company.signs_for(&place);
    let (source, endpoints) = company.runs_etcd(1);
    place.variables = company.variables(&endpoints[0]);
    (place, company, source)
}

/// Runs etcdctl as `root`: the moved data has auth enabled.
fn etcdctl(place: &Place, words: &[&str]) -> String {
    place.tool("connect", &[&["--", "etcdctl"], words].concat()).expect(0).stdout.trim().to_owned()
}

fn has(place: &Place, key: &str) -> String {
    etcdctl(place, &["get", key, "--print-value-only"])
}

/// Stops the tool once the command has ended.
fn and_interrupts(stop: &str) -> String {
    format!("{stop}; sleep 1; kill -TERM $PPID")
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_in_is_blocked_if_the_source_restarts_and_can_be_retried_after_destroy() {
    let (place, company, mut source) = before("again");
    moves(&place, &and_interrupts(&kill(&source))).expect(143);
    says(&shown(place.tool("apply", &["--abandon", "--auto-approve"])).expect(3), &["destroy"]);
    source = company.starts_again(source);
    says(&shown(place.tool("plan", &[])).expect(3), &["back up"]);

    let destroyed = shown(place.tool("destroy", &["--auto-approve"])).expect(0);
    says(&destroyed, &["etcdctl alarm disarm"]);
    company.etcdctl("alarm disarm").expect(0);
    company.etcdctl("put after 2").expect(0);
    says(&shown(place.tool("status", &[])), &["accepts writes"]);
    moves(&place, &kill(&source)).expect(0);
    assert_eq!(has(&place, "after"), "2");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_interrupted_move_in_reports_no_downtime_once_the_member_accepts_writes() {
    let (place, _company, source) = before("open");
    let stop = kill(&source);
    let ended = interrupted_in(&place, &[MOVE[0], MOVE[1], MOVE[3], &stop], "is the leader");
    etcdctl(&place, &["put", "new", "1"]);
    let abandoned = shown(place.tool("apply", &["--abandon", "--auto-approve"])).expect(3);
    for ended in [&ended, &abandoned, &shown(place.tool("status", &[]))] {
        says(ended, &["accepts writes"]);
        assert!(!["cannot write", "disarm"].iter().any(|words| ended.stdout.contains(words)));
    }
    shown(place.tool("destroy", &["--auto-approve"])).expect(0);
    // The member was never recorded, and only a plan that sees it run can do that.
    place.tool("apply", &["--auto-approve"]).expect(5);
    place.apply(&[]);
    assert_eq!(has(&place, "new"), "1");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_resumed_move_in_rechecks_the_stack_file_and_keeps_a_restorable_snapshot() {
    let (place, company, source) = before("edited");
    moves(&place, "false").expect(5);
    for (edit, reason) in [
        (format!("{ALONE}data_folder = 'x'\n{TRUSTED}"), "cluster.data_folder"),
        (format!("{ALONE}{TRUSTED}[tls.client]\nmode = 'off'\n"), "has auth enabled"),
    ] {
        place.write(&edit);
        says(&moves(&place, &kill(&source)).expect(3), &[reason]);
        company.etcdctl("get first").expect(0);
    }
    place.write(&format!("{ALONE}{TRUSTED}"));
    // The PVC still knows the move.
    place.kubectl(&["delete", "configmap", "edited-journal"]).expect(0);
    moves(&place, &kill(&source)).expect(0);

    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    company.signs_for(&place);
    let status = shown(place.tool("status", &[]));
    says(&status, &["/moved/"]);
    let next = after(&status.stdout, " 1. ")[0];
    let stopped = place.types(next).expect(5);
    says(&stopped, &["CORRUPT"]);
    etcdctl(&place, &["alarm", "disarm"]);
    place.apply(&[]);
    assert_eq!(has(&place, "first"), "1");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_reports_the_alarm_left_on_the_source_if_a_stack_is_deleted_during_a_move() {
    let (place, company, _source) = before("lost");
    moves(&place, "false").expect(5);
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    company.signs_for(&place);
    says(&shown(place.tool("plan", &MOVE[..2])).expect(3), &["alarm disarm"]);
    says(&shown(place.tool("plan", &["--abandon"])), &["read-only"]);
}

impl Company {
    /// Starts the processes of a source again, which have been killed.
    fn starts_again(&self, mut source: Vec<Process>) -> Vec<Process> {
        source.clear();
        let commands = fs::read_to_string(self.file("members")).expect("a source");
        let source = commands.lines().map(|flags| self.starts_member(flags)).collect();
        wait_until("the source answers", 60, || self.etcdctl("get first").code == 0);
        source
    }
}
