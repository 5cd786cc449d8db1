//! Advice for member faults with a known cause.
//!
//! This module has the rules for PVCs that block a repair, for alarms, and for limits that the stack file sets. It
//! also decides which members to replace, and whether maintenance frees enough space.
//!
//! For example, a database has reached its quota of 2 GiB. If 1 GiB of the file is in use, `maintenance_frees_space` is
//! true, and `--maintain` is advised. If 1.9 GiB is in use, maintenance is not sure to help, and `raise_limits`
//! advises `usage` first, and a larger `etcd.quota` as the last resort.

use std::collections::{BTreeMap, BTreeSet};

use super::{Advice, PlannedAdvice, Remedy, edits, new_pods::suggest_recreating_pods};
use crate::{
    plan::{
        Blocked, Intent, Plan, Step,
        members::{cluster_health, member_state::current_revision, procedures::Space},
        model::context::PlanContext,
        ownership::field_owner::REPLICAS,
    },
    value::{
        command::Command,
        crash_log::OsError,
        field::Owned,
        member::{Alarm, Role},
        message::{Message, message},
        quantity::Quantity,
    },
    world::{
        observed::{Pod, PodProblem},
        roster::{MemberFacts, pvc_names_of},
        rules::{restarts, space},
    },
};

/// Advises deleting the PVCs of stranded members, on the condition that no node will ever reach their data again.
/// Returns `None` if no member is stranded.
pub fn delete_stranded_pvcs(context: PlanContext<'_>) -> Option<Advice> {
    let stranded: Vec<&MemberFacts<'_>> =
        context.roster.members().filter(|member| member.is_volume_unreachable()).collect();
    let step = discard_volumes(context, &stranded)?;
    Some(only_if_volumes_stay_unreachable(&stranded, step.into()))
}

/// Advises deleting the PVCs of these members, with no condition. Returns `None` if they have no PVCs.
pub fn discard_volumes(context: PlanContext<'_>, members: &[&MemberFacts<'_>]) -> Option<Remedy> {
    let purpose = "deletes the data on that volume, even though it may have the latest writes";
    delete(context, "pvc", &pvc_names_of(members.iter().copied()), purpose)
}

