//! Where nodes differ from each other and from the cluster's settings, and the settings for sites.

mod words;

use std::collections::BTreeSet;

use quorate_api::{ComparedSetting, NodeSettings, NodeValue};
use quorate_app::nodes::{NodeReport, NodeSetting, Survey};

use crate::prelude::*;

const PATH: &str = "/node-settings";

pub(super) fn routes(routes: Routes) -> Routes {
    let routes = routes.page(PATH, Permission::ReadCluster, show);
    routes.change(PATH, Permission::ManageCluster, save)
}

async fn show(visit: Visit) -> Outcome {
    let settings = visit.api(SHOW_SITES).call().await?;
    page(&visit, form(&visit).showing(&settings)).await
}

async fn save(visit: Visit) -> Outcome {
    let form = form(&visit);
    let Err(refused) = visit.api(CHANGE_SITES).on_form_terms().form(&form).await else {
        return visit.done(PATH, t("The settings were saved."));
    };
    let current = visit.api(SHOW_SITES).call().await?;
    page(&visit, form.refused_beside(&refused, &current)).await
}

pub(super) fn form(visit: &Visit) -> Form {
    let members = visit.console.nodes.replica.status().members;
    let sites = BTreeSet::from_iter(members.iter().filter(|it| !it.witness).map(|it| it.site.to_string()));
    let hint =
        t("The leader moves to the first of these sites that has a healthy node. By default, any node can lead.");
    let sites = sites.iter().map(|site| (site, site.text()));
    let fields = vec![
        Field::picks("preferred", t("Preferred sites"), sites).hint(hint),
        Field::switch("local_reads", t("Local reads")).hint(t(
            "Each node checks web sign-ins and access tokens without asking the leader. A revocation can then take up to 3 seconds.",
        )),
    ];
    Form::new(visit, PATH, t("Save"), fields).editable(visit.may(Permission::ManageCluster))
}

async fn page(visit: &Visit, form: Form) -> Outcome {
    let mut compared = visit.api(COMPARE_NODE_SETTINGS).call().await?;
    compared.settings.sort_by_key(|setting| !setting.differs);
    let columns = [t("Setting"), t("Status"), t("Cluster"), t("In the nodes’ files")];
    let page = Page::new(t("Node settings"))
        .lead(t("A node uses the cluster’s settings unless its configuration file overrides them. Timers are set only in the files."))
        .part(summary(&compared))
        .part(Card::new(t("Comparison")).part(Table::new(columns, compared.settings.iter().map(row))));
    visit.show(page.part(form.part(overridden(visit, &["cluster.preferred_sites"]).await)))
}

fn summary(compared: &NodeSettings) -> Html {
    let differs = compared.settings.iter().any(|setting| setting.differs);
    let unknown =
        t("The settings of these nodes are unknown, because they did not respond or run an earlier release: {nodes}.");
    let remedy = t(
        "To use the cluster’s value, remove the setting from the node’s file and run “systemctl reload quorate”. Changed timers need a restart.",
    );
    Html::all([
        Notice::warning(t("Some settings differ."))
            .part(remedy)
            .only_if(differs),
        Notice::warning(unknown.with("nodes", Text::list(&compared.unknown))).only_if(!compared.unknown.is_empty()),
        Notice::good(t("All nodes use the same settings.")).only_if(!differs && compared.unknown.is_empty()),
    ])
}

fn row(setting: &ComparedSetting) -> [Html; 4] {
    let status = match setting.differs {
        true => Badge(Tone::Warning, t("Different")),
        false => Badge(Tone::Good, t("Same")),
    };
    let lines = |value: &str| Html::all(words::lines(&setting.name, value).iter().map(|line| line.within("")));
    let value = |it: &NodeValue| lines(&it.value).and(Text::list(&it.nodes).within("muted"));
    let values = Html::all(setting.values.iter().map(value)).and("–".only_if(setting.values.is_empty()));
    // The key is needed only to fix a file.
    let key = (&setting.name).within("muted").only_if(setting.differs);
    let cluster = lines(setting.cluster.as_deref().unwrap_or_default());
    [
        words::title(&setting.name).html().and(key),
        status.html(),
        cluster,
        values,
    ]
}

/// A notice for a page whose settings some nodes take from their files; nothing if none does.
pub(crate) async fn overridden(visit: &Visit, settings: &[&str]) -> Html {
    let survey = visit.survey().await;
    survey
        .map(|survey| overridden_in(&survey, settings))
        .unwrap_or_default()
}

pub(crate) fn overridden_in(survey: &Survey, settings: &[&str]) -> Html {
    Html::all(settings.iter().map(|&name| {
        let is_own = |setting: &NodeSetting| setting.name == name && setting.own.is_some();
        let overrides = |report: &NodeReport| report.settings.iter().flatten().any(is_own);
        let nodes = Vec::from_iter(survey.reports().filter(|it| overrides(it.1)).map(|it| &it.0.name));
        let sentence = t("On {nodes}, “{setting}” in the configuration file takes precedence over this page.");
        Notice::warning(sentence.with("setting", name).with("nodes", Text::list(&nodes)))
            .part(Link::new(t("Compare node settings"), PATH))
            .only_if(!nodes.is_empty())
    }))
}
