//! The peer's side of a detour: it reports on its own route, and uses it for the node that asks.

use quorate_core::NodeId;
use quorate_queue::on_behalf_of_node;
use tokio::time::Instant;

use super::wire::{About, DECLINED, Probed, Question};
use super::{Detours, Outside, Wiped};
use crate::limits;

impl Detours {
    /// Answers a full node. It declines only if nothing was sent to the service.
    pub async fn answer(&self, from: NodeId, question: &[u8]) -> Wiped {
        let received = Instant::now();
        let Ok(question) = minicbor::decode::<Question>(question) else {
            return Wiped::new(DECLINED);
        };
        if !self.has_settings_of(&question).await {
            return Wiped::new(DECLINED);
        }
        let answer = match question.about {
            About::Route => self.describe_route(question.service).await,
            About::Notice => {
                let until = received + limits::DETOUR_NOTICE_KEPT;
                self.sick_peers.lock().insert((from, question.service), until);
                None
            }
            About::Work {
                connector,
                work,
                patience,
                waited,
            } => {
                let _in_progress = self.drain.note_login();
                match self.connector(connector).zip(received.checked_add(patience)) {
                    Some((route, deadline)) => {
                        let work = route.perform(question.service, &work.0, deadline);
                        on_behalf_of_node(from.0, waited, work).await
                    }
                    None => None,
                }
            }
        };
        answer.unwrap_or_else(|| Wiped::new(DECLINED))
    }

    async fn has_settings_of(&self, question: &Question) -> bool {
        let (revision, index) = question.known;
        // An older state may lack a group that a new rule names, and the user would seem not to be in it.
        if self.state().revision() < revision {
            let deadline = Instant::now() + limits::DETOUR_CATCH_UP;
            if self.replica.wait_applied(index, deadline).await.is_err() {
                return false;
            }
        }
        // The other node has decided that these servers may see the password, and no others.
        let state = self.state();
        let settings = question.service.settings(&state);
        settings.is_some_and(|(_, revision)| revision == question.revision)
    }

    async fn describe_route(&self, service: Outside) -> Option<Wiped> {
        let (asked, pace) = (Instant::now(), service.pace());
        // However many nodes ask, the service sees two probes in each interval. The node that asks has no time for a
        // second probe after one that is running.
        let is_recent = |began, ended| began + pace.interval / 2 >= asked || ended >= asked;
        let health = self.probe(service, &self.route(service), is_recent).await?;
        Some(Wiped::encoded(&Probed {
            health,
            waited: asked.elapsed(),
            is_reluctant: !self.drain.stage().is_in_service() || !self.peers_for(service).is_empty(),
        }))
    }
}
