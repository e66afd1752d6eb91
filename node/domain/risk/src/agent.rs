//! Reads a User-Agent header.

use quorate_core::risk::{BrowserFamily, SeenBrowser, System, UserAgent};
use sha2::{Digest, Sha256};

/// Browsers also name those that they descend from, so the order matters.
const BROWSERS: [(&str, BrowserFamily); 7] = [
    ("Edg", BrowserFamily::Edge),
    ("OPR/", BrowserFamily::Opera),
    ("Firefox/", BrowserFamily::Firefox),
    ("FxiOS/", BrowserFamily::Firefox),
    ("Chrome/", BrowserFamily::Chrome),
    ("CriOS/", BrowserFamily::Chrome),
    ("Safari/", BrowserFamily::Safari),
];

const SYSTEMS: [(&str, System); 7] = [
    ("Android", System::Android),
    ("iPhone", System::IPhone),
    ("iPad", System::IPad),
    ("Windows", System::Windows),
    ("Macintosh", System::MacOs),
    ("CrOS", System::ChromeOs),
    ("Linux", System::Linux),
];

/// A browser with this User-Agent header and this device cookie.
pub fn browser(header: &str, cookie: Option<&str>) -> SeenBrowser {
    SeenBrowser {
        agent: user_agent(header),
        device: cookie.map(digest),
    }
}

pub fn user_agent(header: &str) -> UserAgent {
    let family = BROWSERS.into_iter().find(|(mark, _)| header.contains(mark));
    let system = SYSTEMS.into_iter().find(|(mark, _)| header.contains(mark));
    let version = family.and_then(|(mark, family)| match family {
        BrowserFamily::Safari => number_after("Version/", header),
        _ => number_after(mark, header),
    });
    UserAgent {
        digest: digest(header) as u32,
        family: family.map(|(_, family)| family),
        version: version.unwrap_or(0),
        system: system.map(|(_, system)| system),
        system_version: system.and_then(|(mark, _)| number_after(mark, header)).unwrap_or(0),
    }
}

fn number_after<T: std::str::FromStr>(mark: &str, header: &str) -> Option<T> {
    let mut runs = header.split_once(mark)?.1.split(|it: char| !it.is_ascii_digit());
    runs.find(|digits| !digits.is_empty())?.parse().ok()
}

fn digest(text: &str) -> u64 {
    let digest = Sha256::digest(text);
    digest[..8]
        .iter()
        .fold(0, |number, byte| number << 8 | u64::from(*byte))
}
