//! Handshakes with the certificates that short OpenSSL commands make.

use std::{process::Command, sync::Arc};

use quorate_message::msg;
use rustls::{
    ALL_VERSIONS, ServerConfig, SupportedProtocolVersion,
    crypto::ring,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
    sign::{CertifiedKey, SingleCertAndKey},
};
use tokio_rustls::TlsAcceptor;

use crate::{Authorities, Leaf, Tls, TlsError, Trust};

/// A key and its certificate in PEM, which has version 1 if there are no options.
fn self_signed(options: &str) -> Vec<u8> {
    let request = "openssl req -config /dev/null -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=a";
    // Before OpenSSL 3.2, -x509 did what -x509v1 does now.
    let script = format!("{request} -keyout - -x509v1 {options} || {request} -keyout - -x509 {options}");
    Command::new("sh").args(["-c", &script]).output().unwrap().stdout
}

async fn handshake(
    trust: Trust,
    certificate: &[u8],
    key: &[u8],
    version: &'static SupportedProtocolVersion,
) -> Result<(), TlsError> {
    let key = ring::sign::any_supported_type(&PrivateKeyDer::from_pem_slice(key).unwrap()).unwrap();
    let pair = CertifiedKey::new(vec![CertificateDer::from_pem_slice(certificate).unwrap()], key);
    let config = ServerConfig::builder_with_provider(quorate_tls::provider())
        .with_protocol_versions(&[version])
        .unwrap()
        .with_no_client_auth()
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(pair)));
    let (near, far) = tokio::io::duplex(1 << 16);
    let (client, server) = (Tls::new(trust), TlsAcceptor::from(Arc::new(config)));
    let (connected, _) = tokio::join!(client.connect(near, "a.test"), server.accept(far));
    connected.map(drop)
}

#[tokio::test]
#[ignore = "needs OpenSSL: run ops/test programs"]
async fn a_certificate_that_cannot_be_verified_is_explained_and_works_with_a_pin() {
    let other = self_signed("");
    for (options, why) in [
        ("", msg::certificate_version_old()),
        ("-addext basicConstraints=critical,CA:true", msg::certificate_is_ca()),
        (
            "-addext 1.2.3=critical,DER:0500",
            msg::certificate_extension_unsupported(),
        ),
        (
            "-addext extendedKeyUsage=clientAuth",
            msg::certificate_not_for_servers(),
        ),
    ] {
        let pem = self_signed(options);
        let ca = Trust::Authorities(Authorities::from_pem(&pem).unwrap());
        let pin = Trust::Pinned(vec![
            Leaf::of(&CertificateDer::from_pem_slice(&pem).unwrap()).fingerprint,
        ]);
        for &version in ALL_VERSIONS {
            let error = handshake(ca.clone(), &pem, &pem, version).await.unwrap_err();
            assert!(matches!(&error, TlsError::Certificate(it) if it.why == why), "{error}");
            handshake(pin.clone(), &pem, &pem, version).await.unwrap();
            handshake(pin.clone(), &pem, &other, version).await.unwrap_err();
        }
    }
}
