//! The bulk actions, and what each does to one row.

use minicbor::{Decode, Encode};
use quorate_core::change::{
    AssignToken, DeleteToken, DeleteUser, DisableToken, DisableUser, EnableToken, EnableUser, RevokeDevices, UnlockUser,
};
use quorate_core::{
    Actor, Change, Permission, Refusal, Revision, ScopeLimit, Standing, State, Token, TokenId, TokenKind, User, UserId,
};

use super::{BulkActions, BulkJob, BulkRow, invite};
use crate::{Message, limits};

/// What is done to every row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum BulkAction {
    #[n(0)]
    People(#[n(0)] UserAction),
    #[n(1)]
    Tokens(#[n(0)] TokenAction),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum UserAction {
    #[n(0)]
    Invite,
    #[n(1)]
    Unlock,
    #[n(2)]
    RevokeDevices,
    #[n(3)]
    Enable,
    #[n(4)]
    Disable,
    #[n(5)]
    Delete,
    #[n(6)]
    Remind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum TokenAction {
    #[n(0)]
    Enable,
    #[n(1)]
    Disable,
    #[n(2)]
    ReturnToStock,
    #[n(3)]
    Delete,
}

/// What will become of a row, or has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum RowOutcome {
    #[n(0)]
    Applied,
    /// Invited by mail.
    #[n(1)]
    Mailed,
    /// Invited, but no gateway is known to have accepted the mail.
    #[n(2)]
    MailUnconfirmed,
    /// Invited without a mail: the person has no address.
    #[n(3)]
    NoAddress,
    /// Invited without a mail: no gateway sends mails.
    #[n(4)]
    NoGateway,
    /// Invited without a mail: no password would be checked beside the code.
    #[n(5)]
    NoPassword,
    /// It already is as the action would leave it.
    #[n(6)]
    AlreadySo,
    #[n(7)]
    AlreadyInvited,
    /// A registration code leads only to a first token.
    #[n(8)]
    HasEnrolled,
    /// Not invited, because the person is disabled.
    #[n(9)]
    Disabled,
    /// Administrators do not lock themselves out along with others.
    #[n(10)]
    Own,
    #[n(11)]
    AboveRole,
    /// The token has to be verified first.
    #[n(12)]
    Unverified,
    /// Only devices can be in stock.
    #[n(13)]
    NoDevice,
    /// The person has too many tokens, or the stock is full.
    #[n(14)]
    NoRoom,
    /// It has changed since the preview.
    #[n(15)]
    Changed,
    #[n(16)]
    Gone,
    /// The token was reported lost.
    #[n(17)]
    Lost,
    /// Not reminded, because there was no invitation.
    #[n(18)]
    NotInvited,
    /// Not reminded, because no mail can be sent. A code that was handed over stays valid.
    #[n(19)]
    NotMailable,
    /// Not invited until an administrator allows enrolment again: a directory has removed the user's factor.
    #[n(20)]
    HadFactor,
    /// Invited without an email: the address has changed in the directory, and its waiting period has not ended.
    #[n(21)]
    AddressWaiting,
    /// Not invited, because no portal or application would accept the invitation.
    #[n(22)]
    NowhereToEnrol,
    /// Invited without an email: the user must type a PIN in front of the code, which a link cannot do.
    #[n(23)]
    HasPin,
    /// Invited without an email: the mailbox alone has reset the password.
    #[n(480)]
    ResetByEmail,
    /// The policy leaves other admins to super admins.
    #[n(610)]
    ProtectedAdmin,
    /// The user approves the administrator's own logins.
    #[n(611)]
    OwnApprover,
    /// The user's end date has passed.
    #[n(840)]
    Ended,
    /// The email is sent once a message gateway has room for it.
    #[n(900)]
    Queued,
}

impl RowOutcome {
    /// Whether the row is changed, rather than skipped.
    #[must_use]
    pub fn takes_effect(self) -> bool {
        matches!(self, RowOutcome::Applied | RowOutcome::Mailed | RowOutcome::Queued) || self.is_handed_over()
    }

    /// Whether the administrator gets a registration code to hand over.
    #[must_use]
    pub fn is_handed_over(self) -> bool {
        matches!(
            self,
            RowOutcome::MailUnconfirmed
                | RowOutcome::NoAddress
                | RowOutcome::AddressWaiting
                | RowOutcome::NoGateway
                | RowOutcome::NoPassword
                | RowOutcome::HasPin
                | RowOutcome::ResetByEmail
        )
    }

    /// The result of an invitation that the same job has made before. Its node may have failed before the mail was out.
    pub(super) fn repeated(self) -> RowOutcome {
        if self == RowOutcome::Mailed {
            RowOutcome::MailUnconfirmed
        } else {
            self
        }
    }
}

impl BulkAction {
    /// Whether it can keep people from logging in.
    #[must_use]
    pub fn withdraws(self) -> bool {
        match self {
            BulkAction::People(action) => matches!(action, UserAction::Disable | UserAction::Delete),
            BulkAction::Tokens(action) => action != TokenAction::Enable,
        }
    }

    /// What the change to a single row needs, as far as that decides whom it can reach.
    fn row_permission(self) -> Permission {
        match self {
            BulkAction::People(UserAction::Disable) => Permission::DisableUsers,
            BulkAction::People(UserAction::RevokeDevices) => Permission::RevokeDevices,
            _ => self.permission(),
        }
    }

    /// What to call a row once this action has deleted it.
    pub(super) fn former_name(self, state: &State, id: u64) -> Option<String> {
        let person = |id| state.user(id).map(|user| user.name.to_string());
        let parts = match (self, state.token(TokenId(id))) {
            (BulkAction::People(UserAction::Delete), _) => [person(UserId(id)), None],
            (BulkAction::Tokens(TokenAction::Delete), token) => [
                token.and_then(|token| person(token.user)),
                token.map(|token| token.name.to_string()),
            ],
            _ => return None,
        };
        let mut name = Vec::from_iter(parts.into_iter().flatten().filter(|part| !part.is_empty())).join(" – ");
        while name.len() > limits::BULK_NAME_BYTES {
            name.pop();
        }
        Some(name)
    }

    fn revision_of(self, state: &State, id: u64) -> Option<Revision> {
        match self {
            BulkAction::People(_) => state.user(UserId(id)).map(|user| user.revision),
            BulkAction::Tokens(_) => state.token(TokenId(id)).map(|token| token.revision),
        }
    }
}

impl BulkJob {
    /// What the action would do to a row in this state.
    pub(super) fn judge(&self, state: &State, actor: Actor, id: u64, now_ms: u64) -> RowOutcome {
        let found = match self.action {
            BulkAction::People(action) => state
                .user(UserId(id))
                .map(|user| (user.id, action.judge(state, user, now_ms))),
            BulkAction::Tokens(action) => state.token(TokenId(id)).map(|token| (token.user, action.judge(token))),
        };
        let Some((owner, fate)) = found else {
            return RowOutcome::Gone;
        };
        if owner == self.administrator && self.action.withdraws() {
            return RowOutcome::Own;
        }
        match actor.may_help(state, self.action.row_permission(), owner) {
            Err(Refusal::BeyondScope(ScopeLimit::OwnApprover)) => RowOutcome::OwnApprover,
            Err(Refusal::AboveRole | Refusal::BeyondScope(_)) => RowOutcome::AboveRole,
            Err(Refusal::ProtectedAdmin) => RowOutcome::ProtectedAdmin,
            _ => fate,
        }
    }

    /// The result of a row for which the preview no longer holds.
    pub(super) fn overtaken(&self, state: &State, actor: Actor, row: BulkRow, now_ms: u64) -> Option<RowOutcome> {
        let is_unchanged = self.action.revision_of(state, row.id) <= Some(self.revision);
        match self.judge(state, actor, row.id, now_ms) {
            _ if state
                .token(self.token_of(row.id))
                .is_some_and(|it| state.is_queued_invitation(it)) =>
            {
                Some(RowOutcome::Queued)
            }
            RowOutcome::AlreadyInvited | RowOutcome::Mailed if state.token(self.token_of(row.id)).is_some() => {
                Some(row.fate.repeated())
            }
            fate if !fate.takes_effect() => Some(fate),
            fate => (fate != row.fate || !is_unchanged).then_some(RowOutcome::Changed),
        }
    }
}

impl UserAction {
    fn judge(self, state: &State, user: &User, now_ms: u64) -> RowOutcome {
        applied_if(match self {
            UserAction::Invite => return invite::judge(state, user, now_ms),
            UserAction::Remind => return invite::judge_reminder(state, user, now_ms),
            UserAction::Unlock => {
                user.locked_at(now_ms)
                    || user
                        .passwordless_lock_at(now_ms)
                        .or(user.machine_lock_at(now_ms))
                        .is_some()
            }
            UserAction::RevokeDevices => state.devices_of(user.id).next().is_some(),
            UserAction::Enable if user.ends_ms.is_some_and(|ends_ms| ends_ms <= now_ms) => return RowOutcome::Ended,
            UserAction::Enable => !user.enabled || state.has_account_ended(user, now_ms),
            UserAction::Disable => user.enabled,
            UserAction::Delete => true,
        })
    }
}

impl TokenAction {
    /// A lost token stays as it is: somebody else may have it, so it is enabled only on its own page.
    fn judge(self, token: &Token) -> RowOutcome {
        match self {
            TokenAction::Enable if token.standing.waits_for_code() => RowOutcome::Unverified,
            TokenAction::Enable if token.standing == Standing::Lost => RowOutcome::Lost,
            TokenAction::Enable => applied_if(token.standing == Standing::Disabled),
            TokenAction::Disable if (token.kind, token.standing) == (TokenKind::Push, Standing::Unverified) => {
                RowOutcome::Unverified
            }
            TokenAction::Disable => applied_if(!matches!(token.standing, Standing::Disabled | Standing::Lost)),
            TokenAction::ReturnToStock if !token.kind.is_device() => RowOutcome::NoDevice,
            TokenAction::ReturnToStock => applied_if(token.user != UserId(0)),
            TokenAction::Delete => RowOutcome::Applied,
        }
    }
}

fn applied_if(is_needed: bool) -> RowOutcome {
    if is_needed {
        RowOutcome::Applied
    } else {
        RowOutcome::AlreadySo
    }
}

impl BulkActions {
    pub(super) fn changes_of(&self, state: &State, job: &BulkJob, id: u64, letter: Option<&Message>) -> Vec<Change> {
        use BulkAction::{People, Tokens};
        let (user, token, expected) = (UserId(id), TokenId(id), job.action.revision_of(state, id));
        vec![match job.action {
            People(UserAction::Invite | UserAction::Remind) => return self.invitation(state, job, user, letter),
            People(UserAction::Unlock) => Change::UnlockUser(UnlockUser { user, expected }),
            People(UserAction::RevokeDevices) => Change::RevokeDevices(RevokeDevices { user, expected }),
            People(UserAction::Enable) => Change::EnableUser(EnableUser { user, expected }),
            People(UserAction::Disable) => Change::DisableUser(DisableUser { user, expected }),
            People(UserAction::Delete) => Change::DeleteUser(DeleteUser { user, expected }),
            Tokens(TokenAction::Enable) => Change::EnableToken(EnableToken { token, expected }),
            Tokens(TokenAction::Disable) => Change::DisableToken(DisableToken { token, expected }),
            Tokens(TokenAction::ReturnToStock) => Change::AssignToken(AssignToken {
                token,
                expected,
                user: UserId(0),
            }),
            Tokens(TokenAction::Delete) => Change::DeleteToken(DeleteToken { token, expected }),
        }]
    }
}
