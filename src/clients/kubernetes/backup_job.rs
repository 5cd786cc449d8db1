//! Reads how the Jobs of a stack's CronJobs have fared, from their pods and from the Jobs themselves.

use futures::future::join_all;
use serde_json::Value;

use super::{
    Reader,
    content::Content,
    parse::{metadata_field, owners},
    path, secret,
};
use crate::{
    desired::{Names, job_pod_labels},
    value::{
        backup_problem::BackupProblem,
        object::{Object, items, true_condition},
        reason::{Phase, Reason},
    },
    world::observed::{FailedJob, Jobs},
};

impl Reader {
    /// Reads the stack's Jobs, and the problem that the last scheduled backup reported. Whatever cannot be read is left
    /// out. The roles in `deploy/` allow listing the pods, but not the Jobs.
    pub(crate) async fn scheduled_jobs(&self, names: &Names) -> (Jobs, Option<BackupProblem>) {
        let list = async |path: String| {
            self.http.list_all_pages(&path, Content::None, Some).await.unwrap_or_default()
        };
        let labels = job_pod_labels(names);
        // A Job without labels of its own gets those of its pods.
        let all_jobs = path::in_namespace("/apis/batch/v1", &names.namespace, "jobs");
        let (pods, jobs) = tokio::join!(
            list(path::pods_with_labels(&names.namespace, &labels)),
            list(path::with_labels(&all_jobs, &labels))
        );
        let problem = last_problem(&pods);
        let pods: Vec<Object> =
            pods.into_iter().map(|pod| secret::listed_pod(&names.namespace, pod)).collect();
        let events_of = async |pod: &Object| (pod.key.name.clone(), self.pod_and_pvc_events(pod).await);
        let start_events = join_all(pods.iter().filter(|pod| may_wait_for_volumes(pod)).map(events_of)).await;
        let failed = jobs.iter().filter_map(failed_job).collect();
        (Jobs { pods, failed, start_events: start_events.into_iter().collect() }, problem)
    }
}

/// Whether the kubelet has yet to turn to a pod's containers, which it only does once all volumes are mounted.
fn may_wait_for_volumes(pod: &Object) -> bool {
    let status = &pod.body["status"];
    let is_untouched = |container: &Value| Reason::of(&container["state"]["waiting"]).is_normal_start();
    Phase::of(status) == Phase::Pending
        && items(&status["initContainerStatuses"])
            .chain(items(&status["containerStatuses"]))
            .all(is_untouched)
}

/// Parses a Job. Returns `None` unless it belongs to a CronJob and has failed.
fn failed_job(job: &Value) -> Option<FailedJob> {
    let owner = owners(job).find(|owner| owner["kind"] == "CronJob")?;
    let failure = true_condition(job, "Failed")?;
    Some(FailedJob {
        name: metadata_field(job, "name").to_owned(),
        cron_job: owner["name"].as_str()?.to_owned(),
        at: failure["lastTransitionTime"].as_str()?.parse().ok()?,
        message: failure["message"].as_str().unwrap_or_default().to_owned(),
    })
}

fn last_problem(pods: &[Value]) -> Option<BackupProblem> {
    let of_jobs = pods.iter().filter(|pod| owners(pod).any(|owner| owner["kind"] == "Job"));
    let containers = of_jobs.flat_map(|pod| items(&pod["status"]["containerStatuses"]));
    let ended = containers
        .filter(|container| container["name"] == "store")
        .map(|store| &store["state"]["terminated"]);
    let last = ended.max_by_key(|terminated| terminated["finishedAt"].as_str())?;
    serde_json::from_str(last["message"].as_str()?).ok()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_last_finished_job_counts() {
        let pod = |state: Value| {
            let status = json!({ "containerStatuses": [{ "name": "store", "state": state }] });
            json!({ "metadata": { "ownerReferences": [{ "kind": "Job" }] }, "status": status })
        };
        let ended =
            |at: &str, message: &str| pod(json!({ "terminated": { "finishedAt": at, "message": message } }));
        let refused = ended("2027-01-02T03:00:09Z", r#"{"not_pruned":"AccessDenied"}"#);
        let earlier = [refused.clone(), ended("2027-01-01T03:00:09Z", ""), pod(json!({ "running": {} }))];
        assert_eq!(last_problem(&earlier), Some(BackupProblem::NotPruned("AccessDenied".into())));
        assert_eq!(last_problem(&[ended("2027-01-03T03:00:09Z", ""), refused]), None);
    }
}
