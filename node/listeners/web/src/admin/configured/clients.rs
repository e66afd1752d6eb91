//! Clients: RADIUS clients, LDAP clients, API clients, and web applications.

use std::collections::BTreeSet;

use quorate_api::{
    Client, ClientSettings, CodedMessage, Confidential, Modes, RotateSecret, ShownClient, TrustedNetwork, Waives,
};
use quorate_app::{Credentials, Draft, Edit, FieldErrors, SecretChange};
use quorate_core::{
    ApplicationId, ClientId, ClientLabels, DirectoryId, Domain, Enrolment, Level, PasscodeSplit, PortalId, State,
    Trusted,
};
use quorate_message::msg;

use super::read::{groups, referenced, set, set_or_remove, shown_text};
use super::{
    Created, Served, client_dependencies, client_isolation, client_options, device_setup, duo, federation, oidc, reply,
    saml,
};
use crate::admin::mirror::Mirror;
use crate::admin::{device_problems, pending, strings};
use crate::call::{Answer, Call};
use crate::failure::Failure;
use crate::secret::{clear, shown};
use crate::site::Site;

impl Served for Client {
    type Id = ClientId;

    fn initial(state: &State, _: &ClientSettings) -> quorate_core::ClientSettings {
        quorate_core::ClientSettings {
            single_sign_on: state.level() >= Level::THIRD,
            ..Default::default()
        }
    }

    fn fill_in(state: &State, asked: &mut ClientSettings) {
        super::usual_application::complete(state, asked);
    }

    async fn prepare(site: &Site, asked: &mut ClientSettings, edit: &mut Edit<ClientId>) -> Result<(), Failure> {
        client_dependencies::read(site, asked, edit).await?;
        federation::read(site, asked, edit).await
    }

    fn read(site: &Site, mut asked: ClientSettings, edit: &mut Edit<ClientId>) -> Result<(), Failure> {
        let (api, secret) = (asked.api, asked.secret.as_ref().map(clear));
        // First, so that explicit settings replace the defaults of a preset or of LDAP.
        client_options::read(site, asked.radius.take(), asked.ldap.take(), edit);
        client_options::read_machines(asked.machines.take(), edit);
        client_isolation::read(site, asked.isolation.take(), edit);
        read_settings(site, asked, &mut edit.draft);
        saml::check_entity_id(&site.replica.state(), edit);
        let Some(was_of_api) = edit.previous().map(|client| client.is_of_api()) else {
            let is_of_api = api.unwrap_or_default() || edit.draft.settings.has_login_page();
            let objects = &site.administrator.configured;
            objects.set_client_credentials(edit, Credentials { is_of_api, secret });
            client_options::check_networks(&site.replica.state(), edit);
            return Ok(());
        };
        client_options::check_networks(&site.replica.state(), edit);
        let errors = &mut edit.draft.errors;
        if api.is_some_and(|api| api != was_of_api) {
            errors.add("api", msg::cannot_be_changed(), msg::create_another_client());
        }
        if secret.is_some() {
            let hint = msg::use_secret_endpoint();
            errors.add("secret", msg::cannot_be_set_here(), hint);
        }
        Ok(())
    }

