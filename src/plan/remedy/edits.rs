//! Has someone else changed something that has to be undone?
//!
//! A change by hand or by another program can look like a different fault: an edited Service like broken DNS, and a
//! changed peer URL like a removed member. These rules name the change instead of the symptom.
//!
//! For example, `kubectl edit` has changed the selector of the client Service. All members are healthy, but no
//! client reaches them. The advice is an `apply` with a `--take` for that field.

use super::{PlannedAdvice, Remedy, describe};
use crate::{
    plan::{Blocked, Code, Foreign, Intent, Plan, model::given::Given},
    value::{field::Owned, object::Kind, shell::inert},
};

/// Advises putting back the peer URL of a member that etcd lists under its recorded ID, but at another address than
/// its pod's. The text is that of the reason that blocks the plain plan. `None` without such a member or reason, or
/// without a quorum.
pub fn moved_member(Given { roster, .. }: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    roster.members().find_map(|known| roster.moved(known)).filter(|_| roster.has_quorum())?;
    let reason = plain_plan.blocked.iter().find(|reason| reason.is(Code::ForeignMember))?;
    Some(Remedy::ByHand { what: describe(reason) })
}

/// The fields by which a Service finds the members.
const ROUTING: [&str; 3] = ["spec.selector", "spec.ports", "spec.publishNotReadyAddresses"];

const CUTS_OFF: &str = "keep clients from the members";

/// Advises taking back what others have changed, if that includes how a Service finds the members.
pub fn service_taken_back(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let routes = |owned: &Owned| {
        owned.kind == Kind::Service && ROUTING.iter().any(|field| owned.field.starts_with(field))
    };
    take_all(given, plain_plan, routes, CUTS_OFF)
}

/// Advises taking back whatever others have changed. If the cluster is well, that is only advised for the spec of a
/// Service: all members can serve while a Service leads no client to them.
pub fn taken_back(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    if given.roster.has_quorum() && given.roster.members().all(|known| known.evidence().is_none()) {
        let is_of_service = |owned: &Owned| owned.kind == Kind::Service && owned.field.starts_with("spec.");
        return take_all(given, plain_plan, is_of_service, CUTS_OFF);
    }
    take_all(given, plain_plan, |_| true, "be the cause")
}

/// Advises taking back all fields that block the plain plan because another manager owns them, or has added them and
/// they are dangerous. `effect` says what the first suspect may do. `None` if no field is a suspect, or if the plan
/// would still be blocked by more than the API server.
fn take_all(
    given: Given<'_>,
    plain_plan: &Plan,
    is_suspect: impl Fn(&Owned) -> bool,
    effect: &str,
) -> Option<Remedy> {
    let take = blocking_fields(plain_plan);
    let Owned { manager, kind, name, .. } = take.iter().find(|owned| is_suspect(owned))?;
    let purpose = format!(
        "undoes what {} has changed in {kind}/{name}, which may {effect}. Stop that program first, or it may do \
         so again",
        inert(manager)
    );
    let planned =
        PlannedAdvice::with(given, Intent { take: take.iter().cloned().collect(), ..Intent::default() });
    // The API server may refuse a field of the stack beside one that was added, as with two handlers of one probe. A
    // person has to undo that edit, and no later advice would work before.
    let is_refused = matches!(planned.plan.blocked.as_slice(), [only] if only.is(Code::Refused));
    (planned.plan.is_applicable() || is_refused).then(|| planned.advise(&purpose))
}

/// The foreign fields that a plan has to take before it can be applied.
pub(super) fn blocking_fields(plain_plan: &Plan) -> Vec<Owned> {
    let blocking = plain_plan.foreign.iter().filter(|field| field.blocks() && field.removable);
    let blocking = blocking.filter(|field| field.key.kind != Kind::Service).map(Foreign::owned);
    let mut take: Vec<Owned> = plain_plan.blocked.iter().filter_map(contested).chain(blocking).collect();
    take.extend(added_alongside(plain_plan, &take));
    take
}

/// What the managers of these fields have added to the same pod template. The `apply` restarts every member with the
/// template that is left, so a part of the edit that stayed would reach the healthy members too.
fn added_alongside(plain_plan: &Plan, taken: &[Owned]) -> Vec<Owned> {
    let is_in_template = |owned: &Owned| owned.field.starts_with("spec.template.");
    let is_alongside = |added: &Owned| {
        let mut in_template = taken.iter().filter(|owned| is_in_template(owned));
        in_template.any(|owned| {
            (owned.kind, &owned.name, &owned.manager) == (added.kind, &added.name, &added.manager)
        })
    };
    let added =
        plain_plan.foreign.iter().filter(|field| field.removable && !field.tolerated).map(Foreign::owned);
    added.filter(|added| is_in_template(added) && is_alongside(added)).collect()
}

/// The field that a reason is about, in the form that `--take` needs. `None` unless someone else owns that field.
pub fn contested(reason: &Blocked) -> Option<Owned> {
    let contested = reason.contested.as_ref()?;
    let (kind, name) = (contested.object.kind, contested.object.name.clone());
    Some(Owned { kind, name, field: contested.field.clone(), manager: contested.manager.clone() })
}
