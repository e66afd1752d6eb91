//! What a newer audit says about users' factors, and a backup does not.
//!
//! - The users who got their first factor since. If they counted as never enrolled, a migration upstream would accept
//!   their previous token again.
//! - The passwords that a mailbox or a phone alone has reset since. A directory keeps such a password.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    audit::{ChangeEntry, ChangeKind, Entry, Object, Value},
    plan::has_never_enrolled,
    restore::later_credentials::difference,
    stored::{
        records::{Channel, CodeKind, TokenKind},
        state::State,
    },
    values::{
        ids::{TokenId, UserId},
        outcome::Verdict,
    },
};

#[derive(Debug, Clone, Default)]
pub(super) struct LaterFactors {
    /// The tokens that were put into use, each with its user if the record names one.
    in_use: BTreeMap<TokenId, Option<UserId>>,
    /// The users of tokens that were created or assigned since.
    owners: BTreeMap<TokenId, UserId>,
    /// Tokens that were created since, and do not end a migration permanently.
    provisional: BTreeSet<TokenId>,
    /// The latest values of [`crate::User::password_reset_by`], where they were not empty.
    reset_by: BTreeMap<UserId, Channel>,
}

impl LaterFactors {
    pub(super) fn take(&mut self, entry: &Entry) {
        match entry {
            Entry::Login(login) if login.verdict == Verdict::Accept => {
                self.in_use
                    .extend(login.tokens.iter().map(|token| (*token, login.user)));
            }
            Entry::Changed(change) => match (change.object, difference(change, "password_reset_by")) {
                (Object::Token(token), _) => self.take_change(token, change),
                (Object::User(user), Some(reset_by)) => {
                    self.reset_by.remove(&user);
                    if let Some(Value::Labels(channel)) = &reset_by.new {
                        self.reset_by
                            .extend(channel.parse().ok().map(|channel| (user, channel)));
                    }
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn take_change(&mut self, token: TokenId, change: &ChangeEntry) {
        use ChangeKind::{AssignToken, EnrolPhone, EnrolToken, VerifyToken};
        let becomes = |setting, label: &str| {
            difference(change, setting).is_some_and(|it| it.new == Some(Value::Labels(label.into())))
        };
        self.owners
            .extend(change.owner.as_ref().map(|(user, _)| (token, *user)));
        let provisional = [CodeKind::Registration, CodeKind::Temporary];
        if provisional.iter().any(|kind| becomes("kind", kind.into_str())) {
            self.provisional.insert(token);
        }
        if matches!(change.kind, AssignToken | EnrolPhone | EnrolToken | VerifyToken) || becomes("state", "enabled") {
            self.in_use.entry(token).or_default();
        }
    }

    /// Notes all this in the state. Returns the users with a first factor, by name.
    pub(super) fn mark(&self, state: &mut State) -> Vec<UserId> {
        for (user, channel) in &self.reset_by {
            state.with_user(*user, |user| user.password_reset_by = Some(*channel));
        }
        let owner = |(&id, &user): (&TokenId, &Option<UserId>)| {
            let known = state.token(id);
            let is_provisional = self.provisional.contains(&id)
                || known.is_some_and(|it| matches!(it.kind, TokenKind::Registration | TokenKind::Temporary { .. }));
            let user = user.or(self.owners.get(&id).copied()).or(known.map(|it| it.user))?;
            let user = state
                .user(user)
                .filter(|user| !is_provisional && has_never_enrolled(state, user))?;
            Some((user.name.clone(), user.id))
        };
        let users = BTreeMap::from_iter(self.in_use.iter().filter_map(owner));
        for user in users.values() {
            state.with_user(*user, |user| user.had_factor = true);
        }
        users.into_values().collect()
    }
}
