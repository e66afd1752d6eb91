//! `quorate application`: the factors that a login needs, in order.

use clap::{Args, ValueEnum};
use quorate_api::{
    Application, ApplicationSettings, Approval, AttestationSource, ConfiguredObject, Enrolment, Factor, Gateway,
    OwnRules, Portal, ReplyTexts, Wave, Way,
};
use quorate_message::{counted, utc};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    api::Api,
    commands::{group, policy},
    durations::{DurationArg, Span, Unit::Seconds},
    exit::{Done, Failure},
    options::{self, given, seconds_to_ms},
    output::{Table, duration, enabled, facts, joined_or, now_ms, or_dash, remark, shown_or, yes_no},
    times,
};

const DETAILS: &str = "\
Examples:
  quorate application create vpn --factor password --factor code
  quorate application set vpn --factor totp+yubikey
  quorate application set vpn --enrol registration-code
  quorate application set vpn --wave pilot=14d --others-wait --rollout-emails
  quorate application set payroll --refuses-trust
  quorate application set payroll --device-bound-passkeys
  quorate application set wiki --on-request code+passkey
  quorate application set wiki --risk-policy standard --risk-factor code
  quorate application set vpn --max-code-failures 3 --lock-for 1h \\
      --reject-text 'Access denied. For help, call extension 555.'
  quorate application disable vpn      # all its logins are rejected";

