//! A backup from inside a pod, such as the CronJob's. The pod has no permissions in Kubernetes: it
//! reaches members by their names, and finds the copy beside it.

use std::{io, path::Path};

use futures::{TryStreamExt as _, future::join_all};
use http::Uri;
use jiff::Timestamp;

use super::{Backup, Copy, Error};
use crate::{
    backup::snapshot::{Confirmed, Place},
    clients::{
        etcd::{self, Client},
        input,
        new_pod::until_admitted,
    },
    desired::COPY_PORT,
    value::{
        certificate::Credentials,
        limit,
        member::{Alarm, Role},
    },
    world::rules::snapshots::{self, Candidate},
};

/// Members of a cluster, by their URLs.
#[derive(Debug)]
pub struct Members<'a> {
    /// One for each.
    pub urls: &'a [Uri],
    /// For members with TLS.
    pub credentials: Option<&'a Credentials>,
}

impl Members<'_> {
    /// Saves a snapshot of a healthy follower, or of the leader if there is none.
    ///
    /// # Errors
    ///
    /// If no member is healthy, or the file cannot be written. Then nothing is left behind.
    pub async fn save(&self, place: Place<'_>, now: Timestamp) -> Result<Backup, Error> {
        let (client, member) = self.sender().await?;
        Ok(Backup::of(&client, member, Confirmed::ByQuorum, place, now).await?)
    }

    /// Waits until a healthy member answers this pod, which is new.
    pub(crate) async fn await_admission(&self, say: impl FnOnce(&str)) {
        until_admitted(async || self.sender().await, say).await;
    }

    /// Asks for a snapshot as [`Members::save`] does, and hangs up after its first bytes.
    pub(super) async fn test(&self) -> Result<(), Error> {
        let (client, member) = self.sender().await?;
        let first = client.snapshot().try_next().await;
        first.map(drop).map_err(|error| Error::Nobody(format!("{member}: {error}")))
    }

    /// The member to ask for a snapshot, and its name.
    async fn sender(&self) -> Result<(Client, String), Error> {
        let clients: Vec<_> = self.urls.iter().map(|url| self.member(url)).collect();
        let ask = async |ordinal: usize| {
            let (status, name) =
                (async { clients[ordinal].clone()?.status().await }, name(&self.urls[ordinal]));
            Candidate { ordinal, status: status.await.map_err(|error| format!("{name}: {error}")), name }
        };
        let mut voters = join_all((0..clients.len()).map(ask)).await;
        voters.retain(|one| !one.status.as_ref().is_ok_and(|status| status.role != Role::Voter));
        let first = |alarms: &[Alarm]| match snapshots::senders(&voters, None, alarms) {
            Ok(senders) => Ok((clients[senders[0]].clone().map_err(nobody)?, name(&self.urls[senders[0]]))),
            Err(complaints) => Err(Error::Nobody(complaints.join("; "))),
        };
        // Only a healthy member can say which alarms are raised.
        let (healthy, _) = first(&[])?;
        first(&healthy.alarms().await.map_err(nobody)?)
    }

    /// Saves a snapshot of the first member, which has no quorum to confirm it.
    pub(super) async fn save_unconfirmed(&self, place: Place<'_>, now: Timestamp) -> Result<Backup, Error> {
        let url = self.urls.first().ok_or_else(|| Error::Nobody("there is no member".to_owned()))?;
        Ok(Backup::of(&self.member(url).map_err(nobody)?, name(url), Confirmed::No, place, now).await?)
    }

    /// Reads all of the copy, which is served under a member's name.
    ///
    /// # Errors
    ///
    /// If it does not answer, or not yet.
    pub async fn copy(&self, revision: i64) -> Result<Copy, etcd::Error> {
        let url = self.urls.first().ok_or_else(|| etcd::Error::Unusable("there is no member".to_owned()))?;
        let client = self.client(url, format!("127.0.0.1:{COPY_PORT}"))?;
        let status = client.status().await?;
        Ok(Copy { revision: status.revision, hash: client.hash(revision).await? })
    }

    pub(super) fn member(&self, url: &Uri) -> Result<Client, etcd::Error> {
        self.client(url, format!("{}:{}", url.host().unwrap_or_default(), url.port_u16().unwrap_or(2379)))
    }

    pub(super) fn client(&self, url: &Uri, address: String) -> Result<Client, etcd::Error> {
        let host = url.host().unwrap_or_default();
        let dial = etcd::dial_tcp(address);
        match self.credentials {
            Some(credentials) => Client::new(host, dial, credentials),
            None => Client::plain(host, dial, None),
        }
    }
}

/// Reads the operator's certificate from the folder where it is mounted.
pub(crate) fn certificate_in(folder: &Path) -> Result<Credentials, String> {
    let read = |name: &str| input::text(folder.join(name), limit::CREDENTIAL);
    let all = || -> io::Result<Credentials> {
        let (ca_pem, certificate_pem, key_pem) = (read("ca.crt")?, read("tls.crt")?, read("tls.key")?);
        Ok(Credentials { ca_pem, certificate_pem, key_pem, next: None })
    };
    all().map_err(|error| format!("cannot read the certificate in `{}`: {error}", folder.display()))
}

fn name(url: &Uri) -> String {
    url.host().and_then(|host| host.split('.').next()).unwrap_or_default().to_owned()
}

fn nobody(error: etcd::Error) -> Error {
    Error::Nobody(error.to_string())
}
