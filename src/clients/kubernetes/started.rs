//! Finds the options of a running etcd member that another tool deployed. Uses the first source that works:
//!
//! 1. The process, read by a shell in the etcd container or in a debug container. This shows the effect of any
//!    start script, and an image that runs such a script has a shell.
//! 2. The beginning of the log, where etcd 3.5 and later list their arguments and environment variables.
//! 3. The pod spec, if it runs etcd directly and the ConfigMaps and Secrets that it uses are known to be
//!    unchanged since the container started.
//!
//! Each source gives arguments and environment variables, which may name a configuration file. They can contain
//! passwords, so the raw values never leave this module.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

use futures::future::join_all;
use serde_json::Value;

use super::{Error, Reader, exec, parse, path};
use crate::{
    desired::Names,
    value::{
        object::{Kind, NOT_SHOWN, ObjectKey, STACK_LABEL, etcd_container, items},
        options::{NEVER_SECRET, Started, Starts, Unseen},
    },
    world::observed::{ForeignPod, Pod},
};

mod config_file;
mod data_path;
mod process;
mod sources;
#[cfg(test)]
mod tests;

use process::Process;
use sources::Sources;

/// How much of a log is read. etcd logs its options first, but a start script's output may precede them.
const LOG_BYTES: usize = 1 << 20;

/// The minimum time for which a failure is cached. A run reads pods several times a second.
const RETRY_AFTER: Duration = Duration::from_secs(10);

/// Maps a container ID to the result of inspecting it and an expiry time. Only failures expire.
type Asked = BTreeMap<String, (Result<Started, Unseen>, Instant)>;
static ASKED: Mutex<Asked> = Mutex::new(BTreeMap::new());

/// A running etcd container.
struct Member<'a> {
    key: ObjectKey,
    pod: &'a Value,
    etcd: &'a Value,
    /// When the container started, as RFC 3339 in UTC, which can be compared as text.
    since: &'a str,
}

/// A shell that can see etcd's process.
struct Shell<'a> {
    container: &'a str,
    /// The etcd process's directory in `/proc`.
    folder: String,
}

impl Reader {
    /// Returns the options that etcd was started with in each pod.
    pub(super) async fn starts(&self, pods: &[Value]) -> Starts {
        let asked = pods.iter().map(async |pod| (key(pod).name, self.started(pod).await));
        join_all(asked).await.into_iter().collect()
    }

    /// Parses one of a stack's pods. If another tool created the pod, its spec may not show how etcd listens, so
    /// the options are read from the running member.
    pub(super) async fn member_pod(&self, names: &Names, mut pod: Value) -> Pod {
        let is_theirs = !names.inherited.is_nothing() && pod["metadata"]["labels"][STACK_LABEL].is_null();
        let mut peer_urls = None;
        if is_theirs
            && names.ordinal_named(&key(&pod).name).is_some()
            && let Ok(started) = self.started(&pod).await
        {
            pod["spec"] = started.pod(&pod["spec"]);
            peer_urls = started.options.get("initial-advertise-peer-urls").cloned();
        }
        let lacks = |(name, value): &(String, String)| pod["metadata"]["labels"][name] != *value;
        let missing_labels =
            names.selector().into_iter().filter(lacks).map(|(name, value)| format!("{name}={value}"));
        let foreign = is_theirs.then_some(ForeignPod { peer_urls });
        Pod { missing_labels: missing_labels.collect(), foreign, ..parse::pod(&pod) }
    }

    async fn started(&self, pod: &Value) -> Result<Started, Unseen> {
        let (member, id) = Member::of(pod).ok_or(Unseen::NotRunning)?;
        let asked = || ASKED.lock().unwrap_or_else(PoisonError::into_inner);
        let (known, now) = (asked().get(id).cloned(), Instant::now());
        if let Some((answer, _)) = known.filter(|(answer, until)| answer.is_ok() || now < *until) {
            return answer;
        }
        let answer = self.ask_member(&member).await;
        // Cache slow failures for longer, so that a run does not spend most of its time on an unresponsive node.
        let until = now + RETRY_AFTER.max(now.elapsed() * 10);
        asked().insert(id.to_owned(), (answer.clone(), until));
        answer
    }

    async fn ask_member(&self, member: &Member<'_>) -> Result<Started, Unseen> {
        let (sources, seen) =
            tokio::join!(self.sources(member, sources::variable_sources(member)), self.process(member));
        let (process, shell) = match seen {
            Ok((process, shell)) => (process, Ok(shell)),
            Err(reason) => match self.logged(member).await {
                Ok(process) => (process, Err(reason)),
                Err(of_log) => {
                    let unasked = |source| member.unasked(source, format!("{reason}, and {of_log}"));
                    (sources.process().map_err(unasked)?, Err(reason))
                }
            },
        };
        let mut secrets =
            sources.secrets(&process).map_err(|(source, reason)| member.unasked(source, reason))?;
        let mut options = process.options();
        // With a configuration file, etcd ignores all other arguments and variables.
        if let Some(path) = options.get("config-file").cloned() {
            let is_secret;
            (options, is_secret) = self.config_file(member, &path, shell).await?;
            secrets.extend(options.values().filter(|_| is_secret).cloned());
        }
        let path = data_path::of(&options, &process.links, member.etcd);
        let data_mounts = Some(data_path::mounts(member.etcd, &path));
        options.insert("data-dir".to_owned(), path);
        Ok(Started {
            options: shown(options, &secrets),
            variables: sources.other_variables(&process),
            data_mounts,
            user: process.user(),
        })
    }

