//! The settings of clients that use OpenID Connect.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use super::{Scope, Scopes, at, urls};
use crate::{
    audit::values::{Values, duration, flag, hidden, labels, list, name_or_id, number, text},
    limits,
    stored::{
        configured::{ClientId, PortalId, SigningAlgorithm},
        state::State,
        violation::Violations,
    },
    values::{ids::Fingerprint, level::Level},
};

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct OidcSettings {
    #[n(0)]
    pub redirect_uris: Box<[Box<str>]>,
    #[n(1)]
    pub post_logout_redirect_uris: Box<[Box<str>]>,
    #[n(2)]
    pub backchannel_logout_uri: Option<Box<str>>,
    #[n(3)]
    pub authentication: ClientAuthentication,
    #[n(4)]
    pub secrets: SecretDigests,
    /// The client's public keys, as a JSON Web Key Set.
    #[n(5)]
    pub jwks: Option<Box<str>>,
    /// Where the client publishes them instead.
    #[n(6)]
    pub jwks_uri: Option<Box<str>>,
    /// For ID tokens and logout tokens.
    #[n(7)]
    pub algorithm: SigningAlgorithm,
    /// The lifetime of access tokens and ID tokens.
    #[n(8)]
    pub token_lifetime_ms: u64,
    /// The lifetime of a grant with the scope `offline_access`, which outlasts its session; 0 if that is not allowed.
    #[n(9)]
    pub offline_ms: u64,
    #[n(10)]
    pub device_flow: bool,
    /// Its `client_id`, if that is not the ID of the client. Unique among clients.
    #[n(11)]
    pub client_id: Option<Box<str>>,
    /// For requests that do not say what they want; none instead of an empty set. See [`OidcSettings::released`].
    #[n(12)]
    pub default_scopes: Option<Scopes>,
    /// The other clients that may introspect its access tokens; none instead of an empty list.
    #[n(13)]
    pub introspected_by: Option<Box<[ClientId]>>,
    /// Whether it can get access tokens that stand for no user.
    #[cbor(n(14), skip_if = "crate::values::codec::is_false")]
    pub client_credentials: bool,
    /// Whether a client assertion can be used until it expires (OpenID Connect Core, section 9).
    #[cbor(n(15), skip_if = "crate::values::codec::is_false")]
    pub reusable_assertions: bool,
    /// For claims whose rules name no type: whether a single `if_group` rule gives a text, and an empty list is sent.
    #[cbor(n(16), skip_if = "crate::values::codec::is_false")]
    pub typed_claims: bool,
}

/// How a client proves its identity at the token endpoint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ClientAuthentication {
    #[n(0)]
    Secret,
    #[n(1)]
    PrivateKeyJwt,
    /// A public client, which must use PKCE.
    #[n(2)]
    None,
}

/// The digests of a client's secrets, the newest last. The secrets are random, so their digests reveal nothing.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(transparent)]
pub struct SecretDigests(#[n(0)] pub Vec<Fingerprint>);

/// Microsoft Entra ID, which checks the first factor itself and uses Quorate as an external MFA method.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct EntraSettings {
    #[n(0)]
    pub tenant_id: Box<str>,
    /// The ID of the app registration, which is the audience of Entra's hints.
    #[n(1)]
    pub app_id: Box<str>,
    /// The origin of Entra's sign-in, which differs in national clouds.
    #[n(2)]
    pub authority: Box<str>,
}

impl EntraSettings {
    /// Where Entra publishes the keys that sign its hints.
    #[must_use]
    pub fn keys_url(&self) -> String {
        format!("{}/{}/discovery/v2.0/keys", self.authority, self.tenant_id)
    }
}

impl Default for OidcSettings {
    fn default() -> Self {
        Self {
            redirect_uris: Box::default(),
            post_logout_redirect_uris: Box::default(),
            backchannel_logout_uri: None,
            authentication: ClientAuthentication::Secret,
            secrets: SecretDigests::default(),
            jwks: None,
            jwks_uri: None,
            algorithm: SigningAlgorithm::Rs256,
            token_lifetime_ms: limits::DEFAULT_ACCESS_TOKEN_MS,
            offline_ms: 0,
            device_flow: false,
            client_id: None,
            default_scopes: None,
            introspected_by: None,
            client_credentials: false,
            reusable_assertions: false,
            typed_claims: false,
        }
    }
}

