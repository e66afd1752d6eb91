//! The options that allow nodes to serve a client without a quorum.

use clap::Args;
use quorate_api::{Client, IsolationSettings};

use crate::{
    durations::{DurationArg, Span},
    options::{filled, given},
    output::{duration, joined_or},
};

#[derive(Debug, Args)]
pub(super) struct IsolationOptions {
    /// Names of the nodes that may serve this client while they have no quorum; separate several with commas
    #[arg(long, value_name = "NODE", value_delimiter = ',')]
    isolation_nodes: Vec<String>,
    /// 1 accepts passwords, certificates, passkeys, and codes that the isolated node sends. 2 also accepts TOTP codes,
    /// so a code can be used once on each side [default: 1]
    #[arg(long, value_name = "1|2", value_parser = clap::value_parser!(u8).range(1..=2))]
    isolation_level: Option<u8>,
    /// How long a node may serve after it has lost its quorum [default: 8h]
    #[arg(long = "isolation-for", duration = Span::<u64>::ms(None))]
    isolation_ms: Option<u64>,
    /// Only users in one of these groups are served in isolation; repeat for more, "" for all users
    #[arg(long, value_name = "GROUP")]
    isolation_groups: Vec<String>,
    /// Serve this client only with a quorum (the default)
    #[arg(long, conflicts_with_all = ["isolation_nodes", "isolation_level", "isolation_ms", "isolation_groups"])]
    no_isolation: bool,
}

impl IsolationOptions {
    pub(super) fn request(self) -> IsolationSettings {
        let nodes = given(self.isolation_nodes).map(filled);
        IsolationSettings {
            nodes: self.no_isolation.then(Vec::new).or(nodes),
            level: self.isolation_level,
            lasts_ms: self.isolation_ms,
            groups: given(self.isolation_groups).map(filled),
        }
    }
}

pub(super) fn facts(client: &Client) -> Vec<(&'static str, String)> {
    let Some(settings) = &client.isolation else {
        return vec![("isolation", "not allowed".to_owned())];
    };
    let list = |names: &Option<Vec<String>>, none| joined_or(names.as_deref().unwrap_or_default(), none);
    let (nodes, time) = (list(&settings.nodes, "-"), duration(settings.lasts_ms.unwrap_or(0)));
    let level = match settings.level {
        Some(2) => "2 (also TOTP codes)",
        _ => "1 (no TOTP codes)",
    };
    vec![
        ("isolation", format!("at {nodes}, for up to {time}")),
        ("isolation level", level.to_owned()),
        ("isolation groups", list(&settings.groups, "all users")),
    ]
}
