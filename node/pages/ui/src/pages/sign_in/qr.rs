//! The pages of a sign-in with a QR code.

use quorate_core::login::{CodeAsked, QR_WORD, Qr};
use quorate_core::{CodeKind, State};

use super::SignInContext;
use crate::parts::QrCode;
use crate::prelude::*;

/// Begins without a name.
#[derive(Template)]
#[template(path = "pages/sign_in/qr_button.html")]
struct Button {
    action: String,
    hidden: Values,
}

/// Asks whether the phone was the visitor's own.
#[derive(Template)]
#[template(path = "pages/sign_in/qr_scanned.html")]
struct Scanned {
    action: String,
    hidden: Values,
    user: String,
}

/// For the first form, if the client's application begins with a QR code.
pub(super) fn button(state: &State, door: &SignInContext, hidden: &Values) -> Option<Html> {
    let application = state.application(state.client(door.client)?.application)?;
    let (action, hidden) = (door.path.clone(), hidden.clone());
    let is_first = application.factors.first()?.takes(CodeKind::Qr) && door.invitation.is_none();
    is_first.then(|| Html::of(Button { action, hidden }))
}

/// The page above the spinner, if the code was asked for or is the obvious way.
pub(super) fn code(browser: &Browser, asked: &CodeAsked) -> Option<Page> {
    let Some(Qr::Shown { link, is_only }) = &asked.qr else {
        return None;
    };
    let is_obvious = *is_only || (asked.lacks_code && asked.choices.is_empty() && !asked.takes_passkey);
    let app = link.starts_with("https:").then(|| Html::of(OpenApp(link.to_string())));
    (is_obvious || browser.form.get("choice") == QR_WORD).then(|| {
        Page::new(t("Scan with your phone"))
            .lead(t("Open the authenticator on your phone and tap “Scan a QR code”."))
            .part(Html::all(QrCode::of(link)).and(Html::all(app)).within("login-code"))
    })
}

/// In another tab, because this one has to go on waiting.
#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<a class="button quiet" href="{{ self.0 }}" target="_blank">{{ t("Open on this device") }}</a>"#
)]
struct OpenApp(String);

/// The page for a login without a name that a phone has approved.
pub(super) fn scanned(door: &SignInContext, hidden: &Values, asked: &CodeAsked) -> Option<Page> {
    let Some(Qr::ScannedBy(user)) = &asked.qr else {
        return None;
    };
    let (action, hidden, user) = (door.path.clone(), hidden.clone(), user.to_string());
    let page = Page::new(t("Is this you?")).lead(t("The code was scanned with this user’s phone."));
    Some(page.part(Html::of(Scanned { action, hidden, user })))
}
