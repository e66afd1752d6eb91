//! The clients at which one user can log in, and what is in the way at the others.

use std::sync::Arc;

use quorate_analysis::readiness::Readiness;
use quorate_core::{Client, User};

use super::fix::{self, Subject};
use super::words;
use crate::limits;
use crate::prelude::*;

#[derive(Template)]
#[template(
    ext = "html",
    source = "<details><summary>{{ self.0 }}</summary>{{ self.1 }}</details>"
)]
struct Folded(Text, Text);

/// None if the visitor may not see the user's logins, or if there is no client for the user.
pub(crate) fn card(visit: &Visit, user: &User) -> Option<Card> {
    let (state, queries) = (visit.state(), &visit.services.administrator.readiness);
    let groups = queries.of_user(visit.actor(), user).ok()?;
    let row = |(readiness, clients): (Readiness, Vec<Arc<Client>>)| {
        let subject = Subject::User(user, clients.first()?.id);
        let (badge, cause) = match readiness {
            Readiness::Ready => (Badge(Tone::Good, t("Can log in")), Html::default()),
            Readiness::Provisional(it) => (Badge(Tone::Warning, t("Only for now")), words::explained(&state, it)),
            Readiness::Blocked(it) => (Badge(Tone::Bad, t("Cannot log in")), words::explained(&state, it)),
            Readiness::Excluded(why) => (
                Badge(Tone::Neutral, t("Not allowed")),
                words::exclusion(&state, why)?.html(),
            ),
        };
        let button = readiness.obstacle().map(|it| fix::button(visit, &state, subject, it));
        Some(cells![names(&clients), badge, cause, Html::all(button)])
    };
    let rows = Vec::from_iter(groups.into_iter().filter_map(row));
    let columns = [t("Clients"), t("Status"), t("Cause"), t("Remedy")];
    (!rows.is_empty()).then(|| Card::new(t("Where this user can log in")).part(Table::new(columns, rows)))
}

/// The helpdesk cannot open clients, so these are not links.
fn names(clients: &[Arc<Client>]) -> Html {
    let list = |clients: &[Arc<Client>]| Text::list(clients.iter().map(|client| client.name.text()));
    let (first, rest) = clients.split_at(clients.len().min(limits::CLIENTS_NAMED));
    let more = Folded(t("… and {n} more").with("n", rest.len()), list(rest));
    list(first).html().and(Html::of(more).only_if(!rest.is_empty()))
}
