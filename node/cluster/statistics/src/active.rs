//! Active users: how many different users had an accepted login in each month, in all and with each kind of token.
//!
//! The store keeps only each user's latest month, so it grows with the number of users and not with time.
//!
//! Caveats: the audit names tokens and not their kinds, so a token that is deleted before its login is counted adds
//! only to the total. If the log's time is turned back across the end of a month, a user can be counted twice.

use std::collections::BTreeMap;

use jiff::{Timestamp, tz::Offset};
use minicbor::{Decode, Encode};
use quorate_app::ActiveUsers;
use quorate_core::audit::LoginEntry;
use quorate_core::{CodeKind, State};
use rustc_hash::FxHashMap;
use strum::IntoEnumIterator;

/// The groups that a user is counted in: one bit for each [`CodeKind`], and the two below.
pub type Groups = u64;
const ALL: u32 = 63;
const WITHOUT_TOKEN: u32 = 62;

/// Who logged in during a run of records: by month, then by the number of the user's ID.
pub type Seen = BTreeMap<u64, FxHashMap<u64, Groups>>;

/// The users of one month, by the bit of their group.
pub type Totals = BTreeMap<u32, u64>;

/// What a user has already been counted for.
#[derive(Debug, Default, Encode, Decode)]
pub struct Counted {
    #[n(0)]
    pub month: u64,
    #[n(1)]
    groups: Groups,
}

impl Counted {
    /// Adds the user to the totals of each group that is new in this month.
    pub fn add(&mut self, month: u64, groups: Groups, totals: &mut Totals) {
        if self.month != month {
            *self = Self { month, groups: 0 };
        }
        let new = groups & !self.groups;
        self.groups |= new;
        for bit in (0..Groups::BITS).filter(|bit| new & (1 << bit) != 0) {
            *totals.entry(bit).or_default() += 1;
        }
    }
}

pub fn groups_of(login: &LoginEntry, state: &State) -> Groups {
    let tokens = login.tokens.iter().filter_map(|id| state.token(*id));
    let kinds = tokens.map(|token| token.kind.code_kind() as u32);
    let bits = kinds.chain(login.tokens.is_empty().then_some(WITHOUT_TOKEN));
    bits.fold(1 << ALL, |groups, bit| groups | (1 << bit))
}

/// Months since the year 0, in UTC.
pub fn month_of(at_ms: u64) -> u64 {
    let at = Timestamp::from_millisecond(at_ms.try_into().unwrap_or(i64::MAX)).unwrap_or(Timestamp::MAX);
    let date = Offset::UTC.to_datetime(at);
    u64::from(date.year().unsigned_abs()) * 12 + u64::from(date.month().unsigned_abs()) - 1
}

pub fn report(month: u64, totals: &Totals, complete_from_ms: u64) -> ActiveUsers {
    let users = |bit| totals.get(&bit).copied();
    let of_kind = |kind| Some((kind, users(kind as u32)?));
    ActiveUsers {
        month: format!("{}-{:02}", month / 12, month % 12 + 1),
        users: users(ALL).unwrap_or(0),
        by_kind: CodeKind::iter().filter_map(of_kind).collect(),
        without_token: users(WITHOUT_TOKEN).unwrap_or(0),
        is_complete: month > month_of(complete_from_ms),
    }
}
