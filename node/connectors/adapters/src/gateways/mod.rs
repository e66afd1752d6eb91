//! Implements the use cases' gateway port with the adapter for SMTP, SMPP and HTTP.
//!
//! Settings are stored in the adapter's form without their secrets, next to a map from paths to secrets; both are
//! sealed together. What the adapter knows of a gateway (its health, its counters) lives as long as the process,
//! whatever happens to the settings.

mod detour;
mod letter;
mod printer;
mod settings;
mod turnstile;

use std::io;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_app::detours::{Connector, Detours, Wiped};
use quorate_app::nodes::AccountOwner;
use quorate_app::secret_aad;
use quorate_app::{
    CustomTemplates, Delivery, ExaminedStep, GatewayRequest, GatewayStanding, Message, Notifier, Preview, Reach,
    ReadGateway, SendReason, ShownGateway, Turns, WrittenText,
};
use quorate_core::{Channel, Gateway, GatewayId, Level, Report, Revision, TextPurpose};
use quorate_delivery::{ConsoleWriter, Kind, MailAddress, Outcome, Phone, Recipient, Routes};
use quorate_message::{FieldError, msg};
use quorate_seal::KeyRing;
use serde_json::Value;
use tokio::time::Instant;
use zeroize::Zeroizing;

use self::letter::Letter;
use self::printer::Printer;
use self::settings::{RECORD_FIELDS, StoredSettings, adapter_settings, field_error, problem};
use self::turnstile::LogTurnstile;
use crate::accounts::Accounts;
use crate::texts;
use crate::web_push::PushServices;

/// The cluster's gateways, as used by this node.
pub struct Gateways {
    keys: Arc<KeyRing>,
    accounts: Arc<Accounts>,
    routes: Mutex<ActiveRoutes>,
    push: PushServices,
    detours: Arc<Detours>,
}

/// Routes, and the gateway revisions that they were built from.
struct ActiveRoutes {
    of: Vec<(GatewayId, Revision)>,
    routes: Arc<Routes>,
    hosts: Vec<String>,
}

/// A mail to an operator.
pub struct OperatorMail<'a> {
    /// The same on every retry.
    pub reference: &'a str,
    pub to: &'a MailAddress,
    pub subject: String,
    pub text: String,
}

impl Gateways {
    /// # Panics
    /// Never: without gateways, no setting can be wrong.
    pub fn new(
        keys: Arc<KeyRing>,
        turns: Turns,
        push: PushServices,
        accounts: Arc<Accounts>,
        detours: &Arc<Detours>,
    ) -> Arc<Self> {
        let console: ConsoleWriter = Arc::new(Mutex::new(Printer::start(io::stdout())));
        let none = Routes::new(&[], console, Some(Arc::new(LogTurnstile(turns))))
            .unwrap_or_else(|_| unreachable!("invariant: without gateways, no setting is wrong"));
        let gateways = Arc::new(Self {
            detours: detours.clone(),
            keys,
            accounts,
            push,
            routes: Mutex::new(ActiveRoutes {
                of: Vec::new(),
                routes: Arc::new(none),
                hosts: Vec::new(),
            }),
        });
        detours.connect(Connector::Gateways, &gateways);
        gateways
    }

    /// Sends a mail that contains no code.
    ///
    /// # Errors
    /// No gateway accepted the mail; a message that says why.
    pub async fn send_mail(
        &self,
        gateways: &[Arc<Gateway>],
        letter: OperatorMail<'_>,
        deadline: Instant,
    ) -> Result<(), quorate_message::Message> {
        let letter = Letter {
            gateways: gateways.iter().map(|it| it.id).collect(),
            channel: Channel::Email,
            address: Wiped::new(letter.to.as_str()),
            reference: letter.reference.to_owned(),
            subject: letter.subject,
            text: Wiped::new(letter.text),
            code: Wiped::default(),
            context: Default::default(),
            layout: None,
        };
        let carried = self.carry(gateways, letter, deadline).await;
        let carried = carried.map_err(quorate_message::Message::verbatim)?;
        match carried.report {
            Report::Sent { .. } => Ok(()),
            _ => Err(carried.outcome.unwrap_or_else(msg::no_email_gateway)),
        }
    }

    /// The hosts that the enabled gateways connect to.
    pub fn hosts(&self, gateways: &[Arc<Gateway>]) -> Vec<String> {
        self.routes(gateways);
        self.routes.lock().hosts.clone()
    }

