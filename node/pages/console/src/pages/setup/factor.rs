//! The first administrator's factor for every day: a passkey, or an authenticator app where the browser allows none.

use quorate_api::VerifyToken;
use quorate_core::{Standing, TokenKind};
use quorate_ui::passkeys;

use super::{NEXT, Step, machine};
use crate::pages::token;
use crate::prelude::*;

pub(super) fn has_one(visit: &Visit) -> bool {
    let (state, user) = (visit.state(), visit.session.user.id);
    let mut tokens = state.tokens_of(user);
    tokens.any(|token| token.standing == Standing::Enabled && !matches!(token.kind, TokenKind::Recovery { .. }))
}

pub(super) fn page(visit: &Visit) -> Page {
    let passkey = Card::new(t("Passkey"))
        .lead(t("Fingerprint, face or security key. It cannot be phished."))
        .part(passkeys::registration(visit, NEXT))
        .action(Link::new(t("Check the certificate"), "/https").class("button small"));
    let lead = t("Used with your password. Also works with an IP address or an untrusted certificate.");
    let button = Action::new(t("Use an authenticator app"), "/setup/app");
    let app = Card::new(t("Authenticator app")).lead(lead).part(button);
    let page = Step::Administrator.page(t("How will you sign in?"));
    page.part(passkey).part(app)
}

pub(super) async fn add_app(visit: Visit) -> Outcome {
    machine(&visit.console)?;
    let user = visit.session.user.id.to_string();
    let app = token::of_kind(quorate_api::TokenKind::Totp);
    let created = visit.api(CREATE_TOKEN).at(&user).send(&app).await?;
    let secrets = Card::new(t("Scan this with the app")).part(token::secrets(&created));
    visit.show(app_page().part(secrets).part(first_code(&visit, &created.token.id)))
}

pub(super) async fn verify_app(visit: Visit) -> Outcome {
    let (token, code) = (visit.form.get("token"), visit.form.get("code").replace(' ', ""));
    let first = VerifyToken { code: code.into() };
    match visit.api(VERIFY_TOKEN).at(token).send(&first).await {
        Ok(_) => visit.done(NEXT, t("The authenticator app works.")),
        Err(refused) => visit.show(app_page().part(first_code(&visit, token).refused(&refused))),
    }
}

fn app_page() -> Page {
    Step::Administrator
        .page(t("Authenticator app"))
        .under(t("How will you sign in?"), NEXT)
}

fn first_code(visit: &Visit, token: &str) -> Form {
    let code = Field::line("code", t("Code from the app")).required();
    let fields = vec![code.autocomplete("one-time-code"), Field::hidden("token", token)];
    Form::new(visit, "/setup/app/verify", t("Continue"), fields)
}
