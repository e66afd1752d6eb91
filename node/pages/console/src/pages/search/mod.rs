//! The search. The header loads it while a name is typed, so it answers the helpdesk's questions by itself.

mod places;
mod settings;

use quorate_app::limits::FINDINGS;
use quorate_app::lists::{GroupFilter, Listed, ListedGroup};
use quorate_app::{Findings, FoundBy};
use quorate_core::User;
use quorate_core::audit::Object;
use quorate_message::manual;
use quorate_ui::words;

use crate::pages::{desk::HelpdeskCard, login::Now, token};
use crate::prelude::*;
use crate::{objects, users};

pub(crate) fn routes(routes: Routes) -> Routes {
    routes.page("/search", Permission::ReadUsers, show).page(
        settings::CHOOSE,
        Permission::ReadConfiguration,
        settings::choose,
    )
}

async fn show(visit: Visit) -> Outcome {
    let text = visit.query.get("q").trim();
    let advice =
        t("Enter part of a name, setting or serial number, or a full email address, phone number or IP address.");
    if text.is_empty() {
        return visit.show(Page::new(t("Search")).part(advice.within("empty")));
    }
    let administrator = &visit.services.administrator;
    let filter = GroupFilter {
        text: text.to_owned(),
        ..GroupFilter::default()
    };
    let (found, listed) = tokio::join!(
        administrator
            .helpdesk
            .search(visit.actor(), &visit.services.audit, text),
        administrator.listings.list_groups(visit.actor(), filter, 0, FINDINGS),
    );
    let (found, listed) = (found?, listed?);
    let has_client = found.objects.iter().any(|it| matches!(it, Object::Client(_)));
    let sender = super::clients::unknown_sender(&visit, text).await;
    let others = [
        sender.filter(|_| !has_client),
        (listed.total > 0).then(|| groups(&visit, &listed, text)),
        (found.objects_count > 0).then(|| configuration(&visit, &found)),
        settings::card(&visit, text),
    ];
    let in_manual = Values::default()
        .with("q", text)
        .at(&format!("{}/search", manual::ROOT));
    let in_manual = Link::new(t("Search the manual"), in_manual).class("button small");
    let mut page = Page::new(t("Results for “{text}”").with("text", text))
        .action(in_manual)
        .without_table_exports();
    if found.people.is_empty() && found.tokens.is_empty() && others.iter().all(Option::is_none) {
        let none = Notice::new(Tone::Neutral, t("No results found.")).part(advice);
        return visit.show(page.part(none).part(crate::scopes::own_limit(&visit)));
    }
    let meant = meant(&found);
    if let Some(user) = meant {
        page = page.part(HelpdeskCard::named(&visit, user).with_situation(&visit, user).await?);
    }
    let people = people(&visit, &found, meant.is_some()).await?;
    let cards = Html::all(people).and(tokens(&visit, &found));
    visit.show(page.part(cards).part(Html::all(others.into_iter().flatten())))
}

/// The one person who is meant. Buttons that act at once are not offered for a guess.
fn meant(found: &Findings) -> Option<&User> {
    match &found.people[..] {
        [(only, _)] => Some(only),
        [(first, by), (_, next), ..] if by < next && *by <= FoundBy::Number => Some(first),
        _ => None,
    }
}

async fn people(visit: &Visit, found: &Findings, is_first_shown: bool) -> Result<Option<Card>, Refused> {
    let listed = Vec::from_iter(found.people.iter().skip(is_first_shown.into()).map(|(user, _)| &**user));
    if listed.is_empty() {
        return Ok(None);
    }
    let mut rows = Vec::new();
    for (user, now) in listed.iter().zip(Now::of(visit, &listed).await?) {
        let state = Html::all(words::person_state(&visit.state(), user, visit.reader.now_ms));
        let name = users::link(user).html().and(state).within("row");
        rows.push([name.and(users::details(visit, user).within("muted")), now.in_brief()]);
    }
    let title = if is_first_shown { t("Other users") } else { t("Users") };
    let card = Card::new(title).part(Table::new([t("User"), t("Status")], rows));
    let more = t("{count} users match. Type more to narrow the search.").with("count", found.people_count);
    let has_more = found.people_count > found.people.len();
    Ok(Some(if has_more { card.lead(more) } else { card }))
}

fn tokens(visit: &Visit, found: &Findings) -> Html {
    let rows = found.tokens.iter().map(|it| {
        let state = words::token_state(it, visit.reader.now_ms);
        cells![token::link(it), token::owner(visit, it), state]
    });
    let table = Table::new([t("Token"), t("Owner"), t("Status")], rows);
    Card::new(t("Tokens")).part(table).only_if(!found.tokens.is_empty())
}

fn groups(visit: &Visit, listed: &Listed<ListedGroup>, text: &str) -> Card {
    let all = Link::new(t("Show all"), Values::default().with("q", text).at(crate::groups::PATH));
    limited(Card::new(t("Groups")), listed.total)
        .action(all.class("button small").only_if(listed.total > FINDINGS))
        .part(super::groups::table(visit, listed))
}

fn configuration(visit: &Visit, found: &Findings) -> Card {
    let state = visit.state();
    let rows = found.objects.iter().filter_map(|object| {
        let (kind, link) = objects::link(visit, *object)?;
        let client = match object {
            Object::Client(id) => state.client(*id),
            _ => None,
        };
        let networks = client.map(|client| Text::list(client.networks.iter().map(ToString::to_string)));
        Some(cells![link.html().and(Html::all(networks).within("muted")), kind])
    });
    limited(Card::new(t("Configuration")), found.objects_count).part(Table::new([t("Name"), t("Where")], rows))
}

/// Says so if more results match than the card lists.
fn limited(card: Card, count: usize) -> Card {
    match count > FINDINGS {
        true => card.lead(t("{count} results match. Type more to narrow the search.").with("count", count)),
        false => card,
    }
}
