//! Exporting users and tokens to another product or another cluster.
//!
//! The log first authorises and audits the export, with one record for each user, password and token. Only then are
//! secrets opened. If the log does not answer, nothing is exported.

use std::collections::BTreeSet;
use std::sync::Arc;

use quorate_core::change::{ExportEvidence, ExportPassword, ExportToken, ExportUser};
use quorate_core::{
    Actor, Change, Channel, LevelRule, Permission, Standing, State, Token, TokenId, TokenKind, User, UserId, UserName,
};
use quorate_seal::{Field, PasswordVerifier};
use zeroize::Zeroizing;

use super::Listings;
use crate::administer::AdminError;
use crate::limits;

/// An exported user.
pub struct UserExportRow {
    pub user: Arc<User>,
    /// The user's email address: from the directory, or else where codes are sent.
    pub mail: Option<ExportedAddress>,
    /// The user's phone number, found in the same way.
    pub mobile: Option<ExportedAddress>,
    /// The verifier of the local password, if it was requested and another product can use it. Never one that wraps
    /// another product's hash.
    pub verifier: Option<PasswordVerifier>,
}

/// An exported email address or phone number.
pub struct ExportedAddress {
    pub text: Zeroizing<String>,
    /// Whether the user entered it after a login with only the password.
    pub is_self_enrolled: bool,
}

/// An exported token.
pub struct TokenExportRow {
    pub token: Arc<Token>,
    pub owner: Option<Arc<User>>,
    /// The seed. For a YubiKey: the AES key, followed by the private ID.
    pub secret: Zeroizing<Vec<u8>>,
}

/// One page of exported tokens.
pub struct TokenExportPage {
    pub tokens: Vec<TokenExportRow>,
    /// Tokens that were left out: suspended ones, and those whose secret no other product can use (addresses and
    /// verifiers of codes).
    pub left_out: usize,
    /// The last token that was looked at, if there are more.
    pub next: Option<TokenId>,
}

impl Listings {
    /// Exports users in the order of their names, at most [`limits::EXPORTED_PER_COMMAND`].
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn export_users(
        &self,
        actor: Actor,
        after: Option<&UserName>,
        with_passwords: bool,
    ) -> Result<Vec<UserExportRow>, AdminError> {
        let state = self.submitter.state();
        let users = Vec::from_iter(state.users_after(after).take(limits::EXPORTED_PER_COMMAND).cloned());
        let mut changes = Vec::with_capacity(users.len());
        for user in &users {
            changes.push(Change::ExportUser(ExportUser { user: user.id }));
            if with_passwords && has_own_verifier(user) {
                changes.push(Change::ExportPassword(ExportPassword { user: user.id }));
            }
        }
        self.record_export(actor, changes).await?;
        let taken = users
            .into_iter()
            .map(|user| self.taken_user(&state, user, with_passwords));
        taken.collect()
    }

