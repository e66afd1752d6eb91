//! The address of a new portal. Invitations link to it, so it gets the console's port and is tested before it is saved.

use quorate_address::url::{self, UrlParts};

use crate::Probe;
use crate::objects::review;
use crate::prelude::*;

/// The origin for what was typed. Without a port, it has the console's, because the same nodes serve both.
pub(crate) fn completed(visit: &Visit, typed: &str) -> String {
    with_port(typed, console_port(visit))
}

/// `hint`, and which port applies if that is not the usual one.
pub(crate) fn hint(visit: &Visit, hint: Text) -> Text {
    let port = console_port(visit).map(|port| {
        t("Without a port, the console’s port {port} is used. For the standard port, add :443.")
            .with("port", port.to_string())
    });
    Text::Joined([hint].into_iter().chain(port).collect(), " ")
}

pub(crate) async fn probe(visit: &Visit, origin: &str) -> Probe {
    visit.console.prober.probe(&url::server(origin, "https")).await
}

/// What to show instead of saving, if links to this origin may not work.
pub(crate) async fn question(visit: &Visit, origin: &str) -> Option<Html> {
    let effect = t("Invitations and other messages will link to {address}.").with("address", origin);
    let problem = probe(visit, origin).await.problem()?;
    review::question(vec![problem.part(effect.within("small"))])
}

fn console_port(visit: &Visit) -> Option<u16> {
    let (state, visited) = (visit.state(), format!("https://{}", visit.header("host")));
    let address = state.console().urls.first().map_or(visited.as_str(), |url| url);
    UrlParts::parse(address).ok()?.port.filter(|port| *port != 443)
}

/// A text that is no origin stays as it is, and the API says what is wrong with it.
fn with_port(typed: &str, port: Option<u16>) -> String {
    let address = format!("https://{}", url::server(typed.trim(), "https"));
    match (UrlParts::parse(&address), port) {
        (Ok(parts), _) if !parts.rest.is_empty() => typed.to_owned(),
        (Ok(parts), Some(port)) if parts.port.is_none() => format!("{address}:{port}"),
        (Ok(_), _) => url::origin(&address),
        (Err(_), _) => typed.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::with_port;

    #[test]
    fn only_an_address_without_a_port_gets_that_of_the_console() {
        for (typed, port, expected) in [
            ("register.test", Some(8443), "https://register.test:8443"),
            ("https://register.test/", Some(8443), "https://register.test:8443"),
            ("register.test:443", Some(8443), "https://register.test"),
            ("register.test:9443", Some(8443), "https://register.test:9443"),
            ("register.test", None, "https://register.test"),
            ("register.test/enrol", Some(8443), "register.test/enrol"),
            ("http://register.test", Some(8443), "http://register.test"),
        ] {
            assert_eq!(with_port(typed, port), expected);
        }
    }
}
