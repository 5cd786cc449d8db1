//! Pods that save a snapshot, verify it and upload it to a bucket, either once or on a schedule.
//!
//! ```text
//! save      this tool, which asks a healthy follower for a snapshot
//! restore   etcdutl, which restores the snapshot to temporary storage
//! serve     etcd, which serves the restored data
//! store     this tool, which compares that data with the member, uploads the snapshot, verifies
//!           the change log, and deletes expired backups
//! ```
//!
//! These pods have no Kubernetes permissions. The CronJob may run an earlier release's image, so we only pass a newer
//! flag if the stack file needs it. If such a flag is needed, an old image rejects it and fails. That is safer than
//! storing unencrypted data or deleting daily snapshots.

use serde_json::{Value, json};

use super::{
    SHARED, append, disk,
    drill::{RestoredCluster, restored_cluster},
    install,
    receive::{self, key},
    record,
    schedule::{self, CLIENT_TLS, endpoints},
    tool,
};
use crate::{
    desired::{Desired, Names},
    stack::{Backup, BucketPods, ClientTls, Stack},
    value::{
        object::{Object, ObjectKey},
        policy_delay::MINIMUM_AGE,
        transfer::DAMAGED,
    },
};

/// The snapshot's file name in the shared directory.
pub const SNAPSHOT: &str = "snapshot.db";

/// The name suffix of the pod that saves a run's snapshot.
const SAVER_SUFFIX: &str = "snapshot";

/// How many commands can run a relay pod at once. The pods use a fixed set of names, which also limits how many pods
/// are left behind when commands are killed.
const MAX_RELAY_PODS: usize = 8;

/// The options for a pod that saves one snapshot.
#[derive(Clone, Copy, Debug)]
pub struct Saving {
    /// The member to take the snapshot from.
    pub ordinal: usize,
    /// The size of that member's database.
    pub bytes: u64,
    /// Whether there is a quorum to confirm that the member is up to date.
    pub has_quorum: bool,
    /// Whether to verify the snapshot by restoring and reading it.
    pub is_proven: bool,
}

/// Builds the backup CronJob. Returns `None` without a schedule or an image.
pub fn save(stack: &Stack, names: &Names, backup: &Backup) -> Option<Object> {
    let schedule = backup.schedule.as_ref()?;
    let pods = backup.pods()?;
    let connection = connection_arguments(stack, names, &endpoints(stack, names));
    let store_options = schedule.retention().arguments();
    let parts =
        BackupContainers { save: connection.clone(), store: connection, store_options, is_proven: true };
    let mut job = schedule::cron_job(stack, names, names.backup(), &schedule.at, json!({}));
    let spec = &mut job.body["spec"]["jobTemplate"]["spec"];
    spec["backoffLimit"] = json!(2);
    parts.add_to(&mut spec["template"], stack, names, backup, &pods);
    install::add_service_variables(&mut spec["template"]["spec"]["containers"][0], names);
    if schedule.continuous.is_some() || !backup.encrypt_to.is_empty() {
        // Don't retry after finding damage. A retry would check the change log against a later snapshot, and pass.
        // With a wrong key, a retry would only store another snapshot that cannot be decrypted.
        let codes = json!({ "containerName": "store", "operator": "In", "values": [DAMAGED] });
        spec["podFailurePolicy"] = json!({ "rules": [{ "action": "FailJob", "onExitCodes": codes }] });
    }
    if schedule.continuous.is_some() {
        tool::raise_memory_for_key_index(&mut spec["template"]["spec"]["containers"][0], stack);
    }
    // The CronJob is not updated as the database grows, so its default disk limit allows for a full database. That
    // is too much to reserve, so we only request disk space if the user sets a size.
    let pod = &mut spec["template"]["spec"];
    disk::request(pod, schedule.disk.unwrap_or_else(|| disk::needed(pod, stack.etcd.quota)));
    if schedule.disk.is_none() {
        disk::clear_disk_request(pod);
    }
    Some(job)
}

/// The key of the pod that saves a run's snapshot.
pub fn snapshot_pod_key(names: &Names) -> ObjectKey {
    key(names, SAVER_SUFFIX)
}

