//! Reads the network path from applications to members. All permissions for this are optional.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    time::Duration,
};

use futures::future::join_all;
use jiff::Timestamp;
use serde_json::Value;

use super::{Error, Reader, content::Content, parse, path, redact::redact_and_shorten};
use crate::{
    desired::{Desired, Names},
    value::{
        member_log,
        object::{Kind, ObjectKey},
    },
    world::observed::{Lookup, Pod, Rejection},
};

/// Five minutes of a member's log. A client that is rejected tries again at least every two minutes.
const RECENT_LOG_QUERY: &str = "timestamps=true&sinceSeconds=300&tailLines=500";

/// The most client addresses to resolve to pods. Each lookup makes the API server scan all pods.
const MAX_POD_LOOKUPS: usize = 5;

impl Reader {
    /// Lists the EndpointSlices of the client and peer Services, regardless of who created them.
    pub(crate) async fn endpoint_slices(&self, names: &Names) -> Result<Lookup<Vec<Value>>, Error> {
        let path = format!(
            "{}?labelSelector=kubernetes.io/service-name+in+({},{})",
            path::in_namespace("/apis/discovery.k8s.io/v1", &names.namespace, "endpointslices"),
            path::name(&names.client_service().name),
            path::name(&names.peer_service().name)
        );
        self.http.list_optional(&path, "EndpointSlices", |slice| Some(slice.clone())).await
    }

    /// Lists the NetworkPolicies in a namespace.
    pub(crate) async fn network_policies(&self, namespace: &str) -> Result<Lookup<Vec<Value>>, Error> {
        let path = path::collection(Kind::NetworkPolicy, Some(namespace));
        self.http.list_optional_cached(&path, "NetworkPolicies", |policy| Some(policy.clone())).await
    }

    /// Returns the labels of each namespace, skipping namespaces that cannot be read.
    pub(crate) async fn namespace_labels(&self, namespaces: BTreeSet<&str>) -> BTreeMap<String, Value> {
        let requests = namespaces.into_iter().map(async |name| {
            let mut body = self.get(&ObjectKey::cluster_wide(Kind::Namespace, name)).await.ok()??;
            Some((name.to_owned(), body["metadata"]["labels"].take()))
        });
        join_all(requests).await.into_iter().flatten().collect()
    }

    /// Returns the clients that running members recently rejected, newest first. `Lookup::Failed` if every log
    /// request failed.
    pub(crate) async fn rejected_clients(&self, desired: &Desired, pods: &[Pod]) -> Lookup<Vec<Rejection>> {
        let logs = match self.logs_of_running_members(&desired.names, pods, RECENT_LOG_QUERY).await {
            Ok(logs) => logs,
            Err(why) => return Lookup::Failed(why),
        };
        let mut rejections: Vec<Rejection> = logs
            .iter()
            .flat_map(|(member, log)| Rejection::in_log(member, log, redact_and_shorten))
            .collect();
        // Older versions of etcd log a rejected peer in the same words as a rejected client.
        rejections.retain(|rejection| pods.iter().all(|pod| pod.ip != Some(rejection.address)));
        rejections.sort_by_key(|rejection| std::cmp::Reverse(rejection.at));
        let mut latest: BTreeMap<IpAddr, Timestamp> = BTreeMap::new();
        for rejection in &rejections {
            if latest.len() < MAX_POD_LOOKUPS {
                latest.entry(rejection.address).or_insert(rejection.at);
            }
        }
        let found = latest.into_iter().map(async |(address, at)| {
            Some((address, self.find_pod_by_address(desired, address, at).await?))
        });
        let found: BTreeMap<IpAddr, String> = join_all(found).await.into_iter().flatten().collect();
        for rejection in &mut rejections {
            rejection.pod = found.get(&rejection.address).cloned();
        }
        rejections.retain(|rejection| !rejection.may_be_from_kubelet(pods));
        Lookup::Found(rejections)
    }

    /// Returns the errors that running members logged for refused requests during the last `period`.
    pub(crate) async fn logged_request_errors(
        &self,
        names: &Names,
        pods: &[Pod],
        period: Duration,
    ) -> Result<BTreeSet<String>, String> {
        let query = format!("sinceSeconds={}&tailLines=500", period.as_secs() + 1);
        let logs = self.logs_of_running_members(names, pods, &query).await?;
        let errors = logs.values().flat_map(|log| member_log::request_errors(log));
        Ok(errors.map(|error| redact_and_shorten(&error)).collect())
    }

    /// Returns the logs by member name. Fails only if every request fails.
    async fn logs_of_running_members(
        &self,
        names: &Names,
        pods: &[Pod],
        query: &str,
    ) -> Result<BTreeMap<String, String>, String> {
        let ordinals =
            pods.iter().filter(|pod| pod.is_running()).filter_map(|pod| names.ordinal_named(&pod.name));
        let logs = join_all(ordinals.map(async |ordinal| {
            Ok::<_, Error>((names.member(ordinal), self.read_log(&names.pod(ordinal), query).await?))
        }));
        let logs = logs.await;
        if let Some(Err(error)) = logs.first()
            && logs.iter().all(Result::is_err)
        {
            return Err(match error {
                Error::Forbidden(_) => "not allowed to read logs".to_owned(),
                other => redact_and_shorten(&other.to_string()),
            });
        }
        Ok(logs.into_iter().flatten().collect())
    }

    /// Returns the `NAMESPACE/NAME` of the running pod with `address`. The pod must have existed at time `at`. Pods
    /// on the host network share their address and are ignored. If listing all pods fails, searches only the
    /// namespaces of the stack and its applications.
    async fn find_pod_by_address(&self, desired: &Desired, address: IpAddr, at: Timestamp) -> Option<String> {
        let qualified_name = |pod: Value| {
            let existed = parse::metadata_field(&pod, "creationTimestamp")
                .parse()
                .is_ok_and(|created: Timestamp| created <= at);
            (existed && pod["spec"]["hostNetwork"] != true).then(|| {
                format!(
                    "{}/{}",
                    parse::metadata_field(&pod, "namespace"),
                    parse::metadata_field(&pod, "name")
                )
            })
        };
        let known = desired.application_namespaces().into_iter().chain([desired.names.namespace.as_str()]);
        for namespace in [None].into_iter().chain(known.map(Some)) {
            // `resourceVersion=0` lets the server respond from its cache.
            let path = format!(
                "{}?resourceVersion=0&fieldSelector=status.phase%3DRunning%2Cstatus.podIP%3D{address}",
                path::collection(Kind::Pod, namespace)
            );
            match self.http.list_all_pages(&path, Content::None, qualified_name).await {
                Ok(mut pods) if namespace.is_none() || !pods.is_empty() => return pods.pop(),
                Ok(_) | Err(_) => {}
            }
        }
        None
    }
}
