//! Presets for well-known providers: an operator fills in a few named fields and gets a gateway.
//!
//! A preset produces ordinary settings ([`Gateway`]) that can be changed afterwards. The formats follow the providers'
//! public documentation; each preset says what it was compared with, and when ([`Comparison`]). They were not tested
//! against the providers themselves: each preset is tested against a server that accepts the documented request and
//! returns the documented response.
//!
//! Not included: Vonage voice calls, which need a signed token (RS256) that a template cannot produce.

use std::collections::BTreeMap;

use quorate_message::{FieldError, Message, msg};

use crate::{
    escape,
    message::Channel,
    problem::Checker,
    secret::Secret,
    settings::{
        AnswerRule, Body, ClientCredentials, CredentialsLocation, Field, Gateway, Grant, Http, HttpAuthentication,
        Kind, Method, OAuth2, StatusRange, Success, Trust,
    },
};

/// A preset for a provider.
pub struct Preset {
    /// The ID used in the API: `twilio_sms`.
    pub id: &'static str,
    /// The provider's name.
    pub provider: &'static str,
    /// The channel it serves.
    pub channel: Channel,
    /// The fields to fill in.
    pub fields: &'static [PresetField],
    /// What its request and response were last compared with.
    pub compared: Comparison,
    make: fn(&Filled<'_>) -> Http,
}

/// A comparison of a preset with a description of the provider's interface.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Comparison {
    /// The day, such as `2026-12-21`.
    pub on: &'static str,
    /// The description: the provider's documentation, or a client where that was all there was to read.
    pub with: &'static str,
}

/// A field that the operator fills in.
#[derive(Debug, Clone, Copy)]
pub struct PresetField {
    /// Name of the field.
    pub name: &'static str,
    /// What to enter.
    pub about: fn() -> Message,
    /// Whether the value is a secret.
    pub secret: bool,
    /// The value if none is given; `None` makes the field mandatory.
    pub default: Option<&'static str>,
}

const fn field(name: &'static str, about: fn() -> Message) -> PresetField {
    PresetField {
        name,
        about,
        secret: false,
        default: None,
    }
}

const fn secret(name: &'static str, about: fn() -> Message) -> PresetField {
    PresetField {
        secret: true,
        ..field(name, about)
    }
}

const fn optional(name: &'static str, about: fn() -> Message, default: &'static str) -> PresetField {
    PresetField {
        default: Some(default),
        ..field(name, about)
    }
}

const fn compared(on: &'static str, with: &'static str) -> Comparison {
    Comparison { on, with }
}

