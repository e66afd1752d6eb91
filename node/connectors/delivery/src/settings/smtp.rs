//! Settings of a mail gateway.

use std::time::Duration;

use data_encoding::HEXLOWER_PERMISSIVE;
use quorate_address::{MailAddress, is_domain};
use quorate_message::msg;
use quorate_outbound::Tls;
use serde::{Deserialize, Serialize};

use super::{OAuth2, Trust, check_host, check_secret};
use crate::{
    connect::tls,
    http::TokenSource,
    limits::{NAME_BYTES, SERVERS},
    problem::Checker,
    secret::{Secret, omit},
    smtp::{Authentication, SmtpEngine},
};

/// A mail gateway: servers that share the same users, and our account there.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Smtp {
    /// Servers, in the order in which they are tried.
    pub servers: Vec<SmtpServer>,
    /// Authentication.
    #[serde(default)]
    pub authentication: SmtpAuthentication,
    /// Whether a password may be sent without TLS.
    #[serde(default)]
    pub allow_clear_authentication: bool,
    /// The sender's address.
    pub from: String,
    /// The sender's display name.
    #[serde(default)]
    pub from_name: String,
    /// Address for replies; the sender if empty.
    #[serde(default)]
    pub reply_to: String,
    /// Our name in EHLO (RFC 5321 section 4.1.1.1); the sender's domain if empty.
    #[serde(default)]
    pub helo_name: String,
    /// The CAs trusted for the servers.
    #[serde(default)]
    pub trust: Trust,
    /// SHA-256 fingerprints, in hexadecimal. If there are any, only these certificates are trusted, and no CA. An
    /// empty list is not stored, because earlier releases reject unknown keys.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pins: Vec<String>,
}

/// One mail server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SmtpServer {
    /// Name or address. With TLS, the certificate must match it.
    pub host: String,
    /// 25, 465, 587, or any other. May be left out if it is typed with the host.
    #[serde(default)]
    pub port: u16,
    /// How the connection is encrypted.
    #[serde(default)]
    pub tls: SmtpTls,
}

/// How a connection to a mail server is encrypted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SmtpTls {
    /// Not encrypted.
    None,
    /// STARTTLS (RFC 3207); without it nothing is sent.
    #[default]
    Starttls,
    /// TLS from the first byte, on port 465 (RFC 8314).
    Implicit,
}

/// Authentication on a mail server.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SmtpAuthentication {
    /// No authentication.
    #[default]
    None,
    /// PLAIN (RFC 4616).
    Plain {
        /// User name.
        user: String,
        /// Password.
        #[serde(default, serialize_with = "omit")]
        password: Secret,
    },
    /// LOGIN, for servers that support nothing better.
    Login {
        /// User name.
        user: String,
        /// Password.
        #[serde(default, serialize_with = "omit")]
        password: Secret,
    },
    /// XOAUTH2, as required by Google and Microsoft.
    Xoauth2 {
        /// The mailbox.
        user: String,
        /// The access token.
        token: Token,
    },
}

/// An access token, or how to fetch one.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Token {
    /// A token that is renewed elsewhere.
    Fixed(#[serde(default, serialize_with = "omit")] Secret),
    /// Fetched, and cached until it expires.
    OAuth2(Box<OAuth2>),
}

impl SmtpAuthentication {
    /// The settings for fetching a token, if one is fetched.
    pub(super) fn oauth2(&self) -> Option<&OAuth2> {
        match self {
            Self::Xoauth2 {
                token: Token::OAuth2(oauth2),
                ..
            } => Some(oauth2),
            _ => None,
        }
    }
}

impl Smtp {
    pub(super) fn secrets(&mut self, visit: &mut dyn FnMut(&str, &mut Secret)) {
        match &mut self.authentication {
            SmtpAuthentication::None => {}
            SmtpAuthentication::Plain { password, .. } | SmtpAuthentication::Login { password, .. } => {
                visit("authentication.password", password);
            }
            SmtpAuthentication::Xoauth2 { token, .. } => match token {
                Token::Fixed(secret) => visit("authentication.token", secret),
                Token::OAuth2(oauth2) => {
                    oauth2.secrets(&mut |path, secret| visit(&format!("authentication.token.{path}"), secret));
                }
            },
        }
    }

    pub(super) fn compile(&self, connect: Duration, checker: &mut Checker) -> Option<SmtpEngine> {
        self.check_servers(checker);
        let from = mailbox("from", &self.from, checker);
        let reply_to = (!self.reply_to.is_empty()).then(|| mailbox("reply_to", &self.reply_to, checker));
        checker.line("from_name", &self.from_name, NAME_BYTES, true);
        let helo_name = self.helo_name(from.as_ref(), checker);
        let wants_tls = self.servers.iter().any(|server| server.tls != SmtpTls::None);
        let tls = wants_tls.then(|| self.tls(checker));
        let authentication = checker.within("authentication", |checker| self.authentication(connect, checker));
        Some(SmtpEngine {
            servers: self.servers.clone(),
            tls: lift(tls)?,
            authentication: authentication?,
            from: from?,
            from_name: self.from_name.clone(),
            reply_to: lift(reply_to)?,
            helo_name,
            connect,
        })
    }

