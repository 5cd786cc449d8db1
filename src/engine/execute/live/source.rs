//! The snapshots of a move's source, which go through this machine, and the person who stops it.

use std::time::Duration;

use futures::future::BoxFuture;
use serde_json::json;

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::{
        self, Backup,
        snapshot::{self, Confirmed, Place, Saved},
    },
    clients::{etcd, progress::report},
    desired::{drill_pod, saver, with_disk},
    engine::execute::{Failure, World as _},
    plan::SnapshotFile,
    value::{
        member::{DataHash, Id},
        object::Object,
        source::{Fence, Position, Question},
        transfer::Update,
    },
    world::observed::KnownSnapshot,
};

/// Does what a move asks for, or says why not.
pub(crate) type Person = Box<dyn Fn(Question) -> BoxFuture<'static, Result<(), String>> + Send + Sync>;

impl LiveWorld {
    pub(super) fn moved(&self) -> Result<&etcd::Source, Failure> {
        self.moved.get_or_init(etcd::Source::from_environment).as_ref().map_err(refused)
    }

    /// In a folder of their own: they are of another cluster, and have its fence.
    async fn snapshot_of(&self, member: &etcd::Client) -> Result<Saved, Failure> {
        let folder = &self.snapshot_folder()?.join(KnownSnapshot::MOVED);
        Ok(snapshot::save(member, Confirmed::ByQuorum, Place { folder, ..self.place()? }, self.now()).await?)
    }

    pub(super) async fn drill_source(&self, cluster_id: Id, pod: &Object) -> Result<Object, Failure> {
        let (pods, (member, _)) = (self.source()?, self.moved()?.member(cluster_id).await?);
        let saved = self.while_moving(self.snapshot_of(member)).await?;
        let file = tempfile::TempPath::try_from_path(&saved.path).map_err(refused)?;
        let hash = self.while_moving(async { Ok(member.hash(saved.revision).await.ok()) }).await?;
        // The next run deletes a pod of this name, should this one be killed.
        let mut drill = with_disk(drill_pod(&pods.desired.stack, &self.names, "move"), saved.bytes);
        drill.key = saver(&self.names);
        drill.body["metadata"]["name"] = json!(drill.key.name);
        let proven =
            pods.prove(&drill, Some(&file), Some(hash.map_or(0, |_| saved.revision)), self.snapshots.idle);
        let copy = self.in_pod(&drill.key, proven).await?.map_err(refused)?;
        // The source grows until it is fenced.
        let pod = with_disk(pod.clone(), saved.bytes + saved.bytes / 4);
        match (Backup { saved, member: "the source".to_owned(), hash }).differs_from(&copy) {
            Some(difference) => Err(refused(difference)),
            None => Ok(backup::as_nodes_allow(&self.reader, &pod).await),
        }
    }

    pub(super) async fn save_fenced(&self, cluster_id: Id) -> Result<(SnapshotFile, DataHash), Failure> {
        let source = self.moved()?;
        let (member, _) = source.member(cluster_id).await?;
        // Not both at once: while a member hashes a large database, it may not even answer for its status.
        let saved = self.snapshot_of(member).await?;
        let mut hashes = source.hashes().await?;
        hashes.dedup();
        let [hash] = hashes[..] else {
            return Err(refused(
                "the members of the source have different data: `etcdctl endpoint hashkv` shows which",
            ));
        };
        let file = SnapshotFile { sha256: saved.sha256, path: saved.path.display().to_string() };
        *self.snapshots.fresh.lock().await = Some(file.clone());
        Ok((file, hash))
    }

    pub(super) async fn ask_and_watch(
        &self,
        question: Question,
        fence: Fence,
    ) -> Result<Vec<Position>, Failure> {
        let person = self.person.as_ref().ok_or_else(|| refused("nobody is there to stop the source"))?;
        let (source, mut seen) = (self.moved()?, Vec::new());
        let has_changed = |seen: &[Position]| seen.len() > 1 || seen.iter().any(|it| !it.is_fenced);
        let watch = async {
            loop {
                if question == Question::StopSource && !has_changed(&seen) {
                    seen.extend(source.position(fence.cluster_id).await);
                    seen.dedup();
                    if has_changed(&seen) {
                        let what = "the source has changed since the copy: do not stop it yet. At a prompt, press Enter";
                        report(Update::Note(what.to_owned()));
                    }
                }
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        };
        let answer = tokio::select! {
            answer = person(question) => answer,
            never = watch => never,
        };
        // A command that fails may have stopped the source all the same, and then nothing else would tell of the change.
        if has_changed(&seen) { Ok(seen) } else { answer.map(|()| seen).map_err(refused) }
    }
}
