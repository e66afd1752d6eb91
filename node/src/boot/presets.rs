//! The providers that the gateway adapter knows, for the console's form.

use quorate_console::{Preset, PresetField};
use quorate_delivery::presets::PRESETS;

pub(super) fn all() -> Vec<Preset> {
    let presets = PRESETS.iter().map(|preset| {
        let fields = preset.fields.iter().map(|field| PresetField {
            name: field.name,
            about: field.about,
            is_secret: field.secret,
            default: field.default,
        });
        Preset {
            id: preset.id,
            provider: preset.provider,
            channel: preset.channel.name(),
            fields: fields.collect(),
        }
    });
    presets.collect()
}
