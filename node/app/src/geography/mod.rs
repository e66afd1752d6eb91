//! Where addresses are: by the built-in countries of DB-IP, or by the operator's own file. Nothing is asked outside.
//!
//! Nodes may have different data, so a place never decides anything in the log.

mod countries;

use std::net::IpAddr;

use maxminddb::{MaxMindDbError, PathElement, Reader};
use parking_lot::RwLock;
use quorate_core::{Area, Place};

use crate::limits;

/// This node's knowledge of places.
#[derive(Default)]
pub struct Geography(RwLock<Data>);

#[derive(Default)]
enum Data {
    #[default]
    BuiltIn,
    /// The operator's file, until it has been read. No place is known then.
    Missing,
    Own(Box<Reader<Vec<u8>>>),
}

impl Geography {
    /// None for private addresses, and for those that the data lacks.
    pub fn locate(&self, address: IpAddr) -> Option<Place> {
        let address = address.to_canonical();
        match &*self.0.read() {
            Data::BuiltIn => Some(Place {
                country: countries::of(address)?.into(),
                regions: Vec::new(),
            }),
            Data::Missing => None,
            Data::Own(file) => look_up(file, address),
        }
    }

    /// Whether the data is DB-IP's, which has no regions, and which pages have to name where they use it.
    pub fn is_built_in(&self) -> bool {
        matches!(*self.0.read(), Data::BuiltIn)
    }

    /// Sets the built-in data aside, in favour of a file.
    pub fn expect_file(&self) {
        *self.0.write() = Data::Missing;
    }

    /// Uses a file in the MaxMind DB format from now on.
    ///
    /// # Errors
    /// It is no such file. Nothing has changed then.
    pub fn use_file(&self, content: Vec<u8>) -> Result<(), MaxMindDbError> {
        *self.0.write() = Data::Own(Box::new(Reader::from_source(content)?));
        Ok(())
    }

    /// Whether the area's country exists. A list that denied `UK` in place of `GB` would deny no one.
    #[must_use]
    pub fn knows(area: &Area) -> bool {
        match area {
            Area::Country(code) | Area::Region(code) => code.get(..2).is_some_and(countries::exists),
            Area::Network(_) => true,
        }
    }
}

/// Understands the layout of GeoIP2, which DB-IP has too, and the flat one of ip-location-db and IPinfo.
fn look_up(file: &Reader<Vec<u8>>, address: IpAddr) -> Option<Place> {
    use PathElement::{Index, Key};

    let found = file.lookup(address).ok()?;
    let code = |path: &[PathElement<'_>]| {
        let text = found.decode_path::<&str>(path).ok()??;
        (1..=3).contains(&text.len()).then(|| text.to_ascii_uppercase())
    };
    let country = code(&[Key("country"), Key("iso_code")]).or_else(|| code(&[Key("country_code")]));
    let country = country.filter(|code| countries::exists(code))?;
    let regions =
        (0..limits::REGION_LEVELS).map_while(|level| code(&[Key("subdivisions"), Index(level), Key("iso_code")]));
    Some(Place {
        regions: regions.map(|region| format!("{country}-{region}").into()).collect(),
        country: country.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(geography: &Geography, address: &str) -> String {
        let place = geography.locate(address.parse().unwrap());
        place.map(|place| place.to_string()).unwrap_or_default()
    }

    #[test]
    fn countries_are_known_from_the_start() {
        let geography = Geography::default();
        for (address, country) in [
            ("129.132.0.0", "CH"),
            ("::ffff:129.132.255.255", "CH"),
            ("129.133.0.0", "US"),
            ("2001:638::1", "DE"),
            ("10.0.0.1", ""),
            ("::", ""),
            ("::129.132.0.1", ""),
            ("fd00::1", ""),
            ("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", ""),
        ] {
            assert_eq!(place(&geography, address), country, "{address}");
        }
    }

    #[test]
    fn a_broken_file_does_not_bring_the_built_in_data_back() {
        let geography = Geography::default();
        geography.expect_file();
        assert!(geography.use_file(b"<html>".to_vec()).is_err());
        assert_eq!(place(&geography, "129.132.0.1"), "");
    }
}
