//! Advises a single next step for an unhealthy cluster.
//!
//! A plan lists everything that blocks it, but the fix for one problem may be blocked by another. So we only advise
//! an `apply` after planning it with all of its flags and finding it applicable. We prefer the data of running
//! members to data on volumes, and data on volumes to snapshots.
//!
//! `remedy` tries the rules in `order` and returns the first advice it gets. These modules use the following terms:
//!
//! - The *plain plan* is the plan of an `apply` without one-time operations.
//! - A *recovery* is `--recover`, which starts a new cluster from the newest database on any member or volume.
//! - A member is *stranded* if no node can reach its volume.
//! - A *caveat* is a sentence that tells the user what to check before following the advice.
//!
//! For example, `orders-1` of three members has a damaged database, and someone has scaled the StatefulSet by hand.
//! `advise_repair` plans `--replace orders-1`, and finds that plan blocked because another manager owns the replicas.
//! `PlannedAdvice` adds a `--take` for that field and plans again. The second plan is applicable, so the advice is
//! one `apply` with both flags and `--allow-data-loss data-orders-1`.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::Serialize;

use super::{
    Blocked, Code, Help, Intent, Plan, PlanInputs, Restore, Wait,
    data::restore,
    finish::plan_without_advice,
    model::{context::PlanContext, facts::foreign_data_dir_field_owners},
    ownership::restored,
};
use crate::{
    desired::Desired,
    value::{
        command::Command,
        field::Owned,
        message::{Message, message},
    },
    world::{
        observed::Observed,
        roster::{MemberFacts, Roster},
    },
};

mod advice;
mod causes;
mod caveats;
mod choices;
mod edits;
mod first_member;
mod identity;
mod last_copy;
mod last_resort;
mod new_pods;
mod nodes;
mod order;
mod path;
mod restarting;
mod services;
mod surroundings;
mod template;
mod unexplained;

pub(crate) use advice::Advice;
pub use advice::LastResort;
pub(crate) use caveats::rollback as rollback_caveat;
pub(crate) use last_resort::fallback_remedy;
pub(crate) use template::describe_difference as unhealthy_template_difference;

/// What to do next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case", tag = "do")]
pub enum Remedy {
    /// Run `apply`.
    Apply {
        /// The operations and allowances of `apply`, each as it is typed in a shell.
        flags: Vec<String>,
        /// What the command achieves.
        purpose: Message,
    },
    /// Run `kubectl`.
    Kubectl {
        /// The arguments of `kubectl`.
        arguments: Vec<String>,
        /// What the command achieves, and any condition that the user must check first.
        purpose: Message,
    },
    /// Save a snapshot of one member with `connect`, which needs no quorum.
    Save {
        /// The member's name, which is also used for the snapshot file.
        member: String,
        /// Why the snapshot is saved, and what comes after that.
        purpose: Message,
    },
    /// Change the stack file.
    Edit {
        /// The values, by key.
        set: BTreeMap<String, String>,
        /// The problem that the new values fix.
        purpose: Message,
    },
    /// Follow written instructions.
    ByHand {
        /// What to do.
        what: Message,
    },
    /// Nothing can be done, because no copy of the data is left.
    NoCopy {
        /// Where this tool looked for the data.
        what: Message,
    },
    /// Choose which data to continue with: no copy is known to have every write.
    Choose {
        /// Why this tool does not choose.
        what: Message,
        /// The remedies to choose from. Each choice says which writes it leaves out.
        choices: Vec<Remedy>,
    },
}

impl Remedy {
    /// Returns the command to run, or `None` if the remedy is not a single command. An `apply` already has its
    /// allowances, so it is not planned again.
    pub fn command(&self) -> Option<Command> {
        match self {
            Remedy::Apply { flags, .. } => Some(Command::tool("apply").quoted_args(flags.iter().cloned())),
            Remedy::Kubectl { arguments, .. } => Some(Command::kubectl(arguments)),
            Remedy::Save { member, .. } => Some(Command::save_member_snapshot(member)),
            Remedy::Edit { .. } | Remedy::ByHand { .. } | Remedy::NoCopy { .. } | Remedy::Choose { .. } => {
                None
            }
        }
    }

