//! When our password may be sent again after a refusal. The servers of an account add up its wrong passwords.
//!
//! A server that has refused the password pauses like any other. It may be the only one that is wrong, so the others
//! are still tried, but one at a time and only a few. Those that accept the password are used freely.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use crate::limits::{PASSWORD_RETRY, PAUSE_AFTER_WRONG_PASSWORD, WRONG_PASSWORDS_KEPT, WRONG_PASSWORDS_MAX};
use crate::{Fault, Health, Outage};

/// Starts the name of a server that a referral has named. It may not know the account at all, so its refusals count for
/// the account's retries, but raise no doubt at other servers.
pub const REFERRED: &str = "referred to ";

/// One password at all servers of its account. `R` describes a refusal.
#[derive(Debug)]
pub struct PasswordHealth<R> {
    servers: BTreeMap<String, Health<R>>,
    refusals_in_a_row: u32,
    /// The server at which it is being retried, and until when.
    retry: Option<(String, Instant)>,
}

impl<R> Default for PasswordHealth<R> {
    fn default() -> Self {
        Self {
            servers: BTreeMap::new(),
            refusals_in_a_row: 0,
            retry: None,
        }
    }
}

impl<R> PasswordHealth<R> {
    /// The refusal that makes a login at this server a retry. None if the server has accepted the password since.
    pub fn doubt(&self, server: &str) -> Option<&R> {
        let health = self.servers.get(server);
        let accepted = health.and_then(Health::last_success);
        let elsewhere = || self.own_outages().find(|it| accepted.is_none_or(|at| at < it.since));
        Some(&health.and_then(Health::outage).or_else(elsewhere)?.reason)
    }

    /// How long until the password may be sent to this server.
    pub fn pause_left(&self, server: &str, now: Instant) -> Duration {
        let own = self
            .servers
            .get(server)
            .map_or(Duration::ZERO, |it| it.pause_left(now, true));
        let refusing = self.own_outages().count();
        // The only server that refuses may be the one that is wrong.
        let is_suspect = refusing > 1 || self.servers.get(server).is_some_and(|it| it.outage().is_some());
        let of_account = match self.refusals_in_a_row {
            _ if !is_suspect || self.doubt(server).is_none() => return own,
            ..WRONG_PASSWORDS_MAX => return own,
            WRONG_PASSWORDS_MAX => PAUSE_AFTER_WRONG_PASSWORD,
            _ => WRONG_PASSWORDS_KEPT,
        };
        own.max(self.left_of(of_account, now))
    }

    /// Whether the password may be sent to this server now. If that is a retry, it holds up all others.
    pub fn claim(&mut self, server: &str, now: Instant) -> bool {
        if self.doubt(server).is_none() {
            return true;
        }
        let is_free = self.retry.as_ref().is_none_or(|(_, until)| now >= *until);
        let is_due = is_free && self.pause_left(server, now).is_zero();
        if is_due {
            self.retry = Some((server.to_owned(), now + PASSWORD_RETRY));
        }
        is_due
    }

    /// Records a refusal. Each one counts for the account, but those of one moment count once for the server's pause.
    pub fn refused(&mut self, server: &str, reason: R, now: Instant) {
        self.refusals_in_a_row = match self.left_of(WRONG_PASSWORDS_KEPT, now).is_zero() {
            true => 1,
            false => self.refusals_in_a_row.saturating_add(1),
        };
        let began = now.checked_sub(PASSWORD_RETRY).unwrap_or(now);
        self.answered(server).failed(reason, Fault::Password, began, now);
    }

    /// Records a successful login, and returns whether that changes anything. If this server had refused the password,
    /// the account has been repaired.
    pub fn accepted(&mut self, server: &str, now: Instant) -> bool {
        let is_news = std::mem::take(&mut self.refusals_in_a_row) > 0 || self.doubt(server).is_some();
        if self.answered(server).succeeded(now, now) {
            *self = Self::default();
        }
        is_news
    }

    fn answered(&mut self, server: &str) -> &mut Health<R> {
        self.retry.take_if(|(retried, _)| retried == server);
        self.servers.entry(server.to_owned()).or_default()
    }

    /// What remains of a time that starts with the last refusal.
    fn left_of(&self, time: Duration, now: Instant) -> Duration {
        let ends = self.outages().map(|it| it.last + time);
        ends.max()
            .map_or(Duration::ZERO, |end| end.saturating_duration_since(now))
    }

    /// Those of the account's own servers.
    fn own_outages(&self) -> impl Iterator<Item = &Outage<R>> {
        let own = self.servers.iter().filter(|(name, _)| !name.starts_with(REFERRED));
        own.filter_map(|(_, health)| health.outage())
    }

    fn outages(&self) -> impl Iterator<Item = &Outage<R>> {
        self.servers.values().filter_map(Health::outage)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_password_is_sent_at_most_four_times_in_a_row_and_again_within_an_hour() {
        for (servers, expected) in [
            (1, &[0, 1, 56][..]),
            (2, &[0, 0, 1, 2, 56, 57]),
            (16, &[0, 0, 0, 1, 51, 51, 51, 52]),
        ] {
            let (mut password, start, mut sent) = (PasswordHealth::default(), Instant::now(), Vec::new());
            for minute in 0..90 {
                let now = start + Duration::from_secs(minute * 60);
                for server in (0..servers).map(|number: u32| number.to_string()) {
                    if password.claim(&server, now) {
                        password.refused(&server, (), now);
                        sent.push(minute);
                    }
                }
            }
            assert_eq!(sent, expected);
        }
    }

    #[test]
    fn three_nodes_that_are_refused_at_once_retry_after_a_minute() {
        let (mut password, now) = (PasswordHealth::default(), Instant::now());
        (0..3).for_each(|_| password.refused("a", (), now));
        assert_eq!(password.pause_left("a", now), PAUSE_AFTER_WRONG_PASSWORD);
        password.refused("a", (), now);
        assert_eq!(password.pause_left("a", now), WRONG_PASSWORDS_KEPT);
    }

    #[test]
    fn servers_named_in_referrals_share_the_retries_and_stop_no_other_server() {
        let (mut password, now) = (PasswordHealth::default(), Instant::now());
        let referred = |number: u32| format!("{REFERRED}{number}");
        (0..4).for_each(|number| password.refused(&referred(number), (), now));
        assert_eq!(password.pause_left(&referred(0), now), WRONG_PASSWORDS_KEPT);
        assert!(password.doubt("a").is_none() && password.doubt(&referred(4)).is_none());
        password.refused("a", (), now);
        assert!(password.claim("b", now) && !password.claim(&referred(4), now));
    }

    #[test]
    fn one_server_that_refuses_does_not_stop_the_others() {
        let (mut password, now) = (PasswordHealth::default(), Instant::now());
        (0..5).for_each(|_| password.refused("a", (), now));
        assert_eq!(
            ["a", "b", "b", "c"].map(|it| password.claim(it, now)),
            [false, true, false, false]
        );
        assert!(password.accepted("b", now) && !password.accepted("b", now));
        assert_eq!(
            ["a", "b", "b", "c"].map(|it| password.claim(it, now)),
            [false, true, true, true]
        );
    }
}
