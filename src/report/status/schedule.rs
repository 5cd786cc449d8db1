//! Checks scheduled jobs, using the status of their CronJobs and of their pods.
//! <https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/cron-job-v1/#CronJobStatus>
//!
//! A CronJob's status only shows a failure while no Job runs. If Jobs fail back to back, only their pods show it.

use std::net::IpAddr;

use jiff::{SignedDuration, Timestamp};

use super::{ClusterStatus, disk_waits, job_pod::JobPod};
use crate::{
    desired::{Desired, install},
    plan::{Intent, Remedy},
    stack::Stack,
    value::{
        backup_problem::{BackupProblem, describe_unadopted, explain_certificate_error, full_pvc_advice},
        command::Command,
        message::{Message, message},
        object::{Object, items},
        recipient::VARIABLE,
    },
    world::{
        observed::{Jobs, Live},
        rules::restorer,
    },
};

/// How long a job may run before it is reported.
const MAX_JOB_DURATION: SignedDuration = SignedDuration::from_hours(1);
/// How long a sidecar may take to exit by itself once the job's work has ended.
const SIDECAR_GRACE_PERIOD: SignedDuration = SignedDuration::from_secs(20);

/// What a CronJob does.
#[derive(Clone, Copy)]
struct Task {
    /// The name of the task in messages.
    what: &'static str,
    /// The container of the CronJob's pods that runs last.
    last_container: &'static str,
}

const BACKUP: Task = Task { what: "backup", last_container: "store" };
const DEFRAGMENTATION: Task = Task { what: "defragmentation", last_container: "defragment-0" };

/// Reports the problems of the stack's CronJobs. Also advises deleting a Job that cannot end, unless there is other
/// advice.
pub fn add(status: &mut ClusterStatus, desired: &Desired, live: &Live, now: Timestamp) {
    let Desired { stack, names, .. } = desired;
    let jobs = &live.jobs;
    disk_waits::add(status, jobs, now);
    let problem = live.backup_problem.as_ref();
    let backup = live.object(&names.backup());
    let description = problem.and_then(|problem| describe_backup_problem(problem, stack, backup));
    if problem == Some(&BackupProblem::DecryptionUntested) {
        status.add_notes(description);
    } else {
        status.attention.extend(description);
    }
    for (task, key) in [(BACKUP, names.backup()), (DEFRAGMENTATION, names.defragment())] {
        let Some(cron_job) = live.object(&key) else { continue };
        let runs = Runs { task, cron_job, jobs, now };
        status.attention.extend(runs.describe_problem());
        let Some(stuck) = runs.stuck_pod() else { continue };
        let cure = Command::kubectl(["-n", &names.namespace, "delete", "job", stuck.job]);
        status.attention.push(describe_stuck_job(task, stuck, &cure, stack));
        if status.remedy.is_none() && status.next.is_none() {
            let what = message!("run {cure}, so that the next {what} can start", cure, what = task.what);
            status.remedy = Some(Remedy::ByHand { what });
        }
    }
}

/// Returns when a job of this CronJob last succeeded.
pub fn succeeded(job: &Object) -> Option<Timestamp> {
    timestamp_at(job, "/status/lastSuccessfulTime")
}

fn timestamp_at(job: &Object, pointer: &str) -> Option<Timestamp> {
    job.body.pointer(pointer)?.as_str()?.parse().ok()
}

/// The runs of one CronJob.
#[derive(Clone, Copy)]
struct Runs<'a> {
    task: Task,
    cron_job: &'a Object,
    jobs: &'a Jobs,
    now: Timestamp,
}

/// The details of a problem, and the object that `kubectl describe` shows more for.
struct Evidence {
    detail: String,
    /// The arguments that select the object.
    object: Vec<String>,
}

impl Evidence {
    fn new(detail: String, object: &[&str]) -> Self {
        Evidence { detail, object: object.iter().map(ToString::to_string).collect() }
    }
}

