//! `quorate doctor`: checks whether this machine can be a node, and whether its node is healthy.

use std::{
    net::{SocketAddr, TcpListener, UdpSocket},
    os::unix::fs::PermissionsExt,
    path::Path,
};

use clap::Args;
use quorate_api::{Check, Method, Readiness, endpoints};
use quorate_app::counted;
use serde::Serialize;

use super::{
    Context,
    api::Api,
    exit::{Done, Exit, Failure},
    output::{Table, facts},
};
use crate::config::{Config, KeySource};

/// Check this machine and its node, and suggest fixes
///
/// Checks the configuration, files, ports, the node and its cluster. Changes nothing.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate doctor
  quorate doctor --json | jq '.[] | select(.ok | not)'

Exits with 0 if every check passes, with 1 if one fails.")]
pub struct Doctor {}

/// The result of one check.
#[derive(Debug, Serialize)]
struct Finding {
    check: &'static str,
    ok: bool,
    found: String,
    /// What to do if the check failed.
    advice: String,
}

impl Doctor {
    pub async fn perform(self, context: &Context) -> Done {
        let config = context.config()?;
        let mut findings = vec![data_directory(&config), application_key(&config)];
        findings.extend(node(&config).await);
        context.format.show(&findings, |findings| text(findings));
        match findings.iter().filter(|finding| !finding.ok).count() {
            0 => Ok(()),
            n => Err(Failure::new(
                Exit::Failed,
                format!("{n} of {} checks failed", findings.len()),
            )),
        }
    }
}

fn good(check: &'static str, found: impl Into<String>) -> Finding {
    Finding {
        check,
        ok: true,
        found: found.into(),
        advice: String::new(),
    }
}

fn bad(check: &'static str, found: impl Into<String>, advice: impl Into<String>) -> Finding {
    Finding {
        check,
        ok: false,
        found: found.into(),
        advice: advice.into(),
    }
}

fn data_directory(config: &Config) -> Finding {
    let path = &config.node.data_dir;
    match mode_of(path) {
        Err(e) => bad(
            "data directory",
            format!("{}: {e}", path.display()),
            "run quorate init (new cluster) or quorate join (existing cluster)",
        ),
        Ok(mode) if mode & 0o022 != 0 => bad(
            "data directory",
            format!("{} is writable by others ({mode:04o})", path.display()),
            format!("chmod go-w {}", path.display()),
        ),
        Ok(_) => good("data directory", path.display().to_string()),
    }
}

fn application_key(config: &Config) -> Finding {
    let check = "application key";
    let file = match &config.key {
        KeySource::File(file) | KeySource::PassphraseFile(file) => file,
        KeySource::SystemdCredential(name) => {
            return good(check, format!("credential {name}, which only the service can read"));
        }
        KeySource::PassphraseEnv(name) => return good(check, format!("passphrase in ${name} of the service")),
    };
    match mode_of(file) {
        Err(e) => bad(
            check,
            format!("{}: {e}", file.display()),
            "quorate init or join creates it; no secret can be read without it",
        ),
        Ok(mode) if mode & 0o077 != 0 => bad(
            check,
            format!("{} is accessible to others ({mode:04o})", file.display()),
            format!("chmod 600 {}", file.display()),
        ),
        Ok(_) => good(check, file.display().to_string()),
    }
}

fn mode_of(path: &Path) -> std::io::Result<u32> {
    Ok(std::fs::metadata(path)?.permissions().mode() & 0o7777)
}

/// Asks the node if it runs; otherwise checks whether its ports are free.
async fn node(config: &Config) -> Vec<Finding> {
    let api = Api::at_socket(config.api.socket.clone());
    let Ok((_, body)) = api.exchange(Method::Get, "/readyz?verbose", None::<&()>).await else {
        let mut findings = vec![bad(
            "node",
            format!("nothing listens on {}", config.api.socket.display()),
            "systemctl start quorate (or: quorate run)",
        )];
        findings.extend(ports(config));
        return findings;
    };
    let mut findings = vec![good("node", "running")];
    if let Ok(readiness) = serde_json::from_slice::<Readiness>(&body) {
        findings.extend(readiness.checks.iter().map(ready));
    }
    findings.push(cluster(&api).await);
    findings
}

