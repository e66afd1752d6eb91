//! The visitor's own passkeys, and a second way in for the day when one is lost.

use std::sync::Arc;

use quorate_app::AdminError;
use quorate_core::{Token, TokenId, TokenKind, method};
use quorate_ui::passkeys::{self, PAGE, registration};
use quorate_ui::recovery_codes::{codes_left, download, recovery_codes_left};
use quorate_ui::{limits, words};

use crate::pages::token;
use crate::prelude::*;

const RECOVERY: &str = "/account/recovery-codes";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .shared(passkeys::routes)
        .dangerous(PAGE, Permission::ReadUsers, |visit: Visit| passkeys::add(visit.base))
        .page(PAGE, Permission::ReadUsers, show)
        .change("/account/passkeys/{id}/name", Permission::ReadUsers, rename)
        .dangerous("/account/passkeys/{id}/remove", Permission::ReadUsers, remove)
        .dangerous(RECOVERY, Permission::ManageTokens, create_recovery_codes)
}

#[derive(Template)]
#[template(path = "pages/passkeys/rename.html")]
struct Rename(Arc<Token>);

async fn show(visit: Visit) -> Outcome {
    page(&visit, None).await
}

async fn page(visit: &Visit, problem: Option<Notice>) -> Outcome {
    let (passkeys, statistics) = (passkeys(visit), visit.services.statistics.clone());
    let with_use = move |token: Arc<Token>| (statistics.token_used_ms(token.id).ok().flatten(), token);
    let read = tokio::task::spawn_blocking(move || Vec::from_iter(passkeys.into_iter().map(with_use))).await;
    let read = read.map_err(Refused::internal)?;
    let rows = read.into_iter().map(|(used_ms, token)| row(visit, token, used_ms));
    let table = Table::new([t("Name"), t("Last used"), t("Model"), t("Actions")], rows).or(t("No passkeys yet"));
    let page = Page::new(t("Passkeys")).under(t("My account"), "/account");
    let notices = Html::all(problem.into_iter().chain(second_way(visit)));
    let card = Card::new(t("Your passkeys")).part(table.html().and(registration(visit, PAGE)));
    visit.show(page.lead(purpose()).part(notices).part(card))
}

fn row(visit: &Visit, token: Arc<Token>, used_ms: Option<u64>) -> [Html; 4] {
    let used = used_ms.map(Text::Ago).html();
    let model = words::passkey_model(&visit.state(), &token).html();
    if !token.active_at(visit.reader.now_ms) {
        return cells![
            &token.name,
            used,
            model,
            Badge(Tone::Bad, t("Blocked by an administrator"))
        ];
    }
    let question = t("Remove “{name}”? Sessions that were started with it will end.").with("name", &token.name);
    let remove = Action::new(t("Remove"), format!("{PAGE}/{}/remove", token.id));
    let remove = remove.class("small danger").confirmed(question);
    cells![Html::of(Rename(token)), used, model, remove]
}

/// For the account's page.
pub(crate) fn card(visit: &Visit) -> Card {
    let passkeys = passkeys(visit);
    let card = Card::new(t("Passkeys"))
        .lead(purpose())
        .action(Link::new(t("Manage passkeys"), PAGE).class("button"));
    match passkeys.is_empty() {
        true => card.part(registration(visit, PAGE)),
        false => card.part(Text::list(passkeys.iter().map(|token| &token.name))),
    }
}

fn purpose() -> Text {
    t("Sign in with your fingerprint, face or device PIN, without a password or code.")
}

fn passkeys(visit: &Visit) -> Vec<Arc<Token>> {
    let state = visit.state();
    let own = state.tokens_of(visit.session.user.id);
    own.filter(|token| token.kind == TokenKind::Passkey).cloned().collect()
}

fn chosen(visit: &Visit) -> Result<TokenId, ProblemKind> {
    visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)
}

async fn rename(visit: Visit) -> Outcome {
    let (token, name) = (chosen(&visit)?, visit.form.get("name").trim());
    let account = &visit.services.administrator.own_account;
    account.rename_own_factor(&visit.session, token, name).await?;
    visit.done(PAGE, t("The passkey was renamed."))
}

async fn remove(visit: Visit) -> Outcome {
    let account = &visit.services.administrator.own_account;
    match account.remove_passkey(&visit.session, chosen(&visit)?).await {
        Ok(()) => visit.done(PAGE, t("The passkey was removed. Delete it from your device too.")),
        Err(AdminError::WouldLockOut(_)) => {
            let why = t("The passkey was not removed, because you could not sign in without it.");
            page(&visit, Some(Notice::bad(why))).await
        }
        Err(error) => Err(error.into()),
    }
}

/// An offer for someone whose only way in is one passkey. Codes are a way in only together with a password.
fn second_way(visit: &Visit) -> Option<Notice> {
    let (state, user) = (visit.state(), &visit.session.user);
    let has_password = user.password.is_some() || user.origin.is_some();
    let mut ways = method::ready(state.tokens_of(user.id), visit.reader.now_ms);
    ways.retain(|token| match token.kind {
        TokenKind::Passkey => true,
        TokenKind::Temporary { .. } | TokenKind::Registration => false,
        _ => has_password,
    });
    matches!(ways[..], [only] if only.kind == TokenKind::Passkey).then(|| {
        let why = t("This passkey is your only sign-in method. Add one on another device in case you lose it.");
        Notice::warning(why).part(Html::all(has_password.then(|| way_to_codes(visit))))
    })
}

/// A warning on the home page and the account's pages, if few recovery codes are left.
pub(crate) fn recovery_warning(visit: &Visit) -> Option<Notice> {
    let is_shown = visit.path() == "/" || visit.path().starts_with("/account");
    let left = recovery_codes_left(visit).filter(|left| is_shown && *left <= limits::FEW_RECOVERY_CODES)?;
    Some(Notice::warning(codes_left(left)).part(way_to_codes(visit)))
}

fn way_to_codes(visit: &Visit) -> Html {
    match visit.may(Permission::ManageTokens) {
        true => Action::new(t("Create recovery codes"), RECOVERY).html(),
        false => t("An administrator can create recovery codes for you.").html(),
    }
}

async fn create_recovery_codes(visit: Visit) -> Outcome {
    let call = visit.api(CREATE_TOKEN).at(&visit.session.user.id.to_string());
    let made = call.send(&token::of_kind(quorate_api::TokenKind::Recovery)).await?;
    let codes = zeroize::Zeroizing::new(Vec::from_iter(made.codes.iter().map(|code| code.expose())).join("\n"));
    let page = Page::new(t("Recovery codes")).under(t("My account"), "/account");
    let lead = t("Each code works once, together with your password. Store them separately from your devices.");
    let download = download(&visit.session.user.name, &codes).class("primary");
    let codes = Shown::new(t("The codes are shown only once."), &codes);
    visit.show(page.lead(lead).part(codes).part(download))
}
