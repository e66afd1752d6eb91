//! Changes: what an administrator can do to objects, one variant per change and one file per kind of object.
//!
//! To add one, follow the box in [`crate::command`]: a variant with the next free number, the struct in the file of its
//! object, where it states everything about itself (`Decide`), frozen bytes and a golden script. Every change to an
//! existing object carries the revision it expects, or none to accept any. All configured objects share their
//! five changes (`configured.rs`).

mod access;
mod account_end;
mod api_token;
mod appearance;
mod ask_directory;
mod cluster_settings;
mod configured;
mod console;
mod device;
mod directory;
mod disconnect;
mod export;
mod helpdesk;
mod local;
mod machine;
mod new_user;
mod person;
mod policy;
mod reference;
mod relink;
mod reminder;
mod restrictions;
mod retention;
mod risk;
mod session;
mod text;
mod token;
mod user;
mod view;

use minicbor::{Decode, Encode};

pub(crate) use self::token::{check_kind, check_resync};
pub use self::{
    access::{AssignedScopes, ConfirmCredentials, SetRoleRule, SetUserAccess},
    account_end::{AdvanceEnd, SetEndDate},
    api_token::{CreateApiToken, DeleteApiToken},
    appearance::SetAppearance,
    ask_directory::{AskDirectory, AskStage, DirectoryWrite},
    cluster_settings::SetClusterSetting,
    configured::{Configure, Create, Delete, Disable, Enable},
    console::SetConsole,
    device::{RevokeDevice, RevokeDevices},
    directory::ForgetPasswords,
    disconnect::DisconnectSession,
    export::{ExportEvidence, ExportPassword, ExportToken, ExportUser},
    helpdesk::{IdentifyCaller, ReplaceToken},
    local::SetLocal,
    machine::{CreateMachineToken, DeleteMachine, RevokeMachine, RevokeMachineToken},
    new_user::InviteNewUser,
    person::{LeaveDirectory, SyncPerson, SyncedAddress},
    policy::SetPolicy,
    reference::ConfirmReference,
    relink::RelinkUser,
    reminder::{QueueInvitation, SendReminder},
    restrictions::LiftRestrictions,
    retention::SetRetention,
    risk::{ClearRisk, SetTrip},
    session::EndSessions,
    text::{RemoveText, SetDefaultLanguage, SetText},
    token::{
        AssignToken, ChangeToken, CreateToken, DeleteToken, DisableToken, EnableToken, LoseToken, ResyncToken,
        VerifyToken,
    },
    user::{
        AllowEnrolment, ChangeUser, CreateUser, DeleteUser, DisableUser, EnableUser, RequirePasswordChange,
        SetPassword, SetPin, UnlockUser,
    },
    view::SetView,
};
pub use crate::stored::configured::Referrers;
use crate::{
    audit::{ChangeKind, Object},
    stored::{
        configured::with_changes,
        event::{AdminEvent, Event},
        permissions::Permission,
        records::{Role, Token, User},
        state::State,
    },
    values::{
        ids::{Revision, UserId},
        level::Level,
        outcome::Refusal,
    },
};

