//! Finding whom a name or email address means, and sending the codes of a reset. No browser waits for any of this.

use std::sync::Arc;

use quorate_core::command::{ResetStep, ResetUnsent};
use quorate_core::{
    Change, Channel, CodeId, Directory, DirectoryId, Domain, Level, Report, ResetAddress, ResetProfile, Token, User,
};
use quorate_credentials::fold_name;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use super::{SessionRefused, Sessions, Ticket};
use crate::limits;
use crate::ports::{DirectoryRefused, Message, SendReason};
use crate::users::address;
use crate::users::directory_user::{directory_command, is_other_entry, sync_person, user_name};
use crate::users::names::user_named;

/// Strangers can have all users read, so that gets one thread, and none of those that answer logins.
static SEARCH: Semaphore = Semaphore::const_new(1);

impl Sessions {
    pub(super) async fn send_pin(self: Arc<Self>, ticket: Ticket, profile: Arc<ResetProfile>) {
        let found = self.find_for_reset(&profile, &ticket.name).await;
        let (user, message) =
            match found.and_then(|user| Ok((user.id, self.reset_message(&profile, &user, profile.expiry_s)?))) {
                Ok(found) => found,
                Err(why) => return self.record(&ticket, ResetStep::Unsent(why)).await,
            };
        let pin = ticket.digest(&message.code);
        let prefix = self.authenticator.courier.prefix(profile.channel, &message.address);
        self.record(&ticket, ResetStep::Send { user, pin, prefix }).await;
        self.send_if_asked(ticket, message).await;
    }

    /// Sends a code if the log has made it the one that counts.
    pub(super) async fn send_if_asked(self: Arc<Self>, ticket: Ticket, message: Message) {
        if ticket.is_asked(&self.deps.state(), &message.code)
            && !matches!(
                self.authenticator.courier.clone().invite(message).await,
                Report::Sent { .. }
            )
        {
            self.record(&ticket, ResetStep::Unsent(ResetUnsent::NoGateway)).await;
        }
    }

    /// A new code for the user's address: that of a token, or else the directory's. Never the one that was entered.
    pub(super) fn reset_message(
        &self,
        profile: &Arc<ResetProfile>,
        user: &User,
        lifetime_s: u32,
    ) -> Result<Message, ResetUnsent> {
        let (state, channel) = (self.deps.state(), profile.channel);
        let address = match state.reset_address(user, channel, self.now_ms()) {
            Some(ResetAddress::Token(token)) => self.address_in(token, channel),
            Some(ResetAddress::Listed(listed)) => {
                let country = address::directory_country(&*self.deps.directories, &state, user);
                address::normal(channel, listed, &country).map(Zeroizing::new)
            }
            None => None,
        };
        Ok(Message {
            id: CodeId(self.deps.random_id()),
            channel,
            address: address.ok_or(ResetUnsent::NoAddress(user.id))?,
            code: self.authenticator.courier.digits(),
            lifetime_ms: u64::from(lifetime_s) * 1_000,
            user: user.name.to_string(),
            domain: Domain::of(user),
            occasion: SendReason::Reset(profile.clone()),
            application: profile.name.to_string(),
            client: String::new(),
            language: user.language().to_owned(),
        })
    }

    fn address_in(&self, token: &Token, channel: Channel) -> Option<Zeroizing<String>> {
        if token.kind.channel() != Some(channel) || !token.active_at(self.now_ms()) {
            return None;
        }
        let opened = self.deps.open_token(token).ok()?;
        Some(Zeroizing::new(str::from_utf8(&opened).ok()?.to_owned()))
    }

    /// Local users first, then each directory. One that does not answer ends the search: the next may have a namesake.
    async fn find_for_reset(self: &Arc<Self>, profile: &ResetProfile, typed: &str) -> Result<Arc<User>, ResetUnsent> {
        let state = self.deps.state();
        let name = fold_name(typed).map_err(|_| ResetUnsent::UnknownName)?;
        let name = state.in_own_domain(&crate::users::names::with_known_apostrophes(&state, name));
        let with_mail = self.users_with_mail(typed).await.ok_or(ResetUnsent::NoDirectory)?;
        if profile.local_users {
            let named = state.user_by_name(&name).filter(|user| user.origin.is_none());
            if let Some(user) = named.or_else(|| only_one(&with_mail, None)) {
                return Ok(user.clone());
            }
        }
        let directories = profile.directories.iter().filter_map(|id| state.directory(*id));
        for directory in directories.filter(|directory| directory.enabled) {
            let named = (name.domain.is_empty() || name.domain == directory.domain).then_some(&*name.name);
            let mailed = only_one(&with_mail, Some(directory.id)).map(|user| user.directory_name());
            let is_here = |user: &&Arc<User>| is_from(user, Some(directory.id));
            let known = user_named(&state, typed).filter(is_here);
            let known = known.map(|user| user.directory_name());
            // The directory's own filter may match email addresses too.
            let names = [named, known, mailed, typed.contains('@').then_some(typed)];
            for name in names.into_iter().flatten() {
                if let Some(user) = self.fresh_from(directory, name).await? {
                    return Ok(user);
                }
            }
        }
        Err(ResetUnsent::UnknownName)
    }

