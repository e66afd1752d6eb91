//! Email over SMTP (RFC 5321) with STARTTLS, implicit TLS and authentication.
//!
//! Each message gets its own connection: codes are infrequent, and a connection kept open may have died. The client is
//! our own instead of a library's because it must know what libraries do not expose: whether the end of the message had
//! been written when something failed (`docs/develop/adr/0017-sent-codes.md`).
//!
//! A server may act on a message once it has seen the line with a single dot (RFC 5321 section 4.1.1.4). Any failure
//! before that means *certainly not sent*; after it, anything but a reply means *unknown*.

mod authenticate;
mod mail;
mod reply;
mod session;

use std::time::{Duration, SystemTime};

use quorate_message::msg;
use quorate_outbound::Tls;
use zeroize::Zeroizing;

pub(crate) use authenticate::Authentication;
use session::Session;

use crate::{
    MailAddress,
    attempt::{Accepted, AttemptError, Blame, StepName, Trace},
    connect::{secured, tcp},
    message::{Message, Recipient},
    settings::{SmtpServer, SmtpTls},
};

/// A configured mail gateway.
pub(crate) struct SmtpEngine {
    pub(crate) servers: Vec<SmtpServer>,
    pub(crate) tls: Option<Tls>,
    pub(crate) authentication: Authentication,
    pub(crate) from: MailAddress,
    pub(crate) from_name: String,
    pub(crate) reply_to: Option<MailAddress>,
    pub(crate) helo_name: String,
    pub(crate) connect: Duration,
}

impl SmtpEngine {
    pub(crate) fn servers(&self) -> Vec<String> {
        let name = |server: &SmtpServer| format!("{}:{}", server.host, server.port);
        self.servers.iter().map(name).collect()
    }

    /// All secrets, in every encoding in which they are sent.
    pub(crate) fn secrets(&self) -> Vec<Zeroizing<String>> {
        self.authentication.secrets()
    }

    /// Sends the message through server number `at`.
    pub(crate) async fn attempt(
        &self,
        at: usize,
        message: &Message,
        trace: &mut Trace,
    ) -> Result<Accepted, AttemptError> {
        let Recipient::Mail(to) = &message.to else {
            return Err(AttemptError::Broken(msg::channel_not_carried("SMTP")));
        };
        let server = &self.servers[at];
        let mut session = self.open(server, trace).await?;
        self.authentication.log_in(&mut session, server.tls, trace).await?;
        trace.begin(StepName::Send, msg::timed_out_sending(&server.host));
        let content = mail::compose(self, to, message, SystemTime::now());
        let mut accepted = self.send(&mut session, to, &content, trace).await?;
        trace.done(&accepted.answer);
        // The server has accepted the message, so a failure to close the session changes nothing.
        accepted.farewell = Some(Box::pin(async move { drop(session.command("QUIT").await) }));
        Ok(accepted)
    }

    /// Goes as far as the sender, because only then does a server say that it requires TLS or a login.
    pub(crate) async fn probe(&self, at: usize, trace: &mut Trace) -> Result<(), AttemptError> {
        let server = &self.servers[at];
        let mut session = self.open(server, trace).await?;
        self.authentication.log_in(&mut session, server.tls, trace).await?;
        trace.begin(StepName::Sender, msg::timed_out_sending(&server.host));
        let utf8 = self.utf8(&self.from, &session)?;
        let reply = session
            .command(&format!("MAIL FROM:<{}>{utf8}", self.from.as_str()))
            .await?;
        reply.positive(Blame::Gateway)?;
        session.write(b"QUIT\r\n").await?;
        trace.done(&reply.text());
        Ok(())
    }

    /// Connects, reads the greeting, and starts TLS if configured.
    async fn open(&self, server: &SmtpServer, trace: &mut Trace) -> Result<Session, AttemptError> {
        let stream = tcp(&server.host, server.port, self.connect, trace).await?;
        let implicit = self.tls.as_ref().filter(|_| server.tls == SmtpTls::Implicit);
        let stream = secured(stream, &server.host, implicit, trace).await?;
        trace.begin(StepName::Greeting, msg::timed_out_before_greeting(&server.host));
        let (mut session, greeting) = Session::greeted(stream, &self.helo_name).await?;
        trace.done(&greeting.text());
        if server.tls == SmtpTls::Starttls {
            let tls = self.tls.as_ref().expect("invariant: there is TLS if a server uses it");
            session = session.start_tls(&server.host, tls, &self.helo_name, trace).await?;
        }
        Ok(session)
    }

    async fn send(
        &self,
        session: &mut Session,
        to: &MailAddress,
        content: &[u8],
        trace: &mut Trace,
    ) -> Result<Accepted, AttemptError> {
        let utf8 = self.utf8(to, session)?;
        let from = format!("MAIL FROM:<{}>{utf8}", self.from.as_str());
        // A mailbox that is over its quota refuses MAIL or DATA. The server does not know the recipient yet.
        session.command(&from).await?.positive(Blame::Gateway)?;
        let recipient = session.command(&format!("RCPT TO:<{}>", to.as_str())).await?;
        recipient.positive(Blame::Message)?;
        session.command("DATA").await?.code(354, Blame::Unclear)?;
        session.write(content).await?;
        trace.commit();
        let reply = session.command(".").await?;
        reply.positive(Blame::Unclear)?;
        Ok(Accepted::new(reply.text(), reply.queued_as()))
    }

    /// The MAIL parameter for non-ASCII addresses (RFC 6531).
    fn utf8(&self, to: &MailAddress, session: &Session) -> Result<&'static str, AttemptError> {
        let all = [Some(to), Some(&self.from), self.reply_to.as_ref()];
        if all.into_iter().flatten().all(|address| address.as_str().is_ascii()) {
            return Ok("");
        }
        if session.offers("SMTPUTF8") {
            return Ok(" SMTPUTF8");
        }
        Err(AttemptError::refused(msg::smtp_ascii_only(), Blame::Message))
    }
}
