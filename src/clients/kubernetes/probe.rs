//! Follows a pod whose containers each run one command, and reads what they have printed.

use std::{collections::BTreeMap, time::Duration};

use futures::future::join_all;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::{
    Error, Reader, Writer,
    evidence::{cleaned, shown},
    member::log_text,
    parse, path,
    permissions::may,
};
use crate::{
    desired::probe::{DEADLINE, DELAY},
    value::object::{ObjectKey, items},
};

const POLL: Duration = Duration::from_millis(300);

/// How long a pod may take to get a node and its image.
const START: Duration = Duration::from_secs(75);

/// How much of a container's log is read. etcdctl prints far less, but the stack file chooses the image.
const LOG_BYTES: u32 = 64 << 10;

/// Reasons of a container that waits for something that will not come by itself.
const HOPELESS: [&str; 5] = [
    "ImagePullBackOff",
    "ErrImageNeverPull",
    "InvalidImageName",
    "CreateContainerConfigError",
    "CreateContainerError",
];

/// What the containers of a pod have printed.
pub(crate) struct Printed {
    pub node: Option<String>,
    /// The lines of each container, by its name.
    pub logs: BTreeMap<String, String>,
}

impl Reader {
    /// The permissions for such a pod that the API server does not confirm in this namespace, as `VERB RESOURCE`.
    pub(crate) async fn lacking_to_probe(&self, namespace: &str) -> Vec<String> {
        let needed = [("create", "pods"), ("get", "pods"), ("delete", "pods"), ("get", "pods/log")];
        let asked = needed.map(async |(verb, resource)| {
            (!may(&self.http, verb, resource, Some(namespace), "").await)
                .then(|| format!("{verb} {resource}"))
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    /// Waits until the containers with these names have ended. Others, such as sidecars, may keep running. An error
    /// says why they did not run to their end.
    pub(crate) async fn printed_by(&self, key: &ObjectKey, containers: &[String]) -> Result<Printed, String> {
        let began = Instant::now();
        let pod = loop {
            let pod = self
                .get(key)
                .await
                .map_err(|error| error.to_string())?
                .ok_or("someone has deleted the pod")?;
            let states = || {
                items(&pod["status"]["containerStatuses"])
                    .filter(|it| containers.iter().any(|name| it["name"] == *name))
            };
            let ended: Vec<&Value> =
                states().filter_map(|status| status["state"].get("terminated")).collect();
            // etcdctl ends by itself with a code of at most 128. Anything else is the work of the kubelet or the kernel.
            let is_cut_off =
                |end: &&&Value| end["exitCode"].as_i64() > Some(128) || end["reason"] == "StartError";
            let is_hopeless = |status: &Value| {
                HOPELESS.iter().any(|reason| status["state"]["waiting"]["reason"] == *reason)
            };
            let limit = if pod["status"]["phase"] == "Pending" { START } else { DEADLINE };
            if ended.len() == containers.len() && !ended.iter().any(|end| is_cut_off(&end)) {
                break pod;
            }
            if ended.len() == containers.len()
                || pod["status"]["phase"] == "Failed"
                || states().chain(delay_status(&pod)).any(is_hopeless)
                || began.elapsed() > limit
            {
                return Err(self.why_not_run(key, &pod).await);
            }
            sleep(POLL).await;
        };
        let logs = containers.iter().map(async |name| {
            let log = self
                .http
                .get(&format!(
                    "{}/log?container={name}&tailLines=20&limitBytes={LOG_BYTES}",
                    path::object(key)
                ))
                .await;
            let log = log.map_err(|error| format!("the pod's log cannot be read: {error}"))?;
            Ok::<_, String>((name.clone(), cleaned_log(&log_text(log.body))))
        });
        let logs = join_all(logs).await.into_iter().collect::<Result<_, _>>()?;
        Ok(Printed { node: pod["spec"]["nodeName"].as_str().map(str::to_owned), logs })
    }

    /// What Kubernetes says about a pod that has not run to its end.
    async fn why_not_run(&self, key: &ObjectKey, pod: &Value) -> String {
        let status = &pod["status"];
        let starting = delay_status(pod).map(|delay| &delay["state"]["waiting"]);
        let containers = items(&status["containerStatuses"])
            .flat_map(|it| [&it["state"]["waiting"], &it["state"]["terminated"]]);
        let scheduling = items(&status["conditions"]).filter(|condition| condition["type"] == "PodScheduled");
        let said =
            [status].into_iter().chain(scheduling).chain(starting).chain(containers).find_map(|part| {
                let reason = part["reason"].as_str().filter(|reason| {
                    !["ContainerCreating", "PodInitializing", "Completed", "Error"].contains(reason)
                })?;
                Some(shown(&format!("{reason}: {}", part["message"].as_str().unwrap_or("no message"))))
            });
        let event =
            || async { self.events(key, parse::metadata(pod, "uid")).await.first().map(ToString::to_string) };
        match said {
            Some(said) => format!("the pod cannot run: {said}"),
            None => format!(
                "the pod did not end in time{}",
                event().await.map(|it| format!(": {it}")).unwrap_or_default()
            ),
        }
    }
}

/// The status of the container that starts first, and so is the one to report an image that cannot be pulled.
fn delay_status(pod: &Value) -> Option<&Value> {
    items(&pod["status"]["initContainerStatuses"]).find(|status| status["name"] == DELAY)
}

/// Cleans etcdctl's output as members' logs are cleaned. A line of JSON keeps only the fields that are judged.
fn cleaned_log(log: &str) -> String {
    let clean_line = |line: &str| match serde_json::from_str::<Value>(line) {
        Ok(entry) if entry["header"].is_object() => {
            let id = |field: &str| entry["header"][field].as_u64();
            json!({ "header": { "cluster_id": id("cluster_id"), "member_id": id("member_id") } }).to_string()
        }
        Ok(entry) => json!({ "error": entry["error"].as_str().map(cleaned) }).to_string(),
        Err(_) => cleaned(line),
    };
    log.lines().map(clean_line).collect::<Vec<_>>().join("\n")
}

impl Writer {
    /// Deletes the pod with this name, if it exists. The answer to its creation may have been lost.
    pub(crate) async fn delete_if_created(&self, key: &ObjectKey) -> Result<(), Error> {
        let Some(pod) = self.find(key).await? else { return Ok(()) };
        self.delete(key, parse::metadata(&pod, "uid")).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_output_of_a_probe_loses_passwords_commands_and_keys() {
        let log = r#"{"target":"a","error":"dial https://ann:hunter2@proxy"}
{"header":{"cluster_id":1,"member_id":2},"kvs":[{"key":"YQ=="}]}
Error: run `kubectl delete ns a`"#;
        let expected = r#"{"error":"dial https://(not shown)@proxy"}
{"header":{"cluster_id":1,"member_id":2}}
Error: run 'kubectl delete ns a'"#;
        assert_eq!(cleaned_log(log), expected);
    }
}
