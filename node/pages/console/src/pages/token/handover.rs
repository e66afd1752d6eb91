//! What the owner of a new token needs. It is shown once: afterwards the secret exists only sealed.

use quorate_api::{CreatedToken, TokenKind, TokenState};
use quorate_ui::parts::QrCode;
use zeroize::Zeroizing;

use super::forms::Task;
use crate::prelude::*;

/// The secrets, and the way on.
pub(crate) fn handover(visit: &Visit, created: &CreatedToken) -> Html {
    let token = &created.token;
    let title = match token.kind {
        TokenKind::Totp | TokenKind::Hotp | TokenKind::Push => t("Scan this with the app"),
        TokenKind::Yubikey => t("Write this to the YubiKey"),
        _ => t("Give this to the user"),
    };
    let remarks = super::remarks(token, None).within("muted");
    let card = Card::new(title)
        .lead(t("The token was saved. These details are shown only once."))
        .part(secrets(created))
        .part(remarks.only_if(token.expires_ms.is_some()));
    let done = Link::new(t("Done"), super::above(token)).class("button primary");
    match token.state == TokenState::Unverified && token.kind != TokenKind::Push {
        true => Html::all([card, Task::Verify.card(Task::Verify.form(visit, token))]).within("columns"),
        false => card.part(done.within("row")).html(),
    }
}

/// A phone cannot scan its own screen, so a QR code comes with a link and with its key as text.
pub(crate) fn secrets(created: &CreatedToken) -> Html {
    let app = created.otpauth_uri.as_ref().or(created.phone_uri.as_ref()).map(|uri| {
        let link = Link::new(t("Open in the app"), uri.expose()).class("button");
        Html::all(QrCode::of(uri.expose())).and(link).within("token-scan")
    });
    let keys = [
        (t("Enrolment link"), &created.phone_uri),
        (t("Private ID"), &created.private_id),
        (t("AES key"), &created.aes_key),
    ];
    let keys = keys
        .into_iter()
        .filter_map(|(label, key)| Some(Shown::new(label, key.as_ref()?.expose())));
    let codes: Vec<_> = created.codes.iter().map(|code| code.expose()).collect();
    let lines = Zeroizing::new(codes.join("\n"));
    let download = quorate_ui::recovery_codes::download(created.token.user.as_deref().unwrap_or_default(), &lines);
    let codes = match codes[..] {
        [] => Html::default(),
        [code] => Shown::new(t("Code"), code).within("token-code"),
        _ => Shown::new(t("Each code works once"), &lines).html(),
    };
    let codes = codes.and(download.only_if(created.token.kind == TokenKind::Recovery));
    let seed = created.secret_base32.as_ref();
    let seed = seed.map(|key| Shown::new(t("Key for manual entry"), &in_groups(key.expose())));
    Html::all(app).and(Html::all(seed)).and(Html::all(keys)).and(codes)
}

/// In fours, to be read out on the phone. Apps ignore the blanks.
fn in_groups(key: &str) -> Zeroizing<String> {
    let groups: Vec<_> = key.as_bytes().chunks(4).flat_map(str::from_utf8).collect();
    Zeroizing::new(groups.join(" "))
}
