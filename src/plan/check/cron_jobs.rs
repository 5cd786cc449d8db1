//! Reports the dry runs of the CronJobs' pods. The API server accepts a CronJob even if it refuses all its pods.

use crate::{
    desired::{DISK, disk_request_and_limit, limit_range, pod_from_cron_job},
    plan::{
        Blocked, Code, Warning, WarningCode,
        model::{admission_help, context::PlanContext},
        objects::dry_runs::changed_cron_jobs,
    },
    value::object::Object,
    world::observed::DryRun,
};

/// Blocks the plan if it changes the backup pods' ephemeral storage and the API server rejects the new amount. Any
/// other rejection is only a warning, because a CronJob must not delay a repair of the members.
pub fn check(
    PlanContext { desired, observed, .. }: PlanContext<'_>,
    warnings: &mut Vec<Warning>,
) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for job in changed_cron_jobs(desired, &observed.live) {
        let message = match observed.dry_runs.get(&pod_from_cron_job(job).key) {
            // Ignore a missing ServiceAccount. The dry run uses the default ServiceAccount, which appears a moment
            // after the namespace is created.
            Some(DryRun::Rejected { message, .. })
                if !admission_help::is_missing_service_account(message) =>
            {
                message
            }
            _ => continue,
        };
        let reason = format!("the API server would reject the pods of `{}`: {message}", job.key);
        let disk = |job: &Object| {
            disk_request_and_limit(&job.body["spec"]["jobTemplate"]["spec"]["template"]["spec"])
        };
        let has_new_disk = observed.live.object(&job.key).map(disk) != Some(disk(job));
        if job.key == desired.names.backup() && has_new_disk && message.contains(DISK) {
            let help = "set `backup.disk` to an amount that the namespace allows. A backup needs twice the database \
                        size plus 150Mi";
            blocked.push(Blocked::because(Code::PodRefused, reason, help));
        } else if let Some(why) = observed.live.limit_ranges.failure()
            && limit_range::is_fixable_rejection(message)
        {
            warnings.push(WarningCode::CronJobLimitRangesUnread.warning(format!(
                "{reason}. The pods' resources were not adjusted, because the namespace's LimitRanges \
                 could not be read: {why}"
            )));
        } else {
            warnings.push(
                WarningCode::CronJobPodsRejected
                    .warning(format!("{reason}. The CronJob will not run until its pods pass admission")),
            );
        }
    }
    blocked
}
