//! Compares the keys under a prefix with an earlier revision or a snapshot, and lists the writes that restore them.

use std::{collections::BTreeMap, path::Path};

use bytes::Bytes;
use jiff::Timestamp;
use sha2::{Digest as _, Sha256};

use super::{
    bucket::plain_name,
    log::recipe::{Found, On},
    snapshot::{self, records::Records},
    store::{self, Location},
};
use crate::{
    clients::etcd::{self, Client, Ended, KeyWrite, Reach, Record},
    stack::Stack,
    value::{
        key::Key,
        key_restore::{Fate, KeyChanges, KeyRestore, NotCompared, Origin},
        limit,
        member::Id,
        message::{Message, message},
        point::Point,
    },
};

/// Where to read the current and the old keys from.
#[derive(Clone, Copy)]
pub struct Sources<'a> {
    /// `None` for a cluster that does not exist yet.
    pub member: Option<&'a Client>,
    pub stack: &'a Stack,
    /// The directory to download a snapshot to. The file is not deleted afterwards.
    pub dir: Option<&'a Path>,
}

/// What a comparison is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// A plan, which needs only a hash of each value.
    Plan,
    /// A plan to restore the whole cluster. Unlike `Plan`, this also restores keys that have leases.
    WholeRestore,
    /// A run, which needs the values.
    Run,
}

impl From<etcd::Error> for NotCompared {
    fn from(error: etcd::Error) -> Self {
        if error.is_transient() || error.is_ambiguous() {
            NotCompared::NoResponse(error.to_string())
        } else {
            NotCompared::Failed(error.message(), None)
        }
    }
}

impl From<store::Error> for NotCompared {
    fn from(error: store::Error) -> Self {
        NotCompared::Failed(error.message(), error.help())
    }
}

impl From<snapshot::Error> for NotCompared {
    fn from(error: snapshot::Error) -> Self {
        NotCompared::Failed(error.to_string().into(), Some(error.help().into()))
    }
}

/// Compares the old keys with the cluster's keys at revision `planned_at`. Returns the differences and, only for
/// `Purpose::Run`, the writes that restore the old keys.
pub async fn compare(
    asked: &KeyRestore,
    sources: Sources<'_>,
    purpose: Purpose,
) -> Result<(KeyChanges, Vec<KeyWrite>), NotCompared> {
    let KeyRestore { prefix, overwrite, planned_at, cluster_id, .. } = asked;
    if let Some(member) = sources.member {
        let (found, _) = member.cluster_id_and_revision().await?;
        if let Some(planned) = cluster_id.filter(|planned| *planned != found) {
            return Err(NotCompared::Failed(format!("this is cluster {found}, not {planned}").into(), None));
        }
        match member.check_revision(*planned_at).await? {
            Reach::Readable => {}
            Reach::Compacted => return Err(NotCompared::PlannedAtCompacted),
            Reach::Future => return Err(NotCompared::PlannedAtInFuture),
        }
    }
    let (mut old, source) = read_old_keys(asked, sources, purpose).await?;
    let prefix = prefix.clone();
    let compared_with = *planned_at;
    let old_bytes = old.bytes;
    let mut changes =
        KeyChanges { prefix: prefix.clone(), source, compared_with, old_bytes, ..KeyChanges::default() };
    let mut writes = Vec::new();
    let mut record_difference = |key: Key, previous: Option<OldValue>, current: Option<&Record>| {
        let is_leased = previous.as_ref().is_some_and(|previous| previous.is_leased)
            || current.is_some_and(|current| current.lease != 0);
        let fate = match (&previous, current) {
            _ if is_leased && purpose != Purpose::WholeRestore => Fate::Leased,
            (_, None) => Fate::Create,
            _ if !overwrite => Fate::Stays,
            (Some(_), _) => Fate::Reset,
            (None, _) => Fate::Delete,
        };
        changes.add(fate, key.clone(), previous.as_ref().map_or(0, |previous| previous.size));
        if purpose == Purpose::Run && fate <= Fate::Delete {
            writes.push(KeyWrite {
                key,
                value: previous.map(|previous| previous.value_or_hash),
                seen: current.map_or(0, |current| current.revision),
            });
        }
    };
    if let Some(member) = sources.member {
        let each = |current: Record| {
            let key = Key(current.key.to_vec());
            let previous = old.keys.remove(&key);
            if previous
                .as_ref()
                .is_none_or(|previous| previous.value_or_hash != copy_or_hash(&current.value, purpose))
            {
                record_difference(key, previous, Some(&current));
            }
            Ok::<_, NotCompared>(())
        };
        member.for_each_key(&prefix, *planned_at, each).await?;
    }
    for (key, previous) in old.keys {
        record_difference(key, Some(previous), None);
    }
    changes.listed.sort_unstable();
    Ok((changes, writes))
}

/// The keys at the restore point.
struct OldKeys {
    keys: BTreeMap<Key, OldValue>,
    /// The total size of the keys and their values.
    bytes: u64,
    purpose: Purpose,
}

struct OldValue {
    /// The value itself for a run, or its SHA-256 for a plan.
    value_or_hash: Bytes,
    size: u64,
    is_leased: bool,
}

/// Copies the value for a run, or hashes it for a plan. Copying lets the page that holds the value be freed.
fn copy_or_hash(value: &[u8], purpose: Purpose) -> Bytes {
    if purpose == Purpose::Run {
        Bytes::copy_from_slice(value)
    } else {
        Sha256::digest(value).to_vec().into()
    }
}

