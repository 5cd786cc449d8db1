//! Reads which install a backup container belongs to, from the variables that `desired::install` gives it.

use std::{net::IpAddr, time::Duration};

use tokio::{net::lookup_host, time::sleep};

use crate::{
    backup::this_install::Bootstrap,
    cli::non_empty_env,
    desired::install::{
        DATA_DIR_VARIABLE, ID_VARIABLE, PEER_URL_VARIABLE, SERVICE_IP_VARIABLE, SERVICE_VARIABLE,
        TOKEN_VARIABLE,
    },
    value::install::Install,
};

/// How long CoreDNS caches a response in most clusters.
const DNS_CACHE_TIME: Duration = Duration::from_secs(30);

/// Returns the container's install. Its ID is unknown if an earlier release has created the pod's template.
pub fn from_environment(namespace: &str, stack: &str) -> Install {
    let token = non_empty_env(TOKEN_VARIABLE);
    let data_dir = non_empty_env(DATA_DIR_VARIABLE);
    let bootstrap = Bootstrap {
        namespace,
        stack,
        peer_url: &non_empty_env(PEER_URL_VARIABLE).unwrap_or_default(),
        token: token.as_deref(),
        data_dir: data_dir.as_deref(),
    };
    Install { id: non_empty_env(ID_VARIABLE), random_cluster_ids: bootstrap.random_cluster_ids() }
}

/// Returns the cluster IP that the CronJob has recorded, unless the client Service is found to still have it. The Job may
/// then be running in a restored copy of the namespace. Returns `None` in pods that have no recorded IP.
pub async fn unconfirmed_service_ip() -> Option<IpAddr> {
    let service = non_empty_env(SERVICE_VARIABLE)?;
    let recorded: IpAddr = non_empty_env(SERVICE_IP_VARIABLE)?.parse().ok()?;
    if resolves_to(&service, recorded).await {
        return None;
    }
    // If `apply` has only just created the Service, the response may have come from a cache.
    sleep(DNS_CACHE_TIME).await;
    if resolves_to(&service, recorded).await { None } else { Some(recorded) }
}

async fn resolves_to(host: &str, ip: IpAddr) -> bool {
    lookup_host((host, 0)).await.is_ok_and(|mut found| found.any(|address| address.ip() == ip))
}