impl<'a> Runs<'a> {
    /// Reports a CronJob that is suspended or overdue, or whose last job failed or hangs.
    fn describe_problem(self) -> Option<Message> {
        let Runs { task: Task { what, .. }, cron_job, now, .. } = self;
        let spec = &cron_job.body["spec"];
        let succeeded = self.last_success();
        let is_running = items(&cron_job.body["status"]["active"]).next().is_some();
        let pending_since = timestamp_at(cron_job, "/status/lastScheduleTime")
            .filter(|scheduled| succeeded < Some(*scheduled));
        // If jobs cannot be created, the only sign is a long time since the last success.
        let since = succeeded.or_else(|| cron_job.created());
        let gap = max_time_between_jobs(spec["schedule"].as_str().unwrap_or_default());
        let is_overdue = since.is_some_and(|since| now.duration_since(since) > gap + MAX_JOB_DURATION);
        let without_detail = |object: &[&str]| Evidence::new(String::new(), object);
        let all_pods = || without_detail(&["pods", "-l", "app.kubernetes.io/name=etcdctl"]);
        let the_cron_job = without_detail(&["cronjob", &cron_job.key.name]);
        let failed = format!("the last scheduled {what} failed");
        let (problem, Evidence { detail, object }) = match pending_since {
            _ if spec["suspend"] == true => (format!("the scheduled {what} is suspended"), the_cron_job),
            _ if let Some(failure) = self.failure_since(succeeded) => (failed, failure),
            _ if self.stuck_pod().is_some() => return None,
            Some(_) if !is_running => (format!("{failed} or its Job was deleted"), all_pods()),
            Some(began) if now.duration_since(began) > MAX_JOB_DURATION => {
                let evidence = self.active_pods().next().map_or_else(all_pods, evidence_of_pod);
                (format!("the last scheduled {what} is still running after an hour"), evidence)
            }
            _ if is_overdue => (format!("the scheduled {what} is overdue"), the_cron_job),
            _ => return None,
        };
        let last = succeeded.map_or("none has succeeded yet".to_owned(), |at| {
            format!("the last successful run was on {}", at.strftime("%Y-%m-%d %H:%M UTC"))
        });
        let namespace = cron_job.key.namespace.as_deref().unwrap_or_default();
        let see = if detail.is_empty() { ": see".to_owned() } else { format!(". {detail}. See") };
        let describe = Command::kubectl(["-n", namespace, "describe"]).args(object);
        Some(message!("{problem}, and {last}{see} {describe}", problem, last, see, describe))
    }

    /// Returns when the work last succeeded. The CronJob does not count a Job that a sidecar keeps from ending.
    fn last_success(self) -> Option<Timestamp> {
        self.pods().filter_map(JobPod::succeeded_at).chain(succeeded(self.cron_job)).max()
    }

    /// Returns the latest failure, unless a run has succeeded since. Prefers a pod to its Job, which gives no reason.
    fn failure_since(self, succeeded: Option<Timestamp>) -> Option<Evidence> {
        let pod = self.pods().filter(|pod| pod.failed_at() > succeeded).max_by_key(|pod| pod.failed_at());
        let failed_jobs = self.jobs.failed.iter().filter(|job| job.cron_job == self.cron_job.key.name);
        let without_pods = failed_jobs.filter(|job| self.pods().all(|pod| pod.job != job.name));
        match without_pods.max_by_key(|job| job.at) {
            Some(job) if Some(job.at) > pod.and_then(JobPod::failed_at).max(succeeded) => {
                Some(Evidence::new(describe_reason(&job.name, &job.message), &["job", &job.name]))
            }
            _ => pod.map(evidence_of_pod),
        }
    }

    /// Returns a pod whose work has ended, but whose Job stays active. The CronJob starts no other Job meanwhile.
    fn stuck_pod(self) -> Option<JobPod<'a>> {
        self.active_pods().find(|pod| {
            pod.finished_at().is_some_and(|at| self.now.duration_since(at) > SIDECAR_GRACE_PERIOD)
                && !pod.running_sidecars().is_empty()
        })
    }

    fn pods(self) -> impl Iterator<Item = JobPod<'a>> {
        self.jobs.pods.iter().filter_map(move |pod| JobPod::of(pod, self.task.last_container))
    }

    /// Returns the pods of the Jobs that the CronJob waits for.
    fn active_pods(self) -> impl Iterator<Item = JobPod<'a>> {
        self.pods().filter(move |pod| {
            items(&self.cron_job.body["status"]["active"]).any(|job| job["name"] == pod.job)
        })
    }
}

