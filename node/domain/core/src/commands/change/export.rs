//! Exports. These changes modify nothing: they are in the log so that the export is authorised and audited there before
//! anyone receives the data.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{Decide, Effect, Terms, token::owner},
    stored::{permissions::Permission, state::State},
    values::{
        ids::{Revision, TokenId, UserId},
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

fn of_user(state: &State, id: UserId) -> Result<Effect, Refusal> {
    let user = state.user(id).ok_or(Refusal::NotFound)?;
    Ok(Effect::of_user(user, Vec::new()))
}
