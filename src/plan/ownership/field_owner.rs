//! Handles conflicts over fields that a plan changes and another field manager owns.

use std::collections::BTreeSet;

use serde_json::Value;

use super::adopt;
use crate::{
    desired::CERTIFICATE_KEYS,
    plan::{
        Action, Blocked, Code, Contested, Draft, Fact,
        model::{
            context::PlanContext,
            facts::{other_owners, paths_named_by},
        },
    },
    value::{
        field::{self, Owned, Path},
        message::Message,
        object::{Kind, NOT_SHOWN, Object, ObjectKey, words},
    },
    world::observed::{Conflict, Live, ResolvedIntent},
};

/// Returns the fields of an object that the user asked to take, and that the named manager still owns.
pub fn fields_to_take(live: &Live, resolved_intent: &ResolvedIntent, key: &ObjectKey) -> Vec<Conflict> {
    let found = live.object(key);
    let owners = found.map_or_default(|live| field::owners(&live.body));
    let is_still_owned = |take: &&Owned| paths_named_by(&owners, take).next().is_some();
    let take = resolved_intent.take.iter().filter(|take| take.is_of(key)).filter(is_still_owned);
    take.map(|take| Conflict { field: take.field.clone(), manager: take.manager.clone() }).collect()
}

/// Returns the fields of an object that a plan takes from other managers, by force-applying or removing them.
pub fn forces(plan: &Draft, key: &ObjectKey) -> BTreeSet<Conflict> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let taken = actions.flat_map(|action| match action {
        Action::Apply { object, take, .. } | Action::Issue { object, take, .. } if object.key == *key => {
            take.clone()
        }
        Action::RemoveField { key: target, field, managers, .. } if target == key => {
            let conflict_with =
                |manager: &String| Conflict { field: field.clone(), manager: manager.clone() };
            managers.iter().map(conflict_with).collect()
        }
        _ => Vec::new(),
    });
    taken.collect()
}

/// Whether the user asked to take a field from its manager.
pub fn is_taken(take: &BTreeSet<Owned>, key: &ObjectKey, conflict: &Conflict) -> bool {
    let Conflict { field, manager } = conflict;
    take.iter().any(|request| request.is_of(key) && request.field == *field && request.manager == *manager)
}

/// The field that others may have set with `kubectl scale`.
pub const REPLICAS: &str = "spec.replicas";

/// Reports conflicts over the Secret keys that a new certificate would overwrite. A dry run cannot detect
/// them, because it sends the live values.
pub fn certificate_key_conflicts(context: PlanContext<'_>, object: &Object, live: &Object) -> Vec<Blocked> {
    field_conflict_blockers(context, object, live, &CERTIFICATE_KEYS.map(|key| Path::of(&["data", key])))
}

/// Reports a conflict for each of `fields` that another manager owns, unless the user asked to take the field.
///
/// If the object is being adopted, its previous managers give up their fields. A conflict is then only possible with a
/// manager that wrote through a subresource, such as `scale`.
pub fn field_conflict_blockers(
    context: PlanContext<'_>,
    wanted: &Object,
    live: &Object,
    fields: &[Path],
) -> Vec<Blocked> {
    let ResolvedIntent { take, adopt, .. } = context.resolved_intent;
    let is_adopted = adopt::is_pending(adopt, context.desired, &context.observed.live, wanted, live);
    let conflicts = fields.iter().flat_map(|field| {
        let owners =
            other_owners(live, field).into_iter().filter(|owner| !is_adopted || owner.subresource.is_some());
        owners.map(move |owner| Conflict { field: field.to_string(), manager: owner.manager })
    });
    let not_taken = conflicts.filter(|conflict| !is_taken(take, &wanted.key, conflict));
    not_taken.map(|conflict| conflict_reason(wanted, Some(live), &conflict)).collect()
}

