//! Finds out where a stack's change log has gaps.

use crate::{
    backup::store::Store,
    clients::{etcd, kubernetes::Reader, tunnel},
    desired::{Desired, guard::PORT, streamer_pod_labels},
    world::observed::ancestry::LogGap,
};

/// Asks the streamer for the gaps. If no streamer answers, or its image is from an earlier release, lists the bucket
/// with this machine's credentials. Returns no gaps if that fails too.
pub async fn fetch_gaps(reader: &Reader, desired: &Desired) -> Vec<LogGap> {
    if let Some(gaps) = ask_streamer(reader, desired).await {
        return gaps;
    }
    let Some(store) = Store::in_bucket(&desired.stack) else { return Vec::new() };
    Box::pin(store.best_effort_catalog()).await.map_or_default(|catalog| catalog.known.ancestry.gaps())
}

async fn ask_streamer(reader: &Reader, Desired { names, .. }: &Desired) -> Option<Vec<LogGap>> {
    let pod = reader.running_pod(&names.namespace, &streamer_pod_labels(names)).await.ok()??;
    let page = etcd::fetch_body(tunnel::dial(reader, pod, PORT)(), LogGap::PATH).await.ok()?;
    serde_json::from_slice(&page).ok()
}
