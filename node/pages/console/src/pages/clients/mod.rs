//! Clients: their settings, their secret, and what they send.

mod application;
mod batch;
mod bulk;
mod catalogue;
mod device;
mod federation;
mod import;
mod isolation;
mod ldap;
mod live;
mod login_page;
mod machines;
pub(crate) mod protocols;
mod radius;
mod warnings;
mod wifi;

use quorate_api::{Client, ShownClient};
use quorate_core::{ClientSettings, ConfiguredKind};
use quorate_import::limits::CLIENT_FILE_BYTES;
use serde_json::Value;

use self::catalogue::Basis;
pub(super) use self::live::unknown_sender;
use crate::groups;
use crate::objects::{Bulk, Hooks, Kind, Titles, change, duplicate, names};
use crate::pages::reply_rules;
use crate::prelude::*;

pub(super) static CLIENTS: Kind<Client> = Kind {
    stored: ConfiguredKind::Client,
    titles: Titles {
        list: t("Clients"),
        lead: t("The VPN gateways, firewalls, switches and programs that send logins to Quorate."),
        add: t("Add a client"),
        created: t("Client created"),
        changed: t("Client changed"),
        disabled: t("Client disabled"),
        enabled: t("Client enabled"),
        deleted: t("Client deleted"),
    },
    columns: &[
        (t("Addresses"), |_, client| addresses(client)),
        (t("Application"), |visit, client| {
            names::of(visit, &client.application).text()
        }),
        (t("Note"), |_, client| client.note.text()),
        (t("Protocol"), protocols::name),
    ],
    fields,
    hooks: Hooks {
        routes,
        overview: |visit, client| Box::pin(overview(visit, client)),
        request,
        question: |visit, client, request| Box::pin(question(visit, client, request)),
        // A new client comes with its secret.
        created: |visit, shown| Box::pin(connect(visit, shown)),
        trial: None,
        impact: None,
        connection: None,
        readiness: Some(super::readiness::OF_CLIENTS),
        bulk: Some(Bulk::<Client> {
            labels: |client| client.labels.as_slice(),
            actions: &bulk::ACTIONS,
        }),
    },
};

async fn question(visit: &Visit, client: Option<&Client>, request: serde_json::Value) -> Result<Option<Html>, Refused> {
    let question = radius::question(client, &request);
    Ok(match request["new_portal"]["url"].as_str() {
        Some(url) if question.is_none() => crate::portal_address::question(visit, url).await,
        _ => question,
    })
}

fn routes(routes: Routes) -> Routes {
    routes
        .page(crate::objects::CATALOGUE, Permission::ManageClients, catalogue::show)
        .page(import::PATH, Permission::ManageClients, import::show)
        .ask_large(
            import::PATH,
            Permission::ManageClients,
            CLIENT_FILE_BYTES,
            import::check,
        )
        .ask(bulk::PATH, Permission::ManageClients, bulk::preview)
        .dangerous(batch::APPLY, Permission::ManageClients, batch::apply)
        .page("/clients/{id}/live", Permission::ReadWholeAudit, live::update)
        .page("/clients/{id}/attributes", Permission::ExportUsers, federation::preview)
        .dangerous("/clients/{id}/secret", Permission::ManageClients, rotate)
}

fn request(visit: &Visit, request: &mut Value) {
    change::take(request, "product");
    if change::take(request, "protocol") == "ldap" {
        ldap::complete_modes(request);
    }
    federation::defer_to_metadata(visit, request);
    if !visit.form.has("revision") && duplicate::original(visit).is_none() {
        radius::defer_to_preset(request);
    }
    application::complete(visit, request);
    wifi::complete_profile(visit, request);
    login_page::complete_portal(visit, request);
    isolation::complete_level(request);
}

fn fields(visit: &Visit, client: Option<&Client>) -> Vec<Field> {
    let mut fields = fields_of_protocol(visit, client);
    fields.extend(isolation::section(visit, client));
    if client.is_some() || duplicate::original(visit).is_some() {
        return fields;
    }
    let product = catalogue::chosen(visit);
    let protocol = protocols::of(visit, None).map_or(t("RADIUS or API"), |(_, name)| name);
    let heading = catalogue::heading(product.as_ref(), protocol);
    match product.map(|it| it.basis) {
        None | Some(Basis::Other) => [heading, fields].concat(),
        Some(basis) => [heading, shortened(fields, basis)].concat(),
    }
}

