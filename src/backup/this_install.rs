//! Works out what an install knows about itself: its ID, and whether its cluster ID is random.
//!
//! A stack file without `cluster.token` does not prove that the cluster ID is random. The cluster may have been adopted,
//! or the key may have been removed since. Instead, we repeat etcd's calculation of the ID with the random tokens that
//! this tool would have used. If the result is the cluster's ID, the cluster was bootstrapped with that token.

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};

use crate::{
    clients::kubernetes::Reader,
    desired::{Desired, Names, bootstrap_data_dir, restore_pod_uid, token},
    value::{install::Install, member::Id},
    world::{observed::Lookup, rules::backup_choice::OwnClusters},
};

/// The settings from which etcd may have derived the cluster's ID.
pub(crate) struct Bootstrap<'a> {
    pub namespace: &'a str,
    pub stack: &'a str,
    /// The peer URL of the first member, which starts every cluster alone.
    pub peer_url: &'a str,
    /// The token in the bootstrap ConfigMap, unless the stack file sets it.
    pub token: Option<&'a str>,
    /// The data directory in the bootstrap ConfigMap.
    pub data_dir: Option<&'a str>,
}

impl Bootstrap<'_> {
    /// Returns the cluster IDs that result from a generated token, or from the UID of the pod that restored the data.
    pub fn random_cluster_ids(&self) -> Vec<Id> {
        let generated = self.token.filter(|token| self.is_generated(token));
        let tokens = generated.into_iter().chain(self.data_dir.and_then(restore_pod_uid));
        // Peer TLS may have been turned on or off since the bootstrap.
        let address = self.peer_url.split_once("://").map_or(self.peer_url, |(_, address)| address);
        let ids = |token| ["http", "https"].map(|scheme| cluster_id(&format!("{scheme}://{address}"), token));
        tokens.flat_map(ids).collect()
    }

    /// Whether a token has the form `NAMESPACE-STACK-` and 32 hexadecimal digits, as every release generates it.
    fn is_generated(&self, token: &str) -> bool {
        let random = token.strip_prefix(&format!("{}-{}-", self.namespace, self.stack));
        random
            .is_some_and(|digits| digits.len() == 32 && digits.chars().all(|digit| digit.is_ascii_hexdigit()))
    }
}

/// Returns the ID that etcd gives to a new cluster of one member. See `computeMemberID` and `genID` in etcd's
/// `server/etcdserver/api/membership`.
fn cluster_id(peer_url: &str, token: &str) -> Id {
    let short_hash = |bytes: &[u8]| {
        let mut first = [0; 8];
        first.copy_from_slice(&digest(&SHA1_FOR_LEGACY_USE_ONLY, bytes).as_ref()[..8]);
        first
    };
    let member_id = short_hash(format!("{peer_url}{token}").as_bytes());
    Id(u64::from_be_bytes(short_hash(&member_id)))
}

/// Reads the journal and the bootstrap ConfigMap. What cannot be read stays unknown, which only causes more backups to
/// be kept.
pub(crate) async fn read(reader: &Reader, Desired { stack, names, .. }: &Desired) -> Install {
    let keys = [names.journal(), names.bootstrap()];
    let (journal, config_map) = tokio::join!(reader.object(&keys[0]), reader.object(&keys[1]));
    let bootstrap = Bootstrap {
        namespace: &names.namespace,
        stack: &names.stack,
        peer_url: &names.peer_url(0),
        token: if stack.token.is_some() { None } else { config_map.found().and_then(token) },
        data_dir: config_map.found().and_then(bootstrap_data_dir),
    };
    Install {
        id: journal.found().and_then(|journal| journal.uid()).map(str::to_owned),
        random_cluster_ids: bootstrap.random_cluster_ids(),
    }
}

/// Reads which clusters the stack's journal knows. The result is `Absent` if the stack has no cluster.
pub(crate) async fn read_own_clusters(reader: &Reader, names: &Names) -> Lookup<OwnClusters> {
    match reader.journal(names).await {
        Ok(Lookup::Found((journal, version))) => {
            OwnClusters::of(&journal, &version.uid).map_or(Lookup::Absent, Lookup::Found)
        }
        Ok(Lookup::Absent) => Lookup::Absent,
        Ok(Lookup::Failed(reason)) => Lookup::Failed(reason),
        Err(error) => Lookup::Failed(error.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use serde_json::Value;

    use super::*;
    use crate::desired::parse_applied_stack;

    /// The recordings hold the IDs that real members reported.
    #[test]
    fn clusters_that_earlier_releases_created_or_restored_are_known_to_have_random_ids() {
        for state in ["4fbea02/healthy", "fb603f9/healthy", "fb603f9/restored"] {
            let text = |name: &str| fs::read_to_string(format!("tests/releases/{state}/{name}")).unwrap();
            let names = Names::of(&parse_applied_stack(&text("stack.toml")).unwrap());
            let recording: Value = serde_json::from_str(&text("recording.json")).unwrap();
            let data = &recording["objects"][names.bootstrap().to_string()]["data"];
            let bootstrap = Bootstrap {
                namespace: &names.namespace,
                stack: &names.stack,
                peer_url: &names.peer_url(0),
                token: data["initial-cluster-token"].as_str(),
                data_dir: data["data-folder"].as_str(),
            };
            let cluster = recording["journal"]["cluster_id"].as_str().unwrap().parse().unwrap();
            assert!(bootstrap.random_cluster_ids().contains(&cluster), "{state}");
        }
    }

    #[test]
    fn fixed_token_gives_no_random_id() {
        let bootstrap = Bootstrap {
            namespace: "shop",
            stack: "orders",
            peer_url: "http://orders-0:2380",
            token: Some("shop-orders-fixed"),
            data_dir: Some("data-2024"),
        };
        assert_eq!(bootstrap.random_cluster_ids(), []);
    }
}
