//! The options and the output of `quorate client` for OpenID Connect, SAML, Entra ID and Duo plugins.

use std::path::PathBuf;

use clap::Args;
use quorate_api::{
    AttributeRule, Client, ClientSettings, DuoSettings, EntraSettings, OidcSettings, SamlSettings, endpoints,
};
use quorate_core::federation::{ClaimType, NameFormat};
use quorate_message::counted;
use serde_json::{Value, json};

use crate::{
    durations::{
        DurationArg, Span,
        Unit::{Days, Seconds},
    },
    exit::Done,
    objects::Session,
    options::{filled, given, seconds_to_ms},
    output::{duration, enabled, facts, joined_or, or_dash, remark, yes_no},
    pem_file::PemFile,
    terminal::{self, document_from},
};

const SHARED: &str = "OpenID Connect and SAML";

#[derive(Debug, Args)]
pub struct FederationOptions {
    /// Claim or SAML attribute to send: NAME=field:FIELD, NAME=constant:TEXT or NAME=groups:PATTERN, optionally
    /// followed by ;if-group=GROUP, ;type=text|list|json, ;format=basic|uri|unspecified and ;required=true. Replaces
    /// all rules; repeat for more, "" for none
    #[arg(long, value_name = "RULE", value_parser = rule, help_heading = SHARED)]
    attribute: Vec<Rule>,
    /// URL that the client's tile opens; "" for the default
    #[arg(long, value_name = "URL", help_heading = SHARED)]
    home_url: Option<String>,
    /// HTTP proxy for requests to the client's metadata, keys and logout URI; "" for none
    #[arg(long, value_name = "[USER@]HOST:PORT", help_heading = SHARED)]
    proxy: Option<String>,
    /// File with the password of the proxy's user; - for standard input
    #[arg(long, value_name = "FILE", help_heading = SHARED)]
    proxy_password_file: Option<PathBuf>,
    /// File with the CA certificates to trust for those requests. An empty file selects the system's CAs
    #[arg(long, value_name = "FILE", help_heading = SHARED)]
    peer_ca: Option<PemFile>,
    /// For Entra ID, --duo or --second-factor-only: whether users can enrol their first token after the client has
    /// checked their password [default: false]
    #[arg(long, help_heading = "Second factor only")]
    enrol_first_factor: Option<bool>,
    #[command(flatten, next_help_heading = "OpenID Connect")]
    oidc: Option<OidcOptions>,
    #[command(flatten, next_help_heading = "SAML")]
    saml: Option<SamlOptions>,
    #[command(flatten, next_help_heading = "Microsoft Entra ID")]
    entra: Option<EntraOptions>,
}

