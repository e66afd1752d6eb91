//! A cluster at three sites with a directory, gateways, and real logins of past days, made with a clock that is behind.

use std::{env, fs, net::Ipv4Addr, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{SECRET, Sources};
use cluster_tests::faketime::{Clocks, FakeClock};
use cluster_tests::{Cluster, Node, Person, crowd::Login, otp, process, users};
use quorate_directories::{Authority, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_gateways::{Server, http_server};
use serde_json::json;

use crate::harness::Browser;

const DAY_S: u64 = 86_400;
const SITES: [&str; 3] = ["Frankfurt", "Zurich", "Milan"];
pub const ADMINISTRATOR: &str = "sofia.marin";

pub struct Company {
    pub cluster: Cluster,
    pub people: Vec<Person>,
    /// The day since 1970, with the number of logins that were rejected on it.
    pub rejected: Vec<(u64, usize)>,
    pub authority: Authority,
    pub controller: Slapd,
    pub provider: Server,
}

impl Company {
    pub fn found() -> Result<Self> {
        let authority = Authority::new("Example CA")?;
        let names = ["anna", "ben", "chiara", "deniz", "elif", "felix", "greta", "hugo"]
            .into_iter()
            .flat_map(|first| {
                ["arslan", "keller", "moreau", "rossi", "vidal", "weber"].map(|last| format!("{first}.{last}"))
            });
        let mut company = Self {
            cluster: Cluster::empty(Sources::LOOPBACK)?,
            people: names.map(Person::new).collect(),
            rejected: Vec::new(),
            controller: Slapd::start(&authority.certify(&["127.0.0.1"])?)?,
            provider: http_server(&[], None),
            authority,
        };
        company.live_through_a_month().context("the past")?;
        for site in &SITES[1..] {
            let token = company.cluster.join_token(0)?;
            let host = company.cluster.nodes[0].cluster.to_string();
            company.join(site, &["join", &host, "--token", &token])?;
        }
        company.connect()?;
        company.work(0)?;
        Ok(company)
    }

    pub fn join(&mut self, site: &str, arguments: &[&str]) -> Result<()> {
        let mut node = self.prepare(site)?;
        node.quorate(arguments)?;
        node.start()?;
        self.cluster.nodes.push(node);
        self.cluster.until_voter(self.cluster.nodes.len() - 1)
    }

    pub fn url(&self, node: usize, path: &str) -> String {
        format!("https://localhost:{}{path}", self.cluster.nodes[node].https.port())
    }

    pub fn sign_in(&self, browser: &Browser) -> Result<()> {
        let link = self.cluster.nodes[0].json(&["console", "link", ADMINISTRATOR, "--json"])?;
        let path = link["url"].as_str().and_then(|url| url.splitn(4, '/').nth(3));
        browser.open(&self.url(0, &format!("/{}", path.context("no link")?)))?;
        browser.see("Recent events")
    }

    /// Logs in at the first node, with the password or through the client that checks it itself.
    pub fn login(&self, person: &Person, password: &str, code: &str) -> Result<bool> {
        let mut device = match password {
            "" => self.cluster.passcode_client(),
            _ => self.cluster.gateway(),
        };
        let request = person.login_with(device.secret(), &format!("{password}{code}"));
        let reply = device.ask(Login::with_retries(request, vec![self.cluster.nodes[0].radius]))?;
        Ok(reply.context("no reply to the login")?.is_accept())
    }

    fn prepare(&self, site: &str) -> Result<Node> {
        let mut node = self.cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        node.name = format!("mfa-{}", self.cluster.nodes.len() + 1);
        node.site = Some(site.to_owned());
        let backups = node.home.join("backups");
        fs::create_dir(&backups)?;
        node.sections = format!("\n[backup]\ndirectory = {backups:?}\n\n[[alert]]\nrule = \"backup_failed\"\n");
        node.write_config()?;
        Ok(node)
    }

    /// One day in each period is enough for the test. The guide's picture gets them all.
    fn live_through_a_month(&mut self) -> Result<()> {
        let days_ago = match env::var("QUORATE_GOLDEN").as_deref() {
            Ok("write") => (1..30).rev().collect(),
            _ => vec![20, 10],
        };
        let node = self.prepare(SITES[0])?;
        self.cluster.nodes.push(node);
        for &ago in &days_ago {
            let node = &mut self.cluster.nodes[0];
            let clock = FakeClock::new(&node.home, Clocks::Realtime)?;
            clock.behind(Duration::from_secs(ago * DAY_S))?;
            if ago == days_ago[0] {
                process::succeed(node.command_by(Some(&clock), &["init"])?)?;
            }
            node.clock = Some(clock);
            self.cluster.restart(0)?;
            if ago == days_ago[0] {
                self.hire()?;
            }
            self.work(ago)?;
            self.cluster.nodes[0].stop()?;
        }
        self.cluster.nodes[0].clock = None;
        self.cluster.restart(0)
    }

    fn hire(&self) -> Result<()> {
        let (api, sources) = (self.cluster.api()?, self.cluster.sources);
        api.add_application(users::APPLICATION, &["password", "code"])?;
        users::create_client(&api, "office-vpn", sources.gateway, SECRET, false)?;
        users::create_client(&api, "remote-desktop", sources.passcode, SECRET, true)?;
        // The clock is about to skip from day to day, which the alert would report for as long as the test runs.
        api.post(
            "/api/v1/alert-rules",
            &json!({"name": "made-up-past", "rule": "clock_jumped"}),
        )?;
        api.ask("POST", "/api/v1/alert-rules/made-up-past/disable", None)?;
        users::import_all(&api, &self.people)?;
        users::import_all(&api, &[Person::new(ADMINISTRATOR)])?;
        api.set_role(ADMINISTRATOR, "super_admin").map(drop)
    }

    /// The logins of one day: fewer on weekends, and some after a mistake.
    fn work(&mut self, days_ago: u64) -> Result<()> {
        let (day, mut rejected) = (otp::now_s() / DAY_S - days_ago, 0);
        let is_weekend = matches!(day % 7, 2 | 3);
        let present = if is_weekend {
            8 + day % 5
        } else {
            40 - days_ago / 3 + day * day % 11 / 2
        };
        for (number, person) in (0..present).zip(&self.people) {
            let code = otp::code(&person.seed, otp::timestep() - days_ago * DAY_S / otp::PERIOD_S);
            if (number + days_ago).is_multiple_of(19) {
                rejected += usize::from(!self.login(person, "", &person.wrong_code(0))?);
            }
            if number == 3 && days_ago.is_multiple_of(2) {
                rejected += usize::from(!self.login(person, "mistyped", &code)?);
            }
            let password = if number.is_multiple_of(4) { users::PASSWORD } else { "" };
            ensure!(self.login(person, password, &code)?, "{} is rejected", person.name);
            if number == 5 && days_ago.is_multiple_of(5) {
                rejected += usize::from(!self.login(person, users::PASSWORD, &code)?);
            }
        }
        self.rejected.push((day, rejected));
        Ok(())
    }

    /// A directory of three people, one of them with a token; and two people whose codes come by SMS.
    fn connect(&self) -> Result<()> {
        let api = self.cluster.api()?;
        self.controller.add_people("p", 3)?;
        let settings = json!({
            "kind": "ldap", "controllers": [format!("ldaps://{}", self.controller.tls_address())], "base": SUFFIX,
            "account": SERVICE, "account_password": SERVICE_PASSWORD, "ca_pem": self.authority.pem,
            "user_filter": "(&(objectClass=inetOrgPerson)(uid={name}))",
        });
        api.add_directory("staff", "example.org", &settings)?;
        api.post("/api/v1/directories/staff/sync", &json!({}))?;
        api.add_totp("p1@example.org", &[9; 20])?;
        let url = format!("http://127.0.0.1:{}/ok", self.provider.port("port"));
        let kind = json!({"http": {"url": url, "body": {"json": r#"{"to": "{to}", "text": "{text}"}"#}}});
        for (name, countries) in [("sms-germany", json!(["49"])), ("sms-worldwide", json!([]))] {
            let settings = json!({"country_codes": countries, "kind": kind});
            api.add_sms_gateway(name, &settings)?;
            api.post(
                &format!("/api/v1/gateways/{name}/test"),
                &json!({"address": "+491712345678"}),
            )?;
        }
        for (name, number) in [("jonas.berlin", "+491712345678"), ("lucia.roma", "+393123456789")] {
            api.add_user(name)?;
            let token = json!({"kind": "sms", "address": number, "verified": true});
            api.add_token(name, &token)?;
        }
        Ok(())
    }
}
