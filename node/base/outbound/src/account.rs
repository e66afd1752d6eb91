//! Our account at a directory or message gateway, whose password must not be refused often enough to lock it.
//!
//! Logins at a server take turns unless one has just succeeded, so a burst sends one wrong password. The other nodes
//! are told of a refusal, and each retry then needs the cluster's permission.
//!
//! Caveat: a node that knows of no refusal asks no one. So nodes that log in at the same moment each send the password
//! once, and so does a node that has restarted.

use std::{collections::HashMap, pin::Pin, sync::Arc, time::Duration};

use parking_lot::Mutex;
use quorate_message::Message;
use quorate_pacing::PasswordHealth;
use tokio::{sync::OwnedMutexGuard, task::JoinHandle, time::Instant};

use crate::limits::ACCOUNT_PROVEN;

/// An account with one password. By default, no other node uses it.
#[derive(Default)]
pub struct Account {
    password: Mutex<PasswordHealth<Message>>,
    /// When each server last accepted the password. A login that may fail holds the inner lock.
    turns: Mutex<HashMap<String, Arc<tokio::sync::Mutex<Option<Instant>>>>>,
    others: Option<Box<dyn OtherNodes>>,
}

/// How a server has answered the password.
#[derive(Debug, Clone)]
pub enum LoginResult {
    /// It is correct.
    Accepted,
    /// The same in an operator's test, which ends all pauses.
    PassedTest,
    /// It is wrong. The message contains no secret.
    Refused(Message),
}

/// Port for the other nodes that use an account.
pub trait OtherNodes: Send + Sync {
    /// Has each of them [record](Account::record) a result, in the background.
    fn tell(&self, server: &str, result: LoginResult) -> JoinHandle<()>;

    /// [Claims](Account::claim) a retry at the node that decides for all. True if that node does not answer.
    fn claim<'a>(&'a self, server: &'a str) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>>;
}

/// Permission to send the password once. Drop it if the answer says nothing about the password.
pub struct LoginTurn {
    account: Arc<Account>,
    server: String,
    last_accepted: Option<OwnedMutexGuard<Option<Instant>>>,
}

impl Account {
    /// An account that these nodes use too.
    #[must_use]
    pub fn shared_with(others: Box<dyn OtherNodes>) -> Self {
        Self {
            others: Some(others),
            ..Self::default()
        }
    }

    /// Waits for permission to send the password to a server. Connect first, so that a dead server holds up no retry.
    ///
    /// # Errors
    /// The earlier refusal that forbids it for now.
    pub async fn turn(self: &Arc<Self>, server: &str) -> Result<LoginTurn, Message> {
        let queue = Arc::clone(self.turns.lock().entry(server.to_owned()).or_default());
        let last_accepted = queue.lock_owned().await;
        if let Some(refusal) = self.doubt(server)
            && !self.claim_in_cluster(server).await
        {
            return Err(refusal);
        }
        Ok(LoginTurn {
            account: Arc::clone(self),
            server: server.to_owned(),
            last_accepted: Some(last_accepted).filter(|last| last.is_none_or(|at| at.elapsed() >= ACCOUNT_PROVEN)),
        })
    }

    /// Records the result of a test, which needs no turn, and waits until the other nodes know it.
    pub async fn tested(&self, server: &str, result: LoginResult) {
        if let Some(telling) = self.share(server, result) {
            let _ = telling.await;
        }
    }

    /// Records a result on this node only. Returns whether other nodes need to know it.
    pub fn record(&self, server: &str, result: LoginResult) -> bool {
        let (mut password, now) = (self.password.lock(), Instant::now().into_std());
        match result {
            LoginResult::Accepted => return password.accepted(server, now),
            LoginResult::PassedTest => *password = PasswordHealth::default(),
            LoginResult::Refused(reason) => password.refused(server, reason, now),
        }
        true
    }

    /// See [`PasswordHealth::claim`].
    pub fn claim(&self, server: &str) -> bool {
        self.password.lock().claim(server, Instant::now().into_std())
    }

    /// See [`PasswordHealth::doubt`].
    pub fn doubt(&self, server: &str) -> Option<Message> {
        self.password.lock().doubt(server).cloned()
    }

    /// How long until the password may be sent to this server.
    pub fn pause_left(&self, server: &str) -> Duration {
        self.password.lock().pause_left(server, Instant::now().into_std())
    }

    /// Checks that a connection is worth opening.
    ///
    /// # Errors
    /// The refusal whose pause lasts.
    pub fn check_pause(&self, server: &str) -> Result<(), Message> {
        self.doubt(server)
            .filter(|_| !self.pause_left(server).is_zero())
            .map_or(Ok(()), Err)
    }

    async fn claim_in_cluster(&self, server: &str) -> bool {
        match &self.others {
            Some(others) => self.claim(server) && others.claim(server).await,
            None => self.claim(server),
        }
    }

    fn share(&self, server: &str, result: LoginResult) -> Option<JoinHandle<()>> {
        let is_news = self.record(server, result.clone());
        Some(self.others.as_ref().filter(|_| is_news)?.tell(server, result))
    }
}

impl LoginTurn {
    /// Records the server's answer, and lets the next login continue.
    pub fn end(mut self, result: LoginResult) {
        if let Some(last) = &mut self.last_accepted {
            **last = matches!(result, LoginResult::Accepted).then(Instant::now);
        }
        self.account.share(&self.server, result);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Leader(Arc<Account>);

    impl OtherNodes for Leader {
        fn tell(&self, server: &str, result: LoginResult) -> JoinHandle<()> {
            self.0.record(server, result);
            tokio::spawn(async {})
        }

        fn claim<'a>(&'a self, server: &'a str) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
            Box::pin(std::future::ready(self.0.claim(server)))
        }
    }

    #[tokio::test]
    async fn the_leader_grants_a_retry_to_one_node_and_is_not_asked_about_a_first_attempt() {
        let leader = Arc::new(Account::default());
        let node = || Arc::new(Account::shared_with(Box::new(Leader(Arc::clone(&leader)))));
        let (first, second, third) = (node(), node(), node());
        let refused = || LoginResult::Refused(Message::verbatim("wrong password"));
        first.turn("a").await.unwrap().end(refused());
        second.record("a", refused());
        third.record("a", refused());

        let retry = first.turn("b").await.unwrap();
        assert!(second.turn("b").await.is_err());
        assert!(node().turn("b").await.is_ok());
        retry.end(LoginResult::Accepted);
        assert!(third.turn("b").await.is_ok());
    }
}
