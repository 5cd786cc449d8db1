//! Which certificates to issue, and why.
//!
//! A leaf is renewed when it is about to expire, when its names changed or when it does
//! not match its authority: etcd reads it again at each handshake, so no member restarts
//! (<https://github.com/etcd-io/etcd/issues/11555>).
//!
//! An authority keeps its key forever, because members trust no other until they restart.
//! It is renewed with that key early enough that no leaf's lifetime is cut short, and its
//! leaves get the new certificate alongside the old one.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use jiff::Timestamp;

use super::rotation;
use crate::{
    desired::{CERTIFICATE_KEYS, Desired, SecretRequest},
    plan::{Blocked, Code, IssueReason, model::facts::certificate_in},
    value::{
        binding,
        certificate::{Authority, Facts, Request, Side, Usage},
        object::ObjectKey,
        shell::{backquoted, inert},
    },
    world::observed::{Live, Lookup},
};

/// What to do about one Secret's certificate.
#[derive(Debug, PartialEq)]
pub enum Verdict {
    /// Nothing.
    Good,
    /// Issue it, for this reason.
    Issue(IssueReason),
    /// A person has to decide.
    Stop(Blocked),
}

/// What certificates are judged by.
#[derive(Clone, Copy)]
pub struct Judge<'a> {
    /// What is wanted.
    pub desired: &'a Desired,
    /// What is there.
    pub live: &'a Live,
    /// The keys of authorities to replace.
    pub rotate: &'a BTreeMap<Side, String>,
    /// Whether members have started with the authorities.
    pub bootstrapped: bool,
    /// The current time.
    pub now: Timestamp,
}

