//! The logins of one person, and what happened in each: facts, for a page to put into words.
//!
//! Caveat: the audit records the verdict, not every check. What became of a factor is concluded from the verdict, and
//! is [`FactorOutcome::Undecided`] where that does not tell.

use std::ops::Range;

use quorate_analysis::diagnosis::PastLogin;
use quorate_core::audit::{AuditRecord, ChangeKind, Entry, FederationEntry, Isolated, LoginEntry, Object};
use quorate_core::plan::Waiver;
use quorate_core::{Actor, ClientId, Factor, Method, Permission, Reason, Refusal, State, UserId, Verdict};
use tokio::time::Instant;

use super::Helpdesk;
use crate::administer::AdminError;
use crate::audit::{AuditError, AuditFilter, AuditQuery, AuditReader};
use crate::limits;
use crate::ports::Order;

/// One login.
#[derive(Debug, Clone)]
pub struct LoginStory {
    /// The number of its audit record.
    pub seq: u64,
    /// When it happened. For an isolated node, that is earlier than the time of the record.
    pub at_ms: u64,
    /// Client, node, rule, application, tokens and verdict.
    pub login: LoginEntry,
    /// Set if an isolated node has decided it.
    pub isolated: Option<Isolated>,
    /// For a code that was used before: where its token was accepted last.
    pub earlier: Option<EarlierUse>,
}

/// Logins of a person, the newest first.
#[derive(Debug, Clone, Default)]
pub struct RecentLogins {
    pub stories: Vec<LoginStory>,
    /// There may be more before the record with this number.
    pub before: Option<u64>,
    /// Records that are currently missing on this node.
    pub unavailable: u64,
}

/// When and where a token was accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EarlierUse {
    pub seq: u64,
    pub at_ms: u64,
    /// `None` if that was no login: the token was verified, or has identified a caller.
    pub client: Option<ClientId>,
}

/// What became of a factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FactorOutcome {
    Right,
    /// The login was rejected because of it.
    Failed(Reason),
    Waived(Waiver),
    /// It was not asked for here.
    NotAsked,
    /// The login was rejected for something else.
    Undecided,
}

/// Why logins cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum StoryError {
    #[error(transparent)]
    Admin(#[from] AdminError),
    #[error(transparent)]
    Audit(#[from] AuditError),
}

impl From<Refusal> for StoryError {
    fn from(refusal: Refusal) -> Self {
        StoryError::Admin(refusal.into())
    }
}

impl Helpdesk {
    /// The newest logins of a user, before a record if one is named.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn recent_logins(
        &self,
        actor: Actor,
        audit: &AuditReader,
        user: UserId,
        before: Option<u64>,
        limit: usize,
    ) -> Result<RecentLogins, StoryError> {
        actor.may_read_logins(&self.submitter.state(), user)?;
        let range = 0..before.unwrap_or(u64::MAX);
        let page = audit
            .list(newest(of_user(user), range, limit + limits::STORY_LOOK_BACK))
            .await?;
        let mut all = (0..page.records.len()).filter_map(|at| tell(&page.records[at], &page.records[at + 1..]));
        let stories = all.by_ref().take(limit).collect();
        let unread = (!page.left.is_empty()).then_some(page.left.end);
        Ok(RecentLogins {
            stories,
            before: all.next().map(|next| next.seq + 1).or(unread),
            unavailable: page.unavailable,
        })
    }

    /// The login with this record number. An actor who may not read the audit must name its user, and so cannot read
    /// all logins by counting through the numbers.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn login_story(
        &self,
        actor: Actor,
        audit: &AuditReader,
        seq: u64,
        whose: Option<UserId>,
    ) -> Result<LoginStory, StoryError> {
        match whose {
            Some(user) => actor.may_read_logins(&self.submitter.state(), user)?,
            None => actor.permit(&self.submitter.state(), Permission::ReadAudit)?,
        }
        let filter = whose.map(of_user).unwrap_or_default();
        let page = audit.list(newest(filter, seq..seq.saturating_add(1), 1)).await?;
        let story = page.records.first().and_then(|record| tell(record, &[]));
        let mut story = story.ok_or(AdminError::NotFound { what: "login" })?;
        if let Some(user) = story.login.user.filter(|_| is_replay(&story.login)) {
            let older = audit
                .list(newest(of_user(user), 0..seq, limits::STORY_LOOK_BACK))
                .await?;
            story.earlier = earlier_use(&story.login, &older.records);
        }
        Ok(story)
    }

    /// What an OpenID Connect or SAML client has made of a login: the records up to the user's next login there.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn after_login(
        &self,
        audit: &AuditReader,
        story: &LoginStory,
    ) -> Result<Vec<(u64, FederationEntry)>, StoryError> {
        let Some(user) = story.login.user else {
            return Ok(Vec::new());
        };
        let filter = AuditFilter {
            client: Some(story.login.client),
            ..of_user(user)
        };
        let query = AuditQuery {
            order: Order::OldestFirst,
            ..newest(filter, story.seq + 1..u64::MAX, limits::STORY_LOOK_AHEAD)
        };
        let records = audit.list(query).await?.records.into_iter();
        Ok(Vec::from_iter(records.map_while(|record| match record.entry {
            Entry::Federation(entry) => Some((record.at_ms, entry)),
            _ => None,
        })))
    }
}

