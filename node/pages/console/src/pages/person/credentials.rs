//! The credentials of staff with their origins, and their confirmation.

use quorate_core::{CredentialRef, CredentialStatus, Issuer, ListedCredential, Role, State, User};
use quorate_ui::words;

use crate::prelude::*;
use crate::users::{address, link, may};
use crate::{limits, scopes};

/// None unless the user is staff, and something can be confirmed.
pub(super) fn card(visit: &Visit, user: &User) -> Option<Card> {
    let state = visit.state();
    let all = state.credentials_of(user);
    if user.role == Role::User || all.iter().all(|it| it.status == CredentialStatus::Accepted) {
        return None;
    }
    let may_confirm = may(visit, Permission::ManageTokens, user.id);
    let confirm = Action::new(
        t("Confirm credentials"),
        format!("{}/confirm-credentials", address(user.id)),
    )
    .with("revision", user.revision.0)
    .confirmed(t(
        "Check with the user first, and remove anything that they do not recognise.",
    ));
    let rows = all
        .iter()
        .map(|it| cells![name(it, may_confirm), origin(&state, it), status(it)]);
    let table = Table::new([t("Credential"), t("Origin"), t("Status")], rows);
    Some(
        review_card()
            .action(confirm.class("small").only_if(may_confirm))
            .part(table),
    )
}

pub(super) async fn confirm(visit: Visit) -> Outcome {
    visit.api_here(CONFIRM_CREDENTIALS).on_form_terms().call().await?;
    super::back(&visit, t("The credentials were confirmed."))
}

/// What a promotion in the form would confirm.
pub(super) fn before_promotion(state: &State, user: &User) -> Option<Field> {
    let all = state.credentials_of(user);
    let rows = all.iter().map(|it| cells![name(it, true), origin(state, it)]);
    let table = Table::new([t("Credential"), t("Origin")], rows);
    let note = t("A higher role or further scopes confirm these credentials. Codes from lesser staff expire.");
    (!all.is_empty()).then(|| Field::part(note.within("muted").and(table)))
}

/// The credentials of all staff that are unconfirmed or of unknown origin; none if there are none.
pub(crate) fn report(visit: &Visit) -> Option<Card> {
    let state = &visit.state();
    let mut staff = state.administrators().filter(|it| state.has_credentials_to_review(it));
    let mut rows = Vec::new();
    for user in staff.by_ref().take(visit.rows(limits::OBJECTS_PER_PAGE)) {
        let open = state
            .credentials_of(user)
            .into_iter()
            .filter(ListedCredential::needs_review);
        rows.extend(open.map(|it| cells![link(user), name(&it, false), origin(state, &it), status(&it)]));
    }
    let columns = [t("User"), t("Credential"), t("Origin"), t("Status")];
    let more = staff.count();
    let more = t("… and {n} more").with("n", more).only_if(more > 0);
    (!rows.is_empty()).then(|| review_card().part(Table::new(columns, rows)).part(more))
}

fn review_card() -> Card {
    let lead = t("Unconfirmed credentials do not open the console. Those of unknown origin do, so review them.");
    Card::new(t("Credentials to review")).lead(lead)
}

fn name(credential: &ListedCredential<'_>, shows_address: bool) -> Text {
    match credential.kind {
        CredentialRef::Password => t("Password"),
        CredentialRef::Address(address) if shows_address => address.text(),
        CredentialRef::Address(_) => t("Email address"),
        CredentialRef::Token(token) => words::token(token),
    }
}

fn origin(state: &State, credential: &ListedCredential<'_>) -> Text {
    let names = credential
        .origin
        .details
        .scopes
        .as_deref()
        .map(|it| state.scope_names(it));
    match credential.origin.issuer {
        None => t("Unknown"),
        Some(Issuer::Password) => t("Enrolled with only a password"),
        Some(Issuer::Directory) => t("Directory"),
        Some(staff) => scopes::role(staff.role(), names.as_ref()),
    }
}

fn status(credential: &ListedCredential<'_>) -> Badge {
    match credential.status {
        CredentialStatus::Accepted => Badge(Tone::Good, t("Accepted")),
        CredentialStatus::Unreviewed => Badge(Tone::Neutral, t("Unreviewed")),
        CredentialStatus::Unconfirmed => Badge(Tone::Warning, t("Unconfirmed")),
    }
}