impl Judge<'_> {
    /// Judges one certificate.
    pub fn judge(self, secret: &SecretRequest) -> Verdict {
        let Judge { desired, live, bootstrapped, .. } = self;
        if let Some(source) = &secret.copy_of {
            return self.judge_copy(secret, source);
        }
        let authority = secret.authority.as_ref();
        let authority = authority.and_then(|key| desired.secrets.iter().find(|one| one.object.key == *key));
        match (live.objects.get(&secret.object.key), authority) {
            (Some(Lookup::Absent) | None, None) if bootstrapped => Verdict::Stop(lost_authority(secret)),
            (Some(Lookup::Absent) | None, _) => Verdict::Issue(IssueReason::Missing),
            (Some(Lookup::Failed(_)), _) => Verdict::Good,
            // A run was interrupted between creating the Secret and filling it.
            (Some(Lookup::Found(_)), None) if !bootstrapped && holds_nothing(&secret.object.key, live) => {
                Verdict::Issue(IssueReason::Missing)
            }
            (Some(Lookup::Found(_)), None) => match certificate(secret, live) {
                Ok(certificate) => self.judge_authority(secret, certificate),
                Err(why) => Verdict::Stop(broken_authority(secret, &why)),
            },
            (Some(Lookup::Found(_)), Some(authority)) => self.judge_leaf(secret, authority),
        }
    }

    /// Judges an authority that is a copy of the one in another Secret.
    fn judge_copy(self, secret: &SecretRequest, source: &ObjectKey) -> Verdict {
        let live = self.live;
        let ours = certificate(secret, live).ok();
        let refused = |why: &str| {
            Verdict::Stop(Blocked::because(
                    Code::ImportedAuthority,
                    format!("`{source}` cannot be the CA for clients: {why}"),
                    "`tls.crt` must hold a valid CA certificate, and `tls.key` its private key without a password",
                ).about("tls.ca"))
        };
        let Some(theirs) = live.secrets.get(source) else {
            // The copy is all that is needed.
            return if ours.is_some() { Verdict::Good } else { refused("it does not exist") };
        };
        let facts = match &theirs.certificate {
            None => return refused("it has no `tls.crt`"),
            Some(Err(reason)) => return refused(reason),
            Some(Ok(facts)) => facts,
        };
        let name = theirs.trusts.first().map_or(&facts.subject, |own| &own.name);
        let next = rotation::next(live, &secret.object.key);
        match ours {
            _ if facts.usage != Usage::Authority => refused("it is not a CA certificate"),
            _ if !facts.key_matches => refused("the private key does not match the certificate"),
            _ if facts.not_after <= self.now => refused("the certificate has expired"),
            None => Verdict::Issue(IssueReason::Missing),
            // Its root may have been added since.
            Some(ours)
                if ours.sha256 == facts.sha256 && (ours.signed_by.is_some() || facts.signed_by.is_none()) =>
            {
                Verdict::Good
            }
            // Clients are already cut off, so there is nothing to hand over gradually.
            Some(ours) if ours.not_after < self.now => {
                Verdict::Issue(IssueReason::Expiring(days_left(ours, self.now)))
            }
            Some(ours) if ours.key_sha256 == facts.key_sha256 => Verdict::Issue(IssueReason::Authority),
            Some(_) if next.is_some_and(|next| next.key_sha256 == facts.key_sha256) => Verdict::Good,
            Some(_) if next.is_some() => refused("the current CA is already being replaced"),
            Some(ours) if ours.subject == facts.subject => refused(
                "it has the same name as the current CA, but a different key. Members report their CAs \
                 only by name, so the two could not be told apart: issue it under another name",
            ),
            Some(_) => Verdict::Issue(IssueReason::Rotation(name.clone())),
        }
    }

    fn judge_authority(self, secret: &SecretRequest, certificate: &Facts) -> Verdict {
        let left = days_left(certificate, self.now);
        let is_due = || rotation::is_due(self.live, self.rotate, &secret.object.key);
        match certificate {
            _ if left >= 0 && is_due() => {
                Verdict::Issue(IssueReason::Rotation(rotation::successor(&secret.request, certificate)))
            }
            // Not self-signed: it is renewed by the authority above it.
            _ if certificate.issuer != certificate.subject => Verdict::Good,
            _ if certificate.not_before > self.now => {
                Verdict::Issue(IssueReason::NotYet(certificate.not_before))
            }
            _ if left < due(self.desired) => Verdict::Issue(IssueReason::Expiring(left)),
            _ => Verdict::Good,
        }
    }

    fn judge_leaf(self, secret: &SecretRequest, authority: &SecretRequest) -> Verdict {
        let Judge { desired, live, bootstrapped, now, .. } = self;
        let signer = self.judge(authority);
        // Signed by the previous authority, it would not match the other leaves.
        if signer == Verdict::Issue(IssueReason::Missing) {
            return Verdict::Issue(IssueReason::Broken("its CA is recreated".to_owned()));
        }
        let trusts = live.secrets.get(&secret.object.key).map_or(&[][..], |facts| &facts.trusts);
        let signs = certificate(authority, live).ok();
        let is_another = signs.zip(trusts.first()).is_some_and(|(signs, first)| first.sha256 != signs.sha256);
        let is_known = signs.is_some_and(|signs| trusts.iter().any(|one| one.key_sha256 == signs.key_sha256));
        let is_copied_over =
            authority.copy_of.is_some() && trusts.first().is_some_and(|old| old.not_after < now);
        // If the leaf names the present CA as its issuer, and `ca.crt` did not sign it, only `ca.crt` was replaced.
        let has_wrong_bundle = certificate_in(live, &secret.object.key)
            .zip(signs)
            .is_some_and(|(leaf, signs)| leaf.signed_by.is_none() && leaf.issuer == signs.subject);
        if is_another && !is_known && bootstrapped && !is_copied_over && !has_wrong_bundle {
            return Verdict::Stop(replaced_authority(secret, authority));
        }
        let certificate = match certificate(secret, live) {
            Ok(certificate) => certificate,
            Err(why) => return Verdict::Issue(IssueReason::Broken(why)),
        };
        let left = days_left(certificate, now);
        let names = other_names(&secret.request, certificate);
        let signed_it = |one: &&Authority| certificate.signed_by.as_ref() == Some(&one.key_sha256);
        let signer_ends = trusts.iter().filter(signed_it).map(|one| one.not_after).max();
        // Only clients get the root, which may have been added to the authority later.
        let root =
            signs.filter(|signs| signs.issuer != signs.subject).and_then(|signs| signs.signed_by.as_ref());
        let lacks_root = authority.copy_of.is_some()
            && secret.request.usage == Usage::Client
            && root.is_some_and(|root| trusts.iter().all(|one| one.key_sha256 != *root));
        let is_renewed = is_another || lacks_root || matches!(signer, Verdict::Issue(_));
        let changed = self
            .rotation(authority, &signer, signs, trusts)
            .or_else(|| is_renewed.then_some(IssueReason::Authority));
        let reason = match (names, changed) {
            _ if is_another && !is_known => IssueReason::Broken("`ca.crt` is not this stack's CA".to_owned()),
            _ if certificate.not_before > now => IssueReason::NotYet(certificate.not_before),
            // If it has expired, say that instead: members cannot be asked with it.
            (Some(text), _) if left >= 0 => IssueReason::Names(text),
            (_, Some(reason)) if left >= 0 => reason,
            // No leaf outlives its authority: a renewed one would expire at the same time.
            _ if matches!(signer, Verdict::Good) && signer_ends <= Some(certificate.not_after) => {
                return Verdict::Good;
            }
            _ if left < i64::from(desired.stack.tls.renew_before_days) => IssueReason::Expiring(left),
            _ => return Verdict::Good,
        };
        Verdict::Issue(reason)
    }

    /// Whether a Secret must hold another authority, because one is about to be replaced or
    /// just was.
    fn rotation(
        self,
        authority: &SecretRequest,
        signer: &Verdict,
        signs: Option<&Facts>,
        trusts: &[Authority],
    ) -> Option<IssueReason> {
        let has = |key: &String| trusts.iter().any(|one| one.key_sha256 == *key);
        match (signer, rotation::next(self.live, &authority.object.key), signs) {
            (Verdict::Issue(reason @ IssueReason::Rotation(_)), _, _) => Some(reason.clone()),
            (_, Some(next), _) if !has(&next.key_sha256) => Some(IssueReason::Rotation(next.name.clone())),
            (_, None, Some(signs)) if trusts.first()?.key_sha256 != signs.key_sha256 => {
                Some(IssueReason::Rotation(signs.subject.clone()))
            }
            _ => None,
        }
    }
}

