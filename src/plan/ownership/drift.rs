//! Detects what other users and tools have changed since the last apply.
//!
//! We dry-run the last applied configuration. If the result differs from the live object, someone has changed
//! it. Added fields are found through `managedFields`, and count as drift if their manager has written to the
//! object since the apply. That is an approximation, because the API server keeps one timestamp per manager,
//! not per field.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::Serialize;
use serde_json::{Value, json};

use super::{
    foreign::{self, Foreign},
    inventory::recorded_inventory,
};
use crate::{
    desired::{
        CERTIFICATE_KEYS, Desired, NewDefault, RECORD_MOUNT, RECORD_VOLUME, is_protection, missing_protection,
    },
    plan::{
        AccessChange, Intent,
        model::{
            change::{self, Difference, Part},
            facts::replicas,
        },
        objects::limit_ranges,
        trust::{access, bindings},
    },
    value::{
        field::{self, Owner, Path},
        member::{Id, Member},
        object::{Kind, NOT_SHOWN, Object, ObjectKey},
    },
    world::observed::{DryRun, FailedRead, Lookup, Members, Observed, journal::RecordedMember},
};

/// The differences between the cluster and the last applied configuration.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drift {
    /// Fields that differ from what was applied.
    pub fields: Vec<Drifted>,
    /// Objects that have been deleted.
    pub gone: Vec<ObjectKey>,
    /// Members that etcd lists but the journal does not record.
    pub added: Vec<Member>,
    /// The names of recorded members that etcd no longer lists.
    pub removed: Vec<String>,
    /// The etcd roles and users that differ from what was applied. Each entry is the change that an apply would make,
    /// or has no verb if someone else has added the role or user.
    pub access: Vec<AccessChange>,
    /// Descriptions of anything that could not be checked.
    pub failed_reads: Vec<String>,
    /// The result of [`due_renewals`](crate::plan::due_renewals()). Only `plan --drift` fills this in. A renewal is
    /// nobody's change, so it does not count as a difference.
    pub renewals: BTreeMap<ObjectKey, String>,
}

/// A field that differs from what was applied.
#[derive(Clone, Debug, PartialEq)]
pub struct Drifted {
    /// The object that contains the field.
    pub object: ObjectKey,
    /// The field's path. List items are identified by their key.
    pub path: String,
    /// The value that was applied; `None` if there was none.
    pub applied: Option<Value>,
    /// The value now; `None` if the field is gone.
    pub now: Option<Value>,
    /// Who set the field. `None` if unknown, which is always the case for a removed field.
    pub by: Option<SetBy>,
}

/// Who set a field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SetBy {
    /// The field manager.
    pub manager: String,
    /// `scale` for `kubectl scale`.
    pub subresource: Option<String>,
    /// When the manager last changed any field of the object, as formatted by the API server.
    pub time: Option<String>,
}

impl Drift {
    /// Counts the differences that someone else definitely caused. This excludes roles, users, and fields
    /// without a known manager.
    pub fn by_others(&self) -> usize {
        let unattributed = self.fields.iter().filter(|field| field.by.is_none()).count();
        self.count() - unattributed - self.access.len()
    }

    /// Counts the objects that someone else has definitely changed or deleted.
    pub(crate) fn count_changed_objects(&self) -> usize {
        let changed = self.fields.iter().filter(|field| field.by.is_some()).map(|field| &field.object);
        changed.chain(&self.gone).collect::<std::collections::BTreeSet<_>>().len()
    }

    /// Counts all differences.
    pub fn count(&self) -> usize {
        self.fields.len() + self.gone.len() + self.added.len() + self.removed.len() + self.access.len()
    }

    /// Returns true if everything could be checked, nothing differs and no certificate is due.
    pub fn is_none(&self) -> bool {
        self.count() == 0 && self.failed_reads.is_empty() && self.renewals.is_empty()
    }
}

/// Compares the cluster with the last apply, which finished at `since`. `applied` must be built from that
/// apply's stack file and passed through [`adjust_to_live`](crate::plan::adjust_to_live()).
pub fn drift(applied: &Desired, observed: &Observed, since: Timestamp) -> Drift {
    let mut drift = Drift::default();
    for object in applied.objects() {
        drift.check_object(applied, observed, object);
    }
    drift.check_replicas(applied, observed);
    if !applied.stack.hibernate {
        drift.check_members(observed);
    }
    drift.check_access(applied, observed);
    drift.check_bindings(applied, observed);
    drift.check_added_fields(applied, observed, since);
    drift.check_certificates(applied, observed, since);
    drift.fields.sort_by(|a, b| (&a.object, &a.path).cmp(&(&b.object, &b.path)));
    drift
}

