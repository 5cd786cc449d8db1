//! The `[tls]` section before validation.

use schemars::JsonSchema;
use serde::Deserialize;

use crate::stack::{ClientTls, Login, PeerTls};

/// How clients and members connect, and their certificates.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TlsSection {
    /// Additional names for the server certificate.
    pub server: Option<NamesSection>,
    /// How members connect to each other.
    pub peer: Option<PeerSection>,
    /// How clients connect.
    pub client: Option<ClientSection>,
    /// How long certificates are valid, and when they are renewed. Existing
    /// certificates keep their expiry dates.
    pub validity: Option<ValiditySection>,
    /// Client certificates to issue, each in its own Secret. `root` is reserved
    /// for the admin certificate, which is always issued.
    pub users: Option<Vec<UserSection>>,
    /// The CA for clients and servers. By default, one is generated. If you
    /// remove this table, the CA stays in use until `--rotate-ca client`
    /// replaces it.
    pub ca: Option<CaSection>,
    /// Certificates that another program issues and renews, such as cert-manager.
    /// They are read, and never written.
    pub existing: Option<ExistingSection>,
}

/// The CA for clients and servers.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CaSection {
    /// Secret with the certificate of the CA under `tls.crt` and its private
    /// key under `tls.key`. If it changes, clients and members get new certificates.
    #[schemars(required)]
    pub secret: Option<String>,
}

/// Certificates that another program issues and renews.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExistingSection {
    /// Secret with the certificate that members present to clients, and the
    /// CAs that sign client certificates. By default, both are generated.
    pub client_secret: Option<String>,
    /// Secret with the certificate that members present to each other, and its
    /// CAs. By default, both are generated.
    pub peer_secret: Option<String>,
    /// Secret with the client certificate that this tool uses. Defaults to
    /// `client_secret`.
    pub operator_secret: Option<String>,
    /// Names of the keys in these Secrets.
    pub keys: Option<KeysSection>,
    /// Names of the keys in `peer_secret`, if they differ from `keys`. This lets one Secret hold both the
    /// server and the peer certificate.
    pub peer_keys: Option<KeysSection>,
    /// Names of the keys in `operator_secret`, if they differ from `keys`. Without `ca`, the CAs are read from
    /// `ca.crt` in `client_secret`.
    pub operator_keys: Option<KeysSection>,
    /// Whether the certificate in `client_secret` only has fully qualified pod names, such as
    /// `POD.SERVICE.NAMESPACE.svc.cluster.local`. If so, members advertise those names. Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub names_with_domain: Option<bool>,
    /// Where to read the client CAs, if they are not in `client_secret`: a `ConfigMap/NAME` or `Secret/NAME`
    /// with the key `ca.crt`.
    pub client_trust: Option<String>,
    /// Where to read the peer CAs, if they are not in `peer_secret`: a `ConfigMap/NAME` or `Secret/NAME` with
    /// the key `ca.crt`.
    pub peer_trust: Option<String>,
}

/// Names of the keys in Secrets that another program writes.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct KeysSection {
    /// The CAs. Defaults to `ca.crt`.
    #[schemars(extend("default" = "ca.crt"))]
    pub ca: Option<String>,
    /// The certificate. Defaults to `tls.crt`.
    #[schemars(extend("default" = "tls.crt"))]
    pub cert: Option<String>,
    /// The private key. Defaults to `tls.key`.
    #[schemars(extend("default" = "tls.key"))]
    pub key: Option<String>,
}

/// How members connect to each other.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PeerSection {
    /// `mutual` requires a certificate on both sides; `off` uses no TLS. Can be
    /// changed while the cluster is running. Defaults to `mutual`.
    #[schemars(extend("default" = "mutual"))]
    pub mode: Option<PeerTls>,
    /// Whether members use DNS to verify that a peer's address matches a name in its certificate. This protects
    /// against a stolen key, but not against another certificate from the same CA. A new member is rejected,
    /// and restarts, until its name is in DNS. Defaults to `true` with `tls.existing.peer_secret`, and
    /// otherwise to `false`. Before etcd 3.5, members always check.
    pub check_addresses: Option<bool>,
    /// Additional DNS names for the peer certificate; the first label may be `*`.
    pub extra_dns_names: Option<Vec<String>>,
    /// Additional IPv4 and IPv6 addresses for the peer certificate.
    pub extra_ip_addresses: Option<Vec<String>>,
}

/// How clients connect.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClientSection {
    /// `mutual` requires a client certificate; `server` uses TLS, but accepts
    /// clients without a certificate; `off` uses no TLS. Defaults to `mutual`.
    #[schemars(extend("default" = "mutual"))]
    pub mode: Option<ClientTls>,
    /// Whether clients can also connect without TLS, on the same port. Use this while you migrate clients to or
    /// from TLS. Defaults to `false`.
    #[schemars(extend("default" = false))]
    pub accept_plain: Option<bool>,
    /// Additional DNS names for every client certificate; the first label may be
    /// `*`.
    pub extra_dns_names: Option<Vec<String>>,
    /// Additional IPv4 and IPv6 addresses for every client certificate.
    pub extra_ip_addresses: Option<Vec<String>>,
}

/// Names in a certificate, in addition to those that the tool sets.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NamesSection {
    /// DNS names; the first label may be `*`.
    pub extra_dns_names: Option<Vec<String>>,
    /// IPv4 and IPv6 addresses.
    pub extra_ip_addresses: Option<Vec<String>>,
}

/// How long certificates are valid, and when they are renewed. Existing
/// certificates keep their expiry dates.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ValiditySection {
    /// Days that a CA is valid. It is renewed with the same key, normally in its last
    /// `leaf_days` plus `renew_before_days` days. Defaults to `3650`.
    #[schemars(range(min = 2, max = 36500), extend("default" = 3650))]
    pub ca_days: Option<u32>,
    /// Days that every other certificate is valid. Must be less than `ca_days`.
    /// If omitted, certificates expire with their CA, or after 365 days if the guard
    /// renews them or `[tls.ca]` is set.
    /// Where the other two settings refer to `leaf_days`, an omitted value counts as `365`.
    #[schemars(range(min = 1, max = 36500))]
    pub leaf_days: Option<u32>,
    /// Certificates that are valid for fewer days than this are renewed. Must be
    /// less than `leaf_days`. Defaults to `120`.
    #[schemars(range(min = 0, max = 36500), extend("default" = 120))]
    pub renew_before_days: Option<u32>,
}

/// A client certificate to issue.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UserSection {
    /// Common name of the certificate, which is also the user name in etcd, unless `login`
    /// is `password`. 1 to 64 characters.
    #[schemars(required, length(min = 1, max = 64))]
    pub name: Option<String>,
    /// Secret that holds the certificate. Defaults to `<stack>-user-<name>`.
    pub secret: Option<String>,
    /// How the client authenticates to etcd. With `password`, the certificate only lets the client connect. It
    /// has no common name, because etcd's HTTP API rejects certificates with a common name while auth is
    /// enabled. Defaults to `certificate`.
    #[schemars(extend("default" = "certificate"))]
    pub login: Option<Login>,
    /// The application's namespace, which may be the same as the stack's. If this is set, `secret` is created
    /// there and also contains etcd's address and the user's password. The password is generated unless the
    /// user has a `password_secret`.
    pub namespace: Option<String>,
    /// Labels for `secret` alone.
    pub labels: Option<super::Texts>,
    /// Annotations for `secret` alone, such as those of Reloader.
    pub annotations: Option<super::Texts>,
}
