//! Plans the recovery of a cluster without volumes, by discarding it and creating a new cluster. The keys come from
//! a backup or from the *survivors*, the members that still have their data.
//!
//! ```text
//! snapshot the survivors -> delete the Service -> stop the members -> reset the journal -> create a new cluster
//! ```
//!
//! There is no volume to restore onto, so the last stage is an ordinary plan for a new stack with `--restore`. It
//! is planned against the state that the earlier stages will leave.
//!
//! For example, two of three members have lost their pods, and `orders-0` still answers at revision 900.
//! `--recover` saves a snapshot of `orders-0`, stops all members, and puts the keys into a new cluster. If a backup
//! of this cluster has revision 950, the plan is blocked instead, because the recovery would lose writes that the
//! backup has.

use jiff::Timestamp;

use super::{changing, request::Request};
use crate::{
    desired::{Desired, with_replicas},
    plan::{
        Action, Blocked, Code, Command, Cost, Draft, Expects, Intent, Precondition, Restore, Step, Wait,
        WarningCode,
        data::{backup_choice, lost_in_pods, restore::stalled, snapshot::Snapshot},
        members::{cluster_health, evidence},
        model::{context::PlanContext, facts::recorded_cluster},
        objects::between_moves::with_live_membership,
        ownership::field_owner,
    },
    value::{limit, member::Role, message::message, object::ObjectKey},
    world::{
        observed::{
            Fetched, Journal, Lookup, Members, Observed, ResolvedIntent,
            journal::{RestoreSource, Restored},
        },
        roster::{MemberFacts, Roster},
    },
};

/// The progress of a recovery of a cluster without volumes.
pub enum Recovery {
    /// The old cluster is still in the journal. This module plans the recovery from the given source.
    Due(RestoreSource),
    /// The old cluster is gone, and an ordinary plan can finish creating the new cluster.
    Begun,
}

/// Returns the recovery that `intent` or the unfinished run requests, if any. Always returns `None` for a stack
/// with volumes and for a guard's repair.
///
/// Restoring a snapshot counts as a recovery under three conditions: there is no `--prefix`, the cluster has lost its
/// quorum, and discarding the cluster is allowed.
pub fn requested_recovery(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    now: Timestamp,
) -> Option<Recovery> {
    if !desired.names.data_in_pods || intent.scope.is_some() {
        return None;
    }
    let run = intent.unfinished_run(&observed.live).map(|run| &run.resolved_intent);
    let roster = Roster::of(&desired.names, observed);
    let is_lost = || {
        !roster.has_quorum()
            && may_discard_cluster(PlanContext::new(
                desired,
                observed,
                &roster,
                &ResolvedIntent::default(),
                now,
            ))
    };
    match intent.restore.clone() {
        None => return Some(Recovery::Due(run?.restore.clone()?.source)),
        Some(Restore::Snapshot { path, sha256, contents, .. }) if intent.prefix.is_none() && is_lost() => {
            return Some(Recovery::Due(RestoreSource::Snapshot { sha256, path, contents }));
        }
        Some(Restore::Survivors) => {}
        Some(_) => return None,
    }
    // Check whether the unfinished run is already filling the new cluster. If that cluster loses its quorum after
    // receiving the keys, it needs another recovery.
    let is_filling_new_cluster = |run: &ResolvedIntent| {
        run.restore.is_none()
            && run.key_restore.as_ref().is_some_and(|keys| keys.cluster_id.is_none())
            && (!run.keys_restored || roster.has_quorum())
    };
    Some(if run.is_some_and(is_filling_new_cluster) {
        Recovery::Begun
    } else {
        Recovery::Due(RestoreSource::Survivors)
    })
}

