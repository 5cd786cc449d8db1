//! Compares the volumes that members have with those that the stack file asks for.
//!
//! A StatefulSet's volume claim template only affects new PVCs. Existing PVCs are therefore expanded one at a time
//! before the template changes, if their StorageClass allows it. The only way to shrink a volume or change its
//! StorageClass is to replace the member.
//! <https://kubernetes.io/docs/concepts/storage/persistent-volumes/#expanding-persistent-volumes-claims>

use std::collections::BTreeSet;

use serde_json::json;

use super::{
    old_class,
    procedures::{Listed, Moved, Replacing, State},
};
use crate::{
    desired::{Desired, Window},
    plan::{
        Action, Blocked, Change, ChangeSource, Code, FieldChange, Verb, Warning, WarningCode,
        model::{command::describe_replacing, context::PlanContext, facts::matches_storage},
        objects::immutable,
    },
    value::{
        message::{Message, message},
        quantity::Quantity,
        reason::Phase,
    },
    world::{
        observed::{Live, Observed, Pvc},
        roster::MemberFacts,
        rules::pvcs::expansion::{
            find_proof_of_fixed_size, find_refusal_of_size, has_expandable_class, has_expansion_recovery,
            may_allow_expansion, needs_remount, request_to_lower,
        },
    },
};

const REVERT_SIZE: &str = "set `storage.size` back to its previous value";

/// Returns the ordinal and PVC of each member that is neither removed nor replaced, and that keeps its PVC.
fn retained_pvcs<'a>(context: PlanContext<'a>, state: &State) -> Vec<(usize, &'a Pvc)> {
    let stays = |ordinal: &usize| state.stays(*ordinal) && !state.rollout.unbound.contains(ordinal);
    let members = state.members.keys().copied().filter(stays);
    members.filter_map(|ordinal| Some((ordinal, context.roster.at(ordinal)?.pvc?))).collect()
}

/// Returns true if a bound volume is smaller than `size`. Uses its actual capacity, which may exceed the request.
fn is_smaller_than(pvc: &Pvc, size: Quantity) -> bool {
    let has = pvc.capacity.or(pvc.requested);
    pvc.phase == Phase::Bound && !pvc.terminating && has.is_some_and(|has| has < size)
}

/// Returns true if a bound volume is smaller than `size`, and its StorageClass or driver cannot expand it at all.
fn cannot_grow_to(live: &Live, pvc: &Pvc, size: Quantity) -> bool {
    is_smaller_than(pvc, size) && !may_allow_expansion(live, pvc)
}

/// Returns the members whose volumes are too small and can be expanded.
pub fn members_to_expand(context: PlanContext<'_>, state: &State) -> BTreeSet<usize> {
    let size = context.desired.stack.storage.size;
    let live = &context.observed.live;
    let is_expandable = |pvc: &Pvc| {
        is_smaller_than(pvc, size)
            && may_allow_expansion(live, pvc)
            && find_refusal_of_size(live, pvc, size).is_none()
    };
    retained_pvcs(context, state)
        .into_iter()
        .filter(|(_, pvc)| is_expandable(pvc))
        .map(|(ordinal, _)| ordinal)
        .collect()
}

/// Returns the members in `members_to_expand` whose file system resize is waiting for a pod restart. Some drivers only resize the
/// file system when the pod starts. Other drivers resize it online, which makes the restart unnecessary.
/// <https://kubernetes.io/docs/concepts/storage/persistent-volumes/#resizing-an-in-use-persistentvolumeclaim>
pub fn awaiting_resize_restart(context: PlanContext<'_>, small: &BTreeSet<usize>) -> BTreeSet<usize> {
    let waits = |ordinal: &usize| {
        let pvc = context.roster.at(*ordinal).and_then(|member| member.pvc);
        pvc.is_some_and(Pvc::waits_for_restart)
    };
    small.iter().copied().filter(waits).collect()
}

/// Returns the members in `small` whose volumes have yet to be expanded to `storage.size`, and whose file systems will
/// then wait for a pod restart.
pub fn expecting_resize_restart(context: PlanContext<'_>, small: &BTreeSet<usize>) -> BTreeSet<usize> {
    let size = context.desired.stack.storage.size;
    let will_wait = |pvc: &Pvc| pvc.assured_size() < Some(size) && needs_remount(&context.observed.live, pvc);
    context.ordinals_where(|member| small.contains(&member.ordinal) && member.pvc.is_some_and(will_wait))
}

