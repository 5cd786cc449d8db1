//! Asks a stack's guard what prevents it from making repairs.

use crate::{
    clients::{etcd, kubernetes::Reader, tunnel},
    desired::{
        Names,
        guard::{PORT, pod_labels},
    },
    world::observed::{
        Lookup,
        guard::{OBSTACLES_PATH, Obstacle},
    },
};

/// Returns the obstacles that the guard reports, or `Absent` if no guard pod is running, since the Deployment already
/// shows that problem.
pub async fn fetch_obstacles(reader: &Reader, names: &Names) -> Lookup<Vec<Obstacle>> {
    let pod = match reader.running_pod(&names.namespace, &pod_labels(names)).await {
        Ok(Some(pod)) => pod,
        Ok(None) => return Lookup::Absent,
        Err(error) => return Lookup::Failed(error.to_string()),
    };
    match etcd::fetch_body(tunnel::dial(reader, pod, PORT)(), OBSTACLES_PATH).await {
        Ok(page) => serde_json::from_slice(&page)
            .map_or_else(|error| Lookup::Failed(error.to_string()), Lookup::Found),
        Err(etcd::Error::Unusable(_)) => Lookup::Failed("its image is from an earlier release".to_owned()),
        Err(error) => Lookup::Failed(error.to_string()),
    }
}
