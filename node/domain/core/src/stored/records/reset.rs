use minicbor::{Decode, Encode};

use crate::{
    limits,
    stored::{
        configured::ResetProfileId,
        records::{Token, User},
    },
    values::ids::{ProofDigest, Revision, TokenId, UserId},
};

/// One attempt to reset a password. It looks the same whether or not anyone has the name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Reset {
    /// The profile, and its revision at the beginning.
    #[n(0)]
    pub profile: (ResetProfileId, Revision),
    /// Whom the PIN was sent to, if anyone.
    #[n(1)]
    pub claim: Option<ResetClaim>,
    /// How far it has come.
    #[n(2)]
    pub stage: ResetStage,
    /// The digest of the code that is asked for. Its key is in the sealed cookie of the browser, and nowhere else.
    #[n(3)]
    pub code: Option<ProofDigest>,
    /// How many tries this stage has left.
    #[n(4)]
    pub tries_left: u8,
    /// The end of this stage, in ms since 1970.
    #[n(5)]
    pub until_ms: u64,
    /// The last step, so that a repeated proposal costs no second try.
    #[n(6)]
    pub request: u64,
    /// The token that was proven, whose origin the new password inherits. None below level 5.
    #[n(7)]
    pub factor: Option<TokenId>,
}

/// Where the codes of a reset are sent.
#[derive(Debug, Clone, Copy)]
pub enum ResetAddress<'a> {
    /// To the address that is sealed in this token.
    Token(&'a Token),
    /// To this address, as the directory spells it.
    Listed(&'a str),
}

/// The user of a reset, and what must not change meanwhile.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct ResetClaim {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    password_revision: Revision,
    #[n(2)]
    epoch: u32,
}

impl ResetClaim {
    pub fn of(user: &User) -> Self {
        ResetClaim {
            user: user.id,
            password_revision: user.password_revision,
            epoch: user.epoch,
        }
    }
}

/// What a reset waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum ResetStage {
    /// The PIN.
    #[n(0)]
    Pin,
    /// A new password.
    #[n(1)]
    Password,
    /// A login through [`crate::ClientId::RESET`].
    #[n(2)]
    Factor,
    /// A second code, sent to a user without factors.
    #[n(3)]
    Code,
    /// Nothing is left to prove, and the password can be written.
    #[n(4)]
    Proven {
        /// Whether a factor was proven, or only a second code.
        #[n(0)]
        by_factor: bool,
    },
    /// The password is changed.
    #[n(5)]
    Done,
    /// The PIN was right, but the user has no factor that can follow it.
    #[n(6)]
    Stranded,
}

impl Reset {
    /// The same reset at the beginning of a stage, which lasts so many seconds.
    pub(crate) fn entering(self, stage: ResetStage, now_ms: u64, lasts_s: u32) -> Reset {
        let tries_left = match stage {
            ResetStage::Pin | ResetStage::Factor | ResetStage::Code => limits::RESET_CODE_TRIES,
            ResetStage::Password | ResetStage::Proven { .. } => limits::RESET_PASSWORD_TRIES,
            ResetStage::Done | ResetStage::Stranded => 0,
        };
        let until_ms = now_ms.saturating_add(u64::from(lasts_s) * 1_000);
        Reset {
            stage,
            code: None,
            tries_left,
            until_ms,
            ..self
        }
    }

    pub(crate) fn tried(self) -> Reset {
        Reset {
            tries_left: self.tries_left.saturating_sub(1),
            ..self
        }
    }

    /// Whether its stage has time and tries left.
    pub fn is_open_at(&self, now_ms: u64) -> bool {
        self.tries_left > 0 && now_ms < self.until_ms
    }
}
