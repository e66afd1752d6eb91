//! Port for sending messages to users.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use quorate_core::login::Instruction;
use quorate_core::risk::{Country, Site, UserAgent};
use quorate_core::{
    Appearance, Channel, CodeId, CodeKind, Domain, Gateway, GatewayId, Level, MessageText, Report, State, TextPurpose,
};
use quorate_message::FieldError;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::RedirectedSecret;
use super::{ExaminedStep, WebPush};

/// Sends messages through gateways. Only the adapter understands their settings.
#[async_trait]
pub trait Notifier: Send + Sync + 'static {
    /// Parses settings from an administrator. Secrets that are left out are taken from `former`.
    ///
    /// # Errors
    /// All invalid fields.
    fn read(&self, asked: &GatewayRequest<'_>, former: Option<&[u8]>) -> Result<ReadGateway, Vec<FieldError>>;

    /// Stored settings without their secrets.
    fn shown(&self, kept: &[u8]) -> ShownGateway;

    /// Checks a subject and text, and returns warnings about things that are allowed but unwise.
    ///
    /// # Errors
    /// All invalid fields.
    fn check_text(&self, asked: &WrittenText) -> Result<Vec<FieldError>, Vec<FieldError>>;

    /// The built-in texts.
    fn built_in_texts(&self) -> Vec<WrittenText>;

    /// Previews the message for a user with this language, with sample values.
    ///
    /// # Errors
    /// Why there would be no message, as a sentence.
    fn preview(
        &self,
        wording: &CustomTemplates,
        purpose: TextPurpose,
        channel: Channel,
        language: &str,
    ) -> Result<Preview, String>;

    /// Sends one message once, through the first of `gateways` that is `allowed`, serves its recipient and accepts it. If
    /// a gateway may have accepted it, no other gateway is tried. Returns by the deadline.
    async fn send(
        &self,
        gateways: &[Arc<Gateway>],
        allowed: &[GatewayId],
        wording: &CustomTemplates,
        message: &Message,
        deadline: Instant,
    ) -> Delivery;

    /// Sends a test message without a code through every server of one of `gateways`, and reports the result of each
    /// step.
    async fn test(
        &self,
        gateways: &[Arc<Gateway>],
        gateway: GatewayId,
        recipient: (Channel, &str),
        deadline: Instant,
    ) -> Vec<ExaminedStep>;

    /// Connects to every server of a gateway, which need not be saved, and sends no message. There are no steps for a
    /// gateway that only a message can test.
    async fn probe(&self, _gateway: &Gateway, _deadline: Instant) -> Vec<ExaminedStep> {
        Vec::new()
    }

    /// The status of a gateway, as seen by this node.
    fn standing(&self, gateway: &Gateway) -> GatewayStanding;

    /// What wakes phones, if this node does.
    fn web_push(&self) -> Option<&dyn WebPush> {
        None
    }

    /// Whom these gateways serve. Unless the adapter has filters, that is everyone in their domains, on their channels.
    /// The gateways may be drafts with any revision, so asking must not affect messages.
    fn reach(&self, gateways: &[Arc<Gateway>]) -> Reach {
        let gateways = gateways.to_vec();
        Box::new(move |domain, channel, _| gateways.iter().any(|it| it.carries(channel) && it.serves(domain)))
    }
}

/// Whether some gateway takes messages for a user of this domain, on this channel, to this address.
pub type Reach = Box<dyn Fn(Domain, Channel, &str) -> bool>;

/// The requested settings of a gateway.
pub struct GatewayRequest<'a> {
    pub name: &'a str,
    /// The channels it should carry; `None` for all that it supports.
    pub channels: Option<&'a [Channel]>,
    pub priority: u16,
    /// In the adapter's format.
    pub settings: &'a [u8],
}

