//! Role mappings, which give the members of a directory's group a role.

use quorate_api::{MappedMember, Role, RoleMapping, RoleMappingSettings};
use quorate_app::Edit;
use quorate_core::{DirectoryId, RoleMappingId, State, User};
use quorate_message::msg;

use super::read::{referenced, set};
use super::{Served, scopes};
use crate::admin::{mirror::Mirror, name_of};
use crate::failure::Failure;
use crate::site::Site;

impl Served for RoleMapping {
    type Id = RoleMappingId;

    fn initial(_: &State, _: &RoleMappingSettings) -> quorate_core::RoleMappingSettings {
        Default::default()
    }

    async fn prepare(
        site: &Site,
        asked: &mut RoleMappingSettings,
        edit: &mut Edit<RoleMappingId>,
    ) -> Result<(), Failure> {
        let settings = &mut edit.draft.settings;
        let directory = asked.directory.as_deref().map(|it| referenced::<DirectoryId>(site, it));
        set(&mut settings.directory, directory);
        let directory = site.replica.state().directory(settings.directory).cloned();
        if let Some((directory, name)) = directory.zip(asked.group.take()) {
            let found = site.administrator.directories.resolve_group(&directory, name.trim());
            let invalid = |problem| Failure::field("group", problem, msg::use_dn_of_group());
            settings.group = found.await.map_err(invalid)?;
        }
        Ok(())
    }

    fn read(site: &Site, asked: RoleMappingSettings, edit: &mut Edit<RoleMappingId>) -> Result<(), Failure> {
        let limit = scopes::read_limit(site, asked.scopes.as_deref(), asked.unscoped)?;
        let settings = &mut edit.draft.settings;
        set(&mut settings.name, asked.name);
        set(&mut settings.role, asked.role.map(Role::internal));
        set(&mut settings.scopes, limit.map(|limit| limit.0));
        Ok(())
    }

    fn shape(site: &Site, mapping: &quorate_core::RoleMapping) -> Result<Self, Failure> {
        let state = site.replica.state();
        Ok(RoleMapping {
            id: mapping.id.to_string(),
            name: mapping.name.to_string(),
            directory: name_of(&state, mapping.directory),
            group: mapping.group.to_string(),
            role: Role::from_internal(mapping.role),
            scopes: scopes::shown(&state, mapping.scopes.as_deref()),
            enabled: mapping.enabled,
            revision: mapping.revision.0,
            members: None,
        })
    }

    async fn with_details(self, site: &Site, id: RoleMappingId) -> Self {
        let state = site.replica.state();
        let members = state.role_mapping(id).into_iter().flat_map(|it| it.members(&state));
        let mut members = Vec::from_iter(members.map(|user| member(user, id)));
        members.sort_by(|one, other| one.name.cmp(&other.name));
        RoleMapping {
            members: Some(members),
            ..self
        }
    }
}

fn member(user: &User, mapping: RoleMappingId) -> MappedMember {
    MappedMember {
        id: user.id.to_string(),
        name: user.name.to_string(),
        role: Role::from_internal(user.role),
        is_mapped: user.mapped_role.iter().any(|it| it.mappings.contains(&mapping)),
    }
}
