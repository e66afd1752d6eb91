//! Portals, where users manage their own accounts.

use std::{net::IpAddr, sync::Arc};

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, duration, flag, labels, name_or_id, text},
    limits,
    stored::{
        configured::{
            Behavior, CaptchaId, ClientId, ClientSettings, ConfiguredKind, GeoProfileId, Record, Reference, Registered,
            Settings, SyslogProfileId,
        },
        permissions::Permission,
        records::{ClientKind, CodeKind, CodeKinds, host_of},
        state::State,
        violation::Violations,
    },
    values::{
        ids::identifier,
        level::Level,
        outcome::{Field, Refusal},
        require::require,
    },
};

identifier!(
    /// A portal.
    PortalId,
    "o-"
);

/// A public address at which users help themselves. A disabled one keeps its address, and says that it is closed.
pub type Portal = Record<PortalId, PortalSettings>;

/// What administrators choose about a portal.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct PortalSettings {
    /// Unique among portals.
    #[n(0)]
    pub name: Box<str>,
    /// Its origin. The host is its own on every port, because browsers share cookies between ports.
    #[n(1)]
    pub url: Box<str>,
    /// The client through which users sign in; never changes. Its application is the registration application.
    #[n(2)]
    pub client: ClientId,
    /// What users may enrol, of [`PortalSettings::METHODS`].
    #[n(3)]
    pub methods: CodeKinds,
    /// Which of their addresses users may add or change, of [`PortalSettings::ADDRESSES`].
    #[n(4)]
    pub own_addresses: CodeKinds,
    /// From where it may be entered; none for everywhere.
    #[n(5)]
    pub geo_profile: Option<GeoProfileId>,
    /// Where its events are sent, besides the nodes' own syslog servers.
    #[n(6)]
    pub syslog_profile: Option<SyslogProfileId>,
    /// How to reach the helpdesk, shown on every page; may be empty.
    #[n(7)]
    pub help: Box<str>,
    /// What a browser has to pass before it signs in here, also for an application.
    #[n(8)]
    pub captcha: Option<CaptchaId>,
    /// A single sign-on session ends when it was not used for so long; none for the timeout of the console.
    #[n(9)]
    pub sso_idle_ms: Option<u64>,
    /// A single sign-on session ends so long after it started; none for the timeout of the console.
    #[n(10)]
    pub sso_absolute_ms: Option<u64>,
}

impl Default for PortalSettings {
    fn default() -> Self {
        PortalSettings {
            name: Box::default(),
            url: Box::default(),
            client: ClientId(0),
            methods: Self::METHODS.iter().copied().collect(),
            own_addresses: CodeKinds::default(),
            geo_profile: None,
            syslog_profile: None,
            help: Box::default(),
            captcha: None,
            sso_idle_ms: None,
            sso_absolute_ms: None,
        }
    }
}

impl PortalSettings {
    /// What users can enrol without an address.
    pub const METHODS: &[CodeKind] = &[CodeKind::Totp, CodeKind::Push, CodeKind::Passkey, CodeKind::Recovery];

    /// The kinds of code that are sent to an address.
    pub const ADDRESSES: &[CodeKind] = &[CodeKind::Sms, CodeKind::Email, CodeKind::Voice];

    /// The host of its address.
    pub fn host(&self) -> &str {
        host_of(&self.url).unwrap_or_default()
    }

    /// Whether users may give themselves a token of this kind.
    pub fn offers(&self, kind: CodeKind) -> bool {
        self.methods.contains(kind) || self.own_addresses.contains(kind)
    }

    fn check_url(&self, state: &State, found: &mut Violations) {
        let (host, url) = (self.host(), Field::Urls.named("url"));
        if host.is_empty() || host.parse::<IpAddr>().is_ok() {
            found.add(url.clone(), msg::is_invalid(), msg::use_portal_url());
        }
        let is_of_other = state.portal_at(host).is_some_and(|other| other.client != self.client);
        if is_of_other || state.console().hosts().any(|taken| taken == host) {
            found.add(url, msg::host_name_in_use(), msg::use_own_host_name());
        }
    }
}

impl Settings for PortalSettings {
    const WHAT: &'static str = "portal";
    const PERMISSION: Permission = Permission::ManageApplications;

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        self.sso_idle_ms
            .or(self.sso_absolute_ms)
            .map_or(Level::SECOND, |_| Level::THIRD)
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<PortalId>(&self.name);
        self.check_url(state, &mut found);
        found.captcha(self.captcha, state);
        for (name, chosen, known) in [
            ("methods", self.methods, Self::METHODS),
            ("own_addresses", self.own_addresses, Self::ADDRESSES),
        ] {
            let labels = Vec::from_iter(known.iter().map(|kind| kind.into_str())).join(", ");
            let are_known = chosen.iter().all(|kind| known.contains(&kind));
            if !are_known {
                found.add(Field::Factors.named(name), msg::is_invalid(), msg::use_one_of(labels));
            }
        }
        let has_geo_profile = self.geo_profile.is_none_or(|id| state.geo_profile(id).is_some());
        let has_syslog_profile = self.syslog_profile.is_none_or(|id| state.syslog_profile(id).is_some());
        for (name, exists) in [("geo_profile", has_geo_profile), ("syslog_profile", has_syslog_profile)] {
            if !exists {
                found.add(Field::Settings.named(name), msg::does_not_exist(), None);
            }
        }
        for (name, ms) in [
            ("sso_idle_ms", self.sso_idle_ms),
            ("sso_absolute_ms", self.sso_absolute_ms),
        ] {
            if let Some(ms) = ms {
                found.within(Field::Expiry.named(name), ms, limits::SESSION_MS, msg::use_range);
            }
        }
        found.label(Field::Text.named("help"), &self.help);
        found
    }
}

