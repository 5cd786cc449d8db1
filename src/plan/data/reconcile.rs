//! Works out which data directory the members use, and which ones may have the newest writes.
//!
//! There are four sources of information, and each of them can be out of date:
//!
//! | Source | Records | Is out of date when |
//! |---|---|---|
//! | the bootstrap ConfigMap | which directory members start on | someone restores an old copy |
//! | the journal | which cluster is in each directory | a run is killed, or someone restores an old copy |
//! | the volume record on the PVCs | each directory's cluster, and if it served clients | an older release runs |
//! | the PVCs' other annotations | the cluster that last used each volume | a restore has not finished |
//!
//! When two sources disagree and nothing shows which is newer, either directory may have the newest writes. A plan
//! that starts members on either of them then needs `--allow-rollback`.
//!
//! For example, the journal says `data-7`, and the ConfigMap says `data`. If the journal has an unfinished
//! `--restore previous`, that run has changed the ConfigMap. Otherwise someone else changed the ConfigMap, and
//! `data-7` may have writes that `data` lacks.

use crate::{
    desired::{Names, VOLUME_RECORD, restored_data_dir},
    value::{member::Id, source::Phase},
    world::observed::{DormantCluster, Journal, Pvc, Served, VolumeRecord, journal::RestoreSource},
};

/// The inputs to `reconcile`, as they are stored in Kubernetes.
pub(crate) struct Sources<'a> {
    /// Empty if the journal was deleted.
    pub journal: Journal,
    /// The data directory that the bootstrap ConfigMap names, or `None` if there is no ConfigMap.
    pub bootstrap_data_dir: Option<&'a str>,
    /// The members' PVCs, ordered by ordinal.
    pub pvcs: &'a [Pvc],
}

/// The journal and the volume record, corrected to agree with each other. Reconciling them again changes nothing.
pub(crate) struct Reconciled {
    /// The corrected journal. Its current cluster is the one in the data directory that members would start on.
    pub journal: Journal,
    pub record: VolumeRecord,
    /// The parse error, if the stored volume record is unreadable. `record` is then rebuilt from the other sources.
    pub unreadable: Option<String>,
}

/// Resolves disagreements between the journal, the bootstrap ConfigMap and the PVCs. Both plans and runs use the
/// result.
pub(crate) fn reconcile(names: &Names, sources: Sources<'_>) -> Reconciled {
    let Sources { mut journal, bootstrap_data_dir, pvcs } = sources;
    match bootstrap_data_dir {
        Some(data_dir) => journal.follow_bootstrap(data_dir),
        // The bootstrap has put nothing on a volume yet, so it can start as a new one would.
        None if pvcs.is_empty() => {
            names.named_data_dir().iter().for_each(|new| journal.follow_bootstrap(new))
        }
        None => {}
    }
    let annotations = PvcAnnotations::of(names, pvcs);
    let (stored, unreadable) = match newest_volume_record(pvcs) {
        Ok(stored) => (stored.filter(|record| !is_record_outdated(record, &annotations)), None),
        Err(problem) => (None, Some(problem)),
    };
    let freshness = stored
        .as_ref()
        .map_or(Freshness::JournalIsNewer, |record| compare_freshness(&journal, record, &annotations));
    let mut record = stored.unwrap_or_default();
    match freshness {
        Freshness::Agree => {}
        Freshness::JournalIsNewer => {
            record.served = Served::infer_from_journal(&journal, annotations.active_data_dir(&journal))
        }
        Freshness::RecordIsNewer => {
            journal = journal.with_cluster_records_of(record.to_journal(pvcs, bootstrap_data_dir));
            accept_inherited_data_dir(names, &mut journal);
        }
        Freshness::Unknown => record.served.mark_possibly_served(annotations.active_data_dir(&journal)),
    }
    if let Some(data_dir) = bootstrap_data_dir {
        add_unknown_data_dir(&mut journal, data_dir, &annotations);
        switch_to_configmap_data_dir(&mut journal, &mut record.served, data_dir);
    }
    // Every release of this tool updates the journal. So if the journal agrees with the volume record, the PVCs'
    // annotations cannot be newer.
    if freshness != Freshness::Agree
        && let Some(data_dir) = annotations.cluster_id.and_then(|id| journal.data_directory_of(id))
        && !is_rolling_back_to(&journal, data_dir)
    {
        record.served.mark_possibly_served(data_dir);
    }
    journal.set_previous_to_last_served_directory(&record.served);
    record.copy_from(&journal);
    Reconciled { journal, record, unreadable }
}

/// Parses the volume record of the first PVC that has one. Runs update the PVCs in order, so that record is the
/// newest.
fn newest_volume_record(pvcs: &[Pvc]) -> Result<Option<VolumeRecord>, String> {
    let Some((name, text)) = pvcs.iter().find_map(|pvc| Some((&pvc.name, pvc.record.as_ref()?))) else {
        return Ok(None);
    };
    VolumeRecord::parse(text).map(Some).map_err(|problem| {
        format!("the annotation `{VOLUME_RECORD}` of PVC `{name}` cannot be read ({problem})")
    })
}

/// The annotations of the first PVC that has a cluster ID. Runs annotate the PVCs in order, so those are the newest.
struct PvcAnnotations<'a> {
    cluster_id: Option<Id>,
    /// The data directory. Not set if it is `default_data_dir`.
    data_dir: Option<&'a str>,
    /// The directory of a cluster for which no other is recorded.
    default_data_dir: &'a str,
}

impl<'a> PvcAnnotations<'a> {
    fn of(names: &'a Names, pvcs: &'a [Pvc]) -> Self {
        let pvc = pvcs.iter().find(|pvc| pvc.cluster_id.is_some());
        PvcAnnotations {
            cluster_id: pvc.and_then(|pvc| pvc.cluster_id),
            data_dir: pvc.and_then(|pvc| pvc.data_dir.as_deref()),
            default_data_dir: names.default_data_dir(),
        }
    }

