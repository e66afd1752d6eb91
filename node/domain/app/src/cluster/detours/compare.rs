//! Compares this node's route with those of its peers: when a request was slow or has failed, and then regularly until
//! the own route is good again.

use std::pin::pin;
use std::sync::Arc;

use futures_util::future::join_all;
use parking_lot::Mutex;
use quorate_core::NodeId;
use quorate_queue::{Bounds, Gate};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout, timeout_at};

use super::choice::{Choice, Offer};
use super::wire::{About, Probed};
use super::{Detours, Extent, Outside, RouteHealth, Trouble};
use crate::{DeadlineExceeded, jobs, limits};

pub(super) struct Route {
    pub known: Mutex<Known>,
    pub requests: Gate,
    /// Held during a comparison.
    comparing: Arc<tokio::sync::Mutex<()>>,
    /// The last probe, with its start and its end. Held during a probe.
    probed: tokio::sync::Mutex<Option<(Instant, Instant, RouteHealth)>>,
}

#[derive(Default)]
pub(super) struct Known {
    pub choice: Choice,
    /// When the last comparison began and ended.
    compared: Option<(Instant, Instant)>,
    /// The last request that was slow or has failed.
    suspected: Option<Instant>,
    /// Whether a request has failed since the last comparison.
    has_failed: bool,
    /// When the other nodes were last told of the detour.
    told: Option<Instant>,
}

impl Detours {
    /// Runs the comparisons that are due.
    pub async fn run(self: Arc<Self>) {
        let mut comparisons = JoinSet::new();
        loop {
            let _ = jobs::idle(timeout(limits::DETOUR_TICK, self.suspicion.notified())).await;
            while comparisons.try_join_next().is_some() {}
            let (state, now) = (self.state(), Instant::now());
            self.parked.drop_expired(now);
            self.sick_peers.lock().retain(|_, until| now < *until);
            let mut routes = self.routes.lock();
            routes.retain(|service, _| service.settings(&state).is_some());
            for (&service, route) in routes.iter() {
                if route.known.lock().claim_notice(now) {
                    comparisons.spawn(self.clone().tell_all(service));
                }
                if !route.known.lock().is_due(service, now) {
                    continue;
                }
                if let Ok(turn) = route.comparing.clone().try_lock_owned() {
                    let (this, route) = (self.clone(), route.clone());
                    comparisons.spawn(async move {
                        this.compare(service, &route).await;
                        drop(turn);
                    });
                }
            }
        }
    }

    /// Lets every node name this one in its metrics. Witnesses know no services.
    async fn tell_all(self: Arc<Self>, service: Outside) {
        let Some(notice) = self.question(service, About::Notice) else {
            return;
        };
        let (state, own) = (self.state(), self.replica.status().node);
        let others = state.nodes().filter(|it| it.id != own && !it.witness);
        let deadline = Instant::now() + limits::DETOUR_NOTICE_INTERVAL;
        join_all(others.map(|it| self.forwarding.forward(it.id, &notice.0, deadline))).await;
    }

    /// Has the routes compared soon, because a request was slow or got no useful answer.
    pub fn suspect(&self, service: Outside) {
        let (route, now) = (self.route(service), Instant::now());
        let mut known = route.known.lock();
        let was_due = known.is_due(service, now);
        known.suspected = Some(now);
        if !was_due && known.is_due(service, now) {
            self.suspicion.notify_one();
        }
    }

    /// The same for a request that did not reach the service.
    pub fn note_failure(&self, service: Outside) {
        self.route(service).known.lock().has_failed = true;
        self.suspect(service);
    }

    /// Records such a failure, and returns the peers that do the work from now on. `at_peer` is the peer whose route has
    /// failed, if it was not the own one.
    ///
    /// # Errors
    /// [`DeadlineExceeded`] if it is not known by then whether a peer reaches the service.
    pub async fn peers_after_failure(
        &self,
        service: Outside,
        (at_peer, extent): (Option<NodeId>, Extent),
        deadline: Instant,
    ) -> Result<Vec<NodeId>, DeadlineExceeded> {
        if self.forwarding.peers().is_empty() {
            return Ok(Vec::new());
        }
        self.note_failure(service);
        // The detour has started while the request was waiting.
        let chosen = self.peers_for(service);
        if at_peer.is_none() && !chosen.is_empty() {
            return Ok(chosen);
        }
        let (route, failed) = (self.route(service), Instant::now());
        let is_known = || route.known.lock().explains(service, failed, extent);
        if !is_known() {
            let compared = async {
                let _turn = route.comparing.lock().await;
                if !is_known() {
                    self.compare(service, &route).await;
                }
            };
            timeout_at(deadline, compared).await.map_err(|_| DeadlineExceeded)?;
        }
        Ok(self.peers_for(service))
    }

    /// Whether the last comparison has found that no node reaches the service at all.
    pub fn is_down_everywhere(&self, service: Outside) -> bool {
        self.route(service).known.lock().choice.outage == Some(Extent::Whole)
    }

    /// Compares the routes now, before work that is too long to repeat.
    pub async fn compare_now(&self, service: Outside) {
        let route = self.route(service);
        let _turn = route.comparing.lock().await;
        self.compare(service, &route).await;
    }

