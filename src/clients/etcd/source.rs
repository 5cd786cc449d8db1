//! Connects to the source of a move: an external etcd cluster whose data is migrated into a stack.
//!
//! The source is configured through etcdctl's environment variables. Only the endpoints are ever stored or
//! displayed, never the other variables.

use std::{collections::BTreeSet, io, sync::Arc};

use futures::{FutureExt as _, future::join_all};
use tokio::net::TcpStream;

use super::{
    Client, Dial, Error, READ_DEADLINE, Stream,
    proto::{self, auth_client::AuthClient},
};
use crate::{
    clients::input::non_empty_env,
    value::{
        canonical::sha256,
        member::{DataHash, Id, Role, Status},
        metrics,
        object::ObjectKey,
        source::{Answerer, Fence, Position, RequestLimits, SourceError, SourceState},
        version::Version,
    },
};

mod endpoint;
mod settings;
mod trust;

use endpoint::{Endpoint, TlsSettings};

/// The source cluster, with a client for each endpoint.
pub struct SourceCluster {
    endpoints: Vec<Endpoint>,
    ca_pem: Option<String>,
}

/// Returns a `Dial` that opens TCP connections to `HOST:PORT`.
pub fn dial_tcp(address: String) -> Dial {
    Arc::new(move || {
        let address = address.clone();
        async move {
            let stream = TcpStream::connect(address).await?;
            stream.set_nodelay(true)?;
            Ok::<Box<dyn Stream>, io::Error>(Box::new(stream))
        }
        .boxed()
    })
}

impl SourceCluster {
    /// Reads the `ETCDCTL_*` variables. If `ETCDCTL_ENDPOINTS` is unset, the source has no endpoints. We do not
    /// fall back on etcdctl's default, which could be an unrelated etcd on this machine.
    pub fn from_environment() -> Result<Self, String> {
        let Some(all) = non_empty_env("ETCDCTL_ENDPOINTS") else {
            return Ok(SourceCluster { endpoints: Vec::new(), ca_pem: None });
        };
        let tls_settings = TlsSettings::read()?;
        let urls = all.split(',').map(str::trim).filter(|url| !url.is_empty());
        let endpoints = urls.map(|url| Endpoint::at(url, &tls_settings)).collect::<Result<_, _>>()?;
        Ok(SourceCluster { endpoints, ca_pem: tls_settings.ca_pem })
    }

    /// Returns true if any endpoint is configured.
    pub fn has_endpoints(&self) -> bool {
        !self.endpoints.is_empty()
    }

    /// Collects the information needed to plan a move.
    ///
    /// The source might be the datastore of the stack's own Kubernetes cluster. To detect that, we search the
    /// source for `journal` and for `uid`, the UID of the `kube-system` namespace. If the stack's `limits` are
    /// given and the source has no alarms, this also probes for settings that the source's clients may depend on.
    pub async fn read(
        &self,
        journal: &ObjectKey,
        uid: Option<&String>,
        limits: Option<RequestLimits>,
    ) -> Result<SourceState, SourceError> {
        let ask = async |index: usize| {
            let endpoint = &self.endpoints[index];
            (
                endpoint.url.clone(),
                endpoint.client.status().await.map_err(|error| endpoint.describe_error(&error)),
            )
        };
        let endpoints = join_all((0..self.endpoints.len()).map(ask)).await;
        let is_voter = |(_, status): &(String, Result<Status, String>)| {
            status.as_ref().is_ok_and(|status| status.role == Role::Voter)
        };
        let Some(voter) = endpoints.iter().position(is_voter).map(|index| &self.endpoints[index]) else {
            let describe_failure = |(url, status): (String, Result<Status, String>)| {
                SourceError::Failed(format!(
                    "{url}: {}",
                    status.err().unwrap_or_else(|| "it is a learner".to_owned())
                ))
            };
            return Err(endpoints.into_iter().next().map_or(SourceError::Unnamed, describe_failure));
        };
        let client = &voter.client;
        let shows = self.endpoints.iter().map(Endpoint::observed_tls_mode).min();
        let key = format!(
            "/registry/configmaps/{}/{}",
            journal.namespace.as_deref().unwrap_or_default(),
            journal.name
        );
        let (list, alarms, auth, journal, kube_system) = tokio::try_join!(
            client.members(true),
            client.alarms(),
            client.auth_before_3_5(),
            client.get(key, true),
            client.get("/registry/namespaces/kube-system", true)
        )
        .map_err(|error| SourceError::Failed(format!("{}: {error}", voter.url)))?;
        let has_our_uid =
            kube_system.zip(uid).map(|(found, uid)| String::from_utf8_lossy(&found.value).contains(uid));
        let settings = match limits.zip(shows) {
            Some((limits, shows)) if alarms.is_empty() => {
                Some(settings::of(client, shows, self.ca_pem.as_deref(), limits).await)
            }
            _ => None,
        };
        let members = || list.members.iter();
        Ok(SourceState {
            split: self.conflicting_endpoints(&endpoints).await,
            endpoints,
            members: members().map(|member| (member.id, member.name.clone())).collect(),
            learners: members()
                .filter(|member| member.role == Role::Learner)
                .map(|member| member.id)
                .collect(),
            client_urls: members()
                .filter_map(|member| Some((member.id, member.client_urls.first()?.clone())))
                .collect(),
            alarms,
            auth,
            stores_kubernetes: journal.is_some() || has_our_uid == Some(true),
            is_unverified: self.endpoints.iter().any(Endpoint::is_unverified),
            settings,
        })
    }

