//! What events and the audit log keep of a login's plan.

use minicbor::{Decode, Encode};

use crate::{
    limits,
    risk::RiskAction,
    stored::{
        configured::RuleId,
        records::{SsoUse, Strength, Weakness},
    },
    values::ids::{DeviceId, UserId},
};

/// Why a factor of the application need not be proven. Plans list their waivers in this order, and the audit log
/// records the first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, strum::IntoStaticStr, strum::EnumIter)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Waiver {
    /// The factor was proven earlier in the same single sign-on session.
    #[n(11)]
    SingleSignOn,
    /// A passkey replaces the password: it has verified its user itself.
    #[n(10)]
    Passkey,
    /// The client has checked the password.
    #[n(0)]
    CheckedByClient,
    /// The user has no token yet, and the application lets such users through for a while.
    #[n(2)]
    Migration,
    /// The user's address is in a network that the client trusts.
    #[n(1)]
    TrustedNetwork,
    /// The user's certificate replaces the factor.
    #[n(12)]
    Certificate,
    /// The user has no token here yet, and an upstream checks the code.
    #[n(13)]
    Upstream,
    /// A trusted device replaces the codes: one was proven on it before.
    #[n(3)]
    Device,
    /// The factor was proven in the TLS session that this login resumes.
    #[n(14)]
    Resumed,
    /// The code was proven earlier, with the same Calling-Station-Id at the same client.
    #[n(15)]
    Station,
}

/// What the audit records about a plan, and about codes that do not fit it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct PlanSummary {
    /// The rule that matched.
    pub rule: Option<RuleId>,
    /// Why fewer factors were required than the application asks for.
    pub waiver: Option<Waiver>,
    /// The device that replaced the codes.
    pub device: Option<DeviceId>,
    /// How the login relies on single sign-on.
    pub sso: Option<SsoUse>,
    /// How many seconds the phone's clock is ahead, if a code was refused for that.
    pub clock_s: Option<i32>,
    /// Whether the code is not valid yet after a restore, and only counts as used.
    pub after_restore: bool,
    /// What the risk policy has done.
    pub risk: Option<RiskAction>,
    /// Whether a rated login had to prove the password, which depends on its rating.
    pub asked_password: Option<bool>,
    /// Who has approved the login.
    pub approvers: [Option<UserId>; limits::APPROVALS_NEEDED],
    /// How strong the login is, if it was accepted.
    pub strength: Option<Strength>,
    pub weakness: Option<Weakness>,
}
