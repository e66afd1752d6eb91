//! Clients: the devices and programs that ask for logins.

use std::net::IpAddr;

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::{
        Object,
        values::{Values, duration, flag, list, name_or_id, number, secret, text},
    },
    federation::{Federation, Protocol},
    limits,
    machine::MachineOptions,
    stored::{
        configured::{
            Application, ApplicationId, Behavior, ClientLabels, ConfiguredKind, DirectoryId, Factor, LdapOptions,
            Places, PortalId, RadiusOptions, Record, Reference, Referrers, Secrets, Settings, TlsProfileId,
        },
        permissions::Permission,
        proxy::HttpProxy,
        records::{Cidr, ClientKind, Domain, Entrance, FactorKind, Group, IsolationOptions},
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::Level,
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

identifier!(
    /// A client: a RADIUS client (a NAS, in the terms of RFC 2865), an LDAP client or an API client.
    ClientId,
    "c-"
);

impl ClientId {
    /// The client through which users sign in to the console.
    pub const CONSOLE: ClientId = ClientId(u64::from_be_bytes(*b"\0console"));
    /// The client through which users prove a factor during a password reset.
    pub const RESET: ClientId = ClientId(u64::from_be_bytes(*b"\0pwreset"));
}

/// How a client may transmit the factors. At least one mode is set; `passcode_only` excludes the others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Modes {
    /// Password and code in one field, the code last.
    #[n(0)]
    pub one_step: bool,
    /// The password first, then the code in answer to an Access-Challenge.
    #[n(1)]
    pub two_step: bool,
    /// Only a code: the client has already checked the password.
    #[n(2)]
    pub passcode_only: bool,
}

impl Modes {
    /// Whether at least one mode is set, and `passcode_only` excludes the others.
    pub fn are_valid(&self) -> bool {
        self.passcode_only != (self.one_step || self.two_step)
    }
}