#[derive(Debug, Args)]
struct OidcOptions {
    /// URI that users return to after signing in, also for a Duo plugin; repeat for more
    #[arg(long, value_name = "URI")]
    redirect_uri: Vec<String>,
    /// URI that users may return to after signing out; repeat for more, "" for none
    #[arg(long, value_name = "URI")]
    post_logout_redirect_uri: Vec<String>,
    /// URI that receives a logout token when a session ends; "" for none
    #[arg(long, value_name = "URI")]
    backchannel_logout_uri: Option<String>,
    /// How the client authenticates; none is for public clients [default: secret]
    #[arg(long, value_name = "secret|private_key_jwt|none")]
    authentication: Option<String>,
    /// JSON Web Key Set with the client's public keys, for private_key_jwt. An empty file removes them
    #[arg(long, value_name = "FILE")]
    jwks: Option<PathBuf>,
    /// URI at which the client publishes those keys; "" for none
    #[arg(long, value_name = "URI")]
    jwks_uri: Option<String>,
    /// Signature algorithm of ID tokens [default: RS256]
    #[arg(long, value_name = "RS256|ES256")]
    algorithm: Option<String>,
    /// Lifetime of access tokens and ID tokens [default: 10m]
    #[arg(long = "token-lifetime", alias = "token-lifetime-s", duration = Span::<u32>::of(Seconds))]
    token_lifetime_s: Option<u32>,
    /// How long refresh tokens with the scope offline_access last; with 0, they end with the session [default: 0]
    #[arg(long = "offline-lifetime", alias = "offline-days", duration = Span::<u64>::ms(Some(Days)))]
    offline_ms: Option<u64>,
    /// Whether devices without a browser can sign in [default: false]
    #[arg(long)]
    device_flow: Option<bool>,
    /// Client ID, for an application that has a fixed one; "" for the ID of the client
    #[arg(long, value_name = "ID")]
    client_id: Option<String>,
    /// Scope for requests that do not say which claims they need; repeat for more, "" for none [default: openid,
    /// profile, email]
    #[arg(long, value_name = "SCOPE")]
    default_scope: Vec<String>,
    /// Another client, such as an API, that may introspect this client's access tokens; repeat for more, "" for none
    #[arg(long, value_name = "CLIENT")]
    introspected_by: Vec<String>,
    /// Whether the client can get access tokens that stand for no user [default: false]
    #[arg(long)]
    client_credentials: Option<bool>,
    /// Whether an assertion for private_key_jwt can be used until it expires [default: false]
    #[arg(long)]
    reusable_assertions: Option<bool>,
    /// Whether a single if-group rule gives a string, and empty lists are sent [default: true]
    #[arg(long)]
    typed_claims: Option<bool>,
    /// End a rotation: only the newest secret stays valid
    #[arg(long)]
    retire_previous_secrets: bool,
}

#[derive(Debug, Args)]
struct SamlOptions {
    /// Start from the settings for microsoft_365, adfs, google_workspace, salesforce, aws, globalprotect, cisco_asa or
    /// fortigate
    #[arg(long, value_name = "NAME")]
    template: Option<String>,
    /// Host name from which the template builds the service provider's URLs
    #[arg(long, value_name = "HOST", requires = "template")]
    template_host: Option<String>,
    /// File with the service provider's metadata
    #[arg(long, value_name = "FILE")]
    metadata: Option<PathBuf>,
    /// URL of the metadata, which is fetched now and then every hour; "" for none
    #[arg(long, value_name = "URL")]
    metadata_url: Option<String>,
    /// Fetch the metadata again now
    #[arg(long)]
    refresh_metadata: bool,
    /// Entity ID of the service provider
    #[arg(long, value_name = "ID")]
    entity_id: Option<String>,
    /// URL of its assertion consumer service; repeat for more, with the default first
    #[arg(long, value_name = "URL")]
    acs_url: Vec<String>,
    /// URL of its single logout service; "" for none
    #[arg(long, value_name = "URL")]
    logout_url: Option<String>,
    /// Whether logout messages are sent by HTTP-POST instead of HTTP-Redirect
    #[arg(long)]
    logout_by_post: Option<bool>,
    /// File with the certificates that verify its signatures
    #[arg(long, value_name = "FILE")]
    certificates: Option<PemFile>,
    /// File with the certificate that assertions are encrypted to
    #[arg(long, value_name = "FILE")]
    encryption_certificate: Option<PemFile>,
    /// persistent, transient, email or unspecified [default: from the metadata, or persistent]
    #[arg(long, value_name = "FORMAT")]
    name_id_format: Option<String>,
    /// User's field to send as the NameID; "" for the default of the format
    #[arg(long, value_name = "FIELD")]
    name_id_field: Option<String>,
    /// What is signed [default: both]
    #[arg(long, value_name = "both|response|assertion")]
    signed: Option<String>,
    /// How assertions are encrypted [default: none]
    #[arg(long, value_name = "none|aes_gcm|aes_cbc")]
    encryption: Option<String>,
    /// Whether all its messages must be signed [default: false]
    #[arg(long)]
    require_signed_requests: Option<bool>,
    /// Whether a sign-in can start at Quorate [default: false]
    #[arg(long)]
    idp_initiated: Option<bool>,
    /// Whether the service provider checks the password itself, and names the user in signed requests. Cannot be
    /// changed later [default: false]
    #[arg(long)]
    second_factor_only: Option<bool>,
    /// Audience of assertions; "" for the service provider's entity ID
    #[arg(long, value_name = "TEXT")]
    audience: Option<String>,
    /// Quorate's own entity ID for this service provider; "" for that of the portal
    #[arg(long, value_name = "ID")]
    issuer: Option<String>,
    /// Authentication context that states MFA; "" for that of REFEDS
    #[arg(long, value_name = "URI")]
    mfa_context: Option<String>,
    /// State MFA only for the factors that this vendor accepts; "" for any two factors
    #[arg(long, value_name = "microsoft|salesforce")]
    mfa_rating: Option<String>,
    /// Name or ID of the key that signs [default: the active SAML key]
    #[arg(long, value_name = "KEY")]
    signing_key: Option<String>,
    /// Key to publish in addition, before a rotation; "" for none
    #[arg(long, value_name = "KEY")]
    next_signing_key: Option<String>,
}

