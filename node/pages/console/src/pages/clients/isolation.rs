//! The part of a client's form that allows nodes to serve it without a quorum.

use std::collections::BTreeSet;

use quorate_api::Client;
use quorate_core::{Level, Role, limits::ISOLATION_MS_DEFAULT};
use serde_json::Value;

use crate::groups;
use crate::prelude::*;

/// Only a super admin can change these settings, so other staff see them as text.
pub(super) fn section(visit: &Visit, client: Option<&Client>) -> Option<Field> {
    let state = visit.state();
    let stored = client.and_then(|it| state.client(it.id.parse().ok()?));
    if state.level() < Level::FOURTH || stored.is_some_and(|it| state.kind_of(it).controls_accounts()) {
        return None;
    }
    let options = stored.and_then(|it| it.isolation.as_deref());
    if visit.session.user.role != Role::SuperAdmin {
        let options = options?;
        let facts = Facts::default()
            .with(t("Nodes"), Text::list(&options.nodes))
            .with(t("Isolation level"), level(options.level as u8))
            .with(t("Longest time in isolation"), Text::duration(options.lasts_ms))
            .optional(
                t("Groups"),
                (!options.groups.is_empty()).then(|| Text::list(options.groups.iter().map(ToString::to_string))),
            );
        let hint = t("Only a super admin can change these settings.").within("muted");
        return Some(Field::folded(
            t("Isolation"),
            vec![Field::part(facts), Field::part(hint)],
        ));
    }
    // A name stays while its node is being replaced.
    let full_nodes = state.nodes().filter(|node| !node.witness).map(|node| &node.name);
    let names = BTreeSet::from_iter(full_nodes.chain(options.into_iter().flat_map(|it| &it.nodes)));
    let nodes = names.into_iter().map(|name| (name, name.text()));
    let fields = vec![
        Field::choices("isolation.nodes", t("Nodes that may serve without a quorum"), nodes)
            .if_empty(Vec::<Value>::new())
            .hint(t(
                "An isolated node does not learn that a user was disabled. Select none to turn isolation off.",
            )),
        Field::choice(
            "isolation.level",
            t("Isolation level"),
            [1, 2].map(|it| (it, level(it))),
        )
        .initially(1)
        .hint(t(
            "At level 2, a code can be used once on each side. You get an alert if that happens.",
        )),
        Field::duration("isolation.lasts_ms", t("Longest time in isolation"))
            .initially(ISOLATION_MS_DEFAULT)
            .if_empty(ISOLATION_MS_DEFAULT),
        groups::several("isolation.groups", t("Groups served in isolation")).hint(t("Leave empty to serve all users.")),
    ];
    Some(Field::folded(t("Isolation"), fields))
}

fn level(number: u8) -> Text {
    match number {
        1 => t("Level 1: passwords, certificates, passkeys and sent codes"),
        _ => t("Level 2: also codes from authenticator apps (TOTP)"),
    }
}

/// A choice is sent as text, but the API takes a number.
pub(super) fn complete_level(request: &mut Value) {
    if let Some(level) = request.pointer_mut("/isolation/level")
        && let Some(number) = level.as_str().and_then(|text| text.parse::<u8>().ok())
    {
        *level = number.into();
    }
}
