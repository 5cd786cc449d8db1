//! What happens to the members: the remaining moves, and what a reviewer should know
//! about them.

use super::{
    cluster_health, member_state,
    procedures::{self, Moved, State},
    protect, unreachable, volumes,
};
use crate::{
    plan::{
        Action, BeforeAfter, Blocked, Change, Code,
        actions::Inputs,
        compare::{self, Comparison},
        data::{lost_in_pods, restore, vanished},
        model::{facts, given::Given},
        ownership::{adopt_cluster, field_owner},
        trust::{lost_authority, rotation},
    },
    value::{certificate::Side, field::Path, object::Object},
};

/// What happens to the members.
pub struct Moves {
    /// The moves.
    pub moves: Vec<Moved>,
    /// Voters before the first move and after the last.
    pub voters: BeforeAfter,
    /// How many voters can be lost before the first move.
    pub can_lose: usize,
    /// Whether nothing is left to do after the last move.
    pub complete: bool,
}

/// Plans the moves from a state, or says why there is none. Reasons and warnings are
/// added to the result of comparing objects.
pub fn membership(
    given: Given<'_>,
    state: Result<State, Vec<Blocked>>,
    inputs: &Inputs<'_>,
    found: &mut Comparison,
) -> Moves {
    let Given { desired, observed, roster, bootstrapped, .. } = given;
    // Pods are brought back without asking any member.
    let emergency = state.as_ref().is_ok_and(|state| state.recorded && !state.quorum);
    if !emergency {
        // Whoever is told to give up on the last members must know why these cannot be asked.
        let gives_up = given.restore.is_some()
            && state.as_ref().is_err_and(|all| all.iter().any(|stop| stop.is(Code::DataGone)));
        found.unread.extend(compare::silent_members(observed, gives_up || (bootstrapped && !found.cut_off)));
    }
    let moves = match &state {
        Ok(state) if found.unread.is_empty() && !facts::namespace_goes(desired, &observed.live) => {
            procedures::moves(state.clone(), inputs).unwrap_or_else(|endless| {
                found.blocked.push(endless);
                Vec::new()
            })
        }
        _ => Vec::new(),
    };
    if found.cut_off && state.is_err() {
        found.warnings.push(
            "the members cannot connect to each other or be checked until certificates are issued: plan \
             again after that"
                .to_owned(),
        );
    }
    found.warnings.extend(state.iter().filter_map(|_| member_state::known_by_claims_warning(given)));
    found.warnings.extend(adopt_cluster::former_owners::warnings(given));
    found.warnings.extend(adopt_cluster::dropped(given));
    found.warnings.extend(adopt_cluster::unchecked_folder(given));
    found.warnings.extend(lost_in_pods::warning(given));
    found.warnings.extend(cluster_health::founder_is_down(given));
    found.warnings.extend(vanished::warning(given));
    found.warnings.extend(lost_authority::what_clients_need(given, &found.issues));
    found.warnings.extend(restore::unmeasured(given));
    found.warnings.extend(unreachable::to_revert(given, &state));
    let saves = state.as_ref().is_ok_and(|state| {
        let rescues = |one: &procedures::Restoring| !one.to_rescue.is_empty() || !one.to_read.is_empty();
        state.snapshot.is_owed() || state.restore.as_ref().is_some_and(rescues)
    });
    found.warnings.extend(restore::warning(given, saves));
    match &state {
        Ok(state) if moves.is_empty() => found.warnings.extend(cluster_health::warnings(given, state)),
        _ => found.warnings.extend(volumes::left_behind(desired, &moves)),
    }
    let last = moves.last().map(|last| &last.after).or(state.as_ref().ok());
    if last.is_some_and(State::has_waiting_joins) {
        found.warnings.push(
            "members cannot join during a downgrade or a change of `tls.peer.mode`: this plan finishes the change. \
             Apply again afterwards to let them join"
                .to_owned(),
        );
    }
    if last.is_some_and(|last| last.rotations.contains_key(&Side::Client)) {
        found.warnings.extend(rotation::clients_to_move(desired, &observed.live));
        found.warnings.extend(rotation::already_begun(desired, &observed.live, given.intended));
    }
    let state_now = state.as_ref().ok();
    if let Some(state) = state_now {
        volumes::add_to_plan(given, state, found);
        found.warnings.extend(member_state::to_replace(given, state));
        found.warnings.extend(unreachable::learner(given, state));
    }
    let before = state_now.filter(|_| given.restore.is_none()).map_or_else(|| roster.voters(), State::voters);
    let mut complete = state_now.map_or(!found.cut_off, |state| is_complete(state, &moves));
    let can_lose = state_now.map_or(0, |state| state.tally().can_lose);
    let mut stops = state.err().unwrap_or_default();
    // Changed objects may be just what the members need. But only a move recreates the StatefulSet.
    let gone = Some(desired.names.stateful_set()).filter(|key| observed.live.object(key).is_none());
    let may_help = |change: &Change| {
        change.key != desired.names.budget()
            && Some(&change.key) != gone.as_ref()
            && !protect::only_protects(change)
    };
    if found.changes.iter().any(may_help) && stops.iter().all(member_state::is_for_want_of_a_quorum) {
        complete &= stops.is_empty();
        let all = |stop: Blocked| format!("{}; {}", stop.reason, stop.help.unwrap_or_default());
        found.warnings.extend(stops.drain(..).map(all));
    }
    found.blocked.extend(stops);
    // What members are like now does not matter to those that will be there.
    if given.restore.is_none() {
        found.blocked.extend(cluster_health::unhealthy(given, &moves));
    }
    // Scaling up by hand settles who owns the replicas, too.
    let too_few = needs_our_stateful_set(given, &moves);
    found.blocked.extend(too_few.map_or_else(|| shared_fields(given, &moves), |stop| vec![stop]));
    let voters = BeforeAfter { before, after: moves.last().map_or(before, |last| last.after.voters()) };
    if voters.after < voters.before && (1..3).contains(&voters.after) {
        let copy = if voters.after == 1 { ", and one member has the only copy of the data" } else { "" };
        found.warnings.push(format!(
            "afterwards the cluster tolerates no failures: every restart means downtime{copy}"
        ));
    }
    Moves { moves, voters, can_lose, complete }
}

