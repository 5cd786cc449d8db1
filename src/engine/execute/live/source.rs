//! Operations on the source cluster of a move: saving its snapshots through this machine, and asking the user
//! to stop it.
//!
//! The *fence* is a CORRUPT alarm that blocks writes on the source while its data is copied.

use std::{path::PathBuf, time::Duration};

use futures::{
    TryFutureExt as _,
    future::{BoxFuture, join},
};
use serde_json::json;
use tokio::time::Instant;

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::{
        self, Backup,
        snapshot::{self, Confirmed, SavedAndSent, records::Records},
    },
    clients::{etcd, progress::report, tunnel},
    desired::{RECEIVER, drill_pod, snapshot_pod_key, with_disk},
    engine::execute::{Failure, World as _},
    plan::SnapshotFile,
    value::{
        command::Command,
        member::{DataHash, Id},
        message::message,
        object::{Object, ObjectKey},
        source::{Answerer, Fence, Position, Question},
        transfer::Update,
    },
    world::observed::KnownSnapshot,
};

/// Prompts the user, or runs their command, when a move needs their action. An error explains why the action
/// was not taken.
pub type Person = Box<dyn Fn(Question) -> BoxFuture<'static, Result<(), String>> + Send + Sync>;

impl LiveWorld {
    /// Returns the source cluster, as configured by `ETCDCTL_ENDPOINTS` and the related variables.
    pub(super) fn source_cluster(&self) -> Result<&etcd::SourceCluster, Failure> {
        self.move_source.get_or_init(etcd::SourceCluster::from_environment).as_ref().map_err(refused)
    }

    /// Returns the directory for the source's snapshots. They are kept apart, because they belong to another cluster
    /// and contain its fence.
    fn dir_for_source(&self) -> Result<PathBuf, Failure> {
        Ok(self.snapshot_dir()?.join(KnownSnapshot::MOVED))
    }

    /// Saves a snapshot from one of the source's members. If `pod` is given, also streams the snapshot to that pod.
    async fn save_source_member_snapshot(
        &self,
        member: &etcd::Client,
        pod: Option<&ObjectKey>,
    ) -> Result<SavedAndSent, Failure> {
        let dir = self.dir_for_plain_file(&self.dir_for_source()?).await?;
        let place = self.place_in(&dir);
        let now = self.now();
        Ok(match pod {
            Some(pod) => {
                let receiver = tunnel::dial(&self.reader, pod.clone(), RECEIVER);
                snapshot::save_and_send(member, place, now, &receiver).await?
            }
            None => SavedAndSent {
                saved: snapshot::save(member, Confirmed::ByQuorum, place, now).await?,
                is_sent: false,
            },
        })
    }

    /// Rehearses the copy while the source still serves, so that a failure shows before the fence stops writes.
    /// Makes every request that the copy will make, restores a snapshot in a drill, and compares the hashes.
    ///
    /// Returns `pod` with enough disk space for the snapshot that is saved after the fence.
    pub(super) async fn drill_source(&self, cluster_id: Id, pod: &Object) -> Result<Object, Failure> {
        let pods = self.helper_pod_runner();
        let source = self.source_cluster()?;
        source.position(cluster_id).await?;
        let (member, _) = source.member(cluster_id).await?;
        let SavedAndSent { saved, .. } =
            self.while_renewing_lock(self.save_source_member_snapshot(member, None)).await?;
        let file = tempfile::TempPath::try_from_path(&saved.path).map_err(refused)?;
        let hash = self.while_renewing_lock(common_hash_at(source, saved.revision)).await?;
        // The drill reuses the name of the pod that saves snapshots, so that the next run deletes it if this
        // run is killed.
        let mut drill = with_disk(drill_pod(&self.desired.stack, &self.names, "move"), saved.bytes);
        drill.key = snapshot_pod_key(&self.names);
        drill.body["metadata"]["name"] = json!(drill.key.name);
        let proven = pods.run_drill_in_pod(
            &drill,
            Some(&file),
            Some(hash.map_or(0, |_| saved.revision)),
            self.snapshots.idle_timeout,
        );
        let too_large = warn_of_large_values(saved.path.clone(), self.desired.stack.etcd.max_request);
        let (restored, ()) = self.delete_pod_then_run(&drill.key, join(proven, too_large)).await?;
        // The source grows until it is fenced, so the pod gets room for a quarter more.
        let pod = with_disk(pod.clone(), saved.bytes + saved.bytes / 4);
        match (Backup { saved, member: "the source".to_owned(), hash })
            .differs_from(&restored.map_err(refused)?)
        {
            Some(difference) => Err(refused(difference)),
            None => Ok(backup::with_schedulable_disk_request(&self.reader, &pod).await),
        }
    }