/// Returns the members whose volumes grow before the pod template changes. `live_revision` is the revision of the
/// StatefulSet's template before that change.
///
/// Growing first must not prolong an outage that the new template may end, or wait for a pod that only starts with that
/// template. So this leaves out a member whose pod has not mounted its volume. Without a quorum, it only includes
/// crashing members, whose disks may be full.
///
/// A file system that only grows during a restart is included if that restart is safe now. The member's pod must already
/// run with the live template, because this plan may be reverting a template with which no member can start.
pub fn members_to_expand_first(
    context: PlanContext<'_>,
    state: &State,
    live_revision: Option<&str>,
) -> BTreeSet<usize> {
    let rollout = &state.rollout;
    if state.recreate.is_theirs || state.hibernates || state.window.is_none() || !state.refusing.is_empty() {
        return BTreeSet::new();
    }
    let is_cluster_settled = state.window == Some(Window::Sealed)
        && state.members.values().all(|listed| *listed == Listed::Voter)
        && state.replace.values().all(|progress| *progress == Replacing::Listed)
        && state.sick.is_empty()
        && state.unrecorded.is_empty()
        && !state.has_alarm;
    context.ordinals_where(|member| {
        let Some(pod) = member.pod.filter(|pod| pod.phase == Phase::Running) else { return false };
        let may_restart = is_cluster_settled && pod.revision.as_deref() == live_revision;
        rollout.small.contains(&member.ordinal)
            && (state.quorum || rollout.crashing.contains(&member.ordinal))
            && (may_restart || !rollout.needs_restart_to_grow(member.ordinal))
    })
}

/// Returns the members whose PVCs have never had a volume, and either differ from the stack file or are being deleted.
/// If the wanted class is unknown, a PVC counts as different whenever the volume claim template changes.
pub fn unbound_pvcs_to_recreate(context: PlanContext<'_>, state: &State) -> BTreeSet<usize> {
    let is_unsuitable = |pvc: &Pvc| {
        let matches = matches_storage(pvc, &context.desired.stack.storage, &context.observed.live);
        pvc.terminating || !matches.unwrap_or(!state.recreate.is_due)
    };
    context.ordinals_where(|member: &MemberFacts<'_>| {
        member.pvc.is_some_and(|pvc| pvc.is_unbound() && is_unsuitable(pvc))
    })
}

/// Returns true if `storage.size` differs from the size in the live StatefulSet's volume claim template.
fn is_size_changing(context: PlanContext<'_>) -> bool {
    let wanted = &context.desired.stateful_set;
    let live = context.observed.live.object(&wanted.key);
    let unchangeable = live.map_or_default(|live| immutable::immutable_differences(wanted, live));
    unchangeable.iter().any(|field| field.path.ends_with("requests.storage"))
}

/// Blocks a change of `storage.size` that would shrink a volume or expand one that cannot grow. An existing
/// mismatch does not block the plan if the size is unchanged.
pub fn size_change_blockers(context: PlanContext<'_>, state: &State) -> Vec<Blocked> {
    let PlanContext { desired, observed: Observed { live, .. }, .. } = context;
    if !is_size_changing(context) {
        return Vec::new();
    }
    let size = desired.stack.storage.size;
    let all = retained_pvcs(context, state);
    let pvcs_where = |keep: &dyn Fn(&Pvc) -> bool| -> Vec<&(usize, &Pvc)> {
        all.iter().filter(|(_, pvc)| keep(pvc)).collect()
    };
    let stuck = pvcs_where(&|pvc| cannot_grow_to(live, pvc, size));
    let large = pvcs_where(&|pvc| pvc.assured_size() > Some(size));
    let overstated = pvcs_where(&|pvc| {
        let requests_more = pvc.assured_size() < Some(size) && pvc.requested > Some(size);
        requests_more && request_to_lower(live, pvc, size).is_none()
    });
    let grow = (!stuck.is_empty()).then(|| cannot_expand_reason(context, size, &stuck));
    let shrink = (!large.is_empty()).then(|| cannot_shrink_reason(context, size, &large));
    let lower = (!overstated.is_empty()).then(|| cannot_lower_reason(context, size, &overstated));
    let refused = describe_refused_size(context, &all).map(|(reason, help)| {
        Blocked::because(Code::VolumeCannotGrow, reason, help).with_stack_key("storage.size")
    });
    [grow, shrink, lower, refused].into_iter().flatten().collect()
}

