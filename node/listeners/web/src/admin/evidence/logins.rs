//! Whether an accepted login had a second factor, and why not.
//!
//! From level 6, a record has the gate's strength. That of an older one is estimated from today's state.

use quorate_core::audit::{Entry, LoginEntry, MachineAct, RelayedKind, ReportKind};
use quorate_core::plan::Waiver;
use quorate_core::{ClientId, CodeKind, Method, State, Strength, Verdict, Weakness};

use self::Class::{Delegated, Mfa, Remembered, Single};

/// One accepted login, or several that share a record.
pub(super) struct Accepted {
    pub(super) client: ClientId,
    pub(super) count: u64,
    pub(super) class: Class,
    /// Whether the class depends on today's settings and tokens.
    pub(super) is_estimated: bool,
}

/// What a login has proven. All but the first have the reason.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Class {
    Mfa,
    Single(&'static str),
    /// It relies on an earlier login, which is counted by itself.
    Remembered(&'static str),
    /// Another server has checked it, with factors that are not known here.
    Delegated(&'static str),
}

/// Logins by class.
#[derive(Clone, Copy, Default)]
pub(super) struct Tally {
    counts: [u64; 4],
    estimated: u64,
}

impl Accepted {
    pub(super) fn of(state: &State, entry: &Entry) -> Option<Self> {
        let (client, count, class) = match entry {
            Entry::Login(login) if login.verdict == Verdict::Accept && login.client != ClientId::RESET => {
                (login.client, 1, of_login(state, login))
            }
            Entry::Relayed(relayed) if relayed.verdict == Verdict::Accept => {
                let class = match relayed.kind {
                    RelayedKind::ExemptBind => Single("Exempt service account"),
                    RelayedKind::Proxied(_) => Delegated("Proxied to an upstream"),
                    RelayedKind::Computer => Single("Computer certificate"),
                    RelayedKind::MacBypass => Single("Listed MAC address"),
                };
                (relayed.client, relayed.logins.unwrap_or(1), class)
            }
            Entry::Machine(machine) => {
                let MachineAct::Reported(logon) = &machine.act else {
                    return None;
                };
                let class = match logon.how {
                    ReportKind::Offline => Mfa,
                    ReportKind::Emergency => Single("Emergency account of a machine"),
                    ReportKind::Unprotected => Single("The machine did not enforce MFA"),
                };
                (machine.client, 1, class)
            }
            _ => return None,
        };
        Some(Self {
            client,
            count,
            class,
            is_estimated: matches!(entry, Entry::Login(login) if login.strength.is_none()),
        })
    }
}

/// The strength of a record from below level 6. It does not say whether the client has checked a password, whether one
/// came before a QR code, or whether a code was static.
fn estimate(state: &State, login: &LoginEntry) -> (Strength, Option<Weakness>) {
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
    if is_static && method != Method::Certificate {
        (Strength::SingleFactor, Some(Weakness::StaticCode))
    } else if codes + usize::from(has_other_factor) > 1 {
        (Strength::MultiFactor, None)
    } else {
        (Strength::SingleFactor, None)
    }
}

fn of_login(state: &State, login: &LoginEntry) -> Class {
    let (strength, weakness) = match login.strength {
        Some(strength) => (strength, login.weakness),
        None => estimate(state, login),
    };
    let (method, has_code) = (login.facts.method, !login.tokens.is_empty());
    // A record has only the first waiver, which may be that of a certificate.
    let is_station = login.facts.network.as_ref().is_some_and(|it| it.is_remembered);
    let is_waived = matches!(
        login.waiver,
        Some(Waiver::Device | Waiver::SingleSignOn | Waiver::Resumed | Waiver::Station)
    );
    let is_remembered =
        !has_code && (is_waived || is_station || matches!(method, Method::Resumed | Method::SingleSignOn));
    match login.waiver {
        _ if weakness == Some(Weakness::StaticCode) => Single("Static code"),
        _ if weakness == Some(Weakness::SelfEnrolled) => Single("Self-enrolled token"),
        _ if strength > Strength::SingleFactor && !is_remembered => Mfa,
        _ if strength > Strength::SingleFactor && method == Method::SingleSignOn => Remembered("Single sign-on"),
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
            _ if has_code => "Only a code was required",
            Method::Certificate => "Only a certificate was required",
            Method::TwoStep => "First token enrolled with the password",
            _ => "Only a password was required",
        }),
    }
}

impl Class {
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
    pub(super) const COLUMNS: [&'static str; 7] = [
        "MFA",
        "Single factor",
        "Remembered",
        "Upstream",
        "Total",
        "MFA %",
        "Estimated",
    ];

    pub(super) fn of(accepted: &Accepted) -> Self {
        let mut counts = [0; 4];
        counts[accepted.class.parts().0] = accepted.count;
        Self {
            counts,
            estimated: if accepted.is_estimated { accepted.count } else { 0 },
        }
    }

    pub(super) fn include(&mut self, other: Self) {
        for (own, other) in self.counts.iter_mut().zip(other.counts) {
            *own += other;
        }
        self.estimated += other.estimated;
    }

    pub(super) fn share_of_mfa(self) -> String {
        format!("{} of {}", self.counts[0], self.counts.iter().sum::<u64>())
    }

    pub(super) fn row(self, name: &str) -> Vec<String> {
        let total: u64 = self.counts.iter().sum();
        let mut row = vec![name.to_owned()];
        row.extend(self.counts.map(|count| count.to_string()));
        row.extend([
            total.to_string(),
            percent(self.counts[0], total),
            self.estimated.to_string(),
        ]);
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