/// All presets.
pub const PRESETS: [Preset; 12] = [
    Preset {
        id: "twilio_sms",
        provider: "Twilio",
        channel: Channel::Sms,
        fields: &[
            field("account_sid", msg::preset_account_sid),
            secret("auth_token", msg::preset_auth_token),
            field("sender", msg::preset_number_or_alphanumeric),
        ],
        compared: compared(
            "2026-12-21",
            "https://www.twilio.com/docs/messaging/api/message-resource",
        ),
        make: twilio_sms,
    },
    Preset {
        id: "twilio_voice",
        provider: "Twilio",
        channel: Channel::Voice,
        fields: &[
            field("account_sid", msg::preset_account_sid),
            secret("auth_token", msg::preset_auth_token),
            field("sender", msg::preset_international_number),
            optional("voice_language", msg::preset_voice_language, "en-US"),
        ],
        compared: compared(
            "2026-12-21",
            "Twilio's OpenAPI description (CreateCall), https://www.twilio.com/docs/voice/twiml/say",
        ),
        make: twilio_voice,
    },
    Preset {
        id: "vonage_sms",
        provider: "Vonage (Nexmo)",
        channel: Channel::Sms,
        fields: &[
            field("api_key", msg::preset_api_key),
            secret("api_secret", msg::preset_api_secret),
            field("sender", msg::preset_sender),
        ],
        compared: compared(
            "2026-12-21",
            "https://developer.vonage.com/messaging/sms/code-snippets/send-an-sms-with-unicode",
        ),
        make: vonage_sms,
    },
    Preset {
        id: "messagebird_sms",
        provider: "MessageBird (rest.messagebird.com)",
        channel: Channel::Sms,
        fields: &[
            secret("access_key", msg::preset_access_key),
            field("sender", msg::preset_originator),
        ],
        compared: compared(
            "2026-12-21",
            "the provider's Go client, github.com/messagebird/go-rest-api, sms/message.go",
        ),
        make: messagebird_sms,
    },
    Preset {
        id: "messagebird_voice",
        provider: "MessageBird (rest.messagebird.com)",
        channel: Channel::Voice,
        fields: &[
            secret("access_key", msg::preset_access_key),
            field("sender", msg::preset_originator_number),
            optional("voice_language", msg::preset_voice_language, "en-gb"),
        ],
        compared: compared(
            "2026-12-21",
            "the provider's Ruby client, messagebird-rest: only the names of the fields",
        ),
        make: messagebird_voice,
    },
    Preset {
        id: "bird_sms",
        provider: "Bird (api.bird.com)",
        channel: Channel::Sms,
        fields: &[
            field("workspace_id", msg::preset_workspace_id),
            field("channel_id", msg::preset_channel_id),
            secret("access_key", msg::preset_access_key),
        ],
        compared: compared("2026-12-21", "https://docs.bird.com/api/channels-api"),
        make: bird_sms,
    },
    Preset {
        id: "bird_v1_sms",
        provider: "Bird (platform.bird.com)",
        channel: Channel::Sms,
        fields: &[
            field("region", msg::preset_region),
            secret("api_key", msg::preset_bird_api_key),
            field("sender", msg::preset_sender),
        ],
        compared: compared(
            "2026-12-21",
            "the provider's clients, github.com/messagebird/bird-sdk-typescript and bird-sdk-php",
        ),
        make: bird_v1_sms,
    },
    Preset {
        id: "clickatell_sms",
        provider: "Clickatell",
        channel: Channel::Sms,
        fields: &[secret("api_key", msg::preset_integration_api_key)],
        compared: compared("2026-12-21", "a client by others, the Rust crate clickatell-api 0.3.0"),
        make: clickatell_sms,
    },
    Preset {
        id: "infobip_sms",
        provider: "Infobip",
        channel: Channel::Sms,
        fields: &[
            field("host", msg::preset_infobip_host),
            secret("api_key", msg::preset_api_key),
            field("sender", msg::preset_sender),
        ],
        compared: compared(
            "2026-12-21",
            "the provider's Go client, github.com/infobip/infobip-api-go-client, v3: SendSmsMessages",
        ),
        make: infobip_sms,
    },
    Preset {
        id: "infobip_voice",
        provider: "Infobip",
        channel: Channel::Voice,
        fields: &[
            field("host", msg::preset_infobip_host),
            secret("api_key", msg::preset_api_key),
            field("sender", msg::preset_number),
            optional("voice_language", msg::preset_voice_language, "en"),
        ],
        compared: compared(
            "2026-12-21",
            "https://dev.infobip.com/voice-messaging/send-simple-voice-message",
        ),
        make: infobip_voice,
    },
    Preset {
        id: "kannel_sms",
        provider: "Kannel",
        channel: Channel::Sms,
        fields: &[
            field("url", msg::preset_smsbox_address),
            field("username", msg::preset_kannel_user),
            secret("password", msg::preset_kannel_password),
            field("sender", msg::preset_sender),
        ],
        compared: compared("2026-12-21", "Kannel 1.4.5 User's Guide, table 7-16"),
        make: kannel_sms,
    },
    Preset {
        id: "microsoft_graph_mail",
        provider: "Microsoft 365 without SMTP (Graph)",
        channel: Channel::Email,
        fields: &[
            field("tenant_id", msg::preset_tenant_id),
            field("client_id", msg::preset_client_id),
            secret("client_secret", msg::preset_client_secret),
            field("mailbox", msg::preset_mailbox),
        ],
        compared: compared(
            "2026-12-21",
            "https://learn.microsoft.com/en-us/graph/api/user-sendmail",
        ),
        make: microsoft_graph_mail,
    },
];

