//! How each kind of service is configured, and what makes a node use it.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::Result;
use cluster_tests::cluster::SECRET;
use cluster_tests::freeradius;
use cluster_tests::http::Browser;
use cluster_tests::radclient::{self, Habits};
use cluster_tests::users::{APPLICATION, PASSWORD};
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX};
use quorate_pacing::ServiceKind;
use quorate_signing::KeyType;
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use super::{Cell, Fault, PORT, Table, Transport, host};
use crate::programs::federation::site::{PASSWORD_ONLY, Site};
use crate::programs::federation::{peer::Key, relying_party::RelyingParty, text};
use crate::programs::phones::Phone;
use crate::root::directory_mschap;

type Action<'a> = Box<dyn Fn() -> Result<()> + 'a>;

/// What causes requests to a service.
pub enum Traffic<'a> {
    /// Logins and other events, which continue after a repair.
    Everyday(Action<'a>),
    /// A command, which the recovery must not need.
    Operator(Action<'a>),
    Scheduled,
}

impl Traffic<'_> {
    pub fn cause(&self) -> Result<()> {
        match self {
            Self::Everyday(action) | Self::Operator(action) => action(),
            Self::Scheduled => Ok(()),
        }
    }
}

fn everyday<'a, T>(action: impl Fn() -> Result<T> + 'a) -> Traffic<'a> {
    Traffic::Everyday(Box::new(move || action().map(drop)))
}

fn unique() -> u32 {
    static NEXT: AtomicU32 = AtomicU32::new(1);
    NEXT.fetch_add(1, Ordering::Relaxed)
}

/// Creates what several cells share.
pub fn prepare(table: &Table<'_>) -> Result<()> {
    Site::create(table.node)?;
    let services =
        Vec::from_iter(Fault::iter().map(|it| format!("{}:{PORT}", host(ServiceKind::PushService, None, it))));
    let push = json!({"services": services, "ca_pem": table.servers.certificates.ca_pem});
    table.node.api().patch("/api/v1/web-push", &push)?;
    for rule in [
        json!({"name": "services", "rule": "service_down", "after_s": 0, "interval_s": 1}),
        json!({"name": "always", "rule": "certificate_expires", "days": 3_650}),
    ] {
        table.node.api().post("/api/v1/alert-rules", &rule)?;
    }
    Ok(())
}

