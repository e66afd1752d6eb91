//! Three servers that are set up for one kind of login, and the logins of their users.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, ensure};
use clap::ValueEnum;
use cluster_tests::cluster::Sources;
use cluster_tests::freeradius::{FreeRadius, SECRET, Setup};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Person, api::Api, wire::random};
use quorate_nas::{Request, Sent};
use rustls::ClientConfig;
use serde_json::json;

use super::devices::{Arrivals, Devices, Login};
use crate::directory::{DOMAIN, Office, synchronise};
use crate::radius::access_point::{Conversation, Goal, SOURCE};
use crate::radius::servers::{self, Certificate, Key};
use crate::radius::supplicant::{self, Supplicant};
use crate::{armed, usage};

const SERVERS: usize = 3;

/// [`PASSWORD`] with Debian's default for yescrypt, which takes 16 MiB. Quorate's Argon2id takes 19.
const YESCRYPT: &str = "$y$j9T$F5Jx5fExrKuPp53xLKQ..1$C/n9A6SZmGW75WKyDBrJ8V4uPYJwJ7riwoTtkwqCse5";

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Kind {
    Passcodes,
    Passwords,
    Directory,
    Peap,
    /// Directory passwords, with the limit on the directory's processor time instead
    SlowDirectory,
}

impl Kind {
    pub fn name(self) -> &'static str {
        match self {
            Self::Passcodes => "passcodes",
            Self::Passwords => "local passwords",
            Self::Directory => "directory passwords",
            Self::Peap => "PEAP",
            Self::SlowDirectory => "slow directory",
        }
    }

    /// The processors of all servers together, so that the generator can offer ten times their capacity.
    pub fn processors(self) -> Option<f64> {
        match self {
            Self::Passcodes | Self::Directory => Some(0.2),
            Self::SlowDirectory => Some(0.06),
            Self::Passwords => None,
            Self::Peap => Some(0.3),
        }
    }

    /// Enough to use the whole capacity.
    fn in_flight(self) -> usize {
        match self {
            Self::Passcodes => 768,
            Self::Passwords => 12,
            Self::Directory => 192,
            Self::SlowDirectory | Self::Peap => 48,
        }
    }

    fn users(self) -> Vec<Person> {
        let count = match self {
            // Each has only two codes a minute.
            Self::Passcodes => 400_000,
            Self::Passwords | Self::Directory | Self::SlowDirectory => 40_000,
            // Creating one takes a hash.
            Self::Peap => 512,
        };
        Vec::from_iter((0..count).map(|number| match self {
            Self::Directory | Self::SlowDirectory => Person::new(format!("p{number}@{DOMAIN}")),
            Self::Passcodes | Self::Passwords | Self::Peap => Person::new(format!("u{number}")),
        }))
    }
}

pub struct Servers {
    kind: Kind,
    addresses: Vec<SocketAddr>,
    /// The processes that limit the capacity.
    pub pids: Vec<u32>,
    users: Vec<Person>,
    /// Who logs in next.
    turn: usize,
    tls: Arc<ClientConfig>,
    _processes: Box<dyn Send>,
}

impl Servers {
    /// A cluster of this program, or of the one under test.
    pub fn quorate(kind: Kind, program: Option<&Path>) -> Result<Self> {
        let (certificate, users) = (Certificate::generate(Key::Rsa)?, kind.users());
        let mut cluster = Cluster::empty(Sources::LOOPBACK)?;
        cluster.ground = armed::running(program)?;
        cluster.grow_to(SERVERS)?;
        let (api, mut pids, mut directory) = (cluster.api()?, usage::pids(&cluster)?, None);
        match kind {
            Kind::Passcodes | Kind::Passwords => users::import_all(&api, &users)?,
            Kind::Directory | Kind::SlowDirectory => {
                let office = directory.insert(Office::open()?);
                office.load_people(0..users.len())?;
                office.make_known(&api)?;
                synchronise(&api)?;
                if kind == Kind::SlowDirectory {
                    pids = vec![office.slapd.pid()?];
                }
            }
            Kind::Peap => servers::add_wifi(&cluster, &certificate, &names(&users))?,
        }
        if kind != Kind::Peap {
            add_client(&api, kind == Kind::Passcodes)?;
        }
        cluster.converged()?;
        Ok(Self {
            kind,
            addresses: cluster.servers(),
            pids,
            users,
            turn: 0,
            tls: supplicant::tls_config(&certificate.ca_pem)?,
            _processes: Box::new((cluster, directory)),
        })
    }

