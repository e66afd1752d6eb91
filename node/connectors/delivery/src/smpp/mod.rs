//! Text messages by SMPP 3.4 ("Short Message Peer to Peer Protocol Specification v3.4, Issue 1.2"), as a transmitter.
//!
//! Each message gets its own session, from bind to unbind. A session kept open would save two round trips, but would
//! have to be monitored, kept alive and closed in time; there are too few codes to justify it, and messages would be
//! written into dead connections. What providers limit is the number of concurrent binds per account:
//! [`Smpp::sessions`] bounds it for this node, and further messages wait within their own timeout.
//!
//! A server may act on a message once it has received the whole `submit_sm`. Any failure before its first octet means
//! *certainly not sent*. After that only a response is conclusive (`status.rs`); anything else means *unknown*:
//! silence, a broken connection, a response to another sequence number, an unbind in between. For a text of several
//! parts, the outcome is in doubt once the first part was accepted: a message refused after that may have arrived in
//! part.
//!
//! Caveats
//! - Delivery receipts are neither requested nor read.
//! - `data_coding` 0 is the server's default alphabet. For most servers this is the GSM alphabet; for others, set
//!   `coding` to `ucs2`.

mod pdu;
mod session;
mod status;

use std::{sync::Arc, time::Duration};

use quorate_message::msg;
use quorate_outbound::Tls;
use rusmpp_core::{CommandId, CommandStatus};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use zeroize::Zeroizing;

use pdu::{Submission, SubmittedText, message_id, part_header};
use session::Session;

use crate::{
    attempt::{Accepted, AttemptError, Blame, StepName, Trace},
    connect::{secured, tcp},
    limits::{FAREWELL, SEGMENTS_MAX},
    mask::encodings,
    message::{Message, Recipient},
    segments::{Alphabet, EncodedText},
    settings::{LongMessages, Smpp, SmppCoding, SmppServer},
};

/// A configured SMPP gateway.
pub(crate) struct SmppEngine {
    settings: Smpp,
    tls: Option<Tls>,
    connect: Duration,
    sessions: Arc<Semaphore>,
}

impl SmppEngine {
    /// `settings` must have been checked; `tls` is required if a server uses TLS.
    pub(crate) fn new(settings: Smpp, tls: Option<Tls>, connect: Duration) -> Self {
        let sessions = Arc::new(Semaphore::new(settings.sessions.into()));
        Self {
            settings,
            tls,
            connect,
            sessions,
        }
    }

    pub(crate) fn servers(&self) -> Vec<String> {
        let name = |server: &SmppServer| format!("{}:{}", server.host, server.port);
        self.settings.servers.iter().map(name).collect()
    }

    pub(crate) fn secrets(&self) -> Vec<Zeroizing<String>> {
        encodings(self.settings.password.expose())
    }

    /// Sends the message through server number `at`.
    pub(crate) async fn attempt(
        &self,
        at: usize,
        message: &Message,
        trace: &mut Trace,
    ) -> Result<Accepted, AttemptError> {
        let Recipient::Phone(to) = &message.to else {
            return Err(AttemptError::Broken(msg::channel_not_carried("SMPP")));
        };
        let server = &self.settings.servers[at];
        let (alphabet, texts) = self.texts(message)?;
        let permit = self.acquire_session(trace).await;
        let mut session = self.open(server, trace).await?;
        self.bind(&mut session, trace).await?;
        let submissions = Vec::from_iter(texts.iter().map(|text| Submission {
            to: to.digits(),
            alphabet,
            text,
        }));
        let mut accepted = self.submit(&mut session, &submissions, trace).await?;
        accepted.farewell = Some(Box::pin(async move {
            let _ = session.unbind().await;
            drop(permit);
        }));
        Ok(accepted)
    }

    /// Binds and unbinds. It connects before it takes a session, so that a dead server does not delay messages.
    pub(crate) async fn probe(&self, at: usize, trace: &mut Trace) -> Result<(), AttemptError> {
        let mut session = self.open(&self.settings.servers[at], trace).await?;
        let _permit = self.acquire_session(trace).await;
        self.bind(&mut session, trace).await?;
        let _ = tokio::time::timeout(FAREWELL, session.unbind()).await;
        Ok(())
    }

