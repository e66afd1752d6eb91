//! Notices to users about an accepted login from a new place.
//!
//! The link in a notice grants nothing: it opens a page of a portal, for which the user has to sign in. Notices have
//! limits of their own, so they need no log entry and never use up the messages for login codes.
//!
//! Caveat: each node counts in memory. Like all notices, these are lost if the node stops before it has sent them.

use std::collections::HashMap;

use quorate_core::command::Evaluation;
use quorate_core::risk::Site;
use quorate_core::{Channel, Domain, State, User, UserId};
use zeroize::Zeroizing;

use super::Courier;
use super::notices::log_unsent;
use crate::limits;
use crate::ports::{Message, NewPlace, SendReason};
use crate::users::address;

impl Courier {
    /// Notifies the user in the background, if this accepted login is from a new place and its risk policy says so.
    pub(crate) fn notify_of_new_place(&self, login: &Evaluation) {
        let Some((user, site, notice)) = self.new_place_notice(login) else {
            return;
        };
        let counted = self
            .new_places
            .lock()
            .count(user, site, notice.channel, self.deps.now_ms());
        match counted {
            Counted::New => self.enqueue(notice),
            Counted::Repeated => {}
            Counted::OverLimit => log_unsent(&notice, "the daily limit was reached"),
        }
    }

    fn new_place_notice(&self, login: &Evaluation) -> Option<(UserId, Site, Message)> {
        let rating = login.facts.rating.as_ref().filter(|it| it.is_from_new_place())?;
        let state = self.deps.state();
        state
            .risk_policy(rating.policy)
            .filter(|it| it.enforces && it.notifies)?;
        let (user, client) = (state.user(login.user?.0)?, state.client(login.client)?);
        let (channel, address) = self.recipient(&state, user)?;
        let portal = state.portal_of(client.id).or_else(|| state.login_portal(client));
        let portal = portal.filter(|it| it.enabled).or_else(|| state.first_portal());
        let seen = rating.sighting.address?;
        let place = NewPlace {
            at_ms: login.received_ms,
            site: seen.site,
            country: seen.country,
            browser: rating.sighting.browser.map(|it| it.agent).unwrap_or_default(),
            link: portal.map(|portal| format!("{}/new-login/{}", portal.url, login.received_ms)),
        };
        let notice = Message {
            client: client.name.to_string(),
            ..self.notice_to(user, channel, address, SendReason::NewPlace(place))
        };
        Some((user.id, seen.site, notice))
    }

    /// The user's email address, or otherwise the mobile number, if a gateway serves it.
    fn recipient(&self, state: &State, user: &User) -> Option<(Channel, Zeroizing<String>)> {
        let is_served = self.deps.notifier.reach(&Vec::from_iter(state.gateways().cloned()));
        [Channel::Email, Channel::Sms].into_iter().find_map(|channel| {
            let mut addresses = self.addresses_of(state, user, channel).into_iter();
            Some((
                channel,
                addresses.find(|address| is_served(Domain::of(user), channel, address))?,
            ))
        })
    }

    /// The addresses of active tokens, and then the directory's, unless a token with that address is blocked.
    pub(super) fn addresses_of(&self, state: &State, user: &User, channel: Channel) -> Vec<Zeroizing<String>> {
        let now_ms = self.deps.now_ms();
        let (mut active, mut inactive) = (Vec::new(), Vec::new());
        for token in state.tokens_of(user.id).filter(|it| it.kind.channel() == Some(channel)) {
            match token.active_at(now_ms) {
                true => active.extend(self.address(token)),
                false => inactive.extend(self.address(token)),
            }
        }
        let country = address::directory_country(&*self.deps.directories, state, user);
        let listed = user.listed_address(channel, now_ms);
        let listed = listed.and_then(|listed| address::normal(channel, listed, &country));
        active.extend(listed.map(Zeroizing::new).filter(|it| !inactive.contains(it)));
        active
    }
}

/// The notices that this node has queued on one day, in UTC.
#[derive(Default)]
pub(super) struct DailyCount {
    day: u64,
    sites: HashMap<UserId, Vec<Site>>,
    sms: usize,
}

#[derive(Debug, PartialEq, Eq)]
enum Counted {
    New,
    /// The user has been told about this address. A place stays new if the model does not learn from its logins.
    Repeated,
    OverLimit,
}

impl DailyCount {
    fn count(&mut self, user: UserId, site: Site, channel: Channel, now_ms: u64) -> Counted {
        let day = now_ms / 86_400_000;
        if day != self.day {
            *self = Self { day, ..Self::default() };
        }
        let (sites, sms) = (
            self.sites.entry(user).or_default(),
            self.sms + usize::from(channel == Channel::Sms),
        );
        if sites.contains(&site) {
            return Counted::Repeated;
        }
        if sites.len() >= limits::NEW_PLACE_NOTICES_PER_USER || sms > limits::NEW_PLACE_SMS_PER_NODE {
            return Counted::OverLimit;
        }
        sites.push(site);
        self.sms = sms;
        Counted::New
    }
}

#[cfg(test)]
mod tests {
    use super::Counted::{New, OverLimit, Repeated};
    use super::*;

    #[test]
    fn a_user_is_told_about_three_addresses_a_day() {
        let mut daily = DailyCount::default();
        let counted = [1, 1, 2, 3, 4].map(|site| daily.count(UserId(1), Site(site), Channel::Email, 0));
        assert_eq!(counted, [New, Repeated, New, New, OverLimit]);
        assert_eq!(daily.count(UserId(2), Site(4), Channel::Email, 0), New);
        assert_eq!(daily.count(UserId(1), Site(4), Channel::Email, 86_400_000), New);
    }

    #[test]
    fn the_limit_for_sms_does_not_stop_email() {
        let mut daily = DailyCount::default();
        let sent = (1..1_000).filter(|user| daily.count(UserId(*user), Site(1), Channel::Sms, 0) == New);
        assert_eq!(sent.count(), limits::NEW_PLACE_SMS_PER_NODE);
        assert_eq!(daily.count(UserId(0), Site(1), Channel::Email, 0), New);
    }
}
