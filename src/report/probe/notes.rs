//! Notes on problems that can break an application even though the probe's read succeeds. They affect neither the
//! verdicts nor the exit code.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use jiff::Timestamp;

use super::{Attempt, Probing};
use crate::{
    plan::applications,
    report::{defragmentations, restarts},
    value::{
        access::Keys,
        command::Command,
        key::Key,
        message::{Message, message},
        metrics::MemberMetrics,
    },
    world::observed::{Members, Observed},
};

/// The maximum number of (gRPC method, status code) pairs to list.
const MAX_REFUSAL_KINDS: usize = 5;

/// A request that takes this long is reported. A lost DNS query is only repeated after five seconds.
const SLOW_REQUEST_SECONDS: u64 = 3;

/// What etcd logs if a token was issued before the last change to users or roles.
const OLD_TOKEN_ERROR: &str = "auth: revision in header is old";

/// Returns notes on the faults of the stack that a single gRPC read does not show: alarms, restarts,
/// defragmentations, and an HTTP API that does not work.
pub(super) fn stack_notes(
    Probing { desired, observed, status, .. }: Probing<'_>,
    now: Timestamp,
) -> Vec<Message> {
    let live = &observed.live;
    let mut notes = status.describe_alarms();
    notes.extend(restarts::warnings(live, now));
    notes.extend(restarts::notes(live, now));
    notes.extend(defragmentations::note(desired, observed, now));
    notes.extend(applications::disabled_gateway_note(desired, live));
    notes.extend(applications::missing_client_auth_note(desired, live));
    notes.into_iter().map(Message::from).collect()
}

/// Describes the slowest request that succeeded, if it was slow or had to look up its name again.
///
/// etcdctl shows when a lookup begins, but not when it ends. The time therefore includes the rest of the request.
pub(super) fn slow_request_note<'a>(attempts: impl Iterator<Item = &'a Attempt>) -> Option<String> {
    let timed = attempts.filter_map(|attempt| {
        let response = attempt.entries().into_iter().find(|entry| entry["header"].is_object())?;
        Some((response["seconds"].as_u64()?, response["lookups"].as_u64()?, attempt.target()))
    });
    let (seconds, lookups, target) =
        timed.filter(|(seconds, lookups, _)| *seconds >= SLOW_REQUEST_SECONDS || *lookups > 1).max()?;
    let attempts = if lookups > 1 { format!(" and {lookups} attempts") } else { String::new() };
    Some(format!(
        "looking up {target} and reading from it took {seconds} s{attempts}. Clients with shorter timeouts fail: \
         check the cluster's DNS server first, and then the network and the members' load"
    ))
}

/// Lists the requests that members refused between two observations, most frequent first. Returns `None` if there
/// were none. Only members whose metrics were read both times are counted.
///
/// `logged` holds the errors that members logged for requests in that time, or why no log could be read. `readable`
/// are the keys that the probe's user may read.
pub fn refused_requests_note(
    before: &Observed,
    after: &Observed,
    logged: &Result<BTreeSet<String>, String>,
    readable: &[Keys],
) -> Option<String> {
    let earlier = metrics_by_member(before);
    let samples: Vec<_> = metrics_by_member(after)
        .into_iter()
        .filter_map(|(member, later)| Some((*earlier.get(member)?, later)))
        .collect();
    if samples.is_empty() {
        return Some(
            "cannot check for refused requests, because the members' metrics could not be read".to_owned(),
        );
    }
    let mut increases: BTreeMap<&(String, String), u64> = BTreeMap::new();
    for (earlier, later) in samples {
        for (kind, count) in &later.refused {
            // A restart resets the counters, so the increase can be underestimated, but never overestimated.
            *increases.entry(kind).or_default() +=
                count.saturating_sub(earlier.refused.get(kind).copied().unwrap_or(0));
        }
    }
    let mut increases: Vec<_> = increases.into_iter().filter(|(_, count)| *count > 0).collect();
    increases.sort_by_key(|(_, count)| Reverse(*count));
    let has_code = |code: &str| increases.iter().any(|((_, refused), _)| refused == code);
    let ranges = if has_code("PermissionDenied") { describe_ranges(readable) } else { String::new() };
    // etcd also logs this error for its own health check, which has no token.
    let is_relevant = |error: &&String| *error != "invalid auth token" || has_code("Unauthenticated");
    let logged =
        logged.as_ref().map(|errors| BTreeSet::from_iter(errors.iter().filter(is_relevant).cloned()));
    let logged = describe_logged_errors(&logged.map_err(String::clone));
    let kinds: Vec<String> = increases
        .into_iter()
        .take(MAX_REFUSAL_KINDS)
        .map(|((method, code), count)| format!("{count} {method} with {code}{}", typical_cause(code)))
        .collect();
    (!kinds.is_empty()).then(|| {
        format!(
            "while the probe ran, members refused these requests (totals for all clients): {}{logged}{ranges}",
            kinds.join(", ")
        )
    })
}

fn describe_ranges(readable: &[Keys]) -> String {
    let ranges = Vec::from_iter(readable.iter().map(Keys::to_string));
    let ranges = if ranges.is_empty() { "nothing".to_owned() } else { ranges.join(", ") };
    format!(
        ". The probe's user may read: {ranges}. A request must lie wholly inside the ranges of its user, which \
         `[[auth.roles]]` sets"
    )
}

/// Returns sentences to append to the note. Empty if nothing was logged, since etcd does not log every refusal.
fn describe_logged_errors(logged: &Result<BTreeSet<String>, String>) -> String {
    let errors = match logged {
        Ok(errors) if errors.is_empty() => return String::new(),
        Ok(errors) => errors,
        Err(why) => return format!(". The members' logs may give the reason, but could not be read: {why}"),
    };
    let shown: Vec<String> =
        errors.iter().take(MAX_REFUSAL_KINDS).map(|error| format!("\"{error}\"")).collect();
    let mut text = format!(". The members logged {}", shown.join(", "));
    if errors.contains(OLD_TOKEN_ERROR) {
        text += ". A client's token is older than the last change to users or roles. That client must log in again, \
                 so restart it";
    }
    text
}

fn metrics_by_member(observed: &Observed) -> BTreeMap<&str, &MemberMetrics> {
    let Members::Read(etcd_state) = &observed.members else { return BTreeMap::new() };
    etcd_state
        .metrics
        .iter()
        .filter_map(|(member, metrics)| Some((member.as_str(), metrics.as_ref().ok()?)))
        .collect()
}

/// Returns a typical cause for a gRPC status code whose name is not self-explanatory. See etcd's
/// `api/v3rpc/rpctypes/error.go`.
fn typical_cause(code: &str) -> &'static str {
    match code {
        "NotFound" => " (for example, an expired lease)",
        "OutOfRange" => " (for example, a compacted revision)",
        "ResourceExhausted" => " (for example, a NOSPACE alarm)",
        _ => "",
    }
}

/// Returns a note that etcd has no keys under these prefixes, or `None` if the list is empty.
pub fn empty_prefixes_note(prefixes: &[Key]) -> Option<Message> {
    let places =
        prefixes.iter().map(Key::under_prefix_phrase).reduce(|list, place| format!("{list} or{place}"))?;
    Some(message!(
        "etcd has no keys{places}. If it should have some, {changes} shows what was deleted",
        places,
        changes = Command::tool("changes").arg("--deleted"),
    ))
}
