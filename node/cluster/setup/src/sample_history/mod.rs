//! A month of logins for the demo's dashboard.
//!
//! They are real logins of made-up users, judged and recorded like any others while the clock is set back. This happens
//! only while a cluster is founded in an empty directory, before it listens for anything, and only `quorate demo` asks
//! for it. No command, setting or request can add past records to a cluster that exists.
//!
//! The name of every user and client begins with `sample`, their addresses are those reserved for documentation
//! (RFC 5737), and the console's title says that there is sample data. Their secrets are random and are not kept.

mod schedule;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use data_encoding::BASE64URL_NOPAD;
use quorate_app::limits::ADMINISTRATION_DEADLINE;
use quorate_app::{
    AccessRequest, AdminError, Administrator, Authenticator, Clock, Credentials, Decision, Deps, Material, NewUser,
    Replica, TokenSpec,
};
use quorate_core::command::NoteRunningTime;
use quorate_core::limits::{DELETION_PAUSE_MS, RUNNING_TIME_STEP_MS};
use quorate_core::login::Credential;
use quorate_core::{
    Actor, Appearance, ApplicationRisk, ApplicationSettings, Client, ClientSettings, Command, Factor, Fingerprint,
    Modes, OtpAlgorithm, Policy, RiskPolicyId, RiskPolicySettings, otp,
};
use quorate_member::{SystemClock, random};
use quorate_raft::WallClock;
use tokio::time::Instant;
use zeroize::Zeroizing;

use self::schedule::{DAY_MS, DAYS, Login, Mistake, Style};

/// Shown on every page in place of the product's name.
const TITLE: &str = "Demo with sample data";

const VPN: [u8; 4] = [192, 0, 2, 10];
const REMOTE_DESKTOP: [u8; 4] = [192, 0, 2, 20];

/// The month before one moment.
pub struct SampleHistory {
    pub clock: Arc<SetClock>,
    until_ms: u64,
}

/// A clock that stands still at the time it was set to, in ms since 1970.
pub struct SetClock(AtomicU64);

/// The sample users and their clients.
struct Company {
    authenticator: Authenticator,
    vpn: Arc<Client>,
    remote_desktop: Arc<Client>,
    users: Vec<String>,
    password: String,
    seed: [u8; 20],
}

impl SampleHistory {
    /// The clock jumps from one login to the next, which consensus must not take for a fault.
    pub const CLOCK_TOLERANCE_MS: u64 = (DAYS + 1) * DAY_MS;

    pub fn until_now() -> Self {
        let until_ms = Clock::now_ms(&SystemClock);
        let clock = Arc::new(SetClock(AtomicU64::new(until_ms.saturating_sub(DAYS * DAY_MS))));
        SampleHistory { clock, until_ms }
    }

    /// Fills a cluster that was just founded with [`Self::clock`].
    ///
    /// # Errors
    /// A sample object cannot be created, or a sample login is rejected.
    pub async fn record(&self, deps: Deps) -> Result<(), String> {
        let failed = |why: String| format!("cannot create the sample history: {why}");
        let replica = deps.replica.clone();
        let company = Company::create(deps).await.map_err(|error| failed(error.to_string()))?;
        for login in schedule::logins(self.until_ms) {
            self.clock.0.store(login.at_ms, Ordering::Relaxed);
            if !company.log_in(&login).await {
                return Err(failed(format!("{} was not accepted", company.users[login.user])));
            }
        }
        self.clock.0.store(self.until_ms, Ordering::Relaxed);
        end_pauses(&*replica).await.map_err(failed)
    }
}

/// The nights of the history look like jumps of the clock. Enough running time ends their pauses, and so their alert.
async fn end_pauses(replica: &dyn Replica) -> Result<(), String> {
    for step in 1..=DELETION_PAUSE_MS / RUNNING_TIME_STEP_MS + 1 {
        let running_ms = step * RUNNING_TIME_STEP_MS;
        let note = Command::NoteRunningTime(NoteRunningTime { running_ms });
        let noted = replica.propose(&note, Instant::now() + ADMINISTRATION_DEADLINE).await;
        noted.map_err(|error| error.to_string())?;
    }
    Ok(())
}

