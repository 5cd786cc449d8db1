//! Warns about differences between the source of a move and the new stack that could break clients.
//!
//! A move copies data, but no configuration. `SourceSettings` holds what this tool could detect about the source's
//! configuration. Where a key in the stack file can remove a difference, the warning names that key.
//!
//! For example, the source has a quota of 8 GiB, and the stack file sets 2 GiB. The plan warns that the source
//! allows a larger database, and says to raise `etcd.quota`.

use crate::{
    desired::{Desired, accepted_clients},
    plan::{Warning, WarningCode, model::facts::certificate_in, trust::lost_ca},
    value::{
        certificate::Shows,
        quantity::Quantity,
        source::{SourceSettings, SourceState},
    },
    world::observed::Live,
};

/// Returns a warning for each difference from the source. Also warns if the source's certificate was not verified.
pub fn warnings(desired: &Desired, live: &Live, source: &SourceState) -> Vec<Warning> {
    let mut warnings = Vec::from_iter(
        source.is_unverified.then(|| WarningCode::SourceTlsUnverified.warning(UNVERIFIED_TLS_WARNING)),
    );
    if let Some(settings) = &source.settings {
        warnings.extend(rejected_clients_warning(desired, settings.shows, source.auth.enabled));
        warnings.extend(untrusted_ca_warning(desired, live, settings));
        warnings.extend(internal_addresses_warning(desired));
        warnings.extend(v2_keys_warning(settings));
        warnings.extend(lower_limit_warnings(desired, settings));
    }
    warnings
}

const UNVERIFIED_TLS_WARNING: &str = "ETCDCTL_INSECURE_SKIP_TLS_VERIFY is set, so anyone who intercepts the connection to the source cluster can read \
 the etcd password and tamper with the data being moved";

/// Warns if the stack would reject clients that the source accepts. `shows` is the least secure kind of connection
/// that the source accepted from this tool. `has_auth` is true if the source has auth enabled.
fn rejected_clients_warning(desired: &Desired, shows: Shows, has_auth: bool) -> Option<Warning> {
    let accepted = accepted_clients(&desired.stateful_set)?;
    let mode =
        match shows {
            _ if accepted.contains(&shows) => return None,
            Shows::Plain => "off",
            _ if !desired.uses_tls() => {
                return Some(WarningCode::SourceClientsRefused.warning(
                    "the source's clients use TLS, but this stack does not: remove `tls.client.mode`",
                ));
            }
            Shows::Tls => "server",
            Shows::Certificate => return None,
        };
    let needs =
        if desired.checks_certificates() { "a certificate, which `[[tls.users]]` can issue" } else { "TLS" };
    // With auth enabled, this tool logs in with a certificate, so we cannot suggest a weaker TLS mode.
    let otherwise = if has_auth || desired.stack.auth.as_ref().is_some_and(|auth| auth.enabled) {
        ". Even clients that log in with a password must meet this requirement".to_owned()
    } else {
        format!(". To keep accepting these clients, set `tls.client.mode = \"{mode}\"`")
    };
    Some(WarningCode::SourceClientsRefused.warning(format!(
        "the source accepts clients {shows}, but this stack will refuse them: each needs {needs}{otherwise}"
    )))
}

/// Warns if the source's clients may not trust the stack's CA. We assume that they trust the CAs in `ETCDCTL_CACERT`.
/// Returns `None` if the stack does not use TLS, or if the stack has a user-supplied CA that we cannot compare.
fn untrusted_ca_warning(desired: &Desired, live: &Live, settings: &SourceSettings) -> Option<Warning> {
    let ca = certificate_in(live, &desired.names.client_ca());
    let signer =
        certificate_in(live, &desired.names.server_secret()).and_then(|facts| facts.signed_by.as_ref());
    let keys = Vec::from_iter(ca.map(|facts| &facts.key_sha256).into_iter().chain(signer));
    if !desired.uses_tls() || keys.iter().any(|key| settings.cas.contains(*key)) {
        None
    } else if lost_ca::is_client_ca_generated(desired) {
        let fix =
            if settings.shows == Shows::Plain { "" } else { ". `[tls.ca]` keeps the source's CA instead" };
        let mut warning = lost_ca::new_client_ca_warning(desired);
        warning.message.push(fix);
        Some(warning)
    } else {
        (!keys.is_empty() && !settings.cas.is_empty()).then(|| {
            WarningCode::SourceClientsMayDistrustCa.warning(
                "the CA of this stack is not in ETCDCTL_CACERT, so the source's clients may not trust this \
                 stack. Check `[tls.ca]` or `[tls.existing]`. You can ignore this warning if a CA in \
                 ETCDCTL_CACERT signed the stack's CA",
            )
        })
    }
}

/// Warns if the Service is for clients outside Kubernetes, but the member list would only have names that resolve
/// inside Kubernetes. Some clients take their endpoints from that list.
fn internal_addresses_warning(desired: &Desired) -> Option<Warning> {
    let service = &desired.stack.service;
    (service.kind != "ClusterIP" && service.advertised.is_none()).then(|| {
        WarningCode::InternalMemberAddresses.warning(
            "the member list will contain host names that resolve only inside Kubernetes. If external \
             clients take their endpoints from that list, as Patroni does, set `service.advertised_address`",
        )
    })
}

/// Warns if the source has or may have keys in the v2 API, which a move leaves behind.
fn v2_keys_warning(settings: &SourceSettings) -> Option<Warning> {
    match settings.has_v2_keys {
        Some(false) => None,
        Some(true) => Some(WarningCode::V2KeysNotMoved.warning(
            "the source has keys in the v2 API. They will not be moved, because this stack does not serve \
             that API. Switch the clients that use them to the v3 API before the move",
        )),
        None => Some(WarningCode::V2KeysUnchecked.warning(
            "could not determine whether the source has keys in the v2 API. Any v2 keys will not be moved",
        )),
    }
}

/// Warns about each limit that may be higher at the source than in the stack. Always ends with a warning that the
/// source's other options cannot be read.
fn lower_limit_warnings(desired: &Desired, settings: &SourceSettings) -> Vec<Warning> {
    let etcd = &desired.stack.etcd;
    let limits = desired.stack.etcd.request_limits();
    let bytes = Quantity::from_bytes(limits.bytes);
    let quota = Quantity::from_bytes(etcd.quota);
    // Columns: whether the source's limit is higher (`None` if unknown), a description, and the key to raise.
    let compared = [
        (settings.takes_larger_requests, format!("requests above {bytes}"), "etcd.max_request"),
        (
            settings.takes_more_operations,
            format!("transactions with more than {} operations", limits.operations),
            "etcd.extra_args.max-txn-ops",
        ),
        (
            settings.quota.map(|source_quota| source_quota > etcd.quota),
            format!("a database above {quota}"),
            "etcd.quota",
        ),
    ];
    let warnings = compared.into_iter().filter_map(|(allows, what, key)| match allows {
        Some(false) => None,
        Some(true) => Some(
            WarningCode::SourceLimitHigher
                .warning(format!("the source allows {what}, but this stack will not: raise `{key}`")),
        ),
        None => Some(WarningCode::SourceLimitUnchecked.warning(format!(
            "could not determine whether the source allows {what}. If your clients need that, raise `{key}`"
        ))),
    });
    let history = etcd.auto_compaction.describe();
    let other_options = WarningCode::SourceSettingsNotCopied.warning(format!(
        "the source's etcd settings are not copied, and most of them cannot be read for comparison. This \
         stack {history}. If the source uses different compaction settings, set `etcd.auto_compaction`"
    ));
    warnings.chain([other_options]).collect()
}
