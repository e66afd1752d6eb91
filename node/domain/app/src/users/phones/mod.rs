//! Requests of phones: enrolling, waiting for questions, and answering them.
//!
//! Anyone can send these requests. A phone is authenticated by its signature. Callers that are not known or whose
//! signature is wrong all get the same answer after the same work, with a delay if there are many, and nothing is
//! written to the log for them.
//!
//! Caveat: someone who can read inside TLS can repeat a request to wait for questions for up to a minute, and sees the
//! question that is open at that time. This uses nothing up, and no answer can be forged from it.

mod scan;
mod signature;
mod wake;

use std::net::IpAddr;
use std::sync::Arc;

use data_encoding::HEXLOWER;
use parking_lot::Mutex;
use quorate_core::command::{AdvanceApproval, AnswerQuestion, ApprovalStep, EnrolPhone};
use quorate_core::method::Code;
use quorate_core::phone::{self, Shown};
use quorate_core::{
    ClientId, Command, Fingerprint, Level, Outcome, PhoneAnswer, Refusal, Stamp, Standing, Token, TokenId, TokenKind,
    decide, site_of,
};
use quorate_pacing::Buckets;
use quorate_seal::{Field, constant_time_eq, enrolment_proof};
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep, timeout_at};
use zeroize::Zeroizing;

pub(crate) use self::{scan::qr_link, wake::wake};
use crate::clients::budget::Budgets;
use crate::limits;
use crate::ports::{Deps, ProposeError, aad};
use crate::users::courier::Courier;
use crate::users::phones::signature::{PHONE_KEY_BYTES, has_phone_signed};

/// Handles the requests of phones on one node.
pub struct Phones {
    deps: Deps,
    courier: Courier,
    /// Places for phones that wait for a question.
    listening: Semaphore,
    /// Budgets for unknown callers, before their answers are delayed.
    strangers: Mutex<Budgets>,
    subscribing: Mutex<Buckets<TokenId>>,
}

/// A request to enrol a phone.
pub struct PhoneToEnrol {
    pub phone: TokenId,
    /// Its public key, a point on P-256.
    pub key: Vec<u8>,
    /// Proves that the phone has the enrolment secret: [`enrolment_proof`].
    pub proof: Vec<u8>,
    /// Signature over the same text with the new key.
    pub signature: Vec<u8>,
}

/// An answer to a question, signed together with everything that the phone displayed.
pub struct SignedAnswer {
    pub phone: TokenId,
    pub shown: Shown,
    pub is_approved: bool,
    /// The number that the user entered, or [`phone::REPORT`] with a denial; empty if none.
    pub number: Zeroizing<String>,
    pub signature: Vec<u8>,
}

/// Why a phone's request fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PhoneRefused {
    /// The phone is not known, did not sign this, or is no longer active.
    #[error("the signature does not belong to an active phone")]
    Stranger,
    /// The question no longer exists, has been replaced, or already has another answer.
    #[error("this question is no longer open")]
    Over,
    /// The QR code belongs to another user's login, or another phone was first.
    #[error("this QR code is not for this phone")]
    OfAnother,
    /// The subscription's push service is not allowed, or its keys do not belong together.
    #[error("this subscription cannot be used")]
    NotServed,
    /// The phone or its user has reached a limit.
    #[error("this was asked too often")]
    TooOften,
    /// The cluster did not accept the command.
    #[error(transparent)]
    Cluster(#[from] ProposeError),
}

impl Phones {
    #[must_use]
    pub fn new(deps: &Deps) -> Self {
        Self {
            deps: deps.clone(),
            courier: Courier::new(deps),
            listening: Semaphore::new(limits::PHONES_LISTENING),
            strangers: Mutex::default(),
            subscribing: Mutex::new(Buckets::new(limits::SUBSCRIBING, limits::BUDGETS)),
        }
    }

    /// Activates a phone. The same phone can repeat the request if it did not get the answer.
    ///
    /// # Errors
    /// [`PhoneRefused`].
    pub async fn enrol(&self, asked: PhoneToEnrol, source: IpAddr) -> Result<(), PhoneRefused> {
        let text = phone::enrols(asked.phone, &HEXLOWER.encode(&asked.key));
        let token = self.phone(asked.phone);
        let secret = token.as_ref().and_then(|token| self.deps.open_token(token).ok());
        let signs =
            asked.key.len() == PHONE_KEY_BYTES && has_phone_signed(Some(&asked.key), text.as_bytes(), &asked.signature);
        let expected = enrolment_proof(secret.as_ref().map_or(&[], |secret| secret), text.as_bytes());
        let has_secret = constant_time_eq(&expected, &asked.proof);
        let (Some(token), Some(secret), true) = (token, secret, signs) else {
            return Err(self.stranger(source).await);
        };
        match token.standing {
            Standing::Unverified if has_secret => self.put_in_use(&token, &asked.key).await,
            Standing::Enabled if secret.starts_with(&asked.key) => Ok(()),
            _ => Err(self.stranger(source).await),
        }
    }

