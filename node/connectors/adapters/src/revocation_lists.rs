//! Downloads the revocation lists of TLS profiles.

use std::sync::Arc;

use async_trait::async_trait;
use quorate_app::{ListDownloads, limits};
use quorate_core::TlsProfileSettings;
use quorate_outbound::{Authorities, HttpsClient, Server, ServiceKind};
use quorate_seal::KeyRing;

use crate::download::download;
use crate::proxy::open_proxy;

/// Allows plain HTTP, which most CAs use, because the lists are signed.
pub struct ListDownloader(pub Arc<KeyRing>);

#[async_trait]
impl ListDownloads for ListDownloader {
    async fn download(&self, url: &str, profile: &TlsProfileSettings) -> Result<Vec<u8>, String> {
        // A company's web server usually has its certificate from the same CAs as the users.
        let own = Authorities::from_pem(profile.peer_ca_pem.as_deref().unwrap_or_default().as_bytes());
        let mut authorities = own.map_err(|_| "the profile trusts no CAs".to_owned())?;
        if let Ok(system) = Authorities::system() {
            authorities = authorities.and(&system);
        }
        let proxy = open_proxy(&self.0, profile.proxy.as_ref());
        let client = HttpsClient::new(authorities, proxy, limits::CRL_CONNECT_TIMEOUT).with_plain_http();
        let server = Server::new(ServiceKind::RevocationList, url);
        let file = download(&client, &server, url, limits::CRL_FILE_BYTES).await;
        file.map_err(|error| error.to_string())
    }
}
