//! Settings of an HTTP gateway: a request template, and rules for the response.

use std::{collections::BTreeMap, net::IpAddr, time::Duration};

use quorate_message::msg;
use serde::{Deserialize, Serialize};

use super::{Proxy, Trust, check_secret};
use crate::{
    connect::{Connector, tls},
    http::{Authorization, HttpEngine, RequestTemplate, ResponseRules, TokenSource, Url},
    limits::{ENTRIES, NAME_BYTES},
    problem::Checker,
    secret::{Secret, omit, omit_values},
};

/// An HTTP gateway.
///
/// Placeholders in URL, headers and body: `{to}` (number with plus sign, or email address), `{to_digits}`, `{text}`,
/// `{subject}`, `{code}`, `{code_spoken}`, `{user}`, `{application}`, `{language}`, `{reference}`, `{coding}` (`0`, or
/// `2` if the text does not fit the GSM alphabet), `{text_type}` (`text` or `unicode`, likewise), and the operator's
/// own `{parameter.NAME}` and `{secret.NAME}`. Each is escaped for its place.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Http {
    /// HTTP method.
    #[serde(default)]
    pub method: Method,
    /// `https://host:port/path?query`, with placeholders in path and query.
    pub url: String,
    /// Headers in addition to the standard ones.
    #[serde(default)]
    pub headers: Vec<Field>,
    /// Request body.
    #[serde(default)]
    pub body: Body,
    /// The operator's own values, visible to everyone who may see the settings.
    #[serde(default)]
    pub parameters: BTreeMap<String, String>,
    /// The operator's own secret values, never shown.
    #[serde(default, serialize_with = "omit_values")]
    pub secrets: BTreeMap<String, Secret>,
    /// Authentication.
    #[serde(default)]
    pub authentication: HttpAuthentication,
    /// The response to an accepted message.
    #[serde(default)]
    pub success: Success,
    /// Statuses that mean the message was certainly not accepted. A status that is neither here nor in `success` leaves
    /// the outcome *unknown*.
    #[serde(default = "refused")]
    pub refused: Vec<StatusRange>,
    /// Path of the provider's reference in a JSON response (`messages.0.id`); empty if there is none.
    #[serde(default)]
    pub reference: String,
    /// The proxy to use.
    #[serde(default)]
    pub proxy: Option<Proxy>,
    /// The CAs trusted for the server.
    #[serde(default)]
    pub trust: Trust,
}

/// HTTP methods for sending a message.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum Method {
    /// GET, for old gateways that expect everything in the URL.
    Get,
    /// POST.
    #[default]
    Post,
    /// PUT.
    Put,
}

/// A name with a template for its value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Field {
    /// Name of a header or form field, without placeholders.
    pub name: String,
    /// Template for the value.
    pub value: String,
}

/// A request body.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Body {
    /// No body.
    #[default]
    None,
    /// `application/x-www-form-urlencoded`.
    Form(Vec<Field>),
    /// JSON, with placeholders inside strings.
    Json(String),
    /// XML, with placeholders in text and quoted attributes.
    Xml(String),
}

/// Authentication on an HTTP gateway.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HttpAuthentication {
    /// No authentication, or by placeholders.
    #[default]
    None,
    /// Basic (RFC 7617).
    Basic {
        /// User name.
        user: String,
        /// Password.
        #[serde(default, serialize_with = "omit")]
        password: Secret,
    },
    /// Bearer (RFC 6750).
    Bearer {
        /// Token.
        #[serde(default, serialize_with = "omit")]
        token: Secret,
    },
    /// Bearer, with a token that is fetched.
    OAuth2(Box<OAuth2>),
}

/// Fetches access tokens with OAuth 2.0 (RFC 6749).
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OAuth2 {
    /// URL of the token endpoint.
    pub token_url: String,
    /// The client's credentials.
    pub client: ClientCredentials,
    /// What entitles the client to a token. Left out where release 0.1 would read the same, as it knows no such field.
    #[serde(default, skip_serializing_if = "Grant::is_of_client")]
    pub grant: Grant,
    /// The scope to request; the server's default if empty.
    #[serde(default)]
    pub scope: String,
    /// Additional request parameters (`audience`, `resource`).
    #[serde(default)]
    pub parameters: BTreeMap<String, String>,
    /// The proxy to use.
    #[serde(default)]
    pub proxy: Option<Proxy>,
    /// The CAs trusted for the server.
    #[serde(default)]
    pub trust: Trust,
}

