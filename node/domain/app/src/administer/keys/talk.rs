//! What nodes ask each other about their keys. No answer contains a key.

use futures_util::future::join_all;
use minicbor::{Decode, Encode};
use quorate_core::{Node, NodeId};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Keys;
use crate::limits;

#[derive(Encode, Decode)]
pub(super) enum KeyRequest<'a> {
    #[n(0)]
    Report,
    /// Store this key, which is sealed with the current one.
    #[n(1)]
    Take(#[cbor(b(0), with = "minicbor::bytes")] &'a [u8]),
    #[n(2)]
    Unseal(#[b(0)] &'a str),
}

/// What a node says about its keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct KeyReport {
    /// It does not have the current key.
    #[n(0)]
    pub is_sealed: bool,
    /// It can store a new key by itself.
    #[n(1)]
    pub is_writable: bool,
    /// The highest number among its keys.
    #[n(2)]
    pub newest: u32,
}

/// A node that needs the key.
#[derive(Debug, Clone)]
pub struct Holder {
    pub id: NodeId,
    pub name: String,
    pub is_replica: bool,
    /// None if it does not answer.
    pub holding: Option<KeyReport>,
}

impl Keys {
    /// Asks every full node that was admitted, whether it is a member yet or not.
    pub async fn holders(&self) -> Vec<Holder> {
        let state = self.deps.state();
        let mut asked = Vec::new();
        for node in state.nodes().filter(|node| !node.witness) {
            asked.push(self.holder(node));
        }
        join_all(asked).await
    }

    async fn holder(&self, node: &Node) -> Holder {
        Holder {
            id: node.id,
            name: node.name.to_string(),
            is_replica: node.replica,
            holding: self.ask(node.id, &KeyRequest::Report).await.ok(),
        }
    }

    /// Answers another node.
    pub async fn answer(&self, question: &[u8]) -> Vec<u8> {
        match minicbor::decode(question) {
            Ok(question) => minicbor::to_vec(self.carry_out(&question).await).unwrap_or_default(),
            Err(_) => Vec::new(),
        }
    }

    pub(super) async fn ask(&self, node: NodeId, question: &KeyRequest<'_>) -> Result<KeyReport, String> {
        if node == self.deps.node {
            return self.carry_out(question).await;
        }
        if !self.deps.state().is_full_node(node) {
            return Err("it is a witness, or was removed".to_owned());
        }
        let patience = match question {
            KeyRequest::Report => limits::KEY_REPORT_PATIENCE,
            KeyRequest::Take(_) | KeyRequest::Unseal(_) => limits::ADMINISTRATION_DEADLINE,
        };
        let bytes = Zeroizing::new(minicbor::to_vec(question).unwrap_or_default());
        let answer = self.port.ask(node, &bytes, Instant::now() + patience).await;
        let answer = answer.and_then(|bytes| minicbor::decode(&bytes).ok());
        answer.unwrap_or_else(|| Err("it does not answer".to_owned()))
    }

    async fn carry_out(&self, question: &KeyRequest<'_>) -> Result<KeyReport, String> {
        match question {
            KeyRequest::Report => {}
            KeyRequest::Take(sealed) => self.take(sealed).await?,
            KeyRequest::Unseal(passphrase) => self.unseal_here(passphrase).await?,
        }
        Ok(KeyReport {
            is_sealed: self.deps.keys.is_empty(),
            is_writable: self.store.is_writable(),
            newest: self.deps.keys.ids().max().map_or(0, |id| id.0),
        })
    }
}
