//! The pages that the search finds, each with the labels of its real form.
//!
//! The pages of the menu are included by themselves. Any other page, and a form that the menu does not know,
//! needs a line here.

use quorate_core::{ConfiguredKind, Role};
use quorate_ui::form::Label;
use strum::IntoEnumIterator;

use crate::frame::menu::{Entry, Section};
use crate::objects::AnyKind;
use crate::pages::{access, appearance, audit, clients, console_settings, node_settings, policy, texts};
use crate::prelude::*;

/// A page with its form.
pub(super) struct Place {
    pub(super) title: Text,
    /// The page or the section of the menu that it is reached from.
    pub(super) parent: Option<Text>,
    pub(super) address: String,
    pub(super) labels: Vec<Label>,
    /// Set if every object of this kind has the form. `address` is then that of their list.
    pub(super) kind: Option<&'static dyn AnyKind>,
    /// Set for the form of the clients with this protocol.
    pub(super) protocol: Option<&'static str>,
}

/// The places that this visitor may open.
pub(super) fn all(visit: &Visit) -> Vec<Place> {
    let mut places = Vec::new();
    for Section(section, _, entries) in visit.menu {
        for mut place in entries.iter().flat_map(|entry| of_entry(visit, entry)) {
            if place.title != *section {
                place.parent.get_or_insert_with(|| section.clone());
            }
            places.push(place);
        }
    }
    for (parent, title, path, permission) in subpages() {
        if visit.may(permission) {
            places.push(Place::new(title, path, labels_at(visit, path)).under(parent));
        }
    }
    for role in Role::iter().filter(|_| visit.may(Permission::ReadConfiguration)) {
        let (path, fields) = (format!("/access/roles/{}", role.into_str()), access::role_fields(role));
        places.push(Place::new(access::role_title(role), &path, Field::labels(&fields)).under(t("Access")));
    }
    places
}

fn of_entry(visit: &Visit, entry: &Entry) -> Vec<Place> {
    let (title, path, permission) = entry.parts();
    match entry {
        _ if !visit.may(permission) => Vec::new(),
        Entry::Page(..) => vec![Place::new(title.clone(), path, labels_at(visit, path))],
        Entry::Settings(.., fields) => vec![Place::new(title.clone(), path, Field::labels(&fields()))],
        Entry::Objects(kind) => of_kind(visit, *kind),
    }
}

/// The parent, title, path and permission of each page that is not in the menu.
#[rustfmt::skip]
fn subpages() -> [(Text, Text, &'static str, Permission); 4] {
    [
        (t("Access"), t("Console settings"), "/access/console", Permission::ReadConfiguration),
        (t("Audit log"), t("Integrity and retention"), "/audit/integrity", Permission::ReadWholeAudit),
        (t("Cluster"), t("Simulate an outage"), "/outages", Permission::ReadCluster),
        (t("Reports"), t("Export for another system"), "/reports/exports", Permission::ExportUsers),
    ]
}

fn labels_at(visit: &Visit, path: &str) -> Vec<Label> {
    match path {
        "/access/console" => console_settings::form(visit).labels(),
        "/appearance" => appearance::form(visit).labels(),
        "/audit/integrity" => audit::integrity::retention(visit).labels(),
        "/node-settings" => node_settings::form(visit).labels(),
        "/policy" => Field::labels(&policy::fields(&quorate_web::shown_policy(visit.state().policy()))),
        "/texts" => Field::labels(&[texts::default_language_field(Vec::new())]),
        _ => Vec::new(),
    }
}

fn of_kind(visit: &Visit, kind: &'static dyn AnyKind) -> Vec<Place> {
    let place = |title: Text, fields: &[Field]| Place {
        kind: Some(kind),
        ..Place::new(title, kind.path(), Field::labels(fields))
    };
    let list = &kind.titles().list;
    let mut places = vec![place(list.clone(), &kind.blank_fields(visit))];
    if kind.stored() == ConfiguredKind::Client {
        for (protocol, name, fields) in clients::protocols::forms(visit) {
            let mut own = place(name, &fields).under(list.clone());
            own.protocol = Some(protocol);
            // The first form is that for RADIUS.
            let is_listed = |label: &Label| places[0].labels.iter().any(|it| it.field == label.field);
            own.labels.retain(|label| !protocol.is_empty() || !is_listed(label));
            places.push(own);
        }
    }
    places
}

impl Place {
    fn new(title: Text, address: &str, labels: Vec<Label>) -> Self {
        Self {
            title,
            parent: None,
            address: address.to_owned(),
            labels,
            kind: None,
            protocol: None,
        }
    }

    fn under(self, parent: Text) -> Self {
        Self {
            parent: Some(parent),
            ..self
        }
    }

    /// The form for a new object, if the visitor may add one.
    pub(super) fn blank_form(&self, visit: &Visit) -> Option<String> {
        self.kind.filter(|kind| visit.may(kind.stored().permission()))?;
        let query = Values::default().with("protocol", self.protocol.unwrap_or_default());
        Some(query.at(&format!("{}/new", self.address)))
    }
}
