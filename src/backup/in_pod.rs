//! The tasks that this tool performs inside pods, such as those of the backup CronJob. A pod's containers pass the
//! snapshot to each other through a shared directory.

use std::{
    fs, io,
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::Timestamp;
use tokio::time::{Instant, sleep};

use super::{
    Backup, BackupFailure, Members,
    bucket::{self, Bucket},
    log::{self, recipe::Recipe, retention::Retention, upkeep::Verdict},
    record,
    snapshot::{self, Confirmed, Place, marks},
    store::{self, Location, Store, Stored, bucket_ca_path},
};
use crate::{
    clients::{input, kubernetes::Clock},
    desired::{PROGRESS_PORT, RECORD_MOUNT, SHARED, SNAPSHOT, received_snapshot_path, signal_file_path},
    stack::Address,
    value::{
        canonical::hex,
        install::Install,
        limit,
        member::DataHash,
        revocation::{ACCESS_KEY, ClientRecord, RECORD_KEY},
        snapshot_name::Encoding,
        transfer::TransferSignal,
    },
    world::{
        observed::{ancestry::Choice, stack_record::StackRecord},
        rules::backup_choice::BackupAssessment,
    },
};

/// How long the restored etcd may take to start and read its data.
const RESTORE_TIMEOUT: Duration = Duration::from_secs(15 * 60);

/// The file in which `save` passes its `Backup` to `store`.
fn handover_path() -> PathBuf {
    Path::new(SHARED).join("backup.json")
}

/// Opens a bucket with the pod's environment and its mounted CA.
fn open_bucket(address: &Address) -> Result<Bucket, bucket::Error> {
    Bucket::open(address, None, Some(&bucket_ca_path()))
}

fn read_handover() -> Result<Backup, BackupFailure> {
    let backup =
        input::file(handover_path(), limit::PROOF).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    backup.map_err(BackupFailure::NotHandedOver)
}

/// Saves a snapshot of a healthy member. With [`Confirmed::No`], uses the first member, healthy or not.
pub async fn save(
    members: &Members<'_>,
    confirmed: Confirmed,
    place: Place<'_>,
    now: Timestamp,
) -> Result<Backup, BackupFailure> {
    let backup = members.save(confirmed, place, now).await?;
    let linked = fs::hard_link(&backup.saved.path, Path::new(SHARED).join(SNAPSHOT));
    linked
        .and_then(|()| fs::write(handover_path(), serde_json::to_vec(&backup)?))
        .map_err(BackupFailure::NotShared)?;
    Ok(backup)
}

/// Stores the snapshot from [`save`]. If `members` is given, proves the snapshot first. If the PVC is full, deletes
/// what `retention` can spare, and tries again.
///
/// With a wrong key, the snapshot is still stored, because the right key may exist elsewhere. But nothing is deleted,
/// and a snapshot that was to be proven fails with [`BackupFailure::WrongKey`].
pub async fn store(
    store: &Store<'_>,
    members: Option<&Members<'_>>,
    install: &Install,
    retention: &Retention,
    clock: &Clock,
    mut say: impl FnMut(&str),
) -> Result<Stored, BackupFailure> {
    let backup = read_handover()?;
    let file = &backup.saved.path;
    marks::record(file, install).map_err(bucket::Error::from)?;
    let proven_at = match members {
        Some(members) => Some(verify_restore_and_record_proof(members, &backup, clock).await?),
        None => None,
    };
    let has_wrong_key = store.has_wrong_key().await?;
    let mut stored = store.move_to_bucket(file, &mut say).await;
    while matches!(&stored, Err(store::Error::NotStored { error, .. }) if error.is_pvc_full())
        && !has_wrong_key
        && store.make_room(retention, install, clock.now(), &mut say).await
    {
        stored = store.move_to_bucket(file, &mut say).await;
    }
    match stored {
        Ok(location) if has_wrong_key && proven_at.is_some() => Err(BackupFailure::WrongKey(location)),
        Ok(location) => Ok(Stored { location, proven_at, ..backup.saved.into() }),
        Err(store::Error::NotStored { error, .. }) if error.is_pvc_full() => {
            Err(BackupFailure::PvcFull(error, store.kept_forever(file, install).await.unwrap_or_default()))
        }
        // `NotStored` would tell the user where the file was kept, but the file is deleted with the pod.
        Err(store::Error::NotStored { error, .. }) => Err(BackupFailure::Bucket(error)),
        Err(other) => Err(other.into()),
    }
}

/// Stores the stack's record from the files that the pod mounts. A copy of a stack that has not been adopted stores none.
pub async fn store_record(store: &Store<'_>, install: &Install) -> Result<(), BackupFailure> {
    let Some(id) = install.id.as_ref().filter(|_| !install.is_unadopted_copy()) else { return Ok(()) };
    let read = |name: &str| match input::file(Path::new(RECORD_MOUNT).join(name), limit::BUCKET_REPLY) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        read => read.map(Some).map_err(|error| BackupFailure::RecordUnread(error.to_string())),
    };
    let Some(access) = read(ACCESS_KEY)? else { return Ok(()) };
    let access =
        serde_json::from_slice(&access).map_err(|error| BackupFailure::RecordUnread(error.to_string()))?;
    let clients = read(RECORD_KEY)?.map(|json| ClientRecord::parse(&json)).transpose();
    let certificates = clients.map_err(BackupFailure::RecordUnread)?.unwrap_or_default().certificates;
    Ok(record::store(store, id, &StackRecord { access, certificates }).await?)
}

