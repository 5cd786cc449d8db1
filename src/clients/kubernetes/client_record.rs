//! Writes the record of client certificates, which is one key of the client CA's Secret.
//!
//! The write is a merge patch of that key alone, so it can never change the CA itself.

use jiff::Timestamp;
use serde_json::json;

use super::{Error, Writer, secret};
use crate::value::{
    object::ObjectKey,
    revocation::{ClientCertificate, ClientRecord, RECORD_KEY},
};

impl Writer {
    /// Adds certificates to the record in the CA's Secret `key`, or marks them as revoked.
    ///
    /// Does nothing if that Secret is immutable, because certificates must still be renewed. A plan that revokes a
    /// certificate warns about such a Secret.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if the Secret is gone, was modified meanwhile, or has a record that cannot be read.
    pub async fn record_client_certificates(
        &self,
        key: &ObjectKey,
        certificates: &[ClientCertificate],
        now: Timestamp,
    ) -> Result<(), Error> {
        let live = self.get_existing(key).await?;
        if live["immutable"] == true {
            return Ok(());
        }
        let stored = secret::decode_data(&live).remove(RECORD_KEY);
        let mut record = stored
            .map_or_else(|| Ok(ClientRecord::default()), |json| ClientRecord::parse(&json))
            .map_err(|why| Error::Stale(format!("`{RECORD_KEY}` in `{key}` cannot be read: {why}")))?;
        record.add(certificates, now);
        let patch = json!({
            "metadata": { "uid": live["metadata"]["uid"], "resourceVersion": live["metadata"]["resourceVersion"] },
            "data": secret::encode_data([(RECORD_KEY.to_owned(), record.to_json())].into()),
        });
        self.merge_into_existing(key, &patch).await
    }
}
