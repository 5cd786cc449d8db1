//! Converts recordings from the first release's layout to the current one.
//!
//! That release identified a CA by its certificate, and supported only one CA per Secret:
//!
//! ```text
//! authority_sha256: "174b"         ->  trusts: [the CA whose certificate is 174b]
//! signed_by_authority: true        ->  signed_by: the key of that CA
//! ```
//!
//! The first release did not record key hashes, so we substitute the certificate's hash. That is safe because plans
//! only compare key hashes with each other, and each CA had only one certificate at the time.

use jiff::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::value::certificate::{Ca, Facts};

/// Converts the `secrets` of a recording. Entries already in the current layout are unchanged.
pub fn upgrade_secrets_layout(recording: &mut Value) {
    let Some(secrets) = recording.get_mut("secrets").and_then(Value::as_object_mut) else { return };
    let certificates: Vec<Facts> =
        secrets.values().filter_map(|secret| Facts::deserialize(&secret["certificate"]["Ok"]).ok()).collect();
    for secret in secrets.values_mut() {
        let Some(trusted) = secret.as_object_mut().and_then(|fields| fields.remove("authority_sha256"))
        else {
            continue;
        };
        let trusts = trusted.as_str().map(|sha256| ca_with_certificate(sha256, &certificates));
        secret["trusts"] = json!(trusts.as_slice());
        if let Some(facts) = secret.pointer_mut("/certificate/Ok").and_then(Value::as_object_mut) {
            let is_signed = facts.remove("signed_by_authority") == Some(json!(true));
            facts.insert("signed_by".to_owned(), if is_signed { trusted } else { Value::Null });
            facts.insert("key_sha256".to_owned(), facts.get("sha256").cloned().unwrap_or_default());
        }
    }
}

/// Builds the CA with this certificate hash. If no Secret holds the certificate, the CA is assumed not to expire.
fn ca_with_certificate(sha256: &str, certificates: &[Facts]) -> Ca {
    let known = certificates.iter().find(|facts| facts.sha256 == sha256);
    Ca {
        name: known.map_or("an unknown authority", |facts| &facts.subject).to_owned(),
        sha256: sha256.to_owned(),
        key_sha256: sha256.to_owned(),
        not_before: known.map_or(Timestamp::UNIX_EPOCH, |facts| facts.not_before),
        not_after: known.map_or(Timestamp::MAX, |facts| facts.not_after),
    }
}
