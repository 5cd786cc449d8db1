//! Reads the Secrets that hold CAs and passwords, and issues certificates.

use super::{LiveWorld, snapshots::refused};
use crate::{
    clients::{
        kubernetes::Claimed,
        pki::{self, Signer},
    },
    engine::execute::{Failure, World as _},
    value::{
        access::SecretVersion,
        certificate::{Credentials, Request, Usage, Writes},
        object::{Kind, Object, ObjectKey},
        revocation::ClientCertificate,
    },
    world::observed::{Conflict, Lookup},
};

impl LiveWorld {
    /// Reads the certificate and the private key of a CA from its Secret.
    pub(super) async fn read_ca_secret(&self, key: &ObjectKey) -> Result<Credentials, Failure> {
        match self.writer.pair(key).await {
            Lookup::Found(credentials) => Ok(credentials),
            Lookup::Absent => Err(refused(format!("`{key}` does not exist"))),
            Lookup::Failed(reason) => Err(Failure::Unknown(reason)),
        }
    }

    /// Reads the password in a Secret. Refuses if the Secret no longer has the version that the plan saw.
    pub(super) async fn read_password_secret(
        &self,
        secret: &str,
        version: Option<&SecretVersion>,
    ) -> Result<String, Failure> {
        let key = ObjectKey::new(Kind::Secret, &self.names.namespace, secret);
        match self.reader.password(&key).await {
            Lookup::Found((facts, Some(password))) if Some(&facts.secret) == version => Ok(password),
            Lookup::Found(_) => Err(refused(format!("`{key}` has changed since the plan was made"))),
            Lookup::Absent => Err(refused(format!("`{key}` does not exist"))),
            Lookup::Failed(reason) => Err(Failure::Unknown(reason)),
        }
    }

    /// Implements [`World::issue`](crate::engine::execute::World::issue).
    pub(super) async fn issue_certificate(
        &self,
        object: &Object,
        request: &Request,
        ca: Option<&ObjectKey>,
        uid: Option<&str>,
        writes: Writes,
        take: &[Conflict],
    ) -> Result<(), Failure> {
        // Call `claim_secret` before signing anything, so that the write only succeeds at the version read
        // here.
        let claimed = self.writer.claim_secret(object, uid).await?;
        if writes == Writes::First && claimed.holds_a_certificate {
            return Ok(());
        }
        // Normally this CA signs the certificate. If the request is for a CA, this CA is copied instead.
        let named_ca = match ca {
            Some(key) => Some(self.read_ca_secret(key).await?),
            None => None,
        };
        let signer = match (writes, named_ca) {
            (Writes::ByNext, Some(ca)) if request.usage != Usage::Ca => Signer::ByNext(ca),
            (_, Some(ca)) if request.usage != Usage::Ca => Signer::Ca(ca),
            (Writes::First, copied) => Signer::Itself(copied),
            (Writes::Next, copied) => Signer::Next(self.read_ca_secret(&object.key).await?, copied),
            (Writes::TakesOver, _) => Signer::TakesOver(self.read_ca_secret(&object.key).await?),
            (Writes::Another | Writes::ByNext, copied) => {
                Signer::Again(self.read_ca_secret(&object.key).await?, copied)
            }
        };
        let issued = pki::certify(request, signer, self.now())
            .map_err(|error| refused(format!("cannot issue `{}`: {error}", request.subject)))?;
        let Some(issued) = issued else { return Ok(()) };
        if request.usage == Usage::Client && self.names.is_application_secret(&object.key) {
            let facts =
                pki::facts(issued.certificate_pem.as_bytes(), None, Some(issued.ca_pem.as_bytes())).ok();
            let certificate = facts.and_then(|facts| ClientCertificate::issued(&object.key.name, &facts));
            self.record_certificates(certificate.as_slice()).await?;
        }
        self.write_credentials(object, issued, &claimed, take).await
    }

    /// Writes a certificate, its key and its CAs to the Secret that was claimed.
    pub(super) async fn write_credentials(
        &self,
        object: &Object,
        Credentials { ca_pem, certificate_pem, key_pem, next }: Credentials,
        claimed: &Claimed,
        take: &[Conflict],
    ) -> Result<(), Failure> {
        let next = next.map(|next| [("next.crt", next.certificate_pem), ("next.key", next.key_pem)]);
        let values = [("ca.crt", ca_pem), ("tls.crt", certificate_pem), ("tls.key", key_pem)]
            .into_iter()
            .chain(next.into_iter().flatten())
            .map(|(key, value)| (key.to_owned(), value.into_bytes()));
        self.writer.put_secret(object, values.collect(), claimed, take).await?;
        // Drop the cached operator certificate, in case it was just renewed.
        *self.credentials.lock().await = None;
        self.members.lock().await.clear();
        Ok(())
    }
}
