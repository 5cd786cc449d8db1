//! Has someone else changed something that has to be undone?
//!
//! A change by hand or by another program can look like a different fault: an edited Service like broken DNS, and a
//! changed peer URL like a removed member. These rules name the change instead of the symptom.
//!
//! For example, `kubectl edit` has changed the selector of the client Service. All members are healthy, but no
//! client reaches them. The advice is an `apply` with a `--take` for that field.

use super::{PlannedAdvice, Remedy, describe};
use crate::{
    plan::{Blocked, Code, Intent, Plan, model::given::Given},
    value::{field::Owned, object::Kind},
};

/// Advises putting back the peer URL of a member that etcd lists under its recorded ID, but at another address than
/// its pod's. The text is that of the reason that blocks the plain plan. `None` without such a member or reason, or
/// without a quorum.
pub fn moved_member(Given { roster, .. }: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    roster.members().find_map(|known| roster.moved(known)).filter(|_| roster.has_quorum())?;
    let reason = plain_plan.blocked.iter().find(|reason| reason.is(Code::ForeignMember))?;
    Some(Remedy::ByHand { what: describe(reason) })
}

/// Advises taking back all fields that block the plain plan because another manager owns them.
///
/// If the cluster is well, that is only advised when one of the fields is in the spec of a Service: all members can
/// serve while a Service leads no client to them. `None` if no field calls for it, or if the plan would still be
/// blocked.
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
    let planned =
        PlannedAdvice::with(given, Intent { take: take.iter().cloned().collect(), ..Intent::default() });
    planned.plan.is_applicable().then(|| planned.advise(&purpose))
}

/// The field that a reason is about, in the form that `--take` needs. `None` unless someone else owns that field.
pub fn contested(reason: &Blocked) -> Option<Owned> {
    let contested = reason.contested.as_ref()?;
    let (kind, name) = (contested.object.kind, contested.object.name.clone());
    Some(Owned { kind, name, field: contested.field.clone(), manager: contested.manager.clone() })
}
