//! Works out which data directory the members use, and which ones may have the newest writes.
//!
//! Four sources say something about that, and each of them can be out of date:
//!
//! | Source | Says | Is out of date when |
//! |---|---|---|
//! | the bootstrap ConfigMap | which directory a member starts on | someone puts back an old copy |
//! | the journal | which cluster is in each directory | a run is killed, or someone puts back an old copy |
//! | the record on the PVCs | the same, and which directories have served | an earlier release runs |
//! | the PVCs' annotations | the cluster that last used each volume | a restore has not finished |
//!
//! One source is only preferred to another on evidence. Without evidence, both directories count as possibly the
//! newest, so a plan that starts either of them needs `--allow-rollback`.
//!
//! For example, the journal says `data-7`, and the ConfigMap says `data`. If the journal has an unfinished
//! `--restore previous`, that run has changed the ConfigMap. If it has none, someone else has, and `data-7` may have
//! writes that `data` lacks.

use crate::{
    desired::{Names, VOLUME_RECORD, restored_folder},
    value::{member::Id, source::Phase},
    world::observed::{Claim, DormantCluster, Journal, Served, VolumeRecord, journal::Source},
};

/// The sources as they are stored.
pub(crate) struct Sources<'a> {
    /// Empty if the journal was deleted.
    pub journal: Journal,
    /// The directory that the bootstrap ConfigMap names, if that exists.
    pub bootstrap_folder: Option<&'a str>,
    /// The members' PVCs, ordered by ordinal.
    pub claims: &'a [Claim],
}

/// What the sources say together. Reconciling this result again changes nothing.
pub(crate) struct Reconciled {
    /// Its current cluster is the one that members would start on.
    pub journal: Journal,
    pub record: VolumeRecord,
    /// Why the stored record cannot be read. `record` then rests on the other sources alone.
    pub unreadable: Option<String>,
}

/// Reconciles the sources. Plans and runs both start from the result.
pub(crate) fn reconcile(names: &Names, sources: Sources<'_>) -> Reconciled {
    let Sources { mut journal, bootstrap_folder, claims } = sources;
    let annotations = Annotations::of(names, claims);
    let (stored, unreadable) = match stored_record(claims) {
        Ok(stored) => (stored.filter(|record| !is_superseded(record, &annotations)), None),
        Err(problem) => (None, Some(problem)),
    };
    let standing =
        stored.as_ref().map_or(Standing::JournalIsNewer, |record| compare(&journal, record, &annotations));
    let mut record = stored.unwrap_or_default();
    match standing {
        Standing::Agree => {}
        Standing::JournalIsNewer => {
            record.served = Served::by_journal(&journal, annotations.active_folder(&journal))
        }
        Standing::RecordIsNewer => {
            let Journal { run, history, inventory, guard, auth, .. } = journal;
            journal = Journal {
                run,
                history,
                inventory,
                guard,
                auth,
                ..record.to_journal(claims, bootstrap_folder)
            };
            accept_inherited_folder(names, &mut journal);
        }
        Standing::Unknown => record.served.may_include(annotations.active_folder(&journal)),
    }
    if let Some(folder) = bootstrap_folder {
        add_unknown_folder(&mut journal, folder, &annotations);
        follow_bootstrap(&mut journal, &mut record.served, folder);
    }
    // Every release updates the journal, so annotations cannot be ahead of a journal that the record confirms.
    if standing != Standing::Agree
        && let Some(folder) = annotations.cluster_id.and_then(|id| journal.folder_of(id))
        && !is_returning_to(&journal, folder)
    {
        record.served.may_include(folder);
    }
    journal.return_to_served(&record.served);
    record.copy_from(&journal);
    Reconciled { journal, record, unreadable }
}

/// The record of the first PVC that has one. Runs update the PVCs in order, so that record is the newest.
fn stored_record(claims: &[Claim]) -> Result<Option<VolumeRecord>, String> {
    let Some((name, text)) = claims.iter().find_map(|claim| Some((&claim.name, claim.record.as_ref()?)))
    else {
        return Ok(None);
    };
    VolumeRecord::parse(text).map(Some).map_err(|problem| {
        format!("the annotation `{VOLUME_RECORD}` of PVC `{name}` cannot be read ({problem})")
    })
}

/// The annotations of the first PVC that has a cluster ID. Runs annotate the PVCs in order, so those are the newest.
struct Annotations<'a> {
    cluster_id: Option<Id>,
    /// Only set once the stack has been restored.
    folder: Option<&'a str>,
    /// The directory of a stack that was never restored.
    default_folder: &'a str,
}

impl<'a> Annotations<'a> {
    fn of(names: &'a Names, claims: &'a [Claim]) -> Self {
        let claim = claims.iter().find(|claim| claim.cluster_id.is_some());
        Annotations {
            cluster_id: claim.and_then(|claim| claim.cluster_id),
            folder: claim.and_then(|claim| claim.folder.as_deref()),
            default_folder: names.data_folder(),
        }
    }