#[derive(Debug, Args)]
struct EntraOptions {
    /// ID of the tenant that uses Quorate as an external MFA method
    #[arg(long, value_name = "ID")]
    entra_tenant_id: Option<String>,
    /// Application ID of the app registration in that tenant
    #[arg(long, value_name = "ID")]
    entra_app_id: Option<String>,
    /// Sign-in URL of a national cloud
    #[arg(long, value_name = "URL")]
    entra_authority: Option<String>,
}

impl FederationOptions {
    pub fn request(self) -> Done<ClientSettings> {
        Ok(ClientSettings {
            oidc: self.oidc.map(OidcOptions::request).transpose()?,
            second_factor_only: self.saml.as_ref().and_then(|saml| saml.second_factor_only),
            saml: self.saml.map(SamlOptions::request).transpose()?,
            entra: self.entra.map(|it| EntraSettings {
                tenant_id: it.entra_tenant_id,
                app_id: it.entra_app_id,
                authority: it.entra_authority,
            }),
            attributes: given(self.attribute).map(|all| all.into_iter().filter_map(|rule| rule.0).collect()),
            enrol_first_factor: self.enrol_first_factor,
            home_url: self.home_url,
            proxy: self.proxy,
            proxy_password: terminal::secret_in(self.proxy_password_file.as_deref(), "password")?,
            ca_pem: self.peer_ca.as_ref().map(PemFile::certificates).transpose()?,
            ..ClientSettings::default()
        })
    }
}

/// Applies `--redirect-uri` to a Duo plugin. Other options of OpenID Connect stay, so that the node rejects them.
pub fn use_duo(settings: &mut ClientSettings) {
    let redirect_uris = settings.oidc.as_mut().and_then(|oidc| oidc.redirect_uris.take());
    settings.oidc.take_if(|oidc| *oidc == OidcSettings::default());
    settings.duo = Some(DuoSettings { redirect_uris });
}

impl OidcOptions {
    fn request(self) -> Done<OidcSettings> {
        Ok(OidcSettings {
            redirect_uris: given(self.redirect_uri).map(filled),
            post_logout_redirect_uris: given(self.post_logout_redirect_uri).map(filled),
            backchannel_logout_uri: self.backchannel_logout_uri,
            authentication: self.authentication,
            jwks: self.jwks.as_deref().map(document_from).transpose()?,
            jwks_uri: self.jwks_uri,
            algorithm: self.algorithm,
            token_lifetime_ms: seconds_to_ms(self.token_lifetime_s),
            offline_ms: self.offline_ms,
            device_flow: self.device_flow,
            client_id: self.client_id,
            default_scopes: given(self.default_scope).map(filled),
            introspected_by: given(self.introspected_by).map(filled),
            client_credentials: self.client_credentials,
            reusable_assertions: self.reusable_assertions,
            typed_claims: self.typed_claims,
            retire_previous_secrets: self.retire_previous_secrets.then_some(true),
        })
    }
}