    /// Saves a snapshot of the fenced source, and returns it with the hash of the source's data. Refuses if the
    /// members' hashes differ. The returned flag is true if `pod` has received the snapshot too.
    pub(super) async fn save_fenced_source(
        &self,
        cluster_id: Id,
        pod: Option<&ObjectKey>,
    ) -> Result<((SnapshotFile, DataHash), bool), Failure> {
        let source = self.source_cluster()?;
        let (member, _) = source.member(cluster_id).await?;
        // Request the snapshot and the hashes sequentially. While a member hashes a large database, it may
        // not even respond to status requests.
        let SavedAndSent { saved, is_sent } = self.save_source_member_snapshot(member, pod).await?;
        // Retry once, because giving up would cost another snapshot.
        let hashes = source.hash_concurrently().or_else(|_| source.hash_concurrently());
        // Writes are blocked, so any encryption runs while the members hash their data.
        let (hashes, kept) = join(hashes, self.keep_locally(&saved, &self.dir_for_source()?)).await;
        let mut hashes = hashes?;
        hashes.dedup();
        let [hash] = hashes[..] else { return Err(different_data_failure()) };
        let file = SnapshotFile { sha256: saved.sha256, path: kept?.display().to_string() };
        *self.snapshots.fresh.lock().await = (!is_sent).then(|| file.clone());
        Ok(((file, hash), is_sent))
    }

    /// Returns whatever responds at the source's endpoints, or `None` if the environment configures no usable
    /// source.
    pub(crate) async fn probe_source_endpoints(&self) -> Option<Vec<Answerer>> {
        let source = self.source_cluster().ok().filter(|source| source.has_endpoints())?;
        Some(source.responding_endpoints().await)
    }

    /// Puts `question` to the user. While waiting for the user to stop the source, also watches the source. Warns if
    /// the source changes or loses its fence, because the snapshot might then be missing writes.
    ///
    /// Returns the source positions that were observed. Fails if the user did not do what was asked, unless
    /// the source has changed.
    pub(super) async fn ask_user_and_watch_source(
        &self,
        question: Question,
        fence: Fence,
    ) -> Result<Vec<Position>, Failure> {
        let person = self.person.as_ref().ok_or_else(|| {
            refused("cannot stop the source cluster: this run has no interactive prompt and no stop command")
        })?;
        let source = self.source_cluster()?;
        let mut seen = Vec::new();
        let has_changed =
            |seen: &[Position]| seen.len() > 1 || seen.iter().any(|position| !position.is_fenced);
        let watch = async {
            loop {
                if question == Question::StopSource && !has_changed(&seen) {
                    seen.extend(source.position(fence.cluster_id).await);
                    seen.dedup();
                    if has_changed(&seen) {
                        let what = "the source cluster has changed since it was copied, so its data must be \
                             copied again. Do not stop the source cluster yet. If you are being prompted to stop \
                             it, leave it running and press Enter";
                        report(Update::Note(what.to_owned()));
                    }
                }
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        };
        let response = tokio::select! {
            response = person(question) => response,
            never = watch => never,
        };
        *self.source_stopped_at.lock().await = (question == Question::StopSource).then(Instant::now);
        // If the source has changed, report that even if the stop command failed. The command might still have stopped
        // the source, and a later run could then no longer detect the change.
        if has_changed(&seen) { Ok(seen) } else { response.map(|()| seen).map_err(refused) }
    }
}

/// Returns the hash that all source members have at `revision`, while the source is still serving. Fails if
/// the hashes show that their data differs.
///
/// Returns `None` if there is no common hash, for example after a compaction between two requests. If the members
/// cannot hash `revision`, we ask them to hash all their data. A source that cannot be hashed at all then fails the
/// move before writes are blocked.
async fn common_hash_at(source: &etcd::SourceCluster, revision: i64) -> Result<Option<DataHash>, Failure> {
    let Ok(hashes) = source.hash_sequentially(revision).await else {
        return Ok(source.hash_sequentially(0).await.map(|_| None)?);
    };
    if hashes.iter().any(|hash| hashes.iter().any(|peer_hash| hash.contradicts(*peer_hash))) {
        return Err(different_data_failure());
    }
    Ok(hashes.first().copied().filter(|first| hashes.iter().all(|peer_hash| peer_hash == first)))
}

fn different_data_failure() -> Failure {
    Failure::Refused(message!(
        "the members of the source cluster have different data: run {compare} to compare them",
        compare = Command::fixed("etcdctl endpoint hashkv")
    ))
}

/// Warns if a key and its value in the snapshot add up to more than `max_request` bytes. The stack would reject such a
/// write from a client.
async fn warn_of_large_values(snapshot: PathBuf, max_request: u64) {
    let scan = move || {
        let mut largest = 0;
        Records::open(&snapshot)?.for_each_change(|_, written| {
            largest = largest.max(written.record.key.len() + written.record.value.len());
            Ok::<(), snapshot::Error>(())
        })?;
        Ok::<u64, snapshot::Error>(largest as u64)
    };
    // Errors are ignored here, because the drill reports a snapshot that cannot be read.
    if let Ok(Ok(largest)) = tokio::task::spawn_blocking(scan).await
        && largest > max_request
    {
        report(Update::Note(format!(
            "the source has a value of {largest} bytes. It will be moved, but clients cannot write a value that \
             large until you raise `etcd.max_request`"
        )));
    }
}