/// Plans a new stack with the keys from `source`, and prepends the steps that save and remove the old cluster.
pub fn plan(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    source: RestoreSource,
    now: Timestamp,
) -> Draft {
    let live = &observed.live;
    let roster = &Roster::of(&desired.names, observed);
    let emptied = state_without_old_cluster(desired, observed);
    let restore = Some(match source.clone() {
        RestoreSource::Snapshot { sha256, path, contents } => {
            Restore::Snapshot { path, sha256, bytes: 0, contents }
        }
        _ => Restore::unread_snapshot("the saved snapshot".to_owned()),
    });
    let new_stack_intent = Intent { restore, ..intent.clone() };
    let mut plan =
        changing::plan(Request::resolve(desired, &emptied, &new_stack_intent, now), Snapshot::Skipped);
    plan.resolved_intent.restore = Some(Restored { source, instead_of: None, old_version: None });
    let run =
        intent.unfinished_run(live).filter(|run| run.resolved_intent.restore.is_some() && live.has_snapshot);
    plan.saved = run.and_then(|run| run.snapshot.clone());
    let context = PlanContext::new(desired, observed, roster, &plan.resolved_intent, now);
    let saved = plan.saved.as_ref().map(|saved| saved.revision);
    let refusal = block_unsafe_recovery(context).or_else(|| block_if_survivors_unsuitable(context, saved));
    let teardown = teardown_steps(context, saved);
    plan.warnings.extend(backup_choice::newer_backup_warnings(context));
    plan.blocked.extend(refusal);
    plan.steps.splice(..0, teardown);
    plan.warnings.push(WarningCode::OnlyKeysRecovered.warning(KEYS_ONLY_WARNING));
    plan.warnings.extend(evidence::warnings(roster));
    plan.etcd = cluster_health::summary(desired, observed, roster, context.now);
    plan.voters.before = roster.voters();
    plan
}

const KEYS_ONLY_WARNING: &str = "only keys are recovered, up to 256 MiB. Leases are lost, as are users \
    that are not in the stack file. To keep leases and users, restore the snapshot into a stack with \
    volumes";

/// Returns the objects to recreate. Deleting the client Service keeps clients out while the new cluster is empty.
fn recreated_objects(desired: &Desired) -> [ObjectKey; 3] {
    [desired.names.client_service(), desired.names.stateful_set(), desired.names.bootstrap()]
}

/// Predicts the observed state after the old cluster is removed. The members, their pods and PVCs, and the objects from
/// `recreated_objects` are gone, and the journal records no cluster.
fn state_without_old_cluster(desired: &Desired, observed: &Observed) -> Observed {
    let mut emptied = Observed { members: Members::NotRunning, handshakes: [].into(), ..observed.clone() };
    let live = &mut emptied.live;
    for key in recreated_objects(desired) {
        emptied.dry_runs.remove(&key);
        live.objects.insert(key, Lookup::Absent);
    }
    live.pods = live.pods.clone().map(|_| Vec::new());
    live.pvcs = live.pvcs.clone().map(|_| Vec::new());
    live.keys = None;
    live.evidence = Default::default();
    live.snapshots = Default::default();
    // Skip the quota check for the new pods, because the observed quota usage still includes the old pods.
    live.quotas = Fetched::Found(Vec::new());
    live.journal =
        live.journal.clone().map(|journal| Journal { run: None, ..journal.without_cluster_records() });
    emptied
}

/// Blocks the recovery if the cluster has a quorum or may regain it, or if an unresponsive member may have the
/// newest data. Stopping the members would delete their data permanently.
fn block_unsafe_recovery(context @ PlanContext { roster, .. }: PlanContext<'_>) -> Option<Blocked> {
    let cannot = |reason: &str, help: String| Some(Blocked::because(Code::CannotRecover, reason, help));
    if roster.has_quorum() {
        let help =
            "run `status` to check the members. To cancel an unfinished recovery, use `--abandon`".to_owned();
        return cannot("the cluster has a quorum, so there is nothing to recover", help);
    }
    if !may_discard_cluster(context) {
        let help = "the cluster recovers by itself once the members can reach each other".to_owned();
        return stalled::explain_premature_recovery(context)
            .or_else(|| cannot("enough members still have their data to form a quorum", help));
    }
    lost_in_pods::check_unsaved_data(context)
}

/// Returns true if too few voters have data to ever form a quorum again, or if the members have been down long
/// enough for the user to stop waiting.
fn may_discard_cluster(context: PlanContext<'_>) -> bool {
    let live = &context.observed.live;
    // Without any pod there is no data left, even if nothing records who the members were.
    let is_gone = live.pods.found().is_some_and(Vec::is_empty)
        && matches!(recorded_cluster(context.desired, live), Ok(Some(_)));
    is_gone
        || lost_in_pods::check_quorum_recoverable(context).is_some()
        || stalled::recoverable_from(context.roster).is_some_and(|from| from <= context.now)
}

