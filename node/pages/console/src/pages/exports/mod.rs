//! Exports for another system: all users, and all tokens with their secrets.
//!
//! Tokens leave only encrypted, because a download stays in a folder that many programs read.

use quorate_api::{ExportTokens, ExportUsers};
use quorate_import::exported;
use quorate_import::formats::{Hashes, Protection, ldif, pskc, shared_key, users_csv};
use quorate_ui::protect;
use zeroize::Zeroizing;

use crate::prelude::*;

const USERS: &str = "/reports/exports/users";
const TOKENS: &str = "/reports/exports/tokens";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/reports/exports", Permission::ExportUsers, show)
        .reveal(USERS, Permission::ExportUsers, users)
        .reveal(TOKENS, Permission::ExportSecrets, tokens)
}

async fn show(visit: Visit) -> Outcome {
    page(&visit, users_form(&visit), tokens_form(&visit))
}

fn page(visit: &Visit, users: Form, tokens: Form) -> Outcome {
    let lead = t("Includes addresses and groups, exactly as stored. For a spreadsheet, export the user list instead.");
    let users = Card::new(t("Users")).lead(lead).part(users);
    let lead = t("An encrypted PSKC file with all TOTP, HOTP and YubiKey tokens, except suspended ones.");
    let tokens = Card::new(t("Tokens with their secrets")).lead(lead).part(tokens);
    let page = Page::new(t("Export for another system")).under(t("Reports"), "/reports");
    let page = page.lead(t("The audit log records every exported user, password and token."));
    let tokens = tokens.only_if(visit.may(Permission::ExportSecrets));
    visit.show(page.part(users).part(tokens))
}

fn users_form(visit: &Visit) -> Form {
    let hashes = Field::switch("hashes", t("Include local password hashes"));
    let base = Field::line("base", t("Base DN"))
        .example("dc=example,dc=org")
        .required();
    let hashes = Vec::from_iter(visit.may(Permission::ExportSecrets).then_some(hashes));
    let formats = vec![("csv", "CSV".text(), hashes), ("ldif", "LDIF".text(), vec![base])];
    let format = Field::variants("format", t("Format"), formats).initially("csv");
    Form::new(visit, USERS, t("Export users"), vec![format])
}

fn tokens_form(visit: &Visit) -> Form {
    let ways = [("password", t("Password")), ("key", t("AES key"))];
    let fields = vec![
        Field::choice("protection", t("Encrypt with"), ways),
        Field::secret("secret", t("File password or key")).required(),
        Field::line("user", t("Only this user’s tokens")),
    ];
    Form::new(visit, TOKENS, t("Export tokens"), fields)
}

async fn users(visit: Visit) -> Outcome {
    let base = (visit.form.get("format") == "ldif").then(|| visit.form.get("format.ldif.base").trim().to_owned());
    if base.as_deref() == Some("") {
        let form = users_form(&visit).error("format.ldif.base", t("Enter the base DN of the entries."));
        return page(&visit, form, tokens_form(&visit));
    }
    let password_hashes = base.is_none() && visit.form.has("format.csv.hashes");
    let (mut users, mut after) = (Vec::new(), None);
    loop {
        let asked = ExportUsers { after, password_hashes };
        let said = visit.api(EXPORT_USERS).send(&asked).await?;
        users.extend(said.users.iter().map(exported::user));
        after = said.next;
        if after.is_none() {
            break;
        }
    }
    let hashes = match password_hashes {
        true => Hashes::Written,
        false => Hashes::LeftOut,
    };
    let write = move || match base {
        Some(base) => ("users.ldif", Zeroizing::new(ldif(&users, &base))),
        None => ("users.csv", users_csv(&users, hashes)),
    };
    let (name, file) = tokio::task::spawn_blocking(write).await.map_err(Refused::internal)?;
    let file = axum::body::Bytes::from_owner(file);
    Ok(protect::download(name, "text/plain; charset=utf-8", file))
}

async fn tokens(visit: Visit) -> Outcome {
    let wrong = |field, why| page(&visit, users_form(&visit), tokens_form(&visit).error(field, why));
    let secret = Zeroizing::new(visit.form.get("secret").to_owned());
    let key = (visit.form.get("protection") == "key").then(|| shared_key(secret.trim().as_bytes()));
    let Ok(key) = key.transpose() else {
        let why = t("An AES key has 16, 24 or 32 bytes, in hexadecimal or Base64.");
        return wrong("secret", why);
    };
    if secret.is_empty() {
        return wrong("secret", t("Enter a password for the file."));
    }
    let (mut tokens, state) = (Vec::new(), visit.state());
    let user = visit.form.has("user").then(|| visit.form.get("user").to_owned());
    let mut asked = ExportTokens { user, after: None };
    loop {
        let said = match visit.api(EXPORT_TOKENS).send(&asked).await {
            Err(refused) if refused.kind == ProblemKind::NotFound && asked.user.is_some() => {
                return wrong("user", t("No user has this name."));
            }
            said => said?,
        };
        for one in &said.tokens {
            tokens.push(exported::token(one, &state.issuer()).ok_or(ProblemKind::Internal)?);
        }
        asked.after = said.next;
        if asked.after.is_none() {
            break;
        }
    }
    let write = move || {
        let protection = key
            .as_ref()
            .map_or(Protection::Password(&secret), |key| Protection::Key(key));
        let mut entropy = |bytes: &mut [u8]| getrandom::fill(bytes).expect("invariant: the system gives randomness");
        pskc(&tokens, &protection, &mut entropy).map_err(Refused::internal)
    };
    let file = tokio::task::spawn_blocking(write).await.map_err(Refused::internal)??;
    Ok(protect::download("tokens.pskcxml", "application/pskc+xml", file.xml))
}
