//! The console's name and its certificate. Both come before the administrator, because a passkey belongs to a name.

use std::sync::Arc;

use quorate_core::{ConsoleSettings, Level};
use quorate_ui::protect::{download, redirect};

use super::{Machine, START, Step, machine, root};
use crate::pages::https;
use crate::prelude::*;

pub(super) const PATH: &str = "/setup/name";

/// Shows, tests or saves the name and the certificate.
pub(super) async fn serve(console: &Console, machine: &dyn Machine, browser: &Browser) -> Outcome {
    let settings = console.services.administrator.state().console().clone();
    let name = match browser.is_post {
        true => browser.form.get("urls"),
        false => settings.urls.first().map_or(browser.header("host"), |url| url),
    };
    let name = quorate_address::url::server(name, "https");
    let hint = t("For example, mfa.example.org. Passkeys are bound to this name and do not work with an IP address.");
    let field = Field::line("urls", t("Console host name")).required().hint(hint);
    let mut fields = vec![field.initially(name.as_str()), Field::part(certificate(machine))];
    fields.extend(chooses_certificate(console, machine).then(https::certificate_field));
    let form = Form::new(browser, PATH, t("Continue"), fields).button(t("Test the name"), format!("{PATH}?test=1"));
    let form = match (browser.is_post, browser.query.has("test")) {
        (false, _) => form.showing(&https::current(console, root(machine)).await?),
        (true, true) => form.part(console.prober.probe(&name).await.verdict()),
        (true, false) => match save(console, machine, browser, &name, &form).await {
            Ok(()) => return Ok(redirect(START)),
            Err(refused) => form.refused(&refused),
        },
    };
    Ok(browser.show(beginning().part(form)))
}

/// The name comes first, because the certificate has to cover it. It is put back if the certificate is rejected.
async fn save(
    console: &Console,
    machine: &dyn Machine,
    browser: &Browser,
    name: &str,
    form: &Form,
) -> Result<(), Refused> {
    let administrator = &console.services.administrator;
    let previous = administrator.state().console().clone();
    let settings = ConsoleSettings {
        urls: [format!("https://{name}").into()].into(),
        ..previous.clone()
    };
    administrator.access.set_console(root(machine), None, settings).await?;
    if chooses_certificate(console, machine)
        && form.was_sent()
        && let Err(refused) = https::save(console, root(machine), browser, form).await
    {
        administrator.access.set_console(root(machine), None, previous).await?;
        return Err(refused);
    }
    Ok(())
}

/// A certificate in the node's file takes precedence, and a cluster of an earlier release cannot store one.
fn chooses_certificate(console: &Console, machine: &dyn Machine) -> bool {
    machine.installation().uses_cluster_ca && console.services.administrator.state().level() >= Level::THIRD
}

/// For an administrator who was made on the command line.
pub(super) fn in_settings() -> Page {
    let settings = Link::new(t("Change the name"), "/access/console").class("button primary");
    beginning().part(settings.html().and(Step::Name.skip()).within("row"))
}

fn beginning() -> Page {
    let lead = t("Choose a permanent name that can later point to all nodes.");
    Step::Name.page(t("Name and certificate")).lead(lead)
}

fn certificate(machine: &dyn Machine) -> Html {
    let installation = machine.installation();
    if !installation.uses_cluster_ca {
        return Notice::good(t("The certificate is configured in {file}.").with("file", &installation.config_file))
            .html();
    }
    let advice = t(
        "Passkeys need a certificate that browsers trust. Upload one, use ACME, or add the cluster’s CA to your browsers.",
    );
    Notice::new(Tone::Neutral, advice)
        .part(Link::new(t("Download the CA certificate"), "/setup/ca.pem"))
        .html()
}

/// The cluster's CA certificate, which is no secret.
pub(super) async fn authority(console: Arc<Console>, browser: Browser) -> Response {
    let machine = match machine(&console) {
        Ok(machine) => machine,
        Err(refused) => return browser.show(quorate_ui::trouble::page(&refused, &browser)),
    };
    let pem = machine.installation().ca_pem.clone();
    download("quorate-ca.pem", "application/x-pem-file", pem)
}
