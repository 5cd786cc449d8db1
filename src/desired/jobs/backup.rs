//! Saves a snapshot, proves it, and keeps it in a bucket: on a schedule, or once.
//!
//! ```text
//! save      this tool, which asks a healthy follower for a snapshot
//! restore   etcdutl, into the pod itself
//! serve     etcd with the copy
//! store     this tool, which compares the copy with the member, keeps the snapshot, proves
//!           the change log, and deletes what is too old
//! ```
//!
//! The pod has no rights in Kubernetes. The CronJob's image may be of an earlier release, so its
//! containers get a newer flag only if the stack file needs it: such an image then fails, instead of storing
//! plain data or deleting daily snapshots.

use serde_json::{Value, json};

use super::{
    SHARED, append, disk,
    drill::{Copy, copy},
    receive::{self, key},
    schedule::{self, CLIENT_TLS, endpoints},
    tool,
};
use crate::{
    desired::Names,
    stack::{Backup, BucketPods, ClientTls, Stack},
    value::{
        object::{Object, ObjectKey},
        policy_delay::MINIMUM_AGE,
        transfer::DAMAGED,
    },
};

/// The snapshot in the folder that the containers share.
pub const SNAPSHOT: &str = "snapshot.db";

/// How the name of the pod ends that saves the snapshot of a run.
const SAVER: &str = "snapshot";

/// One snapshot that a pod is to save.
#[derive(Clone, Copy, Debug)]
pub struct Saving {
    /// The member that sends it.
    pub ordinal: usize,
    /// The size of that member's database.
    pub bytes: u64,
    /// Whether a quorum confirms that it is up to date.
    pub has_quorum: bool,
    /// Whether a copy is restored and read.
    pub is_proven: bool,
}

/// The CronJob that does it, if there is a schedule.
pub fn save(stack: &Stack, names: &Names, backup: &Backup) -> Option<Object> {
    let (schedule, pods) = (backup.schedule.as_ref()?, backup.pods()?);
    let of_members = members(stack, names, &endpoints(stack, names));
    let retention = [
        schedule.keep.map(|keep| format!("--keep={keep}")),
        schedule.keep_daily.map(|days| format!("--keep-daily={days}")),
        schedule.continuous.map(|seconds| format!("--continuous={seconds}")),
    ];
    let more = retention.into_iter().flatten().collect();
    let parts = Parts { save: of_members.clone(), store: of_members, more, is_proven: true };
    let mut job = schedule::cron_job(stack, names, names.backup(), &schedule.at, json!({}));
    let spec = &mut job.body["spec"]["jobTemplate"]["spec"];
    spec["backoffLimit"] = json!(2);
    parts.add_to(&mut spec["template"], stack, names, backup, &pods);
    if schedule.continuous.is_some() {
        // Another attempt would compare the log with a later snapshot, and succeed.
        let codes = json!({ "containerName": "store", "operator": "In", "values": [DAMAGED] });
        spec["podFailurePolicy"] = json!({ "rules": [{ "action": "FailJob", "onExitCodes": codes }] });
        tool::with_memory_for_all_keys(&mut spec["template"]["spec"]["containers"][0], stack);
    }
    // It is not applied again as the database grows. So its limit allows for a full one, which is too
    // much to reserve unasked.
    let pod = &mut spec["template"]["spec"];
    disk::request(pod, schedule.disk.unwrap_or_else(|| disk::needed(pod, stack.etcd.quota)));
    if schedule.disk.is_none() {
        disk::reserve_nothing(pod);
    }
    Some(job)
}

/// Names the pod that saves the snapshot of a run.
pub fn saver(names: &Names) -> ObjectKey {
    key(names, SAVER)
}

/// A pod that does it once, and reports the result; `None` if the stack has no bucket or no image.
pub fn saving_pod(stack: &Stack, names: &Names, key: ObjectKey, saving: Saving) -> Option<Object> {
    let backup = stack.backup.as_ref()?;
    let mut save = members(stack, names, &[schedule::endpoint(stack, names, saving.ordinal)]);
    save.push("--report".to_owned());
    let store = save.clone();
    save.extend((!saving.has_quorum).then(|| "--no-quorum".to_owned()));
    let more = Vec::from_iter((!saving.is_proven).then(|| "--no-drill".to_owned()));
    let mut spec = json!({ "activeDeadlineSeconds": schedule::LONGEST });
    schedule::run_once(&mut spec, stack);
    let mut pod = schedule::pod(stack, names, key, spec);
    Parts { save, store, more, is_proven: saving.is_proven }.add_to(
        &mut pod.body,
        stack,
        names,
        backup,
        &backup.pods()?,
    );
    // The database can grow until the pod has started.
    Some(disk::with_disk(pod, saving.bytes.saturating_add(saving.bytes / 32)))
}

/// A pod that takes a snapshot of this size from this tool, and stores it in the bucket under this name;
/// `None` if the stack has no bucket or no image.
pub fn storing_pod(stack: &Stack, names: &Names, name: &str, bytes: u64) -> Option<Object> {
    let backup = stack.backup.as_ref()?;
    let (mut pod, pods) = (receive::pod(stack, names, SAVER), backup.pods()?);
    let arguments = [format!("--to={}", backup.address_of(name))].into_iter().chain(tool::encoding(backup));
    let mut store = tool::container(stack, &pods, "forward", arguments.collect());
    store["name"] = json!("store");
    tool::open_bucket(&mut pod.body, &mut store, backup, &pods);
    pod.body["spec"]["containers"] = json!([store]);
    Some(disk::with_disk(pod, bytes))
}

