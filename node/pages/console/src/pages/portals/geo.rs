//! Geographic profiles, with a way to try an address.

use quorate_api::{GeoProfile, TestGeoProfile};
use quorate_core::{Area, ConfiguredKind, GeoProfileId};
use quorate_ui::geography::credit;

use crate::objects::{Hooks, Kind, Titles};
use crate::prelude::*;

pub(crate) static GEO_PROFILES: Kind<GeoProfile> = Kind {
    stored: ConfiguredKind::GeoProfile,
    titles: Titles {
        list: t("Geographic profiles"),
        lead: t("A geographic profile defines which countries, regions and networks can access a portal."),
        add: t("Add a geographic profile"),
        created: t("Geographic profile created"),
        changed: t("Geographic profile changed"),
        disabled: t("Geographic profile disabled"),
        enabled: t("Geographic profile enabled"),
        deleted: t("Geographic profile deleted"),
    },
    columns: &[
        (t("Allow list"), |_, profile| Text::list(&profile.allow)),
        (t("Deny list"), |_, profile| Text::list(&profile.deny)),
    ],
    fields,
    hooks: Hooks {
        overview: |visit, object| Box::pin(overview(visit, object)),
        ..Hooks::NONE
    },
};

#[derive(Template)]
#[template(path = "pages/portals/test.html")]
pub(crate) struct AddressForm(pub(crate) String);

fn fields(_: &Visit, _: Option<&GeoProfile>) -> Vec<Field> {
    let areas = vec![
        Field::list("allow", t("Allow list"))
            .example("DE\nUS-CA\n10.0.0.0/8")
            .hint(t(
                "One per line. Private addresses have no country, so list their networks.",
            )),
        Field::list("deny", t("Deny list")).hint(t(
            "A network takes precedence over a region, and a region over a country.",
        )),
        Field::switch("allow_others", t("Allow all others")).without_default(),
    ];
    vec![
        Field::line("name", t("Name")).example("europe").required(),
        Field::group(t("Access restrictions"), areas),
    ]
}

async fn overview(visit: &Visit, shown: &GeoProfile) -> Result<Html, Refused> {
    let administrator = &visit.services.administrator;
    let profile = administrator.configured.find::<GeoProfileId>(&shown.id)?;
    let mut areas = profile.allow.iter().chain(&profile.deny);
    let has_regions = areas.any(|area| matches!(area, Area::Region(_)));
    let warning = t("Regions require a location database. Without one, denying a region denies its whole country.");
    let warning = Notice::warning(warning).only_if(has_regions && !administrator.geo.geography().coverage().regions);
    let address = match visit.query.get("address").trim() {
        "" => visit.source.to_canonical().to_string(),
        typed => typed.to_owned(),
    };
    let test = Card::new(t("Test an address"))
        .part(Html::of(AddressForm(address.clone())))
        .part(verdict(visit, address).await?)
        .part(credit(&visit.services));
    let portals = super::users_of(visit, |portal| portal.geo_profile == Some(profile.id));
    Ok(warning.and(Html::all([test, portals]).within("columns")))
}

async fn verdict(visit: &Visit, address: String) -> Result<Notice, Refused> {
    let asked = TestGeoProfile { address };
    let found = match visit.api_here(TEST_GEO_PROFILE).send(&asked).await {
        Err(refused) if refused.kind == ProblemKind::Invalid => {
            return Ok(Notice::warning(t("Enter an IPv4 or IPv6 address.")));
        }
        found => found?,
    };
    let facts = Facts::default()
        .with(t("Location"), found.place.map_or(t("Unknown"), |place| place.text()))
        .with(t("Matching entry"), found.area.as_deref().unwrap_or("–"));
    Ok(match found.allowed {
        true => Notice::good(t("Access allowed")).part(facts),
        false => Notice::bad(t("Access denied")).part(facts),
    })
}
