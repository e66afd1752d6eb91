//! LDAP over one connection: one operation at a time, each with its own deadline.
//!
//! The only module that uses ldap3. Its driver and our [`carry`] are two tasks that end when the connection is dropped.
//! After an operation failed, timed out or was cancelled, the connection is [no longer usable](Connection::is_fit): the
//! answer may still arrive.

mod answer;
mod entry;
pub mod fuzzing;

use std::{os::unix::net::UnixStream as StdUnixStream, time::Duration};

use ldap3::{
    Ldap, LdapConnAsync, LdapConnSettings, LdapError, Mod, Scope, SearchOptions, StdStream,
    controls::{MakeCritical, PagedResults, RawControl},
    exop::PasswordModify,
};
use tokio::{
    net::UnixStream,
    task::AbortHandle,
    time::{Instant, error::Elapsed, timeout_at},
};

pub(crate) use self::{answer::Answer, entry::Entry};
use crate::{
    failure::{Failure, Operation},
    limits::{CONNECTION_AGE_MAX, IDLE_MAX},
    ppolicy,
    transport::Opened,
    wire::{Ended, carry},
};

pub(crate) struct Connection {
    ldap: Ldap,
    ended: Ended,
    tasks: [AbortHandle; 2],
    opened: Instant,
    used: Instant,
    /// An operation is running, or did not complete.
    is_unfinished: bool,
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
    /// Other servers that may know more (RFC 4511 §4.5.3).
    pub(crate) references: Vec<String>,
    /// There are more entries than were requested, or than the controller returns.
    pub(crate) is_cut: bool,
    /// Cookie for the next page; empty after the last. `None` if the controller sent none.
    pub(crate) cookie: Option<Vec<u8>>,
}

impl Connection {
    pub(crate) async fn over(opened: Opened) -> Result<Self, Failure> {
        let (ours, theirs) = pair().map_err(|error| Failure::Closed(error.to_string()))?;
        let settings = LdapConnSettings::new().set_std_stream(StdStream::Unix(theirs));
        let made = LdapConnAsync::with_settings(settings, "ldapi:///").await;
        let (driver, ldap) = made.map_err(|error| Failure::Closed(error.to_string()))?;
        let ended = Ended::default();
        let carrying = tokio::spawn(carry(opened.stream, ours, ended.clone()));
        let driving = tokio::spawn(async move { drop(driver.drive().await) });
        let now = Instant::now();
        Ok(Self {
            ldap,
            ended,
            tasks: [carrying.abort_handle(), driving.abort_handle()],
            opened: now,
            used: now,
            is_unfinished: false,
        })
    }

    /// A simple bind (RFC 4513 §5.1). Returns the controller's answer, whatever it is.
    pub(crate) async fn bind(&mut self, name: &str, password: &str, until: Instant) -> Result<Answer, Failure> {
        debug_assert!(!password.is_empty(), "an empty password is never sent");
        self.begin();
        let binding = self.ldap.with_controls(ppolicy::request()).simple_bind(name, password);
        let bound = timeout_at(until, binding).await;
        self.end(bound).map(Answer::from)
    }