/// Turns `advice`, which discards the stranded members' volumes, into a last resort. The volumes might become reachable
/// again, because a node pool that looks deleted could just be scaled to zero. Returns `advice` unchanged if `stranded`
/// is empty.
pub fn only_if_volumes_stay_unreachable(stranded: &[&MemberFacts<'_>], advice: Advice) -> Advice {
    if stranded.is_empty() {
        return advice;
    }
    let names = Vec::from_iter(stranded.iter().map(|member| member.name.as_str())).join(" and of ");
    advice.only_if(
        &format!("no node will ever reach the volume of {names} again"),
        format!("bring back a node that can reach the volume of {names}").into(),
    )
}

/// Advises deleting the PVCs whose contents are unknown, because those PVCs block starting the members.
///
/// Returns `None` if there are no such PVCs. Also returns `None` if no other PVC may hold the data, because an
/// unidentified PVC could then be the last copy.
pub fn delete_unidentified_pvcs(context: PlanContext<'_>) -> Option<Advice> {
    if !context.roster.members().any(|member| member.may_hold_data()) {
        return None;
    }
    let doubtful = context.roster.members().filter(|member| member.pod.is_none() && !member.may_hold_data());
    let pvcs = pvc_names_of(doubtful);
    let step = delete(context, "pvc", &pvcs, "lets the other members start without it")?;
    let look = format!("find out what is on PVC {}: it is not the member's original PVC", pvcs.join(" and "));
    Some(Advice::conditional(look.into(), "that PVC is empty, for example because it was recreated", step))
}

/// Advises `kubectl delete` for these objects in the stack's namespace. Returns `None` if `names` is empty.
pub fn delete(
    context: PlanContext<'_>,
    kind: &str,
    names: &[&str],
    purpose: impl Into<Message>,
) -> Option<Remedy> {
    let command = ["-n", &context.desired.names.namespace, "delete", kind];
    kubectl_remedy(&command, names, purpose)
}

/// Advises a `kubectl` command with these names as its last arguments. Returns `None` if `names` is empty.
pub fn kubectl_remedy(command: &[&str], names: &[&str], purpose: impl Into<Message>) -> Option<Remedy> {
    let arguments = command.iter().chain(names).map(|word| (*word).to_owned()).collect();
    (!names.is_empty()).then(|| Remedy::Kubectl { arguments, purpose: purpose.into() })
}

/// Returns the members whose PVC is terminating and will disappear with their pod.
fn members_with_terminating_pvcs(context: PlanContext<'_>) -> Vec<&str> {
    let keeping =
        context.roster.members().filter(|member| member.pod.is_some() && member.is_pvc_terminating());
    keeping.map(|member| member.name.as_str()).collect()
}

/// Advises a backup, and then deleting the pods, if every voter's PVC is being deleted. Such a cluster serves, but
/// its members can neither restart nor be replaced.
pub fn advise_on_terminating_pvcs(context: PlanContext<'_>) -> Option<Advice> {
    let pods = members_with_terminating_pvcs(context);
    let affected_voters =
        context.roster.members().filter(|member| member.is_voter() && pods.contains(&member.name.as_str()));
    if affected_voters.count() < context.roster.voters() {
        return None;
    }
    let save = message!(
        "every PVC is being deleted, so the data will be lost as soon as the pods are deleted. Stop the \
         clients, and run {backup}",
        backup = Command::tool("backup").arg("--no-drill")
    );
    let step =
        delete(context, "pod", &pods, "deletes the data. `status` then shows how to restore the backup")?;
    Some(Advice::with_manual_last_resort(save, "that backup has succeeded", step))
}

/// Advises deleting the pods that hold a terminating PVC, because an interrupted restore does not stop those pods.
/// Deleting the pods also deletes the PVCs' data, so this returns `None` while the restore still has a snapshot to
/// save.
pub fn delete_pods_blocking_restore(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let is_saved = context.observed.live.has_snapshot || !plain_plan.steps.iter().any(Step::saves_snapshot);
    let purpose = "lets the restore continue, and deletes the data on a PVC that is already terminating";
    if is_saved { delete(context, "pod", &members_with_terminating_pvcs(context), purpose) } else { None }
}

/// Advises aborting a snapshot transfer if the NOSPACE alarm is raised. A member that sends a snapshot keeps a
/// transaction open, and so cannot free space. Its database then fills even though the quota is large enough. Returns
/// `None` if there is no alarm or no transfer.
///
/// Restarting the sending member is only advised if its database has outgrown the others and a restart is safe. That
/// requires at least three voters, no unhealthy member, and data that survives the restart.
pub fn abort_stalled_snapshot(
    context @ PlanContext { desired, roster, .. }: PlanContext<'_>,
) -> Option<Remedy> {
    let member =
        roster.members().find(|member| roster.has_space_alarm() && roster.is_sending_snapshot(member))?;
    let name = member.name.as_str();
    let reader = "stop the process that is downloading the snapshot, such as a suspended `backup`";
    let can_be_spared =
        roster.voters() > 2 && roster.members().all(|member| roster.member_problem(member).is_none());
    if can_be_spared
        && roster.oversized_databases().contains_key(name)
        && !desired.names.data_in_pods
        && member.recorded_pvc_problem().is_none()
    {
        return delete(
            context,
            "pod",
            &[name],
            format!(
                "restarts {name} to abort the snapshot that it is sending. Alternatively, {reader}. Then \
                 run `status` again"
            ),
        );
    }
    Some(Remedy::ByHand {
        what: format!(
            "{name} cannot free space while it sends a snapshot. Wait for the transfer to finish, or \
             {reader}. Then run `status` again"
        )
        .into(),
    })
}

/// Advises a restore if the members' data differs, and no majority agrees. Any replacement could delete the only sound
/// data.
pub fn advise_on_undecided_damage(PlanContext { roster, .. }: PlanContext<'_>) -> Option<Remedy> {
    cluster_health::is_damage_undecided(roster).then(|| Remedy::ByHand {
        what: message!(
            "restore a backup from before the CORRUPT alarm, which {backups} lists. No majority of the members is known \
             to have the same data, so replacing a member could delete the only sound copy. If a member is down, \
             bring it back first, and run `status` again",
            backups = Command::tool("backups")
        ),
    })
}

/// Advises on a CORRUPT alarm for a member that is not in etcd's member list.
///
/// The alarm could be left over from restoring that member's data. But a migration raises the same kind of alarm to
/// block writes to its source cluster. Disarming a migration's alarm would let both clusters accept writes, so the user
/// must decide.
pub fn advise_on_inherited_alarm(PlanContext { roster, .. }: PlanContext<'_>) -> Option<Advice> {
    let is_inherited = |alarm: &Alarm| alarm.is_fence(|id| roster.with_id(id).is_some());
    let look = "find out whether this stack has been moved into another stack. The CORRUPT alarm is for a \
         member ID that is not in this cluster. `--move-in` raises this kind of alarm on purpose, to \
         block writes to the old cluster. If the move has finished, destroy this old cluster, and do not \
         disarm the alarm. If the move is unfinished, finish or abandon it";
    let disarm = Command::tool("connect").syntax("-- etcdctl alarm disarm");
    let step = Remedy::ByHand { what: message!("run {disarm}, or restore an earlier snapshot", disarm) };
    let has_inherited_alarm = roster.etcd_state?.alarms.iter().any(is_inherited);
    has_inherited_alarm.then(|| {
        Advice::with_manual_last_resort(
            look.into(),
            "you trust the data and no other cluster is serving a copy of it",
            step,
        )
    })
}

/// Advises raising the limits that members have reached: the memory limit, the volume size or the quota. If a member
/// lacks permission to write to its volume, advises fixing the permission instead. Returns `None` if neither applies.
///
/// A limit is not raised again if the stack file already asks for more than the member has. So a pod is ignored if its
/// template is outdated or about to change, and a volume is ignored until it has the desired size.
pub fn raise_limits(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let PlanContext { desired, observed, roster, .. } = context;
    let stack = &desired.stack;
    let key = desired.names.stateful_set();
    let revision = observed.live.object(&key).and_then(|set| current_revision(&observed.live, set));
    // A plan that is blocked by a field of the StatefulSet lists no change for that object.
    let mut contested = plain_plan.blocked.iter().filter_map(edits::conflicting_field);
    let template_changes = plain_plan.changed_template_fields(desired).next().is_some()
        || contested.any(|owned| edits::is_resources_field(&owned));
    let down = || roster.members().filter(|member| member.response().is_none());
    let keeps_its_template = |pod: &&Pod| !template_changes && pod.revision.as_deref() == revision;
    let as_wanted = || down().filter(|member| member.pod.iter().any(keeps_its_template));
    if let Some(MemberFacts { name, .. }) = as_wanted().find(|member| member.lacks_write_permission()) {
        // On storage that honours fsGroup, the kubelet gives a new pod access to the files.
        let how = OsError::VolumeUnwritable.explanation_text();
        let offer = suggest_recreating_pods(context);
        return Some(
            Remedy::ByHand { what: message!("let {name} write: {how}{offer}", name, how, offer) }.into(),
        );
    }
    // A member that keeps running out of memory may be serving between two kills.
    let killed_repeatedly = restarts::repeated(&observed.live, context.now)
        .into_iter()
        .filter(|restart| restart.exit.is_out_of_memory_kill() && keeps_its_template(&restart.pod));
    let killed_now =
        as_wanted().filter(|member| member.pod_problem().is_some_and(PodProblem::is_out_of_memory_kill));
    let lacks_memory =
        killed_repeatedly.map(|restart| &restart.pod.name).chain(killed_now.map(|member| &member.name)).min();
    let mut set: BTreeMap<&str, Quantity> = BTreeMap::new();
    let mut why = Vec::new();
    if let Some((name, limit)) = lacks_memory.zip(stack.suggest_memory_limit()) {
        set.insert("resources.limits.memory", limit);
        why.push(format!("{name} runs out of memory"));
    }
    let has_no_room = |member: &&MemberFacts<'_>| {
        let has_wanted_size =
            member.pvc.is_some_and(|pvc| pvc.requested >= Some(stack.storage.size) && !pvc.is_expanding());
        member.is_out_of_disk() && !member.is_full_and_unexpandable() && has_wanted_size
    };
    if let Some(member) = roster.members().find(has_no_room) {
        set.insert("storage.size", stack.suggest_volume_size());
        why.push(format!("the volume of {} is full", member.name));
    }
    let mut try_first = None;
    if let Some((size, _)) = full_database_sizes(context)
        && !maintenance_frees_space(context)
        && advise_on_terminating_pvcs(context).is_none()
    {
        // Maintenance needs members that stay up and have free disk space, so any other limit is raised first.
        if why.is_empty() {
            try_first = advise_checking_usage(context);
        }
        let (quota, volume) = stack.suggest_quota(size);
        set.insert("etcd.quota", quota);
        set.extend(volume.map(|volume| ("storage.size", volume)));
        why.push("the database is full".to_owned());
    }
    let set = set.into_iter().map(|(key, amount)| (key.to_owned(), amount.to_string())).collect();
    let edit = (!why.is_empty()).then(|| Remedy::Edit { set, purpose: why.join(", and ").into() })?;
    Some(match try_first {
        Some(try_first) => Advice::conditional(try_first, "values that you need fill the database", edit),
        None => edit.into(),
    })
}

