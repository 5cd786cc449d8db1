//! Plans the replacement of a cluster's data. The new data comes from a snapshot, an earlier data directory, a
//! surviving member's database, or the source cluster of `--move-in`.
//!
//! The members' current state hardly matters: the plan has no steps to upgrade them or to change peer URLs or
//! users.
//!
//! For example, `apply --restore a.db` on a healthy cluster saves a snapshot of the current data, stops the
//! members, and starts them on a new data directory restored from `a.db`. If the pods are Ready but we cannot reach
//! a member to save that snapshot, the plan is blocked unless `--skip-snapshot` is given.

use std::collections::BTreeSet;

use super::request::{Parts, Request};
use crate::{
    desired::ORDINALS,
    plan::{
        Blocked, Code, Command, Draft, Intent,
        actions::Inputs,
        compare::Comparison,
        data::{
            backup_choice, data_dirs, keys, move_in,
            restore::{self, Delivery, Remains, previous, rebuild},
            snapshot::Snapshot,
        },
        members::{
            budget,
            member_state::{MemberState, classify_unused_pvc, objects},
            membership::{DraftMoves, Moves},
            procedures::{Recreation, Restoring, State},
        },
        model::{context::PlanContext, facts::recorded_cluster},
        new_defaults,
        order::StepsAround,
        trust::{access, arriving_users, lost_ca},
    },
    value::message::message,
    world::observed::{
        Observed,
        journal::{RestoreSource, Restored},
    },
};

/// Plans the switch to the data in `restored`. Changes to users and roles are left to the next plan.
pub fn plan(request: &Request<'_>, restored: &Restored, snapshot: Snapshot) -> Draft {
    let Request { desired, observed, resolved_intent, intent, .. } = request;
    let recorded = restore::cluster_id_after_restore(&observed.live, restored);
    let context = PlanContext { bootstrapped: false, recorded, restore: Some(restored), ..request.context() };
    let mut comparison = request.compare(context);
    comparison.blocked.extend(new_defaults::needed_for_restore(desired));
    let foreign = request.foreign_fields(&mut comparison);
    let inputs = Inputs::of(context, &comparison, snapshot);
    let delivery = Delivery::of(context, intent);
    comparison.warnings.extend(delivery.unverified_download_warning(context));
    comparison.warnings.extend(keys::describe_full_restore_changes(context, intent));
    comparison.warnings.extend(move_in::warnings(context));
    arriving_users::check(context, &mut comparison.warnings, &mut comparison.blocked);
    let recreate = comparison.recreated.contains_key(&desired.names.stateful_set());
    let state = match build_restore_state(context, restored, delivery, snapshot, recreate) {
        Err(reasons) => MemberState::Blocked(reasons),
        Ok(state) => match restore::check_free_space(context, intent) {
            Some(reason) => MemberState::Blocked(vec![reason]),
            None => MemberState::Known(Box::new(state)),
        },
    };
    let mut members = plan_membership(intent, &state, &inputs, &mut comparison);
    // The restore stops a working cluster, so the members needed to end the outage must be schedulable. Returning
    // to an earlier data directory needs all members. Other restores only need the first.
    if context.roster.has_quorum() {
        members.to_return =
            if matches!(restored.source, RestoreSource::DataDir(_)) { 0..ORDINALS } else { 0..1 };
    }
    let budget = budget::schedule(context, &members.moves, &mut comparison);
    let around = StepsAround { peer_urls: Default::default(), upgrade: Default::default(), budget };
    let access = access::before_restore(desired, observed);
    comparison.warnings.extend(access.warnings.iter().cloned());
    let mut plan = Parts { inputs, found: comparison, foreign, access, members, around }.into_plan();
    super::later_versions::add_later_versions(&mut plan, context, None, snapshot);
    plan.saved = restore::reusable_snapshot(context).cloned();
    // A restore does not rotate CAs, so a requested rotation is left to the next plan.
    plan.complete &= resolved_intent.rotate.is_empty();
    plan
}

/// Returns the restore's membership changes, and adds their findings to `comparison`. The current members' health is
/// not checked, because their data is about to be replaced.
fn plan_membership(
    intent: &Intent,
    state: &MemberState,
    inputs: &Inputs<'_>,
    comparison: &mut Comparison,
) -> Moves {
    let context = inputs.context;
    // When reporting that the data is gone, also explain why the remaining members are unreachable.
    let is_data_gone = state.reasons().iter().any(|reason| reason.is(Code::DataGone));
    let draft = DraftMoves::new(state, inputs, comparison, is_data_gone);
    let has_new_ca = lost_ca::creates_client_ca(context.desired, &comparison.issues)
        || lost_ca::locks_clients_out(context.resolved_intent, &comparison.issues);
    let saves_snapshot = state.known().is_some_and(|state| {
        let rescues = |left: &Restoring| !left.to_rescue.is_empty() || !left.to_read.is_empty();
        state.snapshot.is_owed() || state.restore.as_ref().is_some_and(rescues)
    });
    let recreate = inputs.recreated.contains_key(&context.desired.names.stateful_set());
    let warnings = [
        // `--move-in` has its own check, which compares the CA with the source cluster's.
        (has_new_ca && context.desired.uses_tls() && context.resolved_intent.move_source_id().is_none())
            .then(|| lost_ca::new_client_ca_warning(context.desired)),
        if state.known().is_some() { restore::required_space_warning(context, intent) } else { None },
        draft.revert_advice(),
        restore::warning(
            context,
            saves_snapshot,
            !restore::ordinals_to_enlarge(context, recreate).is_empty(),
        ),
    ];
    draft.finish(comparison, context.roster.voters(), warnings, Vec::new())
}

