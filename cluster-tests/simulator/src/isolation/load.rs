//! The clients and users of a run with an isolated site, and what they were answered. Each packet is sent once, to one
//! node, so its fingerprint identifies its audit record.

use std::sync::Arc;

use anyhow::Result;
use parking_lot::Mutex;
use quorate_app::{Credentials, Decision, fingerprint};
use quorate_core::isolation::{IsolationLevel, IsolationOptions};
use quorate_core::{
    ApplicationId, ApplicationSettings, ClientId, ClientSettings, Factor, Fingerprint, Modes, UserId, limits,
};

use crate::clients::{PASSWORD, ROOT, USERS, access_request, code_of, timestep_at};
use crate::dice::Dice;
use crate::founding::create_user;
use crate::host::{Parts, info};
use crate::world::World;

/// Users with TOTP tokens, whom the random logins leave alone: one whose codes are guessed, one who types a code from
/// before the isolation, and one whose code is used on both sides.
pub const GUESSED: usize = USERS;
pub const EARLY: usize = USERS + 2;
pub const ON_BOTH_SIDES: usize = USERS + 4;

/// Users who type only their passwords: one while the link flaps, and one after being disabled.
pub const FLAPPED: usize = USERS + 1;
pub const DISABLED: usize = USERS + 3;

/// What a user types, and where.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Typed {
    /// At a client that the site may serve, and that needs nothing else.
    Password,
    /// The same at a client that the site may not serve.
    UnservedPassword,
    /// The code of this timestep, at a passcode-only client that the site may serve.
    Code(u64),
    /// A new wrong code at that client.
    Guess,
}

/// One packet.
#[derive(Debug)]
pub struct Login {
    pub host: u64,
    pub user: usize,
    pub typed: Typed,
    pub packet: Fingerprint,
    pub asked_ms: u64,
    /// When it was accepted or rejected.
    pub answer: Option<(u64, Decision)>,
    /// Whether its node was cut off from the question until the answer.
    pub is_cut_off: bool,
}

pub struct Load {
    router: ClientId,
    unserved: ClientId,
    vpn: ClientId,
    /// By their numbers.
    pub users: Vec<UserId>,
    pub logins: Arc<Mutex<Vec<Login>>>,
}

impl Load {
    /// Adds the clients and the special users to the usual `users`.
    pub async fn create(parts: Parts, mut users: Vec<UserId>, site: u64, level: IsolationLevel) -> Result<Self> {
        for user in USERS..=ON_BOTH_SIDES {
            users.push(create_user(&parts, user).await?);
        }
        let isolation = Some(Box::new(IsolationOptions {
            nodes: [info(site).name.into()].into(),
            level,
            lasts_ms: *limits::ISOLATION_MS.start(),
            ..IsolationOptions::default()
        }));
        Ok(Self {
            router: create_client(&parts, "router", "203.0.113.1", false, isolation.clone()).await?,
            unserved: create_client(&parts, "unserved", "203.0.113.2", false, None).await?,
            vpn: create_client(&parts, "branch-vpn", "203.0.113.3", true, isolation).await?,
            users,
            logins: Arc::default(),
        })
    }

    /// Returns the number of the login.
    pub fn send(&self, world: &World, host: u64, user: usize, typed: Typed) -> usize {
        let number = self.logins.lock().len();
        let (client, text) = match typed {
            Typed::Password => (self.router, PASSWORD.to_vec()),
            Typed::UnservedPassword => (self.unserved, PASSWORD.to_vec()),
            Typed::Code(timestep) => (self.vpn, code_of(user, timestep).into_bytes()),
            Typed::Guess => (self.vpn, format!("{number:06}").into_bytes()),
        };
        let packet = fingerprint(client, &number.to_be_bytes());
        self.logins.lock().push(Login {
            host,
            user,
            typed,
            packet,
            asked_ms: world.now_ms(),
            answer: None,
            is_cut_off: false,
        });
        let (logins, shared) = (self.logins.clone(), world.shared.clone());
        world.spawn(host, move |parts| async move {
            let Some(client) = parts.published.state().client(client).cloned() else {
                return;
            };
            let request = access_request(&parts, client, user, text, packet);
            let decision = parts.logins.authenticate(request).await.decision;
            if !matches!(decision, Decision::Silent(_)) {
                logins.lock()[number].answer = Some((shared.now_ms(), decision));
            }
        });
        number
    }
}

/// A login of one of the usual users. Half of them have HOTP tokens, and many of their codes are used.
pub fn any_login(now_ms: u64, dice: &mut Dice) -> (usize, Typed) {
    let code = Typed::Code(timestep_at(now_ms) + dice.of(0..3) - 1);
    let typed = *dice.pick(&[Typed::Password, Typed::Password, Typed::UnservedPassword, code, code]);
    (dice.of(0..USERS as u64) as usize, typed)
}

async fn create_client(
    parts: &Parts,
    name: &str,
    address: &str,
    passcode_only: bool,
    isolation: Option<Box<IsolationOptions>>,
) -> Result<ClientId> {
    let configured = &parts.admin.configured;
    let code = passcode_only.then_some(Factor::ANY_CODE);
    let application = ApplicationSettings {
        name: name.into(),
        factors: [Factor::Password].into_iter().chain(code).collect(),
        ..ApplicationSettings::default()
    };
    let settings = ClientSettings {
        name: name.into(),
        networks: [address.parse()?].into(),
        application: configured.create::<ApplicationId>(ROOT, application).await?.id,
        modes: Modes {
            one_step: false,
            two_step: !passcode_only,
            passcode_only,
        },
        isolation,
        ..ClientSettings::default()
    };
    let (client, _) = configured.create_client(ROOT, settings, Credentials::default()).await?;
    Ok(client.id)
}
