//! Finds the exempt service account that a bind names as `wiki@corp.example` or `CORP\wiki`.
//!
//! Only the login name with a name of the directory's domain counts, and the user principal name. An account can often
//! edit its own email address, and could then bind without a second factor under someone else's.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_address::dn;
use quorate_app::user_named_at;
use quorate_core::{Client, ClientId, Directory, LdapOptions, Level, Revision, UserName};
use quorate_credentials::fold_name;
use quorate_directory::Person;
use tokio::time::Instant;

use crate::resolve::Resolved;
use crate::wire::response::LdapResult;
use crate::{FrontEnd, limits};

/// A client, and the revision of its settings.
type Key = (ClientId, Revision);

/// The entry of each exempt DN.
type Accounts = Arc<[Option<Person>]>;

/// The entries that were read recently, so that invented names do not each cost a search for every account.
#[derive(Default)]
pub(crate) struct RecentAccounts(Mutex<HashMap<Key, (Instant, Accounts)>>);

impl RecentAccounts {
    fn find(&self, key: Key) -> Option<Accounts> {
        let mut all = self.0.lock();
        all.retain(|_, (read, _)| read.elapsed() < limits::EXEMPT_ACCOUNTS_FRESH);
        all.get(&key).map(|(_, accounts)| accounts.clone())
    }

    fn keep(&self, key: Key, accounts: Accounts) -> Accounts {
        self.0.lock().insert(key, (Instant::now(), accounts.clone()));
        accounts
    }
}

impl FrontEnd {
    /// The exempt DN that `typed` means, as it was last seen. `found` is the user with that name.
    pub(crate) async fn exempt_by_name<'a>(
        &self,
        client: &Client,
        options: &'a LdapOptions,
        typed: &str,
        found: Option<&Resolved>,
    ) -> Result<Option<&'a str>, LdapResult> {
        let exempt = Vec::from_iter(options.current_exempt_dns());
        let applies = !exempt.is_empty() && !dn::is_valid(typed) && self.replica.state().level() >= Level::FOURTH;
        let name = fold_name(typed).ok().filter(|name| applies && !name.domain.is_empty());
        let name = name.filter(|_| !found.is_some_and(|found| self.has_enrolled(client, &found.name)));
        let Some((id, name)) = options.directory.zip(name) else {
            return Ok(None);
        };
        let (directory, opened) = self.directory(id)?;
        let is_named = |person: &Person| has_name(&directory, person, &name);
        let entry = found.and_then(|found| found.entry.as_ref());
        if let Some(entry) = entry.filter(|entry| is_named(&entry.person)) {
            return Ok(exempt.iter().find(|it| dn::is_same(it, &entry.person.dn)).copied());
        }
        // Service accounts are often outside the base or the filters.
        let (recent, key) = (&self.exempt.accounts, (client.id, client.revision));
        let accounts = match recent.find(key) {
            Some(accounts) => accounts,
            None => {
                let names = Vec::from_iter(options.current_exempt_dns().map(Box::<str>::from));
                let read = opened.read_all(&names, Instant::now() + limits::DIRECTORY).await;
                recent.keep(key, read.map_err(|_| LdapResult::NO_DIRECTORY)?.into())
            }
        };
        let place = accounts
            .iter()
            .position(|account| account.as_ref().is_some_and(is_named));
        Ok(place.map(|place| exempt[place]))
    }

    /// Whether the user has a token, and so binds with a code under this name. An address does not count, because a
    /// directory can give one to every account.
    fn has_enrolled(&self, client: &Client, name: &str) -> bool {
        let (state, now_ms) = (self.replica.state(), self.clock.now_ms());
        let user = user_named_at(&state, client, name);
        let mut tokens = user.into_iter().flat_map(|user| state.tokens_of(user.id));
        tokens.any(|token| token.kind.channel().is_none() && token.active_at(now_ms))
    }
}

fn has_name(directory: &Directory, person: &Person, name: &UserName) -> bool {
    let principal_names = person.extra.iter().filter(|(attribute, _)| attribute == "upn");
    let all = principal_names.map(|(_, value)| value).chain([&person.name]);
    all.filter_map(|own| fold_name(own).ok()).any(|own| {
        own == *name || (own.domain.is_empty() && own.name == name.name && directory.is_called(&name.domain))
    })
}
