//! Saves the live state to a file such as `state/orders.json`, so that a plan can be made without a cluster.
//!
//! A recording holds what a plan depends on. It omits values that change on their own: resource versions, most
//! status fields, database sizes, Raft progress, node labels and taints, the lock holder, and the time of
//! recording. The same state therefore always produces the same bytes, and a diff means that something happened.
//! A recording contains no secrets, because the observed state has none. It also omits permissions, which depend
//! on the user.
//!
//! A recording has no checksum. It cannot be used to approve anything, and it is meant to be reviewed and merged
//! in Git.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use thiserror::Error;

use crate::{
    value::{
        canonical::{minor, readable},
        command::Command,
        hook,
        message::{Message, message},
        object::{Kind, Object, ObjectKey, is_name},
    },
    world::observed::{
        FailedRead, Fetched, Handshakes, Live, Lookup, Members, Node, Observed, Password, Pod, PreviousOwner,
        Pvc, Quota, Revision, SecretFacts, StorageClass, Target,
    },
};

mod body;
mod earlier;
mod etcd;
mod journal;

use etcd::Etcd;
use journal::Past;

/// The format version, `MAJOR.MINOR`. A new minor version adds keys, which older releases reject. A new major
/// version is an incompatible format.
pub const FORMAT_VERSION: &str = "1.14";

/// The last minor version whose journal is in a format before 2.0.
const LAST_WITH_EARLIER_JOURNAL: u32 = 11;

/// The live state of one stack.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Recording {
    /// The stack's name.
    pub stack: String,
    /// The stack's namespace.
    pub namespace: String,
    /// The UID of the `kube-system` namespace, which identifies the Kubernetes cluster.
    pub cluster_uid: Option<String>,
    /// The API server's minor version.
    kubernetes: Option<String>,
    /// The body of each object, or null if the object does not exist.
    objects: BTreeMap<ObjectKey, Option<Value>>,
    secrets: BTreeMap<ObjectKey, SecretFacts>,
    /// The Secrets with etcd users' passwords. A missing Secret is null.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    passwords: BTreeMap<String, Option<Password>>,
    pods: Vec<Pod>,
    /// The templates of the existing pods, or null if ControllerRevisions could not be listed.
    revisions: Option<Vec<Template>>,
    #[serde(rename = "claims")]
    pvcs: Vec<Value>,
    storage_classes: Option<Vec<StorageClass>>,
    nodes: Option<Vec<Node>>,
    quotas: Option<Vec<Quota>>,
    /// Null if there is no journal.
    journal: Option<Past>,
    /// The journal's UID.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    install: Option<String>,
    /// Null if no pod is running.
    etcd: Option<Etcd>,
    /// The results of TLS handshakes with the members.
    #[serde(default)]
    handshakes: Handshakes,
    /// The previous tool's setup, if there is a cluster to adopt.
    #[serde(rename = "former", default, skip_serializing_if = "Option::is_none")]
    previous_owner: Option<PreviousOwner>,
    /// The kinds that the stack uses but whose CRDs are not installed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    unknown_kinds: BTreeSet<Kind>,
}

/// The stored form of a [`Revision`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Template {
    name: String,
    number: i64,
    owner: Option<String>,
    /// Null if equal to the StatefulSet's current template.
    template: Option<Value>,
}

/// Why a file cannot be read as a recording.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Unreadable {
    /// The file is something else, such as a saved plan.
    #[error("it is not a recording: {0}")]
    NotARecording(String),
    /// The file has a newer format than this release supports.
    #[error("it is a recording of format {0}, but this version only reads formats up to {FORMAT_VERSION}")]
    Newer(String),
    /// The file was truncated or incorrectly edited.
    #[error("it is damaged: {0}")]
    Damaged(String),
}

impl Unreadable {
    /// Returns advice on how to fix the error.
    pub fn help(&self) -> Message {
        let record = Command::tool("record");
        match self {
            Unreadable::NotARecording(_) => message!("create one with {record}", record),
            Unreadable::Newer(_) => {
                message!("use the version of etcdctl-stack that made the recording, or record again")
            }
            Unreadable::Damaged(_) => message!("record again: {record}", record),
        }
    }
}

/// The error message for lists that could not be read when the recording was made.
const NOT_RECORDED: &str = "they are not in the recording";