impl Company {
    async fn create(deps: Deps) -> Result<Company, AdminError> {
        let administrator = Administrator::new(deps.clone());
        let actor = Actor::Root {
            uid: rustix::process::getuid().as_raw(),
        };
        let appearance = Appearance {
            name: Some(TITLE.into()),
            ..Appearance::default()
        };
        administrator.settings.set_appearance(actor, appearance).await?;
        // The demo's Wi-Fi client uses MS-CHAPv2.
        let policy = Policy {
            keeps_nt_hashes: true,
            ..deps.replica.state().policy().clone()
        };
        administrator.settings.set_policy(actor, None, policy).await?;
        let policy = RiskPolicySettings {
            name: "sample".into(),
            ..RiskPolicySettings::default()
        };
        let policy = administrator.configured.create::<RiskPolicyId>(actor, policy).await?.id;
        let application = ApplicationSettings {
            name: "sample".into(),
            factors: [Factor::Password, Factor::ANY_CODE].into(),
            risk: Some(ApplicationRisk {
                policy,
                password: false,
                codes: [0].into(),
                extra_codes: [].into(),
            }),
            ..ApplicationSettings::default()
        };
        let application = administrator
            .configured
            .create::<quorate_core::ApplicationId>(actor, application)
            .await?
            .id;
        let client = |name: &str, address: [u8; 4], passcode_only: bool| {
            let network = format!("{}/32", std::net::Ipv4Addr::from(address));
            let settings = ClientSettings {
                name: name.into(),
                networks: [network.parse().expect("invariant: one address is a network")].into(),
                modes: Modes {
                    one_step: !passcode_only,
                    two_step: !passcode_only,
                    passcode_only,
                },
                application,
                ..ClientSettings::default()
            };
            administrator
                .configured
                .create_client(actor, settings, Credentials::default())
        };
        let mut company = Company {
            authenticator: Authenticator::new(deps),
            vpn: client("sample-vpn", VPN, false).await?.0,
            remote_desktop: client("sample-remote-desktop", REMOTE_DESKTOP, true).await?.0,
            users: Vec::new(),
            // Its end keeps it within the rules for passwords, and apart from the code after it.
            password: format!("{}-7Qx", BASE64URL_NOPAD.encode(&random::<18>())),
            seed: random(),
        };
        for (number, full_name) in schedule::names().enumerate() {
            let name = format!("sample.{}", full_name.to_ascii_lowercase().replace(' ', "."));
            let user = NewUser {
                name: name.clone(),
                display_name: format!("{full_name} (sample)"),
                password: (schedule::style_of(number) != Style::CodeOnly).then(|| company.password.clone().into()),
                token: Some(TokenSpec {
                    material: Material::Seed(company.seed.to_vec().into()),
                    ..TokenSpec::default()
                }),
                ..NewUser::default()
            };
            administrator.users.create_user(actor, user).await?;
            company.users.push(name);
        }
        Ok(company)
    }

    /// Whether the login is accepted, apart from its mistake.
    async fn log_in(&self, login: &Login) -> bool {
        let (style, password) = (schedule::style_of(login.user), self.password.as_str());
        let code_at = |ms| otp::hotp(OtpAlgorithm::Sha1, &self.seed, otp::timestep(ms, 30), 6);
        let code = code_at(login.at_ms);
        let attempt = async |password: &str, code: &str| match style {
            Style::CodeOnly => self.send(login, code, None).await,
            Style::OneStep => self.send(login, &format!("{password}{code}"), None).await,
            Style::TwoSteps => match self.send(login, password, None).await {
                Decision::Challenge { state, .. } => self.send(login, code, Some(state)).await,
                decision => decision,
            },
        };
        match login.mistake {
            Some(Mistake::WrongCode) => {
                let right = [login.at_ms - 30_000, login.at_ms, login.at_ms + 30_000].map(code_at);
                let mut wrong = ["111111", "222222", "333333", "444444"].into_iter();
                let wrong = wrong.find(|wrong| right.iter().all(|right| right != wrong));
                attempt(password, wrong.unwrap_or_default()).await;
            }
            Some(Mistake::WrongPassword) => drop(attempt("mistyped", &code).await),
            Some(Mistake::CodeAgain) | None => {}
        }
        let decision = attempt(password, &code).await;
        if login.mistake == Some(Mistake::CodeAgain) {
            attempt(password, &code).await;
        }
        matches!(decision, Decision::Accept(_))
    }

    async fn send(&self, login: &Login, typed: &str, state: Option<Vec<u8>>) -> Decision {
        let (client, source) = match schedule::style_of(login.user) {
            Style::CodeOnly => (&self.remote_desktop, REMOTE_DESKTOP),
            Style::OneStep | Style::TwoSteps => (&self.vpn, VPN),
        };
        let request = AccessRequest {
            client: client.clone(),
            user_name: self.users[login.user].clone().into_bytes(),
            credential: Credential::Typed(Zeroizing::new(typed.into())),
            state,
            source: source.into(),
            calling_station_id: Some(format!("203.0.113.{}", login.user + 1).into_bytes()),
            nas_identifier: None,
            attributes: Vec::new(),
            fingerprint: Fingerprint(random()),
            session: None,
            nas: None,
            received: Instant::now(),
            received_ms: login.at_ms,
            browser: None,
            seen_browser: None,
            network: None,
        };
        self.authenticator.authenticate(request).await.decision
    }
}

impl Clock for SetClock {
    fn now_ms(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

impl WallClock for SetClock {
    fn now_ms(&self) -> u64 {
        Clock::now_ms(self)
    }
}
