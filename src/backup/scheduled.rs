//! A backup from inside a pod, such as the CronJob's. The pod has no permissions in Kubernetes: it
//! reaches members by their names, and finds the copy beside it.

use std::{io, sync::Arc};

use futures::{FutureExt as _, future::join_all};
use http::Uri;
use jiff::Timestamp;
use tokio::net::TcpStream;

use super::{Backup, Copy, Error};
use crate::{
    backup::snapshot::{self, Confirmed, Place},
    clients::etcd::{self, Client},
    desired::COPY_PORT,
    value::{
        certificate::Credentials,
        member::{Role, Status},
    },
    world::rules::snapshots,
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
        let asked = join_all(self.urls.iter().map(async |url| {
            let client = self.client(url, address(url))?;
            let status = client.status().await?;
            Ok::<(Client, Status), etcd::Error>((client, status))
        }));
        let (mut healthy, mut complaints) = (Vec::new(), Vec::new());
        for (url, answer) in self.urls.iter().zip(asked.await) {
            let name = name(url);
            match answer {
                Ok((_, status)) if status.role != Role::Voter => {}
                Ok((_, status)) if status.leader.0 == 0 => complaints.push(format!("{name} has no leader")),
                Ok((client, status)) => healthy.push((name, client, status)),
                Err(error) => complaints.push(format!("{name}: {error}")),
            }
        }
        snapshots::followers_first(&mut healthy, |(_, _, status)| status.member_id == status.leader);
        if let Some((_, client, _)) = healthy.first() {
            let alarms = client.alarms().await.map_err(|error| Error::Nobody(error.to_string()))?;
            healthy.retain(|(name, _, status)| {
                let corrupt = snapshots::is_corrupt(status, &alarms);
                complaints
                    .extend(corrupt.then(|| format!("the data of {name} differs from that of the others")));
                !corrupt
            });
        }
        let Some((member, client, _)) = healthy.into_iter().next() else {
            return Err(Error::Nobody(complaints.join("; ")));
        };
        let saved = snapshot::save(&client, Confirmed::ByQuorum, place, now).await?;
        let hash = client.hash(saved.revision).await.ok();
        Ok(Backup { saved, member, hash })
    }

    /// Saves a snapshot of the first one, which has no quorum to confirm it.
    pub(crate) async fn save_unconfirmed(&self, place: Place<'_>, now: Timestamp) -> Result<Backup, Error> {
        let url = self.urls.first().ok_or_else(|| Error::Nobody("there is no member".to_owned()))?;
        let client = self.client(url, address(url)).map_err(|error| Error::Nobody(error.to_string()))?;
        Ok(Backup {
            saved: snapshot::save(&client, Confirmed::No, place, now).await?,
            member: name(url),
            hash: None,
        })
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

    fn client(&self, url: &Uri, address: String) -> Result<Client, etcd::Error> {
        let host = url.host().unwrap_or_default();
        let dial: etcd::Dial = Arc::new(move || {
            let address = address.clone();
            async move {
                let stream = TcpStream::connect(address).await?;
                Ok::<Box<dyn etcd::Stream>, io::Error>(Box::new(stream))
            }
            .boxed()
        });
        match self.credentials {
            Some(credentials) => Client::new(host, dial, credentials),
            None => Client::plain(host, dial, None),
        }
    }
}

fn name(url: &Uri) -> String {
    url.host().and_then(|host| host.split('.').next()).unwrap_or_default().to_owned()
}

fn address(url: &Uri) -> String {
    format!("{}:{}", url.host().unwrap_or_default(), url.port_u16().unwrap_or(2379))
}
