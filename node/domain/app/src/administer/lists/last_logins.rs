//! The last login of each user in a list, as far as the reader may know it.

use std::sync::Arc;

use quorate_core::audit::Object;
use quorate_core::{Actor, State, User, UserId};

use super::{Listed, UserFilter, UserOrder, Window};
use crate::{LoginStatistics, limits};

/// A row of the list of users.
pub struct ListedUser {
    pub user: Arc<User>,
    pub last_login: LastLogin,
}

/// When a user's last accepted login was. Times are in ms since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LastLogin {
    At(u64),
    /// This node has noted none. It does not know about logins before this time.
    NoneSince(u64),
    /// The reader may not see this user's logins.
    Hidden,
    /// The statistics cannot be read. The list is still shown, because the helpdesk needs it.
    Unknown,
}

impl UserFilter {
    pub(crate) fn list_with_logins(
        &self,
        state: &Arc<State>,
        reader: Actor,
        statistics: &dyn LoginStatistics,
        now_ms: u64,
        window: Window<UserOrder>,
    ) -> Listed<ListedUser> {
        let needs_all = window.order == UserOrder::LastLogin || window.rows_per_page > limits::USES_READ_SINGLY;
        let all = needs_all.then(|| statistics.user_logins());
        let from_ms = statistics.standing().logins_from_ms;
        let last_login = |user: UserId| {
            if reader.may_read_logins(state, user).is_err() {
                return LastLogin::Hidden;
            }
            let found = match &all {
                Some(Ok(all)) => Some(all.binary_search_by_key(&user, |it| it.0).ok().map(|at| all[at].1)),
                Some(Err(_)) => None,
                None => statistics.object_used_ms(Object::User(user)).ok(),
            };
            match found {
                Some(Some(at_ms)) => LastLogin::At(at_ms),
                Some(None) => LastLogin::NoneSince(from_ms),
                None => LastLogin::Unknown,
            }
        };
        // A hidden login must not show in the order either.
        let listed = self.list(state, now_ms, window, |user| match last_login(user) {
            LastLogin::At(at_ms) => at_ms,
            LastLogin::NoneSince(_) | LastLogin::Hidden | LastLogin::Unknown => 0,
        });
        let row = |user: Arc<User>| ListedUser {
            last_login: last_login(user.id),
            user,
        };
        Listed {
            rows: listed.rows.into_iter().map(row).collect(),
            total: listed.total,
            page: listed.page,
            state: listed.state,
            now_ms,
        }
    }
}
