//! Registering a factor: choose a method, set it up, confirm it.
//!
//! A factor has one address from beginning to end, `/enrol/TOKEN`, which shows how far it has come. So a tab that the
//! phone has reloaded, or a form whose answer was lost, finds the same key or "Registered".

mod address;
mod app;
pub(super) mod instructions;
pub(super) mod methods;
mod needs;
pub(super) mod new_phone;
pub(super) mod recovery;

use std::sync::Arc;

use axum::http::StatusCode;
use axum::response::IntoResponse;
use quorate_app::{AdminError, FirstCode, Material, OwnAccount, TokenSpec};
use quorate_core::command::Owner;
use quorate_core::{Channel, CodeKind, Refusal, Standing, State, Token, TokenId, TokenKind};
use quorate_ui::prelude::*;
use quorate_ui::sign_in::{self, SignedIn};
use quorate_ui::{passkeys, protect};

pub(super) use self::app::{clock_form, clock_notice, resync};
pub(super) use self::needs::Needs;

pub(super) const ENROL: &str = "/enrol";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .open(new_phone::PATH, new_phone::serve)
        .own_page(ENROL, choose)
        .own_dangerous(ENROL, begin)
        .own_page("/enrol/address", address::ask)
        .own_page("/enrol/done", passkey_added)
        .own_dangerous(recovery::SHEET, recovery::create)
        .own_page("/enrol/{token}", show)
        // The log puts a token into use only once, so this form may be sent again.
        .own_ask("/enrol/{token}", confirm)
        .own_page("/enrol/{token}/progress", progress)
        .own_change("/enrol/{token}/again", address::send_again)
}

pub(super) fn account(visit: &Visit) -> &OwnAccount {
    &visit.services.administrator.own_account
}

pub(super) fn owner<'a>(visit: &Visit, state: &'a State) -> Result<Owner<'a>, AdminError> {
    account(visit).as_owner(state, &visit.session)
}

pub(super) fn token_of_path(visit: &Visit) -> Result<TokenId, ProblemKind> {
    visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)
}

fn page_of(token: TokenId, below: &str) -> String {
    format!("{ENROL}/{token}{below}")
}

/// Takes an invited user straight to the key for an app, which works with most clients. That page leads to the
/// other methods too. If the portal offers no apps, or the user's clients need something else, the user chooses.
pub(super) async fn start(services: Arc<Services>, browser: Browser, signed_in: &SignedIn) -> Response {
    // Scripts written for release 0.2 expect the choice of methods, and no token that they did not ask for.
    if !browser.has_history() {
        return sign_in::enter(signed_in, ENROL);
    }
    let visit = Visit::new(services, signed_in.session.clone(), browser);
    let page = match is_app_of_use(&visit) {
        true => add_app(&visit, TokenKind::DEFAULT, None).await,
        false => None,
    };
    sign_in::enter(signed_in, page.as_deref().unwrap_or(ENROL))
}

fn is_app_of_use(visit: &Visit) -> bool {
    let state = visit.state();
    let needs = owner(visit, &state).map(|owner| Needs::of(visit, &owner));
    needs.is_ok_and(|needs| needs.best().is_none() || needs.served_by(CodeKind::Totp).is_some())
}

/// Starts the setup of an app right after a sign-in. Returns the address of its page, unless the log refuses.
async fn add_app(visit: &Visit, kind: TokenKind, replaces: Option<TokenId>) -> Option<String> {
    let spec = TokenSpec {
        name: methods::free_name(visit, kind.code_kind(), replaces),
        kind,
        material: Material::Drawn,
        ..TokenSpec::default()
    };
    let added = account(visit).add_own_factor(&visit.session, spec, replaces).await;
    added.ok().map(|(token, _)| page_of(token, ""))
}

async fn choose(visit: Visit) -> Outcome {
    choice(&visit, None)
}

fn choice(visit: &Visit, problem: Option<Notice>) -> Outcome {
    let state = visit.state();
    let owner = owner(visit, &state)?;
    let page = match owner.daily_factors().next() {
        None => Page::new(t("Protect your account")).symbol("shield"),
        Some(_) => Page::new(t("Add a sign-in method")).under(t("My account"), "/"),
    };
    let page = page
        .lead(t("Choose how to verify your identity."))
        .part(Html::all(problem));
    let awaited = owner.tokens().find(|token| owner.awaited(token.id).is_ok());
    let begun = awaited.map(|token| {
        let label = t("Finish setting up “{name}”").with("name", &token.name);
        Link::new(label, page_of(token.id, "")).class("button")
    });
    visit.show(page.part(Html::all(begun)).part(methods::choices(visit, &owner)))
}

