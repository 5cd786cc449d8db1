//! Checks that the certificates in the Secrets would work for a member that starts now. Running members are no proof,
//! because they might have loaded older certificates.
//!
//! A `Flaw` is a problem within one Secret. A `TrustMismatch` is a problem between the members' server Secret and
//! the operator Secret, which holds this tool's client certificate.
//!
//! For example, the server Secret is renewed from a new CA, while the operator Secret trusts only the old CA. Each
//! Secret is valid on its own, but this tool could not connect to a member that has restarted.

use std::fmt;

use jiff::Timestamp;

use crate::{
    value::{certificate::Facts, object::ObjectKey},
    world::observed::SecretFacts,
};

/// Why a TLS Secret cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Flaw {
    Missing,
    Unusable(String),
    Expired,
}

/// Returns the certificate in a Secret, or the reason why etcd could not use it now. Pass `None` if the Secret does
/// not exist.
pub fn usable(secret: Option<&SecretFacts>, now: Timestamp) -> Result<&Facts, Flaw> {
    let facts = require_complete(secret.ok_or(Flaw::Missing)?)?;
    if facts.not_after < now { Err(Flaw::Expired) } else { Ok(facts) }
}

/// The certificate in a Secret, if the Secret also has the matching key and the CA that signed it. Unlike `usable`,
/// this accepts a certificate that has expired.
pub fn require_complete(secret: &SecretFacts) -> Result<&Facts, Flaw> {
    let unusable = |why: &str| Err(Flaw::Unusable(why.to_owned()));
    match &secret.certificate {
        None => unusable("it holds no certificate"),
        Some(Err(reason)) => unusable(reason),
        Some(Ok(facts)) if !facts.key_matches => unusable("the private key does not match the certificate"),
        Some(Ok(_)) if secret.trusts.is_empty() => unusable("it has no CAs"),
        Some(Ok(facts)) if facts.signed_by.is_none() => unusable("none of its CAs signed the certificate"),
        Some(Ok(facts)) => Ok(facts),
    }
}

impl fmt::Display for Flaw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Flaw::Missing => "it does not exist",
            Flaw::Unusable(why) => why,
            Flaw::Expired => "the certificate has expired",
        })
    }
}

/// A Secret's identity and its parsed contents.
pub type Held<'a> = (&'a ObjectKey, &'a SecretFacts);

/// A trust mismatch: the certificate in one Secret is not signed by any CA in the other Secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustMismatch {
    /// The Secret whose certificate is refused.
    pub presented: ObjectKey,
    /// The Secret whose CAs did not sign the refused certificate.
    pub trusting: ObjectKey,
    /// Whether the mismatch is proven. If not, the certificate may still be trusted through intermediate CAs.
    pub is_certain: bool,
}

/// Which certificates are verified when a client connects to a member.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verification {
    ServerOnly,
    /// Members also verify client certificates.
    Mutual,
}

/// Looks for a trust mismatch between this tool and the members. The server certificate is always checked. The
/// operator certificate is only checked with [`Verification::Mutual`].
pub fn find_trust_mismatch(
    server: Held<'_>,
    operator: Held<'_>,
    verification: Verification,
) -> Option<TrustMismatch> {
    let trusts = |secret: &SecretFacts, key: &String| secret.trusts.iter().any(|ca| ca.key_sha256 == *key);
    let is_refused = |[(_, presented), (_, trusting)]: &[Held<'_>; 2]| {
        presented
            .readable_certificate()
            .and_then(|leaf| leaf.signed_by.as_ref())
            .is_some_and(|key| !trusts(trusting, key))
    };
    let is_mutual = verification == Verification::Mutual;
    let directions = is_mutual.then_some([operator, server]).into_iter().chain([[server, operator]]);
    let [(presented, _), (trusting, _)] = directions.into_iter().find(is_refused)?;
    let share_ca = server.1.trusts.iter().any(|ca| trusts(operator.1, &ca.key_sha256));
    let is_certain = !share_ca && is_signed_directly(server.1) && is_signed_directly(operator.1);
    Some(TrustMismatch { presented: presented.clone(), trusting: trusting.clone(), is_certain })
}

/// Whether the Secret's certificate was issued by one of the CAs in that Secret, with no intermediate CA between.
fn is_signed_directly(secret: &SecretFacts) -> bool {
    secret.readable_certificate().is_some_and(|leaf| {
        let mut signers = secret.trusts.iter().filter(|ca| leaf.signed_by.as_ref() == Some(&ca.key_sha256));
        signers.any(|signer| signer.name.contains(&leaf.issuer))
    })
}

impl TrustMismatch {
    /// Tells the user how to fix a trust mismatch.
    pub const HELP: &str = "issue the certificates in both Secrets from the same CA, or add both CAs to \
        the CA bundle of each Secret. A restart does not help";
}

impl fmt::Display for TrustMismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TrustMismatch { presented, trusting, .. } = self;
        write!(f, "no CA in `{trusting}` signed the certificate in `{presented}`")
    }
}

#[cfg(test)]
mod tests;
