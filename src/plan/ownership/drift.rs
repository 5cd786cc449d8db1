//! What others changed since the last apply, and who.
//!
//! A dry-run asks for what was last applied: if the answer differs from the live object,
//! someone changed it. Fields that others added are found by their owners, and count as
//! new if the owner has written since: the API server notes when a manager last changed
//! an object, not when each field changed.

use jiff::Timestamp;
use serde::Serialize;
use serde_json::{Value, json};

use super::{
    foreign::{self, Foreign},
    inventory::known,
};
use crate::{
    desired::{CERTIFICATE_KEYS, Desired, NewDefault, is_protection, missing_protection},
    plan::{
        AccessChange, Intent,
        model::{
            change::{self, Difference, Part},
            facts::replicas,
        },
        trust::{access, bindings},
    },
    value::{
        field::{self, Owner, Path},
        member::{Id, Member},
        object::{Kind, NOT_SHOWN, Object, ObjectKey},
    },
    world::observed::{Lookup, Members, Observed, Proposal, Unread, journal::RecordedMember},
};

/// What others changed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drift {
    /// Fields that differ from what was applied.
    pub fields: Vec<Drifted>,
    /// Objects that are gone.
    pub gone: Vec<ObjectKey>,
    /// Members that are not recorded.
    pub added: Vec<Member>,
    /// Members that are recorded but no longer listed, by name.
    pub removed: Vec<String>,
    /// Roles and users of etcd that differ from what was applied, with what an apply would do.
    pub access: Vec<AccessChange>,
    /// What could not be determined, in words.
    pub unread: Vec<String>,
}

/// A field that differs from what was applied.
#[derive(Clone, Debug, PartialEq)]
pub struct Drifted {
    /// The object it belongs to.
    pub object: ObjectKey,
    /// Where, with list items named by their key.
    pub path: String,
    /// The value that was applied; `None` if there was none.
    pub applied: Option<Value>,
    /// The value now; `None` if the field is gone.
    pub now: Option<Value>,
    /// Who set it; `None` if that is unknown, as for a removed field.
    pub by: Option<SetBy>,
}

/// Who set a field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SetBy {
    /// The field manager.
    pub manager: String,
    /// `scale` for `kubectl scale`.
    pub subresource: Option<String>,
    /// When it last changed something on the object, in the server's format.
    pub time: Option<String>,
}

impl Drift {
    /// How many things others certainly changed: all except fields without a known
    /// manager, and roles and users.
    pub fn by_others(&self) -> usize {
        let unnamed = self.fields.iter().filter(|one| one.by.is_none()).count();
        self.count() - unnamed - self.access.len()
    }

    /// How many objects others have certainly changed, or deleted.
    pub(crate) fn objects(&self) -> usize {
        let changed = self.fields.iter().filter(|one| one.by.is_some()).map(|one| &one.object);
        changed.chain(&self.gone).collect::<std::collections::BTreeSet<_>>().len()
    }

    /// How many things differ from what was applied.
    pub fn count(&self) -> usize {
        self.fields.len() + self.gone.len() + self.added.len() + self.removed.len() + self.access.len()
    }

    /// Whether everything could be read and is as it was applied.
    pub fn is_none(&self) -> bool {
        self.count() == 0 && self.unread.is_empty()
    }
}

/// Compares what was applied with what is there. `applied` comes from the stack file of
/// the last apply, which ended at `since`, and has been through [`settle`](crate::plan::settle()).
pub fn drift(applied: &Desired, observed: &Observed, since: Timestamp) -> Drift {
    let mut drift = Drift::default();
    for object in applied.objects() {
        drift.object(applied, observed, object);
    }
    drift.replicas(applied, observed);
    if !applied.stack.hibernate {
        drift.members(observed);
    }
    drift.access(applied, observed);
    drift.bindings(applied, observed);
    drift.added_fields(applied, observed, since);
    drift.certificates(applied, observed, since);
    drift.fields.sort_by(|a, b| (&a.object, &a.path).cmp(&(&b.object, &b.path)));
    drift
}

