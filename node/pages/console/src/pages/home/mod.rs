//! The dashboard: whether logins work, how many there were, and what needs attention.
//!
//! Each count is a link to the list that it counts. The search box is that of the frame, drawn larger here.

mod findings;
mod headline;
mod impaired;
mod logins;
mod risk;
mod services;

use quorate_app::AuditFilter;
use quorate_app::lists::UserFilter;
use quorate_app::nodes::Survey;

use self::headline::Headline;
use crate::limits;
use crate::pages::audit::{self, Events};
use crate::pages::{backups, cluster};
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/", Permission::ReadUsers, show)
        .page("/home/live", Permission::ReadWholeAudit, headline::update)
}

/// A count of things that need attention.
#[derive(Template)]
#[template(path = "pages/home/tile.html")]
struct Tile {
    symbol: &'static str,
    label: Text,
    count: usize,
    address: &'static str,
}

fn tile(symbol: &'static str, label: Text, count: usize, address: &'static str) -> Html {
    Html::of(Tile {
        symbol,
        label,
        count,
        address,
    })
}

async fn show(visit: Visit) -> Outcome {
    let page = Page::new(t("Home")).action(shortcuts(&visit));
    let disowned = super::login::disowned(&visit, None).await;
    if !visit.may(Permission::ReadCluster) || !visit.may(Permission::ReadWholeAudit) {
        let (people, invite) = people(&visit).await?;
        let page = page.part(Html::of(Headline::of_search())).part(disowned);
        let mut page = page
            .part(crate::scopes::own_limit(&visit))
            .part(people.within("home-tiles"))
            .part(Html::all(invite.map(|link| link.within("row"))));
        if visit.may(Permission::ManageUsers) && visit.may(Permission::ReadAudit) {
            page = page.part(last_events(&visit).await.unwrap_or_else(unreadable));
        }
        return visit.show(page);
    }
    let (survey, people, logins, failure_spike, events, ways_in) = tokio::join!(
        visit.survey(),
        people(&visit),
        logins::cards(&visit),
        logins::failure_spike(&visit),
        last_events(&visit),
        findings::of_ways_in(&visit),
    );
    let (survey, (people, invite)) = (survey?, people?);
    let (rising, failure_spike) = failure_spike.unwrap_or_else(|refused| (None, unreadable(refused)));
    let page = page
        .part(Html::of(Headline::of(&visit, &survey, rising)))
        .part(disowned)
        .part(failure_spike)
        .part(findings::tasks(&visit, &survey, ways_in))
        .part(super::setup::checklist(&visit, &survey))
        .part(Html::all(super::directories::unsynchronised(&visit)))
        .part(people.and(chores(&visit, &survey)).within("home-tiles"))
        .part(Html::all(invite.map(|link| link.within("row"))))
        .part(logins.unwrap_or_else(unreadable))
        .part(events.unwrap_or_else(unreadable));
    visit.show(page.part(services::cards(&visit, &survey)))
}

/// The rest of the page is needed most when a part of the node is damaged.
fn unreadable(refused: Refused) -> Html {
    Notice::warning(quorate_ui::trouble::sentence(&refused)).html()
}

/// Their tiles, and the link to invite those without a factor.
async fn people(visit: &Visit) -> Result<(Html, Option<Link>), Refused> {
    let listings = &visit.services.administrator.listings;
    let count = |filter| listings.count_people(visit.actor(), filter);
    let (locked, without) = tokio::try_join!(count(UserFilter::locked()), count(UserFilter::without_factor()))?;
    let label = match super::directories::unsynchronised(visit).is_empty() {
        true => t("Without a factor"),
        false => t("Without a factor (incomplete)"),
    };
    let tiles = Html::all([
        tile("lock", t("Locked users"), locked, "/people?state=locked"),
        tile("key", label, without, "/people?factor=none"),
    ]);
    let invite = Link::new(t("Invite all users without a factor"), "/people/invite").class("button");
    let can_invite = without > 0 && visit.may(Permission::ManageUsers);
    Ok((tiles, can_invite.then_some(invite)))
}

fn chores(visit: &Visit, survey: &Survey) -> Html {
    let certificates = cluster::certificates::due(visit, survey);
    let backups = backups::due(survey, visit.reader.now_ms);
    let (pending, to_renew) = (visit.state().pending().count(), "/cluster/certificates?due=1");
    Html::all([
        tile("clock", t("Pending changes"), pending, "/pending"),
        tile("shield", t("Certificates to renew"), certificates, to_renew),
        tile("archive", t("Backups that need attention"), backups, "/backups?due=1"),
    ])
}

async fn last_events(visit: &Visit) -> Result<Html, Refused> {
    let records = audit::recent(visit, AuditFilter::default(), limits::LAST_EVENTS).await?;
    Ok(Events::new(visit, &records).card("/audit").html())
}

/// The objects that administrators add most often.
fn shortcuts(visit: &Visit) -> Html {
    let kinds = [quorate_core::ConfiguredKind::Client, quorate_core::ConfiguredKind::Rule].into_iter();
    let kinds = kinds.filter(|kind| visit.may(kind.permission()));
    let kinds = kinds.filter_map(|kind| crate::objects::kind(visit.menu, kind));
    Html::all(kinds.map(|kind| Link::new(&kind.titles().add, kind.start_of_adding()).class("button")))
}
