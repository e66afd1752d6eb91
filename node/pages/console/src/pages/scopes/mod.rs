//! Scopes, which say whom staff, API tokens and OAuth agents may manage.

use quorate_api::{Scope, ScopeHolder};
use quorate_core::ConfiguredKind;

use crate::groups;
use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;

pub(super) static SCOPES: Kind<Scope> = Kind {
    stored: ConfiguredKind::Scope,
    titles: Titles {
        list: t("Scopes"),
        lead: t("A role says what staff can do. A scope limits it to the users of some directories and groups."),
        add: t("Add a scope"),
        created: t("Scope created"),
        changed: t("Scope changed"),
        disabled: t("Scope disabled"),
        enabled: t("Scope enabled"),
        deleted: t("Scope deleted"),
    },
    columns: &[
        (t("Directories"), |_, scope| Text::list(&scope.directories)),
        (t("Groups"), |_, scope| Text::list(&scope.groups)),
    ],
    fields,
    hooks: Hooks {
        overview: |_, scope| Box::pin(async { Ok(overview(scope)) }),
        ..Hooks::NONE
    },
};

fn fields(visit: &Visit, _: Option<&Scope>) -> Vec<Field> {
    let state = visit.state();
    let directories = state.directories().map(|it| (&it.name, it.name.text()));
    vec![
        Field::line("name", t("Name")).required(),
        Field::picks("directories", t("Directories"), directories)
            .hint(t("The scope covers every user of these directories.")),
        groups::several("groups", t("Groups")).hint(t("It also covers the members of these groups.")),
        Field::entries("domains", t("Domains for new local users")).hint(t("One per line.")),
        Field::switch("stock", t("Include unassigned tokens")),
    ]
}

fn overview(scope: &Scope) -> Html {
    let covered = Facts::default().with(t("Users in this scope"), scope.users.unwrap_or_default());
    let rows = scope.holders.iter().flatten().map(holder_row);
    let none = t("No one has this scope yet. Assign it together with a role.");
    let holders = Table::new([t("Name"), t("Kind")], rows).or(none);
    Card::new(t("Who has this scope")).part(covered).part(holders).html()
}

fn holder_row(ScopeHolder { kind, id, name }: &ScopeHolder) -> [Html; 2] {
    let (kind, address) = match kind.as_str() {
        "user" => (t("User"), format!("/people/{id}")),
        "api_token" => (t("API token"), "/access".to_owned()),
        "oauth_client" => (t("OAuth client"), format!("/oauth-clients/{id}")),
        _ => (t("Role mapping"), format!("/role-mappings/{id}")),
    };
    cells![Link::new(name, address), kind]
}
