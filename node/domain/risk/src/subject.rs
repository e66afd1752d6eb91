//! A login, together with the part of its user's history that its policy may rely on.

use quorate_core::{
    RiskPolicyId,
    risk::{Feature, History, Known, ListKind, RiskModel, SeenAddress, SeenBrowser, Sighting, Site},
};

use crate::{Login, points};

pub struct Subject<'a> {
    pub model: &'a RiskModel,
    pub login: &'a Login,
    pub sighting: Sighting,
    pub history: Option<&'a History>,
    policy: RiskPolicyId,
}

impl<'a> Subject<'a> {
    pub fn new(model: &'a RiskModel, policy: RiskPolicyId, login: &'a Login) -> Self {
        let info = login.info;
        // Every list but the operator's own names addresses that can be far from their users.
        let is_remote = info.lists.iter().any(|kind| kind != ListKind::Hostile);
        let address = login.address.map(|address| SeenAddress {
            site: Site::of(address),
            asn: info.location.asn,
            country: info.location.country,
            coordinates: info.coordinates.filter(|_| !is_remote),
        });
        Subject {
            model,
            login,
            sighting: Sighting {
                address,
                browser: login.browser,
            },
            history: login.user.and_then(|user| model.history(user)),
            policy,
        }
    }

    /// The most recent one comes first.
    pub fn addresses(&self) -> impl Iterator<Item = &'a Known<SeenAddress>> + Clone {
        let all = self.history.map_or(&[][..], |it| &it.addresses);
        all.iter().filter(|it| it.counts_for(self.policy, self.login.now_ms))
    }

    pub fn browsers(&self) -> impl Iterator<Item = &'a Known<SeenBrowser>> + Clone {
        let all = self.history.map_or(&[][..], |it| &it.browsers);
        all.iter().filter(|it| it.counts_for(self.policy, self.login.now_ms))
    }

    pub fn known_address(&self) -> Option<&'a Known<SeenAddress>> {
        let site = self.sighting.address?.site;
        self.addresses().find(|it| it.seen.site == site)
    }

    /// The user's browser that has this login's device cookie.
    pub fn known_device(&self) -> Option<&'a Known<SeenBrowser>> {
        let device = self.device()?;
        self.browsers().find(|it| it.seen.device == Some(device))
    }

    pub fn device(&self) -> Option<u64> {
        self.login.browser?.device
    }

    /// How many logins the user has completed on this device; none if it is unknown. Without a device cookie, as with
    /// RADIUS, the address stands for the device.
    pub fn logins_on_device(&self) -> Option<u16> {
        match self.device() {
            Some(_) => self.known_device().map(|it| it.logins),
            None => self.known_address().map(|it| it.logins),
        }
    }

    /// The number of users at an address, if they are enough to make it an office or a company VPN.
    pub fn colleagues_at(&self, site: Site) -> Option<u32> {
        Some(self.model.usage(Feature::address(site)).users).filter(|users| *users >= points::COLLEAGUES)
    }

    pub fn is_listed(&self, kind: ListKind) -> bool {
        self.login.info.lists.contains(kind)
    }
}