/// How a field that contains password and code is split.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Encode, Decode)]
pub enum PasscodeSplit {
    /// By the possible lengths of the codes of the user's tokens.
    #[default]
    #[n(0)]
    ByToken,
    /// At the last occurrence of this character: printable ASCII, neither letter nor digit.
    #[n(1)]
    At(#[n(0)] u8),
    /// The code has this many characters, including its PIN.
    #[n(2)]
    Length(#[n(0)] u8),
}

impl PasscodeSplit {
    /// Whether the value is valid.
    pub fn is_valid(self) -> bool {
        match self {
            PasscodeSplit::ByToken => true,
            PasscodeSplit::At(character) => character == b' ' || character.is_ascii_punctuation(),
            PasscodeSplit::Length(length) => limits::CUT_LENGTH.contains(&length),
        }
    }
}

/// A system whose logins are judged: a RADIUS client (a NAS), or an application that uses LDAP or the API.
/// Requests of a disabled client are rejected.
pub type Client = Record<ClientId, ClientSettings>;

/// What administrators choose about a client. The default is a RADIUS client as most are, which lacks only a name, its
/// networks, a secret and its application.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ClientSettings {
    /// Unique among clients.
    #[n(0)]
    pub name: Box<str>,
    /// VPN, firewall, switch, router, wireless controller, or a word of the administrator's own.
    #[n(1)]
    pub device_type: Box<str>,
    /// The source networks of its requests, without duplicates. For an API client, none means any address.
    #[n(2)]
    pub networks: Box<[Cidr]>,
    /// Selects this client among those that share a network (RFC 2865, section 5.32).
    #[n(3)]
    pub nas_identifier: Option<Box<str>>,
    /// One sealed shared secret, or two while it is rotated. None for API and LDAP clients, which RADIUS requests never
    /// match; that can never change.
    #[n(4)]
    pub secrets: Box<[Sealed]>,
    /// How the client transmits the factors.
    #[n(5)]
    pub modes: Modes,
    /// Packets without Message-Authenticator are dropped (CVE-2024-3596); true unless a device cannot send one.
    #[n(6)]
    pub require_message_authenticator: bool,
    /// The application that says which factors its users must prove.
    #[n(7)]
    pub application: ApplicationId,
    /// The client's timeout before a retransmission, in ms.
    #[n(8)]
    pub retry_timeout_ms: u32,
    /// How often the client sends a request in total.
    #[n(9)]
    pub retry_tries: u8,
    /// Who may log in, and from where.
    #[n(10)]
    pub entrance: Entrance,
    /// How its fields are split that contain password and code.
    #[n(11)]
    pub cut: PasscodeSplit,
    /// A note, such as where the device is.
    #[n(12)]
    pub note: Option<Box<str>>,
    /// Where the login page may send its answers; none instead of an empty list.
    #[n(13)]
    pub return_urls: Option<Box<[Box<str>]>>,
    /// Where its login page is, if it has one.
    #[n(14)]
    pub portal: Option<PortalId>,
    /// Whether its login page shares sign-ins with the other such clients at the portal.
    #[cbor(n(15), skip_if = "crate::values::codec::is_false")]
    pub single_sign_on: bool,
    /// Set if it uses OpenID Connect or SAML. It then has a login page, but no `return_urls`.
    #[n(16)]
    pub federation: Option<Box<Federation>>,
    /// None for the defaults; see [`ClientSettings::radius`].
    #[n(17)]
    pub radius: Option<Box<RadiusOptions>>,
    /// Set if it logs users in with LDAP binds; that can never change.
    #[n(18)]
    pub ldap: Option<Box<LdapOptions>>,
    /// Set if it stands for a group of machines; that can never change.
    #[n(19)]
    pub machines: Option<MachineOptions>,
    /// How old the factors of a sign-in may be when its login page gives it an answer, in ms.
    #[n(20)]
    pub max_age_ms: Option<u64>,
    /// Set if some nodes may serve it without a quorum.
    #[n(21)]
    pub isolation: Option<Box<IsolationOptions>>,
    /// What rules can name instead of the client itself.
    #[cbor(n(22), skip_if = "ClientLabels::is_empty")]
    pub labels: ClientLabels,
}

impl Default for ClientSettings {
    fn default() -> Self {
        ClientSettings {
            name: Box::default(),
            device_type: "other".into(),
            networks: Box::default(),
            nas_identifier: None,
            secrets: Box::default(),
            modes: Modes {
                one_step: true,
                two_step: true,
                passcode_only: false,
            },
            require_message_authenticator: true,
            application: ApplicationId(0),
            retry_timeout_ms: 3_000,
            retry_tries: 3,
            entrance: Entrance::default(),
            cut: PasscodeSplit::ByToken,
            note: None,
            return_urls: None,
            portal: None,
            single_sign_on: false,
            federation: None,
            radius: None,
            ldap: None,
            machines: None,
            max_age_ms: None,
            isolation: None,
            labels: ClientLabels::default(),
        }
    }
}

impl Settings for ClientSettings {
    const WHAT: &'static str = "client";
    const PERMISSION: Permission = Permission::ManageClients;
    const PLACES: Places = Places::new(11, 12, Some(13));

    fn name(&self) -> &str {
        &self.name
    }

    fn proxy(&self) -> Option<&HttpProxy> {
        self.federation.as_ref()?.proxy.as_ref()
    }

    fn proxy_mut(&mut self) -> Option<&mut HttpProxy> {
        self.federation.as_mut()?.proxy.as_mut()
    }