/// The checked settings of a gateway.
pub struct ReadGateway {
    pub channels: Vec<Channel>,
    /// Settings including their secrets, to be sealed.
    pub kept: Zeroizing<Vec<u8>>,
    /// How many messages at a time the provider is known to take.
    pub at_once: Option<u16>,
    /// The same in 24 hours.
    pub daily_limit: Option<u32>,
    /// The level whose members can read them, if it is above the first.
    pub level: Option<Level>,
    /// Secrets that were left out and taken from the stored settings, although their destination has changed.
    pub redirected: Vec<RedirectedSecret>,
}

/// Settings without their secrets.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ShownGateway {
    /// The paths of the secrets that are set, such as `kind.smpp.password`.
    pub secrets: Vec<String>,
    /// In the same format as in a request.
    pub settings: Vec<u8>,
    /// `smtp`, `http` or `console`; empty if they cannot be read.
    pub kind: String,
    /// Warnings about things that are allowed but unwise.
    pub warnings: Vec<FieldError>,
}

/// The text of messages for one channel in one language.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrittenText {
    pub purpose: TextPurpose,
    pub channel: Channel,
    pub language: String,
    /// Only for email; otherwise empty.
    pub subject: String,
    /// May contain placeholders.
    pub text: String,
}

impl From<&MessageText> for WrittenText {
    fn from(text: &MessageText) -> Self {
        Self {
            purpose: text.purpose,
            channel: text.channel,
            language: text.language.to_string(),
            subject: text.subject.to_string(),
            text: text.text.to_string(),
        }
    }
}

/// The custom texts of operators, which replace the built-in ones.
#[derive(Debug, Clone, Default)]
pub struct CustomTemplates {
    /// For users whose own language has no text.
    pub default_language: String,
    pub texts: Vec<Arc<MessageText>>,
    /// The name, logo, colour and helpdesk contact that emails show.
    pub appearance: Arc<Appearance>,
}

impl CustomTemplates {
    #[must_use]
    pub fn of(state: &State) -> Self {
        CustomTemplates {
            default_language: state.default_language().language.to_string(),
            texts: state.texts().cloned().collect(),
            appearance: state.appearance().clone(),
        }
    }
}

/// A message as its recipient would see it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Preview {
    /// The language of the message.
    pub language: String,
    /// Only for email; otherwise empty.
    pub subject: String,
    pub text: String,
    /// For text messages: the number of segments, each of which costs money, and the first character, if any, that is
    /// not in the GSM alphabet and increases it.
    pub segments: Option<(u32, Option<char>)>,
    /// For email: the HTML part.
    pub html: Option<String>,
    /// The placeholders that its template may contain.
    pub placeholders: &'static [&'static str],
}

/// A code to be sent. Contains the code and the address, so it has no `Debug`.
#[derive(Clone)]
pub struct Message {
    /// The ID of the code, for logs and for gateways that want a reference.
    pub id: CodeId,
    pub channel: Channel,
    /// A phone number with its plus sign (E.164), or an email address.
    pub address: Zeroizing<String>,
    pub code: Zeroizing<String>,
    /// How long the code is valid, in ms.
    pub lifetime_ms: u64,
    /// The user's name.
    pub user: String,
    /// The domain of the recipient, who is not the user if an approver is asked.
    pub domain: Domain,
    pub occasion: SendReason,
    /// The application and RADIUS client that the user logs in to; empty if an administrator requested the code.
    pub application: String,
    pub client: String,
    /// The user's language, such as `de` or `en-GB`; empty if unknown.
    pub language: String,
}

/// Why a code is sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SendReason {
    /// A password is being reset. The profile may have its own text and gateway.
    Reset(Arc<quorate_core::ResetProfile>),
    Login,
    /// The code is for the next login, and valid until this time.
    Advance {
        until_ms: u64,
    },
    /// There is no code: the message tells the user about a changed password or factor, or the end of the account.
    AccountChanged(AccountChange),
    /// The code is a link that confirms the user's own login.
    Link,
    /// The code is a link by which the recipient approves the user's login.
    Approval,
    /// An administrator asked for it.
    Requested,
    /// There is no code: the message tells a previous address that a directory has changed or removed it.
    AddressChanged,
    /// There is no code: the message tells the user about a login.
    NewPlace(NewPlace),
    /// It is a registration code.
    Invitation {
        /// The code is at the end of a link to a portal.
        is_link: bool,
        /// The user chooses a password at that link.
        chooses_password: bool,
        /// It replaces one that was not used.
        is_reminder: bool,
        /// The user's display name; may be empty.
        display_name: String,
        /// When the user's grace period ends; none if it has no date, or is over.
        deadline_ms: Option<u64>,
    },
}

