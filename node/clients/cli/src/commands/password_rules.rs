//! The rules for local passwords, as options and as text.

use clap::Args;
use quorate_api::{ChangePasswordRules, PasswordRules};
use quorate_message::counted;

use crate::{
    durations::{DurationArg, Span, Unit::Days},
    output::{joined_or, shown_or, yes_no},
};

/// Changes to the password rules.
#[derive(Debug, Args)]
#[command(next_help_heading = "Local passwords")]
pub struct RuleOptions {
    /// Minimum length in characters, 4 to 64
    #[arg(long, value_name = "N")]
    password_min_chars: Option<u8>,
    /// Whether an upper-case letter is required
    #[arg(long)]
    password_upper: Option<bool>,
    /// Whether a lower-case letter is required
    #[arg(long)]
    password_lower: Option<bool>,
    /// Whether a digit is required
    #[arg(long)]
    password_digit: Option<bool>,
    /// Whether a special character (not a letter or digit) is required
    #[arg(long)]
    password_special: Option<bool>,
    /// Whether passwords that contain the user's name are rejected
    #[arg(long)]
    password_not_the_name: Option<bool>,
    /// Whether common passwords are rejected
    #[arg(long)]
    password_not_common: Option<bool>,
    /// How many recent passwords, including the current one, cannot be reused; 0 for none
    #[arg(long, value_name = "N")]
    password_history: Option<u8>,
    /// Age at which a password must be changed; 0 for never
    #[arg(long = "password-max-age", alias = "password-max-age-days", duration = Span::<u16>::of(Days))]
    password_max_age_days: Option<u16>,
    /// Length from which a password needs no particular kinds of character, 15 to 64; 0 for none
    #[arg(long, value_name = "N")]
    password_passphrase_chars: Option<u8>,
}

impl RuleOptions {
    /// `None` if no option was given.
    pub fn change(self) -> Option<ChangePasswordRules> {
        let change = ChangePasswordRules {
            min_chars: self.password_min_chars,
            upper: self.password_upper,
            lower: self.password_lower,
            digit: self.password_digit,
            special: self.password_special,
            not_the_name: self.password_not_the_name,
            not_common: self.password_not_common,
            history: self.password_history,
            max_age_days: self.password_max_age_days,
            passphrase_chars: self.password_passphrase_chars,
        };
        (change != ChangePasswordRules::default()).then_some(change)
    }
}

/// The rules, one line each.
pub fn lines(rules: &PasswordRules) -> [(&'static str, String); 6] {
    let wanted = [
        (rules.upper, "upper case"),
        (rules.lower, "lower case"),
        (rules.digit, "digit"),
        (rules.special, "other character"),
    ];
    let wanted = wanted.into_iter().filter(|(is_wanted, _)| *is_wanted);
    let wanted = Vec::from_iter(wanted.map(|(_, what)| what.to_owned()));
    let wanted = match rules.passphrase_chars {
        chars if chars > 0 && !wanted.is_empty() => format!("{}; or {chars} characters", wanted.join(", ")),
        _ => joined_or(&wanted, "no requirements"),
    };
    let max_age = (rules.max_age_days > 0).then(|| format!("after {}", counted(rules.max_age_days, "day")));
    [
        ("password: minimum length", rules.min_chars.to_string()),
        ("password: must contain", wanted),
        ("password: may contain user name", yes_no(!rules.not_the_name)),
        ("password: may be a common one", yes_no(!rules.not_common)),
        ("password: not reusable", format!("the last {}", rules.history)),
        ("password: must be changed", shown_or(max_age, "never")),
    ]
}
