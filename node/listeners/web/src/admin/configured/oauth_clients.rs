//! OAuth clients of the API.

use quorate_api::oauth_clients::METRICS_OPERATION;
use quorate_api::{
    Confidential, OauthClient, OauthClientSettings, Role, RotateOauthSecret, ShownOauthClient, endpoints,
};
use quorate_app::{Draft, Edit};
use quorate_core::{OauthClientId, State};
use quorate_message::msg;

use super::read::{referenced, set, trimmed};
use super::{Created, Served, save_with_secret, scopes};
use crate::admin::{mirror::Mirror, name_of, strings};
use crate::call::{Answer, Call};
use crate::{failure::Failure, site::Site};

impl Served for OauthClient {
    type Id = OauthClientId;

    fn initial(_: &State, _: &OauthClientSettings) -> quorate_core::OauthClientSettings {
        Default::default()
    }

    fn read(site: &Site, asked: OauthClientSettings, edit: &mut Edit<OauthClientId>) -> Result<(), Failure> {
        let first_secret = edit.is_new().then(|| site.identity_provider.generate_secret(edit));
        let limit = scopes::read_limit(site, asked.scopes.as_deref(), asked.unscoped)?;
        let Draft { settings, errors } = &mut edit.draft;
        settings.secrets.0.extend(first_secret);
        if asked.retire_previous_secrets == Some(true) {
            settings.secrets.retire_previous();
        }
        if asked.role.is_some() || asked.client.is_some() || asked.portal.is_some() {
            settings.role = asked.role.map(Role::internal);
            settings.client = asked.client.map(|text| referenced(site, &text));
            settings.portal = asked.portal.map(|text| referenced(site, &text));
        }
        set(&mut settings.name, asked.name);
        set(&mut settings.scopes, limit.map(|limit| limit.0));
        set(&mut settings.endpoints, asked.endpoints.map(trimmed));
        set(
            &mut settings.networks,
            asked.networks.map(|texts| errors.read_networks("networks", &texts)),
        );
        set(&mut settings.token_lifetime_ms, asked.token_lifetime_ms);
        set(&mut settings.requests_per_second, asked.requests_per_second);
        let known = Vec::from_iter(endpoints::all().iter().map(|endpoint| endpoint.id));
        if let Some(place) = settings
            .endpoints
            .iter()
            .position(|id| **id != *METRICS_OPERATION && !known.contains(&&**id))
        {
            errors.add(
                format!("endpoints[{place}]"),
                msg::does_not_exist(),
                msg::use_operation_id(),
            );
        }
        Ok(())
    }

    fn shape(site: &Site, client: &quorate_core::OauthClient) -> Result<Self, Failure> {
        let state = site.replica.state();
        Ok(OauthClient {
            id: client.id.to_string(),
            name: client.name.to_string(),
            kind: client.portal.map_or("agent", |_| "user").to_owned(),
            role: client.role.map(Role::from_internal),
            scopes: scopes::shown(&state, client.scopes.as_deref()),
            client: client.client.map(|id| name_of(&state, id)),
            portal: client.portal.map(|id| name_of(&state, id)),
            secrets: client.secrets.0.len(),
            endpoints: strings(client.endpoints.iter()),
            networks: strings(client.networks.iter()),
            token_lifetime_ms: client.token_lifetime_ms,
            requests_per_second: client.requests_per_second,
            enabled: client.enabled,
            revision: client.revision.0,
        })
    }
}

impl Created<OauthClient> for ShownOauthClient {
    fn of(client: OauthClient, secret: Option<Confidential>) -> Self {
        Self { client, secret }
    }
}

pub(crate) async fn rotate_secret(call: Call<RotateOauthSecret>) -> Answer<ShownOauthClient> {
    let mut edit = Edit::of(call.actor, call.object::<OauthClientId>()?, call.expected);
    let digest = call.site.identity_provider.generate_secret(&mut edit);
    edit.draft.settings.secrets.rotate(digest, call.body.keep_current);
    save_with_secret::<OauthClient>(&call.site, &call.site.administrator.configured, edit).await
}
