//! The load on the identity provider: a client that signs users in with OpenID Connect, uses its tokens at any node,
//! and repeats a request elsewhere when it gets no answer.
//!
//! Caveat: a run ends before a repetition would count as theft. The core's golden scripts cover that case.

mod calls;
pub mod history;
mod setup;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::Arc;

use anyhow::{Context, Result};

use self::history::{Answer, Call, Reply, Request};
use self::setup::{Registration, USERS};
use crate::dice::Dice;
use crate::world::World;

/// Mean time between two sign-ins.
const SIGN_IN_PAUSE_MS: u64 = 400;
/// How long the client waits for an answer before it repeats a request.
const RETRY_MS: u64 = 300;
const TRIES: u32 = 8;

/// The client.
pub struct RelyingParty {
    dice: Dice,
    registration: Arc<Registration>,
    /// The users whom no flow is going to disable.
    users: Vec<usize>,
    flows: Vec<Flow>,
    started: usize,
}

/// One grant, from the sign-in to its revocation or to the disabling of its user.
#[derive(Default)]
struct Flow {
    number: usize,
    user: usize,
    /// The current call comes first.
    calls: VecDeque<Call>,
    /// The requests for the current call, by their place in the history.
    requests: Vec<usize>,
    tries: u32,
    next_try_ms: u64,
    code: String,
    access_token: String,
    refresh_token: String,
}

impl RelyingParty {
    /// Creates the client and its users in a cluster whose level is being raised.
    ///
    /// # Errors
    /// If something cannot be created.
    pub fn register(world: &mut World, dice: Dice) -> Result<Self> {
        let registration = world.finish(world.first_id(), setup::register);
        Ok(Self {
            dice,
            registration: Arc::new(registration.context("cannot register the OpenID Connect client")?),
            users: (0..USERS).collect(),
            flows: Vec::new(),
            started: 0,
        })
    }

    /// Advances one millisecond. New flows start only under load.
    pub fn tick(&mut self, world: &World, is_under_load: bool) {
        // Sessions can end when the log's time is ahead, and all do when an application key is retired.
        if world.is_time_ahead() || world.is_rotating_key() {
            world.shared.history.lock().oidc.unsettled_ms.insert(world.now_ms());
        }
        if is_under_load && self.dice.once_in(SIGN_IN_PAUSE_MS) {
            self.start_flow();
        }
        let mut flows = std::mem::take(&mut self.flows);
        flows.retain_mut(|flow| self.advance(world, flow));
        self.flows = flows;
    }

    pub fn start_flow(&mut self) {
        let user = *self.dice.pick(&self.users);
        let mut calls = VecDeque::from([Call::SignIn, Call::Redeem]);
        let uses = [Call::Refresh, Call::Refresh, Call::Introspect, Call::Userinfo];
        calls.extend((0..self.dice.of(1..6)).map(|_| *self.dice.pick(&uses)));
        if self.users.len() > USERS / 2 && self.dice.once_in(6) {
            self.users.retain(|other| *other != user);
            calls.push_back(Call::Disable);
        } else {
            calls.push_back(Call::Revoke);
        }
        self.started += 1;
        self.flows.push(Flow {
            number: self.started,
            user,
            calls,
            ..Flow::default()
        });
    }

    /// For a new cluster, which has neither the grants nor the history of the previous one.
    pub fn abandon_flows(&mut self) {
        self.flows.clear();
    }

    /// Returns whether the flow continues.
    fn advance(&mut self, world: &World, flow: &mut Flow) -> bool {
        let replies = flow.replies(world);
        if let Some(success) = replies.iter().find(|reply| reply.is_success()) {
            flow.complete_call(success.clone());
            flow.next_try_ms = world.now_ms() + self.dice.of(1..100);
        }
        let Some(&call) = flow.calls.front() else {
            self.try_ended_grant(world, flow);
            return false;
        };
        if world.now_ms() < flow.next_try_ms {
            return true;
        }
        if flow.tries == TRIES || replies.iter().any(Reply::is_refusal) {
            return false;
        }
        flow.tries += 1;
        flow.next_try_ms = world.now_ms() + RETRY_MS;
        let mut hosts = world.full_hosts();
        let is_race = matches!(call, Call::Redeem | Call::Refresh) && self.dice.once_in(4);
        if !is_race {
            hosts = vec![*self.dice.pick(&hosts)];
        }
        hosts.into_iter().for_each(|host| self.send(world, host, flow, call));
        true
    }

    /// Asks all nodes immediately, while some of them have not yet applied the end of the grant.
    fn try_ended_grant(&mut self, world: &World, flow: &mut Flow) {
        for host in world.full_hosts() {
            for call in Call::USES {
                self.send(world, host, flow, call);
            }
        }
    }

    fn send(&mut self, world: &World, host: u64, flow: &mut Flow, call: Call) {
        let presented = match call {
            Call::SignIn | Call::Disable => "",
            Call::Redeem => &flow.code,
            Call::Refresh | Call::Revoke => &flow.refresh_token,
            Call::Introspect | Call::Userinfo => &flow.access_token,
        };
        let request = Request {
            flow: flow.number,
            user: flow.user,
            call,
            presented: presented.to_owned(),
            host,
            asked_ms: world.now_ms(),
            loses_answer: self.dice.once_in(if call == Call::Refresh { 4 } else { 12 }),
            answer: None,
        };
        let (shared, registration) = (world.shared.clone(), self.registration.clone());
        let number = shared.history.lock().oidc.add(request.clone());
        flow.requests.push(number);
        world.spawn(host, move |parts| async move {
            let reply = calls::serve(&parts, &registration, &request).await;
            let at_ms = shared.now_ms();
            if reply == Reply::Done {
                let revoked = calls::revoked_by(&registration, &request);
                shared.history.lock().oidc.revoked.extend(revoked);
            }
            shared.history.lock().oidc.requests[number].answer = Some(Answer { at_ms, reply });
        });
    }
}

impl Flow {
    /// The replies to the current call that have reached the client.
    fn replies(&self, world: &World) -> Vec<Reply> {
        let history = world.shared.history.lock();
        let requests = self.requests.iter().map(|number| &history.oidc.requests[*number]);
        let delivered = requests.filter(|request| !request.loses_answer);
        delivered.filter_map(Request::reply).cloned().collect()
    }

    fn complete_call(&mut self, reply: Reply) {
        match reply {
            Reply::Code(code) => self.code = code,
            Reply::Tokens { access, refresh } => (self.access_token, self.refresh_token) = (access, refresh),
            Reply::Done | Reply::Inactive | Reply::Error(_) => {}
        }
        self.calls.pop_front();
        self.requests.clear();
        self.tries = 0;
    }
}