    fn required_level(&self) -> Level {
        let level = match self.note.is_some() || self.has_login_page() || self.portal.is_some() {
            _ if self.isolation.is_some() => Level::FOURTH,
            _ if self.max_age_ms.is_some() || self.allows_logon_without_code() => Level::FOURTH,
            _ if self.radius().requires_own_outer_name || self.radius().admits_equipment() => Level::FOURTH,
            _ if self.entrance.default_domain.is_some() || self.entrance.allowed_domains.is_some() => Level::FOURTH,
            _ if self.single_sign_on || self.federation.is_some() => Level::THIRD,
            _ if self.radius.is_some() || self.ldap.is_some() || self.machines.is_some() => Level::THIRD,
            false => Level::FIRST,
            true => Level::SECOND,
        };
        let level = level.max(self.federation.as_ref().map_or(Level::FIRST, |it| it.required_level()));
        let level = level.max(self.labels.required_level());
        level.max(Group::required_level(&self.entrance.required_groups))
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<ClientId>(&self.name);
        found.label(Field::DeviceType, &self.device_type);
        found.label(Field::Note, self.note.as_deref().unwrap_or_default());
        self.labels.check("labels", &mut found);
        if let Some(nas_identifier) = &self.nas_identifier {
            found.text(Field::NasIdentifier, nas_identifier);
            if !self.is_radius() {
                found.advise(Field::NasIdentifier, msg::is_only_for_radius(), msg::omit_field());
            }
        }
        if self.secrets.len() > limits::SECRETS_PER_CLIENT || !self.secrets.iter().all(is_sealed) {
            found.add(Field::Secrets, msg::has_invalid_secrets(), None);
        }
        let application = state.application(self.application);
        self.check_modes(application.is_none_or(|it| it.asks_for_code()), &mut found);
        if self.retry_timeout_ms == 0 {
            found.add(Field::RetryTimeout, msg::is_zero(), msg::set_retry_timeout());
        }
        if self.retry_tries == 0 {
            found.add(Field::RetryTries, msg::is_zero(), msg::set_retry_tries());
        }
        if application.is_none() {
            let hint = msg::use_application_id_or_name();
            found.add(Field::Application, msg::does_not_exist(), hint);
        }
        found.groups(Field::RequiredGroups, &self.entrance.required_groups);
        self.check_domains(state, &mut found);
        found.networks(Field::BlockedNetworks, self.entrance.blocked.iter());
        self.check_trusted(application.map(|application| &**application), &mut found);
        self.check_networks(&mut found);
        self.check_return_urls(state, &mut found);
        if self.has_login_page() && !self.modes.two_step {
            found.add(Field::Modes, msg::unsuitable_for_login_page(), msg::allow_two_step());
        }
        if let Some(max_age_ms) = self.max_age_ms {
            let field = Field::Settings.named("max_age_ms");
            found.within(field, max_age_ms, limits::MAX_AGE_MS, msg::use_range_ms);
        }
        if let Some(federation) = &self.federation {
            federation.check(self, state, &mut found);
        }
        if let Some(radius) = &self.radius {
            radius.check(self, state, &mut found);
        }
        if let Some(ldap) = &self.ldap {
            ldap.check(self, state, &mut found);
        }
        if let Some(machines) = &self.machines {
            machines.check(self, &mut found);
        }
        if let Some(isolation) = &self.isolation {
            isolation.check(&mut found);
        }
        found
    }
}

impl Behavior for ClientId {
    const MAX_COUNT: usize = 100_000;
    const LEVEL: Level = Level::FIRST;
    const REFERENCES: &'static [Reference<Self>] = &[
        (ConfiguredKind::Application, |client, id| {
            client.application == ApplicationId(id)
        }),
        (ConfiguredKind::Portal, |client, id| client.portal == Some(PortalId(id))),
        (ConfiguredKind::SigningKey, |client, id| {
            client.saml().is_some_and(|saml| saml.keys().any(|key| key.0 == id))
        }),
        (ConfiguredKind::Client, |client, id| {
            client.oidc().is_some_and(|oidc| oidc.is_introspected_by(ClientId(id)))
        }),
        (ConfiguredKind::TlsProfile, |client, id| {
            client.radius().uses_profile(TlsProfileId(id))
        }),
        (ConfiguredKind::Upstream, |client, id| {
            client.radius().upstreams().any(|upstream| upstream.0 == id)
        }),
        (ConfiguredKind::Directory, |client, id| {
            let of_ldap = client.ldap.as_ref().and_then(|ldap| ldap.directory);
            let mut all = client.entrance.directories().chain(of_ldap);
            client.radius().computer_directory == Some(DirectoryId(id)) || all.any(|it| it == DirectoryId(id))
        }),
    ];
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| {
            let of_duo = settings.duo().and_then(|duo| duo.secret.as_ref());
            settings.secrets.iter().chain(of_duo).collect()
        },
        write: |settings| {
            let of_duo = settings.federation.as_mut().and_then(|it| it.secret_mut());
            settings.secrets.iter_mut().chain(of_duo).collect()
        },
    });

    fn audit_values(client: &Client, state: &State, values: &mut Values) {
        let ClientSettings {
            name,
            device_type,
            networks,
            nas_identifier,
            secrets,
            modes,
            require_message_authenticator,
            application,
            retry_timeout_ms,
            retry_tries,
            entrance,
            cut,
            note,
            return_urls,
            portal,
            single_sign_on,
            federation,
            radius,
            ldap,
            machines,
            max_age_ms,
            isolation,
            labels,
        } = &client.settings;
        values.put("name", text(name));
        values.put("enabled", flag(client.enabled));
        values.put("device_type", text(device_type));
        values.put("networks", list(networks));
        values.put("nas_identifier", list(nas_identifier));
        values.put("secret", secrets.first().and_then(secret));
        values.put("second_secret", secrets.get(1).and_then(secret));
        values.put("one_step", flag(modes.one_step));
        values.put("two_step", flag(modes.two_step));
        values.put("passcode_only", flag(modes.passcode_only));
        values.put("require_message_authenticator", flag(*require_message_authenticator));
        values.put("application", text(name_or_id(state, *application)));
        values.put("retry_timeout_ms", duration((*retry_timeout_ms).into()));
        values.put("retry_tries", number(*retry_tries));
        values.put("required_groups", list(&entrance.required_groups));
        let default_domain = entrance.default_domain.map(Domain::Directory);
        values.put("default_domain", list(default_domain.map(|it| state.domain_name(it))));
        let allowed = entrance.allowed_domains.iter().flatten();
        values.put("allowed_domains", list(allowed.map(|it| state.domain_name(*it))));
        values.put("blocked_networks", list(&entrance.blocked));
        for kind in [FactorKind::Password, FactorKind::Code] {
            let waiving = entrance.trusted.iter().filter(|trusted| trusted.waives == kind);
            let networks = list(waiving.map(|trusted| trusted.network));
            values.put(format!("networks_without_{}", kind.into_str()), networks);
        }
        match *cut {
            PasscodeSplit::ByToken => {}
            PasscodeSplit::At(separator) => values.put("separator", text(char::from(separator))),
            PasscodeSplit::Length(length) => values.put("code_length", number(length)),
        }
        values.put("note", list(note));
        values.put("labels", list(labels.iter()));
        values.put("portal", portal.and_then(|id| text(&state.portal(id)?.name)));
        // Earlier levels have no such value, and their audit records must keep their bytes.
        values.put("single_sign_on", flag(true).filter(|_| *single_sign_on));
        values.put("max_age_ms", max_age_ms.and_then(duration));
        values.put("return_urls", list(return_urls.iter().flatten()));
        if let Some(federation) = federation {
            federation.audit_values(state, values);
        }
        if let Some(radius) = radius {
            radius.audit_values(state, values);
        }
        if let Some(ldap) = ldap {
            ldap.audit_values(state, values);
        }
        if let Some(machines) = machines {
            machines.audit_values(values);
        }
        if let Some(isolation) = isolation {
            isolation.audit_values(values);
        }
    }

    /// A client never changes its protocol.
    fn check_change(previous: &ClientSettings, settings: &ClientSettings) -> Result<(), Refusal> {
        require(
            previous.protocol().map(Protocol::into_str) == settings.protocol().map(Protocol::into_str),
            Field::Settings,
        )?;
        // Its sessions and open requests would change their meaning.
        require(
            previous.is_second_factor_only() == settings.is_second_factor_only(),
            Field::Settings,
        )?;
        require(previous.ldap.is_some() == settings.ldap.is_some(), Field::Settings)?;
        require(
            previous.machines.is_some() == settings.machines.is_some(),
            Field::Settings,
        )?;
        require(previous.is_radius() == settings.is_radius(), Field::Secrets)
    }

    fn check_beside_others(self, settings: &ClientSettings, state: &State) -> Result<(), Refusal> {
        // Pages ask for one factor at a time, and check no password themselves.
        let is_built_in = matches!(self, ClientId::CONSOLE | ClientId::RESET);
        let has_pages = is_built_in || state.client_kind(self).is_some_and(ClientKind::controls_accounts);
        require(!has_pages || settings.modes.two_step, Field::Modes)?;
        // Anyone who may change clients must not hand sessions of the console or of a portal to another site.
        require(!has_pages || !settings.has_login_page(), Field::Urls)?;
        // Nothing is configured, enrolled or reset in isolation.
        require(!has_pages || settings.isolation.is_none(), Field::Settings)?;
        let mut namesakes = state.clients().filter(|other| other.shares_audience_with(settings));
        require(namesakes.all(|other| other.id == self), Field::Settings)?;
        let holder = settings.chosen_client_id().and_then(|id| state.client_by_client_id(id));
        require(holder.is_none_or(|other| other.id == self), Field::Settings)?;
        // A client that refers to itself could not be deleted.
        let refers_to_itself = settings.oidc().is_some_and(|oidc| oidc.is_introspected_by(self));
        require(!refers_to_itself, Field::Settings)?;
        let mut neighbours = state.clients().filter(|other| settings.shares_ldap_network_with(other));
        require(
            settings.ldap.is_none() || neighbours.all(|other| other.id == self),
            Field::Networks,
        )?;
        Refusal::LimitReached.unless(state.crowded_network(settings, self).is_none())
    }

    fn other_referrers(self, state: &State) -> Referrers<'_> {
        let tokens = state.api_tokens().filter(move |token| token.client == Some(self));
        let tokens = tokens.map(|token| Object::ApiToken(token.id));
        Box::new(tokens.chain(state.machines_at(self).map(Object::Machine)))
    }

    fn reindex(self, old: Option<&ClientSettings>, new: Option<&ClientSettings>, state: &mut State) {
        for network in old.into_iter().flat_map(ClientSettings::radius_networks) {
            state.networks_mut().remove(network, self);
        }
        for network in new.into_iter().flat_map(ClientSettings::radius_networks) {
            state.networks_mut().insert(*network, self);
        }
        let [old_ms, new_ms] = [old, new].map(|settings| Some(settings?.oidc()?.offline_ms));
        if let Some(lifetime_ms) = old_ms.filter(|_| new_ms > old_ms) {
            state.end_offline_grants(self, lifetime_ms);
        }
    }

    /// The epoch never decreases. Otherwise, accepts that an acknowledged disable has voided would become valid again.
    fn undo(previous: &mut Client, state: &State) {
        previous.epoch = match state.client(previous.id) {
            // What was accepted before the client was deleted stays void.
            None => previous.epoch.wrapping_add(1),
            Some(client) if client.enabled && !previous.enabled => client.epoch.wrapping_add(1),
            Some(client) => client.epoch,
        };
    }
}

