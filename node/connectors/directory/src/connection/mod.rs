//! LDAP over one connection, with the client of ldap3: one operation at a time, each with its own deadline.
//!
//! After an operation failed, timed out or was cancelled, the connection is [no longer usable](Connection::is_fit): the
//! answer may still arrive, and a bind may or may not have taken effect.

mod answer;
mod driver;
mod entry;
pub mod fuzzing;
#[cfg(test)]
mod tests;

use ldap3::{
    Ldap, LdapError, Mod, Scope, SearchOptions,
    controls::{MakeCritical, PagedResults, RawControl},
    exop::PasswordModify,
};
use quorate_outbound::BoxStream;
use tokio::{runtime::Handle, time::Instant};

use self::driver::Driver;
pub(crate) use self::{answer::Answer, entry::Entry};
use crate::{
    failure::{Failure, Operation},
    limits::{CONNECTION_AGE_MAX, IDLE_MAX, IDLE_UNTESTED_MAX, PING},
    ppolicy,
};

pub(crate) struct Connection {
    ldap: Ldap,
    driver: Driver,
    /// The one whose threads drive it.
    runtime: tokio::runtime::Id,
    opened: Instant,
    used: Instant,
    /// A search was left before its result, so the controller may still be sending entries.
    has_open_search: bool,
}

/// What to search for.
pub(crate) struct Query<'a> {
    pub(crate) base: &'a str,
    pub(crate) scope: Scope,
    pub(crate) filter: &'a str,
    pub(crate) attributes: &'a [&'a str],
    /// At most this many entries are accepted.
    pub(crate) most: usize,
    /// Cookie of the previous page; empty for the first page, `None` without paging.
    pub(crate) cookie: Option<Vec<u8>>,
}

impl<'a> Query<'a> {
    /// Up to `most` entries at or below `base`, without paging.
    pub(crate) fn subtree(base: &'a str, filter: &'a str, attributes: &'a [&'a str], most: usize) -> Self {
        Self {
            base,
            scope: Scope::Subtree,
            filter,
            attributes,
            most,
            cookie: None,
        }
    }

    /// The entry with this name.
    pub(crate) fn entry(dn: &'a str, attributes: &'a [&'a str]) -> Self {
        Self {
            scope: Scope::Base,
            ..Self::subtree(dn, "(objectClass=*)", attributes, 1)
        }
    }
}

/// Result of a search.
#[derive(Default)]
pub(crate) struct Found {
    pub(crate) entries: Vec<Entry>,
    /// Other servers that may know more (RFC 4511 §4.5.3). The URLs of one reference are alternatives.
    pub(crate) references: Vec<Vec<String>>,
    /// There are more entries than were requested, or than the controller returns.
    pub(crate) is_cut: bool,
    /// Cookie for the next page; empty after the last. `None` if the controller sent none.
    pub(crate) cookie: Option<Vec<u8>>,
}

impl Connection {
    pub(crate) async fn over(stream: BoxStream) -> Result<Self, Failure> {
        let (driver, ldap) = Driver::over(stream).await?;
        let now = Instant::now();
        Ok(Self {
            ldap,
            driver,
            runtime: Handle::current().id(),
            opened: now,
            used: now,
            has_open_search: false,
        })
    }

    /// A simple bind (RFC 4513 §5.1). Returns the controller's answer, whatever it is.
    pub(crate) async fn bind(&mut self, name: &str, password: &str, until: Instant) -> Result<Answer, Failure> {
        debug_assert!(!password.is_empty(), "an empty password is never sent");
        self.used = Instant::now();
        let bind = self.ldap.with_controls(ppolicy::request()).simple_bind(name, password);
        self.driver.run(bind, 0, until).await.map(Answer::from)
    }

    /// Finds matching entries. A size limit is not an error: see [`Found::is_cut`].
    pub(crate) async fn search(&mut self, query: Query<'_>, until: Instant) -> Result<Found, Failure> {
        self.used = Instant::now();
        let (base, most) = (query.base, query.most);
        let search = collect(&mut self.ldap, query, until);
        match self.driver.run(search, most, until).await? {
            (found, Some(answer)) => conclude(found, answer, base),
            (found, None) => {
                self.has_open_search = true;
                Ok(Found { is_cut: true, ..found })
            }
        }
    }

    /// Modifies one entry.
    pub(crate) async fn modify(
        &mut self,
        dn: &str,
        changes: Vec<Mod<Vec<u8>>>,
        until: Instant,
    ) -> Result<Answer, Failure> {
        self.modify_with(None, dn, changes, until).await
    }

