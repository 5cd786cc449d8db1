//! Resolves the names in one-time operations to the exact members and objects that they affect.
//!
//! A flag refers to a member by name, but a plan refers to it by ID. For example, `--replace orders-1` resolves to
//! the current member ID and PVC UID of `orders-1`. The request is fulfilled once that member is gone. A run can
//! therefore keep its requests in the journal, and needs no flags to resume after an interruption.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::reverted;
use crate::{
    desired::Desired,
    plan::{
        Blocked, Code, Intent, Warning,
        data::{keys, lost_in_pods, restore},
        model::facts::{foreign_replica_owners, foreign_revocation_list_owners},
        ownership::{
            adopt, adopt_cluster,
            foreign::{self, Foreign},
        },
        trust::{lost_ca, rotation},
    },
    value::{
        command::Command,
        field::{self, Owned},
        member::Id,
        message::{Message, message},
        object::Object,
        repair::Repair,
    },
    world::{
        observed::{Live, Observed, ResolvedIntent, journal::Replaced},
        roster::{MemberFacts, Roster},
    },
};

/// The result of resolving the requested operations.
pub struct Resolved {
    /// The resolved operations, including any from an unfinished run.
    pub resolved_intent: ResolvedIntent,
    /// The problems that prevent requests from being resolved.
    pub unresolved: Vec<Blocked>,
    /// Warnings about cancelled replacements, and about a restored database that would be full.
    pub warnings: Vec<Warning>,
}

pub fn resolve(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    intent: &Intent,
    foreign: &[Foreign],
    now: Timestamp,
) -> Resolved {
    let live = &observed.live;
    let mut resolved_intent = intent.unfinished_run(live).map_or_default(|run| run.resolved_intent.clone());
    // When a user resumes the guard's repair, the run no longer counts as a repair. Members that respond again do not
    // need to be replaced.
    if !std::mem::take(&mut resolved_intent.repairs).is_empty() {
        let is_back = |old: &Replaced| {
            old.id.and_then(|id| roster.with_id(id)).and_then(MemberFacts::response).is_some()
        };
        resolved_intent.replace.retain(|_, old| !is_back(old));
    }
    let cancelled =
        reverted::cancel_replacements(desired, live, roster, intent, &mut resolved_intent.replace);
    let mut unresolved =
        resolve_replacements(desired, observed, roster, intent, &mut resolved_intent.replace);
    let every_pod = pod_uids_by_name(live);
    let left = every_pod.iter().any(|(name, uid)| resolved_intent.restart.get(name) == Some(uid));
    if intent.restart && !left {
        resolved_intent.restart = every_pod;
    }
    for id in &intent.remove - &resolved_intent.remove {
        match require_unknown_member(desired, roster, id) {
            Ok(()) => drop(resolved_intent.remove.insert(id)),
            Err(reason) => unresolved.push(reason),
        }
    }
    if intent.maintain {
        // A second `--maintain` starts over, because there may be more space to free by now.
        (resolved_intent.maintain, resolved_intent.maintained) = (true, None);
    }
    unresolved.extend(resolve_fields_to_take(desired, observed, intent, foreign, &mut resolved_intent.take));
    unresolved.extend(adopt::resolve(desired, live, intent, &mut resolved_intent.adopt));
    unresolved.extend(rotation::resolve(desired, live, intent, &mut resolved_intent));
    lost_ca::resolve(desired, live, intent, &mut resolved_intent, now);
    unresolved.extend(keys::resolve(desired, observed, intent, &mut resolved_intent));
    let restore = if keys::is_key_restore_requested(desired, intent) { None } else { intent.restore.clone() };
    let intent = &Intent { restore, ..intent.clone() };
    unresolved.extend(restore::resolve(desired, live, roster, intent, &mut resolved_intent));
    let full =
        if unresolved.is_empty() { restore::full_database_warning(desired, roster, intent) } else { None };
    Resolved { resolved_intent, unresolved, warnings: cancelled.into_iter().chain(full).collect() }
}