    /// Describes the values of a [`Remedy::Edit`], as a phrase that follows "set".
    pub(crate) fn describe_values(set: &BTreeMap<String, String>) -> Message {
        Message::join(set.iter().map(|(key, value)| message!("`{key}` to \"{value}\"", key, value)), " and ")
    }

    /// Returns the remedy's text, followed by the texts of its choices.
    pub fn messages_mut(&mut self) -> impl Iterator<Item = &mut Message> {
        let messages: Vec<&mut Message> = match self {
            Remedy::Apply { purpose, .. }
            | Remedy::Kubectl { purpose, .. }
            | Remedy::Save { purpose, .. }
            | Remedy::Edit { purpose, .. } => vec![purpose],
            Remedy::ByHand { what } | Remedy::NoCopy { what } => vec![what],
            Remedy::Choose { what, choices } => {
                let mut messages = vec![what];
                for choice in choices {
                    messages.extend(choice.messages_mut());
                }
                messages
            }
        };
        messages.into_iter()
    }
}

/// Chooses the next step. `plain_plan` is the plan without one-time operations.
///
/// Returns `None` if:
///
/// - nothing is wrong, no fix is known, or a plain `apply` is the fix;
/// - a run holds the lock, or a `destroy` or `release` is unfinished;
/// - the stack is hibernating, or the plan is offline;
/// - the PVCs, the pods or the journal could not be read, since existing data would then appear to be lost.
pub fn remedy(desired: &Desired, observed: &Observed, plain_plan: &Plan, now: Timestamp) -> Option<Remedy> {
    advice(desired, observed, plain_plan, now).map(|advice| advice.remedy)
}

/// Like [`remedy`], but also returns any last resort separately from the harmless step to try first.
pub(crate) fn advice(
    desired: &Desired,
    observed: &Observed,
    plain_plan: &Plan,
    now: Timestamp,
) -> Option<Advice> {
    let live = &observed.live;
    let roster = &Roster::of(&desired.names, observed);
    let is_busy = live.lock_holder(now).is_some();
    let is_ending =
        live.journal.found().and_then(|journal| journal.unfinished()?.resolved_intent.end).is_some();
    if is_busy
        || is_ending
        || desired.stack.hibernate
        || plain_plan.against.is_some()
        || !live.has_read_pvcs_pods_and_journal()
    {
        return None;
    }
    let recorded = plain_plan.recorded;
    let resolved_intent = &plain_plan.resolved_intent;
    let context = PlanContext {
        bootstrapped: recorded.is_some(),
        recorded,
        ..PlanContext::new(desired, observed, roster, resolved_intent, now)
    };
    order::first_matching_advice(context, plain_plan)
}

/// Advises replacing one member. If that plan is blocked, says why instead.
fn advise_replacing(context: PlanContext<'_>, name: &str) -> Remedy {
    let intent = Intent { replace: [name.to_owned()].into(), ..Intent::default() };
    PlannedAdvice::plan_with_needed_flags(context, intent)
        .into_single_remedy(format!("deletes the data of {name}, and rebuilds it from the other members"))
}

/// Advises `--adopt-restored` if a backup tool such as Velero has restored the stack's objects or PVCs, and the cluster
/// has a quorum.
///
/// Restored PVCs have new UIDs but still hold the members' data. So a voter is only replaced if it cannot start again.
fn advise_adopting_restored_stack(context: PlanContext<'_>) -> Option<Advice> {
    let desired = context.desired;
    let live = &context.observed.live;
    let is_due =
        restored::is_stateful_set_restored(desired, live) || restored::are_all_pvcs_restored(desired, live);
    let purpose = "adopts the objects that a backup tool has restored, and keeps the cluster's current data";
    (is_due && context.roster.has_quorum()).then(|| {
        let replace =
            context.roster.members().filter(|member| member.is_voter() && member.cannot_start_again());
        let replace = replace.map(|member| member.name.clone()).collect();
        choices::advise_with_backup_choices(
            context,
            PlannedAdvice::plan_with_needed_flags(
                context,
                Intent { adopt_restored: true, replace, ..Intent::default() },
            ),
            purpose,
        )
    })
}

