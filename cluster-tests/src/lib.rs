//! Clusters of real processes, the faults injected into them, and what must hold meanwhile.
//!
//! [`with_cluster`] builds a cluster exactly as an operator does: `quorate init`, `join-token create`, `join` and
//! `run`, each in its own process with its own configuration file, data directory and ports. From then on, a test only
//! talks to it from outside: over RADIUS (`crowd` for many logins, `radclient` for Debian's client), the admin socket
//! (`api`), HTTPS (`http`) and the command line (`node`). Faults are signals ([`Node::kill`], [`Node::pause`]),
//! firewalls between network namespaces (`namespaces`), a relay on the links (`relay`), a disk that fails on demand
//! (`disk`), and clocks that jump (`faketime`). [`trial`] runs a load during a fault and then checks the results;
//! `chaos` lets all faults overlap.
//!
//! Caveats: kill -9 is a crash, not a power loss, because the kernel keeps what was written, unless the node is on a
//! [`disk::Disk`]. The binary under test must be built first (by `ops/test` or `cargo build -p quorate`). Namespaces
//! and disks need root.
#![forbid(unsafe_code)]

pub mod api;
pub mod application;
pub mod bad_link;
pub mod chaos;
pub mod cluster;
pub mod codes;
mod create;
pub mod crowd;
// Shared with the simulator, so that both draw random numbers in the same way.
#[path = "../simulator/src/dice.rs"]
pub mod dice;
pub mod disk;
pub mod eapol;
mod expect;
pub mod failover;
pub mod faketime;
pub mod figures;
pub mod freeradius;
pub mod http;
mod isolation;
pub mod limits;
pub mod load;
mod logins;
pub mod machine;
pub mod minio;
pub mod namespaces;
pub mod node;
pub mod otp;
pub mod ports;
pub mod process;
pub mod provided;
pub mod pulse;
pub mod radclient;
pub mod radsecproxy;
pub mod registrar;
pub mod relay;
pub mod released;
pub mod risky_logins;
pub mod rolling;
pub mod rsyslog;
pub mod sickness;
pub mod trial;
pub mod users;
pub mod wait;
pub mod wire;

use std::path::{Path, PathBuf};

pub use cluster::{Cluster, Environment, with_cluster, with_cluster_on};
pub use expect::Expect;
pub use node::Node;
pub use users::Person;

/// A file or folder of the repository, given by its path from the root.
pub fn repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}
