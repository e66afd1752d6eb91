//! Whom a reset profile cannot serve. Users are never told, because that would reveal which names exist.

use quorate_api::ResetProfile;
use quorate_core::{Channel, Directory, State};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::prelude::*;

/// The settings that decide it, as a request and a saved profile both have them.
#[derive(Deserialize, Default)]
#[serde(default)]
struct Reach {
    id: String,
    portals: Vec<String>,
    directories: Vec<String>,
    channel: String,
    gateway: String,
}

#[derive(PartialEq)]
enum Gap {
    NoPortal,
    NoGateway,
    /// With the name of the directory, as in the next two.
    LeftOut(String),
    Disabled(String),
    ResetsOff(String),
}

/// The warnings for the page of a profile.
pub(super) fn of_saved(visit: &Visit, profile: &ResetProfile) -> Html {
    Html::all(find(visit, json!(profile)).into_iter().map(|gap| gap.notice(visit)))
}

/// The gaps that a request would add. The API rejects a directory that does not allow resets.
pub(super) fn of_request(visit: &Visit, profile: Option<&ResetProfile>, mut request: Value) -> Vec<Notice> {
    let known = profile.map(|it| find(visit, json!(it))).unwrap_or_default();
    request["id"] = profile.map_or("", |it| &it.id).into();
    let added = find(visit, request).into_iter();
    let added = added.filter(|gap| !known.contains(gap) && !matches!(gap, Gap::ResetsOff(_)));
    added.map(|gap| gap.notice(visit)).collect()
}

/// What has to be added before any profile can work, for the top of a new form.
pub(super) fn of_cluster(visit: &Visit) -> Html {
    let state = visit.state();
    let has_gateway = can_send(&state, Channel::Email) || can_send(&state, Channel::Sms);
    let portal = (!state.portals().any(|it| it.enabled)).then_some(Gap::NoPortal);
    let gaps = portal.into_iter().chain((!has_gateway).then_some(Gap::NoGateway));
    Html::all(gaps.map(|gap| gap.notice(visit)))
}

pub(super) fn can_send(state: &State, channel: Channel) -> bool {
    state.gateways().any(|it| it.carries(channel))
}

fn find(visit: &Visit, settings: Value) -> Vec<Gap> {
    let (state, reach) = (
        visit.state(),
        serde_json::from_value::<Reach>(settings).unwrap_or_default(),
    );
    let is_chosen = |name: &str| reach.portals.is_empty() || reach.portals.iter().any(|it| it == name);
    let has_portal = state.portals().any(|it| it.enabled && is_chosen(&it.name));
    let mut gateways = state
        .gateways()
        .filter(|it| reach.gateway.is_empty() || *it.name == reach.gateway);
    let has_gateway = gateways.any(|it| reach.channel.parse().is_ok_and(|channel| it.carries(channel)));
    let own = [
        (!has_portal).then_some(Gap::NoPortal),
        (!has_gateway).then_some(Gap::NoGateway),
    ];
    let directories = state.directories().map(|it| reach.gap_in(visit, it));
    own.into_iter().chain(directories).flatten().collect()
}

impl Reach {
    fn gap_in(&self, visit: &Visit, directory: &Directory) -> Option<Gap> {
        let (state, name) = (visit.state(), directory.name.to_string());
        if !self.directories.contains(&name) {
            let mut others = state
                .reset_profiles()
                .filter(|it| it.enabled && it.id.to_string() != self.id);
            let is_served = others.any(|it| it.directories.contains(&directory.id));
            return (directory.enabled && !is_served).then_some(Gap::LeftOut(name));
        }
        let allows = visit.services.administrator.directories.allows_resets(directory);
        match directory.enabled {
            true => (!allows).then_some(Gap::ResetsOff(name)),
            false => Some(Gap::Disabled(name)),
        }
    }
}

impl Gap {
    fn notice(self, visit: &Visit) -> Notice {
        let with_link = |sentence: Text, label, address: &str, needed| {
            Notice::warning(sentence).part(Link::new(label, address).only_if(visit.may(needed)))
        };
        let (sentence, name) = match self {
            Gap::NoPortal => {
                let sentence = t("No portal offers this profile.");
                return with_link(
                    sentence,
                    t("Add a portal"),
                    "/portals/new",
                    Permission::ManageApplications,
                );
            }
            Gap::NoGateway => {
                let sentence = t("No message gateway can send the PIN, so no one can reset a password.");
                return with_link(
                    sentence,
                    t("Add a message gateway"),
                    "/gateways/new",
                    Permission::ManageGateways,
                );
            }
            Gap::LeftOut(name) => (
                t("Users of {name} get no PIN, because no reset profile includes that directory."),
                name,
            ),
            Gap::Disabled(name) => (
                t("Users of {name} get no PIN, because that directory is disabled."),
                name,
            ),
            Gap::ResetsOff(name) => (
                t("Users of {name} get no PIN, because “{setting}” is off in that directory.")
                    .with("setting", t("Allow password resets")),
                name,
            ),
        };
        Notice::warning(sentence.with("name", name))
    }
}
