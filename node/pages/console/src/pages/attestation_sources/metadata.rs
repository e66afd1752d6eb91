//! Uploads the FIDO metadata in two steps. The first reduces the file and shows whom it would lock out. The second
//! sends only the reduced form, which is small enough to survive a step-up.

use quorate_api::AttestationSource;
use quorate_api::limits::FIDO_METADATA_MAX_BYTES;
use quorate_app::webauthn::{read_metadata, reduced_metadata};
use serde_json::json;

use super::ATTESTATION_SOURCES;
use crate::objects::change;
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    let manage = Permission::ManagePolicy;
    routes
        .ask_large(
            "/attestation-sources/{id}/upload",
            manage,
            FIDO_METADATA_MAX_BYTES,
            upload,
        )
        .dangerous("/attestation-sources/{id}/metadata", manage, apply)
}

/// The stored edition, and the form for the next. A source with CAs has neither.
pub(super) fn card(visit: &Visit, source: &AttestationSource) -> Html {
    if !source.ca_pem.is_empty() {
        return Html::default();
    }
    let name = |aaguid: &String| source.models.get(aaguid).map(|name| format!("{name} ({aaguid})"));
    let compromised = Text::list(source.compromised.iter().filter_map(name));
    let facts = source.metadata_number.map(|number| {
        Facts::default()
            .with(t("Edition"), number)
            .with(t("Models"), source.models.len())
            .optional(
                t("Compromised"),
                (!source.compromised.is_empty()).then_some(compromised),
            )
            .optional(t("Next edition by"), source.next_update.as_ref())
    });
    let form = visit.may(Permission::ManagePolicy).then(|| upload_form(visit, source));
    let card = Card::new(t("FIDO metadata")).part(Html::all(facts));
    card.part(Html::all(form)).html()
}

fn upload_form(visit: &Visit, source: &AttestationSource) -> Form {
    let hint = t("Download it from the FIDO Metadata Service over HTTPS. Quorate does not verify its signature.");
    let fields = vec![Field::file("file", t("Metadata file")).hint(hint)];
    Form::new(visit, ATTESTATION_SOURCES.action(source, "upload"), t("Upload"), fields)
}

async fn upload(visit: Visit) -> Outcome {
    let source = ATTESTATION_SOURCES.find(&visit).await?;
    let again = |mistake| page(&visit, &source, upload_form(&visit, &source).error("file", mistake));
    let Some(file) = visit.upload("file").and_then(|file| file.content.as_ref()) else {
        return again(t("Choose a file of up to {size} MiB.").with("size", FIDO_METADATA_MAX_BYTES >> 20));
    };
    let catalogue = match read_metadata(&quorate_saml::decode_text(file)) {
        Ok(catalogue) => catalogue,
        Err(why) => {
            let said = [why.problem].into_iter().chain(why.hint).map(Text::Message);
            let said = Text::Joined(said.collect(), " – ");
            return again(Text::Joined(vec![t("Metadata file"), said], ": "));
        }
    };
    let reduced = reduced_metadata(&catalogue);
    let impact = match change::preview(&visit, AttestationSource::CHANGE, json!({ "metadata": reduced })).await {
        Ok(impact) => impact,
        Err(refused) => return page(&visit, &source, upload_form(&visit, &source).refused(&refused)),
    };
    let facts = Facts::default()
        .optional(t("Edition"), catalogue.metadata.map(|it| it.number))
        .with(t("Models"), catalogue.models.len());
    page(
        &visit,
        &source,
        apply_form(&visit, &source, &reduced).part(facts).part(impact),
    )
}

fn apply_form(visit: &Visit, source: &AttestationSource, reduced: &str) -> Form {
    let action = ATTESTATION_SOURCES.action(source, "metadata");
    Form::new(visit, action, t("Apply"), vec![Field::hidden("metadata", reduced)])
}

async fn apply(visit: Visit) -> Outcome {
    let (source, reduced) = (ATTESTATION_SOURCES.find(&visit).await?, visit.form.get("metadata"));
    match change::send(&visit, AttestationSource::CHANGE, json!({ "metadata": reduced })).await {
        Ok(_) => change::saved(&visit, &address(&source)),
        Err(refused) => page(&visit, &source, apply_form(&visit, &source, reduced).refused(&refused)),
    }
}

fn page(visit: &Visit, source: &AttestationSource, form: Form) -> Outcome {
    visit.show(
        Page::new(t("FIDO metadata"))
            .under(&source.name, address(source))
            .part(form),
    )
}

fn address(source: &AttestationSource) -> String {
    format!("/attestation-sources/{}", source.id)
}