/// Blocks a recovery from the survivors if there is no data to recover, a backup has more writes, or the database
/// may be too large for a cluster without volumes. Returns `None` when restoring a backup.
///
/// `saved` is the revision of the snapshot that an interrupted run has saved.
fn block_if_survivors_unsuitable(
    context @ PlanContext { roster, resolved_intent, .. }: PlanContext<'_>,
    saved: Option<i64>,
) -> Option<Blocked> {
    if !resolved_intent.restore.as_ref()?.is_recovery() {
        return None;
    }
    let responses =
        roster.members().filter_map(MemberFacts::response).filter(|status| status.role == Role::Voter);
    let Some(newest_revision) = responses.map(|status| status.revision).chain(saved).max() else {
        let reason =
            "no member answers, and data that is stored in a pod can only be read through a running etcd";
        return Some(Blocked::because(
            Code::CannotRecover,
            reason,
            lost_in_pods::total_outage_advice(context),
        ));
    };
    if let Some(reason) = backup_choice::block_if_backup_is_newer(context, newest_revision) {
        return Some(reason);
    }
    let member = roster.most_up_to_date_voter()?;
    limit::OLD_KEYS.admit(member.response()?.db_size_in_use.unsigned_abs()).err().map(|exceeded| {
        let reason = format!(
            "the database of {} may not fit into a new cluster without volumes: {exceeded}",
            member.name
        );
        let help = message!(
            "save a snapshot with {save}, and restore it into a stack with volumes",
            save = Command::save_member_snapshot(&member.name),
        );
        Blocked::because(Code::CannotRecover, reason, help)
    })
}

/// Returns the steps that remove the old cluster. The first saves a snapshot of each voter that is ahead of
/// revision `saved`. The second deletes the client Service and stops the members. The third removes the cluster
/// from the journal. The first two are omitted if there is nothing left to save or stop.
fn teardown_steps(
    context @ PlanContext { desired, observed, roster, resolved_intent, .. }: PlanContext<'_>,
    saved: Option<i64>,
) -> Vec<Step> {
    let live = &observed.live;
    let names = &desired.names;
    let members =
        |ordinals: &[usize]| ordinals.iter().map(|ordinal| names.member(*ordinal)).collect::<Vec<_>>();
    let delete =
        |key: &ObjectKey| Some(Action::Delete { key: key.clone(), uid: live.object(key)?.uid()?.to_owned() });
    let [service, set, bootstrap] = recreated_objects(desired);
    let mut steps = Vec::new();
    // A learner refuses to send a snapshot.
    let can_send = |member: &MemberFacts<'_>| {
        member.response().is_some_and(|status| status.role == Role::Voter && Some(status.revision) > saved)
    };
    let ordinals = Vec::from_iter(context.ordinals_where(can_send));
    if !ordinals.is_empty() {
        let then = if resolved_intent.restored_backup().is_some() { "verify it" } else { "use the newest" };
        let title = format!("save a snapshot of {}, and {then}", members(&ordinals).join(", "));
        steps.push(Step::new(title, vec![Action::SaveSurvivors { ordinals }]));
    }
    let pods = Vec::from_iter(context.ordinals_where(|member| member.pod.is_some()));
    if !pods.is_empty() {
        let stop = match live.object(&set).and_then(|object| object.uid()) {
            Some(uid) => Action::StopMembers {
                object: with_replicas(&with_live_membership(desired, live, &desired.stateful_set), 0),
                expects: Expects::Uid(uid.to_owned()),
                take: field_owner::fields_to_take(live, resolved_intent, &set),
            },
            None => Action::EndPods { ordinals: pods.clone() },
        };
        let with_data = roster.members().filter(|member| member.has_data_in_pod());
        let title =
            format!("delete {service}, then stop {}, which deletes their data", members(&pods).join(", "));
        let step = Step::new(title, delete(&service).into_iter().chain([stop]).collect())
            .requires([Precondition::SnapshotReadable, Precondition::NoQuorum])
            .waits_for(pods.iter().map(|ordinal| Wait::Gone { ordinal: *ordinal }))
            .costing(with_data.map(|member| Cost::DataLoss { pvc: member.name.clone() }));
        steps.push(step);
    }
    let left = pods.is_empty().then_some(&service).into_iter().chain([&set, &bootstrap]);
    let forget = left.filter_map(delete).chain([Action::ForgetCluster]).collect();
    steps.push(
        Step::new("remove the old cluster from the journal, so that a new one can be bootstrapped", forget)
            .costing([Cost::Rollback]),
    );
    steps
}
