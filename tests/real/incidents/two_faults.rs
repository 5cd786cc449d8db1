//! Tests pairs of faults in which each one blocks the usual fix for the other.

use std::{fs, os::unix::fs::FileExt};

use super::{
    damage::files,
    on_call::{OnCall, advised_value},
};
use crate::harness::{
    changing::{members, steady},
    kubernetes::{Place, fault, run, skip_unless_may_break, try_fault, wait_until},
    nodes::{Cut, Registered},
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_raising_the_quota_and_replacing_a_wiped_member_repairs_a_full_cluster() {
    skip_unless_may_break!("a wiped volume");
    let file = |quota: &str| format!("{}[etcd]\nquota = \"{quota}\"\n", members(3));
    let place = Place::new("full", &file("32Mi")).in_shared_directory();
    let mut person = OnCall::of(&place);
    run(&mut place.filler(&["-keys", "400", "-size", "100000"]));
    person.sees(&["NOSPACE"]);
    place.wipe("full-1");
    place.write(&file(&person.is_told_to_set("etcd.quota")));
    person.follows(&["--replace full-1"]);
    assert_eq!(person.ends("a full database and a dead member", 3), 0);
}

/// Members at their limit read their pages again and again, which takes the processors from any other test.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_memory_limit_can_be_raised_while_members_are_being_oom_killed() {
    skip_unless_may_break!("a killed process");
    let file = |limit: &str| {
        let resources = format!("[resources]\nrequests.memory = \"64Mi\"\nlimits.memory = \"{limit}\"\n");
        format!("{}[etcd]\nquota = \"1Gi\"\n", members(3).replace("[resources]\n", &resources))
    };
    let place = Place::new("oom", &file("160Mi"));
    let mut person = OnCall::of(&place);
    let mut filler = place.filler(&["-keys", "300", "-size", "1000000"]);
    // Killed members can recover once the filler has given up, so read the advice from the output that shows one down.
    let mut limit = None;
    wait_until("`status` advises a higher limit for a killed member", 400, || {
        run(&mut filler);
        limit = advised_value(&place.tool("status", &[]).stdout, "resources.limits.memory");
        limit.is_some()
    });
    let limit = limit.expect("a limit");
    let running = (0..3).map(|ordinal| place.member(ordinal));
    running.into_iter().find(|member| try_fault(&["kill", &place.namespace, member]).code == 0);
    let status = person.sees(&["memory"]).stdout;
    assert!(!status.contains("is slow"), "{status}");
    place.write(&file(&limit));
    // Without a quorum, the member that still runs is left to a second plan.
    let apply = format!("etcdctl-stack apply {}", place.file.display());
    if person.types(&apply).code != 0 {
        person.types(&apply);
    }
    assert_eq!(person.ends("members run out of memory, and one is killed", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_corrupt_member_and_wiped_member_are_replaced_in_one_run() {
    skip_unless_may_break!("damaged volumes");
    let checks = "extra_args.corrupt-check-time = \"5s\"";
    let place = Place::new("both", &format!("{}{checks}\n", steady(3))).in_shared_directory();
    let person = OnCall::of(&place);
    let leader = place.leader();
    let followers: Vec<_> = (0..3).map(|one| place.member(one)).filter(|one| *one != leader).collect();
    place.etcdctl(&["put", "order", "a value that rots"]).expect(0);
    // The leader keeps running. If the corrupt member won an election, its check would blame a healthy member.
    fault(&["kill", &place.namespace, &followers[0], "STOP"]);
    let path = files(&place, &followers[0]).join("snap/db");
    let mut bytes = fs::read(&path).expect("a database");
    let places: Vec<_> = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(b"that rots")).collect();
    assert!(!places.is_empty(), "the value is in the database");
    places.into_iter().for_each(|at| bytes[at] = b'T');
    fs::write(path, bytes).expect("a writable volume");
    fault(&["kill", &place.namespace, &followers[0], "KILL"]);
    person.sees(&["CORRUPT"]);
    place.wipe(&followers[1]);
    // Two members that disagree are no majority, so only the user can say whose data is sound.
    person.sees(&["restore a backup"]);
    place.apply(&["--replace", &followers[0], "--replace", &followers[1], "--allow-data-loss=all"]);
    assert_eq!(person.ends("a corrupt and a dead member", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_damaged_leader_is_replaced_although_the_alarm_names_a_follower() {
    skip_unless_may_break!("damaged volumes");
    let place = Place::new("leader", &format!("{}extra_args.corrupt-check-time = \"5s\"\n", steady(3)));
    let mut person = OnCall::of(&place);
    let leader = place.leader();
    place.etcdctl(&["put", "order", "a value that rots"]).expect(0);
    let path = files(&place, &leader).join("snap/db");
    let offsets = || {
        let bytes = fs::read(&path).expect("a database");
        Vec::from_iter((0..bytes.len()).filter(|at| bytes[*at..].starts_with(b"that rots")))
    };
    wait_until("the value is in the database", 60, || !offsets().is_empty());
    // The same process goes on as the leader, and reads the file through a memory map.
    let database = fs::OpenOptions::new().write(true).open(&path).expect("a writable volume");
    fault(&["kill", &place.namespace, &leader, "STOP"]);
    offsets().into_iter().for_each(|at| database.write_all_at(b"T", at as u64).expect("a writable file"));
    fault(&["kill", &place.namespace, &leader, "CONT"]);
    person.sees(&["CORRUPT", &format!("{leader} has other data than the majority")]);
    println!("{}", person.follows(&[&format!("--replace {leader}")]).stdout);
    for ordinal in 0..3 {
        assert!(place.etcdctl_in(ordinal, &["get", "order"]).expect(0).stdout.contains("a value that rots"));
    }
    assert_eq!(person.ends("a damaged leader", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_cluster_scales_down_after_losing_a_node() {
    skip_unless_may_break!("a node that is deleted");
    let place = Place::new("less", "[cluster]\nmembers = 3\n");
    let mut person = OnCall::of(&place);
    let node = place.get("pod", "less-1")["spec"]["nodeName"].as_str().expect("a node").to_owned();
    let _node = Registered::as_it_is(&place, &node);
    let _cut = Cut::node_of(&place, "less-1");
    person.resorts(&["kubectl delete node"]);
    place.write("[cluster]\nmembers = 2\n");
    person.resorts(&["no node will ever reach", "--replace less-1"]);
    assert_eq!(person.ends("a node is lost, and the cluster shrinks", 2), 0);
}
