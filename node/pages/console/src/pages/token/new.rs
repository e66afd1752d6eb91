//! A new token, for a person or for stock: first its kind, then its settings.

use quorate_api::CreatedToken;
use quorate_core::CodeKind;
use quorate_ui::words;

use crate::objects::change;
use crate::prelude::*;
use crate::users;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/tokens/new", Permission::GiveTemporaryCodes, show)
        .dangerous("/tokens/new", Permission::GiveTemporaryCodes, create)
}

#[derive(Template)]
#[template(path = "pages/token/kinds.html")]
struct Kinds {
    offers: Vec<Offer>,
}

struct Offer {
    kind: CodeKind,
    symbol: &'static str,
    about: Text,
    address: String,
}

async fn show(visit: Visit) -> Outcome {
    let part = match chosen(&visit) {
        Some(offer) => card(&offer, form(&visit, &offer)).html(),
        None => Html::of(Kinds { offers: offers(&visit) }),
    };
    visit.show(page(&visit)?.part(part))
}

async fn create(visit: Visit) -> Outcome {
    let offer = chosen(&visit).ok_or(ProblemKind::Forbidden)?;
    let form = form(&visit, &offer);
    let part = match send(&visit, &form).await {
        Ok(CreatedToken { token, .. }) if token.address.is_some() => {
            return visit.done(&format!("/tokens/{}", token.id), t("The token was saved."));
        }
        Ok(created) => super::handover(&visit, &created),
        Err(refused) => card(&offer, form.refused(&refused)).html(),
    };
    visit.show(page(&visit)?.part(part))
}

async fn send(visit: &Visit, form: &Form) -> Result<CreatedToken, Refused> {
    let mut typed = form.read()?;
    let owner = change::take(&mut typed, "owner");
    let call = match owner.as_str() {
        Some(owner) => visit.api(CREATE_TOKEN).at(owner),
        None => visit.api(CREATE_STOCK),
    };
    call.json(&typed).await.map_err(super::forms::at_owner)
}

fn page(visit: &Visit) -> Result<Page, Refused> {
    let title = t("New token");
    Ok(match visit.query.get("user") {
        "" => Page::new(title).under(t("Tokens"), "/tokens"),
        owner => users::page_under(&*visit.services.administrator.users.find_user(owner)?, title),
    })
}

fn card(offer: &Offer, form: Form) -> Card {
    Card::new(words::kind(offer.kind)).lead(offer.about.clone()).part(form)
}

fn chosen(visit: &Visit) -> Option<Offer> {
    let mut offers = offers(visit).into_iter();
    offers.find(|offer| offer.kind.into_str() == visit.query.get("kind"))
}

fn offers(visit: &Visit) -> Vec<Offer> {
    use CodeKind::*;
    let all = [
        (Totp, "phone", t("An app or key fob that shows time-based codes.")),
        (
            Push,
            "bell",
            t("A phone that receives a request to approve each login."),
        ),
        (Yubikey, "key", t("A USB key that types a code when touched.")),
        (
            Hotp,
            "key",
            t("A key fob that shows a new code each time its button is pressed."),
        ),
        (Sms, "message", t("Sent to a mobile number for each login.")),
        (Email, "mail", t("Sent to an email address for each login.")),
        (Voice, "phone", t("Read out in a phone call. Works with landlines.")),
        (
            Recovery,
            "list",
            t("A sheet of codes to use if all other tokens are lost."),
        ),
        (Temporary, "clock", t("Replaces a forgotten token for up to 14 days.")),
        (
            Registration,
            "person",
            t("Lets a user enrol a first token during login."),
        ),
        (
            Static,
            "lock",
            t("A code that never changes. Very weak as a second factor."),
        ),
    ];
    let may_create = |kind| matches!(kind, Temporary | Registration) || visit.may(Permission::ManageTokens);
    let offer = |(kind, symbol, about): (CodeKind, _, _)| Offer {
        kind,
        symbol,
        about,
        address: visit.query.with("kind", kind.into_str()).at("/tokens/new"),
    };
    all.into_iter().filter(|one| may_create(one.0)).map(offer).collect()
}

