//! A sign-in that leads straight to the QR code for a new phone. It requires the same factors as any other.

use std::ops::ControlFlow::{Break, Continue};
use std::sync::Arc;

use quorate_core::{CodeKind, TokenId, TokenKind};
use quorate_ui::prelude::*;
use quorate_ui::protect;
use quorate_ui::routes::resume_at;
use quorate_ui::sign_in::{self, SignInContext};

use super::{add_app, owner};

pub(super) const PATH: &str = "/new-phone";

/// A link that takes the name and the password along, if the user has entered them already.
#[derive(Template)]
#[template(path = "enrol/new_phone.html")]
struct NewPhoneLink;

/// Only for the portal's own sign-in, and not if that carries a form which would be lost.
pub(crate) fn link(browser: &Browser) -> Option<Html> {
    let portal = browser.portal.as_ref()?;
    let is_plain = matches!(browser.path(), "/sign-in" | "/sign-out") && !browser.form.has("held_at");
    (is_plain && (portal.offers(CodeKind::Totp) || portal.offers(CodeKind::Push))).then(|| Html::of(NewPhoneLink))
}

pub(super) async fn serve(services: Arc<Services>, browser: Browser) -> Response {
    if !browser.is_post && resume_at(&services, &browser, browser.client()).await.is_ok() {
        return protect::redirect("/");
    }
    let door = SignInContext {
        lead: Some(t(
            "Sign in with your old phone or a recovery code. Then set up your new phone.",
        )),
        // A trusted browser is not enough to change a factor.
        is_forced: true,
        submits_codes: true,
        ..SignInContext::new(browser.client(), PATH)
    };
    if browser.form.has("new_phone") && !browser.form.has("typed") {
        return sign_in::first(&services, &browser, &door, None);
    }
    let signed_in = match sign_in::converse(&services, &browser, &door).await {
        Break(page) => return page,
        Continue(signed_in) => signed_in,
    };
    let visit = Visit::new(services, signed_in.session.clone(), browser);
    let page = match only_phone(&visit) {
        Some((kind, old)) => add_app(&visit, kind, Some(old)).await,
        None => None,
    };
    sign_in::enter(&signed_in, page.as_deref().unwrap_or("/"))
}

/// The kind of the new token, and the token that it replaces. A user with several phones chooses under My account.
fn only_phone(visit: &Visit) -> Option<(TokenKind, TokenId)> {
    let state = visit.state();
    let owner = owner(visit, &state).ok()?;
    let managed = owner.tokens().filter(|token| owner.manages(token));
    let mut phones = managed.filter_map(|token| match token.kind.code_kind() {
        CodeKind::Totp => Some((TokenKind::DEFAULT, token.id)),
        CodeKind::Push => Some((TokenKind::Push, token.id)),
        _ => None,
    });
    phones.next().filter(|_| phones.next().is_none())
}
