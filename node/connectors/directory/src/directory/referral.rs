//! Referrals to other servers (RFC 4511 §4.1.10, §4.5.3; RFC 4516), followed only if the settings allow it.
//!
//! Those servers receive the service account's password, and a user's password if the user is found there. So the
//! connection is protected at least as well as the one that named them, their certificates must be trusted like any
//! other, and only a limited number of servers is asked.
//!
//! A search says whether every server has answered. Searches and listings ask the servers in the same order, level
//! by level, so they agree about a name that two servers have.

use std::collections::{HashSet, VecDeque};

use quorate_address::dn;
use quorate_address::url::percent_decode;
use quorate_outbound::ServerUrl;

use super::find::{Matches, Search};
use crate::{
    active_directory,
    attempt::Attempt,
    connection::{Connection, Found, Query},
    controller::Lease,
    failure::Failure,
    limits::REFERRALS_MAX,
    settings::{Controller, Security},
};

/// Where an entry was found.
#[derive(Clone)]
pub(crate) enum Location {
    /// On the controller that was asked.
    Here,
    /// On another server.
    Elsewhere(Referral),
}

impl Location {
    /// A new connection on which the service account is logged in, if the place is another server.
    pub(super) async fn service_elsewhere(&self, attempt: &Attempt) -> Result<Option<Lease>, Failure> {
        let Self::Elsewhere(referral) = self else {
            return Ok(None);
        };
        let log_in = |there: Attempt| async move { there.fresh_service().await };
        let opened = attempt.run_at(&referral.server, |there| Box::pin(log_in(there)));
        opened.await.map(Some)
    }

    /// Opens a connection to that place, on which no one is logged in.
    pub(super) async fn connect(&self, attempt: &Attempt) -> Result<Connection, Failure> {
        let open = |there: Attempt| async move { there.fresh().await };
        match self {
            Self::Here => attempt.fresh().await,
            Self::Elsewhere(referral) => attempt.run_at(&referral.server, |there| Box::pin(open(there))).await,
        }
    }
}

/// Asks one server after another until one knows the name. If none does and one could not be asked, that is a failure.
pub(super) async fn follow(
    attempt: &Attempt,
    mut referrals: Referrals,
    search: &Search<'_>,
) -> Result<Matches, Failure> {
    let mut missed: Option<Failure> = None;
    // A server that hangs must leave time for the next one, and for the password.
    while let Some(answer) = referrals.ask_next(&attempt.half(), &search.query()).await {
        match answer {
            Ok(answer) if answer.found.entries.is_empty() => {}
            Ok(answer) => {
                let location = Location::Elsewhere(answer.referral);
                return Ok(Matches::among(answer.found.entries, location, missed));
            }
            // Only if all failures are outages may a cached password be used.
            Err(failure) => missed = missed.filter(|earlier| !earlier.is_outage()).or(Some(failure)),
        }
    }
    missed.map_or(Ok(Matches::None), |why| Err(Failure::NotFoundSoFar(Box::new(why))))
}

/// Turns a referral for the whole base into a result with one reference.
pub(crate) fn or_reference(found: Result<Found, Failure>) -> Result<Found, Failure> {
    match found {
        Err(Failure::Referred(urls)) => Ok(Found {
            references: vec![urls],
            cookie: Some(Vec::new()),
            ..Found::default()
        }),
        other => other,
    }
}

/// The referrals that one search has yet to follow.
#[derive(Default)]
pub(crate) struct Referrals {
    /// Each with its alternatives.
    waiting: VecDeque<Vec<Referral>>,
    met: HashSet<(Controller, String)>,
    count: usize,
    are_too_many: bool,
}

/// What the server of a referral has found.
pub(crate) struct ReferredResult {
    pub(crate) referral: Referral,
    pub(crate) found: Found,
    /// The next page can be requested only on this connection.
    pub(super) connection: Lease,
}

