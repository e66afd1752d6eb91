use std::net::Ipv6Addr;

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    limits,
    stored::{configured::CaptchaId, state::State, violation::Violations},
    values::{ids::Revision, outcome::Field},
};

/// Where the console is, and how long its sessions last.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ConsoleSettings {
    /// The public addresses, written as browsers write origins (RFC 6454, section 6.2). Links use the first.
    #[n(0)]
    pub urls: Box<[Box<str>]>,
    /// A session ends when it was not used for so long.
    #[n(1)]
    pub idle_ms: u64,
    /// A session ends so long after it began.
    #[n(2)]
    pub absolute_ms: u64,
    /// Dangerous changes ask for the factors again if they were proven longer ago than this.
    #[n(3)]
    pub step_up_ms: u64,
    /// Set by every change.
    #[n(4)]
    pub revision: Revision,
    /// What a browser has to pass before it signs in.
    #[n(5)]
    pub captcha: Option<CaptchaId>,
}

impl Default for ConsoleSettings {
    /// The limits of NIST SP 800-63B, section 4.3.3.
    fn default() -> Self {
        ConsoleSettings {
            urls: Box::default(),
            idle_ms: 900_000,
            absolute_ms: 12 * limits::HOUR_MS,
            step_up_ms: 300_000,
            revision: Revision::default(),
            captcha: None,
        }
    }
}

impl ConsoleSettings {
    /// The host of each address; an IPv6 address without its brackets.
    pub fn hosts(&self) -> impl Iterator<Item = &str> {
        self.urls.iter().filter_map(|url| host_of(url))
    }

    /// Every rule that the settings break.
    pub fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.count(Field::Urls, self.urls.len(), limits::CONSOLE_URLS);
        found.captcha(self.captcha, state);
        for (place, url) in self.urls.iter().enumerate() {
            if host_of(url).is_none() {
                found.add(Field::Urls.item(place), msg::is_invalid(), msg::use_origin());
            }
            if host_of(url).is_some_and(|host| state.portal_at(host).is_some()) {
                let hint = msg::use_own_host_name();
                found.add(Field::Urls.item(place), msg::host_name_in_use(), hint);
            }
        }
        for (name, ms) in [
            ("idle_ms", self.idle_ms),
            ("absolute_ms", self.absolute_ms),
            ("step_up_ms", self.step_up_ms),
        ] {
            found.within(Field::Expiry.named(name), ms, limits::SESSION_MS, msg::use_range);
        }
        found
    }
}

pub(crate) fn host_of(url: &str) -> Option<&str> {
    let authority = url.strip_prefix("https://")?;
    let is_port = |text: &str| !text.starts_with(['0', '+']) && text.parse::<u16>().is_ok();
    let host = match authority.rsplit_once(':') {
        Some((host, port)) if is_port(port) => host,
        _ => authority,
    };
    if let Some(address) = host.strip_prefix('[') {
        return address.strip_suffix(']').filter(|it| it.parse::<Ipv6Addr>().is_ok());
    }
    let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    let is_label = |label: &str| !label.is_empty() && label.bytes().all(is_allowed);
    (host.len() <= limits::HOST_BYTES && host.split('.').all(is_label)).then_some(host)
}
