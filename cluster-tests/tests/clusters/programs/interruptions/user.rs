//! A user who does what each page says, and makes no mistakes.

use anyhow::{Context, Result, bail, ensure};
use cluster_tests::http::{Browser, Response, between, encode};
use cluster_tests::{Cluster, Node, limits, otp, users::PASSWORD, wait};
use quorate_gateways::Server;
use serde_json::json;

use super::page::{Control, controls};

pub const HOST: &str = "register.localhost";
const NEW_PASSWORD: &str = "9 Herons over the quay!";
const OLD_PHONE: [u8; 20] = [7; 20];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Job {
    /// With the link in an invitation.
    Enrol,
    /// With the link in a VPN's prompt, and the registration code from the invitation.
    EnrolFromVpn,
    Reset,
    NewPhone,
}

impl Job {
    pub fn is_enrolment(self) -> bool {
        matches!(self, Job::Enrol | Job::EnrolFromVpn)
    }

    /// The controls that the user prefers to a page's primary one.
    fn wanted(self) -> &'static [&'static str] {
        match self {
            Job::Enrol | Job::EnrolFromVpn => &["Authenticator app"],
            Job::Reset => &["Forgot your password?"],
            Job::NewPhone => &["I have a new phone", "Move to a new phone"],
        }
    }
}

/// What all users share.
pub struct Site<'a> {
    pub cluster: &'a mut Cluster,
    pub mail: Server,
    /// How far all clocks are ahead.
    pub ahead_s: u64,
}

pub struct User {
    pub name: String,
    pub job: Job,
    pub browser: Browser,
    pub page: Response,
    /// Where the job starts.
    pub entry: String,
    /// The text of every page so far, for the report of a failure.
    pub seen: Vec<String>,
    new_phone: Option<Vec<u8>>,
    last_timestep: u64,
    resets: usize,
}

impl User {
    /// Creates the account, and opens the first page.
    pub fn start(site: &Site<'_>, name: String, job: Job) -> Result<Self> {
        let node = &site.cluster.nodes[0];
        let (api, address) = (node.api(), format!("{name}@example.org"));
        api.add_user(&name)?;
        let email = json!({"kind": "email", "address": address, "verified": !job.is_enrolment()});
        api.add_token(&name, &email)?;
        match job.is_enrolment() {
            true => api.post(&format!("/api/v1/users/{name}/enrolment-link"), &json!({}))?,
            false => api.add_totp(&name, &OLD_PHONE)?,
        };
        let entry = match job {
            Job::Enrol => path_in(&email_to(site, &name, 0)?)?,
            Job::EnrolFromVpn => path_in(&site.cluster.gateway_login(0, &name, PASSWORD, None)?.message)?,
            Job::Reset | Job::NewPhone => "/".to_owned(),
        };
        let mut browser = browser_at(node);
        let page = browser.get(&entry)?;
        Ok(Self {
            seen: vec![page.to_string()],
            name,
            job,
            browser,
            page,
            entry,
            new_phone: None,
            last_timestep: 0,
            resets: 0,
        })
    }

    pub fn open(&mut self, address: &str) -> Result<()> {
        self.request("GET", address, "")
    }

    pub fn sees(&self, words: &str) -> bool {
        self.page.to_string().to_lowercase().contains(words)
    }

    pub fn is_done(&self) -> bool {
        self.sees("setup complete") || self.sees("password changed")
    }

    /// Fills in the page, and leaves it by the control that suits the job.
    pub fn act(&mut self, site: &Site<'_>) -> Result<()> {
        let controls = controls(&self.page);
        let is_wanted = |it: &&Control| self.job.wanted().iter().any(|label| it.label.starts_with(label));
        let primary = controls.iter().find(|it| it.is_primary);
        let control = controls.iter().find(is_wanted).or(primary).context("a dead end")?;
        let Some(fields) = &control.fields else {
            return self.open(&control.address);
        };
        let mut form = Vec::new();
        for field in fields {
            let value = match &field.label {
                Some(label) => self.answer(site, label)?,
                None => field.value.clone(),
            };
            form.push((field.name.clone(), value));
        }
        self.resets += usize::from(control.address.split('?').next() == Some("/reset"));
        let form = encode(&Vec::from_iter(form.iter().map(|(name, value)| (&**name, &**value))));
        self.request("POST", &control.address, &form)
    }

