//! Asks a stack's guard about itself.

use serde::de::DeserializeOwned;

use crate::{
    clients::{etcd, kubernetes::Reader, tunnel},
    desired::{
        Names,
        guard::{PORT, pod_labels},
    },
    world::observed::{
        Lookup,
        guard::{JOURNAL_FORMAT_PATH, OBSTACLES_PATH, Obstacle},
    },
};

/// Returns the obstacles that prevent the guard from making repairs.
pub async fn fetch_obstacles(reader: &Reader, names: &Names) -> Lookup<Vec<Obstacle>> {
    fetch_page(reader, names, OBSTACLES_PATH).await
}

/// Returns the newest journal format that the guard understands.
pub async fn fetch_journal_format(reader: &Reader, names: &Names) -> Lookup<String> {
    fetch_page(reader, names, JOURNAL_FORMAT_PATH).await
}

/// Reads a JSON page of the guard. Returns `Absent` if no guard pod is running.
async fn fetch_page<T: DeserializeOwned>(reader: &Reader, names: &Names, path: &str) -> Lookup<T> {
    let pod = match reader.running_pod(&names.namespace, &pod_labels(names)).await {
        Ok(Some(pod)) => pod,
        Ok(None) => return Lookup::Absent,
        Err(error) => return Lookup::Failed(error.to_string()),
    };
    match etcd::fetch_body(tunnel::dial(reader, pod, PORT)(), path).await {
        Ok(page) => serde_json::from_slice(&page)
            .map_or_else(|error| Lookup::Failed(error.to_string()), Lookup::Found),
        Err(etcd::Error::Unusable(_)) => {
            Lookup::Failed("`guard.image` is from an earlier release".to_owned())
        }
        Err(error) => Lookup::Failed(error.to_string()),
    }
}
