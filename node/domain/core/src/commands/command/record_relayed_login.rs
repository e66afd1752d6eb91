//! Audits a login that has no verdict in the log: the bind of an exempt DN, a proxied login, or that of a computer or a
//! listed device. Issued by the node that answered it, within a budget.
//!
//! Wrong passwords for an exempt DN delay its binds from the same address, as they do for users. An accept does not reset
//! the count, because the application's own binds come from that address too.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    audit::{RelayedEntry, RelayedKind},
    commands::decide::Decided,
    limits,
    stored::{
        configured::ClientId,
        event::{Event, LoginEvent},
        state::{Delay, SourceDigest, State},
    },
    values::{
        ids::Fingerprint,
        outcome::{Field, Reason, Refusal, Verdict},
        require::require,
    },
};

/// One relayed login, or a summary of several.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecordRelayedLogin {
    /// Random: a repeated proposal counts once.
    #[n(0)]
    pub request: Fingerprint,
    #[n(1)]
    pub entry: RelayedEntry,
}

impl RecordRelayedLogin {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        if let Some(decided) = Decided::repeated(state, self.request) {
            return Ok(decided);
        }
        let entry = &self.entry;
        // Text that was received in Latin-1 has up to three times the bytes.
        let fits = |text: &str| text.len() <= limits::EXEMPT_DN_BYTES.max(3 * limits::FACT_BYTES);
        require(
            fits(&entry.name) && entry.station.as_deref().is_none_or(fits),
            Field::Fact,
        )?;
        // Summaries, wrong passwords and administrators must still find room during a flood.
        let count = entry.count_password(state, now_ms);
        let share = if entry.logins.is_some() || count.is_some() {
            2
        } else {
            4
        };
        Refusal::LimitReached.unless(state.memory().answers.len() < limits::ANSWERS / share)?;
        let events = count
            .into_iter()
            .chain([LoginEvent::RelayedLoginRecorded(entry.clone())]);
        let events = events
            .map(Event::Login)
            .chain([Event::answered(self.request, state.revision())]);
        Ok(Decided::done(state.revision(), events.collect()))
    }
}

impl RelayedEntry {
    /// Whether it changes a count of wrong passwords. It is then committed whatever the budget says.
    pub fn changes_delay(&self, state: &State) -> bool {
        self.count_password(state, state.stamp().ms).is_some()
    }

    fn count_password(&self, state: &State, now_ms: u64) -> Option<LoginEvent> {
        let is_guess = self.kind == RelayedKind::ExemptBind && self.verdict == Verdict::Reject(Reason::WrongPassword);
        (is_guess && self.logins.is_none()).then(|| {
            let source = SourceDigest::of_exempt_bind(self.client, self.source, &self.name);
            let previous = state.memory().name_delays.find_at(&source, state.expiry_time_ms());
            let delay = Delay::after(previous, now_ms);
            LoginEvent::WrongPasswordCountedForName { source, delay }
        })
    }
}

impl State {
    /// Whether the binds of an exempt DN from this address have to wait after wrong passwords.
    pub fn is_exempt_bind_delayed(&self, client: ClientId, source: IpAddr, dn: &str, now_ms: u64) -> bool {
        let source = SourceDigest::of_exempt_bind(client, source, dn);
        let delay = self.memory().name_delays.find(&source);
        // Without a delay, `until_ms` is the leader's time, which can be ahead of this node's.
        delay.is_some_and(|delay| now_ms.max(self.stamp().ms) < delay.until_ms)
    }
}
