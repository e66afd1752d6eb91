//! The HTTP request: method, URL, headers and body of the template, filled in for one message.

use std::{borrow::Cow, cell::Cell, collections::BTreeMap};

use bytes::Bytes;
use data_encoding::BASE64;
use hyper::{
    Method, Request,
    header::{AUTHORIZATION, CONNECTION, CONTENT_TYPE, HOST, HeaderName, HeaderValue, PROXY_AUTHORIZATION, USER_AGENT},
};
use quorate_message::msg;
use zeroize::Zeroizing;

use super::{body::BodyTemplate, url::Url};
use crate::{
    attempt::AttemptError,
    escape,
    layout::LOGO_ID,
    limits::ENTRIES,
    mask::encodings,
    message::{Message, Recipient},
    problem::Checker,
    secret::Secret,
    segments::{Alphabet, Segments},
    settings::{self, Http, Proxy},
    template::Template,
    texts::spoken,
};

/// Placeholders available in a request, besides the operator's own.
const PLACEHOLDERS: [&str; 12] = [
    "to",
    "to_digits",
    "text",
    "subject",
    "code",
    "code_spoken",
    "user",
    "application",
    "language",
    "reference",
    "coding",
    "text_type",
];

/// Placeholders for HTML emails. The logo is in base64.
const HTML_PLACEHOLDERS: [&str; 5] = ["html", "logo", "logo_type", "logo_name", "logo_id"];

impl Http {
    /// Whether it has a placeholder for HTML emails, which releases 0.1 and 0.2 do not know.
    #[must_use]
    pub fn sends_html(&self) -> bool {
        HTML_PLACEHOLDERS.iter().any(|name| self.body_has(name))
    }

    fn body_has(&self, placeholder: &str) -> bool {
        let is_found = Cell::new(false);
        let note = |name: &str| {
            is_found.set(is_found.get() || name == placeholder);
            true
        };
        BodyTemplate::compile(&self.body, &note, &mut Checker::default());
        is_found.get()
    }
}

/// Headers that HTTP itself needs, or that could change where a request ends.
const RESERVED_HEADERS: [&str; 9] = [
    "host",
    "content-length",
    "transfer-encoding",
    "connection",
    "te",
    "trailer",
    "upgrade",
    "expect",
    "proxy-authorization",
];

/// A compiled request template.
pub(crate) struct RequestTemplate {
    method: Method,
    url: Url,
    headers: Vec<(HeaderName, Template)>,
    body: BodyTemplate,
    attaches_logo: bool,
    parameters: BTreeMap<String, String>,
    secrets: BTreeMap<String, Secret>,
}

impl RequestTemplate {
    pub(crate) fn compile(http: &Http, checker: &mut Checker) -> Option<Self> {
        let known = |name: &str| match name.split_once('.') {
            Some(("parameter", name)) => http.parameters.contains_key(name),
            Some(("secret", name)) => http.secrets.contains_key(name),
            _ => PLACEHOLDERS.contains(&name),
        };
        let url = Url::parse(&http.url, known).inspect_err(|problem| checker.wrong("url", problem.clone()));
        let headers = headers(&http.headers, &known, checker);
        let known_in_body = |name: &str| known(name) || HTML_PLACEHOLDERS.contains(&name);
        let body = BodyTemplate::compile(&http.body, &known_in_body, checker);
        if http.method == settings::Method::Get && http.body != settings::Body::None {
            checker.wrong("body", msg::is_not_allowed_with_get());
        }
        Some(Self {
            method: match http.method {
                settings::Method::Get => Method::GET,
                settings::Method::Post => Method::POST,
                settings::Method::Put => Method::PUT,
            },
            url: url.ok()?,
            headers,
            body,
            attaches_logo: http.body_has("logo"),
            parameters: http.parameters.clone(),
            secrets: http.secrets.clone(),
        })
    }

    pub(crate) const fn url(&self) -> &Url {
        &self.url
    }

    /// The operator's secrets, in every encoding in which they are sent.
    pub(super) fn secrets(&self) -> Vec<Zeroizing<String>> {
        self.secrets
            .values()
            .flat_map(|secret| encodings(secret.expose()))
            .collect()
    }

    /// The request for `message`; with an absolute URL if `proxy` forwards it.
    pub(super) fn render(
        &self,
        message: &Message,
        authorization: Option<Zeroizing<String>>,
        proxy: Option<&Proxy>,
    ) -> Result<Request<Bytes>, AttemptError> {
        let value = |name: &str| self.value(name, message);
        let mut request = request(self.method.clone(), &self.url, value, proxy, self.body.render(&value))?;
        let fields = request.headers_mut();
        if let Some(content_type) = self.body.content_type() {
            fields.insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
        }
        for (name, template) in &self.headers {
            fields.insert(name, sensitive(&template.render(value, escape::header))?);
        }
        if let Some(authorization) = authorization {
            fields.insert(AUTHORIZATION, sensitive(&authorization)?);
        }
        Ok(request)
    }

