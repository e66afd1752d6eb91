//! The methods that a portal offers, in words for users who are not administrators.

use quorate_core::command::Owner;
use quorate_core::{CodeKind, Token, TokenId, limits};
use quorate_ui::prelude::*;
use quorate_ui::words;

use super::{ENROL, address, passkey_button};

#[derive(Template)]
#[template(path = "enrol/choices.html")]
struct Choices {
    /// Each with what it means, and the page that asks for an address if it needs one.
    offered: Vec<(CodeKind, Text, Option<String>)>,
}

#[derive(Template)]
#[template(path = "enrol/passkey.html")]
struct Passkey(Html);

/// The recommendation of a passkey, if the portal offers passkeys.
pub(super) fn passkey(visit: &Visit, owner: &Owner<'_>) -> Option<Html> {
    owner
        .is_offered(CodeKind::Passkey)
        .then(|| Html::of(Passkey(passkey_button(visit))))
}

pub(super) fn choices(visit: &Visit, owner: &Owner<'_>) -> Html {
    let mut offered = vec![
        (CodeKind::Totp, t("Any app that shows six-digit codes. Works offline.")),
        (
            CodeKind::Push,
            t("Approve each sign-in on your phone. No app store needed."),
        ),
        (CodeKind::Sms, t("Get a code on your mobile phone.")),
        (CodeKind::Voice, t("Get a code in an automated call.")),
        (CodeKind::Email, t("Use a mailbox that only you can read.")),
    ];
    // A phone is never asked where codes need a PIN.
    let has_pin = visit.session.user.pin_by(visit.state().policy()).is_some();
    offered.retain(|(kind, ..)| owner.is_offered(*kind) && !(has_pin && *kind == CodeKind::Push));
    let offered = Vec::from_iter(offered.into_iter().map(|(kind, lead)| {
        let needs_address = !matches!(kind, CodeKind::Totp | CodeKind::Push);
        (kind, lead, needs_address.then(|| address::page(kind, None)))
    }));
    let passkey = passkey(visit, owner);
    match offered.is_empty() && passkey.is_none() {
        true => Notice::warning(managed()).html(),
        false => Html::all(passkey).and(Html::of(Choices { offered })),
    }
}

pub(crate) fn managed() -> Text {
    t("Your organisation manages this. Ask your helpdesk to change it.")
}

pub(crate) fn title(kind: CodeKind) -> Text {
    match kind {
        CodeKind::Totp => t("Authenticator app"),
        CodeKind::Push => t("Approve on your phone"),
        kind => words::kind(kind),
    }
}

pub(crate) fn symbol(kind: CodeKind) -> &'static str {
    match kind {
        CodeKind::Totp | CodeKind::Voice => "phone",
        CodeKind::Push => "bell",
        CodeKind::Sms => "message",
        CodeKind::Email => "mail",
        CodeKind::Recovery => "list",
        _ => "key",
    }
}

/// Administrators need not name a token, and the names that it then gets are English labels.
pub(crate) fn name(token: &Token) -> Text {
    let kind = token.kind.code_kind();
    match ["", "authenticator", kind.into_str()].contains(&&*token.name) || kind == CodeKind::Recovery {
        true => title(kind),
        false => token.name.text(),
    }
}

/// A name that none of the user's other tokens has, so that no one has to think of one before the first code.
pub(super) fn free_name(visit: &Visit, kind: CodeKind, replaces: Option<TokenId>) -> String {
    let word = if kind == CodeKind::Push {
        t("My phone")
    } else {
        title(kind)
    };
    let (state, word) = (visit.state(), word.read_by(&visit.reader));
    let others = state
        .tokens_of(visit.session.user.id)
        .filter(|token| !token.is_awaited() && Some(token.id) != replaces);
    let taken: Vec<String> = others.map(|token| name(token).read_by(&visit.reader)).collect();
    let numbered = (2..=limits::TOKENS_PER_USER).map(|number| format!("{word} {number}"));
    let free = [word.clone()]
        .into_iter()
        .chain(numbered)
        .find(|name| !taken.contains(name));
    free.unwrap_or(word)
}

/// The button that begins to replace a token, if its owner can.
pub(crate) fn replacement(owner: &Owner<'_>, token: &Token) -> Option<Html> {
    let kind = token.kind.code_kind();
    let button = match kind {
        _ if !owner.manages(token) => return None,
        CodeKind::Totp | CodeKind::Push => {
            let action = Action::new(t("Move to a new phone"), ENROL).with("method", kind.into_str());
            action.with("replaces", token.id).html()
        }
        CodeKind::Sms | CodeKind::Voice | CodeKind::Email => address::other(kind, Some(token.id)).html(),
        CodeKind::Recovery => super::recovery::renewal().html(),
        _ => return None,
    };
    Some(button)
}
