//! Tests members whose write-ahead log uses more space than their database.

use std::{thread, time::Duration};

use serde_json::json;

use crate::harness::{
    kubernetes::{Place, kubectl, run, says, wait_until},
    load::Load,
};

const SMALL: &str = "[resources]\nrequests = { cpu = \"10m\", memory = \"64Mi\" }\n";

/// Writes one key with 1.4 MB so many times, with this pause after each, and compacts after every tenth.
fn rewrite(place: &Place, times: usize, pause: &str) {
    let script = format!(
        r#"set -e
        head -c 1400000 /dev/urandom > value
        for write in $(seq {times}); do
            revision=$(etcdctl --command-timeout=30s put large -w fields < value | sed -n 's/^"Revision" : //p')
            [ -n "$revision" ]
            [ $((write % 10)) != 0 ] || etcdctl --command-timeout=30s compact "$revision" > /dev/null
            sleep {pause}
        done"#
    );
    run(&mut place.command("connect", &["--", "bash", "-c", &script])).expect(0);
}

/// What the kubelet has counted for the data of the first member, which it does once a minute or two.
fn counted(place: &Place) -> u64 {
    let pod = place.get("pod", &place.member(0));
    let path =
        format!("/api/v1/nodes/{}/proxy/stats/summary", pod["spec"]["nodeName"].as_str().expect("a node"));
    let summary = kubectl(&["get", "--raw", &path]).expect(0).json();
    let pods = summary["pods"].as_array().into_iter().flatten();
    let volumes = pods.filter(|one| one["podRef"]["uid"] == pod["metadata"]["uid"]).map(|one| &one["volume"]);
    let mut volumes = volumes.flat_map(|all| all.as_array().into_iter().flatten());
    volumes.find(|one| one["name"] == "data").and_then(|one| one["usedBytes"].as_u64()).unwrap_or(0)
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_on_node_storage_are_not_evicted_for_exceeding_storage_size() {
    // With the default count, the log would shrink again before the kubelet has looked.
    let file = "[storage]\nkind = \"node\"\nsize = \"160Mi\"\n[etcd]\nsnapshot_count = 10000\n";
    let place = Place::applied("outgrown", &format!("{SMALL}{file}"));
    let load = Load::start(&place);
    place.without_restarts(|| {
        rewrite(&place, 48, "0");
        wait_until("the kubelet sees more than the size", 240, || counted(&place) > 160 << 20);
        // It looks for pods to evict every 10 s.
        thread::sleep(Duration::from_secs(25));
    });
    place.apply(&["--restart"]);
    place.is_settled(3);
    load.finish("members on the node's disk");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_limit_range_that_would_evict_members_blocks_the_plan() {
    let file = |more: &str| format!("[storage]\nkind = \"node\"\nsize = \"1Gi\"\n{SMALL}{more}");
    let place = Place::with_namespace("ranged", "");
    wait_until("pods can be tried", 30, || place.kubectl(&["get", "serviceaccount", "default"]).code == 0);
    // One is less than the request, so that the pod is rejected.
    for limit in ["2Gi", "500Mi"] {
        let limits = json!([{ "type": "Container", "default": { "ephemeral-storage": limit } }]);
        let range = json!({ "apiVersion": "v1", "kind": "LimitRange", "metadata": { "name": "disk" }, "spec": { "limits": limits } });
        place.kubectl_with(&range, &["apply"]);
        place.write(&file(""));
        let advice = "limits.ephemeral-storage = \"10Gi\"";
        wait_until("the limit is in force", 30, || place.tool("plan", &[]).code == 3);
        place.is_blocked_by("plan::pod_refused", &[]);
        says(&place.tool("plan", &[]), &[advice]);
        place.write(&file(advice));
        place.tool("plan", &[]).expect(0);
    }
}

/// Memory is the one kind of storage that is really full at its size here.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_keep_running_and_rejoin_after_writing_more_than_the_volume_size() {
    thread::scope(|scope| {
        for version in ["3.5.37", "3.6.18", "3.7.5"] {
            scope.spawn(move || log_stays_within_the_volume(version));
        }
    });
}

fn log_stays_within_the_volume(version: &str) {
    let cluster = format!("[cluster]\nversion = \"{version}\"\n");
    let place = Place::applied(
        "rewritten",
        &format!("{SMALL}{cluster}[storage]\nkind = \"memory\"\nsize = \"512Mi\"\n"),
    );
    let load = Load::start(&place);
    place.without_restarts(|| rewrite(&place, 350, "0.3"));
    place.apply(&["--restart"]);
    place.is_settled(3);
    load.finish(&format!("a bounded log on {version}"));
}
