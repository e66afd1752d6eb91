//! Codes that are sent: generating a code, and sending it once the cluster has confirmed it.
//!
//! The order guarantees that a code is sent at most once. It is generated and sealed, then queued through the log, and
//! given to the gateways only if the cluster confirms this very code. The digits exist only in this process. They are
//! given to the gateways again only if all have certainly refused them, and one only for now. If a node fails on the
//! way, a user who gets no message asks again.

mod account_changes;
mod account_ends;
mod advance;
mod budget;
pub(crate) mod links;
mod new_places;
mod notices;
pub(crate) mod outbox;
pub(crate) mod turns;

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_core::command::ReportMessage;
use quorate_core::login::NewCode;
use quorate_core::method::{self, SALT_BYTES};
use quorate_core::{
    Channel, CodeId, CodeRequester, Command, Domain, Fingerprint, Gateway, Outcome, Report, SentCode, Token, TokenId,
    limits as core_limits,
};
use quorate_pacing::Backoff;
use quorate_seal::{Aad, Field, SealError};
use tokio::time::{Instant, sleep_until};
use zeroize::Zeroizing;

use crate::limits;
use crate::ports::{CustomTemplates, Delivery, Deps, Message, SendReason, aad};
use crate::users::phones;

/// Generates codes and has them sent.
#[derive(Clone)]
pub(crate) struct Courier {
    deps: Deps,
    notices: Arc<notices::Queue>,
    /// Apart from the others, so that a directory migration does not delay them.
    account_notices: Arc<notices::Queue>,
    is_muted: bool,
    new_places: Arc<Mutex<new_places::DailyCount>>,
}

/// A generated code that only this node knows, and its message.
pub(crate) struct Draft {
    pub(crate) new: NewCode,
    message: Message,
}

impl Courier {
    pub(crate) fn new(deps: &Deps) -> Self {
        Self {
            deps: deps.clone(),
            notices: Arc::default(),
            account_notices: Arc::default(),
            is_muted: false,
            new_places: Arc::default(),
        }
    }

    /// A courier that does not notify users of changed passwords and factors.
    pub(crate) fn muted(&self) -> Self {
        Self {
            is_muted: true,
            ..self.clone()
        }
    }

    /// Generates a code for a token whose codes are sent.
    ///
    /// # Errors
    /// [`SealError`] if the address cannot be opened with this node's key.
    pub(crate) fn draft(&self, token: &Token, channel: Channel) -> Result<Draft, SealError> {
        let address = self.address(token)?;
        let id = CodeId(u64::from_be_bytes(self.deps.random()));
        let code = self.digits();
        let salt: [u8; SALT_BYTES] = self.deps.random();
        let verifier = Zeroizing::new(method::verifiers(salt, [code.as_bytes()]));
        let sealed = self.deps.seal(code_aad(id), &verifier);
        let state = self.deps.state();
        let user = state.user(token.user);
        Ok(Draft {
            new: NewCode {
                id,
                verifier: sealed.into(),
                prefix: self.prefix(channel, &address),
            },
            message: Message {
                id,
                channel,
                address,
                code,
                lifetime_ms: state.policy().sent_code_ms,
                user: user.map_or_else(String::new, |user| user.name.to_string()),
                domain: user.map_or(Domain::Local, |user| Domain::of(user)),
                occasion: SendReason::Login,
                application: String::new(),
                client: String::new(),
                language: user.map_or_else(String::new, |user| user.language().to_owned()),
            },
        })
    }

    /// The address in a token whose codes are sent.
    pub(crate) fn address(&self, token: &Token) -> Result<Zeroizing<String>, SealError> {
        let address = self.deps.open_token(token)?;
        Ok(Zeroizing::new(String::from_utf8_lossy(&address).into_owned()))
    }

    /// Creates a question for a phone, with the number that the login may display: two digits, which are easy to
    /// remember at a glance. Sends nothing.
    pub(crate) fn question(&self) -> NewCode {
        let id = CodeId(u64::from_be_bytes(self.deps.random()));
        let number = Zeroizing::new((10 + u64::from_be_bytes(self.deps.random()) % 90).to_string());
        NewCode {
            id,
            verifier: self.deps.seal(code_aad(id), number.as_bytes()).into(),
            prefix: None,
        }
    }

    /// Wakes a phone. Only the node whose question was queued does that.
    pub(crate) fn wake(&self, phone: &Token) {
        phones::wake(&self.deps, phone);
    }

    /// Sends a code in the background if the cluster has confirmed it. The login asks the user for the code without
    /// waiting.
    pub(crate) fn send_if_confirmed(&self, draft: Draft, command: &Command, outcome: &Outcome) {
        let Command::QueueCode(queue) = command else {
            return;
        };
        if *outcome == (Outcome::Queued { code: draft.new.id }) {
            let (courier, request, token) = (self.clone(), queue.request, queue.token);
            let message = self.with_asker(draft.message, &queue.asker);
            tokio::spawn(async move { courier.carry(message, request, token).await });
        }
    }

    /// Adds who asked for the code: an administrator, or a login to an application through a client.
    fn with_asker(&self, message: Message, asker: &CodeRequester) -> Message {
        if let CodeRequester::Advance(_) = asker {
            let lifetime_ms = self.deps.state().policy().advance_code_ms.unwrap_or_default();
            let occasion = SendReason::Advance {
                until_ms: self.deps.now_ms() + lifetime_ms,
            };
            return Message {
                occasion,
                lifetime_ms,
                ..message
            };
        }
        let CodeRequester::Login { judged, .. } = asker else {
            return Message {
                occasion: SendReason::Requested,
                ..message
            };
        };
        let state = self.deps.state();
        let application = state.application(judged.application);
        let client = state.client(judged.client);
        Message {
            application: application.map_or_else(String::new, |application| application.name.to_string()),
            client: client.map_or_else(String::new, |client| client.name.to_string()),
            ..message
        }
    }