impl Recording {
    /// Builds a recording from a stack's observed state.
    ///
    /// # Errors
    ///
    /// Returns one message for each required read that failed. A recording must be complete.
    pub fn of(stack: &str, namespace: &str, observed: &Observed) -> Result<Recording, Vec<String>> {
        let Observed { live, members, handshakes, dry_runs: _ } = observed;
        let failed_reads = describe_failed_reads(live, members);
        if !failed_reads.is_empty() {
            return Err(failed_reads);
        }
        let object = |(key, found): (&ObjectKey, &Lookup<Object>)| {
            (key.clone(), found.found().map(body::without_volatile_fields))
        };
        let is_used_by_pod = |revision: &&Revision| {
            let pods = live.pods.found().into_iter().flatten();
            pods.map(|pod| pod.revision.as_deref()).any(|name| name == Some(&revision.name))
        };
        let template =
            |revision: &Revision| revision_to_stored(revision, stateful_set_template(&live.objects));
        let password = |(name, found): (&String, &Lookup<Password>)| (name.clone(), found.found().cloned());
        Ok(Recording {
            stack: stack.to_owned(),
            namespace: namespace.to_owned(),
            cluster_uid: live.target.cluster_uid.found().cloned(),
            kubernetes: live.kubernetes.clone(),
            objects: live.objects.iter().map(object).collect(),
            secrets: live.secrets.clone(),
            passwords: live.passwords.iter().map(password).collect(),
            pods: sorted_by_name(live.pods.found(), |pod| pod.name.clone()).unwrap_or_default(),
            revisions: live
                .revisions
                .found()
                .map(|all| all.iter().filter(is_used_by_pod).map(template).collect()),
            pvcs: sorted_by_name(live.pvcs.found(), |pvc| pvc.name.clone())
                .unwrap_or_default()
                .iter()
                .map(pvc_to_json)
                .collect(),
            storage_classes: sorted_by_name(live.storage_classes.found(), |class| class.name.clone()),
            nodes: sorted_by_name(live.nodes.found(), |node| node.name.clone())
                .map(|nodes| nodes.into_iter().map(|node| Node { traits: None, ..node }).collect()),
            quotas: sorted_by_name(live.quotas.found(), |quota| quota.name.clone()),
            journal: live.journal.found().map(|journal| Past::of(journal, live.has_snapshot)),
            install: live.install_id.clone(),
            etcd: Etcd::of(members),
            handshakes: handshakes.clone(),
            previous_owner: live.previous_owner.found().cloned(),
            unknown_kinds: live.unknown_kinds.clone(),
        })
    }

    /// Serializes the recording as JSON.
    pub fn text(&self) -> String {
        let mut value = json!(self);
        value["format_version"] = json!(FORMAT_VERSION);
        if let Some(journal) = value["journal"].as_object_mut() {
            journal.retain(|field, _| field != "run" && field != "history");
        }
        readable(&value)
    }

    /// Parses the contents of a recording file.
    ///
    /// # Errors
    ///
    /// Fails unless `text` is a complete recording in a supported format.
    pub fn read(text: &str) -> Result<Recording, Unreadable> {
        let not_a_recording = |reason: &str| Unreadable::NotARecording(reason.to_owned());
        let mut value: Value = serde_json::from_str(text).map_err(|error| match text.trim_start() {
            trimmed if trimmed.starts_with('{') && error.is_eof() => {
                Unreadable::Damaged(format!("it ends early, on line {}", error.line()))
            }
            trimmed if trimmed.starts_with('{') => Unreadable::Damaged(error.to_string()),
            _ => not_a_recording("it is not JSON"),
        })?;
        if value.get("sha256").is_some() || value.get("resource_changes").is_some() {
            return Err(not_a_recording("it is a plan"));
        }
        let version = value.get("format_version").and_then(Value::as_str).map(str::to_owned);
        let version = version.ok_or_else(|| not_a_recording("it has no `format_version`"))?;
        let minor = minor(&version).ok_or_else(|| Unreadable::Newer(version.clone()))?;
        value.as_object_mut().map(|fields| fields.remove("format_version"));
        earlier::upgrade_secrets_layout(&mut value);
        let mut recording: Recording = serde_json::from_value(value).map_err(|error| {
            if Some(minor) > crate::value::canonical::minor(FORMAT_VERSION) {
                Unreadable::Newer(version)
            } else {
                Unreadable::Damaged(error.to_string())
            }
        })?;
        // Messages quote these names as they are. The API server checks them, but anyone can edit a recording.
        if !recording.pvcs.iter().all(|pvc| pvc_from_json(pvc).is_some_and(|pvc| is_name(&pvc.name))) {
            return Err(Unreadable::Damaged("it contains an invalid PVC".to_owned()));
        }
        if !recording.pods.iter().all(|pod| is_name(&pod.name)) {
            return Err(Unreadable::Damaged("it contains a pod with an invalid name".to_owned()));
        }
        if minor <= LAST_WITH_EARLIER_JOURNAL
            && let Some(past) = &mut recording.journal
        {
            let beside = Vec::from_iter(recording.objects.values().flatten());
            past.migrate(&beside).map_err(|error| Unreadable::Damaged(error.to_string()))?;
        }
        Ok(recording)
    }

    /// Returns when the last run finished its plan, if it did. The recording is at least that recent.
    pub fn applied_at(&self) -> Option<Timestamp> {
        self.journal.as_ref()?.finished_at()
    }

    /// Rebuilds the observed state. A recording has no dry-run results.
    pub fn observed(&self) -> Observed {
        Observed {
            live: self.live(),
            dry_runs: BTreeMap::new(),
            members: self.etcd.as_ref().map_or(Members::NotRunning, Etcd::members),
            handshakes: self.handshakes.clone(),
        }
    }

