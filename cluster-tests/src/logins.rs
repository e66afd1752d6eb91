//! Single RADIUS logins at one node. Each is sent once, and it is an error if the node does not answer.

use anyhow::{Context, Result, ensure};

use crate::wire::{Reply, Request};
use crate::{Cluster, Person, crowd::Crowd};

impl Cluster {
    /// Sends what a user typed through the client `gateway`, with the State of a challenge if there was one.
    pub fn gateway_login(&self, node: usize, user: &str, typed: &str, state: Option<&[u8]>) -> Result<Reply> {
        let mut gateway = self.gateway();
        let request = Request::access(gateway.secret(), user, typed.as_bytes(), state);
        self.reply(&mut gateway, node, request)
    }

    /// Sends a code through the passcode-only client.
    pub fn passcode_login(&self, node: usize, user: &str, code: &str) -> Result<Reply> {
        let mut client = self.passcode_client();
        let request = Request::access(client.secret(), user, code.as_bytes(), None);
        self.reply(&mut client, node, request)
    }

    /// Checks that the node accepts an unused code of this user.
    pub fn accepts(&self, node: usize, user: &mut Person) -> Result<()> {
        let code = user.code();
        let reply = self.passcode_login(node, &user.name, &code)?;
        ensure!(reply.is_accept(), "n{} answered a valid code with {reply:?}", node + 1);
        Ok(())
    }

    /// Like [`Cluster::ask`], for a request that must be answered.
    pub fn reply(&self, client: &mut Crowd<()>, node: usize, request: Request) -> Result<Reply> {
        let reply = self.ask(client, node, request)?;
        reply.with_context(|| format!("n{} did not answer", node + 1))
    }
}