/// Returns the problem and its fix, if the driver has refused `storage.size` for any of these PVCs. Replacing a member
/// would not help, because the driver would refuse a new volume of that size too.
fn describe_refused_size(context: PlanContext<'_>, pvcs: &[(usize, &Pvc)]) -> Option<(String, Message)> {
    let size = context.desired.stack.storage.size;
    let mut small = pvcs.iter().filter(|(_, pvc)| is_smaller_than(pvc, size));
    let refused = small.find_map(|(_, pvc)| find_refusal_of_size(&context.observed.live, pvc, size))?;
    refused.describe_pending_expansion().zip(refused.suggest_expansion_fix())
}

fn cannot_expand_reason(context: PlanContext<'_>, size: Quantity, stuck: &[&(usize, &Pvc)]) -> Blocked {
    let live = &context.observed.live;
    let why = |(_, pvc): &&(usize, &Pvc)| {
        let failure = find_proof_of_fixed_size(live, pvc).and_then(Pvc::describe_pending_expansion);
        failure.unwrap_or_else(|| match &pvc.class {
            Some(class) if !class.is_empty() => {
                format!("StorageClass `{class}` does not allow volumes to grow")
            }
            _ => "PVCs without a StorageClass cannot grow".to_owned(),
        })
    };
    let causes = Vec::from_iter(stuck.iter().map(why).collect::<BTreeSet<String>>());
    let reason = format!(
        "`storage.size` is {size}, but {}: {}",
        describe_sizes(stuck, |pvc| pvc.capacity.or(pvc.requested)),
        causes.join("; ")
    );
    let help = if stuck.iter().any(|(_, pvc)| !has_expandable_class(live, pvc)) {
        "set `allowVolumeExpansion` on the StorageClass if its driver supports expansion, or set \
         `storage.size` back to its previous value"
    } else if context.roster.has_one_member(context.desired.stack.members.into()) {
        "set `storage.size` back to its previous value, and grow the cluster to three members. You can then increase \
         the size and replace the members"
    } else {
        "if the driver's error names a cause that you can fix, such as a snapshot of the volume, fix that. Otherwise set \
         `storage.size` back to its previous value"
    };
    Blocked::because(Code::VolumeCannotGrow, reason, with_replace_advice(context, help, stuck))
        .with_stack_key("storage.size")
}

fn cannot_lower_reason(context: PlanContext<'_>, size: Quantity, overstated: &[&(usize, &Pvc)]) -> Blocked {
    let names: Vec<String> = overstated.iter().map(|(_, pvc)| format!("PVC `{}`", pvc.name)).collect();
    let (why, help) = if has_expansion_recovery(&context.observed.live) {
        let help = "wait until the expansion has finished or failed, and plan again".into();
        ("the storage driver is still working on that request", help)
    } else {
        let help = with_replace_advice(context, REVERT_SIZE, overstated);
        ("before version 1.32, Kubernetes does not let a request be lowered", help)
    };
    let reason =
        format!("`storage.size` is {size}, but more has been requested for {}: {why}", names.join(", "));
    Blocked::because(Code::VolumeCannotGrow, reason, help).with_stack_key("storage.size")
}

fn cannot_shrink_reason(context: PlanContext<'_>, size: Quantity, large: &[&(usize, &Pvc)]) -> Blocked {
    let reason = format!(
        "`storage.size` is {size}, but {}: a volume can never shrink",
        describe_sizes(large, Pvc::assured_size)
    );
    let largest = large.iter().filter_map(|(_, pvc)| pvc.assured_size()).max().unwrap_or(size);
    let help = with_replace_advice(context, &format!("set `storage.size` to \"{largest}\""), large);
    Blocked::because(Code::VolumeCannotShrink, reason, help).with_stack_key("storage.size")
}

/// Lists PVCs with their sizes, such as "PVC `data-orders-0` has 8Gi".
fn describe_sizes(pvcs: &[&(usize, &Pvc)], size: impl Fn(&Pvc) -> Option<Quantity>) -> String {
    pvcs.iter().map(|(_, pvc)| describe_size(pvc, size(pvc))).collect::<Vec<_>>().join(", ")
}

