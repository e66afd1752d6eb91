//! Imports: rows from another product are gathered and checked on one node, then created with one commit.
//!
//! ```text
//! begin ─▶ gather (a page of rows: each checked, sealed, kept) …
//!       ─▶ commit (checked again, then created, a few hundred rows per log entry)
//! ```
//!
//! Until the first commit, the log contains nothing of an import. The gathered rows are kept only in this node's
//! memory, sealed as they will be in the log, for [`limits::IMPORT_LIFETIME`]. If the node stops, they are lost and
//! nothing has been created. IDs are generated when a row is gathered, so a commit with an unknown outcome can be
//! repeated without creating anything twice.
//!
//! Existing users are left unchanged, and so are tokens whose name their owner already has. An interrupted import can
//! therefore simply be started again from the same file.

mod commit;
mod differences;
mod judge;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::{Actor, ApiTokenId, Change, Channel, Permission, TokenId, UserId, UserName};
use quorate_message::{FieldError, Message, msg};
use quorate_seal::{ForeignHash, PasswordVerifier};
use tokio::time::Instant;
use zeroize::Zeroizing;

use self::judge::CheckedRows;
use super::{Submitter, TokenSpec, Tokens, Users};
use crate::administer::AdminError;
use crate::limits;
use crate::ports::Deps;
use crate::ports::hash_queue::HashQueue;

/// One row of an import.
pub enum ImportRow {
    User(ImportedUser),
    Token(ImportedToken),
}

/// A user to be imported.
#[derive(Default)]
pub struct ImportedUser {
    /// As typed.
    pub name: String,
    pub display_name: String,
    pub password: Option<ImportedPassword>,
    pub groups: Vec<String>,
    /// As typed; empty for none.
    pub language: String,
    /// Where codes are sent, from the first login on. The addresses count as verified: whoever runs the import vouches
    /// for them.
    pub addresses: Vec<(Channel, Zeroizing<String>)>,
    /// Where invitations are sent. It becomes an unverified email token.
    pub invitation_email: Option<Zeroizing<String>>,
    pub disabled: bool,
    /// The end date, in ms since 1970. One that has passed disables the user instead.
    pub ends_ms: Option<u64>,
    /// Whether the user needs more than one factor to log in.
    pub mfa_required: bool,
    /// Whether the user entered the email address after a login with only the password.
    pub mail_self_enrolled: bool,
    /// The same for the phone number.
    pub mobile_self_enrolled: bool,
}

impl ImportedUser {
    fn is_self_enrolled(&self, channel: Channel) -> bool {
        match channel {
            Channel::Email => self.mail_self_enrolled,
            Channel::Sms | Channel::Voice => self.mobile_self_enrolled,
        }
    }
}

/// An imported password.
pub enum ImportedPassword {
    /// Clear text, to be hashed here; the cluster's password rules apply.
    Clear(Zeroizing<String>),
    /// An Argon2id verifier computed elsewhere. Whether its password follows the rules cannot be checked.
    Verifier(PasswordVerifier),
    /// Another product's hash, to be wrapped here.
    Foreign(ForeignHash),
}

/// A token to be imported.
pub struct ImportedToken {
    /// The owner as typed; `None` for an unassigned token.
    pub owner: Option<String>,
    pub spec: TokenSpec,
    pub disabled: bool,
    /// Whether its user enrolled it with a single factor, in the cluster that exported it.
    pub self_enrolled: bool,
    /// The token's PIN, as the password for an owner who is an existing local user without one.
    pub owner_password: Option<PasswordVerifier>,
}

/// The result of checking a row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RowVerdict {
    /// It will be created.
    New,
    /// It exists already and is left unchanged.
    There,
    /// It will be created, but without this.
    NewBut(Message),
    /// It is left unchanged, although it differs from the row in these ways.
    ThereBut(Vec<Message>),
    /// It cannot be created.
    Wrong(Vec<FieldError>),
}

