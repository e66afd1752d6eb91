//! The settings of address sources.

use quorate_api::{AddressSource, AddressSourceSettings, Confidential};
use quorate_app::{Draft, Edit, NetworkError, parse_address_entry};
use quorate_core::{AddressEntry, AddressSourceId, AddressSourceKind, MalformedCidr, State, risk::ListKind};
use quorate_message::{Message, msg};

use super::Served;
use super::read::{certificates, set, set_or_remove, shown_text, typed_proxy};
use crate::admin::address_data;
use crate::failure::Failure;
use crate::site::Site;

impl Served for AddressSource {
    type Id = AddressSourceId;

    fn initial(_: &State, _: &AddressSourceSettings) -> quorate_core::AddressSourceSettings {
        quorate_core::AddressSourceSettings {
            // A list accepts every field, so a missing kind causes no further errors.
            kind: AddressSourceKind::List(ListKind::Hosting),
            ..Default::default()
        }
    }

    fn read(site: &Site, asked: AddressSourceSettings, edit: &mut Edit<AddressSourceId>) -> Result<(), Failure> {
        read_kind(asked.kind, edit);
        let proxy = typed_proxy(&asked.proxy, &asked.proxy_password);
        edit.draft.settings.proxy = site.administrator.configured.proxy_after(edit, proxy);
        let Draft { settings, errors } = &mut edit.draft;
        let entries = asked
            .entries
            .map(|texts| errors.read_list("entries", &texts, parse_entry));
        set(&mut settings.name, asked.name);
        set(&mut settings.entries, entries);
        set(&mut settings.refresh_hours, asked.refresh_hours);
        set_or_remove(&mut settings.ca_pem, certificates(errors, "ca_pem", asked.ca_pem));
        let url = asked.url.as_ref().map(Confidential::expose);
        if [url, asked.file.as_deref()].iter().flatten().any(|it| !it.is_empty()) {
            (settings.file, settings.url) = (None, settings.url.take().filter(|_| url.is_some()));
        }
        set_or_remove(&mut settings.file, asked.file);
        site.administrator.configured.set_address_source_url(edit, url);
        Ok(())
    }

    fn shape(site: &Site, source: &quorate_core::AddressSource) -> Result<Self, Failure> {
        Ok(AddressSource {
            id: source.id.to_string(),
            name: source.name.to_string(),
            kind: source.kind.into_str().to_owned(),
            file: source.file.as_deref().unwrap_or_default().to_owned(),
            url_host: source.url.as_ref().map(|url| url.host.to_string()).unwrap_or_default(),
            refresh_hours: source.refresh_hours,
            entries: source.entries.iter().map(AddressEntry::to_string).collect(),
            proxy: shown_text(&source.proxy).unwrap_or_default(),
            ca_pem: source.ca_pem.as_deref().unwrap_or_default().to_owned(),
            enabled: source.enabled,
            revision: source.revision.0,
            refreshed_ms: site.administrator.geo.geography().refreshed_ms(source),
            status: None,
        })
    }

    async fn with_details(mut self, site: &Site, id: AddressSourceId) -> Self {
        if let Some(source) = site.replica.state().address_source(id) {
            self.status = address_data::status(site, &site.nodes.address_survey().await, source);
        }
        self
    }
}

fn read_kind(asked: Option<String>, edit: &mut Edit<AddressSourceId>) {
    let is_new = edit.is_new();
    let Draft { settings, errors } = &mut edit.draft;
    let hint = msg::use_one_of(Vec::from_iter(AddressSourceKind::all().map(AddressSourceKind::into_str)).join(", "));
    let label = asked.map(|text| text.replace('-', "_").to_ascii_lowercase());
    match label.map(|label| AddressSourceKind::all().find(|kind| kind.into_str() == label)) {
        None if is_new => errors.add("kind", msg::is_missing(), hint),
        None => {}
        Some(None) => errors.add("kind", msg::is_invalid(), hint),
        Some(Some(kind)) if is_new || kind == settings.kind => settings.kind = kind,
        Some(Some(_)) => errors.add("kind", msg::cannot_be_changed(), None),
    }
}

fn parse_entry(entry: &str) -> Result<Vec<AddressEntry>, (Message, Message)> {
    parse_address_entry(entry).map_err(|error| match error {
        NetworkError::Malformed(MalformedCidr::Address) => (msg::is_invalid(), msg::use_address_entry()),
        other => (msg::is_invalid(), other.message()),
    })
}
