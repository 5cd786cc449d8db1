//! Hides the arguments of hooks, probes and other people's containers, where other tools often put credentials.
//!
//! A member that this tool configures has no hook and no `exec` probe, so nothing of ours is hidden.

use crate::value::reason::Reason;
use serde_json::{Value, json};

use super::{
    command::Command,
    object::{NOT_SHOWN, etcd_container},
};

const HOOKS: [&str; 2] = ["/lifecycle/preStop", "/lifecycle/postStart"];
const PROBES: [&str; 3] = ["/livenessProbe", "/readinessProbe", "/startupProbe"];

/// How the kubelet begins the result of a failed HTTP or TCP probe.
const NETWORK_PROBE_RESULTS: [&str; 3] = ["Get \"", "HTTP probe failed", "dial tcp"];

/// Precedes the latest message once the kubelet has merged many similar Events into one.
const COMBINED_EVENTS_PREFIX: &str = "(combined from similar events): ";

/// Returns the program that a command line starts with, or [`NOT_SHOWN`] if the first word is not a plain path.
pub(crate) fn program(command: &str) -> &str {
    let is_path = |word: &&str| word.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));
    command.split_whitespace().next().filter(is_path).unwrap_or(NOT_SHOWN)
}

/// Reduces each command in a pod spec's hooks and probes to its program, and hides the paths of HTTP hooks.
pub(crate) fn hide_arguments(pod_spec: &mut Value) {
    for list in ["containers", "initContainers"] {
        let containers = pod_spec.get_mut(list).and_then(Value::as_array_mut);
        containers.into_iter().flatten().for_each(hide_in_container);
    }
}

fn hide_in_container(container: &mut Value) {
    for handler in HOOKS.iter().chain(&PROBES) {
        if let Some(command) = container.pointer_mut(&format!("{handler}/exec/command")) {
            reduce_to_program(command);
        }
    }
    for hook in HOOKS {
        if let Some(path) = container.pointer_mut(&format!("{hook}/httpGet/path")) {
            *path = json!(NOT_SHOWN);
        }
    }
}

fn reduce_to_program(command: &mut Value) {
    let program = program(command[0].as_str().unwrap_or_default());
    if *command != json!([program]) {
        *command = json!([program, NOT_SHOWN]);
    }
}

/// Reduces a container's `command` to its program, and hides its `args`.
pub(crate) fn hide_command_line(container: &mut Value) {
    container.get_mut("command").into_iter().for_each(reduce_to_program);
    if let Some(arguments) = container.get_mut("args") {
        *arguments = json!([NOT_SHOWN]);
    }
}

/// Hides the command line of every container in a member's pod spec except etcd's, whose options a plan has to read.
pub(crate) fn hide_sidecar_command_lines(pod_spec: &mut Value) {
    let etcd = etcd_container(pod_spec, "/containers").map(|etcd| etcd["name"].clone());
    for list in ["containers", "initContainers"] {
        let containers = pod_spec.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten();
        containers.filter(|container| Some(&container["name"]) != etcd.as_ref()).for_each(hide_command_line);
    }
}

/// Hides the parts of an Event or a container's state that may quote a container's command line, or a hook's or a
/// probe's command and output.
pub(crate) fn redact_kubelet_message(reason: &str, message: &str) -> String {
    match reason {
        "FailedPreStopHook" | "FailedPostStartHook" => NOT_SHOWN.to_owned(),
        "PreStopHookError" | "PostStartHookError" => NOT_SHOWN.to_owned(),
        "Unhealthy" | "ProbeWarning" => without_exec_result(message),
        // An Event such as `FailedSync` repeats the error of a hook under its own reason.
        _ if message.contains("lifecycle hook (") => NOT_SHOWN.to_owned(),
        _ => without_failed_command(message),
    }
}

/// Applies [`redact_kubelet_message`] to the state of each container in a pod's status.
pub(crate) fn redact_pod_status(status: &mut Value) {
    for list in ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] {
        let containers = status.get_mut(list).and_then(Value::as_array_mut);
        containers.into_iter().flatten().for_each(redact_container_status);
    }
}

