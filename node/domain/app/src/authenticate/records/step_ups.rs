//! Audits the step-ups that no one answers. Each shows that someone has the first factor, but perhaps not the second.
//!
//! A challenge needs no log entry, so the node that sent it remembers it until it expires. If the conversation has no
//! verdict by then, the node proposes a reject.
//!
//! Caveat: a node that stops forgets its open step-ups.

use std::collections::BTreeMap;

use quorate_core::login::{self, Conversation, Credential, Request, Step};
use quorate_core::risk::SeenBrowser;
use quorate_core::{ConversationId, Failure, Level, Outcome, Refusal, State, UserId};
use tokio::time::{Instant, interval};

use crate::authenticate::{Authenticator, Login};
use crate::cluster::jobs;
use crate::limits;

/// The step-ups that this node has asked for, by user.
pub(in crate::authenticate) type OpenStepUps = BTreeMap<UserId, Vec<OpenStepUp>>;

#[derive(Clone)]
pub(in crate::authenticate) struct OpenStepUp {
    conversation: ConversationId,
    expires_ms: u64,
    /// Without the user's input.
    request: Request,
    browser: Option<SeenBrowser>,
}

impl Authenticator {
    /// Remembers a challenge, if it belongs to a step-up that follows a right factor or a single sign-on session.
    pub(in crate::authenticate) fn note_step_up(&self, state: &State, login: &Login, conversation: &Conversation) {
        let has_proof = conversation.user().is_some() || login.request.browser.is_some_and(|it| it.sso.is_some());
        if !conversation.is_step_up || !has_proof || conversation.is_waiting_for_approval() {
            return;
        }
        let user = (login.request.user.as_ref()).and_then(|name| state.user_by_name(&state.meant(name)));
        let Some(user) = user.filter(|_| state.level() >= Level::FOURTH) else {
            return;
        };
        let step_up = OpenStepUp {
            conversation: conversation.id(),
            expires_ms: conversation.expires_ms(),
            request: Request {
                credential: Credential::Refused(Failure::StepUpUnanswered),
                fingerprint: conversation.unanswered_request(),
                name_code: None,
                login: None,
                ..login.request.clone()
            },
            browser: login.seen_browser,
        };
        let mut all = self.step_ups.lock();
        if all.len() < limits::USERS_WITH_STEP_UPS || all.contains_key(&user.id) {
            let own = all.entry(user.id).or_default();
            own.retain(|it| it.conversation != step_up.conversation && !state.is_spent(it.conversation));
            if own.len() < limits::STEP_UPS_PER_USER {
                own.push(step_up);
            }
        } else {
            tracing::warn!(user = %user.name, "too many step-ups are open; this one is not audited if it gets no answer");
        }
    }

    /// Audits the step-ups that expire without an answer. Never returns: spawn it once per node.
    pub async fn audit_step_ups(&self) {
        let mut interval = interval(limits::STEP_UP_POLL);
        loop {
            jobs::idle(interval.tick()).await;
            self.audit_step_ups_now().await;
        }
    }

    /// One round. A step-up whose record could not be committed stays for the next.
    pub(in crate::authenticate) async fn audit_step_ups_now(&self) {
        let (state, now_ms) = (self.deps.state(), self.deps.now_ms());
        let mut expired = Vec::new();
        self.step_ups.lock().retain(|user, own| {
            own.retain(|it| !state.is_spent(it.conversation));
            let is_expired = |it: &&OpenStepUp| it.expires_ms + quorate_core::limits::JUDGEMENT_MS < now_ms;
            expired.extend(own.iter().filter(is_expired).map(|it| (*user, it.clone())));
            !own.is_empty()
        });
        drop(state);
        for (user, step_up) in expired {
            let conversation = step_up.conversation;
            if self.audit_unanswered(step_up).await.is_none() {
                return;
            }
            if let Some(own) = self.step_ups.lock().get_mut(&user) {
                own.retain(|it| it.conversation != conversation);
            }
        }
    }

