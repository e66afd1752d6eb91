//! Which waiver covers which demand. No other code decides that.
//!
//! The planner offers a waiver to a login that qualifies for it, such as one from a trusted network. A factor is waived
//! only if that waiver covers every demand for it. The table has no wildcard arm, so a new waiver or source does not
//! compile until each of its cells is decided. `docs/reference/waivers.md` is generated from it.
//!
//! Where a waiver and a source never meet in one login, the cell is [`Covered::Nothing`].

use crate::{
    stored::{configured::Factor, records::Waiver},
    values::level::{Level, LevelRule},
};

/// Who demands a factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::EnumIter)]
pub enum Source {
    /// The application that the rules have chosen.
    Application,
    /// A portal or a password reset, which can change a user's credentials.
    Account,
    /// The user requires MFA, and the login would otherwise be weaker.
    RequiredMfa,
    /// The client requests a strength.
    Request,
    /// The risk policy steps the login up.
    Risk,
}

/// Which of a source's factors a waiver covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Covered {
    Nothing,
    Password,
    Codes,
    Both,
}

impl Covered {
    pub(super) fn includes(self, factor: Factor) -> bool {
        match self {
            Covered::Nothing => false,
            Covered::Password => factor == Factor::Password,
            Covered::Codes => factor != Factor::Password,
            Covered::Both => true,
        }
    }
}

/// What a waiver covers of the factors that a source demands.
pub fn covers(waiver: Waiver, source: Source, level: Level) -> Covered {
    use Covered::{Both, Codes, Nothing, Password};
    use Source::{Account, Application, Request, RequiredMfa, Risk};
    match (waiver, source) {
        // The factors were proven earlier in this browser.
        (Waiver::SingleSignOn, Application | Account) => Both,
        (Waiver::SingleSignOn, RequiredMfa | Request) => Codes,
        // The risk may be a stolen cookie.
        (Waiver::SingleSignOn, Risk) => Nothing,

        // The password, or what replaces it, is checked in this very login, so a step-up gains nothing by repeating it.
        (Waiver::Passkey, Application | Account | Risk) => Password,
        (Waiver::Passkey, RequiredMfa | Request) => Nothing,
        (Waiver::CheckedByClient, Application | Risk) => Password,
        (Waiver::CheckedByClient, Account | RequiredMfa | Request) => Nothing,

        // Nothing was proven in place of the code. A portal offers this only to a user who enrols by password.
        (Waiver::Migration, Application | Account) => Codes,
        (Waiver::Migration, RequiredMfa | Request | Risk) => Nothing,

        // An address proves nothing about the user, and a factor that is enrolled at a portal opens every client.
        (Waiver::TrustedNetwork, Application) => Both,
        (Waiver::TrustedNetwork, Account | RequiredMfa | Request | Risk) => Nothing,

        // A certificate is one factor, even where the client accepts it alone.
        (Waiver::Certificate, Application) => Both,
        (Waiver::Certificate, Risk) => Password,
        (Waiver::Certificate, Account | RequiredMfa | Request) => Nothing,

        // The upstream checks a code in every login.
        (Waiver::Upstream, Application | RequiredMfa) => Codes,
        (Waiver::Upstream, Risk) if level.has(LevelRule::UpstreamCodes) => Codes,
        (Waiver::Upstream, Account | Request | Risk) => Nothing,

        // The code may be weeks old, and the cookie can be copied.
        (Waiver::Device, Application | Account) => Codes,
        (Waiver::Device, RequiredMfa | Request | Risk) => Nothing,

        // The earlier login has proven all that this one would be asked for. Otherwise Wi-Fi would ask at every roam.
        (Waiver::Resumed, Application | Risk) => Both,
        (Waiver::Resumed, RequiredMfa) => Codes,
        (Waiver::Resumed, Account | Request) => Nothing,
        // Anyone can forge a station's address, so the password is proven again.
        (Waiver::Station, Application | RequiredMfa | Risk) => Codes,
        (Waiver::Station, Account | Request) => Nothing,
    }
}
