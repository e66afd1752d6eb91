//! What the use cases of all subjects share: it checks, seals and submits their changes.

mod assessor;
mod capture;
mod lockouts;
mod lookup;
mod referrers;
mod submit;
mod weakening;

use std::sync::Arc;

use quorate_core::change::SyncPerson;
use quorate_core::{Directory, NodeId, Sealed, State, User};
use quorate_seal::{Aad, Field, KeyRing, NONCE_LEN, PasswordVerifier, constant_time_eq};
use zeroize::Zeroizing;

pub use self::capture::{PreviewedChange, capture_preview, inherit_capture};
pub use self::lockouts::{LockoutPolicy, watch_lockouts};
pub(super) use self::weakening::{Searches, can_weaken};
pub use self::weakening::{WeakeningPolicy, is_weakening_watched, watch_weakening};
use crate::administer::AdminError;
use crate::ports::{Clock, Deps, Directories, Entropy, Notifier, Person, Replica, random, random_id};
use crate::users::binding::NameBinder;
use crate::users::courier::Courier;
use crate::users::directory_user::sync_person;

/// How changes are made. By default they are permanent at once, even if they lock out users.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ChangeOptions {
    pub lockout_policy: LockoutPolicy,
    /// Undo the change unless it is confirmed within this time.
    pub confirm_within_ms: Option<u64>,
}

/// Reads this node's state, seals secrets, and submits changes to the cluster.
#[derive(Clone)]
pub(crate) struct Submitter {
    pub(super) replica: Arc<dyn Replica>,
    pub(super) keys: Arc<KeyRing>,
    pub(super) clock: Arc<dyn Clock>,
    pub(super) entropy: Arc<dyn Entropy>,
    pub(super) node: NodeId,
    pub(super) courier: Courier,
    pub(super) binder: NameBinder,
    pub(super) searches: Searches,
    pub(super) options: ChangeOptions,
    directories: Arc<dyn Directories>,
    notifier: Arc<dyn Notifier>,
}

impl Submitter {
    pub(crate) fn new(deps: &Deps) -> Self {
        Self {
            replica: Arc::clone(&deps.replica),
            keys: Arc::clone(&deps.keys),
            clock: Arc::clone(&deps.clock),
            entropy: Arc::clone(&deps.entropy),
            node: deps.node,
            courier: Courier::new(deps),
            binder: NameBinder::new(deps),
            searches: Searches::default(),
            options: ChangeOptions::default(),
            directories: Arc::clone(&deps.directories),
            notifier: Arc::clone(&deps.notifier),
        }
    }

    /// A copy that reads this replica's state. Notices are still made from the whole state.
    pub(super) fn on(&self, replica: Arc<dyn Replica>) -> Self {
        Self {
            replica,
            ..self.clone()
        }
    }

    pub(super) fn with_options(&self, options: ChangeOptions) -> Self {
        Self {
            options,
            ..self.clone()
        }
    }

    /// For imports: the factors that they bring are not new to their users.
    pub(super) fn without_notices(&self) -> Self {
        Self {
            courier: self.courier.muted(),
            ..self.clone()
        }
    }

    pub(super) fn with_lockout_policy(&self, lockout_policy: LockoutPolicy) -> Self {
        self.with_options(ChangeOptions {
            lockout_policy,
            ..self.options
        })
    }

    pub(super) fn state(&self) -> Arc<State> {
        self.replica.state()
    }

    pub(super) fn random<const N: usize>(&self) -> [u8; N] {
        random(&*self.entropy)
    }

    pub(super) fn random_id(&self) -> u64 {
        random_id(&*self.entropy)
    }

    pub(super) fn seal(&self, field: Field, record: u64, plain: &[u8]) -> Sealed {
        let nonce: [u8; NONCE_LEN] = self.random();
        self.keys.seal(nonce, Aad { field, record }, plain).into()
    }

    /// Seals a secret. If it is unchanged, the previous bytes are kept, because the audit and the log's permission
    /// checks treat other bytes as a change.
    pub(super) fn reseal(&self, field: Field, record: u64, previous: Option<&Sealed>, plain: &[u8]) -> Sealed {
        let is_same = |it: &&Sealed| {
            self.open(field, record, it)
                .is_ok_and(|kept| constant_time_eq(&kept, plain))
        };
        let kept = previous.filter(is_same).cloned();
        kept.unwrap_or_else(|| self.seal(field, record, plain))
    }

    /// The change that creates or updates the user for a directory's entry, or why the entry cannot be a user.
    pub(super) fn sync_person(
        &self,
        state: &State,
        directory: &Directory,
        person: Person,
    ) -> Result<SyncPerson, String> {
        sync_person(state, &self.keys, &*self.entropy, directory, person)
    }

    /// Whether a local user's password was set while NT hashes were not stored.
    pub(super) fn lacks_nt_hash(&self, user: &User) -> bool {
        let open = |sealed| self.open(Field::UserPassword, user.id.0, sealed).ok();
        let bytes = user.password.as_ref().and_then(open);
        let verifier = bytes.and_then(|bytes| PasswordVerifier::decode(&bytes).ok());
        verifier.is_some_and(|verifier| verifier.nt_hash().is_none())
    }

    pub(super) fn open(&self, field: Field, record: u64, sealed: &Sealed) -> Result<Zeroizing<Vec<u8>>, AdminError> {
        Ok(self.keys.open(Aad { field, record }, sealed.as_bytes())?)
    }
}
