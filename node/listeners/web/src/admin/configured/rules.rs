//! Rules, which choose the application for a login.

use quorate_api::{Rule, RuleConditions, RuleSettings};
use quorate_app::{Draft, Edit, FieldErrors, Geography};
use quorate_core::risk::PlaceTest;
use quorate_core::{ApplicationId, AttributeTest, ClientLabels, RuleAction, RuleId, State, When};
use quorate_message::{Message, msg};

use super::read::{groups, referenced, set};
use super::{Order, Served};
use crate::admin::strings;
use crate::failure::Failure;
use crate::site::Site;

impl Served for Rule {
    type Id = RuleId;

    const ORDER: Order = Order::Position;

    /// A new rule comes after the last one.
    fn initial(state: &State, _: &RuleSettings) -> quorate_core::RuleSettings {
        quorate_core::RuleSettings::after(state.rules().last().map_or(0, |rule| rule.position))
    }

    fn read(site: &Site, asked: RuleSettings, edit: &mut Edit<RuleId>) -> Result<(), Failure> {
        read_settings(site, asked, &mut edit.draft);
        Ok(())
    }

    fn shape(_: &Site, rule: &quorate_core::Rule) -> Result<Self, Failure> {
        let when = &rule.when;
        let tests = when.attributes.iter();
        Ok(Rule {
            id: rule.id.to_string(),
            name: rule.name.to_string(),
            position: rule.position,
            enabled: rule.enabled,
            when: RuleConditions {
                client: when.client.map(|client| client.to_string()),
                client_labels: (!when.client_labels.is_empty()).then(|| strings(when.client_labels.iter())),
                groups: strings(when.groups.iter()),
                user: when.user.as_deref().map(str::to_owned),
                networks: strings(when.networks.iter()),
                places: (!when.places.is_empty()).then(|| strings(when.places.iter())),
                attributes: tests
                    .map(|test| (test.kind.into_str().to_owned(), test.value.to_string()))
                    .collect(),
            },
            application: match rule.then {
                RuleAction::Application(application) => Some(application.to_string()),
                RuleAction::Refuse => None,
            },
            refuse: rule.then == RuleAction::Refuse,
            revision: rule.revision.0,
        })
    }
}

pub(crate) fn read_settings(site: &Site, asked: RuleSettings, draft: &mut Draft<quorate_core::RuleSettings>) {
    let Draft { settings, errors } = draft;
    set(&mut settings.name, asked.name);
    set(&mut settings.position, asked.position);
    let when = asked.when.map(|when| conditions(site, errors, when, &settings.when));
    set(&mut settings.when, when);
    match (asked.application, asked.refuse) {
        (None, false) => {}
        (None, true) => settings.then = RuleAction::Refuse,
        (Some(text), false) => settings.then = RuleAction::Application(referenced::<ApplicationId>(site, &text)),
        (Some(_), true) => errors.add("application", msg::cannot_be_combined("refuse"), msg::set_only_one()),
    }
}

fn conditions(site: &Site, errors: &mut FieldErrors, asked: RuleConditions, previous: &When) -> When {
    let places = match &asked.places {
        Some(texts) => errors.read_list("when.places", texts, parse_place).into(),
        None if asked == RuleConditions::default() => Box::default(),
        // A script that predates places must not turn a rule for one country into a rule for all.
        None => previous.places.clone(),
    };
    let client_labels = match &asked.client_labels {
        Some(texts) => ClientLabels::new(texts),
        None if asked == RuleConditions::default() => ClientLabels::default(),
        // A script that predates labels must not extend the rule to all clients.
        None => previous.client_labels.clone(),
    };
    let tests = asked.attributes.into_iter().filter_map(|(name, value)| {
        let kind = errors.read_attribute(&format!("when.attributes.{name}"), &name)?;
        let value = value.into();
        Some(AttributeTest { kind, value })
    });
    let attributes = tests.collect();
    When {
        client: asked.client.map(|text| referenced(site, &text)),
        groups: groups(site, &asked.groups),
        user: asked.user.map(|pattern| pattern.to_lowercase().into()),
        networks: errors.read_networks("when.networks", &asked.networks),
        attributes,
        places,
        client_labels,
    }
}

fn parse_place(entry: &str) -> Result<Vec<PlaceTest>, (Message, Message)> {
    let is_known = entry.parse().ok().is_none_or(|area| Geography::knows(&area));
    match entry.parse() {
        Ok(place) if is_known => Ok(vec![place]),
        _ => Err((msg::is_invalid(), msg::use_place())),
    }
}
