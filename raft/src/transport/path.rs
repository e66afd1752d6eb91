//! The way to one peer: its link, a relay while that link is broken or poor, and the probes that came back on either.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::watch;
use tokio::time::Instant;

use super::meter::Meter;
use super::pace::Pace;
use super::probe::ProbeResult;
use crate::limits;
use crate::ports::{Link, Route};
use crate::progress::{self, Blocked};
use crate::status::LinkState;
use crate::timers::Timers;

pub struct Path {
    /// Set once the peer has answered a probe on it, so that no request goes to a peer about which nothing is known.
    link: watch::Sender<Option<Arc<dyn Link>>>,
    heard: Mutex<Heard>,
}

impl Path {
    pub fn new(timers: Timers) -> Self {
        let heard = Heard {
            timers,
            weight: Weight::Voter,
            is_paced: false,
            own_role: OwnRole::Voter,
            own_delay: Duration::ZERO,
            has_failed: false,
            has_lost_probe: false,
            poor_until: None,
            led_by: LedBy::NoOne,
            calling: None,
            is_hurried: false,
            connection: None,
            route: None,
            spare_connection: None,
            seat: None,
            direct: None,
            relayed: None,
            meter: Meter::default(),
        };
        Self {
            link: watch::Sender::new(None),
            heard: Mutex::new(heard),
        }
    }

    pub fn link(&self) -> Option<Arc<dyn Link>> {
        self.link.borrow().clone()
    }

    /// Completes when there is a link.
    pub async fn linked(&self) {
        let _ = self.link.subscribe().wait_for(Option::is_some).await;
    }

    pub fn heard(&self) -> MutexGuard<'_, Heard> {
        self.heard.lock()
    }

    /// Records that a connection was opened, or has ended.
    pub fn note_connection(&self, link: Option<&dyn Link>) {
        let mut heard = self.heard();
        (heard.connection, heard.route) = (link.map(Link::id), link.map(Link::route));
        (heard.spare_connection, heard.has_lost_probe) = (None, false);
        drop(heard);
        self.link.send_replace(None);
    }

    /// Sends all further requests on the spare connection, on which the peer has answered. The previous one becomes
    /// the spare.
    pub fn switch_to(&self, link: &Arc<dyn Link>) {
        let mut heard = self.heard();
        heard.spare_connection = heard.connection.replace(link.id());
        (heard.route, heard.has_lost_probe) = (Some(link.route()), false);
        heard.meter.count_from(link.datagrams());
        drop(heard);
        self.link.send_replace(Some(link.clone()));
    }

    /// The link, if the process at its end has named this connection to `member` as its own.
    pub fn link_to_owner_of(&self, member: u64, connection: u64) -> Option<Arc<dyn Link>> {
        let link = self.link()?;
        let heard = self.heard();
        // A link is set only after a probe on it, so the last probe is from the same process while the link lasts.
        let is_owner = heard.connection == Some(link.id()) && heard.direct()?.names(member, connection);
        is_owner.then_some(link)
    }

    /// Records a probe that came back on the peer's own link.
    pub fn note_direct(&self, link: &Arc<dyn Link>, probe: ProbeResult) {
        let is_new = self.link.borrow().is_none();
        let mut heard = self.heard();
        match link.datagrams() {
            Some(datagrams) if !is_new && heard.answering().is_some() => heard.meter.note_datagrams(datagrams),
            datagrams => heard.meter.count_from(datagrams),
        }
        if std::mem::take(&mut heard.has_lost_probe) {
            let time =
                Duration::from_millis(limits::POOR_LINK_MS).max(heard.probe_interval() * limits::POOR_LINK_PROBES);
            heard.poor_until = Some(Instant::now() + time);
        }
        if !heard.is_poor() || heard.working_relay().is_none() {
            heard.meter.note_round_trip(probe.round_trip);
            heard.relayed = None;
        }
        if heard.direct.as_ref().is_none_or(|last| last.asked < probe.asked) {
            heard.direct = Some(probe);
        }
        heard.has_failed = false;
        drop(heard);
        if is_new {
            self.link.send_replace(Some(link.clone()));
        }
    }

    /// Records a probe that came back through another member.
    pub fn note_relayed(&self, via: u64, probe: ProbeResult) {
        let mut heard = self.heard();
        if heard.answering().is_some() && !heard.is_poor() {
            return;
        }
        heard.meter.note_round_trip(probe.round_trip);
        let since = heard.working_relay().map_or(probe.asked, |relayed| relayed.since);
        let last = if heard.is_poor() {
            heard.relayed.as_ref().map(|it| &it.probe)
        } else {
            heard.latest()
        };
        if last.is_none_or(|last| last.asked < probe.asked) {
            heard.relayed = Some(Relayed { via, since, probe });
        }
    }
}

/// How much consensus depends on the path to a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weight {
    /// The peer votes, or the membership does not name it yet.
    Voter,
    /// The peer is a learner. No timer follows its round trip.
    Learner,
    /// Both ends are learners. The path carries only administrators' requests, so it is seldom probed, and never
    /// relayed: twenty branches that cannot reach each other would otherwise send all their probes through the voters.
    BetweenLearners,
}

