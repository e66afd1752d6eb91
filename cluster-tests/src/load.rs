//! A steady load of passcode-only logins during a test: a fixed number per second, each with an unused code, each sent
//! like a NAS does (retried after a second, at the next server). It runs until it is stopped.
//!
//! A [`Load::contested`] load also does what a thief would do. For every fourth code, a second login starts at another
//! server at the same time. Another fourth is tried again a little later once it has been accepted, or its predecessor
//! is. The results of all of them are checked by the oracle ([`crate::codes`]).

use std::net::{IpAddr, SocketAddr};
use std::sync::{
    Arc, Mutex,
    atomic::{AtomicBool, AtomicU64, Ordering},
};
use std::time::{Duration, Instant};
use std::{collections::VecDeque, thread::JoinHandle};

use anyhow::{Context, Result};

use crate::crowd::{Crowd, Ended, Login};
use crate::{cluster::SECRET, codes::History, limits, otp, pulse, users::Person, wait, wire::Request};

/// The results of the logins.
#[derive(Clone, Debug, Default)]
pub struct Account {
    pub sent: u64,
    /// When each accept arrived.
    pub accepts: Vec<Instant>,
    /// From the first datagram to the accept, including retries.
    pub latencies: Vec<Duration>,
    /// Logins with a valid, unused code and no rival that were rejected, or not answered at the last try.
    pub lost: Vec<String>,
}

/// How long after its accept a code is tried again: before and after whatever the test does at that moment.
const TRIED_AGAIN_AFTER: [Duration; 4] = [
    Duration::from_millis(20),
    Duration::from_millis(200),
    Duration::from_millis(1000),
    Duration::from_millis(3000),
];

/// A load that runs on its own thread.
pub struct Load {
    servers: Arc<Mutex<Vec<SocketAddr>>>,
    stop: Arc<AtomicBool>,
    accepted: Arc<AtomicU64>,
    account: Arc<Mutex<Account>>,
    thread: JoinHandle<Result<History>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Manner {
    Plain,
    Contested,
    Patient,
}

/// One request: the user, the timestep of the code, and its role in the load.
struct Tag {
    person: usize,
    timestep: u64,
    role: Role,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// The only login with this code.
    Sole,
    /// The only login until it is accepted; then the code is tried again.
    First,
    /// One of two concurrent logins.
    Rival,
    /// With a code that was accepted before, or its predecessor.
    Again,
}

/// A code to be tried again.
struct Again {
    due: Instant,
    person: usize,
    timestep: u64,
}

struct Sender {
    crowd: Crowd<Tag>,
    people: Vec<Person>,
    manner: Manner,
    again: VecDeque<Again>,
    history: History,
    servers: Arc<Mutex<Vec<SocketAddr>>>,
    accepted: Arc<AtomicU64>,
    account: Arc<Mutex<Account>>,
    sent: usize,
}

impl Load {
    /// Starts to send `per_second` logins, spread evenly over `people` and `servers`. There must be at least 30 people
    /// for each login per second, or their codes run out.
    pub fn start(servers: Vec<SocketAddr>, source: IpAddr, people: Vec<Person>, per_second: u32) -> Self {
        Self::begin(servers, source, people, per_second, Manner::Plain)
    }

    /// The same, but codes are also tried more than once.
    pub fn contested(servers: Vec<SocketAddr>, source: IpAddr, people: Vec<Person>, per_second: u32) -> Self {
        Self::begin(servers, source, people, per_second, Manner::Contested)
    }

    /// Like [`Load::start`], from a NAS with the timeout and tries that the guide recommends.
    pub fn patient(servers: Vec<SocketAddr>, source: IpAddr, people: Vec<Person>, per_second: u32) -> Self {
        Self::begin(servers, source, people, per_second, Manner::Patient)
    }

    fn begin(servers: Vec<SocketAddr>, source: IpAddr, people: Vec<Person>, per_second: u32, manner: Manner) -> Self {
        let (servers, stop) = (Arc::new(Mutex::new(servers)), Arc::new(AtomicBool::new(false)));
        let (accepted, account) = (Arc::new(AtomicU64::new(0)), Arc::default());
        let sender = Sender {
            crowd: Crowd::new(SECRET, source),
            people,
            manner,
            again: VecDeque::new(),
            history: History::default(),
            servers: Arc::clone(&servers),
            accepted: Arc::clone(&accepted),
            account: Arc::clone(&account),
            sent: 0,
        };
        let told = Arc::clone(&stop);
        // A test that fails for lack of accepts never joins the thread.
        let report = |error: &anyhow::Error| eprintln!("the load has stopped: {error:#}");
        let thread = std::thread::spawn(move || sender.run(per_second, &told).inspect_err(report));
        Self {
            servers,
            stop,
            accepted,
            account,
            thread,
        }
    }

    /// Changes the servers for logins that are sent from now on.
    pub fn send_to(&self, servers: Vec<SocketAddr>) {
        *self.servers.lock().expect("invariant: no holder panics") = servers;
    }

    /// The number of logins accepted so far.
    pub fn accepted(&self) -> u64 {
        self.accepted.load(Ordering::Relaxed)
    }