impl SamlOptions {
    fn request(self) -> Done<SamlSettings> {
        Ok(SamlSettings {
            metadata: self.metadata.as_deref().map(document_from).transpose()?,
            refresh_metadata: self.refresh_metadata.then_some(true),
            acs_urls: given(self.acs_url),
            certificates_pem: self.certificates.as_ref().map(PemFile::certificates).transpose()?,
            encryption_certificate_pem: self
                .encryption_certificate
                .as_ref()
                .map(PemFile::certificates)
                .transpose()?,
            template: self.template,
            template_host: self.template_host,
            metadata_url: self.metadata_url,
            entity_id: self.entity_id,
            logout_url: self.logout_url,
            logout_by_post: self.logout_by_post,
            name_id_format: self.name_id_format,
            name_id_field: self.name_id_field,
            signed: self.signed,
            encryption: self.encryption,
            require_signed_requests: self.require_signed_requests,
            idp_initiated: self.idp_initiated,
            audience: self.audience,
            issuer: self.issuer,
            mfa_context: self.mfa_context,
            mfa_rating: self.mfa_rating,
            signing_key: self.signing_key,
            next_signing_key: self.next_signing_key,
        })
    }
}

/// A rule as typed; `None` for the empty text, which removes all.
#[derive(Debug, Clone)]
struct Rule(Option<AttributeRule>);

fn rule(typed: &str) -> Result<Rule, &'static str> {
    if typed.is_empty() {
        return Ok(Rule(None));
    }
    let mut rule = AttributeRule::default();
    let mut rest = take_options(typed, &mut rule);
    if let Some((before, group)) = rest.split_once(";if-group=") {
        rule.if_group = Some(group.to_owned());
        rest = take_options(before, &mut rule);
    }
    let parts = rest
        .split_once('=')
        .and_then(|(name, rest)| Some((name, rest.split_once(':')?)));
    let (name, (source, value)) =
        parts.ok_or("expected NAME=field:FIELD, NAME=constant:TEXT or NAME=groups:PATTERN")?;
    (rule.name, rule.source, rule.value) = (name.into(), source.into(), value.into());
    Ok(Rule(Some(rule)))
}

/// Moves the options at the end of a text into the rule. A constant keeps an ending that only resembles an option, such
/// as `;type=i`.
fn take_options<'a>(mut text: &'a str, rule: &mut AttributeRule) -> &'a str {
    while let Some((before, option)) = text.rsplit_once(';') {
        let is_constant = before.contains("=constant:") && !before.contains(";if-group=");
        match option.split_once('=') {
            Some(("type", value)) if !is_constant || value.parse::<ClaimType>().is_ok() => {
                rule.claim_type = Some(value.to_owned());
            }
            Some(("format", value)) if !is_constant || value.parse::<NameFormat>().is_ok() => {
                rule.format = Some(value.to_owned());
            }
            Some(("required", value @ ("true" | "false"))) => rule.required = Some(value == "true"),
            _ => break,
        }
        text = before;
    }
    text
}

fn rule_text(rule: &AttributeRule) -> String {
    let options = [
        ("if-group", rule.if_group.clone()),
        ("type", rule.claim_type.clone()),
        ("format", rule.format.clone()),
        ("required", rule.required.map(|it| it.to_string())),
    ];
    let options = options
        .into_iter()
        .filter_map(|(name, value)| Some(format!(";{name}={}", value?)));
    format!(
        "{}={}:{}{}",
        rule.name,
        rule.source,
        rule.value,
        String::from_iter(options)
    )
}

