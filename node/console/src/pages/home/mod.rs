//! The dashboard: whether logins work, how many there were, and what needs attention.
//!
//! Each count is a link to the list that it counts. The search box is that of the frame, drawn larger here.

mod findings;
mod logins;
mod risk;
mod services;

use quorate_app::AuditFilter;
use quorate_app::lists::UserFilter;
use quorate_app::nodes::Survey;

use self::findings::Finding;
use crate::limits;
use crate::pages::audit::{self, Events};
use crate::pages::{backups, cluster};
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes.page("/", Permission::ReadUsers, show)
}

/// The sentence on top, and what else there is to do.
#[derive(Template)]
#[template(path = "pages/home/headline.html")]
struct Headline {
    symbol: &'static str,
    first: Finding,
    others: Vec<Finding>,
    invite: Option<Link>,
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
    let page = Page::new(t("Home"));
    let disowned = super::login::disowned(&visit, None).await;
    if !visit.may(Permission::ReadCluster) || !visit.may(Permission::ReadAudit) {
        let hint = t(
            "Enter a name, email address, phone number or serial number above to see the user’s last login explained.",
        );
        let first = Finding::new(Tone::Neutral, t("Find a user"), hint, "");
        let headline = Headline {
            symbol: "search",
            first,
            others: Vec::new(),
            invite: None,
        };
        let (people, _) = people(&visit).await?;
        let page = page.part(Html::of(headline)).part(disowned);
        return visit.show(page.part(people.within("home-tiles")));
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
    let (first, mut others) = findings::of(&visit, &survey, rising);
    others.extend(ways_in);
    let symbol = first.tone.name();
    let page = page
        .part(Html::of(Headline {
            symbol,
            first,
            others,
            invite,
        }))
        .part(disowned)
        .part(failure_spike)
        .part(people.and(chores(&visit, &survey)).within("home-tiles"))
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
    let tiles = Html::all([
        tile("lock", t("Locked users"), locked, "/people?state=locked"),
        tile("key", t("Without a factor"), without, "/people?factor=none"),
    ]);
    let invite = Link::new(t("Invite all users without a factor"), "/people/invite").class("button");
    let can_invite = without > 0 && visit.may(Permission::ManageUsers);
    Ok((tiles, can_invite.then_some(invite)))
}

fn chores(visit: &Visit, survey: &Survey) -> Html {
    let certificates = cluster::certificates::due(survey, visit.reader.now_ms);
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