    /// Waits until this many more logins have been accepted.
    pub fn wait_for_accepts(&self, count: u32) -> Result<()> {
        let (before, stood_still) = (self.so_far(), pulse::stood_still());
        let wanted = self.accepted() + u64::from(count);
        wait::until_true("more logins", limits::READY, || Ok(self.accepted() >= wanted)).with_context(|| {
            let now = self.so_far();
            format!(
                "{} logins were sent, {} accepted and {} lost (the last: {:?}); the machine stood still for {:?}",
                now.sent - before.sent,
                now.accepts.len() - before.accepts.len(),
                now.lost.len() - before.lost.len(),
                now.lost.last(),
                pulse::stood_still() - stood_still,
            )
        })
    }

    /// The results so far.
    pub fn so_far(&self) -> Account {
        self.account.lock().expect("invariant: no holder panics").clone()
    }

    /// Sends no more logins, waits for those in flight, and returns the results.
    pub fn stop(self) -> Result<Account> {
        Ok(self.stop_with_history()?.0)
    }

    /// The same, together with the outcome of every use of a code.
    pub fn stop_with_history(self) -> Result<(Account, History)> {
        self.stop.store(true, Ordering::Relaxed);
        let history = self.thread.join().ok().context("the load's thread panicked")??;
        let account = self.account.lock().expect("invariant: no holder panics").clone();
        Ok((account, history))
    }
}

impl Sender {
    fn run(mut self, per_second: u32, stop: &AtomicBool) -> Result<History> {
        let between = Duration::from_secs(1) / per_second;
        let mut next = Instant::now();
        while !stop.load(Ordering::Relaxed) {
            while next <= Instant::now() {
                self.send()?;
                next += between;
            }
            self.try_again()?;
            let patience = next.saturating_duration_since(Instant::now());
            let ended = self.crowd.ended(patience)?;
            self.note(ended);
            if self.crowd.in_flight() == 0 {
                // No socket to wait for; the next login is due in a few milliseconds.
                std::thread::sleep(next.saturating_duration_since(Instant::now()));
            }
        }
        let ended = self.crowd.all_ended()?;
        self.note(ended);
        Ok(self.history)
    }

    /// Sends the next login with an unused code, and its rival if there is to be one.
    fn send(&mut self) -> Result<()> {
        let (turn, person) = (self.sent, self.sent % self.people.len());
        self.sent += 1;
        let someone = &mut self.people[person];
        let (timestep, code) = someone
            .fresh_code()
            .with_context(|| format!("{} has no unused code left", someone.name))?;
        self.account.lock().expect("invariant: no holder panics").sent += 1;
        let role = match turn % 4 {
            1 if self.manner == Manner::Contested => Role::Rival,
            3 if self.manner == Manner::Contested => Role::First,
            _ => Role::Sole,
        };
        self.begin(&code, turn, Tag { person, timestep, role })?;
        if role == Role::Rival {
            self.begin(&code, turn + 1, Tag { person, timestep, role })?;
        }
        Ok(())
    }

    fn try_again(&mut self) -> Result<()> {
        let now = Instant::now();
        while let Some(Again { person, timestep, .. }) = self.again.pop_front_if(|again| again.due <= now) {
            let code_at = |timestep| otp::code(&self.people[person].seed, timestep);
            let code = code_at(timestep);
            // One code in a million is also that of a later timestep, and is then accepted rightly.
            if (timestep + 1..=otp::timestep() + 3).any(|later| code_at(later) == code) {
                continue;
            }
            let role = Role::Again;
            self.begin(&code, person, Tag { person, timestep, role })?;
        }
        Ok(())
    }

    fn begin(&mut self, code: &str, first_server: usize, tag: Tag) -> Result<()> {
        let name = &self.people[tag.person].name;
        let request = Request::access(self.crowd.secret(), name, code.as_bytes(), None);
        let mut servers = self.servers.lock().expect("invariant: no holder panics").clone();
        let first = first_server % servers.len();
        servers.rotate_left(first);
        let mut login = Login::with_retries(request, servers);
        if self.manner == Manner::Patient {
            (login.retry, login.tries) = (limits::GUIDE_RETRY, limits::GUIDE_TRIES);
        }
        self.crowd.send(tag, login)
    }

    fn note(&mut self, ended: Vec<Ended<Tag>>) {
        for login in ended {
            if self.manner == Manner::Contested {
                self.remember(&login);
            }
            self.count(login);
        }
    }

    fn count(&mut self, login: Ended<Tag>) {
        let mut account = self.account.lock().expect("invariant: no holder panics");
        match &login.reply {
            Some(reply) if reply.is_accept() => {
                self.accepted.fetch_add(1, Ordering::Relaxed);
                account.accepts.push(login.at);
                account.latencies.push(login.took);
            }
            // One of two rivals has to lose.
            _ if matches!(login.tag.role, Role::Rival | Role::Again) => {}
            reply => {
                let name = &self.people[login.tag.person].name;
                account.lost.push(match reply {
                    Some(reply) => format!("{name} was answered with code {}", reply.code),
                    None => format!("{name} was not answered in {:?}", login.took),
                });
            }
        }
    }

    /// Adds the result to the history for the oracle, and schedules another try of an accepted code if there is to be
    /// one.
    fn remember(&mut self, login: &Ended<Tag>) {
        let Tag { person, timestep, role } = login.tag;
        self.history.note(&self.people[person].name, login.as_use(timestep));
        if login.is_accept() && role == Role::First {
            let turn = self.sent;
            let again = Again {
                due: Instant::now() + TRIED_AGAIN_AFTER[turn % TRIED_AGAIN_AFTER.len()],
                person,
                timestep: timestep - u64::from(turn.is_multiple_of(2)),
            };
            let place = self.again.partition_point(|other| other.due <= again.due);
            self.again.insert(place, again);
        }
    }
}