/// Builds a pod that saves one snapshot and reports the result. Returns `None` without a bucket or an image.
pub fn snapshot_save_pod(stack: &Stack, names: &Names, key: ObjectKey, saving: Saving) -> Option<Object> {
    let backup = stack.backup.as_ref()?;
    let mut save = connection_arguments(stack, names, &[schedule::endpoint(stack, names, saving.ordinal)]);
    save.push("--report".to_owned());
    let store = save.clone();
    save.extend((!saving.has_quorum).then(|| "--no-quorum".to_owned()));
    let store_options = Vec::from_iter((!saving.is_proven).then(|| "--no-drill".to_owned()));
    let mut spec = json!({ "activeDeadlineSeconds": schedule::DEADLINE_SECONDS });
    schedule::configure_to_run_once(&mut spec, stack);
    let mut pod = schedule::pod(stack, names, key, spec);
    BackupContainers { save, store, store_options, is_proven: saving.is_proven }.add_to(
        &mut pod.body,
        stack,
        names,
        backup,
        &backup.pods()?,
    );
    // Leave room for the database to grow before the pod starts.
    Some(disk::with_disk(pod, saving.bytes.saturating_add(saving.bytes / 32)))
}

/// Builds a pod that receives a snapshot of size `bytes` from this tool and uploads it as `name`. Returns `None`
/// without a bucket or an image.
pub fn snapshot_upload_pod(stack: &Stack, names: &Names, name: &str, bytes: u64) -> Option<Object> {
    let backup = stack.backup.as_ref()?;
    let mut pod = receive::pod(stack, names, SAVER_SUFFIX);
    let pods = backup.pods()?;
    let arguments = [format!("--to={}", backup.new_snapshot_address(name))]
        .into_iter()
        .chain(tool::encoding_arguments(backup));
    let mut store = tool::container(stack, &pods, "forward", arguments.collect());
    store["name"] = json!("store");
    tool::add_bucket_access(&mut pod.body, &mut store, backup, &pods);
    install::add_variables(&mut store, stack, names);
    record::mount(&mut pod.body, &mut store, names);
    pod.body["spec"]["containers"] = json!([store]);
    Some(disk::with_disk(pod, bytes))
}

/// Builds a pod that records in the bucket which data the user has chosen for the cluster. It uses the same
/// credentials as the backup pods.
pub fn choice_recording_pod(stack: &Stack, names: &Names, choice: &Value) -> Option<Object> {
    let arguments = [format!("--choice={choice}")].into_iter().chain(connection_arguments(stack, names, &[]));
    bucket_pod(stack, snapshot_pod_key(names), stack.backup.as_ref()?, "record", arguments.collect())
}

/// Builds a pod that tests the backup setup, with the same labels, certificate and credentials as the CronJob's
/// pods.
pub fn backup_test_pod(Desired { stack, names, schedules, .. }: &Desired) -> Option<Object> {
    let backup = stack.backup.as_ref()?;
    let mut arguments = connection_arguments(stack, names, &endpoints(stack, names));
    arguments.extend((!stack.hibernate).then(|| "--ask-members".to_owned()));
    arguments.push(format!("--delay={}", MINIMUM_AGE.as_secs()));
    arguments.extend(tool::encryption_arguments(backup));
    if schedules.iter().any(|cron_job| install::has_holds(&cron_job.body)) {
        arguments.push("--holds".to_owned());
    }
    let mut pod = bucket_pod(stack, snapshot_pod_key(names), backup, "test", arguments)?;
    let spec = &mut pod.body["spec"];
    append(&mut spec["containers"][0]["volumeMounts"], [schedule::operator_mount(stack)]);
    append(&mut spec["volumes"], [schedule::operator_volume(stack, names)]);
    Some(pod)
}

/// Returns the keys that relay pods can have.
pub fn relay_pod_keys(names: &Names) -> [ObjectKey; MAX_RELAY_PODS] {
    std::array::from_fn(|number| key(names, &format!("store-{number}")))
}

