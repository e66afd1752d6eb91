//! A person: last logins, tokens, devices and account.

mod cards;
pub(super) mod credentials;
mod edit;
mod end;
mod new;

use quorate_core::{Role, User};
use quorate_ui::words;
use strum::IntoEnumIterator;

use crate::pages::desk::HelpdeskCard;
use crate::prelude::*;
use crate::users::{address, badges, details, may, of_path};

pub(crate) fn routes(routes: Routes) -> Routes {
    let enrolment = "/people/{id}/allow-enrolment";
    let confirmation = "/people/{id}/confirm-credentials";
    edit::routes(new::routes(routes))
        .page("/people/{id}", Permission::ReadUsers, show)
        .change("/people/{id}/disable", Permission::DisableUsers, disable)
        .dangerous("/people/{id}/enable", Permission::ManageUsers, enable)
        .dangerous(enrolment, Permission::ManageTokens, allow_enrolment)
        .dangerous(confirmation, Permission::ManageTokens, credentials::confirm)
        .dangerous("/people/{id}/delete", Permission::ManageUsers, delete)
        .change("/people/{id}/revoke", Permission::RevokeDevices, revoke)
        .change("/people/{id}/end-sessions", Permission::RevokeDevices, end_sessions)
}

async fn show(visit: Visit) -> Outcome {
    let user = of_path(&visit)?;
    let desk = HelpdeskCard::of(&visit, &user).with_situation(&visit, &user).await?;
    let logins = cards::logins(&visit, &user).await?;
    let disowned = super::login::disowned(&visit, Some(user.id)).await;
    let devices = cards::devices(&visit, &user).await?;
    let tokens = cards::tokens(&visit, &user).await?;
    let radius_sessions = super::radius_sessions::card(&visit, user.id).await;
    let page = Page::new(words::person(&user))
        .under(t("Users"), "/people")
        .lead(details(&visit, &user))
        .action(actions(&visit, &user))
        .part(disowned)
        .part(Html::all(end::notice(&visit, &user)))
        .part(Html::all(blocked_enrolment(&visit, &user)))
        .part(desk)
        .part(Html::all(credentials::card(&visit, &user)))
        .part(tokens)
        .part(Html::all(super::readiness::user_card(&visit, &user)))
        .part(Html::all(logins).and(cards::account(&visit, &user)).within("columns"))
        .part(Html::all(super::ratings::profile_card(&visit, user.id)))
        .part(Html::all(cards::sessions(&visit, &user)))
        .part(Html::all(radius_sessions))
        .part(devices);
    visit.show(badges(&visit, &user).into_iter().fold(page, Page::badge))
}

fn actions(visit: &Visit, user: &User) -> Html {
    let (own, may) = (address(user.id), |permission| may(visit, permission, user.id));
    let audit = Link::new(t("Audit log"), format!("/audit?user={}", user.id)).class("button");
    let edit = Link::new(t("Edit"), format!("{own}/edit")).class("button");
    let warning = t("All logins of {name} will be rejected until an administrator enables the account again.");
    let disable = Action::new(t("Disable"), format!("{own}/disable")).class("danger");
    let disable = disable.confirmed(warning.with("name", words::person(user)));
    let enable = Action::new(t("Enable"), format!("{own}/enable")).class("primary");
    Html::all([
        audit.only_if(visit.may(Permission::ReadAudit)),
        edit.only_if(may(Permission::ManageUsers)),
        disable.only_if(user.enabled && may(Permission::DisableUsers)),
        enable.only_if(end::can_enable(visit, user) && may(Permission::ManageUsers)),
    ])
}

fn blocked_enrolment(visit: &Visit, user: &User) -> Option<Notice> {
    quorate_app::needs_enrolment_allowed(&visit.state(), user).then(|| {
        let allow = Action::new(t("Allow enrolment"), format!("{}/allow-enrolment", address(user.id)))
            .with("revision", user.revision.0)
            .confirmed(t(
                "Verify the user’s identity first. The user will be treated as someone who never had a factor.",
            ));
        Notice::warning(t(
            "This user’s factor was removed. Invitations work again after an administrator allows enrolment.",
        ))
        .part(allow.only_if(may(visit, Permission::ManageTokens, user.id)))
    })
}

async fn allow_enrolment(visit: Visit) -> Outcome {
    visit.api_here(ALLOW_ENROLMENT).on_form_terms().call().await?;
    back(&visit, t("The user can be invited and can enrol again."))
}

async fn disable(visit: Visit) -> Outcome {
    visit.api_here(DISABLE_USER).call().await?;
    back(&visit, t("The account was disabled on all nodes."))
}

async fn enable(visit: Visit) -> Outcome {
    visit.api_here(ENABLE_USER).call().await?;
    back(&visit, t("The account was enabled."))
}

async fn delete(visit: Visit) -> Outcome {
    visit.api_here(DELETE_USER).on_form_terms().call().await?;
    visit.done("/people", t("The account and its tokens were deleted."))
}

async fn revoke(visit: Visit) -> Outcome {
    let call = match visit.form.get("device") {
        "" => visit.api_here(REVOKE_DEVICES),
        device => visit.api(REVOKE_DEVICE).at(device),
    };
    call.call().await?;
    let sentence = t("The trust was revoked. The next login from that browser requires a code.");
    back(&visit, sentence)
}

async fn end_sessions(visit: Visit) -> Outcome {
    let (call, sentence) = match visit.form.get("session") {
        "" => (visit.api_here(END_SESSIONS), t("All sessions were ended.")),
        session => (visit.api_here(END_SESSION).at(session), t("The session was ended.")),
    };
    call.call().await?;
    back(&visit, sentence)
}

fn back(visit: &Visit, sentence: Text) -> Outcome {
    visit.done(&address(of_path(visit)?.id), sentence)
}

/// The user's role and scopes, with the role mappings that give them.
fn role_with_source(state: &quorate_core::State, user: &quorate_core::User) -> Text {
    let (role, mappings) = (crate::scopes::role_of(state, user), state.role_sources(user));
    match mappings.is_empty() {
        true => role,
        false => t("{role}, from the role mapping {names}")
            .with("role", role)
            .with("names", Text::list(&mappings)),
    }
}

/// The user's current role, and those that the visitor can give.
fn role_field(visit: &Visit, current: Option<Role>) -> Field {
    let may_give = |role: Role| visit.actor().may_give(&visit.state(), role).is_ok();
    let roles = Role::iter().filter(|role| current == Some(*role) || may_give(*role));
    let roles = roles.map(|role| (role.into_str(), words::role(role)));
    Field::choice("role", t("Role"), roles).by_default(Role::User.into_str())
}

fn must_change_field() -> Field {
    let label = t("The password must be changed at the next login");
    Field::switch("must_change_password", label).by_default(false)
}