fn form(visit: &Visit, offer: &Offer) -> Form {
    let owner = Field::line("owner", t("New owner’s user name"));
    let owner = match (visit.query.get("user"), offer.kind) {
        ("", CodeKind::Totp | CodeKind::Hotp | CodeKind::Yubikey) => {
            owner.hint(t("Leave empty to create an unassigned token."))
        }
        ("", _) => owner.required(),
        (user, _) => Field::hidden("owner", user),
    };
    let mut fields = vec![Field::hidden("kind", offer.kind.into_str()), owner];
    fields.extend(usual_fields(offer.kind));
    fields.push(Field::line("name", t("Name or serial number")));
    fields.push(Field::folded(t("More settings"), rare_fields(offer.kind)));
    Form::new(visit, &offer.address, t("Create"), fields)
}

fn generated(name: &str, label: Text) -> Field {
    Field::secret(name, label).hint(t("Leave empty to generate one."))
}

fn usual_fields(kind: CodeKind) -> Vec<Field> {
    match kind {
        CodeKind::Totp | CodeKind::Hotp => {
            vec![generated("secret_base32", t("Key in Base32")), super::short_key_field()]
        }
        CodeKind::Yubikey => vec![
            Field::line("public_id", t("Public ID"))
                .required()
                .hint(t("The first 12 letters of the key’s codes.")),
            generated("private_id", t("Private ID")),
            generated("aes_key", t("AES key")),
        ],
        CodeKind::Sms | CodeKind::Voice => vec![
            Field::line("address", t("Phone number"))
                .required()
                .example("+49 171 2345667"),
        ],
        CodeKind::Email => vec![Field::line("address", t("Email address")).required()],
        CodeKind::Recovery => {
            vec![Field::number("count", t("Number of codes")).by_default(quorate_app::limits::RECOVERY_CODES)]
        }
        CodeKind::Static => vec![generated("code", t("Code"))],
        CodeKind::Temporary => vec![
            generated("code", t("Code")),
            Field::number("uses", t("Number of uses")).by_default(quorate_app::limits::TEMPORARY_USES),
            Field::switch("suspends_others", t("Suspends the other tokens")),
        ],
        _ => Vec::new(),
    }
}

fn rare_fields(kind: CodeKind) -> Vec<Field> {
    use CodeKind::*;
    let mut fields = vec![
        Field::moment("valid_from_ms", t("Valid from")),
        Field::moment("expires_ms", t("Valid until")),
    ];
    if matches!(kind, Totp | Hotp) {
        let hashes = [("sha1", "SHA-1"), ("sha256", "SHA-256"), ("sha512", "SHA-512")];
        let hashes = hashes.map(|(value, name)| (value, name.text()));
        fields.push(Field::line("issuer", t("Service name in the app")));
        fields.push(Field::line("label", t("Account name in the app")));
        fields.push(Field::choice("algorithm", t("Algorithm"), hashes));
        fields.push(Field::number("digits", t("Digits")).by_default(6));
    }
    if kind == Totp {
        fields.push(
            Field::duration("period_s", t("Code interval"))
                .initially(30)
                .by_default(30),
        );
        fields.push(Field::number("drift", t("Timesteps that the token’s clock is ahead")).by_default(0));
    }
    if matches!(kind, Totp | Hotp | Yubikey) {
        fields.push(Field::number("counter", t("Counter")).by_default(0));
    }
    if matches!(kind, Totp | Hotp | Yubikey | Sms | Email | Voice) {
        let at_once = [("", t("Default for this kind")), ("true", t("Yes")), ("false", t("No"))];
        fields.push(Field::choice("verified", t("Usable without verification"), at_once));
    }
    fields
}
