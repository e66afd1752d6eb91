//! An administrator who is signed in at the console.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, http::Browser};

pub struct Visitor(Browser);

impl Visitor {
    pub fn sign_in(cluster: &Cluster, user: &str) -> Result<Self> {
        let node = cluster.nodes.last().context("no node")?;
        let link = node.json(&["console", "link", user, "--json"])?;
        let (_, code) = link["url"]
            .as_str()
            .and_then(|url| url.split_once('?'))
            .context("no sign-in link")?;
        let mut browser = Browser::new(node, &node.https.to_string());
        browser.visit("POST", "/sign-in/link", code)?.text()?;
        Ok(Self(browser))
    }

    /// Requests a page, or a part of one.
    pub fn open(&mut self, path: &str) -> Result<()> {
        let status = self.0.get(path)?.status;
        ensure!((200..300).contains(&status), "status {status}");
        ensure!(!self.0.address.starts_with("/sign-in"), "signed out");
        Ok(())
    }

    pub fn download(&mut self, path: &str) -> Result<String> {
        self.0.get(path)?.text()
    }

    /// A page of a session.
    pub fn fetch(&mut self, path: &str) -> Result<String> {
        let page = self.0.get(path)?.text()?;
        ensure!(page.contains("/sign-out"), "{path} is not a page of a session");
        Ok(page)
    }
}
