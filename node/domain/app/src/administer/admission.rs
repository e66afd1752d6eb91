//! Who may enter a portal, by its geographic profile. Each node decides alone, and audits the visitors that it refuses.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::command::SummarizeRejects;
use quorate_core::{Area, ClientId, Command, Configured, GeoProfile, Place, Portal, site_of};

use super::Submitter;
use crate::{Deps, Geography, limits};

/// The decision of a geographic profile about an address.
pub struct Admission {
    pub is_allowed: bool,
    pub place: Option<Place>,
    /// The area that decides; none if the profile names none that fits, or is disabled.
    pub area: Option<Area>,
}

/// When each refused site was last audited, so that visitors cannot flood the audit log.
#[derive(Default)]
struct Refusals(Mutex<HashMap<(ClientId, IpAddr), u64>>);

impl Refusals {
    fn is_news(&self, client: ClientId, source: IpAddr, now_ms: u64) -> bool {
        let (mut told, key) = (self.0.lock(), (client, site_of(source)));
        told.retain(|_, at_ms| at_ms.abs_diff(now_ms) < limits::REFUSALS_MS);
        let is_news = told.len() < limits::REFUSALS && !told.contains_key(&key);
        told.extend(is_news.then_some((key, now_ms)));
        is_news
    }
}

/// Admits visitors to portals by their location.
#[derive(Clone)]
pub struct GeoAdmission {
    submitter: Arc<Submitter>,
    geography: Arc<Geography>,
    refusals: Arc<Refusals>,
}

impl GeoAdmission {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            geography: Arc::clone(&deps.geography),
            refusals: Arc::default(),
        }
    }

    /// Where addresses are.
    #[must_use]
    pub fn geography(&self) -> &Geography {
        &self.geography
    }

    /// Evaluates a profile for an address, with this node's location data.
    #[must_use]
    pub fn admission(&self, profile: &GeoProfile, address: IpAddr) -> Admission {
        let place = self.geography.locate(address);
        let (is_allowed, area) = match profile.enabled {
            true => profile.judge(address, place.as_ref()),
            false => (false, None),
        };
        Admission {
            is_allowed,
            place,
            area: area.cloned(),
        }
    }

    /// Whether a visitor from this address may enter. A refusal is audited in the background.
    #[must_use]
    pub fn admit(&self, portal: &Portal, source: IpAddr) -> bool {
        let Some(id) = portal.geo_profile else { return true };
        let Some(profile) = id.find(&self.submitter.state()).cloned() else {
            return false;
        };
        let (source, now_ms) = (source.to_canonical(), self.submitter.clock.now_ms());
        let Admission { is_allowed, place, .. } = self.admission(&profile, source);
        if !is_allowed && self.refusals.is_news(portal.client, source, now_ms) {
            let command = Command::SummarizeRejects(SummarizeRejects {
                request: self.submitter.request(),
                node: self.submitter.node,
                client: portal.client,
                source,
                from_ms: now_ms,
                to_ms: now_ms,
                rejects: 1,
                refused_place: Some(place.map(|place| place.to_string().into()).unwrap_or_default()),
            });
            let submitter = Arc::clone(&self.submitter);
            tokio::spawn(async move {
                if let Err(error) = submitter.execute(&command).await {
                    tracing::warn!(%source, %error, "a portal has refused a visitor, which the audit may lack");
                }
            });
        }
        is_allowed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strangers_cannot_fill_the_audit() {
        let refusals = Refusals::default();
        let is_news = |host: u32, now_ms| refusals.is_news(ClientId(1), host.to_le_bytes().into(), now_ms);
        assert!(is_news(0, 0));
        assert!(!is_news(0, 1));
        assert_eq!(
            (1..5_000).filter(|host| is_news(*host, 1)).count(),
            limits::REFUSALS - 1
        );
        assert!(is_news(0, limits::REFUSALS_MS));
    }
}
