//! The Deployment that copies every change to the bucket.
//!
//! The streamer has the same credentials as a scheduled backup, and no Kubernetes permissions. It runs separately
//! from the guard, because the guard can become inactive, is recreated on every update, and needs the API server.

use std::collections::BTreeMap;

use serde_json::json;

use super::{
    Names, guard,
    jobs::{append, backup, disk, install, schedule, tool},
    labels,
};
use crate::{
    stack::Stack,
    value::object::{Kind, Object},
};

/// The disk space for buffering change log segments while the bucket is unreachable.
const SEGMENT_BUFFER_BYTES: u64 = 5 << 28;

/// The labels of the streamer's pod. They match no selector for members, jobs or the guard.
pub fn pod_labels(names: &Names) -> BTreeMap<String, String> {
    names.application_labels("etcdctl-stack-streamer")
}

/// Builds the streamer's Deployment. Returns `None` unless `backup.continuous` is set.
pub fn deployment(stack: &Stack, names: &Names) -> Option<Object> {
    let backup = stack.change_log_retention_seconds().and(stack.backup.as_ref())?;
    let pods = backup.pods()?;
    // The streamer discovers members through the headless Service, so scaling does not change its arguments.
    let mut arguments = backup::connection_arguments(stack, names, &[schedule::endpoint(stack, names, 0)]);
    arguments.push(format!("--service={}.{}.svc", names.peer_service().name, names.namespace));
    arguments.push(format!("--bucket={}", backup.bucket));
    arguments.extend(tool::encoding_arguments(backup));
    let mut container = tool::container(stack, &pods, "stream", arguments);
    append(&mut container["volumeMounts"], [schedule::operator_mount(stack)]);
    // The streamer must be able to hold several copies of a 64 MiB revision in memory.
    container["resources"]["limits"]["memory"] = json!("512Mi");
    let mut pod = guard::long_running_pod(stack, names, pod_labels(names));
    pod["spec"]["volumes"] =
        json!([{ "name": "incoming", "emptyDir": {} }, schedule::operator_volume(stack, names)]);
    tool::add_bucket_access(&mut pod, &mut container, backup, &pods);
    install::add_variables(&mut container, stack, names);
    guard::configure_long_running(&mut container);
    container["readinessProbe"]["periodSeconds"] = json!(2);
    let spec = &mut pod["spec"];
    spec["containers"] = json!([container]);
    spec["automountServiceAccountToken"] = json!(false);
    spec["terminationGracePeriodSeconds"] = json!(10);
    disk::limit_without_request(spec, stack.etcd.quota + SEGMENT_BUFFER_BYTES);
    // Normally the old pod runs until the new one has caught up. With encryption, we stop the old pod right away.
    // Otherwise, if the new pod failed to start, the old one could keep storing plaintext or using a withdrawn key.
    let unavailable = u8::from(!backup.encrypt_to.is_empty());
    let spec = json!({
        "replicas": u8::from(!stack.hibernate),
        "strategy": { "type": "RollingUpdate", "rollingUpdate": { "maxSurge": 1, "maxUnavailable": unavailable } },
        "revisionHistoryLimit": 2,
        "selector": { "matchLabels": pod_labels(names) },
        "template": pod,
    });
    Some(labels::object(stack, names, names.streamer(Kind::Deployment), json!({ "spec": spec })))
}
