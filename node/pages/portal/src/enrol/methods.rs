//! The methods that a portal offers, in words for users who are not administrators.

use quorate_core::command::Owner;
use quorate_core::{CodeKind, Token, TokenId, limits};
use quorate_ui::prelude::*;
use quorate_ui::words;

use super::{ENROL, Needs, address, passkey_button};

/// What users can add for daily use, the preferred kinds first.
pub(super) const KINDS: [CodeKind; 6] = [
    CodeKind::Passkey,
    CodeKind::Totp,
    CodeKind::Push,
    CodeKind::Sms,
    CodeKind::Voice,
    CodeKind::Email,
];

#[derive(Template)]
#[template(path = "enrol/choices.html")]
struct Choices {
    offered: Vec<Choice>,
}

struct Choice {
    kind: CodeKind,
    meaning: Text,
    is_recommended: bool,
    /// The page that asks for an address, if it needs one.
    page: Option<String>,
}

#[derive(Template)]
#[template(path = "enrol/passkey.html")]
struct Passkey {
    is_recommended: bool,
    /// Names the apps for which the user would still need something else.
    gap: Option<Text>,
    button: Html,
}

/// The kinds that this user can add here.
pub(super) fn offered(visit: &Visit, owner: &Owner<'_>) -> Vec<CodeKind> {
    // A phone is never asked where codes need a PIN.
    let has_pin = visit.session.user.pin_by(visit.state().policy()).is_some();
    let is_offered = |kind: &CodeKind| owner.is_offered(*kind) && !(has_pin && *kind == CodeKind::Push);
    KINDS.into_iter().filter(is_offered).collect()
}

/// A passkey, unless another kind serves more of the user's apps.
fn recommended(needs: &Needs) -> CodeKind {
    needs.best().unwrap_or(CodeKind::Passkey)
}

/// The offer of a passkey, if the portal has passkeys.
pub(super) fn passkey(visit: &Visit, owner: &Owner<'_>, needs: &Needs) -> Option<Html> {
    owner.is_offered(CodeKind::Passkey).then(|| {
        Html::of(Passkey {
            is_recommended: recommended(needs) == CodeKind::Passkey,
            gap: needs
                .not_served_by(CodeKind::Passkey)
                .map(|apps| t("It does not work for: {apps}.").with("apps", apps)),
            button: passkey_button(visit),
        })
    })
}

/// All methods, the recommended one first.
pub(super) fn choices(visit: &Visit, owner: &Owner<'_>) -> Html {
    let needs = Needs::of(visit, owner);
    let choice = |kind| {
        Some(Choice {
            kind,
            meaning: meaning(kind)?,
            is_recommended: kind == recommended(&needs),
            page: (!matches!(kind, CodeKind::Totp | CodeKind::Push)).then(|| address::page(kind, None)),
        })
    };
    let mut offered = Vec::from_iter(offered(visit, owner).into_iter().filter_map(choice));
    offered.sort_by_key(|choice| !choice.is_recommended);
    let passkey = passkey(visit, owner, &needs);
    if offered.is_empty() && passkey.is_none() {
        return Notice::warning(managed()).html();
    }
    let (passkey, others) = (Html::all(passkey), Html::of(Choices { offered }));
    match recommended(&needs) {
        CodeKind::Passkey => passkey.and(others),
        _ => others.and(passkey),
    }
}

/// None for a passkey, which has an offer of its own.
fn meaning(kind: CodeKind) -> Option<Text> {
    Some(match kind {
        CodeKind::Totp => t("Any app that shows six-digit codes. Works offline."),
        CodeKind::Push => t("Approve each sign-in on your phone. No app store needed."),
        CodeKind::Sms => t("Get a code on your mobile phone."),
        CodeKind::Voice => t("Get a code in an automated call."),
        CodeKind::Email => t("Use a mailbox that only you can read."),
        _ => return None,
    })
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