impl Cell<'_> {
    /// The rows of the table. Do not add a wildcard arm.
    pub fn configure(&self) -> Result<Traffic<'_>> {
        let (name, url, api) = (&self.name, self.url(), self.table.node.api());
        let (address, ca) = (format!("{}:{PORT}", self.host), &self.table.servers.certificates.ca_pem);
        if let Some(transport) = self.transport {
            return self.configure_transport(transport, &address);
        }
        Ok(match self.kind {
            ServiceKind::Directory => self.directory(&address)?,
            ServiceKind::Upstream => self.upstream(json!({"servers": [address], "secret": freeradius::SECRET}))?,
            ServiceKind::Gateway | ServiceKind::NameServer => {
                let http = json!({"http": {"url": url, "trust": {"ca_pem": ca}}});
                self.sms_gateway(&format!("49{}", self.kind as u8), &http)?
            }
            ServiceKind::SyslogServer => {
                self.create(
                    "syslog-servers",
                    json!({"address": address, "transport": "tls", "ca": ca}),
                )?;
                // Syslog has no answers. Until the buffers are full, only a handshake shows how the server is doing.
                everyday(|| {
                    if self.front.has_fault() && self.finding()?.is_none() {
                        self.front.cut_connections();
                    }
                    self.new_user()
                })
            }
            ServiceKind::AlertReceiver => {
                self.create("alert-receivers", json!({"url": url, "ca_pem": ca}))?;
                // A rule fires again when it has changed.
                everyday(move || api.patch("/api/v1/alert-rules/always", &json!({"interval_s": unique()})))
            }
            ServiceKind::PushService => self.push_service(),
            ServiceKind::Recaptcha => self.recaptcha(ca)?,
            ServiceKind::KeySet => self.entra()?,
            ServiceKind::LogoutReceiver => self.logout_receiver()?,
            ServiceKind::SamlMetadata => {
                self.site()
                    .client(name, &self.client_options(&format!("--metadata-url {url}/metadata")))?;
                self.command(format!("client change {name} --refresh-metadata"))
            }
            ServiceKind::RevocationList => {
                let profile = json!({
                    "server_name": self.host, "key_type": "ecdsa", "peer_ca_pem": self.table.servers.list_ca_pem,
                    "crl_urls": [format!("http://{address}/crl")], "crl_refresh_s": 3,
                });
                self.create("tls-profiles", profile)?;
                Traffic::Scheduled
            }
            ServiceKind::AddressSource => {
                self.create(
                    "address-sources",
                    json!({"kind": "tor", "url": url + "/addresses", "ca_pem": ca}),
                )?;
                match self.fault {
                    Fault::Slow => self.command(format!("address-source refresh {name}")),
                    _ => Traffic::Scheduled,
                }
            }
            ServiceKind::BackupStorage => {
                let s3 =
                    json!({"bucket": "s3://backups", "endpoint": url, "key_id": "a", "secret": SECRET, "ca_pem": ca});
                api.patch("/api/v1/backup-schedule", &json!({"storage": {"s3": s3}}))?;
                Traffic::Operator(Box::new(move || api.get("/api/v1/backups").map(drop)))
            }
            ServiceKind::Acme => {
                let acme = json!({"directory": url + "/acme", "agree_to_terms": true, "ca_pem": ca});
                api.patch(
                    "/api/v1/https",
                    &json!({"names": ["mfa.test"], "certificate": {"acme": acme}}),
                )?;
                Traffic::Scheduled
            }
            ServiceKind::RadiusDevice => self.radius_device()?,
        })
    }

    fn configure_transport(&self, transport: Transport, address: &str) -> Result<Traffic<'_>> {
        match transport {
            Transport::Smtp => self.mail_gateway(),
            Transport::Smpp => {
                let smpp = json!({
                    "servers": [{"host": self.host, "port": PORT, "tls": false}],
                    "system_id": "quorate", "password": "s3cretpw", "allow_clear_authentication": true,
                });
                self.sms_gateway("447", &json!({"smpp": smpp}))
            }
            Transport::Netlogon => self.netlogon(address),
            // The timeout leaves room for a slow handshake.
            Transport::Radsec => self.upstream(json!({
                "servers": [address], "radsec_profile": "out", "radsec_name": "home.example", "timeout_ms": 6_000,
            })),
            Transport::UdpSyslog => {
                self.create("syslog-servers", json!({"address": address, "transport": "udp"}))?;
                Ok(everyday(|| self.new_user()))
            }
        }
    }

    fn directory(&self, address: &str) -> Result<Traffic<'_>> {
        let settings = json!({
            "kind": "ldap", "controllers": [format!("plain://{address}")], "base": SUFFIX,
            "user_filter": "(uid={name})", "account": SERVICE, "account_password": SERVICE_PASSWORD,
        });
        let hours = u8::from(self.fault == Fault::Hanging);
        self.create(
            "directories",
            json!({"domain": self.host, "settings": settings, "remember_passwords_h": hours}),
        )?;
        Ok(everyday(|| {
            self.log_in(&format!("p1@{}", self.host), quorate_directories::PASSWORD)
        }))
    }

    fn netlogon(&self, address: &str) -> Result<Traffic<'_>> {
        let settings = self.table.servers.domain.settings(address, self.fault);
        self.create("directories", json!({"domain": self.host, "settings": settings}))?;
        self.create("applications", json!({"factors": [["password"]]}))?;
        self.radius_client(&self.name, json!({"methods": ["mschapv2"]}))?;
        let (user, source) = (format!("{}@{}", self.fault, self.host), self.front.first_ip);
        Ok(everyday(move || {
            let login = directory_mschap::attributes(&directory_mschap::response(&user, quorate_directories::PASSWORD));
            let login = format!("{login}Packet-Src-IP-Address = {source}\n");
            radclient::send(self.table.node.radius, Habits::default(), &login)
        }))
    }

    fn upstream(&self, mut upstream: Value) -> Result<Traffic<'_>> {
        let (name, source) = (&self.name, self.front.first_ip);
        upstream["realms"] = json!([self.host]);
        self.create("upstreams", upstream)?;
        self.radius_client(APPLICATION, json!({"proxy_to": [name]}))?;
        let login = format!(
            "User-Name = \"a@{}\", User-Password = secret, Message-Authenticator = 0x00, Packet-Src-IP-Address = {source}",
            self.host
        );
        Ok(everyday(move || {
            radclient::send(self.table.node.radius, Habits::default(), &login)
        }))
    }

    fn mail_gateway(&self) -> Result<Traffic<'_>> {
        let server = json!({"host": self.host, "port": PORT, "tls": "none"});
        let kind = json!({"smtp": {"servers": [server], "from": "quorate@example.org"}});
        self.create(
            "gateways",
            json!({"settings": {"mail_domains": [self.host], "kind": kind}}),
        )?;
        Ok(everyday(|| {
            let user = self.new_user()?;
            let token = json!({"kind": "email", "address": format!("{user}@{}", self.host), "verified": true});
            self.table.node.api().add_token(&user, &token)?;
            self.log_in(&user, PASSWORD)
        }))
    }

    /// Only this row has numbers that start with `digits`.
    fn sms_gateway(&self, digits: &str, kind: &Value) -> Result<Traffic<'_>> {
        let (api, prefix) = (self.table.node.api(), format!("{digits}{}", self.fault as u8));
        api.add_sms_gateway(&self.name, &json!({"country_codes": [prefix], "kind": kind}))?;
        Ok(everyday(move || {
            let (user, number) = (self.new_user()?, format!("+{prefix}1{:07}", unique()));
            api.add_token(&user, &json!({"kind": "sms", "address": number, "verified": true}))?;
            self.log_in(&user, PASSWORD)
        }))
    }

    fn push_service(&self) -> Traffic<'_> {
        everyday(|| {
            let (user, api) = (self.new_user()?, self.table.node.api());
            Phone::given_to(self.table.cluster, &user, 0)?.subscribe(&api, &format!("{}/push", self.url()))?;
            self.log_in(&user, PASSWORD)
        })
    }

    fn recaptcha(&self, ca: &str) -> Result<Traffic<'_>> {
        let (url, portal) = (self.url(), format!("{}.localhost", self.name));
        let profile =
            json!({"kind": "recaptcha_v2", "site_key": "a", "secret_key": SECRET, "service_url": url, "ca_pem": ca});
        self.create("captchas", profile)?;
        self.create(
            "portals",
            json!({"url": format!("https://{portal}"), "captcha": self.name}),
        )?;
        Ok(everyday(move || {
            let mut browser = Browser::new(self.table.node, &portal);
            browser.source = self.front.first_ip;
            let page = browser.get("/")?;
            browser.submit(
                &page,
                "password",
                &[("user", "a"), ("typed", PASSWORD), ("captcha", "ticked")],
            )
        }))
    }

    /// A hint with an unknown key has the keys fetched again.
    fn entra(&self) -> Result<Traffic<'_>> {
        let (url, id) = (self.url(), format!("11111111-1111-1111-1111-{:012}", unique()));
        let options = format!("--entra-tenant-id {id} --entra-app-id {id} --entra-authority {url}");
        let created = self.site().client(&self.name, &self.client_options(&options))?;
        let hint = Key::generate(KeyType::P256)?.sign(&json!({}));
        Ok(everyday(move || {
            let request = [
                ("client_id", text(&created["client"]["id"])),
                ("redirect_uri", &format!("{url}/common/federation/externalauthprovider")),
                ("response_type", "id_token"),
                ("response_mode", "form_post"),
                ("scope", "openid"),
                ("nonce", "n"),
                ("id_token_hint", &hint),
            ];
            self.site().browser().post("/oidc/authorize", &request)
        }))
    }

    fn logout_receiver(&self) -> Result<Traffic<'_>> {
        let options = self.client_options(&format!(
            "--backchannel-logout-uri {}/logout {PASSWORD_ONLY}",
            self.url()
        ));
        let (app, user) = (
            RelyingParty::create(&self.site(), &self.name, &options)?,
            self.site().user(&self.name)?,
        );
        Ok(everyday(move || {
            let browser = &mut self.site().browser();
            let tokens = app.sign_in(browser, &user, &[])?;
            browser.post("/oidc/logout", &[("id_token_hint", text(&tokens["id_token"]))])
        }))
    }

    fn radius_device(&self) -> Result<Traffic<'_>> {
        self.radius_client(APPLICATION, json!({"disconnect_port": PORT}))?;
        Ok(everyday(|| {
            // A device has no name. Its reports come from the address that its name would have.
            let (user, source) = (self.new_user()?, self.table.dns.address_of(&self.host));
            let start = format!("Acct-Status-Type = Start, Acct-Session-Id = {user}, User-Name = {user}");
            radclient::account(
                self.table.node.radius,
                Habits::default(),
                &format!("{start}, Packet-Src-IP-Address = {source}"),
            )?;
            self.table
                .node
                .api()
                .ask("POST", &format!("/api/v1/users/{user}/disable"), None)
        }))
    }

    /// A client for the relay's first and second address.
    fn radius_client(&self, application: &str, radius: Value) -> Result<()> {
        let networks = [format!(
            "127.{}.{}.0/30",
            self.front.first_ip.octets()[1],
            self.fault as u8
        )];
        self.create(
            "clients",
            json!({"application": application, "networks": networks, "secret": SECRET, "radius": radius}),
        )
    }

    /// Each user has its own limits on codes and questions.
    pub fn new_user(&self) -> Result<String> {
        let name = format!("user{}", unique());
        // A node queues fewer password hashes for administrators than there are cells.
        static HASHING: Mutex<()> = Mutex::new(());
        let _turn = HASHING.lock();
        self.table.node.api().add_user(&name)?;
        Ok(name)
    }

    fn log_in(&self, user: &str, password: &str) -> Result<()> {
        self.table.cluster.gateway_login(0, user, password, None).map(drop)
    }

    fn create(&self, collection: &str, mut object: Value) -> Result<()> {
        object["name"] = json!(self.name);
        self.table
            .node
            .api()
            .post(&format!("/api/v1/{collection}"), &object)
            .map(drop)
    }

    fn command(&self, line: String) -> Traffic<'_> {
        Traffic::Operator(Box::new(move || self.table.node.cli(&line).map(drop)))
    }

    fn client_options(&self, own: &str) -> String {
        format!(
            "{own} --portal staff --peer-ca {}",
            self.table.servers.certificates.ca_file().display()
        )
    }

    fn site(&self) -> Site<'_> {
        Site { node: self.table.node }
    }

    fn url(&self) -> String {
        format!("https://{}:{PORT}", self.host)
    }
}