/// Applies [`redact_kubelet_message`] to a container's current and last state.
pub(crate) fn redact_container_status(container: &mut Value) {
    for place in ["/state/waiting", "/state/terminated", "/lastState/terminated"] {
        let Some(state) = container.pointer_mut(place) else { continue };
        let reason = state["reason"].as_str().unwrap_or_default();
        // Once a process has run, the termination message is its own output, from which faults are diagnosed.
        let is_from_kubelet = place == "/state/waiting"
            || matches!(reason.into(), Reason::StartError | Reason::ContainerCannotRun);
        if let Some(message) = state["message"].as_str().filter(|_| is_from_kubelet) {
            state["message"] = json!(redact_kubelet_message(reason, message));
        }
    }
}

/// Reduces the command in a container runtime's `exec: "COMMAND": REASON` to its program. The runtime quotes the first
/// item of `command`, which is a whole command line if someone forgot to split it. The reason may repeat that item.
fn without_failed_command(message: &str) -> String {
    let Some((before, command)) = message.split_once("exec: \"").or_else(|| message.split_once("exec: \\\""))
    else {
        return message.to_owned();
    };
    let command = command.split_once("\": ").map_or(command, |(command, _)| command.trim_end_matches('\\'));
    let program = program(command);
    if program == command { message.to_owned() } else { format!("{before}exec: {program} {NOT_SHOWN}") }
}

/// Keeps the result in a message such as `Liveness probe failed: RESULT` only if it is from an HTTP or TCP probe.
pub(crate) fn without_exec_result(message: &str) -> String {
    let message = message.trim_start_matches(COMBINED_EVENTS_PREFIX);
    match message.split_once(": ") {
        Some((failure, result)) if !NETWORK_PROBE_RESULTS.iter().any(|start| result.starts_with(start)) => {
            format!("{failure}: {NOT_SHOWN}")
        }
        _ => message.to_owned(),
    }
}

/// Returns the command that prints a pod's `preStop` hooks in full.
pub(crate) fn command_to_show(namespace: &str, pod: &str) -> Command {
    let hooks = "jsonpath={.spec.containers[*].lifecycle.preStop}";
    Command::kubectl(["--namespace", namespace, "get", "pod", pod, "--output", hooks])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_show_only_the_results_of_network_probes() {
        for (reason, message) in [
            ("Unhealthy", "Readiness probe failed: command \"sh -c A=hunter2 check\" timed out"),
            ("Unhealthy", "Liveness probe failed: command timed out: \"sh -c A=hunter2 check\""),
            ("Failed", "Error: exec: \"/save --key=hunter2\": stat /save --key=hunter2: no such file"),
            ("FailedSync", "error: Exec lifecycle hook ([sh -c join hunter2]) for Container \"etcd\" failed"),
            ("ProbeWarning", "Startup probe warning: logged in with hunter2"),
            (
                "FailedPreStopHook",
                "Exec lifecycle hook ([sh -c leave hunter2]) for Container \"etcd\" failed",
            ),
        ] {
            assert!(!redact_kubelet_message(reason, message).contains("hunter2"), "{message}");
        }
        for (reason, message) in [
            ("Unhealthy", "Liveness probe failed: Get \"https://10.0.0.1:2379/livez\": EOF"),
            ("Unhealthy", "Readiness probe failed: HTTP probe failed with statuscode: 503"),
            ("Failed", "Error: exec: \"sh\": executable file not found in $PATH"),
            ("FailedMount", "MountVolume.SetUp failed: secret \"peer\" not found"),
        ] {
            assert_eq!(redact_kubelet_message(reason, message), message);
            if reason == "Unhealthy" {
                let combined = format!("(combined from similar events): {message}");
                assert_eq!(redact_kubelet_message(reason, &combined), message);
            }
        }
    }

    #[test]
    fn only_the_programs_of_hooks_and_probes_are_kept() {
        let spec = |script: Value, assignment: Value, path: &str| {
            json!({ "containers": [{
                "lifecycle": { "preStop": { "exec": { "command": script } }, "postStart": { "httpGet": { "path": path } } },
                "livenessProbe": { "exec": { "command": assignment } },
                "readinessProbe": { "exec": { "command": ["/ready.sh"] } },
                "startupProbe": { "httpGet": { "path": "/livez" } },
            }] })
        };
        let mut seen = spec(json!(["sh", "-c", "leave hunter2"]), json!(["A=hunter2 check"]), "/?t=hunter2");
        hide_arguments(&mut seen);
        assert_eq!(seen, spec(json!(["sh", NOT_SHOWN]), json!([NOT_SHOWN, NOT_SHOWN]), NOT_SHOWN));
    }
}