impl OldKeys {
    fn add(&mut self, Record { key, value, lease, .. }: &Record) -> Result<(), NotCompared> {
        self.bytes += (key.len() + value.len()) as u64;
        if self.purpose == Purpose::Run {
            limit::OLD_KEYS
                .admit(self.bytes)
                .map_err(|exceeded| NotCompared::Failed(exceeded.to_string().into(), None))?;
        }
        let value = OldValue {
            value_or_hash: copy_or_hash(value, self.purpose),
            size: value.len() as u64,
            is_leased: *lease != 0,
        };
        self.keys.insert(Key(key.to_vec()), value);
        Ok(())
    }

    /// Adds the keys under `prefix` that exist at the snapshot's revision. The first pass finds each key's last put,
    /// and the second reads the values.
    fn add_from_snapshot(&mut self, file: &Path, prefix: &Key) -> Result<(), NotCompared> {
        let records = Records::open(file)?;
        let mut last = BTreeMap::new();
        records.for_each_change(|place, change| {
            let key = &change.record.key;
            if change.is_delete {
                last.remove(&key[..]);
            } else if key.starts_with(&prefix.0) && !key.is_empty() {
                last.insert(key.to_vec(), place);
            }
            Ok::<_, NotCompared>(())
        })?;
        records.for_each_change(|place, change| {
            if last.get(&change.record.key[..]) == Some(&place) { self.add(&change.record) } else { Ok(()) }
        })
    }
}

/// Reads the old keys from etcd's history, the change log or a snapshot. Also returns a description of the source.
async fn read_old_keys(
    asked: &KeyRestore,
    sources: Sources<'_>,
    purpose: Purpose,
) -> Result<(OldKeys, Message), NotCompared> {
    let mut old = OldKeys { keys: BTreeMap::new(), bytes: 0, purpose };
    let prefix = asked.prefix.clone();
    // Checks that no other cluster has used this revision number. Call it after finding the revision in the running
    // cluster. A run skips the check, because planning has already resolved any ambiguity.
    let require_unambiguous = async |revision: i64| match asked.cluster_id {
        Some(cluster) if purpose != Purpose::Run => {
            store::require_unambiguous_revision(cluster, revision, sources.stack).await
        }
        _ => Ok(None),
    };
    let remark = |said: Option<Message>| said.map_or_default(|said| message!("; {said}", said));
    let (location, sha256, source) = match (&asked.origin, sources.member) {
        (Origin::Revision(revision), Some(member))
            if member.check_revision(*revision).await? == Reach::Readable =>
        {
            let remark = remark(require_unambiguous(*revision).await?);
            member.for_each_key(&prefix, *revision, |record| old.add(&record)).await?;
            return Ok((old, message!("revision {revision}, from etcd's history{remark}", revision, remark)));
        }
        (Origin::Revision(revision), _) => {
            let location = find_revision_in_change_log(*revision, asked.cluster_id, sources).await?;
            let remark = remark(require_unambiguous(*revision).await?);
            let sha256 = location.describe(sources.stack).await?.sha256;
            (location, sha256, message!("revision {revision}, from the change log{remark}", revision, remark))
        }
        (Origin::Snapshot { path, sha256 }, _) => (
            Location::named(path)?,
            sha256.clone(),
            format!("from {}", path.rsplit('/').next().unwrap_or_default()).into(),
        ),
    };
    let dir = sources.dir.or(matches!(location, Location::Local(_)).then_some(Path::new("")));
    let (file, sha256) =
        location.fetch_as_planned(sources.stack, dir.ok_or(store::Error::NoSnapshotDir)?, &sha256).await?;
    snapshot::on_blocking_thread(move || {
        if snapshot::sha256(&file)? != sha256 {
            return Err(snapshot::Error::Another(file).into());
        }
        old.add_from_snapshot(&file, &prefix).map(|()| (old, source))
    })
    .await
}

/// Looks in the change log for a revision that cannot be read from etcd.
async fn find_revision_in_change_log(
    revision: i64,
    cluster: Option<Id>,
    Sources { member, stack, .. }: Sources<'_>,
) -> Result<Location, NotCompared> {
    let error = match store::find_restore_point(
        cluster.map_or(On::Any, On::Cluster),
        Point::Revision(revision),
        stack,
        Timestamp::MAX,
    )
    .await
    {
        Ok(Found { base, .. }) => {
            let base_cluster = snapshot::named(&stack.namespace, &stack.name, plain_name(&base))
                .map(|parsed| parsed.cluster_id);
            let point = Location::Point(base, revision);
            return if cluster.is_none_or(|cluster| Some(cluster.to_string()) == base_cluster) {
                Ok(point)
            } else {
                Err(NotCompared::Failed(
                    format!(
                        "revision {revision} was found in the change log of an earlier cluster, not of the \
                         running cluster"
                    )
                    .into(),
                    Some(format!("to restore from the earlier cluster, use `--restore {point}`").into()),
                ))
            };
        }
        Err(error) => error,
    };
    // The watch below finds etcd's oldest revision for the error message. Only try it on a compacted revision,
    // because a watch on a future revision would hang.
    let Some(member) = member else { return Err(error.into()) };
    if member.check_revision(revision).await? != Reach::Compacted {
        return Err(error.into());
    }
    match member.for_each_change(&Key(vec![0]), (revision, revision), |_| {}).await {
        Err(Ended::Compacted(oldest)) => {
            let help = error.help().map_or_default(|help| message!(": {help}", help));
            Err(NotCompared::Compacted {
                oldest,
                log: stack
                    .change_log_retention_seconds()
                    .map(|_| message!("{error}{help}", error = error.message(), help)),
            })
        }
        _ => Err(error.into()),
    }
}