impl Behavior for PortalId {
    const MAX_COUNT: usize = limits::PORTALS;
    const LEVEL: Level = Level::SECOND;
    const REFERENCES: &'static [Reference<Self>] = &[
        (ConfiguredKind::Client, |portal, id| portal.client == ClientId(id)),
        (ConfiguredKind::Captcha, |portal, id| {
            portal.captcha == Some(CaptchaId(id))
        }),
        (ConfiguredKind::GeoProfile, |portal, id| {
            portal.geo_profile == Some(GeoProfileId(id))
        }),
        (ConfiguredKind::SyslogProfile, |portal, id| {
            portal.syslog_profile == Some(SyslogProfileId(id))
        }),
    ];

    fn audit_values(portal: &Portal, state: &State, values: &mut Values) {
        let PortalSettings {
            name,
            url,
            client,
            methods,
            own_addresses,
            geo_profile,
            syslog_profile,
            help,
            captcha,
            sso_idle_ms,
            sso_absolute_ms,
        } = &portal.settings;
        values.captcha_in_use(state, *captcha);
        values.put("name", text(name));
        values.put("enabled", flag(portal.enabled));
        values.put("url", text(url));
        values.put("client", text(name_or_id(state, *client)));
        values.put("methods", labels(methods.iter().map(|it| it.into_str())));
        values.put("own_addresses", labels(own_addresses.iter().map(|it| it.into_str())));
        let geo_profile = geo_profile.and_then(|id| text(&state.geo_profile(id)?.name));
        values.put("geo_profile", geo_profile);
        let syslog_profile = syslog_profile.and_then(|id| text(&state.syslog_profile(id)?.name));
        values.put("syslog_profile", syslog_profile);
        values.put("help", text(help));
        values.put("sso_idle_ms", sso_idle_ms.and_then(duration));
        values.put("sso_absolute_ms", sso_absolute_ms.and_then(duration));
    }

    fn check_change(previous: &PortalSettings, settings: &PortalSettings) -> Result<(), Refusal> {
        require(previous.client == settings.client, Field::Client)
    }

    /// An accepted login through the client gives a session, so nothing but this portal may use it.
    fn check_beside_others(self, settings: &PortalSettings, state: &State) -> Result<(), Refusal> {
        let id = settings.client;
        let is_free = match state.client_kind(id) {
            Some(ClientKind::Api) => {
                state.api_tokens().all(|token| token.client != Some(id))
                    && state.oauth_clients().all(|agent| agent.client != Some(id))
            }
            Some(ClientKind::Portal) => state.portal_of(id).is_some_and(|portal| portal.id == self),
            Some(
                ClientKind::Radius
                | ClientKind::Ldap
                | ClientKind::LoginPage
                | ClientKind::ExternalMfa
                | ClientKind::SecondFactor
                | ClientKind::Machine
                | ClientKind::Console
                | ClientKind::Reset,
            )
            | None => false,
        };
        let has_challenges = state.client(id).is_some_and(|client| client.modes.two_step);
        require(is_free && has_challenges, Field::Client)
    }

    fn reindex(self, old: Option<&PortalSettings>, _: Option<&PortalSettings>, state: &mut State) {
        if let Some(old) = old {
            state.keep_sso_ends(|id| (id == self).then_some(old));
        }
    }

    fn on_disabled(portal: &Portal, state: &mut State) {
        state.end_sessions_at(portal);
    }
}

impl State {
    /// The portal that a `Host` header names, however it is spelt and whatever its port.
    pub fn portal_at(&self, authority: &str) -> Option<&Arc<Portal>> {
        let host = authority.split(':').next()?.trim_end_matches('.');
        self.portals().find(|portal| portal.host().eq_ignore_ascii_case(host))
    }

    /// The portal whose users sign in through this client.
    pub fn portal_of(&self, client: ClientId) -> Option<&Arc<Portal>> {
        PortalId::store(self).by_id().find(|portal| portal.client == client)
    }

    /// Whether the user can register a token of this kind in a session at this client: a portal, or else the console.
    pub fn offers_at(&self, client: ClientId, user: &crate::User, kind: CodeKind) -> bool {
        match self.portal_of(client) {
            Some(portal) => portal.offers(kind) && !user.kinds_of_reset().contains(kind),
            None => kind == CodeKind::Passkey,
        }
    }

    /// The portal at which a web application has its login page.
    pub fn login_portal(&self, client: &ClientSettings) -> Option<&Arc<Portal>> {
        self.portal(client.portal?)
    }

    /// The portal to which messages link: the first enabled one by name.
    pub fn first_portal(&self) -> Option<&Arc<Portal>> {
        self.portals().find(|portal| portal.enabled)
    }
}