async fn begin(visit: Visit) -> Outcome {
    let method = visit.form.get("method");
    let (kind, material) = match (method, method.parse::<Channel>().ok()) {
        ("totp", _) => (TokenKind::DEFAULT, Material::Drawn),
        ("push", _) => (TokenKind::Push, Material::Drawn),
        (_, Some(channel)) => (
            TokenKind::Sent { channel },
            Material::Address(visit.form.get("address").to_owned().into()),
        ),
        _ => return Err(ProblemKind::Malformed.into()),
    };
    let replaces = visit.form.get("replaces").parse().ok();
    let name = methods::free_name(&visit, kind.code_kind(), replaces);
    let spec = TokenSpec {
        name,
        kind,
        material,
        ..TokenSpec::default()
    };
    let added = account(&visit).add_own_factor(&visit.session, spec, replaces).await;
    if let Ok((token, _)) = &added
        && visit.form.has("disowned")
    {
        account(&visit).disown_replaced(&visit.session, *token).await?;
    }
    match (added, kind.channel()) {
        (Ok((token, _)), None) => Ok(protect::redirect(&page_of(token, ""))),
        (Ok((token, _)), Some(_)) => address::send(&visit, token).await,
        (Err(AdminError::Invalid(_)), Some(channel)) => address::ask_again(&visit, channel),
        (Err(error), _) => refused(&visit, error),
    }
}

async fn show(visit: Visit) -> Outcome {
    step(&visit, token_of_path(&visit)?, None)
}

/// The page of a token as it stands now, after this code if one was entered.
fn step(visit: &Visit, id: TokenId, checked: Option<FirstCode>) -> Outcome {
    let state = visit.state();
    let owner = owner(visit, &state)?;
    if let Some(token) = owner.token(id).ok().filter(|token| token.standing == Standing::Enabled) {
        return registered(visit, &owner, token);
    }
    let Ok(token) = owner.awaited(id) else {
        return choice(visit, Some(abandoned(&owner)));
    };
    let page = match token.kind {
        TokenKind::Push => app::phone(visit, token)?,
        TokenKind::Sent { channel } => address::code_page(visit, token, channel, checked),
        _ => app::key(visit, token, checked)?,
    };
    let old = token
        .awaited
        .as_ref()
        .and_then(|awaited| owner.token(awaited.replaces?).ok());
    visit.show(match old {
        Some(old) => {
            let note = match old.active_at(visit.reader.now_ms.max(state.stamp().ms)) {
                true => t("“{name}” keeps working until you finish this setup, and is then removed."),
                false => t("The other phone no longer works. Set up your own phone now."),
            };
            page.under(t("My account"), "/")
                .part(Notice::new(Tone::Neutral, note.with("name", methods::name(old))))
        }
        None => {
            let is_first_app = token.kind.is_device() && owner.daily_factors().next().is_none();
            let offers_passkey = is_first_app && checked.is_none();
            let passkey = offers_passkey
                .then(|| methods::passkey(visit, &owner, &Needs::of(visit, &owner)))
                .flatten();
            let push =
                (offers_passkey && token.kind != TokenKind::Push).then(|| instructions::push_offer(visit, &owner));
            page.under(t("Choose another method"), ENROL)
                .part(Html::all(push.flatten()))
                .part(Html::all(passkey).within("enrol-ways"))
        }
    })
}

/// For a setup that cannot continue. If it was a move to a new phone, adding an app would leave the old phone valid.
fn abandoned(owner: &Owner<'_>) -> Notice {
    let why = t("This setup has expired or was started elsewhere. Nothing was changed. Start again.");
    let entry = t("If you have already scanned its QR code, delete that entry from your app. Its codes do not work.");
    let is_phone = |token: &&Token| matches!(token.kind.code_kind(), CodeKind::Totp | CodeKind::Push);
    let onward = match Vec::from_iter(owner.daily_factors().filter(is_phone))[..] {
        [only] => methods::replacement(owner, only),
        _ => None,
    };
    Notice::warning(why).part(entry.within("row")).part(Html::all(onward))
}

async fn confirm(visit: Visit) -> Outcome {
    let (id, code) = (token_of_path(&visit)?, visit.form.get("code"));
    let checked = match visit.form.get("ahead_s").parse() {
        Ok(ahead_s) => resync(&visit, id).await.map(|fits| match fits {
            true => FirstCode::Right,
            false => FirstCode::ClockOff(ahead_s),
        }),
        Err(_) => account(&visit).confirm_own_factor(&visit.session, id, code).await,
    };
    match checked {
        Ok(FirstCode::Right) | Err(AdminError::NotFound { .. }) => Ok(protect::redirect(&page_of(id, ""))),
        Ok(checked) => step(&visit, id, Some(checked)),
        Err(error) => refused(&visit, error),
    }
}

