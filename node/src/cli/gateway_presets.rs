//! `quorate gateway presets`: the known providers, and what has to be filled in for each.

use quorate_cli::output::facts;
use quorate_delivery::presets::PRESETS;
use serde_json::{Value, json};

pub fn json() -> Value {
    let shown = PRESETS.iter().map(|preset| {
        let fields = preset.fields.iter().map(|field| {
            let about = (field.about)().to_string();
            json!({ "name": field.name, "about": about, "secret": field.secret, "default": field.default })
        });
        let fields = Vec::from_iter(fields);
        json!({
            "id": preset.id, "provider": preset.provider, "channel": preset.channel.name(), "fields": fields,
            "compared_on": preset.compared.on, "compared_with": preset.compared.with,
        })
    });
    shown.collect()
}

pub fn text() -> String {
    let described = PRESETS.iter().map(|preset| {
        let fields = preset.fields.iter().map(|field| {
            let default = field.default.map(|default| format!(" [default: {default}]"));
            let text = format!("{}{}", (field.about)(), default.unwrap_or_default());
            (field.name, text)
        });
        let (channel, fields) = (preset.channel.name(), facts(&fields.collect::<Vec<_>>()));
        format!("--preset {}: {channel} by {}\n{fields}\n\n", preset.id, preset.provider)
    });
    let dates = PRESETS.iter().map(|preset| preset.compared.on);
    let oldest = dates.min().unwrap_or_default();
    format!(
        "{}The presets were checked against the providers' documentation on {oldest} or\n\
         later, but not tested with the providers. --json lists the documents.",
        described.collect::<String>()
    )
}
