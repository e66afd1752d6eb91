//! OAuth clients of the API.

use quorate_api::{OauthClient, ShownOauthClient, oauth_clients::TOKEN_PATH};
use quorate_core::{ConfiguredKind, OauthClientId, OauthClientSettings, Role};
use quorate_ui::words;
use strum::IntoEnumIterator;

use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;
use crate::scopes;

pub(super) static OAUTH_CLIENTS: Kind<OauthClient> = Kind {
    stored: ConfiguredKind::OauthClient,
    titles: Titles {
        list: t("OAuth clients"),
        lead: t("Programs that get short-lived access tokens for the Quorate API."),
        add: t("Add an OAuth client"),
        created: t("OAuth client created"),
        changed: t("OAuth client changed"),
        disabled: t("OAuth client disabled"),
        enabled: t("OAuth client enabled"),
        deleted: t("OAuth client deleted"),
    },
    columns: &[
        (t("Client ID"), |_, client| client.id.text()),
        (t("Access"), |_, client| match client.role {
            Some(role) => scopes::role(crate::api::core_role(role), client.scopes.as_ref()),
            None => Text::list(client.client.iter().chain(&client.portal)),
        }),
    ],
    fields,
    hooks: Hooks {
        routes: |routes| routes.dangerous("/oauth-clients/{id}/secret", Permission::ManageApiTokens, rotate),
        request: complete_request,
        overview: |visit, client| Box::pin(async { Ok(overview(visit, client)) }),
        created: |visit, shown| Box::pin(async { show_secret(visit, shown) }),
        trial: None,
        impact: None,
        connection: None,
        readiness: None,
        bulk: None,
        question: |_, _, _| Box::pin(async { Ok(None) }),
    },
};

fn fields(visit: &Visit, client: Option<&OauthClient>) -> Vec<Field> {
    let (state, default) = (visit.state(), OauthClientSettings::default());
    let roles = Role::iter()
        .filter(|role| *role != Role::User)
        .map(|role| (role.into_str(), words::role(role)));
    let clients = state
        .clients()
        .filter(|it| state.kind_of(it).takes_api_tokens())
        .map(|it| (&it.name, it.name.text()));
    let access = [
        Field::choice("role", t("Role"), roles).hint(t("For an agent that administers Quorate.")),
        Field::choice("client", t("Client"), clients).hint(t("For an agent that verifies logins.")),
        Field::choice(
            "portal",
            t("Portal"),
            state.portals().map(|it| (&it.name, it.name.text())),
        )
        .hint(t(
            "For the password grant. Users manage their own factors, as at this portal.",
        )),
    ];
    let mut limits = vec![
        Field::entries("endpoints", t("Allowed endpoints"))
            .example("listUsers")
            .hint(t("One operation ID per line. Leave empty to allow all.")),
        Field::list("networks", t("Addresses")).example("192.0.2.0/24"),
        Field::duration("token_lifetime_ms", t("Token lifetime")).initially(default.token_lifetime_ms),
        Field::number("requests_per_second", t("Requests per second and node"))
            .initially(default.requests_per_second)
            .if_empty(0),
    ];
    limits.extend(scopes::field(visit));
    let mut fields = vec![
        Field::line("name", t("Name")).required(),
        Field::group(
            t("Access (choose one)"),
            access.map(|field| field.or_none("–".text())).into(),
        ),
        Field::group(t("Limits"), limits),
    ];
    fields.extend(
        client
            .filter(|it| it.secrets > 1)
            .map(|_| Field::switch("retire_previous_secrets", t("Stop accepting the previous secrets"))),
    );
    fields
}

fn complete_request(visit: &Visit, request: &mut serde_json::Value) {
    let client = visit
        .services
        .administrator
        .configured
        .find::<OauthClientId>(visit.segment(0));
    let has_scopes = client.is_ok_and(|it| it.scopes.as_ref().is_some_and(|scopes| !scopes.is_empty()));
    scopes::complete(request, has_scopes);
}

fn overview(visit: &Visit, client: &OauthClient) -> Html {
    let secret = Card::new(t("Client secret"))
        .part(secret_form(visit, client))
        .only_if(visit.may(Permission::ManageApiTokens));
    settings(visit, client).html().and(secret).within("columns")
}

fn settings(visit: &Visit, client: &OauthClient) -> Card {
    let endpoint = format!("https://{}{TOKEN_PATH}", visit.header("host"));
    Card::new(t("Enter these settings in the client"))
        .part(Shown::new(t("Token endpoint"), &endpoint))
        .part(Shown::new(t("Client ID"), &client.id))
}

fn secret_form(visit: &Visit, client: &OauthClient) -> Form {
    let keep = Field::switch("keep_current", t("Also keep the current secret valid")).initially(true);
    Form::new(
        visit,
        OAUTH_CLIENTS.action(client, "secret"),
        t("Replace the secret"),
        vec![keep],
    )
    .confirmed(t(
        "Replace the secret? Any secret that you do not keep stops working immediately.",
    ))
    .showing(client)
}

async fn rotate(visit: Visit) -> Outcome {
    let client = OAUTH_CLIENTS.find(&visit).await?;
    let form = secret_form(&visit, &client);
    match visit.api_here(ROTATE_OAUTH_SECRET).on_form_terms().form(&form).await {
        Ok(shown) => show_secret(&visit, shown),
        Err(refused) => visit.show(
            OAUTH_CLIENTS
                .subpage(&client, t("Client secret"))
                .part(form.refused_beside(&refused, &client)),
        ),
    }
}

fn show_secret(visit: &Visit, ShownOauthClient { client, secret }: ShownOauthClient) -> Outcome {
    let secret = secret.map(|secret| Shown::new(t("Client secret (shown only once)"), secret.expose()));
    visit.show(
        OAUTH_CLIENTS
            .subpage(&client, t("Connect the client"))
            .part(settings(visit, &client).part(Html::all(secret))),
    )
}