/// Whether nothing is left after the last move. If pods outlived their StatefulSet, their
/// template is unknown until the new one has adopted them.
fn is_complete(state: &State, moves: &[Moved]) -> bool {
    let last = moves.last().map_or(state, |last| &last.after);
    !state.has_orphans()
        && !last.needs_another_plan()
        && !last.has_waiting_joins()
        && (state.hibernates || !state.recorded || last.quorum)
}

/// Another tool's StatefulSet is only replaced while it has a pod for each member. Until then, this
/// tool cannot change it.
fn needs_our_stateful_set(given: Given<'_>, moves: &[Moved]) -> Option<Blocked> {
    let key = given.desired.names.stateful_set();
    let changes_it = |action: &Action| matches!(action, Action::Apply { object, .. } if object.key == key);
    let mut too_early = moves.iter().filter(|one| one.after.is_theirs && one.after.recreate);
    let first = too_early.find(|one| one.step.actions.iter().any(changes_it))?;
    Some(adopt_cluster::too_few_replicas(given.desired, first.after.replicas))
}

/// Fields that the moves change and that others own too: without force, an apply would be
/// rejected in the middle of the run.
fn shared_fields(given: Given<'_>, moves: &[Moved]) -> Vec<Blocked> {
    let contested = |wanted: &Object, live: &Object, fields: &[Path]| {
        field_owner::contested(&given.intended.take, wanted, live, fields)
    };
    let found = |wanted: &Object| given.observed.live.object(&wanted.key);
    let is_scaled = |set: &&Object| moves.iter().any(|one| one.after.replicas != facts::replicas(set));
    let opens = moves.iter().any(|one| one.before.window != one.after.window);
    let (set, list) = (&given.desired.stateful_set, &given.desired.bootstrap);
    let size = [Path::of(&["spec", "replicas"])];
    let sizes = found(set).filter(is_scaled).map(|live| contested(set, live, &size));
    let window = ["initial-cluster", "initial-cluster-state"].map(|key| Path::of(&["data", key]));
    let windows = found(list).filter(|_| opens).map(|live| contested(list, live, &window));
    sizes.into_iter().chain(windows).flatten().collect()
}