    fn shape(site: &Site, client: &quorate_core::Client) -> Result<Self, Failure> {
        let (state, federated) = (site.replica.state(), client.federation.as_deref());
        let mut warnings = client.saml().map(saml::warnings).unwrap_or_default();
        let of_isolation = client_isolation::warnings(&state, client.isolation.as_deref());
        warnings.extend(of_isolation.iter().filter_map(CodedMessage::of));
        let application = state.application(client.application);
        if client.enrols_first_factor() && application.is_some_and(|it| it.enrolment == Enrolment::Off) {
            warnings.extend(CodedMessage::of(&msg::application_does_not_enrol()));
        }
        Ok(Client {
            id: client.id.to_string(),
            name: client.name.to_string(),
            api: client.is_of_api(),
            device_type: client.device_type.to_string(),
            networks: strings(client.networks.iter()),
            nas_identifier: client.nas_identifier.as_deref().map(str::to_owned),
            secrets: u8::try_from(secret_count(client)).unwrap_or(u8::MAX),
            modes: shown_modes(client.modes),
            separator: match client.cut {
                PasscodeSplit::At(character) => Some(char::from(character).to_string()),
                PasscodeSplit::ByToken | PasscodeSplit::Length(_) => None,
            },
            code_length: match client.cut {
                PasscodeSplit::Length(length) => Some(length),
                PasscodeSplit::ByToken | PasscodeSplit::At(_) => None,
            },
            require_message_authenticator: client.require_message_authenticator,
            application: client.application.to_string(),
            retry_timeout_ms: client.retry_timeout_ms,
            retry_tries: client.retry_tries,
            required_groups: strings(client.entrance.required_groups.iter()),
            default_domain: client
                .entrance
                .default_domain
                .map(|id| state.domain_name(Domain::Directory(id))),
            allowed_domains: Vec::from_iter(
                client
                    .entrance
                    .allowed_domains
                    .iter()
                    .flatten()
                    .map(|it| state.domain_name(*it)),
            ),
            blocked_networks: strings(client.entrance.blocked.iter()),
            trusted_networks: client.entrance.trusted.iter().map(shown_trusted).collect(),
            return_urls: client.returns().map(str::to_owned).collect(),
            portal: client.portal.map(|id| id.to_string()),
            single_sign_on: client.single_sign_on,
            max_age_ms: client.max_age_ms.unwrap_or(0),
            isolation: client.isolation.as_deref().map(client_isolation::shape),
            radius: client
                .is_radius()
                .then(|| client_options::shape_radius(&state, client.radius())),
            ldap: client
                .ldap
                .as_ref()
                .map(|ldap| client_options::shape_ldap(&state, ldap)),
            machines: client.machines.map(client_options::shape_machines),
            device_setup: None,
            note: client.note.as_deref().map(str::to_owned),
            labels: strings(client.labels.iter()),
            enabled: client.enabled,
            revision: client.revision.0,
            oidc: client.oidc().map(|oidc| oidc::shape(&state, oidc)),
            saml: client.saml().map(|saml| saml::shape(&state, saml)),
            entra: client.entra().map(oidc::shape_entra),
            duo: client.duo().map(duo::shape),
            // Released command lines reject new fields inside `saml`.
            second_factor_only: client.saml().is_some_and(|saml| saml.second_factor_only),
            enrol_first_factor: client.enrols_first_factor(),
            attributes: client.attribute_rules().iter().map(federation::shape_rule).collect(),
            home_url: federated.and_then(|it| shown_text(&it.home_url)),
            proxy: federated.and_then(|it| shown_text(&it.proxy)),
            ca_pem: federated.and_then(|it| shown_text(&it.ca_pem)),
            identity_provider: federation::identity_provider(&state, client),
            warnings,
            problems: Vec::new(),
        })
    }

    fn note(settings: &quorate_core::ClientSettings) -> Option<&str> {
        settings.note.as_deref()
    }

    fn with_advice(mut self, site: &Site, client: &quorate_core::ClientSettings) -> Self {
        if client.is_radius() {
            let warnings = device_setup::warnings(site, client);
            self.warnings.extend(warnings.iter().filter_map(CodedMessage::of));
            self.device_setup = Some(device_setup::of(site, client));
        }
        self
    }

    async fn with_details(self, site: &Site, id: ClientId) -> Self {
        let problems = device_problems::of(site, id).await;
        Self { problems, ..self }
    }
}

impl Created<Client> for ShownClient {
    fn of(client: Client, secret: Option<Confidential>) -> Self {
        Self { client, secret }
    }
}

pub(crate) async fn rotate_secret(call: Call<RotateSecret>) -> Answer<ShownClient> {
    let options = pending::options(&call)?;
    let objects = call.site.administrator.configured.with_options(options);
    let client = call.object::<ClientId>()?;
    let is_duo = client.duo().is_some();
    if call.body.new_client_id && !is_duo {
        return Err(Failure::field(
            "new_client_id",
            msg::is_for_another_protocol(),
            msg::omit_field(),
        ));
    }
    if is_duo || client.oidc().is_some() {
        let mut edit = Edit::of(call.actor, client, call.expected);
        match is_duo {
            true => duo::rotate_secret(&call.site, &call.body, &mut edit),
            false => oidc::rotate_secret(&call.site, &call.body, &mut edit),
        }
        return super::save_with_secret::<Client>(&call.site, &objects, edit).await;
    }
    let asked = call.body.secret.as_ref().map(clear);
    let generated = asked.is_none().then(|| objects.draw_secret());
    let secret = asked.or_else(|| generated.clone()).unwrap_or_default();
    let change = match call.body.keep_current {
        true => SecretChange::Add(secret),
        false => SecretChange::Replace(secret),
    };
    let changed = objects
        .change_client_secret(call.actor, client, call.expected, change)
        .await?;
    let secret = generated.as_ref().map(shown);
    Ok(reply::<Client>(&call.site, &changed)?.map(|client| ShownClient { client, secret }))
}

fn secret_count(client: &quorate_core::Client) -> usize {
    match (client.oidc(), client.duo()) {
        (Some(oidc), _) => oidc.secrets.0.len(),
        (_, Some(duo)) => usize::from(duo.secret.is_some()),
        (None, None) => client.secrets.len(),
    }
}

