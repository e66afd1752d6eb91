//! How a caller's last password reset went. The portal says the same to everyone, so only the audit log can tell.
//!
//! Caveat: a reset that found no user is recorded only with the name that was entered. It is attributed to the user
//! who has that name or directory email address, if it is among the latest [`limits::RESETS_LOOK_BACK`] of its kind.
//! Staff with scopes do not see such records.

use quorate_analysis::diagnosis::ResetProblem;
use quorate_analysis::limits::DIAGNOSIS_RECENT_MS;
use quorate_core::audit::{AuditRecord, ChangeEntry, ChangeKind, Entry, Object};
use quorate_core::{Actor, State, User};
use quorate_credentials::fold_name;

use super::{StoryError, newest, of_user};
use crate::audit::{AuditFilter, AuditReader};
use crate::limits;
use crate::users::address::SoughtEmail;
use crate::users::names::user_named;

/// The recent resets of all users.
pub(super) struct RecentResets<'a> {
    state: &'a State,
    audit: &'a AuditReader,
    since_ms: u64,
    /// The records that name no user.
    unassigned: Vec<AuditRecord>,
}

impl<'a> RecentResets<'a> {
    pub(super) async fn read(state: &'a State, audit: &'a AuditReader, now_ms: u64) -> Result<Self, StoryError> {
        use ChangeKind::{ResetCaptchaFailed, ResetLimited, ResetNoDirectory, ResetUnknownName};
        let mut resets = Self {
            state,
            audit,
            since_ms: now_ms.saturating_sub(DIAGNOSIS_RECENT_MS),
            unassigned: Vec::new(),
        };
        for kind in [ResetUnknownName, ResetNoDirectory, ResetLimited, ResetCaptchaFailed] {
            let filter = AuditFilter {
                kind: Some(kind.into_str().to_owned()),
                ..AuditFilter::default()
            };
            let records = resets.list(filter).await?;
            resets.unassigned.extend(records);
        }
        Ok(resets)
    }

    /// The problem of the user's last reset and its time, if there is one from the record `first_seq` on.
    pub(super) async fn problem(&self, user: &User, first_seq: u64) -> Result<Option<(ResetProblem, u64)>, StoryError> {
        let own = self.list(of_user(user.id)).await?;
        let named = self
            .unassigned
            .iter()
            .filter(|it| step(it).is_some_and(|step| self.names(step, user)));
        let mut records = Vec::from_iter(
            own.iter()
                .chain(named)
                .filter(|it| it.seq >= first_seq && step(it).is_some()),
        );
        records.sort_by_key(|record| std::cmp::Reverse(record.seq));
        let steps = Vec::from_iter(records.iter().copied().filter_map(step));
        Ok(self
            .conclude(user, &steps)
            .zip(records.first().map(|record| record.at_ms)))
    }

    async fn list(&self, filter: AuditFilter) -> Result<Vec<AuditRecord>, StoryError> {
        if self.state.reset_profiles().next().is_none() {
            return Ok(Vec::new());
        }
        let filter = AuditFilter {
            since_ms: Some(self.since_ms),
            ..filter
        };
        let query = newest(filter, 0..u64::MAX, limits::RESETS_LOOK_BACK);
        Ok(self.audit.list(query).await?.records)
    }

    /// Whether a step that found no user was begun with this user's name or address.
    fn names(&self, step: &ChangeEntry, user: &User) -> bool {
        if !matches!(step.object, Object::ResetProfile(_)) {
            return false;
        }
        let is_mail = |mail: SoughtEmail| user.origin.as_ref().is_some_and(|origin| mail.is(&origin.mail));
        // Unlike a login, a reset looks for a name without a domain in every directory.
        let is_short_name = || fold_name(&step.name).is_ok_and(|it| it.domain.is_empty() && it.name == user.name.name);
        match user_named(self.state, &step.name) {
            Some(named) => named.id == user.id,
            None => is_short_name() || SoughtEmail::new(&step.name).is_some_and(is_mail),
        }
    }

    /// `steps` has the newest first.
    fn conclude(&self, user: &User, steps: &[&ChangeEntry]) -> Option<ResetProblem> {
        let wrong = steps
            .iter()
            .take_while(|it| it.kind == ChangeKind::ResetCodeWrong)
            .count();
        // A user who got no message can only guess, or wait too long.
        let is_consequence = |kind| matches!(kind, ChangeKind::ResetCodeWrong | ChangeKind::ResetExpired);
        let cause = steps.iter().find(|it| !is_consequence(it.kind));
        let step = cause
            .filter(|it| it.kind == ChangeKind::ResetNoGateway)
            .or(steps.first())?;
        Some(match step.kind {
            ChangeKind::ResetUnknownName | ChangeKind::ResetNoDirectory => self.not_found(user, step),
            ChangeKind::ResetNoAddress => ResetProblem::NoAddress,
            ChangeKind::ResetNoGateway => ResetProblem::NoGateway,
            ChangeKind::ResetReplaced => ResetProblem::Replaced,
            ChangeKind::ResetBarred => ResetProblem::Barred,
            ChangeKind::ResetLimited => ResetProblem::Limited,
            ChangeKind::ResetCaptchaFailed => ResetProblem::CaptchaFailed,
            ChangeKind::ResetCodeWrong => ResetProblem::WrongCodes(wrong),
            ChangeKind::ResetExpired => ResetProblem::Expired,
            ChangeKind::ResetNoFactor => ResetProblem::NoFactor,
            ChangeKind::ResetPasswordUnfit => ResetProblem::UnfitPassword,
            ChangeKind::DirectoryPasswordRefused => ResetProblem::DirectoryRefused,
            ChangeKind::DirectoryPasswordUnknown | ChangeKind::OrderDirectoryPassword => ResetProblem::DirectorySilent,
            ChangeKind::ResetPinSent => ResetProblem::AwaitsPin,
            ChangeKind::ResetCodeRight | ChangeKind::ResetPasswordChosen => ResetProblem::Unfinished,
            _ => return None,
        })
    }

    fn not_found(&self, user: &User, step: &ChangeEntry) -> ResetProblem {
        let mut profiles = self.state.reset_profiles();
        let profile = profiles.find(|it| step.object == Object::ResetProfile(it.id));
        match profile.filter(|it| !it.includes(user)) {
            Some(profile) => ResetProblem::NotServed(profile.id),
            None if step.kind == ChangeKind::ResetNoDirectory => ResetProblem::NoDirectory,
            None => ResetProblem::NotFound,
        }
    }
}

/// The step of a reset that a record describes. Visitors' other records are about tokens.
fn step(record: &AuditRecord) -> Option<&ChangeEntry> {
    match &record.entry {
        Entry::Changed(change) if matches!(change.actor, Actor::Visitor { .. }) => {
            Some(change).filter(|it| !matches!(it.object, Object::Token(_)))
        }
        _ => None,
    }
}