/// Builds a pod through which this tool accesses a bucket or a backup PVC.
pub fn relay_pod(stack: &Stack, backup: &Backup, key: ObjectKey, hash: &str) -> Option<Object> {
    let mut pod = bucket_pod(stack, key, backup, "relay", vec![format!("--hash={hash}")])?;
    pod.body["spec"]["activeDeadlineSeconds"] = json!(schedule::DEADLINE_SECONDS);
    disk::clear_disk_request(&mut pod.body["spec"]);
    let volumes = pod.body["spec"]["volumes"].as_array_mut()?;
    for pvc in volumes.iter_mut().filter_map(|volume| volume.get_mut("persistentVolumeClaim")) {
        pvc["readOnly"] = json!(stack.is_on_read_only_pvc(&backup.bucket));
    }
    Some(pod)
}

fn bucket_pod(
    stack: &Stack,
    key: ObjectKey,
    backup: &Backup,
    subcommand: &str,
    mut arguments: Vec<String>,
) -> Option<Object> {
    let pods = backup.pods()?;
    let mut spec = json!({ "activeDeadlineSeconds": 600, "terminationGracePeriodSeconds": 1 });
    spec["volumes"] = json!([{ "name": "incoming", "emptyDir": {} }]);
    schedule::configure_to_run_once(&mut spec, stack);
    let mut pod = schedule::pod(stack, &Names::of(stack), key, spec);
    arguments.push(format!("--bucket={}", backup.bucket));
    let mut store = tool::container(stack, &pods, subcommand, arguments);
    store["name"] = json!("store");
    tool::add_bucket_access(&mut pod.body, &mut store, backup, &pods);
    pod.body["spec"]["containers"] = json!([store]);
    Some(disk::with_disk(pod, 0))
}

/// Returns the arguments that tell a container how to connect to the members at `urls`.
pub fn connection_arguments(stack: &Stack, names: &Names, urls: &[String]) -> Vec<String> {
    let mut arguments = vec![format!("--namespace={}", names.namespace), format!("--stack={}", names.stack)];
    arguments.extend(urls.iter().map(|url| format!("--endpoint={url}")));
    arguments.extend((stack.tls.clients != ClientTls::Off).then(|| format!("--certificate={CLIENT_TLS}")));
    arguments
}

/// The arguments and options for a backup pod's containers.
struct BackupContainers {
    save: Vec<String>,
    store: Vec<String>,
    /// Arguments for `store` that go after the bucket and encoding flags.
    store_options: Vec<String>,
    is_proven: bool,
}

impl BackupContainers {
    fn add_to(self, pod: &mut Value, stack: &Stack, names: &Names, backup: &Backup, pods: &BucketPods) {
        let tool_container = |subcommand: &str, arguments: Vec<String>| {
            let mut container = tool::container(stack, pods, subcommand, arguments);
            append(&mut container["volumeMounts"], [schedule::operator_mount(stack)]);
            container
        };
        let spec = &mut pod["spec"];
        spec["initContainers"] = json!([tool_container("save", self.save)]);
        spec["volumes"] =
            json!([{ "name": "incoming", "emptyDir": {} }, schedule::operator_volume(stack, names)]);
        // Allow time to delete the parts of an interrupted multipart upload.
        spec["terminationGracePeriodSeconds"] = json!(10);
        if self.is_proven {
            let RestoredCluster { restore, mut serve, volumes } =
                restored_cluster(stack, names, &format!("{SHARED}/{SNAPSHOT}"));
            serve["restartPolicy"] = json!("Always");
            append(&mut spec["initContainers"], [restore, serve]);
            append(&mut spec["volumes"], volumes);
        }
        let destination =
            [format!("--bucket={}", backup.bucket)].into_iter().chain(tool::encoding_arguments(backup));
        let mut store = tool_container(
            "store",
            self.store.into_iter().chain(destination).chain(self.store_options).collect(),
        );
        tool::add_bucket_access(pod, &mut store, backup, pods);
        install::add_variables(&mut store, stack, names);
        record::mount(pod, &mut store, names);
        pod["spec"]["containers"] = json!([store]);
    }
}
