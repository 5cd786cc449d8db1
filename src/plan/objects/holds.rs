//! Passes the holds on existing backups to the backup CronJob.

use crate::{
    desired::{Desired, install},
    plan::{Intent, PlannedBackups},
    value::safeguard::Safeguard,
    world::observed::Live,
};

/// Adds the holds to the backup CronJob. A new hold begins when the run starts, so the executor fills in the value.
pub fn add_holds(desired: &mut Desired, live: &Live) {
    let planned = PlannedBackups::after_applying(desired, live);
    let key = desired.names.backup();
    if let Some(cron_job) = desired.schedules.iter_mut().find(|cron_job| cron_job.key == key)
        && planned.has_holds()
    {
        install::add_holds(&mut cron_job.body);
        let known = planned.new_hold.is_none().then_some(planned.record.holds.as_slice());
        install::set_holds(&mut cron_job.body, known);
    }
}

/// Removes the holds from the backup CronJob if the user asks for that.
pub fn without_ended_holds(mut desired: Desired, intent: &Intent) -> Desired {
    if ends_holds(intent) {
        desired.schedules.iter_mut().for_each(|cron_job| install::remove_holds(&mut cron_job.body));
    }
    desired
}

/// Returns true if the user wants the retention to apply to the existing backups too.
pub fn ends_holds(intent: &Intent) -> bool {
    intent.delete.contains(&Safeguard::BackupHistory.allowance())
}
