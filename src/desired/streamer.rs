//! The Deployment that copies every change to the bucket.
//!
//! Its pod has what that of a scheduled backup has, and no permissions in Kubernetes. It does not share the
//! guard's pod, which stands down, is recreated on every update, and needs the API server.

use std::collections::BTreeMap;

use serde_json::json;

use super::{
    Names, guard,
    jobs::{append, backup, disk, schedule, tool},
    labels,
};
use crate::{
    stack::Stack,
    value::object::{Kind, Object},
};

/// How much its segments may take while the bucket is down.
const SEGMENTS: u64 = 5 << 28;

/// Nothing that selects members, jobs or the guard selects it by these.
pub fn pod_labels(names: &Names) -> BTreeMap<String, String> {
    [("app.kubernetes.io/name", "etcdctl-stack-streamer"), ("app.kubernetes.io/instance", &names.stack)]
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .into()
}

/// `None` without `backup.continuous`.
pub fn deployment(stack: &Stack, names: &Names) -> Option<Object> {
    let backup = stack.continuous().and(stack.backup.as_ref())?;
    let pods = backup.pods()?;
    // It finds the members by their Service, so it need not change when their number does.
    let mut arguments = backup::members(stack, names, &[schedule::endpoint(stack, names, 0)]);
    arguments.push(format!("--service={}.{}.svc", names.peer_service().name, names.namespace));
    arguments.push(format!("--bucket={}", backup.bucket));
    arguments.extend(tool::encoding(backup));
    let mut container = tool::container(stack, &pods, "stream", arguments);
    append(&mut container["volumeMounts"], [schedule::operator_mount(stack)]);
    // A revision of 64 MiB is in memory several times.
    container["resources"]["limits"]["memory"] = json!("512Mi");
    let mut pod = guard::lasting_pod(stack, names, pod_labels(names));
    pod["spec"]["volumes"] =
        json!([{ "name": "incoming", "emptyDir": {} }, schedule::operator(stack, names)]);
    tool::open_bucket(&mut pod, &mut container, backup, &pods);
    guard::serving(&mut container);
    container["readinessProbe"]["periodSeconds"] = json!(2);
    let spec = &mut pod["spec"];
    (spec["containers"], spec["automountServiceAccountToken"]) = (json!([container]), json!(false));
    spec["terminationGracePeriodSeconds"] = json!(10);
    disk::request(spec, disk::needed(spec, stack.etcd.quota + SEGMENTS));
    disk::reserve_nothing(spec);
    // The old pod runs until the new one has caught up. With encryption it must not, or it would keep
    // storing plain data, or use a key that was withdrawn, while the new one cannot start.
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
