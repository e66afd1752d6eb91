//! Alert receivers, with a test and the state of each node's connection.

use quorate_api::AlertReceiver;
use quorate_core::ConfiguredKind;

use crate::objects::{Hooks, Kind, Titles, change, connections};
use crate::pages::node_settings;
use crate::prelude::*;

pub(crate) static RECEIVERS: Kind<AlertReceiver> = Kind {
    stored: ConfiguredKind::AlertReceiver,
    titles: Titles {
        list: t("Receivers"),
        lead: t("A receiver is a mailbox or a webhook that gets all alerts. A webhook also works when email is down."),
        add: t("Add a receiver"),
        created: t("Alert receiver created"),
        changed: t("Alert receiver changed"),
        disabled: t("Alert receiver disabled"),
        enabled: t("Alert receiver enabled"),
        deleted: t("Alert receiver deleted"),
    },
    columns: &[(t("Address"), |_, it| format!("{}{}", it.email, it.url_host).text())],
    fields,
    hooks: Hooks {
        routes: |routes| routes.ask("/alert-receivers/{id}/test", Permission::ManageCluster, test),
        overview: |visit, object| Box::pin(overview(visit, object)),
        ..Hooks::NONE
    },
};

fn fields(_: &Visit, receiver: Option<&AlertReceiver>) -> Vec<Field> {
    let name = Field::line("name", t("Name")).example("operators").required();
    let email = Field::line("email", t("Email address")).example("operators@example.org");
    let url = Field::line("url", t("Webhook URL")).example("https://alerts.example.org/quorate");
    let secret = Field::secret("secret", t("Signing secret")).hint(match receiver {
        Some(receiver) if receiver.has_secret => change::kept_secret(),
        _ => t("At least 16 characters. Without a secret, requests are not signed."),
    });
    let ca = Field::area("ca_pem", t("Trusted CAs"))
        .example("-----BEGIN CERTIFICATE-----")
        .if_empty("");
    let (proxy, password) = (connections::proxy_field(), connections::proxy_password_field());
    match receiver {
        None => vec![
            name,
            email,
            Field::group(t("Or send alerts to a webhook"), vec![url, secret, ca, proxy, password]),
        ],
        Some(receiver) if receiver.email.is_empty() => {
            let kept = t("Leave empty to keep the URL at {host}.").with("host", &receiver.url_host);
            vec![name, url.hint(kept), secret, ca, proxy, password]
        }
        Some(_) => vec![name, email.required()],
    }
}

async fn overview(visit: &Visit, object: &AlertReceiver) -> Result<Html, Refused> {
    let test = Action::new(super::SEND_TEST, RECEIVERS.action(object, "test")).class("small");
    let card = connections::card(visit, |report| {
        Vec::from_iter(report.alerts.targets.iter().filter(|to| to.name == object.name))
    })
    .await?;
    let card = card.action(test.only_if(visit.may(RECEIVERS.permission())));
    Ok(
        node_settings::overridden(visit, &[if object.email.is_empty() { "webhook" } else { "mail" }])
            .await
            .and(card),
    )
}

async fn test(visit: Visit) -> Outcome {
    let page = RECEIVERS.subpage(&RECEIVERS.find(&visit).await?, t("Test"));
    let again = Form::new(&visit, visit.path(), super::SEND_TEST, Vec::new());
    let result = visit.api_here(TEST_ALERT_RECEIVER).call().await;
    visit.show(connections::tested(page, again, result))
}
