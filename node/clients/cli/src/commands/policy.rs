//! `quorate policy`: the settings that apply to all logins.

use clap::{Args, Subcommand, ValueEnum};
use quorate_api::{ChangePolicy, LocalDomain, Pins, Policy, endpoints};
use quorate_message::counted;

use crate::{
    Context,
    api::{Api, Connection},
    commands::{
        password_rules::{self, RuleOptions},
        pending::Within,
        plan, weakest,
    },
    durations::{
        DurationArg, Span,
        Unit::{Days, Seconds},
    },
    exit::Done,
    lockouts::LockoutOptions,
    options::{filled, given, seconds_to_ms},
    output::{duration, facts, joined_or, remark, shown_or, yes_no},
};

/// Show, change and test the policy, which applies to all logins
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate policy show
  quorate policy set --max-code-failures 3 --lock-for 30m
  quorate policy set --issuer \"Example Bank\"      # in authenticator apps
  quorate policy set --password-enrolment=false   # invitations only
  quorate policy set --address-wait 1d
  quorate policy set --password-min-chars 12 --password-special=false \\
      --password-max-age 90d
  # CORP\\alice and alice@corp.example then refer to the local user alice:
  quorate policy set --local-domain CORP --local-domain corp.example
  quorate policy explain --user alice --client vpn --source 198.51.100.7
  quorate policy what-if --since 7d --rules draft.toml
  quorate policy weakest --client vpn")]
pub struct PolicyCommand {
    #[command(flatten)]
    at: Connection,
    #[command(flatten)]
    within: Within,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show the policy
    Show,
    /// Change the policy; settings that are not given stay as they are
    #[command(alias = "change")]
    Set(Box<PolicyChange>),
    /// Explain which factors a login would require, and why, without logging in
    Explain(plan::ExplainArgs),
    /// Test a draft of the rules against past logins
    #[command(alias = "whatif")]
    WhatIf(plan::WhatIfArgs),
    /// List the easiest ways for an attacker to log in to each client, and the settings that prevent them
    Weakest(weakest::WeakestArgs),
    /// List every way in which a code can be skipped, and how to end it
    Exceptions,
}

#[derive(Debug, Args)]
struct PolicyChange {
    /// Number of wrong codes that causes a lockout
    #[arg(long, value_name = "N")]
    max_code_failures: Option<u32>,
    /// Duration of a lockout
    #[arg(long = "lock-for", alias = "lock-s", duration = Span::<u32>::of(Seconds))]
    lock_s: Option<u32>,
    /// TOTP: number of timesteps accepted before and after the current one
    #[arg(long, value_name = "N")]
    totp_window: Option<u8>,
    /// Time that users have to answer a challenge
    #[arg(long = "challenge-timeout", alias = "challenge-s", duration = Span::<u32>::of(Seconds))]
    challenge_s: Option<u32>,
    /// HOTP: number of counter values accepted beyond the next one
    #[arg(long, value_name = "N")]
    hotp_look_ahead: Option<u8>,
    /// How long a code sent by SMS, email or call is valid, 30s to 15m
    #[arg(long = "sent-code-lifetime", alias = "sent-code-s", duration = Span::<u32>::of(Seconds))]
    sent_code_s: Option<u32>,
    /// After a login with an SMS or email code, send the next code at once, valid for this long: 1m to 30d; 0 to
    /// send codes only on request
    #[arg(long = "advance-code-lifetime", alias = "advance-code-s", duration = Span::<u32>::of(Seconds))]
    advance_code_s: Option<u32>,
    /// Whether users get an email about a password reset, and about a new, replaced or removed factor
    #[arg(long)]
    notify_users: Option<bool>,
    /// Email important alerts to all admins and super admins [default: true]
    #[arg(long)]
    alert_administrators: Option<bool>,
    /// Maximum number of messages to one user per day
    #[arg(long, value_name = "N")]
    sends_per_user: Option<u32>,
    /// Maximum number of messages per day to phone numbers with the same first four digits
    #[arg(long, value_name = "N")]
    sends_per_prefix: Option<u32>,
    /// Whether users have to type a PIN in front of every code
    #[arg(long, value_enum)]
    pins: Option<PinsArg>,
    /// Organisation name that authenticator apps show for new tokens; "" for the name of the appearance, or Quorate
    #[arg(long, value_name = "NAME")]
    issuer: Option<String>,
    /// Domain name that local users may type with their name, such as CORP. Replaces the current list; repeat for
    /// more, "" for none
    #[arg(long, value_name = "DOMAIN")]
    local_domain: Vec<String>,
    /// Whether users may enrol their first token with only a password. If false, they always need an invitation
    #[arg(long)]
    password_enrolment: Option<bool>,
    /// Email an invitation to users who need one, after they enter their password on a sign-in page
    #[arg(long)]
    invite_at_sign_in: Option<bool>,
    /// Whether only super admins may change other admins' passwords, tokens and roles, and give the admin role
    #[arg(long)]
    protect_admins: Option<bool>,
    /// Delay before codes are sent to a phone number or email address that has changed in a directory; 0 for no
    /// delay
    #[arg(long = "address-wait", alias = "address-wait-s", duration = Span::<u32>::of(Seconds))]
    address_wait_s: Option<u32>,
    /// Disable users who have not logged in for this long (at least 1d); 0 for no limit
    #[arg(long = "idle-limit", duration = Span::<u64>::ms(Some(Days)))]
    idle_limit_ms: Option<u64>,
    /// Country code for phone numbers that are entered without one, such as 49; "" for none
    #[arg(long, value_name = "CODE")]
    default_country: Option<String>,
    /// Whether setting a local password also stores its NT hash, encrypted. MS-CHAPv2 needs it
    #[arg(long)]
    keep_nt_hashes: Option<bool>,
    /// How many reminders follow an emailed invitation, from 0 to 5
    #[arg(long, value_name = "COUNT")]
    reminders: Option<u8>,
    /// Time between an invitation and its reminders, from 1d to 6d
    #[arg(long = "remind-every", alias = "reminder-days", duration = Span::<u8>::of(Days))]
    reminder_days: Option<u8>,
    #[command(flatten)]
    lockouts: LockoutOptions,
    #[command(flatten)]
    passwords: RuleOptions,
}