/// Folds all fields but those that a product needs.
fn shortened(fields: Vec<Field>, basis: Basis) -> Vec<Field> {
    let mut needed = vec![
        "name",
        "networks",
        "application",
        "oidc.redirect_uris",
        "saml.template_host",
    ];
    if matches!(basis, Basis::Preset(id) if quorate_devices::preset(id).is_some_and(|it| it.is_for_administrators)) {
        needed.push("required_groups");
    }
    let is_needed =
        |field: &Field| needed.contains(&field.name()) || field.is_required() || field.name().starts_with("new_portal");
    let (mut shown, rest): (Vec<_>, Vec<_>) = fields.into_iter().partition(is_needed);
    shown.push(Field::folded(t("More settings"), rest));
    shown
}

fn fields_of_protocol(visit: &Visit, client: Option<&Client>) -> Vec<Field> {
    let usual = ClientSettings::default();
    let protocol = protocols::of(visit, client).map(|(name, _)| name);
    let is_blank = client.is_none() && duplicate::original(visit).is_none();
    let mut fields = Vec::new();
    let (name, note) = (
        Field::line("name", t("Name")).required(),
        Field::line("note", t("Note")).if_empty(""),
    );
    let labels = labels_field();
    let application = application::field(visit, client);
    let networks = Field::list("networks", t("Addresses")).example("192.0.2.1").hint(t(
        "The source of the client’s requests. One address or network per line.",
    ));
    let restrictions = vec![entrance(Some(required_groups()))];
    if protocol == Some("ldap") {
        fields.extend([name, networks, note, application, labels]);
        return [fields, ldap::fields(visit), restrictions].concat();
    }
    if protocol == Some("machines") {
        let networks = networks.hint(t(
            "One address or network per line. Leave empty to allow machines anywhere.",
        ));
        fields.extend([name.example("laptops"), networks, note, application, labels]);
        return [fields, machines::fields(), restrictions].concat();
    }
    if let Some(protocol) = protocol {
        fields.extend([name, login_page::portal(visit).required(), note, application, labels]);
        return [fields, protocols::fields(visit, protocol, client), restrictions].concat();
    }
    let may_use_radius = client.is_none_or(|client| !client.api);
    let networks = match visit.query.filled("address").filter(|_| is_blank) {
        Some(address) => networks.initially(vec![address]).without_default(),
        None => networks,
    };
    fields.extend([name.example("office-firewall"), networks]);
    let device = match catalogue::chosen(visit).map(|it| it.basis) {
        Some(Basis::Preset(id)) if is_blank => Field::hidden("radius.preset", id),
        _ if may_use_radius => radius::preset(is_blank),
        _ => device_type(),
    };
    fields.extend([device, note, application, required_groups(), labels]);
    if client.is_none() {
        fields.push(secret_field());
        fields.push(Field::switch("api", t("Uses the API instead of RADIUS")));
    }
    fields.extend([entrance(None), modes(&usual)]);
    match may_use_radius {
        true => fields.extend(radius::sections(visit, client)),
        false => fields.push(Field::folded(t("Timeouts"), retries())),
    }
    fields.extend((!is_blank).then(|| login_page::section(visit)));
    fields
}

/// A network of one address is written as that address.
fn addresses(client: &Client) -> Text {
    let networks = client.networks.iter();
    Text::list(networks.map(|it| it.trim_end_matches(if it.contains(':') { "/128" } else { "/32" })))
}

fn labels_field() -> Field {
    Field::entries("labels", t("Labels")).hint(t("One label per line. A rule can apply to all clients with a label."))
}

fn device_type() -> Field {
    Field::line("device_type", t("Device type"))
        .if_empty(&*ClientSettings::default().device_type)
        .suggesting(["vpn", "firewall", "switch", "router", "wireless"])
}

fn secret_field() -> Field {
    Field::secret("secret", t("Shared secret")).hint(t("Leave empty to generate one."))
}

fn modes(usual: &ClientSettings) -> Field {
    let fields = vec![
        Field::switch("modes.one_step", t("Password and code in one field")).initially(usual.modes.one_step),
        Field::switch("modes.two_step", t("Password first, then the code")).initially(usual.modes.two_step),
        Field::switch("modes.passcode_only", t("Code only (the device checks the password)")),
        Field::verbatim("separator", t("Separator between password and code")),
        Field::number("code_length", t("Code length"))
            .if_empty(0)
            .default_text(t("automatic"))
            .hint(t(
                "If both are empty, the user’s tokens determine where the code starts.",
            )),
    ];
    Field::folded(t("How users enter their factors"), fields)
}

fn retries() -> Vec<Field> {
    let usual = ClientSettings::default();
    vec![
        Field::duration("retry_timeout_ms", t("Device retry interval")).initially(usual.retry_timeout_ms),
        Field::number("retry_tries", t("Total attempts")).initially(usual.retry_tries),
    ]
}