impl OidcSettings {
    /// The settings of a new client.
    pub fn initial(level: Level) -> Self {
        let is_fourth = level >= Level::FOURTH;
        Self {
            default_scopes: is_fourth.then(|| Scopes::from_iter([Scope::Openid, Scope::Profile, Scope::Email])),
            typed_claims: is_fourth,
            ..Self::default()
        }
    }

    /// The scopes that decide what a token reveals. A default `openid` always counts, so that plain OAuth clients can
    /// use the userinfo endpoint. The other default scopes count if the token has no scope that selects claims.
    pub fn released(&self, granted: Scopes) -> Scopes {
        let selects_claims = |scope| matches!(scope, Scope::Profile | Scope::Email | Scope::Phone);
        let has_selected = granted.iter().any(selects_claims);
        let defaults = self.default_scopes.unwrap_or_default().iter();
        let added = defaults.filter(|scope| *scope == Scope::Openid || !has_selected);
        granted.iter().chain(added).collect()
    }

    pub fn is_introspected_by(&self, other: ClientId) -> bool {
        self.introspected_by.iter().flatten().any(|id| *id == other)
    }

    pub(super) fn needs_fourth_level(&self) -> bool {
        self.client_id.is_some()
            || self.default_scopes.is_some()
            || self.introspected_by.is_some()
            || self.client_credentials
            || self.reusable_assertions
            || self.typed_claims
    }

    pub(super) fn check(&self, portal: Option<PortalId>, state: &State) -> Violations {
        let mut found = Violations::default();
        self.check_client_id(&mut found);
        self.check_introspection(portal, state, &mut found);
        if self.client_credentials && self.authentication == ClientAuthentication::None {
            found.add(at("client_credentials"), msg::is_not_for_public_clients(), None);
        }
        if self.redirect_uris.is_empty() && !self.device_flow && !self.client_credentials {
            found.add(at("redirect_uris"), msg::is_missing(), None);
        }
        found.urls("redirect_uris", &self.redirect_uris, urls::is_redirect_uri);
        found.urls(
            "post_logout_redirect_uris",
            &self.post_logout_redirect_uris,
            urls::is_redirect_uri,
        );
        found.urls("backchannel_logout_uri", &self.backchannel_logout_uri, urls::is_https);
        found.urls("jwks_uri", &self.jwks_uri, urls::is_https);
        match (&self.jwks, &self.jwks_uri) {
            (None, None) if self.authentication == ClientAuthentication::PrivateKeyJwt => {
                found.add(at("jwks"), msg::is_missing(), msg::use_public_key_set())
            }
            (Some(_), Some(_)) => found.add(at("jwks"), msg::cannot_be_combined("jwks_uri"), msg::set_only_one()),
            (Some(jwks), _) if jwks.len() > limits::PEER_KEYS_BYTES => {
                found.add(at("jwks"), msg::is_larger_than(limits::PEER_KEYS_BYTES), None)
            }
            _ => {}
        }
        self.secrets.check(&mut found);
        found.within(
            at("token_lifetime_ms"),
            self.token_lifetime_ms,
            limits::ACCESS_TOKEN_MS,
            msg::use_range_ms,
        );
        found.within(
            at("offline_ms"),
            self.offline_ms,
            limits::OFFLINE_GRANT_MS,
            msg::use_range_ms,
        );
        found
    }

