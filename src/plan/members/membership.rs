//! Plans the changes to the members, and collects the related warnings and blocking reasons.

use std::ops::Range;

use super::{
    cluster_health,
    member_state::{self, MemberState},
    procedures::{self, Moved, State},
    protect, unreachable, volumes,
};
use crate::{
    plan::{
        Action, BeforeAfter, Blocked, Change, Code, Warning, WarningCode,
        actions::Inputs,
        compare::{self, Comparison},
        data::{lost_in_pods, restore},
        model::{context::PlanContext, facts},
        objects::between_moves::with_data_directory,
        ownership::{adopt_cluster, field_owner},
        trust::{lost_ca, revocation, rotation},
    },
    value::{certificate::Side, data_directory, field::Path, object::Object},
    world::observed::FailedRead,
};

/// The planned changes to the members.
pub struct Moves {
    pub moves: Vec<Moved>,
    /// The number of voters before the first move and after the last.
    pub voters: BeforeAfter,
    /// How many voters can be lost before the first move.
    pub can_lose: usize,
    /// Whether nothing is left to do after the last move.
    pub complete: bool,
    /// If the plan stops a serving cluster, the ordinals whose pods must be scheduled again to end the outage.
    pub to_return: Range<usize>,
}

/// Plans the member changes for any plan other than a restore, and adds their findings to `found`.
pub fn plan_member_changes(state: &MemberState, inputs: &Inputs<'_>, found: &mut Comparison) -> Moves {
    let context = inputs.context;
    // Without a quorum, the plan only brings pods back, which needs no response from etcd.
    let is_emergency = state.known().is_some_and(|state| state.recorded && !state.quorum);
    let must_answer = context.bootstrapped && !found.cut_off && !is_emergency;
    let draft = DraftMoves::new(state, inputs, found, must_answer);
    let is_locked_out = lost_ca::locks_clients_out(context.resolved_intent, &found.issues);
    let warnings = [
        cluster_health::first_member_down_warning(context),
        is_locked_out.then(|| lost_ca::new_client_ca_warning(context.desired)),
        draft.revert_advice(),
    ];
    let unhealthy = cluster_health::health_blockers(context, &draft.moves);
    let voters = state.known().map_or_else(|| context.roster.voters(), State::voters);
    draft.finish(found, voters, warnings, unhealthy)
}

/// Planned moves whose warnings and blocking reasons have not been collected yet.
pub struct DraftMoves<'a> {
    context: PlanContext<'a>,
    state: &'a MemberState,
    moves: Vec<Moved>,
    /// Set if planning hit the limit on the number of moves.
    too_many_moves: Option<Blocked>,
    failed_read: Option<FailedRead>,
}

impl<'a> DraftMoves<'a> {
    /// Plans the moves. If `must_answer` is true and the members could not be queried, no moves are planned.
    pub fn new(state: &'a MemberState, inputs: &Inputs<'a>, found: &Comparison, must_answer: bool) -> Self {
        let context = inputs.context;
        let failed_read = compare::member_query_failure(context.observed, must_answer);
        let is_read = failed_read.is_none() && found.failed_reads.is_empty();
        let mut draft = DraftMoves { context, state, moves: Vec::new(), too_many_moves: None, failed_read };
        if let Some(state) = state.known()
            && is_read
            && !facts::is_namespace_terminating(context.desired, &context.observed.live)
        {
            match procedures::plan_remaining_moves(state.clone(), inputs) {
                Ok(moves) => draft.moves = moves,
                Err(reason) => draft.too_many_moves = Some(reason),
            }
        }
        draft
    }

