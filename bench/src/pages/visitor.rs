//! An administrator who is signed in at the console.

use std::time::{Duration, Instant};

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

    /// A page, and how long it took.
    pub fn fetch(&mut self, path: &str) -> Result<(String, Duration)> {
        let started = Instant::now();
        let page = self.0.get(path)?.text()?;
        let elapsed = started.elapsed();
        ensure!(page.contains("/sign-out"), "{path} is not a page of a session");
        Ok((page, elapsed))
    }
}