impl ClientSettings {
    /// A client whose users sign in on our own pages, which ask for one factor at a time.
    pub fn of_pages(name: &str, device_type: &str, application: ApplicationId) -> Self {
        ClientSettings {
            name: name.into(),
            device_type: device_type.into(),
            modes: Modes {
                one_step: false,
                two_step: true,
                passcode_only: false,
            },
            application,
            ..ClientSettings::default()
        }
    }

    /// Modes and application must fit each other: a mode without its factor could reject every login, or accept every
    /// one.
    fn check_modes(&self, is_asked_for_code: bool, found: &mut Violations) {
        if !self.modes.are_valid() {
            found.add(Field::Modes, msg::is_invalid_combination(), msg::use_valid_modes());
        }
        if self.modes.passcode_only && !is_asked_for_code {
            let hint = msg::choose_application_with_code();
            found.advise(Field::Modes, msg::needs_code_factor(), hint);
        }
        if self.machines.is_some() && !is_asked_for_code && !self.allows_logon_without_code() {
            let hint = msg::choose_application_with_code();
            found.advise(Field::Application, msg::cannot_be_used(), hint);
        }
        let path = match self.cut {
            PasscodeSplit::ByToken => return,
            PasscodeSplit::At(_) => {
                if !self.cut.is_valid() {
                    found.add(Field::Cut.named("separator"), msg::is_invalid(), msg::use_separator());
                }
                "separator"
            }
            PasscodeSplit::Length(length) => {
                let place = Field::Cut.named("code_length");
                found.within(place, length, limits::CUT_LENGTH, msg::use_range_characters);
                "code_length"
            }
        };
        if !self.modes.one_step {
            let field = Field::Cut.named(path);
            found.add(field, msg::is_only_for_one_step(), msg::allow_one_step());
        }
    }

