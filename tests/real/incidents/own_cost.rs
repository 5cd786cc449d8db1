//! Tests the side effects of the tool's own backups, maintenance and recoveries on disk space and data.

use std::{fs, process::Stdio};

use super::{
    damage::{files, power_cut},
    on_call::OnCall,
};
use crate::harness::{
    changing::{members, steady},
    cleaning::Finally,
    kubernetes::{Place, fault, says, signal, skip_unless_may_break, wait_until},
    link::Link,
    snapshots::saved,
};

/// Writes so many keys of a megabyte; `false` if etcd refuses.
fn write(place: &Place, keys: usize) -> bool {
    let script =
        format!("for i in $(seq {keys}); do head -c 1000000 /dev/zero | etcdctl put $i || exit 1; done");
    place.tool("connect", &["--", "sh", "-c", &script]).code == 0
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_nospace_caused_by_a_stalled_backup_is_fixed_without_raising_the_quota() {
    skip_unless_may_break!("a full database");
    let place = Place::applied("lid", &format!("{}quota = \"128Mi\"\n", steady(3)));
    assert!(write(&place, 40));
    let (_link, slow) = Link::to_api_server(&place, 300_000);
    let backup =
        place.command("backup", &["--no-drill", "--kubeconfig", &slow]).stderr(Stdio::null()).spawn();
    let mut backup = backup.expect("it starts");
    let killed = Finally(|| signal(&backup, "-KILL"));
    place.sees(&["is sending a snapshot"]);
    signal(&backup, "-STOP");
    wait_until("the database is full", 300, || {
        let revision = place.etcdctl(&["get", "none", "-w", "json"]).json()["header"]["revision"].to_string();
        place.etcdctl(&["compact", "--physical", &revision]);
        !write(&place, 10)
    });
    place.follows(&place.sees(&["NOSPACE", "cannot reuse free space", "Next: kubectl"]), "Next:").expect(0);
    place.follows(&place.sees(&["can lose 1", "Next: etcdctl-stack apply"]), "Next:").expect(0);
    place.is_settled(3);
    assert!(write(&place, 1));
    drop(killed);
    backup.wait().expect("our own child");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_maintenance_does_not_compact_without_disk_space_to_defragment() {
    skip_unless_may_break!("a full volume");
    let place = Place::applied("room", &format!("{}[storage]\nkind = \"memory\"\n", members(3)));
    assert!(write(&place, 40));
    let (before, pod) = (place.pods(), place.get("pod", "room-1"));
    let leave = |megabytes: u64| {
        fault(&["crowd", &place.namespace, "room-1", &megabytes.to_string()]);
        let path = format!(
            "/api/v1/nodes/{}/proxy/stats/summary",
            pod["spec"]["nodeName"].as_str().expect("a node")
        );
        wait_until("the kubelet has measured that", 180, || {
            let summary = place.kubectl(&["get", "--raw", &path]).json();
            let own = summary["pods"]
                .as_array()
                .into_iter()
                .flatten()
                .filter(|it| it["podRef"]["uid"] == pod["metadata"]["uid"]);
            let mut volumes = own.filter_map(|it| it["volume"].as_array()).flatten();
            volumes.any(|it| {
                it["availableBytes"]
                    .as_u64()
                    .is_some_and(|free| free.abs_diff(megabytes * 1_000_000) < 2_000_000)
            })
        });
    };
    leave(20);
    let line = format!("etcdctl-stack apply {} --maintain", place.file.display());
    says(&place.types(&line).expect(5), &["room-1 cannot be defragmented", "free on its volume"]);
    place.etcdctl(&["get", "none", "--rev=2"]).expect(0);
    leave(300);
    place.types(&line).expect(0);
    assert_eq!(place.pods(), before);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recovery_from_outdated_databases_reports_the_lost_raft_entries() {
    skip_unless_may_break!("damaged volumes");
    let place = Place::new("old", &format!("{}snapshot_count = 50\n", steady(3)));
    let mut person = OnCall::of(&place);
    let (snapshot, then) = (fs::read(saved(&place)).expect("a snapshot"), person.load.newest());
    wait_until("clients have written more", 120, || person.load.newest() > then + 200);
    power_cut(&place, |all| {
        all.iter().for_each(|one| {
            fs::write(files(&place, one).join("snap/db"), &snapshot).expect("a writable volume")
        })
    });
    says(
        &person.follows(&["--recover", "The newest database ends at Raft entry"]),
        &["entries are lost", "old folders"],
    );
    assert!(person.ends("an old database on every member", 3) > 0);
}
