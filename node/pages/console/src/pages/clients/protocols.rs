//! The forms of clients that use OpenID Connect, SAML, Entra ID or Duo's protocol.

use quorate_api::Client;
use quorate_app::federation::{FIELDS, SamlTemplate};
use quorate_core::KeyPurpose;
use quorate_core::federation::{EntraSettings, NameFormat, OidcSettings, Scope};
use strum::IntoEnumIterator;

use super::catalogue::{self, Basis};
use crate::groups;
use crate::objects::{connections::outbound_fields, duplicate};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/clients/metadata_file.html")]
struct MetadataFile;

fn protocols() -> [(&'static str, Text); 8] {
    [
        ("", t("RADIUS or API")),
        ("ldap", "LDAP".text()),
        ("machines", t("Windows or AD FS")),
        ("oidc", "OpenID Connect".text()),
        ("saml", "SAML".text()),
        ("entra", "Microsoft Entra ID".text()),
        ("duo", t("Duo plugin")),
        ("login", t("Login page")),
    ]
}

/// The protocol of a client, or the one that is chosen for a new client, with its name.
pub(super) fn of(visit: &Visit, client: Option<&Client>) -> Option<(&'static str, Text)> {
    let wanted = match client {
        Some(Client { ldap: Some(_), .. }) => "ldap",
        Some(Client { machines: Some(_), .. }) => "machines",
        Some(Client { oidc: Some(_), .. }) => "oidc",
        Some(Client { saml: Some(_), .. }) => "saml",
        Some(Client { duo: Some(_), .. }) => "duo",
        Some(client) => client.entra.as_ref().map(|_| "entra")?,
        None => visit
            .form
            .filled("protocol")
            .or(visit.query.filled("protocol"))
            .or_else(|| {
                catalogue::chosen(visit)
                    .map(|it| it.protocol)
                    .filter(|it| !it.is_empty())
            })
            .or_else(|| of_original(visit))?,
    };
    protocols().into_iter().find(|(name, _)| *name == wanted)
}

/// What the list of clients calls this client's protocol.
pub(super) fn name(visit: &Visit, client: &Client) -> Text {
    let kind = client.id.parse().ok().and_then(|id| visit.state().client_kind(id));
    match of(visit, Some(client)) {
        Some((_, name)) => name,
        None if kind.is_some_and(|kind| kind.controls_accounts()) => t("Built-in"),
        None if client.api => "API".text(),
        None => "RADIUS".text(),
    }
}

/// The protocol of the client that is being duplicated.
fn of_original(visit: &Visit) -> Option<&'static str> {
    let state = visit.state();
    let client = state.client(duplicate::original(visit)?.parse().ok()?)?;
    let used = [
        client.ldap.as_ref().map(|_| "ldap"),
        client.machines.as_ref().map(|_| "machines"),
        client.oidc().map(|_| "oidc"),
        client.saml().map(|_| "saml"),
        client.entra().map(|_| "entra"),
        client.duo().map(|_| "duo"),
    ];
    used.into_iter().flatten().next()
}

/// The label of one of these settings, for the audit log.
pub(crate) fn label(visit: &Visit, setting: &str) -> Option<Text> {
    forms(visit).iter().find_map(|form| Field::label_at(&form.2, setting))
}

/// Each protocol with its name and all settings that only its clients have.
pub(crate) fn forms(visit: &Visit) -> Vec<(&'static str, Text, Vec<Field>)> {
    let forms = protocols().map(|(protocol, name)| {
        let own = match protocol {
            "" => super::radius::optional_fields(visit),
            "ldap" => super::ldap::fields(visit),
            "machines" => super::machines::fields(),
            "login" => [vec![super::login_page::portal(visit)], super::login_page::fields(visit)].concat(),
            "saml" => [saml(visit, None), second_factor(None), shared(name_format())].concat(),
            _ => fields(visit, protocol, None),
        };
        (protocol, name, own)
    });
    forms.into()
}