    /// Returns the data directory of the journal's current cluster. Falls back on the PVC's annotation, because a
    /// journal that was recreated after a restore does not name the directory.
    fn active_data_dir(&self, journal: &'a Journal) -> &'a str {
        journal.data_dir.as_deref().or(self.data_dir).unwrap_or(self.default_data_dir)
    }
}

/// Returns true if the PVCs were annotated with a new cluster ID after the volume record was written. This happens
/// when an older release restores the stack. Returns false if the record has neither a cluster nor a move, because
/// such a record could be newer than the annotations.
fn is_record_outdated(record: &VolumeRecord, annotations: &PvcAnnotations<'_>) -> bool {
    let is_comparable = has_cluster(&record.journal) || record.journal.moving.is_some();
    is_comparable && annotations.cluster_id.is_some_and(|id| !record.journal.knows_cluster(id))
}

fn has_cluster(journal: &Journal) -> bool {
    journal.cluster_id.is_some() || journal.bootstrap.is_some()
}

/// Which is more recent: the stored journal, or the volume record on the PVCs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Freshness {
    Agree,
    JournalIsNewer,
    RecordIsNewer,
    /// The journal and the record name different data directories, and either may have served clients last.
    Unknown,
}

fn compare_freshness(
    journal: &Journal,
    record: &VolumeRecord,
    annotations: &PvcAnnotations<'_>,
) -> Freshness {
    if *journal == Journal::default() {
        return Freshness::RecordIsNewer;
    }
    if record.predates_cluster_of(journal) {
        return Freshness::JournalIsNewer;
    }
    // A journal that names no data directory predates every restore, even if the annotations now name a restored
    // directory.
    let has_dormant_cluster = journal.cluster_id.is_some_and(|id| record.journal.is_dormant(id));
    let recorded_data_dir = annotations.active_data_dir(&record.journal);
    if annotations.active_data_dir(journal) == recorded_data_dir && !has_dormant_cluster {
        return Freshness::Agree;
    }
    // A finished run has switched data directories and annotated the PVCs.
    let is_annotated = journal.cluster_id.is_some() && journal.cluster_id == annotations.cluster_id;
    if is_annotated
        && journal.dormant_clusters.contains_key(recorded_data_dir)
        && journal.unfinished_restore().is_none()
    {
        return Freshness::JournalIsNewer;
    }
    // The volume record includes a restore that is missing from the journal.
    if has_dormant_cluster && !journal.dormant_clusters.contains_key(recorded_data_dir) {
        return Freshness::RecordIsNewer;
    }
    Freshness::Unknown
}

/// Clears the recorded data location if `inherited.data_dir` names the restored data directory.
///
/// The volume record survives a `release`. A stack file that adopts the cluster afterwards names the restored
/// directory, which differs from the location recorded for the original stack file.
fn accept_inherited_data_dir(names: &Names, journal: &mut Journal) {
    let inherited = names.inherited.data_dir.as_deref();
    if inherited.is_some() && inherited == journal.data_dir.as_deref() {
        journal.place = None;
    }
}

/// Handles a ConfigMap that names a directory that the journal does not know. If the cluster is known to be in
/// another directory, adds `data_dir` to the journal with unknown contents. This happens if both the journal and the
/// record of a restore are lost, but the ConfigMap remains.
fn add_unknown_data_dir(journal: &mut Journal, data_dir: &str, annotations: &PvcAnnotations<'_>) {
    let active = annotations.active_data_dir(journal).to_owned();
    // If there was never a restore, the directories can only differ because `inherited.data_dir` has changed.
    let was_restored = journal.data_dir.is_some()
        || annotations.data_dir.is_some()
        || data_dir.starts_with(&restored_data_dir(""));
    if data_dir == active || journal.dormant_clusters.contains_key(data_dir) || !was_restored {
        return;
    }
    if journal.data_dir.is_none() {
        if annotations.cluster_id.is_none()
            || has_cluster(journal) && journal.cluster_id != annotations.cluster_id
        {
            return;
        }
        journal.cluster_id = annotations.cluster_id;
        journal.data_dir = Some(active);
    }
    journal.dormant_clusters.insert(data_dir.to_owned(), DormantCluster::default());
}

/// Makes the cluster in the ConfigMap's directory the journal's current cluster, because that is the data that
/// members start on.
fn switch_to_configmap_data_dir(journal: &mut Journal, served: &mut Served, data_dir: &str) {
    let Some(target) = journal.dormant_clusters.get(data_dir) else { return };
    let is_switched_by_run = target.is_new || is_rolling_back_to(journal, data_dir);
    if !is_switched_by_run {
        if let Some(left) = &journal.data_dir {
            served.mark_possibly_served(left);
        }
        // The unfinished restore was approved for a different data directory, so it must not resume.
        if let Some(run) = &mut journal.run {
            run.resolved_intent.restore = None;
        }
    }
    // A move only switches data directories after its source has stopped, so the phase must be `Stopped`. An older
    // release may have left an outdated phase in the volume record.
    if let Some(moving) = journal.moving.as_mut().filter(|moving| moving.phase > Phase::Open) {
        moving.phase = Phase::Stopped;
    }
    journal.use_data_dir(data_dir);
}

/// Whether the unfinished run is a `--restore previous` to this directory.
fn is_rolling_back_to(journal: &Journal, data_dir: &str) -> bool {
    journal.unfinished_restore().is_some_and(
        |restore| matches!(&restore.source, RestoreSource::DataDir(target) if target == data_dir),
    )
}