    /// Something has to be left to prove. Where a rule chooses another application, the same is ensured when the login
    /// is planned.
    fn check_trusted(&self, application: Option<&Application>, found: &mut Violations) {
        let trusted = &self.entrance.trusted;
        found.networks(Field::TrustedNetworks, trusted.iter().map(|trusted| &trusted.network));
        let application = application.filter(|_| !self.allows_logon_without_code());
        let Some(application) = application else { return };
        let checks_password = self.modes.passcode_only || self.machines.is_some();
        let is_settled = |factor: Factor| checks_password && factor == Factor::Password;
        for (place, trusted) in trusted.iter().enumerate() {
            let is_left = |factor: &Factor| !is_settled(*factor) && FactorKind::of(*factor) != trusted.waives;
            if !application.factors.iter().any(is_left) {
                let field = Field::TrustedNetworks.part(format_args!("[{place}].waives"));
                found.add(field, msg::waives_all_factors(), msg::waive_fewer_factors());
            }
        }
    }

    fn check_domains(&self, state: &State, found: &mut Violations) {
        let is_missing = |id| state.directory(id).is_none();
        let (default, allowed) = (self.entrance.default_domain, self.entrance.allowed_domains.as_deref());
        let (default_field, allowed_field) = (
            Field::Settings.named("default_domain"),
            Field::Settings.named("allowed_domains"),
        );
        if default.is_some_and(is_missing) {
            found.add(default_field, msg::does_not_exist(), msg::use_domain_of_directory());
        } else if default
            .zip(allowed)
            .is_some_and(|(id, all)| !all.contains(&Domain::Directory(id)))
        {
            found.add(default_field, msg::is_not_an_allowed_domain(), None);
        }
        let of_ldap = self.ldap.as_ref().and_then(|ldap| ldap.directory);
        if default
            .zip(of_ldap)
            .is_some_and(|(default, of_ldap)| default != of_ldap)
        {
            let problem = msg::cannot_be_combined("ldap.directory");
            found.add(Field::Settings.named("default_domain"), problem, msg::set_only_one());
        }
        let Some(allowed) = allowed else { return };
        let mut directories = allowed.iter().filter_map(|it| it.directory());
        if directories.any(is_missing) || allowed.is_empty() || !allowed.is_sorted_by(|a, b| a < b) {
            let hint = msg::use_domains_or_local();
            found.add(allowed_field, msg::has_duplicate_or_unknown_entry(), hint);
        }
    }

