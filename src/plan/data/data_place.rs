//! Where the members keep their data, which never changes once a cluster is recorded.
//!
//! With a stack file that points somewhere else, the data would look lost or deleted, and any
//! further advice would do harm. So this is the only reason given. Without a journal, `compare` and
//! `destroy` fall back on the StatefulSet and the bootstrap list.

use crate::{
    desired::Desired,
    plan::{Blocked, Code},
    world::observed::Live,
};

/// Why the stack file no longer points to the data that the journal records.
pub fn moved(desired: &Desired, live: &Live) -> Option<Blocked> {
    let journal = live.journal.found().filter(|journal| journal.cluster_id.is_some())?;
    let (is, wanted) = (journal.place.as_ref()?, desired.names.data_place());
    let (key, place, old) = match (&is.claim, &wanted.claim) {
        (None, Some(_)) => ("storage.kind", "in their pods".to_owned(), "its old value".to_owned()),
        (Some(_), None) => ("storage.kind", "on volumes".to_owned(), "\"volume\"".to_owned()),
        (Some(claim), Some(other)) if claim != other => (
            "inherited.claim",
            format!("on the PVCs `{claim}-{}-*`", desired.names.stack),
            format!("\"{claim}\""),
        ),
        _ if is.folder != wanted.folder => {
            ("inherited.data_dir", format!("in the folder `{}`", is.folder), format!("\"{}\"", is.folder))
        }
        _ if is.log != wanted.log => match &is.log {
            Some(log) => {
                ("inherited.wal_dir", format!("with its log in the folder `{log}`"), format!("\"{log}\""))
            }
            None => (
                "inherited.wal_dir",
                "with its log in the usual place".to_owned(),
                "being left out".to_owned(),
            ),
        },
        _ => return None,
    };
    Some(
        Blocked::because(
            Code::Immutable,
            format!("`{key}` cannot change: the members keep their data {place}"),
            format!("set `{key}` back to {old}. To move the data, restore a snapshot into a new stack"),
        )
        .about(key),
    )
}
