//! Tests node pools that grow only when a pod is pending. The tests simulate the autoscaler by labelling a
//! node to add it to a pool.

use std::{
    io::{BufRead, BufReader},
    process::Stdio,
};

use crate::{
    harness::{
        kubernetes::{Ended, Place, kubectl, says, skip_unless_may_break, wait_until},
        nodes::nodes,
        s3::{IMAGE, SECRET, server, store_keys},
    },
    objects::root_volumes::{host_volume, spare_host_volume},
};

/// The label of a node that says which pool it is in; removed at the end of the test.
struct Pools(String);

impl Pools {
    fn put(&self, node: &str, pool: &str) {
        kubectl(&["label", "node", node, "--overwrite", &format!("{}={pool}", self.0)]).expect(0);
    }

    fn file(&self, pool: &str, placement: &str) -> String {
        format!(
            "[resources]\nrequests.cpu = \"50m\"\n[storage]\nclass = \"\"\n[pod]\nrun_as_user = 0\n\
             [placement]\nnode_selector.\"{}\" = \"{pool}\"\n{placement}\n",
            self.0
        )
    }

    /// Applies, and each time a pod waits, so many times, adds the node without a member to a pool.
    fn grow_during(&self, place: &Place, flags: &[&str], pool: &str, times: usize) {
        let apply =
            place.apply_command().args(["--step-timeout", "90s"]).args(flags).stdout(Stdio::null()).spawn();
        let apply = apply.expect("the tool starts");
        let waits = || {
            let pods = ["get", "pods", "--field-selector=spec.nodeName=", "-o", "jsonpath={..reason}"];
            place.kubectl(&pods).stdout.contains("Unschedulable")
        };
        for _ in 0..times {
            wait_until("a pod waits for a node", 90, waits);
            let taken = place.kubectl(&["get", "pods", "-o", "jsonpath={..nodeName}"]).expect(0).stdout;
            self.put(nodes().iter().find(|node| !taken.contains(*node)).expect("a free node"), pool);
            wait_until("it has one", 60, || !waits());
        }
        Ended::of(apply.wait_with_output().expect("the tool ends")).expect(0);
        place.is_settled(3);
    }
}

impl Drop for Pools {
    fn drop(&mut self) {
        kubectl(&["label", "nodes", "--all", &format!("{}-", self.0)]);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_apply_waits_for_the_autoscaler_when_a_member_needs_a_new_node() {
    skip_unless_may_break!("labels on nodes");
    let place = Place::new("scaled", "");
    let pools = Pools(format!("example.test/{}", place.namespace));
    nodes().iter().for_each(|node| pools.put(node, "old"));
    let _volumes = [0, 1, 2].map(|ordinal| host_volume(&place, ordinal));
    place.write(&pools.file("old", ""));
    place.apply(&[]);
    place.etcdctl(&["put", "order", "first"]).expect(0);

    let lost = place.get("pod", "scaled-1")["spec"]["nodeName"].as_str().expect("a node").to_owned();
    pools.put(&lost, "gone");
    let _spare = spare_host_volume(&place);
    let replace = ["--replace", "scaled-1", "--allow-data-loss", "all"];
    place.is_blocked_by("plan::no_node", &replace);
    place.write(&pools.file("old", "autoscaler = true"));
    pools.grow_during(&place, &replace, "old", 1);

    place.write(&pools.file("new", ""));
    place.is_blocked_by("plan::no_node", &[]);
    place.write(&pools.file("new", "autoscaler = true"));
    pools.grow_during(&place, &[], "new", 3);
    assert_eq!(place.etcdctl(&["get", "order", "--print-value-only"]).expect(0).stdout.trim(), "first");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn hibernating_on_local_volumes_with_an_autoscaler_needs_allow_data_loss() {
    skip_unless_may_break!("local volumes");
    let file = |more: &str| format!("[placement]\nautoscaler = true\n[cluster]\nmembers = 1\n{more}");
    let place = Place::applied("emptied", &file(""));
    let allow = ["--allow-data-loss", "data-emptied-0"];
    says(&place.tool("destroy", &["--auto-approve"]).expect(3), &["kubectl annotate", &allow.join(" ")]);
    // The bucket is never reached: the snapshot is to go to a folder, or no pod gets its image.
    let bucket = "[backup]\nbucket = \"s3://backups\"\nendpoint = \"http://127.0.0.1:9\"\nsecret = \"bucket\"\n\
                  image = \"example.test/missing:1\"\n[image]\npull_policy = \"Never\"\n";
    crate::harness::s3::store_keys(&place, crate::harness::s3::SECRET);
    place.write(&file(&format!("hibernate = true\n{bucket}")));
    let apply = |more: &[&str]| {
        crate::harness::s3::with_keys(
            &place,
            "apply",
            &[&["--auto-approve", "--allow-downtime"], more].concat(),
        )
    };
    says(&apply(&[]), &["the snapshot cannot be uploaded to the bucket", "because an autoscaler may remove"]);
    assert!(place.is_ready("emptied-0"));
    says(&apply(&["--snapshot-dir", "kept"]).expect(3), &["kubectl annotate", &allow.join(" ")]);
    apply(&["--snapshot-dir", "kept", allow[0], allow[1]]).expect(0);
    place.kubectl(&["get", "pod", "emptied-0"]).expect(1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backup_test_waits_for_a_node_and_records_no_failure_if_none_comes() {
    skip_unless_may_break!("labels on nodes");
    let place = Place::new("late", "");
    let server = server();
    let pools = Pools(format!("example.test/{}", place.namespace));
    let stack = format!(
        "[cluster]\nmembers = 1\n[placement]\nautoscaler = true\nnode_selector.'{}' = 'a'\n",
        pools.0
    );
    let with_backup = |prefix: &str| {
        let bucket = format!("bucket = 's3://backups/{prefix}'\nendpoint = 'http://{}'", server.address);
        format!("{stack}[backup]\n{bucket}\nimage = '{IMAGE}'\nsecret = 'bucket'\n")
    };
    let node = &nodes()[0];
    pools.put(node, "a");
    place.write(&stack);
    place.apply(&[]);
    store_keys(&place, SECRET);
    // The member keeps running, but new pods find no node.
    pools.put(node, "b");

    place.write(&with_backup("first"));
    let applied = place.apply(&[]);
    println!("{}", applied.stderr);
    says(&applied, &["the backup was not tested: gave up after 180 s", "nodes are available"]);
    let status = place.tool("status", &[]).expect(0);
    says(&status, &["late-0 would not come back after an eviction"]);
    assert!(!status.stdout.contains("failed its test"), "{}", status.stdout);

    place.write(&with_backup("second"));
    let mut apply = place.spawn_apply();
    let progress = BufReader::new(apply.stderr.take().expect("piped")).lines().map_while(Result::ok);
    let add_node = |line: &String| {
        if line.contains("late-snapshot to start (") {
            pools.put(node, "a");
        }
    };
    let said = Vec::from_iter(progress.inspect(add_node)).join("\n");
    assert!(apply.wait().expect("the tool ends").success(), "{said}");
    assert!(said.contains("the backup has passed its test"), "{said}");
}
