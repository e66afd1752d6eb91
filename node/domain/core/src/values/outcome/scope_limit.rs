//! The reasons for refusing a change by staff with scopes (ADR 74).

use minicbor::{Decode, Encode};
use quorate_message::{Message, msg};

use crate::values::outcome::Refusal;

/// Why a change inside a scope is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum ScopeLimit {
    /// The user has a role, and scopes that the actor does not have.
    #[n(0)]
    WiderStaff,
    /// Logins that are meant for a directory's user could reach a local user with this name.
    #[n(1)]
    Name,
    /// A local group that the scopes do not list would be added or removed.
    #[n(2)]
    Group,
    /// Clients trust attributes, for example to tell who a user is.
    #[n(3)]
    Attributes,
    /// The user would be in none of the scopes.
    #[n(4)]
    LeavesScope,
    /// A token in stock may later go to anyone, so the actor must not know or choose its secret.
    #[n(5)]
    Stock,
    /// A rule or a listed device depends on the previous name, or on the new one.
    #[n(6)]
    ReservedName,
    /// The user's manager is outside the scopes.
    #[n(7)]
    Manager,
    /// The actor would decide who approves the actor's own logins. Staff without scopes get this too.
    #[n(8)]
    OwnApprover,
}

impl ScopeLimit {
    pub fn message(self) -> Message {
        match self {
            ScopeLimit::WiderStaff => msg::scope_excludes_staff(),
            ScopeLimit::Name => msg::scope_excludes_name(),
            ScopeLimit::ReservedName => msg::scope_excludes_reserved_name(),
            ScopeLimit::Manager => msg::scope_excludes_manager(),
            ScopeLimit::OwnApprover => msg::cannot_choose_own_approver(),
            ScopeLimit::Group => msg::scope_excludes_group(),
            ScopeLimit::Attributes => msg::scope_excludes_attributes(),
            ScopeLimit::LeavesScope => msg::user_must_stay_in_scope(),
            ScopeLimit::Stock => msg::scope_excludes_stock(),
        }
    }

    pub(crate) fn unless(self, holds: bool) -> Result<(), Refusal> {
        Refusal::BeyondScope(self).unless(holds)
    }
}
