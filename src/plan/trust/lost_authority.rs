//! An authority whose key is gone. Nothing can be handed over gradually then: everybody gets a
//! certificate of a new one at once, members restart together, and clients are refused until they
//! have theirs.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::{
    certificates::{Judge, Verdict},
    rotation,
};
use crate::{
    desired::{Desired, SecretRequest},
    plan::{
        Blocked, Code, Intent, IssueReason,
        model::{facts::recorded_cluster, given::Given},
    },
    value::{certificate::Side, object::ObjectKey},
    world::observed::{Intended, Live},
};

/// Whether `--allow-new-certificates` lifts this reason.
fn is_reason(reason: &Blocked) -> bool {
    reason.is(Code::AuthorityLost) || reason.is(Code::AuthorityReplaced)
}

/// The sides on which certificates do not go with an authority that this tool has.
fn lost(desired: &Desired, live: &Live, now: Timestamp) -> BTreeSet<Side> {
    let judge = Judge { desired, live, rotate: &BTreeMap::new(), bootstrapped: true, now };
    let is_stuck =
        |secret: &&SecretRequest| matches!(judge.judge(secret), Verdict::Stop(reason) if is_reason(&reason));
    desired.secrets.iter().filter(is_stuck).filter_map(|secret| side(desired, secret)).collect()
}

fn side(desired: &Desired, secret: &SecretRequest) -> Option<Side> {
    let authority = secret.authority.as_ref().unwrap_or(&secret.object.key);
    Side::BOTH.into_iter().find(|side| desired.names.authority(*side) == *authority)
}

/// Resolves the permission to the sides that need it now. If none does, it means nothing.
pub fn resolve(desired: &Desired, live: &Live, intent: &Intent, intended: &mut Intended, now: Timestamp) {
    let has_begun = live.journal.found().is_some_and(|journal| journal.founding.is_some())
        || live.object(&desired.names.bootstrap()).is_some();
    if intent.allow_new_certificates && (has_begun || !matches!(recorded_cluster(desired, live), Ok(None))) {
        intended.reissue.extend(lost(desired, live, now));
    }
}

/// Whether this certificate may be issued by another authority than members have loaded.
pub fn is_given_up(given: Given<'_>, secret: &SecretRequest) -> bool {
    side(given.desired, secret).is_some_and(|side| given.intended.reissue.contains(&side))
}

/// Whether this plan has yet to issue such certificates.
pub fn is_pending(given: Given<'_>) -> bool {
    let reissue = &given.intended.reissue;
    !reissue.is_empty() && !reissue.is_disjoint(&lost(given.desired, &given.observed.live, given.now))
}

/// Whether members that answer now will refuse this tool until they restart.
pub fn locks_us_out(intended: &Intended) -> bool {
    intended.reissue.contains(&Side::Client)
}

/// Whether the plan creates the authority for clients.
pub fn creates_client_authority(desired: &Desired, issues: &BTreeMap<ObjectKey, IssueReason>) -> bool {
    has_own_client_authority(desired)
        && issues.get(&desired.names.client_authority()) == Some(&IssueReason::Missing)
}

/// Whether the stack makes that authority itself.
pub fn has_own_client_authority(desired: &Desired) -> bool {
    let key = desired.names.client_authority();
    desired.secrets.iter().any(|secret| secret.object.key == key && secret.copy_of.is_none())
}

/// Whether the plan issues certificates under another authority than clients trust.
pub fn locks_clients_out(intended: &Intended, issues: &BTreeMap<ObjectKey, IssueReason>) -> bool {
    locks_us_out(intended) && !issues.is_empty()
}

/// What clients have to do if data that they know is served under a new authority.
pub fn what_clients_need(desired: &Desired) -> String {
    format!(
        "clients need new certificates, because the CA in `{}` is new. Afterwards, give the new \
         `ca.crt` and certificate to {}, and restart it: until then it cannot connect",
        desired.names.client_authority(),
        rotation::every_client(desired)
    )
}