/// What entitles a client to an access token.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Grant {
    /// Its own credentials (RFC 6749 section 4.4).
    #[default]
    ClientCredentials,
    /// The consent of a mailbox's owner (section 6), which Google requires. The token must stay valid: one that the
    /// server issues in its place is not kept.
    RefreshToken(#[serde(default, serialize_with = "omit")] Secret),
}

impl Grant {
    const fn is_of_client(&self) -> bool {
        matches!(self, Self::ClientCredentials)
    }
}

/// The credentials of an OAuth 2.0 client.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClientCredentials {
    /// Client ID.
    pub id: String,
    /// Client secret.
    #[serde(default, serialize_with = "omit")]
    pub secret: Secret,
    /// Where both are sent.
    #[serde(default)]
    pub sent_in: CredentialsLocation,
}

/// Where the token request carries the client's credentials.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CredentialsLocation {
    /// In the Authorization header (basic authentication), which every server must support.
    #[default]
    Header,
    /// In the form.
    Body,
}

/// The response to an accepted message: both status *and* body must match.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Success {
    /// Accepted statuses.
    #[serde(default = "successful")]
    pub statuses: Vec<StatusRange>,
    /// The rule for the body. An accepted status with a body that does not match means *refused*.
    #[serde(default)]
    pub body: AnswerRule,
}

/// A range of HTTP statuses, both ends included.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StatusRange {
    /// The first.
    pub from: u16,
    /// The last.
    pub to: u16,
}

/// A rule for the body of a response.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AnswerRule {
    /// Any body.
    #[default]
    Any,
    /// The body contains this text.
    Contains(String),
    /// The whole body matches this pattern: `*` stands for anything, `?` for one character; surrounding white space is
    /// ignored.
    Wildcard(String),
    /// The body is JSON with one of these values, as text, at this dotted path (`messages.0.status`).
    Json {
        /// Names and array positions, separated by dots.
        path: String,
        /// Accepted values, such as `0`, `true` or `OK`.
        one_of: Vec<String>,
    },
}

impl Default for Success {
    fn default() -> Self {
        Self {
            statuses: successful(),
            body: AnswerRule::Any,
        }
    }
}

impl StatusRange {
    /// The range from `from` to `to`, both included.
    #[must_use]
    pub const fn new(from: u16, to: u16) -> Self {
        Self { from, to }
    }
}

fn successful() -> Vec<StatusRange> {
    vec![StatusRange::new(200, 299)]
}

/// Redirects are not followed, so nothing was accepted. Client errors are detected before anything is done, and 501,
/// 503 and 505 mean that nothing was. A plain 500 may come after the message was queued; 502 and 504 come from an
/// intermediary that does not know.
fn refused() -> Vec<StatusRange> {
    [(300, 499), (501, 501), (503, 503), (505, 505)]
        .map(|(from, to)| StatusRange::new(from, to))
        .into()
}

impl Http {
    /// A POST to `url` without a body, with defaults for everything else.
    #[must_use]
    pub fn new(url: impl Into<String>) -> Self {
        Self {
            method: Method::Post,
            url: url.into(),
            headers: Vec::new(),
            body: Body::None,
            parameters: BTreeMap::new(),
            secrets: BTreeMap::new(),
            authentication: HttpAuthentication::None,
            success: Success::default(),
            refused: refused(),
            reference: String::new(),
            proxy: None,
            trust: Trust::default(),
        }
    }

    pub(super) fn secrets(&mut self, visit: &mut dyn FnMut(&str, &mut Secret)) {
        for (name, secret) in &mut self.secrets {
            visit(&format!("secrets.{name}"), secret);
        }
        match &mut self.authentication {
            HttpAuthentication::None => {}
            HttpAuthentication::Basic { password, .. } => visit("authentication.password", password),
            HttpAuthentication::Bearer { token } => visit("authentication.token", token),
            HttpAuthentication::OAuth2(oauth2) => {
                oauth2.secrets(&mut |path, secret| visit(&format!("authentication.{path}"), secret));
            }
        }
        if let Some(proxy) = &mut self.proxy {
            visit("proxy.password", &mut proxy.password);
        }
    }