/// The pod that records a choice of data in the bucket, with the credentials of the others.
pub fn recording_pod(stack: &Stack, names: &Names, choice: &Value) -> Option<Object> {
    let arguments = [format!("--choice={choice}")].into_iter().chain(members(stack, names, &[]));
    small_pod(stack, saver(names), stack.backup.as_ref()?, "record", arguments.collect())
}

/// The pod that tests a backup. It has the labels, the certificate and the credentials of the CronJob's pods.
pub fn testing_pod(stack: &Stack, names: &Names) -> Option<Object> {
    let backup = stack.backup.as_ref()?;
    let mut arguments = members(stack, names, &endpoints(stack, names));
    arguments.extend((!stack.hibernate).then(|| "--ask-members".to_owned()));
    arguments.push(format!("--delay={}", MINIMUM_AGE.as_secs()));
    // Only a streamer has to decrypt.
    let is_streamed = backup.schedule.as_ref().is_some_and(|schedule| schedule.continuous.is_some());
    arguments.extend(tool::public_keys(backup).filter(|_| is_streamed));
    let mut pod = small_pod(stack, saver(names), backup, "test", arguments)?;
    let spec = &mut pod.body["spec"];
    append(&mut spec["containers"][0]["volumeMounts"], [schedule::operator_mount(stack)]);
    append(&mut spec["volumes"], [schedule::operator(stack, names)]);
    Some(pod)
}

/// The pod that reads a bucket or a claim for this tool.
pub fn relay_pod(stack: &Stack, backup: &Backup, number: usize, hash: &str) -> Option<Object> {
    let key = key(&Names::of(stack), &format!("store-{number}"));
    let mut pod = small_pod(stack, key, backup, "relay", vec![format!("--hash={hash}")])?;
    pod.body["spec"]["activeDeadlineSeconds"] = json!(schedule::LONGEST);
    disk::reserve_nothing(&mut pod.body["spec"]);
    let volumes = pod.body["spec"]["volumes"].as_array_mut()?;
    for claim in volumes.iter_mut().filter_map(|volume| volume.get_mut("persistentVolumeClaim")) {
        claim["readOnly"] = json!(stack.only_reads(&backup.bucket));
    }
    Some(pod)
}

fn small_pod(
    stack: &Stack,
    key: ObjectKey,
    backup: &Backup,
    part: &str,
    mut arguments: Vec<String>,
) -> Option<Object> {
    let (pods, mut spec) =
        (backup.pods()?, json!({ "activeDeadlineSeconds": 600, "terminationGracePeriodSeconds": 1 }));
    spec["volumes"] = json!([{ "name": "incoming", "emptyDir": {} }]);
    schedule::run_once(&mut spec, stack);
    let mut pod = schedule::pod(stack, &Names::of(stack), key, spec);
    arguments.push(format!("--bucket={}", backup.bucket));
    let mut store = tool::container(stack, &pods, part, arguments);
    store["name"] = json!("store");
    tool::open_bucket(&mut pod.body, &mut store, backup, &pods);
    pod.body["spec"]["containers"] = json!([store]);
    Some(disk::with_disk(pod, 0))
}

/// The arguments that say which members to ask, and how.
pub fn members(stack: &Stack, names: &Names, urls: &[String]) -> Vec<String> {
    let mut arguments = vec![format!("--namespace={}", names.namespace), format!("--stack={}", names.stack)];
    arguments.extend(urls.iter().map(|url| format!("--endpoint={url}")));
    arguments.extend((stack.tls.clients != ClientTls::Off).then(|| format!("--certificate={CLIENT_TLS}")));
    arguments
}

/// How the containers of such a pod are started.
struct Parts {
    save: Vec<String>,
    store: Vec<String>,
    /// What follows the bucket among the arguments of `store`.
    more: Vec<String>,
    is_proven: bool,
}

impl Parts {
    fn add_to(self, pod: &mut Value, stack: &Stack, names: &Names, backup: &Backup, pods: &BucketPods) {
        let ours = |part: &str, arguments: Vec<String>| {
            let mut container = tool::container(stack, pods, part, arguments);
            append(&mut container["volumeMounts"], [schedule::operator_mount(stack)]);
            container
        };
        let spec = &mut pod["spec"];
        spec["initContainers"] = json!([ours("save", self.save)]);
        spec["volumes"] = json!([{ "name": "incoming", "emptyDir": {} }, schedule::operator(stack, names)]);
        // Long enough to delete the parts of an upload that is cut off.
        spec["terminationGracePeriodSeconds"] = json!(10);
        if self.is_proven {
            let Copy { restore, mut serve, volumes } = copy(stack, names, &format!("{SHARED}/{SNAPSHOT}"));
            serve["restartPolicy"] = json!("Always");
            append(&mut spec["initContainers"], [restore, serve]);
            append(&mut spec["volumes"], volumes);
        }
        let to = [format!("--bucket={}", backup.bucket)].into_iter().chain(tool::encoding(backup));
        let mut store = ours("store", self.store.into_iter().chain(to).chain(self.more).collect());
        tool::open_bucket(pod, &mut store, backup, pods);
        pod["spec"]["containers"] = json!([store]);
    }
}
