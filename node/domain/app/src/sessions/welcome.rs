//! Links that lead someone without a factor to a portal, from a login or an invitation.
//!
//! A link only says who is expected: the portal still asks for its factors. It is signed rather than sealed, because
//! users have to type it from a VPN client's dialog. It works until its user has a factor; below level 4, the sign-in
//! that it leads to uses it up.
//!
//! Caveat: the link of a new local user's invitation can also set the first password. Only the mailbox may get it.

use std::sync::Arc;

use data_encoding::BASE32_DNSSEC;
use quorate_core::gate::Remembered;
use quorate_core::{Fingerprint, Level, State, TokenId, TokenKind, User, UserId, plan};
use quorate_seal::{KeyId, KeyRing, constant_time_eq};

use super::{SessionRefused, Sessions};
use crate::limits;

/// A forged link would show the name of a user whose ID is known, and each guess is a request.
const SIGNATURE_BYTES: usize = 8;

/// What a link is signed for.
#[derive(Clone, Copy)]
pub(crate) struct WelcomeLink {
    user: UserId,
    expires_s: u32,
    /// The registration code that it stands and falls with; 0 for none. Not part of the text.
    invitation: TokenId,
}

/// A link that is valid.
pub struct Welcome {
    pub user: Arc<User>,
    /// The invitation, if it lets the user choose a password.
    pub first_password: Option<TokenId>,
    ticket: Fingerprint,
    expires_ms: u64,
}

/// Why a link is not.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum WelcomeRefused {
    #[error("the link has expired")]
    Expired,
    #[error("the link is no longer needed, or was withdrawn, replaced or mistyped")]
    Invalid,
    #[error("no quorum: this node cannot tell whether the link is still valid")]
    NoQuorum,
}

impl WelcomeLink {
    pub(crate) fn new(user: UserId, expires_ms: u64, invitation: TokenId) -> Self {
        let expires_s = u32::try_from(expires_ms / 1000).unwrap_or(u32::MAX);
        Self {
            user,
            expires_s,
            invitation,
        }
    }

    pub(crate) fn of_login(user: UserId, now_ms: u64) -> Self {
        Self::new(user, now_ms + limits::WELCOME_MS, TokenId(0))
    }

    /// The link at the portal with this address.
    pub(crate) fn at(self, url: &str, keys: &KeyRing) -> String {
        let signature = &self.ticket(keys, keys.current_id()).0[..SIGNATURE_BYTES];
        let bytes = [&self.user.0.to_be_bytes()[..], &self.expires_s.to_be_bytes(), signature].concat();
        format!("{url}/welcome/{}", BASE32_DNSSEC.encode(&bytes))
    }

    /// What the last part of a link claims, and its signature.
    fn read(text: &str) -> Option<(Self, [u8; SIGNATURE_BYTES])> {
        let bytes = BASE32_DNSSEC.decode(text.as_bytes()).ok()?;
        let (user, rest) = bytes.split_first_chunk()?;
        let (expires_s, signature) = rest.split_first_chunk()?;
        let link = Self {
            user: UserId(u64::from_be_bytes(*user)),
            expires_s: u32::from_be_bytes(*expires_s),
            invitation: TokenId(0),
        };
        Some((link, signature.try_into().ok()?))
    }

    fn ticket(self, keys: &KeyRing, key: KeyId) -> Fingerprint {
        let rest = [self.expires_s.into(), self.invitation.0].map(u64::to_be_bytes);
        Fingerprint(keys.digest_proof(key, b"link to a portal", self.user.0, rest.as_flattened()))
    }

    /// Also returns the invitation. Previous keys count too, so that a rotation voids no invitations.
    fn signed_ticket(
        self,
        signature: &[u8],
        state: &State,
        keys: &KeyRing,
        now_ms: u64,
    ) -> Option<(Fingerprint, TokenId)> {
        let invitations = state
            .tokens_of(self.user)
            .filter(|token| token.kind == TokenKind::Registration && token.active_at(now_ms))
            .filter(|token| Remembered::RegistrationCode(token).is_valid(state, now_ms));
        let links = invitations
            .map(|token| Self {
                invitation: token.id,
                ..self
            })
            .chain([self]);
        let mut tickets = links.flat_map(|link| keys.ids().map(move |key| (link.ticket(keys, key), link.invitation)));
        tickets.find(|(ticket, _)| constant_time_eq(&ticket.0[..SIGNATURE_BYTES], signature))
    }
}

impl Sessions {
    /// Whom the last part of a link expects. Changes nothing.
    ///
    /// # Errors
    /// [`WelcomeRefused`].
    pub async fn welcome(&self, text: &str) -> Result<Welcome, WelcomeRefused> {
        let (link, signature) = WelcomeLink::read(text).ok_or(WelcomeRefused::Invalid)?;
        let (expires_ms, now_ms) = (u64::from(link.expires_s) * 1000, self.now_ms());
        if expires_ms <= now_ms {
            return Err(WelcomeRefused::Expired);
        }
        let state = self.confirmed_state().await.map_err(|_| WelcomeRefused::NoQuorum)?;
        let ticket = link.signed_ticket(&signature, &state, &self.deps.keys, now_ms);
        let ticket = ticket.filter(|(ticket, _)| !state.is_ticket_spent(*ticket));
        let user = state
            .user(link.user)
            .filter(|user| plan::needs_first_token(&state, user) || plan::is_invited_again(&state, user));
        let ((ticket, invitation), user) = ticket.zip(user.cloned()).ok_or(WelcomeRefused::Invalid)?;
        Ok(Welcome {
            first_password: plan::gives_first_password(&state, &user, invitation, now_ms).then_some(invitation),
            user,
            ticket,
            expires_ms,
        })
    }

    /// Below level 4, uses a link up after its user has signed in, because that has used up its registration code.
    ///
    /// # Errors
    /// [`SessionRefused::Ended`] if another browser was faster.
    pub async fn spend_welcome(&self, welcome: &Welcome) -> Result<(), SessionRefused> {
        match self.deps.state().level() < Level::FOURTH {
            true => self.spend_ticket(welcome.ticket, welcome.expires_ms).await,
            false => Ok(()),
        }
    }
}
