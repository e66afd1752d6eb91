//! Gateways: their settings, their health at each node, and a test message.

mod fields;
mod remedies;

use quorate_api::{FieldProblem, Gateway};
use quorate_core::ConfiguredKind;
use quorate_message::Message;
use quorate_ui::trouble;

use crate::objects::{Hooks, Kind, Titles, change::take, connections};
use crate::prelude::*;

/// A provider of messages for which only a few fields have to be filled in.
pub struct Preset {
    pub id: &'static str,
    pub provider: &'static str,
    pub channel: &'static str,
    pub fields: Vec<PresetField>,
}

/// One of them.
pub struct PresetField {
    pub name: &'static str,
    pub about: fn() -> Message,
    pub is_secret: bool,
    /// Without one, the field is required.
    pub default: Option<&'static str>,
}

pub(super) static GATEWAYS: Kind<Gateway> = Kind {
    stored: ConfiguredKind::Gateway,
    titles: Titles {
        list: t("Message gateways"),
        lead: t("The email servers and providers that deliver codes. If one fails, the next one is tried."),
        add: t("Add a message gateway"),
        created: t("Message gateway created"),
        changed: t("Message gateway changed"),
        disabled: t("Message gateway disabled"),
        enabled: t("Message gateway enabled"),
        deleted: t("Message gateway deleted"),
    },
    columns: &[
        (t("Channels"), |_, gateway| {
            Text::list(gateway.channels.iter().map(|name| channel(name)))
        }),
        (t("Priority"), |_, gateway| gateway.priority.to_string().text()),
    ],
    fields: fields::all,
    hooks: Hooks {
        routes,
        // In the form, a preset is one more kind.
        request: |visit, request| {
            let (kind, settings) = (visit.form.get("settings.kind"), &mut request["settings"]);
            if visit.console.presets.iter().any(|preset| preset.id == kind) {
                settings["fields"] = take(&mut take(settings, "kind"), kind);
                settings["preset"] = kind.into();
            }
        },
        overview: |visit, gateway| Box::pin(overview(visit, gateway)),
        connection: Some(remedies::TEST),
        ..Hooks::NONE
    },
};

fn routes(routes: Routes) -> Routes {
    routes.change("/gateways/{id}/test", GATEWAYS.permission(), test)
}

pub(crate) fn channels() -> [(&'static str, Text); 3] {
    [("sms", "SMS".text()), ("email", t("Email")), ("voice", t("Phone call"))]
}

pub(crate) fn channel(name: &str) -> Text {
    let known = channels().into_iter().find(|channel| channel.0 == name);
    known.map_or(name.text(), |channel| channel.1)
}

async fn overview(visit: &Visit, gateway: &Gateway) -> Result<Html, Refused> {
    let health = connections::card(visit, |report| {
        let own = report.gateways.iter().filter(|one| one.0.to_string() == gateway.id);
        own.map(|one| &one.1).collect()
    });
    let outage = Values::default().with("gateway", &gateway.name).at("/outages");
    let outage = Link::new(t("Simulate an outage"), outage);
    let health = health.await?.action(outage.class("button small"));
    let test = Card::new(t("Test")).lead(t("Sends a test message, without a code, through every server."));
    let test = test.part(test_form(visit, gateway));
    let test = test.only_if(visit.may(GATEWAYS.permission()));
    Ok(Html::all(gateway.warnings.iter().map(warning)).and(health.html().and(test).within("columns")))
}

/// A problem continues a sentence that starts with the name of its field.
fn warning(problem: &FieldProblem) -> Notice {
    let label = match problem.field.rsplit('.').next() {
        Some("tls") => t("Encryption"),
        Some("kind") => t("Kind"),
        Some("url") => "URL".text(),
        Some("token_url") => t("Token endpoint URL"),
        Some("retry_unknown") => t("Retry even if the message may have been delivered"),
        _ => problem.field.text(),
    };
    Notice::warning(trouble::about(label, problem))
}

fn test_form(visit: &Visit, gateway: &Gateway) -> Form {
    let channels = gateway.channels.iter().map(|name| (name, channel(name)));
    let fields = vec![
        Field::choice("channel", t("Channel"), channels),
        Field::line("address", t("Send to")).required(),
    ];
    Form::new(visit, GATEWAYS.action(gateway, "test"), t("Run the test"), fields)
}

async fn test(visit: Visit) -> Outcome {
    let gateway = GATEWAYS.find(&visit).await?;
    let form = test_form(&visit, &gateway);
    let result = visit.api_here(TEST_GATEWAY).form(&form).await;
    visit.show(connections::tested(GATEWAYS.subpage(&gateway, t("Test")), form, result))
}
