//! The composition root: the only module that knows every part. It founds (`init`), joins (`join`), restores and runs
//! (`run`) a node by giving each library its settings and its ports. Features belong in the libraries.

mod authority;
mod chores;
mod compared;
mod error;
mod imports;
mod init;
mod join;
pub mod journal;
mod life;
mod listeners;
pub mod log_queue;
mod merged;
pub mod panics;
mod ports;
mod presets;
mod recover;
mod replacement;
mod restore;
mod run;
mod settings;
pub mod setup;
mod stack;
pub mod stopped;

use std::net::SocketAddr;

use quorate_outbound::{authority, host_and_port};
use quorate_raft::NodeInfo;

pub use self::authority::CaChoice;
pub use self::error::BootError;
pub use self::init::{init, init_with_sample_history};
pub use self::join::{JoinOptions, join};
pub use self::life::{Remote, needs_restart};
pub use self::recover::Survivor;
pub use self::restore::{RestoreOrder, RestoredNode, restore};
pub use self::run::{Ready, run};
use crate::config::Config;

/// The description of this node that all other nodes receive.
fn node_info(config: &Config) -> Result<NodeInfo, BootError> {
    let cluster = config.advertised().map_err(BootError::Refused)?;
    let first = |listen: &[SocketAddr]| reachable(listen.first(), &cluster);
    Ok(NodeInfo {
        name: config.node.name.clone(),
        site: config.node.site.clone(),
        radius: (config.radius.advertise.clone()).unwrap_or_else(|| first(&config.radius.listen)),
        https: first(&config.https.listen),
        cluster: if config.cluster.outbound_only {
            String::new()
        } else {
            cluster
        },
    })
}

/// For a node that is to become a voter or a witness.
fn require_cluster_port(config: &Config) -> Result<(), BootError> {
    if config.cluster.outbound_only {
        let why =
            "cluster.outbound_only is only for replicas; remove it from the configuration, or join with --replica";
        return Err(BootError::Refused(why.to_owned()));
    }
    Ok(())
}

/// The URL of this node's console, without a slash at its end. `None` if the node's address cannot be determined.
pub(crate) fn own_console(config: &Config) -> Option<String> {
    let listener = config.console.listen.iter().chain(&config.https.listen).next()?;
    let address = reachable(Some(listener), &config.advertised().ok()?);
    Some(format!("https://{}", address.strip_suffix(":443").unwrap_or(&address)))
}

/// Where other machines reach a listener: at the advertised host, if it listens on all addresses. Empty for none.
fn reachable(listener: Option<&SocketAddr>, advertised: &str) -> String {
    match (listener, host_and_port(advertised)) {
        (Some(address), Some((host, _))) if address.ip().is_unspecified() => authority(host, address.port()),
        (Some(address), _) => address.to_string(),
        (None, _) => String::new(),
    }
}
