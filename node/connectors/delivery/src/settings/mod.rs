//! Gateway settings: plain data, serialised without secrets ([`Secret`]) and validated as a whole.
//!
//! A gateway that passes [`check`](Gateway::check) can be used; no error in its settings first shows up when someone
//! waits for a code. What is allowed but unwise is reported by [`warnings`](Gateway::warnings).

mod destination;
mod hosts;
mod http;
mod repair;
mod smpp;
mod smtp;

use std::time::Duration;

use quorate_address::{ascii_domain, calling_code, is_domain};
use quorate_message::{FieldError, msg};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

pub use http::{
    AnswerRule, Body, ClientCredentials, CredentialsLocation, Field, Grant, Http, HttpAuthentication, Method, OAuth2,
    StatusRange, Success,
};
pub use smpp::{LongMessages, NumberingPlan, Smpp, SmppCoding, SmppDestination, SmppSender, SmppServer, TypeOfNumber};
pub use smtp::{Smtp, SmtpAuthentication, SmtpServer, SmtpTls, Token};

use crate::{
    gateway::Engine,
    limits::{self, ENTRIES, NAME_BYTES},
    mask::basic,
    message::{Channel, Recipient},
    problem::Checker,
    secret::{Secret, omit},
};

/// A gateway.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Gateway {
    /// Unique name, shown in attempts, status, metrics and logs.
    pub name: String,
    /// Whether it is used.
    #[serde(default = "yes")]
    pub enabled: bool,
    /// The channels it serves.
    pub channels: Vec<Channel>,
    /// Priority; the lowest number is tried first.
    #[serde(default)]
    pub priority: u16,
    /// Prefixes of the numbers it serves, without a plus sign (`90`, `1242`); empty for all numbers.
    #[serde(default)]
    pub country_codes: Vec<String>,
    /// Domains of the email addresses it serves: `example.com` matches only itself, `.example.com` all its subdomains;
    /// empty for all domains.
    #[serde(default)]
    pub mail_domains: Vec<String>,
    /// The rate limit.
    #[serde(default)]
    pub rate: Option<Rate>,
    /// Number of retries for the same message if it could not be reached at all.
    #[serde(default)]
    pub retries: u8,
    /// Whether a message that *may* have been sent is sent again, by this gateway and the next. It may then arrive
    /// twice.
    #[serde(default)]
    pub retry_unknown: bool,
    /// Connection timeout in milliseconds.
    #[serde(default = "connect_timeout_ms")]
    pub connect_timeout_ms: u32,
    /// Timeout of a whole attempt in milliseconds.
    #[serde(default = "timeout_ms")]
    pub timeout_ms: u32,
    /// The protocol and its settings.
    pub kind: Kind,
}

/// The protocol of a gateway.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// Email over SMTP.
    Smtp(Box<Smtp>),
    /// An HTTP request made from a template.
    Http(Box<Http>),
    /// SMS over SMPP.
    Smpp(Box<Smpp>),
    /// Prints messages, including codes: for the demo and for tests.
    Console,
}

/// A rate limit (token bucket).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rate {
    /// Sustained rate, in messages per minute.
    pub per_minute: u32,
    /// Messages that may be sent at once after a pause.
    pub burst: u32,
}

/// The CAs trusted for a TLS server: the operating system's if nothing is set, otherwise only these.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Trust {
    /// CA certificates in PEM form.
    pub ca_pem: String,
    /// A file with CA certificates; every node that sends must have it.
    pub ca_file: String,
}

/// An HTTP proxy. TLS connections are tunnelled with CONNECT, so the proxy sees no message.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Proxy {
    /// Name or address.
    pub host: String,
    /// Port. May be left out if it is typed with the host.
    #[serde(default)]
    pub port: u16,
    /// User name for basic authentication; empty for none.
    #[serde(default)]
    pub user: String,
    /// Password for basic authentication.
    #[serde(default, serialize_with = "omit")]
    pub password: Secret,
}

const fn yes() -> bool {
    true
}

const fn connect_timeout_ms() -> u32 {
    limits::CONNECT.as_millis() as u32
}

const fn timeout_ms() -> u32 {
    limits::ATTEMPT.as_millis() as u32
}

impl Gateway {
    /// The numbers that apply where settings are left out, in the shape of the settings.
    #[must_use]
    pub fn defaults() -> serde_json::Value {
        serde_json::json!({
            "retries": 0,
            "connect_timeout_ms": connect_timeout_ms(),
            "timeout_ms": timeout_ms(),
            "kind": {"smpp": {"sessions": smpp::sessions()}},
        })
    }

