//! Notes an email about a user's enrolment deadline, or a login that has stopped at it. Issued by the node that sends
//! the email or has the login.
//!
//! The notes grant nothing, and leave the user's revision as it is, so they disturb no login and no open form.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind},
    commands::decide::Decided,
    stored::{
        configured::ClientId,
        event::Event,
        records::{Actor, DeadlineWarning, User},
        state::State,
    },
    values::{
        ids::{NodeId, UserId},
        outcome::Refusal,
    },
};

/// A note that is not due is refused, so only one of two nodes succeeds.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NoteDeadline {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub node: NodeId,
    #[n(2)]
    pub step: DeadlineStep,
}

/// What has happened.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum DeadlineStep {
    /// The node is about to email the user about this deadline, in ms since 1970.
    #[n(0)]
    Warning(#[n(0)] u64),
    /// A message gateway has accepted that email, or a later one that staff have sent.
    #[n(1)]
    Warned,
    /// After the right password, a login through this client and from this address was asked for a token that the user
    /// does not have.
    #[n(2)]
    Stopped(#[n(0)] ClientId, #[n(1)] IpAddr),
}

impl NoteDeadline {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let mut user = User::clone(state.user(self.user).ok_or(Refusal::NotFound)?);
        let mut notes = user.deadline_notes();
        let audited = match self.step {
            DeadlineStep::Warning(deadline_ms) => {
                Refusal::Conflict.unless(notes.is_warning_due(deadline_ms, now_ms))?;
                notes.warning = Some(DeadlineWarning {
                    deadline_ms,
                    sent_ms: now_ms,
                    is_confirmed: false,
                });
                None
            }
            DeadlineStep::Warned => {
                let open = notes.warning.as_mut().filter(|it| !it.is_confirmed);
                open.ok_or(Refusal::Conflict)?.is_confirmed = true;
                Some((Actor::Root { uid: 0 }, ChangeKind::WarnOfDeadline))
            }
            DeadlineStep::Stopped(client, source) => {
                Refusal::Conflict.unless(!notes.is_stop_recorded(now_ms))?;
                notes.stopped_ms = Some(now_ms);
                Some((Actor::Nas { client, source }, ChangeKind::DeadlineMissed))
            }
        };
        let record = audited.map(|(actor, kind)| Event::recorded(ChangeEntry::of_user(actor, self.node, kind, &user)));
        user.deadline_notes = Some(Box::new(notes));
        let events = [Event::user_saved(user)].into_iter().chain(record);
        Ok(Decided::done(state.revision(), events.collect()))
    }
}
