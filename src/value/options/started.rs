//! The options that a member of another tool was started with, wherever they were set, or why
//! they are unknown.
//!
//! A StatefulSet does not show them all: it may name a ConfigMap, a configuration file or a script,
//! and any of these may have changed since. So the member is asked, and its answer is written as
//! [a container](Started::container) that sets every option in the open. `init --from` and plans both
//! read that container.

use std::{collections::BTreeMap, mem::discriminant};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{LIMITS_ON_ACCESS, NEVER_SECRET, in_capitals, is_below, option_of_variable};
use crate::value::object::{NOT_SHOWN, Object, etcd_container, items};

/// What each member was started with, by the name of its pod.
pub type Starts = BTreeMap<String, Result<Started, Unseen>>;

/// What a member was started with.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Started {
    /// Every option that is set, named without dashes. A value from a Secret is [`NOT_SHOWN`]. `data-dir` is where
    /// the process writes, whether or not it was set.
    pub options: BTreeMap<String, String>,
    /// Those of [`OF_GO`](super::OF_GO) and [`OF_STOP_HOOKS`](super::OF_STOP_HOOKS) that its pod sets.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub variables: BTreeMap<String, String>,
    /// The mounts of its pod that `data-dir` is in. The template may have changed since the pod was made. `None` if
    /// they were not read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data_mounts: Option<Vec<Value>>,
}

impl Started {
    /// The same container, as if it ran etcd itself with each option as a variable.
    pub fn container(&self, declared: &Value) -> Value {
        let options = self.options.iter().map(|(name, value)| (in_capitals(name), value.clone()));
        let known: BTreeMap<String, String> = options.chain(self.variables.clone()).collect();
        let is_other = |name: &str| !known.contains_key(name) && option_of_variable(name).is_none();
        let others = items(&declared["env"]).filter(|one| one["name"].as_str().is_some_and(is_other));
        let known = known.iter().map(|(name, value)| json!({ "name": name, "value": value }));
        let mut container = declared.as_object().cloned().unwrap_or_default();
        container.retain(|field, _| field != "args" && field != "envFrom");
        container.insert("command".to_owned(), json!(["etcd"]));
        container.insert("env".to_owned(), others.cloned().chain(known).collect());
        if let Some((path, mounts)) = self.options.get("data-dir").zip(self.data_mounts.as_ref()) {
            let others = items(&declared["volumeMounts"]).filter(|mount| !is_below(path, mount));
            container.insert("volumeMounts".to_owned(), mounts.iter().chain(others).cloned().collect());
        }
        container.into()
    }

    /// The same `spec` of a pod, with [that container](Started::container).
    pub fn pod(&self, spec: &Value) -> Value {
        let mut changed = spec.clone();
        let etcd = etcd_container(spec, "/containers");
        let containers = changed.get_mut("containers").and_then(Value::as_array_mut).into_iter().flatten();
        containers.filter(|one| Some(&**one) == etcd).for_each(|one| *one = self.container(one));
        changed
    }

    /// The same StatefulSet, with [that container](Started::container).
    pub fn stateful_set(&self, declared: &Object) -> Object {
        let mut changed = declared.clone();
        if let Some(spec) = changed.body.pointer_mut("/spec/template/spec") {
            *spec = self.pod(spec);
        }
        changed
    }

    /// Only what a plan reads, because plans and recordings are passed around.
    pub fn for_plans(mut self) -> Started {
        self.options.retain(|name, value| match name.as_str() {
            name if NEVER_SECRET.contains(&name) || name == "wal-dir" => true,
            // It only matters that these are set.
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
    /// Its container does not run.
    NotRunning,
    /// Its pod does not show them all, and it could not be asked.
    Unasked {
        /// The name of its container.
        container: String,
        /// What may set options: "a start script".
        source: String,
        /// Why its process could not be read.
        reason: String,
    },
    /// Its configuration file may no longer be the one that it loaded.
    Changed {
        /// The object with that file: `ConfigMap/etcd`.
        object: String,
    },
}

/// A reason not to adopt a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// What is wrong.
    pub why: String,
    /// What to do.
    pub help: String,
}

/// One refusal for each kind of reason why the options of running members are unknown.
pub fn unseen(namespace: &str, starts: &Starts) -> Vec<Refusal> {
    let mut kinds: Vec<(&Unseen, Vec<&str>)> = Vec::new();
    for (pod, why) in starts.iter().filter_map(|(pod, start)| Some((pod, start.as_ref().err()?))) {
        match kinds.iter_mut().find(|(other, _)| discriminant(*other) == discriminant(why)) {
            Some((_, pods)) => pods.push(pod),
            None => kinds.push((why, vec![pod])),
        }
    }
    kinds.into_iter().filter_map(|(why, pods)| refusal(namespace, why, &pods)).collect()
}

fn refusal(namespace: &str, why: &Unseen, pods: &[&str]) -> Option<Refusal> {
    let unknown = format!("the options of {} are unknown", pods.join(", "));
    match why {
        Unseen::NotRunning => None,
        Unseen::Unasked { container, source, reason } => Some(Refusal {
            why: format!("{unknown}: {source} may set some, and etcd cannot be asked, because {reason}"),
            help: format!(
                "the tool needs the permissions in deploy/adopt.yaml, and a shell that can see etcd's process. \
                 This adds such a shell without a restart: {}",
                with_a_shell(namespace, container, pods)
            ),
        }),
        Unseen::Changed { object } => Some(Refusal {
            why: format!(
                "{unknown}: `{object}`, which holds etcd's configuration file, was changed after etcd started"
            ),
            help: format!(
                "check that the file still has the `data-dir` and `wal-dir` that the members use. Then restart \
                 one member at a time, and wait until it serves again: {}",
                for_each(namespace, pods, |pod| format!("delete pod {pod}"))
            ),
        }),
    }
}

/// The commands that give these pods a shell which sees etcd's process.
pub(crate) fn with_a_shell(namespace: &str, container: &str, pods: &[impl AsRef<str>]) -> String {
    let debug = |pod: &str| {
        format!("debug {pod} --target={container} --profile=general --image=busybox -- sleep 86400")
    };
    for_each(namespace, pods, debug)
}

fn for_each(namespace: &str, pods: &[impl AsRef<str>], command: impl Fn(&str) -> String) -> String {
    let all = pods.iter().map(|pod| format!("`kubectl --namespace {namespace} {}`", command(pod.as_ref())));
    all.collect::<Vec<_>>().join(", then ")
}