/// The form for a first code.
fn code_form(visit: &Visit, token: TokenId, problem: Option<Text>) -> Html {
    let field = code_field("code", t("Code"));
    // Focus would scroll the QR code away on a small screen, so it comes only with a mistake.
    let field = if problem.is_some() { field.focused() } else { field };
    let form = Form::new(visit, page_of(token, ""), t("Confirm"), vec![field]).typed(Values::default());
    problem
        .into_iter()
        .fold(form, |form, problem| form.error("code", problem))
        .part(t("This page continues automatically after the sixth digit.").within("notes scripted"))
        .within("submits-itself")
}

fn code_field(name: &str, label: Text) -> Field {
    Field::line(name, label)
        .autocomplete("one-time-code")
        .of_digits()
        .required()
}

/// A line that asks again every second, until the node has something else to put in its place.
#[derive(Template)]
#[template(path = "enrol/waiting.html")]
struct Waiting {
    sentence: Text,
    page: String,
    progress: String,
}

fn waiting(token: TokenId, sentence: Text) -> Html {
    Html::of(Waiting {
        sentence,
        page: page_of(token, ""),
        progress: page_of(token, "/progress"),
    })
}

async fn progress(visit: Visit) -> Outcome {
    let (state, id) = (visit.state(), token_of_path(&visit)?);
    let owner = owner(&visit, &state)?;
    match owner.awaited(id).map(|token| address::delivery(&visit, token)) {
        Ok(Some(notice)) => visit.fragment(notice),
        Ok(None) => Ok(StatusCode::NO_CONTENT.into_response()),
        Err(_) => Ok([("hx-redirect", page_of(id, ""))].into_response()),
    }
}

/// A passkey's ID is not known before it is made.
async fn passkey_added(visit: Visit) -> Outcome {
    let state = visit.state();
    let passkeys = state
        .tokens_of(visit.session.user.id)
        .filter(|token| token.kind == TokenKind::Passkey);
    step(&visit, passkeys.last().map_or(TokenId(0), |token| token.id), None)
}

fn passkey_button(visit: &Visit) -> Html {
    passkeys::registration(visit, "/enrol/done")
}

fn registered(visit: &Visit, owner: &Owner<'_>, token: &Token) -> Outcome {
    let (needs, name) = (Needs::of(visit, owner), methods::name(token));
    let (page, next) = match needs.next_step(visit) {
        Some(next) => {
            let lead = t("“{name}” is ready, but does not work for all of your apps.").with("name", name);
            (Page::new(t("One more step")).symbol("shield").lead(lead), Some(next))
        }
        None => {
            let lead = t("“{name}” is ready. Use it the next time you sign in.").with("name", name);
            let second_way = recovery::second_way(visit, owner).map(Card::html);
            (Page::new(t("Setup complete")).symbol("good").lead(lead), second_way)
        }
    };
    let leave = match next {
        Some(_) => leave().class("button quiet"),
        None => leave().class("button primary"),
    };
    // The first phone that scans the code has the token.
    let stranger = (token.kind.code_kind() == CodeKind::Push).then(|| {
        let again = Action::new(t("That was not my phone"), ENROL).class("quiet");
        again
            .with("method", "push")
            .with("disowned", 1)
            .with("replaces", token.id)
    });
    let page = page.part(Html::all(instructions::card(visit, owner)));
    let page = page.part(Html::all(next)).part(Html::all(needs.referral()));
    visit.show(page.part(leave).part(Html::all(stranger)))
}

fn leave() -> Link {
    Link::new(t("Go to my account"), "/")
}

/// Says in plain words why the log has refused a change, and leads back.
pub(super) fn refused(visit: &Visit, error: AdminError) -> Outcome {
    let why = match error {
        AdminError::Refused(Refusal::SendLimit) => {
            t("No more messages can be sent today. Choose another method, or try again tomorrow.")
        }
        AdminError::Refused(Refusal::ChangeLimit) => {
            t("You have made too many changes today. Try again tomorrow, or ask your helpdesk.")
        }
        AdminError::Refused(Refusal::LimitReached) => {
            t("You have reached the limit. Remove a device that you no longer use, or ask your helpdesk.")
        }
        AdminError::InUse(_) => needed(),
        AdminError::NotAllowed => {
            t("You cannot change this here. Sign in again with your second factor, or ask your helpdesk.")
        }
        error => return Err(error.into()),
    };
    let page = Page::new(t("The action failed")).part(Notice::bad(why));
    visit.show(page.part(leave().class("button primary")))
}

pub(super) fn needed() -> Text {
    t("You need this method to sign in. Add another device before you remove it.")
}
