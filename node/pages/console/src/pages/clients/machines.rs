//! The form and the card of a machine client.

use quorate_api::Client;

use crate::pages::machines;
use crate::prelude::*;

pub(super) fn fields() -> Vec<Field> {
    let offline = vec![
        Field::number("machines.offline_days", t("Maximum days offline"))
            .initially(0)
            .if_empty(0),
        Field::number("machines.offline_logons", t("Maximum offline logons"))
            .initially(0)
            .if_empty(0),
    ];
    let hint = t("Both limits start again with each online logon. Set both to 0 to turn offline logon off.");
    vec![
        Field::group(t("Offline logon"), offline).hint(hint),
        Field::switch("machines.allow_without_code", t("Allow logons without a code"))
            .hint(t("Rules, trusted networks and a grace period can then waive the code.")),
        Field::hidden("protocol", "machines"),
    ]
}

pub(super) fn card(visit: &Visit, client: &Client) -> Card {
    let list = Values::default().with("client", &client.name).at(crate::machines::PATH);
    let links = Link::new(t("Show all"), list).class("button").html();
    let count = visit
        .state()
        .machines()
        .filter(|it| !it.revoked && client.id.parse().ok() == Some(it.client))
        .count();
    Card::new(t("Machines"))
        .lead(t("Enrolled: {count}").with("count", count))
        .part(machines::enrol_link(visit, &client.name).and(links).within("row"))
}
