//! The options that members are actually running with, for clusters that another tool created.
//!
//! The StatefulSet is not enough: options may come from a ConfigMap, a configuration file or a script, and those may
//! have changed since etcd started. So we inspect the running member, and turn the result into [a container
//! spec](Started::container) that sets every option explicitly. Both `init --from` and the planner read that spec.

use std::{collections::BTreeMap, mem::discriminant};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{LIMITS_ON_ACCESS, NEVER_SECRET, is_under_mount, option_of_variable, variable_for_option};
use crate::value::{
    command::Command,
    message::{Message, message},
    object::{NOT_SHOWN, Object, etcd_container, items},
};

/// Each member's startup options, or the reason why they are unknown, by pod name.
pub type Starts = BTreeMap<String, Result<Started, Unseen>>;

/// The options that a member was started with.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Started {
    /// The options that are set, named without leading dashes. Values from a Secret are replaced with [`NOT_SHOWN`].
    /// `data-dir` is the directory that etcd actually uses, even if the option was not set.
    pub options: BTreeMap<String, String>,
    /// The variables in [`OF_GO`](super::OF_GO) and [`OF_STOP_HOOKS`](super::OF_STOP_HOOKS) that the pod sets.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub variables: BTreeMap<String, String>,
    /// The pod's volume mounts that contain `data-dir`, or `None` if they were not read. They come from the pod,
    /// because the template may have changed since the pod was created.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data_mounts: Option<Vec<Value>>,
    /// The user ID of the etcd process, or `None` if it was not read. The ID can come from the image instead of the pod
    /// spec. This field is not serialized.
    #[serde(skip)]
    pub user: Option<i64>,
}

impl Started {
    /// Returns a rewritten copy of the container `declared`. The copy runs etcd directly, and sets each option through
    /// an environment variable.
    pub fn container(&self, declared: &Value) -> Value {
        let options = self.options.iter().map(|(name, value)| (variable_for_option(name), value.clone()));
        let known: BTreeMap<String, String> = options.chain(self.variables.clone()).collect();
        let is_other = |name: &str| !known.contains_key(name) && option_of_variable(name).is_none();
        let others = items(&declared["env"]).filter(|entry| entry["name"].as_str().is_some_and(is_other));
        let known = known.iter().map(|(name, value)| json!({ "name": name, "value": value }));
        let mut container = declared.as_object().cloned().unwrap_or_default();
        container.retain(|field, _| field != "args" && field != "envFrom");
        container.insert("command".to_owned(), json!(["etcd"]));
        container.insert("env".to_owned(), others.cloned().chain(known).collect());
        if let Some((path, mounts)) = self.options.get("data-dir").zip(self.data_mounts.as_ref()) {
            let others = items(&declared["volumeMounts"]).filter(|mount| !is_under_mount(path, mount));
            container.insert("volumeMounts".to_owned(), mounts.iter().chain(others).cloned().collect());
        }
        if let Some(user) = self.user {
            container.entry("securityContext").or_insert(Value::Null)["runAsUser"] = json!(user);
        }
        container.into()
    }

    /// Returns a copy of a pod spec with its etcd container rewritten by [`container`](Started::container).
    pub fn pod(&self, spec: &Value) -> Value {
        let mut changed = spec.clone();
        let etcd = etcd_container(spec, "/containers");
        let containers = changed.get_mut("containers").and_then(Value::as_array_mut).into_iter().flatten();
        containers
            .filter(|container| Some(&**container) == etcd)
            .for_each(|container| *container = self.container(container));
        changed
    }

    /// Returns a copy of a StatefulSet with its etcd container rewritten by [`container`](Started::container).
    pub fn stateful_set(&self, declared: &Object) -> Object {
        let mut changed = declared.clone();
        if let Some(spec) = changed.body.pointer_mut("/spec/template/spec") {
            *spec = self.pod(spec);
        }
        changed
    }

