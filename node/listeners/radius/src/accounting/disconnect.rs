//! Sends the Disconnect-Requests (RFC 5176) that are due.
//!
//! What is due, and how often it was tried, is replicated. A new leader therefore continues where the previous one
//! stopped. It may repeat a request whose answer was not committed, which does no harm.
//!
//! During the long pauses, a [`Backlog`] has requests sent early. Those leave no record unless they are answered.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

use quorate_app::jobs;
use quorate_core::accounting::{DisconnectResult, RadiusSession, SessionFacts};
use quorate_core::command::{AccountingReport, AccountingStatus};
use quorate_core::{ClientId, Station};
use quorate_message::Message;
use quorate_outbound::{Server, ServiceKind};
use quorate_pacing::Backlog;
use quorate_radius::{AttributeType, Code, Request, SharedSecret};
use tokio::sync::oneshot;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, sleep};

use super::RadiusAccounting;
use crate::limits::{
    DISCONNECT_INTERVAL, DISCONNECT_WITHIN, DISCONNECTS_AT_ONCE, DISCONNECTS_PER_CLIENT, DISCONNECTS_PER_DEVICE,
};

type Device = (ClientId, IpAddr);

impl RadiusAccounting {
    /// Never returns.
    pub async fn send_disconnects(self: Arc<Self>) {
        let mut tasks = JoinSet::<Option<Device>>::new();
        let mut running = HashMap::<_, (Device, AbortHandle)>::new();
        let mut backlog = Backlog::default();
        loop {
            jobs::pause(DISCONNECT_INTERVAL).await;
            let (now, now_ms) = (Instant::now().into_std(), self.accounting.now_ms());
            while let Some(ended) = tasks.try_join_next() {
                if let Ok(Some(device)) = ended {
                    backlog.delivered(device, now);
                }
            }
            running.retain(|_, (_, task)| !task.is_finished());
            let state = self.accounting.state();
            let pending = self.accounting.pending_disconnects(&state);
            let early = backlog.early(pending.map(|(id, session)| (device_of(session), id)), now);
            for (id, session) in self.accounting.pending_disconnects(&state) {
                if running.len() >= DISCONNECTS_AT_ONCE {
                    break;
                }
                let (device, is_early) = (device_of(session), session.disconnect_due_ms() > Some(now_ms));
                if (!is_early || early.contains(&id)) && has_turn(device, running.values().map(|(other, _)| *other)) {
                    running.entry(id).or_insert_with(|| {
                        backlog.sent(device, id, now);
                        (device, tasks.spawn(self.clone().attempt(session.clone(), is_early)))
                    });
                }
            }
        }
    }

    /// Returns the device if it has answered.
    async fn attempt(self: Arc<Self>, session: Arc<RadiusSession>, is_early: bool) -> Option<Device> {
        let result = self.ask(&session).await.unwrap_or(DisconnectResult::NotSent);
        let is_answered = matches!(result, DisconnectResult::Acknowledged | DisconnectResult::Rejected(_));
        if is_answered || !is_early {
            self.record_disconnect(&session, result).await;
        }
        is_answered.then(|| device_of(&session))
    }

    async fn record_disconnect(&self, session: &RadiusSession, result: DisconnectResult) {
        let label = match result {
            DisconnectResult::Acknowledged => "acknowledged",
            DisconnectResult::Rejected(_) => "rejected",
            DisconnectResult::Unanswered => "unanswered",
            DisconnectResult::NotSent => "not_sent",
        };
        self.disconnects.with_label_values(&[label]).inc();
        let (id, user, device) = (session.facts.id(), &session.facts.user_name, session.facts.nas.source);
        match result {
            DisconnectResult::Acknowledged => tracing::info!(session = %id, ?user, %device, "session disconnected"),
            _ => tracing::warn!(session = %id, ?user, %device, ?result, "session not disconnected"),
        }
        let status = AccountingStatus::DisconnectTried {
            session: id,
            due_ms: session.disconnect_due_ms().unwrap_or_default(),
            result,
            node: self.accounting.node(),
        };
        let (done, recorded) = oneshot::channel();
        let report = AccountingReport {
            at_ms: self.accounting.now_ms(),
            status,
        };
        self.accounting
            .record(session.facts.nas.client, report, move |is_committed| {
                _ = done.send(is_committed)
            });
        // The attempt is still due, and would otherwise be repeated at once.
        if recorded.await != Ok(true) {
            sleep(DISCONNECT_WITHIN).await;
        }
    }