/// Waits for the restored etcd, compares its hash with the member's, and writes the proof.
async fn verify_restore_and_record_proof(
    members: &Members<'_>,
    backup: &Backup,
    clock: &Clock,
) -> Result<Timestamp, BackupFailure> {
    let deadline = Instant::now() + RESTORE_TIMEOUT;
    loop {
        match members.restored_state(backup.saved.revision).await {
            Ok(restored) => break backup.require_same_hash(&restored)?,
            Err(error) if Instant::now() > deadline => return Err(BackupFailure::CopyUnread(error)),
            Err(_) => sleep(Duration::from_secs(1)).await,
        }
    }
    let now = clock.now();
    snapshot::record_proof(&backup.saved.path, &backup.saved.sha256, now)
        .map_err(BackupFailure::NotShared)?;
    Ok(now)
}

/// Proves the change log up to the newly stored snapshot, and describes the outcome. This replays the log on the
/// previous snapshot. To make room for that download, the new snapshot's local file is deleted first.
pub async fn prove_log(store: &Store<'_>, stored: &Stored) -> Result<String, BackupFailure> {
    let unproven = |why: &str| Ok(format!("The change log was not proven: {why}"));
    let (Location::Bucket(new), Backup { member, hash: Some(hash), .. }) =
        (&stored.location, read_handover()?)
    else {
        return unproven("the member did not report its hash");
    };
    fs::remove_file(Path::new(SHARED).join(SNAPSHOT)).map_err(BackupFailure::NotShared)?;
    match store.with_log(async |log| log.prove(new, hash, Path::new(SHARED)).await).await? {
        Verdict::Same(base) => Ok(format!("The change log since {base} gives the same hash as {member}")),
        Verdict::Unproven(why) => unproven(why),
        Verdict::Differs(base, other) => Err(BackupFailure::LogDiffers(format!(
            "replaying the change log on {base} gives the hash {:x}, but {member} reports {:x}. Restore \
             points between that snapshot and the new snapshot cannot be trusted. No old backups were \
             deleted",
            other.hash, hash.hash
        ))),
    }
}

/// Builds a snapshot at `revision` by replaying the change log. The file gets the same path as a snapshot that is sent
/// to the pod.
pub async fn build(from: &Address, revision: i64, identity: &str) -> Result<DataHash, BackupFailure> {
    let bucket = open_bucket(from)?;
    let built = async {
        let recipe = Recipe::of(&bucket, from, revision).await?;
        let base = bucket.fetch(from, Path::new(SHARED)).await?;
        if !snapshot::tail(&base).is_ok_and(|tail| recipe.identity(&hex(&tail)) == identity) {
            return Err(snapshot::Error::Another(format!("{from}@{revision}").into()).into());
        }
        Ok((recipe.build(&bucket, &base, Path::new(&received_snapshot_path())).await?, base))
    };
    let (hash, base) = built
        .await
        .map_err(|error: log::Error| store::Error::from_log_error(from.cloud, error.with_base(from)))?;
    fs::remove_file(base)
        .and_then(|()| fs::write(signal_file_path(TransferSignal::Arrived), ""))
        .map_err(BackupFailure::NotShared)?;
    Ok(hash)
}

