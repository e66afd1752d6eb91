//! One record, with the old and new values of a change. A login leads on to its story.

use quorate_app::AuditFilter;
use quorate_core::State;
use quorate_core::audit::{Difference, Entry, Object, Value};

use super::{events::Event, gap, newest, settings};
use crate::prelude::*;
use crate::{machines, objects};

pub(super) async fn show(visit: Visit) -> Outcome {
    let seq: u64 = visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)?;
    let found = newest(&visit, &AuditFilter::default(), seq..seq.saturating_add(1), 1).await?;
    if found.unavailable > 0 {
        return visit.show(Page::new(t("Audit log")).part(gap()));
    }
    let record = found.records.first().ok_or(ProblemKind::NotFound)?;
    let state = visit.state();
    let (address, differences) = match &record.entry {
        Entry::Login(_) => (Some(format!("/logins/{seq}")), None),
        Entry::Changed(change) => {
            let card = |all| values(&visit, change.object, all);
            let differences = change.differences.as_deref().map(card);
            (page_of(&visit, &state, change.object), differences)
        }
        Entry::Federation(entry) => {
            let kind = entry
                .client
                .map_or(Object::SigningKey(Default::default()), Object::Client);
            (
                entry.user.and_then(|id| page_of(&visit, &state, Object::User(id))),
                entry.differences.as_deref().map(|all| values(&visit, kind, all)),
            )
        }
        Entry::Machine(entry) => (
            entry.user().and_then(|id| page_of(&visit, &state, Object::User(id))),
            None,
        ),
        _ => (None, None),
    };
    let event = Event::of(&visit, &state, record);
    let target = event.subject.map(|subject| match address {
        Some(address) => Link::new(subject, address).html(),
        None => subject.html(),
    });
    let machine = match &record.entry {
        Entry::Machine(entry) => Some(machines::link(&visit, &entry.name, entry.machine)),
        _ => None,
    };
    let facts = Facts::default()
        .optional(t("Target"), target)
        .optional(t("Machine"), machine)
        .with(t("Source"), event.origin)
        .with(t("Node"), event.node)
        .optional(t("Address"), event.source)
        .optional(t("Details"), event.note.filter(|_| differences.is_none()))
        .optional(t("Risk rating"), event.rating.map(|it| it.in_full()));
    let similar = Values::default().with("kind", record.entry.label()).at("/audit");
    let page = Page::new(event.title)
        .action(Link::new(t("Show similar events"), similar).class("button"))
        .under(t("Audit log"), "/audit")
        .lead(t("Record {n}, {time}").with("n", seq).with("time", event.time));
    visit.show(page.part(facts.within("card")).part(Html::all(differences)))
}

fn values(visit: &Visit, object: Object, differences: &[Difference]) -> Card {
    let cell = |value: &Option<Value>, class| match value {
        Some(value) => settings::value(value).within(class),
        None => t("Not set").within("muted"),
    };
    let rows = differences.iter().map(|Difference { setting, old, new }| {
        let name = settings::name(visit, object, setting);
        cells![name, cell(old, "old-value"), cell(new, "new-value")]
    });
    Card::new(t("What changed")).part(Table::new([t("Setting"), t("Old value"), t("New value")], rows))
}

/// The page of an object, if it still exists.
fn page_of(visit: &Visit, state: &State, object: Object) -> Option<String> {
    match object {
        Object::User(id) | Object::Device(_, id) => state.user(id).map(|_| format!("/people/{id}")),
        Object::Machine(id) => state.machine(id).map(|_| machines::address(id)),
        Object::Token(id) => state.token(id).map(|_| format!("/tokens/{id}")),
        _ => {
            let kind = objects::kind(visit.menu, object.configured()?)?;
            let exists = object.configured_name(state).is_some();
            exists.then(|| format!("{}/{object}", kind.path()))
        }
    }
}