    fn live(&self) -> Live {
        let object = |(key, body): (&ObjectKey, &Option<Value>)| {
            let object = body.clone().map(|mut body| {
                // Earlier releases recorded hooks and sidecars in full.
                if let Some(pod_spec) = body.pointer_mut("/spec/template/spec") {
                    hook::hide_arguments(pod_spec);
                    if key.kind == Kind::StatefulSet {
                        hook::hide_sidecar_command_lines(pod_spec);
                    }
                }
                Object { key: key.clone(), body }
            });
            (key.clone(), object.map_or(Lookup::Absent, Lookup::Found))
        };
        let objects: BTreeMap<_, _> = self.objects.iter().map(object).collect();
        let current = stateful_set_template(&objects).cloned();
        let password = |(name, found): (&String, &Option<Password>)| {
            (name.clone(), found.clone().map_or(Lookup::Absent, Lookup::Found))
        };
        let unknown = || Lookup::Failed("it is not in the recording".to_owned());
        Live {
            target: Target {
                context: String::new(),
                cluster_uid: self.cluster_uid.clone().map_or_else(unknown, Lookup::Found),
            },
            kubernetes: self.kubernetes.clone(),
            secrets: self.secrets.clone(),
            passwords: self.passwords.iter().map(password).collect(),
            install_id: self.install.clone(),
            pods: Lookup::Found(self.pods.clone()),
            revisions: recorded_list(self.revisions.as_ref().map(|all| {
                all.iter()
                    .filter_map(|stored| revision_from_stored(stored, current.as_ref()))
                    .collect::<Vec<Revision>>()
            })),
            pvcs: Lookup::Found(self.pvcs.iter().filter_map(pvc_from_json).collect()),
            storage_classes: recorded_list(self.storage_classes.clone()),
            nodes: recorded_list(self.nodes.clone()),
            quotas: recorded_list(self.quotas.clone()),
            journal: self.journal.as_ref().map_or(Lookup::Absent, |past| Lookup::Found(past.journal())),
            lease: Lookup::Absent,
            has_snapshot: true,
            previous_owner: self.previous_owner.clone().map_or(Lookup::Absent, Lookup::Found),
            unknown_kinds: self.unknown_kinds.clone(),
            objects,
            ..Live::default()
        }
    }
}

/// Returns a message for each failed read that a plan depends on.
fn describe_failed_reads(live: &Live, members: &Members) -> Vec<String> {
    let objects = live.objects.iter().filter_map(|(key, found)| FailedRead::of(format!("`{key}`"), found));
    let passwords =
        live.passwords.iter().filter_map(|(name, found)| FailedRead::of(format!("`Secret/{name}`"), found));
    let members = match members {
        Members::Failed(reason) => Some(FailedRead::members(reason)),
        Members::Read(etcd_state) => {
            etcd_state.auth.failure().map(|reason| FailedRead::read("etcd's users and roles", reason))
        }
        Members::NotRunning => None,
    };
    let others = [
        FailedRead::of("pods", &live.pods),
        FailedRead::of("PVCs", &live.pvcs),
        FailedRead::of("the journal", &live.journal),
        FailedRead::of("the other tool's objects", &live.previous_owner),
        members,
    ];
    objects.chain(passwords).chain(others.into_iter().flatten()).map(|failure| failure.to_string()).collect()
}

fn recorded_list<T>(all: Option<Vec<T>>) -> Fetched<Vec<T>> {
    all.map_or_else(|| Fetched::Failed(NOT_RECORDED.to_owned()), Fetched::Found)
}

fn sorted_by_name<T: Clone>(all: Option<&Vec<T>>, name: impl Fn(&T) -> String) -> Option<Vec<T>> {
    let mut all = all?.clone();
    all.sort_by_key(name);
    Some(all)
}

/// Serializes a PVC without its resource version, which changes with every status update.
fn pvc_to_json(pvc: &Pvc) -> Value {
    let mut value = json!(pvc);
    value.as_object_mut().map(|fields| fields.remove("version"));
    value
}

fn pvc_from_json(value: &Value) -> Option<Pvc> {
    let mut value = value.clone();
    value.as_object_mut()?.insert("version".to_owned(), json!(""));
    serde_json::from_value(value).ok()
}

fn stateful_set_template(objects: &BTreeMap<ObjectKey, Lookup<Object>>) -> Option<&Value> {
    let set = objects.iter().find(|(key, _)| key.kind == Kind::StatefulSet)?.1;
    set.found()?.body.pointer("/spec/template")
}

fn revision_to_stored(revision: &Revision, current: Option<&Value>) -> Template {
    let Revision { name, number, owner, template } = revision.clone();
    let other = if Some(&template) == current { None } else { Some(template) };
    Template { name, number, owner, template: other }
}

fn revision_from_stored(stored: &Template, current: Option<&Value>) -> Option<Revision> {
    let Template { name, number, owner, template } = stored.clone();
    Some(Revision { name, number, owner, template: template.or_else(|| current.cloned())? })
}