/// Adds the members named by `--replace` to `replace`. Also adds adopted members that have no volume yet, and members
/// whose data was lost with their pod. Returns an error for each name that cannot be resolved.
fn resolve_replacements(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    intent: &Intent,
    replace: &mut BTreeMap<String, Replaced>,
) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for name in &intent.replace {
        if !is_replacement_pending(roster, replace, name) {
            match resolve_member_to_replace(desired, roster, name) {
                Ok(one) => drop(replace.insert(name.clone(), one)),
                Err(reason) => blocked.push(reason),
            }
        }
    }
    for member in roster.members().filter(|member| adopt_cluster::has_no_volume(desired, observed, member)) {
        // A Helm chart's start script might have re-added the member with a new ID, so always use a voter's current
        // ID.
        if member.is_voter() || !replace.contains_key(&member.name) {
            replace.insert(member.name.clone(), Replaced { id: member.id(), started: true, pvc_uid: None });
        }
    }
    if desired.names.data_in_pods && roster.has_quorum() {
        for (member, lost) in lost_in_pods::members_to_replace(roster, desired.stack.members.into()) {
            if !is_replacement_pending(roster, replace, &member.name) {
                replace.insert(member.name.clone(), lost);
            }
        }
    }
    blocked
}

/// Adds the fields named by `--take` and `ownership.take` to `take`. If others are allowed to scale the stack, or a
/// repair scales it, also adds the StatefulSet's replica count. Returns an error for each invalid `--take`.
fn resolve_fields_to_take(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    foreign: &[Foreign],
    take: &mut BTreeSet<Owned>,
) -> Vec<Blocked> {
    let standing = &desired.stack.ownership.take;
    let asked: BTreeSet<Owned> = take.iter().chain(&intent.take).chain(standing).cloned().collect();
    let may_take = |field: &Owned| {
        foreign::check_removal(foreign, require_takeable_field(desired, observed, field)?, &asked, field)
    };
    let mut blocked = Vec::new();
    for field in &intent.take - &*take {
        match may_take(&field) {
            Ok(()) => drop(take.insert(field)),
            Err(reason) => blocked.push(reason),
        }
    }
    take.extend(standing.iter().filter(|conflict| may_take(conflict).is_ok()).cloned());
    // No edit of the revocation list is worth keeping, and a bad one locks every client out.
    let list = desired.revocation_list.as_ref().and_then(|list| observed.live.object(&list.key));
    take.extend(list.into_iter().flat_map(foreign_revocation_list_owners));
    let scales = intent.scope.as_ref().is_some_and(|scope| scope.any(Repair::scales));
    if desired.stack.sizes().is_some() || scales {
        take.extend(
            observed.live.object(&desired.names.stateful_set()).into_iter().flat_map(foreign_replica_owners),
        );
    }
    blocked
}

/// Returns the UID of each existing pod, keyed by pod name.
pub fn pod_uids_by_name(live: &Live) -> BTreeMap<String, String> {
    let pods = live.pods.found().into_iter().flatten();
    pods.map(|pod| (pod.name.clone(), pod.uid.clone())).collect()
}

/// Returns the live object that contains the field to take. Fails if the object is not part of this stack, or if the
/// named manager does not own the field.
fn require_takeable_field<'a>(
    desired: &Desired,
    observed: &'a Observed,
    one: &Owned,
) -> Result<&'a Object, Blocked> {
    let Some(object) = desired.objects().into_iter().find(|object| one.is_of(&object.key)) else {
        return Err(Blocked::because(
            Code::NoSuchObject,
            format!("`{}/{}` is not part of this stack", one.kind, one.name),
            "the plan lists each field that someone else set",
        ));
    };
    let live = observed.live.object(&object.key);
    let owners = live.map_or_default(|live| field::owners(&live.body));
    let sets = |owner: &&field::Owner| {
        !owner.is_us() && owner.fields.iter().any(|path| path.is_shown_as(&one.field))
    };
    let others: Vec<&str> = owners.iter().filter(sets).map(|owner| owner.manager.as_str()).collect();
    if let Some(live) = live
        && others.contains(&one.manager.as_str())
    {
        return Ok(live);
    }
    let help = match others.as_slice() {
        [] => "nobody else sets it: leave `--take` out".to_owned(),
        others => format!("it is set by {}", others.join(", ")),
    };
    Err(Blocked::because(
        Code::NothingToTake,
        format!("`{}` of `{}` is not set by {}", one.field, object.key, one.manager),
        help,
    ))
}

