//! Sending notices, and the notice to the previous address when a directory changes a user's email address or mobile
//! number.
//!
//! Every command that changes users or tokens is proposed here: the previous address is known only before the change.
//! Notices are sent one at a time in the background, so that a mass change leaves the gateways free for login codes.
//!
//! Caveat: except for those in [`super::outbox`], notices wait in memory and are lost if the node stops. Two nodes that
//! make the same change at the same moment may both send one. The audit records the change in any case.

use std::sync::Arc;

use quorate_core::change::SyncPerson;
use quorate_core::{Change, Channel, CodeId, Command, Domain, Report, State, User};
use tokio::sync::{Mutex, Semaphore};
use tokio::time::{Instant, sleep};
use zeroize::Zeroizing;

use super::Courier;
use crate::limits;
use crate::ports::{Message, ProposeError, Proposed, SendReason};
use crate::users::address;

/// The notices that wait to be sent.
pub(super) struct Queue {
    places: Arc<Semaphore>,
    turn: Mutex<()>,
}

impl Default for Queue {
    fn default() -> Self {
        Self {
            places: Arc::new(Semaphore::new(limits::NOTICES_WAITING)),
            turn: Mutex::default(),
        }
    }
}

impl Courier {
    /// Proposes a command until its outcome is known. If it is accepted, sends the notices that it causes.
    ///
    /// # Errors
    /// As [`crate::Deps::propose`].
    pub(crate) async fn propose_and_notify(
        &self,
        command: &Command,
        deadline: Instant,
    ) -> Result<Proposed, ProposeError> {
        let mut notices = self.notices_for(command);
        let mut noticed = None;
        let mut of_account = self.end_warnings(command);
        if self.watches(command) {
            of_account.extend(Box::pin(self.account_notices(command, deadline)).await);
        }
        if !of_account.is_empty() {
            noticed = self.with_notices(command, &of_account).map(Box::new);
            if noticed.is_none() {
                notices.extend(of_account);
            }
        }
        let proposed = self.deps.propose(noticed.as_deref().unwrap_or(command), deadline).await;
        match proposed.as_ref().map(|proposed| &proposed.outcome) {
            Ok(outcome) if outcome.is_success() => notices.into_iter().for_each(|notice| self.enqueue(notice)),
            Err(ProposeError::Unknown) => {
                for notice in &notices {
                    log_unsent(notice, "the cluster did not confirm the change in time");
                }
            }
            Ok(_) | Err(_) => {}
        }
        proposed
    }

    fn notices_for(&self, command: &Command) -> Vec<Message> {
        let Command::Administer(administer) = command else {
            return Vec::new();
        };
        let (state, mut notices) = (self.deps.state(), Vec::new());
        for change in &administer.changes {
            if let Change::SyncPerson(sync) = change
                && sync.changes_address(&state)
            {
                notices.extend([Channel::Email, Channel::Sms].map(|channel| self.notice(&state, sync, channel)));
            }
        }
        notices.into_iter().flatten().collect()
    }

    fn notice(&self, state: &State, sync: &SyncPerson, channel: Channel) -> Option<Message> {
        let user = sync.user(state)?;
        let listed = user.origin.as_ref()?.address(channel);
        if listed.is_empty() || listed == sync.origin.address(channel) {
            return None;
        }
        let Some(address) = self.previous_address(state, user, channel, listed) else {
            tracing::warn!(
                user = %user.name, channel = channel.into_str(),
                "the notice of a changed address was not sent: the previous address is invalid or was still waiting"
            );
            return None;
        };
        Some(self.notice_to(user, channel, address, SendReason::AddressChanged))
    }

    /// A message without a code.
    pub(super) fn notice_to(
        &self,
        user: &User,
        channel: Channel,
        address: Zeroizing<String>,
        occasion: SendReason,
    ) -> Message {
        Message {
            id: CodeId(self.deps.random_id()),
            channel,
            address,
            code: Zeroizing::default(),
            lifetime_ms: 0,
            user: user.name.to_string(),
            occasion,
            domain: Domain::of(user),
            application: String::new(),
            client: String::new(),
            language: user.language().to_owned(),
        }
    }

    /// Prefers the address in the directory's token, which is the one that codes were sent to.
    fn previous_address(
        &self,
        state: &State,
        user: &User,
        channel: Channel,
        listed: &str,
    ) -> Option<Zeroizing<String>> {
        let is_same_address = |other: Channel| (other == Channel::Email) == (channel == Channel::Email);
        let mut tokens = state.tokens_of(user.id);
        match tokens.find(|token| token.of_directory && token.kind.channel().is_some_and(is_same_address)) {
            Some(token) if token.waits_at(self.deps.now_ms()) => None,
            Some(token) => self.address(token).ok(),
            None => {
                let country = address::directory_country(&*self.deps.directories, state, user);
                address::normal(channel, listed, &country).map(Zeroizing::new)
            }
        }
    }

    pub(super) fn enqueue(&self, notice: Message) {
        let (queue, burst) = match notice.occasion {
            SendReason::AccountChanged(_) => (self.account_notices.clone(), limits::NOTICES_WITHOUT_PAUSE),
            _ => (self.notices.clone(), 0),
        };
        let Ok(place) = queue.places.clone().try_acquire_owned() else {
            return log_unsent(&notice, "too many notices are waiting");
        };
        let courier = self.clone();
        tokio::spawn(async move {
            let _turn = queue.turn.lock().await;
            if !matches!(courier.invite(notice.clone()).await, Report::Sent { .. }) {
                log_unsent(&notice, "no gateway confirmed it");
            }
            drop(place);
            if limits::NOTICES_WAITING - queue.places.available_permits() >= burst {
                sleep(limits::NOTICE_PAUSE).await;
            }
        });
    }
}

pub(super) fn log_unsent(notice: &Message, why: &str) {
    let subject = match notice.occasion {
        SendReason::NewPlace(_) => "a login from a new place",
        SendReason::AccountChanged(_) => "a change to the account",
        _ => "a changed address",
    };
    tracing::warn!(
        user = notice.user,
        channel = notice.channel.into_str(),
        "the notice of {subject} was not sent: {why}"
    );
}
