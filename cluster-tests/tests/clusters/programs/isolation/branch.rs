//! The clients and users at the site, and the verdicts that it has given them in isolation.

use std::net::SocketAddr;

use anyhow::{Context, Result, ensure};
use cluster_tests::application::Application;
use cluster_tests::machine::Machine;
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::users::{self, APPLICATION, PASSWORD};
use cluster_tests::{Cluster, Expect, Person, cluster::SECRET, limits, wire};
use quorate_gateways::{Server, http_server};
use serde_json::{Value, json};

use super::{SITE, next_code};
use crate::programs::eap::isolated::Devices;
use crate::programs::ldap_front::Front;
use crate::programs::sent_codes;

/// The source addresses of the RADIUS clients. The router needs only a password, and `LEVEL_1` is passcode-only.
pub const LEVEL_2: &str = "127.0.0.1";
pub const LEVEL_1: &str = "127.0.0.2";
pub const UNSERVED: &str = "127.0.0.3";
pub const ROUTER: &str = "127.0.0.4";

pub struct Branch {
    server: SocketAddr,
    users: Vec<Person>,
    provider: Server,
    wifi: Devices,
    ldap: Front,
    shop: Application,
    unserved_shop: Application,
    laptop: Machine,
    /// For each verdict: the user, and the reason unless it was an accept.
    pub verdicts: Vec<Value>,
}

impl Branch {
    pub fn set_up(cluster: &mut Cluster) -> Result<Self> {
        let (ldap, wifi) = (Front::open(cluster, SITE)?, Devices::prepare(cluster)?);
        let (node, provider) = (&cluster.nodes[SITE], http_server(&[], None));
        let api = node.api();
        let names = [
            "hugo", "alice", "bob", "dora", "erik", "gustav", "lena", "mats", "sara", "ulla",
        ];
        let users = Vec::from(names.map(Person::new));
        users::import_with(&api, &users[..1], "hotp")?;
        users::import_all(&api, &users[1..])?;
        sent_codes::gateway(&api, "provider", &provider, "/ok", 0)?;
        (0..2).try_for_each(|number| sent_codes::user(&api, number))?;

        let methods = json!({"radius": {"methods": ["pap", "eap_tls", "peap_mschapv2", "peap_gtc"]}});
        for client in ["gateway", "other-gateway"] {
            api.patch(&format!("/api/v1/clients/{client}"), &methods)?;
        }
        api.add_application("router", &["password"])?;
        let router = json!({"name": "router", "networks": [ROUTER], "secret": SECRET, "application": "router"});
        api.post("/api/v1/clients", &router)?;
        let wiki = json!({"name": "wiki", "networks": ["127.0.0.1"], "application": APPLICATION, "ldap": {}});
        api.post("/api/v1/clients", &wiki)?;
        node.cli(&format!("client create laptops --machines --application {APPLICATION}"))?;
        let token = node.cli_json("machine token create --client laptops")?;
        let branch = Self {
            server: node.radius,
            users,
            provider,
            wifi,
            ldap,
            shop: Application::create(cluster, "shop")?,
            unserved_shop: Application::create(cluster, "unserved-shop")?,
            laptop: Machine::enrol(cluster, token["token"].as_str().context("no token")?, "laptop")?,
            verdicts: Vec::new(),
        };
        for client in ["router", "passcode-only"] {
            node.cli(&format!("client set {client} --isolation-nodes n1"))?;
        }
        for client in ["gateway", "wiki", "shop", "laptops"] {
            node.cli(&format!("client set {client} --isolation-nodes n1 --isolation-level 2"))?;
        }
        cluster.converged()?;
        Ok(branch)
    }

    pub fn user(&self, name: &str) -> Person {
        let user = self.users.iter().find(|user| user.name == name);
        user.expect("invariant: the test knows its users").clone()
    }

    /// Sends a login to the site with radclient.
    pub fn ask(&self, client: &str, user: &str, typed: &str, state: Option<&str>) -> Result<Option<Reply>> {
        radclient::send(self.server, Habits::default(), &attributes(client, user, typed, state))
    }

    pub fn accepts(&mut self, client: &str, user: &str, typed: &str) -> Result<()> {
        self.expect(client, user, typed, None, None)
    }

    /// The reason is compared with the audit after the return.
    pub fn rejects(&mut self, client: &str, user: &str, typed: &str, reason: &str) -> Result<()> {
        self.expect(client, user, typed, None, Some(reason))
    }

    pub fn expect(
        &mut self,
        client: &str,
        user: &str,
        typed: &str,
        state: Option<&str>,
        reason: Option<&str>,
    ) -> Result<()> {
        let reply = self.ask(client, user, typed, state)?;
        let code = reason.map_or(wire::ACCESS_ACCEPT, |_| wire::ACCESS_REJECT);
        let is_expected = reply.as_ref().is_some_and(|reply| reply.code == code);
        ensure!(is_expected, "{user} at {client}, expecting {reason:?}: {reply:?}");
        self.verdicts.push(json!([user, reason]));
        Ok(())
    }

    pub fn is_silent(&self, client: &str, user: &str) -> Result<()> {
        let habits = Habits {
            timeout_s: limits::SILENCE.as_secs().try_into()?,
            ..Habits::default()
        };
        let reply = radclient::send(self.server, habits, &attributes(client, user, PASSWORD, None))?;
        ensure!(reply.is_none(), "{user} at {client}: {reply:?}");
        Ok(())
    }

    /// Has the site send a code to a user of [`sent_codes`]. Returns the State of the challenge, and the code.
    pub fn send_code(&self, number: usize) -> Result<(String, String)> {
        let before = self.provider.recorded().len();
        let challenge = self.ask(LEVEL_2, &sent_codes::name(number), PASSWORD, None)?;
        let state = challenge.context("no answer")?.state()?.to_owned();
        let code = sent_codes::code_to(&self.provider.wait_for(before + 1), number);
        Ok((state, code.context("no message")?))
    }

    /// Wi-Fi, an LDAP bind, an API login and a machine.
    pub fn other_protocols(&mut self, cluster: &Cluster) -> Result<()> {
        let site = &cluster.nodes[SITE];
        self.wifi.connect(self.server)?;
        let typed = |name| format!("{PASSWORD}{}", next_code(&self.user(name)));
        self.ldap.bind(0, "lena", &typed("lena"))?;
        let login = json!({"user": "sara", "typed": typed("sara")});
        ensure!(self.unserved_shop.ask(site, &login)?.status == 503);
        let accepted = json!({"result": "accepted"});
        self.shop.ask(site, &login)?.body.must_have(accepted)?;
        self.laptop.log_on_with("mats", &next_code(&self.user("mats")))?;
        let users = ["rita", "carl", "paula", "paula", "lena", "sara", "mats"];
        self.verdicts.extend(users.map(|user| json!([user, null])));
        Ok(())
    }
}

fn attributes(client: &str, user: &str, typed: &str, state: Option<&str>) -> String {
    let state = state.map(|state| format!("State = {state}\n")).unwrap_or_default();
    format!(
        "Packet-Src-IP-Address = {client}\nUser-Name = \"{user}\"\nUser-Password = \"{typed}\"\n\
         Message-Authenticator = 0x00\n{state}"
    )
}
