//! The reader of HTTP proxies.

use crate::url::{UrlParts, percent_decode, server, split_scheme};

/// An HTTP proxy. Its password is always entered separately, because its address is shown and logged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProxyAddress {
    /// `HOST:PORT`, in lower case.
    pub server: String,
    /// The user name for basic authentication.
    pub user: Option<String>,
}

impl ProxyAddress {
    /// Reads `[http://][USER@]HOST:PORT[/]`. The user name is percent-encoded only after `http://`.
    #[must_use]
    pub fn parse(typed: &str) -> Option<Self> {
        let (scheme, rest) = split_scheme(typed);
        let (user, rest) = match rest.rsplit_once('@') {
            Some((user, rest)) if scheme.is_some() => (Some(percent_decode(user)?), rest),
            Some((user, rest)) => (Some(user.to_owned()), rest),
            None => (None, rest),
        };
        let server = server(rest, "http").to_ascii_lowercase();
        let url = format!("http://{server}");
        let is_server = UrlParts::parse(&url).is_ok_and(|url| url.is_bare_server() && url.port.is_some());
        let is_user = |user: &str| !user.is_empty() && !user.contains(|it: char| it == ':' || it.is_control());
        let is_valid = is_server && scheme.is_none_or(|it| it == "http") && user.as_deref().is_none_or(is_user);
        is_valid.then_some(Self { server, user })
    }
}
