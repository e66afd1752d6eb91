//! What this node knows about IP addresses: their place, their autonomous system, and the lists that contain them.
//!
//! A place comes from the node's own `geo_file` if it has one. Otherwise it comes from the first location source that
//! knows the address, or from the built-in countries of DB-IP. A lookup reads only memory.
//!
//! Nodes may have different data for a while, so `decide` never looks an address up.

mod copy;
mod countries;
mod json;
mod lines;
mod mmdb;
mod ranges;
mod report;
mod store;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::RwLock;
use quorate_core::risk::{AddressInfo, Coordinates, ListKind, Location};
use quorate_core::{AddressEntry, AddressSource, AddressSourceId, AddressSourceKind, Area, Place, State};
use quorate_message::{Message, msg};

use self::copy::{Content, LocalCopy, digest_of};
pub use self::copy::{CopyVersion, Summary};
pub use self::lines::parse_address_entry;
use self::mmdb::Database;
pub use self::report::{AddressReport, Coverage, GeoFile, SourceReport};
pub use self::store::{AddressFiles, AddressStore};
use crate::Replica;

/// This node's address data.
pub struct Geography {
    replica: Arc<dyn Replica>,
    loaded: RwLock<Loaded>,
}

#[derive(Default)]
struct Loaded {
    geo_file: Option<OwnFile>,
    copies: BTreeMap<AddressSourceId, Arc<LocalCopy>>,
}

#[derive(Default)]
struct OwnFile {
    /// None until the file has been read. No place is known until then.
    database: Option<Database>,
    status: GeoFile,
}

impl Geography {
    /// Starts with the built-in countries and the entries in the settings of address lists.
    pub fn new(replica: Arc<dyn Replica>) -> Arc<Self> {
        Arc::new(Self {
            replica,
            loaded: RwLock::default(),
        })
    }

    /// Everything that the enabled sources say about an address.
    pub fn look_up(&self, address: IpAddr) -> AddressInfo {
        let (address, state) = (address.to_canonical(), self.replica.state());
        let loaded = self.loaded.read();
        let (place, coordinates) = loaded.locate(&state, address).unzip();
        let sources = || loaded.sources(&state);
        let asn = sources().find_map(|(_, content)| content?.asn(address));
        let lists = sources().filter_map(|(source, content)| {
            let AddressSourceKind::List(kind) = source.kind else {
                return None;
            };
            let is_entry = source.entries.iter().any(|entry| match entry {
                AddressEntry::Network(network) => network.contains(address),
                AddressEntry::Asn(listed) => asn == Some(*listed),
            });
            // Public blocklists include the private ranges, which would get the whole office refused.
            let content = content.filter(|_| kind == ListKind::CompanyVpn || !is_private(address));
            (is_entry || content.is_some_and(|content| content.lists(address, asn))).then_some(kind)
        });
        let missing = || sources().filter(|(source, content)| source.is_fetched() && content.is_none());
        AddressInfo {
            location: Location::new(place.as_ref(), asn),
            coordinates: coordinates.flatten(),
            lists: lists.collect(),
            is_incomplete: loaded.lacks_geo_file() || missing().next().is_some(),
            lacks_asn: asn.is_none() && missing().any(|(source, _)| source.kind == AddressSourceKind::Asn),
        }
    }

    /// None for private addresses, and for those that the data lacks.
    pub fn locate(&self, address: IpAddr) -> Option<Place> {
        let state = self.replica.state();
        Some(self.loaded.read().locate(&state, address.to_canonical())?.0)
    }

    /// What the data in use can tell besides countries.
    pub fn coverage(&self) -> Coverage {
        let state = self.replica.state();
        let loaded = self.loaded.read();
        let databases = || loaded.location_databases(&state);
        let is_asn = |source: &AddressSource| source.kind == AddressSourceKind::Asn;
        Coverage {
            regions: databases().any(|database| database.has_regions),
            coordinates: databases().any(|database| database.has_coordinates),
            asns: (loaded.sources(&state)).any(|(source, content)| is_asn(source) && content.is_some()),
        }
    }

    /// When this node's copy of a source was read from its file or URL.
    pub fn refreshed_ms(&self, source: &AddressSource) -> Option<u64> {
        Some(self.copy(source.id).filter(|_| source.is_fetched())?.version.fetched_ms)
    }

