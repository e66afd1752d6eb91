//! Exports for another system: all users, and all tokens with their secrets.
//!
//! Tokens leave only encrypted, because a download stays in a folder that many programs read.

use axum::body::Bytes;
use quorate_api::{ExportTokens, ExportUsers};
use quorate_import::exported;
use quorate_import::formats::{Hashes, Protection, PskcWriter, ldif_pieces, shared_key, users_csv_pieces};
use quorate_ui::Download;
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
    let name = if base.is_some() { "users.ldif" } else { "users.csv" };
    Ok(Download::start(
        name,
        "text/plain; charset=utf-8",
        move |to| async move {
            let pieces: Box<dyn Iterator<Item = Bytes> + Send> = match &base {
                Some(base) => Box::new(ldif_pieces(&users, base).map(Bytes::from)),
                None => Box::new(users_csv_pieces(&users, hashes).map(Bytes::from_owner)),
            };
            for piece in pieces {
                to.send(piece).await?;
            }
            Ok(())
        },
    ))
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
    let user = visit.form.has("user").then(|| visit.form.get("user").to_owned());
    let mut asked = ExportTokens { user, after: None };
    let mut said = match visit.api(EXPORT_TOKENS).send(&asked).await {
        Err(refused) if refused.kind == ProblemKind::NotFound && asked.user.is_some() => {
            return wrong("user", t("No user has this name."));
        }
        said => said?,
    };
    let protection = key
        .as_ref()
        .map_or(Protection::Password(&secret), |key| Protection::Key(key));
    let mut writer = PskcWriter::new(&protection, &mut entropy).map_err(Refused::internal)?;
    let state = visit.state();
    Ok(Download::start(
        "tokens.pskcxml",
        "application/pskc+xml",
        move |to| async move {
            loop {
                let mut tokens = Vec::new();
                for one in &said.tokens {
                    tokens.push(exported::token(one, &state.issuer()).ok_or(ProblemKind::Internal)?);
                }
                let piece = writer.piece(&tokens, &mut entropy);
                to.send(piece).await?;
                asked.after = said.next;
                if asked.after.is_none() {
                    return to.send(PskcWriter::END).await;
                }
                said = visit.api(EXPORT_TOKENS).send(&asked).await?;
            }
        },
    ))
}

fn entropy(bytes: &mut [u8]) {
    getrandom::fill(bytes).expect("invariant: the system gives randomness");
}