    /// Returns the endpoints that report the same member ID but hold different data. Unrelated servers get the same
    /// ID if they use the default name and URLs.
    async fn conflicting_endpoints(&self, statuses: &[(String, Result<Status, String>)]) -> BTreeSet<String> {
        let id = |index: usize| statuses[index].1.as_ref().ok().map(|status| status.member_id);
        let mut split = BTreeSet::new();
        for (later, other) in self.endpoints.iter().enumerate() {
            for (earlier, one) in self.endpoints[..later].iter().enumerate() {
                if id(earlier).is_some()
                    && id(earlier) == id(later)
                    && are_different_servers(&one.client, &other.client).await == Ok(true)
                {
                    split.extend([one.url.clone(), other.url.clone()]);
                }
            }
        }
        split
    }

    /// Finds the first member of `cluster_id` that serves a linearizable read. Returns its client and the current
    /// revision.
    pub async fn member(&self, cluster_id: Id) -> Result<(&Client, i64), Error> {
        let mut last_error = Error::Unusable(SourceError::Unnamed.to_string());
        for Endpoint { client, .. } in &self.endpoints {
            match client.cluster_id_and_revision().await {
                Ok((id, revision)) if id == cluster_id => return Ok((client, revision)),
                other => last_error = other.err().unwrap_or(Error::ClusterIdMismatch),
            }
        }
        Err(last_error)
    }

    /// Returns the URLs of the endpoints that still respond.
    pub async fn responding_urls(&self) -> Vec<String> {
        let ask = async |endpoint: &Endpoint| anonymous_status(endpoint).await.map(|_| endpoint.url.clone());
        join_all(self.endpoints.iter().map(ask)).await.into_iter().flatten().collect()
    }

    /// Returns the endpoints that still respond, with their member and cluster IDs where known. If auth is enabled
    /// and there is no quorum, the member ID is only available from the metrics.
    pub async fn responding_endpoints(&self) -> Vec<Answerer> {
        let ask = async |endpoint: &Endpoint| {
            let status = match anonymous_status(endpoint).await? {
                Ok(status) => Some(status),
                Err(_) => endpoint.client.status().await.ok(),
            };
            let member_id = match &status {
                Some(status) => Some(status.member_id),
                None => endpoint
                    .client
                    .fetch_metrics_text()
                    .await
                    .ok()
                    .and_then(|page| metrics::parse_own_member_id(&page)),
            };
            Some(Answerer {
                endpoint: endpoint.url.clone(),
                member_id,
                cluster_id: status.map(|status| status.cluster_id),
            })
        };
        join_all(self.endpoints.iter().map(ask)).await.into_iter().flatten().collect()
    }

