//! Recordings in the layout of the first release, translated into today's.
//!
//! That release identified an authority by its certificate, and knew only one for each Secret:
//!
//! ```text
//! authority_sha256: "174b"         ->  trusts: [the authority whose certificate is 174b]
//! signed_by_authority: true        ->  signed_by: the key of that authority
//! ```
//!
//! It recorded no keys. Plans only compare them with each other, and no authority had two
//! certificates yet, so the hash of a certificate stands in for that of its key.

use jiff::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::value::certificate::{Authority, Facts};

/// Translates the `secrets` of a recording. Those in today's layout stay as they are.
pub fn translate(recording: &mut Value) {
    let Some(secrets) = recording.get_mut("secrets").and_then(Value::as_object_mut) else { return };
    let certificates: Vec<Facts> =
        secrets.values().filter_map(|secret| Facts::deserialize(&secret["certificate"]["Ok"]).ok()).collect();
    for secret in secrets.values_mut() {
        let Some(trusted) = secret.as_object_mut().and_then(|fields| fields.remove("authority_sha256"))
        else {
            continue;
        };
        let trusts = trusted.as_str().map(|sha256| authority(sha256, &certificates));
        secret["trusts"] = json!(trusts.as_slice());
        if let Some(facts) = secret.pointer_mut("/certificate/Ok").and_then(Value::as_object_mut) {
            let is_signed = facts.remove("signed_by_authority") == Some(json!(true));
            facts.insert("signed_by".to_owned(), if is_signed { trusted } else { Value::Null });
            facts.insert("key_sha256".to_owned(), facts.get("sha256").cloned().unwrap_or_default());
        }
    }
}

/// The authority with this certificate. If no Secret has it, nothing says that it has expired.
fn authority(sha256: &str, certificates: &[Facts]) -> Authority {
    let known = certificates.iter().find(|facts| facts.sha256 == sha256);
    Authority {
        name: known.map_or("an unknown authority", |facts| &facts.subject).to_owned(),
        sha256: sha256.to_owned(),
        key_sha256: sha256.to_owned(),
        not_before: known.map_or(Timestamp::UNIX_EPOCH, |facts| facts.not_before),
        not_after: known.map_or(Timestamp::MAX, |facts| facts.not_after),
    }
}
