//! The attribution that pages owe to the built-in table of countries.

use crate::prelude::*;

/// What the licence of the built-in countries asks of a page that uses them.
pub fn credit(services: &Services) -> Html {
    let link = Link::new(t("IP geolocation by DB-IP"), "https://db-ip.com").class("small muted");
    link.only_if(services.administrator.geo.geography().is_built_in())
}