impl LoginStory {
    pub(super) fn as_past(&self) -> PastLogin<'_> {
        PastLogin {
            at_ms: self.at_ms,
            login: &self.login,
        }
    }

    /// What became of the password.
    #[must_use]
    pub fn password(&self, state: &State) -> FactorOutcome {
        let application = state.application(self.login.application);
        let replaced_by = match self.login.facts.method {
            Method::SingleSignOn => Some(Waiver::SingleSignOn),
            Method::Certificate => Some(Waiver::Certificate),
            Method::Resumed => Some(Waiver::Resumed),
            _ => None,
        };
        if let Some(waiver) = replaced_by {
            return match application.is_none_or(|it| it.asks_for_password()) {
                true => FactorOutcome::Waived(waiver),
                false => FactorOutcome::NotAsked,
            };
        }
        // Several codes without a password are recorded with the same method as a password and a code.
        let is_scanned = self.login.facts.method == Method::QrCode;
        let asks_codes_only = application
            .is_some_and(|it| (it.factors.len() > 1 || is_scanned) && !it.factors.contains(&Factor::Password));
        if matches!(self.login.facts.method, Method::PasscodeOnly | Method::Passkey) || asks_codes_only {
            return self.left_out();
        }
        match self.login.verdict {
            Verdict::Reject(reason) if is_about_password(reason) => FactorOutcome::Failed(reason),
            Verdict::Reject(Reason::ApprovalDenied | Reason::ApprovalExpired | Reason::NoApprover) => {
                FactorOutcome::Right
            }
            // Codes are judged only after the right password.
            Verdict::Reject(reason) if !is_about_code(reason) && self.login.tokens.is_empty() => {
                FactorOutcome::Undecided
            }
            Verdict::Accept | Verdict::Reject(_) => FactorOutcome::Right,
        }
    }

    /// What became of the codes, or of what takes their place.
    #[must_use]
    pub fn second_factor(&self) -> FactorOutcome {
        match self.login.verdict {
            Verdict::Reject(reason)
                if is_about_code(reason)
                    || matches!(
                        reason,
                        Reason::Locked
                            | Reason::NoPin
                            | Reason::NoStepUpToken
                            | Reason::NoStepUpPrompt
                            | Reason::StepUpUnanswered
                    ) =>
            {
                FactorOutcome::Failed(reason)
            }
            _ if !self.login.tokens.is_empty() => FactorOutcome::Right,
            Verdict::Reject(_) if self.login.facts.method != Method::PasswordOnly => FactorOutcome::Undecided,
            Verdict::Accept | Verdict::Reject(_) => self.left_out(),
        }
    }

    fn left_out(&self) -> FactorOutcome {
        self.login.waiver.map_or(FactorOutcome::NotAsked, FactorOutcome::Waived)
    }
}

fn is_about_password(reason: Reason) -> bool {
    use Reason::{NoNtHash, PasswordChanged, PasswordDelayed, PasswordExpired, WrongPassword};
    [
        WrongPassword,
        PasswordDelayed,
        PasswordChanged,
        PasswordExpired,
        NoNtHash,
    ]
    .contains(&reason)
}

fn is_about_code(reason: Reason) -> bool {
    matches!(
        reason,
        Reason::WrongCode
            | Reason::MalformedCode
            | Reason::CodeUsed
            | Reason::CodeExpired
            | Reason::NoToken
            | Reason::SendLimit
            | Reason::CodeSent
            | Reason::CodeReplaced
            | Reason::NotEnrolled
            | Reason::SelfEnrolled
            | Reason::NotValidYet
            | Reason::PhoneDenied
            | Reason::PhoneSilent
            | Reason::PhoneQuiet
            | Reason::LinkDenied
            | Reason::LinkUnopened
            | Reason::PasskeyInvalid
            | Reason::PasskeyCopied
            | Reason::PasskeyNotAccepted
            | Reason::ClockOff
    ) || reason.is_passkey_policy()
}

/// `older` are records of the same user, the newest first.
pub(crate) fn tell(record: &AuditRecord, older: &[AuditRecord]) -> Option<LoginStory> {
    let Entry::Login(login) = &record.entry else {
        return None;
    };
    Some(LoginStory {
        seq: record.seq,
        at_ms: record.isolated.map_or(record.at_ms, |mark| mark.at_ms),
        login: login.clone(),
        isolated: record.isolated,
        earlier: is_replay(login).then(|| earlier_use(login, older)).flatten(),
    })
}

fn is_replay(login: &LoginEntry) -> bool {
    login.verdict == Verdict::Reject(Reason::CodeUsed) && !login.after_restore
}

fn earlier_use(login: &LoginEntry, older: &[AuditRecord]) -> Option<EarlierUse> {
    let using = [
        ChangeKind::VerifyToken,
        ChangeKind::EnrolToken,
        ChangeKind::ResyncToken,
        ChangeKind::CallerIdentified,
    ];
    older.iter().find_map(|record| {
        let mut tokens = login.tokens.iter();
        let client = match &record.entry {
            Entry::Login(other) if other.verdict == Verdict::Accept => tokens
                .any(|token| other.tokens.contains(token))
                .then_some(Some(other.client))?,
            Entry::Changed(change) if using.contains(&change.kind) => tokens
                .any(|token| change.object == Object::Token(*token))
                .then_some(None)?,
            _ => return None,
        };
        Some(EarlierUse {
            seq: record.seq,
            at_ms: record.at_ms,
            client,
        })
    })
}

pub(crate) fn of_user(user: UserId) -> AuditFilter {
    AuditFilter {
        user: Some(user),
        ..AuditFilter::default()
    }
}

pub(crate) fn newest(filter: AuditFilter, range: Range<u64>, limit: usize) -> AuditQuery {
    AuditQuery {
        filter,
        range,
        order: Order::NewestFirst,
        limit,
        deadline: Instant::now() + limits::AUDIT_LOOK,
    }
}
