//! Plans a rollback from the actions that the failed run has performed, and from the objects as they were before it.
//!
//! For example, a run applied the backup CronJob and the StatefulSet, and grew the PVCs. The rollback restores the pod
//! template and the CronJob. Volumes cannot shrink, so the journal gets the previous stack file with the new
//! `storage.size`, and the run says that the volumes stay grown.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::{Value, json};

use super::{Previous, record::failed_template};
use crate::{
    desired::{Desired, desired, guard, parse_applied_stack},
    plan::{Action, Placeholder, Plan, adjust_to_live},
    stack::{changed_keys, with_volumes_of},
    value::{
        command::Command,
        field::Path,
        message::{Message, message},
        object::{Kind, Named, Object, ObjectKey, items},
        quantity::Quantity,
    },
    world::{
        observed::{
            Journal, Live,
            journal::earlier::TEMPLATE_ANNOTATION,
            template_record::{HelmRevision, TemplateRecord},
        },
        rules::starting::RollbackTerms,
    },
};

/// A run that has stopped because a member could not start.
pub(crate) struct FailedRun<'a> {
    pub plan: &'a Plan,
    pub desired: &'a Desired,
    /// The cluster as it was before the run.
    pub live: &'a Live,
    pub terms: &'a RollbackTerms,
    /// The actions that the run has performed, in order.
    pub performed: &'a [Action],
    /// The member that could not start.
    pub ordinal: usize,
    /// The stack file that the run applied.
    pub stack: &'a str,
    /// The digest that was approved.
    pub digest: &'a str,
    /// The Helm revision that the run applied.
    pub helm: Option<HelmRevision>,
    /// The record that the run stored when it began.
    pub record: &'a TemplateRecord,
}

/// What a rollback does, in the order of the fields.
pub(crate) struct RollbackPlan {
    pub terms: RollbackTerms,
    /// The record to store in the journal.
    pub record: TemplateRecord,
    /// Restores the keys of the bootstrap ConfigMap that the old template reads.
    pub bootstrap: Option<Undo>,
    /// Restores the StatefulSet's metadata. Its template comes from the ControllerRevision in `terms`.
    pub stateful_set: Undo,
    /// The actions that put the new template back, in case a new version of etcd starts at the last moment.
    pub reapply: Vec<Action>,
    /// The record to store in that case.
    pub record_if_reapplied: TemplateRecord,
    /// The StatefulSet before the run, if the run took fields from other managers. They get those fields back.
    pub previous_owners: Option<Object>,
    /// The other objects to restore.
    pub objects: Vec<Undo>,
    /// The objects that only the edit asks for.
    pub created: Vec<ObjectKey>,
    /// The journal before the run, from which the settings are restored.
    pub journal: Journal,
    /// The stack file that describes the cluster after the rollback.
    pub stack: String,
    /// The keys in which that file differs from the failed run's.
    pub reverted_settings: Vec<String>,
    /// The digest under which the journal records the rollback.
    pub digest: String,
    /// Sentences about the parts of the edit that a rollback cannot undo.
    pub remains: Vec<String>,
}

/// An apply to undo.
pub(crate) struct Undo {
    /// The body that the run applied.
    pub applied: Object,
    pub placeholders: Vec<Placeholder>,
    /// The values to return to.
    pub old: Object,
}

impl Undo {
    /// Describes the running Jobs that a CronJob has started since the run began. `live` is the restored CronJob. A Job
    /// keeps its pod template, so it may be as unable to start as the member was.
    pub fn describe_jobs_started_since(&self, live: &Object) -> Vec<Message> {
        let is_new = |job: &&Value| !items(&self.old.body["status"]["active"]).any(|old| old == *job);
        let names =
            items(&live.body["status"]["active"]).filter(is_new).filter_map(|job| job["name"].as_str());
        let describe = |name: &str| {
            let namespace = live.key.namespace.as_deref().unwrap_or_default();
            message!(
                "the Job {name} started during this run, and {cron_job} starts no other until it ends. If \
                 its pod cannot start, run {delete}",
                name,
                cron_job = Named::from(&live.key),
                delete = Command::kubectl(["-n", namespace, "delete", "job", name]),
            )
        };
        names.map(describe).collect()
    }
}