    /// Modifies one entry, with a further control.
    pub(crate) async fn modify_with(
        &mut self,
        control: Option<RawControl>,
        dn: &str,
        changes: Vec<Mod<Vec<u8>>>,
        until: Instant,
    ) -> Result<Answer, Failure> {
        self.used = Instant::now();
        let controls = Vec::from_iter(std::iter::once(ppolicy::request()).chain(control));
        let modify = self.ldap.with_controls(controls).modify(dn, changes);
        self.driver.run(modify, 0, until).await.map(Answer::from)
    }

    /// Sets a new password with the operation of RFC 3062; `old` proves who is asking.
    pub(crate) async fn modify_password(
        &mut self,
        dn: &str,
        old: Option<&str>,
        new: &str,
        until: Instant,
    ) -> Result<Answer, Failure> {
        self.used = Instant::now();
        let request = PasswordModify {
            user_id: Some(dn),
            old_pass: old,
            new_pass: Some(new),
        };
        let modify = self.ldap.with_controls(ppolicy::request()).extended(request);
        self.driver.run(modify, 0, until).await.map(|done| Answer::from(done.1))
    }

    /// Whether every operation has completed, so that the connection may be kept.
    pub(crate) fn is_fit(&self) -> bool {
        !self.driver.is_broken() && !self.has_open_search
    }

    /// Whether the controller has neither closed the connection nor sent anything since the last operation.
    pub(crate) fn is_quiet(&mut self) -> bool {
        self.driver.is_quiet()
    }

    /// Whether a firewall may have forgotten it, and the controller is fast enough for [`Self::ping`] to find that out.
    pub(crate) fn needs_ping(&self) -> bool {
        self.used.elapsed() >= IDLE_UNTESTED_MAX && self.driver.fastest < PING / 2
    }

    /// Whether the controller answers a search for the root DSE promptly. A refusal is an answer too.
    pub(crate) async fn ping(&mut self) -> bool {
        self.answers_by(Instant::now() + PING).await
    }

    /// The same with another deadline.
    pub(crate) async fn answers_by(&mut self, until: Instant) -> bool {
        let _ = self.search(Query::entry("", &["1.1"]), until).await;
        self.is_fit()
    }

    /// Whether the caller's own threads drive it. A login must not wait for the slower threads of staff.
    pub(crate) fn is_on_this_runtime(&self) -> bool {
        self.runtime == Handle::current().id()
    }

    /// Whether it may be reused after a pause.
    pub(crate) fn is_fresh(&self, now: Instant) -> bool {
        let age = now.saturating_duration_since(self.opened);
        let pause = now.saturating_duration_since(self.used);
        age < CONNECTION_AGE_MAX && pause < IDLE_MAX
    }
}

/// Collects entries until the result arrives. There is no result if the controller sends more than were requested.
async fn collect(ldap: &mut Ldap, query: Query<'_>, until: Instant) -> Result<(Found, Option<Answer>), LdapError> {
    let options = SearchOptions::new().timelimit(time_limit_s(until));
    let most = i32::try_from(query.most).unwrap_or(i32::MAX);
    match query.cookie {
        Some(cookie) => ldap.with_search_options(options).with_controls(page(most, cookie)),
        None => ldap.with_search_options(options.sizelimit(most)),
    };
    let search = ldap.streaming_search(query.base, query.scope, query.filter, query.attributes);
    let (mut responses, mut found) = (search.await?, Found::default());
    while let Some(response) = responses.next().await? {
        if response.is_ref() {
            found.references.push(ldap3::parse_refs(response.0));
        } else if found.entries.len() < query.most {
            found
                .entries
                .push(Entry::of(response.0).expect("invariant: the screen has checked the entry"));
        } else {
            return Ok((found, None));
        }
    }
    Ok((found, Some(responses.finish().await.into())))
}

/// The server's limit must not end a search before our own deadline does. One second makes up for rounding down, and
/// another for Samba, which counts from the start of the current second.
fn time_limit_s(until: Instant) -> i32 {
    let left = until.saturating_duration_since(Instant::now());
    i32::try_from(left.as_secs() + 2).unwrap_or(i32::MAX)
}

/// Critical: a controller without paging would send everything at once.
fn page(size: i32, cookie: Vec<u8>) -> RawControl {
    PagedResults { size, cookie }.critical().into()
}

fn conclude(mut found: Found, answer: Answer, base: &str) -> Result<Found, Failure> {
    found.cookie = answer::cookie(&answer);
    match answer.code {
        0 => Ok(found),
        4 => {
            found.is_cut = true;
            Ok(found)
        }
        32 => Err(Failure::NoBase {
            base: base.to_owned(),
            matched: answer.matched,
        }),
        _ => Err(answer.refusal(Operation::Search)),
    }
}