    async fn carry(&self, message: Message, request: Fingerprint, token: TokenId) {
        let (code, channel) = (message.id, message.channel);
        let Delivery { report, attempts, .. } = self.deliver(message, request, token).await;
        if report != (Report::Failed) {
            tracing::info!(%code, channel = channel.into_str(), report = report.into_str(), attempts, "a code was sent");
        } else {
            tracing::warn!(
                %code, channel = channel.into_str(), attempts,
                "no gateway accepted the message with a code; the user has to request a new one"
            );
        }
        let command = Command::ReportMessage(ReportMessage {
            request,
            code,
            node: self.deps.node,
            report,
            attempts,
        });
        if let Err(error) = self.deps.submit(&command).await {
            tracing::warn!(%code, %error, "the delivery result of a code could not be recorded in the audit");
        }
    }

    /// Gives a message to the gateways until one accepts it, for as long as they refuse it only for now and its code is
    /// still worth sending.
    async fn deliver(&self, mut message: Message, request: Fingerprint, token: TokenId) -> Delivery {
        let (begun, life) = (Instant::now(), Duration::from_millis(message.lifetime_ms));
        // In the last quarter of its life, a code is of little use: it has to arrive, be read and be typed.
        let last_try = begun + (life * 3 / 4).min(limits::RESEND_MAX);
        let (mut attempts, mut pause) = (0_u8, limits::RESEND_PAUSE_MIN);
        loop {
            let deadline = Instant::now() + limits::CARRY_DEADLINE;
            let tried = self.try_gateways(&message, |_| true, deadline).await;
            attempts = attempts.saturating_add(tried.attempts);
            let tried = Delivery { attempts, ..tried };
            let wait = tried.retry_after.map(|wait| wait.max(pause));
            let next = wait.and_then(|wait| Instant::now().checked_add(wait));
            let Some(next) = next.filter(|next| *next <= last_try) else {
                return tried;
            };
            tracing::info!(code = %message.id, "the gateways do not accept a message for now; it is tried again");
            sleep_until(next).await;
            if !self.still_counts(message.id, request, token) {
                return tried;
            }
            pause = Backoff::new(limits::RESEND_PAUSE_MIN, limits::RESEND_PAUSE_MAX).after(pause);
            let minutes = (life.saturating_sub(begun.elapsed()).as_secs() / 60).max(1);
            message.lifetime_ms = minutes * 60_000;
        }
    }

    /// Sends a message whose result the log does not record. Waits briefly for a gateway that is at its rate limit.
    pub(crate) async fn invite(self, message: Message) -> Report {
        self.send_patiently(&message, |_| true).await.report
    }

    async fn send_patiently(&self, message: &Message, is_allowed: impl Fn(&Gateway) -> bool) -> Delivery {
        let deadline = Instant::now() + limits::INVITATION_DEADLINE;
        loop {
            let tried = self.try_gateways(message, &is_allowed, deadline).await;
            let wait = tried.retry_after.map(|wait| wait.max(limits::RESEND_PAUSE_MIN));
            match wait.and_then(|wait| Instant::now().checked_add(wait)) {
                Some(next) if next < deadline => sleep_until(next).await,
                _ => return tried,
            }
        }
    }

    async fn try_gateways(
        &self,
        message: &Message,
        is_allowed: impl Fn(&Gateway) -> bool,
        deadline: Instant,
    ) -> Delivery {
        let state = self.deps.state();
        let gateways: Vec<_> = state.gateways().cloned().collect();
        let wording = CustomTemplates::of(&state);
        let allowed = Vec::from_iter(gateways.iter().filter(|it| is_allowed(it)).map(|it| it.id));
        drop(state);
        let delivery = self
            .deps
            .notifier
            .send(&gateways, &allowed, &wording, message, deadline)
            .await;
        self.count(delivery.report).await;
        delivery
    }

    /// Whether a code can still be used, as far as this node knows: the user may have requested another.
    fn still_counts(&self, code: CodeId, request: Fingerprint, token: TokenId) -> bool {
        let state = self.deps.state();
        let is_behind = state.dispatch(request).is_none();
        let mut valid = state.sent_code(token).into_iter().chain(state.advance_code(token));
        is_behind || valid.any(|sent| sent.id == code)
    }

    /// Messages to a region are counted by a digest of the number's first digits, so that the state does not reveal
    /// them.
    pub(crate) fn prefix(&self, channel: Channel, address: &str) -> Option<[u8; 16]> {
        let region: String = address.chars().take(limits::PREFIX_CHARS).collect();
        let keys = &self.deps.keys;
        let digest = || keys.digest_proof(keys.current_id(), b"telephone prefix", 0, region.as_bytes());
        match channel {
            Channel::Email => None,
            Channel::Sms | Channel::Voice => Some(digest()),
        }
    }

    /// Digits without noticeable bias: compared with 64 random bits, the effect of the modulo is negligible.
    pub(crate) fn digits(&self) -> Zeroizing<String> {
        let digits = core_limits::SENT_CODE_DIGITS;
        let number = u64::from_be_bytes(self.deps.random()) % 10u64.pow(digits as u32);
        Zeroizing::new(format!("{number:0digits$}"))
    }

    /// The verifier of a code that was sent, or the number of a phone question.
    pub(crate) fn open_verifier(&self, sent: &SentCode) -> Result<Zeroizing<Vec<u8>>, SealError> {
        self.deps.keys.open(code_aad(sent.id), sent.verifier.as_bytes())
    }
}

const fn code_aad(id: CodeId) -> Aad {
    aad(Field::SentCode, id.0)
}
