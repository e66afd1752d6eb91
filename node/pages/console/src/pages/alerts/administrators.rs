//! The emails that administrators get by default: who receives them, a test, and the switch.

use quorate_api::ChangePolicy;
use quorate_app::AdministratorAlerts;
use quorate_app::nodes::AlertTarget;
use tokio::task::JoinSet;

use crate::prelude::*;

const SWITCH: &str = "/alerts/administrators";
const TEST: &str = "/alerts/test";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .dangerous(SWITCH, Permission::ManagePolicy, switch)
        .ask(TEST, Permission::ManageGateways, test)
}

pub(super) fn card(visit: &Visit) -> Card {
    let card = Card::new(t("Emails to administrators"));
    let may_switch = visit.may(Permission::ManagePolicy);
    let found = visit.services.administrator.configured.alerted_administrators();
    let card = match AdministratorAlerts::of(&visit.state()) {
        AdministratorAlerts::UpgradeUnfinished => {
            return card.part(Notice::warning(t("These emails start when you finish the upgrade.")));
        }
        AdministratorAlerts::TurnedOff => {
            let turn_on = Action::new(t("Turn on"), SWITCH).with("on", 1).class("small");
            return card
                .lead(t("These emails are turned off."))
                .action(turn_on.only_if(may_switch));
        }
        AdministratorAlerts::NoMailServer => {
            let add = Link::new(t("Add a mail server"), "/gateways/new").class("button primary");
            let notice = Notice::warning(t("No emails can be sent, because there is no mail server."));
            card.part(notice)
                .part(add.within("row").only_if(visit.may(Permission::ManageGateways)))
        }
        AdministratorAlerts::On if found.iter().all(|(_, address)| address.is_none()) => card.part(Notice::warning(t(
            "No administrator has an email address. Add one on an administrator’s page, or add a receiver.",
        ))),
        AdministratorAlerts::On => {
            let test = Action::new(super::SEND_TEST, TEST).class("small");
            card.action(test.only_if(visit.may(Permission::ManageGateways)))
        }
    };
    let rows = found.iter().map(|(user, address)| {
        let address = match address {
            Some(address) => address.as_str().text().html(),
            None => Badge(Tone::Warning, t("No email address")).html(),
        };
        [
            Link::new(user.name.to_string(), format!("/people/{}", user.id)).html(),
            address,
        ]
    });
    let turn_off = Action::new(t("Turn off"), SWITCH)
        .class("small")
        .confirmed(t("Administrators will no longer get emails about outages."));
    card.lead(t(
        "Admins and super admins get the important alerts, even when the cluster has no quorum.",
    ))
    .action(turn_off.only_if(may_switch))
    .part(Table::new([t("User"), t("Email address")], rows))
}

async fn switch(visit: Visit) -> Outcome {
    let change = ChangePolicy {
        alert_administrators: Some(visit.form.has("on")),
        ..ChangePolicy::default()
    };
    visit.api(CHANGE_POLICY).send(&change).await?;
    crate::objects::change::saved(&visit, "/alerts")
}

async fn test(visit: Visit) -> Outcome {
    let mut tests = JoinSet::new();
    for address in visit
        .services
        .administrator
        .configured
        .alerted_administrators()
        .into_iter()
        .filter_map(|it| it.1)
    {
        let nodes = visit.console.nodes.clone();
        tests.spawn(async move {
            let step = nodes.test_alert(AlertTarget::Mailbox(address.clone())).await;
            let tone = if step.outcome == "ok" { Tone::Good } else { Tone::Bad };
            Notice::new(
                tone,
                Text::Joined(vec![address.as_str().text(), step.said.text()], ": "),
            )
        });
    }
    let results = Html::all(tests.join_all().await);
    visit.show(Page::new(t("Test")).under(t("Alerts"), "/alerts").part(results))
}
