//! Tests certificates, TLS modes and etcd authentication.

pub mod access;
pub mod accounts;
pub mod credentials;
pub mod existing;
pub mod healed;
pub mod passwords;
pub mod revocation;
pub mod tls;
pub mod watches;
