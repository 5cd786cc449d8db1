//! Chooses the crypto provider for TLS, private keys and random bytes.

use rustls::crypto::CryptoProvider;

/// Returns the provider, which is `ring`.
#[expect(deprecated, reason = "`ring` lacks post-quantum key exchange, but our other libraries use it too")]
pub fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Makes [`provider`] the default for this process. Call this before building a `reqwest` client, because `reqwest` is
/// built without a provider.
pub fn install_default_provider() {
    // This only fails if a provider is already installed.
    let _already = provider().install_default();
}
