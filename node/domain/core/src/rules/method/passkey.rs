//! Passkeys. No input is ever right: the judging node checks a signature, and the log the signature counter.

use super::{Code, Method, Moment, Use};
use crate::{
    stored::records::{Token, TokenKind, Used},
    values::outcome::Reason,
};

pub(super) struct Passkey;

impl Method for Passkey {
    fn lengths(&self, _kind: TokenKind) -> &'static [usize] {
        &[]
    }

    fn fits(&self, _kind: TokenKind, _code: &Code) -> bool {
        false
    }

    fn find(&self, _token: &Token, _secret: &[u8], _code: &Code, _at: Moment) -> Option<Use> {
        None
    }

    /// A passkey that is synchronised between devices always says 0 (WebAuthn, section 6.1.1).
    fn refuse(&self, token: &Token, used: Use, _at: Moment) -> Option<Reason> {
        let Use::Counter(counter) = used else {
            return Some(Reason::PasskeyInvalid);
        };
        let last = token.used.last().unwrap_or(0);
        (last > 0 && counter <= last).then_some(Reason::PasskeyCopied)
    }

    fn after(&self, token: &Token, used: Use, at: Moment) -> Used {
        super::hotp::Hotp.after(token, used, at)
    }
}
