//! LDAP over one connection: one operation at a time, each with its own deadline.
//!
//! The task that needs an answer writes the request and reads the responses itself, so an idle connection is not read.
//! After an operation failed, timed out or was cancelled, the connection is [no longer usable](Connection::is_fit): the
//! answer may still arrive.

mod answer;
mod entry;
pub mod fuzzing;

use futures_util::FutureExt;
use ldap3::{
    Mod, Scope,
    controls::{MakeCritical, PagedResults, RawControl},
};
use quorate_outbound::BoxStream;
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    time::{Instant, timeout_at},
};

pub(crate) use self::{answer::Answer, entry::Entry};
use crate::{
    failure::{Failure, Operation},
    limits::{CONNECTION_AGE_MAX, IDLE_MAX, MESSAGE_BYTES_MAX},
    ppolicy,
    transport::Opened,
    wire::{
        ber::Malformed,
        frame::{self, NoFrame},
        request::Request,
        response::{MISMATCH, Pending, Response},
    },
};

pub(crate) struct Connection {
    stream: BufReader<BoxStream>,
    /// The message ID of the last request.
    last_id: u32,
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
    /// Other servers that may know more (RFC 4511 §4.5.3). The URLs of one reference are alternatives.
    pub(crate) references: Vec<Vec<String>>,
    /// There are more entries than were requested, or than the controller returns.
    pub(crate) is_cut: bool,
    /// Cookie for the next page; empty after the last. `None` if the controller sent none.
    pub(crate) cookie: Option<Vec<u8>>,
}

impl Connection {
    pub(crate) fn over(opened: Opened) -> Self {
        let now = Instant::now();
        Self {
            stream: BufReader::new(opened.stream),
            last_id: 0,
            opened: now,
            used: now,
            is_unfinished: false,
        }
    }

    /// A simple bind (RFC 4513 §5.1). Returns the controller's answer, whatever it is.
    pub(crate) async fn bind(&mut self, name: &str, password: &str, until: Instant) -> Result<Answer, Failure> {
        debug_assert!(!password.is_empty(), "an empty password is never sent");
        self.ask(Request::bind(name, password), None, until).await
    }

    /// Finds matching entries. A size limit is not an error: see [`Found::is_cut`].
    pub(crate) async fn search(&mut self, query: Query<'_>, until: Instant) -> Result<Found, Failure> {
        within(until, self.collect(query, time_limit_s(until))).await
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
        self.ask(Request::modify(dn, changes), control, until).await
    }

    /// Sets a new password with the operation of RFC 3062; `old` proves who is asking.
    pub(crate) async fn modify_password(
        &mut self,
        dn: &str,
        old: Option<&str>,
        new: &str,
        until: Instant,
    ) -> Result<Answer, Failure> {
        self.ask(Request::modify_password(dn, old, new), None, until).await
    }

    /// Whether the last operation has completed, so that another one may follow.
    pub(crate) fn is_fit(&self) -> bool {
        !self.is_unfinished
    }

    /// Whether the controller has neither closed the connection nor sent anything since the last operation.
    pub(crate) fn is_quiet(&mut self) -> bool {
        self.stream.fill_buf().now_or_never().is_none()
    }

    /// Whether it may be reused after a pause.
    pub(crate) fn is_fresh(&self, now: Instant) -> bool {
        let age = now.saturating_duration_since(self.opened);
        let pause = now.saturating_duration_since(self.used);
        age < CONNECTION_AGE_MAX && pause < IDLE_MAX
    }

    /// Performs an operation whose only response is its result.
    async fn ask(&mut self, request: Request, control: Option<RawControl>, until: Instant) -> Result<Answer, Failure> {
        let controls = Vec::from_iter(std::iter::once(ppolicy::request()).chain(control));
        let exchange = async {
            let mut pending = self.send(request, &controls).await?;
            match self.receive(&mut pending).await? {
                Response::Done(answer) => Ok(answer),
                _ => Err(MISMATCH.into()),
            }
        };
        within(until, exchange).await
    }

    /// Collects entries until the result arrives, or until there are more than were requested.
    async fn collect(&mut self, query: Query<'_>, time_limit_s: u32) -> Result<Found, Failure> {
        let request = Request::search(&query, time_limit_s)?;
        let paging = query.cookie.map(|cookie| page(query.most, cookie));
        let mut pending = self.send(request, paging.as_slice()).await?;
        let mut found = Found::default();
        loop {
            match self.receive(&mut pending).await? {
                Response::Entry(entry) if found.entries.len() < query.most => found.entries.push(entry),
                // A controller without limits continues to send, so the operation stays unfinished.
                Response::Entry(_) => return Ok(Found { is_cut: true, ..found }),
                Response::References(servers) => found.references.push(servers),
                Response::Done(answer) => return conclude(found, answer, query.base),
            }
        }
    }

    async fn send(&mut self, request: Request, controls: &[RawControl]) -> Result<Pending, Failure> {
        self.is_unfinished = true;
        self.used = Instant::now();
        self.last_id += 1;
        let (message, pending) = request.into_message(self.last_id, controls);
        self.stream.write_all(&message).await.map_err(NoFrame::Io)?;
        self.stream.flush().await.map_err(NoFrame::Io)?;
        Ok(pending)
    }

    async fn receive(&mut self, pending: &mut Pending) -> Result<Response, Failure> {
        loop {
            let message = frame::read(&mut self.stream, MESSAGE_BYTES_MAX).await?;
            if let Some(response) = pending.parse(&message)? {
                self.is_unfinished = !matches!(response, Response::Done(_));
                return Ok(response);
            }
        }
    }
}

impl From<NoFrame> for Failure {
    fn from(none: NoFrame) -> Self {
        match none {
            NoFrame::Closed => Self::Closed("by the controller".to_owned()),
            NoFrame::Io(error) => Self::Closed(error.to_string()),
            NoFrame::Malformed(what) => Self::Malformed(what),
        }
    }
}

impl From<Malformed> for Failure {
    fn from(malformed: Malformed) -> Self {
        Self::Malformed(malformed.0)
    }
}

async fn within<T>(until: Instant, operation: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let begun = Instant::now();
    let done = timeout_at(until, operation).await;
    done.unwrap_or_else(|_| Err(Failure::TimedOut(begun.elapsed())))
}

/// The server's limit must not end a search before our own deadline does. One second makes up for rounding down, and
/// another for Samba, which counts from the start of the current second.
fn time_limit_s(until: Instant) -> u32 {
    let left = until.saturating_duration_since(Instant::now());
    u32::try_from(left.as_secs() + 2).unwrap_or(u32::MAX)
}

/// Critical: a controller without paging would send everything at once.
fn page(size: usize, cookie: Vec<u8>) -> RawControl {
    let size = i32::try_from(size).unwrap_or(i32::MAX);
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
