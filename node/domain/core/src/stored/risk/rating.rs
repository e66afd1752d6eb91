//! The rating of one login, as the log and the audit have it.

use minicbor::{Decode, Encode};

use crate::{
    risk::{Country, Incident, ListKind, Sighting},
    stored::configured::RiskPolicyId,
    values::ids::Revision,
};

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Rating {
    #[n(0)]
    pub policy: RiskPolicyId,
    /// The revision of the policy whose thresholds gave the level.
    #[n(1)]
    pub revision: Revision,
    #[n(2)]
    pub level: RiskLevel,
    /// The sum of the signals' points, up to [`crate::limits::RISK_SCORE_MAX`].
    #[n(3)]
    pub score: u8,
    /// The signal with the most points comes first. A login in which everything is familiar has none.
    #[n(4)]
    pub signals: Box<[ScoredSignal]>,
    #[n(5)]
    pub sighting: Sighting,
}

impl Rating {
    /// For planning a step-up without a login. `decide` never accepts it, because it names no policy.
    pub fn assumed_low() -> Self {
        Rating {
            policy: RiskPolicyId(0),
            revision: Revision(0),
            level: RiskLevel::Low,
            score: 0,
            signals: Box::default(),
            sighting: Sighting::default(),
        }
    }

    /// Whether the user has a history, has never logged in from this area, and has not announced a trip there.
    pub fn is_from_new_place(&self) -> bool {
        self.has(|it| matches!(it, Signal::NewCountry(_) | Signal::NewPlace { .. }))
    }

    /// Whether the login is learned if it is accepted. An unfamiliar login that got around its step-up must not make
    /// the next one Safe.
    pub(crate) fn teaches(&self, action: RiskAction, has_code: bool) -> bool {
        match action {
            RiskAction::SteppedUp => true,
            RiskAction::Observed => self.level != RiskLevel::High,
            RiskAction::Unchanged => has_code || self.level == RiskLevel::Safe,
            RiskAction::AllowedWithoutToken
            | RiskAction::AllowedWithoutPrompt
            | RiskAction::Refused
            | RiskAction::RefusedWithoutToken
            | RiskAction::RefusedWithoutPrompt => false,
        }
    }

    pub fn has(&self, is_wanted: impl Fn(Signal) -> bool) -> bool {
        self.signals.iter().any(|it| is_wanted(it.signal))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RiskLevel {
    #[n(0)]
    Safe,
    #[n(1)]
    Low,
    #[n(2)]
    Moderate,
    #[n(3)]
    High,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct ScoredSignal {
    #[n(0)]
    pub signal: Signal,
    /// Zero for a signal that only explains or limits the level.
    #[n(1)]
    pub points: u8,
}

/// One finding about a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum Signal {
    /// The user has no earlier logins to compare this one with.
    #[n(0)]
    NoHistory,
    /// The client does not report the user's IP address.
    #[n(1)]
    NoAddress,
    /// A database or list is missing on the node.
    #[n(2)]
    MissingData,
    /// The address and browser are more typical of other users than of this one (Freeman et al.).
    #[n(3)]
    Unfamiliar,
    #[n(4)]
    NewAddress,
    /// With its AS number, if that is known.
    #[n(5)]
    NewNetwork(#[n(0)] Option<u32>),
    /// No user has logged in from this network.
    #[n(6)]
    NetworkNewToOrganisation,
    #[n(7)]
    NewCountry(#[n(0)] Country),
    /// In a known country, but this far from the nearest place that the user has logged in from.
    #[n(8)]
    NewPlace {
        #[n(0)]
        km: u16,
    },
    /// The user has not used this browser on this operating system.
    #[n(9)]
    NewBrowser,
    /// The browser has none of the user's device cookies.
    #[n(10)]
    NewDevice,
    /// The distance to an earlier login, and the time since.
    #[n(11)]
    ImpossibleTravel {
        #[n(0)]
        km: u16,
        #[n(1)]
        minutes: u16,
    },
    #[n(12)]
    Listed(#[n(0)] ListKind),
    #[n(13)]
    UnusualHour,
    /// The number of wrong passwords and codes for this user within an hour.
    #[n(14)]
    Failures(#[n(0)] u16),
    /// The address has tried wrong passwords for at least this many names within an hour.
    #[n(15)]
    Spraying(#[n(0)] u16),
    #[n(16)]
    Recent(#[n(0)] Incident),
    /// The user has announced a trip to this country.
    #[n(17)]
    AnnouncedTrip(#[n(0)] Country),
    /// This many colleagues use the address, so it does not count as travel.
    #[n(18)]
    UsedByColleagues(#[n(0)] u32),
    /// The helpdesk has cleared a false alarm, so the login is not rated High.
    #[n(19)]
    Cleared,
    /// An earlier step of this login was asked for a step-up, so the login is not rated Safe.
    #[n(20)]
    StepUpStarted,
}

impl Signal {
    /// Whether it stands for data that the user has no influence on.
    pub fn is_missing_data(self) -> bool {
        matches!(self, Signal::NoAddress | Signal::MissingData)
    }
}

/// What a risk policy did with a rated login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RiskAction {
    /// The policy only observes.
    #[n(0)]
    Observed,
    /// The login is Safe, is refused anyway, or proves the switched factors in any case.
    #[n(1)]
    Unchanged,
    #[n(2)]
    SteppedUp,
    /// The login is High.
    #[n(3)]
    Refused,
    /// The user has no token for the step-up.
    #[n(4)]
    RefusedWithoutToken,
    #[n(5)]
    AllowedWithoutToken,
    /// The client cannot ask for the step-up.
    #[n(6)]
    RefusedWithoutPrompt,
    #[n(7)]
    AllowedWithoutPrompt,
}

impl RiskAction {
    pub fn is_refusal(self) -> bool {
        matches!(
            self,
            Self::Refused | Self::RefusedWithoutToken | Self::RefusedWithoutPrompt
        )
    }
}
