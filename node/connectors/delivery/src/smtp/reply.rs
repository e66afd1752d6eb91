//! Replies of a mail server (RFC 5321 section 4.2): a three-digit code with one or more lines of text.

use quorate_message::Message;

use crate::{
    attempt::{AttemptError, Blame},
    limits::REFUSED_RETRY,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Reply {
    pub(super) code: u16,
    pub(super) lines: Vec<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) code: u16,
    pub(super) is_last: bool,
    pub(super) text: String,
}

impl Line {
    /// Parses a line without its line break; `None` if it is not a reply line.
    pub(super) fn parse(line: &[u8]) -> Option<Self> {
        let digits = line.get(..3)?;
        let code = std::str::from_utf8(digits).ok()?.parse().ok()?;
        let is_last = match line.get(3) {
            None | Some(b' ') => true,
            Some(b'-') => false,
            Some(_) => return None,
        };
        if !digits.iter().all(u8::is_ascii_digit) || !(200..600).contains(&code) {
            return None;
        }
        let text = String::from_utf8_lossy(line.get(4..).unwrap_or_default()).into_owned();
        Some(Self { code, is_last, text })
    }
}

impl Reply {
    /// Code and text on one line.
    pub(super) fn text(&self) -> Message {
        Message::verbatim(format!("{} {}", self.code, self.lines.join(" ")))
    }

    /// Expects success (2xx).
    pub(super) fn positive(&self, blame: Blame) -> Result<(), AttemptError> {
        match self.code {
            200..300 => Ok(()),
            _ => Err(self.refusal(blame)),
        }
    }

    /// Expects exactly this code.
    pub(super) fn code(&self, code: u16, blame: Blame) -> Result<(), AttemptError> {
        if self.code == code {
            Ok(())
        } else {
            Err(self.refusal(blame))
        }
    }

    /// 4xx means that the same command may succeed later (RFC 5321 section 4.2.1).
    pub(super) fn refusal(&self, blame: Blame) -> AttemptError {
        let blame = match blame {
            _ if self.is_of_server() => Blame::Gateway,
            Blame::Gateway | Blame::Message | Blame::Unclear if self.is_over_quota() => Blame::Busy,
            Blame::Unclear if self.is_of_mailbox() => Blame::Message,
            other => other,
        };
        let retry_after = (400..500).contains(&self.code).then_some(REFUSED_RETRY);
        AttemptError::postponed(self.text(), blame, retry_after)
    }

    /// Whether the cause is the server, whatever the command was: 421 (RFC 5321 section 3.8), or an enhanced status of
    /// the group "mail system" (RFC 3463 section 3.4), such as Microsoft's `432 4.3.2` for too many connections.
    fn is_of_server(&self) -> bool {
        let enhanced = self.lines.first().and_then(|line| line.split(' ').next());
        let subject = enhanced.and_then(|status| status.split('.').nth(1));
        self.code == 421 || subject == Some("3")
    }

    /// Some servers check the recipient only after the data: an unknown, disabled or full mailbox (RFC 3463).
    fn is_of_mailbox(&self) -> bool {
        let status = self
            .lines
            .first()
            .and_then(|line| line.split(' ').next()?.split_once('.'));
        matches!(status, Some((_, "1.1" | "2.1" | "2.2")))
    }

    /// Gmail's `550 5.4.5`, and Exchange Online's `554 5.2.0` with this name in its text.
    fn is_over_quota(&self) -> bool {
        let is_quota = |line: &String| line.starts_with("5.4.5 ") || line.contains("SubmissionQuotaExceeded");
        self.lines.iter().any(is_quota)
    }

    /// The queue ID that most servers return with an accepted message: `queued as 4F2A…`.
    pub(super) fn queued_as(&self) -> Option<String> {
        let text = self.lines.join(" ");
        let (_, rest) = text.split_once("queued as ")?;
        let id = rest.split_whitespace().next()?;
        Some(id.chars().filter(|symbol| !symbol.is_control()).take(64).collect())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn noise_is_not_a_reply_line() {
        let line = |code, is_last, text: &str| {
            let text = text.to_owned();
            Some(Line { code, is_last, text })
        };
        assert_eq!(Line::parse(b"250 OK"), line(250, true, "OK"));
        assert_eq!(Line::parse(b"250-SIZE 1"), line(250, false, "SIZE 1"));
        assert_eq!(Line::parse(b"354"), line(354, true, ""));
        for noise in [&b""[..], b"25", b"+50 x", b"250x", b"199 x", b"600 x", b"HTTP/1.1 200"] {
            assert_eq!(Line::parse(noise), None);
        }
    }

    #[test]
    fn a_refusal_may_be_temporary_and_the_servers_own_fault() {
        for (code, text, wanted) in [
            (550, "5.1.1 no such mailbox", (Blame::Message, false)),
            (550, "5.4.5 Daily user sending limit exceeded.", (Blame::Busy, false)),
            (552, "5.3.4 too big", (Blame::Gateway, false)),
            (450, "4.2.0 greylisted", (Blame::Message, true)),
            (451, "try again later", (Blame::Message, true)),
            (
                432,
                "4.3.2 Concurrent connections limit exceeded.",
                (Blame::Gateway, true),
            ),
            (421, "closing", (Blame::Gateway, true)),
            (250, "what?", (Blame::Message, false)),
        ] {
            let lines = vec![text.to_owned()];
            let refused = match (Reply { code, lines }).refusal(Blame::Message) {
                AttemptError::Refused { blame, retry_after, .. } => Some((blame, retry_after.is_some())),
                _ => None,
            };
            assert_eq!(refused, Some(wanted), "{code} {text}");
        }
    }

    #[test]
    fn the_name_in_the_queue_is_found() {
        let reply = |text: &str| Reply {
            code: 250,
            lines: vec![text.to_owned()],
        };
        assert_eq!(reply("2.0.0 Ok: queued as 4F2A1").queued_as(), Some("4F2A1".to_owned()));
        assert_eq!(reply("Message accepted").queued_as(), None);
    }

    proptest! {
        #[test]
        fn nothing_makes_it_panic(line in any::<Vec<u8>>()) {
            let _ = Line::parse(&line);
        }
    }
}
