//! What ends or suspends each kind of remembered login.
//!
//! The table is the specification. [`State::revoke`] follows it for the triggers that concern one user. The other
//! triggers take effect where a remembered login is checked, because they can concern millions of rows. The test
//! `lifecycle` tries every cell with real commands, and compares the table with the one in the manual.

use strum::{EnumCount, IntoEnumIterator};

use super::RememberedKind;
use crate::{
    stored::{
        records::{Standing, Token, TokenKind, User},
        state::State,
    },
    values::{
        ids::UserId,
        level::{Level, LevelRule},
    },
};

/// An event that should end or narrow access.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumIter, strum::EnumCount)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Trigger {
    /// An administrator has signed the user out.
    SignOut,
    /// The user has reported a login as someone else's, or a lost token was replaced.
    Compromise,
    UserDisabled,
    UserDeleted,
    /// The account is disabled, expired or deleted in its directory.
    LeftDirectory,
    /// In Quorate or in the user's directory.
    PasswordChanged,
    RoleChanged,
    /// The user's trusted browsers were revoked, or the PIN has changed.
    DevicesRevoked,
    /// Wrong codes have locked the user.
    Lockout,
    /// The token that was proven is disabled, lost or deleted.
    TokenWithdrawn,
    /// A temporary code suspends the token that was proven.
    TokenSuspended,
    /// The user is no longer in a group that the client requires.
    GroupRemoved,
    RuleRefuses,
    /// The application asks for a factor that was not proven.
    ApplicationStricter,
    ApplicationDisabled,
    ClientDisabled,
    DirectoryDisabled,
    Restore,
}

/// What a trigger does to a remembered login.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// It never counts again.
    Ends,
    /// It does not count until the trigger is undone.
    Suspends,
    /// It still counts.
    Keeps,
}

impl RememberedKind {
    /// What a trigger does to the remembered logins of this kind.
    pub fn effect(self, trigger: Trigger) -> Effect {
        use Effect::{Ends as E, Keeps as K, Suspends as S};
        // One column for each trigger, in their order.
        #[rustfmt::skip]
        let row: [Effect; Trigger::COUNT] = match self {
            //                          user                       token  configuration
            Self::Session           => [E, E, E, E, E, E, E, K, K, E, S, S, S, S, S, E, E, E],
            Self::Pass              => [E, E, E, E, E, E, E, K, K, E, S, S, S, S, S, E, E, E],
            Self::SingleSignOn      => [E, E, E, E, E, E, E, K, K, E, S, S, S, S, S, S, E, E],
            Self::Grant             => [E, E, E, E, E, E, E, K, K, E, S, S, S, S, S, E, E, E],
            Self::OfflineGrant      => [E, E, E, E, E, E, E, K, K, E, S, S, S, S, S, E, E, E],
            Self::TrustedBrowser    => [E, E, E, E, E, E, E, E, K, E, S, S, S, S, S, S, S, E],
            Self::Station           => [E, E, E, E, E, E, E, E, E, E, S, S, S, S, S, E, S, E],
            Self::TlsSession        => [E, E, E, E, E, E, E, E, E, E, S, S, S, S, S, E, S, E],
            Self::RepeatedAccept    => [E, E, E, E, E, E, K, E, E, E, K, S, S, K, S, E, K, E],
            Self::RepeatedBind      => [E, E, E, E, E, E, K, E, E, E, S, S, S, E, E, E, S, E],
            Self::OfflineCredential => [E, E, E, E, E, K, K, E, E, E, S, S, S, S, S, E, K, K],
            Self::AdvanceCode       => [E, E, E, E, E, E, K, K, S, E, S, S, S, S, S, S, S, E],
            Self::RegistrationCode  => [E, K, S, E, S, K, K, K, S, S, S, S, S, S, S, S, S, E],
            Self::Challenge         => [E, E, E, E, E, E, K, E, E, E, S, S, S, S, S, E, S, E],
            Self::Approval          => [E, E, E, E, E, E, E, E, E, E, E, E, S, E, E, E, S, E],
        };
        row[trigger as usize]
    }
}