impl Preset {
    /// The preset with this ID.
    #[must_use]
    pub fn find(id: &str) -> Option<&'static Self> {
        static ALL: [Preset; PRESETS.len()] = PRESETS;
        ALL.iter().find(|preset| preset.id == id)
    }

    /// Creates a gateway called `name` from the operator's values.
    ///
    /// # Errors
    ///
    /// Fields that are missing, unknown or invalid.
    pub fn fill(&self, name: &str, values: &BTreeMap<String, Secret>) -> Result<Gateway, Vec<FieldError>> {
        let mut checker = Checker::default();
        for field in self.fields {
            let filled = values.get(field.name).is_some_and(|value| !value.is_empty());
            if !filled && field.default.is_none() {
                checker.wrong(field.name, msg::preset_field_missing((field.about)()));
            }
        }
        for name in values.keys() {
            checker.require(self.field(name).is_some(), name, msg::is_not_a_preset_field());
        }
        checker.into_result()?;
        let filled = Filled { preset: self, values };
        let gateway = Gateway::new(name, [self.channel], Kind::Http(Box::new((self.make)(&filled))));
        gateway.check()?;
        Ok(gateway)
    }

    fn field(&self, name: &str) -> Option<&PresetField> {
        self.fields.iter().find(|field| field.name == name)
    }
}

/// The operator's values.
struct Filled<'a> {
    preset: &'a Preset,
    values: &'a BTreeMap<String, Secret>,
}

impl Filled<'_> {
    fn secret(&self, name: &str) -> Secret {
        let default = || self.preset.field(name)?.default.map(Secret::new);
        let filled = self.values.get(name).filter(|value| !value.is_empty()).cloned();
        filled.or_else(default).unwrap_or_default()
    }

    fn text(&self, name: &str) -> String {
        self.secret(name).expose().to_owned()
    }

    /// A POST to `url` with the fields as parameters and secrets, so that the template contains none of their values.
    fn http(&self, url: impl Into<String>, body: Body) -> Http {
        let mut http = Http::new(url);
        http.body = body;
        for field in self.preset.fields {
            if field.secret {
                http.secrets.insert(field.name.to_owned(), self.secret(field.name));
            } else {
                http.parameters.insert(field.name.to_owned(), self.text(field.name));
            }
        }
        http
    }
}

fn pairs(pairs: &[(&str, &str)]) -> Vec<Field> {
    let pair = |(name, value): &(&str, &str)| Field {
        name: (*name).to_owned(),
        value: (*value).to_owned(),
    };
    pairs.iter().map(pair).collect()
}

fn json(text: &str) -> Body {
    Body::Json(text.to_owned())
}

fn status(status: u16) -> Success {
    Success {
        statuses: vec![StatusRange::new(status, status)],
        body: AnswerRule::Any,
    }
}

fn json_says(path: &str, one_of: &[&str]) -> Success {
    Success {
        body: AnswerRule::Json {
            path: path.to_owned(),
            one_of: one_of.iter().map(|value| (*value).to_owned()).collect(),
        },
        ..Success::default()
    }
}

fn twilio(filled: &Filled<'_>, resource: &str, body: Body) -> Http {
    let url = format!("https://api.twilio.com/2010-04-01/Accounts/{{parameter.account_sid}}/{resource}.json");
    let mut http = filled.http(url, body);
    // The token is needed for basic authentication only.
    http.secrets.clear();
    http.authentication = HttpAuthentication::Basic {
        user: filled.text("account_sid"),
        password: filled.secret("auth_token"),
    };
    http.success = status(201);
    "sid".clone_into(&mut http.reference);
    http
}

fn twilio_sms(filled: &Filled<'_>) -> Http {
    let body = pairs(&[("To", "{to}"), ("From", "{parameter.sender}"), ("Body", "{text}")]);
    twilio(filled, "Messages", Body::Form(body))
}

fn twilio_voice(filled: &Filled<'_>) -> Http {
    let say = "<Response><Say language=\"{parameter.voice_language|xml}\" loop=\"2\">{text|xml}</Say></Response>";
    let body = pairs(&[("To", "{to}"), ("From", "{parameter.sender}"), ("Twiml", say)]);
    twilio(filled, "Calls", Body::Form(body))
}

fn vonage_sms(filled: &Filled<'_>) -> Http {
    let body = pairs(&[
        ("api_key", "{parameter.api_key}"),
        ("api_secret", "{secret.api_secret}"),
        ("from", "{parameter.sender}"),
        ("to", "{to_digits}"),
        ("type", "{text_type}"),
        ("text", "{text}"),
    ]);
    let mut http = filled.http("https://rest.nexmo.com/sms/json", Body::Form(body));
    http.success = json_says("messages.0.status", &["0"]);
    "messages.0.message-id".clone_into(&mut http.reference);
    http
}

fn messagebird(filled: &Filled<'_>, resource: &str, body: Body) -> Http {
    let mut http = filled.http(format!("https://rest.messagebird.com/{resource}"), body);
    http.headers = pairs(&[("Authorization", "AccessKey {secret.access_key}")]);
    http.success = status(201);
    "id".clone_into(&mut http.reference);
    http
}

