//! What is answered by link. An email link is a question like a phone's, put to the user's email address.

use crate::{
    method,
    plan::{LoginContext, Plan},
    stored::{
        records::{CodeKind, CodeKinds, Token, TokenKind, User},
        state::State,
    },
};

impl Plan {
    /// A link needs what a phone needs, a challenge that ties it to its login, and a portal to lead to.
    /// Where it can be used, email addresses prove the factors that take it, and are sent no codes.
    pub(super) fn offer_links(&mut self, state: &State, context: &LoginContext<'_>) {
        let may_ask = |user| self.may_ask_phone(context.client, user, state.policy());
        self.mails_links = self.takes(CodeKind::Link)
            && self.has_prompts
            && context.user.is_some_and(may_ask)
            && state.first_portal().is_some();
        if !self.mails_links {
            return;
        }
        self.demands.edit_codes(|codes| {
            for kinds in codes.iter_mut().filter(|kinds| kinds.contains(CodeKind::Link)) {
                *kinds = kinds.with(CodeKinds::of(&[CodeKind::Email]));
            }
        });
    }

    /// The method by which this token proves a factor.
    pub(crate) fn kind_of(&self, token: &Token) -> CodeKind {
        match token.kind.code_kind() {
            CodeKind::Email if self.mails_links => CodeKind::Link,
            kind => kind,
        }
    }

    /// Whether this token is asked a question, in place of giving a code.
    pub(crate) fn questions(&self, token: &Token) -> bool {
        token.kind == TokenKind::Push || self.kind_of(token) == CodeKind::Link
    }
}

/// Whether a phone or a mailbox of this user can be asked to approve a login.
pub fn can_be_asked(state: &State, approver: &User, now_ms: u64) -> bool {
    let usable = method::usable(state.tokens_of(approver.id), now_ms);
    let has = |kind| usable.iter().any(|token| token.kind.code_kind() == kind);
    let has_mail = has(CodeKind::Email) || approver.listed_mail(state).is_some();
    has(CodeKind::Push) || (has_mail && state.first_portal().is_some())
}
