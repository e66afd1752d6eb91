//! Who could not log in if a site, its link, a directory or a gateway failed now.

use std::collections::BTreeSet;

use quorate_analysis::lockout::Lockouts;
use quorate_app::{ClusterStatus, Outage};
use quorate_core::State;

use crate::prelude::*;
use crate::{csv, limits};

pub(super) fn routes(routes: Routes) -> Routes {
    routes.page("/outages", Permission::ReadCluster, show)
}

/// Something that can fail.
#[derive(Template)]
#[template(path = "pages/outages/choice.html")]
struct Choice {
    outage: Outage,
    name: Text,
    kind: Text,
    symbol: &'static str,
    query: Values,
    is_chosen: bool,
}

impl Choice {
    fn new(visit: &Visit, outage: Outage, name: &str) -> Self {
        let (parameter, kind, symbol) = match outage {
            Outage::Site(_) => ("site", t("Site"), "cluster"),
            Outage::Link(_) => ("link", t("Link to the site"), "branch"),
            Outage::Directory(_) => ("directory", t("Directory"), "book"),
            Outage::Gateway(_) => ("gateway", t("Message gateway"), "mail"),
        };
        let mut query = Values::default();
        query.add(parameter, name);
        let is_chosen = visit.query.all(parameter).any(|asked| asked == name);
        let name = name.text();
        Self {
            outage,
            name,
            kind,
            symbol,
            query,
            is_chosen,
        }
    }
}

async fn show(visit: Visit) -> Outcome {
    let status = visit.survey().await?.status;
    let choices = choices(&visit, &status);
    let result = match choices.iter().find(|choice| choice.is_chosen) {
        None => t("Choose an outage to simulate.").within("empty"),
        Some(choice) => {
            let analysis = &visit.services.administrator.analysis;
            let stranded = analysis.stranded_by(visit.actor(), choice.outage.clone()).await?;
            if visit.query.has("export") {
                return Ok(export(&visit, &stranded));
            }
            result(&visit.state(), &status, choice, &stranded).html()
        }
    };
    let lead = t("See who could not log in if a site, directory or message gateway failed. Nothing is turned off.");
    let page = Page::new(t("Simulate an outage"))
        .without_table_exports()
        .under(t("Cluster"), "/cluster");
    let choices = Html::all(choices.into_iter().map(Html::of)).within("outage-choices");
    visit.show(page.lead(lead).part(choices).part(result))
}

fn choices(visit: &Visit, status: &ClusterStatus) -> Vec<Choice> {
    let state = visit.state();
    let sites = BTreeSet::from_iter(status.members.iter().map(|member| member.site.as_str()));
    // Without isolation, a site that is cut off simply serves no one.
    let allowed = status
        .members
        .iter()
        .filter(|it| sites.len() > 1 && state.allowance(it.id).is_some());
    let links = BTreeSet::from_iter(allowed.map(|member| member.site.as_str())).into_iter();
    let links = links.map(|site| (Outage::Link(site.to_owned()), site));
    let sites = sites.into_iter().map(|site| (Outage::Site(site.to_owned()), site));
    let directories = state.directories().map(|it| (Outage::Directory(it.id), &*it.name));
    let gateways = state.gateways().map(|it| (Outage::Gateway(it.id), &*it.name));
    let all = sites.chain(links).chain(directories).chain(gateways);
    all.map(|(outage, name)| Choice::new(visit, outage, name)).collect()
}

fn result(state: &State, status: &ClusterStatus, choice: &Choice, stranded: &Lockouts) -> Card {
    let (card, advice) = (Card::new(&choice.name), advice(status, &choice.outage));
    let served = served_in_isolation(state, status, &choice.outage);
    if stranded.users == 0 {
        return card
            .part(Notice::good(t("No users would be locked out.")).part(advice))
            .part(served);
    }
    let shown = stranded.first.iter().take(limits::STRANDED_SHOWN);
    let rows = shown.filter_map(|(user, application)| {
        let person = Link::new(&state.user(*user)?.name, format!("/people/{user}"));
        Some([person.html(), (&state.application(*application)?.name).html()])
    });
    let sentence =
        t("{n} user would be unable to log in.|{n} users would be unable to log in.").with("n", stranded.users);
    let more = t("Only the first users are shown. The export includes all of them.").within("muted");
    card.action(Link::new(t("Export"), choice.query.with("export", 1).at("/outages")).class("button small"))
        .part(Notice::warning(sentence).part(advice))
        .part(served)
        .part(Table::new([t("User"), t("Application")], rows))
        .part(more.only_if(stranded.first.len() > limits::STRANDED_SHOWN))
}

/// The clients that nodes without a quorum would still serve.
fn served_in_isolation(state: &State, status: &ClusterStatus, outage: &Outage) -> Html {
    let nodes = outage.isolates(status).unwrap_or_default();
    let rows = Vec::from_iter(state.clients().filter(|it| it.enabled).filter_map(|client| {
        let options = client.isolation.as_ref().filter(|it| it.names_any(&nodes))?;
        let serving = Text::list(nodes.iter().filter(|node| options.names(node)));
        let level = t("Level {level}").with("level", (options.level as u8).to_string());
        Some(cells![&client.name, serving, level, Text::duration(options.lasts_ms)])
    }));
    let is_any = !rows.is_empty();
    let columns = [
        t("Served in isolation"),
        t("Nodes"),
        t("Isolation level"),
        t("Longest time in isolation"),
    ];
    let needs = t("Logins that need a directory or a message gateway work only if these nodes can still reach one.");
    Table::new(columns, rows)
        .html()
        .and(needs.within("muted"))
        .only_if(is_any)
}

fn advice(status: &ClusterStatus, outage: &Outage) -> Text {
    match outage {
        Outage::Directory(_) => {
            t("The directory’s users can log in only with a cached password, or where no password is required.")
        }
        Outage::Gateway(_) => {
            t("Users can log in if another message gateway serves their address, or with another token.")
        }
        Outage::Site(site) if status.survives(|member| member.site == *site) => {
            let answering = status.members.iter().filter(|member| member.release.is_some());
            let left = answering.filter(|member| member.site != *site);
            t("The other sites keep a quorum. Each device must be configured with one of these addresses: {addresses}.")
                .with(
                    "addresses",
                    Text::list(BTreeSet::from_iter(left.map(|member| &member.radius))),
                )
        }
        Outage::Link(_) if outage.isolates(status).is_none() => {
            t("This site would keep the quorum, and serve all clients.")
        }
        Outage::Link(_) => {
            t("This counts only the clients that allow isolation. At this site, all others would get no answer.")
        }
        Outage::Site(_) => t("The cluster would lose its quorum. Run nodes at three sites to survive this outage."),
    }
}

fn export(visit: &Visit, stranded: &Lockouts) -> Response {
    let (state, mut file) = (visit.state(), csv::begin(["user", "application"], &visit.reader));
    for (user, application) in &stranded.first {
        if let (Some(user), Some(application)) = (state.user(*user), state.application(*application)) {
            csv::line(&mut file, [user.name.to_string(), application.name.to_string()]);
        }
    }
    csv::download("outage", file)
}
