//! Decides which certificates to issue, and why.
//!
//! A leaf certificate is renewed when it is about to expire, its names change, or it does not match its CA. No
//! member has to restart, because etcd reloads the certificate for each handshake
//! (<https://github.com/etcd-io/etcd/issues/11555>).
//!
//! A CA keeps its key when it is renewed, because members only load CAs at startup. It is renewed early enough
//! that it does not shorten any leaf's lifetime. The leaf Secrets then hold both the old and the new CA
//! certificate.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use jiff::Timestamp;

use super::{recovery, revocation, rotation};
use crate::{
    desired::{Desired, SecretRequest, is_our_secret_key},
    plan::{
        Blocked, Code, IssueReason,
        model::facts::{certificate_in, is_missing_or_empty},
    },
    value::{
        binding,
        certificate::{Ca, Facts, Request, Side, Usage},
        object::{Kind, ObjectKey},
        repair::{MAY, Repair},
    },
    world::observed::{Live, Lookup},
};

/// What to do about one Secret's certificate.
#[derive(Debug, PartialEq)]
pub enum Verdict {
    /// Leave the certificate as it is.
    Good,
    /// Issue a new certificate for the given reason.
    Issue(IssueReason),
    /// Block the plan, because the user has to resolve the problem.
    Stop(Blocked),
}

/// The inputs for deciding whether a certificate must be issued.
#[derive(Clone, Copy)]
pub struct CertificateChecker<'a> {
    /// The objects that the stack file asks for.
    pub desired: &'a Desired,
    /// The objects read from Kubernetes.
    pub live: &'a Live,
    /// The public key hashes of the CAs to rotate.
    pub rotate: &'a BTreeMap<Side, String>,
    /// Whether members have already started with the current CAs, and so depend on them.
    pub bootstrapped: bool,
    /// The current time.
    pub now: Timestamp,
}

