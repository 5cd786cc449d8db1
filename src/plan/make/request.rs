//! Code shared by the planners in `make`. Each starts with a `Request`, which resolves the user's flags against the
//! observed state. `changing` and `restoring` then use `Parts` to assemble the plan.
//!
//! A *foreign field* is a field that someone else has set in an object of this stack.

use jiff::Timestamp;

use crate::{
    desired::Desired,
    plan::{
        Blocked, Change, Draft, Foreign, Intent, Warning, WarningCode,
        actions::Inputs,
        approval::resolve::{self, Resolved},
        check,
        compare::{self, Comparison},
        data::{backup_choice, backup_pvc, encryption, restore},
        empty::empty,
        members::{evidence, membership::Moves, protect},
        model::{context::PlanContext, removal::Removal},
        new_defaults,
        objects::{changes_by_moves, plaintext_stage},
        order::{self, StepsAround},
        ownership::{adopt, foreign, inventory},
        trust::{access, after_restore, bindings, mismatch, revocation},
    },
    value::object::ObjectKey,
    world::{
        observed::{FailedRead, Observed, ResolvedIntent},
        roster::Roster,
    },
};

/// The input to a planner. `intent` holds the operations as the user typed them, and `resolved_intent` holds them
/// resolved to member IDs and object UIDs.
pub struct Request<'a> {
    pub desired: &'a Desired,
    pub observed: &'a Observed,
    pub intent: &'a Intent,
    pub roster: Roster<'a>,
    pub resolved_intent: ResolvedIntent,
    /// Errors from resolving `intent`. Each one blocks the plan.
    unresolved: Vec<Blocked>,
    /// The warnings from resolving `intent`.
    warnings: Vec<Warning>,
    /// The foreign fields that the user has asked to remove.
    removals: Vec<Removal>,
    /// The foreign fields that the plan leaves in place.
    foreign: Vec<Foreign>,
    now: Timestamp,
}

impl<'a> Request<'a> {
    /// Resolves the names in `intent` to IDs and UIDs, and decides which foreign fields to remove.
    pub fn resolve(desired: &'a Desired, observed: &'a Observed, intent: &'a Intent, now: Timestamp) -> Self {
        let roster = Roster::of(&desired.names, observed);
        let foreign = foreign::find_foreign_fields(desired, &observed.live);
        let Resolved { resolved_intent, unresolved, warnings } =
            resolve::resolve(desired, observed, &roster, intent, &foreign, now);
        let (removals, foreign) = foreign::partition_removals(foreign, &resolved_intent.take);
        Request {
            desired,
            observed,
            intent,
            roster,
            resolved_intent,
            unresolved,
            warnings,
            removals,
            foreign,
            now,
        }
    }

    /// Returns the inputs for planning, without the cluster that the plan is for. Each planner determines
    /// `bootstrapped`, `recorded` and `restore` in its own way.
    pub fn context(&self) -> PlanContext<'_> {
        let Request { desired, observed, roster, resolved_intent, removals, now, .. } = self;
        PlanContext { removals, ..PlanContext::new(desired, observed, roster, resolved_intent, *now) }
    }

    /// Compares the desired objects with the live objects. Also reports problems with resolving `intent`,
    /// certificates that would lock this tool out, and any failure to read another tool's objects.
    pub fn compare(&self, context: PlanContext<'_>) -> Comparison {
        let mut comparison = compare::compare(context);
        comparison.warnings.extend(self.warnings.clone());
        comparison.blocked.extend(self.unresolved.iter().cloned());
        comparison.blocked.extend(mismatch::trust_mismatch_blocker(context));
        comparison
            .failed_reads
            .extend(FailedRead::of("the other tool's objects", &self.observed.live.previous_owner));
        comparison
    }

    /// Returns additional reasons to block a repair, beyond those from `compare::compare_selected`. They are an
    /// unresolved intent, a journal copied from another namespace, and dangerous foreign fields in the objects that
    /// `keys` names.
    pub fn repair_blockers(&self, keys: &[ObjectKey]) -> Vec<Blocked> {
        let in_objects: Vec<Foreign> =
            self.foreign.iter().filter(|field| keys.contains(&field.key)).cloned().collect();
        let copied = inventory::copied_journal_blocker(self.desired, &self.observed.live);
        self.unresolved
            .iter()
            .cloned()
            .chain(copied)
            .chain(foreign::dangerous_field_blockers(&in_objects))
            .collect()
    }

    /// Returns the foreign fields to show in the plan. Also records problems in `comparison`: dangerous foreign
    /// fields, objects of other stacks, and kinds that the API server does not know.
    pub fn foreign_fields(&self, comparison: &mut Comparison) -> Vec<Foreign> {
        let Request { desired, observed: Observed { live, .. }, resolved_intent, .. } = self;
        let mut foreign = self.foreign.clone();
        // Objects that belong to others or are being adopted are reported as a whole, not field by field.
        foreign.retain(|field| {
            !adopt::is_foreign_or_unadopted(desired, live, &resolved_intent.adopt, &field.key)
        });
        foreign.iter_mut().for_each(|field| field.lost = comparison.recreated.contains_key(&field.key));
        foreign.retain(|field| {
            field.lost || field.blocks() || !is_dropped_by_server(field, &comparison.changes)
        });
        // A journal copied from another namespace does not block a restore. The restore starts a new cluster and
        // records only this namespace.
        let is_restoring = restore::pending(desired, live, resolved_intent).is_some();
        if !is_restoring {
            comparison.blocked.extend(inventory::copied_journal_blocker(desired, live));
        }
        comparison.warnings.extend(inventory::ignored_entries_warning(desired, live));
        let help = "install the Prometheus operator, then apply again to create the object";
        let unknown = |kind| {
            WarningCode::UnknownKind.warning(format!("Kubernetes does not know the kind {kind}: {help}"))
        };
        comparison.warnings.extend(live.unknown_kinds.iter().map(unknown));
        comparison.blocked.extend(foreign::dangerous_field_blockers(&foreign));
        foreign
    }
}