    /// Finds out whether failed gateways work again, without sending a message.
    pub async fn recheck(&self, gateways: &[Arc<Gateway>]) {
        self.routes(gateways).recheck().await;
    }

    /// Lets the next message or recheck try a gateway, because it has passed a test.
    pub fn end_pauses(&self, gateway: GatewayId) {
        self.routes.lock().routes.end_pauses(&gateway.to_string());
    }

    /// Routes over these gateways, in their order.
    fn routes(&self, gateways: &[Arc<Gateway>]) -> Arc<Routes> {
        let of: Vec<_> = gateways.iter().map(|one| (one.id, one.revision)).collect();
        let mut at_work = self.routes.lock();
        // Without the key, routes without any gateway would be made, and kept after the node is unsealed.
        if at_work.of == of || self.keys.is_empty() {
            return at_work.routes.clone();
        }
        let opened: Vec<_> = gateways.iter().filter_map(|one| self.opened(one)).collect();
        // The same settings would fail again.
        at_work.of = of;
        let account_of = |name: &str| {
            let gateway = gateways.iter().find(|it| it.id.to_string() == name)?;
            Some(self.accounts.of(AccountOwner::Gateway(gateway.id), gateway.revision))
        };
        match at_work.routes.with_accounts(&opened, account_of) {
            Ok(routes) => {
                at_work.hosts = opened
                    .iter()
                    .filter(|it| it.enabled)
                    .flat_map(|it| it.hosts())
                    .collect();
                at_work.routes = Arc::new(routes);
            }
            Err(problems) => tracing::error!(
                problems = listed(&problems),
                "cannot apply the gateway settings; this node keeps using the previous ones"
            ),
        }
        at_work.routes.clone()
    }

    /// The adapter's settings. They are named by id, because names can be reassigned and health must not move with
    /// them.
    fn opened(&self, gateway: &Gateway) -> Option<quorate_delivery::Gateway> {
        let aad = secret_aad(gateway.id);
        let read = match self.keys.open(aad, gateway.adapter.as_bytes()) {
            Ok(kept) => StoredSettings::read(&kept),
            Err(error) => Err(error.to_string()),
        };
        match read {
            Ok(settings) => Some(quorate_delivery::Gateway {
                name: gateway.id.to_string(),
                enabled: gateway.enabled,
                priority: gateway.priority,
                ..settings
            }),
            Err(why) => {
                tracing::error!(gateway = %gateway.name, why, "cannot read a gateway's settings; it is not used");
                None
            }
        }
    }
}

#[async_trait]
impl Notifier for Gateways {
    fn web_push(&self) -> Option<&dyn quorate_app::WebPush> {
        self.push.is_enabled().then_some(&self.push)
    }

    fn read(&self, asked: &GatewayRequest<'_>, former: Option<&[u8]>) -> Result<ReadGateway, Vec<FieldError>> {
        let (mut gateway, mut errors) = adapter_settings(asked)?;
        gateway.repair();
        let former = former.and_then(|kept| serde_json::from_slice::<StoredSettings>(kept).ok());
        let redirected = former.as_ref().map(|former| former.fill_in(&mut gateway));
        errors.extend(gateway.check().err().iter().flatten().map(field_error));
        if !errors.is_empty() {
            return Err(errors);
        }
        let channels = gateway.channels.iter().map(|one| core_channel(*one)).collect();
        let level = match &gateway.kind {
            Kind::Smtp(smtp) if !smtp.pins.is_empty() => Some(Level::THIRD),
            Kind::Http(http) if http.sends_html() => Some(Level::THIRD),
            _ => (!gateway.is_of_first_release()).then_some(Level::SECOND),
        };
        let (at_once, daily_limit) = (gateway.known_limit(), gateway.known_daily_limit());
        // The record has the name and priority that count. Changing these copies would be audited as a new connection.
        if let Some(former) = &former {
            gateway.name.clone_from(&former.gateway.name);
            gateway.priority = former.gateway.priority;
        }
        let kept = StoredSettings::of(gateway);
        let kept = serde_json::to_vec(&kept).map_err(|error| vec![problem("settings", msg::cannot_be_read(error))])?;
        Ok(ReadGateway {
            channels,
            kept: Zeroizing::new(kept),
            at_once,
            daily_limit,
            level,
            redirected: redirected.unwrap_or_default(),
        })
    }

