//! Warns about settings that would lock an application out, or expose more than that application's credentials.

use serde_json::Value;

use crate::stack::{Login, Network, Stack, finding::Finder, places::join_key_path};

/// Prefixes of the annotations that make Reflector, kubernetes-replicator and Config Syncer copy a Secret.
const SECRET_COPY_PREFIXES: [&str; 3] = [
    "reflector.v1.k8s.emberstack.com/reflection-",
    "replicator.v1.mittwald.de/replicat",
    "kubed.appscode.com/sync",
];

pub(super) fn warn_about_client_access(f: &mut Finder, stack: &Stack) {
    let enables_copying = |(name, value): &(&String, &String)| {
        *value != "false" && SECRET_COPY_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
    };
    if let Some((name, _)) = stack.annotations.iter().find(enables_copying) {
        f.warning(
            "stack::copies_all_secrets",
            &join_key_path("stack.annotations", name),
            "this annotation lets the CAs and the admin certificate be copied to other namespaces",
        )
        .label("is set on every Secret of the stack")
        .help(
            "set `namespace` under `[[tls.users]]` instead, or move the annotation to that user's \
             `annotations`",
        );
    }
    warn_about_missing_certificate(f, stack);
    let Some(allowed) = stack.network.as_ref().and_then(|network| network.clients.as_ref()) else { return };
    for (index, user) in stack.tls.users.iter().enumerate() {
        let Some(namespace) = user.mounted.as_ref().and_then(|key| key.namespace.as_ref()) else { continue };
        if !allowed.iter().any(|peer| may_admit_namespace(peer, namespace, &stack.namespace)) {
            f.warning(
                "stack::client_kept_out",
                &format!("tls.users[{index}].namespace"),
                format!("`network.allow_clients` keeps the namespace `{namespace}` out"),
            )
            .label("its pods cannot connect")
            .help(format!("add {}", Network::allow_namespace_entry(namespace)));
        }
    }
}

/// Returns true if a NetworkPolicy peer might admit pods from `namespace`. We only know the namespace's name,
/// so selectors on other labels and IP blocks are assumed to match.
fn may_admit_namespace(peer: &Value, namespace: &str, stack_namespace: &str) -> bool {
    match peer.get("namespaceSelector") {
        Some(selector) => {
            selector["matchLabels"].get("kubernetes.io/metadata.name").is_none_or(|name| name == namespace)
        }
        None => peer.get("ipBlock").is_some() || namespace == stack_namespace,
    }
}

fn warn_about_missing_certificate(f: &mut Finder, Stack { auth, tls, .. }: &Stack) {
    let has_certificate = |name: &str| {
        tls.existing.client.is_some()
            || tls.users.iter().any(|user| user.name == name || user.login == Login::Password)
    };
    let mut users = auth.iter().filter(|auth| auth.enabled).flat_map(|auth| &auth.users);
    if let Some((name, _)) =
        users.find(|(name, user)| user.password_secret.is_some() && !has_certificate(name))
        && f.has_no_errors_at(&["tls", "auth"])
    {
        f.warning(
            "stack::no_certificate",
            "auth.enabled",
            format!("the user `{name}` has a password, but needs a certificate too"),
        )
        .label("members reject clients that have no certificate")
        .help(format!("add `[[tls.users]]` with `name = \"{name}\"` and `login = \"password\"`"));
    }
}
