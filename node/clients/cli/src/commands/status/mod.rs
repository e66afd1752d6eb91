//! `quorate status`: the cluster as one node sees it, once or as a live view.

mod details;
mod health;
mod network;
mod overview;
mod services;
#[cfg(test)]
pub(super) mod tests;
mod upkeep;

use std::io::{IsTerminal, stdout};

use clap::Args;
use quorate_api::{ClusterStatus, NodeStatus, NodeTolerance, NodeVitals, Resilience, Vitals, endpoints};
use quorate_message::{msg, utc};
use serde::Serialize;

use crate::{
    Context,
    api::{Api, Connection},
    exit::{Done, Exit, Failure},
    limits,
    output::{Format, duration, now_ms, say},
    wrap::{prose, width_of},
};

pub use self::health::sicknesses;
pub use self::network::{conflicts, describe_link};
pub use self::overview::{hindrance, not_started};
pub use self::services::ImpairedServer;
pub use self::upkeep::{describe_expiry, describe_job, expiries};

/// Show the cluster as seen from one node
///
/// Exits with 4 if that node cannot reach a quorum, is lagging behind the cluster, or cannot serve logins because a
/// disk is full. Otherwise, exits with 0.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate status
  quorate status --watch
  quorate status --json | jq '.nodes[] | {name, role, down_since_ms}'
  quorate status >/dev/null || echo \"no quorum here\"")]
pub struct Status {
    /// Update the view every second until Ctrl-C; with --json, print one line each time
    #[arg(long, short)]
    watch: bool,
    #[command(flatten)]
    at: Connection,
}

/// What one node knows of its cluster.
#[derive(Debug, Serialize)]
pub struct View {
    #[serde(flatten)]
    pub status: ClusterStatus,
    /// None if the node cannot tell, as one of release 0.1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vitals: Option<Vitals>,
}

impl Status {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        if self.watch {
            return watch(&api.with_timeout(limits::LOOK_TIMEOUT), context.format).await;
        }
        let view = View::of(&api).await?;
        context.format.show(&view, |view| text(view, now_ms()));
        let unavailable = |message: &str, advice: &str| Err(Failure::new(Exit::Unavailable, message).advise(advice));
        if view.status.nodes_in_conflict.contains(&view.status.node) {
            unavailable(
                "this node's data conflicts with the leader's, so it answers no logins",
                "run: quorate doctor",
            )
        } else if !view.status.quorum {
            let advice = "more than half of the voters must run and reach each other (cluster port, UDP or TCP)";
            let message = match view.is_serving_in_isolation() {
                true => "this node cannot reach a quorum, so it serves only the clients that allow isolation",
                false => "this node cannot reach a quorum, so it answers no logins",
            };
            unavailable(message, advice)
        } else if view.is_serving_in_isolation() {
            unavailable(
                &msg::isolation_waits_for_link(),
                "see when it returns: quorate isolation status",
            )
        } else if view.status.disk_short {
            unavailable("this node's disk is full, so it answers no logins", FULL_DISK_ADVICE)
        } else if view.status.majority_disk_short {
            let message = "the disks of too many other nodes are full, so no login is answered";
            unavailable(message, FULL_DISK_ADVICE)
        } else if view.status.behind {
            let advice = "it should catch up automatically; if it does not, run: quorate doctor";
            unavailable("this node is behind the cluster", advice)
        } else if let Some(why) = cannot_commit(&view.status, view.status.node) {
            unavailable(&format!("this node {why}"), "run: quorate doctor")
        } else {
            Ok(())
        }
    }
}

/// What to do about a full disk.
pub const FULL_DISK_ADVICE: &str = "free some disk space, or limit the audit log: quorate audit retention --help";

impl View {
    pub async fn of(api: &Api) -> Done<Self> {
        let status = api.ask(endpoints::SHOW_CLUSTER, &[]).await?;
        let vitals = api
            .ask(endpoints::SHOW_VITALS, &[])
            .await
            .ok()
            .map(upkeep::with_expiries);
        Ok(View { status, vitals })
    }

    pub fn is_serving_in_isolation(&self) -> bool {
        self.status.isolation.as_ref().is_some_and(|it| it.serving)
    }

    /// None if the node cannot tell, as one of a release before 0.4.
    pub fn resilience(&self) -> Option<&Resilience> {
        self.vitals.as_ref()?.resilience.as_ref()
    }

    /// What the cluster would survive without this member.
    pub fn without(&self, id: u64) -> Option<&NodeTolerance> {
        self.resilience()?.nodes.iter().find(|node| node.id == id)
    }

    /// Every member, with its report if it has sent one.
    pub fn nodes(&self) -> impl Iterator<Item = (&NodeStatus, Option<&NodeVitals>)> {
        let report = move |id: u64| self.vitals.as_ref()?.nodes.iter().find(|node| node.id == id);
        self.status.nodes.iter().map(move |node| (node, report(node.id)))
    }
}

/// `down since 2026-12-25 04:10:07 UTC (3 min)`, if it is.
pub fn down_since(node: &NodeStatus, now_ms: u64) -> Option<String> {
    let since_ms = node.down_since_ms?;
    let ago = duration(now_ms.saturating_sub(since_ms));
    Some(format!("down since {} UTC ({ago})", utc(since_ms)))
}

/// `cannot commit: the leader's entries do not reach it in time`, if a member cannot. Conflicts are shown on their own.
pub fn cannot_commit(status: &ClusterStatus, node: u64) -> Option<String> {
    let blocked = status
        .blocked(node)
        .filter(|_| !status.nodes_in_conflict.contains(&node))?;
    Some(format!("cannot commit: {}", blocked.reason_text))
}

fn text(view: &View, now_ms: u64) -> String {
    format!("{}\n\n{}", overview::text(view, now_ms), details::text(&view.status))
}

/// Continues while the node is down, because operators often want to watch a restart.
async fn watch(api: &Api, format: Format) -> Done {
    loop {
        match (View::of(api).await, format) {
            (Err(failure), _) if failure.exit == Exit::NotAllowed => return Err(failure),
            (Ok(view), Format::Json) => say(serde_json::json!(view)),
            (Err(failure), Format::Json) => say(serde_json::json!({"error": failure.message})),
            (Ok(view), Format::Text) => draw(&overview::text(&view, now_ms())),
            (Err(failure), Format::Text) => draw(&prose(&failure.message, width_of(stdout()), 2)),
        }
        tokio::time::sleep(limits::WATCH_PAUSE).await;
    }
}

/// Writes over the last picture, so that nothing flickers. No mode of the terminal is changed, so Ctrl-C leaves
/// nothing to restore.
fn draw(text: &str) {
    let picture = format!("{} UTC\n\n{text}", utc(now_ms()));
    if !stdout().is_terminal() {
        return say(format!("{picture}\n"));
    }
    let rows = terminal_size::terminal_size().map_or(24, |(_, height)| usize::from(height.0));
    let lines = Vec::from_iter(picture.lines().take(rows.saturating_sub(1)));
    // ECMA-48: cursor home, erase the rest of the line, erase the rest of the screen.
    say(format!("\x1b[H\x1b[K{}\x1b[J", lines.join("\n\x1b[K")));
}
