//! An administrator who is signed in, with curl for a browser.

use std::{path::PathBuf, process::Command, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, process};

pub struct Visitor {
    origin: String,
    ca: PathBuf,
    cookies: PathBuf,
}

impl Visitor {
    pub fn sign_in(cluster: &Cluster, user: &str) -> Result<Self> {
        let node = cluster.nodes.last().context("no node")?;
        let visitor = Self {
            origin: format!("https://{}", node.https),
            ca: node.ca_file(),
            cookies: cluster.folder().join("cookies"),
        };
        let link = node.json(&["console", "link", user, "--json"])?;
        let (_, code) = link["url"]
            .as_str()
            .and_then(|url| url.split_once('?'))
            .context("no sign-in link")?;
        let mut curl = visitor.curl("/sign-in/link");
        curl.args(["--data", code, "--header", &format!("origin: {}", visitor.origin)]);
        process::succeed(curl)?;
        Ok(visitor)
    }

    /// A page, and how long it took.
    pub fn fetch(&self, path: &str) -> Result<(String, Duration)> {
        let mut curl = self.curl(path);
        curl.args(["--write-out", "\n%{time_total}"]);
        let said = process::succeed(curl)?;
        let (page, seconds) = said.rsplit_once('\n').with_context(|| format!("{path} is empty"))?;
        ensure!(page.contains("/sign-out"), "{path} is not a page of a session");
        Ok((page.to_owned(), Duration::from_secs_f64(seconds.parse()?)))
    }

    fn curl(&self, path: &str) -> Command {
        let mut curl = Command::new("curl");
        curl.args(["--silent", "--show-error", "--fail", "--location", "--noproxy", "*"]);
        curl.args(["--max-time", "20", "--cacert"]).arg(&self.ca);
        curl.arg("--cookie")
            .arg(&self.cookies)
            .arg("--cookie-jar")
            .arg(&self.cookies);
        curl.arg(format!("{}{path}", self.origin));
        curl
    }
}
