//! Connects to etcd from inside a backup pod, such as the CronJob's. The pod has no Kubernetes permissions, so it
//! reaches members by their DNS names. The restored etcd runs in the same pod, on localhost.

use std::{io, path::Path};

use futures::{TryStreamExt as _, future::join_all};
use http::Uri;
use jiff::Timestamp;

use super::{Backup, Error, RestoredState};
use crate::{
    backup::snapshot::{Confirmed, Place},
    clients::{
        etcd::{self, Client},
        input,
        new_pod::{FailedAttempt, retry_until_admitted},
    },
    desired::COPY_PORT,
    value::{
        certificate::Credentials,
        limit,
        member::{Alarm, Role},
        policy_delay::may_be_filtered,
    },
    world::rules::{
        damage::{self, Responder},
        snapshots::{self, Candidate},
    },
};

/// Members of a cluster, by their URLs.
#[derive(Debug)]
pub struct Members<'a> {
    /// The client URL of each member.
    pub urls: &'a [Uri],
    /// The client certificate, if the members use TLS.
    pub credentials: Option<&'a Credentials>,
}

impl Members<'_> {
    /// Saves a snapshot of a healthy follower, or of the leader if there is none. With [`Confirmed::No`], uses the
    /// first member, healthy or not.
    ///
    /// # Errors
    ///
    /// Fails if no member can send a snapshot or the file cannot be written. No partial file is left behind.
    pub async fn save(
        &self,
        confirmed: Confirmed,
        place: Place<'_>,
        now: Timestamp,
    ) -> Result<Backup, Error> {
        let (client, member) = match confirmed {
            Confirmed::ByQuorum => self.choose_snapshot_member().await?,
            Confirmed::No => {
                let url = self.urls.first().ok_or_else(|| Error::Nobody("there is no member".to_owned()))?;
                let client = self.member_client(url).map_err(|error| Error::Nobody(error.to_string()))?;
                (client, member_name(url))
            }
        };
        Ok(Backup::save_from_member(&client, member, confirmed, place, now).await?)
    }

    /// Waits until this pod can reach a healthy member. A NetworkPolicy may take a while to admit a new pod.
    pub(crate) async fn wait_until_reachable(&self, say: impl FnOnce(&str)) {
        let attempt = async || {
            self.try_to_choose_member().await.map_err(|failed| FailedAttempt {
                reason: Error::Nobody(failed.reason).to_string(),
                may_be_filtered: failed.may_be_filtered,
            })
        };
        retry_until_admitted(attempt, say).await;
    }

    /// Requests a snapshot like [`Members::save`], but disconnects after the first bytes.
    pub(super) async fn check_snapshot_access(&self) -> Result<(), Error> {
        let (client, member) = self.choose_snapshot_member().await?;
        let first = client.snapshot().try_next().await;
        first.map(drop).map_err(|error| Error::Nobody(format!("{member}: {error}")))
    }

    /// Picks the member to take a snapshot from, and returns its client and name.
    async fn choose_snapshot_member(&self) -> Result<(Client, String), Error> {
        self.try_to_choose_member().await.map_err(|failed| Error::Nobody(failed.reason))
    }

    /// Like [`Members::choose_snapshot_member`], but a failure also says whether a packet filter may have caused it.
    async fn try_to_choose_member(&self) -> Result<(Client, String), FailedAttempt> {
        let clients: Vec<_> = self.urls.iter().map(|url| self.member_client(url)).collect();
        let query_status = async |ordinal: usize| clients[ordinal].clone()?.status().await;
        let statuses = join_all((0..clients.len()).map(query_status)).await;
        let may_be_filtered = statuses.iter().any(|status| status.as_ref().is_err_and(may_be_blocked));
        let candidates = statuses.into_iter().enumerate().map(|(ordinal, status)| {
            let name = member_name(&self.urls[ordinal]);
            Candidate { ordinal, status: status.map_err(|error| format!("{name}: {error}")), name }
        });
        let mut voters: Vec<Candidate> = candidates.collect();
        voters.retain(|candidate| !candidate.status.as_ref().is_ok_and(|status| status.role != Role::Voter));
        let pick_sender = |alarms: &[Alarm]| match snapshots::rank_snapshot_sources(&voters, None, alarms) {
            Ok(senders) => Ok((
                clients[senders[0]].clone().map_err(failed_attempt)?,
                member_name(&self.urls[senders[0]]),
            )),
            Err(complaints) => Err(FailedAttempt { reason: complaints.join("; "), may_be_filtered }),
        };
        // Only a healthy member can say which alarms are raised.
        let (healthy, _) = pick_sender(&[])?;
        let alarms = healthy.alarms().await.map_err(failed_attempt)?;
        if !alarms.iter().any(Alarm::is_of_corruption) {
            return pick_sender(&alarms);
        }
        let responders = voters.iter().map(async |voter| {
            let status = voter.status.as_ref().ok()?;
            let hash = clients[voter.ordinal].as_ref().ok()?.hash_after_alarms().await.ok();
            Some(Responder { id: status.member_id, leader: status.leader, hash })
        });
        let responders = Vec::from_iter(join_all(responders).await.into_iter().flatten());
        pick_sender(&damage::compare(&responders, voters.len()).blame(&alarms, |_| true))
    }

    /// Returns the revision and hash of the restored etcd in this pod, which serves under a member's host name.
    ///
    /// # Errors
    ///
    /// Fails if the restored etcd does not respond, for example because it is still starting.
    pub async fn restored_state(&self, revision: i64) -> Result<RestoredState, etcd::Error> {
        let url = self.urls.first().ok_or_else(|| etcd::Error::Unusable("there is no member".to_owned()))?;
        let client = self.client_at_address(url, format!("127.0.0.1:{COPY_PORT}"))?;
        let status = client.status().await?;
        Ok(RestoredState { revision: status.revision, hash: client.hash(revision).await?, keys: None })
    }

    pub(super) fn member_client(&self, url: &Uri) -> Result<Client, etcd::Error> {
        self.client_at_address(
            url,
            format!("{}:{}", url.host().unwrap_or_default(), url.port_u16().unwrap_or(2379)),
        )
    }

    pub(super) fn client_at_address(&self, url: &Uri, address: String) -> Result<Client, etcd::Error> {
        let host = url.host().unwrap_or_default();
        let dial = etcd::dial_tcp(address);
        match self.credentials {
            Some(credentials) => Client::new(host, dial, credentials),
            None => Client::plain(host, dial, None),
        }
    }
}

