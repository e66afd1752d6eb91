//! Machines whose agents ask for the second factor of a logon, and the tokens that enrol them (ADR 66).
//!
//! Anyone who administers a machine has its credential, so nothing that it says is more than a claim.

use std::{fmt, net::IpAddr};

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, number},
    limits,
    stored::{
        configured::{ClientId, ClientSettings},
        violation::Violations,
    },
    values::{
        ids::{TokenId, UserId, identifier},
        outcome::Field,
    },
};

identifier!(
    /// A machine that has enrolled.
    MachineId,
    "m-"
);
identifier!(
    /// A token that enrols machines.
    MachineTokenId,
    "mt-"
);

/// The NAS-Port-Id of a sign-in at AD FS.
pub const ADFS_LOGON: &str = "adfs";

/// The settings of a machine client. Both limits are 0 if it allows no offline logon.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct MachineOptions {
    /// For how many days after an online logon a user can log on offline.
    #[n(0)]
    pub offline_days: u32,
    /// How often the user can do so.
    #[n(1)]
    pub offline_logons: u32,
    /// Whether rules, trusted networks and a migration period can waive the last code.
    #[cbor(n(2), skip_if = "crate::values::codec::is_false")]
    pub allows_without_code: bool,
}

impl MachineOptions {
    pub fn allows_offline(&self) -> bool {
        self.offline_days > 0 && self.offline_logons > 0
    }

    pub(crate) fn check(&self, client: &ClientSettings, found: &mut Violations) {
        if !client.is_of_api() || client.has_login_page() {
            found.add(
                Field::Settings.named("machines"),
                msg::is_invalid_combination(),
                msg::omit_field(),
            );
        }
        if !client.modes.two_step {
            found.add(Field::Modes, msg::is_invalid_combination(), msg::allow_two_step());
        }
        if self.offline_days > 0 || self.offline_logons > 0 {
            let days = Field::Settings.named("machines.offline_days");
            found.within(days, self.offline_days, limits::OFFLINE_DAYS, msg::use_range);
            let logons = Field::Settings.named("machines.offline_logons");
            found.within(logons, self.offline_logons, limits::OFFLINE_LOGONS, msg::use_range);
        }
    }

    pub(crate) fn audit_values(&self, values: &mut Values) {
        values.put("machines.offline_days", number(self.offline_days));
        values.put("machines.offline_logons", number(self.offline_logons));
        if self.allows_without_code {
            values.put("machines.allow_without_code", flag(true));
        }
    }
}

impl ClientSettings {
    /// Whether it is a machine client at which the password that the machine has checked can be enough.
    pub fn allows_logon_without_code(&self) -> bool {
        self.machines.is_some_and(|it| it.allows_without_code)
    }

    /// Whether it is a machine client whose networks include this address.
    pub fn admits_machine_at(&self, source: IpAddr) -> bool {
        self.machines.is_some() && self.asks_from(source)
    }
}

/// Enrols a limited number of machines for one client.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MachineToken {
    #[n(0)]
    pub id: MachineTokenId,
    #[n(1)]
    pub client: ClientId,
    /// SHA-256 of its secret, which is too long to guess.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub verifier: [u8; 32],
    /// Invalid from this time on, in ms since 1970.
    #[n(3)]
    pub expires_ms: u64,
    #[n(4)]
    pub uses_left: u32,
    /// When the log issued it, in ms since 1970; none below level 5.
    #[n(5)]
    pub issued_ms: Option<u64>,
}

/// A Windows machine or an AD FS farm.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Machine {
    #[n(0)]
    pub id: MachineId,
    #[n(1)]
    pub client: ClientId,
    /// The name that it enrolled with. Others may have the same one.
    #[n(2)]
    pub name: Box<str>,
    /// SHA-256 of the secret in its credential.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub verifier: [u8; 32],
    /// A revocation cannot be undone.
    #[n(4)]
    pub revoked: bool,
    /// The version of its agent.
    #[n(5)]
    pub version: Box<str>,
    /// Whether it says that it enforces a second factor.
    #[n(6)]
    pub enforced: bool,
    /// In ms since 1970.
    #[n(7)]
    pub enrolled_ms: u64,
    /// Its last check-in, to within an hour, in ms since 1970.
    #[n(8)]
    pub last_contact_ms: u64,
    /// The highest number of a reported logon that is in the audit.
    #[n(9)]
    pub acknowledged: u64,
    /// How many logons and changes it has reported on the day of its last contact.
    #[n(10)]
    pub reports_today: u32,
}

impl Machine {
    /// The NAS-Identifier of its logins, which names it in the audit and for rules.
    pub fn nas_identifier(&self) -> String {
        format!("{} {}", self.name, self.id)
    }
}

/// What an offline credential depends on. It changes whenever the user's remembered accepts become void.
///
/// It needs no signature, because it opens nothing here: it only tells an honest machine when to drop a credential.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OfflineGrant {
    pub user: UserId,
    /// The sum of the epochs of the client and the user.
    pub epochs: u32,
    /// The tokens that were proven; empty if an earlier level has issued it.
    pub tokens: Vec<TokenId>,
}

impl OfflineGrant {
    /// Reads what `Display` has written.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.splitn(2 + limits::FACTORS_PER_APPLICATION, '.');
        Some(Self {
            user: parts.next()?.parse().ok()?,
            epochs: parts.next()?.parse().ok()?,
            tokens: parts.map(|id| id.parse().ok()).collect::<Option<_>>()?,
        })
    }
}

impl fmt::Display for OfflineGrant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.user, self.epochs)?;
        self.tokens.iter().try_for_each(|token| write!(f, ".{token}"))
    }
}
