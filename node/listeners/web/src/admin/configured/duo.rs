//! The settings of plugins for Duo's Universal Prompt.

use quorate_api::{DuoSettings, RotateSecret};
use quorate_app::Edit;
use quorate_core::ClientId;
use quorate_core::federation::{self as stored, Protocol};
use quorate_message::msg;

use super::read::{set, trimmed};
use crate::admin::strings;
use crate::site::Site;

pub(super) fn read(site: &Site, asked: DuoSettings, edit: &mut Edit<ClientId>, settings: &mut stored::DuoSettings) {
    set(&mut settings.redirect_uris, asked.redirect_uris.map(trimmed));
    if edit.is_new() {
        let objects = &site.administrator.configured;
        settings.client_id = objects.draw_duo_client_id();
        settings.secret = Some(objects.generate_duo_secret(edit));
    }
}

/// The secret is always generated: browsers see what it has signed, so a weak one could be guessed offline.
pub(super) fn rotate_secret(site: &Site, asked: &RotateSecret, edit: &mut Edit<ClientId>) {
    for (field, is_given) in [("secret", asked.secret.is_some()), ("keep_current", asked.keep_current)] {
        if is_given {
            let problem = msg::is_for_another_protocol();
            edit.draft.errors.add(field, problem, msg::omit_field());
        }
    }
    let secret = site.administrator.configured.generate_duo_secret(edit);
    if let Some(Protocol::Duo(duo)) = edit.draft.settings.federation.as_mut().map(|it| &mut it.protocol) {
        duo.secret = Some(secret);
        if asked.new_client_id {
            duo.client_id = site.administrator.configured.draw_duo_client_id();
        }
    }
}

pub(super) fn shape(settings: &stored::DuoSettings) -> DuoSettings {
    DuoSettings {
        redirect_uris: Some(strings(settings.redirect_uris.iter())),
    }
}
