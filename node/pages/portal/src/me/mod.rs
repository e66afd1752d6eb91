//! My account: my apps, sign-in methods, sessions, trusted browsers, recent logins, trip and language.

mod factors;
mod logins;
mod sessions;
mod trip;

use quorate_core::{Device, TokenKind};
use quorate_ui::prelude::*;
use quorate_ui::text::Language;
use quorate_ui::{limits, protect};

use super::enrol::{self, ENROL, account, recovery};
use crate::my_apps;

pub(super) fn routes(routes: Routes) -> Routes {
    logins::routes(factors::routes(trip::routes(routes)))
        .own_page("/", show)
        .own_change("/browsers/{id}/revoke", revoke)
        .own_change("/sessions/{id}/end", sessions::end)
        .own_change("/my-language", choose_language)
}

/// One thing in a list, with what can be done about it.
#[derive(Template)]
#[template(path = "me/item.html")]
struct Item {
    symbol: &'static str,
    tone: Tone,
    title: Text,
    details: Vec<Text>,
    /// The page that its title leads to.
    page: Option<String>,
    more: Html,
}

fn list(items: impl IntoIterator<Item = Item>) -> Html {
    Html::all(items.into_iter().map(Html::of)).within("my-list")
}

async fn show(visit: Visit) -> Outcome {
    let state = visit.state();
    let owner = enrol::owner(&visit, &state)?;
    let mut tokens = Vec::from_iter(owner.tokens());
    tokens.retain(|token| !token.is_awaited() && token.kind != TokenKind::Registration);
    if quorate_core::plan::is_newcomer(&state, &visit.session.user) || owner.has_proven_invitation() {
        return Ok(protect::redirect(ENROL));
    }
    let apps = my_apps::tiles(&visit.services, &visit, &visit.session.user);
    let missing = enrol::Needs::of(&visit, &owner).card(&visit);
    let page = Page::new(t("My account"))
        .part(Html::all(missing))
        .part(Html::all(apps.map(|tiles| Card::new(t("My apps")).part(tiles))))
        .part(factors::card(&visit, &owner, &tokens).await?)
        .part(Html::all(enrol::instructions::card(&visit, &owner)))
        .part(Html::all(recovery::second_way(&visit, &owner)))
        .part(Html::all(sessions::card(&visit)))
        .part(Html::all(browsers(&visit)))
        .part(logins::card(&visit).await)
        .part(Html::all(trip::card(&visit)));
    visit.show(page.part(language(&visit)))
}

fn browsers(visit: &Visit) -> Option<Card> {
    let (state, user) = (visit.state(), &visit.session.user);
    let rule = state.policy().role(user.role);
    let item = |device: &Device| Item {
        symbol: "shield",
        tone: Tone::Neutral,
        title: if device.name.is_empty() {
            t("Browser")
        } else {
            device.name.text()
        },
        details: vec![
            last_used(device.used_ms.unwrap_or(device.trusted_ms)),
            t("Trusted until {date}").with("date", Text::Date(device.ends_ms(rule))),
        ],
        page: None,
        more: Action::new(t("Revoke"), format!("/browsers/{}/revoke", device.id)).html(),
    };
    let trusted = state
        .devices_of(user.id)
        .filter(|device| visit.reader.now_ms < device.ends_ms(rule));
    let card = Card::new(t("Trusted browsers"));
    let items = Vec::from_iter(trusted.map(|device| item(device)));
    match items.is_empty() {
        true => user
            .may_trust(state.policy())
            .then(|| card.lead(t("No trusted browsers"))),
        false => Some(
            card.lead(t("In these browsers, you need only your password to sign in."))
                .part(list(items)),
        ),
    }
}

fn last_used(at_ms: u64) -> Text {
    t("Last used: {time}").with("time", Text::Ago(at_ms))
}

async fn revoke(visit: Visit) -> Outcome {
    let device = visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)?;
    account(&visit).revoke_own_device(&visit.session, device).await?;
    visit.done("/", t("The browser is no longer trusted."))
}

fn language(visit: &Visit) -> Card {
    let (user, card) = (&visit.session.user, Card::new(t("Language")));
    let stored = Language::of_tag(user.language());
    if user.origin.iter().any(|origin| !origin.language.is_empty()) {
        let name = stored.map_or(user.language(), |language| language.name());
        return card
            .lead(enrol::methods::managed())
            .part(Facts::default().with(t("Message language"), name));
    }
    let offered = Language::offered(&visit.appearance)
        .into_iter()
        .map(|language| (language.tag(), language.name().text()));
    let field = Field::choice("language", t("Used for messages and these pages"), offered);
    let field = field.initially(stored.unwrap_or(visit.reader.language).tag());
    card.part(Form::new(visit, "/my-language", t("Save"), vec![field]))
}

async fn choose_language(visit: Visit) -> Outcome {
    let language = Language::of_tag(visit.form.get("language")).ok_or(ProblemKind::Malformed)?;
    let chosen = account(&visit).choose_own_language(&visit.session, language.tag());
    if let Err(error) = chosen.await {
        return enrol::refused(&visit, error);
    }
    let sentence = t("We will send you messages in this language.").read_by(&visit.reader.speaking(language));
    let mut response = visit.done("/", sentence.text())?;
    protect::set_cookie(&mut response, "language", language.tag(), Some(limits::LANGUAGE_S));
    Ok(response)
}