/// What this node is, as far as its log says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OwnRole {
    Voter,
    Learner,
    /// It is not in the membership yet.
    Joining,
}

/// Who leads this node, as far as one path is concerned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LedBy {
    NoOne,
    ThePeer,
    Another,
}

/// What has been heard of one peer.
pub struct Heard {
    timers: Timers,
    pub weight: Weight,
    /// Whether this node's state says that one of the ends is a paced replica.
    pub is_paced: bool,
    pub own_role: OwnRole,
    /// See [`crate::health::Pauses::delay`].
    pub own_delay: Duration,
    /// Whether an attempt to connect has failed since the last probe.
    has_failed: bool,
    /// Whether a probe has failed since the last answer on this connection.
    has_lost_probe: bool,
    poor_until: Option<Instant>,
    pub led_by: LedBy,
    /// The connection on which the peer has called last.
    calling: Option<u64>,
    /// Whether the next probe or attempt to connect should not wait for its turn.
    is_hurried: bool,
    connection: Option<u64>,
    /// That of `connection`.
    pub route: Option<Route>,
    /// A second connection while the link returns to UDP. The peer learns of it early, so no request is refused.
    pub spare_connection: Option<u64>,
    /// For a replica without an address: the connection in whose tunnel it is called back.
    seat: Option<u64>,
    direct: Option<ProbeResult>,
    /// Only if it is newer than `direct`, or the link is poor.
    relayed: Option<Relayed>,
    meter: Meter,
}

struct Relayed {
    via: u64,
    /// Since when the peer has been reachable only through relays.
    since: Instant,
    probe: ProbeResult,
}

impl Heard {
    /// The id of the open connection to the peer.
    pub fn connection(&self) -> Option<u64> {
        self.connection
    }

    /// A voter's seat rests on its address, so it is never called through a tunnel that anyone could have dialled.
    pub fn seat(&self) -> Option<u64> {
        if self.weight == Weight::Voter {
            return None;
        }
        self.seat
    }

    pub fn has_free_seat(&self) -> bool {
        self.seat.is_none() && self.weight != Weight::Voter
    }

    /// Does nothing if another tunnel has got the seat meanwhile.
    pub fn offer_seat(&mut self, connection: u64) {
        if self.has_free_seat() {
            (self.seat, self.is_hurried) = (Some(connection), true);
        }
    }

    /// Frees the seat, if this route has led to it.
    pub fn note_silence(&mut self, route: Route) {
        self.seat.take_if(|seat| route == Route::Back(*seat));
    }

    /// The last probe on the peer's own link, however old.
    pub fn direct(&self) -> Option<&ProbeResult> {
        self.direct.as_ref()
    }

    /// The last probe on any route, however old.
    pub fn latest(&self) -> Option<&ProbeResult> {
        let relayed = self.relayed.as_ref().map(|relayed| &relayed.probe);
        self.direct().into_iter().chain(relayed).max_by_key(|probe| probe.asked)
    }

    /// The last probe on the peer's own link, if it is recent.
    pub fn answering(&self) -> Option<&ProbeResult> {
        self.direct()
            .filter(|probe| (self.relayed.is_none() || self.is_poor()) && probe.age() < self.reach())
    }

    /// The last probe on any route, if it is recent.
    pub fn reachable(&self) -> Option<&ProbeResult> {
        self.latest().filter(|probe| probe.age() < self.reach())
    }

    /// Whether the last probe is as recent as that of a working leader would be.
    pub fn has_just_answered(&self) -> bool {
        let pause = match self.pace() {
            Pace::Full => Duration::ZERO,
            Pace::Slow | Pace::Rare => Duration::from_millis(limits::PACED_LEADER_PROBE_MS),
        };
        let longest = self.timers.answer(self.round_trip()) + pause;
        self.latest().is_some_and(|probe| probe.age() < longest)
    }

    /// The last probe on any route, unless answers have stopped for longer than a request may take. Probes that had to
    /// wait for the end of an outage must not extend that time, or a link that flaps would count as a good one.
    pub fn timely(&self) -> Option<&ProbeResult> {
        let longest = progress::patience(self.meter.shortest()) + self.probe_pause();
        self.latest().filter(|probe| probe.age() < longest)
    }

    /// The member through which requests to the peer go at present.
    pub fn relay(&self) -> Option<u64> {
        self.working_relay().map(|relayed| relayed.via)
    }

    fn working_relay(&self) -> Option<&Relayed> {
        self.relayed.as_ref().filter(|it| it.probe.age() < self.reach())
    }

    /// On the route that is in use. A starved node may measure short round trips while it runs, and would take its own
    /// pauses for the peer's silence.
    pub fn round_trip(&self) -> Duration {
        self.meter.recent().max(self.own_delay)
    }

