//! The views of lists that an administrator has saved. They are stored with the user, so they end with the account.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{
        Decide, Effect, Terms,
        user::{expected_user, saved},
    },
    limits, names,
    stored::{permissions::Permission, records::SavedView, state::State},
    values::{
        ids::{Revision, UserId},
        level::Level,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Saves a view, in place of one with the same name, or removes it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetView {
    /// The administrator whose view it is.
    #[n(0)]
    pub user: UserId,
    /// See [`SavedView::list`].
    #[n(1)]
    pub list: Box<str>,
    /// See [`SavedView::name`].
    #[n(2)]
    pub name: Box<str>,
    /// See [`SavedView::query`]; none removes the view.
    #[n(3)]
    pub query: Option<Box<str>>,
}

impl Decide for SetView {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetView, Permission::ReadUsers).of(self.user)
    }

    /// The user keeps the revision: neither a login nor someone's open form depends on views.
    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let user = expected_user(state, self.user, None)?;
        require(names::is_name(&self.list) && names::is_name(&self.name), Field::Name)?;
        let mut views = user.views.as_deref().unwrap_or_default().to_vec();
        views.retain(|view| view.list != self.list || view.name != self.name);
        if let Some(query) = &self.query {
            require(query.len() <= limits::VIEW_QUERY_BYTES, Field::Text)?;
            Refusal::LimitReached.unless(views.len() < limits::VIEWS_PER_USER)?;
            views.push(SavedView {
                list: self.list.clone(),
                name: self.name.clone(),
                query: query.clone(),
            });
        }
        let mut user = user.clone();
        user.views = (!views.is_empty()).then(|| views.into());
        Ok(saved(user))
    }

    fn required_level(&self) -> Level {
        Level::SECOND
    }
}