    /// The directory of the journal's current cluster. A journal that was started after a restore does not name it.
    fn active_folder(&self, journal: &'a Journal) -> &'a str {
        journal.folder.as_deref().or(self.folder).unwrap_or(self.default_folder)
    }
}

/// Whether the PVCs were annotated with a new cluster after the record was written, as in a restore by an earlier
/// release. If the record has neither a cluster nor a move, the annotation could be the older of the two.
fn is_superseded(record: &VolumeRecord, annotations: &Annotations<'_>) -> bool {
    let is_comparable = has_cluster(&record.journal) || record.journal.moving.is_some();
    is_comparable && annotations.cluster_id.is_some_and(|id| !record.journal.knows_cluster(id))
}

fn has_cluster(journal: &Journal) -> bool {
    journal.cluster_id.is_some() || journal.founding.is_some()
}

/// How the stored journal relates to the record on the PVCs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Standing {
    Agree,
    JournalIsNewer,
    RecordIsNewer,
    /// They name different directories, and nothing shows which of them has served last.
    Unknown,
}

fn compare(journal: &Journal, record: &VolumeRecord, annotations: &Annotations<'_>) -> Standing {
    if *journal == Journal::default() {
        return Standing::RecordIsNewer;
    }
    if record.predates_cluster_of(journal) {
        return Standing::JournalIsNewer;
    }
    // A journal without a directory has never seen a restore, whatever the annotations say by now.
    let has_dormant_cluster = journal.cluster_id.is_some_and(|id| record.journal.is_dormant(id));
    let recorded_folder = annotations.active_folder(&record.journal);
    if annotations.active_folder(journal) == recorded_folder && !has_dormant_cluster {
        return Standing::Agree;
    }
    // A run has switched directories and annotated the PVCs, and is over.
    let is_annotated = journal.cluster_id.is_some() && journal.cluster_id == annotations.cluster_id;
    if is_annotated
        && journal.set_aside.contains_key(recorded_folder)
        && journal.unfinished_restore().is_none()
    {
        return Standing::JournalIsNewer;
    }
    // The record knows of a restore that the journal has never heard of.
    if has_dormant_cluster && !journal.set_aside.contains_key(recorded_folder) {
        return Standing::RecordIsNewer;
    }
    Standing::Unknown
}

/// The record outlives a `release`. Whoever adopts the stack afterwards names the restored directory in
/// `inherited.data_dir`, and not the directory that the original stack file had.
fn accept_inherited_folder(names: &Names, journal: &mut Journal) {
    let inherited = names.inherited.data_dir.as_deref();
    if inherited.is_some() && inherited == journal.folder.as_deref() {
        journal.place = None;
    }
}

/// Adds the ConfigMap's directory to the journal, with unknown contents, if the cluster is known to be in another
/// directory. That happens if a ConfigMap outlives both the journal and the record of a restore.
fn add_unknown_folder(journal: &mut Journal, folder: &str, annotations: &Annotations<'_>) {
    let active = annotations.active_folder(journal).to_owned();
    // Without any sign of a restore, it is `inherited.data_dir` that has changed.
    let was_restored =
        journal.folder.is_some() || annotations.folder.is_some() || folder.starts_with(&restored_folder(""));
    if folder == active || journal.set_aside.contains_key(folder) || !was_restored {
        return;
    }
    if journal.folder.is_none() {
        if annotations.cluster_id.is_none()
            || has_cluster(journal) && journal.cluster_id != annotations.cluster_id
        {
            return;
        }
        journal.cluster_id = annotations.cluster_id;
        journal.folder = Some(active);
    }
    journal.set_aside.insert(folder.to_owned(), DormantCluster::default());
}

/// Makes the cluster in the ConfigMap's directory the current one, because that is the data that members start on.
fn follow_bootstrap(journal: &mut Journal, served: &mut Served, folder: &str) {
    let Some(target) = journal.set_aside.get(folder) else { return };
    let is_switched_by_run = target.is_new || is_returning_to(journal, folder);
    if !is_switched_by_run {
        if let Some(left) = &journal.folder {
            served.may_include(left);
        }
        // The approval of an unfinished restore does not cover the data that the members point at now.
        if let Some(run) = &mut journal.run {
            run.intended.restore = None;
        }
    }
    // A move only switches to its copy once the source has stopped, even if an earlier release left the record behind.
    if let Some(moving) = journal.moving.as_mut().filter(|moving| moving.phase > Phase::Open) {
        moving.phase = Phase::Stopped;
    }
    journal.use_folder(folder);
}

/// Whether the unfinished run is a `--restore previous` to this directory.
fn is_returning_to(journal: &Journal, folder: &str) -> bool {
    journal
        .unfinished_restore()
        .is_some_and(|restore| matches!(&restore.source, Source::Folder(target) if target == folder))
}
