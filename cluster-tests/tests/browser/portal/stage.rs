//! Nodes behind HAProxy, which sends each request to the next one, with a portal and gateways for mail and SMS.
//!
//! No scenario uses a mouse.

use std::net::SocketAddr;
use std::ops::{Deref, DerefMut};

use anyhow::Result;
use cluster_tests::{Cluster, Person, cluster::Sources, http::Client, limits, ports::free, users, wait};
use serde_json::json;

use super::{inbox::Inbox, push_service::PushService};
use crate::harness::{
    Browser, Stage, outcome,
    servers::{BALANCER, Server, self_signed_for},
    usual_nodes,
};

/// Runs a scenario that does not depend on the number of nodes.
pub fn play(scenario: impl FnOnce(&mut Portal) -> Result<()>) {
    play_on(usual_nodes(), scenario);
}

pub fn play_on_three_nodes(scenario: impl FnOnce(&mut Portal) -> Result<()>) {
    play_on(3, scenario);
}

fn play_on(nodes: usize, scenario: impl FnOnce(&mut Portal) -> Result<()>) {
    let mut portal = Portal::set_up(nodes).expect("a portal and a browser");
    let result = outcome(|| scenario(&mut portal));
    portal.conclude(result);
}

pub struct Portal {
    stage: Stage,
    /// The origin of the portal `register`.
    pub url: String,
    pub inbox: Inbox,
    pub push: PushService,
    /// The address of the balancer.
    pub front: SocketAddr,
    balancer: Option<Server>,
}

impl Portal {
    fn set_up(nodes: usize) -> Result<Self> {
        let stage = Stage::on(Self::cluster(nodes)?)?;
        let push = PushService::start();
        stage.api()?.patch("/api/v1/web-push", &push.settings())?;
        self_signed_for(stage.cluster.folder(), "balancer", "register.localhost")?;
        let front = free();
        let mut portal = Self {
            url: format!("https://register.localhost:{}", front.port()),
            inbox: Inbox::behind(&stage.api()?)?,
            push,
            stage,
            front,
            balancer: None,
        };
        portal.quorate(&["policy", "change", "--password-enrolment", "true"])?;
        portal.quorate(&["portal", "create", "register", "--url", &portal.url])?;
        for node in &portal.cluster.nodes {
            let client = Client::of(node).with_name("register.localhost");
            wait::until_ok("a certificate with the portal's name", limits::READY, || {
                client.get("/livez")
            })?;
        }
        portal.come_from("198.18.1.1")?;
        portal.keyboard_only();
        portal.as_phone_at(&portal.url)?;
        Ok(portal)
    }

    fn cluster(nodes: usize) -> Result<Cluster> {
        let mut cluster = Cluster::empty(Sources::LOOPBACK)?;
        cluster.ground.https = format!("http_proxies = '{BALANCER}'\n");
        cluster.ground.sections = "\n[[alert]]\nrule = 'login_disowned'\n".to_owned();
        cluster.grow_to(nodes)?;
        Ok(cluster)
    }

    /// Has the balancer report this address for all visitors. It breaks open connections.
    pub fn come_from(&mut self, address: &str) -> Result<()> {
        self.disconnect();
        self.balancer = Some(Server::http_balancer_for(&self.cluster, self.front, address)?);
        Ok(())
    }

    /// Stops the balancer, until [`Portal::come_from`].
    pub fn disconnect(&mut self) {
        self.balancer = None;
    }

    /// The origin of a further portal behind the same balancer.
    pub fn url_for(&self, name: &str) -> String {
        format!("https://{name}.localhost:{}", self.front.port())
    }

    /// Runs a command, and waits until all nodes know its effect.
    pub fn quorate(&self, arguments: &[&str]) -> Result<String> {
        let said = self.cluster.nodes[self.cluster.leader()?].quorate(arguments)?;
        self.cluster.converged()?;
        Ok(said)
    }

    /// The same, with the arguments in one line. No argument can contain a space.
    pub fn cli(&self, line: &str) -> Result<String> {
        self.quorate(&Vec::from_iter(line.split(' ')))
    }

    /// Creates someone who has a password and no factor.
    pub fn newcomer(&self, name: &str) -> Result<()> {
        self.api()?.add_user(name)?;
        self.cluster.converged()
    }

    /// Signs in to the portal with password and code.
    pub fn enter(&self, person: &mut Person) -> Result<()> {
        self.enter_as_newcomer(&person.name)?;
        crate::sign_in::answer(self, "Code", &person.code())
    }

    /// Signs in to the portal with the password alone.
    pub fn enter_as_newcomer(&self, name: &str) -> Result<()> {
        self.open(&format!("{}/sign-in", self.url))?;
        crate::sign_in::enter(self, name, users::PASSWORD)
    }

    /// Gives a user a verified mail address or phone number.
    pub fn reach_at(&self, user: &str, address: &str) -> Result<()> {
        let kind = if address.contains('@') { "email" } else { "sms" };
        let token = json!({"kind": kind, "address": address, "verified": true});
        self.api()?.add_token(user, &token)?;
        self.cluster.converged()
    }

    /// Another browser, without cookies.
    pub fn other_browser(&self) -> Result<Browser> {
        let browser = Browser::start()?;
        browser.keyboard_only();
        browser.as_phone_at(&self.url)?;
        Ok(browser)
    }

    /// Kills the leader, and waits for the next one. A node that was killed before is started first.
    pub fn kill_a_node(&mut self) -> Result<()> {
        self.revive()?;
        let leader = self.cluster.leader()?;
        self.cluster.nodes[leader].kill()?;
        // What the balancer answers to a request that was at that node.
        self.tolerate("status of 502");
        self.cluster
            .running()
            .try_for_each(|node| self.cluster.nodes[node].ready())?;
        self.cluster.leader().map(drop)
    }
}

impl Deref for Portal {
    type Target = Stage;

    fn deref(&self) -> &Stage {
        &self.stage
    }
}

impl DerefMut for Portal {
    fn deref_mut(&mut self) -> &mut Stage {
        &mut self.stage
    }
}
