//! Keeps the record of client certificates complete, so that a later plan can revoke all of a client's certificates.
//!
//! `World::issue` records each new certificate before it is written. This module covers the certificates that an earlier
//! release has issued.

use super::{Halt, Run, World, until::SOON};
use crate::value::{object::ObjectKey, revocation::ClientCertificate};

impl<W: World> Run<'_, W> {
    /// If the object is a Secret with an unrecorded client certificate, records that certificate. Call this before the
    /// Secret is overwritten or deleted.
    pub(super) async fn record_certificate_in(&mut self, key: &ObjectKey) -> Result<(), Halt> {
        if !self.names.is_application_secret(key) {
            return Ok(());
        }
        let Some(Ok(facts)) = self.read_secret_facts(key).await?.and_then(|secret| secret.certificate) else {
            return Ok(());
        };
        let Some(secret) = self.read_live_object(key).await? else { return Ok(()) };
        let ca = self.read_secret_facts(&self.names.client_ca()).await?;
        match ca.and_then(|ca| ca.unrecorded_client(&secret, &facts)) {
            Some(certificate) => self.record_certificates(&[certificate]).await,
            None => Ok(()),
        }
    }

    /// Adds certificates to the record, or marks them as revoked.
    pub(super) async fn record_certificates(
        &mut self,
        certificates: &[ClientCertificate],
    ) -> Result<(), Halt> {
        self.retry_transient_failures(SOON, async |run| Ok(run.world.record_certificates(certificates).await))
            .await
    }
}
