//! What sign-in pages need for risk ratings: the device cookie, and when a session must be rated again.

use std::net::IpAddr;

use data_encoding::BASE64URL_NOPAD;
use quorate_core::plan::{self, LoginContext};
use quorate_core::risk::{Location, SeenBrowser};
use quorate_core::{Configured, RiskPolicyId, SessionRecord, State, site_of};
use zeroize::Zeroizing;

use super::{Session, Sessions, SignIn};
use crate::secret_text::SECRET_BYTES;

impl Sessions {
    /// The device cookie that a browser signs in with, and stores afterwards: the one that it has, or a new one. None
    /// while no risk policy needs it.
    #[must_use]
    pub fn device_cookie(&self, presented: Option<&str>) -> Option<Zeroizing<String>> {
        let presented = presented.filter(|it| it.len() == BASE64URL_NOPAD.encode_len(SECRET_BYTES));
        let new = || BASE64URL_NOPAD.encode(&self.deps.random::<SECRET_BYTES>());
        (RiskPolicyId::count(&self.deps.state()) > 0).then(|| presented.map_or_else(new, str::to_owned).into())
    }

    /// Leaving the cookie out must not be better than presenting an unknown one.
    pub(super) fn seen_browser(&self, entry: &SignIn<'_>) -> SeenBrowser {
        let seen = quorate_risk::browser(entry.user_agent, entry.device_cookie);
        let device = seen.device.or_else(|| Some(self.deps.random_id()));
        SeenBrowser { device, ..seen }
    }

    /// Where an address is, for rules about places.
    #[must_use]
    pub fn location(&self, address: IpAddr) -> Option<Location> {
        self.deps.geography.look_up(address).location.if_known()
    }

    /// Whether a session is enough under the rules for the place that it is now used from.
    pub(super) fn holds_in_place(&self, state: &State, record: &SessionRecord, source: IpAddr) -> bool {
        if !state.has_place_rules() {
            return true;
        }
        let mut moved = record.clone();
        moved
            .proof
            .iter_mut()
            .for_each(|proof| proof.location = self.location(source));
        state.session_holds(&moved, source, self.now_ms())
    }

    /// Whether a session has moved, so that a risk policy has to rate a new login before its client gets another
    /// answer.
    #[must_use]
    pub fn needs_new_login(&self, session: &Session, source: IpAddr) -> bool {
        let state = self.deps.state();
        let moved = state
            .session(session.user.id, session.id)
            .filter(|it| site_of(it.source) != site_of(source));
        let Some(client) = moved.and(state.client(session.client)) else {
            return false;
        };
        let station = source.to_canonical().to_string();
        let context = LoginContext {
            calling_station_id: Some(station.as_bytes()),
            location: self.location(source),
            ..LoginContext::of_user(client, &session.user, self.now_ms())
        };
        plan::risk_policy(&state, &context).is_some_and(|policy| policy.enforces)
    }
}
