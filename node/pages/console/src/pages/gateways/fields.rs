//! The settings of a gateway. Terms of a protocol stay as its providers write them.

use quorate_api::Gateway;
use serde_json::json;

use super::{Preset, PresetField, channel, channels};
use crate::objects::change;
use crate::prelude::*;

const PLACEHOLDERS: &str = "{to} {to_digits} {text} {html} {subject} {code} {reference} {parameter.NAME} {secret.NAME}";

type Way = (&'static str, Text, Vec<Field>);

pub(super) fn all(visit: &Visit, gateway: Option<&Gateway>) -> Vec<Field> {
    let mut kinds = vec![("smtp", t("Email server (SMTP)"), smtp())];
    // A preset becomes ordinary settings, which can be changed like any others.
    kinds.extend(visit.console.presets.iter().filter(|_| gateway.is_none()).map(preset));
    kinds.extend([
        ("smpp", t("SMS centre (SMPP)"), smpp()),
        ("http", t("Any provider (HTTP)"), http()),
        ("console", t("Print messages on the node (testing only)"), Vec::new()),
    ]);
    let kind = Field::variants("settings.kind", t("Kind"), kinds);
    let fields = vec![
        Field::line("name", t("Name")).required(),
        Field::number("priority", t("Priority"))
            .by_default(quorate_core::GatewaySettings::default().priority)
            .hint(t("Lower numbers come first.")),
        match gateway {
            Some(_) => kind.hint(change::kept_secret()),
            None => kind,
        },
        reach(),
        limits(gateway.is_some()),
    ];
    Field::stating_defaults(fields, &json!({"settings": visit.console.gateway_defaults}))
}

fn preset(preset: &Preset) -> Way {
    let field = |of: &PresetField| {
        let kind = if of.is_secret { Field::secret } else { Field::line };
        let field = kind(of.name, preset_label(of.name)).hint((of.about)().text());
        match of.default {
            Some(default) => field.initially(default),
            None => field.required(),
        }
    };
    let label = Text::Joined(vec![preset.provider.text(), channel(preset.channel)], " · ");
    (preset.id, label, preset.fields.iter().map(field).collect())
}

fn preset_label(name: &str) -> Text {
    match name {
        "sender" => t("Sender address"),
        "host" => t("Host"),
        "region" => t("Region"),
        "username" => t("User name"),
        "password" => t("Password"),
        "mailbox" => t("Mailbox"),
        "voice_language" => t("Language"),
        "tenant_id" => t("Tenant ID"),
        "client_id" => t("Client ID"),
        "client_secret" => t("Client secret"),
        "url" => "URL".text(),
        "account_sid" => "Account SID".text(),
        "auth_token" => "Auth Token".text(),
        "api_key" => "API Key".text(),
        "api_secret" => "API Secret".text(),
        "access_key" => "Access Key".text(),
        "workspace_id" => "Workspace ID".text(),
        "channel_id" => "Channel ID".text(),
        _ => name.text(),
    }
}

fn reach() -> Field {
    let fields = vec![
        Field::choices("channels", t("Channels"), channels()),
        Field::list("domains", t("User domains"))
            .example("staff.example.org")
            .hint(t(
                "One per line. The user’s directory decides, not the name that the user enters.",
            )),
        Field::entries("settings.country_codes", t("Country codes"))
            .example("49")
            .hint(t("One per line.")),
        Field::entries("settings.mail_domains", t("Email domains"))
            .example("example.org")
            .hint(t("One per line.")),
    ];
    let hint = t("If you select nothing, this message gateway is used for all messages.");
    Field::folded(t("Message routing"), fields).hint(hint)
}

fn limits(exists: bool) -> Field {
    let rate = vec![
        Field::number("per_minute", t("Messages per minute")).required(),
        Field::number("burst", t("Burst size")).required(),
    ];
    let retry = t("Retry even if the message may have been delivered");
    let fields = vec![
        Field::number("at_once", t("Concurrent messages across all nodes"))
            .default_text(t("the provider’s limit, if it is known"))
            .if_empty(exists.then_some(0)),
        Field::number("daily_limit", t("Messages in 24 hours"))
            .default_text(t("the provider’s limit, if it is known"))
            .if_empty(exists.then_some(0))
            .hint(t(
                "Bulk email waits once three quarters are used, so that codes still arrive.",
            )),
        Field::number("settings.retries", t("Retries when unreachable")),
        Field::duration("settings.connect_timeout_ms", t("Connection timeout")),
        Field::duration("settings.timeout_ms", t("Response timeout")),
        Field::switch("settings.retry_unknown", retry),
        Field::optional("settings.rate", t("Rate limit"), rate),
    ];
    Field::folded(t("Limits and failures"), fields).hint(t("Leave a field empty to use the default."))
}

fn smtp() -> Vec<Field> {
    let encryption = [
        ("starttls", "STARTTLS".text()),
        ("implicit", "TLS".text()),
        ("none", t("None")),
    ];
    let tokens = vec![
        ("o_auth2", t("Fetch with OAuth 2.0"), oauth()),
        ("fixed", t("Fixed access token"), vec![secret("", t("Access token"))]),
    ];
    let mailbox = vec![
        Field::line("user", t("Mailbox")).required(),
        Field::variants("token", t("Access token"), tokens),
    ];
    let ways = vec![
        ("none", t("None"), Vec::new()),
        ("plain", "PLAIN".text(), account()),
        ("login", "LOGIN".text(), account()),
        ("xoauth2", "XOAUTH2".text(), mailbox),
    ];
    let more = vec![
        Field::line("reply_to", t("Reply-to address")),
        Field::line("helo_name", t("EHLO name")),
        in_clear(),
        Field::entries("pins", t("Server certificate fingerprints (SHA-256)")).hint(t("One per line.")),
    ];
    vec![
        servers(587, Field::choice("tls", t("Encryption"), encryption)),
        Field::line("from", t("Sender address"))
            .example("quorate@example.org")
            .required(),
        Field::line("from_name", t("Sender name")),
        Field::variants("authentication", t("Authentication"), ways),
        more_with_trust(more),
    ]
}

fn smpp() -> Vec<Field> {
    let types = [
        "unknown",
        "international",
        "national",
        "network_specific",
        "subscriber_number",
        "alphanumeric",
        "abbreviated",
    ];
    let plans = ["unknown", "isdn", "data", "telex", "land_mobile", "national", "private"];
    let more = vec![
        terms("sender.ton", "source_addr_ton".text(), &types),
        terms("sender.npi", "source_addr_npi".text(), &plans),
        terms("destination.ton", "dest_addr_ton".text(), &types).initially("international"),
        terms("destination.npi", "dest_addr_npi".text(), &plans).initially("isdn"),
        Field::line("system_type", "system_type".text()),
        terms("coding", "data_coding".text(), &["automatic", "ucs2"]),
        terms("long_messages", t("Long messages"), &["udh", "message_payload"]),
        Field::number("sessions", t("Sessions per node")),
        in_clear(),
    ];
    let encryption = [(true, "TLS".text()), (false, t("None"))];
    vec![
        servers(2775, Field::choice("tls", t("Encryption"), encryption)),
        Field::line("system_id", "system_id".text()).required(),
        secret("password", t("Password")),
        Field::line("sender.address", t("Sender address")),
        more_with_trust(more),
    ]
}

fn http() -> Vec<Field> {
    let pair = || vec![Field::line("name", t("Name")), Field::verbatim("value", t("Value"))];
    let template = || vec![Field::area("", t("Template")).required()];
    let bodies = vec![
        ("none", t("None"), Vec::new()),
        ("form", t("Form"), vec![Field::rows("", t("Fields"), pair())]),
        ("json", "JSON".text(), template()),
        ("xml", "XML".text(), template()),
    ];
    let ways = vec![
        ("none", t("None"), Vec::new()),
        ("basic", "Basic".text(), account()),
        ("bearer", "Bearer".text(), vec![secret("token", t("Access token"))]),
        ("o_auth2", "OAuth 2.0".text(), oauth()),
    ];
    let placeholders = t("Placeholders: {list}").with("list", PLACEHOLDERS);
    vec![
        Field::line("url", "URL".text()).required().hint(placeholders),
        terms("method", t("Method"), &["POST", "GET", "PUT"]),
        Field::rows("headers", t("Headers"), pair()),
        Field::variants("body", t("Body"), bodies),
        Field::variants("authentication", t("Authentication"), ways),
        Field::pairs("parameters", t("Parameters")).example("sender = Quorate"),
        Field::pairs("secrets", t("Secrets")).example("key = …"),
        answer(),
        more_with_trust(vec![proxy()]),
    ]
}

fn answer() -> Field {
    let statuses = |name, label| {
        let range = vec![
            Field::number("from", t("Minimum")),
            Field::number("to", t("Maximum")).required(),
        ];
        Field::rows(name, label, range)
    };
    let text = || vec![Field::line("", t("Text")).required()];
    let value = vec![
        Field::line("path", t("Path")).required(),
        Field::list("one_of", t("Accepted values")),
    ];
    let bodies = vec![
        ("any", t("Anything"), Vec::new()),
        ("contains", t("Contains text"), text()),
        ("wildcard", t("Matches a pattern"), text()),
        ("json", t("Has a JSON value"), value),
    ];
    let fields = vec![
        statuses("success.statuses", t("Success status codes"))
            .default_text("200–299".text())
            .if_empty(json!(null)),
        Field::variants("success.body", t("Success response body"), bodies),
        statuses("refused", t("Rejection status codes"))
            .default_text("300–499, 501, 503, 505".text())
            .if_empty(json!(null)),
        Field::line("reference", t("Path to the provider’s message ID")).example("messages.0.id"),
    ];
    Field::folded(t("Provider response"), fields).hint(t("Leave a field empty to use the default."))
}

fn oauth() -> Vec<Field> {
    let grants = vec![
        ("client_credentials", "client_credentials".text(), Vec::new()),
        ("refresh_token", "refresh_token".text(), vec![secret("", t("Value"))]),
    ];
    let places = [("header", t("Headers")), ("body", t("Body"))];
    let more = vec![
        Field::choice("client.sent_in", t("Send credentials in"), places),
        Field::pairs("parameters", t("Parameters")).example("audience = …"),
        proxy(),
    ];
    vec![
        Field::line("token_url", t("Token endpoint URL")).required(),
        Field::line("scope", "scope".text()),
        Field::line("client.id", "client_id".text()).required(),
        secret("client.secret", "client_secret".text()),
        Field::variants("grant", "grant_type".text(), grants),
        more_with_trust(more),
    ]
}

fn servers(port: u16, encryption: Field) -> Field {
    let port = Field::number("port", t("Port")).by_default(port).if_empty(port);
    let columns = vec![Field::line("host", t("Host")), port, encryption];
    Field::rows("servers", t("Servers"), columns)
}

fn proxy() -> Field {
    let place = [
        Field::line("host", t("Host")).required(),
        Field::number("port", t("Port")).default_text(t("the port after the host name")),
    ];
    Field::optional("proxy", t("Use a proxy"), place.into_iter().chain(account()).collect())
}

fn account() -> Vec<Field> {
    vec![
        Field::line("user", t("User name")).if_empty(""),
        secret("password", t("Password")),
    ]
}

/// The API keeps a secret that is sent empty.
fn secret(name: &str, label: Text) -> Field {
    Field::secret(name, label).if_empty("")
}

fn in_clear() -> Field {
    let label = t("Allow sending the password without TLS");
    Field::switch("allow_clear_authentication", label)
}

fn terms(name: &str, label: Text, terms: &[&str]) -> Field {
    Field::choice(name, label, terms.iter().map(|term| (term, term.text())))
}

fn more_with_trust(mut fields: Vec<Field>) -> Field {
    fields.extend([
        Field::area("trust.ca_pem", t("CA certificates (PEM)")),
        Field::line("trust.ca_file", t("CA certificate file (on every node)"))
            .hint(t("If both are empty, the system CAs are trusted.")),
    ]);
    Field::folded(t("More settings"), fields)
}
