//! The one thing to do next about a cluster that is not well.
//!
//! A plan says everything that blocks it, and one reason's way out may be blocked by another. So an
//! `apply` is only advised here after it was planned, with all of its flags together, and found
//! applicable. Data on members comes before data on volumes, and that before any snapshot.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::Serialize;

use super::{
    Blocked, Code, Intent, Plan, Restore, Wait,
    data::{restore, vanished},
    model::given::Given,
    needed,
    ownership::restored,
    plan,
};
use crate::{
    desired::Desired,
    plan::Command,
    value::field::Owned,
    world::{
        observed::Observed,
        roster::{Known, Roster},
    },
};

mod causes;
mod caveats;
mod choices;
mod edits;
mod identity;
mod last_copy;
mod last_resort;
mod nodes;
mod surroundings;
mod template;
mod unexplained;

pub(crate) use last_resort::last_resort;

/// What to do next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case", tag = "do")]
#[non_exhaustive]
pub enum Remedy {
    /// Run `apply`.
    Apply {
        /// The operations and allowances of `apply`, each as it is typed in a shell.
        flags: Vec<String>,
        /// What that achieves.
        purpose: String,
    },
    /// Run `kubectl`, if something holds that only people can know.
    Kubectl {
        /// The arguments of `kubectl`.
        arguments: Vec<String>,
        /// What must hold.
        purpose: String,
    },
    /// Save a snapshot of one member with `connect`, which needs no quorum.
    Save {
        /// The member's name, which the file gets too.
        member: String,
        /// Why the snapshot is saved, and what comes after that.
        purpose: String,
    },
    /// Change the stack file.
    Edit {
        /// The values, by key.
        set: BTreeMap<String, String>,
        /// What the new values remedy.
        purpose: String,
    },
    /// Do something that no command of this tool can.
    ByHand {
        /// What to do.
        what: String,
    },
    /// Nothing: no copy of the data is left.
    NoCopy {
        /// Where a copy was looked for.
        what: String,
    },
    /// Choose which data to continue with: no copy is known to have every write.
    Choose {
        /// Why this tool does not choose.
        what: String,
        /// Each says what it leaves out.
        choices: Vec<Remedy>,
    },
}

/// `None` if nothing is wrong, nothing is known to help, or a plain `apply` is what helps.
/// `plain` is the plan without one-time operations.
pub fn remedy(desired: &Desired, observed: &Observed, plain_plan: &Plan, now: Timestamp) -> Option<Remedy> {
    let (live, roster) = (&observed.live, &Roster::of(&desired.names, observed));
    let is_busy = live.lease.found().is_some_and(|holder| holder.until > now);
    let is_ending = live.journal.found().and_then(|journal| journal.unfinished()?.intended.end).is_some();
    if is_busy
        || is_ending
        || desired.stack.hibernate
        || plain_plan.against.is_some()
        || !live.shows_what_is_left()
    {
        return None;
    }
    if let Some(moving) = super::move_in::Unfinished::of(desired, observed) {
        return Some(Remedy::ByHand { what: moving.way_on() });
    }
    let (recorded, intended) = (plain_plan.recorded, &plain_plan.intended);
    let given = Given {
        bootstrapped: recorded.is_some(),
        recorded,
        ..Given::new(desired, observed, roster, intended, now)
    };
    let is_at_rest = roster.has_quorum() && intended.replace.is_empty() && intended.restore.is_none();
    if (is_at_rest || plain_plan.blocked.iter().any(|reason| reason.is(Code::OtherCluster)))
        && let Some(remedy) = identity::mixups(given)
    {
        return Some(remedy);
    }
    if intended.restore.is_none() {
        if let Some(remedy) = choices::between_folders(given, plain_plan).or_else(|| last_copy::to_keep(given)) {
            return Some(remedy);
        }
        if vanished::snapshot(desired, live).is_some() {
            return choices::going_back(given);
        }
    }
    let first = surroundings::misfit(given)
        .or_else(|| nodes::silent(given))
        .or_else(|| from_a_backup(given))
        .or_else(|| surroundings::hold(given))
        .or_else(|| surroundings::refused_pod(given, plain_plan))
        .or_else(|| nodes::closed(given))
        .or_else(|| causes::inherited_alarm(given))
        .or_else(|| causes::stalled_snapshot(given))
        .or_else(|| edits::moved_member(given, plain_plan))
        .or_else(|| causes::in_stack_file(given, plain_plan));
    first
        .or_else(|| without_quorum(given, plain_plan))
        .or_else(|| repair(given, plain_plan))
        .or_else(|| edits::taken_back(given, plain_plan))
        .or_else(|| template::of_mute_members(given, plain_plan))
        .or_else(|| Some(unexplained::or_recover(given, surroundings::cut(given)?)))
        .or_else(|| Some(template::mention(given, unexplained::way_out(given, plain_plan)?)))
}