impl Drift {
    fn object(&mut self, applied: &Desired, observed: &Observed, object: &Object) {
        let key = &object.key;
        let live = match observed.live.objects.get(key) {
            Some(Lookup::Found(live)) => live,
            Some(Lookup::Failed(reason)) => {
                return self.unread.push(Unread::read(format!("`{key}`"), reason).to_string());
            }
            // What no run has created cannot have gone missing.
            Some(Lookup::Absent) | None if known(applied, &observed.live).uid(key).is_none() => return,
            Some(Lookup::Absent) | None => return self.gone.push(key.clone()),
        };
        // A namespace either exists or does not.
        if key.kind == Kind::Namespace {
            return;
        }
        let Some(stored) = observed.proposals.get(key).and_then(Proposal::stored) else {
            return self.unread.push(format!("`{key}` could not be compared: the API server rejects it"));
        };
        let mut wanted = stored.body.clone();
        if *key == applied.names.bootstrap() {
            // The plan asks with the live window, not the applied one.
            for field in ["initial-cluster", "initial-cluster-state"] {
                wanted["data"][field] = object.body["data"][field].clone();
            }
        }
        let found = change::differences(&live.body, &wanted);
        let found = found
            .into_iter()
            .filter(|one| !was_never_applied(applied, observed, one) && !are_earlier_alerts(live, one));
        self.fields.extend(found.map(|one| drifted(live, one)));
    }

    /// The plan asks with the live replicas, because they follow etcd.
    fn replicas(&mut self, applied: &Desired, observed: &Observed) {
        let Some(live) = observed.live.object(&applied.names.stateful_set()) else {
            return;
        };
        let recorded = observed.live.journal.found().map_or(0, |journal| journal.members.len());
        let now = replicas(live);
        // Members that hibernate have no pods.
        let wanted = if applied.stack.hibernate { Some(0) } else { Some(recorded).filter(|all| *all > 0) };
        if let Some(wanted) = wanted.filter(|wanted| *wanted != now) {
            let part =
                |value: usize| Some(Part { pointer: "/spec/replicas".to_owned(), value: json!(value) });
            let path = "spec.replicas".to_owned();
            self.fields.push(drifted(live, Difference { path, before: part(now), after: part(wanted) }));
        }
    }

    fn added_fields(&mut self, applied: &Desired, observed: &Observed, since: Timestamp) {
        let added =
            foreign::foreign(applied, &observed.live).into_iter().filter(|field| field.is_drift(since));
        self.fields.extend(added.map(|one| {
            let Foreign { key, field, manager, time, value, .. } = one;
            let by = Some(SetBy { manager, subresource: None, time });
            let now = Some(value.unwrap_or_else(|| json!(NOT_SHOWN)));
            Drifted { object: key, path: field, applied: None, now, by }
        }));
    }

    /// A dry-run sends a Secret's live values, so only the field managers show that someone has overwritten one.
    fn certificates(&mut self, applied: &Desired, observed: &Observed, since: Timestamp) {
        for live in applied.secrets.iter().filter_map(|secret| observed.live.object(&secret.object.key)) {
            let owners = field::owners(&live.body);
            for path in CERTIFICATE_KEYS.map(|key| Path::of(&["data", key])) {
                // Whoever changes a value takes the field from us.
                let mut writers = owners.iter().filter(|owner| owner.fields.contains(&path));
                let is_listed =
                    self.fields.iter().any(|field| field.object == live.key && path.is_shown_as(&field.path));
                if is_listed || writers.clone().any(|owner| owner.manager == field::OURS) {
                    continue;
                }
                let Some(writer) = writers.find(|owner| foreign::may_be_since(owner.time.as_deref(), since))
                else {
                    continue;
                };
                let Owner { manager, subresource, time, .. } = writer.clone();
                self.fields.push(Drifted {
                    object: live.key.clone(),
                    path: path.to_string(),
                    applied: Some(json!(NOT_SHOWN)),
                    now: Some(json!(NOT_SHOWN)),
                    by: Some(SetBy { manager, subresource, time }),
                });
            }
        }
    }

