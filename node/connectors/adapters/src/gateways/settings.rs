//! Reads the settings of a message gateway from a request, and converts them to and from their stored form.

use std::collections::BTreeMap;

use quorate_api::Confidential;
use quorate_app::{Destination, GatewayRequest, RedirectedSecret};
use quorate_core::Channel;
use quorate_delivery::Secret;
use quorate_delivery::presets::Preset;
use quorate_message::{FieldError, Message, msg};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use strum::IntoEnumIterator;

/// Fields of the gateway itself. They are neither accepted nor shown as part of its settings.
pub(super) const RECORD_FIELDS: [&str; 4] = ["name", "enabled", "channels", "priority"];

/// Settings as they are stored, before sealing.
#[derive(Serialize, Deserialize)]
pub(super) struct StoredSettings {
    pub gateway: quorate_delivery::Gateway,
    secrets: BTreeMap<String, Confidential>,
}

/// Settings in the adapter's form, with the mistakes that still allow the rest to be checked. A preset is expanded.
pub(super) fn adapter_settings(
    asked: &GatewayRequest<'_>,
) -> Result<(quorate_delivery::Gateway, Vec<FieldError>), Vec<FieldError>> {
    let unread = |error: serde_json::Error| vec![problem("settings", msg::cannot_be_read(&error))];
    let mut settings: serde_json::Map<String, Value> = serde_json::from_slice(asked.settings).map_err(unread)?;
    let misplaced = RECORD_FIELDS.iter().filter(|name| settings.remove(**name).is_some());
    let mut errors =
        Vec::from_iter(misplaced.map(|name| problem(&format!("settings.{name}"), msg::is_not_a_setting())));
    let made = expand_preset(asked.name, &mut settings).unwrap_or_else(|found| {
        errors.extend(found);
        None
    });
    let gateway = parse(asked, settings, made).map_err(|error| [errors.clone(), error].concat())?;
    Ok((gateway, errors))
}

fn parse(
    asked: &GatewayRequest<'_>,
    mut settings: serde_json::Map<String, Value>,
    made: Option<quorate_delivery::Gateway>,
) -> Result<quorate_delivery::Gateway, Vec<FieldError>> {
    let of_preset = made.as_ref().map(|made| made.channels.as_slice());
    let is_of = |kind: &str| settings.get("kind").is_some_and(|of| of.get(kind).is_some());
    let channels: Vec<_> = match (asked.channels, of_preset) {
        (Some(asked), _) => asked.iter().map(|one| one.into_str()).collect(),
        (None, Some(of_preset)) => of_preset.iter().map(|one| one.name()).collect(),
        (None, None) if is_of("smtp") => vec![Channel::Email.into_str()],
        (None, None) if is_of("smpp") => vec![Channel::Sms.into_str()],
        (None, None) => Channel::iter().map(|channel| channel.into_str()).collect(),
    };
    settings.insert("name".to_owned(), asked.name.into());
    settings.insert("priority".to_owned(), asked.priority.into());
    settings.insert("channels".to_owned(), channels.into());
    let gateway: quorate_delivery::Gateway = serde_path_to_error::deserialize(Value::Object(settings))
        .map_err(|error| vec![problem("settings", msg::cannot_be_read(&error))])?;
    Ok(quorate_delivery::Gateway {
        kind: made.map_or(gateway.kind.clone(), |made| made.kind),
        ..gateway
    })
}

/// Expands a preset, if there is one. It replaces `kind`, which gets a placeholder so that the settings can be parsed.
fn expand_preset(
    name: &str,
    settings: &mut serde_json::Map<String, Value>,
) -> Result<Option<quorate_delivery::Gateway>, Vec<FieldError>> {
    let Some(preset) = settings.remove("preset") else {
        return Ok(None);
    };
    let fields = settings
        .remove("fields")
        .unwrap_or_else(|| Value::Object(serde_json::Map::new()));
    if settings.insert("kind".to_owned(), "console".into()).is_some() {
        return Err(vec![problem("settings.kind", msg::cannot_be_combined_with_preset())]);
    }
    let fields: BTreeMap<String, Secret> = serde_json::from_value(fields)
        .map_err(|error| vec![problem("settings.fields", msg::cannot_be_read(&error))])?;
    let Some(preset) = preset.as_str().and_then(Preset::find) else {
        return Err(vec![problem("settings.preset", msg::is_unknown_preset())]);
    };
    let of_field = |one: &FieldError| problem(&format!("settings.fields.{}", one.field), one.problem.clone());
    let made = preset.fill(name, &fields);
    made.map(Some)
        .map_err(|problems| problems.iter().map(of_field).collect())
}

impl StoredSettings {
    pub(super) fn of(mut gateway: quorate_delivery::Gateway) -> Self {
        let mut secrets = BTreeMap::new();
        gateway.secrets(&mut |path, secret| {
            secrets.insert(path.to_owned(), Confidential::new(secret.expose()));
        });
        Self { gateway, secrets }
    }

    /// Fills in the secrets that `gateway` leaves out, and returns those whose destination has changed.
    pub(super) fn fill_in(&self, gateway: &mut quorate_delivery::Gateway) -> Vec<RedirectedSecret> {
        let mut filled = Vec::new();
        gateway.secrets(&mut |path, secret| {
            let kept = self.secrets.get(path).map_or("", Confidential::expose);
            if secret.is_empty() && !kept.is_empty() {
                *secret = Secret::new(kept);
                filled.push(path.to_owned());
            }
        });
        let redirected = filled.iter().filter_map(|path| {
            let (previous, next) = (destination(&self.gateway, path), destination(gateway, path));
            RedirectedSecret::find(&format!("settings.{path}"), &previous, &next)
        });
        redirected.collect()
    }

    pub(super) fn read(kept: &[u8]) -> Result<quorate_delivery::Gateway, String> {
        let StoredSettings { mut gateway, secrets } =
            serde_json::from_slice(kept).map_err(|error| error.to_string())?;
        gateway.secrets(&mut |path, secret| {
            if let Some(kept) = secrets.get(path) {
                *secret = Secret::new(kept.expose());
            }
        });
        Ok(gateway)
    }
}

fn destination(gateway: &quorate_delivery::Gateway, secret: &str) -> Destination {
    let settings = gateway.destination(secret).into_iter();
    Destination::new(settings.map(|(path, value)| (format!("settings.{path}"), value)))
}

/// A problem that the adapter found, with the API's name for the field.
pub(super) fn field_error(one: &FieldError) -> FieldError {
    let beside = RECORD_FIELDS.iter().any(|name| one.field.starts_with(name));
    let field = match beside {
        true => one.field.clone(),
        false => format!("settings.{}", one.field),
    };
    problem(&field, one.problem.clone())
}

pub(super) fn problem(field: &str, problem: Message) -> FieldError {
    FieldError::new(field, problem, None)
}