fn messagebird_sms(filled: &Filled<'_>) -> Http {
    let body = concat!(
        r#"{"originator":"{parameter.sender}","recipients":["{to_digits}"],"body":"{text}","#,
        r#""datacoding":"auto","reference":"{reference}"}"#
    );
    messagebird(filled, "messages", json(body))
}

fn messagebird_voice(filled: &Filled<'_>) -> Http {
    let body = concat!(
        r#"{"originator":"{parameter.sender}","recipients":["{to_digits}"],"body":"{text}","#,
        r#""language":"{parameter.voice_language}","repeat":2}"#
    );
    messagebird(filled, "voicemessages", json(body))
}

fn bird_sms(filled: &Filled<'_>) -> Http {
    let body = concat!(
        r#"{"receiver":{"contacts":[{"identifierKey":"phonenumber","identifierValue":"{to}"}]},"#,
        r#""body":{"type":"text","text":{"text":"{text}"}},"reference":"{reference}"}"#
    );
    let url = "https://api.bird.com/workspaces/{parameter.workspace_id}/channels/{parameter.channel_id}/messages";
    let mut http = filled.http(url, json(body));
    http.headers = pairs(&[("Authorization", "AccessKey {secret.access_key}")]);
    http.success = status(202);
    "id".clone_into(&mut http.reference);
    http
}

fn bird_v1_sms(filled: &Filled<'_>) -> Http {
    let body = concat!(
        r#"{"from":"{parameter.sender}","to":"{to}","text":"{text}","#,
        r#""category":"authentication","reference":"{reference}"}"#
    );
    let url = format!("https://{}.platform.bird.com/v1/sms/messages", filled.text("region"));
    let mut http = filled.http(url, json(body));
    http.parameters.remove("region");
    http.secrets.clear();
    http.authentication = HttpAuthentication::Bearer {
        token: filled.secret("api_key"),
    };
    "id".clone_into(&mut http.reference);
    http
}

fn clickatell_sms(filled: &Filled<'_>) -> Http {
    let body = r#"{"messages":[{"channel":"sms","to":"{to_digits}","content":"{text}"}]}"#;
    let mut http = filled.http("https://platform.clickatell.com/v1/message", json(body));
    http.headers = pairs(&[("Authorization", "{secret.api_key}")]);
    http.success = json_says("messages.0.accepted", &["true"]);
    "messages.0.apiMessageId".clone_into(&mut http.reference);
    http
}

/// Infobip's status groups: 0 accepted, 1 pending, 3 delivered; 2, 4 and 5 are undeliverable, expired, rejected.
const INFOBIP_TAKEN: [&str; 3] = ["0", "1", "3"];

fn infobip(filled: &Filled<'_>, path: &str, body: &str) -> Http {
    let mut http = filled.http(format!("https://{}/{path}", filled.text("host")), json(body));
    http.parameters.remove("host");
    http.headers = pairs(&[
        ("Authorization", "App {secret.api_key}"),
        ("Accept", "application/json"),
    ]);
    http.success = json_says("messages.0.status.groupId", &INFOBIP_TAKEN);
    "messages.0.messageId".clone_into(&mut http.reference);
    http
}

fn infobip_sms(filled: &Filled<'_>) -> Http {
    let body = concat!(
        r#"{"messages":[{"sender":"{parameter.sender}","destinations":[{"to":"{to_digits}"}],"#,
        r#""content":{"text":"{text}"}}]}"#
    );
    infobip(filled, "sms/3/messages", body)
}

fn infobip_voice(filled: &Filled<'_>) -> Http {
    let body =
        r#"{"from":"{parameter.sender}","to":"{to_digits}","text":"{text}","language":"{parameter.voice_language}"}"#;
    infobip(filled, "tts/3/single", body)
}

fn kannel_sms(filled: &Filled<'_>) -> Http {
    let query = "username={parameter.username}&password={secret.password}&from={parameter.sender}&to={to}\
                 &charset=UTF-8&coding={coding}&text={text}";
    let url = filled.text("url");
    let mut http = filled.http(
        format!("{}/cgi-bin/sendsms?{query}", url.trim_end_matches('/')),
        Body::None,
    );
    http.parameters.remove("url");
    http.method = Method::Get;
    // "0: Accepted for delivery" or "3: Queued for later delivery": in both cases Kannel has accepted the message.
    http.success = Success {
        statuses: vec![StatusRange::new(200, 202)],
        body: AnswerRule::Wildcard("?: *for*delivery*".to_owned()),
    };
    http
}

