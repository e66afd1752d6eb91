//! The SMTP session with one mail server: commands and replies, both bounded.
//!
//! Anything that the server, or an attacker in between, sends unencrypted after its reply to STARTTLS would be taken
//! for a reply under TLS. If there is such data, the session is ended (the injection of CVE-2021-38371 and similar).

use quorate_message::msg;
use quorate_outbound::{BoxStream, Tls};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use zeroize::Zeroizing;

use super::reply::{Line, Reply};
use crate::{
    attempt::{AttemptError, Blame, StepName, Trace},
    connect::secured,
    limits::{REPLY_LINE_BYTES, REPLY_LINES},
};

/// A connection whose EHLO was accepted.
pub(super) struct Session {
    stream: BufReader<BoxStream>,
    /// From the last EHLO, in upper case.
    extensions: Vec<String>,
}

impl Session {
    fn new(stream: BoxStream) -> Self {
        Self {
            stream: BufReader::new(stream),
            extensions: Vec::new(),
        }
    }

    /// Waits for the greeting, which is returned too, and sends EHLO.
    pub(super) async fn greeted(stream: BoxStream, helo_name: &str) -> Result<(Self, Reply), AttemptError> {
        let mut session = Self::new(stream);
        let greeting = session.reply().await?;
        greeting.code(220, Blame::Gateway)?;
        session.ehlo(helo_name).await?;
        Ok((session, greeting))
    }

    async fn ehlo(&mut self, name: &str) -> Result<(), AttemptError> {
        let reply = self.command(&format!("EHLO {name}")).await?;
        reply.code(250, Blame::Gateway)?;
        self.extensions = reply.lines.iter().skip(1).map(|line| line.to_uppercase()).collect();
        Ok(())
    }

    /// Starts TLS (RFC 3207) and sends EHLO again: everything received unencrypted is discarded.
    pub(super) async fn start_tls(
        mut self,
        host: &str,
        tls: &Tls,
        helo_name: &str,
        trace: &mut Trace,
    ) -> Result<Self, AttemptError> {
        trace.begin(StepName::Tls, msg::timed_out_in_handshake(host));
        if !self.offers("STARTTLS") {
            return Err(AttemptError::refused(msg::smtp_no_starttls(host), Blame::Gateway));
        }
        self.command("STARTTLS").await?.code(220, Blame::Gateway)?;
        if !self.stream.buffer().is_empty() {
            return Err(AttemptError::Broken(msg::smtp_data_injected(host)));
        }
        let stream = secured(self.stream.into_inner(), host, Some(tls), trace).await?;
        let mut session = Self::new(stream);
        session.ehlo(helo_name).await?;
        Ok(session)
    }

    /// Whether the server announced `extension`.
    pub(super) fn offers(&self, extension: &str) -> bool {
        let first = |line: &String| line.split(' ').next().is_some_and(|word| word == extension);
        self.extensions.iter().any(first)
    }

    /// The authentication mechanisms that the server offers.
    pub(super) fn mechanisms(&self) -> Vec<&str> {
        // Some old servers write AUTH=LOGIN.
        let of = |line: &'_ String| line.starts_with("AUTH ") || line.starts_with("AUTH=");
        let lines = self.extensions.iter().filter(|line| of(line));
        lines.flat_map(|line| line[5..].split_whitespace()).collect()
    }

    /// Sends one line and waits for the reply.
    pub(super) async fn command(&mut self, line: &str) -> Result<Reply, AttemptError> {
        if line.contains(['\r', '\n', '\0']) {
            return Err(AttemptError::Broken(msg::smtp_command_invalid()));
        }
        let line = Zeroizing::new(format!("{line}\r\n"));
        self.write(line.as_bytes()).await?;
        self.reply().await
    }

    pub(super) async fn write(&mut self, bytes: &[u8]) -> Result<(), AttemptError> {
        self.stream.write_all(bytes).await.map_err(AttemptError::lost)?;
        self.stream.flush().await.map_err(AttemptError::lost)
    }

    async fn reply(&mut self) -> Result<Reply, AttemptError> {
        let mut lines = Vec::new();
        while lines.len() < REPLY_LINES {
            let line = self.line().await?;
            lines.push(line.text);
            if line.is_last {
                return Ok(Reply { code: line.code, lines });
            }
        }
        Err(AttemptError::Broken(msg::server_reply_too_long()))
    }

    async fn line(&mut self) -> Result<Line, AttemptError> {
        let mut line = Vec::new();
        let limit = u64::try_from(REPLY_LINE_BYTES).unwrap_or(u64::MAX);
        let read = (&mut self.stream).take(limit).read_until(b'\n', &mut line).await;
        read.map_err(AttemptError::lost)?;
        let Some(line) = line.strip_suffix(b"\n") else {
            return Err(AttemptError::Broken(match line.len() < REPLY_LINE_BYTES {
                true => msg::server_closed_connection(),
                false => msg::server_reply_too_long(),
            }));
        };
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        Line::parse(line).ok_or_else(|| AttemptError::Broken(msg::smtp_not_spoken()))
    }
}