    /// HTTP Basic authentication may or may not percent-encode the ID, so it must not have a `%`.
    fn check_client_id(&self, found: &mut Violations) {
        let Some(id) = &self.client_id else { return };
        found.text(at("client_id"), id);
        if id.parse::<ClientId>().is_ok() {
            found.add(at("client_id"), msg::looks_like_id(), None);
        } else if !id.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'%') {
            found.add(at("client_id"), msg::has_invalid_characters(), msg::use_client_id());
        }
    }

    fn check_introspection(&self, portal: Option<PortalId>, state: &State, found: &mut Violations) {
        let others = self.introspected_by.as_deref().unwrap_or_default();
        found.count(at("introspected_by"), others.len(), limits::INTROSPECTING_CLIENTS);
        let is_usable = |id: &ClientId| {
            let other = state.client(*id).filter(|other| other.portal == portal);
            other
                .and_then(|other| other.oidc())
                .is_some_and(|it| it.authentication != ClientAuthentication::None)
        };
        if !others.iter().all(is_usable) {
            found.add(at("introspected_by"), msg::has_invalid_value(), msg::use_oidc_clients());
        }
    }

    pub(super) fn audit_values(&self, state: &State, values: &mut Values) {
        let Self {
            redirect_uris,
            post_logout_redirect_uris,
            backchannel_logout_uri,
            authentication,
            secrets,
            jwks,
            jwks_uri,
            algorithm,
            token_lifetime_ms,
            offline_ms,
            device_flow,
            client_id,
            default_scopes,
            introspected_by,
            client_credentials,
            reusable_assertions,
            typed_claims,
        } = self;
        values.put("oidc.redirect_uris", list(redirect_uris));
        values.put("oidc.post_logout_redirect_uris", list(post_logout_redirect_uris));
        values.put("oidc.backchannel_logout_uri", list(backchannel_logout_uri));
        values.put("oidc.authentication", labels([authentication.into_str()]));
        secrets.audit_values(values);
        values.put("oidc.jwks", jwks.as_deref().and_then(hidden));
        values.put("oidc.jwks_uri", list(jwks_uri));
        values.put("oidc.algorithm", text(algorithm.into_str()));
        values.put("oidc.token_lifetime_ms", duration(*token_lifetime_ms));
        values.put("oidc.offline_ms", duration(*offline_ms));
        values.put("oidc.device_flow", flag(*device_flow));
        values.put("oidc.client_id", list(client_id));
        values.put("oidc.default_scopes", list(default_scopes));
        let others = introspected_by.iter().flatten().map(|id| name_or_id(state, *id));
        values.put("oidc.introspected_by", list(others));
        // Earlier levels have no such values, and their audit records must keep their bytes.
        for (name, is_on) in [
            ("oidc.client_credentials", client_credentials),
            ("oidc.reusable_assertions", reusable_assertions),
            ("oidc.typed_claims", typed_claims),
        ] {
            values.put(name, flag(true).filter(|_| *is_on));
        }
    }
}

impl SecretDigests {
    pub fn rotate(&mut self, new: Fingerprint, keeps_current: bool) {
        self.0.retain(|_| keeps_current);
        self.0.push(new);
    }

    /// Keeps only the newest secret.
    pub fn retire_previous(&mut self) {
        self.0 = Vec::from_iter(self.0.pop());
    }

    pub(crate) fn check(&self, found: &mut Violations) {
        if self.0.len() > limits::OAUTH_SECRETS {
            found.add(
                at("secrets"),
                msg::has_more_entries_than(limits::OAUTH_SECRETS),
                msg::retire_secrets_first(),
            );
        }
    }

    pub(crate) fn audit_values(&self, values: &mut Values) {
        values.put(
            "client_secret",
            self.0
                .last()
                .and_then(|digest| hidden(&data_encoding::HEXLOWER.encode(&digest.0))),
        );
        values.put("valid_secrets", number(self.0.len() as u64));
    }
}

impl Default for EntraSettings {
    fn default() -> Self {
        Self {
            tenant_id: Box::default(),
            app_id: Box::default(),
            authority: "https://login.microsoftonline.com".into(),
        }
    }
}

impl EntraSettings {
    pub(super) fn check(&self) -> Violations {
        let mut found = Violations::default();
        for (name, id) in [("tenant_id", &self.tenant_id), ("app_id", &self.app_id)] {
            let is_hex = id.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f' | b'-'));
            if !is_hex || id.split('-').map(str::len).ne([8, 4, 4, 4, 12]) {
                found.add(at(name), msg::is_missing_or_malformed(), None);
            }
        }
        if crate::stored::records::host_of(&self.authority).is_none() {
            found.add(at("authority"), msg::is_invalid(), msg::use_origin());
        }
        found
    }

    pub(super) fn audit_values(&self, values: &mut Values) {
        let Self {
            tenant_id,
            app_id,
            authority,
        } = self;
        values.put("entra.tenant_id", text(tenant_id));
        values.put("entra.app_id", text(app_id));
        values.put("entra.authority", text(authority));
    }
}
