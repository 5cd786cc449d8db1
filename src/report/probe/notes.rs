//! Notes on problems that can break an application even though the probe's read succeeds. They affect neither the
//! verdicts nor the exit code.

use std::{cmp::Reverse, collections::BTreeMap};

use crate::{
    value::{key::Key, vitals::Vitals},
    world::observed::{Members, Observed},
};

/// The maximum number of (gRPC method, status code) pairs to list.
const MAX_REFUSAL_KINDS: usize = 5;

/// Lists the requests that members refused between two observations, most frequent first. Returns `None` if there
/// were none. Only members whose metrics were read both times are counted.
pub fn refused_requests_note(before: &Observed, after: &Observed) -> Option<String> {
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
    let kinds: Vec<String> = increases
        .into_iter()
        .take(MAX_REFUSAL_KINDS)
        .map(|((method, code), count)| format!("{count} {method} with {code}{}", typical_cause(code)))
        .collect();
    (!kinds.is_empty()).then(|| {
        format!(
            "while the probe ran, members refused these requests (totals for all clients): {}",
            kinds.join(", ")
        )
    })
}

fn metrics_by_member(observed: &Observed) -> BTreeMap<&str, &Vitals> {
    let Members::Read(reading) = &observed.members else { return BTreeMap::new() };
    reading
        .vitals
        .iter()
        .filter_map(|(member, vitals)| Some((member.as_str(), vitals.as_ref().ok()?)))
        .collect()
}

/// Returns a typical cause for a gRPC status code whose name is not self-explanatory. See etcd's
/// `api/v3rpc/rpctypes/error.go`.
fn typical_cause(code: &str) -> &'static str {
    match code {
        "NotFound" => " (for example, an expired lease)",
        "OutOfRange" => " (for example, a compacted revision)",
        "ResourceExhausted" => " (for example, a full database)",
        _ => "",
    }
}

/// Returns a note that etcd has no keys under these prefixes, or `None` if the list is empty.
pub fn empty_prefixes_note(prefixes: &[Key]) -> Option<String> {
    let places =
        prefixes.iter().map(Key::under_prefix_phrase).reduce(|list, place| format!("{list} or{place}"))?;
    Some(format!(
        "etcd has no keys{places}. If it should have some, `etcdctl-stack changes FILE --deleted` shows what was deleted"
    ))
}
