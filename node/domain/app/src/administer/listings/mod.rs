//! Reading [lists](crate::administer::lists), and the views of them that administrators save.

mod export;

use std::sync::Arc;

use quorate_core::change::SetView;
use quorate_core::{Actor, Change, Permission, State, Token, TokenId, User};

pub use self::export::{ExportedAddress, TokenExportPage, TokenExportRow, UserExportRow};
use super::Submitter;
use crate::administer::AdminError;
use crate::administer::lists::{
    GroupFilter, Listed, ListedGroup, ListedToken, ListedUser, TokenFilter, TokenOrder, UserFilter, UserOrder, Window,
    has_short_key,
};
use crate::clients::fields::FieldErrors;
use crate::ports::LoginStatistics;

/// Lists and exports of users and tokens.
#[derive(Clone)]
pub struct Listings {
    submitter: Arc<Submitter>,
}

impl Listings {
    pub(super) fn new(submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
        }
    }

    /// One page of the people who match.
    ///
    /// # Errors
    /// [`AdminError::Missing`].
    pub async fn list_people(
        &self,
        actor: Actor,
        filter: UserFilter,
        window: Window<UserOrder>,
    ) -> Result<Listed<Arc<User>>, AdminError> {
        self.scan(actor, move |state, now_ms| filter.list(state, now_ms, window, |_| 0))
            .await
    }

    /// The same with each user's last login, by which this list can also be sorted.
    ///
    /// # Errors
    /// [`AdminError::Missing`].
    pub async fn list_people_with_logins(
        &self,
        actor: Actor,
        statistics: Arc<dyn LoginStatistics>,
        filter: UserFilter,
        window: Window<UserOrder>,
    ) -> Result<Listed<ListedUser>, AdminError> {
        let listed = self.scan(actor, move |state, now_ms| {
            filter.list_with_logins(state, actor, &*statistics, now_ms, window)
        });
        listed.await
    }

    /// How many people match.
    ///
    /// # Errors
    /// [`AdminError::Missing`].
    pub async fn count_people(&self, actor: Actor, filter: UserFilter) -> Result<usize, AdminError> {
        self.scan(actor, move |state, now_ms| filter.count(state, now_ms)).await
    }

    /// One page of the groups that match, counted from 0 and sorted by name. No directory is asked.
    ///
    /// # Errors
    /// [`AdminError::Missing`].
    pub async fn list_groups(
        &self,
        actor: Actor,
        filter: GroupFilter,
        page: usize,
        rows_per_page: usize,
    ) -> Result<Listed<ListedGroup>, AdminError> {
        let window = Window {
            order: (),
            descending: false,
            page,
            rows_per_page,
        };
        let listed = self.scan(actor, move |state, now_ms| {
            let sees_configuration = actor.permit(state, Permission::ReadConfiguration).is_ok();
            filter.list(state, sees_configuration, now_ms, window)
        });
        listed.await
    }

    /// One page of the tokens that match.
    ///
    /// # Errors
    /// [`AdminError::Missing`]; [`AdminError::Overloaded`] if the statistics have to be made again first.
    pub async fn list_tokens(
        &self,
        actor: Actor,
        statistics: Arc<dyn LoginStatistics>,
        filter: TokenFilter,
        window: Window<TokenOrder>,
    ) -> Result<Listed<ListedToken>, AdminError> {
        let listed = self.scan(actor, move |state, now_ms| {
            filter.list(state, &*statistics, now_ms, window)
        });
        listed.await?.map_err(|_| AdminError::Overloaded)
    }

    /// At most `limit` tokens with a short key, in the order of their IDs.
    ///
    /// # Errors
    /// [`AdminError::Missing`].
    pub async fn list_short_keys(
        &self,
        actor: Actor,
        after: Option<TokenId>,
        limit: usize,
    ) -> Result<Vec<Arc<Token>>, AdminError> {
        let find = move |state: &Arc<State>, _: u64| {
            let short = state.tokens_after(after).filter(|token| has_short_key(token));
            Vec::from_iter(short.take(limit).cloned())
        };
        self.scan(actor, find).await
    }

    /// Saves or removes a view.
    ///
    /// # Errors
    /// [`AdminError`]; [`LimitReached`](quorate_core::Refusal::LimitReached) if the user has too many.
    pub async fn set_view(&self, actor: Actor, view: SetView) -> Result<(), AdminError> {
        let mut errors = FieldErrors::default();
        errors.check_label("name", &view.name, false);
        errors.finish()?;
        self.submitter.administer(actor, vec![Change::SetView(view)]).await
    }

    /// Looks at many users or tokens, on a blocking thread, away from logins.
    pub(crate) async fn scan<T: Send + 'static>(
        &self,
        actor: Actor,
        look: impl FnOnce(&Arc<State>, u64) -> T + Send + 'static,
    ) -> Result<T, AdminError> {
        self.submitter.permit(actor, Permission::ReadUsers)?;
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let found = crate::run_blocking(move || look(&state, now_ms)).await;
        found.map_err(|_| AdminError::Overloaded)
    }
}
