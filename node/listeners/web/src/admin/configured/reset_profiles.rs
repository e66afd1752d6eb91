//! Profiles for password resets.

use std::sync::Arc;

use quorate_api::{Directory, DirectorySettings, ResetProfile, ResetProfileSettings};
use quorate_app::{Draft, Edit, FieldErrors};
use quorate_core::{CaptchaId, Channel, Configured, DirectoryId, GatewayId, PortalId, ResetProfileId, State};
use quorate_message::{Message, msg};
use serde_json::Map;

use super::Served;
use super::read::set;
use crate::failure::Failure;
use crate::site::Site;

impl Served for ResetProfile {
    type Id = ResetProfileId;

    fn initial(_: &State, asked: &ResetProfileSettings) -> quorate_core::ResetProfileSettings {
        quorate_core::ResetProfileSettings {
            local_users: asked.directories.as_ref().is_none_or(Vec::is_empty),
            ..Default::default()
        }
    }

    fn read(site: &Site, asked: ResetProfileSettings, edit: &mut Edit<ResetProfileId>) -> Result<(), Failure> {
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        set(&mut settings.local_users, asked.local_users);
        set(&mut settings.subject, asked.subject);
        set(&mut settings.message, asked.message);
        set(&mut settings.expiry_s, asked.expiry_s);
        set(&mut settings.code_expiry_s, asked.code_expiry_s);
        set(&mut settings.require_factor, asked.require_factor);
        set(&mut settings.per_user, asked.per_user);
        set(&mut settings.per_address, asked.per_address);
        match asked.channel.as_deref().map(|label| label.parse::<Channel>().ok()) {
            Some(None) => errors.add("channel", msg::is_invalid(), msg::use_one_of("sms, email")),
            channel => set(&mut settings.channel, channel.flatten()),
        }
        if let Some(names) = asked.portals {
            settings.portals = ids::<PortalId>(site, errors, "portals", &names).into();
        }
        if let Some(names) = asked.directories {
            settings.directories = ids::<DirectoryId>(site, errors, "directories", &names).into();
        }
        if let Some(name) = asked.captcha {
            settings.captcha = ids::<CaptchaId>(site, errors, "captcha", &[name]).pop();
        }
        if let Some(name) = asked.gateway {
            settings.gateway = ids::<GatewayId>(site, errors, "gateway", &[name]).pop();
        }
        let allowed = match asked.allow_resets {
            Some(true) => allow_resets(site, edit)?,
            _ => Vec::new(),
        };
        site.administrator.configured.complete_reset_profile(edit, &allowed);
        Ok(())
    }

    fn shape(site: &Site, profile: &quorate_core::ResetProfile) -> Result<Self, Failure> {
        let state = site.replica.state();
        let portals = profile.portals.iter().filter_map(|id| state.portal(*id));
        let directories = profile.directories.iter().filter_map(|id| state.directory(*id));
        let captcha = profile.captcha.and_then(|id| state.captcha(id));
        let gateway = profile.gateway.and_then(|id| state.gateway(id));
        Ok(ResetProfile {
            id: profile.id.to_string(),
            name: profile.name.to_string(),
            portals: portals.map(|it| it.name.to_string()).collect(),
            local_users: profile.local_users,
            directories: directories.map(|it| it.name.to_string()).collect(),
            captcha: captcha.map(|it| it.name.to_string()).unwrap_or_default(),
            channel: profile.channel.into_str().to_owned(),
            gateway: gateway.map(|it| it.name.to_string()).unwrap_or_default(),
            subject: profile.subject.to_string(),
            message: profile.message.to_string(),
            expiry_s: profile.expiry_s,
            code_expiry_s: profile.code_expiry_s,
            require_factor: profile.require_factor,
            per_user: profile.per_user,
            per_address: profile.per_address,
            enabled: profile.enabled,
            revision: profile.revision.0,
        })
    }
}

/// Turns on resets in the profile's directories, as part of its edit. Returns the directories that will change.
fn allow_resets(site: &Site, edit: &mut Edit<ResetProfileId>) -> Result<Vec<DirectoryId>, Failure> {
    let (state, mut allowed) = (site.replica.state(), Vec::new());
    let listed = edit.draft.settings.directories.clone();
    for directory in listed.iter().filter_map(|id| state.directory(*id)) {
        if site.administrator.directories.allows_resets(directory) {
            continue;
        }
        let change = DirectorySettings {
            settings_patch: Some(Map::from_iter([("reset_passwords".to_owned(), true.into())])),
            ..DirectorySettings::default()
        };
        let mut other = edit.beside::<DirectoryId>(Arc::clone(directory));
        <Directory as Served>::read(site, change, &mut other)?;
        // A directory that cannot allow resets is reported as one that does not.
        if edit.include(other, &state).is_ok() {
            allowed.push(directory.id);
        }
    }
    Ok(allowed)
}

/// The objects with these names. An empty name stands for none.
fn ids<Id: Configured>(site: &Site, errors: &mut FieldErrors, field: &str, names: &[String]) -> Vec<Id> {
    let find = |name: &String| {
        let found = site.administrator.configured.find::<Id>(name);
        let found = found.map_err(|_| errors.add(field, msg::has_unknown_entry(), Message::verbatim(name)));
        Some(found.ok()?.id)
    };
    names.iter().filter(|name| !name.is_empty()).filter_map(find).collect()
}
