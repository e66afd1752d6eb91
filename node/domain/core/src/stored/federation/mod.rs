//! What the cluster stores as an identity provider: the settings of clients that use OpenID Connect, SAML or Duo's
//! protocol, and what was granted to them.
//!
//! Such a client is a client with a login page, so rules, approvals and single sign-on apply to it as to any other.
//! Only the way in which it receives the result differs.

mod duo;
mod grant;
mod mapping;
mod oidc;
mod saml;
mod urls;

use minicbor::{Decode, Encode};
use quorate_message::msg;

pub use self::{
    duo::DuoSettings,
    grant::{DeviceAnswer, DeviceRequest, Grant, Logout, RefreshChain, SamlSubject, Scope, Scopes},
    mapping::{AttributeRule, AttributeSource, ClaimType, NameFormat, UserAttributes},
    oidc::{ClientAuthentication, EntraSettings, OidcSettings, SecretDigests},
    saml::{
        ConsumerService, Encryption, LogoutService, MfaRating, NameIdFormat, SamlSettings, ServiceProvider, Signed,
    },
};
use crate::{
    audit::values::{Values, flag, hidden, labels, list},
    limits,
    stored::{
        configured::{Client, ClientSettings},
        proxy::HttpProxy,
        state::State,
        violation::{Place, Violations},
    },
    values::{
        ids::Sealed,
        level::{Level, LevelRule},
        outcome::Field,
    },
};

