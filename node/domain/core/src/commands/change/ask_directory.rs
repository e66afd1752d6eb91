//! Requests to a directory to change something about one of its users. The cluster stores none of the data: this file
//! decides who may ask, and what the audit says.
//!
//! The request is first ordered in the log, which decides whether it is permitted, and concluded there once the
//! directory has answered. An order without a conclusion means that its node died before writing one: only the
//! directory knows whether it made the change.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{
        Decide, Effect, Terms,
        user::{expected_user, saved},
    },
    stored::{event::Event, permissions::Permission, state::State},
    values::{
        ids::{Revision, UserId},
        outcome::Refusal,
    },
};

/// Something that a directory is asked to change about a user, or the result.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AskDirectory {
    #[n(0)]
    pub user: UserId,
    /// The expected revision of the user; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// What is to be changed.
    #[n(2)]
    pub what: DirectoryWrite,
    /// The stage of the request.
    #[n(3)]
    pub stage: AskStage,
}

/// What a directory can be asked to change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum DirectoryWrite {
    /// A new password.
    #[n(0)]
    Password,
    /// A new mobile number or email address.
    #[n(1)]
    Contact,
}

/// The stage of a request to a directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum AskStage {
    /// The directory is about to be asked.
    #[n(0)]
    Ordered,
    /// The directory has made the change.
    #[n(1)]
    Done,
    /// The directory has refused it.
    #[n(2)]
    Refused,
    /// The directory did not answer; it may have made the change.
    #[n(3)]
    Unknown,
}

impl Decide for AskDirectory {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(self.kind(), Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let user = expected_user(state, self.user, self.expected)?;
        let origin = user.origin.as_ref().ok_or(Refusal::NotFound)?;
        let directory = state.directory(origin.directory);
        let may_order = directory.is_some_and(|directory| directory.enabled);
        match (self.stage, self.what) {
            (AskStage::Ordered, _) if !may_order => Err(Refusal::NotAllowed),
            // Whatever the directory answers, proofs of the previous password are void from here on.
            (AskStage::Ordered, DirectoryWrite::Password) => {
                Ok(saved(user.without_password_proofs(revision)).with([Event::delays_forgotten(user.id)]))
            }
            (AskStage::Done, DirectoryWrite::Password) if user.password_reset_by.is_some() => {
                let mut user = user.revised(revision);
                user.password_reset_by = None;
                Ok(saved(user))
            }
            (AskStage::Ordered, DirectoryWrite::Contact)
            | (AskStage::Done | AskStage::Refused | AskStage::Unknown, _) => Ok(Effect::of_user(user, Vec::new())),
        }
    }
}

impl AskDirectory {
    fn kind(&self) -> ChangeKind {
        match (self.what, self.stage) {
            (DirectoryWrite::Password, AskStage::Ordered) => ChangeKind::OrderDirectoryPassword,
            (DirectoryWrite::Password, AskStage::Done) => ChangeKind::DirectoryPasswordSet,
            (DirectoryWrite::Password, AskStage::Refused) => ChangeKind::DirectoryPasswordRefused,
            (DirectoryWrite::Password, AskStage::Unknown) => ChangeKind::DirectoryPasswordUnknown,
            (DirectoryWrite::Contact, AskStage::Ordered) => ChangeKind::OrderDirectoryContact,
            (DirectoryWrite::Contact, AskStage::Done) => ChangeKind::DirectoryContactWritten,
            (DirectoryWrite::Contact, AskStage::Refused) => ChangeKind::DirectoryContactRefused,
            (DirectoryWrite::Contact, AskStage::Unknown) => ChangeKind::DirectoryContactUnknown,
        }
    }
}
