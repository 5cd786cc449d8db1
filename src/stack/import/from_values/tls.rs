//! Converts the TLS settings of charts that have `auth.client` and `auth.peer`.

use serde_json::{Value, json};

use super::{transfer::Transfer, typed::text};
use crate::stack::draft::to_inline_toml;

/// The comment for `tls.client.accept_plain`.
pub const PLAINTEXT_NOTE: &str = "clients connect without TLS; remove this line once they all use TLS";

/// Where the chart's members get their certificates for one side.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Certificates {
    Unused,
    /// Each member signs its own. Certificates from the stack's CA replace these.
    SelfSigned,
    FromSecret,
}

impl Certificates {
    /// Takes the values of `secureTransport` and `useAutoTLS`. In the charts, `useAutoTLS` overrides a Secret.
    fn of(is_secure: bool, is_automatic: bool) -> Self {
        match (is_secure, is_automatic) {
            (false, _) => Certificates::Unused,
            (true, true) => Certificates::SelfSigned,
            (true, false) => Certificates::FromSecret,
        }
    }
}

/// Carries over `auth.client`.
pub fn clients(values: &mut Transfer) {
    let is_secure = values.take_bool("auth.client.secureTransport");
    let requires_certificate = values.take_bool("auth.client.enableAuthentication");
    match (is_secure, requires_certificate) {
        (true, true) => {}
        (true, false) => {
            let from = "auth.client.enableAuthentication";
            values.set("tls.client.mode", "server", from, "clients need no certificate");
        }
        (false, _) => {
            values.set("tls.client.accept_plain", true, "auth.client.secureTransport", PLAINTEXT_NOTE);
            if requires_certificate {
                report_no_effect(values, "auth.client.enableAuthentication", "auth.client.secureTransport");
            }
        }
    }
    convert_client_certificates(values, is_secure);
}

/// Carries over where the certificates for clients come from. Returns true if that is an existing Secret.
pub fn convert_client_certificates(values: &mut Transfer, is_secure: bool) -> bool {
    let path = "auth.client.useAutoTLS";
    let is_automatic = values.take_bool(path);
    if is_automatic && is_secure {
        values.report_not_carried_over(path, "the stack's CA signs the members' certificates instead");
    } else if is_automatic {
        report_no_effect(values, path, "auth.client.secureTransport");
    }
    convert_existing_certificates(values, "client", Certificates::of(is_secure, is_automatic))
}

/// Carries over `auth.peer`. `useAutoTLS` and `enableAuthentication` need no keys in the stack file, because peers use
/// mutual TLS with a generated CA by default.
pub fn convert_peer_tls(values: &mut Transfer) {
    let is_secure = values.take_bool("auth.peer.secureTransport");
    let is_automatic = values.take_bool("auth.peer.useAutoTLS");
    let requires_certificate = values.take_bool("auth.peer.enableAuthentication");
    if !is_secure {
        let from = "auth.peer.secureTransport";
        values.set("tls.peer.mode", "off", from, "remove this line to enable TLS between members");
        if is_automatic {
            report_no_effect(values, "auth.peer.useAutoTLS", from);
        }
        if requires_certificate {
            report_no_effect(values, "auth.peer.enableAuthentication", from);
        }
    }
    convert_existing_certificates(values, "peer", Certificates::of(is_secure, is_automatic));
}

/// Carries over `existingSecret` for `side`, which is `client` or `peer`. Returns true if the Secret is in
/// use.
fn convert_existing_certificates(values: &mut Transfer, side: &str, source: Certificates) -> bool {
    let path = |name: &str| format!("auth.{side}.{name}");
    let files = [("caFilename", "ca.crt"), ("certFilename", "cert.pem"), ("certKeyFilename", "key.pem")];
    let secret = values.take(&path("existingSecret"));
    let why_unused = match source {
        _ if secret.is_none() => format!("has no effect without `{}`", path("existingSecret")),
        Certificates::Unused => format!("has no effect without `{}`", path("secureTransport")),
        _ => format!("`{}` overrides it, so the stack issues its own certificates", path("useAutoTLS")),
    };
    if secret.is_some() && source != Certificates::FromSecret {
        values.report_not_carried_over(&path("existingSecret"), &why_unused);
    }
    let (Some(secret), Certificates::FromSecret) = (secret, source) else {
        for (name, _) in files {
            if values.take_non_default(&path(name)).is_some() {
                values.report_not_carried_over(&path(name), &why_unused);
            }
        }
        return false;
    };
    let [ca, cert, key] =
        files.map(|(name, default)| values.take(&path(name)).map_or(default.into(), |file| text(&file)));
    let from = path("existingSecret");
    values.set(
        &format!("tls.existing.{side}_secret"),
        secret,
        &from,
        "copy this Secret to the stack's namespace",
    );
    let keys: Value = json!({ "ca": ca, "cert": cert, "key": key });
    // `keys` applies to both Secrets, and the client's Secret is converted first.
    let differs_from_client =
        values.draft.get("tls.existing", "keys").is_some_and(|row| row.value != to_inline_toml(&keys));
    let table = if differs_from_client { "tls.existing.peer_keys" } else { "tls.existing.keys" };
    values.set(table, keys, &from, "");
    true
}

fn report_no_effect(values: &mut Transfer, path: &str, needs: &str) {
    values.report_not_carried_over(path, &format!("has no effect without `{needs}`"));
}
