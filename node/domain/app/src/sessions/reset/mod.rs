//! Resetting a forgotten password: name, PIN, new password, second code.
//!
//! The log knows how far a reset has come, and decides each step. The browser has a sealed [`Ticket`], without which
//! the codes are worthless. A reset gives no session.
//!
//! Caveat: the user is looked for and the PIN is sent after the browser has its answer, so that every name takes the
//! same time. If the node dies just then, no PIN arrives, and the user asks again.

mod factor;
mod password;
mod pin;

use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::command::{ResetPassword, ResetStep};
use quorate_core::{Command, ProofDigest, Reset, ResetId, ResetProfile, ResetStage, State, User, limits};
use quorate_seal::{Aad, Field};
use ring::hmac;
use zeroize::Zeroizing;

pub use self::factor::FactorStep;
pub use self::password::ResetPasswordError;
use super::{SessionRefused, Sessions};
use crate::ports::aad;

const TICKET: Aad = aad(Field::PasswordReset, 0);

/// What the browser keeps of a reset, and where its request comes from.
#[derive(Clone)]
pub struct Ticket {
    id: ResetId,
    /// The key of the digests of its codes.
    key: Zeroizing<[u8; 32]>,
    /// The name as it was entered.
    pub name: String,
    /// The new password while it waits for the second code; otherwise empty.
    password: Zeroizing<String>,
    source: IpAddr,
}

/// A reset that can continue, or has reached its end.
pub struct Progress {
    pub reset: Reset,
    pub profile: Arc<ResetProfile>,
    /// Told only once the PIN was right.
    pub user: Option<Arc<User>>,
}

impl Ticket {
    fn digest(&self, code: &str) -> ProofDigest {
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &*self.key), code.as_bytes());
        ProofDigest(*tag.as_ref().first_chunk().expect("invariant: SHA-256 gives 32 bytes"))
    }

    /// Whether this is the code that the reset asks for, so that it may be sent.
    fn is_asked(&self, state: &State, code: &str) -> bool {
        state
            .reset(self.id)
            .is_some_and(|(reset, _)| reset.code == Some(self.digest(code)))
    }
}

impl Sessions {
    /// Begins a reset for a name or email address. Does the same whether or not anyone has it.
    ///
    /// # Errors
    /// [`SessionRefused::Ended`] if the address has reached its limit.
    pub async fn begin_reset(
        self: &Arc<Self>,
        profile: &Arc<ResetProfile>,
        name: &str,
        source: IpAddr,
    ) -> Result<Ticket, SessionRefused> {
        let begun = self.deps.state().resets_from(source, self.now_ms());
        if begun >= profile.per_address + limits::RESET_REFUSALS_RECORDED {
            return Err(SessionRefused::Ended);
        }
        let ticket = self.new_ticket(name, source);
        let state = self.step(&ticket, ResetStep::Begin(profile.id)).await?;
        let (_, profile) = state.reset(ticket.id).ok_or(SessionRefused::Ended)?;
        tokio::spawn(self.clone().send_pin(ticket.clone(), profile.clone()));
        Ok(ticket)
    }

    /// Puts an attempt into the audit that has not passed the CAPTCHA, unless there were too many today.
    pub async fn record_failed_captcha(&self, profile: &ResetProfile, name: &str, source: IpAddr) {
        if self.deps.state().records_failed_captcha(source, self.now_ms()) {
            self.record(&self.new_ticket(name, source), ResetStep::FailCaptcha(profile.id))
                .await;
        }
    }

    fn new_ticket(&self, name: &str, source: IpAddr) -> Ticket {
        let name = name[..name.floor_char_boundary(limits::NAME_BYTES)].replace(char::is_control, " ");
        Ticket {
            id: ResetId(self.deps.random_id()),
            key: Zeroizing::new(self.deps.random()),
            name: name.trim().to_owned(),
            password: Zeroizing::default(),
            source,
        }
    }

    /// How far a reset has come, as a quorum confirms it.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn reset_progress(&self, ticket: &Ticket) -> Result<Progress, SessionRefused> {
        let state = self.confirmed_state().await?;
        let (reset, profile) = state.reset(ticket.id).ok_or(SessionRefused::Ended)?;
        let user = match reset.stage {
            ResetStage::Pin | ResetStage::Done | ResetStage::Stranded => None,
            _ => Some(state.user_of_reset(reset).ok_or(SessionRefused::Ended)?.clone()),
        };
        Ok(Progress {
            reset: *reset,
            profile: profile.clone(),
            user,
        })
    }

    /// Has the PIN checked, or the second code of a user without factors. The progress tells the result.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn enter_reset_code(&self, ticket: &Ticket, typed: &str) -> Result<(), SessionRefused> {
        let digits = Zeroizing::new(typed.replace(|c: char| c.is_whitespace() || c == '-', ""));
        let enter = ResetStep::Enter(ticket.digest(&digits));
        self.step(ticket, enter).await.map(drop)
    }

    /// A ticket as text for a cookie.
    #[must_use]
    pub fn seal_reset(&self, ticket: &Ticket) -> String {
        let content = (ticket.id, &*ticket.key, &ticket.name, ticket.password.as_str());
        self.deps.seal_text(TICKET, &content)
    }

    /// The ticket in the cookie of a request from this address.
    #[must_use]
    pub fn open_reset(&self, cookie: &str, source: IpAddr) -> Option<Ticket> {
        let (id, key, name, password) = self.deps.open_text(TICKET, cookie)?;
        Some(Ticket {
            id,
            key: Zeroizing::new(key),
            name,
            password: Zeroizing::new(password),
            source,
        })
    }

    async fn step(&self, ticket: &Ticket, step: ResetStep) -> Result<Arc<State>, SessionRefused> {
        let command = ResetPassword {
            reset: ticket.id,
            request: self.deps.random_id(),
            name: ticket.name.as_str().into(),
            source: ticket.source,
            node: self.deps.node,
            step,
        };
        self.commit(&Command::ResetPassword(command)).await
    }

    /// A step that only tells what has happened elsewhere.
    async fn record(&self, ticket: &Ticket, step: ResetStep) {
        if let Err(error) = self.step(ticket, step).await {
            tracing::warn!(reset = %ticket.id, %error, "a step of a password reset could not be recorded");
        }
    }
}
