//! The lists of users that describe the state at the time of the export.

use std::collections::BTreeMap;

use quorate_app::lists::{UserState, factors_of, has_passkey};
use quorate_core::{Actor, CodeKind, Permission, Role, ScopeId, State, User, plan};
use quorate_credentials::fold_text;

use super::archive::{Archive, Section};
use super::{exemptions, logins::percent};

pub(super) fn sections(archive: &Archive, state: &State, actor: Actor, now_ms: u64) -> Vec<Section> {
    vec![
        enrolment(archive, state, now_ms),
        without_factor(archive, state, now_ms),
        privileged(archive, state, actor, now_ms).with_count(),
        exemptions::section(archive, state, actor, now_ms).with_count(),
    ]
}

/// All users, and then each group with its members. Groups of one name share a row, as in the console.
pub(super) fn groups(state: &State) -> Vec<(&str, Vec<&User>)> {
    let mut groups = BTreeMap::<String, (&str, Vec<&User>)>::new();
    let everyone = Vec::from_iter(state.users_by_id().map(|user| &**user));
    for &user in &everyone {
        for (group, _) in plan::memberships(user) {
            let name: &str = group;
            let (_, members) = groups.entry(fold_text(name)).or_insert_with(|| (name, Vec::new()));
            if members.last().is_none_or(|last| last.id != user.id) {
                members.push(user);
            }
        }
    }
    [("(all users)", everyone)]
        .into_iter()
        .chain(groups.into_values())
        .collect()
}

fn enrolment(archive: &Archive, state: &State, now_ms: u64) -> Section {
    let mut sheet = archive.sheet(
        "today-enrolment-by-group",
        &["Group", "Users", "Enrolled", "Enrolled %"],
    );
    let mut of_everyone = None;
    for (name, mut members) in groups(state) {
        members.retain(|user| is_enabled(state, user, now_ms));
        let all = members.len() as u64;
        members.retain(|user| !factors(state, user, now_ms).is_empty());
        let enrolled = members.len() as u64;
        of_everyone.get_or_insert_with(|| format!("{enrolled} of {all}"));
        sheet.push([
            name.to_owned(),
            all.to_string(),
            enrolled.to_string(),
            percent(enrolled, all),
        ]);
    }
    let lead = "Enabled users, and those with a working token. Invitations and temporary, static or recovery codes \
                do not count.";
    sheet
        .finish("Enrolment by group", lead)
        .with_figure("Enrolled users", of_everyone.unwrap_or_default())
}

fn without_factor(archive: &Archive, state: &State, now_ms: u64) -> Section {
    let mut sheet = archive.sheet("today-users-not-enrolled", &["User", "Display name"]);
    for user in state.users_after(None) {
        if is_enabled(state, user, now_ms) && factors(state, user, now_ms).is_empty() {
            sheet.push([user.name.to_string(), user.display_name.to_string()]);
        }
    }
    sheet.finish("Enabled users who have not enrolled", "").only_in_files()
}

fn privileged(archive: &Archive, state: &State, actor: Actor, now_ms: u64) -> Section {
    let columns = ["Name", "Kind", "Role", "Scopes", "Enabled", "MFA required", "Tokens"];
    let mut sheet = archive.sheet("today-privileged-users", &columns);
    let mut add = |name: &str, kind: &str, role: Role, scopes: Option<&[ScopeId]>, rest: [&str; 3]| {
        let scopes = scopes.map_or("(no limit)".to_owned(), |ids| state.scope_names(ids).join(", "));
        sheet.push([name, kind, role.into_str(), scopes.as_str(), rest[0], rest[1], rest[2]]);
    };
    for user in state.users_after(None).filter(|user| user.role != Role::User) {
        let tokens = factors(state, user, now_ms).join(", ");
        let rest = [
            yes_no(is_enabled(state, user, now_ms)),
            yes_no(user.needs_mfa(state.policy())),
            tokens.as_str(),
        ];
        add(&user.name.to_string(), "User", user.role, user.scopes.as_deref(), rest);
    }
    if actor.permit(state, Permission::ReadApiTokens).is_ok() {
        for token in state
            .api_tokens()
            .filter(|token| token.role != Role::User && token.client.is_none())
        {
            let rest = [yes_no(token.works_at(now_ms)), "", ""];
            add(&token.name, "API token", token.role, token.scopes.as_deref(), rest);
        }
        for agent in state.oauth_clients() {
            if let Some(role) = agent.role.filter(|role| *role != Role::User) {
                let rest = [yes_no(agent.enabled), "", ""];
                add(&agent.name, "OAuth client", role, agent.scopes.as_deref(), rest);
            }
        }
    }
    sheet.finish("Privileged users", "Root on a node also has every permission.")
}

fn is_enabled(state: &State, user: &User, now_ms: u64) -> bool {
    UserState::of(state, user, now_ms) != UserState::Disabled
}

/// The kinds of the user's tokens for daily use.
fn factors(state: &State, user: &User, now_ms: u64) -> Vec<&'static str> {
    let kinds = factors_of(state, user, now_ms).map(|token| token.kind.code_kind());
    let kinds = kinds.filter(|kind| !matches!(kind, CodeKind::Temporary | CodeKind::Static | CodeKind::Recovery));
    let passkey = has_passkey(state, user, now_ms).then_some(CodeKind::Passkey);
    kinds.chain(passkey).map(|kind| kind.into_str()).collect()
}

pub(super) fn yes_no(value: bool) -> &'static str {
    if value { "yes" } else { "no" }
}
