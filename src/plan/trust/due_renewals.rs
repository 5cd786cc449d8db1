//! Lists the certificates that `apply` would renew. `plan --drift` fails for them, because its scheduled run may be
//! the only command that anyone still runs against a stack.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::certificates::{CertificateChecker, Verdict, describe_issuance};
use crate::{
    desired::{Desired, SecretRequest},
    plan::IssueReason,
    value::object::ObjectKey,
    world::observed::Live,
};

/// Returns the Secrets whose certificates `apply` would renew, each with the plan's description of that renewal. A
/// missing Secret has nothing to renew, and is left out.
pub fn due_renewals(desired: &Desired, live: &Live, now: Timestamp) -> BTreeMap<ObjectKey, String> {
    let checker = CertificateChecker { desired, live, rotate: &BTreeMap::new(), bootstrapped: true, now };
    let renewal = |secret: &SecretRequest| match checker.judge(secret) {
        Verdict::Good
        | Verdict::Stop(_)
        | Verdict::Issue(IssueReason::Missing | IssueReason::Stored { .. }) => None,
        Verdict::Issue(reason) => Some((secret.object.key.clone(), describe_issuance(secret, &reason))),
    };
    desired.secrets.iter().filter_map(renewal).collect()
}
