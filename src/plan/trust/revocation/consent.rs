//! Requires consent for a revocation, which cannot be undone, and for dropping the revocation list.

use std::collections::BTreeSet;

use super::{
    due, inherited::imported_certificates, is_list_in_use, is_list_missing, owner_of, revoked_serials,
};
use crate::{
    desired::{Desired, revocation as list},
    plan::{Action, Cost, Draft, WarningCode, model::safeguards::GivenUp},
    stack::User,
    value::{
        binding::secret_copy_key_from_annotation,
        object::{Kind, Named, ObjectKey},
        revocation::ClientCertificate,
        safeguard::Safeguard,
    },
    world::observed::{Live, journal::Ending},
};

/// Adds the costs and warnings of the plan's revocations. If the plan only resumes a run, they were already allowed.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live, is_resumed: bool) {
    check_dropped_list(plan, desired, live);
    let due = due(desired, live);
    let mut in_use = BTreeSet::new();
    for certificate in &due {
        let Some(step) = step_that_revokes(plan, desired, certificate) else { continue };
        in_use.extend(successor(certificate, desired, live).map(|user| mounted_secret(user, desired)));
        let cost =
            Cost::Deletion { object: Named { kind: Kind::Client, name: certificate.client().to_owned() } };
        if !is_resumed
            && needs_consent(plan, desired, live, certificate)
            && !plan.steps[step].costs.contains(&cost)
        {
            plan.steps[step].costs.push(cost);
        }
    }
    if let Some(secrets) =
        in_use.iter().map(|key| format!("`{key}`")).reduce(|list, key| format!("{list}, {key}"))
    {
        plan.warnings.push(WarningCode::ApplicationsMustRestart.warning(format!(
            "restart the applications that mount {secrets} after this run. Until they load their new certificate, \
             they are refused"
        )));
    }
}

/// An immutable CA Secret cannot record a revocation, so the step that applies the list counts instead.
fn step_that_revokes(plan: &Draft, desired: &Desired, certificate: &ClientCertificate) -> Option<usize> {
    let revokes = |action: &Action| matches!(action, Action::RevokeCertificates { certificates } if certificates.contains(certificate));
    plan.first_step_with(revokes).or_else(|| plan.step_that_applies(&desired.names.revocation_list()))
}

/// Returns the client in the stack file that gets a new certificate in place of this one.
fn successor<'a>(certificate: &ClientCertificate, desired: &'a Desired, live: &Live) -> Option<&'a User> {
    let secrets = secrets_of(certificate, desired, live);
    let takes_over = |user: &&User| {
        secrets.contains(&mounted_secret(user, desired)) || user.name == certificate.common_name
    };
    owner_of(certificate, desired).or_else(|| desired.stack.tls.users.iter().find(takes_over))
}

/// Returns the Secret that a certificate was issued into, and its copy in the application's namespace.
fn secrets_of(certificate: &ClientCertificate, desired: &Desired, live: &Live) -> Vec<ObjectKey> {
    let original = ObjectKey::new(Kind::Secret, &desired.names.namespace, &certificate.secret);
    let copy = live.object(&original).and_then(secret_copy_key_from_annotation);
    copy.into_iter().chain([original]).collect()
}

fn mounted_secret(user: &User, desired: &Desired) -> ObjectKey {
    user.mounted.clone().unwrap_or_else(|| desired.names.user_secret(user))
}

/// No consent is needed if the plan already needs it for deleting or emptying one of the client's Secrets. Nor is it
/// needed if a new stack only refuses what its CA's earlier stack has revoked.
fn needs_consent(plan: &Draft, desired: &Desired, live: &Live, certificate: &ClientCertificate) -> bool {
    let deleted = plan.grants().deleted_objects();
    // The allowance has no namespace, so it may be meant for another application's Secret of the same name.
    let stays =
        |key: &ObjectKey| desired.stack.tls.users.iter().any(|user| mounted_secret(user, desired) == *key);
    let deletes_secret = secrets_of(certificate, desired, live)
        .iter()
        .filter(|key| !stays(key))
        .any(|key| deleted.contains(&Named::from(key)));
    let is_inherited = plan.recorded.is_none()
        && imported_certificates(desired, live)
            .any(|other| other.is_revoked && other.serial == certificate.serial);
    !deletes_secret && !is_inherited
}

/// Requires consent if the members would stop refusing a certificate that they refuse now.
fn check_dropped_list(plan: &mut Draft, desired: &Desired, live: &Live) {
    if !is_list_in_use(desired, live) {
        return;
    }
    if let Some(end) = plan.resolved_intent.end {
        return check_forgotten_revocations(plan, desired, end);
    }
    let key = desired.names.revocation_list();
    let (message, written) = if is_list_lost(desired, live) {
        let message =
            format!("`{key}` is gone, and no record of all its serial numbers is left, so removed clients");
        (message, if desired.revocation_list.is_some() { key } else { desired.names.stateful_set() })
    } else if desired.revocation_list.is_none() {
        (format!("the members will stop using `{key}`, so removed clients"), desired.names.stateful_set())
    } else {
        return;
    };
    let step = plan.step_that_applies(&written);
    let message = format!("{message} may be able to connect again").into();
    plan.give_up(GivenUp { safeguard: Safeguard::Revocations, step, needs_consent: true, message });
}

/// With `[tls.existing]`, only the journal has the serial numbers after a `destroy`, while the CA lives on.
fn check_forgotten_revocations(plan: &mut Draft, desired: &Desired, end: Ending) {
    let step = plan.first_step_with(|action| *action == Action::DeleteRecords);
    if end == Ending::Destroy && desired.stack.tls.existing.client.is_some() && step.is_some() {
        let message = "nothing will be left of the revocation list, so removed clients can connect to a new \
                       cluster that trusts the same CA";
        plan.give_up(GivenUp {
            safeguard: Safeguard::Revocations,
            step,
            needs_consent: true,
            message: message.into(),
        });
    }
}

/// Whether the members' revocation list was deleted, and what is known to be revoked does not add up to that list.
pub fn is_list_lost(desired: &Desired, live: &Live) -> bool {
    let enforced = live
        .object(&desired.names.stateful_set())
        .and_then(|set| list::stamp_of(&set.body["spec"]["template"]));
    is_list_missing(desired, live) && enforced != Some(&list::stamp_for(&revoked_serials(desired, live)))
}