    /// A gateway with default settings.
    #[must_use]
    pub fn new(name: impl Into<String>, channels: impl Into<Vec<Channel>>, kind: Kind) -> Self {
        Self {
            name: name.into(),
            enabled: true,
            channels: channels.into(),
            priority: 0,
            country_codes: Vec::new(),
            mail_domains: Vec::new(),
            rate: None,
            retries: 0,
            retry_unknown: false,
            connect_timeout_ms: connect_timeout_ms(),
            timeout_ms: timeout_ms(),
            kind,
        }
    }

    /// Validates all settings. Reads the CA file if one is set.
    ///
    /// # Errors
    ///
    /// All invalid fields.
    pub fn check(&self) -> Result<(), Vec<FieldError>> {
        let mut checker = Checker::default();
        self.compile(&mut checker);
        checker.into_result().map(drop)
    }

    /// Settings that are allowed but unwise, above all missing TLS.
    #[must_use]
    pub fn warnings(&self) -> Vec<FieldError> {
        let mut checker = Checker::default();
        self.compile(&mut checker);
        checker.finish().1
    }

    /// How many messages at a time its provider takes from one mailbox, if that is known.
    #[must_use]
    pub fn known_limit(&self) -> Option<u16> {
        let is_microsoft = |server: &SmtpServer| server.host.to_ascii_lowercase().ends_with(".office365.com");
        match &self.kind {
            Kind::Smtp(smtp) => smtp.servers.iter().any(is_microsoft).then_some(3),
            Kind::Http(http) => http.url.starts_with("https://graph.microsoft.com/").then_some(4),
            Kind::Smpp(_) | Kind::Console => None,
        }
    }

    /// How many messages its provider takes from one mailbox in 24 hours, if that is known.
    #[must_use]
    pub fn known_daily_limit(&self) -> Option<u32> {
        const GOOGLE_WORKSPACE: u32 = 2_000;
        const FREE_GMAIL: u32 = 500;
        const EXCHANGE_ONLINE: u32 = 10_000;
        let smtp = match &self.kind {
            Kind::Smtp(smtp) => smtp,
            Kind::Http(http) => {
                return http
                    .url
                    .starts_with("https://graph.microsoft.com/")
                    .then_some(EXCHANGE_ONLINE);
            }
            Kind::Smpp(_) | Kind::Console => return None,
        };
        let limit_at = |server: &SmtpServer| match &*server.host.to_ascii_lowercase() {
            "smtp.gmail.com" if smtp.from.to_ascii_lowercase().ends_with("@gmail.com") => Some(FREE_GMAIL),
            "smtp.gmail.com" => Some(GOOGLE_WORKSPACE),
            host => host.ends_with(".office365.com").then_some(EXCHANGE_ONLINE),
        };
        smtp.servers.iter().filter_map(limit_at).min()
    }

    /// Whether release 0.1 can read these settings. It refuses what it does not know.
    #[must_use]
    pub fn is_of_first_release(&self) -> bool {
        let oauth2 = match &self.kind {
            Kind::Smtp(smtp) => smtp.authentication.oauth2(),
            Kind::Http(http) => match &http.authentication {
                HttpAuthentication::OAuth2(oauth2) => Some(&**oauth2),
                _ => None,
            },
            Kind::Smpp(_) | Kind::Console => None,
        };
        oauth2.is_none_or(|oauth2| matches!(oauth2.grant, Grant::ClientCredentials))
    }

    /// Visits every secret with its path, so that it can be taken out, sealed and put back.
    pub fn secrets(&mut self, visit: &mut dyn FnMut(&str, &mut Secret)) {
        match &mut self.kind {
            Kind::Smtp(smtp) => smtp.secrets(&mut |path, secret| visit(&format!("kind.smtp.{path}"), secret)),
            Kind::Http(http) => http.secrets(&mut |path, secret| visit(&format!("kind.http.{path}"), secret)),
            Kind::Smpp(smpp) => smpp.secrets(&mut |path, secret| visit(&format!("kind.smpp.{path}"), secret)),
            Kind::Console => {}
        }
    }

    /// Whether it serves this channel and recipient.
    #[must_use]
    pub fn serves(&self, channel: Channel, to: &Recipient) -> bool {
        let reaches = match to {
            Recipient::Phone(phone) => any_or_all(&self.country_codes, |code| phone.digits().starts_with(code)),
            Recipient::Mail(address) => any_or_all(&self.mail_domains, |domain| is_of_domain(address.domain(), domain)),
        };
        self.enabled && self.channels.contains(&channel) && reaches
    }

    pub(crate) fn connect_timeout(&self) -> Duration {
        Duration::from_millis(self.connect_timeout_ms.into())
    }

    pub(crate) fn timeout(&self) -> Duration {
        Duration::from_millis(self.timeout_ms.into())
    }

