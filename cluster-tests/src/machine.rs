//! A machine that uses the agent API, for tests of what administrators see.

use std::net::SocketAddr;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::application::{Application, answer};
use crate::{Cluster, Person, otp};

/// An enrolled machine. It talks to the first node.
pub struct Machine {
    pub id: String,
    sender: Application,
    node: SocketAddr,
}

impl Machine {
    /// The version that it reports.
    pub const VERSION: &'static str = "3.1.4";

    pub fn enrol(cluster: &Cluster, token: &str, name: &str) -> Result<Self> {
        let (node, holder) = (cluster.nodes[0].https, Application::with_token(cluster, token));
        let request = json!({"name": name, "version": Self::VERSION, "idempotency_key": "the key of a test"});
        let enrolled = post(&holder, node, "enrol", &request)?;
        let text = |field: &str| enrolled[field].as_str().context("a field is missing");
        Ok(Self {
            id: text("machine")?.to_owned(),
            sender: Application::with_token(cluster, text("credential")?),
            node,
        })
    }

    /// Logs on through Remote Desktop with a code.
    pub fn log_on(&self, user: &mut Person) -> Result<()> {
        let code = user.code();
        self.log_on_with(&user.name, &code)
    }

    /// The same with this code.
    pub fn log_on_with(&self, user: &str, code: &str) -> Result<()> {
        let mut last = Value::Null;
        for typed in ["", code] {
            let step = json!({
                "user": user, "typed": typed, "state": last["challenge"]["state"], "kind": "remote",
                "idempotency_key": format!("the login with {code} {typed}"),
            });
            last = post(&self.sender, self.node, "logins", &step)?;
        }
        ensure!(last["result"] == "accepted", "{last}");
        Ok(())
    }

    /// Reports that MFA is enforced, and an offline, an emergency and an unprotected logon by this user.
    pub fn check_in(&self, user: &str) -> Result<()> {
        let time_ms = (otp::now_s() - 3_600) * 1_000;
        let logons = [(1, "offline"), (2, "emergency"), (3, "unprotected")].map(
            |(number, how)| json!({"number": number, "time_ms": time_ms, "user": user, "how": how, "kind": "unlock"}),
        );
        let report = json!({"version": Self::VERSION, "enforced": true, "logons": logons});
        post(&self.sender, self.node, "check-in", &report).map(drop)
    }
}

fn post(sender: &Application, node: SocketAddr, path: &str, body: &Value) -> Result<Value> {
    let response = answer(sender.send(node, "POST", &format!("/agent/v1/{path}"), body)?)?;
    ensure!(response.status == 200, "{response}");
    Ok(response.body)
}