fn read_settings(site: &Site, asked: ClientSettings, draft: &mut Draft<quorate_core::ClientSettings>) {
    let Draft { settings, errors } = draft;
    set(&mut settings.name, asked.name);
    set(&mut settings.device_type, asked.device_type);
    let networks = asked.networks.map(|texts| errors.read_networks("networks", &texts));
    set(&mut settings.networks, networks);
    set_or_remove(&mut settings.nas_identifier, asked.nas_identifier);
    set(&mut settings.modes, asked.modes.map(modes));
    let is_required = asked.require_message_authenticator;
    set(&mut settings.require_message_authenticator, is_required);
    let application = asked.application.map(|text| referenced::<ApplicationId>(site, &text));
    set(&mut settings.application, application);
    set(&mut settings.retry_timeout_ms, asked.retry_timeout_ms);
    set(&mut settings.retry_tries, asked.retry_tries);
    let cut = cut(errors, asked.separator.as_deref(), asked.code_length);
    set(&mut settings.cut, cut);
    set_or_remove(&mut settings.note, asked.note);
    set(&mut settings.labels, asked.labels.map(ClientLabels::new));
    if let Some(urls) = asked.return_urls {
        settings.return_urls =
            (!urls.is_empty()).then(|| urls.iter().map(|url| quorate_address::url::page(url).into()).collect());
    }
    settings.portal = portal(site, asked.portal.as_deref(), settings.portal).filter(|_| settings.has_login_page());
    set(&mut settings.single_sign_on, asked.single_sign_on);
    settings.single_sign_on = settings.sso_portal().is_some();
    let max_age_ms = asked.max_age_ms.or(settings.max_age_ms);
    settings.max_age_ms = max_age_ms.filter(|age_ms| *age_ms > 0 && settings.has_login_page());
    let entrance = &mut settings.entrance;
    let required = asked.required_groups.map(|names| groups(site, &names));
    set(&mut entrance.required_groups, required);
    if let Some(text) = asked.default_domain {
        let directory = || super::read::domain(site, &text).directory().unwrap_or(DirectoryId(0));
        entrance.default_domain = (!text.is_empty()).then(directory);
    }
    if let Some(texts) = asked.allowed_domains {
        let domains = BTreeSet::from_iter(texts.iter().map(|text| super::read::domain(site, text)));
        entrance.allowed_domains = (!domains.is_empty()).then(|| domains.into_iter().collect());
    }
    let blocked = asked
        .blocked_networks
        .map(|texts| errors.read_networks("blocked_networks", &texts));
    set(&mut entrance.blocked, blocked);
    let trusted = asked.trusted_networks.map(|networks| trusted(errors, &networks));
    set(&mut entrance.trusted, trusted);
}

/// The portal that is named, else the previous one, else the first. The check of the settings reports a missing one.
fn portal(site: &Site, named: Option<&str>, former: Option<PortalId>) -> Option<PortalId> {
    let state = site.replica.state();
    match named {
        Some(text) => text.parse().ok().or_else(|| Some(state.portal_by_name(text)?.id)),
        None => former.or_else(|| Some(state.first_portal()?.id)),
    }
}

/// Where to split password and code in one field; `None` if the request does not say.
fn cut(errors: &mut FieldErrors, separator: Option<&str>, code_length: Option<u8>) -> Option<PasscodeSplit> {
    match (separator, code_length) {
        (None, None) => None,
        (Some("") | None, Some(0)) | (Some(""), None) => Some(PasscodeSplit::ByToken),
        (None | Some(""), Some(length)) => Some(PasscodeSplit::Length(length)),
        (Some(text), None | Some(0)) => match text.as_bytes() {
            [character] => Some(PasscodeSplit::At(*character)),
            _ => {
                let hint = msg::use_separator();
                errors.add("separator", msg::is_not_one_character(), hint);
                None
            }
        },
        (Some(_), Some(_)) => {
            let problem = msg::cannot_be_combined_with_separator();
            errors.add("code_length", problem, msg::set_only_one());
            None
        }
    }
}

fn trusted(errors: &mut FieldErrors, networks: &[TrustedNetwork]) -> Box<[Trusted]> {
    let mut read = Vec::new();
    for (place, trusted) in networks.iter().enumerate() {
        let waives = trusted.waives.internal();
        let field = format!("trusted_networks[{place}].network");
        let networks = errors.read_network_text(&field, &trusted.network);
        read.extend(networks.into_iter().map(|network| Trusted { network, waives }));
        // The check of the settings reports a list that is this long.
        if read.len() > quorate_app::limits::TYPED_NETWORKS {
            break;
        }
    }
    read.into()
}

fn modes(modes: Modes) -> quorate_core::Modes {
    quorate_core::Modes {
        one_step: modes.one_step,
        two_step: modes.two_step,
        passcode_only: modes.passcode_only,
    }
}

pub(super) fn shown_modes(modes: quorate_core::Modes) -> Modes {
    Modes {
        one_step: modes.one_step,
        two_step: modes.two_step,
        passcode_only: modes.passcode_only,
    }
}

fn shown_trusted(trusted: &quorate_core::Trusted) -> TrustedNetwork {
    TrustedNetwork {
        network: trusted.network.to_string(),
        waives: Waives::from_internal(trusted.waives),
    }
}
