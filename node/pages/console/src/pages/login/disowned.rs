//! Logins that their users have reported as someone else's.

use quorate_app::DisputedLogin;
use quorate_core::UserId;
use quorate_ui::{trouble, words};

use crate::prelude::*;
use crate::{limits, users};

/// The recent reports of one user, or of all users; nothing if there are none.
pub(crate) async fn disowned(visit: &Visit, user: Option<UserId>) -> Html {
    let (services, state) = (&visit.services, visit.state());
    let account = &services.administrator.own_account;
    let limit = visit.rows(limits::DISOWNED);
    let reports = match account
        .disowned_logins(visit.actor(), &services.audit, user, limit)
        .await
    {
        Ok(reports) => reports,
        Err(error) => return Notice::warning(trouble::sentence(&error.into())).html(),
    };
    let row = |&DisputedLogin { user, at_ms, login }: &DisputedLogin| {
        let who = Link::new(words::person(state.user(user)?), users::address(user));
        let login = login.map(|seq| Link::new(t("Show the login"), format!("/logins/{seq}?person={user}")));
        Some([who.html(), Text::Ago(at_ms).html(), Html::all(login)])
    };
    let rows = Vec::from_iter(reports.iter().filter_map(row));
    let (has_reports, table) = (!rows.is_empty(), Table::new([t("User"), t("Time"), t("Login")], rows));
    let advice = t("Call the user, have them change their password, and review their tokens together.");
    let notice = Notice::warning(t("User reported a login as not theirs"));
    notice.part(advice).part(table).only_if(has_reports)
}
