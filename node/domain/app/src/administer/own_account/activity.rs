//! Users look after their own logins, trusted browsers, trips and language, and the helpdesk reads what they report.

use quorate_core::audit::{AuditRecord, ChangeKind, Entry, Object, Value};
use quorate_core::command::OwnAction;
use quorate_core::{Actor, DeviceId, UserId};

use super::OwnAccount;
use super::factors::require_fresh;
use crate::administer::AdminError;
use crate::administer::helpdesk::{newest, of_user, tell};
use crate::administer::{LoginStory, NewTrip, StoryError};
use crate::{AuditFilter, AuditQuery, AuditReader, LoginResult, Order, Session, limits};

/// A user has said that a login was somebody else's.
#[derive(Debug, Clone)]
pub struct DisputedLogin {
    pub user: UserId,
    /// When it was reported, in ms since 1970.
    pub at_ms: u64,
    /// The number of the login's record; none if it was reported before it had a verdict.
    pub login: Option<u64>,
}

impl OwnAccount {
    /// The user's newest logins. Accepted and rejected ones are fetched apart, so that an intruder cannot push a login
    /// off the list by failing on purpose.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn own_logins(&self, session: &Session, audit: &AuditReader) -> Result<Vec<LoginStory>, StoryError> {
        let mut stories = Vec::new();
        for (result, limit) in [
            (LoginResult::Accepted, limits::OWN_ACCEPTS),
            (LoginResult::Rejected, limits::OWN_REJECTS),
        ] {
            let filter = AuditFilter {
                result: Some(result),
                ..of_user(session.user.id)
            };
            let page = audit.list(newest(filter, 0..u64::MAX, limit)).await?;
            stories.extend(page.records.iter().filter_map(|record| tell(record, &[])));
        }
        stories.sort_by_key(|story| std::cmp::Reverse(story.seq));
        Ok(stories)
    }

    /// The user's login from a new place that was received at this time. The node that sends the notice of such a
    /// login does not know the number of its audit record.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn notified_login(
        &self,
        session: &Session,
        audit: &AuditReader,
        received_ms: u64,
    ) -> Result<LoginStory, StoryError> {
        let filter = AuditFilter {
            result: Some(LoginResult::Accepted),
            since_ms: Some(received_ms.saturating_sub(limits::NOTIFIED_LOGIN_MARGIN_MS)),
            ..of_user(session.user.id)
        };
        let query = AuditQuery {
            order: Order::OldestFirst,
            ..newest(filter, 0..u64::MAX, limits::NOTIFIED_LOGIN_CANDIDATES)
        };
        let page = audit.list(query).await?;
        let mut stories = page.records.iter().filter_map(|record| tell(record, &[]));
        let story = stories.find(|LoginStory { login, .. }| {
            login.received_ms == received_ms && login.facts.rating.iter().any(|it| it.is_from_new_place())
        });
        Ok(story.ok_or(AdminError::NotFound { what: "login" })?)
    }

    /// Reports one of the user's logins as somebody else's. Ends the user's sessions, this one too, and all trust.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn disown_login(&self, session: &Session, audit: &AuditReader, seq: u64) -> Result<(), StoryError> {
        let page = audit
            .list(newest(of_user(session.user.id), seq..seq.saturating_add(1), 1))
            .await?;
        let login = page.records.first().and_then(|record| tell(record, &[]));
        login.ok_or(AdminError::NotFound { what: "login" })?;
        Ok(self.change_own(session, OwnAction::DisownLogin(seq)).await?)
    }

    /// The recent reports of one user or of everybody, as far as the actor may read their logins. The newest first.
    ///
    /// # Errors
    /// [`StoryError`].
    pub async fn disowned_logins(
        &self,
        actor: Actor,
        audit: &AuditReader,
        user: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<DisputedLogin>, StoryError> {
        let filter = AuditFilter {
            user,
            kind: Some(ChangeKind::DisownLogin.into_str().into()),
            since_ms: Some(self.submitter.clock.now_ms().saturating_sub(limits::DISOWNED_MS)),
            ..AuditFilter::default()
        };
        let page = audit.list(newest(filter, 0..u64::MAX, limit)).await?;
        let state = self.submitter.state();
        let reports = page.records.iter().filter_map(disowned);
        Ok(reports
            .filter(|report| actor.may_read_logins(&state, report.user).is_ok())
            .collect())
    }

    /// Once this returns, no node waives a code for the browser.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn revoke_own_device(&self, session: &Session, device: DeviceId) -> Result<(), AdminError> {
        self.change_own(session, OwnAction::RevokeDevice(device)).await
    }

    /// Replaces or cancels the user's trip. A trip suppresses notices of logins, so it needs the same proof as a change
    /// of factors.
    ///
    /// # Errors
    /// [`AdminError::NotAllowed`] unless the user has just signed in, or another [`AdminError`].
    pub async fn set_own_trip(&self, session: &Session, trip: Option<NewTrip>) -> Result<(), AdminError> {
        require_fresh(session)?;
        let now_ms = self.submitter.clock.now_ms();
        let trip = trip.map(|trip| trip.check(now_ms)).transpose()?;
        self.change_own(session, OwnAction::SetTrip(trip)).await
    }

    /// Sets the language of the messages to the user.
    ///
    /// # Errors
    /// [`AdminError::OfDirectory`] if the user's directory states one, or another [`AdminError`].
    pub async fn choose_own_language(&self, session: &Session, language: &str) -> Result<(), AdminError> {
        self.change_own(session, OwnAction::ChooseLanguage(language.into()))
            .await
    }
}

fn disowned(record: &AuditRecord) -> Option<DisputedLogin> {
    let Entry::Changed(change) = &record.entry else {
        return None;
    };
    let Object::User(user) = change.object else { return None };
    let login = change.differences.iter().flatten().find_map(|said| match said.new {
        Some(Value::Number(seq)) => Some(seq),
        _ => None,
    });
    Some(DisputedLogin {
        user,
        at_ms: record.at_ms,
        login,
    })
}
