//! The emails that wait for the leader: in which order they are sent, and how long that will take.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use quorate_core::limits::HOUR_MS;
use quorate_core::{Actor, Channel, Gateway, State, TokenId, UserId};

use super::{BulkActions, new_users, queued, reminders, rollout};
use crate::users::courier::outbox::bulk_notices;
use crate::{AdminError, limits};

#[derive(Debug, Clone, Copy)]
pub(super) struct DueEmail {
    pub kind: EmailKind,
    pub rank: Rank,
    pub user: UserId,
    /// The user's enrolment deadline, if the email is about one.
    pub deadline_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum EmailKind {
    NewUser,
    Queued(TokenId),
    Warning,
    Reminder(TokenId),
}

/// The lowest is sent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// They are few, and cannot work until they have enrolled.
    NewUser,
    FirstNotice,
    Reminder,
    /// The last email was not confirmed. Wrong addresses must not hold up the others.
    Retry,
}

/// The automatic emails that are due and have not been sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EmailQueue {
    pub waiting: usize,
    /// When the last one will be sent if no gateway fails and codes need no more room, in ms since 1970.
    pub ends_ms: u64,
    /// The users whose first notice of their deadline will come after it.
    pub too_late: usize,
}

impl BulkActions {
    /// None if no email waits.
    ///
    /// # Errors
    /// The actor may not read users.
    pub async fn email_queue(&self, actor: Actor) -> Result<Option<EmailQueue>, AdminError> {
        self.listings.scan(actor, |state, now_ms| forecast(state, now_ms)).await
    }
}

/// One for each user, in the order in which they are sent. Within a rank, the nearest deadlines come first.
pub(super) fn all(state: &State, now_ms: u64) -> Vec<DueEmail> {
    if !state.has_email_gateway() {
        return Vec::new();
    }
    let mut due = new_users::due(state, now_ms);
    due.extend(rollout::due(state, now_ms));
    due.extend(queued::due(state, now_ms));
    due.extend(reminders::due(state, now_ms));
    due.sort_by_key(|it| (it.rank, it.deadline_ms.unwrap_or(u64::MAX)));
    let mut users = BTreeSet::new();
    due.retain(|it| users.insert(it.user));
    due
}

/// The message gateways that can email this user.
pub(super) fn gateways_of(state: &State, user: UserId) -> impl Iterator<Item = &Gateway> {
    let user = state.user(user).into_iter();
    user.flat_map(|user| state.gateways_for(user, Channel::Email))
}

fn forecast(state: &State, now_ms: u64) -> Option<EmailQueue> {
    let (due, mut budgets) = (all(state, now_ms), BTreeMap::new());
    let mut queue = EmailQueue {
        waiting: due.len(),
        ends_ms: now_ms,
        too_late: 0,
    };
    let between_ms = limits::REMINDER_PAUSE.as_millis() as u64 / limits::REMINDERS_PER_ROUND as u64;
    for (place, email) in (1..).zip(&due) {
        let turn_ms = now_ms + place * between_ms;
        let times = gateways_of(state, email.user).map(|gateway| {
            let budget = budgets
                .entry(gateway.id)
                .or_insert_with(|| Budget::of(state, gateway, now_ms));
            (
                budget.as_mut().map_or(turn_ms, |it| it.next_ms(turn_ms, between_ms)),
                gateway.id,
            )
        });
        let Some((sent_ms, gateway)) = times.min() else {
            continue;
        };
        if let Some(Some(budget)) = budgets.get_mut(&gateway) {
            budget.take(sent_ms);
        }
        queue.ends_ms = queue.ends_ms.max(sent_ms);
        let is_late = email.deadline_ms.is_some_and(|deadline_ms| deadline_ms <= sent_ms);
        queue.too_late += usize::from(is_late && email.rank <= Rank::FirstNotice);
    }
    (!due.is_empty()).then_some(queue)
}

/// The daily budget of one gateway, as the queue would use it.
struct Budget {
    most: u32,
    /// See [`State::messages_by_hour`].
    by_hour: VecDeque<u32>,
    /// The time of the last message, which is in the last of those hours.
    last_ms: u64,
}

impl Budget {
    fn of(state: &State, gateway: &Gateway, now_ms: u64) -> Option<Self> {
        let mut budget = Self {
            most: gateway.bulk_budget()?,
            by_hour: state.messages_by_hour(gateway.id, now_ms).collect(),
            last_ms: now_ms,
        };
        // Their addresses are sealed, so any of them may need this gateway.
        for _ in 0..bulk_notices(state) {
            budget.take(budget.next_ms(now_ms, 0));
        }
        Some(budget)
    }

    /// When it has room for a message, from this time on.
    fn next_ms(&self, from_ms: u64, between_ms: u64) -> u64 {
        let (mut counted, mut hour) = (self.by_hour.iter().sum::<u32>(), self.last_ms / HOUR_MS);
        for oldest in &self.by_hour {
            if counted < self.most {
                break;
            }
            (counted, hour) = (counted - oldest, hour + 1);
        }
        from_ms.max(self.last_ms + between_ms).max(hour * HOUR_MS)
    }

    fn take(&mut self, at_ms: u64) {
        for _ in self.last_ms / HOUR_MS..at_ms / HOUR_MS {
            self.by_hour.pop_front();
            self.by_hour.push_back(0);
        }
        self.last_ms = at_ms;
        if let Some(present) = self.by_hour.back_mut() {
            *present += 1;
        }
    }
}
