//! Says what an edit of `[backup]` means for the existing backups, and asks for consent before automatic backups end.
//!
//! For example, a stack saves a snapshot every night:
//!
//! ```text
//! `keep` falls from 14 to 2                        the existing snapshots stay until they are 14 days old
//! the same, with `Safeguard/backup-history`        the next backup deletes all but two
//! `[backup]` is removed                            needs `Safeguard/backups`, and deletes no backup
//! ```

use crate::{
    desired::Desired,
    plan::{
        Action, Draft, Intent, PlannedBackups, WarningCode,
        model::{backups::backups_in_force, safeguards::GivenUp},
        objects::holds::ends_holds,
    },
    value::{
        message::{Message, message},
        object::{Kind, ObjectKey},
        quantity::count,
        retention::Window,
        safeguard::Safeguard,
    },
    world::observed::Live,
};

/// Adds the backup settings that the run records, and says what happens to the existing backups.
///
/// A `destroy` or `release` applies nothing from its stack file, and the guard's repairs only follow the last one.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    if intent.scope.is_some() {
        return;
    }
    if plan.resolved_intent.end.is_some() {
        plan.backups = Some(PlannedBackups { record: backups_in_force(desired, live), new_hold: None });
        return;
    }
    check_ending(plan, desired);
    let mut planned = PlannedBackups::after_applying(desired, live);
    let step = plan.step_that_applies(&desired.names.backup());
    if step.is_some() && ends_holds(intent) && planned.has_holds() {
        planned.record.holds.clear();
        planned.new_hold = None;
        plan.give_up(GivenUp {
            safeguard: Safeguard::BackupHistory,
            step,
            needs_consent: true,
            message: message!(
                "the retention in the stack file will also apply to the existing backups. The next scheduled \
                 backup permanently deletes those that it does not keep"
            ),
        });
    } else if step.is_some() {
        plan.warnings
            .extend(planned.new_hold.map(|window| WarningCode::HoldOnBackups.warning(describe(window))));
    }
    plan.backups = Some(planned);
}

/// Gives up [`Safeguard::Backups`] if the plan deletes the backup CronJob or the streamer.
fn check_ending(plan: &mut Draft, desired: &Desired) {
    let step_that_deletes = |wanted: ObjectKey| {
        plan.first_step_with(|action| matches!(action, Action::Delete { key, .. } if *key == wanted))
    };
    let scheduled = step_that_deletes(desired.names.backup());
    let continuous = step_that_deletes(desired.names.streamer(Kind::Deployment));
    let (what, key) = match (scheduled, continuous) {
        (None, None) => return,
        (None, Some(_)) => ("continuous", "backup.continuous"),
        (Some(_), None) => ("scheduled", "backup.schedule"),
        (Some(_), Some(_)) => ("scheduled and continuous", "backup.schedule"),
    };
    plan.give_up(GivenUp {
        safeguard: Safeguard::Backups,
        step: scheduled.into_iter().chain(continuous).min(),
        needs_consent: true,
        message: format!("{what} backups will END, because the stack file no longer has `{key}`").into(),
    });
}

fn describe(window: Window) -> Message {
    let how_long = match window.snapshots {
        None => "without a time limit".to_owned(),
        Some(seconds) => format!("until they are {} old", describe_age(seconds)),
    };
    format!(
        "the new retention only applies to later backups, and any existing snapshots stay {how_long}. To apply \
         it to all backups, add `--allow-delete {allowance}`, or under Helm, put `{allowance}` into \
         `tool.allow.delete` for one upgrade",
        allowance = Safeguard::BackupHistory.allowance()
    )
    .into()
}

/// Formats an age in the largest unit that it has at least two of, rounded down.
fn describe_age(seconds: u64) -> String {
    let units = [(86_400, "day"), (3600, "hour"), (60, "minute")];
    let (length, unit) = units.into_iter().find(|(length, _)| seconds >= 2 * length).unwrap_or((1, "second"));
    count((seconds / length) as usize, unit)
}
