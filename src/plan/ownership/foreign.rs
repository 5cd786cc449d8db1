//! Finds foreign fields: fields that another manager sets on the stack's objects, and that the stack does not
//! set.
//!
//! Server-side apply leaves these fields alone. Anything that `kubectl edit` adds causes no conflict and no
//! difference in a dry run, so we look for it in `managedFields`.
//!
//! ```text
//! managedFields   kubectl-edit: f:containers k:{"name":"proxy"} ., f:image, f:name
//! found           spec.template.spec.containers[name="proxy"]   one field
//! ```
//!
//! Fields that Kubernetes itself writes are ignored, such as the status and the load balancer finalizer.
//! <https://kubernetes.io/docs/tasks/access-application-cluster/create-external-load-balancer/#garbage-collecting-load-balancers>

use std::{cell::LazyCell, collections::BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{
    desired::{Desired, is_our_secret_key},
    plan::{Blocked, Code, Fact, objects_to_dry_run},
    value::{
        canonical::sha256,
        command::Command,
        field::{self, OURS, Owned, Owner, Path},
        message::message,
        object::{self, Kind, NOT_SHOWN, Object, ObjectKey},
    },
    world::observed::Live,
};

mod danger;
mod removal;

pub use removal::{check_removal, partition_removals};

/// A field that another manager set and the stack does not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Foreign {
    /// The object that contains the field.
    pub key: ObjectKey,
    /// The object's UID.
    pub uid: String,
    /// The field's path, as the API server shows it in a conflict. An added list item or map counts as one
    /// field.
    pub field: String,
    /// The field's path as a list of keys.
    #[serde(default)]
    pub path: Vec<Value>,
    /// The field manager that set the field.
    pub manager: String,
    /// `Apply` or `Update`.
    pub operation: String,
    /// When the manager last changed any field of the object, as formatted by the API server.
    pub time: Option<String>,
    /// The field's value, or `None` if it may be secret. That applies to Secrets, environment variables and
    /// most annotations.
    pub value: Option<Value>,
    /// The SHA-256 of the value as it was observed. Not for display. A Secret's data is never observed, so a change to
    /// that data does not change the fingerprint.
    pub fingerprint: String,
    /// Whether `--take` can remove the field. This is false for `immutable`. It is also false for a Secret's values,
    /// because this tool does not read them.
    pub removable: bool,
    /// Whether the field is listed under `[[ownership.tolerate]]`.
    pub tolerated: bool,
    /// Whether the field will be lost because the plan recreates the object.
    pub lost: bool,
    /// How the field endangers the members, or `None` if it is harmless.
    pub danger: Option<String>,
}

impl Foreign {
    /// Returns true if the field is not tolerated and could be newer than the last apply, which finished at `since`.
    pub(crate) fn is_drift(&self, since: Timestamp) -> bool {
        !self.tolerated && may_be_written_since(self.time.as_deref(), since)
    }

    /// Identifies the field and its manager in the form that `--take` uses.
    pub fn owned(&self) -> Owned {
        let Foreign { key, field, manager, .. } = self;
        Owned { kind: key.kind, name: key.name.clone(), field: field.clone(), manager: manager.clone() }
    }

    /// Returns true if the field blocks the plan, because it is dangerous and not tolerated.
    pub fn blocks(&self) -> bool {
        self.danger.is_some() && !self.tolerated
    }
}

/// Every foreign field, sorted by object and path.
pub fn find_foreign_fields(desired: &Desired, live: &Live) -> Vec<Foreign> {
    let sent = objects_to_dry_run(desired, live);
    let objects = sent.iter().filter_map(|object| Some((object, live.object(&object.key)?)));
    let mut all: Vec<Foreign> =
        objects.flat_map(|(sent, live)| foreign_fields_of(desired, sent, live)).collect();
    all.sort_by(|a, b| (&a.key, &a.field, &a.manager).cmp(&(&b.key, &b.field, &b.manager)));
    all
}

fn foreign_fields_of(desired: &Desired, sent: &Object, live: &Object) -> Vec<Foreign> {
    let owners = field::owners(&live.body);
    let (ours, others): (Vec<&Owner>, Vec<&Owner>) = owners.iter().partition(|owner| owner.manager == OURS);
    let ours = LazyCell::new(|| OwnFields::of(&ours));
    let others = others.into_iter().filter(|owner| owner.subresource.as_deref() != Some("status"));
    let added = |owner: &'_ Owner| {
        let whole = owner
            .leaves()
            .filter(|path| !ours.contains(path))
            .map(|path| ours.outermost_addition(owner, path));
        whole.filter(|path| is_foreign_field(path, sent, live)).collect::<BTreeSet<Path>>()
    };
    let all: Vec<(Path, &Owner)> =
        others.flat_map(|owner| added(owner).into_iter().map(move |path| (path, owner))).collect();
    let is_part = |path: &Path| all.iter().any(|(other, _)| other != path && path.is_within(other));
    let whole = all.iter().filter(|(path, _)| !is_part(path));
    whole.map(|(path, owner)| to_foreign_field(desired, path, owner, live)).collect()
}

/// The fields of an object that this tool owns.
struct OwnFields {
    /// The fields that we own entirely, including their contents.
    leaves: BTreeSet<Path>,
    /// The `leaves` and all their ancestors.
    all: BTreeSet<Path>,
}

impl OwnFields {
    fn of(owners: &[&Owner]) -> OwnFields {
        let leaves: BTreeSet<Path> = owners.iter().flat_map(|owner| owner.leaves()).cloned().collect();
        let all = leaves.iter().flat_map(Path::prefixes).collect();
        OwnFields { leaves, all }
    }

