//! An application that sends its logins over HTTPS.

use std::{net::SocketAddr, path::PathBuf};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::http::{Client, Connection, Request};
use crate::{Cluster, Node, api::Answer, limits, users::APPLICATION, wait};

/// A client of the API, with its token.
pub struct Application {
    bearer: String,
    ca: PathBuf,
}

impl Application {
    /// Creates the client with the commands from the guide.
    pub fn create(cluster: &Cluster, name: &str) -> Result<Self> {
        let node = &cluster.nodes[0];
        node.quorate(&["client", "create", name, "--api", "--application", APPLICATION])?;
        let made = node.json(&["api-token", "create", name, "--client", name, "--json"])?;
        Ok(Self::with_token(
            cluster,
            made["bearer"].as_str().context("no bearer token")?,
        ))
    }

    pub fn with_token(cluster: &Cluster, bearer: &str) -> Self {
        Self {
            bearer: bearer.to_owned(),
            ca: cluster.nodes[0].ca_file(),
        }
    }

    /// Sends a login and does not wait for the [`answer`].
    pub fn begin(&self, node: &Node, login: &Value) -> Result<Connection> {
        self.send(node.https, "POST", "/api/v1/logins", login)
    }

    pub(crate) fn send(&self, server: SocketAddr, method: &str, path: &str, body: &Value) -> Result<Connection> {
        let mut connection = Client::verified(server, &self.ca)
            .with_timeout(limits::PAGE)
            .connect()?;
        connection.write(&Request::new(method, path).bearer(&self.bearer).json(body))?;
        Ok(connection)
    }

    /// Sends a login to one node and returns the response, whatever its status.
    pub fn ask(&self, node: &Node, login: &Value) -> Result<Answer> {
        answer(self.begin(node, login)?)
    }

    /// The same for another path of the API.
    pub fn try_path(&self, node: &Node, method: &str, path: &str) -> Result<Answer> {
        answer(self.send(node.https, method, &format!("/api/v1/{path}"), &json!({}))?)
    }

    /// Sends a login to a node until there is a verdict, as an application does that is told to retry.
    pub fn judge(&self, node: &Node, login: &Value) -> Result<Value> {
        wait::until_ok("a verdict", limits::READY, || {
            let answer = self.ask(node, login)?;
            ensure!(answer.status == 200, "{answer}");
            Ok(answer.body)
        })
    }
}

/// Waits for the response to a request that was sent.
pub fn answer(mut connection: Connection) -> Result<Answer> {
    connection.read().map(Answer::from)
}