    async fn ask(&self, session: &RadiusSession) -> Option<DisconnectResult> {
        let (address, secrets) = {
            let state = self.accounting.state();
            (
                state.disconnect_address(session)?,
                self.secrets.candidate(state.client(session.facts.nas.client)?)?.secrets,
            )
        };
        // During a rotation the device can have either secret, so the attempts alternate.
        let secret = SharedSecret::new(secrets.iter().cycle().nth(session.disconnect?.attempts.into())?);
        let name = self.accounting.exact_name(&session.facts);
        let request = request(
            &session.facts,
            name.as_deref().map(Vec::as_slice),
            self.accounting.now_ms(),
        );
        let device = Server::new(ServiceKind::RadiusDevice, address.to_string());
        let attempt = device.attempt();
        let result = quorate_upstream::send_to(address, &secret, &request, DISCONNECT_WITHIN).await;
        attempt.end(result.as_ref().map(drop).map_err(Message::verbatim));
        Some(match result {
            Ok(reply) if reply.code == Code::DisconnectAck => DisconnectResult::Acknowledged,
            Ok(reply) => {
                let cause = reply
                    .first(AttributeType::ERROR_CAUSE)
                    .and_then(|cause| cause.try_into().ok());
                DisconnectResult::Rejected(cause.map(u32::from_be_bytes))
            }
            Err(_) => DisconnectResult::Unanswered,
        })
    }
}

fn device_of(session: &RadiusSession) -> Device {
    (session.facts.nas.client, session.facts.nas.source)
}

fn has_turn(device: Device, running: impl Iterator<Item = Device> + Clone) -> bool {
    let of_client = running.filter(|(client, _)| *client == device.0);
    of_client.clone().count() < DISCONNECTS_PER_CLIENT
        && of_client.filter(|other| *other == device).count() < DISCONNECTS_PER_DEVICE
}

/// Every attribute has to match the session (RFC 5176 §3), so the name is the one that the device has sent.
fn request(facts: &SessionFacts, name: Option<&[u8]>, now_ms: u64) -> Request {
    let by_family = |v4, v6| {
        move |address: IpAddr| match address {
            IpAddr::V4(address) => (v4, address.octets().to_vec()),
            IpAddr::V6(address) => (v6, address.octets().to_vec()),
        }
    };
    // VPN gateways may find a session by its address, whereas access points may reject a request that has one.
    let has_mac = facts
        .station
        .as_ref()
        .is_some_and(|station| Station::read(station) == Station::Mac);
    let framed_address = facts.framed_address.filter(|_| !has_mac);
    let now_s = u32::try_from(now_ms / 1_000).ok();
    let attributes = [
        Some((AttributeType::ACCT_SESSION_ID, facts.acct_session_id.to_vec())),
        name.map(|name| (AttributeType::USER_NAME, name.to_vec())),
        facts
            .station
            .as_ref()
            .map(|it| (AttributeType::CALLING_STATION_ID, it.to_vec())),
        framed_address.map(by_family(
            AttributeType::FRAMED_IP_ADDRESS,
            AttributeType::FRAMED_IPV6_ADDRESS,
        )),
        facts.nas.address.map(by_family(
            AttributeType::NAS_IP_ADDRESS,
            AttributeType::NAS_IPV6_ADDRESS,
        )),
        facts
            .nas
            .identifier
            .as_ref()
            .map(|it| (AttributeType::NAS_IDENTIFIER, it.to_vec())),
        now_s.map(|now_s| (AttributeType::EVENT_TIMESTAMP, now_s.to_be_bytes().to_vec())),
    ];
    let request = Request::new(Code::DisconnectRequest);
    attributes
        .into_iter()
        .flatten()
        .fold(request, |request, (kind, value)| request.attribute(kind, &value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_silent_devices_of_one_client_leave_room_for_other_clients() {
        let device = |client, host| (ClientId(client), IpAddr::from([192, 0, 2, host]));
        let mut running = Vec::new();
        for host in 0..=u8::MAX {
            while has_turn(device(1, host), running.iter().copied()) {
                running.push(device(1, host));
            }
        }
        assert!(running.contains(&device(1, 1)) && running.len() < DISCONNECTS_AT_ONCE);
        assert!(has_turn(device(2, 0), running.into_iter()));
    }
}
