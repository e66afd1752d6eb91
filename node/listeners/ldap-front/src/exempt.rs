//! Binds of service accounts, whose DNs the client exempts from the second factor.
//!
//! Only the directory checks the password. As for users, wrong passwords cause a delay and are audited, and an account
//! that is a disabled user here cannot bind.
//!
//! Passwords are checked one at a time, or parallel guesses would all pass before the first is counted. One that the
//! directory has already accepted from the same address does not wait for its turn. The delay applies to it all the
//! same, because an exception would tell a guesser which password is right.

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, RandomState};
use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_app::isolation::barrier_for;
use quorate_app::user_named;
use quorate_core::audit::{RelayedEntry, RelayedKind};
use quorate_core::gate::{Admission, Basis, admit};
use quorate_core::plan::LoginContext;
use quorate_core::references::{BoundEntry, EntryId};
use quorate_core::{Client, ClientId, DirectoryId, Level, Reason, User, Verdict};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::bind::{Identity, Validity};
use crate::exempt_name::RecentAccounts;
use crate::relay::Relay;
use crate::wire::response::LdapResult;
use crate::{FrontEnd, limits};

/// What this node remembers of exempt binds.
#[derive(Default)]
pub struct ExemptBinds {
    /// Keyed hashes of the accepted binds, each of its client, address, DN and password.
    accepted: Mutex<HashSet<u64>>,
    hasher: RandomState,
    pub(crate) accounts: RecentAccounts,
    /// Held while any other password of a client is checked and counted.
    turns: Mutex<HashMap<ClientId, Arc<tokio::sync::Mutex<()>>>>,
}

impl ExemptBinds {
    fn note(&self, bind: u64, is_accepted: bool) {
        let mut accepted = self.accepted.lock();
        accepted.remove(&bind);
        if accepted.len() >= limits::ACCEPTED_EXEMPT_BINDS {
            accepted.clear();
        }
        accepted.extend(is_accepted.then_some(bind));
    }
}

impl FrontEnd {
    pub(crate) async fn bind_exempt(
        &self,
        client: &Client,
        directory: DirectoryId,
        source: IpAddr,
        dn: &str,
        password: &[u8],
    ) -> Result<Identity, LdapResult> {
        let mut relay = Relay::new(directory, dn, Zeroizing::new(password.to_vec()));
        let is_guarded = self.replica.state().level() >= Level::FOURTH;
        let bind = self.exempt.hasher.hash_one((client.id, source, dn, password));
        let is_known = || self.exempt.accepted.lock().contains(&bind);
        let turns = self.exempt.turns.lock().entry(client.id).or_default().clone();
        let _turn = match is_guarded && !is_known() {
            true => {
                let turn = turns.lock().await;
                // The same bind may have been accepted during the wait.
                (!is_known()).then_some(turn)
            }
            false => None,
        };
        let checked = match is_guarded {
            true => self.check_exempt(client, directory, source, dn, &mut relay).await?,
            false => relay.connect(self).await.map(|()| Ok(None))?,
        };
        let user = checked.clone().ok().flatten();
        let admitted = checked.and_then(|_| self.admit_exempt(client, user.as_deref()));
        if is_guarded {
            self.exempt.note(bind, admitted.is_ok());
            let entry = RelayedEntry {
                kind: RelayedKind::ExemptBind,
                verdict: admitted
                    .as_ref()
                    .map_or_else(|reason| Verdict::Reject(*reason), |_| Verdict::Accept),
                node: self.authenticator.node(),
                client: client.id,
                source: source.to_canonical(),
                name: dn.into(),
                user: user.as_ref().map(|user| user.id),
                station: None,
                logins: None,
            };
            let recorded = self.authenticator.record_relayed(entry).await;
            recorded.map_err(|_| LdapResult::UNAVAILABLE)?;
        }
        let admission = admitted.map_err(|_| LdapResult::INVALID_CREDENTIALS)?;
        Ok(Identity {
            name: format!("dn:{dn}"),
            relay: Some(relay),
            validity: Validity::new(admission, &self.replica.state(), client, user)?,
        })
    }

    fn admit_exempt(&self, client: &Client, user: Option<&User>) -> Result<Admission, Reason> {
        let (state, now_ms) = (self.replica.state(), self.clock.now_ms());
        let client = state.client(client.id).ok_or(Reason::ClientDisabled)?;
        let context = LoginContext {
            user,
            ..LoginContext::of_client(client, now_ms)
        };
        admit(&state, Basis::ExemptBind(&context), now_ms)
    }

    /// Whether another entry than the exempt one has this DN now.
    async fn is_replaced(&self, client: &Client, directory: DirectoryId, dn: &str) -> Result<bool, LdapResult> {
        if bound_accounts(client, directory).all(|(place, _)| place != dn) {
            return Ok(false);
        }
        let ((_, opened), names) = (self.directory(directory)?, [dn.to_owned()]);
        let found = opened
            .locate_entries(&names, &[], Instant::now() + limits::DIRECTORY)
            .await;
        let found = found.map_err(|_| LdapResult::NO_DIRECTORY)?;
        let id = found.first().and_then(|it| EntryId::of(&it.unique_id));
        let mut accounts = bound_accounts(client, directory);
        Ok(!accounts.any(|(place, it)| it.is(id, it.dn.filter(|_| place == dn))))
    }

    /// Checks the password, and returns the user who has the DN, if there is one.
    async fn check_exempt(
        &self,
        client: &Client,
        directory: DirectoryId,
        source: IpAddr,
        dn: &str,
        relay: &mut Relay,
    ) -> Result<Result<Option<Arc<User>>, Reason>, LdapResult> {
        // A node that is cut off knows neither who was disabled nor how many wrong passwords there were.
        let deadline = Instant::now() + limits::QUORUM;
        let confirmed = barrier_for(&*self.replica, client.id, self.clock.now_ms(), deadline).await;
        confirmed.map_err(|_| LdapResult::UNAVAILABLE)?;
        let (source, now_ms) = (source.to_canonical(), self.clock.now_ms());
        if self
            .replica
            .state()
            .is_exempt_bind_delayed(client.id, source, dn, now_ms)
        {
            return Ok(Err(Reason::PasswordDelayed));
        }
        let (bound, resolved) = tokio::join!(relay.connect(self), self.resolve(Some(directory), dn));
        match bound {
            Err(LdapResult::INVALID_CREDENTIALS) => return Ok(Err(Reason::WrongPassword)),
            bound => bound?,
        }
        if self.is_replaced(client, directory, dn).await? {
            return Ok(Err(Reason::ReplacedInDirectory));
        }
        let (resolved, state) = (resolved?, self.replica.state());
        let user = resolved
            .entry
            .and_then(|entry| user_named(&state, &resolved.name).filter(|user| entry.is_of(user)));
        Ok(Ok(user.cloned()))
    }
}

/// The client's service accounts whose entries are known, each with its last DN.
fn bound_accounts(client: &Client, directory: DirectoryId) -> impl Iterator<Item = (&str, &BoundEntry)> {
    let names = client.ldap.iter().flat_map(|it| &it.exempt_dns);
    names.filter_map(move |name| Some((name.current(directory), name.binding(directory)?.chosen()?)))
}