fn evidence_of_pod(pod: JobPod<'_>) -> Evidence {
    // A `BackupProblem` takes the place of the container's error message, and is reported separately.
    let reason = if has_reported_problem(pod.pod) { None } else { pod.reason() };
    let detail = reason.map(|reason| describe_reason(pod.job, &reason) + &hint(pod.pod, &reason));
    Evidence::new(detail.unwrap_or_default(), &["pod", &pod.pod.key.name])
}

fn has_reported_problem(pod: &Object) -> bool {
    restorer::result(pod).is_some_and(|message| serde_json::from_str::<BackupProblem>(message).is_ok())
}

fn describe_reason(job: &str, reason: &str) -> String {
    format!("Job {job}: {}", reason.trim_end_matches('.'))
}

/// Returns a further sentence if a pod rejects the bucket's certificate, or may not write to the backup PVC. Some
/// volumes, such as NFS, ignore `fsGroup`.
///
/// `reason` is the termination message that the pod's image stored, so only its wording shows the cause.
fn hint(pod: &Object, reason: &str) -> String {
    let sources = items(&pod.body["spec"]["containers"]).flat_map(|container| items(&container["envFrom"]));
    let secret = sources.filter_map(|source| source["secretRef"]["name"].as_str()).next();
    let secret =
        secret.map_or("the Secret that `backup.secret` names".to_owned(), |name| format!("Secret {name}"));
    if let Some(explanation) =
        explain_certificate_error(reason, &format!("put its CA into {secret}, as `ca.crt`"))
    {
        return format!(". That means that {explanation}");
    }
    match pod.body["spec"]["securityContext"]["runAsUser"].as_i64() {
        Some(user) if reason.contains("pvc://") && reason.contains("Permission denied") => {
            format!(". The PVC's directory must be writable by user {user}")
        }
        _ => String::new(),
    }
}

fn describe_stuck_job(Task { what, .. }: Task, pod: JobPod<'_>, cure: &Command, stack: &Stack) -> Message {
    let outcome = if pod.succeeded_at().is_some() {
        format!("has finished its {what}")
    } else {
        "has failed".to_owned()
    };
    let prevention = if stack.pod.sidecars_in_jobs {
        "turn off `pod.sidecars_in_jobs`, or have the container injected as a native sidecar"
    } else {
        "exclude these pods from injection. They already opt out, because `pod.sidecars_in_jobs` is off"
    };
    message!(
        "Job {job} {outcome}, but cannot end while a container that this stack did not add keeps running: \
         {sidecars}. No other {what} starts until you run {cure}. To keep that from happening again, \
         {prevention}",
        job = pod.job,
        outcome,
        sidecars = pod.running_sidecars().join(", "),
        what,
        cure,
        prevention,
    )
}

