//! Runs the operations of ldap3's client over a connection to a controller.
//!
//! No task is spawned. The task that needs an answer also polls ldap3's connection and the [`Carrier`], so dropping a
//! driver closes all of its sockets at once.

use std::{io, os::unix::net::UnixStream as StdUnixStream, sync::Arc, time::Duration};

use futures_util::{FutureExt, future::BoxFuture};
use ldap3::{Ldap, LdapConnAsync, LdapConnSettings, LdapError, StdStream};
use quorate_outbound::BoxStream;
use tokio::{
    net::UnixStream,
    time::{Instant, timeout_at},
};

use crate::{failure::Failure, wire::carrier::Carrier};

pub(super) struct Driver {
    carrier: Carrier,
    /// ldap3's connection. It ends only if it fails.
    library: BoxFuture<'static, Result<(), LdapError>>,
    /// Why an operation did not complete. Every later operation fails with the same reason.
    broken: Option<Failure>,
    /// How long the fastest operation took.
    pub(super) fastest: Duration,
}

impl Driver {
    /// Returns the driver, and the client whose operations it runs.
    pub(super) async fn over(controller: BoxStream) -> Result<(Self, Ldap), Failure> {
        let (ours, theirs) = socket_pair().map_err(|error| Failure::Connect {
            source: Arc::new(error),
        })?;
        let settings = LdapConnSettings::new().set_std_stream(StdStream::Unix(theirs));
        let (library, ldap) = LdapConnAsync::with_settings(settings, "ldapi:///")
            .await
            .map_err(failure)?;
        let driver = Self {
            carrier: Carrier::new(controller, ours),
            library: library.drive().boxed(),
            broken: None,
            fastest: Duration::MAX,
        };
        Ok((driver, ldap))
    }

    /// Runs an operation that sends one request. It must end at the result, or at the first entry beyond `entries_max`.
    pub(super) async fn run<T>(
        &mut self,
        operation: impl Future<Output = Result<T, LdapError>>,
        entries_max: usize,
        until: Instant,
    ) -> Result<T, Failure> {
        if let Some(earlier) = &self.broken {
            return Err(earlier.clone());
        }
        // This reason remains if the caller drops the future.
        self.broken = Some(Failure::Closed("an operation was cancelled".to_owned()));
        let begun = Instant::now();
        let done = timeout_at(until, self.poll_together(operation, entries_max)).await;
        let done = done.unwrap_or_else(|_| Err(Failure::TimedOut(begun.elapsed())));
        self.fastest = self.fastest.min(begun.elapsed());
        self.broken = done.as_ref().err().cloned();
        done
    }

    /// Whether an operation has failed, timed out or been cancelled.
    pub(super) fn is_broken(&self) -> bool {
        self.broken.is_some()
    }

    pub(super) fn is_quiet(&mut self) -> bool {
        self.carrier.is_quiet()
    }

    async fn poll_together<T>(
        &mut self,
        operation: impl Future<Output = Result<T, LdapError>>,
        entries_max: usize,
    ) -> Result<T, Failure> {
        let operation = operation.map(|done| done.map_err(failure));
        let exchange = futures_util::future::try_join(operation, self.carrier.exchange(entries_max));
        tokio::select! {
            biased;
            done = exchange => done.map(|(answer, ())| answer),
            ended = &mut self.library => Err(failure(ended.err().unwrap_or(LdapError::EndOfStream))),
        }
    }
}

/// The ends for the carrier and for ldap3.
fn socket_pair() -> io::Result<(UnixStream, StdUnixStream)> {
    let (ours, theirs) = StdUnixStream::pair()?;
    ours.set_nonblocking(true)?;
    Ok((UnixStream::from_std(ours)?, theirs))
}

fn failure(error: LdapError) -> Failure {
    match error {
        LdapError::FilterParsing => Failure::Malformed("this node's own filter is invalid"),
        other => Failure::Closed(other.to_string()),
    }
}
