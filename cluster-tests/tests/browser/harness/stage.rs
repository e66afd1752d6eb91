//! The cluster and the browser of one scenario. It starts signed out, at the first node.

use std::ops::Deref;
use std::panic::{self, AssertUnwindSafe};
use std::{env, thread};

use anyhow::{Context, Result, anyhow, bail, ensure};
use cluster_tests::{Cluster, Person, api::Api, limits, users, wait};
use serde_json::json;

use super::{Browser, browser::origin, webdriver::string};

/// Runs a scenario that does not depend on the number of nodes.
pub fn play(scenario: impl FnOnce(&mut Stage) -> Result<()>) {
    play_on(usual_nodes(), scenario);
}

pub fn play_on_three_nodes(scenario: impl FnOnce(&mut Stage) -> Result<()>) {
    play_on(3, scenario);
}

fn play_on(nodes: usize, scenario: impl FnOnce(&mut Stage) -> Result<()>) {
    let stage = Cluster::on_loopback(nodes).and_then(Stage::on);
    let mut stage = stage.expect("a cluster and a browser");
    let result = outcome(|| scenario(&mut stage));
    stage.conclude(result);
}

/// Whether scenarios run in their thorough form, as with `ops/test --all`.
pub(super) fn is_extended() -> bool {
    env::var_os("QUORATE_EXTENDED").is_some()
}

/// A single node needs a fraction of the processor time of three.
pub fn usual_nodes() -> usize {
    if is_extended() { 3 } else { 1 }
}

/// Turns a panic into an error, so that the page and the nodes' logs are shown for it too.
pub fn outcome(scenario: impl FnOnce() -> Result<()>) -> Result<()> {
    panic::catch_unwind(AssertUnwindSafe(scenario)).unwrap_or_else(|_| Err(anyhow!("the scenario panicked")))
}

pub struct Stage {
    pub browser: Browser,
    pub cluster: Cluster,
}

impl Stage {
    pub fn on(cluster: Cluster) -> Result<Self> {
        let stage = Self {
            cluster,
            browser: Browser::start()?,
        };
        stage.origin.replace(stage.origin_of(0));
        Ok(stage)
    }

    /// Ends a scenario with its result.
    ///
    /// # Panics
    /// If that is an error, or if the browser has found one.
    pub fn conclude(&mut self, result: Result<()>) {
        let result = result.and_then(|()| self.finish());
        if result.is_err() {
            self.explain().unwrap_or_else(|more| eprintln!("{more:#}"));
        }
        self.cluster.conclude(result);
    }

    /// The API of a node that knows what was done at the others so far.
    pub fn api(&self) -> Result<Api> {
        self.cluster.converged()?;
        self.cluster.api()
    }

    pub fn origin_of(&self, node: usize) -> String {
        format!("https://localhost:{}", self.cluster.nodes[node].https.port())
    }

    pub fn open_at(&self, node: usize, path: &str) -> Result<()> {
        self.open(&(self.origin_of(node) + path))
    }

    /// Signs in as the user with this role, and returns their name.
    pub fn sign_in(&self, role: &str) -> Result<String> {
        let user = self.user(role)?;
        self.sign_in_as(&user)?;
        Ok(user)
    }

    /// Signs in as the user with this role, and opens a page.
    pub fn open_as(&self, role: &str, place: &str) -> Result<()> {
        self.sign_in(role)?;
        self.open(place)
    }

    pub fn sign_in_as(&self, user: &str) -> Result<()> {
        self.admit(&self.browser, user)
    }

    /// Another browser at the same node, in which the user with this role has signed in.
    pub fn second(&self, role: &str) -> Result<Browser> {
        let browser = Browser::start()?;
        self.admit(&browser, &self.user(role)?)?;
        Ok(browser)
    }

    /// The name of the user with this role, who is created at the first call, with a password and a token.
    pub fn user(&self, role: &str) -> Result<String> {
        let name = match role {
            "helpdesk" => "hanna.berg",
            "auditor" => "aurelio.conti",
            "admin" => "adem.kaya",
            "super_admin" => "sofia.marin",
            _ => bail!("{role} is not a role of the console"),
        };
        let (api, path) = (self.api()?, format!("/api/v1/users/{name}"));
        if api.status("GET", &path)? == 404 {
            users::import_all(&api, &[Person::new(name)])?;
            api.patch(&format!("{path}/access"), &json!({"role": role}))?;
        }
        Ok(name.to_owned())
    }

    /// Creates a user with a password and an authenticator app, and waits until every node has the user.
    pub fn person(&self, name: &str) -> Result<Person> {
        let person = users::create(&self.api()?, name)?;
        self.cluster.converged()?;
        Ok(person)
    }

    /// The path of a one-time sign-in link.
    pub fn link(&self, user: &str) -> Result<String> {
        let node = &self.cluster.nodes[self.running()?];
        let url = string(&node.json(&["console", "link", user, "--json"])?["url"])?;
        Ok(url[origin(&url).len()..].to_owned())
    }

    /// Logs in through the client `gateway`, and says whether that was accepted.
    pub fn radius(&self, user: &str, field: &str) -> Result<bool> {
        let reply = self.cluster.gateway_login(self.running()?, user, field, None);
        // A follower may answer before it has applied the verdict.
        self.cluster.converged()?;
        Ok(reply?.is_accept())
    }

    fn running(&self) -> Result<usize> {
        self.cluster.running().next().context("no node is running")
    }

    fn admit(&self, browser: &Browser, user: &str) -> Result<()> {
        browser.open(&self.url_of(&self.link(user)?))?;
        if browser.without_scripts.get() {
            browser.click("Sign in")?;
        }
        browser.steps();
        wait::until_ok("the sign-in", limits::PAGE, || {
            ensure!(!browser.path()?.starts_with("/sign-in"), "{user} is not signed in");
            Ok(())
        })
    }

    /// Starts the nodes that were stopped.
    pub fn revive(&mut self) -> Result<()> {
        for node in self.cluster.nodes.iter_mut().filter(|node| !node.is_running()) {
            node.start()?;
        }
        self.cluster.nodes.iter().try_for_each(|node| node.ready())
    }

    fn explain(&self) -> Result<()> {
        let name = thread::current().name().unwrap_or_default().replace("::", "-");
        eprintln!("{} shows: {:.2000}", self.path()?, self.text()?);
        self.screenshot(&format!("failed-{name}"))?;
        self.finish()
    }
}

impl Deref for Stage {
    type Target = Browser;

    fn deref(&self) -> &Browser {
        &self.browser
    }
}