/// A new SAML client gets a short form, because its template or its metadata provides the other settings.
pub(super) fn fields(visit: &Visit, protocol: &str, client: Option<&Client>) -> Vec<Field> {
    let own = match (protocol, client) {
        ("login", _) => return super::login_page::fields(visit),
        ("duo", _) => return duo(),
        ("oidc", _) => [oidc(visit, client), shared(claim_type())].concat(),
        ("saml", None) if duplicate::original(visit).is_none() => [new_saml(visit), second_factor(None)].concat(),
        ("saml", _) => [saml(visit, client), second_factor(client), shared(name_format())].concat(),
        _ => entra(),
    };
    [
        own,
        vec![
            Field::folded(t("Requests from Quorate to the client"), outbound_fields()),
            Field::hidden("protocol", protocol),
        ],
    ]
    .concat()
}

fn claim_type() -> Field {
    let types = [("text", t("Text")), ("list", t("List")), ("json", "JSON".text())];
    Field::choice("type", t("Claim type"), types).or_none("–".text())
}

fn name_format() -> Field {
    let formats = NameFormat::iter().map(|it| (it.into_str(), it.into_str().text()));
    Field::choice("format", "NameFormat".text(), formats).or_none("–".text())
}

/// `encoding` is the column of an attribute rule that depends on the protocol.
fn shared(encoding: Field) -> Vec<Field> {
    let sources = [
        ("field", t("User field")),
        ("constant", t("Constant")),
        ("groups", t("Groups that match")),
    ];
    let rule = vec![
        Field::line("name", t("Name")),
        Field::choice("source", t("Source"), sources),
        Field::line("value", t("Value")).suggesting(FIELDS).if_empty(""),
        groups::one("if_group", t("Only for members of")),
        encoding,
        Field::choice("required", t("Without a value"), [("true", t("Reject the sign-in"))]).or_none("–".text()),
    ];
    let sso = vec![
        super::login_page::sso_switch().initially(true),
        super::login_page::max_age(),
        Field::line("home_url", t("URL of the tile in My apps")).if_empty(""),
    ];
    vec![
        Field::folded(
            t("Attributes"),
            vec![Field::rows("attributes", t("Attributes to send"), rule)],
        ),
        Field::folded(t("Single sign-on"), sso),
    ]
}

fn oidc(visit: &Visit, client: Option<&Client>) -> Vec<Field> {
    let initial = OidcSettings::initial(visit.state().level());
    let scopes = Vec::from_iter(
        initial
            .default_scopes
            .unwrap_or_default()
            .iter()
            .map(|it| it.into_str()),
    );
    let methods = [
        ("secret", t("Client secret")),
        ("private_key_jwt", "private_key_jwt".text()),
        ("none", t("None (public client)")),
    ];
    let mut authentication = vec![
        Field::line("oidc.client_id", t("Client ID"))
            .default_text(t("a generated ID"))
            .not_copied()
            .if_empty(""),
        Field::choice("oidc.authentication", t("Client authentication"), methods),
        Field::line("oidc.jwks_uri", t("URL of the public keys")).if_empty(""),
        Field::area("oidc.jwks", t("Public keys (JWKS)")).if_empty(""),
        Field::switch(
            "oidc.reusable_assertions",
            t("Accept a client assertion more than once"),
        ),
    ];
    authentication.extend(
        client
            .filter(|it| it.secrets > 1)
            .map(|_| Field::switch("oidc.retire_previous_secrets", t("Stop accepting the previous secrets"))),
    );
    let tokens = vec![
        Field::choice(
            "oidc.algorithm",
            t("Algorithm"),
            ["RS256", "ES256"].map(|name| (name, name.text())),
        ),
        Field::duration("oidc.token_lifetime_ms", t("Token lifetime"))
            .initially(OidcSettings::default().token_lifetime_ms),
        Field::duration("oidc.offline_ms", t("Offline access"))
            .if_empty(0)
            .hint(t("Without this, refresh tokens end with the session.")),
        Field::switch("oidc.device_flow", t("Allow the device flow")),
        Field::switch(
            "oidc.client_credentials",
            t("Allow tokens without a user (client credentials)"),
        ),
        Field::list(
            "oidc.introspected_by",
            t("Other clients that may introspect the tokens"),
        ),
        Field::choices(
            "oidc.default_scopes",
            t("Default scopes"),
            Scope::iter().map(|it| (it.into_str(), it.into_str().text())),
        )
        .initially(scopes)
        .if_empty(Vec::<&str>::new()),
        Field::switch(
            "oidc.typed_claims",
            t("Send empty lists, and a single group condition as text"),
        )
        .initially(initial.typed_claims),
    ];
    let logout = vec![
        Field::urls("oidc.post_logout_redirect_uris", t("Redirect URIs after logout")),
        Field::line("oidc.backchannel_logout_uri", t("Back-channel logout URI")).if_empty(""),
    ];
    let example = match catalogue::chosen(visit).map(|it| it.basis) {
        Some(Basis::Recipe(uri)) => uri,
        _ => "app.example.org/callback",
    };
    vec![
        Field::urls("oidc.redirect_uris", t("Redirect URIs")).example(format!("https://{example}")),
        Field::folded(t("Client authentication"), authentication),
        Field::folded(t("Tokens"), tokens),
        Field::folded(t("Logout"), logout),
    ]
}