/// Plans the rollback. Returns `None` if the run has not applied its pod template, so that the template is not at fault.
pub(crate) fn plan_rollback(run: &FailedRun<'_>, now: Timestamp) -> Option<RollbackPlan> {
    let FailedRun { desired, live, performed, .. } = *run;
    let names = &desired.names;
    let previous = Previous::of(desired, live)?;
    let (stack, recorded) = stack_file_to_record(run, &previous)?;
    let mut stateful_set = None;
    let mut bootstrap = None;
    let mut reapply = Vec::new();
    let mut objects = Vec::new();
    let mut created = Vec::new();
    let mut remains = Vec::from_iter(performed.iter().filter_map(|action| describe_remaining(action, run)));
    let mut seen = BTreeSet::new();
    for action in performed.iter().rev() {
        let Action::Apply { object, placeholders, .. } = action else { continue };
        let key = &object.key;
        if !seen.insert(key) || *key == names.revocation_list() || key.kind == Kind::PersistentVolumeClaim {
            continue;
        }
        let Some(old) = live.object(key) else {
            if previous.desired.has(key) {
                remains.push(format!("{} was missing, and now has the new settings", Named::from(key)));
            } else {
                created.push(key.clone());
            }
            continue;
        };
        let old = values_to_restore(old, object, &previous.desired, &recorded);
        let undo = Undo { applied: object.clone(), placeholders: placeholders.clone(), old };
        if *key == names.stateful_set() {
            stateful_set = Some(undo);
            reapply.push(action.clone());
        } else if *key == names.bootstrap() {
            bootstrap = Some(undo);
            reapply.push(action.clone());
        } else {
            objects.push(undo);
        }
    }
    remains.dedup();
    remains.extend(describe_stray_backups(run, &previous));
    let restores_guard = objects.iter().any(|undo| undo.old.key == names.guard(Kind::Deployment));
    if restores_guard && live.journal.found()?.needs_migration {
        remains.push(
            "the journal has been migrated, so the guard makes no repairs until you update `guard.image`"
                .into(),
        );
    }
    let failure = failed_template(desired, run.ordinal, run.digest, run.helm.clone(), now);
    let mut record = TemplateRecord { failure: Some(failure.clone()), ..run.record.clone() };
    if let Some(trial) = &mut record.trial {
        trial.previous_stack = Some(recorded.stack_hash());
        trial.grows_volumes = grown_size(performed).is_some();
    }
    let has_taken_fields = !run.plan.resolved_intent.take.is_empty();
    Some(RollbackPlan {
        terms: run.terms.clone(),
        record,
        bootstrap,
        stateful_set: stateful_set?,
        reapply,
        record_if_reapplied: run.record.clone(),
        previous_owners: if has_taken_fields { live.object(&names.stateful_set()).cloned() } else { None },
        objects,
        created,
        journal: live.journal.found()?.clone(),
        reverted_settings: changed_keys(run.stack, &stack).into_iter().collect(),
        stack,
        digest: failure.rollback,
        remains,
    })
}

/// Returns the stack file for the journal, and its desired state.
fn stack_file_to_record(run: &FailedRun<'_>, previous: &Previous<'_>) -> Option<(String, Desired)> {
    let text = &previous.run.stack;
    let changes_volumes = |action: &Action| matches!(action, Action::Grow { .. } | Action::Orphan { .. });
    if !run.performed.iter().any(changes_volumes) {
        return Some((text.clone(), previous.desired.clone()));
    }
    // With the old `[storage]`, a restore from this file would be blocked, and so would every plan if the volumes grew.
    let text = with_volumes_of(run.stack, text, &previous.desired.stack);
    let recorded = adjust_to_live(&desired(&parse_applied_stack(&text)?), run.live);
    Some((text, recorded))
}

fn grown_size(performed: &[Action]) -> Option<Quantity> {
    performed.iter().find_map(|action| match action {
        Action::Grow { size, .. } => Some(*size),
        _ => None,
    })
}

/// Returns `old`, the object before the run, without the values that must not return. `applied` is the body that the
/// run applied, and `recorded` is the desired state that the journal will have in place of `previous`.
fn values_to_restore(old: &Object, applied: &Object, previous: &Desired, recorded: &Desired) -> Object {
    let names = &previous.names;
    let mut old = old.clone();
    if old.key == names.stateful_set() {
        old.body["spec"] = applied.body["spec"].clone();
    } else if old.key == names.bootstrap() {
        // Only missing keys return. An old member list could let a member start without its data.
        for (key, value) in applied.body["data"].as_object().into_iter().flatten() {
            old.body["data"][key] = value.clone();
        }
    } else if old.key == names.peer_service() {
        Path::of(&["metadata", "annotations", TEMPLATE_ANNOTATION]).remove(&mut old.body);
    } else if old.key == names.guard(Kind::ConfigMap) {
        guard::transfer_approval(&mut old, &previous.stack, &recorded.stack);
    }
    old
}

/// Says what stays of an action that is not an apply. Returns `None` if nothing of the edit stays.
fn describe_remaining(action: &Action, run: &FailedRun<'_>) -> Option<String> {
    let is_in_template = |key: &ObjectKey, field: &str| {
        *key == run.desired.stateful_set.key && field.starts_with("spec.template")
    };
    Some(match action {
        Action::Grow { size, .. } => format!("`storage.size` is {size}, because a volume can never shrink"),
        Action::Orphan { key, .. } if grown_size(run.performed).is_none() => {
            format!("{} was recreated with its new volume claim template", Named::from(key))
        }
        Action::Delete { key, .. } if run.desired.has(key) => format!("{} was recreated", Named::from(key)),
        Action::Delete { key, .. } => format!("{} was deleted", Named::from(key)),
        Action::LabelPvc { .. } => "the PVCs have their new labels and annotations".to_owned(),
        Action::Bind { binding, .. } => format!("`{}` was written", binding.object.key),
        Action::RemoveField { key, field, .. } if !is_in_template(key, field) => {
            format!("a foreign field was removed from {}", Named::from(key))
        }
        Action::RequireExpect => "`tool.require_expect` is on".to_owned(),
        Action::StopRequiringExpect { .. } => "`tool.require_expect` is off".to_owned(),
        _ => return None,
    })
}

/// Points out that a backup from the minutes before the rollback may be in another place, or have another key.
fn describe_stray_backups(run: &FailedRun<'_>, previous: &Previous<'_>) -> Option<String> {
    let new = run.desired.stack.backup.as_ref()?;
    let old = previous.desired.stack.backup.as_ref();
    if json!(new) == json!(old) {
        return None;
    }
    let has_new_key = new.encrypt_to.iter().any(|key| old.is_none_or(|old| !old.encrypt_to.contains(key)));
    let advice = if has_new_key { ", so keep the private key for the new `backup.encrypt_to`" } else { "" };
    Some(format!("any backup that was made during this run has used the new `[backup]` settings{advice}"))
}
