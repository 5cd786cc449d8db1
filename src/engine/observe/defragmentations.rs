//! Reads when the members were defragmented. Their metrics only say whether they ever were.

use futures::future::join_all;

use crate::{clients::kubernetes::Reader, desired::Names, world::observed::EtcdState};

/// Adds the recent defragmentations to `etcd_state`. Only reads the logs of members that have been defragmented.
pub async fn add_recent(reader: &Reader, names: &Names, etcd_state: &mut EtcdState) {
    let all = etcd_state.metrics.iter_mut().filter_map(|(name, metrics)| {
        Some((names.ordinal_named(name)?, &mut metrics.as_mut().ok()?.performance))
    });
    let requests =
        all.filter(|(_, performance)| performance.was_defragmented).map(async |(ordinal, performance)| {
            performance.defragmentations = reader.recent_defragmentations(&names.pod(ordinal)).await;
        });
    join_all(requests).await;
}
