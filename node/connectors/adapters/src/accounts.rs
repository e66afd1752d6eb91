//! The accounts of directories and message gateways, connected to the other nodes.
//!
//! An account belongs to one revision of the settings, so a new password is tried at once. None of this needs the
//! application key, so a sealed node keeps count too.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_app::nodes::{AccountLogin, AccountNews, AccountOwner, AccountPeers};
use quorate_core::Revision;
use quorate_outbound::{Account, LoginResult, OtherNodes};
use tokio::task::JoinHandle;

/// All accounts that this node has used or heard of.
pub struct Accounts {
    peers: AccountPeers,
    all: Mutex<BTreeMap<(AccountOwner, Revision), Arc<Account>>>,
}

impl Accounts {
    pub fn new(peers: AccountPeers) -> Self {
        Self {
            peers,
            all: Mutex::default(),
        }
    }

    /// Records a login of another node.
    pub fn record(&self, login: &AccountLogin, news: AccountNews) {
        let result = match news {
            AccountNews::Accepted => LoginResult::Accepted,
            AccountNews::PassedTest => LoginResult::PassedTest,
            AccountNews::Refused(reason) => LoginResult::Refused(reason),
        };
        self.of(login.owner, login.revision).record(&login.server, result);
    }

    /// Whether another node may retry a refused password now.
    pub fn claim(&self, login: &AccountLogin) -> bool {
        self.of(login.owner, login.revision).claim(&login.server)
    }

    pub(crate) fn of(&self, owner: AccountOwner, revision: Revision) -> Arc<Account> {
        let (mut all, peers) = (self.all.lock(), self.peers.clone());
        all.retain(|(other, of), _| *other != owner || *of >= revision);
        let new = || Arc::new(Account::shared_with(Box::new(Members { peers, owner, revision })));
        Arc::clone(all.entry((owner, revision)).or_insert_with(new))
    }
}

/// The other users of one account.
struct Members {
    peers: AccountPeers,
    owner: AccountOwner,
    revision: Revision,
}

impl Members {
    fn login(&self, server: &str) -> AccountLogin {
        AccountLogin {
            owner: self.owner,
            revision: self.revision,
            server: server.to_owned(),
        }
    }
}

impl OtherNodes for Members {
    fn tell(&self, server: &str, result: LoginResult) -> JoinHandle<()> {
        let news = match result {
            LoginResult::Accepted => AccountNews::Accepted,
            LoginResult::PassedTest => AccountNews::PassedTest,
            LoginResult::Refused(reason) => AccountNews::Refused(reason),
        };
        tokio::spawn(self.peers.clone().tell(self.login(server), news))
    }

    fn claim<'a>(&'a self, server: &'a str) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        Box::pin(self.peers.clone().claim_retry(self.login(server)))
    }
}
