//! Chooses the one thing to tell the helpdesk. What blocks a login now comes before what happened earlier.

use std::{convert::identity, sync::Arc};

use quorate_core::{
    Client, ClientId, CodeKind, GatewayId, Reason, Report, ResetProfileId, State, Token, User, Verdict,
    audit::LoginEntry,
    login::{Awaits, UnfinishedLogin},
    method,
    plan::{self, LoginContext},
};

use crate::{
    explain::Rejection,
    limits,
    readiness::{Assessor, Holdings, Obstacle},
};

/// The main fact about a user's logins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Diagnosis {
    /// A login would be rejected for this reason, whatever the user enters.
    Blocked(Reason),
    /// The user has no usable token at all.
    NoFactor,
    /// The user's latest login was at a client that their tokens or their password do not fit.
    NotReady(ClientId, Obstacle),
    DirectoryDown {
        /// Whether the user can log in with a remembered password.
        is_remembered: bool,
    },
    /// The directory did not answer the last login, but answers now.
    DirectoryBack,
    /// The user needs a code that no gateway sends.
    Undeliverable,
    Unfinished(Awaits),
    /// The last login was rejected for a reason that no longer applies.
    Resolved,
    /// The last login is recent, and nothing has changed its meaning.
    LastLogin,
    /// The user's last attempt was a password reset, and it has not succeeded.
    Reset(ResetProblem),
    /// No login has arrived recently.
    Quiet,
}

/// Why a reset has not given the user a new password.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResetProblem {
    /// The profile includes neither the user's directory nor, for a local user, local users.
    NotServed(ResetProfileId),
    /// The profile includes the user, but the name or address did not lead there.
    NotFound,
    NoDirectory,
    NoAddress,
    NoGateway,
    /// The directory's account was deleted and created again.
    Replaced,
    /// The account was locked, disabled or without a password.
    Barred,
    Limited,
    CaptchaFailed,
    /// With the number of wrong codes in a row.
    WrongCodes(usize),
    Expired,
    NoFactor,
    UnfitPassword,
    DirectoryRefused,
    DirectorySilent,
    AwaitsPin,
    Unfinished,
}

/// A login with a verdict.
#[derive(Clone, Copy)]
pub struct PastLogin<'a> {
    pub at_ms: u64,
    pub login: &'a LoginEntry,
}

/// What is known about one user's attempts.
pub struct Evidence<'a> {
    pub state: &'a State,
    pub user: &'a User,
    pub now_ms: u64,
    pub last: Option<PastLogin<'a>>,
    /// Only if it is later than `last`.
    pub unfinished: Option<UnfinishedLogin>,
    /// Only if it is later than both.
    pub reset: Option<ResetProblem>,
    /// None if the user has no directory, or it was not asked.
    pub is_directory_up: Option<bool>,
    /// For each node and each gateway that it has used: how many ms ago, and whether it worked.
    pub gateways: &'a [(GatewayId, u64, bool)],
}

