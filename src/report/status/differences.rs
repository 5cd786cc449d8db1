//! Reports members that differ from the others. A difference is a useful clue even if the fault is not recognised.

use super::{ClusterStatus, State};
use crate::{
    value::quantity::Quantity,
    world::roster::{MemberFacts, Roster},
};

/// Reports members that are sending a snapshot. If the cluster is unhealthy, also reports unusually large databases
/// and open file counts.
pub fn add(status: &mut ClusterStatus, roster: &Roster<'_>) {
    let mut grown = roster.oversized_databases();
    let compare_sizes = |(own, usual)| {
        format!(
            "{}, compared with {} on another member",
            Quantity::in_mebibytes(own),
            Quantity::in_mebibytes(usual)
        )
    };
    for MemberFacts { name, .. } in roster.members().filter(|member| roster.is_sending_snapshot(member)) {
        match grown.remove(name.as_str()).map(compare_sizes) {
            Some(size) => status.attention.push(format!(
                "{name} is sending a snapshot and cannot reuse free space until the transfer finishes. Its \
                 database size is {size}"
            ).into()),
            None => status.notes.push(format!("{name} is sending a snapshot").into()),
        }
    }
    if status.state == State::Unhealthy {
        status.add_notes(
            grown
                .into_iter()
                .map(|(name, sizes)| format!("the database of {name} has {}", compare_sizes(sizes))),
        );
        let files = roster.outliers(500, |member| Some(roster.metrics(member)?.open_files)).into_iter();
        status.add_notes(files.map(|(name, (own, usual))| {
            format!("{name} has {own} open files and connections, compared with {usual} on another member")
        }));
    }
}
