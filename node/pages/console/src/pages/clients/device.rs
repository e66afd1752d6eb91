//! What to enter on the device of a RADIUS client.

use quorate_api::{Confidential, DevicePreset, DeviceSetup, ServerIdentity, SetupField, SetupStep};
use quorate_core::RadiusMethod;
use zeroize::Zeroizing;

use crate::pages::signing_keys::folded_pem;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/clients/device_step.html")]
struct Step {
    title: Text,
    content: Html,
}

#[derive(Template)]
#[template(path = "pages/clients/device_fields.html")]
struct Fields(Vec<SetupField>);

#[derive(Template)]
#[template(path = "pages/clients/device.html")]
struct Folded {
    lead: Text,
    content: Html,
}

/// For a new client, or a new secret. RadSec has a fixed secret instead.
pub(super) fn card(setup: &DeviceSetup, secret: Option<Confidential>) -> Card {
    let secret = secret.filter(|_| setup.radsec.is_none());
    let content = content(
        setup,
        secret
            .as_ref()
            .map_or(DeviceSetup::SECRET_PLACEHOLDER, Confidential::expose),
    );
    let secret = secret.map(|secret| Shown::new(t("Shared secret (shown only once)"), secret.expose()));
    Card::new(t("Enter these settings on the device"))
        .lead(lead(setup))
        .part(Html::all(secret))
        .part(content)
}

/// For the client's own page, where the device is usually set up already.
pub(super) fn folded(setup: &DeviceSetup) -> Html {
    Html::of(Folded {
        lead: lead(setup),
        content: content(setup, DeviceSetup::SECRET_PLACEHOLDER),
    })
}

fn lead(setup: &DeviceSetup) -> Text {
    t("Allowed methods: {methods}. Turn on Message-Authenticator.").with("methods", setup.methods.join(", "))
}

fn content(setup: &DeviceSetup, secret: &str) -> Html {
    let radsec = setup.radsec.as_ref().map(|server| Step {
        title: t("RadSec (TCP, usually port 2083)"),
        content: Shown::new(t("Shared secret"), "radsec").html().and(identity(server)),
    });
    let eap = setup.eap.as_ref().map(|server| Step {
        title: t("On users’ devices"),
        content: identity(server).and(Html::all(second_factor(setup))),
    });
    let steps = setup.steps.iter().map(|it| step(it, secret)).chain(radsec).chain(eap);
    Shown::new(t("RADIUS servers"), &setup.servers.join("\n"))
        .html()
        .and(Html::all(steps.map(Html::of)))
        .and(Html::all(setup.preset.as_ref().map(notes)))
}

/// Commands include the secret, so that they can be pasted as they are.
fn step(step: &SetupStep, secret: &str) -> Step {
    let lines = Zeroizing::new(step.lines.join("\n").replace(DeviceSetup::SECRET_PLACEHOLDER, secret));
    let content = match step.fields.is_empty() {
        true => Shown::new("".text(), &lines).html(),
        false => Html::of(Fields(step.fields.clone())),
    };
    Step {
        title: step.path.text(),
        content,
    }
}

fn identity(server: &ServerIdentity) -> Html {
    let ca = match &server.ca_pem {
        Some(pem) => folded_pem(t("CA certificate"), pem),
        None => t("Trust the root CA of the certificate in the TLS profile {name}.")
            .with("name", &server.profile)
            .within("muted"),
    };
    Shown::new(t("Domain"), &server.domain).html().and(ca)
}

/// EAP-TLS has no user name that could carry a code.
fn second_factor(setup: &DeviceSetup) -> Option<Html> {
    let hint =
        t("Users add a code to their user name, as in alice,123456. Without a code, their phone gets a push request.");
    let has_password = setup.methods.iter().any(|it| it != RadiusMethod::EapTls.title());
    has_password.then(|| hint.within("muted"))
}

fn notes(preset: &DevicePreset) -> Html {
    let versions = preset
        .message_authenticator_since
        .as_ref()
        .map(|versions| t("Message-Authenticator needs at least {versions}.").with("versions", versions));
    let role = preset.role_attribute.as_ref().map(|attribute| {
        t("To assign a role or policy, add a reply rule with {attribute} for the intended groups.")
            .with("attribute", attribute)
    });
    Html::all(
        versions
            .into_iter()
            .chain(role)
            .map(|note| Notice::new(Tone::Neutral, note)),
    )
}
