//! Attestation sources: the CAs or the FIDO metadata that prove the models of passkeys.

mod metadata;

use quorate_api::AttestationSource;
use quorate_core::ConfiguredKind;

use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;

pub(super) static ATTESTATION_SOURCES: Kind<AttestationSource> = Kind {
    stored: ConfiguredKind::AttestationSource,
    titles: Titles {
        list: t("Attestation sources"),
        lead: t("A vendor’s CAs or the FIDO metadata prove a passkey’s model, so that applications can require one."),
        add: t("Add an attestation source"),
        created: t("Attestation source created"),
        changed: t("Attestation source changed"),
        disabled: t("Attestation source disabled"),
        enabled: t("Attestation source enabled"),
        deleted: t("Attestation source deleted"),
    },
    columns: &[
        (t("Kind"), |_, source| match source.metadata_number {
            Some(_) => t("FIDO metadata"),
            None => t("Attestation CAs"),
        }),
        (t("Models"), |_, source| source.models.len().text()),
    ],
    fields,
    hooks: Hooks {
        routes: metadata::routes,
        overview: |visit, source| Box::pin(async { Ok(overview(visit, source)) }),
        ..Hooks::NONE
    },
};

fn overview(visit: &Visit, source: &AttestationSource) -> Html {
    super::tls_profiles::warnings(&source.warnings).and(metadata::card(visit, source))
}

fn fields(_: &Visit, source: Option<&AttestationSource>) -> Vec<Field> {
    let mut fields = vec![Field::line("name", t("Name")).required()];
    if source.is_none_or(|it| it.metadata_number.is_none()) {
        fields.extend([
            Field::area("ca_pem", t("Attestation CAs"))
                .example("-----BEGIN CERTIFICATE-----")
                .hint(t(
                    "To use the FIDO metadata instead, enter only a name. You upload the file in the next step.",
                ))
                .if_empty(""),
            Field::pairs("models", t("Models"))
                .example("01020304-0506-0708-0102-030405060708 = Staff key")
                .hint(t(
                    "One line for each model that these CAs sign: its AAGUID, and the name that users see.",
                ))
                .if_empty(serde_json::json!({})),
        ]);
    }
    fields
}
