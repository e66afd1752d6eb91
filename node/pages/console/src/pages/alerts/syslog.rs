//! Syslog servers, with a test and the state of each node's connection.

use quorate_alerts::syslog::Facility;
use quorate_api::SyslogServer;
use quorate_core::ConfiguredKind;
use strum::IntoEnumIterator;

use crate::objects::{Hooks, Kind, Titles, change, connections};
use crate::pages::node_settings;
use crate::prelude::*;

pub(crate) static SERVERS: Kind<SyslogServer> = Kind {
    stored: ConfiguredKind::SyslogServer,
    titles: Titles {
        list: t("Syslog servers"),
        lead: t("A syslog server receives the whole audit log and all alerts."),
        add: t("Add a syslog server"),
        created: t("Syslog server created"),
        changed: t("Syslog server changed"),
        disabled: t("Syslog server disabled"),
        enabled: t("Syslog server enabled"),
        deleted: t("Syslog server deleted"),
    },
    columns: &[
        (t("Address"), |_, it| it.address.text()),
        (t("Protocol"), |_, it| it.transport.to_uppercase().text()),
    ],
    fields,
    hooks: Hooks {
        routes: |routes| routes.ask("/syslog-servers/{id}/test", Permission::ManageAudit, test),
        overview: |visit, object| Box::pin(overview(visit, object)),
        ..Hooks::NONE
    },
};

fn fields(_: &Visit, server: Option<&SyslogServer>) -> Vec<Field> {
    let facilities = Facility::iter().map(|it| (it.into_str(), it.into_str().text()));
    let key = Field::area("key_pem", t("Private key"));
    let more = vec![
        Field::choice("facility", t("Facility"), facilities)
            .or_none(t("Depends on the kind of record"))
            .if_empty(""),
        Field::line("server_name", t("Name in the server’s certificate")).if_empty(""),
        Field::area("certificate_pem", t("Client certificate"))
            .example("-----BEGIN CERTIFICATE-----")
            .if_empty(""),
        match server {
            Some(server) if !server.certificate_pem.is_empty() => key.hint(change::kept_secret()),
            _ => key,
        },
    ];
    let mut fields = crate::pages::portals::syslog::fields();
    fields.push(Field::folded(t("Advanced"), more));
    fields
}

async fn overview(visit: &Visit, object: &SyslogServer) -> Result<Html, Refused> {
    let test = Action::new(super::SEND_TEST, SERVERS.action(object, "test")).class("small");
    let card = connections::card(visit, |report| {
        Vec::from_iter(
            report
                .syslog
                .iter()
                .filter(|to| to.name.strip_prefix("server:") == Some(&object.name)),
        )
    })
    .await?;
    let card = card.action(test.only_if(visit.may(SERVERS.permission())));
    Ok(node_settings::overridden(visit, &["syslog"]).await.and(card))
}

async fn test(visit: Visit) -> Outcome {
    let page = SERVERS.subpage(&SERVERS.find(&visit).await?, t("Test"));
    let again = Form::new(&visit, visit.path(), super::SEND_TEST, Vec::new());
    let result = visit.api_here(TEST_SYSLOG_SERVER).call().await;
    visit.show(connections::tested(page, again, result))
}