/// The node says first what is wrong, then why and what to do.
fn ready(check: &Check) -> Finding {
    let Check { name, detail, .. } = check;
    if check.ok {
        return good("ready", format!("{name}: {detail}"));
    }
    let (wrong, advice) = detail
        .split_once("; ")
        .unwrap_or((detail, "see quorate status and the node's log"));
    bad("ready", format!("{name}: {wrong}"), advice)
}

async fn cluster(api: &Api) -> Finding {
    match api.ask(endpoints::SHOW_CLUSTER, &[]).await {
        Err(e) => bad("cluster", e.message, "quorate status"),
        Ok(status) if !status.quorum => bad(
            "cluster",
            "no quorum",
            "most voters must run and reach each other (cluster port, UDP)",
        ),
        Ok(status) if status.nodes.len() < 3 => bad(
            "cluster",
            counted(status.nodes.len(), "node"),
            "three nodes survive the loss of one: quorate join-token create",
        ),
        Ok(status) => good(
            "cluster",
            format!(
                "{} nodes, leader {}",
                status.nodes.len(),
                status.leader.map_or("unknown".into(), |id| id.to_string())
            ),
        ),
    }
}

fn ports(config: &Config) -> Vec<Finding> {
    let udp = |address: &SocketAddr| UdpSocket::bind(address).map(drop);
    let tcp = |address: &SocketAddr| TcpListener::bind(address).map(drop);
    let mut findings: Vec<Finding> = Vec::new();
    findings.extend(config.radius.listen.iter().map(|a| port("RADIUS port", a, udp(a))));
    findings.extend(config.console.listen.iter().map(|a| port("console port", a, tcp(a))));
    findings.extend(config.https.listen.iter().map(|a| port("HTTPS port", a, tcp(a))));
    findings.push(port(
        "cluster port",
        &config.cluster.listen,
        udp(&config.cluster.listen),
    ));
    findings
}

fn port(check: &'static str, address: &SocketAddr, tried: std::io::Result<()>) -> Finding {
    match tried {
        Ok(()) => good(check, format!("{address} is free")),
        Err(e) if e.kind() == std::io::ErrorKind::PermissionDenied => bad(
            check,
            format!("{address}: permission denied"),
            "it needs root or CAP_NET_BIND_SERVICE, which the systemd unit has",
        ),
        Err(e) => bad(
            check,
            format!("{address}: {e}"),
            format!("find what uses it: ss -lnp 'sport = :{}'", address.port()),
        ),
    }
}

fn text(findings: &[Finding]) -> String {
    let mut table = Table::new(&["", "CHECK", "FOUND"]);
    for finding in findings {
        table.row(vec![
            if finding.ok { "ok" } else { "FAIL" }.to_owned(),
            finding.check.to_owned(),
            finding.found.clone(),
        ]);
    }
    let advice: Vec<(&str, String)> = findings
        .iter()
        .filter(|f| !f.ok)
        .flat_map(|f| {
            let names = std::iter::once(f.check).chain(std::iter::repeat(""));
            names.zip(f.advice.split("; ").map(str::to_owned))
        })
        .collect();
    match advice.is_empty() {
        true => table.render(""),
        false => format!("{}\n\n{}", table.render(""), facts(&advice)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failing_check_says_why_and_what_to_do_within_80_columns() {
        let check = Check {
            name: "time".into(),
            ok: false,
            detail:
                "no login is answered until 2026-12-21 05:06:31 UTC; the log's time is 60 min ahead, as the clocks \
                     were wrong before; to end this now, run: quorate upgrade finalize"
                    .into(),
            took_ms: 0,
        };
        let wanted = "      CHECK  FOUND
FAIL  ready  time: no login is answered until 2026-12-21 05:06:31 UTC

ready  the log's time is 60 min ahead, as the clocks were wrong before
       to end this now, run: quorate upgrade finalize";
        assert_eq!(text(&[ready(&check)]), wanted);
    }
}
