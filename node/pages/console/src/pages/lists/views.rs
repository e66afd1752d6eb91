//! Views of a list: those that everyone has, and those that the visitor has saved.

use quorate_app::AdminError;
use quorate_core::{Refusal, change::SetView, limits::VIEWS_PER_USER};
use quorate_ui::trouble;

use super::List;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/lists/views.html")]
struct Views {
    /// Names with their addresses.
    views: Vec<(Text, String)>,
    current: String,
    action: String,
    /// The name under which the current list is saved.
    saved: Option<String>,
    can_save: bool,
    typed: String,
}

pub(super) fn of(visit: &Visit, list: List, query: &Values) -> Html {
    let built_in = match list {
        List::People => [
            (t("All"), ""),
            (t("Locked"), "state=locked"),
            (t("No factor"), "factor=none"),
        ],
        List::Tokens => [
            (t("All"), ""),
            (t("Unassigned"), "owner=stock"),
            (t("Unused"), "unused=90"),
        ],
    };
    let address = |query: &str| Values::parse(query.as_bytes()).at(list.path());
    let saved = visit.session.user.views.iter().flatten();
    let own = Vec::from_iter(saved.filter(|view| *view.list == *list.name()));
    let named = own.iter().map(|view| (view.name.text(), &*view.query));
    let views = built_in.into_iter().chain(named);
    let views = Vec::from_iter(views.map(|(name, query)| (name, address(query))));
    let current = query.at(list.path());
    let saved = own.iter().find(|view| address(&view.query) == current);
    Html::of(Views {
        action: query.at(&list.below("views")),
        saved: saved.map(|view| view.name.to_string()),
        can_save: views.iter().all(|view| view.1 != current),
        typed: visit.form.get("name").to_owned(),
        views,
        current,
    })
}

pub(super) async fn set(visit: Visit, list: List) -> Outcome {
    let (query, sentence) = match visit.form.has("remove") {
        true => (None, t("The view was removed.")),
        false => (Some(visit.query.encoded().into()), t("The view was saved.")),
    };
    let view = SetView {
        user: visit.session.user.id,
        list: list.name().into(),
        name: visit.form.get("name").trim().into(),
        query,
    };
    let listings = &visit.services.administrator.listings;
    let why = match listings.set_view(visit.actor(), view).await {
        Ok(()) => return visit.done(&visit.query.at(list.path()), sentence),
        Err(AdminError::Refused(Refusal::LimitReached)) => {
            t("You can save up to {n} views. Remove one first.").with("n", VIEWS_PER_USER)
        }
        Err(error) => {
            let refused = Refused::from(error);
            match refused.errors.first() {
                Some(error) if error.field == "name" => trouble::about(t("View name"), error),
                Some(_) => t("These filters are too long to be saved."),
                None => return Err(refused),
            }
        }
    };
    super::show_with(&visit, list, Some(Notice::bad(why))).await
}
