//! Checks scheduled jobs using the status of their CronJobs.
//! <https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/cron-job-v1/#CronJobStatus>

use jiff::{SignedDuration, Timestamp};

use crate::{
    stack::Stack,
    value::{
        backup_trouble::{BackupTrouble, FULL_PVC_ADVICE},
        object::Object,
        shell::sanitize_untrusted,
    },
};

/// How long a job may run before it is reported.
const MAX_JOB_DURATION: SignedDuration = SignedDuration::from_hours(1);

/// Returns when a job of this CronJob last succeeded.
pub fn succeeded(job: &Object) -> Option<Timestamp> {
    timestamp_at(job, "/status/lastSuccessfulTime")
}

fn timestamp_at(job: &Object, pointer: &str) -> Option<Timestamp> {
    job.body.pointer(pointer)?.as_str()?.parse().ok()
}

/// Reports a CronJob that is suspended or overdue, or whose last job failed or hangs. `what` names the task, such
/// as `backup`.
pub fn describe_cron_job_problem(what: &str, job: &Object, now: Timestamp) -> Option<String> {
    let spec = &job.body["spec"];
    let succeeded = succeeded(job);
    let is_running = job.body["status"]["active"].as_array().is_some_and(|active| !active.is_empty());
    let pending_since =
        timestamp_at(job, "/status/lastScheduleTime").filter(|scheduled| succeeded < Some(*scheduled));
    // If jobs cannot be created, or fail back to back, the only sign is a long time since the last success.
    let since = succeeded.or_else(|| job.created());
    let gap = max_time_between_jobs(spec["schedule"].as_str().unwrap_or_default());
    let is_overdue = since.is_some_and(|since| now.duration_since(since) > gap + MAX_JOB_DURATION);
    let pods = "pods -l app.kubernetes.io/name=etcdctl";
    let cron_job = format!("cronjob {}", job.key.name);
    let (problem, look_at) = match pending_since {
        _ if spec["suspend"] == true => (format!("the scheduled {what} is suspended"), cron_job.as_str()),
        Some(_) if !is_running => (format!("the last scheduled {what} failed"), pods),
        Some(began) if now.duration_since(began) > MAX_JOB_DURATION => {
            (format!("the last scheduled {what} is still running after an hour"), pods)
        }
        _ if is_overdue => (format!("the scheduled {what} is overdue"), cron_job.as_str()),
        _ => return None,
    };
    let last = succeeded.map_or("none has succeeded yet".to_owned(), |at| {
        format!("the last successful run was on {}", at.strftime("%Y-%m-%d %H:%M UTC"))
    });
    let namespace = job.key.namespace.as_deref().unwrap_or_default();
    Some(format!("{problem}, and {last}: see `kubectl -n {namespace} describe {look_at}`"))
}

/// Describes the problem that the last scheduled backup reported. Returns `None` if the stack file has changed so that
/// the problem no longer applies.
pub fn describe_backup_trouble(trouble: &BackupTrouble, stack: &Stack) -> Option<String> {
    let schedule = stack.backup.as_ref()?.schedule.as_ref()?;
    match trouble {
        BackupTrouble::PvcFull(kept_forever) => {
            let pvc = stack.backup_pvc_name()?;
            let kept = match schedule.keep {
                Some(_) => kept_forever.to_string(),
                None => ". Without `backup.keep`, every snapshot is kept forever".to_owned(),
            };
            Some(format!("the last scheduled backup found PVC `{pvc}` full: {FULL_PVC_ADVICE}{kept}"))
        }
        BackupTrouble::NotPruned(_) if schedule.keep.is_none() && schedule.continuous.is_none() => None,
        BackupTrouble::NotPruned(why) => Some(format!(
            "the last scheduled backup was stored, but could not delete expired backups: {}",
            sanitize_untrusted(why)
        )),
    }
}

/// Returns an upper bound for the time between two jobs. The bound depends on the coarsest cron field that is not `*`.
fn max_time_between_jobs(schedule: &str) -> SignedDuration {
    let schedule = schedule.replace('?', "*");
    SignedDuration::from_hours(match schedule.split_whitespace().collect::<Vec<_>>()[..] {
        ["@hourly"] | [_, "*", "*", "*", "*"] => 1,
        ["@daily" | "@midnight"] | [_, _, "*", "*", "*"] => 24,
        ["@weekly"] | [_, _, "*", "*", _] => 7 * 24,
        // Not every month has a 31st.
        ["@monthly"] | [_, _, _, "*", _] => 62 * 24,
        _ => 366 * 24,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::desired::Names;

    const YESTERDAY: &str = "2026-12-22T03:00:09Z";
    const TODAY: &str = "2026-12-23T03:00:00Z";

    fn warning_for(spec: Value, status: Value) -> String {
        let body = json!({ "metadata": { "creationTimestamp": YESTERDAY }, "spec": spec, "status": status });
        let job = Object { key: Names::for_tests().backup(), body };
        describe_cron_job_problem("backup", &job, "2026-12-23T03:05:00Z".parse().unwrap()).unwrap_or_default()
    }

    #[test]
    fn failed_or_hanging_job_is_reported() {
        let daily = |status: Value| warning_for(json!({ "schedule": "0 3 * * *" }), status);
        let failed = daily(json!({ "lastScheduleTime": TODAY, "lastSuccessfulTime": YESTERDAY }));
        assert!(
            failed.contains("failed, and the last successful run was on 2026-12-22 03:00 UTC"),
            "{failed}"
        );
        assert!(daily(json!({ "lastScheduleTime": TODAY })).contains("none has succeeded"));
        assert!(daily(json!({ "lastScheduleTime": YESTERDAY, "active": [{}] })).contains("still running"));
        assert_eq!(daily(json!({ "lastScheduleTime": TODAY, "lastSuccessfulTime": TODAY })), "");
        assert_eq!(daily(json!({ "lastScheduleTime": TODAY, "active": [{}] })), "");
        assert_eq!(daily(json!({})), "");
    }

    #[test]
    fn overdue_or_suspended_schedule_is_reported() {
        let not_created = json!({ "lastScheduleTime": YESTERDAY, "lastSuccessfulTime": YESTERDAY });
        let back_to_back = json!({ "lastScheduleTime": TODAY, "active": [{}] });
        for status in [json!({}), not_created, back_to_back] {
            assert!(
                warning_for(json!({ "schedule": "*/15 * * * *" }), status.clone()).contains("is overdue"),
                "{status}"
            );
            assert_eq!(warning_for(json!({ "schedule": "0 3 * * 0" }), status), "");
        }
        assert!(
            warning_for(json!({ "schedule": "@daily", "suspend": true }), json!({})).contains("is suspended")
        );
    }
}
