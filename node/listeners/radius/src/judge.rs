//! One task per login: gets the decision, signs the reply and sends it in time.

use std::fmt;
use std::sync::Arc;

use quorate_app::{AccessRequest, Answer, Decision, Silence};
use quorate_core::gate::Admission;
use quorate_core::{ClientId, Reason};
use quorate_radius::{AttributeType, Reply, ReplyCode, ReplyTo};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Instant, timeout_at};

use crate::carried;
use crate::clients::Sender;
use crate::drops::DropReason;
use crate::held::Held;
use crate::intake::{DuplicateKey, Intake};
use crate::limits::REPLY_WITHIN;
use crate::port::Logins;
use crate::sink::ReplySink;
use crate::socket::Peer;

/// A request's entry in the duplicate cache while it is being processed. However the task ends (verdict, silence or
/// panic), a later copy finds either the reply or no entry.
pub(crate) struct Pending<L: Logins> {
    pub(crate) intake: Arc<Intake<L>>,
    pub(crate) key: DuplicateKey,
    pub(crate) answer: Option<Arc<[u8]>>,
}

impl<L: Logins> Pending<L> {
    pub(crate) fn new(intake: Arc<Intake<L>>, key: DuplicateKey) -> Self {
        Self {
            intake,
            key,
            answer: None,
        }
    }
}

impl<L: Logins> Drop for Pending<L> {
    fn drop(&mut self) {
        let mut duplicates = self.intake.duplicates.lock();
        match self.answer.take() {
            Some(answer) => duplicates.remember(&self.key, answer),
            None => duplicates.forget(&self.key),
        }
        let remembered = i64::try_from(duplicates.len()).unwrap_or(i64::MAX);
        self.intake.metrics.duplicates.set(remembered);
    }
}

/// Everything needed to send the reply.
pub(crate) struct ReturnPath {
    pub sender: Sender,
    pub reply_to: ReplyTo,
    pub peer: Peer,
    pub sink: Arc<dyn ReplySink>,
}

/// A login, and how the packet reads under the client's other secret, if that may as well be the right one.
pub(crate) type Readings = (Box<AccessRequest>, Option<(Box<AccessRequest>, Sender)>);

/// Processes a login and sends the reply, if there is one and it is in time.
pub(crate) async fn judge<L: Logins>(
    (login, second): Readings,
    mut pending: Pending<L>,
    permit: OwnedSemaphorePermit,
    held: Arc<Held<L>>,
    mut back: ReturnPath,
) {
    let intake = Arc::clone(&pending.intake);
    let _in_flight = InFlight::enter(&intake.metrics.in_flight, permit);
    let _in_progress = intake.drain.note_login();
    let received = login.received;
    let mut answer = in_time(&intake.logins, *login, || held.until()).await;
    if let Some((second, sender)) = second
        && answer.as_ref().is_some_and(may_be_misread)
    {
        answer = in_time(&intake.logins, *second, || held.until()).await;
        back.sender = sender;
    }
    let answer = answer.unwrap_or_else(|| Answer::silent(intake.logins.cause_of_delay()));
    let client = &back.sender.client;
    intake.metrics.judged(client, &answer, received.elapsed());
    if let Decision::Reject(reason) = answer.decision {
        intake.advice_log.note(client, back.peer.address().ip(), reason);
    }
    let mschap_error = answer.mschap_error();
    let mut reply = match reply_of(answer.decision, client.id, answer.reply.message.as_deref()) {
        Ok(reply) => reply,
        Err(Silence::Late) => return intake.discard(DropReason::Late, &back.peer),
        Err(silence) => {
            let why = Unanswered {
                silence,
                logins: &intake.logins,
            };
            return intake.discard_with(DropReason::NoVerdict, &back.peer, &why);
        }
    };
    // Before the attributes of reply rules, which are left out if there is no room.
    match (reply.code(), &answer.mschap) {
        (ReplyCode::Accept, Some(success)) => {
            reply = reply.mschap_success(&back.reply_to, back.sender.secret(), success)
        }
        (ReplyCode::Reject, _) => reply = reply.mschap_error(&back.reply_to, mschap_error),
        _ => {}
    }
    let left_out = carried::add(&mut reply, &answer.reply, &back.reply_to, back.sender.secret());
    intake.left_out.note(&left_out, &back.sender.client.name);
    let datagram = match reply.encode_signed(&back.reply_to, back.sender.secret()) {
        Ok(datagram) => datagram,
        Err(why) => return intake.discard_with(DropReason::ReplyTooLong, &back.peer, &why),
    };
    if Instant::now() >= held.until().unwrap_or(received + REPLY_WITHIN) {
        return intake.discard(DropReason::Late, &back.peer);
    }
    // An accept is not cached but decided again, because the user or client may have been disabled in between.
    if reply.code() != ReplyCode::Accept {
        pending.answer = Some(Arc::from(datagram.as_slice()));
    }
    // Before the reply is sent: a client that repeats its request at once must not find it still pending.
    drop(pending);
    tracing::trace!(target: "quorate::path", "answered");
    intake.send(&datagram, reply.code(), &back.peer, &*back.sink);
}

