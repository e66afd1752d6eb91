//! What the client asked of the identity provider, and how it was answered. ID tokens are left out, because their
//! signatures are random.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use quorate_core::limits::SESSIONS_PER_USER;
use quorate_core::{SessionId, UserId};
use quorate_oauth::ErrorCode;

#[derive(Debug, Default)]
pub struct OidcHistory {
    /// In the order in which they were sent.
    pub requests: Vec<Request>,
    /// The times at which a fault may have ended all grants.
    pub unsettled_ms: BTreeSet<u64>,
    /// A node that could reach no other one, and when.
    pub outage: Option<(u64, Range<u64>)>,
    /// The same for nodes that held a read lease when they were cut off.
    pub cut_off_holders: Vec<(u64, Range<u64>)>,
    /// What has been acknowledged as revoked, in that order.
    pub revoked: Vec<Revoked>,
}

#[derive(Debug, Clone, Copy)]
pub enum Revoked {
    Grant(UserId, SessionId),
    User(UserId),
}

/// One request to one node. Without an answer, its outcome is unknown.
#[derive(Debug, Clone)]
pub struct Request {
    pub flow: usize,
    pub user: usize,
    pub call: Call,
    /// The code or token, if the call has one.
    pub presented: String,
    pub host: u64,
    pub asked_ms: u64,
    /// An answer that does not reach the client still counts for the invariants.
    pub loses_answer: bool,
    pub answer: Option<Answer>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Call {
    /// Everything that the browser does, from the authorization request to the code.
    SignIn,
    Redeem,
    Refresh,
    Introspect,
    Userinfo,
    Revoke,
    /// An administrator disables the user, permanently.
    Disable,
}

#[derive(Debug, Clone)]
pub struct Answer {
    pub at_ms: u64,
    pub reply: Reply,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    Code(String),
    Tokens {
        access: String,
        refresh: String,
    },
    /// Any other success, including an active token.
    Done,
    Inactive,
    Error(ErrorCode),
}

impl OidcHistory {
    /// Returns the request's place.
    pub fn add(&mut self, request: Request) -> usize {
        self.requests.push(request);
        self.requests.len() - 1
    }

    pub fn of(&self, call: Call) -> impl Iterator<Item = &Request> {
        self.requests.iter().filter(move |request| request.call == call)
    }

    /// The other requests with the same call and the same code or token.
    pub fn copies<'a>(&'a self, request: &'a Request) -> impl Iterator<Item = &'a Request> {
        self.of(request.call)
            .filter(|other| other.presented == request.presented && !std::ptr::eq(*other, request))
    }

    /// Whether a copy was sent before this request was answered.
    pub fn is_repeated(&self, request: &Request) -> bool {
        self.copies(request).any(|copy| copy.asked_ms <= request.answered_ms())
    }

    /// The answered refreshes that presented the client's newest token, while nothing can have ended its grant.
    pub fn valid_refreshes(&self) -> impl Iterator<Item = &Request> {
        self.of(Call::Refresh)
            .filter(|request| request.answer.is_some() && self.is_valid(request))
    }

    fn is_valid(&self, refresh: &Request) -> bool {
        let so_far = || {
            self.requests
                .iter()
                .take_while(|it| it.asked_ms <= refresh.answered_ms())
        };
        let of_flow = || so_far().filter(|it| it.flow == refresh.flow);
        let started_ms = of_flow().next().map_or(0, |first| first.asked_ms);
        let newest = of_flow().filter(|it| it.call == Call::Refresh).last();
        // Sign-ins that pile up during an outage can displace the user's oldest session, and its grant with it.
        let sign_ins = so_far().filter(|it| it.call == Call::SignIn && it.user == refresh.user);
        newest.is_some_and(|newest| newest.presented == refresh.presented)
            && sign_ins.count() <= SESSIONS_PER_USER
            && !so_far().any(|it| it.ends_grant_of(refresh))
            && self
                .unsettled_ms
                .range(started_ms..=refresh.answered_ms())
                .next()
                .is_none()
    }

    /// The answered uses of a token that were sent after the end of its grant was acknowledged, each with that end.
    pub fn uses_after_end(&self) -> impl Iterator<Item = (&Request, &Request)> {
        let uses = self
            .requests
            .iter()
            .filter(|it| Call::USES.contains(&it.call) && it.answer.is_some());
        uses.filter_map(|request| {
            let mut ends = self
                .requests
                .iter()
                .filter(|end| end.ends_grant_of(request) && end.has_succeeded());
            Some((request, ends.find(|end| end.answered_ms() <= request.asked_ms)?))
        })
    }

