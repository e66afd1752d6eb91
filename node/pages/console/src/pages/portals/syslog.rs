//! Syslog profiles, with the state of each node's connection.

use quorate_api::SyslogProfile;
use quorate_core::{ConfiguredKind, SyslogProfileId, SyslogTransport};
use strum::IntoEnumIterator;

use crate::objects::{Hooks, Kind, Titles};
use crate::pages::cluster::words;
use crate::prelude::*;

pub(crate) static SYSLOG_PROFILES: Kind<SyslogProfile> = Kind {
    stored: ConfiguredKind::SyslogProfile,
    titles: Titles {
        list: t("Syslog profiles"),
        lead: t("A syslog profile sends a portal’s events to a separate syslog server."),
        add: t("Add a syslog profile"),
        created: t("Syslog profile created"),
        changed: t("Syslog profile changed"),
        disabled: t("Syslog profile disabled"),
        enabled: t("Syslog profile enabled"),
        deleted: t("Syslog profile deleted"),
    },
    columns: &[(t("Address"), |_, profile| profile.address.text())],
    fields: |_, _| fields(),
    hooks: Hooks {
        overview: |visit, object| Box::pin(overview(visit, object)),
        ..Hooks::NONE
    },
};

pub(crate) fn fields() -> Vec<Field> {
    let transports = SyslogTransport::iter().map(|one| (one.into_str(), one.into_str().to_uppercase().text()));
    vec![
        Field::line("name", t("Name")).example("soc").required(),
        Field::line("address", t("Address"))
            .example("logs.example.org:6514")
            .required(),
        Field::choice("transport", t("Protocol"), transports),
        Field::area("ca", t("Server CA for TLS"))
            .example("-----BEGIN CERTIFICATE-----")
            .if_empty(""),
    ]
}

async fn overview(visit: &Visit, profile: &SyslogProfile) -> Result<Html, Refused> {
    let id = profile.id.parse::<SyslogProfileId>().ok();
    let mut cards = vec![super::users_of(visit, |portal| portal.syslog_profile == id)];
    if visit.may(Permission::ReadCluster) && profile.enabled {
        let survey = visit.survey().await?;
        let name = format!("profile:{}", profile.name);
        let rows = survey.reports().filter_map(|(member, report)| {
            let to = report.syslog.iter().find(|to| to.name == name)?;
            Some([words::link(member), words::connection(to)])
        });
        let table = Table::new([t("Node"), t("Status")], rows).or(t("The nodes are connecting. Reload the page."));
        cards.push(Card::new(t("Connections")).part(table));
    }
    Ok(Html::all(cards).within("columns"))
}