impl Kind for Application {
    type Create = NewApplication;
    type Set = ApplicationUpdate;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage applications, which define the factors that a login requires",
        details: DETAILS,
        placeholder: "APPLICATION",
        none: "No applications yet. Create one:\n  quorate application create NAME --factor password --factor code",
        notes: &[
            ("delete", "No client or rule may use it"),
            ("disable", "Its logins are rejected immediately"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("APPLICATION", |it| &it.name)
            .column("STATE", |it| enabled(it.enabled))
            .column("FACTORS", factors_text)
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("use it at a client:\n  quorate client set CLIENT --application {}")
    }

    fn text(&self) -> String {
        let usual = |text: &Option<String>| shown_or(text.as_ref(), "default");
        let approval = self.approval.as_ref().map(approval_text);
        let risk_factors = Vec::from_iter(self.risk_factors.iter().map(factor_text));
        let waves = Vec::from_iter(
            self.waves
                .iter()
                .map(|it| format!("{} until {}", it.group, utc(it.until_ms))),
        );
        facts(&[
            ("application", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("factors", factors_text(self)),
            ("on request", or_dash(&factor_text(&self.on_request))),
            ("accepts self-enrolled", yes_no(self.accept_self_enrolled)),
            ("risk policy", shown_or(self.risk_policy.as_ref(), "none")),
            ("risk factors", joined_or(&risk_factors, "none")),
            ("approval", shown_or(approval, "not needed")),
            ("login without a token", until(self.passthru_until_ms, self.others_wait)),
            ("waves", joined_or(&waves, "none")),
            ("roll-out emails", yes_no(self.rollout_emails)),
            ("first token", enrolment_text(self.enrolment).to_owned()),
            ("refuses trusted browsers", yes_no(self.refuses_trust)),
            ("refuses spare codes", yes_no(self.refuses_spare_codes)),
            ("device-bound passkeys only", yes_no(self.device_bound_passkeys)),
            ("passkey models", joined_or(&self.passkey_models, "any")),
            ("own settings", own_text(&self.own)),
            ("accept text", usual(&self.replies.accept)),
            ("reject text", usual(&self.replies.reject)),
            ("challenge text", usual(&self.replies.challenge)),
            ("revision", self.revision.to_string()),
        ])
    }

    fn warnings(&self) -> Vec<String> {
        let lacks_factors = self.risk_policy.is_some() && self.risk_factors.is_empty();
        let warning = "Low and Moderate logins need no extra factor, because no --risk-factor is set";
        Vec::from_iter(lacks_factors.then(|| warning.to_owned()))
    }

    async fn advise(&self, api: &Api, sent: &ApplicationSettings, _is_new: bool) {
        if sent.waves.as_ref().is_some_and(|it| !it.is_empty()) && !self.rollout_emails {
            remark("note: users get no automatic invitations or reminders; turn them on with --rollout-emails");
        }
        for wave in sent.waves.iter().flatten() {
            group::warn_if_empty(api, &wave.group).await;
        }
        if sent.rollout_emails == Some(true) {
            warn_of_missing_portal_or_gateway(api).await;
        }
        if sent.enrolment == Some(Enrolment::Password) {
            policy::warn_of_password_enrolment(api).await;
        }
        if sent.passkey_models.as_ref().is_some_and(|it| !it.is_empty()) {
            warn_of_unprovable_models(api, &self.passkey_models).await;
        }
    }
}

pub async fn warn_of_missing_portal_or_gateway(api: &Api) {
    let portals = api.list(Portal::LIST, &[], usize::MAX).await;
    if portals.is_ok_and(|(all, _)| !all.iter().any(|it| it.enabled)) {
        remark("warning: no portal is enabled, so users get no link to enrol; see `quorate portal create --help`");
    }
    let sends_email = |it: &Gateway| it.enabled && it.channels.iter().any(|channel| channel == "email");
    let gateways = api.list(Gateway::LIST, &[], usize::MAX).await;
    if gateways.is_ok_and(|(all, _)| !all.iter().any(sends_email)) {
        remark("warning: no message gateway can send the roll-out emails; see `quorate gateway create --help`");
    }
}

/// A mistyped AAGUID is valid, and matches no key.
async fn warn_of_unprovable_models(api: &Api, models: &[String]) {
    let Ok(sources) = api.ask(AttestationSource::LIST, &[]).await else {
        return;
    };
    for model in models {
        let enabled = sources.items.iter().filter(|it| it.enabled);
        let listing = Vec::from_iter(enabled.filter(|it| it.models.contains_key(model)));
        let proving = Vec::from_iter(listing.iter().filter(|it| !it.unprovable.contains(model)));
        let problem = if listing.is_empty() {
            format!("no attestation source has the model {model}, so no key can prove it")
        } else if proving.is_empty() {
            format!("the model {model} has no supported CA, so no key can prove it")
        } else if proving.iter().all(|it| it.partly_provable.contains(model)) {
            format!("a CA of the model {model} is not supported, so some keys cannot prove it")
        } else {
            continue;
        };
        remark(format!("warning: {problem}"));
    }
}

#[derive(Debug, Args)]
#[command(mut_arg("factor", |factor| factor.required(true)))]
pub struct NewApplication {
    #[command(flatten)]
    settings: Settings,
}

impl Options<ApplicationSettings> for NewApplication {
    fn request(self, name: Option<String>) -> Done<ApplicationSettings> {
        self.settings.request(name)
    }
}

#[derive(Debug, Args)]
pub struct ApplicationUpdate {
    /// Remove the application's overrides of the policy. Overrides given in the same command are then applied
    #[arg(long)]
    as_policy: bool,
    #[command(flatten)]
    settings: Settings,
}

impl Options<ApplicationSettings> for ApplicationUpdate {
    fn request(self, name: Option<String>) -> Done<ApplicationSettings> {
        Ok(ApplicationSettings {
            as_policy: self.as_policy,
            ..self.settings.request(name)?
        })
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Required factor: password, code, or kinds of codes joined by +, such as totp+yubikey. Repeat for each factor, in
    /// the order in which users are asked
    #[arg(long, value_delimiter = ',', value_parser = factor)]
    factor: Vec<FactorArg>,
    /// Kinds of codes to add if a client asks for a stronger login or the user requires MFA, such as code+passkey (""
    /// for none)
    #[arg(long, value_name = "KINDS", value_delimiter = ',', value_parser = factor_or_none)]
    on_request: Option<Vec<FactorArg>>,
    /// With --on-request: whether a token counts fully even if its user enrolled it after a weaker login
    #[arg(long)]
    accept_self_enrolled: Option<bool>,
    /// Allow users who never had an active token to log in with only their password until this time: a duration such as
    /// 90d, a date in UTC, or never
    #[arg(long, value_name = "WHEN")]
    passthru_until: Option<String>,
    /// Give a group its own date in place of --passthru-until; repeat for more ("" for none). Replaces all waves
    #[arg(long, value_name = "GROUP=WHEN")]
    wave: Option<Vec<String>>,
    /// Whether users in no wave need only their password for as long as --passthru-until is not set
    #[arg(long)]
    others_wait: Option<bool>,
    /// Whether users with a date are invited, and reminded a week and a day before it
    #[arg(long)]
    rollout_emails: Option<bool>,
    /// Whether users who never had an active token can enrol one during a login
    #[arg(long, value_enum)]
    enrol: Option<Enrol>,
    /// Whether codes are required even in a trusted browser
    #[arg(long)]
    refuses_trust: Option<bool>,
    /// Whether portals reject recovery and temporary codes that the factors do not list
    #[arg(long)]
    refuses_spare_codes: Option<bool>,
    /// Whether passkeys that can be synced between devices are rejected
    #[arg(long)]
    device_bound_passkeys: Option<bool>,
    /// Only accept passkeys of this model, as proven by an attestation source; repeat for more ("" for any model)
    #[arg(long, value_name = "AAGUID", value_delimiter = ',')]
    passkey_model: Option<Vec<String>>,
    /// Risk policy that rates each login ("" for none)
    #[arg(long, value_name = "POLICY")]
    risk_policy: Option<String>,
    /// Factor that Low and Moderate logins must prove; repeat for more ("" for none). If it equals a --factor, it turns
    /// on risk analysis for that factor. Otherwise, only Low and Moderate logins need it [default: the application's codes]
    #[arg(long, value_name = "FACTOR", value_delimiter = ',', value_parser = factor_or_none)]
    risk_factor: Option<Vec<FactorArg>>,
    /// Whether to ask the user's manager to approve each login
    #[arg(long)]
    manager_approves: Option<bool>,
    /// Group whose members are asked to approve each login ("" for none)
    #[arg(long, value_name = "GROUP")]
    approver_group: Option<String>,
    /// Number of different approvers required: 1 or 2
    #[arg(long, value_name = "N")]
    approvals: Option<u8>,
    /// Time that approvers have to respond [default: 10m]
    #[arg(long = "approval-timeout", alias = "approval-s", duration = Span::<u32>::of(Seconds))]
    approval_s: Option<u32>,
    /// Number of wrong codes that causes a lockout; overrides the policy
    #[arg(long, value_name = "N")]
    max_code_failures: Option<u32>,
    /// Duration of a lockout; overrides the policy
    #[arg(long = "lock-for", alias = "lock-s", duration = Span::<u32>::of(Seconds))]
    lock_s: Option<u32>,
    /// TOTP: number of timesteps accepted before and after the current one; overrides the policy
    #[arg(long, value_name = "N")]
    totp_window: Option<u8>,
    /// Time that users have to answer a challenge; overrides the policy
    #[arg(long = "challenge-timeout", alias = "challenge-s", duration = Span::<u32>::of(Seconds))]
    challenge_s: Option<u32>,
    /// HOTP: number of counter values accepted beyond the next one; overrides the policy
    #[arg(long, value_name = "N")]
    hotp_look_ahead: Option<u8>,
    /// Message shown when a login is accepted ("" for none)
    #[arg(long, value_name = "TEXT")]
    accept_text: Option<String>,
    /// Message shown when a login is rejected, for any reason ("" for the default)
    #[arg(long, value_name = "TEXT")]
    reject_text: Option<String>,
    /// Prompt for a code, used unless the user has to choose between several tokens ("" for the default)
    #[arg(long, value_name = "TEXT")]
    challenge_text: Option<String>,
}

impl Options<ApplicationSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<ApplicationSettings> {
        let factors = self.factor.into_iter().map(|factor| factor.0);
        let filled = |all: Vec<FactorArg>| all.into_iter().map(|it| it.0).filter(|it| !it.is_empty()).collect();
        let approval = Approval {
            manager: self.manager_approves,
            group: self.approver_group,
            needed: self.approvals,
            within_ms: seconds_to_ms(self.approval_s),
        };
        Ok(ApplicationSettings {
            name,
            factors: given(factors.collect()),
            on_request: self.on_request.map(|all| all.into_iter().flat_map(|it| it.0).collect()),
            accept_self_enrolled: self.accept_self_enrolled,
            passthru_until_ms: self.passthru_until.as_deref().map(times::deadline_ms).transpose()?,
            waves: self.wave.map(waves).transpose()?,
            others_wait: self.others_wait,
            rollout_emails: self.rollout_emails,
            enrolment: self.enrol.map(Enrol::of),
            refuses_trust: self.refuses_trust,
            refuses_spare_codes: self.refuses_spare_codes,
            device_bound_passkeys: self.device_bound_passkeys,
            passkey_models: self.passkey_model.map(options::filled),
            risk_policy: self.risk_policy,
            risk_factors: self.risk_factor.map(filled),
            approval: (approval != Approval::default()).then_some(approval),
            own: OwnRules {
                max_code_failures: self.max_code_failures,
                lock_ms: seconds_to_ms(self.lock_s),
                totp_window: self.totp_window,
                hotp_look_ahead: self.hotp_look_ahead,
                challenge_ms: seconds_to_ms(self.challenge_s),
            },
            replies: ReplyTexts {
                accept: self.accept_text,
                reject: self.reject_text,
                challenge: self.challenge_text,
            },
            ..ApplicationSettings::default()
        })
    }
}

fn waves(typed: Vec<String>) -> Done<Vec<Wave>> {
    let wave = |typed: String| -> Done<Wave> {
        // A distinguished name contains equals signs too.
        let (group, when) = typed.rsplit_once('=').ok_or_else(|| {
            Failure::refused(format!("\"{typed}\" has no date")).advise("write a wave as GROUP=WHEN, such as pilot=14d")
        })?;
        Ok(Wave {
            group: group.to_owned(),
            until_ms: times::deadline_ms(when)?,
        })
    };
    options::filled(typed).into_iter().map(wave).collect()
}

/// Whether users can enrol their first token during a login.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Enrol {
    /// Users cannot enrol during a login
    Off,
    /// Users can enrol after entering their password
    Password,
    /// Users can enrol with a registration code (token create NAME --kind registration)
    RegistrationCode,
}

impl Enrol {
    const fn of(self) -> Enrolment {
        match self {
            Enrol::Off => Enrolment::Off,
            Enrol::Password => Enrolment::Password,
            Enrol::RegistrationCode => Enrolment::RegistrationCode,
        }
    }
}

/// A factor as typed. It has its own type because clap treats a `Vec` of plain vectors differently.
#[derive(Debug, Clone)]
struct FactorArg(Factor);

const WAYS: [(&str, Way); 16] = [
    ("password", Way::Password),
    ("code", Way::Code),
    ("totp", Way::Totp),
    ("hotp", Way::Hotp),
    ("yubikey", Way::Yubikey),
    ("recovery", Way::Recovery),
    ("temporary", Way::Temporary),
    ("sms", Way::Sms),
    ("email", Way::Email),
    ("link", Way::Link),
    ("voice", Way::Voice),
    ("push", Way::Push),
    ("qr", Way::Qr),
    ("passkey", Way::Passkey),
    ("static", Way::Static),
    ("registration", Way::Registration),
];

fn factor(typed: &str) -> Result<FactorArg, String> {
    let way = |word: &str| {
        let found = WAYS.iter().find(|(name, _)| *name == word);
        found.map(|(_, way)| *way).ok_or_else(|| {
            let names: Vec<&str> = WAYS.iter().map(|(name, _)| *name).collect();
            format!("{word:?} is not one of {}", names.join(", "))
        })
    };
    typed.split('+').map(way).collect::<Result<_, _>>().map(FactorArg)
}

fn factor_or_none(typed: &str) -> Result<FactorArg, String> {
    match typed {
        "" => Ok(FactorArg(Factor::new())),
        typed => factor(typed),
    }
}

fn factors_text(application: &Application) -> String {
    let factors = application.factors.iter();
    factors.map(factor_text).collect::<Vec<_>>().join(", then ")
}

/// A factor as typed.
pub fn factor_text(factor: &Factor) -> String {
    let name = |way: &Way| WAYS.iter().find(|(_, other)| other == way).map_or("", |(name, _)| name);
    factor.iter().map(name).collect::<Vec<_>>().join("+")
}

/// How much longer something is allowed, in words.
fn until(at_ms: Option<u64>, is_undated: bool) -> String {
    match at_ms {
        None if is_undated => "allowed until a date is set".to_owned(),
        None => "not allowed".to_owned(),
        Some(at_ms) if at_ms <= now_ms() => "no longer allowed".to_owned(),
        Some(at_ms) => format!("allowed for another {}", duration(at_ms - now_ms())),
    }
}

const fn enrolment_text(way: Enrolment) -> &'static str {
    match way {
        Enrolment::Off => "from an administrator",
        Enrolment::Password => "during a login, with the correct password",
        Enrolment::RegistrationCode => "during a login, with a registration code",
    }
}

/// Who approves, in words.
pub fn approval_text(approval: &Approval) -> String {
    let manager = (approval.manager == Some(true)).then(|| "the manager".to_owned());
    let group = approval.group.iter().map(|group| format!("the group {group}"));
    let asked = Vec::from_iter(manager.into_iter().chain(group)).join(" or ");
    let needed = counted(u32::from(approval.needed.unwrap_or(1)), "approver");
    let within = duration(approval.within_ms.unwrap_or_default());
    format!("by {asked}: {needed} within {within}")
}

/// The settings that differ from the policy, in words.
fn own_text(own: &OwnRules) -> String {
    let said = [
        own.max_code_failures
            .map(|most| format!("locked after {}", counted(most, "wrong code"))),
        own.lock_ms.map(|ms| format!("locked for {}", duration(ms))),
        own.totp_window.map(|steps| format!("TOTP window {steps}")),
        own.hotp_look_ahead.map(|ahead| format!("HOTP look-ahead {ahead}")),
        own.challenge_ms
            .map(|ms| format!("{} to answer a challenge", duration(ms))),
    ];
    joined_or(&Vec::from_iter(said.into_iter().flatten()), "as in the policy")
}