impl CertificateChecker<'_> {
    /// Decides whether the certificate in this Secret must be issued.
    pub fn judge(self, secret: &SecretRequest) -> Verdict {
        let CertificateChecker { desired, live, bootstrapped, .. } = self;
        if let Some(source) = &secret.copy_of {
            return self.judge_imported_ca(secret, source);
        }
        let ca = secret.ca.as_ref();
        let ca = ca.and_then(|key| desired.secrets.iter().find(|request| request.object.key == *key));
        match (live.objects.get(&secret.object.key), ca) {
            (Some(Lookup::Absent) | None, None) if bootstrapped => Verdict::Stop(lost_ca_reason(secret)),
            (Some(Lookup::Absent) | None, _) => Verdict::Issue(self.reason_to_create(secret)),
            (Some(Lookup::Failed(_)), _) => Verdict::Good,
            // A run was interrupted between creating the Secret and filling it.
            (Some(Lookup::Found(_)), None)
                if !bootstrapped && is_missing_or_empty(&secret.object.key, live) =>
            {
                Verdict::Issue(self.reason_to_create(secret))
            }
            (Some(Lookup::Found(_)), None) => match usable_certificate(secret, live) {
                Ok(certificate) => self.judge_generated_ca(secret, certificate),
                Err(why) => Verdict::Stop(broken_ca_reason(secret, &why)),
            },
            (Some(Lookup::Found(_)), Some(ca)) => self.judge_leaf(secret, ca),
        }
    }

    fn reason_to_create(self, secret: &SecretRequest) -> IssueReason {
        recovery::reason_to_restore_ca(self.desired, self.live, &secret.object.key)
            .unwrap_or(IssueReason::Missing)
    }

    /// Decides whether an imported CA must be copied from the Secret `source`.
    fn judge_imported_ca(self, secret: &SecretRequest, source: &ObjectKey) -> Verdict {
        let live = self.live;
        let ours = usable_certificate(secret, live).ok();
        let refused = |why: &str| {
            Verdict::Stop(
                Blocked::because(
                    Code::ImportedCa,
                    format!("`{source}` cannot be the CA for clients: {why}"),
                    "`tls.crt` must hold a valid CA certificate, and `tls.key` must hold its unencrypted \
                     private key",
                )
                .with_stack_key("tls.ca"),
            )
        };
        let Some(theirs) = live.secrets.get(source) else {
            // The source Secret is no longer needed once the CA has been copied.
            return if ours.is_some() { Verdict::Good } else { refused("it does not exist") };
        };
        let facts = match &theirs.certificate {
            None => return refused("it has no `tls.crt`"),
            Some(Err(reason)) => return refused(reason),
            Some(Ok(facts)) => facts,
        };
        let name = theirs.trusts.first().map_or(&facts.subject, |own| &own.name);
        let next = rotation::incoming_ca(live, &secret.object.key);
        match ours {
            _ if facts.usage != Usage::Ca => refused("it is not a CA certificate"),
            _ if !facts.key_matches => refused("the private key does not match the certificate"),
            _ if facts.not_after <= self.now => refused("the certificate has expired"),
            None => Verdict::Issue(IssueReason::Missing),
            // If we already have this certificate, copy it again only if the source Secret has gained its root CA.
            Some(ours)
                if ours.sha256 == facts.sha256 && (ours.signed_by.is_some() || facts.signed_by.is_none()) =>
            {
                Verdict::Good
            }
            // The current CA has expired and clients are already locked out, so skip the gradual rotation.
            Some(ours) if ours.not_after < self.now => {
                Verdict::Issue(IssueReason::Expiring(days_left(ours, self.now)))
            }
            Some(ours) if ours.key_sha256 == facts.key_sha256 => Verdict::Issue(IssueReason::Ca),
            Some(_) if next.is_some_and(|next| next.key_sha256 == facts.key_sha256) => Verdict::Good,
            Some(_) if next.is_some() => refused("the current CA is already being replaced"),
            Some(ours) if ours.subject == facts.subject => refused(
                "it has the same name as the current CA, but a different key. Members report their CAs \
                 only by name, so the two could not be told apart. Issue the new CA under another name",
            ),
            Some(_) => Verdict::Issue(IssueReason::Rotation(name.clone())),
        }
    }

    fn judge_generated_ca(self, secret: &SecretRequest, certificate: &Facts) -> Verdict {
        let left = days_left(certificate, self.now);
        let is_due = || rotation::is_due(self.live, self.rotate, &secret.object.key);
        match certificate {
            _ if left >= 0 && is_due() => {
                Verdict::Issue(IssueReason::Rotation(rotation::next_ca_name(&secret.request, certificate)))
            }
            // An intermediate CA can only be renewed by its parent CA.
            _ if certificate.issuer != certificate.subject => Verdict::Good,
            _ if certificate.not_before > self.now => {
                Verdict::Issue(IssueReason::NotYet(certificate.not_before))
            }
            _ if left < ca_renewal_threshold_days(self.desired) => {
                Verdict::Issue(IssueReason::Expiring(left))
            }
            _ => Verdict::Good,
        }
    }

    fn judge_leaf(self, secret: &SecretRequest, ca: &SecretRequest) -> Verdict {
        let CertificateChecker { desired, live, bootstrapped, now, .. } = self;
        let ca_verdict = self.judge(ca);
        // A leaf signed by the previous CA would not match the leaves that the new CA signs.
        if matches!(ca_verdict, Verdict::Issue(IssueReason::Missing | IssueReason::Stored { .. })) {
            return Verdict::Issue(IssueReason::Broken("its CA is recreated".to_owned()));
        }
        let trusts = live.secrets.get(&secret.object.key).map_or(&[][..], |facts| &facts.trusts);
        let current_ca = usable_certificate(ca, live).ok();
        let bundle_differs = current_ca
            .zip(trusts.first())
            .is_some_and(|(current_ca, first)| first.sha256 != current_ca.sha256);
        let trusts_current_key = current_ca
            .is_some_and(|current_ca| trusts.iter().any(|ca| ca.key_sha256 == current_ca.key_sha256));
        let replaces_expired_ca =
            ca.copy_of.is_some() && trusts.first().is_some_and(|old| old.not_after < now);
        // If the leaf names the current CA as its issuer but does not verify against `ca.crt`, then someone
        // replaced only `ca.crt`.
        let has_wrong_bundle = certificate_in(live, &secret.object.key)
            .zip(current_ca)
            .is_some_and(|(leaf, current_ca)| leaf.signed_by.is_none() && leaf.issuer == current_ca.subject);
        if bundle_differs && !trusts_current_key && bootstrapped && !replaces_expired_ca && !has_wrong_bundle
        {
            return Verdict::Stop(replaced_ca_reason(secret, ca));
        }
        let certificate = match usable_certificate(secret, live) {
            Ok(certificate) => certificate,
            Err(why) => return Verdict::Issue(IssueReason::Broken(why)),
        };
        let left = days_left(certificate, now);
        let names = describe_name_changes(&secret.request, certificate);
        let is_signer = |ca: &&Ca| certificate.signed_by.as_ref() == Some(&ca.key_sha256);
        let signer_expiry = trusts.iter().filter(is_signer).map(|ca| ca.not_after).max();
        // Only client Secrets include the root CA. The root might have been imported after their certificates were
        // issued.
        let root = current_ca
            .filter(|current_ca| current_ca.issuer != current_ca.subject)
            .and_then(|current_ca| current_ca.signed_by.as_ref());
        let lacks_root = ca.copy_of.is_some()
            && secret.request.usage == Usage::Client
            && root.is_some_and(|root| trusts.iter().all(|ca| ca.key_sha256 != *root));
        let is_renewed = bundle_differs || lacks_root || matches!(ca_verdict, Verdict::Issue(_));
        let changed = self
            .rotation_reason(ca, &ca_verdict, current_ca, trusts)
            .or_else(|| is_renewed.then_some(IssueReason::Ca));
        let reason = match (names, changed) {
            _ if bundle_differs && !trusts_current_key => {
                IssueReason::Broken("`ca.crt` is not this stack's CA".to_owned())
            }
            _ if revocation::is_revoked(desired, live, certificate) => {
                IssueReason::Broken("the current one is revoked".to_owned())
            }
            _ if revocation::is_secret_of_moving_client(&secret.object.key, desired, live) => {
                IssueReason::Broken("its client moves to another namespace".to_owned())
            }
            _ if certificate.not_before > now => IssueReason::NotYet(certificate.not_before),
            // Expiry takes priority over the next two reasons, because an expired certificate prevents querying the
            // members.
            (Some(text), _) if left >= 0 => IssueReason::Names(text),
            (_, Some(reason)) if left >= 0 => reason,
            // A leaf cannot outlive its CA, so renewing this leaf would not extend its validity.
            _ if matches!(ca_verdict, Verdict::Good) && signer_expiry <= Some(certificate.not_after) => {
                return Verdict::Good;
            }
            _ if left < i64::from(desired.stack.tls.renew_before_days) => IssueReason::Expiring(left),
            _ if secret.request.ends_with_ca && has_renewing_guard(desired, live) => IssueReason::Unguarded,
            _ => return Verdict::Good,
        };
        Verdict::Issue(reason)
    }

    /// Returns a reason to reissue a leaf if a pending or just finished CA rotation changes the CAs it must trust.
    fn rotation_reason(
        self,
        ca: &SecretRequest,
        ca_verdict: &Verdict,
        current_ca: Option<&Facts>,
        trusts: &[Ca],
    ) -> Option<IssueReason> {
        let has = |key: &String| trusts.iter().any(|ca| ca.key_sha256 == *key);
        match (ca_verdict, rotation::incoming_ca(self.live, &ca.object.key), current_ca) {
            (Verdict::Issue(reason @ IssueReason::Rotation(_)), _, _) => Some(reason.clone()),
            (_, Some(next), _) if !has(&next.key_sha256) => Some(IssueReason::Rotation(next.name.clone())),
            (_, None, Some(current_ca)) if trusts.first()?.key_sha256 != current_ca.key_sha256 => {
                Some(IssueReason::Rotation(current_ca.subject.clone()))
            }
            _ => None,
        }
    }
}

