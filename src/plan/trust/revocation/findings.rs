//! Says what a revocation does not cover, and what is wrong with the revocation list. `plan` and `status` share these
//! messages.

use jiff::Timestamp;

use super::{
    all_serials, belongs_to, client_ca, describe_clients, due, is_list_altered, is_list_missing,
    is_record_immutable, known_certificates, live_list, recorded_revocations, revoked_serials,
};
use crate::{
    desired::{Desired, parse_applied_stack, revocation as list},
    plan::{
        Blocked, Code, Command, Draft, Help, Intent, Verb, Warning, WarningCode,
        model::facts::certificate_in, trust::access::Subject,
    },
    value::{
        certificate::Side,
        message::{Message, message},
        reason::Phase,
        revocation::{ClientCertificate, RECORD_KEY},
    },
    world::observed::Live,
};

/// Adds the warnings about removed clients that may keep their access. Blocks the plan if the record cannot be read.
pub fn add_to_plan(plan: &mut Draft, desired: &Desired, live: &Live, now: Timestamp) {
    plan.blocked.extend(unreadable_record_blocker(desired, live));
    let due = due(desired, live);
    let unknown = describe_earlier_certificates(desired, live, &due, now).into_iter();
    let unknown = unknown
        .chain(describe_clients_without_serials(desired, live))
        .chain(describe_certificates_from_elsewhere(desired, live, &due));
    plan.warnings.extend(unknown.map(|text| WarningCode::SerialNumbersUnknown.warning(text)));
    let not_enforced = [
        describe_optional_certificates(desired, &due).map(Message::from),
        describe_own_list(desired, live, &due),
        describe_other_issuer(plan, desired).map(Message::from),
        describe_immutable_record(desired, live, &due).map(Message::from),
    ];
    plan.warnings.extend(
        not_enforced.into_iter().flatten().map(|text| WarningCode::RevocationIncomplete.warning(text)),
    );
}

/// Returns the warning of a plan that repairs the list, and cannot query the members until then.
pub fn repair_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let fault = describe_altered_list(desired, live).or_else(|| describe_missing_list(desired, live))?;
    Some(WarningCode::RevocationListBroken.warning(format!(
        "{fault}. This plan rebuilds the list, and the members load it within about two minutes. Plan again after that"
    )))
}

/// Describes a list that someone else has changed.
pub fn describe_altered_list(desired: &Desired, live: &Live) -> Option<String> {
    is_list_altered(desired, live).then(|| {
        format!(
            "`{}` does not hold the revocation list that this tool wrote: members refuse every new connection if they \
             cannot parse it, and may otherwise accept revoked clients",
            desired.names.revocation_list()
        )
    })
}

/// Describes a list that was deleted.
pub fn describe_missing_list(desired: &Desired, live: &Live) -> Option<String> {
    is_list_missing(desired, live).then(|| {
        format!(
            "the revocation list `{}` is missing, and no member's pod can start without it",
            desired.names.revocation_list()
        )
    })
}

/// Says until when the unrecorded certificates of clients that are already revoked may work.
pub fn describe_unrecorded_revoked_clients(
    desired: &Desired,
    live: &Live,
    now: Timestamp,
) -> Option<Message> {
    let revoked: Vec<ClientCertificate> = recorded_revocations(desired, live).cloned().collect();
    describe_earlier_certificates(desired, live, &revoked, now)
}

/// An earlier certificate of the same client was issued before the one that was found, so it normally expires first.
fn describe_earlier_certificates(
    desired: &Desired,
    live: &Live,
    revoked: &[ClientCertificate],
    now: Timestamp,
) -> Option<Message> {
    let ca = client_ca(desired, live)?;
    let may_have_valid_predecessor = |certificate: &&ClientCertificate| {
        certificate.was_unrecorded && certificate.not_after > now && ca.holds_ca(&certificate.signed_by)
    };
    let found: Vec<&ClientCertificate> = revoked.iter().filter(may_have_valid_predecessor).collect();
    let until = found.iter().map(|certificate| certificate.not_after).max()?;
    Some(message!(
        "an earlier release recorded no serial numbers, so any earlier certificate of {clients} is not \
         revoked. It may work until {until}, or longer if you have lowered `leaf_days`. {replace_ca}",
        clients = describe_clients(found),
        until = until.strftime("%Y-%m-%d"),
        replace_ca = describe_replacing_ca(desired)
    ))
}

/// Says that a removed client may hold a certificate that this install has never seen.
fn describe_certificates_from_elsewhere(
    desired: &Desired,
    live: &Live,
    due: &[ClientCertificate],
) -> Option<Message> {
    let origin = match (live.journal.found()?.access.unrecorded_before, desired.names.imported()) {
        _ if due.is_empty() => return None,
        (Some(recovered_at), _) => {
            format!(
                "was issued between the export of the CA and the recovery on {}",
                recovered_at.strftime("%Y-%m-%d")
            )
        }
        (None, Some(source)) => format!("was signed elsewhere with the CA in `{source}`"),
        (None, None) => return None,
    };
    Some(message!(
        "a certificate of {clients} that {origin} may be missing from the record, and is then not revoked. \
         {replace_ca}",
        clients = describe_clients(due),
        origin,
        replace_ca = describe_replacing_ca(desired)
    ))
}