impl Trigger {
    /// The triggers in a change to a user. A lock is never among them, because others can cause it.
    pub(crate) fn between(former: &User, user: &User) -> impl Iterator<Item = Trigger> + use<> {
        let needs = |user: &User| (user.epoch, user.mfa, user.trust);
        [
            (Trigger::UserDisabled, !(user.enabled && former.enabled)),
            (Trigger::LeftDirectory, !(user.is_active() && former.is_active())),
            (
                Trigger::PasswordChanged,
                user.password_revision != former.password_revision,
            ),
            (Trigger::RoleChanged, user.role != former.role),
            (Trigger::DevicesRevoked, needs(user) != needs(former)),
        ]
        .into_iter()
        .filter_map(|(trigger, has_happened)| has_happened.then_some(trigger))
    }
}

impl State {
    /// Ends the remembered logins of a user that the trigger ends.
    pub(crate) fn revoke(&mut self, user: UserId, trigger: Trigger) {
        let is_current = self.level() >= Level::FOURTH;
        // The other triggers are changes to the user's record, which bring their own new epoch or password revision.
        let is_sign_out = matches!(trigger, Trigger::SignOut | Trigger::Compromise);
        for kind in RememberedKind::iter().filter(|kind| kind.effect(trigger) == Effect::Ends) {
            match kind {
                RememberedKind::Session => self.end_sessions(user, None),
                // These end with the sessions, or else by the epoch.
                RememberedKind::Pass
                | RememberedKind::SingleSignOn
                | RememberedKind::Grant
                | RememberedKind::OfflineGrant
                | RememberedKind::Station
                | RememberedKind::TlsSession => {}
                RememberedKind::TrustedBrowser if is_current || !is_sign_out => self.devices_mut().remove_of(user),
                // These cannot be found by their user, or are stored elsewhere. Each has the epoch of its login.
                RememberedKind::RepeatedAccept if is_current && is_sign_out => self.with_user(user, |user| {
                    user.void_accepts();
                    user.remembered = None;
                }),
                RememberedKind::RepeatedBind | RememberedKind::OfflineCredential | RememberedKind::Approval => {}
                RememberedKind::AdvanceCode if is_current => self.drop_advance_codes_of(user),
                RememberedKind::RegistrationCode if is_current => self.expire_registration_codes(user),
                RememberedKind::Challenge if is_current && is_sign_out => self.drop_sent_codes(user),
                RememberedKind::TrustedBrowser
                | RememberedKind::RepeatedAccept
                | RememberedKind::AdvanceCode
                | RememberedKind::RegistrationCode
                | RememberedKind::Challenge => {}
            }
        }
    }

    /// They stay in the list of tokens, so that their user still counts as invited. The sessions that were opened with
    /// them end too.
    pub(crate) fn expire_registration_codes(&mut self, user: UserId) {
        let open = self
            .tokens_of(user)
            .filter(|it| it.kind == TokenKind::Registration && !self.has_ended_permanently(it));
        for id in Vec::from_iter(open.map(|token| token.id)) {
            self.with_token(id, Token::expire);
            self.end_sessions(user, Some(id));
        }
    }

    /// Whether a revocation can skip a token. One that has only expired is valid again if the time is turned back.
    pub(crate) fn has_ended_permanently(&self, token: &Token) -> bool {
        token.expired_at(if self.level().has(LevelRule::PermanentRevocation) {
            0
        } else {
            self.stamp().ms
        })
    }

    /// A client without challenges accepts a code that was sent for an earlier request.
    fn drop_sent_codes(&mut self, user: UserId) {
        let in_use = self.tokens_of(user).filter(|it| it.standing == Standing::Enabled);
        for id in Vec::from_iter(in_use.map(|token| token.id)) {
            self.drop_sent_code(id);
        }
    }
}
