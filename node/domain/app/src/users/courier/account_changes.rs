//! Emails that tell users about a password reset, and about a new, replaced or removed factor.
//!
//! The notices follow from the events that a command would cause, so it does not matter which page or endpoint made it.
//! They are prepared before the command is proposed, while the previous address is still known, and only by the node
//! that proposes it. Replaying the log and restoring a backup propose nothing, and so send nothing.

use std::collections::BTreeMap;

use quorate_core::audit::{ChangeKind, Object};
use quorate_core::login::{self, Instruction};
use quorate_core::{
    Actor, AdminEvent, Change, Channel, CodeKind, Command, Event, Level, Stamp, Standing, State, TextPurpose, Token,
    TokenId, TokenKind, User, UserEvent, UserId, plan,
};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Courier;
use crate::limits;
use crate::ports::{AccountChange, Message, SendReason};
use crate::users::mailbox;

/// What one command does to one user.
#[derive(Default)]
struct Changes<'a> {
    added: Vec<&'a Token>,
    removed: Vec<&'a Token>,
    is_password_reset: bool,
}

impl Courier {
    /// Whether this command may need such notices. It is cheap enough for every login.
    pub(super) fn watches(&self, command: &Command) -> bool {
        let is_wanted = |state: &State| {
            // Below this level, operators could not turn them off.
            state.level() >= Level::THIRD && !state.policy().mutes_notices && state.has_email_gateway()
        };
        !self.is_muted && may_change_account(command) && is_wanted(&self.deps.state())
    }

    /// The notices to send if this command succeeds.
    pub(super) async fn account_notices(&self, command: &Command, deadline: Instant) -> Vec<Message> {
        // This node may not have applied a change that the command builds on. Without a quorum, the proposal fails too.
        let _ = self
            .deps
            .replica
            .barrier(deadline.min(Instant::now() + limits::NOTICE_BARRIER))
            .await;
        let (state, at_ms) = (self.deps.state(), self.deps.now_ms());
        let decided = quorate_core::decide(&state, Stamp { ms: at_ms }, command);
        let events = decided.map(|decided| decided.events).unwrap_or_default();
        let mut notices = Vec::new();
        for (user, changes) in changes_by_user(&state, &events, at_ms) {
            let Some(user) = state.user(user).filter(|user| state.can_email(user)) else {
                continue;
            };
            let instructions = changes.instructions(&state, user, at_ms);
            for address in self.mailboxes(&state, user, &changes.added) {
                let notice = |change| {
                    self.notice_to(
                        user,
                        Channel::Email,
                        address.clone(),
                        SendReason::AccountChanged(change),
                    )
                };
                notices.extend(changes.summaries(&instructions, at_ms).map(notice));
            }
        }
        notices
    }

    /// The user's email addresses before and after the change. Unlike an invitation, a notice also goes to the
    /// directory's address if a token with another address is blocked.
    pub(super) fn mailboxes(&self, state: &State, user: &User, added: &[&Token]) -> Vec<Zeroizing<String>> {
        let tokens = mailbox::tokens(state, user, self.deps.now_ms()).map(|token| &**token);
        let mut all = self.addresses_of(state, user, Channel::Email);
        all.extend(
            tokens
                .chain(added.iter().copied())
                .filter_map(|token| self.mailbox(token)),
        );
        all.sort_by_key(|address| address.to_lowercase());
        all.dedup_by_key(|address| address.to_lowercase());
        all
    }
}

impl Changes<'_> {
    fn instructions(&self, state: &State, user: &User, now_ms: u64) -> Vec<Instruction> {
        match !self.added.is_empty() && plan::needs_first_token(state, user) {
            true => login::instructions(state, user, kinds(&self.added).into_iter().collect(), now_ms),
            false => Vec::new(),
        }
    }

    fn summaries(&self, instructions: &[Instruction], at_ms: u64) -> impl Iterator<Item = AccountChange> {
        let factors = match (&self.added[..], &self.removed[..]) {
            ([], []) => None,
            (added, []) => Some((TextPurpose::FactorAdded, kinds(added))),
            ([], removed) => Some((TextPurpose::FactorRemoved, kinds(removed))),
            (added, _) => Some((TextPurpose::FactorReplaced, kinds(added))),
        };
        let password = self
            .is_password_reset
            .then_some((TextPurpose::PasswordReset, Vec::new()));
        factors
            .into_iter()
            .chain(password)
            .map(move |(purpose, kinds)| AccountChange {
                purpose,
                kinds,
                instructions: instructions.to_vec(),
                at_ms,
            })
    }
}

fn kinds(tokens: &[&Token]) -> Vec<CodeKind> {
    tokens.iter().map(|token| token.kind.code_kind()).collect()
}

/// Directory synchronisation has its own notice, which goes only to an address that it has changed.
fn may_change_account(command: &Command) -> bool {
    use Change::*;
    let is_relevant = |change: &Change| {
        matches!(
            change,
            CreateToken(_) | VerifyToken(_) | ResyncToken(_) | EnableToken(_) | AssignToken(_) | ChangeToken(_)
        ) || matches!(
            change,
            DisableToken(_) | LoseToken(_) | ReplaceToken(_) | DeleteToken(_)
        ) || matches!(change, SetPassword(_) | AskDirectory(_))
    };
    match command {
        Command::Administer(it) => !matches!(it.actor, Actor::Directory { .. }) && it.changes.iter().any(is_relevant),
        Command::ChangeOwn(_) | Command::EnrolToken(_) | Command::EnrolPhone(_) | Command::ResetPassword(_) => true,
        _ => false,
    }
}

fn changes_by_user<'a>(state: &'a State, events: &'a [Event], now_ms: u64) -> BTreeMap<UserId, Changes<'a>> {
    let mut users = BTreeMap::<UserId, Changes<'a>>::new();
    for user in events.iter().filter_map(user_of_reset) {
        users.entry(user).or_default().is_password_reset = true;
    }
    let mut tokens = BTreeMap::new();
    tokens.extend(events.iter().filter_map(token_after));
    for (id, after) in tokens {
        let before = state.token(id).map(|token| &**token);
        let [before, after] = [before, after].map(|token| token.filter(|token| is_factor(token, now_ms)));
        if before.map(|token| token.user) == after.map(|token| token.user) {
            continue;
        }
        if let Some(token) = before {
            users.entry(token.user).or_default().removed.push(token);
        }
        if let Some(token) = after {
            users.entry(token.user).or_default().added.push(token);
        }
    }
    users
}

fn user_of_reset(event: &Event) -> Option<UserId> {
    use ChangeKind::{DirectoryPasswordSet, ResetDone, SetPassword};
    let Event::Admin(AdminEvent::ChangeRecorded(entry)) = event else {
        return None;
    };
    match (entry.kind, entry.object) {
        (SetPassword | DirectoryPasswordSet | ResetDone, Object::User(user)) => Some(user),
        _ => None,
    }
}

fn token_after(event: &Event) -> Option<(TokenId, Option<&Token>)> {
    match event {
        Event::User(UserEvent::TokenSaved(token)) => Some((token.id, Some(token))),
        Event::User(UserEvent::TokenDeleted(id)) => Some((*id, None)),
        _ => None,
    }
}

/// A token that a restore has suspended is not new to its user when it is put back into use.
fn is_factor(token: &Token, now_ms: u64) -> bool {
    matches!(token.standing, Standing::Enabled | Standing::Suspended)
        && token.kind != TokenKind::Registration
        && !token.expired_at(now_ms)
}