    /// The client's requests that a node received and answered during its outage.
    pub fn without_quorum(&self) -> impl Iterator<Item = &Request> {
        self.requests.iter().filter(|it| {
            let is_during = |(host, time_ms): &(u64, Range<u64>)| {
                it.host == *host && time_ms.contains(&it.asked_ms) && time_ms.contains(&it.answered_ms())
            };
            it.call != Call::Disable && self.outage.as_ref().is_some_and(is_during)
        })
    }

    /// How often each case occurred that an invariant is about.
    pub fn coverage(&self) -> BTreeMap<String, u64> {
        let is_contested = |it: &&Request| {
            it.has_succeeded()
                && self
                    .copies(it)
                    .any(|copy| copy.asked_ms == it.asked_ms && copy.answer.is_some())
        };
        let follows_loss = |it: &&Request| {
            let mut lost = self.copies(it).filter(|copy| copy.loses_answer && copy.has_succeeded());
            lost.any(|copy| copy.host != it.host && copy.answered_ms() <= it.asked_ms)
        };
        let beside_holder = |calls: [Call; 2], is_at_holder: bool| {
            let is_during = |it: &&Request| {
                let mut holders = self.cut_off_holders.iter();
                holders.any(|(host, time_ms)| {
                    (it.host == *host) == is_at_holder
                        && time_ms.contains(&it.asked_ms)
                        && time_ms.contains(&it.answered_ms())
                })
            };
            let successes = self
                .requests
                .iter()
                .filter(|it| calls.contains(&it.call) && it.has_succeeded());
            successes.filter(is_during).count()
        };
        let cases = [
            (
                "Check at a lease holder that is cut off",
                beside_holder([Call::Introspect, Call::Userinfo], true),
            ),
            (
                "Revocation while a lease holder is cut off",
                beside_holder([Call::Revoke, Call::Disable], false),
            ),
            (
                "Redeem at several nodes at once",
                self.of(Call::Redeem).filter(is_contested).count(),
            ),
            (
                "Refresh at several nodes at once",
                self.of(Call::Refresh).filter(is_contested).count(),
            ),
            (
                "Refresh after a lost answer",
                self.valid_refreshes().filter(follows_loss).count(),
            ),
            (
                "Redeem without a quorum",
                self.without_quorum().filter(|it| it.call == Call::Redeem).count(),
            ),
        ];
        let mut counts = BTreeMap::from(cases.map(|(case, count)| (case.to_owned(), count as u64)));
        let late = Vec::from_iter(self.uses_after_end().map(|(request, end)| (request.call, end.call)));
        for call in Call::USES {
            let successes = self.of(call).filter(|it| it.has_succeeded());
            counts.insert(format!("{call:?} accepted"), successes.count() as u64);
            let cut_off = self.without_quorum().filter(|it| it.call == call);
            counts.insert(format!("{call:?} without a quorum"), cut_off.count() as u64);
            for end in [Call::Revoke, Call::Disable] {
                let uses = late.iter().filter(|pair| **pair == (call, end));
                counts.insert(format!("{call:?} after {end:?}"), uses.count() as u64);
            }
        }
        counts
    }
}

impl Request {
    pub fn reply(&self) -> Option<&Reply> {
        Some(&self.answer.as_ref()?.reply)
    }

    pub fn has_succeeded(&self) -> bool {
        self.reply().is_some_and(Reply::is_success)
    }

    pub fn was_refused(&self) -> bool {
        self.reply().is_some_and(Reply::is_refusal)
    }

    /// The maximum if there is no answer.
    fn answered_ms(&self) -> u64 {
        self.answer.as_ref().map_or(u64::MAX, |answer| answer.at_ms)
    }

    fn ends_grant_of(&self, other: &Request) -> bool {
        (self.call == Call::Revoke && self.flow == other.flow)
            || (self.call == Call::Disable && self.user == other.user)
    }
}

impl Call {
    /// The calls that succeed only while a grant holds.
    pub const USES: [Call; 3] = [Call::Refresh, Call::Introspect, Call::Userinfo];
}

impl Reply {
    pub const UNAVAILABLE: Reply = Reply::Error(ErrorCode::TemporarilyUnavailable);

    pub fn is_success(&self) -> bool {
        matches!(self, Reply::Code(_) | Reply::Tokens { .. } | Reply::Done)
    }

    /// Whether it makes a client give up.
    pub fn is_refusal(&self) -> bool {
        !self.is_success() && *self != Reply::UNAVAILABLE
    }
}
