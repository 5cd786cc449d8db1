//! Reports members that share a zone although the nodes offer a better spread. This is only a note, because the
//! cluster is healthy.

use std::collections::BTreeMap;

use crate::world::{observed::Live, roster::Roster};

/// With fewer zones, losing one can cost the quorum however the members are spread.
const MIN_ZONES: usize = 3;

/// Returns a note if one zone has at least two more members than another.
pub fn note(live: &Live, roster: &Roster<'_>) -> Option<String> {
    let zones = live.nodes.found()?.iter().filter_map(|node| node.zone.as_deref());
    let mut members: BTreeMap<&str, Vec<&str>> = zones.map(|zone| (zone, Vec::new())).collect();
    for member in roster.members() {
        if let Some(zone) = member.node.and_then(|node| node.zone.as_deref()) {
            members.entry(zone).or_default().push(&member.name);
        }
    }
    let (crowded, sharing) = members.iter().max_by_key(|(_, names)| names.len())?;
    let fewest = members.values().map(Vec::len).min()?;
    (members.len() >= MIN_ZONES && sharing.len() >= fewest + 2).then(|| {
        format!(
            "{} share the zone `{crowded}`, although the nodes span {} zones, so they would fail together. \
             To move a member, see \"Moving to another zone\" in docs/members.md",
            sharing.join(" and "),
            members.len()
        )
    })
}