    fn tls(&self, checker: &mut Checker) -> Option<Tls> {
        if self.pins.is_empty() {
            return checker.within("trust", |checker| tls(&self.trust, checker));
        }
        let digest = |pin: &String| {
            HEXLOWER_PERMISSIVE
                .decode(pin.replace(':', "").as_bytes())
                .ok()?
                .try_into()
                .ok()
        };
        let pins: Option<Vec<[u8; 32]>> = self.pins.iter().map(digest).collect();
        checker.require(pins.is_some(), "pins", msg::has_invalid_digest());
        checker.require(self.trust == Trust::default(), "pins", msg::cannot_be_combined("trust"));
        Some(Tls::new(quorate_outbound::Trust::Pinned(pins?)))
    }

    fn check_servers(&self, checker: &mut Checker) {
        checker.require(!self.servers.is_empty(), "servers", msg::is_empty());
        checker.entries("servers", self.servers.len(), SERVERS);
        let authenticates = !matches!(self.authentication, SmtpAuthentication::None);
        for (index, server) in self.servers.iter().enumerate().take(SERVERS) {
            checker.within(&format!("servers[{index}]"), |checker| {
                server.check(authenticates && !self.allow_clear_authentication, checker);
            });
        }
    }

    fn helo_name(&self, from: Option<&MailAddress>, checker: &mut Checker) -> String {
        if self.helo_name.is_empty() {
            return from.map(|from| from.domain().to_owned()).unwrap_or_default();
        }
        let literal = self.helo_name.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
        let is_address =
            literal.is_some_and(|address| address.trim_start_matches("IPv6:").parse::<std::net::IpAddr>().is_ok());
        let valid = is_address || (is_domain(&self.helo_name) && self.helo_name.is_ascii());
        checker.require(valid, "helo_name", msg::is_not_a_helo_name());
        self.helo_name.clone()
    }

    fn authentication(&self, connect: Duration, checker: &mut Checker) -> Option<Authentication> {
        if let SmtpAuthentication::Plain { password, .. } | SmtpAuthentication::Login { password, .. } =
            &self.authentication
        {
            check_secret("password", password, false, checker);
        }
        let mut checked = |user: &String| {
            checker.line("user", user, NAME_BYTES, false);
            user.clone()
        };
        Some(match &self.authentication {
            SmtpAuthentication::None => Authentication::None,
            SmtpAuthentication::Plain { user, password } => Authentication::Plain(checked(user), password.clone()),
            SmtpAuthentication::Login { user, password } => Authentication::Login(checked(user), password.clone()),
            SmtpAuthentication::Xoauth2 { user, token } => {
                let user = checked(user);
                Authentication::Xoauth2(
                    user,
                    checker.within("token", |checker| token.compile(connect, checker))?,
                )
            }
        })
    }
}

impl SmtpServer {
    fn check(&self, authentication_needs_tls: bool, checker: &mut Checker) {
        check_host(&self.host, checker);
        checker.require(self.port != 0, "port", msg::is_zero());
        match self.tls {
            SmtpTls::None if authentication_needs_tls => checker.wrong("tls", msg::smtp_password_unencrypted()),
            SmtpTls::None => checker.warn("tls", msg::smtp_tls_off()),
            SmtpTls::Starttls if self.port == 465 => checker.warn("tls", msg::starttls_on_implicit_port()),
            SmtpTls::Implicit if self.port == 25 || self.port == 587 => {
                checker.warn("tls", msg::implicit_on_starttls_port(self.port));
            }
            SmtpTls::Starttls | SmtpTls::Implicit => {}
        }
    }
}

impl Token {
    fn compile(&self, connect: Duration, checker: &mut Checker) -> Option<TokenSource> {
        match self {
            Self::Fixed(token) => {
                check_secret("", token, false, checker);
                Some(TokenSource::Fixed(token.clone()))
            }
            Self::OAuth2(oauth2) => oauth2.compile(connect, checker),
        }
    }
}

fn mailbox(field: &str, address: &str, checker: &mut Checker) -> Option<MailAddress> {
    MailAddress::parse(address)
        .inspect_err(|error| checker.wrong(field, msg::is_not_an_email_address(error)))
        .ok()
}

/// Turns `Some(None)`, a requested value that is invalid, into `None`; a value not requested is fine.
#[allow(clippy::option_option)]
fn lift<T>(asked: Option<Option<T>>) -> Option<Option<T>> {
    match asked {
        None => Some(None),
        Some(None) => None,
        Some(Some(value)) => Some(Some(value)),
    }
}