    async fn compare(&self, service: Outside, route: &Route) {
        let (began, pace) = (Instant::now(), service.pace());
        let was_sick = !route.known.lock().choice.peers.is_empty();
        let measured = self.measure(service, route, was_sick).await;
        let (now, mut known) = (Instant::now(), route.known.lock());
        let has_failed = std::mem::take(&mut known.has_failed);
        known.compared = Some((began, now));
        match measured {
            Some((own, offers)) => known.choice.note(now, own, &offers, pace, has_failed),
            None if self.forwarding.peers().is_empty() => known.choice = Choice::default(),
            None => {}
        }
        let state = self.state();
        let (kind, name) = (service.kind().into_str(), service.settings(&state).map(|it| it.0));
        match known.choice.peers.first() {
            Some(peer) if !was_sick => {
                let (peer, trouble) = (peer.0, known.choice.trouble);
                tracing::warn!(
                    kind,
                    name,
                    peer,
                    ?trouble,
                    "a peer now uses an outside service for this node"
                );
            }
            None if was_sick => tracing::info!(kind, name, "this node uses its own route to an outside service again"),
            Some(_) | None => {}
        }
    }

    /// The own route and those of the peers. None if there is nothing to compare.
    async fn measure(&self, service: Outside, route: &Route, is_sick: bool) -> Option<(RouteHealth, Vec<Offer>)> {
        let (peers, margin) = (self.forwarding.peers(), service.pace().margin);
        if peers.is_empty() {
            return None;
        }
        let offers = async {
            let offers = join_all(peers.iter().map(|peer| self.offer_of(*peer, service))).await;
            Vec::from_iter(offers.into_iter().flatten())
        };
        let asked = Instant::now();
        let mut probe = pin!(self.probe(service, route, |began, _| began >= asked));
        let (own, offers) = match timeout(margin, &mut probe).await {
            // No peer can be better by the margin, so none has to probe.
            Ok(Some(own @ RouteHealth::Answers(time))) if time <= margin && !is_sick => (Some(own), Vec::new()),
            Ok(own) => (Some(own?), offers.await),
            Err(_) => tokio::join!(probe, offers),
        };
        Some((own?, offers))
    }

    async fn offer_of(&self, peer: NodeId, service: Outside) -> Option<Offer> {
        let (question, asked) = (self.question(service, About::Route)?, Instant::now());
        let deadline = asked + service.pace().probe_within + self.replica.round_trip() + limits::DETOUR_ANSWER_MARGIN;
        let answer = self.forwarding.forward(peer, &question.0, deadline).await?;
        let probed: Probed = minicbor::decode(&answer.0).ok()?;
        Some(Offer {
            peer,
            health: probed.health,
            round_trip: asked.elapsed().saturating_sub(probed.waited),
            is_reluctant: probed.is_reluctant,
        })
    }

    /// Probes the own route, unless the last probe `is_recent`, by its start and its end.
    pub(super) async fn probe(
        &self,
        service: Outside,
        route: &Route,
        is_recent: impl Fn(Instant, Instant) -> bool,
    ) -> Option<RouteHealth> {
        let mut last = route.probed.lock().await;
        if let Some((began, ended, health)) = *last
            && is_recent(began, ended)
        {
            return Some(health);
        }
        let began = Instant::now();
        let health = self.connector(service.connector())?.probe(service).await?;
        *last = Some((began, Instant::now(), health));
        Some(health)
    }
}

impl Known {
    /// True once in each interval of a detour.
    fn claim_notice(&mut self, now: Instant) -> bool {
        if self.choice.peers.is_empty() || self.told.is_some_and(|at| now - at < limits::DETOUR_NOTICE_INTERVAL) {
            return false;
        }
        self.told = Some(now);
        true
    }

    fn is_due(&self, service: Outside, now: Instant) -> bool {
        let pace = service.pace();
        let Some((_, ended)) = self.compared else {
            return self.suspected.is_some();
        };
        let is_watched = match self.choice.trouble {
            _ if !self.choice.peers.is_empty() => true,
            Some(Trouble::Slow(_)) => true,
            _ if self.choice.outage.is_some() => self.suspected.is_some_and(|at| now - at < limits::OUTAGE_WATCHED),
            Some(Trouble::Unreachable) | None => false,
        };
        if is_watched || self.has_failed {
            return now - ended >= pace.interval;
        }
        self.suspected.is_some_and(|at| at >= ended + pace.calm)
    }

    /// Whether the last comparison has seen the fault that made a request fail at this time.
    fn explains(&self, service: Outside, failed: Instant, extent: Extent) -> bool {
        let Some((began, ended)) = self.compared else {
            return false;
        };
        let pace = service.pace();
        // While no node reaches the service, logins must not wait for the probes that hang.
        // An outage of one part does not explain why the rest has failed: a peer may still reach that.
        if self.choice.outage >= Some(extent) && failed < ended + (pace.interval + pace.probe_within) * 2 {
            return true;
        }
        let is_fresh = began + limits::COMPARISON_FRESH >= failed;
        is_fresh || (ended >= failed && !self.choice.peers.is_empty())
    }
}

impl Route {
    pub fn ask_last(&self, peer: NodeId) {
        self.known.lock().choice.peers.sort_by_key(|it| *it == peer);
    }
}

impl Default for Route {
    fn default() -> Self {
        Self {
            known: Mutex::default(),
            requests: Gate::new(
                limits::DETOUR_REQUESTS_PER_SERVICE..=limits::DETOUR_REQUESTS_PER_SERVICE,
                Bounds::total(limits::DETOUR_REQUESTS_WAITING),
            ),
            comparing: Arc::default(),
            probed: tokio::sync::Mutex::default(),
        }
    }
}
