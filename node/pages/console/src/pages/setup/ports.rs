//! What the first start needs from the machine. The composition root implements it: pages know no files or sockets.

use std::collections::BTreeSet;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use async_trait::async_trait;
use quorate_core::{State, UserId, restore::Restored};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

/// The one-time code, by which a browser proves that its user controls the machine.
pub trait Gate: Send + Sync {
    /// Exchanges the code for a pass. The machine then shows a new code, and the previous pass ends.
    ///
    /// # Errors
    /// [`CodeRefused`].
    fn redeem(&self, typed: &str, from: IpAddr) -> Result<Zeroizing<String>, CodeRefused>;

    /// Whether this is the pass that the last code was exchanged for.
    fn admits(&self, pass: &str) -> bool;

    /// The code that works now; `None` once the gate is closed.
    fn code(&self) -> Option<Zeroizing<String>>;

    /// Stops issuing codes permanently: there is an administrator.
    fn close(&self);
}

/// Why a code gave no pass.
#[derive(Debug)]
pub enum CodeRefused {
    Wrong,
    /// The address has tried too many; this one was not compared.
    TooMany,
    /// It was right, but its use cannot be recorded.
    Disk(io::Error),
}

/// A machine that has no node yet.
#[async_trait]
pub trait Founder: Send + Sync {
    /// Creates the node as the command of the same purpose does, and starts it.
    ///
    /// # Errors
    /// [`NotFounded`].
    async fn found(&self, order: Order) -> Result<Founded, NotFounded>;
}

/// The three ways to a node.
pub enum Order {
    New,
    Join {
        address: String,
        token: Zeroizing<String>,
    },
    Restore {
        backup: Vec<u8>,
        /// The text of a key file; `None` for the key that is configured on this machine.
        key: Option<Zeroizing<String>>,
    },
}

/// The result of an [`Order`].
pub enum Founded {
    New,
    Joined,
    Restored {
        backup_ms: u64,
        restored: Box<Restored>,
        /// The nodes of the previous cluster that may still serve in isolation.
        isolated_nodes: Vec<String>,
    },
}

/// Why an [`Order`] failed.
#[derive(Debug)]
pub struct NotFounded {
    pub cause: Cause,
    /// What the command would have printed.
    pub detail: String,
}

/// What has to be fixed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    TokenDamaged,
    TokenRefused,
    Unreachable,
    Backup,
    Key,
    /// A new cluster would take over a key that the machine already has.
    KeyInPlace,
    /// Another browser or a command was quicker.
    Taken,
    Machine,
}

/// The first node of a new cluster, until its setup is finished.
#[async_trait]
pub trait Machine: Send + Sync {
    fn gate(&self) -> &dyn Gate;

    fn installation(&self) -> &Installation;

    /// The state with everything that was acknowledged anywhere; `None` without a quorum. Just after a start, the
    /// local one may still lack an administrator.
    async fn confirmed_state(&self) -> Option<Arc<State>>;

    /// The steps that were done or skipped here; `None` once the setup is finished.
    fn passed(&self) -> Option<BTreeSet<Step>>;

    /// Records a step durably.
    ///
    /// # Errors
    /// Those of the disk.
    fn pass(&self, step: Step) -> io::Result<()>;

    /// The user whose enrolment and login end the setup.
    fn first_user(&self) -> Option<UserId>;

    /// Records that user durably.
    ///
    /// # Errors
    /// Those of the disk.
    fn set_first_user(&self, user: UserId) -> io::Result<()>;

    /// Ends the setup permanently.
    ///
    /// # Errors
    /// Those of the disk.
    fn finish(&self) -> io::Result<()>;

    /// The application key, as the text of a key file.
    fn key(&self) -> Zeroizing<String>;

    /// Whether a backup could be restored with this text as its key file.
    fn is_key(&self, text: &str) -> bool;
}

/// What the pages say about this machine.
pub struct Installation {
    /// The user that the node runs as. Anyone who has the code acts as that user would on the socket.
    pub uid: u32,
    pub config_file: String,
    /// Whether HTTPS has a certificate of the cluster's CA, and not one from files or by ACME.
    pub uses_cluster_ca: bool,
    pub ca_pem: String,
}

/// The steps, in their order. They are stored by name, so a setup that an earlier release started can resume.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, strum::EnumIter)]
#[serde(rename_all = "snake_case")]
pub enum Step {
    Code,
    Language,
    Cluster,
    Name,
    Administrator,
    Key,
    Organisation,
    People,
    Mail,
    Portal,
    Nodes,
    Client,
    Invitation,
}
