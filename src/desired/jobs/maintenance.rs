//! The CronJob that defragments the members. It only needs etcd's own image.
//!
//! Init containers run in order, and the pod stops at the first failure. We alternate health checks with
//! defragmentations, so members are defragmented one at a time, and only if all of them are healthy.
//! <https://etcd.io/docs/v3.6/op-guide/maintenance/#defragmentation>

use std::time::Duration;

use serde_json::{Value, json};

use super::{
    receive,
    schedule::{self, CLIENT_TLS, endpoints},
};
use crate::{
    desired::{Names, stateful_set},
    stack::{ClientTls, Maintenance, Stack},
    value::{object::Object, policy_delay::POLICY_DELAY, quantity::Quantity},
};

/// The CPU limit for etcdctl, which mostly waits. It is low because members may use most of a ResourceQuota.
pub(super) const CPU_LIMIT: Quantity = Quantity::milli(250);

/// Builds the defragmentation CronJob.
pub fn defragment(stack: &Stack, names: &Names, maintenance: &Maintenance) -> Object {
    let urls = endpoints(stack, names);
    let mut containers: Vec<Value> = urls
        .iter()
        .enumerate()
        .rev()
        .flat_map(|(ordinal, url)| {
            let timeout = format!("--command-timeout={}s", maintenance.timeout);
            // A NetworkPolicy may take a while to admit a new pod. etcdctl redials until it times out, so we give
            // the first check longer timeouts.
            let first_check_timeouts = timeout_flags(POLICY_DELAY);
            let mut check = vec!["endpoint", "health"];
            if ordinal + 1 == urls.len() {
                check.extend(first_check_timeouts.iter().map(String::as_str));
            }
            [
                etcdctl_container(stack, &format!("check-{ordinal}"), &check, &urls.join(",")),
                etcdctl_container(stack, &format!("defragment-{ordinal}"), &["defrag", &timeout], url),
            ]
        })
        .collect();
    let last = containers.pop();
    let pod = json!({
        "initContainers": containers,
        "containers": [last],
        "volumes": [schedule::operator_volume(stack, names)],
    });
    schedule::cron_job(stack, names, names.defragment(), &maintenance.defragment, pod)
}

/// Returns etcdctl's flags for the dial timeout and the command timeout.
pub(super) fn timeout_flags(limit: Duration) -> [String; 2] {
    ["dial", "command"].map(|kind| format!("--{kind}-timeout={}s", limit.as_secs()))
}

/// A container that runs one command of etcdctl, with the admin certificate.
pub(super) fn etcdctl_container(stack: &Stack, name: &str, command: &[&str], endpoints: &str) -> Value {
    let mut arguments: Vec<String> = command.iter().map(|part| (*part).to_owned()).collect();
    arguments.push(format!("--endpoints={endpoints}"));
    if stack.tls.clients != ClientTls::Off {
        let files = [("cacert", "ca.crt"), ("cert", "tls.crt"), ("key", "tls.key")];
        arguments.extend(files.map(|(flag, file)| format!("--{flag}={CLIENT_TLS}/{file}")));
    }
    let mut limits = json!({ "memory": "128Mi" });
    // If members have a CPU limit, a ResourceQuota may require one on every container.
    if let Some(limit) = stack.resources.limits.get("cpu") {
        limits["cpu"] = json!(CPU_LIMIT.min(*limit));
    }
    let mounts = json!([schedule::operator_mount(stack)]);
    let mut container = receive::container(stack, name, "etcdctl", json!(arguments), mounts);
    container["resources"] = json!({ "requests": { "cpu": "10m", "memory": "32Mi" }, "limits": limits });
    container["securityContext"] = stateful_set::restricted_security_context();
    container
}
