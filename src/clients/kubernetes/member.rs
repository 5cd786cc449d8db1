//! Reads a member's log, evictions and free disk space, and dry-runs its next pod.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use serde_json::{Value, json};

use super::{
    Error, Reader, content::Content, dry_run, path, permissions::has_permission, quoted, read, secret,
};
use crate::{
    desired::{Names, pod_from},
    value::{
        member::Id,
        metrics::{self, Defragmentation, RECENT_SECONDS, Recent, WINDOW_SECONDS},
        object::{CONTAINER, Object, ObjectKey, items},
        reason::Reason,
    },
    world::observed::{DryRun, Eviction, Lookup, SecretFacts},
};

/// The most bytes to read from a log. A healthy member logs less than this in a few seconds.
const LOG_BYTES: u32 = 1 << 20;
/// The most lines to read from a log, chosen to add up to roughly `LOG_BYTES`. The kubelet sends the oldest lines
/// first, so a byte limit alone would cut off the newest.
const LOG_LINES: usize = 1500;
/// How long we wait for a log. The API server would wait much longer for an unreachable kubelet.
const KUBELET_TIMEOUT: Duration = Duration::from_secs(4);

impl Reader {
    /// Dry-runs the pod that the StatefulSet would now create for this member.
    ///
    /// The live template may contain values that must not appear in a plan, so success is reported as
    /// `DryRun::Exists`, which carries no object.
    pub(crate) async fn dry_run_replacement_pod(&self, names: &Names, ordinal: usize) -> DryRun {
        let key = names.stateful_set();
        let set = match self.get(&key).await {
            Ok(Some(body)) => Object { key, body },
            Ok(None) => return DryRun::Failed(format!("`{key}` does not exist")),
            Err(error) => return DryRun::Failed(error.to_string()),
        };
        let mut pod = pod_from(&set, names, ordinal);
        // Add the labels and owner that the StatefulSet controller would add, since policies and webhook selectors
        // may use them.
        let labels = &mut pod.body["metadata"]["labels"];
        labels["statefulset.kubernetes.io/pod-name"] = json!(pod.key.name);
        labels["apps.kubernetes.io/pod-index"] = json!(ordinal.to_string());
        if let Some(revision) = set.update_revision() {
            labels["controller-revision-hash"] = json!(revision);
        }
        pod.body["metadata"]["ownerReferences"] = json!([{
            "apiVersion": "apps/v1", "kind": "StatefulSet", "name": set.key.name, "uid": set.uid(), "controller": true,
        }]);
        let response = self.dry_run_create(&pod).await;
        let mut results =
            [(pod.key.clone(), response.map_or_else(dry_run::dry_run_from_error, |_| DryRun::Exists))].into();
        self.explain_webhook_failures(&mut results).await;
        results.into_values().next().unwrap_or(DryRun::Exists)
    }

    /// Returns the peers that this member recently logged as unreachable. Empty if the log cannot be read.
    pub(crate) async fn unreachable_peers_from_log(&self, pod: &ObjectKey) -> BTreeMap<Id, String> {
        let log = self.read_log(pod, &format!("sinceSeconds={RECENT_SECONDS}&tailLines={LOG_LINES}")).await;
        metrics::parse_unreachable_peers(&log.unwrap_or_default())
    }

    /// Returns the `peers` that this member has not recently warned about. Empty if the log is unreadable or
    /// truncated. etcd logs a lost connection immediately, and again within 30 s.
    pub(crate) async fn peers_without_warnings(
        &self,
        pod: &ObjectKey,
        mut peers: BTreeSet<Id>,
    ) -> BTreeSet<Id> {
        let log = self.read_log(pod, &format!("sinceSeconds=40&tailLines={LOG_LINES}")).await;
        let is_lost = |line: &str, id: &Id| {
            line.contains("\"warn\"")
                && line.contains("\"error\":")
                && line.contains(&format!("peer-id\":\"{id}"))
        };
        peers.retain(|id| {
            log.as_ref().is_ok_and(|log| !is_truncated(log) && !log.lines().any(|line| is_lost(line, id)))
        });
        peers
    }

