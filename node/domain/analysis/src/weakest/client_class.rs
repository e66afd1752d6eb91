//! The clients that an intruder can try, and the places to try each from.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    sync::Arc,
};

use quorate_core::{
    Area, Attribute, AttributeKind, AttributeTest, Cidr, Client, ClientId, ClientKind, CodeKind, Enrolment, Place,
    Portal, PortalId, Rule, State, Strength, User,
    plan::LoginContext,
    risk::{Location, PlaceTest},
};

use crate::{
    classes::alike,
    weakest::{Action, Fix, Step},
};

/// Addresses that stand for the internet, unless a setting names a network that contains them.
const ANYWHERE: [IpAddr; 2] = [
    IpAddr::V4(Ipv4Addr::new(1, 0, 0, 1)),
    IpAddr::V6(Ipv6Addr::new(0x2000, 0, 0, 0, 0, 0, 0, 1)),
];

/// Clients that treat every login alike.
pub(super) struct ClientClass {
    /// The first of them, which stands for all.
    pub client: Arc<Client>,
    pub kind: ClientKind,
    /// The strength that they request.
    pub requested: Option<Strength>,
    pub approaches: Vec<Approach>,
}

/// What a request says about where it comes from.
pub(super) struct Approach {
    /// The narrowest named network that its address is in.
    pub network: Option<Cidr>,
    /// The country, region or autonomous system that its address is in, if a rule names it.
    pub place: Option<PlaceTest>,
    /// The portals that admit its address.
    pub portals: Vec<PortalId>,
    calling_station_id: Option<Box<[u8]>>,
    nas_identifier: Option<Box<[u8]>>,
    attributes: Vec<Attribute>,
}

impl ClientClass {
    /// None unless the client exists and is enabled.
    pub fn of(state: &State, id: ClientId, requested: Option<Strength>) -> Option<Self> {
        let client = state.client(id).filter(|client| client.enabled)?.clone();
        let kind = state.kind_of(&client);
        Some(ClientClass {
            approaches: approaches(state, &client, kind),
            client,
            kind,
            requested,
        })
    }
}

/// The enabled clients of the first state that pass a test, grouped by whether they treat an intruder alike.
pub(super) fn groups<'a>(states: &[&'a State], is_wanted: impl Fn(&Client) -> bool) -> Vec<Vec<&'a Arc<Client>>> {
    let clients = states[0].clients().filter(|client| client.enabled && is_wanted(client));
    alike(states, clients, |state, client| {
        let (entrance, radius) = (&client.entrance, client.radius());
        let reuses_codes = client
            .isolation
            .as_ref()
            .is_some_and(|it| it.level.accepts(CodeKind::Totp));
        let has_own_fix =
            !entrance.trusted.is_empty() || radius.remembers_stations || radius.certificate_alone || reuses_codes;
        (
            (has_own_fix || state.kind_of(client).has_pages()).then_some(client.id),
            entrance.blocked.clone(),
        )
    })
}

/// Whether a login at this client can lead to a new password or token, and so to other clients.
pub(super) fn gives_credentials(state: &State, client: &Client) -> bool {
    state.kind_of(client).controls_accounts() || state.applications_at(client).any(|it| it.enrolment != Enrolment::Off)
}

/// The requests to try at a client: its usual login, and each strength if it can request a step-up in any state.
pub(super) fn requests(states: &[&State], id: ClientId) -> &'static [Option<Strength>] {
    let steps_up = |state: &&State| {
        state.client(id).is_some_and(|client| {
            client.federation.is_some()
                && !client.names_user()
                && state.applications_at(client).any(|it| !it.on_request.is_empty())
        })
    };
    match states.iter().any(steps_up) {
        true => &[None, Some(Strength::MultiFactor), Some(Strength::PhishingResistant)],
        false => &[None],
    }
}

/// One approach for each combination of networks, places and attributes that the client or a rule tells apart.
fn approaches(state: &State, client: &Client, kind: ClientKind) -> Vec<Approach> {
    let rules = Vec::from_iter(state.rules_at(client));
    // The portals through which a browser gets there; none if it needs no portal.
    let portals: Option<Vec<&Arc<Portal>>> = match kind {
        ClientKind::Radius | ClientKind::Ldap | ClientKind::Api | ClientKind::Machine | ClientKind::Console => None,
        ClientKind::LoginPage if state.api_tokens().any(|token| token.client == Some(client.id)) => None,
        ClientKind::LoginPage if state.oauth_clients().any(|agent| agent.client == Some(client.id)) => None,
        ClientKind::LoginPage | ClientKind::ExternalMfa | ClientKind::SecondFactor => {
            Some(state.login_portal(client).into_iter().collect())
        }
        ClientKind::Portal => Some(state.portal_of(client.id).into_iter().collect()),
        ClientKind::Reset => Some(state.portals().collect()),
    };
    let all_portals = || portals.iter().flatten();
    let profiles = all_portals().filter_map(|portal| state.geo_profile(portal.geo_profile?));
    let areas = profiles.flat_map(|profile| profile.allow.iter().chain(&profile.deny));
    let networks = Vec::from_iter(
        (rules.iter().flat_map(|rule| rule.when.networks.iter().copied()))
            .chain(client.entrance.blocked.iter().copied())
            .chain(client.entrance.trusted.iter().map(|trusted| trusted.network))
            .chain(client.networks.iter().copied().filter(|_| kind.has_pages()))
            .chain(areas.filter_map(|area| match area {
                Area::Network(network) => Some(*network),
                Area::Country(_) | Area::Region(_) => None,
            })),
    );
    let places = places(&rules);
    let mut sources = Vec::from_iter(addresses(&networks).map(|(address, network)| (Some(address), network)));
    // Devices need not report an address, and only they send attributes.
    let mut tests: Vec<&[AttributeTest]> = vec![&[]];
    if !kind.has_pages() {
        if networks.is_empty() && places.is_empty() {
            sources.clear();
        }
        sources.push((None, None));
        let of_rules = rules.iter().map(|rule| &*rule.when.attributes);
        tests.extend(of_rules.filter(|tests| !tests.is_empty()));
    }
    let mut approaches = Vec::new();
    for (address, network) in sources {
        let admitting = all_portals().filter(|it| address.is_some_and(|from| admits(state, it, from)));
        let admitting = Vec::from_iter(admitting.map(|portal| portal.id));
        if portals.is_none() || !admitting.is_empty() {
            let named = places.iter().copied().filter(|_| address.is_some());
            for place in [None].into_iter().chain(named.map(Some)) {
                approaches.extend(tests.iter().map(|it| Approach {
                    place,
                    ..Approach::new(address, network, &admitting, it)
                }));
            }
        }
    }
    approaches.sort_by_key(|approach| (approach.network.is_some(), approach.place.is_some()));
    approaches
}

