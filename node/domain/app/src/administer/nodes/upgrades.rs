//! Passes an upgrade file to the appliance that it is for, from whichever node the browser has reached.
//!
//! No node looks into the file. The appliance's installer checks its signature, and does not trust the node.

use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};
use quorate_core::command::Maintenance;
use quorate_core::{Actor, NodeId};
use sha2::{Digest, Sha256};
use tokio::time::Instant;

use super::{NodeRequest, Nodes};
use crate::{AdminError, limits};

/// Port for the installer of an appliance. Both calls use files.
pub trait Installer: Send {
    /// What it has said about the last upgrade; empty if there was none.
    fn progress(&self) -> String;

    /// Stores a piece, and hands the file over after the last one.
    ///
    /// # Errors
    /// Why the file was given up.
    fn receive(&self, piece: &Piece) -> Result<(), String>;
}

/// A part of an upgrade file. They come in order.
#[derive(Clone, Encode, Decode)]
pub struct Piece {
    #[n(0)]
    pub offset: u64,
    #[n(1)]
    pub bytes: ByteVec,
    #[n(2)]
    pub is_last: bool,
}

/// Why a file has not reached the installer.
#[derive(Debug, thiserror::Error)]
pub enum NotSent {
    #[error("{0}")]
    Machine(String),
    #[error(transparent)]
    Admin(#[from] AdminError),
}

impl Nodes {
    /// What a node's installer has said last; none if it is no appliance or does not answer.
    pub async fn upgrade_progress(&self, node: NodeId) -> Option<String> {
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        self.ask::<Option<String>>(node, NodeRequest::UpgradeProgress, deadline)
            .await?
    }

    /// Records the file in the audit, and sends it. Returns when the installer has it.
    ///
    /// # Errors
    /// [`NotSent`].
    pub async fn send_upgrade(&self, actor: Actor, node: NodeId, file: &[u8]) -> Result<(), NotSent> {
        let mut digest = Sha256::new();
        for bytes in file.chunks(limits::UPGRADE_PIECE_BYTES) {
            digest.update(bytes);
            // Logins share this thread.
            tokio::task::yield_now().await;
        }
        self.maintain(actor, node, Maintenance::Upgrade(digest.finalize().into()))
            .await?;
        let mut offset = 0;
        for bytes in file.chunks(limits::UPGRADE_PIECE_BYTES) {
            let piece = Piece {
                offset: offset as u64,
                bytes: bytes.to_vec().into(),
                is_last: offset + bytes.len() == file.len(),
            };
            offset += bytes.len();
            let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
            let stored: Option<Result<(), String>> = self.ask(node, NodeRequest::Upgrade(actor, piece), deadline).await;
            let stored = stored.unwrap_or_else(|| Err("the node does not answer".to_owned()));
            stored.map_err(NotSent::Machine)?;
        }
        Ok(())
    }

    pub(super) async fn upgrade_progress_here(&self) -> Option<String> {
        let installer = self.host.installer()?;
        crate::run_blocking(move || installer.progress()).await.ok()
    }

    pub(super) async fn receive_upgrade(&self, actor: Actor, piece: Piece) -> Result<(), String> {
        self.permit(actor).map_err(|error| error.to_string())?;
        let installer = self.host.installer().ok_or("the node is no appliance")?;
        let stored = crate::run_blocking(move || installer.receive(&piece)).await;
        stored.map_err(|error| error.to_string())?
    }
}
