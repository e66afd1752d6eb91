//! Countries and networks in words, and the attribution that pages owe to the built-in table of countries.

use quorate_core::risk::{Country, SeenAddress};
use quorate_message::countries;

use crate::prelude::*;

/// What the licence of the built-in countries asks of a page that uses them.
pub fn credit(services: &Services) -> Html {
    let link = Link::new(t("IP geolocation by DB-IP"), "https://db-ip.com").class("small muted");
    link.only_if(services.administrator.geo.geography().is_built_in())
}

pub fn country(country: Country) -> Text {
    countries::label(country.as_str()).text()
}

/// The country, address and AS number, as far as they are known.
pub fn network(seen: SeenAddress) -> Text {
    let asn = seen.asn.map(|asn| format!("AS{asn}").text());
    let parts = [seen.country.map(country), Some(seen.site.to_string().text()), asn];
    Text::Joined(parts.into_iter().flatten().collect(), " · ")
}