    fn shown(&self, kept: &[u8]) -> ShownGateway {
        let Ok(mut gateway) = StoredSettings::read(kept) else {
            return ShownGateway::default();
        };
        let warnings = gateway.warnings().iter().map(field_error).collect();
        let mut settings = serde_json::to_value(&gateway).unwrap_or_default();
        if let Value::Object(fields) = &mut settings {
            RECORD_FIELDS.iter().for_each(|name| drop(fields.remove(*name)));
        }
        let mut secrets = Vec::new();
        gateway.secrets(&mut |path, secret| secrets.extend((!secret.is_empty()).then(|| path.to_owned())));
        ShownGateway {
            secrets,
            settings: settings.to_string().into_bytes(),
            kind: kind(&gateway.kind).to_owned(),
            warnings,
        }
    }

    fn check_text(&self, asked: &WrittenText) -> Result<Vec<FieldError>, Vec<FieldError>> {
        texts::check(asked)
    }

    fn built_in_texts(&self) -> Vec<WrittenText> {
        texts::built_in()
    }

    fn preview(
        &self,
        wording: &CustomTemplates,
        purpose: TextPurpose,
        channel: Channel,
        language: &str,
    ) -> Result<Preview, String> {
        texts::preview(wording, purpose, channel, language)
    }

    async fn send(
        &self,
        gateways: &[Arc<Gateway>],
        allowed: &[GatewayId],
        wording: &CustomTemplates,
        message: &Message,
        deadline: Instant,
    ) -> Delivery {
        let carried = async {
            let mut letter = letter_of(gateways, wording, message)?;
            letter.gateways.retain(|id| allowed.contains(id));
            self.carry(gateways, letter, deadline).await
        };
        match carried.await {
            Ok(carried) => Delivery {
                report: carried.report,
                attempts: carried.attempts,
                retry_after: carried.retry_after,
                is_recipient_refused: carried.is_recipient_refused,
            },
            Err(why) => {
                tracing::warn!(code = %message.id, why, "cannot compose a message; it is not sent");
                Delivery {
                    report: Report::Failed,
                    attempts: 0,
                    retry_after: None,
                    is_recipient_refused: true,
                }
            }
        }
    }

    async fn test(
        &self,
        gateways: &[Arc<Gateway>],
        gateway: GatewayId,
        (channel, address): (Channel, &str),
        deadline: Instant,
    ) -> Vec<ExaminedStep> {
        let text = texts::of_a_test(channel);
        let message = match composed(channel, address, "test", text.subject, text.text) {
            Ok(message) => message,
            Err(why) => return vec![step("message", "failed", 0, quorate_message::Message::verbatim(why))],
        };
        let routes = self.routes(gateways);
        let Some(tested) = routes.test(&gateway.to_string(), &message, deadline).await else {
            let why = msg::is_unreadable_here();
            return vec![step("settings", "failed", 0, why)];
        };
        let mut steps = Vec::new();
        for server in tested {
            steps.extend(server.steps.iter().map(|one| step_at(&server.server, one)));
            if server.steps.is_empty() || matches!(server.outcome, Outcome::RateLimited { .. }) {
                steps.push(step(&server.server, "failed", 0, server.outcome.message()));
            }
        }
        steps
    }

    async fn probe(&self, gateway: &Gateway, deadline: Instant) -> Vec<ExaminedStep> {
        let Some(settings) = self.opened(gateway) else {
            return vec![step("settings", "failed", 0, msg::is_unreadable_here())];
        };
        let servers = settings.probe(deadline).await;
        let steps = servers
            .iter()
            .flat_map(|(server, steps)| steps.iter().map(|one| step_at(server, one)));
        steps.collect()
    }

    fn reach(&self, gateways: &[Arc<Gateway>]) -> Reach {
        let opened = Vec::from_iter(gateways.iter().filter_map(|one| Some((one.clone(), self.opened(one)?))));
        Box::new(move |domain, channel, address| {
            let to = recipient(channel, address);
            let mut serving = opened.iter().filter(|(gateway, _)| gateway.serves(domain));
            to.is_ok_and(|to| serving.any(|(_, one)| one.serves(delivery_channel(channel), &to)))
        })
    }

