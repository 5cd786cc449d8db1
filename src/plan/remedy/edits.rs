//! What others have changed. If a cluster is not well, that is the first thing to undo, whatever the symptom.

use super::{Remedy, PlannedAdvice, describe};
use crate::{
    plan::{Blocked, Code, Intent, Plan, model::given::Given},
    value::{field::Owned, object::Kind},
};

/// Puts back the address of a member.
pub fn moved_member(Given { roster, .. }: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    roster.members().find_map(|known| roster.moved(known)).filter(|_| roster.has_quorum())?;
    let reason = plain_plan.blocked.iter().find(|reason| reason.is(Code::ForeignMember))?;
    Some(Remedy::ByHand { what: describe(reason) })
}

/// Takes back the fields that block the plan. Members can all serve while a Service leads no client to them.
pub fn taken_back(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let take: Vec<Owned> = plain_plan.blocked.iter().filter_map(contested).collect();
    let is_well = given.roster.has_quorum() && given.roster.members().all(|known| known.evidence().is_none());
    let may_cut_off = |owned: &Owned| owned.kind == Kind::Service && owned.field.starts_with("spec.");
    let first = take.iter().find(|owned| !is_well || may_cut_off(owned))?;
    let purpose = format!(
        "undoes what {} has changed in {}/{}, which may {}. Stop that program first, or it may do so again",
        first.manager,
        first.kind,
        first.name,
        if is_well { "keep clients from the members" } else { "be the cause" }
    );
    let planned = PlannedAdvice::with(given, Intent { take: take.iter().cloned().collect(), ..Intent::default() });
    planned.plan.is_applicable().then(|| planned.advise(&purpose))
}

/// The field that a reason is about, if someone else owns it.
pub fn contested(reason: &Blocked) -> Option<Owned> {
    let contested = reason.contested.as_ref()?;
    let (kind, name) = (contested.object.kind, contested.object.name.clone());
    Some(Owned { kind, name, field: contested.field.clone(), manager: contested.manager.clone() })
}
