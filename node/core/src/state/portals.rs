//! Portals and their profiles.

use std::sync::Arc;

use imbl::OrdMap;

use crate::{
    ids::{ClientId, GeoProfileId, PortalId, SyslogProfileId},
    records::{
        ClientSettings, CodeKind, GeoProfile, GeoProfileSettings, Portal, PortalSettings, Record, Settings,
        SyslogProfile, SyslogProfileSettings,
    },
    state::State,
};

impl State {
    /// The portal that a `Host` header names, however it is spelt and whatever its port.
    pub fn portal_at(&self, authority: &str) -> Option<&Arc<Portal>> {
        let host = authority.split(':').next()?.trim_end_matches('.');
        self.portals().find(|portal| portal.host().eq_ignore_ascii_case(host))
    }

    /// The portal whose users sign in through this client.
    pub fn portal_of(&self, client: ClientId) -> Option<&Arc<Portal>> {
        self.portals
            .portals
            .rows
            .values()
            .find(|portal| portal.client == client)
    }

    /// Whether users register tokens of this kind in a session at this client: a portal, or else the console.
    pub(crate) fn offers_at(&self, client: ClientId, kind: CodeKind) -> bool {
        match self.portal_of(client) {
            Some(portal) => portal.offers(kind),
            None => kind == CodeKind::Passkey,
        }
    }

    /// The portal at which a web application has its login page.
    pub fn login_portal(&self, client: &ClientSettings) -> Option<&Arc<Portal>> {
        self.portal(client.portal?)
    }

    /// The portal to which messages link: the first enabled one by name.
    pub fn first_portal(&self) -> Option<&Arc<Portal>> {
        self.portals().find(|portal| portal.enabled)
    }

    /// A portal by ID.
    pub fn portal(&self, id: PortalId) -> Option<&Arc<Portal>> {
        self.portals.portals.rows.get(&id)
    }

    /// A portal by name.
    pub fn portal_by_name(&self, name: &str) -> Option<&Arc<Portal>> {
        self.portals.portals.names.get(name)
    }

    /// All portals in the order of their names.
    pub fn portals(&self) -> impl Iterator<Item = &Arc<Portal>> + '_ {
        self.portals.portals.names.values()
    }

    /// A geographic profile by ID.
    pub fn geo_profile(&self, id: GeoProfileId) -> Option<&Arc<GeoProfile>> {
        self.portals.geo_profiles.rows.get(&id)
    }

    /// A geographic profile by name.
    pub fn geo_profile_by_name(&self, name: &str) -> Option<&Arc<GeoProfile>> {
        self.portals.geo_profiles.names.get(name)
    }

    /// All geographic profiles in the order of their names.
    pub fn geo_profiles(&self) -> impl Iterator<Item = &Arc<GeoProfile>> + '_ {
        self.portals.geo_profiles.names.values()
    }

    /// A syslog profile by ID.
    pub fn syslog_profile(&self, id: SyslogProfileId) -> Option<&Arc<SyslogProfile>> {
        self.portals.syslog_profiles.rows.get(&id)
    }

    /// A syslog profile by name.
    pub fn syslog_profile_by_name(&self, name: &str) -> Option<&Arc<SyslogProfile>> {
        self.portals.syslog_profiles.names.get(name)
    }

    /// All syslog profiles in the order of their names.
    pub fn syslog_profiles(&self) -> impl Iterator<Item = &Arc<SyslogProfile>> + '_ {
        self.portals.syslog_profiles.names.values()
    }

    pub(crate) fn portals_mut(&mut self) -> &mut Portals {
        &mut self.portals
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Portals {
    pub portals: Named<PortalId, PortalSettings>,
    pub geo_profiles: Named<GeoProfileId, GeoProfileSettings>,
    pub syslog_profiles: Named<SyslogProfileId, SyslogProfileSettings>,
}

/// Records of one kind, by ID and by name.
#[derive(Debug, Clone)]
pub(crate) struct Named<Id: Ord, S> {
    rows: OrdMap<Id, Arc<Record<Id, S>>>,
    names: OrdMap<Box<str>, Arc<Record<Id, S>>>,
}

impl<Id: Ord, S> Default for Named<Id, S> {
    fn default() -> Self {
        Named {
            rows: OrdMap::new(),
            names: OrdMap::new(),
        }
    }
}

impl<Id: Ord + Copy, S: Settings> Named<Id, S> {
    pub fn put(&mut self, record: Arc<Record<Id, S>>) {
        self.remove(record.id);
        self.names.insert(record.name().into(), record.clone());
        self.rows.insert(record.id, record);
    }

    pub fn remove(&mut self, id: Id) {
        if let Some(record) = self.rows.remove(&id) {
            self.names.remove(record.name());
        }
    }

    pub fn rows(&self) -> &OrdMap<Id, Arc<Record<Id, S>>> {
        &self.rows
    }
}
