//! The load: users who log in through any node, NASes that retry at another node, guessers, and an administrator.

use std::sync::Arc;

use quorate_app::{AccessRequest, Clock, Decision, fingerprint};
use quorate_core::login::Credential;
use quorate_core::{Actor, Client, ClientId, Fingerprint, OtpAlgorithm, TokenKind, UserId, otp};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::clock::BEGIN_MS;
use crate::dice::Dice;
use crate::history::{Action, AdminRequest, Answered, Code, Login, Payload, SharedHistory};
use crate::host::Parts;
use crate::world::World;

/// Number of users, each with one token.
pub const USERS: usize = 8;
/// How long a NAS waits for an answer before it retries at another node.
const RETRY_MS: u64 = 900;
const TRIES: u32 = 4;

/// The password of all users.
pub const PASSWORD: &[u8] = b"correct horse battery staple";

/// The administrator.
pub const ROOT: Actor = Actor::Root { uid: 0 };

/// The seed of a user's token.
pub fn seed_of(user: usize) -> Vec<u8> {
    format!("seed of user number {user:03}").into_bytes()
}

/// Every other user has an HOTP token, the rest TOTP.
pub fn kind_of(user: usize) -> TokenKind {
    match user % 2 {
        0 => TokenKind::DEFAULT,
        _ => TokenKind::Hotp {
            algorithm: OtpAlgorithm::Sha1,
            digits: 6,
        },
    }
}

/// The counter at which HOTP tokens start: high enough that the codes before the start exist too, although no one types
/// them.
pub const FIRST_COUNTER: u64 = 10;

/// The code that a user types in a timestep. An HOTP token has been pressed once in each timestep since the start.
pub fn code_of(user: usize, timestep: u64) -> String {
    let counter = match kind_of(user) {
        TokenKind::Hotp { .. } => timestep + FIRST_COUNTER - timestep_at(0),
        _ => timestep,
    };
    otp::hotp(OtpAlgorithm::Sha1, &seed_of(user), counter, 6)
}

/// The timestep at a moment of the simulation.
pub fn timestep_at(now_ms: u64) -> u64 {
    otp::timestep(BEGIN_MS + now_ms, 30)
}

/// A user's login as a node receives it now.
pub fn access_request(
    parts: &Parts,
    client: Arc<Client>,
    user: usize,
    typed: Vec<u8>,
    packet: Fingerprint,
) -> AccessRequest {
    AccessRequest {
        client,
        user_name: format!("u{user}").into_bytes(),
        credential: Credential::Typed(Zeroizing::new(typed)),
        state: None,
        source: [192, 0, 2, 1].into(),
        calling_station_id: None,
        nas_identifier: None,
        attributes: Vec::new(),
        session: None,
        nas: None,
        fingerprint: packet,
        received: Instant::now(),
        received_ms: parts.clock.now_ms(),
        browser: None,
        seen_browser: None,
        network: None,
    }
}

/// The objects in the cluster that the clients use.
#[derive(Debug, Clone)]
pub struct Population {
    pub users: Vec<UserId>,
    /// A client that sends codes only.
    pub gateway: ClientId,
    /// A client that sends passwords and answers challenges.
    pub portal: ClientId,
}

/// Sends logins and administrative changes, and retries them.
pub struct Clients {
    dice: Dice,
    population: Population,
}

impl Clients {
    pub fn new(dice: Dice, population: Population) -> Self {
        Self { dice, population }
    }

    /// Advances one millisecond: may start a login or a change, and retries logins that have waited long enough.
    pub fn tick(&mut self, world: &World) {
        if self.dice.once_in(20) {
            self.begin_login(world);
        }
        if self.dice.once_in(1_200) {
            self.administer(world);
        }
        self.tick_retries(world);
    }

    fn begin_login(&mut self, world: &World) {
        let now_ms = world.now_ms();
        let user = self.dice.of(0..USERS as u64) as usize;
        let code = self.some_code(user, now_ms);
        if self.dice.once_in(2) {
            let mut answers = vec![code];
            if self.dice.once_in(6) {
                answers.push(self.some_code(user, now_ms));
            }
            let payload = Payload::Password {
                right: !self.dice.once_in(12),
                answers,
                think_ms: self.dice.of(0..1_500),
            };
            self.note(world, user, payload);
        } else {
            self.note(world, user, Payload::Code(code));
        }
    }

    fn some_code(&mut self, user: usize, now_ms: u64) -> Code {
        let current = timestep_at(now_ms);
        let timestep = match self.dice.of(0..100) {
            // A guess.
            0..8 => return self.wrong_code(user, now_ms),
            8..30 => current - 1,
            30..40 => current + 1,
            // Quite often a used code.
            _ => current,
        };
        right_code(user, timestep)
    }

    /// Starts a login with this code in a new packet. Returns its number in the history.
    pub fn login(&mut self, world: &World, user: usize, timestep: u64) -> usize {
        self.note(world, user, Payload::Code(right_code(user, timestep)))
    }

    fn note(&mut self, world: &World, user: usize, payload: Payload) -> usize {
        let client = self.client_of(&payload);
        let packet = [self.dice.draw(), self.dice.draw()].map(u64::to_be_bytes).concat();
        let login = Login::new(user, payload, fingerprint(client, &packet), world.now_ms());
        let mut history = world.shared.history.lock();
        history.logins.push(login);
        history.logins.len() - 1
    }

    fn client_of(&self, payload: &Payload) -> ClientId {
        match payload {
            Payload::Code(_) => self.population.gateway,
            Payload::Password { .. } | Payload::Answer { .. } => self.population.portal,
        }
    }

