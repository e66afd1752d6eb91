//! Every sealed value in the state, for rotations of the application key.
//!
//! A configured object lists its sealed fields in its own file. Any other sealed field is added here three times: where
//! it is found, where it is replaced, and where an event brings it in.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use strum::IntoEnumIterator;

use crate::{
    stored::{
        configured::{ClientId, ConfiguredKind, change_secrets, configured_place, with_sealed_places},
        event::{AdminEvent, ClusterEvent, Event, MessageEvent, UserEvent},
        records::{Cluster, KeysInUse, PreviousObject, User},
        state::{State, expiring::Expiring},
    },
    values::ids::{ApiTokenId, CodeId, JoinTokenId, Sealed, TokenId, UserId},
};

with_sealed_places!({
    /// Where a sealed value is. The table in `configured/mod.rs` adds a variant for each kind of configured object
    /// with secrets, which also covers the copies in pending changes.
    #[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
    pub enum SealedPlace {
        /// The key of the cluster's CA.
        #[n(0)]
        Authority,
        /// A user's password, or a previous one.
        #[n(1)]
        Password(#[n(0)] UserId),
        /// A user's PIN.
        #[n(2)]
        Pin(#[n(0)] UserId),
        /// A password that a user's directory has accepted.
        #[n(3)]
        Remembered(#[n(0)] UserId),
        /// A password that was recently set in a user's directory.
        #[n(27)]
        RecentPassword(#[n(0)] UserId),
        /// A token's secret.
        #[n(4)]
        Token(#[n(0)] TokenId),
        /// The code that was sent to a token.
        #[n(5)]
        SentCode(#[n(0)] TokenId, #[n(1)] CodeId),
        /// An API token's verifier.
        #[n(9)]
        ApiToken(#[n(0)] ApiTokenId),
        /// A join token's secret.
        #[n(10)]
        JoinToken(#[n(0)] JoinTokenId),
        /// The secret key for backups to S3.
        #[n(165)]
        S3Secret,
        /// The private key of the uploaded HTTPS certificate.
        #[n(166)]
        HttpsKey,
        /// The key of the external account for ACME.
        #[n(167)]
        AcmeKey,
        /// The password of any HTTP proxy.
        #[n(168)]
        ProxyPassword,
        /// A notice that waits to be sent.
        #[n(460)]
        Notice(#[n(0)] CodeId),
    }
});

impl State {
    /// The application keys in use; none until the first rotation.
    pub fn keys(&self) -> Option<&KeysInUse> {
        self.cluster()?.keys.as_ref()
    }

    /// Every value that another key than this one has sealed.
    pub fn not_sealed_by(&self, key: u32) -> impl Iterator<Item = (SealedPlace, &Sealed)> {
        use SealedPlace::*;
        let configured = ConfiguredKind::iter().flat_map(|kind| {
            let previous = self.pending().filter_map(|pending| pending.former.record());
            let of_kind = previous.filter(move |record| record.object().configured() == Some(kind));
            self.records(kind).chain(of_kind)
        });
        let undone = self.pending().flat_map(|pending| pending.former.items());
        let codes = self
            .memory
            .sent_codes
            .rows()
            .iter()
            .chain(self.memory.advance_codes.rows().iter());
        let recent = self.memory.recent_passwords.rows().iter();
        let notices = self.memory.notices.rows().iter();
        (self.cluster.iter().map(|it| (Authority, &it.ca_key)))
            .chain(configured.flat_map(|record| record.sealed_values()))
            .chain(undone.flat_map(|item| item.sealed_values()))
            .chain(self.cluster_settings.sealed_values())
            .chain(self.api_tokens.values().map(|it| (ApiToken(it.id), &it.verifier)))
            .chain(self.join_tokens.values().map(|it| (JoinToken(it.id), &it.secret)))
            .chain(self.users.values().flat_map(|it| of_user(it)))
            .chain(self.tokens.values().map(|it| (Token(it.id), &it.secret)))
            .chain(codes.map(|(token, row)| (SentCode(*token, row.value.id), &row.value.verifier)))
            .chain(recent.map(|(user, row)| (RecentPassword(*user), &row.value.verifier)))
            .chain(notices.map(|(id, row)| (Notice(CodeId(*id)), &row.value)))
            .filter(move |(_, sealed)| !sealed.0.is_empty() && sealed.key() != key)
    }

    /// Replaces a value if it is still there. No revision changes, because its content stays the same.
    pub(crate) fn reseal(&mut self, new: &Resealed) {
        let swap = |held: &mut Sealed| {
            if held.digest() == new.former {
                held.clone_from(&new.sealed);
            }
        };
        // Passwords and tokens are nearly all sealed values, and pending changes have none.
        if !matches!(new.place, SealedPlace::Password(_) | SealedPlace::Token(_)) {
            self.reseal_pending(swap);
        }
        match new.place {
            SealedPlace::Authority => edit(self.cluster.as_mut(), |it| swap(&mut it.ca_key)),
            SealedPlace::Password(id) => self.with_user(id, |it| {
                it.password.iter_mut().for_each(swap);
                it.former_passwords.iter_mut().for_each(swap);
            }),
            SealedPlace::Pin(id) => self.with_user(id, |it| it.pin.iter_mut().for_each(|it| swap(&mut it.verifier))),
            SealedPlace::Remembered(id) => self.with_user(id, |it| {
                it.remembered.iter_mut().for_each(|it| swap(&mut it.verifier));
            }),
            SealedPlace::RecentPassword(id) => {
                if let Some(recent) = self.memory.recent_passwords.find_mut(&id) {
                    swap(&mut recent.verifier);
                }
            }
            SealedPlace::Token(id) => self.with_token(id, |it| swap(&mut it.secret)),
            SealedPlace::SentCode(id, _) => {
                edit(self.memory.sent_codes.find_mut(&id), |it| swap(&mut it.verifier));
                edit(self.memory.advance_codes.find_mut(&id), |it| swap(&mut it.verifier));
            }
            SealedPlace::Notice(id) => self.memory.notices.find_mut(&id.0).into_iter().for_each(swap),
            configured_place!() => self.with_secrets_at(new.place, swap),
            SealedPlace::S3Secret | SealedPlace::HttpsKey | SealedPlace::AcmeKey => {
                Arc::make_mut(&mut self.cluster_settings).with_secrets(swap);
            }
            SealedPlace::ProxyPassword => {
                self.with_secrets_at(new.place, swap);
                Arc::make_mut(&mut self.cluster_settings).with_secrets(swap);
            }
            SealedPlace::ApiToken(id) => edit(self.api_tokens.get_mut(&id), |it| swap(&mut it.verifier)),
            SealedPlace::JoinToken(id) => edit(self.join_tokens.get_mut(&id), |it| swap(&mut it.secret)),
        }
    }

    /// A copy gets the same bytes as its original, or the audit would take an undo for a new secret.
    fn reseal_pending(&mut self, swap: impl Fn(&mut Sealed)) {
        for id in Vec::from_iter(self.pending.keys().copied()) {
            edit(self.pending.get_mut(&id), |pending| match &mut pending.former {
                PreviousObject::Client(client) => change_secrets::<ClientId>(client, &swap),
                PreviousObject::Directory(directory) => swap(&mut directory.settings.adapter),
                PreviousObject::Configuration(items) => {
                    items.iter_mut().for_each(|item| item.with_secrets(&swap));
                }
                PreviousObject::Rule { .. }
                | PreviousObject::RoleMapping { .. }
                | PreviousObject::Policy(_)
                | PreviousObject::Application(_)
                | PreviousObject::AttestationSource(_)
                | PreviousObject::RiskPolicy(_) => {}
            });
        }
    }

    pub(crate) fn put_keys(&mut self, keys: KeysInUse) {
        edit(self.cluster.as_mut(), |cluster: &mut Cluster| cluster.keys = Some(keys));
    }

    /// Offline grants outlast a routine rotation, but not one without a grace period, which answers a stolen key.
    pub(crate) fn end_all_sessions(&mut self) {
        let mut grants = std::mem::take(&mut self.memory.grants);
        let is_routine = self.keys().is_some_and(|keys| keys.grace_ms > 0);
        grants.remove_where(|grant| !(is_routine && grant.is_offline()));
        self.end_sessions_where(|_, _, _| true);
        self.memory.grants = grants;
        self.memory.network_sessions = Default::default();
        self.memory.sessions = Expiring::default();
        self.memory.sso_sessions = Expiring::default();
        self.memory.session_offers = Expiring::default();
    }

    /// Whether the event would store what a retired key has sealed: its command was made before a rotation ended.
    pub(crate) fn would_revive_key(&self, event: &Event) -> bool {
        let Some(keys) = self.keys() else { return false };
        let is_retired = |sealed: &Sealed| !sealed.0.is_empty() && sealed.key() < keys.oldest;
        match event {
            Event::User(UserEvent::UserSaved(user)) => of_user(user).any(|(_, sealed)| is_retired(sealed)),
            Event::User(UserEvent::PasswordRemembered { remembered, .. }) => is_retired(&remembered.verifier),
            Event::User(UserEvent::RecentPasswordKept(_, recent)) => is_retired(&recent.verifier),
            Event::User(UserEvent::PasswordRehashed { verifier, .. }) => is_retired(verifier),
            Event::User(UserEvent::TokenSaved(token)) => is_retired(&token.secret),
            Event::User(UserEvent::WakeUpSet(_, secret)) => is_retired(secret),
            Event::Message(MessageEvent::CodeQueued { code, .. }) => is_retired(&code.verifier),
            Event::Message(MessageEvent::NoticeQueued(notice)) => is_retired(&notice.content),
            Event::Saved(record) => record.as_any().sealed_values().iter().any(|(_, it)| is_retired(it)),
            Event::Admin(AdminEvent::ClusterSettingsSet(all)) => all.sealed_values().any(|(_, it)| is_retired(it)),
            Event::Admin(AdminEvent::ApiTokenSaved(token)) => is_retired(&token.verifier),
            Event::Cluster(ClusterEvent::JoinTokenIssued { token, .. }) => is_retired(&token.secret),
            Event::Cluster(ClusterEvent::AuthorityAdministered { cluster, .. }) => is_retired(&cluster.ca_key),
            _ => false,
        }
    }
}

fn of_user(user: &User) -> impl Iterator<Item = (SealedPlace, &Sealed)> {
    let passwords = user.password.iter().chain(&user.former_passwords);
    let passwords = passwords.map(|sealed| (SealedPlace::Password(user.id), sealed));
    let pin = user.pin.iter().map(|it| (SealedPlace::Pin(user.id), &it.verifier));
    let remembered = user.remembered.iter().map(|it| &it.verifier);
    let remembered = remembered.map(|sealed| (SealedPlace::Remembered(user.id), sealed));
    passwords.chain(pin).chain(remembered)
}

fn edit<T: Clone>(record: Option<&mut Arc<T>>, change: impl FnOnce(&mut T)) {
    if let Some(record) = record {
        change(Arc::make_mut(record));
    }
}

/// The same content under the current key.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Resealed {
    /// Where it belongs.
    #[n(0)]
    pub place: SealedPlace,
    /// [`Sealed::digest`] of what it replaces. If that has been changed meanwhile, the change wins.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub former: [u8; 16],
    /// The new value.
    #[n(2)]
    pub sealed: Sealed,
}
