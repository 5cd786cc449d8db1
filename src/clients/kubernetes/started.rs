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

/// The minimum time for which a failure is cached. Failures are cached because a run reads pods several times a
/// second.
const RETRY_AFTER: Duration = Duration::from_secs(10);

/// Maps a container ID to the result of inspecting it and an expiry time. Only failures expire.
type InspectionCache = BTreeMap<String, (Result<Started, Unseen>, Instant)>;
static INSPECTION_CACHE: Mutex<InspectionCache> = Mutex::new(BTreeMap::new());

/// A running etcd container.
struct Member<'a> {
    key: ObjectKey,
    pod: &'a Value,
    etcd: &'a Value,
    /// When the container started, as RFC 3339 in UTC, which can be compared as text.
    started_at: &'a str,
}

/// The contents of etcd's configuration file.
struct ConfigFile {
    options: BTreeMap<String, String>,
    /// Whether the file may come from a Secret.
    is_secret: bool,
}

/// A shell that can see etcd's process.
struct Shell<'a> {
    container: &'a str,
    /// The etcd process's directory in `/proc`.
    proc_dir: String,
}

/// This option is never hidden: the member list shows the same URLs, and `release` may have to restore them.
const ADVERTISED_PEER_URLS: &str = "initial-advertise-peer-urls";

impl Reader {
    /// Returns the options that etcd was started with in each pod.
    pub(super) async fn read_startup_options(&self, pods: &[Value]) -> Starts {
        let inspections =
            pods.iter().map(async |pod| (pod_key(pod).name, self.inspect_member_cached(pod).await));
        join_all(inspections).await.into_iter().collect()
    }

    /// Parses one of a stack's pods. If another tool created the pod, its spec may not show how etcd listens, so
    /// the options are read from the running member.
    pub(super) async fn parse_member_pod(&self, names: &Names, mut pod: Value) -> Pod {
        let is_theirs = !names.inherited.is_nothing() && pod["metadata"]["labels"][STACK_LABEL].is_null();
        let mut peer_urls = None;
        if is_theirs
            && names.ordinal_named(&pod_key(&pod).name).is_some()
            && let Ok(started) = self.inspect_member_cached(&pod).await
        {
            pod["spec"] = started.pod(&pod["spec"]);
            peer_urls = started.options.get(ADVERTISED_PEER_URLS).cloned();
        }
        let lacks = |(name, value): &(String, String)| pod["metadata"]["labels"][name] != *value;
        let missing_labels =
            names.selector().into_iter().filter(lacks).map(|(name, value)| format!("{name}={value}"));
        let foreign = is_theirs.then_some(ForeignPod { peer_urls });
        Pod { missing_labels: missing_labels.collect(), foreign, ..parse::pod(&pod) }
    }

    async fn inspect_member_cached(&self, pod: &Value) -> Result<Started, Unseen> {
        let (member, id) = Member::from_running_pod(pod).ok_or(Unseen::NotRunning)?;
        let cache = || INSPECTION_CACHE.lock().unwrap_or_else(PoisonError::into_inner);
        let cached = cache().get(id).cloned();
        let now = Instant::now();
        if let Some((result, _)) = cached.filter(|(result, until)| result.is_ok() || now < *until) {
            return result;
        }
        let result = self.inspect_member(&member).await;
        // Cache slow failures for longer, so that a run does not spend most of its time on an unresponsive node.
        let until = now + RETRY_AFTER.max(now.elapsed() * 10);
        cache().insert(id.to_owned(), (result.clone(), until));
        result
    }

    async fn inspect_member(&self, member: &Member<'_>) -> Result<Started, Unseen> {
        let (sources, seen) = tokio::join!(
            self.read_sources(member, sources::variable_sources(member)),
            self.read_process(member)
        );
        let (process, shell) = match seen {
            Ok((process, shell)) => (process, Ok(shell)),
            Err(reason) => match self.process_from_log(member).await {
                Ok(process) => (process, Err(reason)),
                Err(log_error) => {
                    let inspection_failure =
                        |source| member.inspection_failure(source, format!("{reason}, and {log_error}"));
                    (sources.process_from_spec().map_err(inspection_failure)?, Err(reason))
                }
            },
        };
        let mut secrets = sources
            .secret_values(&process)
            .map_err(|(source, reason)| member.inspection_failure(source, reason))?;
        let mut options = process.options();
        // With a configuration file, etcd ignores all other arguments and variables.
        if let Some(path) = options.get("config-file").cloned() {
            let file = self.read_config_file(member, &path, shell).await?;
            options = file.options;
            if file.is_secret {
                secrets.extend(options.values().cloned());
            }
        }
        let path = data_path::of(&options, &process.links, member.etcd);
        let data_mounts = Some(data_path::mounts_containing(member.etcd, &path));
        options.insert("data-dir".to_owned(), path);
        Ok(Started {
            options: redact_and_add_defaults(options, &secrets),
            variables: sources.other_variables(&process),
            data_mounts,
            user: process.effective_user_id(),
        })
    }

