//! The names and the certificate of the HTTPS listeners. The setup uses the same field.

use quorate_api::{HttpsCertificate, HttpsSettings};
use quorate_app::Member;
use quorate_app::expiry::ExpiryKind;
use quorate_app::nodes::{Health, NodeReport, Survey};
use quorate_core::Actor;

use super::cluster::words;
use super::node_settings::overridden_in;
use crate::api::Call;
use crate::objects::connections::outbound_fields;
use crate::prelude::*;

const PATH: &str = "/https";
const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

pub(super) fn routes(routes: Routes) -> Routes {
    let routes = routes.page(PATH, Permission::ReadConfiguration, show);
    routes.dangerous(PATH, Permission::ManageCluster, change)
}

pub(super) async fn current(console: &Console, actor: Actor) -> Result<HttpsSettings, Refused> {
    Call::by(console, actor, SHOW_HTTPS).call().await
}

/// Saves the fields of this page, and ignores any others in the form.
pub(super) async fn save(console: &Console, actor: Actor, browser: &Browser, form: &Form) -> Result<(), Refused> {
    let typed = form.read()?;
    let change = serde_json::json!({ "names": typed["names"], "certificate": typed["certificate"] });
    let call = Call::by(console, actor, CHANGE_HTTPS).on_terms_of(&browser.form);
    call.json(&change).await.map(drop)
}

async fn show(visit: Visit) -> Outcome {
    let settings = current(&visit.console, visit.actor()).await?;
    page(&visit, form(&visit, None).showing(&settings)).await
}

async fn change(visit: Visit) -> Outcome {
    let settings = current(&visit.console, visit.actor()).await?;
    if gives_up_certificate(&settings, visit.form.get("certificate")) && !visit.form.has("confirmed") {
        let warning = t(
            "This discards the current certificate and its key. Browsers will refuse this host name unless they trust the next certificate. Save again to confirm.",
        );
        let confirming = form(&visit, Some(Field::hidden("confirmed", 1)));
        return page(&visit, confirming.part(Notice::warning(warning))).await;
    }
    let form = form(&visit, None);
    let Err(refused) = save(&visit.console, visit.actor(), &visit, &form).await else {
        return visit.done(PATH, t("The settings were saved."));
    };
    page(&visit, form.refused_beside(&refused, &settings)).await
}

fn gives_up_certificate(current: &HttpsSettings, chosen: &str) -> bool {
    match current.certificate {
        HttpsCertificate::ClusterCa => false,
        HttpsCertificate::Uploaded(_) => chosen != "uploaded",
        HttpsCertificate::Acme(_) => chosen == "cluster_ca",
    }
}

async fn page(visit: &Visit, form: Form) -> Outcome {
    let survey = visit.survey().await?;
    let lead = t(
        "An uploaded or ACME certificate is used for its own names. All other names and IP addresses keep a certificate from the cluster’s CA.",
    );
    let page = Page::new(t("HTTPS"))
        .lead(lead)
        .part(overridden_in(&survey, &["https.names", "https.certificate"]));
    visit.show(page.part(in_use(&survey, visit.reader.now_ms)).part(form))
}

fn form(visit: &Visit, confirmation: Option<Field>) -> Form {
    let fields = fields().into_iter().chain(confirmation).collect();
    Form::new(visit, PATH, t("Save"), fields).editable(visit.may(Permission::ManageCluster))
}

pub(super) fn fields() -> Vec<Field> {
    let hint =
        t("One per line, for certificates from ACME or the cluster’s CA. Leave this empty to use the console’s name.");
    let names = Field::entries("names", t("Host names"))
        .example("mfa.example.org")
        .hint(hint);
    let agents =
        t("Before you change the CA, make sure that Windows agents, PAM modules and load balancers trust the new one.");
    vec![certificate_field().hint(agents), names]
}

/// The choice between the cluster's CA, an upload and ACME.
pub(super) fn certificate_field() -> Field {
    let sources = vec![
        ("cluster_ca", t("The cluster’s own CA"), Vec::new()),
        ("uploaded", t("Upload a certificate"), upload_fields()),
        ("acme", t("ACME, such as Let’s Encrypt"), acme_fields()),
    ];
    Field::variants("certificate", t("Certificate source"), sources).default_text(t("The cluster’s own CA"))
}

fn upload_fields() -> Vec<Field> {
    vec![
        Field::area("certificate_pem", t("Certificate"))
            .required()
            .example("-----BEGIN CERTIFICATE-----")
            .hint(t("Include the intermediate certificates, in any order.")),
        Field::area("key_pem", t("Private key")).hint(t("Leave this empty to keep the stored key.")),
    ]
}

fn acme_fields() -> Vec<Field> {
    let mut rare = vec![
        Field::line("eab_key_id", t("External account key ID")),
        Field::secret("eab_key", t("External account key")).hint(t("Leave this empty to keep the stored key.")),
    ];
    rare.extend(outbound_fields());
    vec![
        Field::line("directory", t("ACME directory URL"))
            .required()
            .initially(LETS_ENCRYPT)
            .without_default()
            .by_default(LETS_ENCRYPT)
            .hint(t("The CA must be able to reach a node on port 443 of each host name.")),
        Field::line("contact", t("Contact email address")),
        Field::switch("agree_to_terms", t("I accept the CA’s terms of service")),
        Field::folded(t("External account and proxy"), rare),
    ]
}

fn in_use(survey: &Survey, now_ms: u64) -> Card {
    let rows = survey.reports().map(|(member, report)| row(member, report, now_ms));
    Card::new(t("Certificates in use"))
        .action(Link::new(t("Refresh"), PATH).class("button small"))
        .part(words::unreported(survey))
        .part(Table::new([t("Node"), t("Status"), t("Issued by"), t("Expires")], rows))
}

fn row(member: &Member, report: &NodeReport, now_ms: u64) -> [Html; 4] {
    let Some(https) = &report.https else {
        return [words::link(member), t("Unknown").html(), "–".html(), "–".html()];
    };
    let expires_ms = report
        .certificates
        .iter()
        .find(|it| it.0 == ExpiryKind::Https)
        .map(|it| it.1);
    let issuer = match https.name.starts_with("CN=Quorate cluster ") {
        true => t("The cluster’s own CA"),
        false => https.name.text(),
    };
    let status = match https.health {
        Health::Down => Badge(Tone::Bad, t("Failed")),
        Health::Untried => Badge(Tone::Warning, t("Waiting for ACME")),
        Health::Up if expires_ms.is_some_and(|at_ms| at_ms < now_ms) => Badge(Tone::Bad, t("Expired")),
        Health::Up => Badge(Tone::Good, t("Active")),
    };
    [
        words::link(member),
        words::because(status, https.failure()),
        issuer.html(),
        expires_ms.map_or(t("Renewed automatically"), Text::Date).html(),
    ]
}
