//! Logons that have yet to reach the audit, and the recent logons by which sessions without a factor are noticed.

use quorate_agent_api::{LogonKind, ReportKind, ReportedLogon, limits::REPORTED_LOGONS};
use serde::{Deserialize, Serialize};

use crate::limits::{SESSION_START_S, UNREPORTED_LOGONS};
use crate::store::Flag;
use crate::{Account, Agent, Error, Event, Scenario, Text};

/// A logon gets its number only after the cluster has said which numbers it knows. Otherwise the logons that follow the
/// loss of this file would look like repeats.
const UNNUMBERED: u64 = 0;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Journal {
    logons: Vec<ReportedLogon>,
    last_number: u64,
    expected: Vec<ExpectedSession>,
}

#[derive(Serialize, Deserialize)]
struct ExpectedSession {
    sid: String,
    remote: bool,
    time_s: u64,
}

impl ExpectedSession {
    fn is(&self, sid: &str, remote: bool) -> bool {
        self.sid == sid && self.remote == remote
    }
}

impl Journal {
    /// Forgets the logons that are in the audit, and returns the next ones to send.
    pub fn acknowledge(&mut self, acknowledged: u64) -> Vec<ReportedLogon> {
        self.logons
            .retain(|logon| logon.number == UNNUMBERED || logon.number > acknowledged);
        self.last_number = self.last_number.max(acknowledged);
        for logon in self.logons.iter_mut().filter(|logon| logon.number == UNNUMBERED) {
            self.last_number = self.last_number.saturating_add(1);
            logon.number = self.last_number;
        }
        self.logons.iter().take(REPORTED_LOGONS).cloned().collect()
    }

    /// Notes that a session is accounted for, and returns whether it already was. Windows announces one logon several
    /// times, so an entry is not used up. It is not renewed either, or a series of sessions would hide each other.
    fn account_for(&mut self, sid: &str, remote: bool, now: u64) -> bool {
        self.expected
            .retain(|session| session.time_s.abs_diff(now) <= SESSION_START_S);
        let known = self.expected.iter().any(|session| session.is(sid, remote));
        if !known {
            self.expected.push(ExpectedSession {
                sid: sid.to_owned(),
                remote,
                time_s: now,
            });
        }
        known
    }
}

impl Agent {
    /// Reports a session that was started, unlocked or reconnected without this provider.
    pub fn session_opened(&self, id: u32) {
        let Some(session) = self.platform.sessions().into_iter().find(|session| session.id == id) else {
            return;
        };
        let in_use = self.is_enrolled() || self.store().has(Flag::Tested);
        if !in_use || !self.offers(Scenario::Logon, session.remote) {
            return;
        }
        let now = self.platform.now();
        let expected = self.journal(|journal| journal.account_for(&session.account.sid, session.remote, now));
        if self.or_log(expected) != Some(true) {
            let kind = if session.remote {
                LogonKind::Remote
            } else {
                LogonKind::Logon
            };
            self.or_log(self.record(&session.account, ReportKind::Unprotected, kind));
        }
    }

    pub(crate) fn expect_session(&self, sid: &str, remote: bool) {
        self.or_log(self.journal(|journal| {
            journal.expected.retain(|session| !session.is(sid, remote));
            journal.account_for(sid, remote, self.platform.now())
        }));
    }

    /// Writes a logon that the cluster has not seen to the event log, and keeps it for the audit.
    pub(crate) fn record(&self, account: &Account, how: ReportKind, kind: LogonKind) -> Result<(), Error> {
        let (event, what) = match how {
            ReportKind::Offline => (Event::OfflineLogon, "entered a valid offline code"),
            ReportKind::Emergency => (Event::EmergencyLogon, "was used as the emergency account"),
            ReportKind::Unprotected | ReportKind::Other => (Event::Unprotected, "logged on without a second factor"),
        };
        self.platform.log(event, &format!("{account} {what} ({kind:?})."));
        let user = self.settings.user_of(account).unwrap_or_else(|| account.to_string());
        let time_ms = self.platform.now() * 1000;
        self.journal(|journal| {
            if journal.logons.iter().filter(|logon| logon.how == how).count() >= UNREPORTED_LOGONS {
                return Err(Text::OfflineBlocked.into());
            }
            journal.logons.push(ReportedLogon {
                number: UNNUMBERED,
                time_ms,
                user,
                how,
                kind,
            });
            Ok(())
        })?
    }

    pub(crate) fn journal<R>(&self, change: impl FnOnce(&mut Journal) -> R) -> Result<R, Error> {
        self.store().update_or_reset("journal", change)
    }
}