    /// Reads etcd's process from `/proc`, trying each container that can see it. Returns the last error if all
    /// fail.
    async fn read_process<'a>(&self, member: &Member<'a>) -> Result<(Process, Shell<'a>), String> {
        let mut reason = String::new();
        for container in member.containers_that_see_etcd() {
            let scope = if container == member.container() { "own" } else { "any" };
            let output =
                exec::run_script(&self.http, &member.key, container, process::SCRIPT, &[scope]).await;
            match output
                .map_err(|error| describe_exec_error(&error))
                .and_then(|text| Process::from_script_output(&text))
            {
                Ok((process, proc_dir)) => return Ok((process, Shell { container, proc_dir })),
                Err(why) => reason = why,
            }
        }
        Err(reason)
    }

    /// Reconstructs etcd's arguments and variables from its log.
    async fn process_from_log(&self, member: &Member<'_>) -> Result<Process, String> {
        let query = format!("container={}&limitBytes={LOG_BYTES}", path::name(member.container()));
        let log = match self.http.get(&format!("{}/log?{query}", path::object(&member.key))).await {
            Ok(log) => log,
            Err(Error::Forbidden(_)) => return Err("you have no permission to read its log".to_owned()),
            Err(error) => return Err(format!("its log cannot be read ({error})")),
        };
        Process::from_log(log.as_str().unwrap_or_default())
            .ok_or("its log does not contain etcd's startup lines".to_owned())
    }

    /// Returns the options in etcd's configuration file, and whether the file may come from a Secret.
    async fn read_config_file(
        &self,
        member: &Member<'_>,
        path: &str,
        shell: Result<Shell<'_>, String>,
    ) -> Result<ConfigFile, Unseen> {
        let inspection_failure =
            |reason: String| member.inspection_failure("a configuration file".to_owned(), reason);
        let places = sources::file_sources(member, path);
        let is_secret = places.iter().any(|(object, _)| object.kind == Kind::Secret);
        let sources = self.read_sources(member, places.iter().map(|(object, _)| object.clone())).await;
        let text = match (sources.file(&places)?, shell) {
            (Some(text), _) => text,
            (None, Ok(Shell { container, proc_dir })) => {
                let file =
                    format!("{proc_dir}/{}/{path}", if path.starts_with('/') { "root" } else { "cwd" });
                let read = exec::run_script(&self.http, &member.key, container, "cat \"$1\"", &[&file]).await;
                read.map_err(|error| inspection_failure(format!("that file cannot be read ({error})")))?
            }
            (None, Err(reason)) => return Err(inspection_failure(reason)),
        };
        let options = config_file::options(&text)
            .ok_or_else(|| inspection_failure("that file is not valid YAML".to_owned()));
        Ok(ConfigFile { options: options?, is_secret })
    }

    async fn read_sources<'a>(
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
    fn from_running_pod(pod: &'a Value) -> Option<(Self, &'a str)> {
        let etcd = etcd_container(pod, "/spec/containers")?;
        let status =
            items(&pod["status"]["containerStatuses"]).find(|container| container["name"] == etcd["name"])?;
        let started_at = status["state"]["running"]["startedAt"].as_str()?;
        Some((Member { key: pod_key(pod), pod, etcd, started_at }, status["containerID"].as_str()?))
    }

    fn container(&self) -> &'a str {
        self.etcd["name"].as_str().unwrap_or_default()
    }

    /// Lists the containers that can see etcd's process: the etcd container, then any running `kubectl debug`
    /// containers that target it.
    fn containers_that_see_etcd(&self) -> Vec<&'a str> {
        let is_running = |name: &&str| {
            let mut all = items(&self.pod["status"]["ephemeralContainerStatuses"]);
            all.any(|container| container["name"] == *name && container["state"]["running"].is_object())
        };
        let added = items(&self.pod["spec"]["ephemeralContainers"]);
        let added = added.filter(|container| container["targetContainerName"] == self.container());
        [self.container()]
            .into_iter()
            .chain(added.filter_map(|container| container["name"].as_str()).filter(is_running))
            .collect()
    }

    fn inspection_failure(&self, source: String, reason: String) -> Unseen {
        Unseen::Unasked { container: self.container().to_owned(), source, reason }
    }
}

fn pod_key(pod: &Value) -> ObjectKey {
    ObjectKey::new(Kind::Pod, parse::metadata_field(pod, "namespace"), parse::metadata_field(pod, "name"))
}

/// Explains why a script did not run, shortening the container runtime's verbose errors.
fn describe_exec_error(error: &Error) -> String {
    match error.to_string() {
        text if text.contains("/bin/sh") && text.contains("no such file") => {
            "its image has no shell".to_owned()
        }
        text if text.contains("403 Forbidden") => "you have no permission to exec into its pod".to_owned(),
        text => format!("a command in its pod failed ({text})"),
    }
}

/// Redacts the options that contain values from Secrets, and adds etcd's default listen URLs where none are set.
fn redact_and_add_defaults(
    mut options: BTreeMap<String, String>,
    secrets: &[String],
) -> BTreeMap<String, String> {
    // A short secret must match the whole value, because it could occur in other values by chance.
    let reveals =
        |value: &str, secret: &String| value == secret || secret.len() >= 6 && value.contains(secret);
    for (name, value) in &mut options {
        let is_public = NEVER_SECRET.contains(&name.as_str()) || name == ADVERTISED_PEER_URLS;
        if !is_public && secrets.iter().any(|secret| reveals(value, secret)) {
            *value = NOT_SHOWN.to_owned();
        }
    }
    for (name, port) in [("listen-client-urls", 2379), ("listen-peer-urls", 2380)] {
        options.entry(name.to_owned()).or_insert_with(|| format!("http://localhost:{port}"));
    }
    options
}
