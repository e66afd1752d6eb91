//! The address of a node, as administrators write it.

use std::fmt;

use quorate_address::url::split_scheme;
use quorate_outbound::{authority, host_and_port};

/// A node's HTTPS listener.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Server {
    /// A name or an address, without brackets.
    pub host: String,
    /// The TCP port.
    pub port: u16,
}

impl Server {
    /// Reads `https://HOST:PORT`. The scheme and the port are optional.
    #[must_use]
    pub fn parse(url: &str) -> Option<Self> {
        let (scheme, rest) = split_scheme(url);
        let is_https = scheme.is_none_or(|scheme| scheme == "https");
        let (host, port) = host_and_port(rest.trim_end_matches('/')).filter(|_| is_https)?;
        Some(Self {
            host: host.to_owned(),
            port: port.unwrap_or(443),
        })
    }
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&authority(&self.host, self.port))
    }
}
