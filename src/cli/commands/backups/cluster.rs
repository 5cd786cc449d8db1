//! What `backups` reads from Kubernetes. The command also works without it, because the Kubernetes cluster may be the
//! very thing that was lost.

use std::time::Duration;

use crate::{
    backup::this_install,
    cli::arguments::Global,
    clients::kubernetes::Reader,
    desired::{desired, install::holds_in},
    engine::stack_file::StackFile,
    value::{
        install::Install,
        object::{Object, ObjectKey},
        retention::Hold,
    },
    world::{
        observed::{Lookup, journal::RestoreSource},
        rules::backup_choice::OwnClusters,
    },
};

const TIMEOUT: Duration = Duration::from_secs(5);

/// Reads which install the stack is. Returns `None` if the stack does not exist or cannot be reached.
pub async fn install(loaded: &StackFile, global: &Global) -> Option<Install> {
    let desired = desired(&loaded.checked.stack);
    let install = read(loaded, global, async |reader| this_install::read(reader, &desired).await).await?;
    install.id.is_some().then_some(install)
}

/// Reads which clusters the stack's journal knows. The result is `Absent` if the stack has no cluster.
pub async fn own_clusters(loaded: &StackFile, global: &Global) -> Lookup<OwnClusters> {
    let names = loaded.names();
    let own =
        read(loaded, global, async |reader| this_install::read_own_clusters(reader, &names).await).await;
    own.unwrap_or_else(unreachable)
}

/// Returns the paths of the snapshots that an unfinished run has saved or is restoring. Returns `None` if the journal
/// cannot be read.
pub async fn snapshots_of_unfinished_run(loaded: &StackFile, global: &Global) -> Option<Vec<String>> {
    let journal =
        match read(loaded, global, async |reader| reader.journal(&loaded.names()).await).await?.ok()? {
            Lookup::Found((journal, _)) => journal,
            Lookup::Absent => return Some(Vec::new()),
            Lookup::Failed(_) => return None,
        };
    let Some(run) = journal.unfinished() else { return Some(Vec::new()) };
    let restored = run.resolved_intent.restore.iter().filter_map(|restore| match &restore.source {
        RestoreSource::Snapshot { path, .. } => Some(path.clone()),
        _ => None,
    });
    Some(run.snapshot.iter().map(|saved| saved.path.clone()).chain(restored).collect())
}

/// Reads the holds that the backup CronJob has. Returns none if the CronJob cannot be read.
pub async fn holds(loaded: &StackFile, global: &Global) -> Vec<Hold> {
    let cron_job = object(&loaded.names().backup(), loaded, global).await;
    cron_job.found().and_then(|cron_job| holds_in(&cron_job.body)).unwrap_or_default()
}

/// Reads one object.
pub async fn object(key: &ObjectKey, loaded: &StackFile, global: &Global) -> Lookup<Object> {
    let found = read(loaded, global, async |reader| reader.object(key).await).await;
    found.unwrap_or_else(unreachable)
}

fn unreachable<T>() -> Lookup<T> {
    Lookup::Failed("Kubernetes cannot be reached".to_owned())
}

async fn read<T>(loaded: &StackFile, global: &Global, request: impl AsyncFnOnce(&Reader) -> T) -> Option<T> {
    let response = async { Some(request(&global.cluster_for(loaded).await.ok()?.reader()).await) };
    tokio::time::timeout(TIMEOUT, response).await.ok()?
}
