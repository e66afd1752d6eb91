//! What an accepted RADIUS login shows about the user's device: its MAC address, and who is behind its outer EAP name.
//!
//! Neither grants anything. The first spares the device the delays that strangers cause, and the second lets a session
//! that is reported as `anonymous` be disconnected.

use crate::{
    accounting::{RadiusSession, SessionFacts},
    limits,
    stored::{
        configured::ClientId,
        records::{Evaluation, OuterName, RadiusMethod, Station},
        state::{SourceDigest, State},
    },
    values::{
        digest::digest_16,
        ids::{Fingerprint, UserId},
        level::Level,
    },
};

impl State {
    /// The source whose delay applies to this login's password. Unknown MAC addresses share a few delays, and one that
    /// the user has logged in from has its own.
    pub(crate) fn password_source(&self, user: UserId, judged: &Evaluation) -> SourceDigest {
        let is_known = |source: &SourceDigest| self.memory.known_stations.find(&(user, *source)).is_some();
        own_source(judged)
            .filter(is_known)
            .unwrap_or_else(|| SourceDigest::of(judged, self.level))
    }

    /// Called for every accept.
    pub(crate) fn remember_station(&mut self, judged: &Evaluation) {
        let login = judged.user.zip(judged.facts.network.as_deref());
        let Some(((user, _), network)) = login.filter(|_| self.level >= Level::FOURTH) else {
            return;
        };
        let (now_ms, memory) = (self.stamp.ms, &mut self.memory);
        if let Some(source) = own_source(judged) {
            let expires_ms = now_ms.saturating_add(limits::KNOWN_STATION_MS);
            memory.known_stations.insert((user, source), (), expires_ms);
            memory.known_stations.evict_above(limits::KNOWN_STATIONS);
        }
        let Some(outer) = &network.outer_name else { return };
        let station = judged.facts.calling_station_id.as_deref().unwrap_or_default();
        let key = |session| outer_key(judged.client, &outer.name, station, session);
        let by_station = (!station.is_empty()).then(|| key(None));
        let by_session = outer.session.into_iter();
        let by_session = by_session.flat_map(|id| [key(Some(id)), outer_key(judged.client, "", station, Some(id))]);
        for key in by_station.into_iter().chain(by_session) {
            memory
                .outer_names
                .insert(key, user, now_ms.saturating_add(limits::OUTER_NAME_MS));
            memory.outer_names.evict_above(limits::OUTER_NAMES);
        }
    }

    /// The user who has logged in under the name that a session is reported with. Several users can share a station
    /// behind NAT, so the station alone does not take a running session from its user.
    pub(super) fn user_behind(&self, facts: &SessionFacts, known: Option<&RadiusSession>) -> Option<UserId> {
        if self.level < Level::FOURTH {
            return None;
        }
        let station = facts.station.as_ref().map_or(&[][..], |it| it.as_slice());
        let find = |session| {
            let key = outer_key(facts.nas.client, &facts.user_name, station, session);
            self.memory.outer_names.find(&key).copied()
        };
        let is_running = |it: &&RadiusSession| {
            it.end.is_none() && it.facts.user_name == facts.user_name && it.facts.duration_s <= facts.duration_s
        };
        let session = Some(OuterName::session_of(&facts.acct_session_id));
        let by_station = || {
            let latest = find(None)?;
            known.filter(is_running).and_then(|it| it.facts.user).or(Some(latest))
        };
        // strongSwan sends an address or a DN in binary form at the login, and as text in its reports.
        let by_session_alone = || {
            let key = outer_key(facts.nas.client, "", station, session);
            self.memory
                .outer_names
                .find(&key)
                .copied()
                .filter(|_| facts.user.is_none())
        };
        find(session).or_else(by_station).or_else(by_session_alone)
    }
}

/// The delay that the login's station would have if it were known. None where every station has its own anyway.
fn own_source(judged: &Evaluation) -> Option<SourceDigest> {
    judged
        .facts
        .network
        .as_ref()
        .filter(|it| it.method != RadiusMethod::Pap)?;
    let station = judged.facts.calling_station_id.as_deref()?;
    (Station::read(station) == Station::Mac).then(|| SourceDigest::of_station(judged.client, station))
}

fn outer_key(client: ClientId, name: &str, station: &[u8], session: Option<Fingerprint>) -> Fingerprint {
    let parts = crate::values::codec::to_bytes(&(client, name, session));
    Fingerprint(digest_16(b"outer name", &[&parts, station]))
}