    /// Exports tokens whose secret another product can use, in the order of their IDs: those of one user, or all tokens
    /// including unassigned ones.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn export_tokens(
        &self,
        actor: Actor,
        of: Option<UserId>,
        after: Option<TokenId>,
    ) -> Result<TokenExportPage, AdminError> {
        let state = self.submitter.state();
        let mut all = state
            .tokens_after(after)
            .filter(|token| of.is_none_or(|user| token.user == user));
        let seen: Vec<Arc<Token>> = all.by_ref().take(limits::EXPORTED_PER_COMMAND).cloned().collect();
        let more = all.next().is_some();
        let next = seen.last().map(|token| token.id).filter(|_| more);
        let looked_at = seen.len();
        let found: Vec<Arc<Token>> = seen.into_iter().filter(|token| is_exportable(token)).collect();
        let changes = found
            .iter()
            .map(|token| Change::ExportToken(ExportToken { token: token.id }));
        self.record_export(actor, changes.collect()).await?;
        let left_out = looked_at - found.len();
        let taken = found.into_iter().map(|token| {
            Ok(TokenExportRow {
                secret: self.submitter.open(Field::TokenSecret, token.id.0, &token.secret)?,
                owner: state.user(token.user).cloned(),
                token,
            })
        });
        Ok(TokenExportPage {
            tokens: taken.collect::<Result<_, AdminError>>()?,
            left_out,
            next,
        })
    }

    /// Authorises and audits the export of a list that names these users. It must not be handed out otherwise.
    /// Lesser staff leave no records, as when they read the list: with one for each user, they could flood the audit.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn export_list(&self, actor: Actor, users: BTreeSet<UserId>) -> Result<(), AdminError> {
        self.submitter.permit(actor, Permission::ReadUsers)?;
        if actor.permit(&self.submitter.state(), Permission::ExportUsers).is_err() {
            tracing::info!(actor = %crate::actor_id(actor), users = users.len(), "exporting a list");
            return Ok(());
        }
        for users in Vec::from_iter(users).chunks(limits::EXPORTED_PER_COMMAND) {
            let changes = users.iter().map(|&user| Change::ExportUser(ExportUser { user }));
            self.record_export(actor, changes.collect()).await?;
        }
        Ok(())
    }

    /// Audits an export of the evidence for this period, from level 6. It must not be handed out otherwise.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn export_evidence(&self, actor: Actor, since_ms: u64, until_ms: u64) -> Result<(), AdminError> {
        if !self.submitter.state().level().has(LevelRule::AuditedEvidence) {
            return Ok(());
        }
        let change = Change::ExportEvidence(ExportEvidence { since_ms, until_ms });
        self.record_export(actor, vec![change]).await
    }

    async fn record_export(&self, actor: Actor, changes: Vec<Change>) -> Result<(), AdminError> {
        match changes.is_empty() {
            true => Ok(()),
            false => self.submitter.administer(actor, changes).await,
        }
    }

    fn taken_user(&self, state: &State, user: Arc<User>, with_passwords: bool) -> Result<UserExportRow, AdminError> {
        let said = |text: &str| {
            (!text.is_empty()).then(|| ExportedAddress {
                text: Zeroizing::new(text.to_owned()),
                is_self_enrolled: false,
            })
        };
        let origin = user.origin.as_deref();
        let mail = match origin.and_then(|origin| said(&origin.mail)) {
            Some(mail) => Some(mail),
            None => self.address_of(state, user.id, |channel| channel == Channel::Email)?,
        };
        let mobile = match origin.and_then(|origin| said(&origin.mobile)) {
            Some(mobile) => Some(mobile),
            None => self.address_of(state, user.id, |channel| channel != Channel::Email)?,
        };
        let is_exported = with_passwords && has_own_verifier(&user);
        let verifier = match user.password.as_ref().filter(|_| is_exported) {
            Some(sealed) => Some(self.submitter.open(Field::UserPassword, user.id.0, sealed)?),
            None => None,
        };
        let verifier = verifier.map(|bytes| PasswordVerifier::decode(&bytes));
        Ok(UserExportRow {
            verifier: verifier
                .transpose()
                .map_err(|_| quorate_seal::SealError::NotAuthentic)?,
            user,
            mail,
            mobile,
        })
    }

    /// The address of a token with a matching channel, if possible a verified one. An import may send codes there, so it
    /// is never that of a disabled, lost or expired token.
    fn address_of(
        &self,
        state: &State,
        user: UserId,
        is_wanted: impl Fn(Channel) -> bool,
    ) -> Result<Option<ExportedAddress>, AdminError> {
        let sent = |token: &&Arc<Token>| matches!(token.kind, TokenKind::Sent { channel } if is_wanted(channel));
        let is_withdrawn = |token: &Token| {
            matches!(token.standing, Standing::Disabled | Standing::Lost) || token.expired_at(state.stamp().ms)
        };
        let tokens = state.tokens_of(user).filter(sent).filter(|token| !is_withdrawn(token));
        let Some(token) = tokens.min_by_key(|token| token.standing == Standing::Unverified) else {
            return Ok(None);
        };
        let address = self.submitter.open(Field::TokenSecret, token.id.0, &token.secret)?;
        Ok(Some(ExportedAddress {
            text: Zeroizing::new(String::from_utf8_lossy(&address).into_owned()),
            is_self_enrolled: token.ceiling.is_some(),
        }))
    }
}

/// Suspended tokens are left out: nobody knows which of their codes were used, so another product would accept old
/// ones.
fn is_exportable(token: &Token) -> bool {
    token.kind.is_device() && token.standing != Standing::Suspended
}

/// A verifier that wraps another product's hash is of no use outside this product.
fn has_own_verifier(user: &User) -> bool {
    user.password.is_some() && !user.foreign_password
}