fn new_saml(visit: &Visit) -> Vec<Field> {
    let host = Field::line("saml.template_host", t("Host name for the template")).example("vpn.example.org");
    if let Some(Basis::Template(template)) = catalogue::chosen(visit).map(|it| it.basis) {
        // These have the same addresses for every customer.
        let needs_host = !matches!(template, SamlTemplate::Microsoft365 | SamlTemplate::Aws);
        let mut fields = vec![Field::hidden("saml.template", template.into_str())];
        fields.extend(needs_host.then_some(host));
        fields.push(Field::folded(t("Metadata"), metadata()));
        return fields;
    }
    let templates = SamlTemplate::iter().map(|it| (it.into_str(), it.product().text()));
    vec![
        Field::choice("saml.template", t("Template"), templates).or_none("–".text()),
        host,
        Field::group(t("Metadata"), metadata()),
        Field::folded(t("Without metadata"), addresses()),
    ]
}

fn metadata() -> Vec<Field> {
    vec![
        Field::line("saml.metadata_url", t("Metadata URL"))
            .if_empty("")
            .hint(t("Refreshed every hour.")),
        Field::part(Html::of(MetadataFile)),
        Field::area("saml.metadata", t("Metadata as XML")),
    ]
}

fn addresses() -> Vec<Field> {
    vec![
        Field::line("saml.entity_id", t("Entity ID")),
        Field::urls("saml.acs_urls", t("ACS URLs")),
    ]
}

fn saml(visit: &Visit, client: Option<&Client>) -> Vec<Field> {
    let formats = [
        ("persistent", "persistent"),
        ("transient", "transient"),
        ("email", "emailAddress"),
        ("unspecified", "unspecified"),
    ];
    let provider = vec![
        Field::line("saml.logout_url", t("Logout URL")).if_empty(""),
        Field::switch("saml.logout_by_post", t("Send logout messages by POST")),
        Field::switch("saml.idp_initiated", t("Allow IdP-initiated sign-in")),
    ];
    let assertion = vec![
        Field::choice(
            "saml.name_id_format",
            t("NameID format"),
            formats.map(|(name, label)| (name, label.text())),
        ),
        Field::line("saml.name_id_field", t("User field for the NameID"))
            .default_text(t(
                "the email address, the user name or an opaque ID, depending on the format",
            ))
            .suggesting(FIELDS)
            .if_empty(""),
        Field::line("saml.audience", "Audience".text())
            .default_text(t("the service provider’s entity ID"))
            .if_empty(""),
        Field::line("saml.issuer", t("Issuer"))
            .default_text(t("the portal’s metadata URL"))
            .if_empty(""),
        Field::line("saml.mfa_context", t("Authentication context for MFA"))
            .default_text("https://refeds.org/profile/mfa".text())
            .if_empty(""),
        Field::choice(
            "saml.mfa_rating",
            t("MFA rating"),
            [("microsoft", "Microsoft".text()), ("salesforce", "Salesforce".text())],
        )
        .or_none(t("Any two factors"))
        .if_empty(""),
    ];
    vec![
        Field::folded(
            t("Metadata"),
            [
                metadata(),
                vec![Field::switch("saml.refresh_metadata", t("Refresh now"))],
            ]
            .concat(),
        ),
        Field::folded(t("Service provider"), [addresses(), provider].concat()),
        Field::folded(t("Assertion"), assertion).hint(t("Leave a field empty to use the default.")),
        Field::folded(t("Signatures and encryption"), signatures(visit, client)),
    ]
}