/// Declares the enum with the variants that follow it, and the `match` that leads from each variant to its content.
macro_rules! with_dispatch {
    ({ $(#[$meta:meta])* pub enum $name:ident { $($own:tt)* } } $($added:tt)*) => {
        with_dispatch! { $(#[$meta])* pub enum $name { $($own)* $($added)* } }
    };
    ($(#[$meta:meta])* pub enum $name:ident {
        $($(#[$variant_meta:meta])* $variant:ident($(#[$field_meta:meta])* $content:ty $(,)?),)*
    }) => {
        $(#[$meta])*
        pub enum $name {
            $($(#[$variant_meta])* $variant($(#[$field_meta])* $content),)*
        }

        impl $name {
            fn stated(&self) -> &dyn Decide {
                match self {
                    $(Self::$variant(change) => change,)*
                }
            }
        }
    };
}

with_changes!(with_dispatch, {
    /// Everything that an administrator can do to an object. The table in `configured/mod.rs` adds five variants for
    /// each kind of configured object, so their numbers are taken too.
    #[derive(Debug, Clone, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::VariantNames)]
    pub enum Change {
        /// Creates a user.
        #[n(0)]
        CreateUser(#[n(0)] CreateUser),
        /// Changes the name or display name of a user.
        #[n(1)]
        ChangeUser(#[n(0)] ChangeUser),
        /// Sets or removes the local password.
        #[n(2)]
        SetPassword(#[n(0)] SetPassword),
        /// Disables a user: every node rejects the user's logins.
        #[n(3)]
        DisableUser(#[n(0)] DisableUser),
        /// Undoes a disable.
        #[n(4)]
        EnableUser(#[n(0)] EnableUser),
        /// Sets or removes a user's end date.
        #[n(840)]
        SetEndDate(#[n(0)] SetEndDate),
        /// Announces the end of an account, or disables it.
        #[n(841)]
        AdvanceEnd(#[n(0)] AdvanceEnd),
        /// Ends a lock of the second factor and all password delays.
        #[n(5)]
        UnlockUser(#[n(0)] UnlockUser),
        /// Deletes a user and the user's tokens.
        #[n(6)]
        DeleteUser(#[n(0)] DeleteUser),
        /// Lifts the restrictions that are kept of a deleted user.
        #[n(820)]
        LiftRestrictions(#[n(0)] LiftRestrictions),
        /// Creates a token for a user or for stock.
        #[n(7)]
        CreateToken(#[n(0)] CreateToken),
        /// Changes the name or validity of a token.
        #[n(8)]
        ChangeToken(#[n(0)] ChangeToken),
        /// Disables a token: its codes are refused.
        #[n(9)]
        DisableToken(#[n(0)] DisableToken),
        /// Undoes a disable.
        #[n(10)]
        EnableToken(#[n(0)] EnableToken),
        /// Deletes a token.
        #[n(11)]
        DeleteToken(#[n(0)] DeleteToken),
        /// Changes the policy.
        #[n(22)]
        SetPolicy(#[n(0)] SetPolicy),
        /// Creates a bearer token for the API.
        #[n(23)]
        CreateApiToken(#[n(0)] CreateApiToken),
        /// Deletes a bearer token.
        #[n(24)]
        DeleteApiToken(#[n(0)] DeleteApiToken),
        /// Changes the retention rule of the audit.
        #[n(25)]
        SetRetention(#[n(0)] SetRetention),
        /// Changes the settings of the console.
        #[n(67)]
        SetConsole(#[n(0)] SetConsole),
        /// Puts a token into use after its first right code.
        #[n(26)]
        VerifyToken(#[n(0)] VerifyToken),
        /// Resynchronises a token by two consecutive codes.
        #[n(27)]
        ResyncToken(#[n(0)] ResyncToken),
        /// Reports a token lost: its codes are refused.
        #[n(28)]
        LoseToken(#[n(0)] LoseToken),
        /// Gives a user an app in place of a lost token.
        #[n(78)]
        ReplaceToken(#[n(0)] ReplaceToken),
        /// Records whether a caller has proven to be a user.
        #[n(79)]
        IdentifyCaller(#[n(0)] IdentifyCaller),
        /// Lets a user from whom a directory has taken every token enrol as a newcomer.
        #[n(221)]
        AllowEnrolment(#[n(0)] AllowEnrolment),
        /// Renews an invitation for a scheduled reminder.
        #[n(370)]
        SendReminder(#[n(0)] SendReminder),
        /// Has an invitation wait until a message gateway has room for its email.
        #[n(900)]
        QueueInvitation(#[n(0)] QueueInvitation),
        /// Invites a directory's new user automatically.
        #[n(600)]
        InviteNewUser(#[n(0)] InviteNewUser),
        /// Assigns a token to another user, or returns it to stock.
        #[n(29)]
        AssignToken(#[n(0)] AssignToken),
        /// Creates or updates a user from a directory.
        #[n(35)]
        SyncPerson(#[n(0)] SyncPerson),
        /// Marks a user whom the directory no longer has.
        #[n(36)]
        LeaveDirectory(#[n(0)] LeaveDirectory),
        /// Changes a user's role or the user's exceptions from the policy.
        #[n(44)]
        SetUserAccess(#[n(0)] SetUserAccess),
        /// Confirms a user's credentials for the user's role.
        #[n(810)]
        ConfirmCredentials(#[n(0)] ConfirmCredentials),
        /// Changes the policy's rule for a role.
        #[n(45)]
        SetRoleRule(#[n(0)] SetRoleRule),
        /// Requires a user to change the local password at the next login, or stops requiring it.
        #[n(43)]
        RequirePasswordChange(#[n(0)] RequirePasswordChange),
        /// Sets a user's local groups, enrolment deadline and language.
        #[n(51)]
        SetLocal(#[n(0)] SetLocal),
        /// Saves or removes an administrator's view of a list.
        #[n(82)]
        SetView(#[n(0)] SetView),
        /// Sets or removes a user's PIN.
        #[n(37)]
        SetPin(#[n(0)] SetPin),
        /// Exports a user.
        #[n(52)]
        ExportUser(#[n(0)] ExportUser),
        /// Exports the verifier of a user's local password.
        #[n(53)]
        ExportPassword(#[n(0)] ExportPassword),
        /// Exports the secret of a token.
        #[n(54)]
        ExportToken(#[n(0)] ExportToken),
        /// Exports the evidence for auditors.
        #[n(940)]
        ExportEvidence(#[n(0)] ExportEvidence),
        /// Records a request to a directory to change something about one of its users, or its result.
        #[n(55)]
        AskDirectory(#[n(0)] AskDirectory),
        /// Forgets the remembered passwords of a directory's users.
        #[n(56)]
        ForgetPasswords(#[n(0)] ForgetPasswords),
        /// Accepts what a configured name matches in a directory now.
        #[n(780)]
        ConfirmReference(#[n(0)] ConfirmReference),
        /// Links a user to another entry of the user's directory.
        #[n(223)]
        RelinkUser(#[n(0)] RelinkUser),
        /// Sets a text for messages, which replaces the built-in one.
        #[n(57)]
        SetText(#[n(0)] SetText),
        /// Restores the built-in text.
        #[n(58)]
        RemoveText(#[n(0)] RemoveText),
        /// Sets the language for users whose own language has no text.
        #[n(59)]
        SetDefaultLanguage(#[n(0)] SetDefaultLanguage),
        /// Changes how the pages look.
        #[n(73)]
        SetAppearance(#[n(0)] SetAppearance),
        #[n(330)]
        SetClusterSetting(#[n(0)] SetClusterSetting),
        /// Revokes a trusted device.
        #[n(60)]
        RevokeDevice(#[n(0)] RevokeDevice),
        /// Revokes all trusted devices of a user.
        #[n(61)]
        RevokeDevices(#[n(0)] RevokeDevices),
        /// Ends one or all sessions of a user.
        #[n(224)]
        EndSessions(#[n(0)] EndSessions),
        /// Asks a RADIUS device to end a session.
        #[n(280)]
        DisconnectSession(#[n(0)] DisconnectSession),
        /// Clears a false alarm about a user.
        #[n(250)]
        ClearRisk(#[n(0)] ClearRisk),
        /// Announces or cancels a user's trip.
        #[n(251)]
        SetTrip(#[n(0)] SetTrip),
        #[n(290)]
        CreateMachineToken(#[n(0)] CreateMachineToken),
        #[n(291)]
        RevokeMachineToken(#[n(0)] RevokeMachineToken),
        #[n(292)]
        RevokeMachine(#[n(0)] RevokeMachine),
        #[n(293)]
        DeleteMachine(#[n(0)] DeleteMachine),
    }
});

/// What a change does, and to which object.
pub(crate) struct Effect {
    pub events: Vec<Event>,
    pub object: Object,
    /// The object's name, for the audit.
    pub name: Box<str>,
}

impl Effect {
    pub fn new(object: Object, name: impl Into<Box<str>>, events: Vec<Event>) -> Self {
        let name = name.into();
        Effect { events, object, name }
    }

    pub fn of_user(user: &User, events: Vec<Event>) -> Self {
        Effect::new(Object::User(user.id), user.name.to_string(), events)
    }

    pub fn of_token(token: &Token, events: Vec<Event>) -> Self {
        Effect::new(Object::Token(token.id), &*token.name, events)
    }

    pub fn admin(object: Object, name: &str, event: AdminEvent) -> Self {
        Effect::new(object, name, vec![Event::Admin(event)])
    }

    /// Appends events.
    pub fn with(mut self, events: impl IntoIterator<Item = Event>) -> Self {
        self.events.extend(events);
        self
    }
}

/// Everything that a change states about itself, in the file of its object.
pub(crate) trait Decide {
    /// What it is called, who may make it, and whom it concerns.
    fn terms(&self, state: &State) -> Terms;

    /// What it does to this state; everything it touches gets this revision.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal>;

    /// The lowest level at which it may be in the log; see [`crate::Command::required_level`].
    fn required_level(&self) -> Level {
        Level::FIRST
    }

    /// See [`Change::referrers`].
    fn referrers<'a>(&'a self, _: &'a State) -> Referrers<'a> {
        Box::new(std::iter::empty())
    }
}

/// What a change is called, who may make it, and whom it concerns.
pub struct Terms {
    /// What the audit calls it. The kind also says what a restore makes of it ([`ChangeKind`]).
    pub kind: ChangeKind,
    /// The permission that it needs.
    pub permission: Permission,
    /// The users whose account it touches: the actor must have their role or a higher one, and no one else can lose
    /// access by it. Empty if it touches no account, or may concern everyone.
    pub users: Vec<UserId>,
    /// A role that it gives or takes away otherwise.
    pub role: Option<Role>,
}

impl Terms {
    /// A change that concerns no one in particular.
    pub fn new(kind: ChangeKind, permission: Permission) -> Self {
        Terms {
            kind,
            permission,
            users: Vec::new(),
            role: None,
        }
    }

    /// It touches the account of this user.
    pub fn of(mut self, user: UserId) -> Self {
        self.users.push(user);
        self
    }

    /// It gives this role, or takes it away.
    pub fn with_role(self, role: Option<Role>) -> Self {
        Terms { role, ..self }
    }
}

impl Change {
    /// Its size in a command, in bytes.
    pub fn encoded_len(&self) -> usize {
        crate::values::codec::to_bytes(self).len()
    }

    /// What it is called, who may make it, and whom it concerns.
    pub fn terms(&self, state: &State) -> Terms {
        self.stated().terms(state)
    }

    /// See [`Decide::decide`].
    pub(crate) fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        self.stated().decide(state, revision)
    }

    /// See [`Decide::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        self.stated().required_level()
    }

    /// The objects for which it is refused with [`Refusal::InUse`].
    pub fn referrers<'a>(&'a self, state: &'a State) -> Referrers<'a> {
        self.stated().referrers(state)
    }
}

/// Refuses the change if the object has changed since its editor last saw it.
fn expect(found: Revision, expected: Option<Revision>) -> Result<(), Refusal> {
    Refusal::Conflict.unless(expected.is_none_or(|expected| expected == found))
}
