//! Isolation: a node serves chosen clients for a limited time while it has no quorum (ADR 73).
//!
//! ```text
//! state ──► Fork ──► JournalEntry on the node's disk ──► RecordIsolation ──► state
//!           decides logins           one for each result                after the return
//! ```
//!
//! - [`IsolationOptions`]: what a super admin allows for a client.
//! - `allowance.rs`: until when a node may serve, and what it has heard of. Only the log renews that.
//! - `fork.rs`: the node's private copy of the state, and the commands that it accepts.
//! - `journal.rs`: what a result in the fork means for the cluster.
//! - `newcomer.rs`: users of whom the cluster may have no record.
//! - `premise.rs`: what a replay on a newer state must not undo.
//! - `record.rs`: how the cluster takes that in, and checks the access again.
//! - `tally.rs` and `unlock.rs`: what root at the node sees of its logins, and root's unlock of a user.
//! - This file: what the gate refuses in a fork.
//!
//! Caveats
//! - The fork is never merged. Sessions and tokens that start in it end with it.
//! - A fork knows nothing that was committed after the node was cut off, such as a disabled user.

mod allowance;
mod fork;
mod journal;
mod newcomer;
mod premise;
mod record;
mod tally;
mod unlock;

pub use self::{
    allowance::RenewIsolation,
    fork::{Fork, Prepared, Start},
    journal::{Effect, GuessedAt, JournalEntry},
    premise::Premise,
    record::RecordIsolation,
    tally::Tally,
};
pub use crate::stored::records::{
    Allowance, Isolation, IsolationId, IsolationLevel, IsolationOptions, IsolationReport, Terms,
};
use crate::{
    command::Failure,
    method::{self, Use},
    plan::Plan,
    stored::{
        configured::{Client, ClientId},
        records::{CodeKind, Token, TokenKind, User},
        state::State,
    },
    values::{ids::UserId, outcome::Reason},
};

impl State {
    /// Until when this fork serves a client, in ms since 1970. None if it does not, or if this is not a fork.
    pub fn isolated_until_ms(&self, client: &Client) -> Option<u64> {
        let allowance = &self.isolation().filter(|it| !it.is_ended)?.allowance;
        let lasts_ms = self.isolation_options(client, &allowance.name)?.lasts_ms;
        Some(allowance.until_ms().min(allowance.renewed_ms.saturating_add(lasts_ms)))
    }

    /// Whether this state can answer for a client: always, unless it is a fork that does not serve the client now.
    pub fn serves(&self, client: ClientId, now_ms: u64) -> bool {
        let until_ms = || self.isolated_until_ms(self.client(client)?);
        self.isolation().is_none() || until_ms().is_some_and(|until_ms| now_ms < until_ms)
    }

    /// Binds a challenge or a passkey ceremony to the place that remembers its end: the cluster, or one isolation.
    /// Turning the time back changes the scope, because ends were forgotten early while the time was ahead.
    pub fn challenge_scope(&self) -> Option<[u8; 16]> {
        let binding = (u128::from(self.time_corrections()) << 64) | u128::from(self.fork_binding());
        let scope = u128::from_be_bytes(self.cluster()?.id) ^ binding;
        Some(scope.to_be_bytes())
    }

    /// [`Isolation::binding`], or 0 if this is not a fork.
    pub fn fork_binding(&self) -> u64 {
        self.isolation().map_or(0, |it| it.binding)
    }

    /// Whether this is a fork in which root has barred the user.
    pub fn is_barred(&self, user: UserId) -> bool {
        self.isolation().is_some_and(|it| it.barred.contains(&user))
    }

    /// Checks that a fork serves this client, and this user there. Without a user, groups cannot be met.
    pub(crate) fn check_isolation(&self, client: ClientId, user: Option<&User>, now_ms: u64) -> Result<(), Reason> {
        let options = || self.client(client)?.isolation.as_deref();
        let is_member = || options().is_some_and(|it| user.map_or(it.groups.is_empty(), |user| it.admits(user)));
        self.check_isolated_account(client, user, now_ms)?;
        (self.isolation().is_none() || is_member())
            .then_some(())
            .ok_or(Reason::NotInIsolation)
    }

    /// The same without the groups, for service accounts.
    pub(crate) fn check_isolated_account(
        &self,
        client: ClientId,
        user: Option<&User>,
        now_ms: u64,
    ) -> Result<(), Reason> {
        (self.serves(client, now_ms) && !user.is_some_and(|user| self.is_barred(user.id)))
            .then_some(())
            .ok_or(Reason::NotInIsolation)
    }

    /// Why a fork refuses a new login with this plan, whatever is proven.
    pub(crate) fn isolation_bars(&self, client: ClientId, user: &User, plan: &Plan, now_ms: u64) -> Option<Failure> {
        self.isolation()?;
        if self.check_isolation(client, Some(user), now_ms).is_err() {
            return Some(Failure::NotInIsolation);
        }
        (plan.enrols() || plan.application().approval.is_some()).then_some(Failure::FactorNotInIsolation)
    }

    /// Whether a right code of this token counts at this client. In a fork, it must be worthless anywhere else, or a
    /// TOTP code that could not have been used before the node was cut off.
    pub(crate) fn takes_code(&self, client: &Client, token: &Token, used: Use) -> bool {
        let Some(isolation) = self.isolation() else { return true };
        let level = client.isolation.as_ref().map(|it| it.level);
        let is_new = || match (token.kind, used) {
            (TokenKind::Totp { period_s, .. }, Use::Counter(timestep)) => {
                timestep > method::shown_timestep(token.used, isolation.began_ms, period_s)
            }
            _ => false,
        };
        let kind = token.kind.code_kind();
        IsolationLevel::NoReuse.accepts(kind)
            || (level.is_some_and(|it| it.accepts(kind)) && isolation.allowance.terms.accepts_totp && is_new())
    }

    /// Whether this is a fork that accepts no TOTP code at this client.
    pub fn refuses_totp(&self, client: &Client) -> bool {
        let is_allowed = client
            .isolation
            .as_ref()
            .is_some_and(|it| it.level.accepts(CodeKind::Totp));
        self.isolation()
            .is_some_and(|it| !(is_allowed && it.allowance.terms.accepts_totp))
    }

    /// The client's options, if they name this node.
    fn isolation_options<'a>(&self, client: &'a Client, node: &str) -> Option<&'a IsolationOptions> {
        let options = client.isolation.as_deref().filter(|it| it.names(node))?;
        (!self.kind_of(client).controls_accounts()).then_some(options)
    }
}

impl IsolationLevel {
    /// Whether an isolated node accepts this kind of code.
    pub fn accepts(self, kind: CodeKind) -> bool {
        match kind {
            // The fork starts without sent codes, and challenges are bound to it.
            CodeKind::Sms | CodeKind::Email | CodeKind::Voice | CodeKind::Passkey => true,
            CodeKind::Totp => self == IsolationLevel::Totp,
            // These stay valid until they are used, so a used one could be used again on the other side.
            CodeKind::Hotp
            | CodeKind::Yubikey
            | CodeKind::Recovery
            | CodeKind::Static
            | CodeKind::Temporary
            | CodeKind::Registration => false,
            // Their answers arrive at any node.
            CodeKind::Push | CodeKind::Qr | CodeKind::Link => false,
        }
    }
}
