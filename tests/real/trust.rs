//! Certificates, TLS modes, and the users of etcd.

pub mod access;
pub mod credentials;
pub mod existing;
pub mod healed;
pub mod passwords;
pub mod tls;
