//! The isolation settings of a client.

use quorate_api::IsolationSettings;
use quorate_app::Edit;
use quorate_core::isolation::{IsolationLevel, IsolationOptions};
use quorate_core::{ClientId, State};
use quorate_message::{Message, msg};

use super::read::{groups, set, trimmed};
use crate::admin::strings;
use crate::site::Site;

pub(super) fn read(site: &Site, asked: Option<IsolationSettings>, edit: &mut Edit<ClientId>) {
    let Some(asked) = asked else { return };
    let kind = edit.previous().map(|client| site.replica.state().kind_of(client));
    let (settings, errors) = (&mut edit.draft.settings, &mut edit.draft.errors);
    if asked.nodes.as_ref().is_some_and(Vec::is_empty) {
        settings.isolation = None;
        return;
    }
    if kind.is_some_and(|kind| kind.controls_accounts()) {
        return errors.add(
            "isolation",
            msg::cannot_be_set_here(),
            msg::isolation_not_for_own_pages(),
        );
    }
    let options = settings.isolation.get_or_insert_default();
    set(&mut options.nodes, asked.nodes.map(trimmed));
    set(&mut options.lasts_ms, asked.lasts_ms);
    set(&mut options.groups, asked.groups.map(|names| groups(site, &names)));
    match asked.level {
        None => {}
        Some(1) => options.level = IsolationLevel::NoReuse,
        Some(2) => options.level = IsolationLevel::Totp,
        Some(_) => errors.add("isolation.level", msg::is_out_of_range(), msg::use_range(1, 2)),
    }
}

pub(super) fn shape(options: &IsolationOptions) -> IsolationSettings {
    IsolationSettings {
        nodes: Some(strings(options.nodes.iter())),
        level: Some(options.level as u8),
        lasts_ms: Some(options.lasts_ms),
        groups: Some(strings(options.groups.iter())),
    }
}

/// One for each name that is not that of a full node. It is accepted, because the node may join later.
pub(super) fn warnings(state: &State, options: Option<&IsolationOptions>) -> Vec<Message> {
    let names = options.into_iter().flat_map(|it| &it.nodes);
    let warnings = names.filter_map(|name| match state.nodes().find(|node| node.name == *name) {
        Some(node) => node.witness.then(|| msg::isolation_node_is_witness(name)),
        None => Some(msg::isolation_node_unknown(name)),
    });
    warnings.collect()
}
