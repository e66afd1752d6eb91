//! The visitor's own account: sessions and password.

use quorate_app::OwnPasswordChange;

use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/account", Permission::ReadUsers, show)
        .change("/account/end-sessions", Permission::ReadUsers, end_sessions)
        .change("/account/password", Permission::ReadUsers, change_password)
}

async fn show(visit: Visit) -> Outcome {
    page(&visit, password_form(&visit))
}

fn page(visit: &Visit, form: Form) -> Outcome {
    let user = &visit.session.user;
    let password = Card::new(t("Password"));
    let password = match user.password.is_some() || user.origin.is_some() {
        true => password
            .lead(t("Changing your password ends all your sessions, including this one."))
            .part(form),
        false => password.lead(t("Your account has no password.")),
    };
    let page = Page::new(t("My account"))
        .lead(t("Signed in as {name}").with("name", &user.name))
        .badge(Badge(Tone::Neutral, crate::scopes::role_of(&visit.state(), user)))
        .action(Link::new(t("My tokens and logins"), format!("/people/{}", user.id)).class("button"))
        .part(super::passkeys::card(visit))
        .part(sessions(visit))
        .part(password);
    visit.show(page)
}

fn sessions(visit: &Visit) -> Card {
    let (state, sessions) = (visit.state(), visit.services.sessions.list(&visit.session));
    let end = |label| Action::new(label, "/account/end-sessions");
    let table = super::sessions::table(&sessions, |session| match session.id == visit.session.id {
        true => Badge(Tone::Good, t("This session")).html(),
        false => end(t("End session")).with("session", session.id).class("small").html(),
    });
    let lead = t("Sessions also end after {duration} of inactivity.");
    Card::new(t("Sessions"))
        .lead(lead.with("duration", Text::duration(state.console().idle_ms)))
        .action(
            end(t("End all other sessions"))
                .confirmed(t("Sign out in all your other browsers?"))
                .only_if(sessions.len() > 1),
        )
        .part(table)
}

/// Ends the session that the form names, or all but this one.
async fn end_sessions(visit: Visit) -> Outcome {
    let (sessions, named) = (&visit.services.sessions, visit.form.get("session"));
    let mut ending = sessions.list(&visit.session);
    ending.retain(|session| session.id != visit.session.id && (named.is_empty() || named.parse() == Ok(session.id)));
    for session in &ending {
        visit.end_own_session(session.id).await?;
    }
    let sentence = t("{n} session was ended.|{n} sessions were ended.");
    visit.done("/account", sentence.with("n", ending.len()))
}

fn password_form(visit: &Visit) -> Form {
    let field = |name, label, autocomplete| Field::password(name, label).autocomplete(autocomplete).required();
    let fields = vec![
        field("old_password", t("Current password"), "current-password"),
        field("new_password", t("New password"), "new-password"),
        field("repeated", t("Repeat the new password"), "new-password"),
        crate::users::password_rules(&visit.state(), Some(&visit.session.user)),
    ];
    Form::new(visit, "/account/password", t("Change password"), fields)
}

async fn change_password(visit: Visit) -> Outcome {
    let (form, typed) = (password_form(&visit), &visit.form);
    if let Err(refused) = form.read() {
        return page(&visit, form.refused(&refused));
    }
    if typed.get("new_password") != typed.get("repeated") {
        return page(&visit, form.error("repeated", t("The passwords do not match.")));
    }
    let change = OwnPasswordChange {
        old: typed.get("old_password").to_owned().into(),
        new: typed.get("new_password").to_owned().into(),
        source: visit.source,
    };
    let users = &visit.services.administrator.users;
    match users.change_own_password(visit.session.user.id, change).await {
        Ok(_) => visit.done("/account", t("Your password was changed.")),
        Err(error) => page(&visit, form.refused(&error.into())),
    }
}
