//! A RADIUS client in front of three nodes, for tests in which one user logs in with a password.

use std::sync::Arc;

use quorate_core::{Client, User};

use crate::authenticate::{AccessRequest, Authenticator, Decision};
use crate::testing::World;

pub(crate) struct Gate {
    pub world: World,
    pub nodes: [Authenticator; 3],
    client: Arc<Client>,
    user_name: &'static str,
}

impl Gate {
    pub fn new(world: World, client: Arc<Client>, user_name: &'static str) -> Self {
        let nodes = std::array::from_fn(|_| world.authenticator());
        Self {
            world,
            nodes,
            client,
            user_name,
        }
    }

    pub fn packet(&self, typed: &str, state: Option<&[u8]>) -> AccessRequest {
        self.world.packet(&self.client, self.user_name, typed, state)
    }

    pub async fn ask(&self, node: usize, typed: &str, state: Option<&[u8]>) -> Decision {
        self.nodes[node].authenticate(self.packet(typed, state)).await.decision
    }

    pub async fn challenge(&self, typed: &str, state: Option<&[u8]>) -> (Vec<u8>, String) {
        challenge(self.ask(0, typed, state).await)
    }

    pub fn user(&self) -> Arc<User> {
        self.world.admin.users.find_user(self.user_name).unwrap()
    }
}

/// The state and the prompt of a challenge.
#[track_caller]
pub(crate) fn challenge(decision: Decision) -> (Vec<u8>, String) {
    match decision {
        Decision::Challenge { state, prompt, .. } => (state, prompt.into_owned()),
        other => panic!("no challenge: {other:?}"),
    }
}
