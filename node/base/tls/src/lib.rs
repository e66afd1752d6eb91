//! The provider of cryptography for every TLS connection.
#![forbid(unsafe_code)]

use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::crypto::ring::kx_group::{SECP256R1, SECP384R1, X25519};

/// The algorithms of `ring`, which also makes our signatures.
#[expect(
    deprecated,
    reason = "it lacks post-quantum algorithms, but those need aws-lc, which deny.toml rules out"
)]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(CryptoProvider {
        // A client sends a key only for the first. That one is the fastest, and most servers prefer it.
        kx_groups: vec![X25519, SECP256R1, SECP384R1],
        ..rustls::crypto::ring::default_provider()
    })
}
