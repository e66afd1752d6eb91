//! The nodes as browsers and applications reach them, and the portal that they visit.

use std::{collections::BTreeSet, net::SocketAddr, sync::Arc};

use anyhow::Result;
use cluster_tests::http::{Browser, Client, Response, trusting};
use cluster_tests::{Cluster, Person, users::PASSWORD};
use rustls::ClientConfig;
use rustls::pki_types::{CertificateDer, pem::PemObject};
use serde_json::json;

pub const HOST: &str = "register.localhost";
pub const PORTAL: &str = "portal";

/// Creates the portal that [`Site::browser`] visits.
pub fn create_portal(cluster: &Cluster) -> Result<()> {
    let portal = json!({"name": PORTAL, "url": format!("https://{HOST}")});
    cluster.api()?.post("/api/v1/portals", &portal).map(drop)
}

#[derive(Clone)]
pub struct Site {
    pub nodes: Vec<SocketAddr>,
    pub tls: Arc<ClientConfig>,
}

impl Site {
    pub fn of(cluster: &Cluster) -> Result<Self> {
        let nodes = cluster.nodes.iter().map(|node| node.https).collect();
        Self::new(nodes, CertificateDer::from_pem_file(cluster.nodes[0].ca_file())?)
    }

    pub fn new(nodes: Vec<SocketAddr>, trusted: CertificateDer<'_>) -> Result<Self> {
        let tls = trusting(vec![trusted])?;
        Ok(Self { nodes, tls })
    }

    /// A client for the portal at the node whose turn it is.
    pub fn client(&self, turn: usize) -> Client {
        Client::configured(self.nodes[turn % self.nodes.len()], self.tls.clone()).with_host(HOST)
    }

    /// A browser that starts at the node whose turn it is, and sends each request to the next.
    pub fn browser(&self, turn: usize) -> Browser {
        let mut nodes = self.nodes.clone();
        nodes.rotate_left(turn % self.nodes.len());
        Browser::with_nodes(self.client(turn), nodes)
    }
}

pub fn load_assets(browser: &mut Browser, page: &Response) -> Result<()> {
    let paths = BTreeSet::from_iter(
        page.body
            .split(['"', '#'])
            .filter(|piece| piece.starts_with("/assets/")),
    );
    paths
        .into_iter()
        .try_for_each(|path| browser.get(path)?.text().map(drop))
}

/// Enters a password and a code on a sign-in page.
pub fn sign_in(browser: &mut Browser, page: &Response, user: &mut Person) -> Result<Response> {
    let (page, code) = (browser.enter(page, &user.name, PASSWORD)?, user.code());
    browser.enter(&page, &user.name, &code)
}
