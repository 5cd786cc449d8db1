//! Works out which CAs the running members have loaded, and which members must restart to reload them.
//!
//! etcd loads its CAs only at startup, and lists one name per CA certificate in each TLS handshake. After a
//! renewal, a CA has two certificates with the same key, and a member that loaded only the older certificate
//! works until it expires. During a rotation, members must load both the old and the new CA.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use super::{
    certificates::{CertificateChecker, Verdict},
    mismatch, rotation,
};
use crate::{
    desired::Desired,
    plan::{IssueReason, model::facts::certificate_in},
    value::certificate::{Ca, Handshake, Side},
    world::observed::Observed,
};

/// The ordinals of the members that must restart to reload their CAs.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Outlived {
    /// Members that reject all new connections, because their loaded CA is invalid or did not sign the
    /// certificates in use.
    pub refusing: BTreeSet<usize>,
    /// Members whose loaded CAs expire within the renewal period, or differ from the CAs that they should trust.
    pub soon: BTreeSet<usize>,
}

/// Finds the members whose loaded CAs are expiring, invalid or out of date. `rotate` holds the public key
/// hashes of the CAs to rotate.
pub fn outlived(
    desired: &Desired,
    observed: &Observed,
    rotate: &BTreeMap<Side, String>,
    now: Timestamp,
) -> Outlived {
    let before = SignedDuration::from_hours(24 * i64::from(desired.stack.tls.renew_before_days));
    let mut all = Outlived::default();
    let checker = CertificateChecker { desired, live: &observed.live, rotate, bootstrapped: true, now };
    for side in Side::BOTH {
        let Some(mounted) = MountedCas::of(checker, observed, side) else { continue };
        for (member, handshake) in &observed.handshakes {
            let pod = observed.live.pod(member).filter(|pod| !pod.terminating);
            let ordinal = pod.and_then(|pod| desired.names.ordinal_named(&pod.name));
            let (Some(ordinal), Some(handshake)) = (ordinal, handshake.get(&side)) else { continue };
            let loaded = mounted.outdated_loaded_ca(handshake);
            if (handshake.refused.is_some() && mounted.presented_valid_certificate)
                || loaded.is_some_and(|ca| !ca.is_valid(now))
            {
                all.refusing.insert(ordinal);
            } else if loaded.is_some_and(|ca| ca.not_after < now + before)
                || mounted.has_unexpected_ca_names(handshake)
                || mounted.was_reissued(handshake, pod.and_then(|pod| pod.created), now)
            {
                all.soon.insert(ordinal);
            }
        }
    }
    all
}

/// The CAs that a member would load if it started after this plan was applied.
struct MountedCas<'a> {
    cas: &'a [Ca],
    /// Whether this plan renews the CA, which adds a certificate that is not yet in `cas`.
    is_renewed: bool,
    /// The names of all CAs that members should have loaded.
    names: BTreeSet<String>,
    /// Whether the certificate that this tool presented in the handshake is valid.
    presented_valid_certificate: bool,
    /// Whether the certificates are issued externally, through `[tls.existing]`.
    is_provided: bool,
}

impl<'a> MountedCas<'a> {
    fn of(checker: CertificateChecker<'_>, observed: &'a Observed, side: Side) -> Option<Self> {
        let live = &observed.live;
        let names = &checker.desired.names;
        let Some(ca) = checker.desired.secret(&names.ca(side)) else {
            let secret = live.secrets.get(&names.mounted(side))?;
            let presented = certificate_in(live, &names.presented(side))?;
            let fits =
                side == Side::Peer || mismatch::find_trust_mismatch(checker.desired, observed).is_none();
            return Some(MountedCas {
                cas: &secret.trusts,
                is_renewed: false,
                names: secret.trusts.iter().map(|ca| ca.name.clone()).collect(),
                presented_valid_certificate: presented.signed_by.is_some()
                    && presented.not_after > checker.now
                    && fits,
                is_provided: true,
            });
        };
        let verdict = checker.judge(ca);
        let key = &ca.object.key;
        let leaf = live.secrets.get(&names.mounted(side))?;
        let own = live.secrets.get(key)?;
        let next = rotation::incoming_ca(live, key);
        let present = certificate_in(live, key);
        let keys = [present.map(|present| &present.key_sha256), next.map(|next| &next.key_sha256)];
        let known = leaf.trusts.iter().chain(&own.trusts);
        let mut all: BTreeSet<String> =
            known.filter(|ca| keys.contains(&Some(&ca.key_sha256))).map(|ca| ca.name.clone()).collect();
        if let Verdict::Issue(IssueReason::Rotation(name)) = &verdict {
            all.insert(name.clone());
        }
        Some(MountedCas {
            cas: &leaf.trusts,
            is_renewed: matches!(verdict, Verdict::Issue(IssueReason::Expiring(_) | IssueReason::NotYet(_))),
            names: all,
            presented_valid_certificate: checker.judge(checker.desired.secret(&names.presented(side))?)
                == Verdict::Good,
            is_provided: false,
        })
    }

    /// Returns true if the CA names in a member's handshake differ from the expected names.
    fn has_unexpected_ca_names(&self, handshake: &Handshake) -> bool {
        let accepts = handshake.accepts.as_ref().map(|names| names.iter().cloned().collect());
        !self.names.is_empty() && accepts.is_some_and(|accepts: BTreeSet<String>| accepts != self.names)
    }

    /// Returns true if an external issuer such as cert-manager has changed the CAs but kept their names. The
    /// only signs are a different number of CA certificates, or a CA certificate that is newer than the pod.
    fn was_reissued(&self, handshake: &Handshake, pod_created: Option<Timestamp>, now: Timestamp) -> bool {
        if !self.is_provided {
            return false;
        }
        let Some(loaded) = &handshake.accepts else { return false };
        let distinct: BTreeSet<&String> = self.cas.iter().map(|ca| &ca.sha256).collect();
        let is_newer_than_pod =
            |ca: &Ca| ca.is_valid(now) && pod_created.is_some_and(|pod| pod < ca.not_before);
        loaded.len() != distinct.len() || self.cas.iter().any(is_newer_than_pod)
    }

    /// If a member has missed a CA renewal, returns the newest certificate that the member has loaded for that CA.
    fn outdated_loaded_ca(&self, handshake: &Handshake) -> Option<&'a Ca> {
        let newest = self.cas.first()?;
        let with_same_key = || self.cas.iter().filter(|ca| ca.key_sha256 == newest.key_sha256);
        let loaded = handshake.accepts.iter().flatten().filter(|name| **name == newest.name).count();
        let missing = (with_same_key().count() + usize::from(self.is_renewed)).checked_sub(loaded)?;
        // The bundle is sorted newest first, so skip the certificates that the member has not loaded.
        if missing > 0 { with_same_key().nth(missing - usize::from(self.is_renewed)) } else { None }
    }
}