    fn wrong_code(&mut self, user: usize, now_ms: u64) -> Code {
        let current = timestep_at(now_ms);
        let right: Vec<String> = (current - 3..current + 14).map(|step| code_of(user, step)).collect();
        loop {
            let text = format!("{:06}", self.dice.of(0..1_000_000));
            if !right.contains(&text) {
                return Code { timestep: None, text };
            }
        }
    }

    /// Logins that have waited long enough are retried at another node.
    pub fn tick_retries(&mut self, world: &World) {
        let now_ms = world.now_ms();
        let due: Vec<(usize, Login)> = {
            let mut history = world.shared.history.lock();
            let waiting = history.logins.iter_mut().enumerate().rev().take(400);
            let due = waiting.filter(|(_, login)| !login.heard && login.tries < TRIES && login.next_try_ms <= now_ms);
            due.map(|(number, login)| {
                login.tries += 1;
                login.next_try_ms = now_ms + RETRY_MS;
                (number, login.clone())
            })
            .collect()
        };
        for (mut number, mut login) in due.into_iter().rev() {
            // A NAS that has failed over sends the answer to a challenge as a new packet.
            if login.tries > 1 && matches!(login.payload, Payload::Answer { .. }) && self.dice.once_in(3) {
                world.shared.history.lock().logins[number].heard = true;
                number = self.note(world, login.user, login.payload.clone());
                let mut history = world.shared.history.lock();
                history.logins[number].tries = login.tries;
                history.logins[number].next_try_ms = login.next_try_ms;
                login = history.logins[number].clone();
            }
            // Occasionally, ask all nodes at once.
            if self.dice.once_in(12) {
                for host in world.full_hosts() {
                    self.ask(world, host, number, &login);
                }
            } else {
                let host = *self.dice.pick(&world.full_hosts());
                self.ask(world, host, number, &login);
            }
        }
    }

    /// Sends a login to this node now.
    pub fn send_to(&mut self, world: &World, host: u64, number: usize) {
        let login = world.shared.history.lock().logins[number].clone();
        self.ask(world, host, number, &login);
    }

    fn ask(&mut self, world: &World, host: u64, number: usize, login: &Login) {
        let reply_is_lost = self.dice.once_in(8);
        let client = self.client_of(&login.payload);
        let (shared, login) = (world.shared.clone(), login.clone());
        let answers_as = [self.dice.draw(), self.dice.draw()].map(|drawn| fingerprint(client, &drawn.to_be_bytes()));
        let asked_ms = world.now_ms();
        world.spawn(host, move |parts| async move {
            let Some(client) = parts.published.state().client(client).cloned() else {
                return;
            };
            let (password, state) = match &login.payload {
                Payload::Code(code) => (code.text.clone().into_bytes(), None),
                Payload::Password { right: true, .. } => (PASSWORD.to_vec(), None),
                Payload::Password { right: false, .. } => (b"swordfish".to_vec(), None),
                Payload::Answer { state, code, .. } => (code.text.clone().into_bytes(), Some(state.clone())),
            };
            let access = AccessRequest {
                state,
                ..access_request(&parts, client, login.user, password, login.fingerprint)
            };
            let answer = parts.logins.authenticate(access).await;
            if let Decision::Silent(_) = answer.decision {
                return;
            }
            if let Decision::Challenge { state, .. } = &answer.decision
                && !reply_is_lost
            {
                answer_challenge(&shared, number, state, answers_as);
            }
            let mut history = shared.history.lock();
            history.answers.push(Answered {
                login: number,
                host,
                asked_ms,
                at_ms: shared.now_ms(),
                decision: answer.decision,
                replayed: answer.replayed,
            });
            history.logins[number].heard |= !reply_is_lost;
        });
    }

    fn administer(&mut self, world: &World) {
        let user = self.dice.of(0..USERS as u64) as usize;
        let act = *self.dice.pick(&[
            Action::Disable,
            Action::Enable,
            Action::Enable,
            Action::Unlock,
            Action::Unlock,
        ]);
        let host = *self.dice.pick(&world.full_hosts());
        self.act(world, host, user, act);
    }

    /// Makes an administrative change through a node.
    pub fn act(&self, world: &World, host: u64, user: usize, act: Action) {
        let (shared, id) = (world.shared.clone(), self.population.users[user]);
        let number = {
            let mut history = shared.history.lock();
            history.acts.push(AdminRequest {
                act,
                user,
                asked_ms: world.now_ms(),
                acknowledged_ms: None,
            });
            history.acts.len() - 1
        };
        world.spawn(host, move |parts: Parts| async move {
            let done = match act {
                Action::Disable => parts.admin.users.disable_user(ROOT, id, None).await.is_ok(),
                Action::Enable => parts.admin.users.enable_user(ROOT, id, None).await.is_ok(),
                Action::Unlock => parts.admin.users.unlock_user(ROOT, id, None).await.is_ok(),
            };
            if done {
                shared.history.lock().acts[number].acknowledged_ms = Some(shared.now_ms());
            }
        });
    }
}

fn right_code(user: usize, timestep: u64) -> Code {
    Code {
        timestep: Some(timestep),
        text: code_of(user, timestep),
    }
}

/// The user types the codes planned for this login, each in a new packet, unless another copy of the challenge has
/// arrived before.
fn answer_challenge(shared: &SharedHistory, challenged: usize, state: &[u8], packets: [Fingerprint; 2]) {
    let mut history = shared.history.lock();
    let login = history.logins[challenged].clone();
    let Payload::Password { answers, think_ms, .. } = login.payload else {
        return;
    };
    if login.heard {
        return;
    }
    for (code, fingerprint) in answers.into_iter().zip(packets) {
        let payload = Payload::Answer {
            to: challenged,
            state: state.to_vec(),
            code,
        };
        let answer = Login::new(login.user, payload, fingerprint, shared.now_ms() + think_ms);
        history.logins.push(answer);
    }
}