/// Returns true if the replacement of `name` is unfinished: etcd lists either the old member or no member for that
/// name. Once etcd lists the new member, `name` refers to the new member.
fn is_replacement_pending(roster: &Roster<'_>, replace: &BTreeMap<String, Replaced>, name: &str) -> bool {
    let Some(old) = replace.get(name) else { return false };
    let listed = roster.members().find(|member| member.name == name).and_then(|member| member.listed);
    listed.is_none_or(|member| old.is_still(member.id, !member.name.is_empty()))
}

/// Resolves `name` to the member ID and PVC UID to replace. If the PVC was recreated after the member was recorded,
/// the new PVC has none of the member's data, so we use the recorded UID. The exception is a new PVC that is
/// annotated with a cluster ID, because that PVC was restored from a backup.
fn resolve_member_to_replace(
    desired: &Desired,
    roster: &Roster<'_>,
    name: &str,
) -> Result<Replaced, Blocked> {
    let highest = roster.highest_listed_ordinal();
    // A member that does not exist yet cannot be replaced. The plan adds it even without `--replace`.
    let is_there = |member: &&MemberFacts<'_>| member.name == name && Some(member.ordinal) <= highest;
    if highest.is_none() && roster.members().any(|member| member.name == name && member.record.is_some()) {
        return Err(Blocked::because(
            Code::NoSuchMember,
            format!("{name} cannot be replaced while no member answers"),
            "first apply without `--replace`, to bring the other members back",
        ));
    }
    let Some(member) = roster.members().find(is_there) else {
        let all = roster.members().take(desired.stack.members.into());
        let all: Vec<&str> = all.map(|member| member.name.as_str()).collect();
        return Err(Blocked::because(
            Code::NoSuchMember,
            format!("there is no member `{name}` to replace"),
            if highest.is_some() && all.contains(&name) {
                format!("leave out `--replace`: {name} will join as a new member anyway")
            } else {
                format!("the members are {}", all.join(", "))
            },
        ));
    };
    let recorded = member.record.filter(|recorded| member.id() == Some(recorded.id));
    let is_used = !desired.names.data_in_pods && member.pvc.is_some_and(|pvc| pvc.cluster_id.is_some());
    // If the PVC is gone, there is nothing to delete, because the member will get a new PVC anyway.
    let is_gone = !desired.names.data_in_pods && member.pvc.is_none();
    let pvc_uid = if is_used || is_gone { None } else { recorded.map(|recorded| &recorded.pvc_uid) };
    Ok(Replaced {
        id: member.id(),
        started: member.listed.is_none_or(|entry| !entry.name.is_empty()),
        pvc_uid: pvc_uid.or(member.pvc.map(|pvc| &pvc.uid)).cloned(),
    })
}

fn require_unknown_member(desired: &Desired, roster: &Roster<'_>, id: Id) -> Result<(), Blocked> {
    let refuse = |reason: String, help: Message| Err(Blocked::because(Code::NoSuchMember, reason, help));
    let mut listed = roster.etcd_state.into_iter().flat_map(|etcd_state| &etcd_state.membership.members);
    match listed.find(|member| member.id == id) {
        Some(member) if member.peer_urls.iter().all(|url| desired.names.ordinal_of(url).is_none()) => Ok(()),
        Some(member) => refuse(
            format!("member {id} is {}, which belongs to this stack", member.name),
            "to replace this member, pass its name to `--replace`. To remove the highest-numbered member, \
             lower `members`"
                .into(),
        ),
        None => refuse(
            format!("etcd lists no member {id}"),
            message!("{list} shows the member IDs", list = Command::fixed("etcdctl member list")),
        ),
    }
}