/// What takes back a stack that a backup tool has restored. Its members have their data.
fn from_a_backup(given: Given<'_>) -> Option<Remedy> {
    let (desired, live) = (given.desired, &given.observed.live);
    let is_due = restored::has_objects(desired, live) || restored::has_claims(desired, live);
    let purpose =
        "takes the stack back from the backup tool that has restored it, with the data that it has now";
    (is_due && given.roster.has_quorum()).then(|| {
        let replace = given.roster.members().filter(|known| known.is_voter() && known.cannot_start_again());
        let replace = replace.map(|known| known.name.clone()).collect();
        choices::or_backups(
            given,
            PlannedAdvice::with(given, Intent { adopt_restored: true, replace, ..Intent::default() }),
            purpose,
        )
    })
}

/// What helps if the members can never be a quorum again.
fn without_quorum(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let Given { desired, observed: Observed { live, .. }, roster, .. } = given;
    let is_restoring = restore::pending(desired, live, &plain_plan.intended).is_some();
    if roster.has_quorum() || roster.serves_unseen() || !given.bootstrapped || desired.names.data_in_pods {
        return None;
    }
    if is_restoring && plain_plan.is_applicable() {
        return causes::holding_up_a_restore(given, plain_plan);
    }
    let remains = restore::remains(given);
    let is_blocked_by = |code: Code| remains.as_ref().is_err_and(|reason| reason.is(code));
    if is_blocked_by(Code::CannotRecover) {
        let remedy = causes::stranded_volumes(given).or_else(|| causes::doubtful_claims(given))?;
        return (!PlannedAdvice::with(given, Intent::default()).revives()).then_some(remedy);
    }
    // A member with a stranded volume would not get a node after a restore either.
    if let Some(remedy) = causes::stranded_volumes(given) {
        return Some(remedy);
    }
    if is_blocked_by(Code::DataGone) || is_blocked_by(Code::SnapshotIsNewer) {
        let none = live.snapshots.describe_none();
        let what =
            || format!("no member or its PVC has any data, and {none}{}", caveats::unread_volumes(given));
        return Some(match choices::going_back(given) {
            Some(remedy) => remedy,
            None if live.snapshots.unread.is_some() => {
                let newest = if desired.stack.continuous().is_some() { "@end" } else { "latest" };
                let intent =
                    Intent { restore: Some(Restore::unread(newest.to_owned())), ..Intent::default() };
                let (look, caveats) = (super::Command::plan(intent), caveats::unread_volumes(given));
                let what = match desired.stack.backup {
                    Some(_) => {
                        format!("find a snapshot with {look}: no member or its PVC has any data{caveats}")
                    }
                    None => format!("find a snapshot: {}", what()),
                };
                Remedy::ByHand { what }
            }
            None => Remedy::NoCopy { what: what() },
        });
    }
    let planned = PlannedAdvice::with(given, Intent { restore: Some(Restore::Survivors), ..Intent::default() });
    let lost = restore::only_in_logs(roster).map(|lost| format!(". {lost}")).unwrap_or_default();
    Some(choices::or_backups(
        given,
        planned,
        &format!("continues with the newest database that a member or a volume still has{lost}"),
    ))
}

