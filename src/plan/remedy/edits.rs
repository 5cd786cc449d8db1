//! Advises undoing changes that were made outside this tool.
//!
//! A change by a user or a controller can look like a different fault. An edited Service resembles broken DNS, and a
//! changed peer URL resembles a removed member. These rules name the change instead of the symptom.
//!
//! For example, `kubectl edit` has changed the selector of the client Service. All members are healthy, but no
//! client reaches them. The advice is an `apply` with a `--take` for that field.

use super::{Advice, PlannedAdvice, blocker_help};
use crate::{
    plan::{Blocked, Code, Foreign, Intent, Plan, check::scheduling, model::context::PlanContext},
    value::{
        field::Owned,
        object::{Kind, Object},
        quantity::Quantity,
    },
    world::{observed::PodProblem, roster::MemberFacts, rules::starting::StartFailure},
};
use std::collections::BTreeSet;

/// Advises restoring the peer URL of a member whose address in etcd's member list does not match its pod. The text
/// comes from the reason that blocks the plain plan. Returns `None` without a quorum.
pub fn restore_peer_url(PlanContext { roster, .. }: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let has_moved_member =
        roster.members().any(|member| roster.entry_with_changed_peer_url(member).is_some());
    if !has_moved_member || !roster.has_quorum() {
        return None;
    }
    let reason = plain_plan.blocked.iter().find(|reason| reason.is(Code::ForeignMember))?;
    Some(blocker_help(reason).into())
}

/// The fields that control how a Service routes to the members.
const ROUTING_FIELDS: [&str; 3] = ["spec.selector", "spec.ports", "spec.publishNotReadyAddresses"];

const BLOCKS_CLIENTS: &str = "keep clients from the members";

/// Advises taking back foreign fields if any of them affects a Service's routing.
pub fn revert_service_edits(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let routes = |owned: &Owned| {
        owned.kind == Kind::Service && ROUTING_FIELDS.iter().any(|field| owned.field.starts_with(field))
    };
    advise_taking_fields(context, plain_plan, routes, BLOCKS_CLIENTS)
}

/// The parts of a pod template that decide where etcd listens, and which handshakes it accepts.
const SERVING_FIELDS: [&str; 8] =
    [".args", ".command", ".env", ".image", ".ports", ".volume", ".hostNetwork", ".metadata.labels"];

/// Advises taking back foreign fields if any of them could explain a failure.
///
/// If a member is down, every field is a suspect. If all members are serving, the field must match the symptom. A
/// Service's spec is always a suspect, because broken routing may have no symptom that we can see.
pub fn revert_suspect_edits(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    if !context.roster.has_quorum() || context.roster.members().any(|member| member.evidence().is_some()) {
        return advise_taking_fields(context, plain_plan, |_| true, "be the cause");
    }
    let network = &context.observed.live.network;
    let has_rejections = network.rejections.found().is_some_and(|rejections| !rejections.is_empty());
    let affects_clients = |owned: &Owned| match owned.kind {
        Kind::Service => owned.field.starts_with("spec."),
        Kind::NetworkPolicy => network.has_failed_probe && owned.field.starts_with("spec."),
        _ => {
            let affects_serving = is_in_pod_template(owned)
                && SERVING_FIELDS.iter().any(|part| owned.field.contains(part))
                || owned.kind == Kind::Secret && owned.field.starts_with("data.");
            affects_serving && (network.has_failed_probe || has_rejections)
        }
    };
    advise_taking_fields(context, plain_plan, affects_clients, BLOCKS_CLIENTS)
}

/// Advises undoing an edit that lowered the members' memory limit, if a member has run out of memory.
pub fn revert_lowered_memory_limit(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let mut pods = context.roster.members().filter_map(|member| member.pod);
    if !pods.any(|pod| {
        pod.killed_for_memory.is_some() || pod.problem.as_ref().is_some_and(PodProblem::is_out_of_memory_kill)
    }) {
        return None;
    }
    // The edit might have raised the limit in response to the OOM kill. Such an edit must not be undone.
    let live_limit = memory_limit(context.observed.live.object(&context.desired.names.stateful_set())?)?;
    if memory_limit(&context.desired.stateful_set).is_some_and(|wanted| wanted <= live_limit) {
        return None;
    }
    advise_taking_fields(context, plain_plan, is_resources_field, "leave the members too little memory")
}

fn memory_limit(stateful_set: &Object) -> Option<Quantity> {
    stateful_set.etcd()?.pointer("/resources/limits/memory")?.as_str()?.parse().ok()
}

/// Advises undoing any edit of the pod template. Used when the API server refuses a member's pod.
pub fn revert_template_edits(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    advise_taking_fields(context, plain_plan, is_in_pod_template, "keep the pod from starting")
}

/// Advises removing the foreign fields that keep a member's pod from being scheduled, whenever they were added.
pub fn revert_placement_edits(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let is_unschedulable = |member: &&MemberFacts<'_>| {
        member.pod.and_then(|pod| StartFailure::of(pod, &[])) == Some(StartFailure::Unschedulable)
    };
    let mut stuck = context.roster.members().filter(is_unschedulable);
    let member = stuck.find(|member| scheduling::is_excluded_by_foreign_fields(context, member.ordinal))?;
    let fields = scheduling::removable_fields(&plain_plan.foreign);
    let purpose = format!(
        "removes what {} has added to the pod template, because no node can run {} with it. Stop that program \
         first, or it may repeat the change",
        fields.first()?.manager,
        member.name
    );
    let take = blocking_fields(plain_plan).into_iter().chain(fields).collect();
    Some(
        PlannedAdvice::plan_with_needed_flags(context, Intent { take, ..Intent::default() })
            .into_advice(purpose),
    )
}

