//! Reads what the last scheduled backup has reported in its pod's status.

use serde_json::Value;

use super::{Reader, path};
use crate::{
    desired::{Names, job_pod_labels},
    value::{backup_trouble::BackupTrouble, object::items},
};

impl Reader {
    /// Returns the problem that the last scheduled backup reported. Returns `None` if it reported none, or if its pod is
    /// gone or cannot be read.
    pub(crate) async fn last_backup_trouble(&self, names: &Names) -> Option<BackupTrouble> {
        let pods =
            self.http.list_items(&path::pods_with_labels(&names.namespace, &job_pod_labels(names))).await;
        last_trouble(pods.ok()?.found()?)
    }
}

fn last_trouble(pods: &[Value]) -> Option<BackupTrouble> {
    let of_jobs = pods
        .iter()
        .filter(|pod| items(&pod["metadata"]["ownerReferences"]).any(|owner| owner["kind"] == "Job"));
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
        assert_eq!(last_trouble(&earlier), Some(BackupTrouble::NotPruned("AccessDenied".into())));
        assert_eq!(last_trouble(&[ended("2027-01-03T03:00:09Z", ""), refused]), None);
    }
}
