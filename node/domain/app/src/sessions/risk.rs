//! What sign-in pages need for risk ratings: the device cookie, and where an address is.

use std::net::IpAddr;

use data_encoding::BASE64URL_NOPAD;
use quorate_core::risk::{Location, SeenBrowser};
use quorate_core::{Configured, RiskPolicyId};
use zeroize::Zeroizing;

use super::{Sessions, SignIn};
use crate::clients::secret_text::SECRET_BYTES;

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
}
