//! The credentials of staff with their origins, and their confirmation.

use quorate_api::{StaffCredential, User, endpoints};

use crate::{
    api::Api,
    confirm::Confirm,
    exit::Done,
    output::{Table, joined_or},
};

/// Lists the credentials, and confirms them unless the user has changed since.
pub(super) async fn confirm(api: Api, user: &str, confirm: &Confirm) -> Done<User> {
    let user = api.ask(endpoints::SHOW_USER, &[user]).await?;
    if !user.credentials.is_empty() {
        let listed = table(std::slice::from_ref(&user), "");
        confirm.ask(&format!(
            "{listed}\nAnyone who has these credentials can act as {}.",
            user.role
        ))?;
    }
    let api = api.at_revision(user.revision);
    api.ask(endpoints::CONFIRM_CREDENTIALS, &[&user.id]).await
}

/// All credentials of these users, or the text `none`.
pub(super) fn table(users: &[User], none: &str) -> String {
    let rows = users
        .iter()
        .flat_map(|user| user.credentials.iter().map(move |it| (user, it)));
    Table::of(rows)
        .column("USER", |row| row.0.name.clone())
        .column("CREDENTIAL", |row| name(row.1))
        .column("ORIGIN", |row| origin(row.1))
        .column("STATUS", |row| row.1.status.clone())
        .render(none)
}

pub(super) fn line(credential: &StaffCredential) -> String {
    format!(
        "{}: {}, origin {}",
        name(credential),
        credential.status,
        origin(credential)
    )
}

fn name(credential: &StaffCredential) -> String {
    let details = credential.token.iter().chain(&credential.address);
    details.fold(credential.kind.clone(), |name, detail| format!("{name} {detail}"))
}

fn origin(credential: &StaffCredential) -> String {
    let issuer = credential.origin.as_deref().unwrap_or("unknown");
    match &credential.scopes {
        Some(scopes) => format!("{issuer} (scopes: {})", joined_or(scopes, "no one")),
        None => issuer.to_owned(),
    }
}
