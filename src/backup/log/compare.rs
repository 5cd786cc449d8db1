//! Compares fingerprints to find out whether timelines with the same cluster ID share a history.

use super::{Log, notes::Note, recipe::read, timeline::Timeline};

impl Log<'_> {
    /// Compares each timeline with the others at its end and, for a branch, at its start. Records each match as a
    /// `Note::Same`, in memory only. An unreadable segment counts as no match.
    pub(super) async fn note_shared_histories(&self, all: &mut [Timeline]) {
        for index in 0..all.len() {
            let name = all[index].name;
            let revisions = all[index].revisions_to_compare();
            for other in 0..all.len() {
                for &revision in &revisions {
                    let longer = &all[other];
                    let same = Note::Same(all[other].name.to_string(), revision);
                    if other != index
                        && longer.name.cluster_id == name.cluster_id
                        && (longer.first - 1..=longer.end().0).contains(&revision)
                        && !all[index].notes.contains(&same)
                        && let Some(own) = self.read_fingerprint(&all[index], revision).await
                        && self.read_fingerprint(longer, revision).await == Some(own)
                    {
                        all[index].notes.push(same);
                    }
                }
            }
        }
    }

    /// Finds the segment with `revision` by binary search over the hours, and reads the revision's fingerprint.
    async fn read_fingerprint(&self, timeline: &Timeline, revision: i64) -> Option<Vec<u8>> {
        let mut hours = &timeline.hours[..];
        let mut segment = timeline.newest.clone();
        while !segment.name.has(revision) {
            let (before, rest) = hours.split_at(hours.len() / 2);
            let listed = self.list_segments_in_hour(&timeline.name, rest.first()?).await.ok()?;
            segment = listed.into_iter().max_by_key(|candidate| candidate.name.has(revision))?;
            hours = if segment.name.last < revision { &rest[1..] } else { before };
        }
        read(self.bucket, &segment).await.ok()?.fingerprint_of(revision)
    }
}