    async fn put_in_use(&self, token: &Token, key: &[u8]) -> Result<(), PhoneRefused> {
        let command = Command::EnrolPhone(EnrolPhone {
            request: Fingerprint(self.deps.random()),
            token: token.id,
            token_revision: token.revision,
            key: self.deps.seal(aad(Field::TokenSecret, token.id.0), key).into(),
            node: self.deps.node,
        });
        self.submit(&command).await
    }

    /// The token of a phone that asks whether there is a question for it. `at_ms` is the phone's time in ms since 1970.
    ///
    /// # Errors
    /// [`PhoneRefused::Stranger`].
    pub async fn recognise(
        &self,
        (id, at_ms): (TokenId, u64),
        signature: &[u8],
        source: IpAddr,
    ) -> Result<Arc<Token>, PhoneRefused> {
        self.recognise_by((id, at_ms), &phone::listens(id, at_ms), signature, source)
            .await
    }

    /// The same for a phone that has signed another text with this time in it.
    ///
    /// # Errors
    /// [`PhoneRefused::Stranger`].
    pub async fn recognise_by(
        &self,
        (id, at_ms): (TokenId, u64),
        text: &str,
        signature: &[u8],
        source: IpAddr,
    ) -> Result<Arc<Token>, PhoneRefused> {
        let is_young = self.deps.now_ms().abs_diff(at_ms) <= limits::PHONE_CLOCK.as_millis() as u64;
        let signed = self.signer(id, text, signature);
        match signed.filter(|_| is_young) {
            Some(token) => Ok(token),
            None => Err(self.stranger(source).await),
        }
    }

    /// Waits until this node knows all that was decided. A phone that has just enrolled, or was woken, may ask
    /// another node than the one that knew first. Without a quorum it continues with what it has.
    pub async fn catch_up(&self) {
        let _ = self.deps.replica.barrier(Instant::now() + limits::PHONE_RESERVE).await;
    }

    /// The name of a phone's user.
    #[must_use]
    pub fn owner(&self, phone: &Token) -> String {
        let state = self.deps.state();
        state.user(phone.user).map(|it| it.name.to_string()).unwrap_or_default()
    }

    /// Waits for a question to the phone and returns it, or `None` once `patience` has passed.
    pub async fn next_question(&self, phone: &Token, patience: Instant) -> Option<Shown> {
        // If too many phones are waiting already, answer at once; the phone asks again.
        let place = self.listening.try_acquire();
        let patience = if place.is_ok() { patience } else { Instant::now() };
        let mut applied = self.deps.replica.applied();
        loop {
            applied.mark_unchanged();
            if let Some(shown) = self.open_question(phone).or_else(|| self.open_approval(phone)) {
                return Some(shown);
            }
            if !matches!(timeout_at(patience, applied.changed()).await, Ok(Ok(()))) {
                return None;
            }
        }
    }

    /// The question that the phone can still answer.
    fn open_question(&self, token: &Token) -> Option<Shown> {
        let state = self.deps.state();
        let shown = Shown::of(&state, token)?;
        let now_ms = state.stamp().ms.max(self.deps.now_ms());
        let answer = state.phone_says(token.id, shown.question, now_ms);
        // A thief approves at once on a stolen phone, and the owner must still see the login.
        (answer.is_none() || state.may_still_report(token, now_ms)).then_some(shown)
    }

