//! Databases in the MaxMind DB format: the layout of GeoIP2, which DB-IP has too, and the flat layouts of
//! ip-location-db and IPinfo.
//!
//! Caveat: some databases, such as DB-IP City Lite, have the names of regions but not their codes, so they give
//! no regions.

use std::net::IpAddr;

use bytes::Bytes;
use maxminddb::PathElement::{self, Index, Key};
use maxminddb::{LookupResult, Reader, WithinOptions};
use quorate_core::Place;
use quorate_core::risk::{Coordinates, parse_asn};

use super::countries;
use crate::limits;

type Found<'a> = LookupResult<'a, Bytes>;

pub(super) struct Database {
    reader: Box<Reader<Bytes>>,
    pub has_countries: bool,
    pub has_regions: bool,
    pub has_coordinates: bool,
    pub has_asns: bool,
}

impl Database {
    /// None if the content has another format. Its first records show what it contains.
    pub fn open(content: Bytes) -> Option<Self> {
        let reader = Box::new(Reader::from_source(content).ok()?);
        let sample = Vec::from_iter(networks(&reader)?.take(limits::MMDB_SAMPLE).flatten());
        let places = || sample.iter().filter_map(place);
        Some(Self {
            has_countries: places().next().is_some(),
            has_regions: places().any(|place| !place.regions.is_empty()),
            has_coordinates: sample.iter().any(|found| coordinates(found).is_some()),
            has_asns: sample.iter().any(|found| asn(found).is_some()),
            reader,
        })
    }

    /// Counts the networks that have a record; None if the file is damaged. The format has no checksum, so this walks
    /// the whole search tree, and reads records at intervals.
    pub fn count(&self) -> Option<u64> {
        let mut count = 0;
        for (at, found) in networks(&self.reader)?.enumerate() {
            let found = found.filter(|_| at < limits::MMDB_NETWORKS)?;
            if at % limits::MMDB_CHECK_INTERVAL == 0 {
                // Searching for a key that no record has reads all of the record.
                found.decode_path::<bool>(&[Key("")]).ok()?;
            }
            count += u64::from(found.has_data());
        }
        Some(count)
    }

    pub fn locate(&self, address: IpAddr) -> Option<(Place, Option<Coordinates>)> {
        let found = self.reader.lookup(address).ok()?;
        Some((place(&found)?, coordinates(&found)))
    }

    pub fn asn(&self, address: IpAddr) -> Option<u32> {
        asn(&self.reader.lookup(address).ok()?)
    }
}

/// Includes networks without a record, so that a limit on the items also limits the work.
fn networks(reader: &Reader<Bytes>) -> Option<impl Iterator<Item = Option<Found<'_>>>> {
    let options = WithinOptions::default().include_networks_without_data();
    Some(reader.networks(options).ok()?.map(Result::ok))
}

fn place(found: &Found<'_>) -> Option<Place> {
    let code = |path: &[PathElement<'_>]| {
        let text = found.decode_path::<&str>(path).ok()??;
        (1..=3).contains(&text.len()).then(|| text.to_ascii_uppercase())
    };
    let country = code(&[Key("country"), Key("iso_code")])
        .or_else(|| code(&[Key("country_code")]))
        .or_else(|| code(&[Key("country")]));
    let country = country.filter(|code| countries::exists(code))?;
    let regions = (0..limits::REGION_LEVELS).map_while(|level| {
        let flat = || (level == 0).then(|| code(&[Key("region_code")]))?;
        code(&[Key("subdivisions"), Index(level), Key("iso_code")]).or_else(flat)
    });
    Some(Place {
        regions: regions.map(|region| format!("{country}-{region}").into()).collect(),
        country: country.into(),
    })
}

fn coordinates(found: &Found<'_>) -> Option<Coordinates> {
    // Each value has a name in GeoIP2, which flat layouts have too, and a shorter one in some of IPinfo's.
    let value = |name, short| {
        number(found, &[Key("location"), Key(name)])
            .or_else(|| number(found, &[Key(name)]))
            .or_else(|| number(found, &[Key(short)]))
    };
    let hundredths = |degrees: f64, most: f64| (degrees.abs() <= most).then(|| (degrees * 100.0).round() as i16);
    let latitude = hundredths(value("latitude", "lat")?, 90.0)?;
    let longitude = hundredths(value("longitude", "lng")?, 180.0)?;
    let is_vague = value("accuracy_radius", "radius").is_some_and(|km| km >= f64::from(limits::VAGUE_RADIUS_KM));
    // Some databases write zeros for an unknown position.
    (!is_vague && (latitude, longitude) != (0, 0)).then_some(Coordinates { latitude, longitude })
}

/// Publishers store numbers as doubles, floats, integers or text.
fn number(found: &Found<'_>, path: &[PathElement<'_>]) -> Option<f64> {
    let value: serde_json::Value = found.decode_path(path).ok()??;
    value.as_f64().or_else(|| value.as_str()?.parse().ok())
}

fn asn(found: &Found<'_>) -> Option<u32> {
    let integer = |path: &[PathElement<'_>]| found.decode_path::<u32>(path).ok().flatten();
    let number = integer(&[Key("autonomous_system_number")])
        .or_else(|| parse_asn(found.decode_path(&[Key("asn")]).ok()??))
        .or_else(|| integer(&[Key("traits"), Key("autonomous_system_number")]));
    number.filter(|number| *number != 0)
}