    /// The text as it is submitted, in one `submit_sm` or several.
    fn texts(&self, message: &Message) -> Result<(Alphabet, Vec<SubmittedText>), AttemptError> {
        let coded = EncodedText::of(&message.text, self.settings.coding == SmppCoding::Ucs2);
        let count = coded.parts.len();
        if count > SEGMENTS_MAX {
            let answer = msg::smpp_too_many_parts(count, SEGMENTS_MAX);
            return Err(AttemptError::refused(answer, Blame::Message));
        }
        let texts = match self.settings.long_messages {
            _ if count == 1 => vec![SubmittedText::Whole(coded.whole())],
            LongMessages::MessagePayload => vec![SubmittedText::Payload(coded.whole())],
            LongMessages::Udh => with_headers(&coded.parts, &message.reference),
        };
        Ok((coded.alphabet, texts))
    }

    /// Waits until one of the allowed sessions is free.
    async fn acquire_session(&self, trace: &mut Trace) -> OwnedSemaphorePermit {
        let on_timeout = msg::timed_out_without_session(self.settings.sessions);
        trace.begin(StepName::Greeting, on_timeout);
        let permit = self.sessions.clone().acquire_owned().await;
        permit.expect("invariant: the semaphore is never closed")
    }

    async fn open(&self, server: &SmppServer, trace: &mut Trace) -> Result<Session, AttemptError> {
        let stream = tcp(&server.host, server.port, self.connect, trace).await?;
        let tls = self.tls.as_ref().filter(|_| server.tls);
        Ok(Session::new(secured(stream, &server.host, tls, trace).await?))
    }

    async fn bind(&self, session: &mut Session, trace: &mut Trace) -> Result<(), AttemptError> {
        trace.begin(StepName::Authenticate, msg::timed_out_logging_in("bind_transmitter"));
        let bind = |sequence| pdu::bind(&self.settings, sequence);
        let turn = trace.login_turn().await?;
        let result = match session.ask(CommandId::BindTransmitterResp, bind).await?.status {
            CommandStatus::EsmeRok => Ok(()),
            status => Err(status::bind_refusal(status)),
        };
        trace.end_login(turn, result)?;
        trace.done(&msg::smpp_bound(&self.settings.system_id));
        Ok(())
    }

    /// Submits one part after the other: if the first is refused, nothing of the message has been sent.
    async fn submit(
        &self,
        session: &mut Session,
        submissions: &[Submission<'_>],
        trace: &mut Trace,
    ) -> Result<Accepted, AttemptError> {
        trace.begin(StepName::Send, msg::timed_out_after_request("submit_sm"));
        let count = submissions.len();
        let mut reference = None;
        for (taken, submission) in submissions.iter().enumerate() {
            trace.commit();
            let id = self.submit_one(session, submission).await;
            let id = id.map_err(|error| after_partial_submission(taken, count, error))?;
            reference = reference.or(id);
        }
        let answer = match count {
            1 => quorate_message::Message::verbatim("ESME_ROK"),
            _ => msg::smpp_parts_accepted(count),
        };
        trace.done(&answer);
        Ok(Accepted::new(answer, reference))
    }

    /// Submits one part. Returns the server's `message_id`.
    async fn submit_one(
        &self,
        session: &mut Session,
        submission: &Submission<'_>,
    ) -> Result<Option<String>, AttemptError> {
        let submit = |sequence| pdu::submit(&self.settings, submission, sequence);
        let answer = session.ask(CommandId::SubmitSmResp, submit).await?;
        match answer.status {
            CommandStatus::EsmeRok => Ok(message_id(&answer.body)),
            status => Err(status::submit_refusal(status)),
        }
    }
}

fn with_headers(parts: &[Zeroizing<Vec<u8>>], reference: &str) -> Vec<SubmittedText> {
    // The telephone uses it to tell the parts of two messages apart. That it repeats after 256 messages is a limit of
    // the standard.
    let reference = reference
        .bytes()
        .fold(0_u8, |sum, byte| sum.wrapping_mul(31).wrapping_add(byte));
    let count = u8::try_from(parts.len()).expect("invariant: at most SEGMENTS_MAX parts");
    let with_header = |(number, part): (u8, &Zeroizing<Vec<u8>>)| {
        let header = part_header(reference, count, number);
        SubmittedText::Part(Zeroizing::new([header.as_slice(), part.as_slice()].concat()))
    };
    (1..=count).zip(parts).map(with_header).collect()
}

/// The error, given that `taken` of `count` parts were accepted before it.
fn after_partial_submission(taken: usize, count: usize, error: AttemptError) -> AttemptError {
    match error {
        AttemptError::Refused { answer, .. } if taken > 0 => {
            AttemptError::Uncertain(msg::smpp_part_refused(taken + 1, count, answer))
        }
        error => error,
    }
}
