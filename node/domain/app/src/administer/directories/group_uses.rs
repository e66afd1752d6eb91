//! What depends on the groups of a directory, and whether the cluster knows them.

use quorate_core::federation::AttributeSource;
use quorate_core::{Client, Directory, Group, Level, State, plan};
use quorate_message::{Message, msg};

use super::UserDirectories;

impl UserDirectories {
    /// The warnings about a directory's groups, with its current settings.
    #[must_use]
    pub fn group_warnings(&self, directory: &Directory) -> Vec<Message> {
        match self.directories.reads_groups(directory) {
            true => Vec::from_iter(
                directory
                    .has_outdated_groups()
                    .then(|| msg::groups_not_read_yet(&directory.name)),
            ),
            false => self.warnings_without_groups(directory),
        }
    }

    /// What does not work for the directory's users while their groups are not looked up.
    #[must_use]
    pub fn warnings_without_groups(&self, directory: &Directory) -> Vec<Message> {
        let state = self.submitter.state();
        let uses = |groups: &[Group]| groups.iter().any(|group| may_be_in(&state, directory, group));
        let rules = state.rules().filter(|it| it.enabled && uses(&it.when.groups));
        let replies = state.reply_rules().filter(|it| it.enabled && uses(&it.when.groups));
        let applications = state.applications().filter(|it| {
            let has_approvers = it.approval.as_ref().is_some_and(|it| uses(it.group.as_slice()));
            let has_waves = it.waves().iter().any(|wave| may_be_in(&state, directory, &wave.group));
            it.enabled && (has_approvers || has_waves)
        });
        let clients = state.clients().filter(|it| {
            let is_mapped = it.attribute_rules().iter().any(|rule| uses(rule.if_group.as_slice()));
            let is_restricted = it.named_groups().any(|group| may_be_in(&state, directory, group));
            it.enabled && (sends_groups(it) || is_mapped || is_restricted)
        });
        let mappings = state.role_mappings();
        let mappings = mappings.filter(|it| it.enabled && it.directory == directory.id);
        let warnings = [
            listed(mappings.map(|it| &*it.name)).map(msg::groups_off_for_role_mappings),
            listed(rules.map(|it| &*it.name)).map(msg::groups_off_for_rules),
            listed(clients.map(|it| &*it.name)).map(msg::groups_off_for_clients),
            listed(replies.map(|it| &*it.name)).map(msg::groups_off_for_reply_rules),
            listed(applications.map(|it| &*it.name)).map(msg::groups_off_for_applications),
        ];
        warnings.into_iter().flatten().collect()
    }

    /// Whether the stored groups of a directory's users may be incomplete until it is synchronised.
    #[must_use]
    pub fn has_unread_groups(&self, directory: &Directory) -> bool {
        let is_new = directory.synced_ms.is_none() && self.submitter.state().level() >= Level::THIRD;
        directory.enabled && (directory.has_outdated_groups() || (is_new && self.directories.reads_groups(directory)))
    }
}

/// False for a group that has members only among local users or devices.
fn may_be_in(state: &State, directory: &Directory, group: &Group) -> bool {
    let of_users = state
        .users_by_id()
        .flat_map(|user| &user.local)
        .flat_map(|local| &local.groups);
    let devices = state
        .clients()
        .flat_map(|client| client.radius().mac_bypass.iter().flatten());
    let mut local = of_users.chain(devices.flat_map(|device| &device.group));
    let mut members = state.people_of(directory.id);
    !local.any(|it| group.means(it, None)) || members.any(|user| plan::is_in_any(user, std::slice::from_ref(group)))
}

fn sends_groups(client: &Client) -> bool {
    let mut rules = client.attribute_rules().iter();
    client.radius().group_attribute.is_some() || rules.any(|rule| matches!(rule.source, AttributeSource::Groups(_)))
}

fn listed<'a>(names: impl Iterator<Item = &'a str>) -> Option<String> {
    Some(Vec::from_iter(names).join(", ")).filter(|names| !names.is_empty())
}