    /// Adds the caller's `warnings` and `reasons` to `found`, along with the findings common to all plans. `before` is
    /// the current number of voters.
    pub fn finish(
        self,
        found: &mut Comparison,
        before: usize,
        warnings: impl IntoIterator<Item = Option<Warning>>,
        reasons: Vec<Blocked>,
    ) -> Moves {
        let context = self.context;
        let state = self.state.known();
        // If the user must scale up by hand, skip the field conflicts: scaling changes who owns `spec.replicas`.
        let too_few = blocked_by_unadopted_stateful_set(context, &self.moves);
        let mut shared = too_few.map_or_else(|| field_conflicts(context, &self.moves), |reason| vec![reason]);
        // An object's dry run may already have reported the same conflicts.
        shared.retain(|reason| !found.blocked.contains(reason));
        found.warnings.extend(self.cluster_warnings(found.cut_off));
        found.warnings.extend(warnings.into_iter().flatten());
        if let Some(state) = state {
            found.warnings.extend(self.remaining_problem_warnings(state));
            found.changes.extend(volumes::expansion_changes(context, &state.rollout.small));
        }
        let mut complete = state.map_or(!found.cut_off, |state| needs_no_further_plan(state, &self.moves));
        if self.may_regain_quorum(&found.changes) {
            complete = false;
            let reasons = self.state.reasons().iter().cloned();
            found
                .warnings
                .extend(reasons.map(|reason| reason.into_warning(WarningCode::BlockerAwaitsQuorum)));
        } else {
            found.blocked.extend_from_slice(self.state.reasons());
        }
        let DraftMoves { moves, too_many_moves, failed_read, .. } = self;
        found.blocked.extend(too_many_moves.into_iter().chain(reasons).chain(shared));
        found.failed_reads.extend(failed_read);
        let voters = BeforeAfter { before, after: moves.last().map_or(before, |last| last.after.voters()) };
        found.warnings.extend(no_fault_tolerance_warning(voters));
        let can_lose = state.map_or(0, |state| state.tally().can_lose);
        Moves { moves, voters, can_lose, complete, to_return: 0..0 }
    }

    /// Warns about a member that has not responded since its pod changed. Returns `None` if the plan restarts that
    /// member, or if member changes are blocked.
    pub fn revert_advice(&self) -> Option<Warning> {
        match self.state {
            MemberState::Known(state) => unreachable::revert_advice(self.context, &state.rollout.outdated),
            MemberState::Unknown => unreachable::revert_advice(self.context, &[].into()),
            MemberState::Blocked(_) => None,
        }
    }

    /// Returns warnings about the existing cluster, such as a deleted journal or settings lost in an adoption.
    fn cluster_warnings(&self, is_cut_off: bool) -> Vec<Warning> {
        let context = self.context;
        let mut warnings = Vec::from_iter(match self.state {
            MemberState::Known(_) => member_state::inferred_members_warning(context),
            _ => is_cut_off.then(|| {
                revocation::findings::repair_warning(context.desired, &context.observed.live)
                    .unwrap_or_else(|| WarningCode::CertificatesNeeded.warning(CERTIFICATES_NEEDED_WARNING))
            }),
        });
        warnings.extend(adopt_cluster::previous_owners::warnings(context));
        warnings.extend(adopt_cluster::dropped_pod_settings_warning(context));
        warnings.extend(adopt_cluster::dropped_ports_warning(context));
        warnings.extend(adopt_cluster::unchecked_data_dir_warning(context));
        warnings.extend(adopt_cluster::process_user::warning(context));
        warnings.extend(lost_in_pods::warning(context));
        warnings
    }

    /// Returns warnings about problems that will remain after the moves.
    fn remaining_problem_warnings(&self, state: &State) -> Vec<Warning> {
        let context @ PlanContext { desired, observed, .. } = self.context;
        let (last, mut warnings) = match self.moves.last() {
            None => (state, cluster_health::warnings(context, state)),
            Some(last) => (&last.after, Vec::from_iter(volumes::kept_pvcs_warning(desired, &self.moves))),
        };
        warnings.extend(
            last.has_postponed_joins().then(|| WarningCode::JoinsPostponed.warning(JOINS_POSTPONED_WARNING)),
        );
        if last.rollout.rotations.contains_key(&Side::Client) {
            warnings.extend(rotation::describe_clients_to_restart(desired, &observed.live));
            warnings.extend(rotation::rotation_in_progress_warning(
                desired,
                &observed.live,
                context.resolved_intent,
            ));
        }
        warnings.extend(volumes::mismatch_warnings(context, state));
        warnings.extend(member_state::lost_data_warnings(context, state));
        warnings.extend(unreachable::unresponsive_learner_warning(context, state));
        warnings
    }

