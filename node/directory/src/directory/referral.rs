//! Referrals to other servers (RFC 4511 §4.1.10, §4.5.3; RFC 4516), followed only if the settings allow it.
//!
//! Those servers receive the service account's password, and a user's password if the user is found there. So the
//! connection is protected at least as well as the one that named them, their certificates must be trusted like any
//! other, and only a few servers are asked.

use quorate_address::url::percent_decode;
use quorate_outbound::ServerUrl;

use super::find::{Matches, Search};
use crate::{
    attempt::Attempt,
    connection::Connection,
    failure::Failure,
    limits::REFERRALS_MAX,
    settings::{Controller, Security},
};

/// Where an entry was found.
pub(crate) enum Location {
    /// On the controller that was asked.
    Here,
    /// On another server.
    Elsewhere(Controller),
}

impl Location {
    /// A connection on which the service account is logged in, if the place is another server.
    pub(super) async fn service_elsewhere(&self, attempt: &Attempt) -> Result<Option<Connection>, Failure> {
        let Self::Elsewhere(controller) = self else {
            return Ok(None);
        };
        let mut connection = attempt.fresh_at(controller).await?;
        attempt.log_in(&mut connection).await?;
        Ok(Some(connection))
    }

    /// Opens a connection to that place, on which no one is logged in.
    pub(super) async fn connect(&self, attempt: &Attempt) -> Result<Connection, Failure> {
        match self {
            Self::Here => attempt.fresh().await,
            Self::Elsewhere(controller) => attempt.fresh_at(controller).await,
        }
    }
}

/// Asks the named servers one after another until one knows the name. A server that cannot be asked is skipped: the
/// controller that named it is healthy, and does not know the name itself.
pub(super) async fn follow(attempt: &Attempt, addresses: &[String], search: &Search<'_>) -> Result<Matches, Failure> {
    let from = attempt.controller().security;
    let mut named = addresses.iter().filter_map(|address| Referral::read(address, from));
    for referral in named.by_ref().take(REFERRALS_MAX) {
        match ask(attempt, &referral, search).await {
            Ok(Matches::None) => {}
            Ok(found) => return Ok(found),
            Err(failure) => {
                tracing::info!(server = %referral.server, %failure, "cannot query a server named in a referral");
            }
        }
    }
    if named.next().is_some() {
        tracing::warn!("a name was not found, and only the first {REFERRALS_MAX} referrals were followed");
    }
    Ok(Matches::None)
}

async fn ask(attempt: &Attempt, referral: &Referral, search: &Search<'_>) -> Result<Matches, Failure> {
    let mut connection = attempt.fresh_at(&referral.server).await?;
    attempt.log_in(&mut connection).await?;
    let base = referral.base.as_deref().unwrap_or(search.base);
    let found = connection.search(search.under(base), attempt.soon()).await?;
    let location = Location::Elsewhere(referral.server.clone());
    Ok(Matches::among(found.entries, location))
}

/// A server, and the search base there.
#[derive(Debug, PartialEq, Eq)]
struct Referral {
    server: Controller,
    base: Option<String>,
}

impl Referral {
    /// `None` if this is not an LDAP URL or names no server.
    fn read(address: &str, from: Security) -> Option<Self> {
        let url = ServerUrl::parse(address)?;
        let security = match (url.scheme.as_str(), from) {
            ("ldaps", _) => Security::Ldaps,
            // Never from an encrypted connection to an unencrypted one.
            ("ldap", Security::Ldaps | Security::StartTls) => Security::StartTls,
            ("ldap", Security::Plain) => Security::Plain,
            _ => return None,
        };
        let usual = match security {
            Security::Ldaps => 636,
            Security::StartTls | Security::Plain => 389,
        };
        let path = url.rest.strip_prefix('/').unwrap_or_default();
        let (host, port) = (url.host, url.port.unwrap_or(usual));
        let base = percent_decode(path.split('?').next()?)?;
        Some(Self {
            server: Controller { host, port, security },
            base: (!base.is_empty()).then_some(base),
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn addresses_of_servers_are_read() {
        let read = Referral::read("ldap://dc2.example.com/ou=Some%20People,dc=x??sub", Security::Ldaps).unwrap();
        assert_eq!(read.server.to_string(), "ldap://dc2.example.com:389 (StartTLS)");
        assert_eq!(read.base.as_deref(), Some("ou=Some People,dc=x"));
        let read = Referral::read("LDAPS://[::1]:1636", Security::Plain).unwrap();
        assert_eq!(
            (read.server.to_string().as_str(), read.base),
            ("ldaps://[::1]:1636", None)
        );
        for wrong in ["http://x/", "ldap:///dc=x", "dc=x", "ldap://x:y/", "ldap://x/%4"] {
            assert_eq!(Referral::read(wrong, Security::Ldaps), None, "{wrong}");
        }
    }

    proptest! {
        #[test]
        fn no_text_panics(text in ".{0,60}", rest in ".{0,60}") {
            let _ = Referral::read(&text, Security::Plain);
            let _ = Referral::read(&format!("ldap://{rest}"), Security::Plain);
        }
    }
}
