//! Chooses the member that the streamer connects to.

use std::{path::Path, time::Duration};

use futures::{StreamExt as _, stream::FuturesUnordered};
use http::Uri;
use tokio::{
    net::lookup_host,
    time::{Instant, timeout_at},
};

use crate::{
    backup::scheduled::{Members, read_certificate},
    clients::etcd::Client,
    value::member::{Role, Status},
};

/// How long to wait for a better candidate once a usable member has responded.
const BETTER_CANDIDATE_TIMEOUT: Duration = Duration::from_millis(500);

/// The settings for connecting to the members.
pub struct Finder<'a> {
    /// The members' client URLs. If `service` is set, only the first is used, for its port and host name.
    pub urls: &'a [Uri],
    /// A DNS name that resolves to all current members. The members share a certificate, so the same TLS host name
    /// works for each of them.
    pub service: Option<&'a str>,
    /// The directory with the operator's certificate. The certificate is renewed in place, so each `find` reads it
    /// again.
    pub certificate: Option<&'a Path>,
}

impl Finder<'_> {
    /// Returns the address of a voter that has a leader, and a client for it.
    ///
    /// Prefers a follower to the leader, and only picks the member at `failed` as a last resort.
    pub async fn find(&self, failed: Option<&str>) -> Result<(String, Client), String> {
        let mut responses: FuturesUnordered<_> = (self.clients().await?.into_iter())
            .map(|(address, client)| async move { (client.status().await, address, client) })
            .collect();
        let mut best = None;
        let mut errors = Vec::new();
        let mut deadline = None;
        loop {
            let next = match deadline {
                Some(deadline) => timeout_at(deadline, responses.next()).await.ok().flatten(),
                None => responses.next().await,
            };
            let Some((status, address, client)) = next else { break };
            match status {
                Ok(Status { role: Role::Voter, leader, member_id, .. }) if leader.0 != 0 => {
                    let has_failed = failed == Some(&address);
                    let is_leader = leader == member_id;
                    let rank = (has_failed, is_leader);
                    if best.as_ref().is_none_or(|(best, _)| rank < *best) {
                        best = Some((rank, (address, client)));
                    }
                    if !has_failed && !is_leader {
                        break;
                    }
                    deadline.get_or_insert_with(|| Instant::now() + BETTER_CANDIDATE_TIMEOUT);
                }
                Ok(_) => errors.push(format!("{address} is a learner, or has no leader")),
                Err(error) => errors.push(format!("{address}: {error}")),
            }
        }
        errors.sort();
        best.map(|(_, found)| found).ok_or_else(|| format!("no member can be watched: {}", errors.join("; ")))
    }

    async fn clients(&self) -> Result<Vec<(String, Client)>, String> {
        let credentials = self.certificate.map(read_certificate).transpose()?;
        let members = Members { urls: self.urls, credentials: credentials.as_ref() };
        let all: Result<_, _> = match self.service.zip(self.urls.first()) {
            Some((service, url)) => {
                let found = lookup_host((service, url.port_u16().unwrap_or(2379))).await;
                let found =
                    found.map_err(|error| format!("no member has an address in `{service}`: {error}"))?;
                found
                    .map(|address| {
                        members
                            .client_at_address(url, address.to_string())
                            .map(|client| (address.to_string(), client))
                    })
                    .collect()
            }
            None => self
                .urls
                .iter()
                .map(|url| members.member_client(url).map(|client| (url.to_string(), client)))
                .collect(),
        };
        all.map_err(|error| error.to_string())
    }
}