    /// None if it has to be tried again.
    async fn audit_unanswered(&self, mut step_up: OpenStepUp) -> Option<()> {
        let deadline = Instant::now() + limits::LOGIN_DEADLINE;
        // Another node may have received the answer.
        self.deps.replica.recent_barrier(deadline).await.ok()?;
        let state = self.deps.state();
        if state.is_spent(step_up.conversation) {
            return Some(());
        }
        step_up.request.received_ms = self.deps.now_ms();
        let request = self.rate(&state, step_up.request, step_up.browser, true);
        let Step::Propose(propose) = login::refuse(&state, request, Failure::StepUpUnanswered) else {
            return Some(());
        };
        let proposed = self.deps.propose(propose.command(), deadline).await.ok()?;
        (proposed.outcome != Outcome::Refused(Refusal::Stale)).then_some(())
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::audit::Entry;
    use quorate_core::{
        ApplicationId, ApplicationRisk, ApplicationSettings, ClientSettings, Factor, Reason, RiskPolicyId,
        RiskPolicySettings, Verdict,
    };

    use crate::authenticate::Decision;
    use crate::authenticate::tests::vpn::Gate;
    use crate::testing::{PASSWORD, ROOT, SEED, TWO_STEP, World, client, user_with_password};

    /// Every login is stepped up, because the client sends no address.
    async fn gate(usual: Factor) -> Gate {
        let world = World::current();
        let configured = &world.admin.configured;
        let policy = RiskPolicySettings {
            name: "staff".into(),
            enforces: true,
            ..RiskPolicySettings::default()
        };
        let policy = configured.create::<RiskPolicyId>(ROOT, policy).await.unwrap().id;
        let application = ApplicationSettings {
            name: "vpn".into(),
            factors: [usual].into(),
            risk: Some(ApplicationRisk {
                policy,
                password: usual != Factor::Password,
                codes: Box::default(),
                extra_codes: Factor::ANY_CODE
                    .code_kinds()
                    .filter(|_| usual == Factor::Password)
                    .into_iter()
                    .collect(),
            }),
            ..ApplicationSettings::default()
        };
        let application = configured.create::<ApplicationId>(ROOT, application).await.unwrap().id;
        let settings = ClientSettings {
            modes: TWO_STEP,
            ..client("gateway", "192.0.2.0/24", application)
        };
        let client = world.add_client(settings).await;
        world.add_user(user_with_password("alice", Some(SEED))).await;
        Gate::new(world, client, "alice")
    }

    fn verdicts(gate: &Gate) -> Vec<Verdict> {
        let entries = gate.world.replica.entries().into_iter();
        let verdicts = entries.filter_map(|entry| match entry {
            Entry::Login(login) => Some(login.verdict),
            _ => None,
        });
        verdicts.collect()
    }

    #[tokio::test]
    async fn only_a_step_up_that_no_node_gets_an_answer_to_is_audited() {
        let gate = gate(Factor::Password).await;
        gate.challenge(PASSWORD, None).await;
        let (answered, _) = gate.challenge(PASSWORD, None).await;
        let code = gate.world.next_totp_code(SEED);
        assert_eq!(gate.ask(1, &code, Some(&answered)).await, Decision::ACCEPT);
        gate.nodes[0].audit_step_ups_now().await;
        assert_eq!(verdicts(&gate), [Verdict::Accept]);
        for _ in 0..2 {
            gate.world.clock.advance_ms(200_000);
            gate.nodes[0].audit_step_ups_now().await;
            assert_eq!(
                verdicts(&gate),
                [Verdict::Accept, Verdict::Reject(Reason::StepUpUnanswered)]
            );
        }
    }

    #[tokio::test]
    async fn a_wrong_code_at_a_known_address_is_counted_and_gets_the_prompt_of_a_step_up() {
        let gate = gate(Factor::ANY_CODE).await;
        let ask = async |typed: &str, state: Option<&[u8]>| {
            let mut packet = gate.packet(typed, state);
            packet.calling_station_id = Some(b"203.0.113.9".to_vec());
            gate.nodes[0].authenticate(packet).await.decision
        };
        let challenge = crate::authenticate::tests::vpn::challenge;
        let (state, of_step_up) = challenge(ask(&gate.world.next_totp_code(SEED), None).await);
        assert_eq!(ask(PASSWORD, Some(&state)).await, Decision::ACCEPT);
        let (_, prompt) = challenge(ask(&gate.world.totp_code(SEED, 1_000), None).await);
        assert_eq!(prompt, of_step_up);
        assert_eq!(verdicts(&gate), [Verdict::Accept, Verdict::Reject(Reason::WrongCode)]);
    }
}
