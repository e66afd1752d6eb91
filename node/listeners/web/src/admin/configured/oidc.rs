//! The settings of OpenID Connect clients, and of Entra ID.

use std::collections::BTreeSet;

use quorate_api::{EntraSettings, OidcSettings, RotateSecret};
use quorate_app::{Edit, FieldErrors};
use quorate_core::federation::{self as stored, ClientAuthentication, Protocol, Scope, Scopes};
use quorate_core::{ClientId, State};
use quorate_message::msg;
use quorate_oauth::jwt::read_key_set;

use super::read::{label, referenced, set, set_label, set_or_remove, shown_text, trimmed};
use crate::admin::{name_of, strings};
use crate::site::Site;

pub(super) fn read(site: &Site, asked: OidcSettings, edit: &mut Edit<ClientId>, settings: &mut stored::OidcSettings) {
    let id = edit.previous().map(|own| own.id);
    let errors = &mut edit.draft.errors;
    read_client_id(&site.replica.state(), id, asked.client_id, errors, settings);
    if let Some(names) = asked.default_scopes {
        let words = names.iter().flat_map(|name| name.split_whitespace());
        let scopes = Scopes::from_iter(words.filter_map(|word| label::<Scope>(errors, "oidc.default_scopes", word)));
        settings.default_scopes = (scopes != Scopes::default()).then_some(scopes);
    }
    if let Some(names) = asked.introspected_by {
        let others = names.iter().map(|name| referenced::<ClientId>(site, name.trim()));
        let others = Box::<[ClientId]>::from_iter(others.filter(|other| Some(*other) != id));
        if id.is_some_and(|id| leads_to(&site.replica.state(), &others, id)) {
            errors.add("oidc.introspected_by", msg::leads_to_introspection_cycle(), None);
        }
        settings.introspected_by = (!others.is_empty()).then_some(others);
    }
    set(&mut settings.client_credentials, asked.client_credentials);
    set(&mut settings.reusable_assertions, asked.reusable_assertions);
    set(&mut settings.typed_claims, asked.typed_claims);
    set(&mut settings.redirect_uris, asked.redirect_uris.map(trimmed));
    set(
        &mut settings.post_logout_redirect_uris,
        asked.post_logout_redirect_uris.map(trimmed),
    );
    set_or_remove(&mut settings.backchannel_logout_uri, asked.backchannel_logout_uri);
    set_label(
        errors,
        "oidc.authentication",
        &mut settings.authentication,
        asked.authentication,
    );
    read_jwks(asked.jwks, errors, settings);
    set_or_remove(&mut settings.jwks_uri, asked.jwks_uri);
    set_label(errors, "oidc.algorithm", &mut settings.algorithm, asked.algorithm);
    set(&mut settings.token_lifetime_ms, asked.token_lifetime_ms);
    set(&mut settings.offline_ms, asked.offline_ms);
    set(&mut settings.device_flow, asked.device_flow);
    if settings.authentication != ClientAuthentication::Secret {
        settings.secrets.0.clear();
    } else if edit.is_new() {
        settings
            .secrets
            .rotate(site.identity_provider.generate_secret(edit), false);
    } else if asked.retire_previous_secrets == Some(true) {
        settings.secrets.retire_previous();
    }
}

/// The log refuses a duplicate too, but cannot say why.
fn read_client_id(
    state: &State,
    own: Option<ClientId>,
    asked: Option<String>,
    errors: &mut FieldErrors,
    settings: &mut stored::OidcSettings,
) {
    set_or_remove(&mut settings.client_id, asked.map(|id| id.trim().to_owned()));
    settings
        .client_id
        .take_if(|id| own.is_some_and(|own| id.parse() == Ok(own)));
    let holder = settings
        .client_id
        .as_deref()
        .and_then(|id| state.client_by_client_id(id));
    if holder.is_some_and(|other| Some(other.id) != own) {
        errors.add("oidc.client_id", msg::is_taken(), None);
    }
}

