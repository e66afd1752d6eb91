//! What the nodes tell each other about their accounts at outside servers, so that together they do not lock one.
//!
//! Nothing of it is in the log: it must work without a quorum, and with nodes of earlier releases, which ignore it.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::{DirectoryId, GatewayId, NodeId, Revision};
use quorate_message::Message;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::{NodeRequest, Peers, patience};
use crate::Replica;

/// The object whose settings contain an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum AccountOwner {
    #[n(0)]
    Directory(#[n(0)] DirectoryId),
    #[n(1)]
    Gateway(#[n(0)] GatewayId),
}

/// A login at one server, with the password of one revision of the settings.
#[derive(Debug, Clone, Encode, Decode)]
pub struct AccountLogin {
    #[n(0)]
    pub owner: AccountOwner,
    #[n(1)]
    pub revision: Revision,
    #[n(2)]
    pub server: String,
}

/// How such a login has ended.
#[derive(Debug, Clone, Encode, Decode)]
pub enum AccountNews {
    #[n(0)]
    Accepted,
    #[n(1)]
    PassedTest,
    #[n(2)]
    Refused(#[n(0)] Message),
}

/// The other members, as the users of the same accounts.
#[derive(Clone)]
pub struct AccountPeers {
    pub replica: Arc<dyn Replica>,
    pub peers: Arc<dyn Peers>,
}

impl AccountPeers {
    /// Tells every other member that is up, except witnesses, which must not learn sealed settings.
    pub async fn tell(self, login: AccountLogin, news: AccountNews) {
        let (status, mut told) = (self.replica.status(), JoinSet::new());
        for member in status
            .members
            .iter()
            .filter(|it| it.id != status.node && it.release.is_some() && !it.witness)
        {
            told.spawn(
                self.clone()
                    .ask(member.id, NodeRequest::AccountNews(login.clone(), news.clone())),
            );
        }
        told.join_all().await;
    }

    /// Whether the leader lets this node retry a refused password. Without its answer, the node decides alone.
    pub async fn claim_retry(self, login: AccountLogin) -> bool {
        let status = self.replica.status();
        let keeps_count = |node: &NodeId| *node != status.node && self.replica.state().is_full_node(*node);
        let Some(leader) = status.leader.filter(keeps_count) else {
            return true;
        };
        self.ask(leader, NodeRequest::ClaimRetry(login)).await.unwrap_or(true)
    }

    async fn ask(self, node: NodeId, request: NodeRequest) -> Option<bool> {
        let (question, deadline) = (
            minicbor::to_vec(request).ok()?,
            Instant::now() + patience(&*self.replica),
        );
        minicbor::decode(&self.peers.ask(node, &question, deadline).await?).ok()
    }
}