/// Describes a field conflict: both values, who set the field and when, its effect on the members, and how to
/// resolve it.
pub fn conflict_reason(wanted: &Object, live: Option<&Object>, conflict: &Conflict) -> Blocked {
    let key = &wanted.key;
    let wanted = Some(wanted);
    let Conflict { field, manager } = conflict;
    let owners = live.map_or_default(|live| field::owners(&live.body));
    let take =
        Owned { kind: key.kind, name: key.name.clone(), field: field.clone(), manager: manager.clone() };
    let found = paths_named_by(&owners, &take).next();
    let part = |object: Option<&Object>| found?.1.get(&object?.body).cloned();
    let value = |object: Option<&Object>| Some(describe_value(&part(object)?, field));
    let set_by = found.map_or_else(|| manager.clone(), |(owner, _)| owner.describe());
    let facts = [
        // The replica count can conflict even if it already has the desired value, because an intermediate
        // step changes it.
        ("you want", value(wanted).filter(|wanted| Some(wanted) != value(live).as_ref())),
        ("now", value(live)),
        ("set by", Some(set_by.into())),
        ("meaning", describe_effect_on_members(key.kind, field).map(Message::from)),
        ("take it", Some(take.to_take_flag().into())),
    ];
    let facts = facts.into_iter().filter_map(|(label, text)| Some(Fact::new(label, text?)));
    let shown = |object| if may_hold_secret(field) { None } else { part(object) };
    let contested = Contested {
        object: key.clone(),
        field: field.clone(),
        path: found.map_or_default(|(_, path)| path.keys()),
        yours: shown(wanted),
        theirs: shown(live),
        manager: manager.clone(),
        subresource: found.and_then(|(owner, _)| owner.subresource.clone()),
        time: found.and_then(|(owner, _)| owner.time.clone()),
        meaning: describe_effect_on_members(key.kind, field).map(str::to_owned),
    };
    let reason = format!("`{field}` of `{key}` was set by {manager}, and the plan would change it");
    let blocked = Blocked::because(Code::Conflict, reason, conflict_help(&take)).with_facts(facts);
    Blocked { contested: Some(Box::new(contested)), ..blocked }
}

fn conflict_help(take: &Owned) -> String {
    let Some(why) = take.needed() else {
        return "copy the live value into the stack file, take the field back, or list it under \
             `[[ownership.tolerate]]`"
            .to_owned();
    };
    // Replicas follow etcd's member list, whatever `cluster.members` says.
    let how = if take.kind == Kind::StatefulSet && take.field == REPLICAS {
        "take the field back, then change `cluster.members` if you want another size"
    } else {
        "copy the live value into the stack file, or take the field back"
    };
    format!("{how}. This field cannot be listed under `[[ownership.tolerate]]`, because {why}")
}

/// Returns true for environment variables, whose values may be secret.
fn may_hold_secret(field: &str) -> bool {
    field.contains(".env[")
}

fn describe_value(value: &Value, field: &str) -> Message {
    if may_hold_secret(field) { NOT_SHOWN.into() } else { words(value).into() }
}

/// Explains how a field that someone else set affects the members.
fn describe_effect_on_members(kind: Kind, field: &str) -> Option<&'static str> {
    match kind {
        Kind::StatefulSet if field == REPLICAS => {
            Some("the StatefulSet was scaled by hand, but etcd's member list was not updated")
        }
        Kind::StatefulSet if field.starts_with("spec.template.") => {
            Some("the live value takes effect when each member next restarts")
        }
        Kind::ConfigMap => Some(
            "this ConfigMap controls which members may start without data. Running members do not read it",
        ),
        Kind::PodDisruptionBudget => Some("this budget controls how many members a drain may evict at once"),
        Kind::CronJob => Some("this field affects a scheduled job"),
        Kind::NetworkPolicy => Some("this policy controls who can connect to the members"),
        Kind::Service => Some("this Service controls how members and clients find each other"),
        _ => None,
    }
}
