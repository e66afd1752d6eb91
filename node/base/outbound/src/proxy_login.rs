//! Pauses a password that a proxy has refused, so that further requests do not lock its account.
//!
//! Each kind of service counts as one server of the [`Account`]. A proxy may return 407 for a forbidden site, or pass
//! it on from a site, and that must not stop the other services.
//!
//! Caveats: each node counts for itself. Requests do not take turns, because a proxy answers only when it has reached
//! the site, so all that start before the first refusal send the password.

use std::{collections::BTreeMap, sync::Arc};

use parking_lot::Mutex;
use quorate_message::{Message, msg};
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

use crate::{Account, LoginResult, Proxy, limits::PROXY_ACCOUNTS};

/// By a digest of proxy, user and password, so that a new password is tried at once.
static ACCOUNTS: Mutex<BTreeMap<Vec<u8>, Arc<Account>>> = Mutex::new(BTreeMap::new());

/// Permission to send a proxy's password once.
pub(crate) struct ProxyLogin {
    /// The value of the header Proxy-Authorization.
    pub authorization: Zeroizing<String>,
    account: Arc<Account>,
    service: &'static str,
}

impl ProxyLogin {
    /// `None` if no password is needed. Fails if it is unavailable or paused.
    pub fn start(proxy: Option<&Proxy>, service: &'static str) -> Result<Option<Self>, Message> {
        let authorization = proxy.map(Proxy::authorization).transpose()?.flatten();
        let Some((proxy, authorization)) = proxy.zip(authorization) else {
            return Ok(None);
        };
        let account = account_of(&proxy.server, &authorization);
        match account.doubt(service) {
            Some(refusal) if !account.claim(service) => Err(refusal),
            _ => Ok(Some(Self {
                authorization,
                account,
                service,
            })),
        }
    }

    /// Records the status of the proxy's response. Other errors than 407 say nothing about the password.
    pub fn end(self, status: u16) {
        let result = match status {
            ..400 => LoginResult::Accepted,
            407 => LoginResult::Refused(msg::proxy_refused(status)),
            _ => return,
        };
        self.account.record(self.service, result);
    }
}

fn account_of(server: &str, authorization: &str) -> Arc<Account> {
    let key = Sha256::new()
        .chain_update(server)
        .chain_update(authorization)
        .finalize()
        .to_vec();
    let mut accounts = ACCOUNTS.lock();
    if accounts.len() >= PROXY_ACCOUNTS && !accounts.contains_key(&key) {
        accounts.clear();
    }
    Arc::clone(accounts.entry(key).or_default())
}

#[cfg(test)]
mod tests {
    use tokio::{io::AsyncWriteExt, net::TcpListener};

    use super::*;
    use crate::{Content, ServiceKind, limits::RESPONSE, reach};

    #[tokio::test]
    async fn a_refusal_pauses_only_that_password_for_that_service() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let [wrong, new] = ["wrong", "new"].map(|password| Proxy {
            server: listener.local_addr().unwrap().to_string(),
            account: Some(("mfa".to_owned(), Content::text(password))),
        });
        let refusing = async {
            let (mut stream, _) = listener.accept().await.unwrap();
            stream.write_all(b"HTTP/1.1 407 No\r\n\r\n").await.unwrap();
            stream
        };
        let reaching = reach(ServiceKind::Acme, ("ca.test", 443), Some(&wrong), RESPONSE);
        assert!(tokio::join!(reaching, refusing).0.is_err());
        assert!(ProxyLogin::start(Some(&wrong), ServiceKind::Acme.into_str()).is_err());
        assert!(ProxyLogin::start(Some(&wrong), ServiceKind::Recaptcha.into_str()).is_ok());
        assert!(ProxyLogin::start(Some(&new), ServiceKind::Acme.into_str()).is_ok());
    }
}