fn signatures(visit: &Visit, client: Option<&Client>) -> Vec<Field> {
    let state = visit.state();
    let keys = || {
        state
            .signing_keys()
            .filter(|key| key.purpose == KeyPurpose::Saml)
            .map(|key| (&key.name, key.name.text()))
    };
    let parts = [
        ("both", t("Response and assertion")),
        ("response", t("Response")),
        ("assertion", t("Assertion")),
    ];
    let ciphers = [("none", "–"), ("aes_gcm", "AES-256-GCM"), ("aes_cbc", "AES-256-CBC")]
        .map(|(name, label)| (name, label.text()));
    let mut fields = vec![
        Field::choice("saml.signing_key", t("Signing key"), keys()).without_default(),
        Field::choice("saml.next_signing_key", t("Next signing key"), keys())
            .or_none("–".text())
            .if_empty(""),
        Field::choice("saml.signed", t("Signed parts"), parts),
        Field::choice("saml.encryption", t("Encryption"), ciphers),
    ];
    // A second-factor-only client always requires them.
    if !client.is_some_and(Client::is_second_factor_only) {
        fields.push(Field::switch(
            "saml.require_signed_requests",
            t("Require signed requests"),
        ));
    }
    fields.extend([
        Field::area(
            "saml.certificates_pem",
            t("Signing certificates of the service provider"),
        )
        .if_empty(""),
        Field::area(
            "saml.encryption_certificate_pem",
            t("Encryption certificate of the service provider"),
        )
        .if_empty(""),
    ]);
    fields
}

fn entra() -> Vec<Field> {
    vec![
        Field::line("entra.tenant_id", t("Tenant ID")).required(),
        Field::line("entra.app_id", t("Application ID in Entra")).required(),
        Field::line("entra.authority", t("Sign-in URL")).initially(&*EntraSettings::default().authority),
        first_factor(),
    ]
}

fn duo() -> Vec<Field> {
    vec![
        Field::urls("duo.redirect_uris", t("Redirect URIs"))
            .example("https://idp.example.org/duo-callback")
            .required(),
        first_factor(),
        Field::hidden("protocol", "duo"),
    ]
}

/// Only a new SAML client can choose to check the password itself.
fn second_factor(client: Option<&Client>) -> Vec<Field> {
    let switch = Field::switch("second_factor_only", t("The client checks the password")).hint(t(
        "Its requests must be signed and name the user. You cannot change this later.",
    ));
    let title = t("Second factor only");
    match client.map(Client::is_second_factor_only) {
        None => vec![Field::folded(title, vec![switch, first_factor()])],
        Some(true) => vec![Field::group(title, vec![first_factor()])],
        Some(false) => Vec::new(),
    }
}

fn first_factor() -> Field {
    Field::switch("enrol_first_factor", t("Allow enrolling a first factor")).hint(t(
        "The application must also allow enrolment. A password is then enough to enrol a first token.",
    ))
}
