//! Reads which install a backup container belongs to, from the variables that `desired::install` gives it.

use crate::{
    backup::this_install::Bootstrap,
    desired::install::{FOLDER_VARIABLE, ID_VARIABLE, PEER_URL_VARIABLE, TOKEN_VARIABLE},
    value::install::Install,
};

/// Returns the container's install. Its ID is unknown if an earlier release has created the pod's template.
pub fn from_environment(namespace: &str, stack: &str) -> Install {
    let variable = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    let token = variable(TOKEN_VARIABLE);
    let folder = variable(FOLDER_VARIABLE);
    let bootstrap = Bootstrap {
        namespace,
        stack,
        peer_url: &variable(PEER_URL_VARIABLE).unwrap_or_default(),
        token: token.as_deref(),
        folder: folder.as_deref(),
    };
    Install { id: variable(ID_VARIABLE), random_cluster_ids: bootstrap.random_cluster_ids() }
}