/// Whether the live guard may renew certificates, whatever the stack file now says.
fn has_renewing_guard(desired: &Desired, live: &Live) -> bool {
    let mandate = live.object(&desired.names.guard(Kind::ConfigMap));
    mandate.is_some_and(|mandate| mandate.body["data"][format!("{MAY}{}", Repair::Certificates)].is_string())
}

/// Returns how many days before its expiry a CA is renewed.
///
/// The renewal is normally early enough for every leaf to get its full lifetime. But a CA whose lifetime is barely
/// longer than a leaf's would then be renewed constantly. So the result is capped at the midpoint between `ca_days` and
/// `renew_before_days`.
fn ca_renewal_threshold_days(desired: &Desired) -> i64 {
    let tls = &desired.stack.tls;
    let [ca, leaf, before] = [tls.ca_days, tls.leaf_days, tls.renew_before_days].map(i64::from);
    (leaf + before).min((ca + before) / 2)
}

/// Returns the certificate in a Secret, or the reason why it is unusable.
fn usable_certificate<'a>(secret: &SecretRequest, live: &'a Live) -> Result<&'a Facts, String> {
    let facts = live.secrets.get(&secret.object.key).and_then(|facts| facts.certificate.as_ref());
    match facts {
        None => Err("the Secret holds no `tls.crt`".to_owned()),
        Some(Err(reason)) => Err(reason.clone()),
        Some(Ok(facts)) if !facts.key_matches => {
            Err("the private key does not match the certificate".to_owned())
        }
        Some(Ok(facts)) if facts.usage == Usage::Server => Err("it is for servers only".to_owned()),
        // An intermediate CA can sign even if its root CA is not in the Secret.
        Some(Ok(facts)) if secret.ca.is_none() && facts.issuer != facts.subject => Ok(facts),
        Some(Ok(facts)) if facts.signed_by.is_none() => Err("the CA in `ca.crt` did not sign it".to_owned()),
        Some(Ok(facts)) => Ok(facts),
    }
}

