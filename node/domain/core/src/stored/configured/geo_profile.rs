//! Geographic profiles, which say from where a portal may be used.

use std::{fmt, net::IpAddr, str::FromStr};

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, list, text},
    limits,
    stored::{
        configured::{Behavior, Record, Settings},
        permissions::Permission,
        records::Cidr,
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// A geographic profile.
    GeoProfileId,
    "z-"
);

/// From where a portal may be entered. A disabled one lets no one in.
pub type GeoProfile = Record<GeoProfileId, GeoProfileSettings>;

/// What administrators choose about a geographic profile. The narrowest area that contains an address decides.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct GeoProfileSettings {
    /// Unique among geographic profiles.
    #[n(0)]
    pub name: Box<str>,
    /// Who may enter.
    #[n(1)]
    pub allow: Box<[Area]>,
    /// Who may not.
    #[n(2)]
    pub deny: Box<[Area]>,
    /// Whether those may enter whom neither list names.
    #[n(3)]
    pub allow_others: bool,
}

/// Where addresses are.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Area {
    /// By ISO 3166-1, such as `DE`.
    #[n(0)]
    Country(#[n(0)] Box<str>),
    /// By ISO 3166-2, such as `US-CA`.
    #[n(1)]
    Region(#[n(0)] Box<str>),
    /// An address or a range.
    #[n(2)]
    Network(#[n(0)] Cidr),
}

/// A text that names no area.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not a country, region or network")]
pub struct MalformedArea;

impl FromStr for Area {
    type Err = MalformedArea;

    fn from_str(text: &str) -> Result<Self, MalformedArea> {
        let code = text.to_ascii_uppercase();
        match code.as_bytes() {
            [b'A'..=b'Z', b'A'..=b'Z'] => Ok(Area::Country(code.into())),
            [b'A'..=b'Z', b'A'..=b'Z', b'-', part @ ..]
                if (1..=3).contains(&part.len()) && part.iter().all(u8::is_ascii_alphanumeric) =>
            {
                Ok(Area::Region(code.into()))
            }
            _ => text.parse().map(Area::Network).map_err(|_| MalformedArea),
        }
    }
}

impl fmt::Display for Area {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Area::Country(code) | Area::Region(code) => f.write_str(code),
            Area::Network(network) => network.fmt(f),
        }
    }
}

/// Where an address is, as a node has looked it up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Place {
    /// Such as `US`.
    pub country: Box<str>,
    /// Such as `US-CA`, the widest first; none if the data has none.
    pub regions: Vec<Box<str>>,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.regions.first().unwrap_or(&self.country))
    }
}

impl GeoProfileSettings {
    /// Whether an address may enter, and the area that decides it, if one does. What is not known about its place never
    /// helps it: it is taken to be in every denied area in which it could be.
    pub fn judge(&self, address: IpAddr, place: Option<&Place>) -> (bool, Option<&Area>) {
        let narrowness = |area: &Area, is_allowed: bool| match (area, place) {
            (Area::Network(network), _) => network.contains(address).then_some((2, usize::from(network.prefix()))),
            (_, None) => (!is_allowed).then_some((0, 0)),
            (Area::Country(code), Some(place)) => (*code == place.country).then_some((0, 0)),
            (Area::Region(code), Some(place)) if place.regions.is_empty() => {
                (!is_allowed && code.starts_with(&*place.country)).then_some((1, 0))
            }
            (Area::Region(code), Some(place)) => Some((1, place.regions.iter().position(|region| region == code)?)),
        };
        let allowed = self.allow.iter().map(|area| (area, true));
        (allowed.chain(self.deny.iter().map(|area| (area, false))))
            .filter_map(|(area, is_allowed)| Some((narrowness(area, is_allowed)?, is_allowed, area)))
            .max_by_key(|(narrowness, is_allowed, _)| (*narrowness, !is_allowed))
            .map_or((self.allow_others, None), |(_, is_allowed, area)| {
                (is_allowed, Some(area))
            })
    }
}

impl Settings for GeoProfileSettings {
    const WHAT: &'static str = "geographic profile";
    const PERMISSION: Permission = Permission::ManageApplications;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, _: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<GeoProfileId>(&self.name);
        for (field, areas) in [(Field::Allow, &self.allow), (Field::Deny, &self.deny)] {
            found.count(field, areas.len(), limits::AREAS);
            for (place, area) in areas.iter().take(limits::AREAS).enumerate() {
                let part = field.item(place);
                if area.to_string().parse().as_ref() != Ok(area) {
                    found.add(part.clone(), msg::is_invalid(), None);
                }
                if field == Field::Deny && self.allow.contains(area) {
                    found.add(part, msg::is_listed_twice(), msg::allow_or_deny());
                }
            }
        }
        if !self.allow_others && self.allow.is_empty() {
            found.add(Field::Allow, msg::is_empty(), msg::allow_some_area());
        }
        found
    }
}

impl Behavior for GeoProfileId {
    const MAX_COUNT: usize = limits::PORTALS;
    const LEVEL: Level = Level::SECOND;

    fn audit_values(profile: &GeoProfile, _: &State, values: &mut Values) {
        let GeoProfileSettings {
            name,
            allow,
            deny,
            allow_others,
        } = &profile.settings;
        values.put("name", text(name));
        values.put("enabled", flag(profile.enabled));
        values.put("allow", list(allow));
        values.put("deny", list(deny));
        values.put("allow_others", flag(*allow_others));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn enters(allow: &str, deny: &str, address: &str, place: &str) -> bool {
        let areas = |list: &str| list.split_whitespace().filter_map(|area| area.parse().ok()).collect();
        let profile = GeoProfileSettings {
            name: "test".into(),
            allow: areas(allow),
            deny: areas(deny),
            allow_others: allow.contains("others"),
        };
        let mut codes = place.split_whitespace().map(Box::from);
        let place = codes.next().map(|country| Place {
            country,
            regions: codes.collect(),
        });
        profile.judge(address.parse().unwrap(), place.as_ref()).0
    }

    #[test]
    fn the_narrowest_area_decides() {
        assert!(enters("de", "", "192.0.2.1", "DE"));
        assert!(!enters("DE", "", "192.0.2.1", "FR"));
        assert!(enters("others", "DE", "192.0.2.1", "FR"));
        assert!(!enters("US", "US-CA", "192.0.2.1", "US US-CA"));
        assert!(enters("US", "US-CA", "192.0.2.1", "US US-NY"));
        assert!(enters("GB-WBK", "GB-ENG", "192.0.2.1", "GB GB-ENG GB-WBK"));
        assert!(enters("192.0.2.0/24", "US-CA", "192.0.2.1", "US US-CA"));
        assert!(!enters("192.0.2.0/24", "192.0.2.1", "192.0.2.1", "DE"));
        assert!(!enters("DE", "192.0.2.0/24", "::ffff:192.0.2.1", "DE"));
    }

    #[test]
    fn what_is_unknown_never_helps() {
        assert!(!enters("DE", "", "10.0.0.1", ""));
        assert!(!enters("others", "DE", "10.0.0.1", ""));
        assert!(enters("others 10.0.0.0/8", "DE", "10.0.0.1", ""));
        assert!(enters("others", "192.0.2.0/24", "10.0.0.1", ""));
        assert!(!enters("US-CA", "", "192.0.2.1", "US"));
        assert!(!enters("US", "US-CA", "192.0.2.1", "US"));
        assert!(enters("others", "US-CA", "192.0.2.1", "DE"));
    }
}