/// Whether a chain of introspecting clients leads from these to the target. The clients of a cycle could be neither
/// created nor deleted by a configuration file.
fn leads_to(state: &State, start: &[ClientId], target: ClientId) -> bool {
    let (mut open, mut seen) = (start.to_vec(), BTreeSet::new());
    while let Some(id) = open.pop() {
        if seen.insert(id) {
            let next = state.client(id).and_then(|it| it.oidc()?.introspected_by.as_deref());
            open.extend(next.unwrap_or_default());
        }
    }
    seen.contains(&target)
}

/// A key set that is already stored does not prevent other changes.
fn read_jwks(asked: Option<String>, errors: &mut FieldErrors, settings: &mut stored::OidcSettings) {
    let read = |jwks: &Option<Box<str>>| jwks.as_ref().map(|jwks| read_key_set(jwks.as_bytes()));
    let stored = read(&settings.jwks).flatten().unwrap_or_default();
    set_or_remove(&mut settings.jwks, asked);
    match read(&settings.jwks) {
        Some(Some(keys)) => {
            let mut added = keys.iter().filter(|key| !stored.contains(key));
            if let Some(bits) = added.find_map(|key| key.unsupported_bits()) {
                errors.add("oidc.jwks", msg::has_unsupported_key_size(bits), None);
            }
        }
        Some(None) => errors.add("oidc.jwks", msg::is_invalid(), msg::use_public_key_set()),
        None => {}
    }
}

/// Secrets are always generated, because only a fast digest of them is stored.
pub(super) fn rotate_secret(site: &Site, asked: &RotateSecret, edit: &mut Edit<ClientId>) {
    let digest = site.identity_provider.generate_secret(edit);
    match edit.draft.settings.federation.as_mut().map(|it| &mut it.protocol) {
        _ if asked.secret.is_some() => edit
            .draft
            .errors
            .add("secret", msg::is_only_for_radius(), msg::omit_field()),
        Some(Protocol::Oidc(oidc)) if oidc.authentication == ClientAuthentication::Secret => {
            oidc.secrets.rotate(digest, asked.keep_current)
        }
        _ => edit.draft.errors.add(
            "oidc.authentication",
            msg::is_not_supported(),
            msg::use_one_of("secret"),
        ),
    }
}

pub(super) fn shape(state: &State, settings: &stored::OidcSettings) -> OidcSettings {
    let scopes = settings.default_scopes.unwrap_or_default().iter();
    let others = settings.introspected_by.iter().flatten();
    OidcSettings {
        redirect_uris: Some(strings(settings.redirect_uris.iter())),
        post_logout_redirect_uris: Some(strings(settings.post_logout_redirect_uris.iter())),
        backchannel_logout_uri: shown_text(&settings.backchannel_logout_uri),
        authentication: Some(settings.authentication.into_str().to_owned()),
        jwks: shown_text(&settings.jwks),
        jwks_uri: shown_text(&settings.jwks_uri),
        algorithm: Some(settings.algorithm.into_str().to_owned()),
        token_lifetime_ms: Some(settings.token_lifetime_ms),
        offline_ms: Some(settings.offline_ms),
        device_flow: Some(settings.device_flow),
        client_id: shown_text(&settings.client_id),
        default_scopes: Some(scopes.map(|scope| scope.into_str().to_owned()).collect()),
        introspected_by: Some(others.map(|id| name_of(state, *id)).collect()),
        client_credentials: Some(settings.client_credentials),
        reusable_assertions: Some(settings.reusable_assertions),
        typed_claims: Some(settings.typed_claims),
        retire_previous_secrets: None,
    }
}

pub(super) fn read_entra(asked: EntraSettings, settings: &mut stored::EntraSettings) {
    let guid = |typed: String| typed.trim().trim_matches(['{', '}']).to_ascii_lowercase();
    set(&mut settings.tenant_id, asked.tenant_id.map(guid));
    set(&mut settings.app_id, asked.app_id.map(guid));
    set(
        &mut settings.authority,
        asked.authority.as_deref().map(quorate_address::url::origin),
    );
}

pub(super) fn shape_entra(settings: &stored::EntraSettings) -> EntraSettings {
    EntraSettings {
        tenant_id: Some(settings.tenant_id.to_string()),
        app_id: Some(settings.app_id.to_string()),
        authority: Some(settings.authority.to_string()),
    }
}