    fn contains(&self, path: &Path) -> bool {
        path.prefixes().any(|prefix| self.leaves.contains(&prefix))
    }

    /// Returns the outermost list item or map that contains `path` and that `owner` added as a whole. Returns `path`
    /// itself if there is no such item or map.
    fn outermost_addition(&self, owner: &Owner, path: &Path) -> Path {
        let words = path.words();
        let whole = |(length, prefix): &(usize, Path)| {
            let is_list = words.get(*length).is_some_and(|word| word.starts_with('['));
            let is_map = MAPS.contains(&words[length - 1].as_str());
            owner.fields.contains(prefix) && !self.all.contains(prefix) && !is_list && !is_map
        };
        (1..).zip(path.prefixes()).find(whole).map_or_else(|| path.clone(), |(_, prefix)| prefix)
    }
}

/// Maps whose entries are always treated as separate fields.
pub const MAPS: [&str; 5] = ["annotations", "labels", "data", "binaryData", "matchLabels"];

/// Lists and maps that a manager can own without owning any of their entries.
const COLLECTIONS: [&str; 4] = ["annotations", "labels", "finalizers", "ownerReferences"];

/// Whether a field exists, is not sent by us, and is not written by Kubernetes itself.
fn is_foreign_field(path: &Path, sent: &Object, live: &Object) -> bool {
    let words = path.words();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let is_exempt = match words.as_slice() {
        ["status", ..] => true,
        // Kubernetes itself adds these for deletion.
        ["metadata", "finalizers", "[service.kubernetes.io/load-balancer-cleanup]"] => true,
        ["metadata", "finalizers", "[orphan]" | "[foregroundDeletion]"] => true,
        [.., last] if COLLECTIONS.contains(last) => true,
        // The certificate checks cover these keys. We take ownership of the keys when we issue a new certificate.
        ["data", key] if live.key.kind == Kind::Secret => is_our_secret_key(key),
        _ => false,
    };
    let is_hidden = live.key.kind == Kind::Secret && matches!(words.as_slice(), ["data", _]);
    !is_exempt && path.get(&sent.body).is_none() && (is_hidden || path.get(&live.body).is_some())
}

fn to_foreign_field(desired: &Desired, path: &Path, owner: &Owner, live: &Object) -> Foreign {
    let value = path.get(&live.body);
    let words = path.words();
    let is_secret = live.key.kind == Kind::Secret || words.iter().any(|word| word == "env");
    let mut found = Foreign {
        key: live.key.clone(),
        uid: live.uid().unwrap_or_default().to_owned(),
        field: path.to_string(),
        path: path.keys(),
        manager: owner.manager.clone(),
        operation: owner.operation.clone(),
        time: owner.time.clone(),
        fingerprint: sha256(&json!(value)),
        // Kubernetes never unsets `immutable`.
        removable: value.is_some() && words.last().is_none_or(|word| word != "immutable"),
        value: value.filter(|value| !is_secret && **value != NOT_SHOWN).cloned(),
        tolerated: false,
        lost: false,
        danger: danger::describe_danger(desired, &live.key, &words).map(str::to_owned),
    };
    found.tolerated = desired.stack.ownership.tolerate.contains(&found.owned());
    found
}

/// Returns a reason to block the plan for each dangerous field that is not tolerated.
pub fn dangerous_field_blockers(all: &[Foreign]) -> Vec<Blocked> {
    all.iter().filter(|foreign_field| foreign_field.blocks()).map(blocking_reason).collect()
}

/// Returns true if a field manager's last write was at or after `since`, or if its time is unknown. The API server
/// records these times in whole seconds.
pub(super) fn may_be_written_since(time: Option<&str>, since: Timestamp) -> bool {
    time.and_then(|time| time.parse::<Timestamp>().ok())
        .is_none_or(|time| time.as_second() >= since.as_second())
}

fn blocking_reason(foreign_field: &Foreign) -> Blocked {
    let Foreign { key, field, manager, time, value, removable, danger, .. } = foreign_field;
    let owned = foreign_field.owned();
    let now = value.as_ref().map_or_else(|| NOT_SHOWN.to_owned(), object::words);
    let facts = [
        ("now", Some(now.clone())),
        ("set by", Some(field::who(manager, None, time.as_deref()))),
        ("meaning", danger.clone()),
        ("remove", removable.then(|| owned.to_take_flag())),
    ];
    let facts = facts.into_iter().filter_map(|(label, text)| Some(Fact::new(label, text?)));
    let help = match owned.needed() {
        _ if !removable => {
            "list the field under `[[ownership.tolerate]]` to keep it, or remove it with kubectl".to_owned()
        }
        None => "remove the field, or list it under `[[ownership.tolerate]]` to keep it".to_owned(),
        Some(why) => {
            format!("remove the field. It cannot be listed under `[[ownership.tolerate]]`, because {why}")
        }
    };
    let help = if now.contains(NOT_SHOWN) && key.kind != Kind::Secret {
        message!("{help}. To see the whole field, run {show}", help, show = command_to_show(key))
    } else {
        help.into()
    };
    let reason = format!("`{field}` of `{key}` was set by {manager}, not by this stack");
    Blocked::because(Code::DangerousField, reason, help).with_facts(facts)
}

/// Returns the command that prints an object without any redaction.
fn command_to_show(key: &ObjectKey) -> Command {
    let namespace = key.namespace.iter().flat_map(|name| ["--namespace", name]);
    let kind = key.kind.to_string().to_lowercase();
    Command::kubectl(namespace).args(["get", &kind, &key.name, "--output", "yaml"])
}