/// One named place for each set of rules that it matches. An address can be in a named country and a named autonomous
/// system at once, but only the first matching rule applies, and one of the two alone leads to the same rule.
fn places(rules: &[&Rule]) -> Vec<PlaceTest> {
    let mut seen = BTreeSet::new();
    let mut places = Vec::from_iter(rules.iter().flat_map(|rule| rule.when.places.iter().copied()));
    places.retain(|place| {
        let location = location_in(*place);
        let matching = rules
            .iter()
            .filter(|rule| rule.when.places.iter().any(|it| it.matches(&location)));
        seen.insert(Vec::from_iter(matching.map(|rule| rule.id)))
    });
    places
}

/// A location that is in this place, and in as few others as possible.
fn location_in(place: PlaceTest) -> Location {
    let (country, regions, asn) = match place {
        PlaceTest::Country(country) => (Some(country), None, None),
        PlaceTest::Region(country, region) => (Some(country), Some([region, 0, 0]), None),
        PlaceTest::Network(asn) => (None, None, Some(asn)),
    };
    Location { country, asn, regions }
}

/// An address for each way of being inside and outside these networks, with the narrowest one that contains it.
/// Networks only nest, so that one decides which others contain it too.
fn addresses(networks: &[Cidr]) -> impl Iterator<Item = (IpAddr, Option<Cidr>)> {
    let edges = networks
        .iter()
        .flat_map(|network| [Some(network.address()), network.next_address()]);
    let mut found = BTreeMap::new();
    for address in ANYWHERE.into_iter().chain(edges.flatten()) {
        let around = networks.iter().copied().filter(|network| network.contains(address));
        found.entry(around.max_by_key(Cidr::prefix)).or_insert(address);
    }
    // Everyone is in a network that has every address.
    let is_narrow = |network: &Cidr| network.prefix() > 0;
    found
        .into_iter()
        .map(move |(network, address)| (address, network.filter(is_narrow)))
}

/// Whether a portal admits an address. An intruder can choose the country, with a VPN.
fn admits(state: &State, portal: &Portal, address: IpAddr) -> bool {
    let Some(id) = portal.geo_profile else {
        return portal.enabled;
    };
    let Some(profile) = state.geo_profile(id).filter(|it| it.enabled && portal.enabled) else {
        return false;
    };
    let codes = profile.allow.iter().filter_map(|area| match area {
        Area::Country(code) | Area::Region(code) => Some(&**code),
        Area::Network(_) => None,
    });
    // ISO 3166 leaves ZZ unassigned, so it stands for all other countries.
    codes.chain(["ZZ"]).any(|code| {
        let place = Place {
            country: code.split('-').next().unwrap_or(code).into(),
            regions: vec![code.into()],
        };
        profile.judge(address, Some(&place)).0
    })
}

impl Approach {
    fn new(address: Option<IpAddr>, network: Option<Cidr>, portals: &[PortalId], tests: &[AttributeTest]) -> Self {
        let mut approach = Approach {
            network,
            place: None,
            portals: portals.to_vec(),
            calling_station_id: address.map(|address| address.to_string().into_bytes().into()),
            nas_identifier: None,
            attributes: Vec::new(),
        };
        for AttributeTest { kind, value } in tests {
            // The first filling of the pattern that is a value of this attribute.
            let fillings = ["1", "1.1", "1.1.1", "1.1.1.1", ":1", "::1"];
            let filled = |any| kind.value(&value.replace('?', "1").replace('*', any));
            let value = fillings.into_iter().find_map(filled);
            match kind {
                AttributeKind::CallingStationId => approach.calling_station_id = value,
                AttributeKind::NasIdentifier => approach.nas_identifier = value,
                &kind => approach.attributes.extend(value.map(|value| Attribute { kind, value })),
            }
        }
        approach
    }

    pub fn step(&self, action: Action, fix: Option<Fix>) -> Step {
        Step {
            action,
            network: self.network,
            place: self.place,
            fix,
        }
    }

    /// A login of this user by this approach.
    pub fn question<'a>(&'a self, client: &'a Client, user: &'a User, now_ms: u64) -> LoginContext<'a> {
        LoginContext {
            calling_station_id: self.calling_station_id.as_deref(),
            nas_identifier: self.nas_identifier.as_deref(),
            attributes: &self.attributes,
            location: self.place.map(location_in),
            ..LoginContext::of_user(client, user, now_ms)
        }
    }
}