    /// Summarizes what a member recently logged about elections and its disk.
    pub(crate) async fn summarize_recent_log(&self, pod: &ObjectKey) -> Option<Recent> {
        let log = self.read_recent_log(pod).await?;
        Some(Recent { is_partial: is_truncated(&log), ..Recent::of_log(&log) })
    }

    /// Returns the defragmentations that a member recently logged. Empty if its log cannot be read.
    pub(crate) async fn recent_defragmentations(&self, pod: &ObjectKey) -> Vec<Defragmentation> {
        Defragmentation::all_in_log(&self.read_recent_log(pod).await.unwrap_or_default())
    }

    async fn read_recent_log(&self, pod: &ObjectKey) -> Option<String> {
        self.read_log(pod, &format!("sinceSeconds={WINDOW_SECONDS}&tailLines={LOG_LINES}")).await.ok()
    }

    /// Reads the part of a member's log that `query` selects.
    pub(crate) async fn read_log(&self, pod: &ObjectKey, query: &str) -> Result<String, Error> {
        let path = format!("{}/log?container={CONTAINER}&{query}&limitBytes={LOG_BYTES}", path::object(pod));
        let response = tokio::time::timeout(KUBELET_TIMEOUT, self.http.get(&path)).await;
        Ok(log_text(response.map_err(|_| Error::Timeout { seconds: KUBELET_TIMEOUT.as_secs() })??))
    }

    /// Returns the free space on a member's volume, as last measured by the kubelet.
    pub(crate) async fn free_bytes(&self, names: &Names, ordinal: usize) -> Result<u64, String> {
        let pod = self.pod(names, ordinal).await;
        let (uid, node) =
            pod.found().and_then(|pod| Some((&pod.uid, pod.node.as_ref()?))).ok_or("the pod has no node")?;
        if !has_permission(&self.http, "get", "nodes/proxy", None, node).await {
            return Err(
                "reading volume usage needs permission to get `nodes/proxy`. This optional permission is \
                 dangerous, because it allows running commands in any pod on the node"
                    .to_owned(),
            );
        }
        let summary = self
            .http
            .get(&format!("/api/v1/nodes/{}/proxy/stats/summary", path::name(node)))
            .await
            .map_err(|error| error.to_string())?;
        let pod_stats = items(&summary["pods"]).filter(|pod| pod["podRef"]["uid"] == *uid);
        let volume = pod_stats
            .flat_map(|pod| items(&pod["volume"]))
            .find(|volume| volume["name"] == names.inherited.claim);
        volume
            .and_then(|volume| volume["availableBytes"].as_u64())
            .ok_or_else(|| "the kubelet has not reported usage for the volume".to_owned())
    }

    /// Finds the last eviction or preemption of a pod with this name. We use Events because the evicted pod is
    /// replaced within seconds.
    pub(crate) async fn last_eviction(&self, pod: &ObjectKey) -> Option<Eviction> {
        let namespace = pod.namespace.as_deref()?;
        let events = path::in_namespace("/api/v1", namespace, "events");
        let name = path::name(&pod.name);
        let selector = format!("involvedObject.kind%3DPod%2CinvolvedObject.name%3D{name}");
        let response = self.http.get(&format!("{events}?fieldSelector={selector}")).await;
        let eviction = |event: &Value| {
            if !matches!(Reason::of(event), Reason::Evicted | Reason::Preempted) {
                return None;
            }
            let message = quoted::redact_values(event["message"].as_str()?.trim(), &Content::None);
            Some(Eviction { at: read::last_seen(event).parse().ok()?, message })
        };
        items(&response.ok()?["items"]).filter_map(eviction).max_by_key(|eviction| eviction.at)
    }

    /// Reads the current facts about a certificate's Secret.
    pub(crate) async fn secret_facts(&self, names: &Names, key: &ObjectKey) -> Lookup<SecretFacts> {
        read::to_lookup(self.read_certificate_secret(names, key).await, |body| secret::facts(&body))
    }
}

fn is_truncated(log: &str) -> bool {
    log.len() >= LOG_BYTES as usize || log.lines().count() >= LOG_LINES
}

/// Converts a response body to log text. A log with a single JSON line arrives parsed, so we serialise it again.
pub(super) fn log_text(body: Value) -> String {
    match body {
        Value::String(log) => log,
        line => line.to_string(),
    }
}
