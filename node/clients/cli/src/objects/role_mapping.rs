//! `quorate role-mapping`: roles and scopes that come from directory groups.

use clap::Args;
use quorate_api::{MappedMember, RoleMapping, RoleMappingSettings};

use super::{
    Help, Kind, NoExtras, Options,
    scope::{ScopeOptions, scoped_role},
};
use crate::{
    commands::role::RoleArg,
    exit::Done,
    output::{Table, enabled, facts, joined_or},
};

const DETAILS: &str = "\
The members of the group have the role for as long as they are in it. A role
that was set by hand takes precedence. A group never gives super_admin.

Examples:
  quorate role-mapping create desk --directory office --group helpdesk \\
      --role helpdesk --scope clinic
  quorate role-mapping show desk      # who is in the group";

impl Kind for RoleMapping {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage role mappings, which give the members of a directory group a role",
        details: DETAILS,
        placeholder: "MAPPING",
        none: "No role mappings yet. To create one, see: quorate role-mapping create --help",
        notes: &[("disable", "Its members lose the role at once")],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("MAPPING", |it| &it.name)
            .column("DIRECTORY", |it| &it.directory)
            .column("GROUP", |it| &it.group)
            .column("ROLE", |it| scoped_role(it.role, it.scopes.as_ref()))
            .column("STATE", |it| enabled(it.enabled))
    }

    fn text(&self) -> String {
        let mut lines = vec![
            ("role mapping", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("directory", self.directory.clone()),
            ("group", self.group.clone()),
            ("role", scoped_role(self.role, self.scopes.as_ref())),
        ];
        if let Some(members) = &self.members {
            let members = Vec::from_iter(members.iter().map(member));
            lines.push(("known members", joined_or(&members, "none")));
        }
        facts(&lines)
    }
}

fn member(member: &MappedMember) -> String {
    match member.is_mapped {
        true => member.name.clone(),
        false => format!("{} ({}, not from this mapping)", member.name, member.role),
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Directory that has the group
    #[arg(long)]
    directory: Option<String>,
    /// Distinguished name of the group, or a name that only one group of the directory has
    #[arg(long)]
    group: Option<String>,
    /// Role of its members; not user or super_admin
    #[arg(long)]
    role: Option<RoleArg>,
    #[command(flatten)]
    scopes: ScopeOptions,
}

impl Options<RoleMappingSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<RoleMappingSettings> {
        let (scopes, unscoped) = self.scopes.fields();
        Ok(RoleMappingSettings {
            name,
            directory: self.directory,
            group: self.group,
            role: self.role.map(Into::into),
            scopes,
            unscoped,
        })
    }
}
