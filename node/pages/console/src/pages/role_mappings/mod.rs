//! Role mappings, which give the members of a directory's group a role.

use quorate_api::{MappedMember, RoleMapping};
use quorate_core::{ConfiguredKind, RoleMappingSettings};
use quorate_ui::words;

use crate::api::core_role;
use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;
use crate::{groups, scopes};

pub(super) static ROLE_MAPPINGS: Kind<RoleMapping> = Kind {
    stored: ConfiguredKind::RoleMapping,
    titles: Titles {
        list: t("Role mappings"),
        lead: t("The members of a directory group have a role for as long as they are in the group."),
        add: t("Add a role mapping"),
        created: t("Role mapping created"),
        changed: t("Role mapping changed"),
        disabled: t("Role mapping disabled"),
        enabled: t("Role mapping enabled"),
        deleted: t("Role mapping deleted"),
    },
    columns: &[
        (t("Directory"), |_, mapping| mapping.directory.text()),
        (t("Group"), |_, mapping| mapping.group.text()),
        (t("Role"), |_, mapping| {
            scopes::role(core_role(mapping.role), mapping.scopes.as_ref())
        }),
    ],
    fields,
    hooks: Hooks {
        request: |_, request| scopes::complete(request, true),
        overview: |_, mapping| Box::pin(async { Ok(overview(mapping)) }),
        ..Hooks::NONE
    },
};

fn fields(visit: &Visit, _: Option<&RoleMapping>) -> Vec<Field> {
    let state = visit.state();
    let directories = state.directories().map(|it| (&it.name, it.name.text()));
    let roles = RoleMappingSettings::ROLES.map(|role| (role.into_str(), words::role(role)));
    let mut fields = vec![
        Field::line("name", t("Name")).required(),
        Field::choice("directory", t("Directory"), directories).required(),
        groups::one("group", t("Group"))
            .hint(t(
                "Anyone who can change this group in the directory can give the role.",
            ))
            .required(),
        Field::choice("role", t("Role"), roles).required(),
    ];
    fields.extend(scopes::field(visit));
    fields
}

fn overview(mapping: &RoleMapping) -> Html {
    let rows = mapping.members.iter().flatten().map(member_row);
    let none = t("No members are known yet. They appear when they log in or the directory is synchronised.");
    let members = Table::new([t("Name"), t("Role"), t("From this mapping")], rows).or(none);
    let role = scopes::role(core_role(mapping.role), mapping.scopes.as_ref());
    let given = Facts::default().with(t("Role"), role);
    Card::new(t("Members")).part(given).part(members).html()
}

fn member_row(member: &MappedMember) -> [Html; 3] {
    let link = Link::new(&member.name, format!("/people/{}", member.id));
    let is_mapped = if member.is_mapped { t("Yes") } else { t("No") };
    cells![link, words::role(core_role(member.role)), is_mapped]
}
