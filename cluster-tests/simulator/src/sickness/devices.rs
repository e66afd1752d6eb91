//! A steady load of passcode logins, from devices that try each node in turn and ignore late replies.

use std::collections::BTreeSet;

use anyhow::Result;

use crate::clients::{Clients, Population, USERS, timestep_at};
use crate::dice::Dice;
use crate::founding::create_user;
use crate::world::World;

/// The time between two logins, in ms.
const PAUSE_MS: u64 = 250;
/// How long a device waits for one node, in ms.
const WAIT_MS: u64 = 3_000;
/// Users take turns, and there are enough of them that each has a new code every time.
const LOAD_USERS: usize = 128;
/// The same for [`Devices::ask`], which six nodes may get every ten seconds. Half of them have tokens with counters.
const OTHER_USERS: usize = 40;

pub struct Devices {
    clients: Clients,
    /// The nodes that answer logins.
    nodes: Vec<u64>,
    /// When the next login starts; none while there is no load.
    next_ms: Option<u64>,
    logins: Vec<Login>,
    /// The logins that wait for a node, by the time at which they turn to the next one, and their place in `logins`.
    waiting: Vec<(u64, usize)>,
    /// Each accept so far, with the node and the number of the login.
    accepts: BTreeSet<(u64, usize)>,
    answers_seen: usize,
    asked: usize,
}

/// One login of the load.
pub struct Login {
    /// Its number in the history.
    number: usize,
    pub begun_ms: u64,
    /// The nodes that were tried, in order.
    pub tried: Vec<u64>,
    /// Whether the last of them has accepted it in time.
    pub is_accepted: bool,
}

impl Devices {
    /// Creates the users.
    pub fn prepare(world: &mut World, dice: Dice, population: Population) -> Result<Self> {
        world.finish(1, |parts| async move {
            let mut created = tokio::task::JoinSet::new();
            for user in USERS..LOAD_USERS + OTHER_USERS {
                let parts = parts.clone();
                created.spawn(async move { create_user(&parts, user).await });
            }
            created.join_all().await.into_iter().collect::<Result<Vec<_>>>()
        })?;
        Ok(Self {
            clients: Clients::new(dice, population),
            nodes: world.full_hosts(),
            next_ms: None,
            logins: Vec::new(),
            waiting: Vec::new(),
            accepts: BTreeSet::new(),
            answers_seen: 0,
            asked: 0,
        })
    }

    pub fn start(&mut self, now_ms: u64) {
        self.next_ms = Some(now_ms);
    }

    /// Starts no more logins. Those that have begun continue.
    pub fn stop(&mut self) {
        self.next_ms = None;
    }

    pub fn are_waiting(&self) -> bool {
        !self.waiting.is_empty()
    }

    pub fn logins(&self) -> &[Login] {
        &self.logins
    }

    pub fn tick(&mut self, world: &World) {
        let now_ms = world.now_ms();
        self.note_accepts(world);
        for (_, place) in Vec::from_iter(self.waiting.extract_if(.., |(until_ms, _)| *until_ms <= now_ms)) {
            self.try_next_node(world, place);
        }
        if self.next_ms.is_some_and(|at| at <= now_ms) {
            self.next_ms = Some(now_ms + PAUSE_MS);
            let place = self.logins.len();
            self.logins.push(Login {
                number: self.clients.login(world, place % LOAD_USERS, timestep_at(now_ms)),
                begun_ms: now_ms,
                tried: Vec::new(),
                is_accepted: false,
            });
            self.try_next_node(world, place);
        }
    }

    /// Sends a login besides the load to one node, and returns its number.
    pub fn ask(&mut self, world: &World, node: u64) -> usize {
        // No cluster can notice that most clocks agree on a wrong time, so then only a counter's codes have to work.
        let user = LOAD_USERS + 2 * self.asked % OTHER_USERS + usize::from(world.time_was_wrong);
        self.asked += 1;
        let number = self.clients.login(world, user, timestep_at(world.now_ms()));
        self.clients.send_to(world, node, number);
        number
    }

    pub fn has_accepted(&self, node: u64, number: usize) -> bool {
        self.accepts.contains(&(node, number))
    }

    fn try_next_node(&mut self, world: &World, place: usize) {
        let login = &mut self.logins[place];
        if login.tried.len() == self.nodes.len() {
            return;
        }
        let node = self.nodes[(place + login.tried.len()) % self.nodes.len()];
        login.tried.push(node);
        self.clients.send_to(world, node, login.number);
        self.waiting.push((world.now_ms() + WAIT_MS, place));
    }

    fn note_accepts(&mut self, world: &World) {
        let history = world.shared.history.lock();
        for answer in &history.answers[self.answers_seen..] {
            if answer.decision.is_accept() {
                self.accepts.insert((answer.host, answer.login));
            }
            self.waiting.retain(|(_, place)| {
                let login = &mut self.logins[*place];
                let is_answer = login.number == answer.login && login.tried.last() == Some(&answer.host);
                // A reject is final, too.
                login.is_accepted = is_answer && answer.decision.is_accept();
                !is_answer
            });
        }
        self.answers_seen = history.answers.len();
    }
}