    /// Records the phone's answer, once. Approving with a number other than the one that the login displays counts as a
    /// denial.
    ///
    /// # Errors
    /// [`PhoneRefused`].
    pub async fn answer(&self, said: SignedAnswer, source: IpAddr) -> Result<PhoneAnswer, PhoneRefused> {
        let text = said.shown.answered(said.phone, said.is_approved, &said.number);
        let Some(token) = self.signer(said.phone, &text, &said.signature) else {
            return Err(self.stranger(source).await);
        };
        if said.shown.is_approval {
            return self.approve(&token, &said, source).await;
        }
        let state = self.deps.state();
        let sent = state.sent_code(token.id).filter(|sent| sent.id == said.shown.question);
        let sent = sent.filter(|_| Shown::of(&state, &token).as_ref() == Some(&said.shown));
        let sent = sent.ok_or(PhoneRefused::Over)?;
        let number = self.courier.open_verifier(sent).map_err(|_| PhoneRefused::Over)?;
        let is_right = !said.shown.is_numbered || constant_time_eq(&number, &Code::read(said.number.as_bytes()));
        let answer = match (said.is_approved, is_right) {
            (false, _) if *said.number == phone::REPORT && state.level() >= Level::SECOND => PhoneAnswer::Reported,
            (false, _) => PhoneAnswer::Denied,
            (true, true) => PhoneAnswer::Approved,
            (true, false) => PhoneAnswer::WrongNumber,
        };
        let command = Command::AnswerQuestion(AnswerQuestion {
            token: token.id,
            token_revision: token.revision,
            code: sent.id,
            answer,
            node: self.deps.node,
        });
        self.submit(&command).await.map(|()| answer)
    }

    /// The oldest login of someone else that waits for the approval of the phone's owner.
    fn open_approval(&self, phone: &Token) -> Option<Shown> {
        let state = self.deps.state();
        let now_ms = state.stamp().ms.max(self.deps.now_ms());
        let open = state
            .logins_put_to(phone.user)
            .filter(|waiting| waiting.asks(&state, phone.user, now_ms));
        Shown::of_waiting(&state, open.min_by_key(|waiting| waiting.question.asked_ms)?)
    }

    async fn approve(&self, phone: &Token, said: &SignedAnswer, source: IpAddr) -> Result<PhoneAnswer, PhoneRefused> {
        let state = self.deps.state();
        let shown = state
            .logins_put_to(phone.user)
            .find(|waiting| Shown::of_waiting(&state, waiting).as_ref() == Some(&said.shown));
        let approves = said.is_approved;
        let step = ApprovalStep::Answer {
            approver: phone.user,
            approves,
            phone: Some((phone.id, phone.revision)),
            source,
        };
        let advance = AdvanceApproval::new(shown.ok_or(PhoneRefused::Over)?, self.deps.node, step);
        self.submit(&Command::AdvanceApproval(advance)).await?;
        match approves {
            true => Ok(PhoneAnswer::Approved),
            false => Ok(PhoneAnswer::Denied),
        }
    }

    /// The phone, if it is active and has signed this text.
    fn signer(&self, id: TokenId, text: &str, signature: &[u8]) -> Option<Arc<Token>> {
        let token = self.phone(id).filter(|token| token.active_at(self.deps.now_ms()));
        let key = token.as_ref().and_then(|token| self.deps.open_token(token).ok());
        let key = key.as_ref().and_then(|key| key.get(..PHONE_KEY_BYTES));
        let signed = has_phone_signed(key, text.as_bytes(), signature);
        token.filter(|_| signed)
    }

    fn phone(&self, id: TokenId) -> Option<Arc<Token>> {
        let state = self.deps.state();
        state.token(id).filter(|token| token.kind == TokenKind::Push).cloned()
    }

    /// Proposes a command unless the local state already refuses it, then waits until the local state includes it.
    async fn submit(&self, command: &Command) -> Result<(), PhoneRefused> {
        let (state, ms) = (self.deps.state(), self.deps.now_ms());
        match decide(&state, Stamp { ms }, command) {
            Ok(decided) if decided.events.is_empty() => return Ok(()),
            Ok(_) => (),
            Err(Refusal::SendLimit) => return Err(PhoneRefused::TooOften),
            Err(_) => return Err(PhoneRefused::Over),
        }
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        let proposed = self.courier.propose_and_notify(command, deadline).await?;
        match proposed.outcome {
            Outcome::Done { .. } | Outcome::Queued { .. } => {
                // Later requests to this node should see the change. It is committed even if this wait times out.
                let _ = self.deps.replica.wait_applied(proposed.index, deadline).await;
                Ok(())
            }
            Outcome::Refused(Refusal::LimitReached) => Err(ProposeError::Overloaded.into()),
            _ => Err(PhoneRefused::Over),
        }
    }

    /// The answer for all unknown callers, delayed if many come from the same site. Known phones never share this
    /// delay.
    async fn stranger(&self, source: IpAddr) -> PhoneRefused {
        let now_ms = self.deps.now_ms();
        if !self.strangers.lock().take((ClientId(0), site_of(source)), now_ms) {
            sleep(limits::STRANGER_DELAY).await;
        }
        PhoneRefused::Stranger
    }
}
