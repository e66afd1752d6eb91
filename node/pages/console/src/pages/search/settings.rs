//! Finds pages and settings by their labels in the reader's language, and leads to them.

use std::collections::BTreeSet;

use quorate_app::limits::{FINDINGS, SEARCH_CHARS};
use quorate_app::search_key;
use quorate_ui::form::Label;
use quorate_ui::protect::redirect;

use super::places::{self, Place};
use crate::prelude::*;

/// The page that leads to a setting of a kind of object.
pub(super) const CHOOSE: &str = "/search/setting";

/// A page, or a label on it.
struct Candidate<'a> {
    place: &'a Place,
    label: Option<&'a Label>,
}

pub(super) fn card(visit: &Visit, text: &str) -> Option<Card> {
    let text = search_key(&String::from_iter(text.chars().take(SEARCH_CHARS)));
    let (words, places) = (Vec::from_iter(text.split_whitespace()), places::all(visit));
    let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
    for place in &places {
        for label in [None].into_iter().chain(place.labels.iter().map(Some)) {
            let candidate = Candidate { place, label };
            let name = search_key(&candidate.name().read_by(&visit.reader));
            if !words.iter().any(|word| name.contains(word)) {
                continue;
            }
            // Other words may say where it is, as in "directory timeout".
            let trail = search_key(&candidate.trail().read_by(&visit.reader));
            let is_match = words.iter().all(|word| name.contains(word) || trail.contains(word));
            let inexact = words
                .iter()
                .filter(|word| !name.split(' ').any(|it| it.starts_with(**word)));
            let rank = (inexact.count(), label.is_some(), name.len());
            if is_match && seen.insert((name, trail)) {
                found.push((rank, candidate));
            }
        }
    }
    if found.is_empty() {
        return None;
    }
    found.sort_by_key(|it| it.0);
    let row = |(_, it): &(_, Candidate<'_>)| cells![Link::new(it.name(), it.address(visit)), it.trail()];
    let table = Table::new([t("Name"), t("Where")], found.iter().take(FINDINGS).map(row));
    Some(super::limited(Card::new(t("Settings and pages")), found.len()).part(table))
}

impl Candidate<'_> {
    fn name(&self) -> &Text {
        self.label.map_or(&self.place.title, |label| &label.text)
    }

    /// The pages and the heading that it is under.
    fn trail(&self) -> Text {
        let page = self.label.map(|_| &self.place.title);
        let section = self.label.and_then(|label| label.section.as_ref());
        let steps = Vec::from_iter(self.place.parent.iter().chain(page).chain(section).cloned());
        if steps.is_empty() {
            t("Menu")
        } else {
            Text::Joined(steps, " › ")
        }
    }

    fn address(&self, visit: &Visit) -> String {
        let place = self.place;
        match (self.label, place.kind) {
            (None, _) => {
                let form = place.protocol.and_then(|_| place.blank_form(visit));
                form.unwrap_or_else(|| place.address.clone())
            }
            (Some(label), None) => Form::address_of_field(&place.address, &label.field),
            (Some(label), Some(_)) => Values::default()
                .with("of", &place.address)
                .with("protocol", place.protocol.unwrap_or_default())
                .with("field", &label.field)
                .at(CHOOSE),
        }
    }
}

/// Goes to the only object that has a setting, or to the form for a new one if none has it. Otherwise lists them.
pub(super) async fn choose(visit: Visit) -> Outcome {
    let (places, field) = (places::all(&visit), visit.query.get("field"));
    let is_named = |place: &&Place| {
        place.address == visit.query.get("of") && place.protocol.unwrap_or_default() == visit.query.get("protocol")
    };
    let found = places.iter().filter(is_named).find_map(|place| {
        // The field comes after a heading that has its name.
        let label = place.labels.iter().rfind(|label| label.field == field)?;
        Some((place, place.kind?, label))
    });
    let (place, kind, label) = found.ok_or(ProblemKind::NotFound)?;
    let (objects, blank) = (kind.having(&visit, field).await?, place.blank_form(&visit));
    if let ([(_, only)], _) | ([], Some(only)) = (&objects[..], &blank) {
        return Ok(redirect(&Form::address_of_field(only, field)));
    }
    let titles = kind.titles();
    let add = blank.map(|blank| Link::new(&titles.add, Form::address_of_field(&blank, field)).class("button"));
    let rows = objects
        .iter()
        .map(|(name, address)| cells![Link::new(name, Form::address_of_field(address, field))]);
    let page = Page::new(&label.text)
        .without_table_exports()
        .under(&titles.list, kind.path())
        .lead(t("Each entry has its own value. Choose one to see the setting."))
        .action(Html::all(add));
    visit.show(page.part(Table::new([t("Name")], rows)))
}