/// Downloads a snapshot. The file gets the same path as a snapshot that is sent to the pod. Returns
/// [`BackupFailure::Damaged`] if the snapshot is corrupt, in which case sending it from the user's machine would not
/// help.
pub async fn fetch(from: &Address, sha256: &str) -> Result<(), BackupFailure> {
    let file = PathBuf::from(received_snapshot_path());
    let bucket = open_bucket(from)?;
    match bucket.download(from, &file).await {
        Err(bucket::Error::Snapshot(error)) if error.is_damage() => {
            return Err(BackupFailure::Damaged(error));
        }
        downloaded => downloaded?,
    }
    if !snapshot::tail(&file).is_ok_and(|tail| hex(&tail) == sha256) {
        return Err(BackupFailure::Damaged(snapshot::Error::Another(from.to_string().into())));
    }
    fs::write(signal_file_path(TransferSignal::Arrived), "").map_err(BackupFailure::NotShared)
}

/// Verifies the snapshot that the receiver saved, and uploads it.
pub async fn forward(to: &Address, encoding: Encoding<'_>, install: &Install) -> Result<(), BackupFailure> {
    let file = PathBuf::from(received_snapshot_path());
    snapshot::sha256(&file).map_err(bucket::Error::from)?;
    Ok(open_bucket(to)?
        .with_encoding(encoding)
        .upload_snapshot_to(&file, to, marks::for_new_snapshot(to.name(), install).as_slice())
        .await?)
}

/// Records which data the user chose to continue with, for a machine that cannot write to the bucket. That machine
/// might be unable to list the bucket too, so the pod works out which backups the choice abandons.
pub async fn record(store: &Store<'_>, choice: Choice) -> Result<(), BackupFailure> {
    let known = store.catalog().await?.known;
    Ok(store.record(&BackupAssessment::of(&known).fill_in_abandoned_backups(choice)).await?)
}

/// Waits until this pod can reach the bucket. A NetworkPolicy may take a while to admit a new pod.
/// Returns whether the bucket's server has responded.
pub async fn await_bucket(address: &Address, say: impl FnOnce(&str)) -> Result<bool, BackupFailure> {
    Ok(open_bucket(address)?.wait_until_reachable(address, say).await)
}

/// Tests the access that a backup needs: requests a snapshot from a member, then lists, writes and reads the
/// bucket.
pub async fn check_backup_access(
    members: Option<&Members<'_>>,
    below: &Address,
    name: &str,
    encrypt_to: &[String],
) -> Result<(), BackupFailure> {
    let encoding = Encoding { encrypt_to, ..Encoding::default() };
    let bucket = open_bucket(below)?.with_encoding(encoding);
    let address = below.below(name);
    bucket.require_decryptable(below)?;
    if let Some(members) = members {
        members.check_snapshot_access().await?;
    }
    bucket.list_one_level(below).await?;
    bucket.upload_test_object(Path::new(SHARED), &address).await?;
    bucket.read_whole_object(&address).await?;
    // A locked bucket may refuse the deletion.
    drop(bucket.delete(&address).await);
    Ok(())
}

/// Serves the bucket to the process that created this pod, which connects through a port-forward.
pub async fn serve_relay(below: &Address, hash: &str) -> Result<(), BackupFailure> {
    let bucket = open_bucket(below)?;
    let serve = async {
        bucket.serve(below, tokio::net::TcpListener::bind(("127.0.0.1", PROGRESS_PORT)).await?, hash).await
    };
    Ok(serve.await.map_err(|error| bucket::Error::Settings(error.to_string()))?)
}