/// Advises finding out whether `--maintain` would free space in a full database. Returns `None` if `--maintain` is
/// blocked.
fn advise_checking_usage(context: PlanContext<'_>) -> Option<Message> {
    let intent = Intent { replace: members_to_replace(context), maintain: true, ..Intent::default() };
    let PlannedAdvice { intent, plan, .. } = PlannedAdvice::plan_with_needed_flags(context, intent);
    let replaced = Vec::from_iter(intent.replace.iter().map(String::as_str)).join(", ");
    let rebuilds = if replaced.is_empty() {
        String::new()
    } else {
        format!(". It also deletes the data of {replaced}, and copies it again from the other members")
    };
    plan.is_applicable().then(|| {
        message!("{check}{rebuilds}", check = space::advise_checking_usage(Command::apply(intent)), rebuilds)
    })
}

/// Returns the size of the largest database file and the space that its keys need, in bytes. Returns `None` without
/// a NOSPACE alarm, or if the database fits the wanted quota.
fn full_database_sizes(context: PlanContext<'_>) -> Option<(u64, u64)> {
    if !context.roster.has_space_alarm() || cluster_health::database_space(context) != Space::Full {
        return None;
    }
    let largest =
        context.roster.etcd_state?.statuses.values().flatten().max_by_key(|status| status.db_size)?;
    // If one member's file has outgrown the others, the same keys are known to fit into the smaller files.
    let elsewhere = context.roster.oversized_databases().into_values().map(|(_, usual)| usual);
    Some((largest.db_size.unsigned_abs(), elsewhere.fold(largest.db_size_in_use.unsigned_abs(), u64::min)))
}