    /// Reads etcd's process from `/proc`, trying each container that can see it. Returns the last error if all
    /// fail.
    async fn process<'a>(&self, member: &Member<'a>) -> Result<(Process, Shell<'a>), String> {
        let mut reason = String::new();
        for container in member.shells() {
            let whose = if container == member.container() { "own" } else { "any" };
            let printed = exec::run(&self.http, &member.key, container, process::SCRIPT, &[whose]).await;
            match printed.map_err(|error| no_shell(&error)).and_then(|text| Process::printed(&text)) {
                Ok((process, folder)) => return Ok((process, Shell { container, folder })),
                Err(why) => reason = why,
            }
        }
        Err(reason)
    }

    /// Reconstructs etcd's arguments and variables from its log.
    async fn logged(&self, member: &Member<'_>) -> Result<Process, String> {
        let query = format!("container={}&limitBytes={LOG_BYTES}", member.container());
        let log = match self.http.get(&format!("{}/log?{query}", path::object(&member.key))).await {
            Ok(answer) => answer.body,
            Err(Error::Forbidden(_)) => return Err("the permission to read its log is missing".to_owned()),
            Err(error) => return Err(format!("its log cannot be read ({error})")),
        };
        Process::logged(log.as_str().unwrap_or_default()).ok_or("its log does not show its start".to_owned())
    }

    /// Returns the options in etcd's configuration file, and whether the file may come from a Secret.
    async fn config_file(
        &self,
        member: &Member<'_>,
        path: &str,
        shell: Result<Shell<'_>, String>,
    ) -> Result<(BTreeMap<String, String>, bool), Unseen> {
        let unasked = |reason: String| member.unasked("a configuration file".to_owned(), reason);
        let places = sources::file_sources(member, path);
        let is_secret = places.iter().any(|(object, _)| object.kind == Kind::Secret);
        let sources = self.sources(member, places.iter().map(|(object, _)| object.clone())).await;
        let text = match (sources.file(&places)?, shell) {
            (Some(text), _) => text,
            (None, Ok(Shell { container, folder })) => {
                let file = format!("{folder}/{}/{path}", if path.starts_with('/') { "root" } else { "cwd" });
                let read = exec::run(&self.http, &member.key, container, "cat \"$1\"", &[&file]).await;
                read.map_err(|error| unasked(format!("that file cannot be read ({error})")))?
            }
            (None, Err(reason)) => return Err(unasked(reason)),
        };
        let options =
            config_file::options(&text).ok_or_else(|| unasked("that file is not valid YAML".to_owned()));
        Ok((options?, is_secret))
    }

    async fn sources<'a>(
        &self,
        member: &'a Member<'a>,
        keys: impl Iterator<Item = ObjectKey>,
    ) -> Sources<'a> {
        let keys: BTreeSet<ObjectKey> = keys.collect();
        let read = keys.into_iter().map(async |key| {
            let found = self.get(&key).await.map_err(|error| error.to_string());
            (key, found)
        });
        Sources { member, objects: join_all(read).await.into_iter().collect() }
    }
}

impl<'a> Member<'a> {
    /// Returns the pod's etcd container and its container ID, or `None` if it is not running.
    fn of(pod: &'a Value) -> Option<(Self, &'a str)> {
        let etcd = etcd_container(pod, "/spec/containers")?;
        let status = items(&pod["status"]["containerStatuses"]).find(|one| one["name"] == etcd["name"])?;
        let since = status["state"]["running"]["startedAt"].as_str()?;
        Some((Member { key: key(pod), pod, etcd, since }, status["containerID"].as_str()?))
    }

    fn container(&self) -> &'a str {
        self.etcd["name"].as_str().unwrap_or_default()
    }

    /// Lists the containers that can see etcd's process: the etcd container, then any running `kubectl debug`
    /// containers that target it.
    fn shells(&self) -> Vec<&'a str> {
        let runs = |name: &&str| {
            let mut all = items(&self.pod["status"]["ephemeralContainerStatuses"]);
            all.any(|one| one["name"] == *name && one["state"]["running"].is_object())
        };
        let added = items(&self.pod["spec"]["ephemeralContainers"]);
        let added = added.filter(|one| one["targetContainerName"] == self.container());
        [self.container()]
            .into_iter()
            .chain(added.filter_map(|one| one["name"].as_str()).filter(runs))
            .collect()
    }

    fn unasked(&self, source: String, reason: String) -> Unseen {
        Unseen::Unasked { container: self.container().to_owned(), source, reason }
    }
}

fn key(pod: &Value) -> ObjectKey {
    let text = |field: &str| pod["metadata"][field].as_str().unwrap_or_default();
    ObjectKey::new(Kind::Pod, text("namespace"), text("name"))
}

/// Explains why a script did not run, shortening the container runtime's verbose errors.
fn no_shell(error: &Error) -> String {
    match error.to_string() {
        text if text.contains("/bin/sh") && text.contains("no such file") => {
            "its image has no shell".to_owned()
        }
        text if text.contains("403 Forbidden") => {
            "the permission to run commands in its pod is missing".to_owned()
        }
        text => format!("a command in its pod failed ({text})"),
    }
}

/// Redacts the options that contain values from Secrets, and adds etcd's default listen URLs where none are set.
fn shown(mut options: BTreeMap<String, String>, secrets: &[String]) -> BTreeMap<String, String> {
    // A short secret must match the whole value, because it could occur in other values by chance.
    let is_in = |value: &str, secret: &String| value == secret || secret.len() >= 6 && value.contains(secret);
    for (name, value) in &mut options {
        if !NEVER_SECRET.contains(&name.as_str()) && secrets.iter().any(|secret| is_in(value, secret)) {
            *value = NOT_SHOWN.to_owned();
        }
    }
    for (name, port) in [("listen-client-urls", 2379), ("listen-peer-urls", 2380)] {
        options.entry(name.to_owned()).or_insert_with(|| format!("http://localhost:{port}"));
    }
    options
}