/// Describes the problem that the last scheduled backup reported. Returns `None` if the stack file or the CronJob has
/// changed so that the problem no longer applies.
fn describe_backup_problem(
    problem: &BackupProblem,
    stack: &Stack,
    cron_job: Option<&Object>,
) -> Option<Message> {
    let schedule = stack.backup.as_ref()?.schedule.as_ref()?;
    match problem {
        BackupProblem::PvcFull(kept_forever) => {
            let pvc = stack.backup_pvc_name()?;
            let kept = match schedule.keep {
                Some(_) => kept_forever.to_string(),
                None => ". Without `backup.keep`, every snapshot is kept forever".to_owned(),
            };
            Some(message!(
                "the last scheduled backup found PVC `{pvc}` full: {advice}{kept}",
                pvc,
                advice = full_pvc_advice(),
                kept
            ))
        }
        BackupProblem::NotPruned(_) if schedule.keep.is_none() && schedule.continuous.is_none() => None,
        BackupProblem::NotPruned(why) => Some(message!(
            "the last scheduled backup was stored, but could not delete expired backups: {why}",
            why
        )),
        BackupProblem::DecryptionUntested => Some(message!(
            "the last scheduled backup kept an expired snapshot, because no newer one has been decrypted. \
             Set {VARIABLE} to the private key, and run {drill}",
            VARIABLE,
            drill = Command::tool("drill"),
        )),
        BackupProblem::Unadopted { service_ip } => {
            // The value is redacted for as long as the backup tool owns it.
            let recorded = install::service_ip_in(&cron_job?.body)?.parse::<IpAddr>();
            let is_updated = recorded.is_ok_and(|recorded| recorded != *service_ip);
            (!is_updated).then(|| {
                message!(
                    "the last scheduled backup was stored, but deleted no old backups, because {why}. Run \
                     {adopt} to adopt the stack",
                    why = describe_unadopted(*service_ip),
                    adopt = Command::apply(Intent { adopt_restored: true, ..Intent::default() }),
                )
            })
        }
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
    use crate::{
        desired::{Names, desired, parse_applied_stack},
        value::object::{Kind, NOT_SHOWN, ObjectKey},
        world::observed::FailedJob,
    };

    const YESTERDAY: &str = "2026-12-22T03:00:09Z";
    const TODAY: &str = "2026-12-23T03:00:00Z";
    const NOW: &str = "2026-12-23T03:05:00Z";

    fn warning_for(spec: Value, status: Value) -> String {
        let body = json!({ "metadata": { "creationTimestamp": YESTERDAY }, "spec": spec, "status": status });
        let job = Object { key: Names::for_tests().backup(), body };
        let runs = Runs { task: BACKUP, cron_job: &job, jobs: &Jobs::default(), now: NOW.parse().unwrap() };
        runs.describe_problem().unwrap_or_default().text()
    }

    /// Returns a CronJob that succeeded yesterday, and whose Job `running` is active.
    fn busy_cron_job() -> Object {
        let status = json!({ "lastScheduleTime": TODAY, "lastSuccessfulTime": YESTERDAY, "active": [{ "name": "running" }] });
        Object {
            key: Names::for_tests().backup(),
            body: json!({ "spec": { "schedule": "@daily" }, "status": status }),
        }
    }

    fn exited(container: &str, code: u8, at: &str, message: &str) -> Value {
        let at = format!("2026-12-23T{at}Z");
        json!({ "name": container, "state": { "terminated": { "exitCode": code, "finishedAt": at, "message": message } } })
    }

    fn pod_of(job: &str, task: Task, status: Value) -> Object {
        let body = json!({
            "metadata": { "ownerReferences": [{ "kind": "Job", "name": job }] },
            "spec": { "containers": [{ "name": task.last_container }], "securityContext": { "runAsUser": 65532 } },
            "status": status,
        });
        Object { key: ObjectKey::new(Kind::Pod, "a", &format!("{job}-x")), body }
    }

    fn problem_with(task: Task, jobs: &Jobs) -> Option<String> {
        Runs { task, cron_job: &busy_cron_job(), jobs, now: NOW.parse().unwrap() }
            .describe_problem()
            .as_ref()
            .map(Message::text)
    }

    #[test]
    fn failed_backup_is_reported_with_its_reason_until_a_later_one_succeeds() {
        let log = "Saved\nerror: writing pvc://snaps/a.db failed:\n  Permission denied\n";
        let ended = |phase: &str, store: Value| json!({ "phase": phase, "containerStatuses": [store] });
        let mut jobs = Jobs::default();
        jobs.pods.push(pod_of("earlier", BACKUP, ended("Succeeded", exited("store", 0, "02:00:00", ""))));
        jobs.pods.push(pod_of("failed", BACKUP, ended("Failed", exited("store", 1, "02:59:00", log))));
        let problem = problem_with(BACKUP, &jobs).unwrap();
        let expected = "the last scheduled backup failed, and the last successful run was on 2026-12-23 02:00 UTC. Job \
                        failed: writing pvc://snaps/a.db failed: Permission denied. The PVC's directory must be \
                        writable by user 65532. See `kubectl -n ";
        assert!(problem.starts_with(expected) && problem.ends_with(" describe pod failed-x`"), "{problem}");
        assert_eq!(problem_with(DEFRAGMENTATION, &jobs), None);

        jobs.pods.push(pod_of("by-hand", BACKUP, ended("Succeeded", exited("store", 0, "03:01:00", ""))));
        assert_eq!(problem_with(BACKUP, &jobs), None);
    }

    #[test]
    fn unadopted_copy_is_reported_until_the_cron_job_records_another_service_ip() {
        let file = "[stack]\nname = 'a'\nnamespace = 'b'\n[backup]\nbucket = 's3://c'\nimage = 'd:1'\n\
                    schedule = '@daily'\nkeep = 2";
        let Desired { stack, mut schedules, mut client_service, .. } =
            desired(&parse_applied_stack(file).unwrap());
        let problem = serde_json::from_str(r#"{"unadopted":{"service_ip":"10.96.0.7"}}"#).unwrap();
        let mut warning_after_applying = |ip: &str| {
            client_service.body["spec"]["clusterIP"] = json!(ip);
            install::set_service_ip(&mut schedules[0].body, Some(&client_service));
            describe_backup_problem(&problem, &stack, schedules.first())
        };
        assert!(warning_after_applying("10.96.0.7").unwrap().text().contains("--adopt-restored"));
        assert!(warning_after_applying(NOT_SHOWN).is_some());
        assert_eq!(warning_after_applying("10.96.0.8"), None);
    }

    #[test]
    fn failure_of_an_init_container_is_reported_while_the_next_job_runs() {
        for (task, container) in [(BACKUP, "save"), (DEFRAGMENTATION, "check-2")] {
            let init = exited(container, 1, "02:59:00", "unhealthy cluster");
            let pod = pod_of("failed", task, json!({ "phase": "Failed", "initContainerStatuses": [init] }));
            let problem = problem_with(task, &Jobs { pods: vec![pod], ..Jobs::default() }).unwrap();
            assert!(problem.contains("Job failed: unhealthy cluster. See"), "{problem}");
        }
    }

    #[test]
    fn job_that_exceeded_its_deadline_is_reported_although_its_pod_is_gone() {
        let failed_at = |at: &str| {
            let cron_job = Names::for_tests().backup().name;
            let job = FailedJob {
                name: "late".into(),
                cron_job,
                at: at.parse().unwrap(),
                message: "too long".into(),
            };
            problem_with(BACKUP, &Jobs { failed: vec![job], ..Jobs::default() })
        };
        assert!(failed_at(TODAY).unwrap().contains("Job late: too long. See"));
        assert_eq!(failed_at("2026-12-21T03:00:00Z"), None);
    }

    #[test]
    fn job_is_stuck_if_a_sidecar_outlives_its_work_and_the_cron_job_waits_for_it() {
        let sidecar = json!({ "name": "istio-proxy", "state": { "running": {} } });
        let is_stuck = |job: &str, store: Value| {
            let status = json!({ "phase": "Running", "containerStatuses": [sidecar, store] });
            let jobs = Jobs { pods: vec![pod_of(job, BACKUP, status)], ..Jobs::default() };
            Runs { task: BACKUP, cron_job: &busy_cron_job(), jobs: &jobs, now: NOW.parse().unwrap() }
                .stuck_pod()
                .is_some()
        };
        assert!(is_stuck("running", exited("store", 0, "03:04:00", "")));
        assert!(is_stuck("running", exited("store", 1, "03:04:00", "")));
        assert!(!is_stuck("running", exited("store", 0, "03:04:55", "")));
        assert!(!is_stuck("running", json!({ "name": "store", "state": { "running": {} } })));
        assert!(!is_stuck("by-hand", exited("store", 0, "03:04:00", "")));
    }

    #[test]
    fn failed_or_hanging_job_is_reported() {
        let daily = |status: Value| warning_for(json!({ "schedule": "0 3 * * *" }), status);
        let failed = daily(json!({ "lastScheduleTime": TODAY, "lastSuccessfulTime": YESTERDAY }));
        assert!(
            failed.contains("Job was deleted, and the last successful run was on 2026-12-22 03:00 UTC"),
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
