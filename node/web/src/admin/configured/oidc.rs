//! The settings of OpenID Connect clients, and of Entra ID.

use quorate_api::{EntraSettings, OidcSettings, RotateSecret};
use quorate_app::Edit;
use quorate_core::ClientId;
use quorate_core::federation::{self as stored, ClientAuthentication, Protocol};
use quorate_message::msg;
use quorate_oauth::jwt::read_key_set;

use super::read::{set, set_label, set_or_remove, shown_text, trimmed};
use crate::{admin::strings, site::Site};

pub(super) fn read(site: &Site, asked: OidcSettings, edit: &mut Edit<ClientId>, settings: &mut stored::OidcSettings) {
    let errors = &mut edit.draft.errors;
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
    set_or_remove(&mut settings.jwks, asked.jwks);
    set_or_remove(&mut settings.jwks_uri, asked.jwks_uri);
    set_label(errors, "oidc.algorithm", &mut settings.algorithm, asked.algorithm);
    set(&mut settings.token_lifetime_ms, asked.token_lifetime_ms);
    set(&mut settings.offline_ms, asked.offline_ms);
    set(&mut settings.device_flow, asked.device_flow);
    if settings
        .jwks
        .as_ref()
        .is_some_and(|jwks| read_key_set(jwks.as_bytes()).is_none())
    {
        errors.add("oidc.jwks", msg::is_invalid(), msg::use_public_key_set());
    }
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

pub(super) fn shape(settings: &stored::OidcSettings) -> OidcSettings {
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
