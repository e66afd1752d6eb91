//! The provider of cryptography for every TLS connection.
#![forbid(unsafe_code)]

use std::sync::Arc;

use rustls::crypto::CryptoProvider;

/// The algorithms of `ring`, which also makes our signatures.
#[expect(
    deprecated,
    reason = "it lacks post-quantum algorithms, but those need aws-lc, which deny.toml rules out"
)]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}
