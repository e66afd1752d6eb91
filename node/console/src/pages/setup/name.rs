//! The console's name and its certificate. Both come before the administrator, because a passkey belongs to a name.

use std::sync::Arc;

use quorate_core::ConsoleSettings;
use quorate_ui::protect::{download, redirect};

use super::{Machine, Probe, START, Step, machine, root};
use crate::prelude::*;

pub(super) const PATH: &str = "/setup/name";

#[derive(Template)]
#[template(path = "pages/setup/certificate.html")]
struct Certificate {
    ways: [(Text, Shown); 2],
}

/// Shows, tests or saves the name.
pub(super) async fn serve(console: &Console, machine: &dyn Machine, browser: &Browser) -> Response {
    let settings = console.services.administrator.state().console().clone();
    let name = match browser.is_post {
        true => browser.form.get("urls"),
        false => settings.urls.first().map_or(browser.header("host"), |url| url),
    };
    let name = quorate_address::url::server(name, "https");
    let hint = t("For example, mfa.example.org. Passkeys are bound to this name and do not work with an IP address.");
    let field = Field::line("urls", t("Console host name")).required().hint(hint);
    let fields = vec![field.initially(name.as_str()), Field::part(certificate(machine))];
    let form = Form::new(browser, PATH, t("Continue"), fields).button(t("Test the name"), format!("{PATH}?test=1"));
    let form = match (browser.is_post, browser.query.has("test")) {
        (false, _) => form,
        (true, true) => form.part(verdict(machine.probe(&name).await)),
        (true, false) => {
            let settings = ConsoleSettings {
                urls: [format!("https://{name}").into()].into(),
                ..settings
            };
            let access = &console.services.administrator.access;
            match access.set_console(root(machine), None, settings).await {
                Ok(_) => return redirect(START),
                Err(error) => form.refused(&error.into()),
            }
        }
    };
    browser.show(beginning().part(form))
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

fn verdict(probe: Probe) -> Notice {
    match probe {
        Probe::ThisCluster => Notice::good(t("The name points to this cluster.")),
        Probe::Trusted(issuer) => {
            Notice::good(t("A server responds at this name with a trusted certificate.")).part(issuer)
        }
        Probe::UnknownName => Notice::bad(t(
            "This name was not found. Add a DNS record with this machine’s address.",
        )),
        Probe::NoAnswer(why) => Notice::bad(t(
            "No server responds at this name. Check the DNS record, port and firewall.",
        ))
        .part(why),
        Probe::Untrusted(why) => Notice::warning(t(
            "A server responds at this name without a trusted certificate. Check that it is yours.",
        ))
        .part(why),
    }
}

fn certificate(machine: &dyn Machine) -> Html {
    let installation = machine.installation();
    if !installation.uses_cluster_ca {
        return Notice::good(t("The certificate is configured in {file}.").with("file", &installation.config_file))
            .html();
    }
    let how =
        t("Add this to {file} and restart the node. Setup will then resume.").with("file", &installation.config_file);
    let files = "[https]\ncertificate = \"/etc/quorate/chain.pem\"\nkey = \"/etc/quorate/key.pem\"";
    let acme = "[https]\nnames = [\"mfa.example.org\"]\n\n\
                [acme]\ndirectory = \"https://acme.example.org/directory\"\nagree_to_terms = true";
    let ways = [(t("From your own files"), files), (t("From an ACME server"), acme)];
    Html::of(Certificate {
        ways: ways.map(|(way, settings)| (way, Shown::new(how.clone(), settings))),
    })
}

/// The cluster's CA certificate, which is no secret.
pub(super) async fn authority(console: Arc<Console>, _: Browser) -> Response {
    let Ok(machine) = machine(&console) else {
        return redirect("/");
    };
    let pem = machine.installation().ca_pem.clone();
    download("quorate-ca.pem", "application/x-pem-file", pem)
}