/// Names the running members that have not restarted since a revocation, and says what still works on them.
pub fn describe_unenforced(desired: &Desired, live: &Live) -> Option<String> {
    let revoked = revoked_serials(desired, live);
    if desired.revocation_list.is_none() || revoked.is_empty() {
        return None;
    }
    let wanted = list::stamp_for(&revoked);
    let is_listed = live_list(desired, live).is_some_and(|found| list::serials_in(found) == revoked);
    let revisions = live.revisions.found()?;
    let mut accepting = Vec::new();
    let mut connected = Vec::new();
    for pod in live.pods.found()?.iter().filter(|pod| pod.phase == Phase::Running) {
        let Some(revision) = revisions.iter().find(|revision| pod.revision.as_ref() == Some(&revision.name))
        else {
            continue;
        };
        match list::stamp_of(&revision.template) {
            Some(stamp) if stamp == wanted => {}
            Some(_) if is_listed => connected.push(pod.name.as_str()),
            _ => accepting.push(pod.name.as_str()),
        }
    }
    let (members, effect) = if accepting.is_empty() {
        (connected, "keep the connections that it has open to")
    } else {
        (accepting, "still connect to")
    };
    (!members.is_empty()).then(|| {
        format!(
            "a revocation is not yet in force: the removed client can {effect} {} until `apply` has restarted \
             the members",
            members.join(", ")
        )
    })
}

/// Names the clients that this plan removes, and of which no certificate is known. Their Secrets are gone or hold a
/// certificate from another issuer.
fn describe_clients_without_serials(desired: &Desired, live: &Live) -> Option<Message> {
    let applied = parse_applied_stack(&live.journal.found()?.run.as_ref()?.stack)?;
    let until = certificate_in(live, &desired.names.client_ca())?.not_after;
    let known: Vec<ClientCertificate> = known_certificates(desired, live).collect();
    let removed = applied
        .tls
        .users
        .iter()
        .filter(|old| desired.stack.tls.users.iter().all(|user| user.name != old.name));
    let unknown = removed.filter(|old| !known.iter().any(|certificate| belongs_to(certificate, old)));
    let names =
        unknown.map(|old| format!("`{}`", old.name)).reduce(|list, name| format!("{list}, {name}"))?;
    Some(message!(
        "no certificate of {names} is known, so none is revoked. A certificate from this stack's CA may work until that \
         CA expires on {until}. {replace_ca}",
        names,
        until = until.strftime("%Y-%m-%d"),
        replace_ca = describe_replacing_ca(desired)
    ))
}

fn describe_replacing_ca(desired: &Desired) -> Message {
    let how = if desired.names.imported().is_some() || desired.stack.tls.existing.client.is_some() {
        "see docs/tls.md#rotating-your-own-ca".into()
    } else {
        let rotate = Command::apply(Intent { rotate: [Side::Client].into(), ..Intent::default() });
        message!("begin with {rotate}, and see docs/tls.md#the-client-ca", rotate)
    };
    message!("To end it sooner, replace the client CA: {how}", how)
}

fn describe_optional_certificates(desired: &Desired, due: &[ClientCertificate]) -> Option<String> {
    let is_optional = !desired.checks_certificates() || desired.stack.tls.accept_plain;
    (is_optional && !due.is_empty()).then(|| {
        format!(
            "{} can still connect, because this stack does not require client certificates",
            describe_clients(due)
        )
    })
}

/// Lists the serial numbers that the user's own list has to contain, if the plan adds any or drops this tool's list.
fn describe_own_list(desired: &Desired, live: &Live, due: &[ClientCertificate]) -> Option<Message> {
    if !list::has_own_list(&desired.stack) || due.is_empty() && live_list(desired, live).is_none() {
        return None;
    }
    let serials: Vec<String> = all_serials(desired, live).iter().map(ToString::to_string).collect();
    Some(message!(
        "the stack file sets its own `{option}`, which this tool does not manage. Removed clients can \
         connect until you add these serial numbers to that list and run {restart}: {serials}",
        option = list::OPTION,
        restart = Command::restart(),
        serials = serials.join(", ")
    ))
}

/// With `[tls.existing]`, deleting an etcd user is how a client is removed.
fn describe_other_issuer(plan: &Draft, desired: &Desired) -> Option<String> {
    desired.stack.tls.existing.client.as_ref()?;
    let deleted = plan.access.iter().filter_map(|change| match (&change.of, change.verb) {
        (Subject::User(name), Some(Verb::Delete)) => Some(format!("`{name}`")),
        _ => None,
    });
    let names = deleted.reduce(|list, name| format!("{list}, {name}"))?;
    Some(format!(
        "no certificate of {names} is revoked, because client certificates come from another issuer. Only auth keeps \
         their holders away from the keys"
    ))
}

fn describe_immutable_record(desired: &Desired, live: &Live, due: &[ClientCertificate]) -> Option<String> {
    (is_record_immutable(desired, live) && !due.is_empty()).then(|| {
        format!(
            "`{}` is immutable, so it cannot record serial numbers. Only the current certificate of {} is certain to be \
             revoked, and only until the stack is destroyed",
            desired.names.client_ca(),
            describe_clients(due)
        )
    })
}

/// Without the record, the plan could let revoked clients back in.
fn unreadable_record_blocker(desired: &Desired, live: &Live) -> Option<Blocked> {
    let why = client_ca(desired, live)?.clients.as_ref()?.as_ref().err()?;
    let key = desired.names.client_ca();
    let delete = Command::kubectl(["-n", &desired.names.namespace, "patch", "secret", &key.name]).args([
        "--type=merge",
        "-p",
        &format!(r#"{{"data":{{"{RECORD_KEY}":null}}}}"#),
    ]);
    Some(Blocked::because(
        Code::CaBroken,
        format!("`{RECORD_KEY}` in `{key}` records the revoked clients, but cannot be read: {why}"),
        Help::with_last_resort(
            "use the version of etcdctl-stack that wrote the record, or restore the Secret from a backup",
            "you have no backup",
            message!("delete the record with {delete}. An existing revocation list is kept", delete),
        ),
    ))
}
