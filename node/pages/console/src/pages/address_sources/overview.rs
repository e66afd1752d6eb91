//! The copy of a source on each node, and a way to look an address up.

use quorate_api::{CodedMessage, address_sources::*};
use quorate_message::Message;
use quorate_ui::geography::credit;

use super::{ADDRESS_SOURCES, kind_name};
use crate::pages::portals::geo::AddressForm;
use crate::prelude::*;

pub(super) async fn show(visit: &Visit, source: &AddressSource) -> Result<Html, Refused> {
    let address = visit.query.get("address").trim();
    let mut test = Card::new(t("Test an address"))
        .lead(t("The result combines all enabled sources."))
        .part(Html::of(AddressForm(address.to_owned())));
    if !address.is_empty() {
        test = test.part(facts(visit, address.to_owned()).await?);
    }
    Ok(Html::all(source.status.as_ref().map(|status| copies(visit, source, status))).and(test))
}

fn copies(visit: &Visit, source: &AddressSource, status: &AddressSourceStatus) -> Card {
    let notice = match status.state {
        AddressSourceState::Current => None,
        AddressSourceState::Updating => Some((
            Tone::Neutral,
            t("The data is being loaded. Reload this page to see the result."),
        )),
        AddressSourceState::Missing => Some((Tone::Bad, t("No node has this data. Logins continue without it."))),
        AddressSourceState::Different => Some((Tone::Warning, t("Not all nodes have the newest data."))),
        AddressSourceState::Failed => Some((
            Tone::Warning,
            t("The last refresh failed. The last good copy is in use."),
        )),
    };
    let refresh = Action::new(t("Refresh now"), ADDRESS_SOURCES.action(source, "refresh"));
    let columns = [t("Node"), t("Status"), t("Entries"), t("Last refresh")];
    Card::new(t("Data on each node"))
        .action(refresh.only_if(visit.may(ADDRESS_SOURCES.permission())))
        .part(Html::all(notice.map(|(tone, text)| Notice::new(tone, text))))
        .part(Html::all(status.warning.as_ref().map(translated).map(Notice::warning)))
        .part(Table::new(columns, status.nodes.iter().map(row)))
}

fn row(copy: &AddressCopy) -> [Html; 4] {
    let badge = match copy.state {
        AddressCopyState::Current => Badge(Tone::Good, t("Loaded")),
        AddressCopyState::Different => Badge(Tone::Warning, t("Older data")),
        AddressCopyState::Missing => Badge(Tone::Bad, t("No data")),
        AddressCopyState::NoAnswer => Badge(Tone::Warning, t("No response")),
    };
    let problem = copy.problem.as_ref().map(|it| translated(it).within("muted"));
    [
        (&copy.node).html(),
        badge.html().and(Html::all(problem)),
        copy.entries.map_or("–".text(), Text::Number).html(),
        copy.refreshed_ms.map_or("–".text(), Text::Ago).html(),
    ]
}

fn translated(message: &CodedMessage) -> Text {
    Message::from(message).text()
}

async fn facts(visit: &Visit, address: String) -> Result<Html, Refused> {
    let found = match visit.api(LOOK_UP_ADDRESS).send(&LookUpAddress { address }).await {
        Err(refused) if refused.kind == ProblemKind::Invalid => {
            return Ok(Notice::warning(t("Enter an IPv4 or IPv6 address.")).html());
        }
        found => found?,
    };
    let or_unknown = |value: Option<String>| value.map_or(t("Unknown"), |value| value.text());
    let position = found.latitude.zip(found.longitude);
    let position = position.map(|(latitude, longitude)| format!("{latitude}, {longitude}"));
    let lists = match found.lists.is_empty() {
        true => "–".text(),
        false => Text::list(found.lists.iter().map(|kind| kind_name(kind))),
    };
    let facts = Facts::default()
        .with(t("Location"), or_unknown(found.place))
        .with(t("Coordinates"), or_unknown(position))
        .with(t("AS number"), or_unknown(found.asn.map(|asn| format!("AS{asn}"))))
        .with(t("Address lists"), lists);
    Ok(facts.html().and(credit(&visit.services)))
}