/// The answer to a login; `None` if it takes too long.
///
/// Not an `async fn`, whose future would keep room for two copies of the request.
pub(crate) fn in_time(
    logins: &impl Logins,
    login: AccessRequest,
    held_until: impl Fn() -> Option<Instant>,
) -> impl Future<Output = Option<Answer>> {
    let mut deadline = login.received + REPLY_WITHIN;
    // Boxed, or its kilobytes would be copied several times while the task is spawned.
    let mut answer = Box::pin(logins.authenticate(login));
    async move {
        loop {
            match timeout_at(deadline, &mut answer).await {
                Ok(answer) => return Some(answer),
                Err(_late) => deadline = held_until().filter(|until| *until > deadline)?,
            }
        }
    }
}

/// Why a login has no verdict. What this node suffers from is found out only if this is logged.
struct Unanswered<'a, L> {
    silence: Silence,
    logins: &'a L,
}

impl<L: Logins> fmt::Display for Unanswered<'_, L> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.silence.into_str())?;
        match self.logins.hindrance() {
            Some(why) => write!(f, ", {why}"),
            None => Ok(()),
        }
    }
}

/// Whether the login was rejected for what was typed, which the other secret reveals differently. Unknown users, delays
/// and floods are treated alike, so that the reply reveals neither which users exist nor which password is right.
fn may_be_misread(answer: &Answer) -> bool {
    matches!(
        answer.decision,
        Decision::Reject(
            Reason::UnknownUser
                | Reason::WrongPassword
                | Reason::PasswordDelayed
                | Reason::OverBudget
                | Reason::WrongCode
                | Reason::MalformedCode
        )
    )
}

/// Every Access-Accept for a login starts here. It takes one admission, and can then be retransmitted.
#[derive(Clone, Copy)]
pub(crate) struct AccessAccept(());

impl AccessAccept {
    pub(crate) fn new(admission: Admission, client: ClientId) -> Result<Self, Reason> {
        admission.spend_on_reply(client).map(Self)
    }

    pub(crate) fn reply(self) -> Reply {
        Reply::accept()
    }
}

fn reply_of(decision: Decision, client: ClientId, own: Option<&str>) -> Result<Reply, Silence> {
    match decision {
        Decision::Accept(admission) => {
            let accept = AccessAccept::new(admission, client).map_err(|_| Silence::Refused)?;
            Ok(accept.reply().message(own.unwrap_or_default()))
        }
        Decision::Reject(reason) => Ok(Reply::reject().message(own.unwrap_or(reason.reply_text()))),
        Decision::Challenge {
            state,
            prompt,
            is_secret,
            ..
        } => {
            // RFC 2869 §5.10: 0 for No-Echo, 1 for Echo.
            let echo = u32::from(!is_secret).to_be_bytes();
            let challenge = Reply::challenge(&state).message(&prompt);
            Ok(challenge.attribute(AttributeType::PROMPT, &echo))
        }
        Decision::Silent(silence) => Err(silence),
    }
}

/// Keeps the gauge correct, however the task ends.
pub(crate) struct InFlight<'a> {
    gauge: &'a prometheus::IntGauge,
    _permit: OwnedSemaphorePermit,
}

impl<'a> InFlight<'a> {
    pub(crate) fn enter(gauge: &'a prometheus::IntGauge, permit: OwnedSemaphorePermit) -> Self {
        gauge.inc();
        Self { gauge, _permit: permit }
    }
}

impl Drop for InFlight<'_> {
    fn drop(&mut self) {
        self.gauge.dec();
    }
}
