//! The credentials of a user with their origins, as they are listed for review and confirmed.

use crate::{
    stored::{
        records::{CredentialOrigin, OriginDetails, Purpose, Role, Token, User},
        state::State,
    },
    values::{ids::UserId, level::LevelRule},
};

/// Something that leads into a user's account.
pub struct ListedCredential<'a> {
    pub kind: CredentialRef<'a>,
    pub origin: CredentialOrigin,
    pub status: CredentialStatus,
}

#[derive(Clone, Copy)]
pub enum CredentialRef<'a> {
    /// A local password, or one that was set in a directory through Quorate.
    Password,
    /// The email address in a directory, to which invitations are sent.
    Address(&'a str),
    Token(&'a Token),
}

/// Whether a credential opens its user's role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CredentialStatus {
    Accepted,
    /// It does, although its origin is unknown and no one has confirmed it.
    Unreviewed,
    /// It does not.
    Unconfirmed,
}

impl ListedCredential<'_> {
    /// An address opens nothing by itself. An invitation that was sent there is listed as a token.
    pub fn needs_review(&self) -> bool {
        self.status != CredentialStatus::Accepted && !matches!(self.kind, CredentialRef::Address(_))
    }
}

impl State {
    /// Everything that a confirmation covers. Empty below the level that records origins.
    pub fn credentials_of<'a>(&'a self, user: &'a User) -> Vec<ListedCredential<'a>> {
        if !self.level().has(LevelRule::CredentialOrigins) {
            return Vec::new();
        }
        let has_password = user.password.is_some() || user.password_issuer.is_some();
        let mut found = Vec::from_iter(has_password.then(|| (CredentialRef::Password, user.password_origin())));
        let listed = user.origin.as_deref().filter(|origin| !origin.mail.is_empty());
        found.extend(listed.map(|it| (CredentialRef::Address(&it.mail), user.address_origin())));
        for token in self.tokens_of(user.id) {
            if !(token.is_short_lived() && token.expired_at(self.stamp().ms)) {
                found.push((CredentialRef::Token(token), token.origin()));
            }
        }
        let rated = found.into_iter().map(|(kind, origin)| {
            let status = match origin.counts_for(Purpose::Role(user, self.policy())) {
                false => CredentialStatus::Unconfirmed,
                true if origin.issuer.is_none() && origin.details == OriginDetails::default() => {
                    CredentialStatus::Unreviewed
                }
                true => CredentialStatus::Accepted,
            };
            ListedCredential { kind, origin, status }
        });
        rated.collect()
    }

    /// Whether this user is staff, and has a credential that is unconfirmed or of unknown origin.
    pub fn has_credentials_to_review(&self, user: &User) -> bool {
        user.role != Role::User && self.credentials_of(user).iter().any(ListedCredential::needs_review)
    }

    /// Confirms exactly what [`State::credentials_of`] lists, for the user's present role and scopes.
    pub(crate) fn confirm_credentials(&mut self, id: UserId) {
        let before = self.clone();
        let Some(user) = before.user(id) else { return };
        for credential in before.credentials_of(user) {
            let origin = credential.origin.confirmed(user);
            match credential.kind {
                CredentialRef::Password => self.with_user(id, |it| it.set_password_origin(origin)),
                CredentialRef::Address(_) => {
                    self.with_user(id, |it| it.address_confirmed_for = user.rank().map(Box::new));
                }
                CredentialRef::Token(token) => self.with_token(token.id, |it| it.set_origin(origin)),
            }
        }
    }
}