fn required_groups() -> Field {
    groups::several("required_groups", t("Required groups")).hint(t("Any one match is enough."))
}

/// The form of a device shows the required groups outside this section, because some presets ask for them.
fn entrance(groups: Option<Field>) -> Field {
    let factors = [("code", t("Code")), ("password", t("Password"))];
    let trusted = vec![
        Field::line("network", t("Network")).example("10.0.0.0/8"),
        Field::choice("waives", t("Not required"), factors),
    ];
    let fields = [
        Field::line("default_domain", t("Default domain"))
            .if_empty("")
            .hint(t("For names that are typed without a domain.")),
        Field::list("allowed_domains", t("Allowed domains"))
            .hint(t("Leave empty to allow all. Enter “local” for local users.")),
        Field::list("blocked_networks", t("Blocked networks")).hint(t("Compared with the user’s own IP address.")),
        Field::rows("trusted_networks", t("Trusted networks"), trusted),
    ];
    Field::folded(
        t("User and network restrictions"),
        groups.into_iter().chain(fields).collect(),
    )
}

async fn overview(visit: &Visit, client: &Client) -> Result<Html, Refused> {
    if !client.identity_provider.is_empty() {
        return federation::overview(visit, client).await;
    }
    if client.machines.is_some() {
        return Ok(Html::all([
            machines::card(visit, client),
            live::card(visit, client, 0).await?,
        ]));
    }
    let problems = client.problems.iter().filter_map(|it| live::rejection(&it.reason));
    let uses_secret = client.radius.iter().any(|it| it.radsec_profile.is_none());
    let secret = (uses_secret && visit.may(Permission::ManageClients)).then(|| {
        let lead = match client.secrets {
            1 => t("The secret is stored encrypted and cannot be shown again."),
            _ => t("Two secrets are valid. Once the device has the new one, set it again as the only secret."),
        };
        Card::new(t("Shared secret"))
            .lead(lead)
            .part(secret_form(visit, client))
    });
    let replies = reply_rules::of_client(visit, client)
        .await?
        .only_if(client.ldap.is_none());
    let beside = replies.and(Html::all(secret)).within("columns");
    let problems = Html::all(problems).and(Html::all(login_page::card(visit, client)));
    let live = live::card(visit, client, 0).await?;
    let setup = Html::all(client.device_setup.as_ref().map(device::folded));
    Ok(warnings::of(visit, client)
        .and(problems)
        .and(live)
        .and(setup)
        .and(beside))
}

fn secret_form(visit: &Visit, client: &Client) -> Form {
    let keep = Field::switch("keep_current", t("Also keep the current secret valid")).initially(client.secrets == 1);
    let question = t("Replace the secret? Any secret that you do not keep stops working immediately.");
    let (fields, question) = match client {
        Client { duo: Some(_), .. } => (
            Vec::new(),
            t("Replace the secret? The current one stops working immediately."),
        ),
        Client { oidc: Some(_), .. } => (vec![keep], question),
        _ => (vec![secret_field(), keep], question),
    };
    Form::new(visit, CLIENTS.action(client, "secret"), t("Replace the secret"), fields)
        .confirmed(question)
        .showing(client)
}

async fn rotate(visit: Visit) -> Outcome {
    let client = CLIENTS.find(&visit).await?;
    let form = secret_form(&visit, &client);
    match visit.api_here(ROTATE_SECRET).on_form_terms().form(&form).await {
        Ok(shown) => connect(&visit, shown).await,
        Err(refused) => {
            let page = CLIENTS.subpage(&client, t("Shared secret"));
            visit.show(page.part(form.refused_beside(&refused, &client)))
        }
    }
}

/// What to enter in the device, and its first request as it comes.
async fn connect(visit: &Visit, ShownClient { client, secret }: ShownClient) -> Outcome {
    if !client.identity_provider.is_empty() {
        return federation::connect(visit, &client, secret).await;
    }
    if !client.return_urls.is_empty() || client.ldap.is_some() || client.machines.is_some() {
        return visit.done(&format!("/clients/{}", client.id), t("Saved."));
    }
    if client.api {
        let sentence = t("{name} was added. Next, create an API token for it.");
        return visit.done("/access", sentence.with("name", &client.name));
    }
    // Whatever else fails, the secret has to be shown.
    let device = Html::all(client.device_setup.as_ref().map(|setup| device::card(setup, secret)));
    let live = live::card(visit, &client, visit.reader.now_ms).await;
    let page = CLIENTS.subpage(&client, t("Connect the device"));
    visit.show(
        page.part(warnings::of(visit, &client))
            .part(device)
            .part(catalogue::instructions(visit))
            .part(Html::all(live)),
    )
}
