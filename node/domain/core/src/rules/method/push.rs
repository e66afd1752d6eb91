//! Phones that are asked whether a login is their user's. No input is ever right. What is used up is the question, once
//! it was approved, and only by the login that asked it.

use super::{Code, Method, Moment, Use, sent};
use crate::{
    stored::records::{Token, TokenKind, Used},
    values::outcome::Reason,
};

pub(super) const PHONE: Asked = Asked {
    unanswered: Reason::PhoneSilent,
};

/// An email link is the same question, put to a mailbox.
pub(super) const LINK: Asked = Asked {
    unanswered: Reason::LinkUnopened,
};

pub(super) struct Asked {
    unanswered: Reason,
}

impl Method for Asked {
    fn lengths(&self, _kind: TokenKind) -> &'static [usize] {
        &[]
    }

    fn fits(&self, _kind: TokenKind, _code: &Code) -> bool {
        false
    }

    fn find(&self, _token: &Token, _secret: &[u8], _code: &Code, _at: Moment) -> Option<Use> {
        None
    }

    fn refuse(&self, token: &Token, used: Use, at: Moment) -> Option<Reason> {
        let refused = sent::Sent.refuse(token, used, at);
        refused.or((!at.is_approved).then_some(self.unanswered))
    }

    fn after(&self, token: &Token, _used: Use, _at: Moment) -> Used {
        super::reusable::once_more(token.used)
    }
}