/// Advises how to continue after a permanent loss of quorum. The advice is a recovery if a member or a volume might
/// still have the data. It is a restore if the data is gone or a backup is newer. If a PVC or a pod blocks the
/// operation, the advice is to delete that object first.
///
/// Returns `None` if the cluster has a quorum, appears to be serving, was never bootstrapped, or keeps its data in
/// pods (see `last_copy`). Also returns `None` if it is too early to give up on the cluster, or if a plain `apply`
/// can resume a restore or restart the members.
fn advise_after_quorum_loss(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    let is_restoring = restore::pending(desired, live, &plain_plan.resolved_intent).is_some();
    if roster.has_quorum() || roster.serves_unseen() || !context.bootstrapped || desired.names.data_in_pods {
        return None;
    }
    if is_restoring && plain_plan.is_applicable() {
        return causes::delete_pods_blocking_restore(context, plain_plan).map(Advice::from);
    }
    if let Some(remedy) = last_copy::advise_saving_without_recovery(context) {
        return Some(remedy.into());
    }
    let remains = restore::recoverable_data(context);
    let is_blocked_by = |code: Code| remains.as_ref().is_err_and(|reason| reason.is(code));
    if is_blocked_by(Code::CannotRecover) {
        let remedy =
            causes::delete_stranded_pvcs(context).or_else(|| causes::delete_unidentified_pvcs(context))?;
        return (!PlannedAdvice::plan_with_needed_flags(context, Intent::default()).restarts_members())
            .then_some(remedy);
    }
    // A member with a stranded volume would not get a node after a restore either.
    if let Some(remedy) = causes::delete_stranded_pvcs(context) {
        return Some(remedy);
    }
    if is_blocked_by(Code::DataGone) || is_blocked_by(Code::SnapshotIsNewer) {
        let none = live.snapshots.describe_none();
        let what = || {
            message!(
                "no data was found on any member or PVC, and {none}{caveats}",
                none,
                caveats = caveats::unread_volumes(context)
            )
        };
        let advice = match choices::restore_backup(context) {
            Some(advice) => advice,
            None if live.snapshots.unread.is_some() => {
                let newest =
                    if desired.stack.change_log_retention_seconds().is_some() { "@end" } else { "latest" };
                let intent = Intent {
                    restore: Some(Restore::unread_snapshot(newest.to_owned())),
                    ..Intent::default()
                };
                let look = Command::plan(intent);
                let caveats = caveats::unread_volumes(context);
                let what = match desired.stack.backup {
                    Some(_) => {
                        message!(
                            "find a snapshot with {look}: no data was found on any member or PVC{caveats}",
                            look,
                            caveats
                        )
                    }
                    None => message!("find a snapshot: {reason}", reason = what()),
                };
                Remedy::ByHand { what }.into()
            }
            None => Remedy::NoCopy { what: what() }.into(),
        };
        return Some(advice);
    }
    let planned = PlannedAdvice::plan_recovery(context);
    let lost = restore::describe_writes_only_in_wal(roster).map_or_default(|lost| message!(". {lost}", lost));
    Some(choices::advise_with_backup_choices(
        context,
        planned,
        message!("recovers the cluster from the newest database left on any member or volume{lost}", lost),
    ))
}