    /// Everyone who has this email address. None if too many searches wait.
    async fn users_with_mail(self: &Arc<Self>, typed: &str) -> Option<Vec<Arc<User>>> {
        let Some(mail) = address::SoughtEmail::new(typed) else {
            return Some(Vec::new());
        };
        let _turn = timeout(limits::LOGIN_DEADLINE, SEARCH.acquire()).await.ok()?.ok()?;
        let sessions = self.clone();
        crate::run_blocking(move || sessions.search_mail(&mail)).await.ok()
    }

    fn search_mail(&self, mail: &address::SoughtEmail) -> Vec<Arc<User>> {
        let state = self.deps.state();
        let is_in = |token: &Arc<Token>| {
            mail.fits_hint(&token.hint) && self.address_in(token, Channel::Email).is_some_and(|it| mail.is(&it))
        };
        let found = state.users_after(None).filter(|user| match &user.origin {
            Some(origin) => origin.active && mail.is(&origin.mail),
            None => state.tokens_of(user.id).any(is_in),
        });
        found.cloned().collect()
    }

    /// The user as the directory has the user now, so that no PIN goes to a previous address.
    async fn fresh_from(&self, directory: &Directory, name: &str) -> Result<Option<Arc<User>>, ResetUnsent> {
        let (deps, deadline) = (&self.deps, Instant::now() + limits::LOGIN_DEADLINE);
        if !deps.directories.allowed(directory).reset_passwords {
            return Err(ResetUnsent::NoDirectory);
        }
        let found = deps.directories.find(directory, name, deadline).await;
        let state = deps.state();
        let is_here = |user: &&Arc<User>| is_from(user, Some(directory.id));
        let person = match found {
            Ok(person) => person,
            Err(DirectoryRefused::Wrong) => return Ok(None),
            Err(DirectoryRefused::NotFound | DirectoryRefused::Account(_)) => {
                let known = user_name(&state, directory, name).ok();
                let known = known.and_then(|(own, _)| state.user_by_name(&own)).filter(is_here);
                if let Some(user) = known.filter(|user| user.directory_name() == name) {
                    self.read_missing_user(directory, user).await?;
                }
                return Ok(None);
            }
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => return Err(ResetUnsent::NoDirectory),
        };
        let Ok((name, _)) = user_name(&state, directory, &person.name) else {
            return Ok(None);
        };
        let holder = state.user_by_name(&name).filter(is_here);
        if let Some(user) = holder.filter(|user| is_other_entry(user, &person)) {
            if person.is_identity_unclear() {
                return Err(ResetUnsent::NoDirectory);
            }
            self.read_missing_user(directory, user).await?;
            if deps.state().user_by_name(&name).is_some_and(|it| it.id == user.id) {
                return Err(match state.level() >= Level::FOURTH {
                    true => ResetUnsent::Replaced(user.id),
                    false => ResetUnsent::UnknownName,
                });
            }
        }
        let state = deps.state();
        let Ok(sync) = sync_person(&state, &deps.keys, &*deps.entropy, directory, person) else {
            return Ok(None);
        };
        if sync.origin.active && sync.origin.is_state_unknown {
            return Err(ResetUnsent::NoDirectory);
        }
        let stored = state.user_by_name(&name);
        if let Some(user) = stored.filter(|user| sync.changes_nothing(&state, user)) {
            return Ok(Some(user.clone()));
        }
        if sync.origin.active && !stored.is_some_and(|user| user.is_active()) {
            let checked = self.authenticator.check_search_names(directory, deadline).await;
            checked.map_err(|_| ResetUnsent::NoDirectory)?;
        }
        let command = directory_command(deps, directory, vec![Change::SyncPerson(sync)]);
        let state = self.commit(&command).await.map_err(|refused| match refused {
            // The directory has answered, but its entry cannot become a user.
            SessionRefused::Ended => ResetUnsent::UnknownName,
            SessionRefused::NoQuorum => ResetUnsent::NoDirectory,
        })?;
        Ok(state.user_by_name(&name).cloned())
    }

    async fn read_missing_user(&self, directory: &Directory, user: &User) -> Result<(), ResetUnsent> {
        let stored = self.authenticator.read_missing_user(directory, user).await;
        stored.map_err(|_| ResetUnsent::NoDirectory)
    }
}

/// The one among these who is in this directory, or local. A shared mailbox means no one.
fn only_one(users: &[Arc<User>], directory: Option<DirectoryId>) -> Option<&Arc<User>> {
    let mut found = users.iter().filter(|user| is_from(user, directory));
    found.next().filter(|_| found.next().is_none())
}

fn is_from(user: &User, directory: Option<DirectoryId>) -> bool {
    user.origin.as_ref().map(|origin| origin.directory) == directory
}

#[cfg(test)]
mod tests {
    use quorate_core::NodeId;
    use quorate_core::command::ResetUnsent;

    use crate::testing::{CONNECTION, ROOT, World, directory};

    #[tokio::test]
    async fn a_recreated_account_is_not_taken_for_an_outage() {
        let world = World::current();
        let settings = directory("office", "example.org");
        let created = world.admin.configured.create_directory(ROOT, settings, CONNECTION);
        let office = created.await.unwrap();
        world.directories.put("alice", "pw", None);
        world.directories.allowed.lock().reset_passwords = true;
        let sessions = world.sessions_at(NodeId(1));
        let alice = sessions.fresh_from(&office, "alice").await.unwrap().unwrap();
        let directories = &world.directories;
        directories.change("alice", |entry| entry.unique_id = "someone new".to_owned());
        let found = sessions.fresh_from(&office, "alice").await;
        assert_eq!(found.err(), Some(ResetUnsent::Replaced(alice.id)));
    }
}
