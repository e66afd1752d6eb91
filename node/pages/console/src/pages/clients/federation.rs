//! What the pages show about a client that uses OpenID Connect, SAML, Entra ID or Duo's protocol.

use quorate_api::{Client, Confidential};
use quorate_signing::pem;
use serde_json::Value;

use super::{CLIENTS, live, secret_form, warnings};
use crate::pages::signing_keys::folded_pem;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/clients/preview.html")]
struct PreviewForm {
    client: String,
    user: String,
}

pub(super) async fn overview(visit: &Visit, client: &Client) -> Result<Html, Refused> {
    let has_secret = client.duo.is_some()
        || client
            .oidc
            .as_ref()
            .is_some_and(|oidc| oidc.authentication.as_deref() == Some("secret"));
    let secret = Card::new(t("Client secret"))
        .part(secret_form(visit, client))
        .only_if(has_secret && visit.may(Permission::ManageClients));
    let has_attributes = client.oidc.is_some() || client.saml.is_some();
    let preview = preview_card(client, "").only_if(has_attributes && visit.may(Permission::ExportUsers));
    let live = live::card(visit, client, 0).await?;
    Ok(warnings::of(visit, client)
        .and(live)
        .and(settings(visit, client))
        .and(preview.and(secret).within("columns")))
}

/// What to enter in the client, and its first request as it comes.
pub(super) async fn connect(visit: &Visit, client: &Client, secret: Option<Confidential>) -> Outcome {
    let secret = secret.map(|secret| Shown::new(t("Client secret (shown only once)"), secret.expose()));
    let live = live::card(visit, client, visit.reader.now_ms).await;
    let page = CLIENTS
        .subpage(client, t("Connect the client"))
        .part(warnings::of(visit, client));
    visit.show(
        page.part(settings(visit, client).part(Html::all(secret)))
            .part(super::catalogue::instructions(visit))
            .part(Html::all(live)),
    )
}

/// The form of a client repeats its entity ID, which must not keep uploaded metadata from replacing it.
pub(super) fn defer_to_metadata(visit: &Visit, request: &mut Value) {
    let Some(Value::Object(saml)) = request.get_mut("saml") else {
        return;
    };
    let state = visit.state();
    let stored = visit.segment(0).parse().ok().and_then(|id| state.client(id)?.saml());
    let typed = saml.get("entity_id").and_then(Value::as_str);
    if saml.contains_key("metadata") && stored.is_some_and(|it| typed == Some(&*it.provider.entity_id)) {
        saml.remove("entity_id");
    }
}

fn settings(visit: &Visit, client: &Client) -> Card {
    let labels = [
        ("issuer", t("Issuer")),
        ("discovery_url", t("Discovery URL")),
        ("authorization_url", t("Authorization URL")),
        ("token_url", t("Token URL")),
        ("userinfo_url", t("Userinfo URL")),
        ("scopes", t("Scopes")),
        ("metadata_url", t("Metadata URL")),
        ("entity_id", t("Entity ID")),
        ("sign_on_url", t("Sign-in URL")),
        ("logout_url", t("Logout URL")),
        ("launch_url", t("URL for IdP-initiated sign-in")),
        ("api_host", t("API host name")),
        ("client_id", t("Client ID")),
    ];
    let values = labels
        .into_iter()
        .filter_map(|(name, label)| Some(Shown::new(label, client.identity_provider.get(name)?)));
    let state = visit.state();
    let key = client
        .saml
        .as_ref()
        .and_then(|saml| state.signing_key_by_name(saml.signing_key.as_ref()?));
    let certificate = key.map(|key| folded_pem(t("Certificate"), &pem("CERTIFICATE", &key.certificate.0)));
    Card::new(t("Enter these settings in the client"))
        .part(Html::all(values))
        .part(Html::all(certificate))
}

fn preview_card(client: &Client, user: &str) -> Card {
    Card::new(t("What a user would send")).part(Html::of(PreviewForm {
        client: client.id.clone(),
        user: user.to_owned(),
    }))
}

pub(super) async fn preview(visit: Visit) -> Outcome {
    let (client, user) = (CLIENTS.find(&visit).await?, visit.query.get("user").trim());
    let result = match visit.api(PREVIEW_ATTRIBUTES).at(&client.id).at(user).call().await {
        Ok(preview) => {
            let name_id = preview
                .subject
                .filter(|_| client.saml.is_some())
                .map(|value| ("NameID".to_owned(), value.into()));
            let rows = name_id
                .into_iter()
                .chain(preview.attributes)
                .map(|(name, value)| cells![name, as_sent(&client, &value)]);
            Html::all(preview.warnings.iter().map(|it| Notice::warning(warnings::text(it))))
                .and(Table::new([t("Name"), t("Value")], rows))
        }
        Err(refused) if refused.kind == ProblemKind::NotFound => Notice::warning(t("No user has this name.")).html(),
        Err(refused) => return Err(refused),
    };
    visit.show(
        CLIENTS
            .subpage(&client, t("Attributes"))
            .part(preview_card(&client, user).part(result)),
    )
}

/// Claims are JSON, where the type matters. SAML values are plain text.
fn as_sent(client: &Client, value: &Value) -> Text {
    match (&client.saml, value) {
        (Some(_), Value::String(text)) => text.text(),
        (Some(_), Value::Array(all)) => Text::Joined(all.iter().map(|one| as_sent(client, one)).collect(), " · "),
        _ => value.to_string().text(),
    }
}