/// Describes a PVC with `size`, which is either its capacity or its request.
fn describe_size(pvc: &Pvc, size: Option<Quantity>) -> String {
    let name = &pvc.name;
    match size {
        None => format!("PVC `{name}` has an unknown size"),
        Some(size) if pvc.capacity == Some(size) => format!("PVC `{name}` has {size}"),
        Some(size) => format!("PVC `{name}` requests {size}"),
    }
}

/// Appends the option of replacing the members, which gives them volumes of the desired size. Replacing a member
/// requires a quorum and another member to copy the data from.
fn with_replace_advice(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    help: &str,
    pvcs: &[&(usize, &Pvc)],
) -> Message {
    if roster.has_one_member(desired.stack.members.into()) || !roster.has_quorum() {
        return help.into();
    }
    let replacing =
        describe_replacing(desired, roster, pvcs.iter().map(|(ordinal, _)| *ordinal), "on a new PVC");
    message!("{help}. Alternatively, {replacing}", help, replacing)
}

/// Warns about PVCs whose StorageClass or size differs from the stack file and cannot be changed in place.
pub fn mismatch_warnings(context: PlanContext<'_>, state: &State) -> Vec<Warning> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    let storage = &desired.stack.storage;
    let retained = retained_pvcs(context, state);
    let old_class = old_class::describe_old_class_pvcs(desired, roster, retained.iter().copied());
    let mut all = Vec::from_iter(old_class.map(|message| WarningCode::OldStorageClass.warning(message)));
    if is_size_changing(context) {
        return all;
    }
    if let Some((problem, fix)) = describe_refused_size(context, &retained) {
        all.push(WarningCode::PvcCannotGrow.warning(message!("{problem}. To grow it, {fix}", problem, fix)));
    }
    for (ordinal, pvc) in retained {
        if cannot_grow_to(live, pvc, storage.size) {
            all.push(WarningCode::PvcCannotGrow.warning(message!(
                "{size}, less than `storage.size`, and cannot grow: {replacing}",
                size = describe_size(pvc, pvc.capacity.or(pvc.requested)),
                replacing = describe_replacing(desired, roster, [ordinal], "on a new PVC")
            )));
        }
    }
    all
}

/// Describes each PVC expansion as a `Change`, for display in the plan.
pub fn expansion_changes(context: PlanContext<'_>, small: &BTreeSet<usize>) -> Vec<Change> {
    let PlanContext { desired, roster, .. } = context;
    let wanted = desired.stack.storage.size;
    let change = |ordinal: &usize| {
        let pvc = roster.at(*ordinal)?.pvc?;
        let has = pvc.requested?;
        let is_changed = has < wanted || request_to_lower(&context.observed.live, pvc, wanted).is_some();
        let body = |size: Quantity| json!({ "spec": { "resources": { "requests": { "storage": size } } } });
        let field = FieldChange {
            path: "spec.resources.requests.storage".to_owned(),
            before: Some(json!(has)),
            after: Some(json!(wanted)),
            source: ChangeSource::Stack,
        };
        Some(Change {
            before: Some(body(has)),
            after: body(wanted),
            wanted: body(wanted),
            fields: Vec::from_iter(is_changed.then_some(field)),
            ..Change::new(&desired.names.pvc(*ordinal), Verb::Update)
        })
    };
    small.iter().filter_map(change).collect()
}

/// Warns that the PVCs of removed members are kept but will never be reused.
pub fn kept_pvcs_warning(desired: &Desired, moves: &[Moved]) -> Option<Warning> {
    let kept = moves.iter().filter(|moved| !moved.after.deletes_pvcs()).flat_map(|moved| {
        let leaves = moved.step.actions.iter().filter_map(|action| match action {
            Action::ForgetMember { name } => desired.names.ordinal_named(name),
            _ => None,
        });
        let with_pvc = leaves.filter(|ordinal| moved.after.pvcs.contains_key(ordinal));
        with_pvc.map(|ordinal| desired.names.pvc(ordinal).name)
    });
    let kept: Vec<String> = kept.collect();
    (!kept.is_empty()).then(|| {
        WarningCode::RemovedMemberPvcsKept.warning(format!(
            "the volumes of removed members are kept ({}) but never reused. If you add members later, \
             these volumes and their data are deleted first. To delete them now, set \
             `storage.on_scale_down = \"delete\"`",
            kept.join(", ")
        ))
    })
}