impl Drift {
    fn check_object(&mut self, applied: &Desired, observed: &Observed, object: &Object) {
        let key = &object.key;
        let live = match observed.live.objects.get(key) {
            Some(Lookup::Found(live)) => live,
            Some(Lookup::Failed(reason)) => {
                return self.failed_reads.push(FailedRead::read(format!("`{key}`"), reason).to_string());
            }
            // An object only counts as deleted if a run recorded creating it.
            Some(Lookup::Absent) | None if recorded_inventory(applied, &observed.live).uid(key).is_none() => {
                return;
            }
            Some(Lookup::Absent) | None => return self.gone.push(key.clone()),
        };
        // A namespace is only checked for existence.
        if key.kind == Kind::Namespace {
            return;
        }
        let Some(stored) = observed.dry_runs.get(key).and_then(DryRun::stored) else {
            return self
                .failed_reads
                .push(format!("`{key}` could not be compared: the API server rejects it"));
        };
        let mut wanted = stored.body.clone();
        if *key == applied.names.bootstrap() {
            // The dry run sends the live values of these keys, which would hide drift. Use the last applied values
            // instead.
            for field in ["initial-cluster", "initial-cluster-state"] {
                wanted["data"][field] = object.body["data"][field].clone();
            }
        }
        let differences = change::differences(&live.body, &wanted);
        let differences = differences.into_iter().filter(|difference| {
            !was_never_applied(applied, observed, difference)
                && !is_alert_from_other_version(live, difference)
        });
        // A new LimitRange changes what the next apply would write, although nobody has touched the object.
        let is_edit = |field: &Drifted| {
            field.by.is_some() || !limit_ranges::may_follow_changed_ranges(object, live, &field.path)
        };
        self.fields.extend(differences.map(|difference| to_drifted_field(live, difference)).filter(is_edit));
    }

    /// Compares the replica count with the journal. The dry run cannot show a change, because it sends the
    /// live count.
    fn check_replicas(&mut self, applied: &Desired, observed: &Observed) {
        let Some(live) = observed.live.object(&applied.names.stateful_set()) else {
            return;
        };
        let recorded = observed.live.journal.found().map_or(0, |journal| journal.members.len());
        let now = replicas(live);
        // A hibernating cluster has no pods.
        let wanted =
            if applied.stack.hibernate { Some(0) } else { Some(recorded).filter(|count| *count > 0) };
        if let Some(wanted) = wanted.filter(|wanted| *wanted != now) {
            let part =
                |value: usize| Some(Part { pointer: "/spec/replicas".to_owned(), value: json!(value) });
            let path = "spec.replicas".to_owned();
            self.fields
                .push(to_drifted_field(live, Difference { path, before: part(now), after: part(wanted) }));
        }
    }

    fn check_added_fields(&mut self, applied: &Desired, observed: &Observed, since: Timestamp) {
        let added = foreign::find_foreign_fields(applied, &observed.live)
            .into_iter()
            .filter(|field| field.is_drift(since));
        self.fields.extend(added.map(|foreign_field| {
            let Foreign { key, field, manager, time, value, .. } = foreign_field;
            let by = Some(SetBy { manager, subresource: None, time });
            let now = Some(value.unwrap_or_else(|| json!(NOT_SHOWN)));
            Drifted { object: key, path: field, applied: None, now, by }
        }));
    }

