//! Geographic profiles, which decide from where a portal can be used.

use quorate_api::{Admission, GeoProfile, GeoProfileSettings, TestGeoProfile};
use quorate_app::{Draft, Edit, Geography, NetworkError, parse_networks};
use quorate_core::{Area, GeoProfileId, MalformedCidr, State};
use quorate_message::{Message, msg};

use super::Served;
use super::read::set;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

pub(crate) async fn test(call: Call<TestGeoProfile>) -> Answer<Admission> {
    let administrator = &call.site.administrator;
    let profile = call.object::<GeoProfileId>()?;
    let unreadable = |_| Failure::field("address", msg::is_invalid(), msg::use_ip_address());
    let found = administrator
        .geo
        .admission(&profile, call.body.address.trim().parse().map_err(unreadable)?);
    Ok(Reply::plain(Admission {
        allowed: found.is_allowed,
        place: found.place.map(|place| place.to_string()),
        area: found.area.map(|area| area.to_string()),
    }))
}

impl Served for GeoProfile {
    type Id = GeoProfileId;

    fn initial(_: &State, _: &GeoProfileSettings) -> quorate_core::GeoProfileSettings {
        Default::default()
    }

    fn read(_: &Site, asked: GeoProfileSettings, edit: &mut Edit<GeoProfileId>) -> Result<(), Failure> {
        let is_new = edit.is_new();
        let Draft { settings, errors } = &mut edit.draft;
        let mut areas = |field: &str, texts: Vec<String>| errors.read_list(field, &texts, parse_areas);
        set(&mut settings.name, asked.name);
        set(&mut settings.allow, asked.allow.map(|texts| areas("allow", texts)));
        set(&mut settings.deny, asked.deny.map(|texts| areas("deny", texts)));
        let usual = is_new.then_some(settings.allow.is_empty());
        set(&mut settings.allow_others, asked.allow_others.or(usual));
        Ok(())
    }

    fn shape(_: &Site, profile: &quorate_core::GeoProfile) -> Result<Self, Failure> {
        Ok(GeoProfile {
            id: profile.id.to_string(),
            name: profile.name.to_string(),
            allow: profile.allow.iter().map(Area::to_string).collect(),
            deny: profile.deny.iter().map(Area::to_string).collect(),
            allow_others: profile.allow_others,
            enabled: profile.enabled,
            revision: profile.revision.0,
        })
    }
}

fn parse_areas(entry: &str) -> Result<Vec<Area>, (Message, Message)> {
    if let Some(area) = entry.parse().ok().filter(Geography::knows) {
        return Ok(vec![area]);
    }
    let hint = match parse_networks(entry) {
        Ok(networks) => return Ok(networks.into_iter().map(Area::Network).collect()),
        Err(NetworkError::Malformed(MalformedCidr::Address)) => msg::use_area(),
        Err(error) => error.message(),
    };
    Err((msg::is_not_an_area(), hint))
}