/// Builds the input for the restore procedure: what to save first, how the data reaches the first member, and which
/// PVCs to replace. Returns `Err` if the restore is blocked.
///
/// `recreate` says whether the plan recreates the StatefulSet.
fn build_restore_state(
    context: PlanContext<'_>,
    restored: &Restored,
    delivery: Delivery,
    snapshot: Snapshot,
    recreate: bool,
) -> Result<State, Vec<Blocked>> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    let mut blocked = restore::check_restore_preconditions(context, recreate);
    blocked.extend(delivery.block_if_dry_run_rejected(context));
    if !blocked.is_empty() {
        return Err(blocked);
    }
    let mut earlier = None;
    let mut lost = BTreeSet::new();
    if let RestoreSource::DataDir(data_dir) = &restored.source {
        let cluster = live
            .journal
            .found()
            .and_then(|journal| journal.dormant_clusters.get(data_dir))
            .cloned()
            .unwrap_or_default();
        // Check again that the data directory is usable, because an unfinished run could have chosen it long ago.
        if let Some(why) = previous::why_cannot_switch_back(desired, live, &cluster) {
            let help = message!("{abandon} keeps the current data", abandon = Command::abandon());
            return Err(vec![Blocked::because(Code::NothingToRestore, why, help)]);
        }
        let voters = previous::Voters::of(desired, live, &cluster);
        // A cluster without a recorded ID was never seen running, so it has no recorded voters.
        earlier = Some(if cluster.cluster_id.is_some() { voters.all } else { BTreeSet::new() });
        lost = voters.lost;
    }
    let Remains { answering, volumes, stops_first } =
        restore::data_to_rescue(context, &restored.source, snapshot.is_owed())
            .map_err(|reason| vec![reason])?;
    if let Some(reason) = block_if_snapshot_impossible(context)
        && snapshot.is_owed()
    {
        return Err(vec![reason]);
    }
    let mut to_delete = restore::ordinals_to_enlarge(context, recreate);
    to_delete.extend(roster.at(0).filter(|member| member.volume_is_gone()).map(|member| member.ordinal));
    let restoring = Restoring {
        restored: restored.clone(),
        earlier,
        to_stage: delivery.staged.is_some(),
        delivery,
        reads_after_stop: stops_first || restore::has_read_write_once_pod_pvc(roster, &volumes),
        to_rescue: answering,
        to_read: volumes,
        has_survivors: restore::reusable_snapshot(context).is_some(),
        to_delete,
        to_move: move_in::parts(context),
        to_copy: rebuild::volumes_to_copy(context),
        is_rollback: !restored.is_rebuild()
            && (data_dirs::would_replace_used_data(desired, live)
                || backup_choice::leaves_out_later_writes(context)),
    };
    Ok(State {
        // Without a quorum, the members are saved one by one instead.
        snapshot: snapshot.after(!roster.has_quorum()),
        restore: Some(restoring),
        lost,
        recreate: Recreation { is_due: recreate, ..Recreation::default() },
        pvcs: roster.members().filter(|member| member.pvc.is_some()).map(classify_unused_pvc).collect(),
        ..objects(context)
    })
}

/// Blocks the restore if the cluster is serving clients but the run would be unable to save a snapshot of it.
fn block_if_snapshot_impossible(
    PlanContext { desired, observed, roster, .. }: PlanContext<'_>,
) -> Option<Blocked> {
    if roster.serves_unseen() {
        return Some(Blocked::because(
            Code::NoSnapshot,
            "the members seem to be serving clients, but this tool cannot reach them to save a snapshot",
            "first fix what `status` reports, or continue without a snapshot of the current data: `--skip-snapshot`",
        ));
    }
    let etcd_state = roster.etcd_state?;
    if !roster.has_quorum() {
        return None;
    }
    let serves = etcd_state.membership.cluster_id;
    let recorded = recorded_cluster(desired, &observed.live).ok()??;
    (serves != recorded).then(|| {
        Blocked::because(
            Code::NoSnapshot,
            format!(
                "the members belong to cluster {serves}, but the journal records cluster {recorded}, so \
                 their data cannot be saved automatically before the restore"
            ),
            message!(
                "save their data with {backup}, and add `--skip-snapshot`",
                backup = Command::tool("backup"),
            ),
        )
    })
}
