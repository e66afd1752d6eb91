//! CAPTCHAs in front of public forms: a proof of work that the cluster checks, or reCAPTCHA.
//!
//! A puzzle is sealed, not stored. Its proof is a number for which the first 32 bits of PBKDF2-HMAC-SHA-256(puzzle,
//! number) are a multiple of the profile's effort. Only a right proof reaches the log, which spends its puzzle.
//!
//! Caveat: work makes each request cost something. It does not tell humans from programs, so every other limit stays.

use std::net::IpAddr;

use async_trait::async_trait;
use quorate_core::command::SpendTicket;
use quorate_core::{Captcha, CaptchaKind, CaptchaSettings, Command, Fingerprint};
use quorate_seal::Field;
use ring::pbkdf2;

use super::{SessionRefused, Sessions};
use crate::cluster::aad::secret_aad;
use crate::limits;
use crate::ports::aad;

/// What a browser works on.
pub struct Puzzle {
    pub text: String,
    pub effort: u32,
}

/// What came with a form.
pub struct CaptchaAnswer<'a> {
    /// `PUZZLE.NUMBER`, or the token of reCAPTCHA.
    pub text: &'a str,
    pub source: IpAddr,
    /// The name under which the form was sent, without a port.
    pub host: &'a str,
}

/// Why a form must not be processed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CaptchaRefused {
    #[error("the answer to the CAPTCHA is missing, wrong, expired or used")]
    Failed,
    #[error("the answer to the CAPTCHA cannot be checked now")]
    Unavailable,
}

/// Port for asking reCAPTCHA, which accepts each token once.
#[async_trait]
pub trait Recaptcha: Send + Sync + 'static {
    /// `None` if there is no verdict; the adapter logs why.
    async fn verify(
        &self,
        profile: &CaptchaSettings,
        secret_key: &[u8],
        answer: &CaptchaAnswer<'_>,
    ) -> Option<RecaptchaVerdict>;
}

/// What reCAPTCHA says about a token.
pub struct RecaptchaVerdict {
    pub is_valid: bool,
    /// Where it was obtained.
    pub host: String,
    /// Only from version 3, like the score.
    pub action: String,
    /// From 0 for a program to 1 for a human.
    pub score: f64,
}

impl RecaptchaVerdict {
    /// What our pages obtain tokens for.
    pub const ACTION: &str = "quorate";

    /// The same keys may serve other sites and forms, whose tokens do not count here.
    fn passes(&self, profile: &CaptchaSettings, host: &str) -> bool {
        let scores = self.action == Self::ACTION && self.score >= f64::from(profile.min_score_percent) / 100.0;
        self.is_valid && self.host.eq_ignore_ascii_case(host) && (scores || profile.kind == CaptchaKind::RecaptchaV2)
    }
}

impl Sessions {
    /// A new puzzle of this profile.
    #[must_use]
    pub fn puzzle(&self, captcha: &Captcha) -> Puzzle {
        let content = (Fingerprint(self.deps.random()), self.now_ms() + limits::PUZZLE_MS);
        Puzzle {
            text: self.deps.seal_text(aad(Field::CaptchaPuzzle, captcha.id.0), &content),
            effort: captcha.effort,
        }
    }

    /// Checks an answer and uses it up.
    ///
    /// # Errors
    /// [`CaptchaRefused`].
    pub async fn pass_captcha(
        &self,
        captcha: &Captcha,
        answer: CaptchaAnswer<'_>,
        recaptcha: &dyn Recaptcha,
    ) -> Result<(), CaptchaRefused> {
        if !(1..=limits::CAPTCHA_ANSWER_BYTES).contains(&answer.text.len()) {
            return Err(CaptchaRefused::Failed);
        }
        if captcha.kind == CaptchaKind::BuiltIn {
            let (ticket, expires_ms) = self.solved(captcha, answer.text).ok_or(CaptchaRefused::Failed)?;
            let spent = self.spend_ticket(ticket, expires_ms).await;
            return spent.map_err(|refused| match refused {
                SessionRefused::Ended => CaptchaRefused::Failed,
                SessionRefused::NoQuorum => CaptchaRefused::Unavailable,
            });
        }
        let aad = secret_aad(captcha.id);
        let secret_key = self.deps.keys.open(aad, captcha.secret_key.as_bytes());
        let secret_key = secret_key.map_err(|_| CaptchaRefused::Unavailable)?;
        match recaptcha.verify(&captcha.settings, &secret_key, &answer).await {
            Some(verdict) if verdict.passes(&captcha.settings, answer.host) => Ok(()),
            Some(_) => Err(CaptchaRefused::Failed),
            None => Err(CaptchaRefused::Unavailable),
        }
    }

    /// The ticket of a puzzle and its end, if this is a proof for it.
    fn solved(&self, captcha: &Captcha, answer: &str) -> Option<(Fingerprint, u64)> {
        let (puzzle, number) = answer.split_once('.')?;
        let content = self.deps.open_text(aad(Field::CaptchaPuzzle, captcha.id.0), puzzle)?;
        let mut bits = [0; 4];
        pbkdf2::derive(
            pbkdf2::PBKDF2_HMAC_SHA256,
            limits::PUZZLE_ROUNDS,
            number.as_bytes(),
            puzzle.as_bytes(),
            &mut bits,
        );
        u32::from_be_bytes(bits)
            .is_multiple_of(captcha.effort)
            .then_some(content)
    }

    pub(super) async fn spend_ticket(&self, ticket: Fingerprint, expires_ms: u64) -> Result<(), SessionRefused> {
        // Looking first keeps replays out of the log.
        if expires_ms <= self.now_ms() || self.deps.state().is_ticket_spent(ticket) {
            return Err(SessionRefused::Ended);
        }
        let spend = SpendTicket {
            ticket,
            request: self.deps.random_id(),
            expires_ms,
        };
        self.commit(&Command::SpendTicket(spend)).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::{CaptchaId, NodeId};

    use super::*;
    use crate::testing::{ROOT, World};

    #[tokio::test]
    async fn a_proof_takes_work_and_counts_for_one_profile_and_a_while() {
        let world = World::current();
        let settings = CaptchaSettings {
            name: "work".into(),
            effort: 100,
            ..CaptchaSettings::default()
        };
        let created = world.admin.configured.create::<CaptchaId>(ROOT, settings);
        let captcha = created.await.unwrap();
        let sessions = world.sessions_at(NodeId(1));
        let puzzle = sessions.puzzle(&captcha).text;
        let mut tries = (0..).map(|number| format!("{puzzle}.{number}"));
        let mut first_tries = tries.clone().take(9);
        assert!(first_tries.any(|one| sessions.solved(&captcha, &one).is_none()));
        let proof = tries.find(|one| sessions.solved(&captcha, one).is_some()).unwrap();
        let other = Captcha {
            id: CaptchaId(1),
            ..Captcha::clone(&captcha)
        };
        assert_eq!(sessions.solved(&other, &proof), None);
        let (ticket, expires_ms) = sessions.solved(&captcha, &proof).unwrap();
        world.clock.advance_ms(limits::PUZZLE_MS);
        assert_eq!(
            sessions.spend_ticket(ticket, expires_ms).await,
            Err(SessionRefused::Ended)
        );
    }
}