/// Returns true if the plan's diff already shows that a foreign field is removed. For example, the API server drops a
/// Service's `externalTrafficPolicy` when its type changes to `ClusterIP`.
fn is_dropped_by_server(foreign: &Foreign, changes: &[Change]) -> bool {
    let mut fields =
        changes.iter().filter(|change| change.key == foreign.key).flat_map(|change| &change.fields);
    fields.any(|field| field.after.is_none() && field.path == foreign.field)
}

/// A planner's results, before the steps are put in order.
pub struct Parts<'a> {
    pub inputs: Inputs<'a>,
    pub found: Comparison,
    pub foreign: Vec<Foreign>,
    pub access: access::Changes,
    pub members: Moves,
    pub around: StepsAround,
}

impl Parts<'_> {
    /// Orders the steps, runs the checks unless there is nothing to do, and adds the common warnings.
    pub fn into_plan(self) -> Draft {
        let Parts { inputs, found, foreign, access, members, around } = self;
        let context = inputs.context;
        let PlanContext { desired, observed, roster, resolved_intent, .. } = context;
        let Moves { voters, can_lose, complete, .. } = members;
        let steps = order::steps(&inputs, &access, around, &members.moves);
        let Comparison {
            mut changes, mut unchanged, mut blocked, failed_reads, mut warnings, template, ..
        } = found;
        let is_idle = steps.is_empty() && changes.is_empty() && blocked.is_empty() && failed_reads.is_empty();
        let mut checks = Vec::new();
        if !is_idle {
            let failed;
            (checks, failed) = check::run_preflight_checks(
                context,
                &members,
                &inputs.recreated,
                &template,
                &foreign,
                &mut warnings,
            );
            blocked.extend(failed);
        }
        warnings.extend(evidence::warnings(roster));
        warnings.extend(plaintext_stage::warning(desired));
        warnings.extend(protect::unprotected_pods_warning(&inputs));
        warnings.extend(backup_choice::newer_backup_warnings(context));
        warnings.extend(after_restore::client_restart_warning(desired, observed, resolved_intent));
        warnings.extend(encryption::warning(context));
        warnings.extend(new_defaults::data_loss_warnings(desired));
        warnings.extend(new_defaults::waiting(desired));
        warnings.extend(check::guard::notices(desired, &observed.live, context.now));
        warnings.extend(check::guard::empty_volume_warning(desired, &observed.live));
        warnings.extend(check::ambient::warning(desired, &observed.live));
        warnings.extend(check::eviction::several_budgets_warning(desired, &observed.live));
        changes_by_moves::add_to_plan(desired, &observed.live, &steps, &mut changes, &mut unchanged);
        let mut plan = Draft {
            changes,
            unchanged,
            foreign,
            access: access.shown,
            kept_accounts: access.kept,
            adopted_accounts: access.adopted,
            keys: observed.live.keys.clone().and_then(Result::ok),
            steps,
            blocked,
            warnings,
            checks,
            resolved_intent: resolved_intent.clone(),
            inventory: inventory::inventory(desired, &observed.live),
            complete: complete
                && !access.later
                && !resolved_intent.owes_rebuild()
                && !desired.postpones_peer_tls,
            voters,
            can_lose,
            failed_reads,
            ..empty(desired, observed, roster, context.now)
        };
        if let Some(undecided) = access.undecided {
            plan.access_update.undecided_accounts = undecided;
        }
        backup_pvc::check(&mut plan, desired, &observed.live);
        revocation::findings::add_to_plan(&mut plan, desired, &observed.live, context.now);
        bindings::add(&mut plan, desired, &observed.live);
        plan
    }
}