/// A change to how a user logs in. It names no token, because an intruder may have chosen the name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountChange {
    /// Which notice it causes.
    pub purpose: TextPurpose,
    /// The kinds of the new factors, or otherwise of the removed ones.
    pub kinds: Vec<CodeKind>,
    /// How to log in with a first token; empty for other changes.
    pub instructions: Vec<Instruction>,
    pub at_ms: u64,
}

/// A login from a place that is new for its user. It contains no text that the visitor has chosen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewPlace {
    pub at_ms: u64,
    pub site: Site,
    pub country: Option<Country>,
    pub browser: UserAgent,
    /// The page on which the user can report the login; none without a portal.
    pub link: Option<String>,
}

/// The result of sending a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Delivery {
    pub report: Report,
    /// The number of gateways that were tried.
    pub attempts: u8,
    /// How long until a gateway may accept the message after all, if it certainly was not sent.
    pub retry_after: Option<Duration>,
    /// Whether it has failed only because of its recipient, so that other messages may well succeed.
    pub is_recipient_refused: bool,
}

/// The status of a gateway, as seen by one node since it started.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GatewayStanding {
    /// Whether it accepted the last message, or has not been given one.
    pub well: bool,
    /// The last problem, unless the gateway is well.
    pub said: Option<quorate_message::Message>,
    /// Messages that it accepted.
    pub sent: u64,
    /// Attempts in which it certainly did not accept the message.
    pub failed: u64,
    /// Attempts with an unknown result.
    pub unknown: u64,
    /// Messages that were withheld because of its rate limit.
    pub rate_limited: u64,
    /// How much longer it is only tried after all others, in ms, because it failed several times in a row.
    pub backing_off_ms: Option<u64>,
    /// The last error, even if a message was accepted since, and how long ago it was, in ms.
    pub last_error: Option<(quorate_message::Message, u64)>,
    /// The time since it last accepted a message.
    pub idle: Option<Duration>,
    /// How long its answers take, if it works but is slow.
    pub slow_ms: Option<u64>,
}

/// For a node without gateways: every message fails.
#[derive(Debug, Clone, Copy)]
pub struct NoGateways;

#[async_trait]
impl Notifier for NoGateways {
    fn read(&self, _: &GatewayRequest<'_>, _: Option<&[u8]>) -> Result<ReadGateway, Vec<FieldError>> {
        Err(Vec::new())
    }

    fn shown(&self, _: &[u8]) -> ShownGateway {
        ShownGateway::default()
    }

    fn check_text(&self, _: &WrittenText) -> Result<Vec<FieldError>, Vec<FieldError>> {
        Err(Vec::new())
    }

    fn built_in_texts(&self) -> Vec<WrittenText> {
        Vec::new()
    }

    fn preview(&self, _: &CustomTemplates, _: TextPurpose, _: Channel, _: &str) -> Result<Preview, String> {
        Err("this node sends no messages".to_owned())
    }

    async fn send(
        &self,
        _: &[Arc<Gateway>],
        _: &[GatewayId],
        _: &CustomTemplates,
        _: &Message,
        _: Instant,
    ) -> Delivery {
        Delivery {
            report: Report::Failed,
            attempts: 0,
            retry_after: None,
            is_recipient_refused: false,
        }
    }

    async fn test(&self, _: &[Arc<Gateway>], _: GatewayId, _: (Channel, &str), _: Instant) -> Vec<ExaminedStep> {
        Vec::new()
    }

    fn standing(&self, _: &Gateway) -> GatewayStanding {
        GatewayStanding::default()
    }
}