    /// Checks at the VPN that the job has had its effect.
    pub fn check_result(&mut self, site: &Site<'_>) -> Result<()> {
        let (name, new_phone, job) = (self.name.clone(), self.new_phone.clone(), self.job);
        site.cluster.converged()?;
        let mut logs_in = |password: &str, seed: &[u8]| {
            let typed = format!("{password}{}", self.code(site, seed));
            anyhow::Ok(site.cluster.gateway_login(0, &name, &typed, None)?.is_accept())
        };
        match job {
            Job::Reset => ensure!(logs_in(NEW_PASSWORD, &OLD_PHONE)?, "the new password does not work"),
            _ => ensure!(
                logs_in(PASSWORD, &new_phone.context("no key was shown")?)?,
                "the new phone does not work"
            ),
        }
        ensure!(
            job != Job::NewPhone || !logs_in(PASSWORD, &OLD_PHONE)?,
            "the old phone still works"
        );
        Ok(())
    }

    fn request(&mut self, method: &str, address: &str, form: &str) -> Result<()> {
        self.page = self.browser.visit(method, address, form)?;
        self.seen.push(self.page.to_string());
        Ok(())
    }

    fn answer(&mut self, site: &Site<'_>, label: &str) -> Result<String> {
        let key = between(&self.page.body, "?secret=", "&").and_then(otp::seed_from_base32);
        Ok(match (label, key) {
            ("User name" | "User name or email address", _) => self.name.clone(),
            ("Password", _) if self.job != Job::Reset => PASSWORD.to_owned(),
            ("New password", _) => NEW_PASSWORD.to_owned(),
            ("Registration code", _) => {
                let link = path_in(&email_to(site, &self.name, 0)?)?;
                link[link.len() - 8..].to_owned()
            }
            ("PIN", _) => {
                let text = email_to(site, &self.name, self.resets - 1)?;
                let mut numbers = text.split(|c: char| !c.is_ascii_digit());
                numbers.find(|it| it.len() >= 6).context("no PIN")?.to_owned()
            }
            ("Code", Some(key)) => {
                let code = self.code(site, &key);
                self.new_phone = Some(key);
                code
            }
            ("Code" | "Code from your authenticator app", _) if !self.job.is_enrolment() => self.code(site, &OLD_PHONE),
            ("Password" | "Next code", _) => String::new(),
            _ => bail!("the user has nothing to enter as {label:?}"),
        })
    }

    fn code(&mut self, site: &Site<'_>, seed: &[u8]) -> String {
        self.last_timestep = (otp::timestep() + site.ahead_s / 30).max(self.last_timestep + 1);
        otp::code(seed, self.last_timestep)
    }
}

pub fn browser_at(node: &Node) -> Browser {
    let mut browser = Browser::new(node, HOST);
    browser.navigates = true;
    browser
}

/// Waits for the user's email with this number, counted from 0, and returns its text.
fn email_to(site: &Site<'_>, name: &str, number: usize) -> Result<String> {
    let address = format!("{name}@example.org");
    wait::until("an email", limits::PAGE, || {
        let mut own = site.mail.recorded().into_iter().filter(|it| it["to"][0] == address);
        let email = own.nth(number)?;
        Some(email["content"].as_str()?.split_once("\r\n\r\n")?.1.to_owned())
    })
}

/// The path of the link to the portal in a text.
fn path_in(text: &str) -> Result<String> {
    let path = text.split_whitespace().find_map(|word| word.split_once(HOST));
    Ok(path.with_context(|| format!("no link in {text:?}"))?.1.to_owned())
}
