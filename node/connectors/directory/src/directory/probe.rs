//! Tests the route to a directory by looking up a name that no one has, also at the servers that referrals name.
//!
//! A probe sends no user's password, waits in no queue, and leaves the health of the servers as it is. A refusal shows
//! that the route works, but not that it reaches the servers behind referrals.

use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, timeout_at};

use super::{Directory, Referrals, or_reference};
use crate::{
    attempt::Attempt,
    connection::{Connection, Found, Query},
    limits::{PERSON_ENTRIES_MAX, TIMEOUT_MAX},
    settings::Controller,
};

/// It appears in the directory's log.
const NAME: &str = "quorate-route-probe";

/// The result of a probe that a controller has answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Probed {
    /// How long it took until the last answer.
    pub time: Duration,
    /// The referrals that got no answer. [`u32::MAX`] if the controller has answered only before the login.
    pub unanswered: u32,
}

/// How far a probe has come at servers that stand in for each other.
enum Progress {
    Silent,
    /// One has answered before the login, at this time.
    Anonymous(Instant),
    Searched(Found, Controller, String),
}

impl Directory {
    /// `None` if no controller answers in time.
    pub async fn probe(&self, deadline: Instant) -> Option<Probed> {
        let began = Instant::now();
        let controllers = self.endpoints.attempts_at_best(deadline);
        let first = controllers.first()?.clone();
        let places = controllers.into_iter().map(|it| (it, self.settings.base.clone()));
        let mut referrals = Referrals::default();
        match self.probe_any(places.collect()).await {
            Progress::Silent => return None,
            Progress::Anonymous(answered) => {
                let (time, unanswered) = (answered - began, u32::MAX);
                return Some(Probed { time, unanswered });
            }
            Progress::Searched(found, server, base) if self.settings.referrals => referrals.add(&found, &server, &base),
            Progress::Searched(..) => {}
        }
        let (mut time, mut unanswered, mut running) = (began.elapsed(), 0, FuturesUnordered::new());
        loop {
            while let Some(alternatives) = referrals.take_next() {
                let places = alternatives
                    .into_iter()
                    .map(|it| (first.referred_to(&it.server), it.base));
                running.push(self.probe_any(places.collect()));
            }
            match running.next().await {
                Some(Progress::Searched(found, server, base)) => {
                    time = began.elapsed();
                    referrals.add(&found, &server, &base);
                }
                Some(Progress::Silent | Progress::Anonymous(_)) => unanswered += 1,
                None => return Some(Probed { time, unanswered }),
            }
        }
    }

    /// Connects to all servers at once, but logs in at one at a time, because a wrong password counts at each.
    async fn probe_any(&self, places: Vec<(Attempt, String)>) -> Progress {
        let mut connecting = FuturesUnordered::from_iter(places.into_iter().map(connect));
        let mut progress = Progress::Silent;
        while let Some(connected) = connecting.next().await {
            let Some((attempt, base, connection)) = connected else {
                continue;
            };
            if matches!(progress, Progress::Silent) {
                progress = Progress::Anonymous(Instant::now());
            }
            let attempt = if connecting.is_empty() { attempt } else { attempt.half() };
            if let Some(found) = self.look_up(&attempt, connection, &base).await {
                return Progress::Searched(found, attempt.controller().clone(), base);
            }
        }
        progress
    }

    /// `None` without an answer to the search. A node that cannot log in must not seem to reach more than the others.
    async fn look_up(&self, attempt: &Attempt, mut connection: Connection, base: &str) -> Option<Found> {
        // The retries of a refused password are few, and belong to the logins.
        if attempt.doubts_account() {
            return None;
        }
        // The login outlasts the probe, or a slow refusal would never be recorded, and every probe would repeat it.
        let patient = attempt.ending_at(Instant::now() + TIMEOUT_MAX);
        let login = tokio::spawn(async move { patient.log_in_on(&mut connection).await.map(|()| connection) });
        let filter = self.settings.filter_for(NAME);
        let query = Query::subtree(base, &filter, &["1.1"], PERSON_ENTRIES_MAX);
        let mut connection = timeout_at(attempt.deadline(), login).await.ok()?.ok()?.ok()?;
        or_reference(connection.search(query, attempt.deadline()).await).ok()
    }
}

async fn connect((attempt, base): (Attempt, String)) -> Option<(Attempt, String, Connection)> {
    let mut connection = timeout_at(attempt.deadline(), attempt.fresh()).await.ok()?.ok()?;
    let is_answered = connection.answers_by(attempt.deadline()).await;
    is_answered.then_some((attempt, base, connection))
}