/// Returns true if the database is full, and maintenance is sure to free enough space.
pub fn maintenance_frees_space(context: PlanContext<'_>) -> bool {
    full_database_sizes(context)
        .is_some_and(|(_, used)| space::is_defragmenting_enough(used, context.desired.stack.etcd.quota))
}

/// Returns the members to pass to `--replace`. Among the members within the desired size, these are:
///
/// - a member that etcd no longer lists, although it lists a higher ordinal,
/// - a learner while the NOSPACE alarm is raised,
/// - a learner without a name that is stranded, or has lost Raft entries,
/// - a voter that has never started,
/// - a member that has started, and for which `MemberFacts::should_be_replaced` holds.
///
/// Beyond that size, only a voter that has never started counts, and only if there is no quorum to scale down with.
/// A member that an unfinished run replaces anyway is left out. The set is empty if the data is in pods.
pub fn members_to_replace(context: PlanContext<'_>) -> BTreeSet<String> {
    let PlanContext { desired, roster, resolved_intent, .. } = context;
    if desired.names.data_in_pods {
        return BTreeSet::new();
    }
    let highest = roster.highest_listed_ordinal();
    let is_due = |facts: &&MemberFacts<'_>| {
        let begun = resolved_intent.replace.get(&facts.name);
        if facts.ordinal >= desired.stack.members.into() {
            return begun.is_none() && facts.is_voter() && !facts.has_started() && !roster.has_quorum();
        }
        let Some(member) = facts.listed else { return begun.is_none() && Some(facts.ordinal) < highest };
        match (member.role, facts.has_started()) {
            (_, started) if begun.is_some_and(|old| old.is_still(member.id, started)) => false,
            (Role::Learner, _) if roster.has_space_alarm() => true,
            (Role::Learner, false) => facts.is_volume_unreachable() || facts.has_lost_entries(),
            (Role::Voter, false) => true,
            (_, true) => facts.should_be_replaced(),
        }
    };
    roster.members().filter(is_due).map(|member| member.name.clone()).collect()
}

/// Returns the replicas field if the plan is blocked because another manager owns it. `PlannedAdvice` takes this
/// field automatically, whereas other foreign fields may have been set for a good reason.
pub fn conflicting_replicas_field(reason: &Blocked) -> Option<Owned> {
    edits::conflicting_field(reason).filter(|field| field.field == REPLICAS)
}
