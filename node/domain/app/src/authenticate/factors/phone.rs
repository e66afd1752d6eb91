//! Logins that wait for an answer from elsewhere: a phone, an email link, approvers.
//!
//! The reply is held back until the answer is in the state, whichever node the phone sent it to. If there is none, the
//! login is rejected shortly before the NAS would take this node for dead ([`super::patience`]). A login over the API,
//! or one that another node has forwarded, gets no reply when its time is nearly over: it comes again, and finds the
//! same question.

use std::collections::HashMap;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_core::login::{AwaitPhone, ShowNumber};
use quorate_core::{CodeId, ConversationId, State};
use tokio::time::{Instant, timeout_at};

use super::patience::patience;
use crate::authenticate::evaluate::{Interrupted, Performed};
use crate::authenticate::{Authenticator, Login, Silence};
use crate::limits;

/// What a login waits for.
pub(in crate::authenticate) struct Awaited {
    pub(in crate::authenticate) question: CodeId,
    pub(in crate::authenticate) conversation: ConversationId,
    /// Since when its device has been waiting, if that may be before this request. In ms since 1970.
    pub(in crate::authenticate) asked_ms: Option<u64>,
}

/// The number of logins waiting for each question.
#[derive(Default)]
pub(in crate::authenticate) struct Waiting(Mutex<HashMap<CodeId, usize>>);

impl Waiting {
    /// Reserves one of so many places, which is released when it is dropped. `None` if all are taken.
    fn enter(&self, question: CodeId, places: usize) -> Option<Place<'_>> {
        let mut waiting = self.0.lock();
        let logins = waiting.entry(question).or_default();
        let has_room = *logins < places;
        *logins += usize::from(has_room);
        has_room.then(|| Place {
            waiting: self,
            question,
        })
    }
}

struct Place<'a> {
    waiting: &'a Waiting,
    question: CodeId,
}

impl Drop for Place<'_> {
    fn drop(&mut self) {
        let mut waiting = self.waiting.0.lock();
        if let Some(logins) = waiting.get_mut(&self.question) {
            *logins -= 1;
            if *logins == 0 {
                waiting.remove(&self.question);
            }
        }
    }
}

impl Authenticator {
    /// Opens the number that the login displays. The local state already includes the question.
    pub(in crate::authenticate) fn show_number(&self, show: ShowNumber) -> Performed {
        let state = self.deps.state();
        let (phone, question) = show.question();
        let Some(sent) = state.sent_code(phone).filter(|sent| sent.id == question) else {
            return Ok(show.answer(None));
        };
        let opened = self.courier.open_verifier(sent).ok();
        let Some(number) = opened.as_deref().and_then(|number| std::str::from_utf8(number).ok()) else {
            tracing::error!(
                %question,
                "the number of a phone question cannot be decrypted with this node's application key"
            );
            return Err(Silence::Sealed.into());
        };
        Ok(show.answer(Some(number)))
    }

    pub(in crate::authenticate) async fn hear_phone(&self, login: &Login, hear: AwaitPhone) -> Performed {
        let awaited = Awaited {
            question: hear.question(),
            conversation: hear.conversation(),
            asked_ms: hear.asked_ms(&self.deps.state()),
        };
        match self.wait_for(login, awaited, |state: &State| hear.says(state)).await? {
            Some(says) => Ok(hear.answer(says)),
            None => Ok(hear.give_up(&self.deps.state())),
        }
    }

    /// Waits for an answer, but leaves enough time to commit the verdict. None if the NAS waits no longer.
    pub(in crate::authenticate) async fn wait_for<T>(
        &self,
        login: &Login,
        awaited: Awaited,
        answer: impl Fn(&State) -> Option<T>,
    ) -> Result<Option<T>, Interrupted> {
        // Agents poll, because they take a silent node for an unreachable one.
        if login.client.machines.is_some() {
            return Ok(Some(answer(&self.deps.state()).ok_or(Silence::Phone)?));
        }
        let verdict_by = login.deadline.checked_sub(limits::PHONE_RESERVE);
        let verdict_by = verdict_by.unwrap_or_else(Instant::now);
        let places = match login.nas {
            Some(_) => limits::REQUESTS_PER_QUESTION,
            None => limits::LOGINS_PER_QUESTION,
        };
        let _place = self.waiting.enter(awaited.question, places).ok_or(Silence::Phone)?;
        let begun = login.waits_since(awaited.asked_ms);
        let mut until = login.waits_until(begun, verdict_by);
        let mut applied = self.deps.replica.applied();
        // A new evaluation has a later time of receipt, by which an approval that was already there may have expired.
        let may_begin_anew = login.nas.is_some() && answer(&self.deps.state()).is_none();
        loop {
            applied.mark_unchanged();
            let says = answer(&self.deps.state());
            let mut is_over = says.is_some();
            if !is_over && Instant::now() >= until {
                until = login.waits_until(begun, verdict_by);
                match &login.nas {
                    Some(_) => is_over = Instant::now() >= until,
                    None => return Err(Silence::Phone.into()),
                }
            }
            if is_over {
                return match may_begin_anew && Instant::now() >= verdict_by {
                    true => Err(Interrupted::Waited(awaited.conversation)),
                    false => Ok(says),
                };
            }
            if let Ok(Err(_)) = timeout_at(until, applied.changed()).await {
                return Err(Silence::NoQuorum.into());
            }
        }
    }
}

impl Login {
    /// Since when the NAS has been waiting: its first request may have gone to another node.
    fn waits_since(&self, asked_ms: Option<u64>) -> Instant {
        let before_ms = asked_ms.map_or(0, |asked_ms| self.received_ms.saturating_sub(asked_ms));
        let before = Duration::from_millis(before_ms);
        self.received.checked_sub(before).unwrap_or(self.received)
    }

    /// Until when the login can wait for now. The NAS may turn out to be more patient.
    fn waits_until(&self, begun: Instant, verdict_by: Instant) -> Instant {
        let Some(nas) = &self.nas else {
            return verdict_by;
        };
        let until = begun + patience(&self.client, nas.longest_gap());
        nas.hold_until(until + limits::LOGIN_DEADLINE);
        until
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_for_a_question_are_limited_and_released() {
        let (waiting, question, another) = (Waiting::default(), CodeId(1), CodeId(2));
        let places: Vec<_> = (0..9).map_while(|_| waiting.enter(question, 3)).collect();
        assert_eq!(places.len(), 3);
        assert!(waiting.enter(another, 3).is_some(), "other questions are not affected");
        drop(places);
        assert!(waiting.0.lock().is_empty());
        assert!(waiting.enter(question, 3).is_some());
    }
}
