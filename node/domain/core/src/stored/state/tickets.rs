//! Tickets that were used up.
//!
//! Strangers can fill this table, and must not lock anyone out by that. So a full table forgets the ticket that
//! expires first, and takes none that expires as early: nothing works twice, and a fresh ticket still works.
//!
//! From level 5, the last [`limits::TICKETS_KEPT`] stay after they expire, because the clocks may be set back.
//!
//! Caveat: an older one works again if the clocks are set back to its time. Refusing all that expire as early would
//! refuse fresh tickets too, for years if the clocks had been that far ahead.

use crate::{
    command::SpendTicket,
    limits,
    stored::state::{State, expiring::Expiring},
    values::{ids::Fingerprint, outcome::Refusal},
};

/// With the request that has spent each.
pub(crate) type Tickets = Expiring<Fingerprint, u64>;

impl State {
    /// Whether a ticket that has not expired was used up.
    pub fn is_ticket_spent(&self, ticket: Fingerprint) -> bool {
        self.memory.tickets.find_at(&ticket, self.expiry_time_ms()).is_some()
    }

    pub(crate) fn admit_ticket(&self, spend: &SpendTicket) -> Result<(), Refusal> {
        admit(&self.memory.tickets, spend, limits::TICKETS, self.expiry_time_ms())
    }

    pub(crate) fn spend_ticket(&mut self, spend: &SpendTicket) {
        remember(&mut self.memory.tickets, spend, limits::TICKETS);
    }
}

fn admit(tickets: &Tickets, spend: &SpendTicket, most: usize, now_ms: u64) -> Result<(), Refusal> {
    let may_be_forgotten = tickets.len() >= most && Some(spend.expires_ms) <= tickets.first_expiry_ms();
    match tickets.find_at(&spend.ticket, now_ms) {
        Some(request) if *request != spend.request => Err(Refusal::Spent),
        None if may_be_forgotten => Err(Refusal::Expired),
        Some(_) | None => Ok(()),
    }
}

fn remember(tickets: &mut Tickets, spend: &SpendTicket, most: usize) {
    let (value, expires_ms) = (spend.request, spend.expires_ms);
    tickets.insert(spend.ticket, value, expires_ms);
    tickets.prune(u64::MAX, tickets.len().saturating_sub(most));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_table_takes_fresh_tickets_and_none_twice() {
        let spend = |number: u8, request| SpendTicket {
            ticket: Fingerprint([number; 16]),
            request,
            expires_ms: number.into(),
        };
        let mut tickets = Tickets::default();
        for number in 1..=5 {
            assert_eq!(admit(&tickets, &spend(number, 1), 3, 0), Ok(()));
            remember(&mut tickets, &spend(number, 1), 3);
        }
        assert_eq!(tickets.len(), 3);
        assert!((1..=5).all(|number| admit(&tickets, &spend(number, 2), 3, 0).is_err()));
    }
}
