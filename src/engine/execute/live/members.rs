//! The connections to the members. Each member has one cached client, which goes through a port-forward.

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::snapshot,
    clients::{
        etcd, pki,
        tunnel::{self, Operator},
    },
    engine::execute::Failure,
    value::{
        access::ROOT,
        certificate::{Credentials, Side},
    },
    world::observed::Lookup,
};

impl LiveWorld {
    /// Sends a request to a member.
    ///
    /// If the member does not respond, the next request reads its pod again. The pod may have restarted with
    /// a different port or TLS setting.
    pub(super) async fn send_member_request<T>(
        &self,
        ordinal: usize,
        request: impl AsyncFnOnce(etcd::Client) -> Result<T, etcd::Error>,
    ) -> Result<T, Failure> {
        let response = request(self.client(ordinal).await?).await;
        if let Err(error) = &response {
            self.drop_client_on_connection_error(ordinal, error).await;
        }
        Ok(response?)
    }

    /// Downloads a member's database while renewing the lock. Like `send_member_request`, this drops the cached client if the
    /// member does not respond.
    pub(super) async fn download_database<T>(
        &self,
        ordinal: usize,
        read: impl AsyncFnOnce(etcd::Client) -> Result<T, snapshot::Error>,
    ) -> Result<T, Failure> {
        self.while_renewing_lock(async {
            let response = read(self.client(ordinal).await?).await;
            if let Err(snapshot::Error::Member(error)) = &response {
                self.drop_client_on_connection_error(ordinal, error).await;
            }
            Ok(response?)
        })
        .await
    }

    /// Drops a member's cached client if the error may be a connection failure.
    pub(super) async fn drop_client_on_connection_error(&self, ordinal: usize, error: &etcd::Error) {
        if matches!(error, etcd::Error::Unreachable(_) | etcd::Error::Refused(_) | etcd::Error::Ambiguous(_))
        {
            self.members.lock().await.remove(&ordinal);
        }
    }

    /// Returns a member's cached client, or creates a client for its current pod. Authenticates with root's
    /// password if the pod serves clients without TLS, and with the operator certificate otherwise.
    pub(super) async fn client(&self, ordinal: usize) -> Result<etcd::Client, Failure> {
        if let Some(client) = self.members.lock().await.get(&ordinal) {
            return Ok(client.clone());
        }
        let pod = match self.reader.pod(&self.names, ordinal).await {
            Lookup::Found(pod) => pod,
            Lookup::Absent => {
                return Err(Failure::NotNow(format!("`{}` does not exist", self.names.pod(ordinal))));
            }
            Lookup::Failed(reason) => return Err(Failure::NotNow(reason)),
        };
        let operator = match pod.plain.contains(&Side::Client) {
            true => {
                let password = self.reader.root_password(&self.names).await.map_err(refused)?;
                Operator { password, credentials: None }
            }
            false => Operator { credentials: Some(self.operator_credentials().await?), password: None },
        };
        let client = tunnel::client(&self.reader, &self.names, ordinal, &pod, &operator).map_err(refused)?;
        self.members.lock().await.insert(ordinal, client.clone());
        Ok(client)
    }

    /// Fails unless the operator certificate is for `root`. With any other user, enabling auth would lock
    /// this tool out.
    pub(super) async fn require_root_certificate(&self) -> Result<(), Failure> {
        let certificate = self.operator_credentials().await?.certificate_pem;
        match pki::facts(certificate.as_bytes(), None, None) {
            Ok(facts) if facts.subject == ROOT => Ok(()),
            Ok(facts) => Err(refused(format!(
                "the certificate in `{}` is for the user `{}`, but must be for `{ROOT}`",
                self.names.operator_secret(),
                facts.subject
            ))),
            Err(error) => Err(refused(error)),
        }
    }

    /// The operator certificate with its key. It is read from its Secret on first use, and again after this run has
    /// issued a certificate.
    async fn operator_credentials(&self) -> Result<Credentials, Failure> {
        let mut cached = self.credentials.lock().await;
        if let Some(credentials) = cached.as_ref() {
            return Ok(credentials.clone());
        }
        match self.reader.credentials(&self.names).await {
            Lookup::Found(credentials) => Ok(cached.insert(credentials).clone()),
            Lookup::Absent => {
                Err(Failure::NotNow(format!("`{}` does not exist yet", self.names.operator_secret())))
            }
            Lookup::Failed(reason) => Err(refused(reason)),
        }
    }
}
