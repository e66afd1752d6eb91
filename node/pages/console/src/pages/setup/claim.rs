//! From a cluster without an administrator to its first one. Anyone who had the code acts as root would on the socket.

use std::sync::Arc;

use quorate_app::{AccessChange, AdminError, NewUser, TokenSpec, limits};
use quorate_core::{Actor, Level, PasswordRules, Policy, Role, State, TokenKind, User};
use quorate_ui::protect::redirect;
use quorate_ui::{password_rules, protect, trouble};
use url::Url;
use zeroize::Zeroizing;

use super::{Machine, NEXT, START, Step, gate, machine, name, root};
use crate::pages::policy;
use crate::prelude::*;

pub(super) async fn serve(console: Arc<Console>, browser: Browser) -> Response {
    let outcome = guarded(&console, &browser).await;
    outcome.unwrap_or_else(|refused| browser.show(trouble::page(&refused, &browser)))
}

async fn guarded(console: &Console, browser: &Browser) -> Outcome {
    let machine = machine(console)?;
    if machine.gate().code().is_none() {
        return Ok(redirect(NEXT));
    }
    let state = machine.confirmed_state().await.ok_or(ProblemKind::NoQuorum)?;
    if state.has_administrator() {
        machine.gate().close();
        return Ok(redirect(NEXT));
    }
    if let Some(response) = gate::stop(machine.gate(), browser) {
        return Ok(response);
    }
    match state.console().urls.first() {
        _ if browser.path() == name::PATH => name::serve(console, machine, browser).await,
        None => Ok(redirect(name::PATH)),
        Some(url) => administrator(console, machine, browser, url).await,
    }
}

async fn administrator(console: &Console, machine: &dyn Machine, browser: &Browser, url: &str) -> Outcome {
    let typed = |field| browser.form.get(field);
    let state = console.services.administrator.state();
    let mut fields = vec![
        Field::line("name", t("User name"))
            .required()
            .focused()
            .autocomplete("username"),
        Field::secret("password", t("Password")).required(),
        Field::secret("again", t("Repeat the password")).required(),
        Field::part(password_rules::list(&first_rules(&state), None)),
    ];
    if state.level() >= Level::THIRD {
        let choice = policy::password_enrolment_field(false).initially(state.policy().password_enrolment == Some(true));
        fields.push(Field::group(t("User enrolment"), vec![choice]));
    }
    let form = Form::new(browser, START, t("Create the administrator"), fields);
    let form = match browser.is_post {
        false => form,
        true if typed("password") != typed("again") => form.error("again", t("The passwords do not match.")),
        true => {
            let root = root(machine);
            let users = &console.services.administrator.users;
            let created = async {
                set_policy(console, root, typed("password_enrolment") == "true").await?;
                users.create_user(root, first(typed("name"), typed("password"))).await
            };
            match created.await {
                Ok((user, enrolment)) => {
                    let mut response = browser.show(sheet(&user, url, &enrolment.unwrap_or_default().codes));
                    // Whatever fails from here on, the sheet is shown: it is the way in.
                    machine.gate().close();
                    if let Err(error) = machine.pass(Step::Administrator) {
                        tracing::warn!(%error, "cannot record the progress of the setup");
                    }
                    if let Some(cookie) = session(console, browser, root, &user).await {
                        protect::set_cookie(&mut response, protect::SESSION, &cookie, None);
                    }
                    return Ok(response);
                }
                Err(error) => form.refused(&error.into()),
            }
        }
    };
    let lead = t("This account has full access, and works even when your directory is down.");
    let page = Step::Administrator.page(t("First administrator")).lead(lead);
    // Browsers refuse passkeys at a host for as long as they remember an accepted warning.
    let advice = t(
        "To use a passkey after accepting a certificate warning, restart the browser once the certificate is trusted.",
    );
    let page = page
        .under(t("Name and certificate"), name::PATH)
        .part(advice.within("muted small"));
    Ok(browser.show(page.part(Html::all(elsewhere(machine, browser, url))).part(form)))
}

/// A new cluster accepts passphrases. A policy that an operator has already changed keeps its rules.
fn first_rules(state: &State) -> PasswordRules {
    let mut rules = state.policy().passwords;
    if state.level() >= Level::THIRD && state.policy().revision == Policy::default().revision {
        rules.passphrase_chars = Some(crate::limits::PASSPHRASE_CHARS);
    }
    rules
}

/// Records the choice and the password rules, and protects admins. A cluster that an earlier release has founded cannot
/// store them yet.
async fn set_policy(console: &Console, root: Actor, is_password_enough: bool) -> Result<(), AdminError> {
    let state = console.services.administrator.state();
    if state.level() < Level::THIRD {
        return Ok(());
    }
    let policy = Policy {
        password_enrolment: Some(is_password_enough),
        protects_admins: state
            .policy()
            .protects_admins
            .or((state.level() >= Level::FOURTH).then_some(true)),
        passwords: first_rules(&state),
        ..state.policy().clone()
    };
    let settings = &console.services.administrator.settings;
    settings.set_policy(root, Some(policy.revision), policy).await.map(drop)
}

/// The recovery codes come with the account, so that a browser that closes before the passkey locks no one out.
fn first(name: &str, password: &str) -> NewUser {
    NewUser {
        name: name.trim().to_owned(),
        password: Some(password.to_owned().into()),
        token: Some(TokenSpec {
            kind: TokenKind::Recovery {
                codes: limits::RECOVERY_CODES,
            },
            ..TokenSpec::default()
        }),
        access: AccessChange {
            role: Some(Role::SuperAdmin),
            ..AccessChange::default()
        },
        ..NewUser::default()
    }
}

async fn session(console: &Console, browser: &Browser, root: Actor, user: &User) -> Option<Zeroizing<String>> {
    let (access, sessions) = (&console.services.administrator.access, &console.services.sessions);
    let link = access.issue_sign_in_link(root, user.id).await.ok()?;
    let name = browser.name();
    let session = sessions.redeem_link(&link.code, browser.source, &name).await.ok()?;
    Some(session.cookie)
}

/// Cookies and passkeys stay with their host, so a browser at another one is offered the move, with the next code.
fn elsewhere(machine: &dyn Machine, browser: &Browser, url: &str) -> Option<Notice> {
    let parsed = Url::parse(url).ok()?;
    let name = parsed.authority();
    let code = machine.gate().code().filter(|_| name != browser.header("host"))?;
    let query = Values::default()
        .with("code", code.as_str())
        .with("language", browser.reader.language.tag());
    let label = t("Continue at {name}").with("name", name);
    let there = Link::new(label, query.at(&format!("{url}{START}")));
    Some(Notice::warning(t("You can add a passkey only at the console’s host name.")).part(there))
}

fn sheet(user: &User, url: &str, codes: &[Zeroizing<String>]) -> Page {
    let lines = Zeroizing::new(Vec::from_iter(codes.iter().map(|code| code.as_str())).join("\n"));
    let lead = t("If you lose your passkey, sign in with your password and one of these codes. Each works once.");
    let warning = t("Print this page and store it securely. The codes will not be shown again.");
    let facts = Facts::default().with(t("Console address"), url);
    let way_on = Link::new(t("I have saved the sheet"), NEXT).class("button primary");
    Step::Administrator
        .page(t("Your recovery sheet"))
        .lead(lead)
        .part(Notice::warning(warning))
        .part(facts.with(t("User name"), &user.name))
        .part(Shown::new(t("Recovery codes"), &lines))
        .part(quorate_ui::recovery_codes::download(&user.name, &lines))
        .part(way_on.within("row"))
}