    /// None for passcodes and directory passwords, where it would do other work than Quorate.
    pub fn freeradius(kind: Kind) -> Result<Option<Self>> {
        if !matches!(kind, Kind::Passwords | Kind::Peap) {
            return Ok(None);
        }
        let (certificate, users, folder) = (Certificate::generate(Key::Rsa)?, kind.users(), tempfile::tempdir()?);
        let start = |_| match kind {
            Kind::Peap => servers::freeradius(&certificate, &names(&users), folder.path()),
            _ => FreeRadius::start(Setup {
                users: &format!("DEFAULT Crypt-Password := '{YESCRYPT}'"),
                ..Setup::default()
            }),
        };
        let all = (0..SERVERS).map(start).collect::<Result<Vec<_>>>()?;
        Ok(Some(Self {
            kind,
            addresses: Vec::from_iter(all.iter().map(|it| it.address)),
            pids: Vec::from_iter(all.iter().map(FreeRadius::pid)),
            users,
            turn: 0,
            tls: supplicant::tls_config(&certificate.ca_pem)?,
            _processes: Box::new(all),
        }))
    }

    /// Accepts per second while the devices wait for each reply.
    pub fn capacity(&mut self, seconds: usize) -> Result<f64> {
        // Connections to a directory are opened meanwhile.
        let (in_flight, warm_up) = (self.kind.in_flight(), seconds.div_ceil(3));
        let mut devices = self.devices()?;
        devices.keep(in_flight, Duration::from_secs((warm_up + seconds) as u64))?;
        let all = devices.finish()?;
        let rejected = all.iter().map(|it| it.rejected).sum::<usize>();
        let accepts = all
            .iter()
            .skip(warm_up)
            .take(seconds)
            .map(|it| it.accepts_heard)
            .sum::<usize>();
        ensure!(accepts > 0 && rejected == 0, "{accepts} accepts and {rejected} rejects");
        Ok(accepts as f64 / seconds as f64)
    }

    /// The users' devices, once the servers are idle.
    pub fn devices(&mut self) -> Result<Devices<'_>> {
        usage::until_idle(&self.pids)?;
        let (kind, users, turn, tls) = (self.kind, &mut self.users, &mut self.turn, &self.tls);
        let arrivals: Arrivals<'_> = Box::new(move || {
            *turn = (*turn + 1) % users.len();
            let user = &mut users[*turn];
            let field = match kind {
                Kind::Passcodes => user.fresh_code()?.1,
                Kind::Passwords | Kind::Directory | Kind::SlowDirectory => PASSWORD.to_owned(),
                Kind::Peap => return Some(Box::new(Peap(tls, user.name.clone(), None))),
            };
            Some(Box::new(
                Request::access(user.name.as_bytes()).password(field.as_bytes()),
            ))
        });
        Devices::open(&self.addresses, arrivals)
    }
}

impl Login for Request {
    fn request(&mut self, challenge: Option<&[u8]>, identifier: u8) -> Result<Sent> {
        ensure!(challenge.is_none(), "a login of one step was challenged");
        Ok(self.encode(identifier, random(), SECRET.as_bytes())?)
    }
}

/// The device's settings, its user's name, and its latest attempt.
struct Peap<'a>(&'a Arc<ClientConfig>, String, Option<Conversation>);

impl Login for Peap<'_> {
    fn request(&mut self, challenge: Option<&[u8]>, identifier: u8) -> Result<Sent> {
        let Self(tls, user, attempt) = self;
        if let (Some(conversation), Some(challenge)) = (attempt.as_mut(), challenge) {
            conversation.advance(challenge, Goal::LogIn(Duration::ZERO), identifier)?;
            return Ok(conversation.sent.clone());
        }
        let conversation = Conversation::start(Supplicant::new(tls, user)?, random(), identifier)?;
        Ok(attempt.insert(conversation).sent.clone())
    }
}

fn names(users: &[Person]) -> Vec<String> {
    Vec::from_iter(users.iter().map(|it| it.name.clone()))
}

/// The client of the devices, with the default timeouts.
fn add_client(api: &Api, is_passcode_only: bool) -> Result<()> {
    api.add_application("devices", &[if is_passcode_only { "code" } else { "password" }])?;
    let client = json!({"name": "devices", "networks": [SOURCE], "secret": SECRET, "application": "devices"});
    api.post("/api/v1/clients", &client).map(drop)
}