    /// The names of the enabled sources whose copy is missing or due for a refresh, with the time of the last one.
    /// A `geo_file` that has never been read is among them.
    pub fn stale_sources(&self, now_ms: u64) -> Vec<(String, Option<u64>)> {
        let state = self.replica.state();
        let fetched = state.address_sources().filter(|it| it.enabled && it.is_fetched());
        let stale = fetched.filter(|it| self.copy(it.id).is_none_or(|copy| copy.version.is_due(it, now_ms)));
        let geo_file = self
            .loaded
            .read()
            .lacks_geo_file()
            .then(|| ("geo_file".to_owned(), None));
        let named = stale.map(|it| (it.name.to_string(), self.refreshed_ms(it)));
        named.chain(geo_file).collect()
    }

    /// Whether places can come from DB-IP's built-in countries, which pages have to credit.
    pub fn is_built_in(&self) -> bool {
        self.loaded.read().geo_file.is_none()
    }

    /// Sets all other location data aside, in favour of this node's `geo_file`.
    pub fn expect_file(&self) {
        self.loaded.write().geo_file = Some(OwnFile::default());
    }

    /// Uses this content of the `geo_file` from now on.
    ///
    /// # Errors
    /// It is not in the MaxMind DB format. Nothing has changed then.
    pub fn use_file(&self, content: Vec<u8>) -> Result<(), Message> {
        let status = GeoFile {
            digest: Some(digest_of(&content)),
            problem: None,
        };
        let database = Some(Database::open(content.into()).ok_or_else(msg::address_data_has_no_locations)?);
        // Freed after the lock is released.
        let _previous = self.loaded.write().geo_file.replace(OwnFile { database, status });
        Ok(())
    }

    /// Records why the `geo_file` cannot be read, or that it can be read again.
    pub fn set_file_problem(&self, problem: Option<String>) {
        if let Some(file) = &mut self.loaded.write().geo_file {
            file.status.problem = problem;
        }
    }

    /// Whether the area's country exists. A list that denied `UK` in place of `GB` would deny no one.
    #[must_use]
    pub fn knows(area: &Area) -> bool {
        match area {
            Area::Country(code) | Area::Region(code) => code.get(..2).is_some_and(countries::exists),
            Area::Network(_) => true,
        }
    }

    fn copy(&self, id: AddressSourceId) -> Option<Arc<LocalCopy>> {
        self.loaded.read().copies.get(&id).cloned()
    }

    /// Returns the previous copy, so that lookups do not wait while it is freed.
    fn replace(&self, id: AddressSourceId, copy: Option<Arc<LocalCopy>>) -> Option<Arc<LocalCopy>> {
        let copies = &mut self.loaded.write().copies;
        match copy {
            Some(copy) => copies.insert(id, copy),
            None => copies.remove(&id),
        }
    }
}

impl Loaded {
    fn lacks_geo_file(&self) -> bool {
        self.geo_file.as_ref().is_some_and(|file| file.database.is_none())
    }

    /// The enabled sources by name, each with the content of its file or URL if this node has a copy.
    fn sources<'a>(&'a self, state: &'a State) -> impl Iterator<Item = (&'a AddressSource, Option<&'a Content>)> {
        let enabled = state.address_sources().filter(|source| source.enabled);
        enabled.map(|source| {
            let copy = self.copies.get(&source.id).filter(|_| source.is_fetched());
            (&**source, copy.map(|copy| &copy.content))
        })
    }

    fn location_databases<'a>(&'a self, state: &'a State) -> impl Iterator<Item = &'a Database> {
        let shared = self.sources(state).filter_map(|(_, content)| match content {
            Some(Content::Locations(database)) if self.geo_file.is_none() => Some(database),
            _ => None,
        });
        self.geo_file.iter().flat_map(|file| &file.database).chain(shared)
    }

    fn locate(&self, state: &State, address: IpAddr) -> Option<(Place, Option<Coordinates>)> {
        let found = (self.location_databases(state)).find_map(|database| database.locate(address));
        if found.is_some() || self.geo_file.is_some() {
            return found;
        }
        let (country, regions) = (countries::of(address)?.into(), Vec::new());
        Some((Place { country, regions }, None))
    }
}

fn is_private(address: IpAddr) -> bool {
    match address {
        // The second range is the shared one of RFC 6598.
        IpAddr::V4(it) => it.is_private() || matches!(it.octets(), [100, 64..128, ..]) || it.is_link_local(),
        IpAddr::V6(it) => it.is_unique_local() || it.is_unicast_link_local(),
    }
}