    fn standing(&self, gateway: &Gateway) -> GatewayStanding {
        let id = gateway.id.to_string();
        let status = self.routes.lock().routes.status();
        let unasked = GatewayStanding {
            well: true,
            ..GatewayStanding::default()
        };
        status
            .into_iter()
            .find(|one| one.name == id)
            .map_or(unasked, |one| GatewayStanding {
                well: one.unusable.is_none() && one.consecutive_failures == 0,
                said: one.unusable.or(one.problem),
                slow_ms: one.slowness.map(whole_ms),
                sent: one.counters.sent,
                failed: one.counters.failed,
                unknown: one.counters.unknown,
                rate_limited: one.counters.rate_limited,
                backing_off_ms: one.backing_off_for.map(whole_ms),
                last_error: one.last_error.map(|(said, ago)| (said, whole_ms(ago))),
                idle: one.last_success,
            })
    }
}

fn letter_of(gateways: &[Arc<Gateway>], wording: &CustomTemplates, message: &Message) -> Result<Letter, String> {
    let (text, layout) = texts::render(wording, message)?;
    // The reference is part of the Message-ID, by which a mail server's log can tell notifications from codes.
    let reference = match message.occasion {
        SendReason::AccountChanged(_) => format!("notice.{}", message.id),
        _ => message.id.to_string(),
    };
    let only = match &message.occasion {
        SendReason::Reset(profile) => profile.gateway,
        _ => None,
    };
    let serving = gateways
        .iter()
        .filter(|it| it.serves(message.domain) && only.is_none_or(|id| id == it.id));
    Ok(Letter {
        gateways: serving.map(|it| it.id).collect(),
        channel: message.channel,
        address: Wiped::new(message.address.as_bytes()),
        reference,
        subject: text.subject,
        text: Wiped::new(text.text.as_bytes()),
        code: Wiped::new(message.code.as_bytes()),
        context: [&message.user, &message.application, &message.language].map(String::clone),
        layout: layout.map(Into::into),
    })
}

fn composed(
    channel: Channel,
    address: &str,
    reference: &str,
    subject: String,
    text: Zeroizing<String>,
) -> Result<quorate_delivery::Message, String> {
    let to = recipient(channel, address)?;
    quorate_delivery::Message::new(delivery_channel(channel), to, reference, text)
        .and_then(|made| made.with_subject(subject))
        .map_err(|error| error.to_string())
}

fn recipient(channel: Channel, address: &str) -> Result<Recipient, String> {
    match channel {
        Channel::Email => MailAddress::parse(address)
            .map(Recipient::Mail)
            .map_err(|error| error.to_string()),
        Channel::Sms | Channel::Voice => Phone::parse(address, "")
            .map(Recipient::Phone)
            .map_err(|error| error.to_string()),
    }
}

const fn kind(kind: &Kind) -> &'static str {
    match kind {
        Kind::Smtp(_) => "smtp",
        Kind::Http(_) => "http",
        Kind::Smpp(_) => "smpp",
        Kind::Console => "console",
    }
}

fn whole_ms(duration: Duration) -> u64 {
    duration.as_millis().try_into().unwrap_or(u64::MAX)
}

pub(crate) const fn delivery_channel(channel: Channel) -> quorate_delivery::Channel {
    match channel {
        Channel::Sms => quorate_delivery::Channel::Sms,
        Channel::Email => quorate_delivery::Channel::Email,
        Channel::Voice => quorate_delivery::Channel::Voice,
    }
}

pub(crate) const fn core_channel(channel: quorate_delivery::Channel) -> Channel {
    match channel {
        quorate_delivery::Channel::Sms => Channel::Sms,
        quorate_delivery::Channel::Email => Channel::Email,
        quorate_delivery::Channel::Voice => Channel::Voice,
    }
}

/// The name of a gateway, given the id under which the adapter knows it.
fn name_of<'a>(gateways: &'a [Arc<Gateway>], id: &'a str) -> &'a str {
    let id_of = id.parse::<GatewayId>().ok();
    let found = gateways.iter().find(|gateway| Some(gateway.id) == id_of);
    found.map_or(id, |gateway| &gateway.name)
}

pub(crate) fn listed(problems: &[FieldError]) -> String {
    let sentences: Vec<String> = problems.iter().map(ToString::to_string).collect();
    sentences.join("; ")
}

fn step_at(server: &str, taken: &quorate_delivery::Step) -> ExaminedStep {
    let outcome = if taken.ok { "ok" } else { "failed" };
    step(
        &format!("{server}: {}", taken.name),
        outcome,
        taken.took_ms,
        taken.detail.clone(),
    )
}

fn step(step: &str, outcome: &'static str, took_ms: u64, said: quorate_message::Message) -> ExaminedStep {
    ExaminedStep {
        step: step.to_owned(),
        outcome,
        took_ms,
        said,
    }
}
