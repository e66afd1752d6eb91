//! `quorate scope`: whom staff, API tokens and OAuth agents may manage, and the options that assign scopes.

use clap::Args;
use quorate_api::{Role, Scope, ScopeSettings};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    exit::Done,
    options::{filled, given},
    output::{Table, enabled, facts, joined_or, yes_no},
};

const DETAILS: &str = "\
A role says what staff may do, and a scope says for whom. A scope covers the
users of all its directories and the members of all its groups.

Examples:
  quorate scope create students --directory campus
  quorate scope create clinic --group nurses --group doctors --include-stock
  quorate user access alice --role helpdesk --scope clinic
  quorate scope show clinic      # how many users it covers, and who has it";

impl Kind for Scope {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage scopes, which limit staff to the users of some directories and groups",
        details: DETAILS,
        placeholder: "SCOPE",
        none: "No scopes yet. Create one: quorate scope create NAME --group GROUP",
        notes: &[("disable", "It then covers no one")],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("SCOPE", |it| &it.name)
            .column("DIRECTORIES", |it| joined_or(&it.directories, "none"))
            .column("GROUPS", |it| joined_or(&it.groups, "none"))
            .column("STOCK", |it| yes_no(it.stock))
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("limit a member of staff to it:\n  quorate user access USER --scope {}")
    }

    fn text(&self) -> String {
        let mut lines = vec![
            ("scope", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("directories", joined_or(&self.directories, "none")),
            ("groups", joined_or(&self.groups, "none")),
            ("domains for local users", joined_or(&self.domains, "none")),
            ("tokens in stock", yes_no(self.stock)),
        ];
        lines.extend(self.users.map(|users| ("users covered", users.to_string())));
        if let Some(holders) = &self.holders {
            let named = holders.iter().map(|it| format!("{} ({})", it.name, it.kind));
            lines.push(("assigned to", joined_or(&Vec::from_iter(named), "no one")));
        }
        facts(&lines)
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Cover every user of this directory; repeat for more, "" for none
    #[arg(long, value_name = "DIRECTORY")]
    directory: Vec<String>,
    /// Cover the members of this group; repeat for more, "" for none
    #[arg(long, value_name = "GROUP")]
    group: Vec<String>,
    /// Let its admins name local users in this domain; repeat for more, "" for none
    #[arg(long, value_name = "DOMAIN")]
    domain: Vec<String>,
    /// Whether its staff may see and assign the tokens in stock [default: false]
    #[arg(long)]
    include_stock: Option<bool>,
}

impl Options<ScopeSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<ScopeSettings> {
        Ok(ScopeSettings {
            name,
            directories: given(self.directory).map(filled),
            groups: given(self.group).map(filled),
            domains: given(self.domain).map(filled),
            stock: self.include_stock,
        })
    }
}

/// The options that change the scopes of a user, an OAuth agent or a role mapping.
#[derive(Debug, Args)]
#[group(skip)]
pub struct ScopeOptions {
    /// Limit the role to the users in this scope; repeat for more. Replaces the current scopes
    #[arg(long, value_name = "SCOPE")]
    scope: Vec<String>,
    /// Remove all scopes, so that the role applies to every user
    #[arg(long, conflicts_with = "scope")]
    no_scope: bool,
}

impl ScopeOptions {
    /// The fields `scopes` and `unscoped` of a request.
    pub fn fields(self) -> (Option<Vec<String>>, Option<bool>) {
        (given(self.scope).map(filled), self.no_scope.then_some(true))
    }
}

/// A role, with the scopes that limit it.
pub fn scoped_role(role: Role, scopes: Option<&Vec<String>>) -> String {
    match scopes {
        Some(scopes) => format!("{role} (scopes: {})", joined_or(scopes, "no one")),
        None => role.to_string(),
    }
}
