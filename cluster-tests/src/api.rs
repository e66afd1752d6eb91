//! A client for the admin socket, with one connection for each request.

use std::{fmt, path::Path, time::Duration};

use anyhow::{Result, bail};
use serde_json::Value;

use crate::http::{Client, Request, Response};

/// Longer than any request may take, including an import of 500 users while a leader is elected.
const PATIENCE: Duration = Duration::from_secs(30);

/// The API of one node.
#[derive(Clone, Debug)]
pub struct Api {
    client: Client,
}

/// The response to a request.
#[derive(Clone, Debug)]
pub struct Answer {
    pub status: u16,
    pub body: Value,
}

impl Answer {
    /// The names of the fields that were refused as invalid.
    pub fn invalid_fields(&self) -> Vec<&str> {
        let errors = self.body["errors"].as_array().into_iter().flatten();
        errors.filter_map(|error| error["field"].as_str()).collect()
    }
}

impl From<Response> for Answer {
    /// A body that is not JSON becomes a string.
    fn from(Response { status, body, .. }: Response) -> Self {
        let body = serde_json::from_str(&body).unwrap_or(Value::String(body));
        Self { status, body }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.status, self.body)
    }
}

impl Api {
    pub fn at(socket: &Path) -> Self {
        Self {
            client: Client::unix(socket).with_timeout(PATIENCE),
        }
    }

    /// The same, with another timeout.
    pub fn with_patience(self, patience: Duration) -> Self {
        Self {
            client: self.client.with_timeout(patience),
        }
    }

    pub fn get(&self, path: &str) -> Result<Value> {
        self.expect_success("GET", path, None)
    }

    pub fn post(&self, path: &str, body: &Value) -> Result<Value> {
        self.expect_success("POST", path, Some(body))
    }

    pub fn put(&self, path: &str, body: &Value) -> Result<Value> {
        self.expect_success("PUT", path, Some(body))
    }

    pub fn patch(&self, path: &str, body: &Value) -> Result<Value> {
        self.expect_success("PATCH", path, Some(body))
    }

    /// The status of the response to a request without a body.
    pub fn status(&self, method: &str, path: &str) -> Result<u16> {
        Ok(self.ask(method, path, None)?.status)
    }

    fn expect_success(&self, method: &str, path: &str, body: Option<&Value>) -> Result<Value> {
        let answer = self.ask(method, path, body)?;
        if !(200..300).contains(&answer.status) {
            bail!("{method} {path} failed with {}: {}", answer.status, answer.body);
        }
        Ok(answer.body)
    }

    /// Sends a request and returns the response, whatever its status.
    ///
    /// # Errors
    /// If the node cannot be reached or closes the connection early.
    pub fn ask(&self, method: &str, path: &str, body: Option<&Value>) -> Result<Answer> {
        let mut request = Request::new(method, path);
        if let Some(body) = body {
            request = request.json(body);
        }
        self.client.send(&request).map(Answer::from)
    }
}
