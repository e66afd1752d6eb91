//! Address sources: location databases, ASN databases and address lists.

mod overview;

use quorate_api::AddressSource;
use quorate_core::risk::ListKind;
use quorate_core::{AddressSourceKind, AddressSourceSettings, ConfiguredKind};

use crate::objects::connections::outbound_fields;
use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;

pub(super) static ADDRESS_SOURCES: Kind<AddressSource> = Kind {
    stored: ConfiguredKind::AddressSource,
    titles: Titles {
        list: t("Address sources"),
        lead: t("Databases and lists that tell risk policies and rules where an IP address is and who operates it."),
        add: t("Add an address source"),
        created: t("Address source created"),
        changed: t("Address source changed"),
        disabled: t("Address source disabled"),
        enabled: t("Address source enabled"),
        deleted: t("Address source deleted"),
    },
    columns: &[
        (t("Kind"), |_, source| kind_name(&source.kind)),
        (t("Last refresh"), |_, source| {
            source.refreshed_ms.map_or("–".text(), Text::Ago)
        }),
    ],
    fields,
    hooks: Hooks {
        routes: |routes| routes.change("/address-sources/{id}/refresh", Permission::ManagePolicy, refresh),
        overview: |visit, source| Box::pin(overview::show(visit, source)),
        ..Hooks::NONE
    },
};

fn kinds() -> impl Iterator<Item = (&'static str, Text)> {
    AddressSourceKind::all().map(|kind| {
        let name = match kind {
            AddressSourceKind::Location => t("Location database"),
            AddressSourceKind::Asn => t("Network (ASN) database"),
            AddressSourceKind::List(ListKind::Tor) => t("Tor exit nodes"),
            AddressSourceKind::List(ListKind::Hosting) => t("Hosting providers"),
            AddressSourceKind::List(ListKind::Vpn) => t("Public VPN providers"),
            AddressSourceKind::List(ListKind::Hostile) => t("Hostile addresses"),
            AddressSourceKind::List(ListKind::CompanyVpn) => t("Company VPNs and proxies"),
            AddressSourceKind::List(ListKind::Carrier) => t("Mobile carriers"),
            AddressSourceKind::List(ListKind::Relay) => t("Privacy relays"),
        };
        (kind.into_str(), name)
    })
}

fn kind_name(label: &str) -> Text {
    Text::list(kinds().filter(|kind| kind.0 == label).map(|kind| kind.1))
}

fn fields(_: &Visit, source: Option<&AddressSource>) -> Vec<Field> {
    let url_hint = match source.filter(|source| !source.url_host.is_empty()) {
        Some(source) => t("Leave empty to keep the URL at {host}.").with("host", &source.url_host),
        None => t("Starts with https://. Only the host is shown later, so the URL can contain a licence key."),
    };
    let mut data = vec![
        Field::secret("url", t("Download URL")).hint(url_hint),
        Field::line("file", t("File"))
            .hint(t("Instead of a URL: the absolute path of a file on at least one node."))
            .if_empty(""),
        Field::number("refresh_hours", t("Hours between refreshes"))
            .initially(AddressSourceSettings::default().refresh_hours)
            .hint(t("Enter 0 to refresh only on demand.")),
    ];
    if source.is_none_or(|source| source.kind.parse::<ListKind>().is_ok()) {
        let hint = t("For lists: one address, network or AS number per line. A short list needs no URL or file.");
        data.push(
            Field::list("entries", t("Entries"))
                .example("192.0.2.0/24\nAS64500")
                .hint(hint),
        );
    }
    // The kind of an existing source cannot be changed.
    let kinds = kinds().filter(|kind| source.is_none_or(|source| source.kind == kind.0));
    vec![
        Field::line("name", t("Name")).required(),
        Field::choice("kind", t("Kind"), kinds).without_default(),
        Field::group(t("Data"), data),
        Field::folded(t("Proxy and CAs"), outbound_fields()),
    ]
}

async fn refresh(visit: Visit) -> Outcome {
    let source = visit.api_here(REFRESH_ADDRESS_SOURCE).call().await?;
    visit.done(&format!("/address-sources/{}", source.id), t("Refresh requested."))
}