    /// Returns true if a lost quorum is the only blocker and the planned object changes might restore quorum. No object
    /// change can help if too many members have lost their data.
    fn may_regain_quorum(&self, changes: &[Change]) -> bool {
        let PlanContext { desired, observed, roster, .. } = self.context;
        let MemberState::Blocked(reasons) = self.state else { return false };
        // Recreating a deleted StatefulSet cannot help here. It takes a move, and no moves are planned from a blocked
        // state.
        let gone = Some(desired.names.stateful_set()).filter(|key| observed.live.object(key).is_none());
        let may_help = |change: &Change| {
            change.key != desired.names.budget()
                && Some(&change.key) != gone.as_ref()
                && !protect::only_adds_prune_protection(change)
        };
        changes.iter().any(may_help)
            && restore::may_revive(desired, &observed.live, roster)
            && reasons.iter().all(|reason| reason.is(Code::NoQuorum) || reason.is(Code::NotRunning))
    }
}

const CERTIFICATES_NEEDED_WARNING: &str = "until certificates are issued, the members cannot connect to \
    each other and this tool cannot check them. Plan again once the certificates are issued";

const JOINS_POSTPONED_WARNING: &str = "members cannot join during a downgrade or a change of \
    `tls.peer.mode`. This plan finishes that change first. Apply again afterwards to add the remaining \
    members";

fn no_fault_tolerance_warning(BeforeAfter { before, after }: BeforeAfter) -> Option<Warning> {
    let copy = if after == 1 { ", and one member has the only copy of the data" } else { "" };
    (after < before && (1..3).contains(&after)).then(|| {
        WarningCode::NoFaultTolerance.warning(format!(
            "afterwards the cluster tolerates no failures: every restart means downtime{copy}"
        ))
    })
}

/// Returns true if no further plan is needed after these moves. Orphaned pods always need another plan, because we
/// cannot tell whether they are outdated until the new StatefulSet has adopted them.
fn needs_no_further_plan(state: &State, moves: &[Moved]) -> bool {
    let last = moves.last().map_or(state, |last| &last.after);
    !state.has_orphans()
        && !last.needs_another_plan()
        && !last.has_postponed_joins()
        && (state.hibernates || !state.recorded || last.quorum)
}

/// Blocks an adoption that would have to scale the other tool's StatefulSet. We must recreate that StatefulSet before
/// changing it, but we only recreate it once every member has a pod.
fn blocked_by_unadopted_stateful_set(context: PlanContext<'_>, moves: &[Moved]) -> Option<Blocked> {
    let key = context.desired.names.stateful_set();
    let applies_stateful_set =
        |action: &Action| matches!(action, Action::Apply { object, .. } if object.key == key);
    let mut too_early =
        moves.iter().filter(|moved| moved.after.recreate.is_theirs && moved.after.recreate.is_due);
    let first = too_early.find(|moved| moved.step.actions.iter().any(applies_stateful_set))?;
    Some(adopt_cluster::scaled_down_blocker(context.desired, first.after.replicas))
}

/// Blocks the plan if the moves change fields that another field manager owns. Server-side apply would otherwise
/// fail with a conflict in the middle of the run.
fn field_conflicts(context: PlanContext<'_>, moves: &[Moved]) -> Vec<Blocked> {
    let contested = |wanted: &Object, live: &Object, fields: &[Path]| {
        field_owner::field_conflict_blockers(context, wanted, live, fields)
    };
    let found = |wanted: &Object| context.observed.live.object(&wanted.key);
    let is_scaled = |set: &&Object| moves.iter().any(|moved| moved.after.replicas != facts::replicas(set));
    let opens = moves.iter().any(|moved| moved.before.window != moved.after.window);
    let set = &context.desired.stateful_set;
    let bootstrap = &context.desired.bootstrap;
    let size = [Path::of(&["spec", "replicas"])];
    let sizes = found(set).filter(is_scaled).map(|live| contested(set, live, &size));
    let window = ["initial-cluster", "initial-cluster-state"].map(|key| Path::of(&["data", key]));
    let windows = if opens { found(bootstrap).map(|live| contested(bootstrap, live, &window)) } else { None };
    let switches = moves.iter().any(|moved| moved.before.restore.is_some());
    let switched =
        with_data_directory(bootstrap.clone(), &context.desired.names, context.planned_data_dir().as_deref());
    // An open window gives a named directory by its checked path.
    let checks_path = opens && context.planned_data_dir().as_deref().is_some_and(data_directory::is_named);
    let data_dir_conflicts = if switches || checks_path {
        found(bootstrap).map(|live| contested(&switched, live, &facts::data_dir_fields()))
    } else {
        None
    };
    sizes.into_iter().chain(windows).chain(data_dir_conflicts).flatten().collect()
}
