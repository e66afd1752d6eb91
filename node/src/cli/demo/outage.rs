//! `quorate demo cut-off` and `reconnect`, and the client that a node still serves while it is cut off.
//!
//! A node is cut off while a file in its directory exists. The running demo looks for the file at every datagram, so a
//! command has taken effect when it returns.

use std::{collections::HashMap, fs, io, net::SocketAddr, os::unix::net::UnixStream, path::PathBuf, sync::Arc};

use clap::{Args, Subcommand};
use quorate_api::{Client, ClientSettings, ConfiguredObject, IsolationSettings};
use quorate_cli::{
    api::Api,
    exit::{Done, Failure, OrFail},
    output::{Format, json, remark, say},
};
use serde::Serialize;

use super::{
    content,
    plan::{Home, Plan},
};
use crate::config::Config;

/// The client that every node may serve in isolation, also with TOTP codes.
const ROUTER: &str = "demo-router";
pub const ROUTER_FROM: &str = "127.0.0.4";

#[derive(Debug, Subcommand)]
pub enum OutageCommand {
    /// Cut a node of the running demo off from the other nodes
    ///
    /// The node still hears its clients. After 30 seconds, it serves those that allow it in isolation. The demo sets
    /// this up for the client demo-router.
    #[command(after_help = "Examples:\n  quorate demo cut-off node3")]
    CutOff(Site),
    /// Reconnect a node of the running demo
    #[command(after_help = "Examples:\n  quorate demo reconnect node3")]
    Reconnect(Site),
}

#[derive(Debug, Args)]
pub struct Site {
    /// Name of the node: node1, node2 or node3
    node: String,
    /// Directory of the running demo
    #[arg(long, value_name = "DIR", env = "QUORATE_DEMO_DIR")]
    dir: Option<PathBuf>,
}

/// The output of `--json`.
#[derive(Serialize)]
struct Changed<'a> {
    node: &'a str,
    cut_off: bool,
}

impl OutageCommand {
    pub fn perform(self, format: Format) -> Done {
        let cut_off = matches!(self, Self::CutOff(_));
        let (Self::CutOff(Site { node, dir }) | Self::Reconnect(Site { node, dir })) = self;
        let home = Home::of_running_demo(dir)?;
        let Some(index) = home.plan()?.nodes.iter().position(|it| it.name == node) else {
            let failure = Failure::refused(format!("the demo has no node named {node}"));
            return Err(failure.advise("its nodes are node1, node2 and node3"));
        };
        match cut_off {
            true => cut(&home, index)?,
            false => reconnect(&home, index)?,
        }
        say(match (format, cut_off) {
            (Format::Json, _) => json(&Changed { node: &node, cut_off }),
            (Format::Text, true) => format!(
                "{node} is cut off. In 30 seconds it starts to serve the clients that allow it in isolation.\n\
                 The demo sets this up for {ROUTER} ({ROUTER_FROM}).\n\
                 To reconnect it: quorate demo reconnect {node}"
            ),
            (Format::Text, false) => format!("{node} is connected. To see what it served: quorate isolation report"),
        });
        Ok(())
    }
}

fn cut(home: &Home, index: usize) -> Done {
    let settings = Config::load(Some(&home.settings_file(index))).or_fail("cannot read the node's settings")?;
    if settings.cluster.peer_addresses.is_empty() {
        let failure = Failure::refused("the nodes of this demo are connected directly, so none can be cut off");
        return Err(failure.advise("start the demo with --round-trip 20ms, or without --json"));
    }
    fs::write(marker(home, index), "").or_fail("cannot cut off the node")?;
    warn_without_quorum(home, &home.plan()?);
    Ok(())
}

fn warn_without_quorum(home: &Home, plan: &Plan) {
    let is_missing = |index: &usize| marker(home, *index).exists() || UnixStream::connect(home.socket(*index)).is_err();
    let missing = (0..plan.nodes.len()).filter(is_missing);
    let names = Vec::from_iter(missing.map(|index| plan.nodes[index].name.as_str()));
    if names.len() * 2 >= plan.nodes.len() {
        let names = names.join(", ");
        remark(format!(
            "warning: the cluster has no quorum now, because these nodes are stopped or cut off: {names}"
        ));
        remark("  Logins stop, except in isolation, until you start or reconnect them.");
    }
}

fn reconnect(home: &Home, index: usize) -> Done {
    match fs::remove_file(marker(home, index)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed.or_fail("cannot reconnect the node"),
    }
}

fn marker(home: &Home, index: usize) -> PathBuf {
    home.node_dir(index).join("cut-off")
}

/// Tells the running demo which nodes are cut off. Nodes are identified by their cluster addresses.
#[derive(Clone)]
pub struct Outages(Arc<HashMap<SocketAddr, PathBuf>>);

impl Outages {
    /// Reconnects the nodes that were cut off when an earlier demo ended.
    pub fn none(home: &Home, plan: &Plan) -> Done<Self> {
        (0..plan.nodes.len()).try_for_each(|index| reconnect(home, index))?;
        let nodes = plan.nodes.iter().enumerate();
        let markers = nodes.map(|(index, node)| (node.cluster, marker(home, index)));
        Ok(Self(Arc::new(markers.collect())))
    }

    pub fn is_cut_off(&self, node: SocketAddr) -> bool {
        self.0.get(&node).is_some_and(|marker| marker.exists())
    }

    pub fn separate(&self, one: SocketAddr, other: SocketAddr) -> bool {
        self.is_cut_off(one) || self.is_cut_off(other)
    }
}

/// Creates the client, unless an earlier demo has done so.
pub async fn create_router(api: &Api, plan: &Plan) -> Done {
    let isolation = IsolationSettings {
        nodes: Some(plan.nodes.iter().map(|node| node.name.clone()).collect()),
        level: Some(2),
        ..IsolationSettings::default()
    };
    let client = ClientSettings {
        isolation: Some(isolation),
        ..content::client(plan, ROUTER, ROUTER_FROM, false)
    };
    content::make(api, Client::CREATE.without_preview(), &client).await
}
