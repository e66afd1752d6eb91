//! Whether an accepted login had a second factor, and why not.
//!
//! Caveat: a record does not say whether the client has checked a password, whether one came before a QR code, or
//! whether a code was static. That is taken from today's state.

use quorate_core::audit::{Entry, LoginEntry, MachineAct, RelayedKind, ReportKind};
use quorate_core::plan::Waiver;
use quorate_core::{ClientId, CodeKind, Method, State, Verdict};

use self::Strength::{Delegated, Mfa, Remembered, Single};

/// One accepted login, or several that share a record.
pub(super) struct Accepted {
    pub(super) client: ClientId,
    pub(super) count: u64,
    pub(super) strength: Strength,
}

/// What a login has proven. All but the first have the reason.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Strength {
    Mfa,
    Single(&'static str),
    /// It relies on an earlier login, which is counted by itself.
    Remembered(&'static str),
    /// Another server has checked it, with factors that are not known here.
    Delegated(&'static str),
}

/// Logins by strength.
#[derive(Clone, Copy, Default)]
pub(super) struct Tally([u64; 4]);

impl Accepted {
    pub(super) fn of(state: &State, entry: &Entry) -> Option<Self> {
        let (client, count, strength) = match entry {
            Entry::Login(login) if login.verdict == Verdict::Accept && login.client != ClientId::RESET => {
                (login.client, 1, of_login(state, login))
            }
            Entry::Relayed(relayed) if relayed.verdict == Verdict::Accept => {
                let strength = match relayed.kind {
                    RelayedKind::ExemptBind => Single("Exempt service account"),
                    RelayedKind::Proxied(_) => Delegated("Proxied to an upstream"),
                    RelayedKind::Computer => Single("Computer certificate"),
                    RelayedKind::MacBypass => Single("Listed MAC address"),
                };
                (relayed.client, relayed.logins.unwrap_or(1), strength)
            }
            Entry::Machine(machine) => {
                let MachineAct::Reported(logon) = &machine.act else {
                    return None;
                };
                let strength = match logon.how {
                    ReportKind::Offline => Mfa,
                    ReportKind::Emergency => Single("Emergency account of a machine"),
                    ReportKind::Unprotected => Single("The machine did not enforce MFA"),
                };
                (machine.client, 1, strength)
            }
            _ => return None,
        };
        Some(Self {
            client,
            count,
            strength,
        })
    }
}

fn of_login(state: &State, login: &LoginEntry) -> Strength {
    let (method, codes) = (login.facts.method, login.tokens.len());
    let mut kinds = login
        .tokens
        .iter()
        .map(|id| state.token(*id).map(|it| it.kind.code_kind()));
    let is_static = codes > 0 && kinds.all(|kind| kind == Some(CodeKind::Static));
    // A device cannot check a password inside a tunnel. Such logins were accepted below level 4.
    let is_tunnelled = login.facts.network.as_ref().is_some_and(|it| it.method.is_tunnelled());
    let client_checks_password = || !is_tunnelled && state.client(login.client).is_some_and(|it| it.checks_password());
    let has_other_factor = match method {
        Method::PasscodeOnly | Method::PasswordOnly => client_checks_password(),
        Method::QrCode => {
            let asks = state
                .application(login.application)
                .is_some_and(|it| it.asks_for_password());
            client_checks_password() || (asks && login.waiver != Some(Waiver::TrustedNetwork))
        }
        // A passkey alone has verified its user.
        Method::Passkey | Method::OneStep | Method::TwoStep | Method::SingleSignOn | Method::Certificate => true,
        Method::Resumed => false,
    };
    // A record has only the first waiver, which may be that of a certificate.
    let is_station = login.facts.network.as_ref().is_some_and(|it| it.is_remembered);
    match login.waiver {
        // A static code is the same kind of factor as a password.
        _ if is_static && method != Method::Certificate => Single("Static code"),
        _ if codes + usize::from(has_other_factor) > 1 => Mfa,
        Some(Waiver::Migration) => Single("Grace period before enrolment"),
        Some(Waiver::TrustedNetwork) => Single("Trusted network"),
        _ if method == Method::Resumed => Remembered("Resumed TLS session"),
        _ if is_station => Remembered("Remembered network device"),
        Some(Waiver::Resumed | Waiver::Station) => Remembered("Remembered network device"),
        Some(Waiver::Device) => Remembered("Trusted browser"),
        Some(Waiver::SingleSignOn | Waiver::Passkey) => Remembered("Single sign-on"),
        Some(Waiver::Upstream) => Delegated("Token at a migration upstream"),
        Some(Waiver::Certificate) => Single("Only a certificate was required"),
        Some(Waiver::CheckedByClient) | None => Single(match method {
            _ if codes > 0 => "Only a code was required",
            Method::Certificate => "Only a certificate was required",
            Method::TwoStep => "First token enrolled with the password",
            _ => "Only a password was required",
        }),
    }
}

impl Strength {
    /// Its column of a tally, and the reason.
    pub(super) fn words(self) -> [&'static str; 2] {
        let (place, reason) = self.parts();
        [Tally::COLUMNS[place], reason]
    }

    fn parts(self) -> (usize, &'static str) {
        match self {
            Mfa => (0, ""),
            Single(reason) => (1, reason),
            Remembered(reason) => (2, reason),
            Delegated(reason) => (3, reason),
        }
    }
}

impl Tally {
    pub(super) const COLUMNS: [&'static str; 6] = ["MFA", "Single factor", "Remembered", "Upstream", "Total", "MFA %"];

    pub(super) fn of(accepted: &Accepted) -> Self {
        let mut counts = [0; 4];
        counts[accepted.strength.parts().0] = accepted.count;
        Self(counts)
    }

    pub(super) fn include(&mut self, other: Self) {
        for (own, other) in self.0.iter_mut().zip(other.0) {
            *own += other;
        }
    }

    pub(super) fn share_of_mfa(self) -> String {
        format!("{} of {}", self.0[0], self.0.iter().sum::<u64>())
    }

    pub(super) fn row(self, name: &str) -> Vec<String> {
        let total: u64 = self.0.iter().sum();
        let mut row = vec![name.to_owned()];
        row.extend(self.0.map(|count| count.to_string()));
        row.extend([total.to_string(), percent(self.0[0], total)]);
        row
    }
}

/// Rounded down, so that 100 means all. Empty if there are none.
pub(super) fn percent(part: u64, whole: u64) -> String {
    (100 * part)
        .checked_div(whole)
        .map(|it| it.to_string())
        .unwrap_or_default()
}
