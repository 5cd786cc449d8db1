//! How the progress of a pod that restores or reads a snapshot is derived from the pod's status.

use etcdctl_stack::{
    value::{
        object::{Kind, Object, ObjectKey},
        transfer::DAMAGED,
    },
    world::rules::restorer::{Progress, progress},
};
use serde_json::{Value, json};

#[test]
fn restore_progress_is_derived_from_the_pod_status() {
    let progress_of = |status: Value| {
        let key = ObjectKey::new(Kind::Pod, "etcd", "orders-restore");
        progress(&Object { key, body: json!({ "status": status }) })
    };
    let waits = |why: &str| Progress::Waits(why.to_owned());
    let unscheduled = json!([{ "type": "PodScheduled", "status": "False", "message": "0/3 nodes" }]);
    let receiver =
        |started: bool| json!([{ "name": "receive", "started": started, "state": { "running": {} } }]);
    let ended =
        |message: &str| json!([{ "name": "restore", "state": { "terminated": { "message": message } } }]);
    let sidecar = json!({ "name": "proxy", "started": true, "state": { "running": {} } });
    let done = json!({ "name": "restore", "state": { "terminated": { "exitCode": 0 } } });
    let pulls = json!({ "waiting": { "reason": "ImagePullBackOff" } });
    let evicted = |containers: Value| {
        let message = "Pod ephemeral local storage usage exceeds the total limit of containers 100Mi. ";
        json!({ "phase": "Failed", "reason": "Evicted", "message": message, "containerStatuses": containers })
    };
    let too_much = || {
        let why =
            "was evicted: Pod ephemeral local storage usage exceeds the total limit of containers 100Mi";
        Progress::Evicted(why.to_owned())
    };
    let exited = |name: &str, code: u8, words: &str| json!([{ "name": name, "state": { "terminated": { "exitCode": code, "message": words } } }]);
    let first = |containers: Value| json!({ "phase": "Pending", "initContainerStatuses": containers });
    let hold = |started: bool| json!({ "name": "hold", "started": started, "state": { "running": {} } });
    let needs_help = |why: &str| Progress::NeedsHelp(why.to_owned());
    let no_image = json!({ "name": "receive", "image": "etcd:typo", "state": pulls });
    for (status, expected) in [
        (json!({ "initContainerStatuses": [sidecar, receiver(false)[0]] }), Progress::Receives),
        (json!({ "phase": "Running", "containerStatuses": [sidecar, done] }), Progress::Done),
        (json!({ "phase": "Pending", "conditions": unscheduled }), waits(" (0/3 nodes)")),
        (json!({ "phase": "Pending" }), waits("")),
        // The pod that reads a volume receives nothing.
        (
            json!({ "containerStatuses": [{ "name": "serve", "state": { "running": {} } }] }),
            Progress::Restores,
        ),
        (evicted(exited("restore", 137, "")), too_much()),
        (evicted(exited("serve", 0, "")), too_much()),
        (evicted(exited("restore", 0, "")), Progress::Done),
        (first(json!([receiver(true)[0], hold(false)])), Progress::Holds),
        (first(json!([receiver(true)[0], hold(true)])), Progress::Restores),
        (
            first(exited("verify", 1, "Error: expected sha256")),
            Progress::Failed("Error: expected sha256".to_owned()),
        ),
        (
            first(exited("verify", 1, "Error: no space left on device")),
            Progress::Evicted("has run out of disk: Error: no space left on device".to_owned()),
        ),
        (first(exited("fetch", 1, "error: reading it\n  failed")), needs_help("reading it failed")),
        (first(exited("fetch", DAMAGED, "error: damaged")), Progress::Failed("damaged".to_owned())),
        (
            first(exited("save", 1, "error: unexpected argument\n Usage: scheduled save")),
            needs_help(
                "`backup.image` is from an earlier release, which cannot do this. Update `backup.image` to an \
                 image of this release, with a new tag, and apply",
            ),
        ),
        (
            first(json!([{ "name": "fetch", "image": "tool", "state": pulls }])),
            needs_help("tool cannot be pulled"),
        ),
        (first(exited("fetch", 0, "")), Progress::Restores),
        (first(json!([exited("fetch", 0, "")[0], no_image])), waits(" (etcd:typo cannot be pulled)")),
        (
            first(
                json!([{ "name": "receive", "state": { "waiting": { "reason": "CrashLoopBackOff" } } }, hold(false)]),
            ),
            Progress::Evicted("cannot keep its receiver running: it did not say why".to_owned()),
        ),
        (
            json!({ "containerStatuses": [{ "name": "serve", "state": { "terminated": { "exitCode": 137, "reason": "OOMKilled" } } }] }),
            Progress::Failed("its pod was OOM-killed: raise `resources.limits.memory`".to_owned()),
        ),
        (json!({ "initContainerStatuses": [no_image] }), waits(" (etcd:typo cannot be pulled)")),
        (json!({ "phase": "Pending", "initContainerStatuses": receiver(false) }), Progress::Receives),
        (json!({ "phase": "Running", "initContainerStatuses": receiver(true) }), Progress::Restores),
        (json!({ "phase": "Succeeded", "initContainerStatuses": receiver(true) }), Progress::Done),
        (
            json!({ "phase": "Failed", "containerStatuses": ended("one\nError: expected sha256\n") }),
            Progress::Failed("Error: expected sha256".to_owned()),
        ),
    ] {
        assert_eq!(progress_of(status.clone()), expected, "{status}");
    }
}

#[test]
fn restore_onto_a_full_volume_reports_which_pvc_and_directory_are_affected() {
    let container = |name: &str, volume: &str| {
        let arguments = ["--name=orders-0", "--data-dir=/var/lib/etcd/data-$(POD_UID)"];
        json!({ "name": name, "args": arguments, "volumeMounts": [{ "name": volume }] })
    };
    let volume =
        |name: &str, pvc: &str| json!({ "name": name, "persistentVolumeClaim": { "claimName": pvc } });
    let ended = json!({ "exitCode": 1, "message": "Error: no space left on device" });
    let body = json!({
        "metadata": { "uid": "7" },
        "spec": {
            "containers": [{ "name": "proxy" }, container("restore", "data")],
            "volumes": [volume("cache", "shared"), volume("data", "data-orders-0")],
        },
        "status": { "containerStatuses": [{ "name": "restore", "state": { "terminated": ended } }] },
    });
    let reported = progress(&Object { key: ObjectKey::new(Kind::Pod, "etcd", "orders-restore"), body });
    let Progress::Evicted(why) = reported else { panic!("{reported:?}") };
    assert!(why.contains("orders-0 (PVC data-orders-0) is full") && why.contains("`data-7`"), "{why}");
}

#[test]
fn restore_pod_waits_for_a_missing_data_pvc_but_reports_a_missing_backup_pvc() {
    let why = "persistentvolumeclaim \"a\" not found";
    let progress_of = |volume: &str| {
        let conditions = json!([{ "type": "PodScheduled", "status": "False", "message": why }]);
        let body =
            json!({ "spec": { "volumes": [{ "name": volume }] }, "status": { "conditions": conditions } });
        progress(&Object { key: ObjectKey::new(Kind::Pod, "etcd", "orders-restore"), body })
    };
    assert_eq!(progress_of("backups"), Progress::NeedsHelp(why.to_owned()));
    assert_eq!(progress_of("data"), Progress::Waits(format!(" ({why})")));
}