impl PolicyChange {
    async fn perform(self, api: &Api, context: &Context) -> Done {
        let local_domains = given(self.local_domain).map(filled);
        let change = ChangePolicy {
            max_code_failures: self.max_code_failures,
            lock_ms: seconds_to_ms(self.lock_s),
            totp_window: self.totp_window,
            challenge_ms: seconds_to_ms(self.challenge_s),
            hotp_look_ahead: self.hotp_look_ahead,
            sent_code_ms: seconds_to_ms(self.sent_code_s),
            advance_code_ms: seconds_to_ms(self.advance_code_s),
            notify_users: self.notify_users,
            alert_administrators: self.alert_administrators,
            sends_per_user: self.sends_per_user,
            sends_per_prefix: self.sends_per_prefix,
            pins: self.pins.map(PinsArg::of),
            local_domain: local_domains.map(|aliases| LocalDomain { aliases }),
            passwords: self.passwords.change(),
            issuer: self.issuer,
            password_enrolment: self.password_enrolment,
            invite_at_sign_in: self.invite_at_sign_in,
            protect_admins: self.protect_admins,
            address_wait_ms: seconds_to_ms(self.address_wait_s),
            idle_limit_ms: self.idle_limit_ms,
            default_country: self.default_country,
            keep_nt_hashes: self.keep_nt_hashes,
            reminders: self.reminders,
            reminder_days: self.reminder_days,
        };
        let changed = api.tell_carefully(endpoints::CHANGE_POLICY, &[], &change, &self.lockouts);
        if let Some(policy) = changed.await? {
            context.format.show(&policy, text);
        }
        Ok(())
    }
}

/// Who has to type a PIN.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum PinsArg {
    /// No one
    Off,
    /// Users who have a PIN
    IfSet,
    /// Everyone; users without a PIN cannot log in with a code
    Required,
}

impl PinsArg {
    const fn of(self) -> Pins {
        match self {
            PinsArg::Off => Pins::Off,
            PinsArg::IfSet => Pins::IfSet,
            PinsArg::Required => Pins::Required,
        }
    }
}

const fn pins_text(pins: Pins) -> &'static str {
    match pins {
        Pins::Off => "no",
        Pins::IfSet => "for users who have one",
        Pins::Required => "for everyone; without one, no code is accepted",
    }
}

