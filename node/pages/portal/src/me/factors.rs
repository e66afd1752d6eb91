//! My factors: the list, and a page for each.

use quorate_app::AdminError;
use quorate_core::command::Owner;
use quorate_core::{CodeKind, Standing, Token, TokenKind, Used};
use quorate_ui::prelude::*;
use quorate_ui::recovery_codes::{codes_left, recovery_codes_left, unused_codes};
use quorate_ui::{limits, words};

use super::{Item, last_used, list};
use crate::enrol;
use crate::enrol::{ENROL, account, methods, recovery, token_of_path};

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .own_page("/factors/{token}", show)
        .own_dangerous("/factors/{token}", rename)
        .own_dangerous("/factors/{token}/remove", remove)
        .own_page("/factors/{token}/clock", ask_for_codes)
        .own_ask("/factors/{token}/clock", resync)
}

pub(super) async fn card(visit: &Visit, owner: &Owner<'_>, tokens: &[&Token]) -> Result<Card, Refused> {
    let ids = Vec::from_iter(tokens.iter().map(|token| token.id));
    let statistics = visit.services.statistics.clone();
    let read = move || Vec::from_iter(ids.into_iter().map(|id| statistics.token_used_ms(id).ok().flatten()));
    let used = tokio::task::spawn_blocking(read).await.map_err(Refused::internal)?;
    let items = tokens
        .iter()
        .zip(used)
        .map(|(token, used_ms)| item(visit, owner, token, used_ms));
    let few = recovery_codes_left(visit).filter(|left| *left <= limits::FEW_RECOVERY_CODES);
    let warning = few.map(|left| Notice::warning(codes_left(left)).part(t("Get new codes before you run out.")));
    // With one factor, the card below offers them.
    let codes = recovery::offer(visit, owner).filter(|_| owner.daily_factors().count() > 1);
    let ways = Link::new(t("Add a sign-in method"), ENROL)
        .class("button")
        .html()
        .and(Html::all(codes));
    let card = Card::new(t("Sign-in methods")).part(Html::all(warning));
    Ok(card.part(list(items)).part(ways.within("enrol-ways")))
}

fn item(visit: &Visit, owner: &Owner<'_>, token: &Token, used_ms: Option<u64>) -> Item {
    let (kind, title) = (token.kind.code_kind(), methods::name(token));
    let is_active = token.active_at(visit.reader.now_ms);
    let Badge(tone, standing) = words::token_state(token, visit.reader.now_ms);
    let adds_something = |text: &Text| !title.read_by(&visit.reader).starts_with(&text.read_by(&visit.reader));
    let details = [
        Some(methods::title(kind)).filter(adds_something),
        (!token.hint.is_empty()).then(|| token.hint.text()),
        words::passkey_model(&visit.state(), token),
        unused_codes(token).map(codes_left),
        if is_active {
            used_ms.map(last_used)
        } else {
            Some(standing)
        },
    ];
    let clock = ahead_s(token).map(|ahead_s| enrol::clock_notice(ahead_s).html().and(clock_link(token)));
    Item {
        symbol: methods::symbol(kind),
        tone: if is_active { Tone::Neutral } else { tone },
        title,
        details: details.into_iter().flatten().collect(),
        page: Some(format!("/factors/{}", token.id)),
        more: Html::all(clock).and(Html::all(methods::replacement(owner, token))),
    }
}

/// How far the token's clock was off at the last login that failed for it.
fn ahead_s(token: &Token) -> Option<i32> {
    match token.used {
        Used::Time { off, .. } if token.standing == Standing::Enabled => token.kind.seconds(off?),
        _ => None,
    }
}

fn clock_link(token: &Token) -> Link {
    Link::new(t("My codes do not work"), format!("/factors/{}/clock", token.id)).class("button")
}

async fn show(visit: Visit) -> Outcome {
    page(&visit, None)
}

fn page(visit: &Visit, problem: Option<Text>) -> Outcome {
    let state = visit.state();
    let owner = enrol::owner(visit, &state)?;
    let token = owner.token(token_of_path(visit)?).map_err(AdminError::from)?;
    let (kind, name) = (token.kind.code_kind(), methods::name(token));
    let field = Field::line("name", t("Name"))
        .required()
        .initially(name.read_by(&visit.reader));
    let form = Form::new(visit, visit.path(), t("Rename"), vec![field]);
    let form = problem
        .into_iter()
        .fold(form, |form, problem| form.error("name", problem));
    let has_own_name = owner.may_rename(token) && kind != CodeKind::Recovery;
    let can_drift = matches!(kind, CodeKind::Totp | CodeKind::Hotp)
        && matches!(token.standing, Standing::Enabled | Standing::Suspended);
    let ways = [
        (token.kind == TokenKind::Push).then(|| Link::new(t("Open in app"), "/app").class("button").html()),
        methods::replacement(&owner, token),
        can_drift.then(|| clock_link(token).html()),
        Some(removal(&owner, token)),
    ];
    let page = Page::new(name)
        .under(t("My account"), "/")
        .part(Html::all(has_own_name.then_some(form)));
    visit.show(page.part(Html::all(ways.into_iter().flatten()).within("enrol-ways")))
}

/// The button, or why there is none.
fn removal(owner: &Owner<'_>, token: &Token) -> Html {
    if !owner.manages(token) {
        return Notice::new(Tone::Neutral, methods::managed()).html();
    }
    if owner.depends_on(token) {
        return Notice::new(Tone::Neutral, enrol::needed()).html();
    }
    let question =
        t("Remove “{name}”? Sessions that were started with it will end.").with("name", methods::name(token));
    Action::new(t("Remove"), format!("/factors/{}/remove", token.id))
        .class("danger")
        .confirmed(question)
        .html()
}

async fn rename(visit: Visit) -> Outcome {
    let (token, name) = (token_of_path(&visit)?, visit.form.get("name").trim());
    match account(&visit).rename_own_factor(&visit.session, token, name).await {
        Ok(()) => visit.done("/", t("The name was saved.")),
        Err(AdminError::Invalid(_)) => page(&visit, Some(t("Use a short name, such as “Work phone”."))),
        Err(error) => enrol::refused(&visit, error),
    }
}

async fn remove(visit: Visit) -> Outcome {
    let token = token_of_path(&visit)?;
    match account(&visit).remove_own_factor(&visit.session, token).await {
        Ok(()) => visit.done("/", t("The sign-in method was removed and can no longer be used.")),
        Err(error) => enrol::refused(&visit, error),
    }
}

async fn ask_for_codes(visit: Visit) -> Outcome {
    let state = visit.state();
    let token = enrol::owner(&visit, &state)?
        .token(token_of_path(&visit)?)
        .map_err(AdminError::from)?;
    let page = Page::new(t("My codes do not work")).under(methods::name(token), format!("/factors/{}", token.id));
    let form = enrol::clock_form(&visit, visit.path().to_owned(), 0);
    visit.show(page.part(Html::all(ahead_s(token).map(enrol::clock_notice))).part(form))
}

async fn resync(visit: Visit) -> Outcome {
    match enrol::resync(&visit, token_of_path(&visit)?).await {
        Ok(true) => visit.done("/", t("Your codes work again, starting with the next one.")),
        Ok(false) => ask_for_codes(visit).await,
        Err(error) => enrol::refused(&visit, error),
    }
}