    /// Finds matching entries. A size limit is not an error: see [`Found::is_cut`].
    pub(crate) async fn search(&mut self, query: Query<'_>, until: Instant) -> Result<Found, Failure> {
        self.begin();
        let most = query.most;
        let base = query.base.to_owned();
        let done = timeout_at(until, collect(&mut self.ldap, query, until)).await;
        let (mut found, answer) = self.end(done)?;
        if found.entries.len() > most {
            // A controller without limits continues to send.
            self.is_unfinished = true;
            found.entries.truncate(most);
            found.is_cut = true;
        }
        match answer {
            None => Ok(found),
            Some(answer) => conclude(found, answer, base),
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
        self.begin();
        let controls: Vec<RawControl> = std::iter::once(ppolicy::request()).chain(control).collect();
        let changing = self.ldap.with_controls(controls).modify(dn, changes);
        let changed = timeout_at(until, changing).await;
        self.end(changed).map(Answer::from)
    }

    /// Sets a new password with the operation of RFC 3062; `old` proves who is asking.
    pub(crate) async fn modify_password(
        &mut self,
        dn: &str,
        old: Option<&str>,
        new: &str,
        until: Instant,
    ) -> Result<Answer, Failure> {
        self.begin();
        let request = PasswordModify {
            user_id: Some(dn),
            old_pass: old,
            new_pass: Some(new),
        };
        let changing = self.ldap.with_controls(ppolicy::request()).extended(request);
        let changed = timeout_at(until, changing).await;
        self.end(changed).map(|answered| Answer::from(answered.1))
    }

    /// Whether another operation may be tried: none is running, and neither end has closed the connection.
    pub(crate) fn is_fit(&mut self) -> bool {
        !self.is_unfinished && !self.ended.is_over() && !self.ldap.is_closed()
    }

    /// Whether it may be reused after a pause.
    pub(crate) fn is_fresh(&self, now: Instant) -> bool {
        let age = now.saturating_duration_since(self.opened);
        let pause = now.saturating_duration_since(self.used);
        age < CONNECTION_AGE_MAX && pause < IDLE_MAX
    }

    fn begin(&mut self) {
        self.is_unfinished = true;
        self.used = Instant::now();
    }

    fn end<T>(&mut self, done: Result<Result<T, LdapError>, Elapsed>) -> Result<T, Failure> {
        let now = Instant::now();
        let begun = std::mem::replace(&mut self.used, now);
        match done {
            Ok(Ok(done)) => {
                self.is_unfinished = false;
                Ok(done)
            }
            Ok(Err(LdapError::FilterParsing)) => Err(Failure::Malformed("this node's own filter is invalid")),
            Ok(Err(_)) => Err(self.ended.why()),
            Err(_) => Err(Failure::TimedOut(now.saturating_duration_since(begun))),
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.tasks.iter().for_each(AbortHandle::abort);
    }
}

/// The ends of the carrier and of the library.
fn pair() -> std::io::Result<(UnixStream, StdUnixStream)> {
    let (ours, theirs) = StdUnixStream::pair()?;
    ours.set_nonblocking(true)?;
    Ok((UnixStream::from_std(ours)?, theirs))
}

/// Collects entries until the result arrives, or until there are more than were requested.
async fn collect(ldap: &mut Ldap, query: Query<'_>, until: Instant) -> Result<(Found, Option<Answer>), LdapError> {
    let mut found = Found::default();
    ldap.with_search_options(options(&query, until));
    if let Some(cookie) = query.cookie {
        ldap.with_controls(page(query.most, cookie));
    }
    let mut stream = ldap
        .streaming_search(query.base, query.scope, query.filter, query.attributes)
        .await?;
    while let Some(item) = stream.next().await? {
        if item.is_ref() {
            found.references.extend(entry::references(item.0));
        } else {
            found.entries.extend(Entry::of(item.0));
        }
        if found.entries.len() > query.most {
            return Ok((found, None));
        }
    }
    let answer = Answer::from(stream.finish().await);
    found.cookie = answer::cookie(&answer);
    Ok((found, Some(answer)))
}

fn options(query: &Query<'_>, until: Instant) -> SearchOptions {
    // The server's limit must not end a search before our own deadline does. One second makes up for rounding down, and
    // another for Samba, which counts from the start of the current second.
    let left = until.saturating_duration_since(Instant::now()) + Duration::from_secs(2);
    let seconds = i32::try_from(left.as_secs()).unwrap_or(i32::MAX);
    let options = SearchOptions::new().timelimit(seconds);
    match query.cookie {
        // A page has a size of its own.
        Some(_) => options,
        None => options.sizelimit(i32::try_from(query.most).unwrap_or(i32::MAX)),
    }
}

/// Critical: a controller without paging would send everything at once.
fn page(size: usize, cookie: Vec<u8>) -> RawControl {
    let size = i32::try_from(size).unwrap_or(i32::MAX);
    PagedResults { size, cookie }.critical().into()
}

fn conclude(mut found: Found, answer: Answer, base: String) -> Result<Found, Failure> {
    match answer.code {
        0 => Ok(found),
        4 => {
            found.is_cut = true;
            Ok(found)
        }
        32 => Err(Failure::NoBase {
            base,
            matched: answer.matched,
        }),
        _ => Err(answer.refusal(Operation::Search)),
    }
}