const fn password_enrolment_text(is_allowed: Option<bool>) -> &'static str {
    match is_allowed {
        None => "not set; each application decides",
        Some(true) => "allowed; each application decides",
        Some(false) => "not allowed; an invitation is required",
    }
}

/// Warns after a change to an admin that other admins could make it too, unless the policy has decided that.
pub async fn warn_of_unprotected_admin(api: &Api, user: &quorate_api::User) {
    if user.role != quorate_api::Role::Admin {
        return;
    }
    let policy = api.ask(endpoints::SHOW_POLICY, &[]).await;
    if policy.is_ok_and(|policy| policy.has_unprotected_admins) {
        remark(
            "warning: any admin can change this admin's password and tokens; to prevent this, run `quorate policy set \
             --protect-admins`, or set it to false to allow this",
        );
    }
}

/// Warns that a password alone enrols a first factor, unless the policy has decided that. The caller's change is
/// already made, so a policy that cannot be read does not fail the command.
pub async fn warn_of_password_enrolment(api: &Api) {
    let policy = api.ask(endpoints::SHOW_POLICY, &[]).await;
    if policy.ok().and_then(|policy| policy.password_enrolment).is_none() {
        remark(
            "warning: users who never had a factor can now enrol one with their password alone; to require an \
             invitation, run `quorate policy set --password-enrolment=false`, or set it to true to allow this",
        );
    }
}

impl PolicyCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.within.over(self.at.api(context)?);
        match self.action {
            Action::Show => {
                context.format.show(&api.ask(endpoints::SHOW_POLICY, &[]).await?, text);
                Ok(())
            }
            Action::Set(change) => change.perform(&api, context).await,
            Action::Explain(explain) => explain.perform(&api, context).await,
            Action::WhatIf(what_if) => what_if.perform(&api, context).await,
            Action::Exceptions => super::exceptions::list(&api).await,
            Action::Weakest(weakest) => weakest.perform(&api, context).await,
        }
    }
}

fn text(policy: &Policy) -> String {
    let window = counted(policy.totp_window, "timestep");
    let look_ahead = counted(policy.hotp_look_ahead, "counter");
    let local_domains = joined_or(&policy.local_domain.aliases, "none");
    let password_enrolment = password_enrolment_text(policy.password_enrolment);
    let protection = match policy.protect_admins {
        None => "not set; admins can change other admins",
        Some(true) => "yes; only super admins change other admins",
        Some(false) => "no",
    };
    let address_wait = policy.address_wait_ms.map(duration);
    let idle_limit = policy
        .idle_limit_ms
        .map(|ms| counted(ms / crate::limits::DAY_MS, "day"));
    let country = policy.default_country.as_ref();
    let mut lines = vec![
        ("wrong codes before a lock", policy.max_code_failures.to_string()),
        ("duration of the lock", duration(policy.lock_ms)),
        ("TOTP window", format!("{window} before and after the current one")),
        ("HOTP look-ahead", format!("{look_ahead} ahead of the next one")),
        ("sent codes are valid for", duration(policy.sent_code_ms)),
        (
            "codes sent in advance",
            shown_or(policy.advance_code_ms.map(duration), "off"),
        ),
        ("notify users of changes", yes_no(policy.notify_users)),
        ("alert administrators", yes_no(policy.alert_administrators)),
        ("messages per user and day", policy.sends_per_user.to_string()),
        ("messages per region and day", policy.sends_per_prefix.to_string()),
        ("PIN in front of codes", pins_text(policy.pins).to_owned()),
        ("time to answer a challenge", duration(policy.challenge_ms)),
        ("issuer in authenticator apps", policy.issuer.clone()),
        ("names of the local domain", local_domains),
        ("invite at sign-in", yes_no(policy.invite_at_sign_in)),
        ("enrolment by password alone", password_enrolment.to_owned()),
        ("admins protected from admins", protection.to_owned()),
        ("wait for changed addresses", shown_or(address_wait, "none")),
        ("idle limit", shown_or(idle_limit, "none")),
        ("reminders per invitation", policy.reminders.to_string()),
        ("days between reminders", policy.reminder_days.to_string()),
        ("default country code", shown_or(country, "none")),
        ("NT hashes for MS-CHAPv2", yes_no(policy.keep_nt_hashes)),
    ];
    lines.extend(password_rules::lines(&policy.passwords));
    lines.push(("revision", policy.revision.to_string()));
    facts(&lines)
}