    /// See [`crate::disk::Disk::longest_flush`]; zero if the peer has not told it.
    pub fn longest_flush(&self) -> Duration {
        let vitals = self.latest().and_then(|probe| probe.vitals);
        vitals.unwrap_or_default().longest_flush.min(limits::AWAITED_FLUSH_MAX)
    }

    pub fn reach(&self) -> Duration {
        let pause = self.probe_interval() - Duration::from_millis(limits::PROBE_MS);
        self.timers.reach(self.round_trip()) + 2 * pause
    }

    /// A replica that has not applied its own admission has only the peer's word for it. To get that over a narrow
    /// line, a node that may be one connects at the slow pace.
    pub fn pace(&self) -> Pace {
        let is_told = self
            .direct()
            .and_then(ProbeResult::progress)
            .is_some_and(|it| it.is_paced);
        let is_cautious = match self.own_role {
            OwnRole::Voter => false,
            OwnRole::Learner => self.has_failed || self.direct.is_none(),
            OwnRole::Joining => self.has_failed,
        };
        match (self.is_paced || is_told || is_cautious, self.weight) {
            (false, _) => Pace::Full,
            (true, Weight::Voter | Weight::Learner) => Pace::Slow,
            (true, Weight::BetweenLearners) => Pace::Rare,
        }
    }

    /// The longest time between two probes.
    fn probe_interval(&self) -> Duration {
        match (self.pace(), self.weight) {
            (Pace::Full, Weight::BetweenLearners) => Duration::from_millis(limits::LEARNER_PROBE_MS),
            (pace, _) => pace.probe_interval(),
        }
    }

    /// The time between two probes at present.
    pub fn probe_pause(&self) -> Duration {
        // A peer gets no entries until it has said that it no longer asks.
        let is_asking = self.answering().and_then(ProbeResult::blocked) == Some(Blocked::Asking);
        match self.led_by == LedBy::ThePeer || is_asking {
            true => self
                .probe_interval()
                .min(Duration::from_millis(limits::PACED_LEADER_PROBE_MS)),
            false => self.probe_interval(),
        }
    }

    /// Records that a probe on the peer's own link got no answer.
    pub fn note_lost_probe(&mut self) {
        self.has_lost_probe = true;
    }

    /// Whether the link works, but has recently lost a probe.
    pub fn is_poor(&self) -> bool {
        self.poor_until.is_some_and(|until| Instant::now() < until)
    }

    /// Records that an attempt to connect has failed.
    pub fn note_failure(&mut self) {
        self.has_failed = true;
    }

    /// Records a call of the peer. A new connection shows that the peer is back, and a probe has to confirm it.
    pub fn note_call(&mut self, connection: u64) {
        self.is_hurried |= self.calling.replace(connection) != Some(connection);
    }

    /// True once after such a new connection.
    pub fn take_hurry(&mut self) -> bool {
        std::mem::take(&mut self.is_hurried)
    }

    /// Whether this node has no leader, and the peer could be one.
    pub fn is_missed(&self) -> bool {
        self.led_by == LedBy::NoOne && self.weight == Weight::Voter
    }

    /// None on a paced path, which tries no larger datagrams.
    pub fn datagram_bytes(&self) -> Option<u16> {
        self.meter.datagram_bytes().filter(|_| self.pace() == Pace::Full)
    }

    /// None while the peer is not reachable. A link is not called broken at once, because a peer that has restarted is
    /// often reached through a relay first.
    pub fn link_state(&self) -> Option<LinkState> {
        if let Some(Relayed { via, since, .. }) = self.working_relay().filter(|_| self.answering().is_none()) {
            let has_lasted = since.elapsed() >= Duration::from_millis(limits::DOWN_AFTER_MS);
            return has_lasted.then_some(LinkState::Broken { relay: *via });
        }
        self.answering().map(|_| LinkState::Working {
            round_trip_us: u64::try_from(self.meter.typical().as_micros()).unwrap_or(u64::MAX),
            loss_permille: self
                .meter
                .loss_permille()
                .max(u16::from(self.is_poor()) * limits::LOST_PROBE_PERMILLE),
        })
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use tokio::time::advance;

    use super::*;
    use crate::Config;
    use crate::transport::probe::ProbeAnswer;

    /// Whether the last of these probes still counts after four seconds without an answer.
    async fn outlasts_an_outage(round_trips_ms: [u64; 4]) -> bool {
        let path = Path::new(Timers::of(&Config::default()));
        for ms in round_trips_ms {
            let asked = Instant::now();
            advance(Duration::from_millis(ms)).await;
            path.note_relayed(2, ProbeResult::new(asked, ProbeAnswer::default(), Bytes::new()));
        }
        assert!(path.heard().timely().is_some());
        advance(Duration::from_secs(4)).await;
        path.heard().timely().is_some()
    }

    #[tokio::test(start_paused = true)]
    async fn distance_extends_the_wait_for_an_answer_but_retransmissions_do_not() {
        assert!(outlasts_an_outage([1_200; 4]).await);
        assert!(!outlasts_an_outage([1, 1_800, 1_200, 1_200]).await);
    }
}
