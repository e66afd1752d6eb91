//! The users who got their first factor after a backup, according to a newer audit. If they counted as never enrolled,
//! a migration upstream would accept their previous token again.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    audit::{ChangeEntry, ChangeKind, Entry, Object, Value},
    plan::has_never_enrolled,
    restore::later_credentials::difference,
    stored::{
        records::{CodeKind, TokenKind},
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
}

impl LaterFactors {
    pub(super) fn take(&mut self, entry: &Entry) {
        match entry {
            Entry::Login(login) if login.verdict == Verdict::Accept => {
                self.in_use
                    .extend(login.tokens.iter().map(|token| (*token, login.user)));
            }
            Entry::Changed(change) => {
                if let Object::Token(token) = change.object {
                    self.take_change(token, change);
                }
            }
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

    /// The users who have had a factor in use since, whether or not the backup has them.
    pub(super) fn users(&self, state: &State) -> BTreeSet<UserId> {
        let owner = |(&id, &user): (&TokenId, &Option<UserId>)| {
            let known = state.token(id);
            let is_provisional = self.provisional.contains(&id)
                || known.is_some_and(|it| matches!(it.kind, TokenKind::Registration | TokenKind::Temporary { .. }));
            let user = user.or(self.owners.get(&id).copied()).or(known.map(|it| it.user))?;
            (!is_provisional).then_some(user)
        };
        self.in_use.iter().filter_map(owner).collect()
    }

    /// Marks the users for whom it was the first factor, and returns them by name.
    pub(super) fn mark(&self, state: &mut State) -> Vec<UserId> {
        let known = self.users(state).into_iter().filter_map(|id| state.user(id));
        let first = known.filter(|user| has_never_enrolled(state, user));
        let users = BTreeMap::from_iter(first.map(|user| (user.name.clone(), user.id)));
        for user in users.values() {
            state.with_user(*user, |user| user.had_factor = true);
        }
        users.into_values().collect()
    }
}