/// Advises an `apply` that repairs the existing cluster. That `apply` replaces the members that cannot continue,
/// frees space in a full database, or has the flags that unblock the plain plan. If the `apply` is blocked, the
/// advice is about what blocks it.
///
/// Returns `None` if no repair is needed. Also returns `None` if the cluster has no quorum and no flag would bring the
/// members back.
fn advise_repair(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let replace = causes::members_to_replace(context);
    let maintain = causes::maintenance_frees_space(context);
    // A pending restore gives every member new data, and cannot be combined with `--replace` or `--maintain`.
    let is_restoring =
        restore::pending(context.desired, &context.observed.live, context.resolved_intent).is_some();
    if is_restoring && (maintain || !replace.is_empty()) {
        return None;
    }
    let names = replace.iter().cloned().collect::<Vec<_>>().join(", ");
    let purpose = match (replace.is_empty(), maintain) {
        (true, false)
            if !plain_plan.blocked.iter().any(is_resolved_by_flag)
                && !plain_plan.is_blocked_by(Code::PvcLost) =>
        {
            return None;
        }
        (true, false) => "makes the cluster match the stack file again".to_owned(),
        (true, true) => "frees space, and deletes the old values of keys (current ones stay)".to_owned(),
        (false, false) => format!("rebuilds {names} from the other members"),
        (false, true) => format!("rebuilds {names}, and frees space by deleting the old values of keys"),
    };
    let stranded: Vec<&MemberFacts<'_>> = context
        .roster
        .members()
        .filter(|member| member.is_volume_unreachable() && replace.contains(&member.name))
        .collect();
    let planned =
        PlannedAdvice::plan_with_needed_flags(context, Intent { replace, maintain, ..Intent::default() });
    if planned.plan.is_applicable() {
        return Some(causes::only_if_volumes_stay_unreachable(&stranded, planned.into_advice(purpose)));
    }
    if context.roster.has_quorum() {
        // Another fault may be what blocks this repair.
        let other_fault = || {
            path::fix_peer_connection(context)
                .map(Advice::from)
                .or_else(|| unexplained::generic_advice(context, plain_plan))
        };
        let is_unhealthy =
            planned.plan.is_blocked_by(Code::Unhealthy) || planned.plan.is_blocked_by(Code::MembersCut);
        return causes::advise_on_terminating_pvcs(context)
            .or_else(|| if is_unhealthy { other_fault() } else { None })
            .or_else(|| Some(planned.into_advice(purpose)));
    }
    // A replacement needs a quorum, so check whether a plan without the repair brings the members back first.
    let without_repair = PlannedAdvice::plan_with_needed_flags(context, Intent::default());
    if let Some(reason) = without_repair.plan.blocked.iter().find(|reason| reason.is(Code::PvcLost)) {
        return Some(unexplained::offer_recovery_without_quorum(context, blocker_help(reason)));
    }
    (without_repair.intent != Intent::default() && without_repair.plan.is_applicable())
        .then(|| without_repair.into_advice("brings the members back"))
}

/// Returns a blocker's help, with the blocking reason in front of its advice.
fn blocker_help(Blocked { reason, help, .. }: &Blocked) -> Help {
    let Help { advice, last_resort, .. } = help.clone().unwrap_or_else(|| Message::default().into());
    Help { advice: message!("{reason}; {advice}", reason, advice), last_resort, next_step: None }
}

/// Joins a blocking reason and its whole help, including any last resort.
fn describe_blocker(blocker: &Blocked) -> Message {
    blocker_help(blocker).message()
}

/// Returns true if `--allow-new-certificates` or a `--take` of the replica count resolves this blocking reason. Both
/// flags work with any operation, so `PlannedAdvice` adds them automatically.
fn is_resolved_by_flag(reason: &Blocked) -> bool {
    reason.is(Code::CaLost) || causes::conflicting_replicas_field(reason).is_some()
}

/// A candidate `apply`: its intent, including any flags that it turned out to need, and the resulting plan. The
/// plan may still be blocked.
struct PlannedAdvice {
    intent: Intent,
    plan: Plan,
    /// The members whose data the plan discards, although they are only down because their volumes are full.
    full_members: Vec<String>,
    /// The caveat about the writes that the plan discards.
    rollback: Message,
}