/// An authority with fewer days left than this is renewed, so that its end cuts no leaf
/// short. One that is barely valid for longer than its leaves is renewed halfway between
/// being new and the time its leaves are due for renewal.
fn due(desired: &Desired) -> i64 {
    let tls = &desired.stack.tls;
    let [ca, leaf, before] = [tls.ca_days, tls.leaf_days, tls.renew_before_days].map(i64::from);
    (leaf + before).min((ca + before) / 2)
}

/// The certificate in a Secret, or why it is unusable.
fn certificate<'a>(secret: &SecretRequest, live: &'a Live) -> Result<&'a Facts, String> {
    let facts = live.secrets.get(&secret.object.key).and_then(|facts| facts.certificate.as_ref());
    match facts {
        None => Err("the Secret holds no `tls.crt`".to_owned()),
        Some(Err(reason)) => Err(reason.clone()),
        Some(Ok(facts)) if !facts.key_matches => {
            Err("the private key does not match the certificate".to_owned())
        }
        Some(Ok(facts)) if facts.usage == Usage::Server => Err("it is for servers only".to_owned()),
        // An authority can sign without the root above it.
        Some(Ok(facts)) if secret.authority.is_none() && facts.issuer != facts.subject => Ok(facts),
        Some(Ok(facts)) if facts.signed_by.is_none() => Err("the CA in `ca.crt` did not sign it".to_owned()),
        Some(Ok(facts)) => Ok(facts),
    }
}

/// Whether a Secret is missing or has no keys.
fn holds_nothing(key: &ObjectKey, live: &Live) -> bool {
    match live.objects.get(key) {
        Some(Lookup::Found(_)) => live.secrets.get(key).is_none_or(|facts| facts.keys.is_empty()),
        Some(Lookup::Absent) | None => true,
        Some(Lookup::Failed(_)) => false,
    }
}

/// Keys in a Secret that do not belong to a certificate. Issuing one into a Secret that
/// is entirely ours would delete them.
pub fn other_keys(key: &ObjectKey, live: &Live) -> Option<String> {
    let keys = live.secrets.get(key)?.keys.iter();
    let is_mounted = live.object(key).and_then(binding::copy_of).as_ref() == Some(key);
    let others: Vec<String> = keys
        .filter(|name| !CERTIFICATE_KEYS.contains(&name.as_str()))
        .filter(|name| !is_mounted || !binding::KEYS.contains(&name.as_str()))
        .map(|name| format!("`{name}`"))
        .collect();
    (!others.is_empty()).then(|| others.join(", "))
}

/// Days until the certificate expires; negative once it has.
pub fn days_left(facts: &Facts, now: Timestamp) -> i64 {
    days_until(facts.not_after, now)
}

/// Whole days until then; negative once it has passed.
pub fn days_until(then: Timestamp, now: Timestamp) -> i64 {
    (then.as_second() - now.as_second()).div_euclid(24 * 60 * 60)
}