    /// Raises or clears the fence, a CORRUPT alarm that blocks writes to the source.
    pub async fn set_fence(&self, fence: Fence, is_raised: bool) -> Result<(), Error> {
        let (client, _) = self.member(fence.cluster_id).await?;
        // Raising an alarm that is already listed does nothing, even if it no longer blocks writes. Such an alarm
        // has to be cleared first.
        if !is_raised || !refuses_writes(client).await? {
            client.disarm(&fence.alarm()).await?;
        }
        if is_raised { client.raise_alarm(&fence.alarm()).await } else { Ok(()) }
    }

    /// Returns the source's revision, a fingerprint of its auth state, and whether the fence blocks writes. The
    /// fence is tested first, so that the revision is final if `is_fenced` is true.
    pub async fn position(&self, cluster_id: Id) -> Result<Position, Error> {
        let (client, _) = self.member(cluster_id).await?;
        let is_fenced = refuses_writes(client).await?;
        // `AuthStatus` crashes members older than 3.5. All members have the same minor version, so checking one is
        // enough.
        let version = client.status().await?.version;
        let auth = if version.parse::<Version>().is_ok_and(|version| !version.is_before_3_5()) {
            let call = async |channel, request| AuthClient::new(channel).auth_status(request).await;
            let status = client.send_unary(READ_DEADLINE, proto::AuthStatusRequest {}, call).await?;
            format!("{} {}", status.enabled, status.auth_revision)
        } else {
            sha256(&format!("{:?}", client.auth_before_3_5().await?).into())
        };
        Ok(Position { revision: client.cluster_id_and_revision().await?.1, auth, is_fenced })
    }

    /// Hashes all data on every member concurrently. No member applies writes while it is hashing.
    pub async fn hash_concurrently(&self) -> Result<Vec<DataHash>, Error> {
        join_all(self.endpoints.iter().map(|endpoint| hash_after_catching_up(endpoint, 0)))
            .await
            .into_iter()
            .collect()
    }

    /// Hashes the data up to `revision` on one member at a time, so that the others keep serving.
    pub async fn hash_sequentially(&self, revision: i64) -> Result<Vec<DataHash>, Error> {
        let mut all = Vec::new();
        for endpoint in &self.endpoints {
            all.push(hash_after_catching_up(endpoint, revision).await?);
        }
        Ok(all)
    }
}

/// Hashes a member's data, after a linearizable read to make sure it has caught up. Revision 0 means all data.
async fn hash_after_catching_up(
    Endpoint { client, .. }: &Endpoint,
    revision: i64,
) -> Result<DataHash, Error> {
    client.cluster_id_and_revision().await?;
    client.hash(revision).await
}

/// Requests the status without logging in. Returns `None` if the endpoint does not respond.
async fn anonymous_status(endpoint: &Endpoint) -> Option<Result<Status, Error>> {
    match endpoint.anonymous_client().status().await {
        Err(Error::Unreachable(_) | Error::Ambiguous(_)) => None,
        response => Some(response),
    }
}

/// Returns true if two endpoints are definitely different servers. Concurrent writes cannot cause a false positive:
/// a single server's revision never decreases, and both hashes are taken at the same revision.
async fn are_different_servers(one: &Client, other: &Client) -> Result<bool, Error> {
    let revisions =
        [one.status().await?.revision, other.status().await?.revision, one.status().await?.revision];
    if !revisions.is_sorted() {
        return Ok(true);
    }
    let (ours, theirs) = tokio::try_join!(one.hash(revisions[0]), other.hash(revisions[0]))?;
    Ok(ours.contradicts(theirs))
}

/// Attempts a write to test whether a `CORRUPT` alarm is in effect. The alarm list is unreliable, because before
/// 3.6 a `NOSPACE` alarm overrides `CORRUPT` but leaves it listed.
async fn refuses_writes(client: &Client) -> Result<bool, Error> {
    match client.grant_lease(5).await {
        Err(Error::Corrupt) => Ok(true),
        Ok(_) | Err(Error::NoSpace) => Ok(false),
        Err(error) => Err(error),
    }
}