impl PlannedAdvice {
    /// Plans the intent, adds any flags that unblock the plan (see `is_resolved_by_flag`), and repeats until no new
    /// flag is needed.
    ///
    /// A restore also gets `--adopt-restored` if a backup tool has restored the StatefulSet. If someone has edited
    /// `data-folder`, the restore gets a `--take` too, because it must change that field.
    fn plan_with_needed_flags(context: PlanContext<'_>, mut intent: Intent) -> Self {
        if intent.restore.is_some() {
            intent.adopt_restored |=
                restored::is_stateful_set_restored(context.desired, &context.observed.live);
            let bootstrap = context.observed.live.object(&context.desired.names.bootstrap());
            intent.take.extend(bootstrap.into_iter().flat_map(foreign_data_dir_field_owners));
        }
        loop {
            let before = intent.clone();
            let plan =
                plan_without_advice(PlanInputs::new(context.desired, context.observed, &intent, context.now));
            // Only replace a CA that is lost. If a CA merely does not match a certificate, the certificate could be at
            // fault.
            intent.allow_new_certificates |= plan.is_blocked_by(Code::CaLost);
            // An unfinished `--maintain` needs every member, so it has to wait until the lost ones are replaced.
            intent.abandon |= !intent.replace.is_empty()
                && !intent.maintain
                && plan.resolved_intent.maintain
                && plan.is_blocked_by(Code::Unhealthy);
            intent
                .take
                .extend(plan.blocked.iter().filter_map::<Owned, _>(causes::conflicting_replicas_field));
            if intent == before {
                let loses_data = |member: &&MemberFacts<'_>| {
                    intent.restore.is_some() || intent.replace.contains(&member.name)
                };
                let full =
                    context.roster.members().filter(|member| member.is_out_of_disk()).filter(loses_data);
                return PlannedAdvice {
                    full_members: full.map(|member| member.name.clone()).collect(),
                    rollback: caveats::rollback(&plan, context.desired, &context.observed.live),
                    intent,
                    plan,
                };
            }
        }
    }

    /// Plans `--recover`, with any flags that it needs.
    fn plan_recovery(context: PlanContext<'_>) -> Self {
        let intent = Intent { restore: Some(Restore::Survivors), ..Intent::default() };
        Self::plan_with_needed_flags(context, intent)
    }

    /// Returns true if the plan starts members that are down.
    fn restarts_members(&self) -> bool {
        let waits = |wait: &Wait| matches!(wait, Wait::Back { .. } | Wait::Restarted { .. });
        self.plan.is_applicable() && self.plan.steps.iter().flat_map(|step| &step.after).any(waits)
    }

    /// Like `into_advice`, but returns a single `Remedy`, for example for use in `Remedy::Choose`.
    fn into_single_remedy(self, purpose: impl Into<Message>) -> Remedy {
        self.into_advice(purpose).into_remedy()
    }

    /// Turns the plan into advice: an `apply` with all flags and allowances, and with `purpose` followed by the
    /// caveats.
    ///
    /// If the plan is blocked, the remedy says why instead. If the plan would discard a volume whose only fault is that
    /// it is full, the remedy is to free space first. The data on that volume is intact.
    fn into_advice(self, purpose: impl Into<Message>) -> Advice {
        let PlannedAdvice { intent, plan, full_members, rollback } = self;
        if !plan.is_applicable() {
            let why =
                plan.blocked.first().map_or_else(|| "not everything could be read".into(), blocker_help);
            let advice = message!(
                "{plan} shows a repair, but it is blocked: {why}",
                plan = Command::plan(intent),
                why = why.advice
            );
            return Help { advice, ..why }.into();
        }
        let flags = [intent.flags(), plan.grants().flags()].concat();
        let others = caveats::other_deletions_caveat(&intent, &plan);
        let new_ca_caveat = caveats::new_ca(&intent);
        let purpose = message!(
            "{purpose}{rollback}{others}{new_ca_caveat}",
            purpose = purpose.into(),
            rollback,
            others,
            new_ca_caveat
        );
        if full_members.is_empty() {
            return Remedy::Apply { flags, purpose }.into();
        }
        let free_space = format!(
            "free space on the volume of {}, so that no data has to be deleted",
            full_members.join(" and of ")
        );
        Advice::with_manual_last_resort(
            free_space.into(),
            "you cannot free space",
            Remedy::Apply { flags, purpose },
        )
    }
}
