//! SMTP authentication (RFC 4954) with PLAIN, LOGIN or XOAUTH2.
//!
//! Under TLS, PLAIN and LOGIN replace each other if the server offers only one of them. Otherwise, only the mechanism
//! that the operator has chosen is used.

use data_encoding::BASE64;
use quorate_message::msg;
use zeroize::Zeroizing;

use super::{reply::Reply, session::Session};
use crate::{
    attempt::{AttemptError, Blame, StepName, Trace},
    http::TokenSource,
    mask::encodings,
    secret::Secret,
    settings::SmtpTls,
};

/// Credentials for a mail server.
pub(crate) enum Authentication {
    None,
    Plain(String, Secret),
    Login(String, Secret),
    Xoauth2(String, TokenSource),
}

impl Authentication {
    fn mechanism(&self, offered: &[&str], tls: SmtpTls) -> &'static str {
        let has_only =
            |one: &str, other: &str| tls != SmtpTls::None && offered.contains(&one) && !offered.contains(&other);
        match self {
            Self::Plain(..) if has_only("LOGIN", "PLAIN") => "LOGIN",
            Self::Login(..) if has_only("PLAIN", "LOGIN") => "PLAIN",
            Self::None => "",
            Self::Plain(..) => "PLAIN",
            Self::Login(..) => "LOGIN",
            Self::Xoauth2(..) => "XOAUTH2",
        }
    }

    /// The secrets, in plain and in encoded form.
    pub(super) fn secrets(&self) -> Vec<Zeroizing<String>> {
        match self {
            Self::None => Vec::new(),
            Self::Plain(user, password) | Self::Login(user, password) => {
                let mut all = encodings(password.expose());
                all.push(encoded(password.expose()));
                all.push(encoded(&plain_response(user, password)));
                all
            }
            Self::Xoauth2(_, source) => source.secrets(),
        }
    }

    /// Logs in, if authentication is configured.
    pub(super) async fn log_in(
        &self,
        session: &mut Session,
        tls: SmtpTls,
        trace: &mut Trace,
    ) -> Result<(), AttemptError> {
        if matches!(self, Self::None) {
            return Ok(());
        }
        let offered = session.mechanisms();
        let mechanism = self.mechanism(&offered, tls);
        trace.begin(StepName::Authenticate, msg::timed_out_logging_in(mechanism));
        if !offered.contains(&mechanism) {
            let answer = match offered.is_empty() {
                true => msg::smtp_no_authentication(),
                false => msg::smtp_other_mechanisms(offered.join(", "), mechanism),
            };
            return Err(AttemptError::refused(answer, Blame::Gateway));
        }
        let has_password = !matches!(self, Self::Xoauth2(..));
        let turn = if has_password { trace.login_turn().await? } else { None };
        let mut reply = self.converse(session, mechanism, trace).await?;
        if let (Self::Xoauth2(_, source), true) = (self, reply.code == 535)
            && source.forget().await
        {
            // The cached token may have been revoked: retry with a new one.
            reply = self.converse(session, mechanism, trace).await?;
        }
        let blame = match reply.code {
            535 if has_password => Blame::Password,
            500.. if has_password => Blame::Login,
            _ => Blame::Gateway,
        };
        trace.end_login(turn, reply.code(235, blame))?;
        trace.done(&reply.text());
        Ok(())
    }

    /// One attempt to log in, up to the final reply.
    async fn converse(&self, session: &mut Session, mechanism: &str, trace: &mut Trace) -> Result<Reply, AttemptError> {
        let (user, secret) = match self {
            Self::None => ("", Secret::default()),
            Self::Plain(user, password) | Self::Login(user, password) => (user.as_str(), password.clone()),
            Self::Xoauth2(user, source) => (user.as_str(), source.token(trace).await?),
        };
        trace.begin(StepName::Authenticate, msg::timed_out_logging_in(mechanism));
        match self {
            _ if mechanism == "LOGIN" => login(session, user, &secret).await,
            Self::None | Self::Plain(..) | Self::Login(..) => {
                let response = plain_response(user, &secret);
                one_response(session, "PLAIN", &response).await
            }
            Self::Xoauth2(..) => {
                let response = Zeroizing::new(format!("user={user}\x01auth=Bearer {}\x01\x01", secret.expose()));
                trace.hide(&encoded(&response));
                let reply = one_response(session, "XOAUTH2", &response).await?;
                // The server explains the error in a challenge, which an empty line completes.
                match reply.code {
                    334 => session.command("").await,
                    _ => Ok(reply),
                }
            }
        }
    }
}

fn plain_response(user: &str, password: &Secret) -> Zeroizing<String> {
    Zeroizing::new(format!("\0{user}\0{}", password.expose()))
}

fn encoded(text: &str) -> Zeroizing<String> {
    Zeroizing::new(BASE64.encode(text.as_bytes()))
}

async fn one_response(session: &mut Session, mechanism: &str, response: &str) -> Result<Reply, AttemptError> {
    let line = Zeroizing::new(format!("AUTH {mechanism} {}", encoded(response).as_str()));
    session.command(&line).await
}

/// Sends user name and password one after the other, as the server prompts for them.
async fn login(session: &mut Session, user: &str, password: &Secret) -> Result<Reply, AttemptError> {
    let mut reply = session.command("AUTH LOGIN").await?;
    for answer in [user, password.expose()] {
        if reply.code != 334 {
            return Ok(reply);
        }
        reply = session.command(&encoded(answer)).await?;
    }
    Ok(reply)
}
