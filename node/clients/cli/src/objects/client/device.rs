//! The list of device presets, and what to enter on a device.

use quorate_api::{DevicePreset, DeviceSetup, ServerIdentity, SetupStep, endpoints};

use super::network::methods_text;
use crate::{
    exit::Done,
    objects::Session,
    output::{Table, facts},
};

pub async fn presets(session: &Session<'_>) -> Done {
    let page = session.api()?.ask(endpoints::LIST_DEVICE_PRESETS, &[]).await?;
    session.context.format.show(&page.items, |presets| {
        Table::of(presets)
            .column("PRESET", |it| &it.id)
            .column("DEVICE", |it| &it.title)
            .column("METHODS", |it| methods_text(&it.methods))
            .render("")
    });
    Ok(())
}

/// The paragraphs that follow a client's settings.
pub fn setup_text(setup: &DeviceSetup) -> String {
    let mut lines = vec![
        ("RADIUS servers", setup.servers.join(", ")),
        ("authentication", setup.methods.join(", ")),
    ];
    if let Some(identity) = &setup.radsec {
        lines.push(("transport", "RadSec (TCP, usually port 2083)".to_owned()));
        lines.push(("shared secret", "radsec".to_owned()));
        lines.extend(identity_lines(identity));
    }
    let mut text = section("Enter these settings on the device:", &facts(&lines));
    text.extend(setup.steps.iter().map(step_text));
    if let Some(identity) = &setup.eap {
        text += &section(
            "Enter these settings on users' devices:",
            &facts(&identity_lines(identity)),
        );
    }
    text.extend(setup.preset.iter().map(notes));
    text
}

fn step_text(step: &SetupStep) -> String {
    let fields = Vec::from_iter(
        step.fields
            .iter()
            .map(|field| (field.name.as_str(), field.value.clone())),
    );
    section(&step.path, &(facts(&fields) + &step.lines.join("\n")))
}

fn identity_lines(identity: &ServerIdentity) -> [(&'static str, String); 2] {
    let ca = match identity.ca_pem {
        Some(_) => format!("the output of: quorate tls-profile ca {}", identity.profile),
        None => format!("the root CA of the certificate in the TLS profile {}", identity.profile),
    };
    [("domain", identity.domain.clone()), ("CA certificate", ca)]
}

fn notes(preset: &DevicePreset) -> String {
    let notes = [
        (
            "Message-Authenticator needs at least:",
            &preset.message_authenticator_since,
        ),
        (
            "To assign a role or policy, add a reply rule for the intended groups with:",
            &preset.role_attribute,
        ),
    ];
    notes
        .iter()
        .filter_map(|(heading, body)| Some(section(heading, body.as_ref()?)))
        .collect()
}

fn section(heading: &str, body: &str) -> String {
    format!("\n\n{heading}\n  {}", body.replace('\n', "\n  "))
}