/// Reads the operator's certificate from the folder where it is mounted.
pub(crate) fn read_certificate(dir: &Path) -> Result<Credentials, String> {
    let read = |name: &str| input::text(dir.join(name), limit::CREDENTIAL);
    let all = || -> io::Result<Credentials> {
        let ca_pem = read("ca.crt")?;
        let certificate_pem = read("tls.crt")?;
        let key_pem = read("tls.key")?;
        Ok(Credentials { ca_pem, certificate_pem, key_pem, next: None })
    };
    all().map_err(|error| format!("cannot read the certificate in `{}`: {error}", dir.display()))
}

fn member_name(url: &Uri) -> String {
    url.host().and_then(|host| host.split('.').next()).unwrap_or_default().to_owned()
}

fn failed_attempt(error: etcd::Error) -> FailedAttempt {
    FailedAttempt { reason: error.to_string(), may_be_filtered: may_be_blocked(&error) }
}

/// Returns true if a packet filter may have caused the error.
fn may_be_blocked(error: &etcd::Error) -> bool {
    match error {
        etcd::Error::Unreachable(why) => why.may_be_filtered(),
        // The error of a broken connection quotes the operating system.
        other => may_be_filtered(&other.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::unreached::Unreached;

    #[test]
    fn new_pod_retries_a_connection_timeout_but_not_a_response() {
        let timeout = etcd::Error::Unreachable(Unreached::Timeout(etcd::CONNECT_TIMEOUT));
        assert!(failed_attempt(timeout).may_be_filtered);
        assert!(!failed_attempt(etcd::Error::NoLeader).may_be_filtered);
    }
}
