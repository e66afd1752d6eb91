//! A second way in, for the day when the first one is lost.

use quorate_app::{TokenSpec, limits::RECOVERY_CODES};
use quorate_core::command::Owner;
use quorate_core::{CodeKind, TokenKind};
use quorate_ui::prelude::*;
use quorate_ui::recovery_codes::{download, recovery_codes_left};
use zeroize::Zeroizing;

use super::{ENROL, account, leave, passkey_button, refused};

pub(super) const SHEET: &str = "/enrol/recovery-codes";

#[derive(Template)]
#[template(path = "enrol/sheet.html")]
struct Sheet {
    /// Names the account, so that the sheet can be identified later.
    caption: Text,
    codes: Vec<Zeroizing<String>>,
    download: Action,
}

pub(super) async fn create(visit: Visit) -> Outcome {
    let spec = TokenSpec {
        name: CodeKind::Recovery.into_str().into(),
        kind: TokenKind::Recovery { codes: RECOVERY_CODES },
        ..TokenSpec::default()
    };
    let codes = match account(&visit).add_own_factor(&visit.session, spec, None).await {
        Ok((_, codes)) => codes,
        Err(error) => return refused(&visit, error),
    };
    let (brand, name) = (visit.brand().text(), visit.session.user.name.text());
    let caption = Text::Joined(vec![brand, name, Text::Date(visit.reader.now_ms)], " · ");
    let lines = Zeroizing::new(Vec::from_iter(codes.iter().map(|code| code.as_str())).join("\n"));
    let download = download(&visit.session.user.name, &lines).class("primary");
    let page = Page::new(t("Recovery codes"))
        .lead(t(
            "Each code works once, together with your password. Store them separately from your devices.",
        ))
        .script("print.js")
        .part(Notice::warning(t("The codes are shown only once.")))
        .part(Html::of(Sheet {
            caption,
            codes,
            download,
        }));
    visit.show(page.part(leave().class("button quiet")))
}

/// The button for a first sheet, if the user could use one: codes are a way in only together with a password.
pub(crate) fn offer(visit: &Visit, owner: &Owner<'_>) -> Option<Action> {
    let has_password = visit.session.user.password.is_some() || visit.session.user.origin.is_some();
    let is_of_use = has_password && owner.daily_factors().next().is_some() && recovery_codes_left(visit).is_none();
    (is_of_use && owner.is_offered(CodeKind::Recovery)).then(|| Action::new(t("Create recovery codes"), SHEET))
}

pub(crate) fn renewal() -> Action {
    Action::new(t("Create new codes"), SHEET).confirmed(t("Your old recovery codes will stop working."))
}

/// An offer for someone who has only one way in.
pub(crate) fn second_way(visit: &Visit, owner: &Owner<'_>) -> Option<Card> {
    let [only] = Vec::from_iter(owner.daily_factors())[..] else {
        return None;
    };
    let other = match only.kind != TokenKind::Passkey && owner.is_offered(CodeKind::Passkey) {
        true => passkey_button(visit),
        false => Link::new(t("Add another device"), ENROL).class("button").html(),
    };
    let ways = Html::all(offer(visit, owner).map(|action| action.class("primary"))).and(other);
    let card = Card::new(t("Add a backup method")).lead(t(
        "With a backup method, you can still sign in if you lose your device.",
    ));
    recovery_codes_left(visit)
        .is_none()
        .then(|| card.part(ways.within("enrol-ways")))
}