/// The status of an import.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ImportStatus {
    /// Rows that are waiting to be created.
    pub waiting: u64,
    /// Rows that were wrong when they were gathered.
    pub wrong: u64,
    pub users_created: u64,
    pub users_there: u64,
    pub tokens_created: u64,
    pub tokens_there: u64,
    /// Rows that were valid when they were gathered but could no longer be created.
    pub left_out: u64,
    /// The first of those, each with the reason.
    pub first_left_out: Vec<(String, String)>,
}

/// The imports in progress on this node.
#[derive(Default)]
struct GatheredImports(Mutex<BTreeMap<String, GatheredImport>>);

#[derive(Clone)]
struct GatheredImport {
    by: ImportOwner,
    touched: Instant,
    staged: Arc<tokio::sync::Mutex<Staged>>,
}

/// The owner of an import; nobody else may continue it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ImportOwner {
    Root,
    ApiToken(ApiTokenId),
    Agent(quorate_core::OauthClientId),
    User(quorate_core::UserId),
}

/// The gathered part of an import.
#[derive(Default)]
struct Staged {
    judged: CheckedRows,
    rows: std::collections::VecDeque<Planned>,
    /// All rows that were sent, whether they were kept or not.
    seen: usize,
    standing: ImportStatus,
    committing: bool,
}

/// A row that is ready to be created.
struct Planned {
    /// The user or token, for messages.
    subject: String,
    what: PlannedObject,
    changes: Vec<Change>,
}

enum PlannedObject {
    User {
        id: UserId,
        name: UserName,
    },
    Token {
        id: TokenId,
        /// 0 for an unassigned token.
        owner: UserId,
        expires_ms: Option<u64>,
        sets_password: bool,
    },
}

/// Imports of users and tokens.
#[derive(Clone)]
pub struct Imports {
    submitter: Arc<Submitter>,
    tokens: Tokens,
    users: Users,
    hashes: Arc<HashQueue>,
    gathered: Arc<GatheredImports>,
}

