//! `quorate doctor`: checks whether this machine can be a node, and whether its node is healthy.

mod addresses;
mod admins;
mod checks;
mod expiries;
mod finding;
mod health;
mod isolation;
mod jobs;
mod labels;
mod links;
mod listeners;
mod local_reads;
mod machine;
mod members;
mod network;
mod other_node;
mod plain_keys;
mod progress;
mod references;
mod retention;
mod services;
mod settings;
mod sites;
mod tls_profiles;
mod weakest;

use clap::Args;
use quorate_api::{Check, Readiness, endpoints};
use quorate_cli::{
    Context,
    api::Api,
    exit::{Done, Exit, Failure},
    limits::LOOK_TIMEOUT,
    output::now_ms,
    status::View,
};

use self::finding::{Finding, bad, good};
use crate::{cli::load_config, config::Config};

pub use self::finding::text;

/// Check this machine and its node, and suggest fixes
///
/// Checks file permissions, disk flush speed, the clock, ports, UDP buffers, DNS, the MTU between nodes, load
/// balancers, the node and its cluster, differences between the nodes' settings, address data, and whether a single
/// factor is enough to log in anywhere. Does not change anything.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate doctor
  quorate doctor --json | jq '.[] | select(.ok | not)'

Exits with 1 if any check fails, and otherwise with 0, even with warnings.")]
pub struct Doctor {}

impl Doctor {
    pub async fn perform(self, context: &Context) -> Done {
        let findings = examine(&load_config(context)?).await;
        context.format.show(&findings, |findings| text(findings));
        match findings.iter().filter(|finding| !finding.ok).count() {
            0 => Ok(()),
            n => Err(Failure::failed(format!("{n} of {} checks failed", findings.len()))),
        }
    }
}

/// Runs every check that is possible, whether the node runs or not.
pub async fn examine(config: &Config) -> Vec<Finding> {
    let api = Api::at_socket(config.api.socket.clone()).with_timeout(LOOK_TIMEOUT);
    let mut findings = machine::check(config);
    let (mut view, mut buffer_bytes) = (None::<View>, None);
    let answer = api.get("/readyz?verbose").await;
    match &answer {
        Err(failure) => findings.push(absent(config, failure)),
        Ok((_, body)) => {
            findings.push(good(checks::NODE, "running"));
            if let Ok(readiness) = serde_json::from_slice::<Readiness>(body) {
                findings.extend(readiness.checks.iter().map(ready));
            }
            match View::of(&api).await {
                Ok(seen) => findings.extend(members::check(view.insert(seen), now_ms())),
                Err(e) => findings.push(bad(checks::CLUSTER, e.message, "quorate status")),
            }
            if let Some(view) = &view {
                findings.extend(expiries::check(view, now_ms()));
                findings.extend(jobs::check(view));
                findings.extend(listeners::check(view));
                findings.extend(isolation::check(&api, &view.status).await);
                findings.extend(services::check(view));
            }
            buffer_bytes = receive_buffer_bytes(&api).await;
            findings.extend(settings::check(&api).await);
            if let Some(view) = &view {
                findings.extend(local_reads::check(&api, &view.status).await);
            }
            findings.push(weakest::check(&api).await);
            findings.extend(admins::check(&api).await);
            findings.extend(references::check(&api).await);
            findings.extend(labels::check(&api).await);
            findings.extend(retention::check(&api).await);
            findings.extend(addresses::check(&api).await);
            findings.extend(tls_profiles::check(&api).await);
        }
    }
    findings.extend(other_node::check(&config.api.socket));
    let is_running = !answer.is_err_and(|failure| failure.exit == Exit::Unavailable);
    findings.extend(network::ports(config, is_running));
    findings.extend(network::tcp_ports(config, is_running).await);
    findings.extend(network::udp_buffers(config, buffer_bytes));
    findings.extend(network::peers(config, view.as_ref()).await);
    findings.extend(network::balancers(config, view.as_ref()));
    if is_running && let Some(url) = console_url(config, &api, view.as_ref()).await {
        findings.iter_mut().for_each(|it| it.manual.insert_str(0, &url));
    }
    findings
}

/// The start of links to the manual. Without a quorum, a load balancer at the cluster's address may serve nothing.
async fn console_url(config: &Config, api: &Api, view: Option<&View>) -> Option<String> {
    if view.is_some_and(|view| view.status.quorum)
        && let Ok(console) = api.ask(endpoints::SHOW_CONSOLE, &[]).await
        && let Some(url) = console.urls.into_iter().next()
    {
        return Some(url);
    }
    crate::boot::own_console(config)
}

async fn receive_buffer_bytes(api: &Api) -> Option<usize> {
    let value = |line: &str| line.strip_prefix("quorate_radius_receive_buffer_bytes ")?.parse().ok();
    api.metrics().await.ok()?.lines().find_map(value)
}

fn absent(config: &Config, failure: &Failure) -> Finding {
    match failure.exit {
        Exit::Unavailable => bad(
            checks::NODE,
            format!("nothing listens on {}", config.api.socket.display()),
            "systemctl start quorate (or: quorate run); if it stops again: journalctl -u quorate",
        ),
        Exit::NotAllowed => bad(checks::NODE, &failure.message, "sudo quorate doctor"),
        _ => bad(
            checks::NODE,
            "running, but it does not answer",
            "systemctl restart quorate",
        ),
    }
}

/// The node says first what is wrong, then why and what to do.
fn ready(check: &Check) -> Finding {
    let Check { name, detail, .. } = check;
    if check.ok || check.name == "witness" {
        return good(checks::ready(name), format!("{name}: {detail}"));
    }
    let (wrong, advice) = detail
        .split_once("; ")
        .unwrap_or((detail, "see quorate status and the node's log"));
    bad(checks::ready(name), format!("{name}: {wrong}"), advice)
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
       to end this now, run: quorate upgrade finalize
       manual: /manual/operate/runbooks/wrong-clock";
        assert_eq!(text(&[ready(&check)]), wanted);
    }
}