/// Returns true if the field is a request or a limit of the members' pods.
pub fn is_resources_field(owned: &Owned) -> bool {
    is_in_pod_template(owned) && owned.field.contains(".resources")
}

/// Returns true if the field belongs to the template of the members' pods.
pub fn is_in_pod_template(owned: &Owned) -> bool {
    owned.kind == Kind::StatefulSet && owned.field.starts_with("spec.template.")
}

/// Returns the fields that others have added to the pods' spec or to the NetworkPolicy since the last apply. Most
/// of them do not block a plan, so a plain `apply` would keep them.
fn added_since_last_apply(context: PlanContext<'_>, plain_plan: &Plan) -> Vec<Owned> {
    let last_run = context.observed.live.journal.found().and_then(|journal| journal.run.as_ref());
    let Some(applied_at) = last_run.and_then(|run| run.finished_at) else { return Vec::new() };
    let takes_effect = |added: &Owned| match added.kind {
        Kind::StatefulSet => added.field.starts_with("spec.template.spec."),
        Kind::NetworkPolicy => added.field.starts_with("spec."),
        _ => false,
    };
    let added = plain_plan.foreign.iter().filter(|field| field.removable && field.is_drift(applied_at));
    added.map(Foreign::owned).filter(takes_effect).collect()
}

/// Advises an `apply` that takes all foreign fields that block the plain plan, plus any recently added fields that
/// match `is_suspect`. `effect` describes the harm that the first suspect may cause.
///
/// Returns `None` if no field is a suspect, or if anything other than an API server rejection still blocks the
/// plan.
fn advise_taking_fields(
    context: PlanContext<'_>,
    plain_plan: &Plan,
    is_suspect: impl Fn(&Owned) -> bool,
    effect: &str,
) -> Option<Advice> {
    let (planned, purpose) = plan_taking_fields(context, plain_plan, is_suspect, effect)?;
    // The API server can reject our field in combination with an added field, such as a second handler on a probe. We
    // report the rejected plan anyway, because no other advice can work until the user undoes the edit.
    let is_refused = matches!(planned.plan.blocked.as_slice(), [only] if only.is(Code::Refused));
    (planned.plan.is_applicable() || is_refused).then(|| planned.into_advice(purpose))
}

/// Plans the `apply` of `advise_taking_fields`, and describes its purpose. The plan may be blocked.
pub(super) fn plan_taking_fields(
    context: PlanContext<'_>,
    plain_plan: &Plan,
    is_suspect: impl Fn(&Owned) -> bool,
    effect: &str,
) -> Option<(PlannedAdvice, String)> {
    let mut take = blocking_fields(plain_plan);
    take.extend(added_since_last_apply(context, plain_plan).into_iter().filter(&is_suspect));
    let manager = &take.iter().find(|owned| is_suspect(owned))?.manager;
    let suspects = take.iter().filter(|owned| is_suspect(owned) && owned.manager == *manager);
    let objects = BTreeSet::from_iter(suspects.map(|owned| format!("{}/{}", owned.kind, owned.name)));
    let objects = Vec::from_iter(objects).join(" and ");
    let purpose = format!(
        "undoes what {manager} has changed in {objects}, because that change may {effect}. Stop that \
         program first, or it may repeat the change"
    );
    let planned = PlannedAdvice::plan_with_needed_flags(
        context,
        Intent { take: take.iter().cloned().collect(), ..Intent::default() },
    );
    Some((planned, purpose))
}

/// Returns the foreign fields that a plan has to take before it can be applied.
pub(super) fn blocking_fields(plain_plan: &Plan) -> Vec<Owned> {
    let blocking = plain_plan.foreign.iter().filter(|field| field.blocks() && field.removable);
    let blocking = blocking.filter(|field| field.key.kind != Kind::Service).map(Foreign::owned);
    let mut take: Vec<Owned> =
        plain_plan.blocked.iter().filter_map(conflicting_field).chain(blocking).collect();
    take.extend(added_by_same_managers(plain_plan, &take));
    take
}

/// Returns the other fields that the managers of `taken` added to the pod template. The `apply` restarts every
/// member, so any part of the edit that we left in place would spread to the healthy members.
fn added_by_same_managers(plain_plan: &Plan, taken: &[Owned]) -> Vec<Owned> {
    let is_alongside = |added: &Owned| {
        let mut in_template = taken.iter().filter(|owned| is_in_pod_template(owned));
        in_template.any(|owned| {
            (owned.kind, &owned.name, &owned.manager) == (added.kind, &added.name, &added.manager)
        })
    };
    let added =
        plain_plan.foreign.iter().filter(|field| field.removable && !field.tolerated).map(Foreign::owned);
    added.filter(|added| is_in_pod_template(added) && is_alongside(added)).collect()
}

/// Returns the foreign field that `reason` refers to, if any, in the form that `--take` needs.
pub fn conflicting_field(reason: &Blocked) -> Option<Owned> {
    let contested = reason.contested.as_ref()?;
    let kind = contested.object.kind;
    let name = contested.object.name.clone();
    Some(Owned { kind, name, field: contested.field.clone(), manager: contested.manager.clone() })
}