impl Imports {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>, tokens: &Tokens, users: &Users) -> Self {
        Self {
            submitter: Arc::new(submitter.without_notices()),
            tokens: tokens.clone(),
            users: users.clone(),
            hashes: Arc::clone(&deps.hashes),
            gathered: Arc::default(),
        }
    }

    /// Uses the imports in progress of another instance, because an import takes several requests.
    pub(super) fn share_with(&mut self, other: &Self) {
        self.gathered = other.gathered.clone();
    }

    /// Starts an import and returns its ID.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Overloaded`] if too many imports are in progress.
    pub fn begin_import(&self, actor: Actor) -> Result<String, AdminError> {
        self.submitter.permit(actor, Permission::ManageUsers)?;
        self.submitter.permit(actor, Permission::ManageTokens)?;
        let by = import_owner(actor)?;
        let mut imports = self.gathered.0.lock();
        let now = Instant::now();
        imports.retain(|_, import| now < import.touched + limits::IMPORT_LIFETIME);
        if imports.len() >= limits::IMPORTS {
            return Err(AdminError::Overloaded);
        }
        let id = format!("i-{:016x}", self.submitter.random_id());
        let import = GatheredImport {
            by,
            touched: now,
            staged: Arc::default(),
        };
        imports.insert(id.clone(), import);
        Ok(id)
    }

    /// Checks rows in order and keeps the valid ones, unless `only_look` is set. Owners must come before their tokens.
    /// If a valid row cannot be prepared in time, the whole import is dropped, so that no half-gathered import is ever
    /// committed. `unreadable` is the number of rows that could not be parsed; they count as wrong.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn gather_rows(
        &self,
        actor: Actor,
        import: &str,
        (rows, unreadable): (Vec<ImportRow>, u64),
        only_look: bool,
        deadline: Instant,
    ) -> Result<Vec<RowVerdict>, AdminError> {
        let staged = self.find_import(actor, import)?;
        let mut staged = staged.try_lock().map_err(|_| AdminError::Conflict)?;
        if staged.committing {
            return Err(AdminError::Conflict);
        }
        // Rows of a preview count as well: their check results take memory too, and a preview should report the limit
        // that the import will hit.
        staged.seen += rows.len();
        if staged.seen > quorate_core::limits::IMPORT_ROWS {
            let most = quorate_core::limits::IMPORT_ROWS;
            let hint = msg::split_import(most);
            return Err(AdminError::field("rows", msg::has_too_many_rows(), hint));
        }
        staged.standing.wrong += unreadable;
        let state = self.submitter.state();
        let mut verdicts = Vec::with_capacity(rows.len());
        for mut row in rows {
            self.complete_row(&mut row);
            let verdict = self.judge_row(actor, &state, &mut staged.judged, &mut row);
            staged.standing.count(&verdict, &row);
            if matches!(verdict, RowVerdict::New | RowVerdict::NewBut(_)) && !only_look {
                match self.plan_row(&staged.judged, row, deadline).await {
                    Ok(planned) => staged.rows.push_back(planned),
                    Err(error) => {
                        self.gathered.0.lock().remove(import);
                        return Err(error);
                    }
                }
            }
            verdicts.push(verdict);
        }
        staged.standing.waiting = staged.rows.len() as u64;
        Ok(verdicts)
    }

    /// The status of an import.
    ///
    /// # Errors
    /// [`AdminError::NotFound`]; [`AdminError::Conflict`] while another request is working on it.
    pub fn import_standing(&self, actor: Actor, import: &str) -> Result<ImportStatus, AdminError> {
        let staged = self.find_import(actor, import)?;
        let standing = staged.try_lock().map(|staged| staged.standing.clone());
        standing.map_err(|_| AdminError::Conflict)
    }

    /// Drops an import. Rows that were already created stay.
    ///
    /// # Errors
    /// [`AdminError::NotFound`].
    pub fn drop_import(&self, actor: Actor, import: &str) -> Result<(), AdminError> {
        self.find_import(actor, import)?;
        self.gathered.0.lock().remove(import);
        Ok(())
    }

    /// Finds an import of this actor. Another actor's import is reported as not found.
    fn find_import(&self, actor: Actor, import: &str) -> Result<Arc<tokio::sync::Mutex<Staged>>, AdminError> {
        let by = import_owner(actor)?;
        let mut imports = self.gathered.0.lock();
        let now = Instant::now();
        imports.retain(|_, import| now < import.touched + limits::IMPORT_LIFETIME);
        let found = imports.get_mut(import).filter(|found| found.by == by);
        let found = found.ok_or(AdminError::NotFound { what: "import" })?;
        found.touched = now;
        Ok(Arc::clone(&found.staged))
    }
}

fn import_owner(actor: Actor) -> Result<ImportOwner, AdminError> {
    match actor {
        Actor::Root { .. } => Ok(ImportOwner::Root),
        Actor::Agent { id, .. } => Ok(ImportOwner::Agent(id)),
        Actor::ApiToken { id, .. } => Ok(ImportOwner::ApiToken(id)),
        Actor::Session { user, .. } => Ok(ImportOwner::User(user)),
        Actor::Directory { .. } | Actor::Owner { .. } | Actor::Visitor { .. } | Actor::Nas { .. } => {
            Err(AdminError::NotAllowed)
        }
    }
}

impl ImportStatus {
    fn count(&mut self, verdict: &RowVerdict, row: &ImportRow) {
        match (verdict, row) {
            (RowVerdict::New | RowVerdict::NewBut(_), _) => (),
            (RowVerdict::There | RowVerdict::ThereBut(_), ImportRow::User(_)) => self.users_there += 1,
            (RowVerdict::There | RowVerdict::ThereBut(_), ImportRow::Token(_)) => self.tokens_there += 1,
            (RowVerdict::Wrong(_), _) => self.wrong += 1,
        }
    }
}