/// Lists the Secret's data keys that are not part of its certificate or binding. If this tool owns the whole
/// Secret, issuing a certificate would delete those keys.
pub fn describe_unrelated_keys(key: &ObjectKey, live: &Live) -> Option<String> {
    let keys = live.secrets.get(key)?.keys.iter();
    let is_mounted =
        live.object(key).and_then(binding::secret_copy_key_from_annotation).as_ref() == Some(key);
    let others: Vec<String> = keys
        .filter(|name| !is_our_secret_key(name))
        .filter(|name| !is_mounted || !binding::KEYS.contains(&name.as_str()))
        .map(|name| format!("`{name}`"))
        .collect();
    (!others.is_empty()).then(|| others.join(", "))
}

/// Returns the number of whole days until the certificate expires, which is negative if it has expired.
pub fn days_left(facts: &Facts, now: Timestamp) -> i64 {
    days_until(facts.not_after, now)
}

/// Returns the number of days from `now` to `then`, rounded down.
pub fn days_until(then: Timestamp, now: Timestamp) -> i64 {
    (then.as_second() - now.as_second()).div_euclid(24 * 60 * 60)
}

/// Describes how the requested subject and SANs differ from the certificate's. Returns `None` if they match.
fn describe_name_changes(wanted: &Request, has: &Facts) -> Option<String> {
    let names = |dns: &BTreeSet<String>, ips: &BTreeSet<IpAddr>| -> BTreeSet<String> {
        dns.iter().cloned().chain(ips.iter().map(ToString::to_string)).collect()
    };
    let want = names(&wanted.dns_names, &wanted.ip_addresses);
    let have = names(&has.dns_names, &has.ip_addresses);
    let mut parts = Vec::new();
    if wanted.subject != has.subject {
        parts.push(match (wanted.subject.as_str(), has.subject.as_str()) {
            ("", old) => format!("drops the common name `{old}`"),
            (new, "") => format!("adds the common name `{new}`"),
            (new, old) => format!("subject `{new}` instead of `{old}`"),
        });
    }
    let list = |names: Vec<&String>| Vec::from_iter(names.into_iter().map(String::as_str)).join(", ");
    let added = list(want.difference(&have).collect());
    let removed = list(have.difference(&want).collect());
    if !added.is_empty() {
        parts.push(format!("adds {added}"));
    }
    if !removed.is_empty() {
        parts.push(format!("drops {removed}"));
    }
    (!parts.is_empty()).then(|| parts.join("; "))
}