    /// Uses field managers to find certificates that someone has overwritten. The dry run cannot reveal those changes,
    /// because it sends the Secret's live values.
    fn check_certificates(&mut self, applied: &Desired, observed: &Observed, since: Timestamp) {
        for live in applied.secrets.iter().filter_map(|secret| observed.live.object(&secret.object.key)) {
            let owners = field::owners(&live.body);
            for path in CERTIFICATE_KEYS.map(|key| Path::of(&["data", key])) {
                // A manager that changes a value takes ownership of the field from us.
                let mut writers = owners.iter().filter(|owner| owner.fields.contains(&path));
                let is_listed =
                    self.fields.iter().any(|field| field.object == live.key && path.is_shown_as(&field.path));
                if is_listed || writers.clone().any(|owner| owner.manager == field::OURS) {
                    continue;
                }
                let Some(writer) =
                    writers.find(|owner| foreign::may_be_written_since(owner.time.as_deref(), since))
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

    fn check_bindings(&mut self, applied: &Desired, observed: &Observed) {
        for (key, _) in bindings::written_secret_states(applied, &observed.live) {
            match &observed.live.bound[&key] {
                Err(reason) => {
                    self.failed_reads.push(FailedRead::read(format!("`{key}`"), reason).to_string())
                }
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

    fn check_access(&mut self, applied: &Desired, observed: &Observed) {
        let found = access::changes(applied, observed, &Intent::default(), access::Cluster::Existing);
        let changed = found.shown.into_iter().filter(|change| change.verb.is_some());
        self.access.extend(changed.filter(|change| !found.precautions.contains(&change.of)));
        self.access.extend(found.appeared);
        self.failed_reads.extend(found.failed_reads.iter().map(ToString::to_string));
    }

    fn check_members(&mut self, observed: &Observed) {
        let Some(journal) = observed.live.journal.found() else { return };
        let listed = match &observed.members {
            Members::Read(etcd_state) => &etcd_state.membership.members,
            Members::NotRunning => return self.failed_reads.push("no member is running".to_owned()),
            Members::Failed(reason) => {
                return self.failed_reads.push(FailedRead::members(reason).to_string());
            }
        };
        let recorded: Vec<Id> = journal.members.values().map(|RecordedMember { id, .. }| *id).collect();
        let is_recorded = |member: &&Member| recorded.contains(&member.id);
        self.added.extend(listed.iter().filter(|member| !is_recorded(member)).cloned());
        let gone =
            journal.members.iter().filter(|(_, record)| listed.iter().all(|member| member.id != record.id));
        self.removed.extend(gone.map(|(name, _)| name.clone()));
    }
}

/// Returns true if a field differs only because the last apply never set it. That happens if the apply used an older
/// version of this tool.
fn was_never_applied(applied: &Desired, observed: &Observed, difference: &Difference) -> bool {
    let objects = applied.objects().into_iter().filter(|object| object.key.kind != Kind::Namespace);
    let is_from_before_protection = objects
        .filter_map(|object| observed.live.object(&object.key))
        .all(|live| !missing_protection(&live.body).is_empty());
    let added_to_backups = [
        ".initContainers[serve].env".to_owned(),
        format!(".volumes[{RECORD_VOLUME}]"),
        format!(".volumeMounts[{RECORD_MOUNT}]"),
    ];
    is_from_before_protection
        && is_protection(&difference.path, difference.after.as_ref().map(|part| &part.value))
        || difference.path == "data.data-folder" && applied.waiting.contains(&NewDefault::DataDir)
        || difference.before.is_none() && added_to_backups.iter().any(|path| difference.path.contains(path))
}

/// Returns true if the alert rules differ only because another version of this tool wrote them. The whole rule list is
/// a single managed field. If we still own that field, nobody else has edited a rule.
fn is_alert_from_other_version(live: &Object, difference: &Difference) -> bool {
    let Some(part) = difference.before.as_ref().or(difference.after.as_ref()) else { return false };
    let owns_list = |owner: &Owner| {
        let mut pointers = owner.leaves().filter_map(|path| path.pointer(&live.body));
        pointers.any(|pointer| {
            (pointer.ends_with("/groups") || pointer.ends_with("/rules"))
                && change::pointers_overlap(&pointer, &part.pointer)
        })
    };
    live.key.kind == Kind::PrometheusRule
        && field::owners(&live.body).iter().any(|owner| owner.is_us() && owns_list(owner))
}

fn to_drifted_field(live: &Object, difference: Difference) -> Drifted {
    let Difference { path, before, after } = difference;
    let by = before.as_ref().and_then(|part| find_other_manager(live, part));
    let value = |part: Option<Part>| part.map(|part| part.value);
    Drifted { object: live.key.clone(), path, applied: value(after), now: value(before), by }
}

/// Finds another manager that owns `part`, or one of its ancestors or descendants.
fn find_other_manager(live: &Object, part: &Part) -> Option<SetBy> {
    let owners = field::owners(&live.body);
    let owns_part = |owner: &&Owner| {
        let mut pointers = owner.leaves().filter_map(|path| path.pointer(&live.body));
        pointers.any(|pointer| change::pointers_overlap(&pointer, &part.pointer))
    };
    let owner = owners.iter().filter(|owner| !owner.is_us()).find(owns_part)?;
    let Owner { manager, subresource, time, .. } = owner.clone();
    Some(SetBy { manager, subresource, time })
}
