//! Signing keys.

use quorate_api::SigningKey;
use quorate_app::federation::limits::CERTIFICATE_DAYS;
use quorate_core::ConfiguredKind;

use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;

pub(super) static SIGNING_KEYS: Kind<SigningKey> = Kind {
    stored: ConfiguredKind::SigningKey,
    titles: Titles {
        list: t("Signing keys"),
        lead: t("These keys sign ID tokens and SAML messages. The first ones are generated automatically."),
        add: t("Add a signing key"),
        created: t("Signing key created"),
        changed: t("Signing key changed"),
        disabled: t("Signing key disabled"),
        enabled: t("Signing key enabled"),
        deleted: t("Signing key deleted"),
    },
    columns: &[
        (t("Protocol"), |_, key| {
            Text::list(purposes().into_iter().filter(|it| it.0 == key.purpose).map(|it| it.1))
        }),
        (t("Algorithm"), |_, key| key.algorithm.text()),
        (t("Active"), |_, key| key.active.text()),
        (t("Expires"), |_, key| Text::Date(key.expires_ms)),
    ],
    fields,
    hooks: Hooks {
        overview: |_, key| Box::pin(async { Ok(certificate(key).html()) }),
        ..Hooks::NONE
    },
};

fn purposes() -> [(&'static str, Text); 2] {
    [("oidc", "OpenID Connect".text()), ("saml", "SAML".text())]
}

fn fields(_: &Visit, key: Option<&SigningKey>) -> Vec<Field> {
    let hint = t("From then on, the key signs ID tokens or is given to new SAML clients. Default: in two days.");
    let mut fields = vec![
        Field::line("name", t("Name")).required(),
        Field::moment("active_from_ms", t("Active from"))
            .not_copied()
            .hint(hint),
    ];
    match key {
        Some(_) => fields.push(
            Field::area("certificate_pem", t("Certificate"))
                .hint(t("You can replace it with one that a CA has issued for this key.")),
        ),
        None => fields.extend([
            Field::choice("purpose", t("Protocol"), purposes()),
            Field::choice(
                "algorithm",
                t("Algorithm"),
                ["RS256", "ES256"].map(|name| (name, name.text())),
            ),
            Field::number("valid_days", t("Validity in days")).initially(CERTIFICATE_DAYS),
        ]),
    }
    fields
}

fn certificate(key: &SigningKey) -> Card {
    Card::new(t("Certificate"))
        .lead(t("Valid until {time}").with("time", Text::Time(key.expires_ms)))
        .part(Shown::new("SHA-256".text(), &key.fingerprint))
        .part(folded_pem(t("Certificate"), &key.certificate_pem))
        .part(folded_pem(t("Certificate signing request"), &key.request_pem))
}

#[derive(Template)]
#[template(path = "pages/signing_keys/pem.html")]
struct FoldedPem {
    label: Text,
    shown: Html,
}

/// A PEM text for copying. It is folded, because it would fill the screen.
pub(super) fn folded_pem(label: Text, pem: &str) -> Html {
    let shown = Shown::new("PEM".text(), pem).html();
    Html::of(FoldedPem { label, shown })
}