    pub(super) fn compile(&self, connect: Duration, checker: &mut Checker) -> Option<HttpEngine> {
        self.check_own_values(checker);
        let authentication = checker.within("authentication", |checker| {
            self.authentication.compile(connect, checker)
        });
        let request = RequestTemplate::compile(self, checker);
        let rules = ResponseRules::compile(self, checker);
        let url = request.as_ref().map(RequestTemplate::url);
        let connector = url.and_then(|url| connector(url, self.proxy.as_ref(), &self.trust, connect, checker));
        if let Some(url) = url {
            warn_of_plaintext(url, "url", checker);
        }
        Some(HttpEngine {
            request: request?,
            authorization: authentication?,
            rules,
            connector: connector?,
        })
    }

    fn check_own_values(&self, checker: &mut Checker) {
        let entries = self.parameters.len().max(self.secrets.len());
        checker.require(entries <= ENTRIES, "parameters", msg::has_too_many_parameters(ENTRIES));
        for (name, value) in &self.parameters {
            let field = format!("parameters.{name}");
            checker.require(is_name(name), &field, msg::has_invalid_parameter_name());
            checker.line(&field, value, crate::limits::TEMPLATE_BYTES, false);
            checker.require(value != "." && value != "..", &field, msg::is_dot_segment());
        }
        for (name, secret) in &self.secrets {
            let field = format!("secrets.{name}");
            checker.require(is_name(name), &field, msg::has_invalid_parameter_name());
            check_secret(&field, secret, false, checker);
        }
    }
}

fn is_name(name: &str) -> bool {
    let allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_';
    (1..=48).contains(&name.len()) && name.bytes().all(allowed)
}

fn warn_of_plaintext(url: &Url, field: &str, checker: &mut Checker) {
    let is_local = url.host == "localhost" || url.host.parse().is_ok_and(|address: IpAddr| address.is_loopback());
    if !url.secure && !is_local {
        checker.warn(field, msg::uses_plain_http());
    }
}

fn connector(
    url: &Url,
    proxy: Option<&Proxy>,
    trust: &Trust,
    connect: Duration,
    checker: &mut Checker,
) -> Option<Connector> {
    if let Some(proxy) = proxy {
        checker.within("proxy", |checker| proxy.check(checker));
    }
    let tls = match url.secure {
        true => Some(checker.within("trust", |checker| tls(trust, checker))?),
        false => None,
    };
    Some(Connector::new(url, tls, proxy.cloned(), connect))
}

impl HttpAuthentication {
    fn compile(&self, connect: Duration, checker: &mut Checker) -> Option<Option<Authorization>> {
        Some(match self {
            Self::None => None,
            Self::Basic { user, password } => {
                checker.line("user", user, NAME_BYTES, false);
                checker.require(!user.contains(':'), "user", msg::has_colon());
                check_secret("password", password, false, checker);
                Some(Authorization::Basic(user.clone(), password.clone()))
            }
            Self::Bearer { token } => {
                check_secret("token", token, false, checker);
                checker.require(token.expose().is_ascii(), "token", msg::has_non_ascii_for_header());
                Some(Authorization::Bearer(TokenSource::Fixed(token.clone())))
            }
            Self::OAuth2(oauth2) => Some(Authorization::Bearer(oauth2.compile(connect, checker)?)),
        })
    }
}

impl OAuth2 {
    pub(super) fn secrets(&mut self, visit: &mut dyn FnMut(&str, &mut Secret)) {
        visit("client.secret", &mut self.client.secret);
        if let Grant::RefreshToken(token) = &mut self.grant {
            visit("grant.refresh_token", token);
        }
        if let Some(proxy) = &mut self.proxy {
            visit("proxy.password", &mut proxy.password);
        }
    }

    pub(super) fn compile(&self, connect: Duration, checker: &mut Checker) -> Option<TokenSource> {
        checker.line("client.id", &self.client.id, NAME_BYTES, false);
        check_secret("client.secret", &self.client.secret, false, checker);
        if let Grant::RefreshToken(token) = &self.grant {
            check_secret("grant.refresh_token", token, false, checker);
        }
        checker.line("scope", &self.scope, crate::limits::TEMPLATE_BYTES, true);
        checker.entries("parameters", self.parameters.len(), ENTRIES);
        let url = Url::parse_plain(&self.token_url)
            .inspect_err(|problem| checker.wrong("token_url", problem.clone()))
            .ok()?;
        warn_of_plaintext(&url, "token_url", checker);
        let connector = connector(&url, self.proxy.as_ref(), &self.trust, connect, checker)?;
        Some(TokenSource::fetched(url, connector, self.clone()))
    }
}
