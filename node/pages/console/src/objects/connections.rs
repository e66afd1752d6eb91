//! What directories and gateways share: the state of each node's connections, and tests that show every step.

use quorate_api::{CodedMessage, Examination, ExaminedStep};
use quorate_app::nodes::{Connection, Health, NodeReport};
use quorate_message::msg;

use crate::prelude::*;

/// The connections of every node, as `pick` finds them in its report.
pub(crate) async fn card(visit: &Visit, pick: impl Fn(&NodeReport) -> Vec<&Connection>) -> Result<Card, Refused> {
    let survey = visit.survey().await?;
    let rows = survey.nodes.iter().map(|node| {
        let connections = match &node.report {
            Some(report) if pick(report).is_empty() => health(Health::Untried).html(),
            Some(report) => Html::all(pick(report).into_iter().map(line)),
            None => Badge(Tone::Warning, t("No response")).html(),
        };
        [(&node.member.name).html(), connections]
    });
    Ok(Card::new(t("Connections")).part(Table::new([t("Node"), t("Status")], rows)))
}

fn line(connection: &Connection) -> Html {
    let badge = health(connection.health);
    let problem = connection.failure().text().within("muted");
    badge.html().and(name(connection)).within("row").and(problem)
}

/// Without the prefix that nodes give to the cluster's syslog servers.
pub(crate) fn name(connection: &Connection) -> &str {
    connection.name.strip_prefix("server:").unwrap_or(&connection.name)
}

#[derive(Template)]
#[template(path = "objects/steps.html")]
struct Steps(Vec<ExaminedStep>);

/// The server that a step was taken at, if any, and the name of the step.
fn server_and_name(step: &ExaminedStep) -> (&str, Text) {
    let (server, name) = step.step.rsplit_once(": ").unwrap_or(("", &step.step));
    let name = match name {
        "resolve" => msg::step_resolve(),
        "connect" => msg::step_connect(),
        "service account" => msg::step_service_account(),
        "base" => msg::step_base(),
        "referral" => msg::step_referral(),
        "search" => msg::step_search(),
        "attributes" => msg::step_attributes(),
        "groups" => msg::step_groups(),
        "password" => msg::step_password(),
        "greeting" => msg::step_greeting(),
        "token" => msg::step_token(),
        "authenticate" => msg::step_authenticate(),
        "send" => msg::step_send(),
        "proxy" => return (server, t("Proxy")),
        "settings" => return (server, t("Settings")),
        "message" => return (server, t("Message")),
        "client certificate" => msg::step_client_certificate(),
        "user" => return (server, t("User")),
        "tls" | "TLS" => return (server, "TLS".text()),
        // A test that fails before its first step names only the server.
        host => return (server, host.text()),
    };
    (server, name.text())
}

fn result(step: &ExaminedStep) -> Text {
    CodedMessage::or_text(step.said_message.as_ref(), &step.said).text()
}

/// The page of a test: its steps, and the form to try again.
pub(crate) fn tested(page: Page, form: Form, result: Result<Examination, Refused>) -> Page {
    let steps = match result {
        Ok(examination) => examination.steps,
        Err(refused) => return page.part(form.refused(&refused)),
    };
    let servers = by_server(&steps).map(|steps| {
        let server = server_and_name(&steps[0]).0;
        Card::new(if server.is_empty() { t("Steps") } else { server.text() }).part(Html::of(Steps(steps.to_vec())))
    });
    page.part(verdict(&steps))
        .part(Html::all(servers).within("columns"))
        .part(form)
}

pub(super) fn verdict(steps: &[ExaminedStep]) -> Notice {
    match steps.iter().map(|step| outcome(step).0).max() {
        Some(Tone::Bad) => Notice::bad(t("The test failed. See the steps for details.")),
        Some(Tone::Warning) => Notice::warning(t("The test passed with warnings.")),
        _ => Notice::good(t("The test passed.")),
    }
}

pub(super) fn by_server(steps: &[ExaminedStep]) -> impl Iterator<Item = &[ExaminedStep]> {
    steps.chunk_by(|a, b| server_and_name(a).0 == server_and_name(b).0)
}

/// The result of one step, with its server.
pub(super) fn line_of(step: &ExaminedStep) -> Text {
    let subject = step.step.rsplit_once(": ").map_or(&*step.step, |(server, _)| server);
    Text::Joined(vec![subject.text(), result(step)], ": ")
}

fn outcome(step: &ExaminedStep) -> Badge {
    match step.outcome.as_str() {
        "ok" => Badge(Tone::Good, t("Passed")),
        "warning" => Badge(Tone::Warning, t("Warning")),
        "skipped" => Badge(Tone::Neutral, t("Skipped")),
        _ => Badge(Tone::Bad, t("Failed")),
    }
}

pub(crate) fn health(health: Health) -> Badge {
    match health {
        Health::Untried => Badge(Tone::Neutral, t("Not used yet")),
        Health::Up => Badge(Tone::Good, t("Working")),
        Health::Down => Badge(Tone::Bad, t("Failing")),
    }
}

/// The proxy and the CAs for the HTTPS requests that nodes make for an object.
pub(crate) fn outbound_fields() -> Vec<Field> {
    vec![
        proxy_field(),
        proxy_password_field(),
        Field::area("ca_pem", t("Trusted CAs"))
            .example("-----BEGIN CERTIFICATE-----")
            .hint(t("Leave this empty to use the system’s CAs."))
            .if_empty(""),
    ]
}

pub(crate) fn proxy_field() -> Field {
    Field::line("proxy", t("Proxy"))
        .example("proxy.example.org:3128")
        .if_empty("")
}

pub(crate) fn proxy_password_field() -> Field {
    Field::secret("proxy_password", t("Proxy password")).hint(t(
        "Enter the proxy as USER@HOST:PORT. Leave this empty to keep the stored password.",
    ))
}
