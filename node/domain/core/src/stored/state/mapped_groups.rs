//! The role mappings of each group. Every change to a directory's user looks up that user's groups here.

use imbl::OrdMap;

use crate::{
    stored::{
        configured::{DirectoryId, RoleMapping, RoleMappingId, RoleMappingSettings},
        records::Group,
        state::State,
    },
    values::ids::Fingerprint,
};

/// By directory, and each key of the group. No list is empty.
pub(super) type MappedGroups = OrdMap<(DirectoryId, Fingerprint), Vec<RoleMappingId>>;

impl State {
    /// The mappings of a user's group, including disabled ones, in no particular order. Some may be repeated.
    pub(crate) fn mappings_of_group(&self, directory: DirectoryId, group: &Group) -> Vec<&RoleMapping> {
        let lists = group
            .entry_keys()
            .filter_map(|key| self.mapped_groups.get(&(directory, key)));
        let mappings = lists
            .flatten()
            .filter_map(|id| self.role_mapping(*id))
            .map(|mapping| &**mapping);
        mappings.filter(|it| it.group.means(group, Some(directory))).collect()
    }

    /// Updates the index for a mapping that is created, changed or deleted.
    pub(crate) fn index_mapping(
        &mut self,
        id: RoleMappingId,
        old: Option<&RoleMappingSettings>,
        new: Option<&RoleMappingSettings>,
    ) {
        for group in old.into_iter().flat_map(keys) {
            let mut ids = self.mapped_groups.remove(&group).unwrap_or_default();
            ids.retain(|other| *other != id);
            if !ids.is_empty() {
                self.mapped_groups.insert(group, ids);
            }
        }
        for group in new.into_iter().flat_map(keys) {
            self.mapped_groups.entry(group).or_default().push(id);
        }
    }
}

fn keys(mapping: &RoleMappingSettings) -> impl Iterator<Item = (DirectoryId, Fingerprint)> {
    mapping
        .group_keys()
        .into_iter()
        .map(move |key| (mapping.directory, key))
}
