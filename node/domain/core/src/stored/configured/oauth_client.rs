//! OAuth clients: programs that get access tokens for Quorate's own API.

use std::net::IpAddr;

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, duration, flag, labels, list, name_or_id, number, text},
    federation::SecretDigests,
    limits,
    stored::{
        configured::{Behavior, ClientId, ConfiguredKind, Places, PortalId, Record, Reference, ScopeId, Settings},
        permissions::Permission,
        records::{Cidr, ClientKind, Role},
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// An OAuth client.
    OauthClientId,
    "oauth-"
);

/// An OAuth client. Disabling it permanently voids its access tokens.
pub type OauthClient = Record<OauthClientId, OauthClientSettings>;

/// Exactly one of `role`, `client` and `portal` is set.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct OauthClientSettings {
    /// Unique among OAuth clients.
    #[n(0)]
    pub name: Box<str>,
    /// For an agent that administers Quorate.
    #[n(1)]
    pub role: Option<Role>,
    /// For an agent that has logins verified, as this API client.
    #[n(2)]
    pub client: Option<ClientId>,
    /// For a user client: its users sign in, and manage their factors, under the rules of this portal.
    #[n(3)]
    pub portal: Option<PortalId>,
    #[n(4)]
    pub secrets: SecretDigests,
    /// The operation IDs that its tokens are limited to; empty for no further limit.
    #[n(5)]
    pub endpoints: Box<[Box<str>]>,
    /// Where it may send requests from; empty for anywhere.
    #[n(6)]
    pub networks: Box<[Cidr]>,
    #[n(7)]
    pub token_lifetime_ms: u64,
    /// At each node; 0 for no limit.
    #[n(8)]
    pub requests_per_second: u32,
    /// The scopes that limit its role, sorted; none for no limit. These are not the scopes of OAuth.
    #[n(9)]
    pub scopes: Option<Box<[ScopeId]>>,
}

impl Default for OauthClientSettings {
    fn default() -> Self {
        Self {
            name: Box::default(),
            role: None,
            client: None,
            portal: None,
            secrets: SecretDigests::default(),
            endpoints: Box::default(),
            networks: Box::default(),
            token_lifetime_ms: limits::DEFAULT_ACCESS_TOKEN_MS,
            requests_per_second: 100,
            scopes: None,
        }
    }
}

impl OauthClientSettings {
    pub fn asks_from(&self, source: IpAddr) -> bool {
        self.networks.is_empty() || self.networks.iter().any(|network| network.contains(source))
    }
}

impl Settings for OauthClientSettings {
    const WHAT: &'static str = "OAuth client";
    const PERMISSION: Permission = Permission::ManageApiTokens;
    const PLACES: Places = Places::new(1, 2, Some(3));

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        self.scopes.as_ref().map_or(Level::FIRST, |_| Level::FOURTH)
    }

    fn check(&self, state: &State) -> Violations {
        let (mut found, at) = (Violations::default(), |name: &'static str| Field::Settings.named(name));
        found.name::<OauthClientId>(&self.name);
        match (self.role, self.client, self.portal) {
            (None, None, None) => found.add(at("role"), msg::is_missing(), None),
            (Some(Role::User), None, None) => found.add(
                at("role"),
                msg::user_role_has_no_permissions(),
                msg::choose_role_or_portal(),
            ),
            (None, Some(id), None) if !state.client_kind(id).is_some_and(ClientKind::takes_api_tokens) => {
                found.add(at("client"), msg::is_not_an_api_client(), msg::choose_api_client())
            }
            (None, None, Some(id)) if state.portal(id).is_none() => {
                found.add(at("portal"), msg::does_not_exist(), None)
            }
            (_, None, None) | (None, _, None) | (None, None, _) => {}
            (Some(_), _, _) => found.add(
                at("role"),
                msg::cannot_be_combined("client, portal"),
                msg::set_only_one(),
            ),
            _ => found.add(at("client"), msg::cannot_be_combined("portal"), msg::set_only_one()),
        }
        found.scopes_of_program(self.scopes.as_deref(), self.role.unwrap_or_default(), state);
        self.secrets.check(&mut found);
        found.count(at("endpoints"), self.endpoints.len(), limits::OAUTH_ENDPOINTS);
        found.networks(Field::Networks, self.networks.iter());
        found.within(
            at("token_lifetime_ms"),
            self.token_lifetime_ms,
            limits::ACCESS_TOKEN_MS,
            msg::use_range_ms,
        );
        found
    }
}

impl Behavior for OauthClientId {
    const MAX_COUNT: usize = limits::OAUTH_CLIENTS;
    const LEVEL: Level = Level::THIRD;
    const REFERENCES: &'static [Reference<Self>] = &[
        (ConfiguredKind::Client, |settings, id| {
            settings.client == Some(ClientId(id))
        }),
        (ConfiguredKind::Portal, |settings, id| {
            settings.portal == Some(PortalId(id))
        }),
        (ConfiguredKind::Scope, |settings, id| {
            settings.scopes.as_ref().is_some_and(|it| it.contains(&ScopeId(id)))
        }),
    ];

    fn audit_values(record: &OauthClient, state: &State, values: &mut Values) {
        let OauthClientSettings {
            name,
            role,
            client,
            portal,
            secrets,
            endpoints,
            networks,
            token_lifetime_ms,
            requests_per_second,
            scopes,
        } = &record.settings;
        values.put("name", text(name));
        values.put("enabled", flag(record.enabled));
        values.put("role", role.and_then(|role| labels([role.into_str()])));
        values.scopes(state, scopes.as_deref());
        values.put("client", list(client.map(|id| name_or_id(state, id))));
        values.put("portal", list(portal.map(|id| name_or_id(state, id))));
        secrets.audit_values(values);
        values.put("endpoints", list(endpoints));
        values.put("networks", list(networks));
        values.put("token_lifetime_ms", duration(*token_lifetime_ms));
        values.put("requests_per_second", number(*requests_per_second));
    }
}