/// How the names differ, in words; `None` if they do not.
fn other_names(wanted: &Request, has: &Facts) -> Option<String> {
    let names = |dns: &BTreeSet<String>, ips: &BTreeSet<IpAddr>| -> BTreeSet<String> {
        dns.iter().cloned().chain(ips.iter().map(ToString::to_string)).collect()
    };
    let (want, have) =
        (names(&wanted.dns_names, &wanted.ip_addresses), names(&has.dns_names, &has.ip_addresses));
    let mut parts = Vec::new();
    if wanted.subject != has.subject {
        parts.push(match (wanted.subject.as_str(), has.subject.as_str()) {
            ("", old) => format!("drops the common name {}", backquoted(old)),
            (new, "") => format!("adds the common name {}", backquoted(new)),
            (new, old) => format!("subject {} instead of {}", backquoted(new), backquoted(old)),
        });
    }
    let list = |names: Vec<&String>| names.into_iter().map(|name| inert(name)).collect::<Vec<_>>().join(", ");
    let (added, removed) = (list(want.difference(&have).collect()), list(have.difference(&want).collect()));
    if !added.is_empty() {
        parts.push(format!("adds {added}"));
    }
    if !removed.is_empty() {
        parts.push(format!("drops {removed}"));
    }
    (!parts.is_empty()).then(|| parts.join("; "))
}

fn lost_authority(secret: &SecretRequest) -> Blocked {
    Blocked::because(
        Code::AuthorityLost,
        format!("`{}` is gone, but the cluster was bootstrapped with it", secret.object.key),
        "restore the Secret from a backup. Without one, `--allow-new-certificates` creates another CA: \
         running members restart together, and clients need new certificates. If another program issued the \
         certificates, put `[tls.existing]` back",
    )
}

fn replaced_authority(leaf: &SecretRequest, authority: &SecretRequest) -> Blocked {
    let (leaf, authority) = (&leaf.object.key, &authority.object.key);
    Blocked::because(
        Code::AuthorityReplaced,
        format!("`{authority}` holds a different CA from the one that issued `{leaf}`"),
        format!(
            "restore the previous CA in `{authority}`: running members trust only that one, and \
             would reject certificates signed by another. If you are sure that the CA is correct and \
             that `{leaf}` was replaced instead, delete `{leaf}` and plan again. If the previous one is lost, use \
             `--allow-new-certificates`"
        ),
    )
}

fn broken_authority(secret: &SecretRequest, why: &str) -> Blocked {
    Blocked::because(
        Code::AuthorityBroken,
        format!("`{}` cannot sign certificates: {why}", secret.object.key),
        "restore the Secret from a backup. Without one, delete it, and use `--allow-new-certificates`",
    )
}

/// When a certificate expires, in words that follow its name.
pub fn end(days_left: i64) -> String {
    let plural = if days_left.abs() == 1 { "day" } else { "days" };
    match days_left {
        // A day that has begun counts as a whole one.
        -1 => "expired within the last day".to_owned(),
        ..-1 => format!("expired {} days ago", -days_left),
        0.. => format!("expires in {days_left} {plural}"),
    }
}

/// What is issued, and why.
pub fn note(secret: &SecretRequest, reason: &IssueReason) -> String {
    let request = &secret.request;
    let names = request.dns_names.len() + request.ip_addresses.len();
    let names = match (request.usage, names) {
        (Usage::Authority, _) => "CA".to_owned(),
        (_, 0) => "client".to_owned(),
        (_, 1) => "1 name".to_owned(),
        (_, names) => format!("{names} names"),
    };
    let why = match reason {
        IssueReason::Missing => String::new(),
        IssueReason::Expiring(left) => format!(", because it {}", end(*left)),
        IssueReason::NotYet(begins) => {
            format!(", because it is not valid before {}", begins.strftime("%Y-%m-%d %H:%M UTC"))
        }
        IssueReason::Names(text) => format!(", because its names change: {text}"),
        IssueReason::Authority => ", because its CA is renewed".to_owned(),
        IssueReason::Rotation(name) => format!(", because {} replaces its CA", backquoted(name)),
        IssueReason::Broken(text) => format!(", because {text}"),
    };
    let (subject, days) = (&request.subject, request.days);
    if let Some(source) = &secret.copy_of {
        let why = match reason {
            IssueReason::Expiring(left) => format!(", because the current one {}", end(*left)),
            IssueReason::Authority => ", because it has changed".to_owned(),
            IssueReason::Rotation(name) => {
                format!(", so that {} can replace the current one", backquoted(name))
            }
            _ => why,
        };
        return format!("copy the CA from `{source}`{why}");
    }
    match (request.usage, reason) {
        (Usage::Authority, IssueReason::Expiring(_) | IssueReason::NotYet(_)) => {
            format!("renew CA `{subject}` for {days} days, with the same key{why}")
        }
        (Usage::Authority, IssueReason::Rotation(name)) => {
            format!("create CA `{name}` for {days} days, to replace the current one")
        }
        _ if subject.is_empty() => {
            format!("issue a certificate without a common name, {names}, for {days} days{why}")
        }
        _ => format!("issue certificate {}, {names}, for {days} days{why}", backquoted(subject)),
    }
}
