//! Exports. These changes modify nothing: they are in the log so that the export is authorised and audited there before
//! anyone receives the data.

use minicbor::{Decode, Encode};
use quorate_message::utc;

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, token::owner},
    stored::{permissions::Permission, state::State},
    values::{
        ids::{Revision, TokenId, UserId},
        level::{Level, LevelRule},
        outcome::Refusal,
    },
};

/// Exports a user, with the addresses that codes are sent to.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ExportUser {
    #[n(0)]
    pub user: UserId,
}

/// Exports the verifier of a user's local password.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ExportPassword {
    #[n(0)]
    pub user: UserId,
}

/// Exports the secret of a token.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ExportToken {
    #[n(0)]
    pub token: TokenId,
}

/// Exports the evidence for a period, in ms since 1970.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ExportEvidence {
    #[n(0)]
    pub since_ms: u64,
    #[n(1)]
    pub until_ms: u64,
}

impl Decide for ExportUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ExportUser, Permission::ExportUsers)
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        of_user(state, self.user)
    }
}

impl Decide for ExportPassword {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ExportPassword, Permission::ExportSecrets).of(self.user)
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        of_user(state, self.user)
    }
}

impl Decide for ExportToken {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::ExportToken, Permission::ExportSecrets).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let token = state.token(self.token).ok_or(Refusal::NotFound)?;
        Ok(Effect::of_token(token, Vec::new()))
    }
}

impl Decide for ExportEvidence {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ExportEvidence, Permission::ReadAudit)
    }

    fn decide(&self, _: &State, _: Revision) -> Result<Effect, Refusal> {
        let period = format!("{} – {}", utc(self.since_ms), utc(self.until_ms));
        Ok(Effect::new(Object::Audit, period, Vec::new()))
    }

    fn required_level(&self) -> Level {
        LevelRule::AuditedEvidence.level()
    }
}

fn of_user(state: &State, id: UserId) -> Result<Effect, Refusal> {
    let user = state.user(id).ok_or(Refusal::NotFound)?;
    Ok(Effect::of_user(user, Vec::new()))
}
