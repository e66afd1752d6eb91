//! The settings that decide who receives a gateway's secrets.
//!
//! The structs are taken apart without `..`, so that a new setting does not compile until it is classified here.

use serde::Serialize;

use super::{Body, Gateway, Http, HttpAuthentication, Kind, OAuth2, Proxy, Smpp, Smtp, Trust};

/// Paths of settings with their values. Each server of a list has a pair of its own.
type Pairs = Vec<(String, String)>;

impl Gateway {
    /// The settings that decide who receives the secret at this path of [`Gateway::secrets`], each with its path and
    /// value. The values contain no secrets.
    #[must_use]
    pub fn destination(&self, secret: &str) -> Vec<(String, String)> {
        match &self.kind {
            Kind::Smtp(settings) => under("kind.smtp", smtp(settings)),
            Kind::Smpp(settings) => under("kind.smpp", smpp(settings)),
            Kind::Http(settings) => under("kind.http", http(settings, secret.starts_with("kind.http.secrets."))),
            Kind::Console => Vec::new(),
        }
    }
}

fn smtp(settings: &Smtp) -> Pairs {
    let Smtp {
        servers,
        authentication,
        trust,
        pins,
        allow_clear_authentication: _,
        from: _,
        from_name: _,
        reply_to: _,
        helo_name: _,
    } = settings;
    let mut pairs = servers_and_trust(servers, trust);
    pairs.push(pair("pins", pins));
    if let Some(settings) = authentication.oauth2() {
        pairs.extend(under("authentication.token", oauth2(settings)));
    }
    pairs
}

fn smpp(settings: &Smpp) -> Pairs {
    let Smpp {
        servers,
        trust,
        system_id: _,
        password: _,
        system_type: _,
        allow_clear_authentication: _,
        sender: _,
        destination: _,
        coding: _,
        long_messages: _,
        sessions: _,
    } = settings;
    servers_and_trust(servers, trust)
}

/// The body counts for a secret that has a placeholder: it could be moved into the text of the message.
fn http(settings: &Http, has_placeholder: bool) -> Pairs {
    let Http {
        url,
        headers,
        body,
        parameters,
        authentication,
        proxy,
        trust,
        method: _,
        secrets: _,
        success: _,
        refused: _,
        reference: _,
    } = settings;
    let mut pairs = endpoint("url", url, proxy.as_ref(), trust);
    // On a shared host, a header or a part of the path selects the tenant.
    pairs.extend(headers.iter().map(|header| pair("headers", header)));
    let in_url = |name: &String| url.contains(&format!("{{parameter.{name}}}"));
    let parameters = parameters.iter().filter(|(name, _)| in_url(name));
    pairs.extend(parameters.map(|(name, value)| pair(&format!("parameters.{name}"), value)));
    if has_placeholder {
        pairs.push(match body {
            Body::Json(template) | Body::Xml(template) => ("body".to_owned(), template.clone()),
            Body::None | Body::Form(_) => pair("body", body),
        });
    }
    if let HttpAuthentication::OAuth2(settings) = authentication {
        pairs.extend(under("authentication", oauth2(settings)));
    }
    pairs
}

fn oauth2(settings: &OAuth2) -> Pairs {
    let OAuth2 {
        token_url,
        proxy,
        trust,
        client: _,
        grant: _,
        scope: _,
        parameters: _,
    } = settings;
    endpoint("token_url", token_url, proxy.as_ref(), trust)
}

fn endpoint(path: &str, url: &str, proxy: Option<&Proxy>, trust: &Trust) -> Pairs {
    let proxy = proxy.map(|proxy| (&proxy.host, proxy.port));
    [pair(path, &url), pair("proxy", &proxy)]
        .into_iter()
        .chain(authorities(trust))
        .collect()
}

/// A server includes its port and TLS mode.
fn servers_and_trust(servers: &[impl Serialize], trust: &Trust) -> Pairs {
    let servers = servers.iter().map(|server| pair("servers", server));
    servers.chain(authorities(trust)).collect()
}

fn authorities(Trust { ca_pem, ca_file }: &Trust) -> [(String, String); 2] {
    [("trust.ca_pem", ca_pem), ("trust.ca_file", ca_file)].map(|(path, value)| (path.to_owned(), value.clone()))
}

fn pair(path: &str, value: &impl Serialize) -> (String, String) {
    let value = serde_json::to_string(value).expect("invariant: settings can be written as JSON");
    (path.to_owned(), value)
}

fn under(prefix: &str, pairs: Pairs) -> Pairs {
    let pairs = pairs.into_iter();
    pairs.map(|(path, value)| (format!("{prefix}.{path}"), value)).collect()
}
