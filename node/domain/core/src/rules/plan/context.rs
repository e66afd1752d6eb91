//! The input of a plan: one login, before anything about it is judged.

use std::net::{IpAddr, Ipv4Addr};

use crate::{
    login::Request,
    machine::ADFS_LOGON,
    risk::{Location, Rating},
    stored::{
        configured::Client,
        records::{
            Attribute, AttributeKind, DeviceClaim, Evaluation, LoginFacts, NetworkLogin, SsoClaim, Station, Strength,
            Trusted, User, UserName,
        },
    },
    values::level::{Level, LevelRule},
};

/// A login, as far as rules look at it. All of it travels with the verdict, so every node makes the same plan.
#[derive(Clone, Copy)]
pub struct LoginContext<'a> {
    pub client: &'a Client,
    /// The user; none if no user has the name.
    pub user: Option<&'a User>,
    /// The canonical name; none if the input cannot be made canonical.
    pub name: Option<&'a UserName>,
    /// Calling-Station-Id, as received.
    pub calling_station_id: Option<&'a [u8]>,
    /// NAS-Identifier, as received.
    pub nas_identifier: Option<&'a [u8]>,
    /// Other attributes that rules can match.
    pub attributes: &'a [Attribute],
    /// What a browser presents to identify itself as a device.
    pub device: Option<DeviceClaim>,
    /// The single sign-on session that a browser presents.
    pub sso: Option<SsoClaim>,
    /// The strength that the client requests. A portal requests one if the user arrives with an invitation.
    pub requested: Option<Strength>,
    /// Where the user's address is, as the receiving node has looked it up.
    pub location: Option<Location>,
    /// The rating of the login. Without one, no risk policy applies.
    pub rating: Option<&'a Rating>,
    /// What the RADIUS method has established.
    pub network: Option<&'a NetworkLogin>,
    /// The time, in ms since 1970.
    pub now_ms: u64,
}

impl<'a> LoginContext<'a> {
    /// For a request whose user was looked up.
    pub fn of_request(client: &'a Client, user: Option<&'a User>, request: &'a Request, now_ms: u64) -> Self {
        LoginContext {
            client,
            user,
            name: user.map(|user| &user.name).or(request.user.as_ref()),
            calling_station_id: request.calling_station_id.as_deref(),
            nas_identifier: request.nas_identifier.as_deref(),
            attributes: &request.attributes,
            location: request.location,
            rating: request.rating.as_deref(),
            network: request.network.as_deref(),
            device: request.browser.and_then(|browser| browser.device),
            sso: request.browser.and_then(|browser| browser.sso),
            requested: request.browser.and_then(|browser| browser.requested),
            now_ms,
        }
    }

    /// For a proposed verdict.
    pub(crate) fn of_verdict(client: &'a Client, user: Option<&'a User>, judged: &'a Evaluation, now_ms: u64) -> Self {
        let name = user.map(|user| &user.name).or(judged.absent.as_ref());
        LoginContext {
            device: judged.browser.and_then(|browser| browser.device),
            sso: judged.browser.and_then(|browser| browser.sso),
            requested: judged.browser.and_then(|browser| browser.requested),
            ..Self::of_facts(client, user, name, &judged.facts, now_ms)
        }
    }

    /// For a login of which nothing is known but its client.
    pub fn of_client(client: &'a Client, now_ms: u64) -> Self {
        LoginContext {
            client,
            user: None,
            name: None,
            calling_station_id: None,
            nas_identifier: None,
            attributes: &[],
            location: None,
            rating: None,
            network: None,
            device: None,
            sso: None,
            requested: None,
            now_ms,
        }
    }

    /// For a login of which nothing is known but its user.
    pub fn of_user(client: &'a Client, user: &'a User, now_ms: u64) -> Self {
        LoginContext {
            user: Some(user),
            name: Some(&user.name),
            ..Self::of_client(client, now_ms)
        }
    }