    fn bindings(&mut self, applied: &Desired, observed: &Observed) {
        for (key, _) in bindings::states(applied, &observed.live) {
            match &observed.live.bound[&key] {
                Err(reason) => self.unread.push(Unread::read(format!("`{key}`"), reason).to_string()),
                Ok(bound) if bound.is_current => {}
                Ok(bound) if !bound.exists => self.gone.push(key),
                Ok(_) => {
                    let hidden = Some(json!(NOT_SHOWN));
                    self.fields.push(Drifted {
                        object: key,
                        path: "data".to_owned(),
                        applied: hidden.clone(),
                        now: hidden,
                        by: None,
                    });
                }
            }
        }
    }

    fn access(&mut self, applied: &Desired, observed: &Observed) {
        let found = access::changes(applied, observed, &Intent::default(), true);
        self.access.extend(found.shown.into_iter().filter(|one| one.verb.is_some()));
        self.unread.extend(found.unread.iter().map(ToString::to_string));
    }

    fn members(&mut self, observed: &Observed) {
        let Some(journal) = observed.live.journal.found() else { return };
        let listed = match &observed.members {
            Members::Read(reading) => &reading.membership.members,
            Members::NotRunning => return self.unread.push("no member is running".to_owned()),
            Members::Failed(reason) => {
                return self.unread.push(Unread::members(reason).to_string());
            }
        };
        let recorded: Vec<Id> = journal.members.values().map(|RecordedMember { id, .. }| *id).collect();
        let is_recorded = |member: &&Member| recorded.contains(&member.id);
        self.added.extend(listed.iter().filter(|member| !is_recorded(member)).cloned());
        let gone = journal.members.iter().filter(|(_, one)| listed.iter().all(|member| member.id != one.id));
        self.removed.extend(gone.map(|(name, _)| name.clone()));
    }
}

/// Whether a field is missing because the last apply was by a release that did not set it.
fn was_never_applied(applied: &Desired, observed: &Observed, one: &Difference) -> bool {
    let objects = applied.objects().into_iter().filter(|object| object.key.kind != Kind::Namespace);
    let is_from_before_protection = objects
        .filter_map(|object| observed.live.object(&object.key))
        .all(|live| !missing_protection(&live.body).is_empty());
    is_from_before_protection && is_protection(&one.path, one.after.as_ref().map(|part| &part.value))
        || one.path == "data.data-folder" && applied.waiting.contains(&NewDefault::DataFolder)
        || one.before.is_none() && one.path.contains(".initContainers[serve].env")
}

/// Whether the alerts differ only because another release wrote them. Their list is one field, so whoever
/// changes any of it becomes its owner.
fn are_earlier_alerts(live: &Object, one: &Difference) -> bool {
    let Some(part) = one.before.as_ref().or(one.after.as_ref()) else { return false };
    let has_list = |owner: &Owner| {
        let mut places = owner.leaves().filter_map(|path| path.pointer(&live.body));
        places.any(|place| {
            (place.ends_with("/groups") || place.ends_with("/rules"))
                && change::is_around(&place, &part.pointer)
        })
    };
    live.key.kind == Kind::PrometheusRule
        && field::owners(&live.body).iter().any(|owner| owner.is_us() && has_list(owner))
}

fn drifted(live: &Object, one: Difference) -> Drifted {
    let Difference { path, before, after } = one;
    let by = before.as_ref().and_then(|part| set_by(live, part));
    let value = |part: Option<Part>| part.map(|part| part.value);
    Drifted { object: live.key.clone(), path, applied: value(after), now: value(before), by }
}

/// Who else owns this part of an object, something in it, or something around it.
fn set_by(live: &Object, part: &Part) -> Option<SetBy> {
    let owners = field::owners(&live.body);
    let sets = |owner: &&Owner| {
        let mut places = owner.leaves().filter_map(|path| path.pointer(&live.body));
        places.any(|place| change::is_around(&place, &part.pointer))
    };
    let owner = owners.iter().filter(|owner| !owner.is_us()).find(sets)?;
    let Owner { manager, subresource, time, .. } = owner.clone();
    Some(SetBy { manager, subresource, time })
}
