//! The life of a conversation on its owner: opening it, presenting packets to it, and expiring it.

use std::collections::HashSet;
use std::sync::{Arc, Weak};

use quorate_app::{AccessRequest, Answer, Decision, jobs, user_field};
use quorate_core::{Failure, Fingerprint};
use quorate_eap::{Conversation, Login, SessionLookup, Settings, StoredSession, TlsSettings};
use quorate_queue::{Precedence, Ticket};
use tokio::sync::{Mutex, OwnedMutexGuard};
use tokio::time::Instant;

use super::copies::Copies;
use super::dialogue::Dialogue;
use super::request::Origin;
use super::state::EapState;
use super::table::{Entry, Stage, Table};
use super::{Eap, EapRequest, Outcome, replies};
use crate::Logins;
use crate::drops::DropReason;
use crate::judge::in_time;
use crate::limits::{EAP_SWEEP, REPLY_WITHIN};

/// A conversation in the table. Its dialogue is locked for as long as a packet is being processed.
#[derive(Clone)]
pub(super) struct Slot {
    dialogue: Arc<Mutex<Dialogue>>,
    copies: Arc<Copies>,
}

impl Eap {
    /// Creates the conversation for a first packet.
    pub(super) fn open(&self, request: &EapRequest) -> EapState {
        let origin = Arc::new(request.origin());
        let options = request.client.radius();
        let (authenticator, client) = (Arc::clone(&self.deps.logins.authenticator), Arc::clone(&request.client));
        let conversation = Conversation::new(Settings {
            methods: options.methods.clone(),
            can_check_mschapv2: Box::new(move |identity| authenticator.can_check_mschapv2(&client, identity)),
            requires_cryptobinding: options.requires_cryptobinding,
            tls: None,
            challenge: self.random(),
            nonce: self.random(),
        });
        let state = EapState {
            owner: self.deps.node,
            conversation: self.random(),
            round: 0,
        };
        let dialogue = Arc::new(Mutex::new(Dialogue::new(conversation, state, origin, request)));
        self.store(
            &dialogue
                .try_lock_owned()
                .expect("invariant: the dialogue is not shared yet"),
        );
        self.metrics.started.inc();
        state
    }

    /// Processes a packet of a conversation that this node owns. The future must run to its end.
    pub(super) async fn present(&self, state: EapState, request: &Arc<EapRequest>) -> Outcome {
        let Some(slot) = self.table.lock().get((request.client.id, state.conversation)).cloned() else {
            // Overload never causes a reject, which many devices take for a wrong password.
            return match self.table.lock().may_have_evicted(request.client.id, Instant::now()) {
                true => Outcome::Dropped(DropReason::Crowded),
                false => Outcome::Lost,
            };
        };
        slot.copies.note(request.received);
        let Ok(dialogue) = slot.dialogue.try_lock_owned() else {
            return Outcome::Busy;
        };
        self.advance(dialogue, state.round, request)
            .await
            .map_or_else(Outcome::Dropped, Outcome::Reply)
    }

    async fn advance(
        &self,
        mut dialogue: OwnedMutexGuard<Dialogue>,
        round: u8,
        request: &Arc<EapRequest>,
    ) -> Result<Vec<u8>, DropReason> {
        if !dialogue.expects(round) {
            dialogue.check_retransmission(round, request)?;
        } else if dialogue.conversation.is_handshake(&request.parsed.eap) {
            let tls = self.tls_settings(&dialogue.origin);
            dialogue.conversation.set_tls(tls);
            let (ticket, request) = (self.handshake_ticket(&dialogue, request), Arc::clone(request));
            let handshake = self.handshakes.run(ticket, request.received + REPLY_WITHIN, move || {
                dialogue.has_begun_handshake = true;
                dialogue.receive(&request);
                dialogue
            });
            dialogue = handshake.await.ok_or(DropReason::Crowded)?;
        } else {
            dialogue.receive(request);
        }
        if dialogue.needs_cluster(request) {
            self.store(&dialogue);
            Box::pin(dialogue.consult_cluster(self, request)).await;
        }
        self.store(&dialogue);
        dialogue.reply(request, &self.left_out)
    }

    fn handshake_ticket(&self, dialogue: &Dialogue, request: &EapRequest) -> Ticket {
        let (sender, parsed) = ((&*request.client, request.source), &request.parsed);
        let user = (&parsed.user_name[..], parsed.calling_station_id.as_deref());
        let authenticator = &self.deps.logins.authenticator;
        let mut ticket = authenticator.ticket_of(sender, user, request.received, Some(dialogue.copies.clone()));
        if dialogue.has_begun_handshake {
            ticket.precedence = Precedence::Continued;
        }
        ticket
    }