/// What helps if the cluster keeps its data.
fn repair(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let (replace, maintain) = (causes::to_replace(given), causes::has_free_space(given));
    let names = replace.iter().cloned().collect::<Vec<_>>().join(", ");
    let purpose = match (replace.is_empty(), maintain) {
        (true, false)
            if !plain_plan.blocked.iter().any(|reason| is_lifted(reason) || reason.is(Code::ClaimLost)) =>
        {
            return None;
        }
        (true, false) => "makes the cluster match the stack file again".to_owned(),
        (true, true) => "frees space, and deletes the old values of keys (current ones stay)".to_owned(),
        (false, false) => format!("rebuilds {names} from the other members"),
        (false, true) => format!("rebuilds {names}, and frees space by deleting the old values of keys"),
    };
    let purpose = format!("{purpose}{}", caveats::stranded(given, &replace));
    let planned = PlannedAdvice::with(given, Intent { replace, maintain, ..Intent::default() });
    if planned.plan.is_applicable() {
        return Some(planned.advise(&purpose));
    }
    if given.roster.has_quorum() {
        // Another fault may be what blocks this repair.
        let other_fault = || surroundings::cut(given).or_else(|| unexplained::way_out(given, plain_plan));
        let is_unhealthy =
            planned.plan.blocked.iter().any(|reason| reason.is(Code::Unhealthy) || reason.is(Code::MembersCut));
        return causes::only_kept_by_pods(given)
            .or_else(|| is_unhealthy.then(other_fault)?)
            .or_else(|| Some(planned.advise(&purpose)));
    }
    // Members may have to come back before any can be replaced.
    let without_repair = PlannedAdvice::with(given, Intent::default());
    if let Some(reason) = without_repair.plan.blocked.iter().find(|reason| reason.is(Code::ClaimLost)) {
        return Some(unexplained::or_recover(given, Remedy::ByHand { what: describe(reason) }));
    }
    (without_repair.intent != Intent::default() && without_repair.plan.is_applicable())
        .then(|| without_repair.advise("brings the members back"))
}

fn describe(Blocked { reason, help, .. }: &Blocked) -> String {
    format!("{reason}; {}", help.as_deref().unwrap_or_default())
}

/// Whether this reason is lifted by a flag that can be combined with any operation.
fn is_lifted(reason: &Blocked) -> bool {
    reason.is(Code::AuthorityLost) || causes::scaled_by(reason).is_some()
}

/// An intent with everything that it turns out to need, and its plan.
struct PlannedAdvice {
    intent: Intent,
    plan: Plan,
    /// The members whose volumes are only full, and whose data the plan gives up.
    only_full: Vec<String>,
}

impl PlannedAdvice {
    fn with(given: Given<'_>, mut intent: Intent) -> Self {
        intent.adopt_restored |=
            intent.restore.is_some() && restored::has_objects(given.desired, &given.observed.live);
        loop {
            let (before, plan) = (intent.clone(), plan(given.desired, given.observed, &intent, given.now));
            // An authority that only differs from a certificate may be the right one of the two.
            intent.allow_new_certificates |= plan.blocked.iter().any(|reason| reason.is(Code::AuthorityLost));
            intent.take.extend(plan.blocked.iter().filter_map::<Owned, _>(causes::scaled_by));
            if intent == before {
                let loses_data =
                    |known: &&Known<'_>| intent.restore.is_some() || intent.replace.contains(&known.name);
                let full = given.roster.members().filter(|known| known.is_out_of_disk()).filter(loses_data);
                return PlannedAdvice { only_full: full.map(|known| known.name.clone()).collect(), intent, plan };
            }
        }
    }

    /// Whether the plan starts members that are down.
    fn revives(&self) -> bool {
        let waits = |wait: &Wait| matches!(wait, Wait::Back { .. } | Wait::Restarted { .. });
        self.plan.is_applicable() && self.plan.steps.iter().flat_map(|step| &step.after).any(waits)
    }

    fn advise(self, purpose: &str) -> Remedy {
        let PlannedAdvice { intent, plan, only_full } = self;
        if !plan.is_applicable() {
            let why = plan.blocked.first().map_or("not everything could be read".to_owned(), describe);
            return Remedy::ByHand {
                what: format!("{} would help, but is blocked: {why}", Command::apply(intent)),
            };
        }
        let flags = [intent.flags(), needed(&plan).flags()].concat();
        let (others, authority) = (caveats::other_losses(&intent, &plan), caveats::authority(&intent));
        let purpose = format!("{purpose}{others}{authority}");
        if only_full.is_empty() {
            return Remedy::Apply { flags, purpose };
        }
        Remedy::ByHand {
            what: format!(
                "free space on the volume of {}, which keeps the data. Only if you cannot, run `etcdctl-stack apply \
                 FILE {}`, which {purpose}",
                only_full.join(" and of "),
                flags.join(" ")
            ),
        }
    }
}