/// The settings of a client for which Quorate is the identity provider.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Federation {
    /// Its variant never changes.
    #[n(0)]
    pub protocol: Protocol,
    /// What the client is told about its users, as claims or as SAML attributes.
    #[n(1)]
    pub attributes: Box<[AttributeRule]>,
    /// Where its tile leads.
    #[n(2)]
    pub home_url: Option<Box<str>>,
    /// The HTTP proxy through which nodes reach its URLs.
    #[n(3)]
    pub proxy: Option<HttpProxy>,
    /// The CAs that nodes trust for its URLs, instead of the system's.
    #[n(4)]
    pub ca_pem: Option<Box<str>>,
    /// For a second-factor-only client: whether its word that the password was right lets a user enrol a first token.
    #[cbor(n(5), skip_if = "crate::values::codec::is_false")]
    pub enrol_first_factor: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Protocol {
    #[n(0)]
    Oidc(#[n(0)] OidcSettings),
    #[n(1)]
    Saml(#[n(0)] SamlSettings),
    #[n(2)]
    Entra(#[n(0)] EntraSettings),
    #[n(3)]
    Duo(#[n(0)] DuoSettings),
}

impl Federation {
    pub fn new(protocol: Protocol) -> Self {
        Self {
            protocol,
            attributes: Box::default(),
            home_url: None,
            proxy: None,
            ca_pem: None,
            enrol_first_factor: false,
        }
    }

    fn is_second_factor_only(&self) -> bool {
        match &self.protocol {
            Protocol::Duo(_) => true,
            Protocol::Saml(saml) => saml.second_factor_only,
            Protocol::Oidc(_) | Protocol::Entra(_) => false,
        }
    }

    pub(crate) fn secret_mut(&mut self) -> Option<&mut Sealed> {
        let Protocol::Duo(duo) = &mut self.protocol else {
            return None;
        };
        duo.secret.as_mut()
    }

    pub(crate) fn required_level(&self) -> Level {
        if self.enrol_first_factor && matches!(self.protocol, Protocol::Entra(_)) {
            return LevelRule::EnrolmentAtExternalMfa.level();
        }
        if self.is_second_factor_only() || self.enrol_first_factor {
            return LevelRule::SecondFactorOnly.level();
        }
        let has_new_settings = match &self.protocol {
            Protocol::Oidc(oidc) => oidc.needs_fourth_level(),
            Protocol::Saml(saml) => saml.mfa_rating.is_some(),
            Protocol::Entra(_) | Protocol::Duo(_) => false,
        };
        match has_new_settings || self.attributes.iter().any(AttributeRule::has_options) {
            true => Level::FOURTH,
            false => Level::THIRD,
        }
    }

    pub(crate) fn check(&self, client: &ClientSettings, state: &State, found: &mut Violations) {
        if client.ldap.is_some() {
            found.add(at(self.protocol.into_str()), msg::is_not_for_ldap(), msg::omit_field());
        }
        if client.is_radius() {
            found.add(at("api"), msg::is_invalid(), msg::omit_field());
        }
        if client.return_urls.is_some() {
            found.add(
                at("return_urls"),
                msg::cannot_be_combined(self.protocol.into_str()),
                msg::omit_field(),
            );
        }
        match &self.protocol {
            Protocol::Oidc(oidc) => found.append("oidc.", oidc.check(client.portal, state)),
            Protocol::Saml(saml) => found.append("saml.", saml.check(state)),
            Protocol::Entra(entra) => found.append("entra.", entra.check()),
            Protocol::Duo(duo) => found.append("duo.", duo.check()),
        }
        let application = state.application(client.application);
        if client.names_user() && application.is_some_and(|it| !it.asks_for_code()) {
            found.advise(
                Field::Application,
                msg::is_not_supported(),
                msg::choose_application_with_code(),
            );
        }
        if self.enrol_first_factor && !client.names_user() {
            found.add(
                at("enrol_first_factor"),
                msg::is_for_another_protocol(),
                msg::omit_field(),
            );
        }
        found.count(at("attributes"), self.attributes.len(), limits::ATTRIBUTE_RULES);
        for (place, rule) in self.attributes.iter().enumerate().take(limits::ATTRIBUTE_RULES) {
            let broken = rule.check(client.saml().is_none(), &self.attributes[..place]);
            found.append(&format!("attributes[{place}]."), broken);
        }
        found.urls("home_url", &self.home_url, urls::is_web);
        found.outbound(self.proxy.as_ref(), self.ca_pem.as_deref());
    }

    pub(crate) fn audit_values(&self, state: &State, values: &mut Values) {
        let Self {
            protocol,
            attributes,
            home_url,
            proxy,
            ca_pem,
            enrol_first_factor,
        } = self;
        values.put("protocol", labels([protocol.into_str()]));
        match protocol {
            Protocol::Oidc(oidc) => oidc.audit_values(state, values),
            Protocol::Saml(saml) => saml.audit_values(state, values),
            Protocol::Entra(entra) => entra.audit_values(values),
            Protocol::Duo(duo) => duo.audit_values(values),
        }
        values.put("enrol_first_factor", flag(true).filter(|_| *enrol_first_factor));
        values.put("attributes", list(attributes));
        values.put("home_url", list(home_url));
        values.proxy("", proxy.as_ref());
        values.put("ca_pem", ca_pem.as_deref().and_then(hidden));
    }
}

impl ClientSettings {
    pub fn protocol(&self) -> Option<&Protocol> {
        Some(&self.federation.as_ref()?.protocol)
    }

    pub fn oidc(&self) -> Option<&OidcSettings> {
        let Protocol::Oidc(oidc) = self.protocol()? else {
            return None;
        };
        Some(oidc)
    }

    /// The `client_id` that an administrator has chosen, or that was generated for a Duo plugin.
    pub fn chosen_client_id(&self) -> Option<&str> {
        match self.protocol()? {
            Protocol::Oidc(oidc) => oidc.client_id.as_deref(),
            Protocol::Duo(duo) => Some(&*duo.client_id),
            Protocol::Saml(_) | Protocol::Entra(_) => None,
        }
    }

    pub fn saml(&self) -> Option<&SamlSettings> {
        let Protocol::Saml(saml) = self.protocol()? else {
            return None;
        };
        Some(saml)
    }

    /// Whether both are SAML clients, and one of them could use the other's assertions.
    pub fn shares_audience_with(&self, other: &Self) -> bool {
        fn names(saml: &SamlSettings) -> [&str; 2] {
            let entity_id = &saml.provider.entity_id;
            [entity_id, saml.audience.as_ref().unwrap_or(entity_id)]
        }
        let both = self.saml().map(names).zip(other.saml().map(names));
        self.portal == other.portal && both.is_some_and(|(own, others)| own.iter().any(|name| others.contains(name)))
    }

    pub fn entra(&self) -> Option<&EntraSettings> {
        let Protocol::Entra(entra) = self.protocol()? else {
            return None;
        };
        Some(entra)
    }

    pub fn duo(&self) -> Option<&DuoSettings> {
        let Protocol::Duo(duo) = self.protocol()? else {
            return None;
        };
        Some(duo)
    }

    /// Whether it is a Duo plugin, or a SAML client that asks only for the second factor. That never changes.
    pub fn is_second_factor_only(&self) -> bool {
        self.federation.as_ref().is_some_and(|it| it.is_second_factor_only())
    }

    /// Whether it checks the first factor itself, and names the user in a signed request.
    pub fn names_user(&self) -> bool {
        self.entra().is_some() || self.is_second_factor_only()
    }

    /// See [`Federation::enrol_first_factor`].
    pub fn enrols_first_factor(&self) -> bool {
        self.federation.as_ref().is_some_and(|it| it.enrol_first_factor)
    }

    pub fn attribute_rules(&self) -> &[AttributeRule] {
        self.federation
            .as_ref()
            .map_or(&[], |federation| &federation.attributes)
    }

    /// Whether the first factor has been checked before the login reaches Quorate.
    pub fn checks_password(&self) -> bool {
        self.modes.passcode_only || self.names_user() || self.machines.is_some()
    }
}

impl Client {
    /// The `client_id` by which OpenID Connect, Entra ID and Duo plugins know it.
    pub fn client_id(&self) -> String {
        self.chosen_client_id()
            .map_or_else(|| self.id.to_string(), str::to_owned)
    }
}

fn at(name: &'static str) -> Place {
    Field::Settings.named(name)
}