    fn value<'a>(&'a self, name: &str, message: &'a Message) -> Option<Cow<'a, str>> {
        if let Some(name) = name.strip_prefix("parameter.") {
            return self.parameters.get(name).map(Cow::from);
        }
        if let Some(name) = name.strip_prefix("secret.") {
            return self.secrets.get(name).map(|secret| Cow::from(secret.expose()));
        }
        let unicode = || Segments::of(&message.text).alphabet == Alphabet::Ucs2;
        Some(match name {
            "to" => message.to.as_str().into(),
            "to_digits" => match &message.to {
                Recipient::Phone(phone) => phone.digits().into(),
                Recipient::Mail(_) => "".into(),
            },
            "text" if message.layout.is_some() => message.full_text().to_string().into(),
            "text" => message.text.as_str().into(),
            "html" => message.html(self.attaches_logo).to_string().into(),
            "logo" => BASE64.encode(&message.logo()?.content).into(),
            "logo_type" => message.logo()?.media_type.into(),
            "logo_name" => message.logo()?.file_name().into(),
            "logo_id" => LOGO_ID.into(),
            "subject" => message.subject.as_str().into(),
            "code" => message.code.expose().into(),
            "code_spoken" => spoken(message.code.expose()).into(),
            "user" => message.user.as_str().into(),
            "application" => message.application.as_str().into(),
            "language" => message.language.as_str().into(),
            "reference" => message.reference.as_str().into(),
            "coding" => if unicode() { "2" } else { "0" }.into(),
            "text_type" => if unicode() { "unicode" } else { "text" }.into(),
            _ => return None,
        })
    }
}

fn headers(
    fields: &[settings::Field],
    known: &dyn Fn(&str) -> bool,
    checker: &mut Checker,
) -> Vec<(HeaderName, Template)> {
    checker.entries("headers", fields.len(), ENTRIES);
    let mut compiled = Vec::new();
    for (index, field) in fields.iter().enumerate().take(ENTRIES) {
        checker.within(&format!("headers[{index}]"), |checker| {
            let name = HeaderName::from_bytes(field.name.as_bytes());
            checker.require(name.is_ok(), "name", msg::is_not_a_header_name());
            let ours = RESERVED_HEADERS.contains(&field.name.to_ascii_lowercase().as_str());
            checker.require(!ours, "name", msg::is_reserved_header());
            checker.line("value", &field.value, crate::limits::TEMPLATE_BYTES, true);
            match (name, Template::parse(&field.value, known)) {
                (Ok(name), Ok(template)) => compiled.push((name, template)),
                (_, Err(error)) => checker.wrong("value", msg::is_invalid_because(error)),
                (Err(_), _) => {}
            }
        });
    }
    compiled
}

/// A request with the headers common to all requests. If a `proxy` forwards it, the URL is absolute.
pub(super) fn request<'a>(
    method: Method,
    url: &Url,
    value: impl Fn(&str) -> Option<Cow<'a, str>>,
    proxy: Option<&Proxy>,
    body: Zeroizing<String>,
) -> Result<Request<Bytes>, AttemptError> {
    let uri = match proxy {
        None => url.relative(value),
        Some(_) => url.absolute(value),
    };
    // Wiped when the last copy is dropped here; the connection's own buffers are not.
    let body = Bytes::from_owner(WipedBytes(body));
    let mut request = Request::new(body);
    *request.method_mut() = method;
    *request.uri_mut() = uri.parse().map_err(invalid)?;
    let fields = request.headers_mut();
    fields.insert(HOST, HeaderValue::from_str(url.authority()).map_err(invalid)?);
    fields.insert(USER_AGENT, HeaderValue::from_static("Quorate"));
    fields.insert(CONNECTION, HeaderValue::from_static("close"));
    if let Some(credentials) = proxy.and_then(Proxy::credentials) {
        fields.insert(PROXY_AUTHORIZATION, sensitive(&credentials)?);
    }
    Ok(request)
}

/// The error is dropped, because it could quote a secret.
fn invalid<E>(_: E) -> AttemptError {
    AttemptError::Broken(msg::http_request_invalid())
}

/// A header value that is left out of debug output.
pub(super) fn sensitive(value: &str) -> Result<HeaderValue, AttemptError> {
    let mut value = HeaderValue::from_bytes(value.as_bytes()).map_err(invalid)?;
    value.set_sensitive(true);
    Ok(value)
}

struct WipedBytes(Zeroizing<String>);

impl AsRef<[u8]> for WipedBytes {
    fn as_ref(&self) -> &[u8] {
        self.0.as_bytes()
    }
}