    /// Builds the engine; `None` if the settings have problems.
    pub(crate) fn compile(&self, checker: &mut Checker) -> Option<Engine> {
        self.check_frame(checker);
        let connect = self.connect_timeout();
        let engine = match &self.kind {
            Kind::Smtp(smtp) => Engine::Smtp(checker.within("kind.smtp", |it| smtp.compile(connect, it))?.into()),
            Kind::Http(http) => Engine::Http(checker.within("kind.http", |it| http.compile(connect, it))?.into()),
            Kind::Smpp(smpp) => Engine::Smpp(checker.within("kind.smpp", |it| smpp.compile(connect, it))?.into()),
            Kind::Console => {
                checker.warn("kind", msg::prints_codes());
                Engine::Console
            }
        };
        (!checker.has_problems()).then_some(engine)
    }

    fn check_frame(&self, checker: &mut Checker) {
        checker.line("name", &self.name, NAME_BYTES, false);
        checker.require(!self.channels.is_empty(), "channels", msg::is_empty());
        let alone = match &self.kind {
            Kind::Smtp(_) => Some((Channel::Email, msg::must_match_protocol("email", "SMTP"))),
            Kind::Smpp(_) => Some((Channel::Sms, msg::must_match_protocol("sms", "SMPP"))),
            Kind::Http(_) | Kind::Console => None,
        };
        if let Some((alone, problem)) = alone {
            let fits = self.channels.iter().all(|channel| *channel == alone);
            checker.require(fits, "channels", problem);
        }
        self.check_filters(checker);
        if let Some(rate) = self.rate {
            checker.require(rate.per_minute > 0, "rate.per_minute", msg::rate_is_zero());
            checker.require(rate.burst > 0, "rate.burst", msg::rate_is_zero());
        }
        let most = limits::RETRIES_MAX;
        checker.require(self.retries <= most, "retries", msg::is_greater_than(most));
        let most = limits::TIMEOUT_MAX;
        for (field, timeout) in [
            ("timeout_ms", self.timeout()),
            ("connect_timeout_ms", self.connect_timeout()),
        ] {
            let sane = !timeout.is_zero() && timeout <= most;
            checker.require(sane, field, msg::must_be_in_range_ms(1, most.as_millis()));
        }
        if self.retry_unknown {
            checker.warn("retry_unknown", msg::may_send_twice());
        }
    }

    fn check_filters(&self, checker: &mut Checker) {
        checker.entries("country_codes", self.country_codes.len(), ENTRIES);
        checker.entries("mail_domains", self.mail_domains.len(), ENTRIES);
        for (index, code) in self.country_codes.iter().enumerate() {
            let digits = code.len() <= 7 && code.bytes().all(|byte| byte.is_ascii_digit());
            let known = digits && calling_code(code).is_some();
            let field = format!("country_codes[{index}]");
            checker.require(known, &field, msg::is_not_a_number_prefix());
        }
        for (index, domain) in self.mail_domains.iter().enumerate() {
            let name = domain.strip_prefix('.').unwrap_or(domain);
            let field = format!("mail_domains[{index}]");
            checker.require(is_domain(name), &field, msg::is_not_a_domain());
        }
    }
}

impl Proxy {
    /// The value of Proxy-Authorization; `None` if the proxy wants none.
    pub(crate) fn credentials(&self) -> Option<Zeroizing<String>> {
        let basic = || format!("Basic {}", basic(&self.user, self.password.expose()).as_str());
        (!self.user.is_empty()).then(|| Zeroizing::new(basic()))
    }

    pub(crate) fn check(&self, checker: &mut Checker) {
        check_host(&self.host, checker);
        checker.require(self.port != 0, "port", msg::is_zero());
        checker.line("user", &self.user, NAME_BYTES, true);
        let whole = self.user.is_empty() == self.password.is_empty();
        checker.require(whole, "password", msg::needs_user_and_password());
        checker.require(!self.user.contains(':'), "user", msg::has_colon());
        check_secret("password", &self.password, true, checker);
    }
}

/// Checks a host name or address without port, brackets or user.
pub(crate) fn check_host(host: &str, checker: &mut Checker) {
    let valid = is_domain(host) || host.parse::<std::net::IpAddr>().is_ok();
    checker.require(valid && host.is_ascii(), "host", msg::is_not_a_host());
}

pub(crate) fn check_secret(field: &str, secret: &Secret, may_be_empty: bool, checker: &mut Checker) {
    checker.line(field, secret.expose(), limits::SECRET_BYTES, may_be_empty);
}

fn any_or_all(filter: &[String], matches: impl Fn(&str) -> bool) -> bool {
    filter.is_empty() || filter.iter().any(|entry| matches(entry))
}

fn is_of_domain(domain: &str, filter: &str) -> bool {
    let filter = ascii_domain(filter).unwrap_or(filter.into());
    let (domain, filter) = (domain.to_lowercase(), filter.to_lowercase());
    if filter.starts_with('.') {
        domain.ends_with(&filter)
    } else {
        domain == filter
    }
}