/// `None` for a client of another protocol.
pub fn text(client: &Client) -> Option<String> {
    let protocols = [
        ("OpenID Connect", json!(client.oidc)),
        ("SAML", json!(client.saml)),
        ("Microsoft Entra ID", json!(client.entra)),
        ("Duo plugin", json!(client.duo)),
    ];
    let (protocol, mut settings) = protocols.into_iter().find(|(_, settings)| !settings.is_null())?;
    // Such a client requires them whatever the setting says.
    if client.second_factor_only
        && let Some(required) = settings.get_mut("require_signed_requests")
    {
        *required = Value::Bool(true);
    }
    let rules = client.attributes.iter().map(|rule| ("attribute", rule_text(rule)));
    let mut general = vec![
        ("client", client.name.clone()),
        ("id", client.id.clone()),
        ("state", enabled(client.enabled)),
        ("application", client.application.clone()),
        ("single sign-on", yes_no(client.single_sign_on)),
        ("maximum age", super::max_age(client)),
        ("required groups", or_dash(&client.required_groups.join(", "))),
        (
            "default domain",
            or_dash(client.default_domain.as_deref().unwrap_or_default()),
        ),
        ("allowed domains", or_dash(&client.allowed_domains.join(", "))),
        ("networks", joined_or(&client.networks, "anywhere")),
        ("blocked networks", or_dash(&client.blocked_networks.join(", "))),
        (
            "trusted networks",
            or_dash(&super::trusted_text(&client.trusted_networks)),
        ),
        ("labels", or_dash(&client.labels.join(", "))),
    ];
    general.extend(super::isolation::facts(client));
    let secrets = (client.oidc.is_some() || client.duo.is_some()).then(|| client.secrets.to_string());
    let enrols = (client.is_second_factor_only() || client.entra.is_some()).then(|| yes_no(client.enrol_first_factor));
    let only = client.second_factor_only.then(|| yes_no(true));
    let optional = [
        ("secrets", &secrets),
        ("second factor only", &only),
        ("enrols first factor", &enrols),
        ("home URL", &client.home_url),
        ("proxy", &client.proxy),
        ("note", &client.note),
    ];
    general.extend(
        optional
            .into_iter()
            .filter_map(|(name, value)| Some((name, value.clone()?)))
            .chain(rules),
    );
    let (settings, ours) = (
        settings_text(&settings),
        settings_text(&json!(client.identity_provider)),
    );
    Some(format!(
        "{}\n\n{protocol}:\n{settings}\n\nEnter these settings in the application:\n{ours}",
        facts(&general)
    ))
}

fn settings_text(settings: &Value) -> String {
    let lines = Vec::from_iter(settings.as_object().into_iter().flatten().map(|(name, value)| {
        let text = match value {
            Value::Bool(is_on) => yes_no(*is_on),
            Value::Number(ms) => ms.as_u64().filter(|ms| *ms > 0).map_or_else(|| yes_no(false), duration),
            Value::String(pem) if name.ends_with("_pem") => counted(pem.matches("-----BEGIN").count(), "certificate"),
            _ if name == "jwks" => yes_no(true),
            other => or_dash(&plain(other)),
        };
        (
            name.trim_end_matches("_pem").trim_end_matches("_ms").replace('_', " "),
            text,
        )
    }));
    facts(&Vec::from_iter(
        lines.iter().map(|(name, text)| (name.as_str(), text.clone())),
    ))
}

fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(items) => Vec::from_iter(items.iter().map(plain)).join(", "),
        other => other.to_string(),
    }
}

pub async fn preview(session: &Session<'_>, client: &str, user: &str) -> Done {
    let preview = session
        .api()?
        .ask(endpoints::PREVIEW_ATTRIBUTES, &[client, user])
        .await?;
    session.context.format.show(&preview, |preview| {
        let attributes = preview
            .attributes
            .iter()
            .map(|(name, value)| (name.as_str(), value.to_string()));
        facts(&Vec::from_iter(
            [("subject", or_dash(preview.subject.as_deref().unwrap_or_default()))]
                .into_iter()
                .chain(attributes),
        ))
    });
    preview.warnings.iter().for_each(|warning| remark(&warning.text));
    Ok(())
}
