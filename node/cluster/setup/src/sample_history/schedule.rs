//! Who logs in when: office hours in UTC, quiet weekends, slow growth, and a mistake now and then.

pub(super) const DAY_MS: u64 = 24 * HOUR_MS;
const HOUR_MS: u64 = 3_600_000;

/// The longest period of the dashboard.
pub(super) const DAYS: u64 = 30;

const FIRST_NAMES: [&str; 8] = ["Anna", "Ben", "Chiara", "Deniz", "Elif", "Felix", "Greta", "Hugo"];
const LAST_NAMES: [&str; 6] = ["Arslan", "Keller", "Moreau", "Rossi", "Vidal", "Weber"];
const USERS: u64 = (FIRST_NAMES.len() * LAST_NAMES.len()) as u64;

pub(super) struct Login {
    /// In ms since 1970.
    pub at_ms: u64,
    /// The place in [`names`].
    pub user: usize,
    pub mistake: Option<Mistake>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mistake {
    WrongCode,
    WrongPassword,
    CodeAgain,
}

/// How a user logs in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    CodeOnly,
    OneStep,
    TwoSteps,
}

pub(super) fn names() -> impl Iterator<Item = String> {
    LAST_NAMES
        .into_iter()
        .flat_map(|last| FIRST_NAMES.map(|first| format!("{first} {last}")))
}

/// Few users type a password, because each hash adds 30 ms to the demo's first start.
pub(super) fn style_of(user: usize) -> Style {
    match user % 24 {
        0 | 7 | 14 => Style::OneStep,
        21 => Style::TwoSteps,
        _ => Style::CodeOnly,
    }
}

/// The logins of the last [`DAYS`] days, oldest first.
pub(super) fn logins(until_ms: u64) -> impl Iterator<Item = Login> {
    let today = until_ms / DAY_MS;
    (0..DAYS.min(today))
        .rev()
        .flat_map(move |ago| logins_on(today - ago, ago))
        .take_while(move |login| login.at_ms < until_ms)
}

/// `day` counts from 1 January 1970, a Thursday.
fn logins_on(day: u64, ago: u64) -> impl Iterator<Item = Login> {
    let is_weekend = matches!(day % 7, 2 | 3);
    let present = match is_weekend {
        true => 8 + day % 5,
        false => 40 - ago / 3 + day * day % 11 / 2,
    };
    (0..present).map(move |turn| {
        // 11 shares no factor with the number of users, so each user has at most one turn.
        let user = ((day * 5 + turn * 11) % USERS) as usize;
        let mistake = match (day * 7 + turn * 13) % 100 {
            0..4 => Some(Mistake::WrongCode),
            4 => Some(Mistake::CodeAgain),
            5..15 if style_of(user) != Style::CodeOnly => Some(Mistake::WrongPassword),
            _ => None,
        };
        let at_ms = day * DAY_MS + 6 * HOUR_MS + turn * 10 * HOUR_MS / present + (day + turn * turn) % 97 * 5_000;
        Login { at_ms, user, mistake }
    })
}