    /// Evaluates and counts a login.
    pub(super) async fn evaluate(&self, access: AccessRequest, held_until: impl Fn() -> Option<Instant>) -> Answer {
        let (client, source, received) = (Arc::clone(&access.client), access.source, access.received);
        let logins = &self.deps.logins;
        let answer = in_time(logins, access, held_until).await;
        let answer = answer.unwrap_or_else(|| Answer::silent(logins.cause_of_delay()));
        self.deps.metrics.judged(&client, &answer, received.elapsed());
        if let Decision::Reject(reason) = answer.decision {
            self.advice_log.note(&client, source, reason);
        }
        answer
    }

    /// A node that is cut off cannot record the reject. It stays silent, and the NAS may reach the owner another way.
    pub(super) async fn reject_lost(&self, request: &EapRequest) -> Result<Vec<u8>, DropReason> {
        match self.record(&request.origin(), Login::refused(Failure::EapLost)).await {
            Decision::Silent(_) => Err(DropReason::NoVerdict),
            _ => replies::reject(request),
        }
    }

    /// Removes silent conversations. Of those that stopped after the server's certificate, each sweep records one for
    /// each client: enough to explain the problem, and too few to fill the audit.
    pub(super) async fn expire(eap: Weak<Self>) {
        loop {
            jobs::pause(EAP_SWEEP).await;
            let Some(eap) = eap.upgrade() else { return };
            let expired = eap.change_table(|table| table.expire(Instant::now()));
            let (mut recorded, mut logged) = (HashSet::new(), HashSet::new());
            for entry in expired.iter().filter(|entry| entry.stage != Stage::Finished) {
                eap.metrics.expired.inc();
                let Ok(dialogue) = entry.value.dialogue.try_lock() else {
                    continue;
                };
                // Not audited, because a device that has gone out of range looks the same.
                if dialogue.conversation.awaits_peap_hello() && logged.insert(dialogue.origin.client.id) {
                    tracing::info!(
                        client = &*dialogue.origin.client.name,
                        calling_station_id = dialogue
                            .origin
                            .calling_station_id
                            .as_deref()
                            .map(String::from_utf8_lossy)
                            .as_deref(),
                        "a device did not answer the offer of PEAP; it has left, or insists on the unsupported PEAPv1"
                    );
                }
                if dialogue.conversation.awaits_trust() && recorded.insert(dialogue.origin.client.id) {
                    let (eap, origin) = (Arc::clone(&eap), Arc::clone(&dialogue.origin));
                    tokio::spawn(async move { eap.record(&origin, Login::refused(Failure::EapAbandoned)).await });
                }
            }
        }
    }

    /// Records a failure outside any round. The fingerprint is new, because the last packet may have a verdict.
    pub(super) async fn record(&self, origin: &Origin, refused: Login) -> Decision {
        let access = origin.access(refused, Fingerprint(self.random()), self.deps.logins.now_ms());
        self.evaluate(access, || None).await.decision
    }

    /// Enters a dialogue with its current stage and size, even if it was evicted while it was being processed.
    fn store(&self, dialogue: &OwnedMutexGuard<Dialogue>) {
        let entry = Entry {
            value: Slot {
                dialogue: Arc::clone(OwnedMutexGuard::mutex(dialogue)),
                copies: Arc::clone(&dialogue.copies),
            },
            stage: dialogue.stage(),
            bytes: dialogue.bytes(),
            heard: Instant::now(),
        };
        let evicted = self.change_table(|table| table.put(dialogue.key(), entry));
        self.metrics.evicted.inc_by(evicted);
    }

    fn change_table<T>(&self, change: impl FnOnce(&mut Table<Slot>) -> T) -> T {
        let mut table = self.table.lock();
        let result = change(&mut table);
        let (conversations, bytes) = table.usage();
        self.metrics
            .conversations
            .set(conversations.try_into().unwrap_or(i64::MAX));
        self.metrics.bytes.set(bytes.try_into().unwrap_or(i64::MAX));
        result
    }

    fn tls_settings(&self, origin: &Arc<Origin>) -> Option<TlsSettings> {
        let (options, state) = (origin.client.radius(), self.deps.logins.replica.state());
        let profile = state.tls_profile(options.eap_profile?)?;
        Some(TlsSettings {
            profile: self.deps.profiles.get(&state, profile.id)?,
            allows_tls13: profile.allows_tls13,
            user_field: user_field(profile.user_field),
            allows_computers: options.computer_directory.is_some(),
            sessions: (options.reauthentication_ms > 0).then(|| self.session_lookup(Arc::clone(origin))),
        })
    }

    fn session_lookup(&self, origin: Arc<Origin>) -> SessionLookup {
        let (authenticator, now_ms) = (Arc::clone(&self.deps.logins.authenticator), self.deps.logins.now_ms());
        Arc::new(move |id| {
            let access = origin.access(Login::default(), Fingerprint([0; 16]), now_ms);
            authenticator.resumable(&access, id).map(|session| StoredSession {
                id: session.id,
                user_name: session.user_name,
                method: session.method,
                secret: session.tls,
            })
        })
    }

    fn random<const N: usize>(&self) -> [u8; N] {
        let mut bytes = [0; N];
        self.deps.entropy.fill(&mut bytes);
        bytes
    }
}