fn microsoft_graph_mail(filled: &Filled<'_>) -> Http {
    let body = concat!(
        r#"{"message":{"subject":"{subject}","body":{"contentType":"HTML","content":"{html}"},"#,
        r##""attachments":[{"@odata.type":"#microsoft.graph.fileAttachment","name":"{logo_name}","##,
        r#""contentType":"{logo_type}","contentBytes":"{logo}","contentId":"{logo_id}","isInline":true}],"#,
        r#""toRecipients":[{"emailAddress":{"address":"{to}"}}]},"saveToSentItems":false}"#
    );
    let mut http = filled.http(
        "https://graph.microsoft.com/v1.0/users/{parameter.mailbox}/sendMail",
        json(body),
    );
    http.secrets.clear();
    http.success = status(202);
    let mut tenant = String::new();
    escape::url(&filled.text("tenant_id"), &mut tenant);
    http.authentication = HttpAuthentication::OAuth2(Box::new(OAuth2 {
        token_url: format!("https://login.microsoftonline.com/{tenant}/oauth2/v2.0/token"),
        client: ClientCredentials {
            id: filled.text("client_id"),
            secret: filled.secret("client_secret"),
            sent_in: CredentialsLocation::Body,
        },
        grant: Grant::ClientCredentials,
        scope: "https://graph.microsoft.com/.default".to_owned(),
        parameters: BTreeMap::new(),
        proxy: None,
        trust: Trust::default(),
    }));
    http
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filled(preset: &Preset) -> BTreeMap<String, Secret> {
        let value = |field: &PresetField| match field.name {
            "host" => "abc.api.infobip.com".to_owned(),
            "url" => "http://kannel:13013/".to_owned(),
            "region" => "eu1".to_owned(),
            name => format!("my-{name}"),
        };
        preset
            .fields
            .iter()
            .map(|field| (field.name.to_owned(), Secret::new(value(field))))
            .collect()
    }

    mod programs {
        use super::*;

        #[test]
        #[ignore = "needs the system's CA certificates: run ops/test programs"]
        fn every_preset_makes_settings_that_pass() {
            for preset in &PRESETS {
                let gateway = preset.fill("g", &filled(preset));
                assert!(gateway.is_ok(), "{}: {:?}", preset.id, gateway.err());
                assert!(Preset::find(preset.id).is_some());
            }
            assert!(Preset::find("unheard_of").is_none());
        }

        #[test]
        #[ignore = "needs the system's CA certificates: run ops/test programs"]
        fn no_secret_stands_in_what_is_serialised() {
            for preset in &PRESETS {
                let mut gateway = preset.fill("g", &filled(preset)).ok().unwrap();
                let text = serde_json::to_string(&gateway).unwrap();
                let secrets: Vec<_> = preset.fields.iter().filter(|field| field.secret).collect();
                for field in &secrets {
                    assert!(!text.contains(&format!("my-{}", field.name)), "{}: {text}", preset.id);
                }
                let mut visited = Vec::new();
                gateway.secrets(&mut |path, secret| visited.push((path.to_owned(), secret.expose().to_owned())));
                assert_eq!(visited.len(), secrets.len(), "{}: {visited:?}", preset.id);
                assert!(visited.iter().all(|(_, value)| value.starts_with("my-")), "{visited:?}");
            }
        }
    }

    #[test]
    fn missing_and_foreign_fields_are_named() {
        let preset = Preset::find("twilio_sms").unwrap();
        let mut values = filled(preset);
        values.remove("sender");
        values.insert("colour".to_owned(), Secret::new("blue"));
        let problems = preset.fill("g", &values).err().unwrap();
        let problems = Vec::from_iter(problems.iter().map(ToString::to_string));
        let wanted = [
            "sender is required: one of your numbers (+1…) or an alphanumeric sender",
            "colour is not a field of this provider",
        ];
        assert_eq!(problems, wanted);
        let infobip = Preset::find("infobip_sms").unwrap();
        let mut values = filled(infobip);
        values.insert("host".to_owned(), Secret::new("evil.example/{text}?"));
        assert!(infobip.fill("g", &values).is_err());
    }
}
