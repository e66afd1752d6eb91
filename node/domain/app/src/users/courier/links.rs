//! Links in emails that answer a login: its user's own, and those of its approvers.
//!
//! A link names its question and is sealed, so nothing is stored for it. The log makes it single-use, and ends it.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::command::{AdvanceApproval, ApprovalStep};
use quorate_core::phone::Shown;
use quorate_core::{
    Channel, ClientId, CodeId, Command, Domain, Portal, Report, Standing, State, Token, TokenId, TokenKind, UserId,
    WaitingLogin, method,
};
use quorate_seal::{Aad, Field, SealError};
use zeroize::Zeroizing;

use super::{Courier, Draft};
use crate::ports::{Message, SendReason, aad};

pub(crate) const LINK: Aad = aad(Field::Link, 0);

/// What a link answers.
#[derive(Encode, Decode)]
pub(crate) enum Link {
    /// The question to a user's own email address.
    #[n(0)]
    Own(#[n(0)] TokenId, #[n(1)] CodeId),
    #[n(1)]
    Approval {
        #[n(0)]
        user: UserId,
        #[n(1)]
        client: ClientId,
        #[n(2)]
        login: CodeId,
        #[n(3)]
        approver: UserId,
    },
}

impl Courier {
    /// Creates a question for an email address, and the email with its link.
    ///
    /// # Errors
    /// [`SealError`] if the address cannot be opened with this node's key.
    pub(crate) fn draft_link(&self, token: &Token, portal: &Portal) -> Result<Draft, SealError> {
        let new = self.question();
        let message = Message {
            id: new.id,
            code: self.url(portal, "link", &Link::Own(token.id, new.id)),
            occasion: SendReason::Link,
            ..self.draft(token, Channel::Email)?.message
        };
        Ok(Draft { new, message })
    }

    /// Wakes the approvers' phones and emails their links, in the background.
    pub(crate) fn announce(&self, state: &State, waiting: &WaitingLogin) {
        // Each mailbox has one vote, and none about its own user's login.
        // An address that is not confirmed can be typed by anyone: entering an approver's must not silence that
        // approver.
        let confirmed = state
            .tokens_of(waiting.user)
            .filter(|token| token.standing != Standing::Unverified);
        let own = confirmed.filter_map(|token| self.mailbox(token));
        let listed = state.user(waiting.user).and_then(|user| user.origin.as_ref());
        let mut barred = Vec::from_iter(own.chain(listed.map(|origin| origin.mail.to_string().into())));
        for approver in waiting.approvers.iter().map(|approver| approver.user) {
            let tokens = method::usable(state.tokens_of(approver), self.deps.now_ms());
            for phone in tokens.iter().filter(|token| token.kind == TokenKind::Push) {
                self.wake(phone);
            }
            let Some(mail) = self.request(state, waiting, approver, &tokens) else {
                continue;
            };
            let is_barred = barred.iter().any(|address| address.eq_ignore_ascii_case(&mail.address));
            barred.push(mail.address.clone());
            let unsent = AdvanceApproval::new(waiting, self.deps.node, ApprovalStep::Unsent(approver));
            tokio::spawn(self.clone().send_or_record((!is_barred).then_some(mail), unsent));
        }
    }

    fn request(
        &self,
        state: &State,
        waiting: &WaitingLogin,
        approver: UserId,
        tokens: &[&Arc<Token>],
    ) -> Option<Message> {
        let (person, shown) = (state.user(approver)?, Shown::of_waiting(state, waiting)?);
        let listed = || person.listed_mail(state).map(|mail| mail.to_owned().into());
        let link = Link::Approval {
            user: waiting.user,
            client: waiting.question.client,
            login: waiting.id,
            approver,
        };
        Some(Message {
            id: CodeId(self.deps.random_id()),
            channel: Channel::Email,
            address: tokens.iter().find_map(|token| self.mailbox(token)).or_else(listed)?,
            code: self.url(state.first_portal()?, "approve", &link),
            lifetime_ms: waiting.expires_ms.saturating_sub(waiting.question.asked_ms),
            user: shown.user,
            domain: Domain::of(person),
            occasion: SendReason::Approval,
            application: shown.application,
            client: shown.client,
            language: person.language().to_owned(),
        })
    }

    async fn send_or_record(self, mail: Option<Message>, unsent: AdvanceApproval) {
        if let Some(mail) = mail
            && self.clone().invite(mail).await != Report::Failed
        {
            return;
        }
        if let Err(error) = self.deps.submit(&Command::AdvanceApproval(unsent)).await {
            tracing::warn!(%error, "an email to an approver was not sent, and that could not be recorded in the audit");
        }
    }

    pub(super) fn mailbox(&self, token: &Token) -> Option<Zeroizing<String>> {
        token.kind.channel().filter(|channel| *channel == Channel::Email)?;
        self.address(token).ok()
    }

    fn url(&self, portal: &Portal, page: &str, link: &Link) -> Zeroizing<String> {
        format!("{}/{page}?key={}", portal.url, self.deps.seal_text(LINK, link)).into()
    }
}
