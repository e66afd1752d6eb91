//! `quorate radius`: tests logins and servers from the client's side, and explains what went wrong.
//!
//! [`exchange`] sends requests and waits; [`login`] takes a login through its challenges; [`diagnosis`] explains
//! failures. None of it needs a local node, but if one is running, its drop counters say why it did not answer.

mod diagnosis;
mod exchange;
mod login;
#[cfg(test)]
mod tests;

use std::{net::IpAddr, path::PathBuf, time::Duration};

use clap::{Args, Subcommand};
use quorate_nas::Request;
use serde::Serialize;

use self::{
    diagnosis::Drops,
    exchange::{Exchange, Server},
};
use crate::{
    Context,
    durations::{DurationArg, Span, Unit::Milliseconds},
    exit::{Done, Exit, Failure},
    output::{Table, shown_or, yes_no},
    terminal,
};

/// Test logins and servers over RADIUS
#[derive(Debug, Args)]
pub struct RadiusCommand {
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    Test(login::Test),
    /// Check whether each server answers (Status-Server, RFC 5997)
    #[command(after_help = "\
Example:
  quorate radius status --server 10.0.0.1 --server 10.0.0.2 \\
      --secret-file gate-1.secret

Exits with 0 if every server answered, with 11 if one did not.")]
    Status(Status),
}

/// A probe of servers.
#[derive(Debug, Args)]
struct Status {
    #[command(flatten)]
    servers: Servers,
    /// NAS-Identifier to send. Needed if several clients share this machine's address
    #[arg(long, value_name = "TEXT")]
    nas_identifier: Option<String>,
}

/// Which servers to use, and how.
#[derive(Debug, Args)]
pub struct Servers {
    /// RADIUS server, as HOST or HOST:PORT. Repeat to add fallback servers
    #[arg(long, value_name = "HOST[:PORT]", default_value = "127.0.0.1:1812")]
    server: Vec<String>,
    /// File with the shared secret, or - to read a line from standard input. If omitted, you are prompted for it
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Time to wait before retransmitting
    #[arg(long = "timeout", alias = "timeout-ms", default_value = "3s")]
    #[arg(duration = Span::<u64>::of(Milliseconds).within(1..=60_000))]
    timeout_ms: u64,
    /// Number of attempts per server
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=20))]
    tries: u32,
    /// Send from this local address
    #[arg(long, value_name = "IP")]
    source: Option<IpAddr>,
    /// Omit Message-Authenticator, as old NAS devices do; servers ignore such requests unless the client's settings
    /// allow them
    #[arg(long)]
    no_message_authenticator: bool,
}

impl RadiusCommand {
    pub async fn perform(self, context: &Context) -> Done {
        match self.action {
            Action::Test(test) => test.perform(context).await,
            Action::Status(asked) => status(asked, context).await,
        }
    }
}

impl Servers {
    async fn exchange(&self) -> Done<Exchange> {
        let secret = match &self.secret_file {
            Some(file) => terminal::secret_from(file, "shared secret")?,
            None => terminal::ask_secret("Shared secret", "in a script: --secret-file")?,
        };
        let mut servers = Vec::new();
        for name in &self.server {
            servers.push(Server::resolve(name).await?);
        }
        Ok(Exchange {
            servers,
            secret,
            timeout: Duration::from_millis(self.timeout_ms),
            tries: self.tries,
            source: self.source,
            signed: !self.no_message_authenticator,
        })
    }
}

/// What `quorate radius status --json` prints for each server.
#[derive(Serialize)]
struct ServerStatus {
    server: String,
    answers: bool,
    took_ms: Option<u64>,
    problem: Option<String>,
}

async fn status(asked: Status, context: &Context) -> Done {
    let exchange = asked.servers.exchange().await?;
    let request = match &asked.nas_identifier {
        Some(name) => Request::status_server().nas_identifier(name),
        None => Request::status_server(),
    };
    let drops = Drops::before(context).await;
    let mut found = Vec::new();
    let mut advice = Vec::new();
    for server in &exchange.servers {
        let result = exchange.ask_one(server, &request).await?;
        if let Err(silence) = &result {
            advice = drops.explain(std::slice::from_ref(silence), &exchange).await;
        }
        found.push(ServerStatus {
            server: server.name.clone(),
            answers: result.is_ok(),
            took_ms: result.as_ref().ok().map(|answered| answered.took_ms),
            problem: result.err().map(|silence| silence.to_string()),
        });
    }
    context.format.show(&found, |found| table(found));
    match found.iter().all(|server| server.answers) {
        true => Ok(()),
        false => Err(Failure::new(Exit::NoAnswer, "not every server answered").with_advice(advice)),
    }
}

fn table(found: &[ServerStatus]) -> String {
    Table::of(found)
        .column("SERVER", |it| &it.server)
        .column("ANSWERS", |it| yes_no(it.answers))
        .column("TIME", |it| shown_or(it.took_ms.map(|ms| format!("{ms} ms")), "-"))
        .column("PROBLEM", |it| shown_or(it.problem.as_ref(), "-"))
        .render("")
}