    /// For a login in the audit, without its device.
    pub fn of_facts(
        client: &'a Client,
        user: Option<&'a User>,
        name: Option<&'a UserName>,
        facts: &'a LoginFacts,
        now_ms: u64,
    ) -> Self {
        LoginContext {
            client,
            user,
            name,
            calling_station_id: facts.calling_station_id.as_deref(),
            nas_identifier: facts.nas_identifier.as_deref(),
            attributes: &facts.attributes,
            location: facts.location,
            rating: facts.rating.as_deref(),
            network: facts.network.as_deref(),
            device: None,
            sso: None,
            requested: None,
            now_ms,
        }
    }

    /// Whether the client has checked the password of this login.
    pub(crate) fn client_checks_password(&self, level: Level) -> bool {
        self.client.checks_password() && !self.hides_password_from_client(level)
    }

    /// Whether a static code is not enough, because AD FS reports every accept as MFA.
    pub(crate) fn is_reported_as_mfa(&self, level: Level) -> bool {
        let is_adfs = |it: &Attribute| {
            it.kind == AttributeKind::NasPortId && it.value.eq_ignore_ascii_case(ADFS_LOGON.as_bytes())
        };
        self.client.machines.is_some() && level.has(LevelRule::MfaByKinds) && self.attributes.iter().any(is_adfs)
    }

    /// Whether the client is passcode-only, although its device cannot see into this login's tunnel.
    pub(crate) fn hides_password_from_client(&self, level: Level) -> bool {
        let is_tunnelled = self.network.is_some_and(|it| it.method.is_tunnelled());
        is_tunnelled && self.client.modes.passcode_only && level.has(LevelRule::TunnelledPasswords)
    }

    /// The user's own address: Calling-Station-Id if it is an address, otherwise Framed-IP-Address. The source address
    /// of the packet is the client's and says nothing about the user.
    ///
    /// If Calling-Station-Id cannot be read, the address is unknown: Framed-IP-Address may be one that the client
    /// assigns, inside a network that it trusts.
    pub fn address(&self, level: Level) -> Option<IpAddr> {
        if !level.has(LevelRule::StationFormats) {
            return self.address_by_first_level();
        }
        match self.calling_station_id.map(Station::read) {
            Some(Station::Address(address)) => Some(address),
            Some(Station::Unreadable) => None,
            Some(Station::Mac | Station::Telephone) | None => self.framed_address(),
        }
    }

    /// Reads only an address with nothing else around it than blanks.
    fn address_by_first_level(&self) -> Option<IpAddr> {
        let text = self.calling_station_id.and_then(|bytes| str::from_utf8(bytes).ok());
        let calling: Option<IpAddr> = text.and_then(|text| text.trim().parse().ok());
        Some(calling.or_else(|| self.framed_address())?.to_canonical())
    }

    /// The client's trusted network that contains the user's address.
    pub(super) fn trusted(&self, level: Level) -> Option<&'a Trusted> {
        let address = self.address(level)?;
        let mut trusted = self.client.entrance.trusted.iter();
        trusted.find(|trusted| trusted.network.contains(address))
    }

    /// Ignores the two highest addresses, which ask for an address to be assigned (RFC 2865, section 5.8).
    fn framed_address(&self) -> Option<IpAddr> {
        let octets: [u8; 4] = self.attribute(AttributeKind::FramedIpAddress)?.try_into().ok()?;
        let address = Ipv4Addr::from(octets);
        (address < Ipv4Addr::new(255, 255, 255, 254)).then_some(IpAddr::V4(address))
    }

    /// An attribute of the request.
    pub(crate) fn attribute(&self, kind: AttributeKind) -> Option<&'a [u8]> {
        match kind {
            AttributeKind::CallingStationId => self.calling_station_id,
            AttributeKind::NasIdentifier => self.nas_identifier,
            kind => {
                let found = self.attributes.iter().find(|attribute| attribute.kind == kind);
                found.map(|attribute| &*attribute.value)
            }
        }
    }
}
