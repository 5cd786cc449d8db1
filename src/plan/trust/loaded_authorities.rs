//! Which authorities the running members have loaded.
//!
//! etcd reads its authorities only when it starts, and names them in each TLS handshake,
//! one for each certificate. While an authority is being renewed there are two with the
//! same key, and a member that has only loaded the older one works for as long as that is
//! valid. While one is being replaced by another, members must load both.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use super::{
    certificates::{Judge, Verdict},
    fit, rotation,
};
use crate::{
    desired::Desired,
    plan::{IssueReason, model::facts::certificate_in},
    value::certificate::{Authority, Handshake, Side},
    world::observed::Observed,
};

/// Members that must restart to load other authorities.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Outlived {
    /// They refuse every new connection, because what they have loaded is not valid or did
    /// not sign the certificates in use.
    pub refusing: BTreeSet<usize>,
    /// What they have loaded expires within the renewal period, or is not what everybody
    /// trusts.
    pub soon: BTreeSet<usize>,
}

/// The members that have loaded an authority that expires soon, is not valid, or is not in
/// use. `rotate` has the keys of authorities to replace.
pub fn outlived(
    desired: &Desired,
    observed: &Observed,
    rotate: &BTreeMap<Side, String>,
    now: Timestamp,
) -> Outlived {
    let before = SignedDuration::from_hours(24 * i64::from(desired.stack.tls.renew_before_days));
    let mut all = Outlived::default();
    let judge = Judge { desired, live: &observed.live, rotate, bootstrapped: true, now };
    for side in Side::BOTH {
        let Some(mounted) = Mounted::of(judge, observed, side) else { continue };
        for (member, said) in &observed.handshakes {
            let pod = observed.live.pod(member).filter(|pod| !pod.terminating);
            let ordinal = pod.and_then(|pod| desired.names.ordinal_named(&pod.name));
            let (Some(ordinal), Some(said)) = (ordinal, said.get(&side)) else { continue };
            let loaded = mounted.loaded(said);
            if (said.refused.is_some() && mounted.is_good) || loaded.is_some_and(|one| !one.is_valid(now)) {
                all.refusing.insert(ordinal);
            } else if loaded.is_some_and(|one| one.not_after < now + before)
                || mounted.differs(said)
                || mounted.was_reissued(said, pod.and_then(|pod| pod.created), now)
            {
                all.soon.insert(ordinal);
            }
        }
    }
    all
}

/// What members would load if they started after this plan.
struct Mounted<'a> {
    authorities: &'a [Authority],
    /// Whether this plan renews the authority, so that there will be one more.
    is_renewed: bool,
    /// The names of all authorities that members should have loaded.
    names: BTreeSet<String>,
    /// Whether nothing is wrong with the certificate that was presented to members.
    is_good: bool,
    /// Whether another program keeps them.
    is_provided: bool,
}

impl<'a> Mounted<'a> {
    fn of(judge: Judge<'_>, observed: &'a Observed, side: Side) -> Option<Self> {
        let (live, names) = (&observed.live, &judge.desired.names);
        let request = |key| judge.desired.secrets.iter().find(|secret| secret.object.key == key);
        let Some(authority) = request(names.authority(side)) else {
            let held = live.secrets.get(&names.mounted(side))?;
            let presented = certificate_in(live, &names.presented(side))?;
            let fits = side == Side::Peer || fit::misfit(judge.desired, observed).is_none();
            return Some(Mounted {
                authorities: &held.trusts,
                is_renewed: false,
                names: held.trusts.iter().map(|one| one.name.clone()).collect(),
                is_good: presented.signed_by.is_some() && presented.not_after > judge.now && fits,
                is_provided: true,
            });
        };
        let verdict = judge.judge(authority);
        let key = &authority.object.key;
        let [leaf, own] = [&names.mounted(side), key].map(|key| live.secrets.get(key));
        let (leaf, own) = (leaf?, own?);
        let next = rotation::next(live, key);
        let present = certificate_in(live, key);
        let keys = [present.map(|present| &present.key_sha256), next.map(|next| &next.key_sha256)];
        let known = leaf.trusts.iter().chain(&own.trusts);
        let mut all: BTreeSet<String> =
            known.filter(|one| keys.contains(&Some(&one.key_sha256))).map(|one| one.name.clone()).collect();
        if let Verdict::Issue(IssueReason::Rotation(name)) = &verdict {
            all.insert(name.clone());
        }
        Some(Mounted {
            authorities: &leaf.trusts,
            is_renewed: matches!(verdict, Verdict::Issue(IssueReason::Expiring(_) | IssueReason::NotYet(_))),
            names: all,
            is_good: judge.judge(request(names.presented(side))?) == Verdict::Good,
            is_provided: false,
        })
    }

    /// Whether a member has loaded other authorities than it should have.
    fn differs(&self, said: &Handshake) -> bool {
        let accepts = said.accepts.as_ref().map(|names| names.iter().cloned().collect());
        !self.names.is_empty() && accepts.is_some_and(|accepts: BTreeSet<String>| accepts != self.names)
    }

    /// Whether another program has changed its authorities but kept their names, as cert-manager
    /// does. That shows only in their number, or in one being younger than the pod.
    fn was_reissued(&self, said: &Handshake, pod_created: Option<Timestamp>, now: Timestamp) -> bool {
        let (true, Some(loaded)) = (self.is_provided, &said.accepts) else { return false };
        let distinct: BTreeSet<&String> = self.authorities.iter().map(|one| &one.sha256).collect();
        let is_younger =
            |one: &Authority| one.is_valid(now) && pod_created.is_some_and(|pod| pod < one.not_before);
        loaded.len() != distinct.len() || self.authorities.iter().any(is_younger)
    }

    /// The newest certificate that a member has loaded of an authority of which it lacks a
    /// newer one.
    fn loaded(&self, said: &Handshake) -> Option<&'a Authority> {
        let newest = self.authorities.first()?;
        let of_it = || self.authorities.iter().filter(|one| one.key_sha256 == newest.key_sha256);
        let loaded = said.accepts.iter().flatten().filter(|name| **name == newest.name).count();
        let lacks = (of_it().count() + usize::from(self.is_renewed)).checked_sub(loaded)?;
        // Those that it lacks are the newest.
        if lacks > 0 { of_it().nth(lacks - usize::from(self.is_renewed)) } else { None }
    }
}