impl Evidence<'_> {
    pub fn diagnosis(&self, assessor: &Assessor<'_>) -> Diagnosis {
        let last = self.last.filter(|last| self.is_recent(last.at_ms));
        let awaits = self
            .unfinished
            .filter(|login| self.is_recent(login.at_ms))
            .map(|login| login.awaits);
        let is_remembered = self.is_password_remembered() && awaits != Some(Awaits::Directory);
        let is_down = self.is_directory_up == Some(false);
        if let Some(problem) = self.reset.filter(|_| self.account_block().is_none() && !is_down) {
            return Diagnosis::Reset(problem);
        }
        match (self.account_block(), self.misfit(assessor, last)) {
            (Some(reason), _) => Diagnosis::Blocked(reason),
            _ if is_down && (!is_remembered || (awaits.is_none() && last.is_none())) => {
                Diagnosis::DirectoryDown { is_remembered }
            }
            _ if self.is_undeliverable(awaits) => Diagnosis::Undeliverable,
            (None, Some((client, obstacle))) => Diagnosis::NotReady(client, obstacle),
            (None, None) => self.progress(assessor, awaits, last),
        }
    }

    /// How far the user's recent logins have come.
    fn progress(&self, assessor: &Assessor<'_>, awaits: Option<Awaits>, last: Option<PastLogin<'_>>) -> Diagnosis {
        match (awaits, last) {
            (Some(Awaits::Directory), _) if self.is_directory_up == Some(true) => Diagnosis::DirectoryBack,
            (Some(Awaits::Enrolment | Awaits::Code), _) if self.factors().is_empty() => Diagnosis::NoFactor,
            (Some(Awaits::Enrolment), _) if !plan::has_never_enrolled(self.state, self.user) => Diagnosis::Resolved,
            (Some(awaits), _) => Diagnosis::Unfinished(awaits),
            (None, Some(last)) => self.after(assessor, last),
            (None, None) if self.factors().is_empty() => Diagnosis::NoFactor,
            (None, None) => Diagnosis::Quiet,
        }
    }

    fn account_block(&self) -> Option<Reason> {
        if let Some(bar) = self.state.account_bar(self.user, self.now_ms) {
            return Some(bar.reason());
        }
        self.user.locked_at(self.now_ms).then_some(Reason::Locked)
    }

    /// The obstacle at the client of a recent login that did not succeed, if the login's own story would not name it.
    fn misfit(&self, assessor: &Assessor<'_>, last: Option<PastLogin<'_>>) -> Option<(ClientId, Obstacle)> {
        let client = |id| self.state.client(id).filter(|client| client.id != ClientId::RESET);
        let (client, readiness) = match self.unfinished.filter(|login| self.is_recent(login.at_ms)) {
            Some(login) => client(login.client).map(|it| (it, assessor.of_login(it, self.user)))?,
            None => {
                let last = last.filter(|last| last.login.verdict != Verdict::Accept)?;
                client(last.login.client).map(|it| (it, assessor.of_context(&self.repeating(it, last))))?
            }
        };
        let is_temporary = |token: &&Arc<Token>| token.kind.code_kind() == CodeKind::Temporary;
        let obstacle = readiness.obstacle().filter(|obstacle| match obstacle {
            Obstacle::Token(Holdings::OnlyPasskeys | Holdings::OtherTokens | Holdings::RejectedPasskey, _) => {
                !self.factors().iter().any(is_temporary)
            }
            Obstacle::SelfEnrolled => !self.factors().iter().any(is_temporary),
            Obstacle::NoMschap(_) | Obstacle::NoChap | Obstacle::UpstreamDisabled(_) => true,
            _ => false,
        });
        Some((client.id, obstacle?))
    }

    /// The same request as in this login, without its rating.
    fn repeating<'b>(&'b self, client: &'b Client, last: PastLogin<'b>) -> LoginContext<'b> {
        let (user, facts) = (self.user, &last.login.facts);
        LoginContext {
            rating: None,
            ..LoginContext::of_facts(client, Some(user), Some(&user.name), facts, self.now_ms)
        }
    }

    /// Compares a recent login with what the same request would meet now.
    fn after(&self, assessor: &Assessor<'_>, last: PastLogin<'_>) -> Diagnosis {
        use Reason::*;
        use Rejection::For;
        let Some(rejections) = self.rejections(assessor, last) else {
            return Diagnosis::LastLogin;
        };
        let is_at_portal = self.state.portal_of(last.login.client).is_some();
        match (last.login.verdict, rejections.first()) {
            (_, Some(For(NoToken | CodeUsed))) if self.factors().is_empty() => Diagnosis::NoFactor,
            (Verdict::Accept, None) if is_at_portal && self.factors().is_empty() => Diagnosis::NoFactor,
            (Verdict::Reject(reason), _) if rejections.contains(&For(reason)) => Diagnosis::LastLogin,
            // Only passwordless logins are locked, which the story of the last one explains.
            (Verdict::Reject(_), Some(For(Locked))) => Diagnosis::LastLogin,
            (_, Some(For(reason))) => Diagnosis::Blocked(*reason),
            (_, Some(Rejection::NoGateway)) => Diagnosis::Undeliverable,
            (_, Some(Rejection::DirectoryDisabled)) => self.user.origin.as_ref().map_or(Diagnosis::LastLogin, |it| {
                Diagnosis::NotReady(last.login.client, Obstacle::DirectoryDisabled(it.directory))
            }),
            (Verdict::Reject(NoToken | NotValidYet), None) if self.factors().is_empty() => Diagnosis::NoFactor,
            (
                Verdict::Reject(
                    Locked | UserDisabled | ClientDisabled | ApplicationDisabled | NotValidYet | NoPin | NetworkBlocked
                    | RefusedByRule | NotInGroups | DomainNotAllowed | MfaRequired | NoConsoleRole | NoToken
                    | AccountEnded,
                ),
                None,
            ) => Diagnosis::Resolved,
            (Verdict::Reject(UnconfirmedCredential), None) if !self.state.has_credentials_to_review(self.user) => {
                Diagnosis::Resolved
            }
            (Verdict::Reject(WrongPassword | PasswordExpired), None) if self.has_password_since(last) => {
                Diagnosis::Resolved
            }
            _ => Diagnosis::LastLogin,
        }
    }

    /// None if the request cannot be repeated: its client is gone, or it was part of a password reset.
    fn rejections(&self, assessor: &Assessor<'_>, last: PastLogin<'_>) -> Option<Vec<Rejection>> {
        let client = self
            .state
            .client(last.login.client)
            .filter(|client| client.id != ClientId::RESET)?;
        let context = self.repeating(client, last);
        let mut plan = plan::plan(self.state, &context)?;
        if last.login.facts.method == quorate_core::Method::Passkey {
            plan = plan.by_passkey();
        }
        let mut found = assessor.rejections(&context, &plan);
        // A certificate, an upstream or single sign-on can stand in for a password, so only a real login shows these.
        found.retain(|it| !matches!(it, Rejection::For(Reason::WrongPassword | Reason::NothingToProve)));
        Some(found)
    }

    fn is_undeliverable(&self, awaits: Option<Awaits>) -> bool {
        let report = |token: &Token| Some(self.state.dispatch(self.state.sent_code(token.id)?.request)?.report);
        let mut factors = self.factors();
        if awaits == Some(Awaits::SentCode) {
            return factors.iter().any(|token| match report(token) {
                Some(Some(Report::Sent { .. })) | None => false,
                Some(Some(Report::Failed)) => true,
                Some(Some(Report::Unknown) | None) => self.outages(token).any(identity),
            });
        }
        factors.retain(|token| token.kind.code_kind() != CodeKind::Recovery);
        !factors.is_empty()
            && factors
                .iter()
                .all(|token| token.kind.channel().is_some() && self.outages(token).all(identity))
    }

    /// For each of the user's gateways for the token, whether its latest message has failed recently, at whichever node.
    fn outages(&self, token: &Token) -> impl Iterator<Item = bool> {
        let channels = token.kind.channel().into_iter();
        let gateways = channels.flat_map(|channel| self.state.gateways_for(self.user, channel));
        gateways.map(|gateway| {
            let latest = self.gateways.iter().filter(|(id, ..)| *id == gateway.id).min();
            latest.is_some_and(|(_, age_ms, has_worked)| !has_worked && *age_ms < limits::DIAGNOSIS_RECENT_MS)
        })
    }

    fn factors(&self) -> Vec<&Arc<Token>> {
        let mut ready = method::ready(self.state.tokens_of(self.user.id), self.now_ms);
        ready.retain(|token| token.kind.code_kind() != CodeKind::Registration);
        ready
    }

    fn is_password_remembered(&self) -> bool {
        let directory = self
            .user
            .origin
            .as_ref()
            .and_then(|it| self.state.directory(it.directory));
        directory.is_some_and(|directory| directory.recalled(self.user, self.now_ms).is_some())
    }

    fn has_password_since(&self, last: PastLogin<'_>) -> bool {
        self.user.password.is_some() && !self.user.must_change_password && self.user.password_changed_ms > last.at_ms
    }

    fn is_recent(&self, at_ms: u64) -> bool {
        self.now_ms.saturating_sub(at_ms) < limits::DIAGNOSIS_RECENT_MS
    }
}