impl Referrals {
    /// Adds the references that `server` has returned for a search under `base`.
    pub(crate) fn add(&mut self, found: &Found, server: &Controller, base: &str) {
        for urls in &found.references {
            let read = urls.iter().filter_map(|url| Referral::read(url, server.security, base));
            let with_users = read.filter(|it| !active_directory::is_system_partition(&it.base));
            let new = with_users.filter(|it| self.met.insert((it.server.clone(), dn::spelling(&it.base))));
            let alternatives = Vec::from_iter(new);
            if alternatives.is_empty() {
                continue;
            }
            if self.count == REFERRALS_MAX {
                self.are_too_many = true;
                return;
            }
            self.count += 1;
            self.waiting.push_back(alternatives);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty() && !self.are_too_many
    }

    /// The alternatives of the next referral.
    pub(super) fn take_next(&mut self) -> Option<Vec<Referral>> {
        self.waiting.pop_front()
    }

    /// Repeats a search at the next referral, and adds the references in its result. `None` after the last.
    pub(crate) async fn ask_next(
        &mut self,
        attempt: &Attempt,
        query: &Query<'_>,
    ) -> Option<Result<ReferredResult, Failure>> {
        let Some(alternatives) = self.take_next() else {
            return std::mem::take(&mut self.are_too_many).then_some(Err(Failure::TooManyReferrals));
        };
        let mut failure = None;
        for (place, referral) in alternatives.iter().enumerate() {
            let is_last = place + 1 == alternatives.len();
            let attempt = if is_last { attempt.clone() } else { attempt.half() };
            let asked = attempt.run_at(&referral.server, |there| Box::pin(ask(there, referral, query)));
            match asked.await {
                Ok(answer) => {
                    self.add(&answer.found, &referral.server, &referral.base);
                    return Some(Ok(answer));
                }
                Err(why) => failure = Some(why),
            }
        }
        failure.map(Err)
    }
}

async fn ask(attempt: Attempt, referral: &Referral, query: &Query<'_>) -> Result<ReferredResult, Failure> {
    let mut connection = attempt.service().await?;
    let query = Query {
        base: &referral.base,
        cookie: query.cookie.clone(),
        ..*query
    };
    // A page of a listing may take longer than a request of a login.
    let until = query
        .cookie
        .as_ref()
        .map_or_else(|| attempt.soon(), |_| attempt.deadline());
    Ok(ReferredResult {
        referral: referral.clone(),
        found: referral.check(or_reference(connection.search(query, until).await)?)?,
        connection,
    })
}

/// A server, and the search base there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Referral {
    pub(crate) server: Controller,
    pub(crate) base: String,
}

impl Referral {
    /// An entry outside the base could take the groups of another server's user.
    pub(super) fn check(&self, found: Found) -> Result<Found, Failure> {
        match found.entries.iter().all(|entry| dn::is_within(&entry.dn, &self.base)) {
            true => Ok(found),
            false => Err(Failure::Malformed("an entry is outside the base of the referral")),
        }
    }

    /// `None` if this is not an LDAP URL or names no server. A URL without a base means that of the search.
    fn read(address: &str, from: Security, searched: &str) -> Option<Self> {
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
            base: if base.is_empty() { searched.to_owned() } else { base },
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn addresses_of_servers_are_read() {
        let read = Referral::read(
            "ldap://dc2.example.com/ou=Some%20People,dc=x??sub",
            Security::Ldaps,
            "dc=y",
        )
        .unwrap();
        assert_eq!(read.server.to_string(), "ldap://dc2.example.com:389 (StartTLS)");
        assert_eq!(read.base, "ou=Some People,dc=x");
        let read = Referral::read("ldap://dc2.example.com", Security::Plain, "dc=y").unwrap();
        assert_eq!(read.server.to_string(), "ldap://dc2.example.com:389");
        let read = Referral::read("LDAPS://[::1]:1636", Security::Plain, "dc=y").unwrap();
        assert_eq!(
            (read.server.to_string().as_str(), read.base.as_str()),
            ("ldaps://[::1]:1636", "dc=y")
        );
        for wrong in ["http://x/", "ldap:///dc=x", "dc=x", "ldap://x:y/", "ldap://x/%4"] {
            assert_eq!(Referral::read(wrong, Security::Ldaps, "dc=y"), None, "{wrong}");
        }
    }

    proptest! {
        #[test]
        fn no_text_panics(text in ".{0,60}", rest in ".{0,60}") {
            let _ = Referral::read(&text, Security::Plain, "dc=y");
            let _ = Referral::read(&format!("ldap://{rest}"), Security::Plain, "dc=y");
        }
    }
}
