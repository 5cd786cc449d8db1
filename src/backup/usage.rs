//! Finds out what fills a member's database, for the `usage` command.
//!
//! The numbers come from a snapshot, which costs the member one sequential read. Watching the history would slow down
//! a cluster that is already in trouble.
//!
//! The snapshot cannot be counted while it arrives. Its free pages still hold deleted data, and only a walk from the
//! root page shows which pages are in use. So it goes to a file that has no name, and that the kernel deletes however
//! this process ends.

mod sorter;

use std::{
    io,
    path::{Path, PathBuf},
};

use super::snapshot::{self, Error, TRAILER, on_blocking_thread, records::Records};
use crate::{
    clients::{etcd::Client, progress::Meter},
    value::{
        key::Key,
        usage::{Scope, Tally, Totals, Usage},
    },
};
use sorter::{Change, Sorted, Sorter};

/// Measures the database of this member, including every write that was acknowledged before this call. `dir` needs
/// room for the snapshot and for a copy of its keys.
///
/// # Errors
///
/// Fails if the member does not send an intact snapshot, or if the disk is full.
pub async fn measure(member: &Client, dir: &Path, scope: Scope) -> Result<Usage, Error> {
    // A member only answers this linearizable request once it has caught up with the quorum.
    member.members(true).await?;
    let records = Records::from_file(snapshot::download_to_unnamed_file(member, dir).await?, dir)?;
    let database_bytes = records.size - TRAILER as u64;

    let meter = Meter::begin("reading the snapshot", database_bytes);
    let prefix = scope.prefix.clone();
    let owned_dir = dir.to_owned();
    let Changes { sorted, revision } =
        on_blocking_thread(move || sort_changes(&records, &prefix, owned_dir, &meter)).await?;

    let meter = Meter::begin("adding up the keys", sorted.bytes());
    let tally = on_blocking_thread(move || add_up(&sorted, scope, &meter)).await;
    let tally = tally.map_err(|reason| Error::Directory { dir: dir.to_owned(), reason })?;
    Ok(tally.finish(database_bytes, revision))
}

/// The changes under a prefix.
struct Changes {
    sorted: Sorted,
    /// The newest revision of the whole database.
    revision: i64,
}

fn sort_changes(records: &Records, prefix: &Key, dir: PathBuf, meter: &Meter) -> Result<Changes, Error> {
    let dir_error = |reason| Error::Directory { dir: dir.clone(), reason };
    let mut sorter = Sorter::new(&dir).map_err(dir_error)?;
    // A new cluster is at revision 1, and a compaction can delete the newest change.
    let mut revision = records.compacted.max(1);
    records.for_each_change(|(changed_at, _), written| {
        meter.add(written.encoded.len());
        revision = revision.max(changed_at);
        let key = &written.record.key;
        // A restore raises the revision with a record that has no key.
        if key.is_empty() || !key.starts_with(&prefix.0) {
            return Ok(());
        }
        let value_bytes = u32::try_from(written.record.value.len()).map_err(|_| Error::Unreadable)?;
        let change = if written.is_delete { Change::Delete } else { Change::Put { value_bytes } };
        sorter.add(key, change).map_err(dir_error)
    })?;
    Ok(Changes { sorted: sorter.finish().map_err(dir_error)?, revision })
}

fn add_up(sorted: &Sorted, scope: Scope, meter: &Meter) -> io::Result<Tally> {
    let mut tally = Tally::new(scope);
    let mut current_key = Vec::new();
    let mut totals = Totals::default();
    sorted.for_each(meter, |key, change| {
        if key != current_key {
            if !totals.is_empty() {
                tally.add(&current_key, std::mem::take(&mut totals));
            }
            key.clone_into(&mut current_key);
        }
        totals = after_change(totals, key.len() as u64, change);
    })?;
    if !totals.is_empty() {
        tally.add(&current_key, totals);
    }
    Ok(tally)
}

/// Returns the totals of one key after its next change, which turns its current revision into an old one.
fn after_change(before: Totals, key_bytes: u64, change: Change) -> Totals {
    let old_revisions = before.old_revisions + before.keys;
    let old_bytes = before.bytes();
    match change {
        Change::Put { value_bytes } => {
            Totals { keys: 1, live_bytes: key_bytes + u64::from(value_bytes), old_revisions, old_bytes }
        }
        // etcd stores a deletion as a revision with only the key.
        Change::Delete => Totals {
            keys: 0,
            live_bytes: 0,
            old_revisions: old_revisions + 1,
            old_bytes: old_bytes + key_bytes,
        },
    }
}