fn lost_ca_reason(secret: &SecretRequest) -> Blocked {
    Blocked::because(
        Code::CaLost,
        format!("`{}` is gone. It held a CA that this cluster's certificates depend on", secret.object.key),
        "restore the Secret from a backup. If you have no backup, `--allow-new-certificates` creates a new \
         CA: running members restart together, and clients need new certificates. If another program \
         issued the certificates, add `[tls.existing]` back to the stack file",
    )
}

fn replaced_ca_reason(leaf: &SecretRequest, ca: &SecretRequest) -> Blocked {
    let leaf = &leaf.object.key;
    let ca = &ca.object.key;
    Blocked::because(
        Code::CaReplaced,
        format!("`{ca}` holds a different CA from the one that issued `{leaf}`"),
        format!(
            "restore the previous CA in `{ca}`: running members would reject certificates signed \
             by any other CA. If you are sure that the CA is correct and the certificate in `{leaf}` is \
             wrong, delete `{leaf}` and plan again. If the previous CA is lost, use \
             `--allow-new-certificates`"
        ),
    )
}

fn broken_ca_reason(secret: &SecretRequest, why: &str) -> Blocked {
    Blocked::because(
        Code::CaBroken,
        format!("`{}` cannot sign certificates: {why}", secret.object.key),
        "restore the Secret from a backup. If you have no backup, delete the Secret and use \
         `--allow-new-certificates`",
    )
}

/// Formats a certificate's expiry as a phrase such as "expires in 3 days".
pub fn end(days_left: i64) -> String {
    let plural = if days_left.abs() == 1 { "day" } else { "days" };
    match days_left {
        // Days are rounded down, so -1 means at most 24 hours ago.
        -1 => "expired within the last day".to_owned(),
        ..-1 => format!("expired {} days ago", -days_left),
        0.. => format!("expires in {days_left} {plural}"),
    }
}

/// Returns the plan's note that explains which certificate is issued and why.
pub fn describe_issuance(secret: &SecretRequest, reason: &IssueReason) -> String {
    let request = &secret.request;
    let names = request.dns_names.len() + request.ip_addresses.len();
    let names = match (request.usage, names) {
        (Usage::Ca, _) => "CA".to_owned(),
        (_, 0) => "client".to_owned(),
        (_, 1) => "1 name".to_owned(),
        (_, names) => format!("{names} names"),
    };
    let why = match reason {
        IssueReason::Missing => String::new(),
        IssueReason::Stored { file, .. } => return format!("restore the CA from `{file}`"),
        IssueReason::Expiring(left) => format!(", because it {}", end(*left)),
        IssueReason::NotYet(begins) => {
            format!(", because it is not valid before {}", begins.strftime("%Y-%m-%d %H:%M UTC"))
        }
        IssueReason::Names(text) => format!(", because its names change: {text}"),
        IssueReason::Ca => ", because its CA is renewed".to_owned(),
        IssueReason::Rotation(name) => format!(", because `{name}` replaces its CA"),
        IssueReason::Unguarded => ", because the guard no longer renews it".to_owned(),
        IssueReason::Broken(text) => format!(", because {text}"),
    };
    let subject = &request.subject;
    let lifetime = if request.ends_with_ca {
        "until its CA expires".to_owned()
    } else {
        format!("for {} days", request.days)
    };
    if let Some(source) = &secret.copy_of {
        let why = match reason {
            IssueReason::Expiring(left) => format!(", because the current one {}", end(*left)),
            IssueReason::Ca => ", because it has changed".to_owned(),
            IssueReason::Rotation(name) => {
                format!(", so that `{name}` can replace the current one")
            }
            _ => why,
        };
        return format!("copy the CA from `{source}`{why}");
    }
    match (request.usage, reason) {
        (Usage::Ca, IssueReason::Expiring(_) | IssueReason::NotYet(_)) => {
            format!("renew CA `{subject}` {lifetime}, with the same key{why}")
        }
        (Usage::Ca, IssueReason::Rotation(name)) => {
            format!("create CA `{name}` {lifetime}, to replace the current one")
        }
        _ if subject.is_empty() => {
            format!("issue a certificate without a common name, {names}, {lifetime}{why}")
        }
        _ => format!("issue certificate `{subject}`, {names}, {lifetime}{why}"),
    }
}