    /// Removes everything that planning does not need, because users share saved plans and recordings.
    pub fn for_plans(mut self) -> Started {
        self.options.retain(|name, value| match name.as_str() {
            name if NEVER_SECRET.contains(&name) || name == "wal-dir" => true,
            // For the access control options, a plan only needs to know that they are set.
            name => {
                *value = NOT_SHOWN.to_owned();
                LIMITS_ON_ACCESS.contains(&name) || name == "trusted-ca-file"
            }
        });
        self.variables.clear();
        self
    }
}

/// Why the options of a member are unknown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Unseen {
    /// The etcd container is not running.
    NotRunning,
    /// Options may be set outside the pod spec, and we could not inspect the etcd process.
    Unasked {
        /// The name of the etcd container.
        container: String,
        /// Where other options may come from, such as "a start script".
        source: String,
        /// Why the process could not be inspected.
        reason: String,
    },
    /// The configuration file may have changed since etcd loaded it.
    Changed {
        /// The object that contains the file, such as `ConfigMap/etcd`.
        object: String,
    },
}

/// A reason not to adopt a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// A description of the problem.
    pub why: String,
    /// Advice on how to fix the problem.
    pub help: Message,
}

/// Returns a `Refusal` for the running members whose options are unknown, since they block adoption. Pods with the same
/// kind of problem share one `Refusal`.
pub fn unseen(namespace: &str, starts: &Starts) -> Vec<Refusal> {
    let mut kinds: Vec<(&Unseen, Vec<&str>)> = Vec::new();
    for (pod, why) in starts.iter().filter_map(|(pod, start)| Some((pod, start.as_ref().err()?))) {
        match kinds.iter_mut().find(|(other, _)| discriminant(*other) == discriminant(why)) {
            Some((_, pods)) => pods.push(pod),
            None => kinds.push((why, vec![pod])),
        }
    }
    kinds.into_iter().filter_map(|(why, pods)| unknown_options_refusal(namespace, why, &pods)).collect()
}

fn unknown_options_refusal(namespace: &str, why: &Unseen, pods: &[&str]) -> Option<Refusal> {
    let unknown = format!("the options of {} are unknown", pods.join(", "));
    match why {
        Unseen::NotRunning => None,
        Unseen::Unasked { container, source, reason } => Some(Refusal {
            why: format!(
                "{unknown}: {source} may set some options, and the etcd process cannot be inspected because {reason}"
            ),
            help: message!(
                "to inspect the etcd process, the tool needs the permissions in deploy/adopt.yaml and a \
                 shell in etcd's process namespace. To add a shell without a restart, run {debug}",
                debug = debug_shell_commands(namespace, container, pods)
            ),
        }),
        Unseen::Changed { object } => Some(Refusal {
            why: format!(
                "{unknown}: `{object}`, which holds etcd's configuration file, was changed after etcd started"
            ),
            help: message!(
                "check that the file still has the `data-dir` and `wal-dir` that the members use. Then restart \
                 one member at a time, and wait until each is serving clients again: {restart}",
                restart = kubectl_for_each_pod(namespace, pods, |kubectl, pod| kubectl
                    .args(["delete", "pod", pod]))
            ),
        }),
    }
}

/// Returns `kubectl debug` commands that add a container to each pod, with a shell that can see the etcd process.
pub(crate) fn debug_shell_commands(namespace: &str, container: &str, pods: &[impl AsRef<str>]) -> Message {
    kubectl_for_each_pod(namespace, pods, |kubectl, pod| {
        let debug = kubectl.args(["debug", pod]).arg(format!("--target={container}"));
        debug.syntax("--profile=general --image=busybox -- sleep 86400")
    })
}

/// Lists one command for each pod. `complete` gets a kubectl command that only has the namespace, and the pod's name.
fn kubectl_for_each_pod(
    namespace: &str,
    pods: &[impl AsRef<str>],
    complete: impl Fn(Command, &str) -> Command,
) -> Message {
    let kubectl = Command::kubectl(["--namespace", namespace]);
    Message::join(pods.iter().map(|pod| complete(kubectl.clone(), pod.as_ref())), ", then ")
}
