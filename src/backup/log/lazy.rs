//! Builds a catalog with a number of requests that does not grow with the number of snapshots.
//!
//! A snapshot's name gives its cluster, revision and time, and the listing shows whether it has a proof. Until that
//! proof is read, it is presumed to be valid. We work out which snapshots a restore would use, read those, and repeat
//! if one of them turns out to be unproven or unreadable.
//!
//! Such a catalog is only right about the snapshots that were asked for. Never prune or list backups with it.

use std::{collections::BTreeMap, path::PathBuf};

use super::{Log, catalog::Catalog, timeline::Timeline};
use crate::{
    backup::{
        bucket,
        snapshot::{
            StoredSnapshot,
            listing::{Entry, Listing},
        },
    },
    world::observed::ancestry::Choice,
};

/// The listing of a stack's backups, and the proofs that have been read so far.
pub struct LazyCatalog<'a> {
    log: &'a Log<'a>,
    listing: Listing<StoredSnapshot>,
    /// The snapshots whose proof or description has not been read, by their index in `listing`.
    unread: BTreeMap<usize, Entry>,
    timelines: Vec<Timeline>,
    choice: Option<Choice>,
}

impl<'a> LazyCatalog<'a> {
    /// Lists the snapshots and timelines.
    pub async fn list(log: &'a Log<'a>) -> Result<Self, bucket::Error> {
        let entries = log.bucket.list_without_proofs(&log.below, &log.namespace, &log.stack).await?;
        let (timelines, choice) = log.list_timelines_and_choice().await?;
        let listing = entries.with_snapshots(entries.snapshots.iter().map(Entry::presumed).collect());
        let numbered = entries.snapshots.into_iter().enumerate();
        let unread = numbered.filter(|(_, entry)| entry.identifier().is_some()).collect();
        Ok(LazyCatalog { log, listing, unread, timelines, choice })
    }

    /// Returns the catalog, once every snapshot that `needed` picks from it has been read.
    pub async fn read(&mut self, needed: impl Fn(&Catalog) -> Vec<PathBuf>) -> Catalog {
        // Each round also reads more of the next older snapshots, so that a long run of bad ones takes few rounds.
        let mut depth = 1;
        loop {
            let catalog =
                Catalog::from_listing(self.listing.clone(), self.timelines.clone(), self.choice.clone());
            let entries = self.take_unread(&needed(&catalog), depth);
            if entries.is_empty() {
                return catalog;
            }
            let (indices, entries): (Vec<usize>, Vec<Entry>) = entries.into_iter().unzip();
            let snapshots = self.log.bucket.read_entries(&self.log.below, entries).await;
            for (index, snapshot) in indices.into_iter().zip(snapshots) {
                self.listing.snapshots[index] = snapshot;
            }
            depth *= 2;
        }
    }

    /// Removes `depth` entries from `unread` for each path that it has: the path's own, and the next older ones.
    fn take_unread(&mut self, paths: &[PathBuf], depth: usize) -> Vec<(usize, Entry)> {
        let needed = self.unread.iter().filter(|(_, entry)| paths.contains(&entry.snapshot.path));
        let with_older = needed.flat_map(|(index, _)| self.unread.range(index..).take(depth));
        let indices: Vec<usize> = with_older.map(|(index, _)| *index).collect();
        indices.iter().filter_map(|index| self.unread.remove_entry(index)).collect()
    }
}