    fn check_networks(&self, found: &mut Violations) {
        let (least, most) = (usize::from(!self.is_of_api()), limits::NETWORKS_PER_CLIENT);
        if !(least..=most).contains(&self.networks.len()) {
            let hint = msg::use_networks(least, most);
            found.add(Field::Networks, msg::has_wrong_number_of_entries(), hint);
        }
        for (place, network) in self.networks.iter().take(most).enumerate() {
            found.network(Field::Networks, place, network);
            if self.networks[..place].contains(network) {
                let hint = msg::list_each_network_once();
                found.add(Field::Networks.item(place), msg::is_listed_twice(), hint);
            }
        }
    }

    /// The groups that it requires, always or in isolation.
    pub fn named_groups(&self) -> impl Iterator<Item = &Group> {
        let isolated = self.isolation.iter().flat_map(|it| &it.groups);
        self.entrance.required_groups.iter().chain(isolated)
    }

    /// Whether it uses the API, with API tokens or through machines, and never RADIUS or LDAP.
    pub fn is_of_api(&self) -> bool {
        self.secrets.is_empty() && self.ldap.is_none()
    }

    /// Whether it sends RADIUS requests.
    pub fn is_radius(&self) -> bool {
        !self.secrets.is_empty()
    }

    /// Whether its challenges can have a QR code. Those of RADIUS are a line of text.
    pub fn shows_pictures(&self) -> bool {
        self.is_of_api() && self.modes.two_step && self.machines.is_none()
    }

    /// Whether an API client may send requests from this address.
    pub(crate) fn asks_from(&self, source: IpAddr) -> bool {
        self.networks.is_empty() || self.networks.iter().any(|network| network.contains(source))
    }

    /// The networks from which its RADIUS packets may come.
    pub(crate) fn radius_networks(&self) -> &[Cidr] {
        match self.is_radius() {
            true => &self.networks,
            false => &[],
        }
    }

    /// How long a login can be sent again as another request, in ms. The first request to the next server follows when
    /// the last try at the previous one has had its time.
    pub(crate) fn same_login_ms(&self) -> u64 {
        if let Some(ldap) = &self.ldap {
            return ldap.remember_ms.min(limits::REMEMBER_APPROVED_BIND_MS_MAX);
        }
        let tries = u64::from(self.retry_tries).saturating_add(1);
        let retries_ms = u64::from(self.retry_timeout_ms).saturating_mul(tries);
        retries_ms.min(limits::SAME_LOGIN_MS_MAX)
    }

    /// How long the verdict on one of its requests is remembered, in ms.
    pub fn retention_ms(&self) -> u64 {
        let retries_ms = u64::from(self.retry_timeout_ms).saturating_mul(u64::from(self.retry_tries));
        retries_ms
            .max(self.same_login_ms())
            .clamp(limits::RETENTION_MS_MIN, limits::RETENTION_MS_MAX)
    }
}
