//! Handling one login, from a genuine Access-Request to an answer.
//!
//! The conversation itself is `quorate_core::login`, a pure state machine that asks for one step at a time. This module
//! performs the steps: the hash queue checks passwords, seeds are opened and codes compared, the verdict is proposed, a
//! challenge is sealed. The answer is always what the *cluster* decided, never this node's own opinion:
//!
//! - *Stale* means that something the verdict depends on has changed: wait until the local state has caught up with the
//!   refusal, then evaluate the login again from the start.
//! - *Unknown* means that an answer was lost: the same command is proposed again until its outcome is known.
//! - Without a quorum, under overload, or after ten seconds there is no answer, and the NAS asks another node. Only a
//!   login that waits for its user's phone takes longer, as long as the NAS waits ([`factors::patience`]).
//!
//! A node with a wrong clock does not verify codes; [`entrances::forwarding`] sends such logins to another node.
//!
//! An unknown user takes the same steps as a known one, with stand-ins that are sealed, opened and compared in the same
//! way. With a default directory, local and directory names also take the same time; see [`timing::equal_work`].
//!
//! Caveat: rejects beyond a budget, and those of a flood of passwords for one name, are not committed one by one; see
//! [`crate::clients::budget`].

mod decision;
mod entrances;
mod evaluate;
mod factors;
mod identity;
mod load;
mod passwords;
mod rating;
mod records;
mod reply;
mod request;
mod requested_strength;
mod state_text;
#[cfg(test)]
mod tests;
mod timing;

use std::hash::RandomState;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use quorate_core::login::{Conversation, Credential, OpenedState, Request};
use quorate_core::risk::SeenBrowser;
use quorate_core::{
    Client, ClientId, ConversationId, Failure, LoginDigest, ProofDigest, RadiusMethod, State, Station, UserName,
    site_of,
};
use quorate_pacing::Buckets;
use quorate_queue::on_behalf_of;
use quorate_seal::{KeyRing, StateBinding};
use tokio::time::Instant;
use zeroize::Zeroizing;

pub use self::decision::{Answer, Decision, Silence};
pub use self::entrances::agents;
pub use self::entrances::api_login::{ApiBrowser, ApiLogin, ApiLoginError, ApiLoginResult};
use self::entrances::forwarding::{self, OutsideChecks};
pub use self::entrances::reauthentication::{Resumable, TlsSession};
use self::evaluate::Interrupted;
pub(crate) use self::factors::devices::device_claim;
pub use self::factors::devices::{TrustError, TrustRequest, TrustedDevice};
pub use self::factors::passkeys::PasskeyProof;
pub use self::factors::patience::WaitingNas;
use self::factors::{devices, phone};
pub(crate) use self::identity::account::AccountStatus;
use self::identity::account::LastReads;
pub use self::identity::entry_name::name_of_entry;
pub use self::identity::realms::ProxyRoute;
pub(crate) use self::identity::realms::has_conflicting_uses;
use self::load::backlog;
pub use self::load::backlog::Backlog;
use self::load::local_reject::LocalRejects;
use self::passwords::directory::{AcceptedPassword, EarlierVerdict};
use self::passwords::foreign::ForeignPassword;
use self::passwords::memory::Remembered;
use self::passwords::upstream;
use self::records::relayed::RelayedLogins;
use self::records::step_ups;
pub use self::records::unfinished::Observations;
use self::records::unfinished::UnfinishedLogins;
use self::reply::Asked;
pub use self::request::{AccessRequest, PresentedBrowser, fingerprint};
pub use self::requested_strength::RequestedStrength;
use self::timing::average::Average;
use self::timing::equal_work::PasswordChecks;
use self::timing::reject_time::RejectTimes;
use self::timing::stand_in::StandIn;
use crate::clients::name_code::split_name_code;
use crate::clients::received::Typed;
use crate::limits;
use crate::ports::{Deps, Upstreams};
use crate::users::courier::Courier;
use crate::users::names::fold_received_name;

/// Evaluates logins. One per node, for any number of concurrent logins.
pub struct Authenticator {
    pub(crate) deps: Deps,
    stand_in: StandIn,
    local_rejects: LocalRejects,
    clock_searches: Mutex<Buckets<ClientId>>,
    /// How many more rejected passwords each user address may pass on to directories, for each client.
    directory_guesses: Mutex<Buckets<(ClientId, IpAddr)>>,
    answers_in_overload: Mutex<Buckets<quorate_core::UserId>>,
    /// How long a directory takes to refuse a password.
    directory_time: Average,
    upstreams: Option<Arc<dyn Upstreams>>,
    reject_times: RejectTimes,
    relayed: Mutex<RelayedLogins>,
    last_reads: Mutex<LastReads>,
    /// Held during a lookup of configured names that other logins can do without.
    name_lookup: tokio::sync::Mutex<()>,
    /// Random for each process, so that no one can choose names that share a lane of a queue.
    lanes: RandomState,
    pub(crate) courier: Courier,
    /// Which passwords of directory users are remembered already.
    remembered: Mutex<Remembered>,
    waiting: phone::Waiting,
    verdicts: backlog::Verdicts,
    unfinished: Mutex<UnfinishedLogins>,
    step_ups: Mutex<step_ups::OpenStepUps>,
}

impl Authenticator {
    #[must_use]
    pub fn new(deps: Deps) -> Self {
        Self {
            courier: Courier::new(&deps),
            stand_in: StandIn::new(&*deps.entropy),
            deps,
            local_rejects: LocalRejects::default(),
            clock_searches: Mutex::new(Buckets::new(limits::CLOCK_SEARCHES, limits::BUDGETS)),
            directory_guesses: Mutex::new(Buckets::new(limits::DIRECTORY_GUESSES, limits::BUDGETS)),
            answers_in_overload: Mutex::new(Buckets::new(limits::ANSWERS_IN_OVERLOAD, limits::BUDGETS)),
            directory_time: Average::new(Duration::ZERO, limits::DIRECTORY_DELAY_MAX),
            upstreams: None,
            reject_times: RejectTimes::default(),
            relayed: Mutex::default(),
            lanes: RandomState::new(),
            last_reads: Mutex::default(),
            name_lookup: tokio::sync::Mutex::default(),
            remembered: Mutex::default(),
            waiting: phone::Waiting::default(),
            verdicts: backlog::Verdicts::new(),
            unfinished: Mutex::default(),
            step_ups: Mutex::default(),
        }
    }

    /// Evaluates one login. Returns within ten seconds of its receipt, or of the time until which the NAS was told that
    /// the login waits for a phone; later than that, the result is always [`Decision::Silent`].
    ///
    /// If this node's clock is wrong, it forwards logins that need a clock to another node.
    pub async fn authenticate(&self, access: AccessRequest) -> Answer {
        let received = access.received;
        if !self.deps.state().serves(access.client.id, self.deps.now_ms()) {
            return Answer::silent(Silence::NoQuorum);
        }
        let mut asked = Asked::of(&access);
        if let Some(kind) = self.equipment_of(&access, &asked) {
            let answered = Box::pin(self.authenticate_equipment(kind, &access, &asked)).await;
            return answered.unwrap_or_else(|seen| Answer::silent(self.cause_of(seen)));
        }
        let next_seq = self.deps.state().audit().next_seq();
        let is_clock_wrong = self.require_clock().is_err();
        let packed = is_clock_wrong.then(|| forwarding::pack(&access)).flatten();
        let mut checked = OutsideChecks::default();
        let answer = self.evaluate_until_settled(access, &mut asked.user, &mut checked).await;
        let mut answer = match packed {
            Some(packed) if answer.decision == Decision::Silent(Silence::Clock) => {
                Box::pin(self.pass_on(&asked, packed, checked, received))
                    .await
                    .unwrap_or(answer)
            }
            _ => answer,
        };
        if let Decision::Silent(seen) = &mut answer.decision {
            *seen = self.cause_of(*seen);
        }
        self.note_unfinished(&asked, &answer.decision, next_seq);
        self.with_reply(answer, &asked)
    }

    /// The real cause of a silence. What a login sees of an outage is only a timeout or a full queue.
    #[must_use]
    pub fn cause_of(&self, seen: Silence) -> Silence {
        let (Silence::NoQuorum | Silence::Unknown | Silence::Late | Silence::Overloaded) = seen else {
            return seen;
        };
        let status = self.deps.replica.commit_status();
        if let Some(standstill) = crate::CommitBlocker::of(&status) {
            return standstill.silence();
        }
        match crate::TimeAhead::at(&*self.deps.replica, self.deps.now_ms()) {
            Some(_) => Silence::LogTime,
            None => seen,
        }
    }

    /// Whether this node lacks the application key, and so evaluates nothing.
    #[must_use]
    pub fn is_sealed(&self) -> bool {
        self.deps.keys.is_empty()
    }

    /// Why it does: it has no key at all, or has missed a rotation.
    #[must_use]
    pub fn why_sealed(&self) -> quorate_message::Message {
        crate::ports::why_sealed(&self.deps)
    }

    /// Sets `evaluated_as` to the name that the login is evaluated under. `checked` has the outside checks that another
    /// node has made, and afterwards those of this one.
    async fn evaluate_until_settled(
        &self,
        access: AccessRequest,
        evaluated_as: &mut Option<UserName>,
        checked: &mut OutsideChecks,
    ) -> Answer {
        if self.is_sealed() {
            return Answer::silent(Silence::Sealed);
        }
        let mut login = self.prepare(access);
        let state = self.deps.state();
        let asks_outside = state.directories().next().is_some() || state.upstreams().next().is_some();
        drop(state);
        if !asks_outside {
            return self.look_up_and_settle(&mut login, evaluated_as, checked).await;
        }
        let ticket = self.ticket(&login);
        Box::pin(on_behalf_of(
            ticket,
            self.look_up_and_settle(&mut login, evaluated_as, checked),
        ))
        .await
    }

    async fn look_up_and_settle(
        &self,
        login: &mut Login,
        evaluated_as: &mut Option<UserName>,
        checked: &mut OutsideChecks,
    ) -> Answer {
        let has_directories = self.deps.state().directories().next().is_some();
        if has_directories && let Err(silence) = Box::pin(self.look_up(login)).await {
            evaluated_as.clone_from(&login.request.user);
            return Answer::silent(silence);
        }
        evaluated_as.clone_from(&login.request.user);
        if login.outer_name().is_some()
            && let Err(silence) = Box::pin(self.look_up_outer_name(login)).await
        {
            return Answer::silent(silence);
        }
        login.forwarded_verdicts = std::mem::take(&mut checked.directories);
        *login.upstream_replies.get_mut() = std::mem::take(&mut checked.upstreams);
        let answer = self.settle(login).await;
        checked.directories = std::mem::take(login.directory_verdicts.get_mut());
        checked.upstreams = std::mem::take(login.upstream_replies.get_mut());
        answer
    }

    async fn settle(&self, login: &mut Login) -> Answer {
        let mut answer = Answer::silent(Silence::Restless);
        let mut evaluations = 0..limits::EVALUATIONS_PER_LOGIN;
        while evaluations.next().is_some() {
            answer = match self.evaluate(login).await {
                Ok(answer) => answer,
                Err(Interrupted::Silent(cause)) => Answer::silent(cause),
                Err(Interrupted::OverBudget) => {
                    Box::pin(self.reject_locally(login, quorate_core::Reason::OverBudget, None, Instant::now())).await
                }
                Err(Interrupted::StateChanged) => continue,
                Err(Interrupted::Waited(conversation)) => {
                    login.begin_anew(conversation, self.deps.now_ms());
                    evaluations = 0..limits::EVALUATIONS_PER_LOGIN;
                    continue;
                }
            };
            break;
        }
        if matches!(answer.decision, Decision::Reject(_)) {
            answer = Box::pin(self.after_reject(login, answer)).await;
            Box::pin(self.reject_times.wait(login)).await;
        } else if answer.decision == Decision::Silent(Silence::Overloaded) {
            Box::pin(self.after_overload(login)).await;
        }
        // A silence keeps its cause, such as a directory that did not answer until the deadline.
        if Instant::now() >= login.deadline && !matches!(answer.decision, Decision::Silent(_)) {
            answer = Answer::silent(Silence::Late);
        }
        let is_expired = answer.decision == Decision::Reject(quorate_core::Reason::PasswordExpired);
        answer.is_password_due = is_expired && login.has_code_after_due_password.load(Ordering::Relaxed);
        self.replace_foreign(login, &answer.decision);
        login.with_mschap(answer)
    }

    /// Prepares everything that stays the same if the login is evaluated more than once.
    fn prepare(&self, access: AccessRequest) -> Login {
        let state = self.deps.state();
        let sealed = access.state.as_deref().map(state_text::read);
        let sealed = sealed.as_deref();
        let opened = sealed.map(|sealed| self.open_state(&state, &access, sealed));
        let proof = match &opened {
            Some(OpenedState::Conversation(conversation)) => {
                let answer = conversation.answer(&access.credential.identity());
                let keys = &self.deps.keys;
                let key = sealed.and_then(KeyRing::key_of).unwrap_or(keys.current_id());
                keys.digest_proof(key, &conversation.id().0, access.client.id.0, &answer)
            }
            // Proofs are only stored together with a conversation.
            Some(OpenedState::Unreadable) | None => [0; 16],
        };
        // An answer to a challenge is recognised by its conversation. A new EAP conversation is always a new login.
        let is_eap = access.network.as_ref().is_some_and(|it| it.method.is_eap());
        let session = access.session.as_ref().filter(|_| sealed.is_none() && !is_eap);
        let same = session.map(|session| {
            let parts: [&[u8]; 3] = [&access.user_name[..], &access.credential.identity(), session];
            let is_known = |digest| state.remembers_login(LoginDigest(digest));
            LoginDigest(self.deps.keys.digest_attempt(access.client.id.0, &parts, is_known))
        });
        let may_have_code = match access.credential {
            Credential::Response(_) | Credential::Refused(_) => true,
            Credential::Typed(_) => *access.client.radius().methods != [RadiusMethod::Pap],
            Credential::Absent | Credential::Passkey { .. } => false,
        };
        let (user_name, name_code) = match may_have_code {
            true => split_name_code(&Zeroizing::new(access.user_name)),
            false => (access.user_name, None),
        };
        let user = fold_received_name(&user_name).ok();
        let needs_domain = user
            .as_ref()
            .is_some_and(|it| crate::users::names::needs_domain_at(&state, &access.client, it));
        let user = user.map(|name| crate::users::names::name_at(&state, &access.client, name));
        let (credential, is_converted) = match access.credential {
            _ if needs_domain => (Credential::Refused(Failure::AmbiguousName), false),
            Credential::Typed(received) => {
                let typed = Typed::read(received);
                (Credential::Typed(typed.text), typed.is_converted)
            }
            other @ (Credential::Absent
            | Credential::Passkey { .. }
            | Credential::Response(_)
            | Credential::Refused(_)) => (other, false),
        };
        let mut network = access.network.map(Box::new);
        if let Some(network) = network.as_mut().filter(|_| state.level() < quorate_core::Level::FOURTH) {
            network.sid = None;
        }
        let client = access.client.id;
        Login {
            received: access.received,
            received_ms: access.received_ms,
            deadline: access.received + limits::LOGIN_DEADLINE,
            client: access.client,
            nas: access.nas,
            known: Mutex::new(None),
            mschap: Mutex::new(None),
            upstream_replies: Mutex::default(),
            directory_verdicts: Mutex::default(),
            forwarded_verdicts: Vec::new(),
            ruled_out: None,
            foreign: Mutex::new(None),
            has_hashed: AtomicBool::new(false),
            is_down: AtomicBool::new(false),
            has_code_after_due_password: AtomicBool::new(false),
            is_converted,
            seen_browser: access.seen_browser,
            requested: access.browser.as_ref().and_then(|it| it.requested),
            checks: Mutex::default(),
            opened,
            request: Request {
                client,
                user,
                credential,
                login: same,
                begun: None,
                user_name: user_name.into(),
                name_code,
                network,
                fingerprint: access.fingerprint,
                proof: ProofDigest(proof),
                received_ms: access.received_ms,
                node: self.deps.node,
                source: access.source,
                calling_station_id: access.calling_station_id.map(Into::into),
                nas_identifier: access.nas_identifier.map(Into::into),
                attributes: access.attributes.into(),
                browser: access.browser.as_ref().map(devices::read),
                location: None,
                rating: None,
            },
        }
    }

    fn open_state(&self, state: &State, access: &AccessRequest, sealed: &[u8]) -> OpenedState {
        let opened = state.cluster().and_then(|cluster| {
            let binding = |user_name| StateBinding {
                cluster: cluster.id,
                client: access.client.id.0,
                user_name,
            };
            // What was sealed at the first level is bound to the name as it was received.
            let names = match machine_of(&access.client, access.nas_identifier.as_deref()) {
                Some(machine) => [Some(machine), None],
                None => [Some(&b""[..]), Some(&access.user_name[..])],
            };
            let mut bindings = names.into_iter().flatten().map(binding);
            let plain = bindings.find_map(|binding| self.deps.keys.open_state(&binding, sealed).ok())?;
            Conversation::from_bytes(&plain).ok().map(Box::new)
        });
        opened.map_or(OpenedState::Unreadable, OpenedState::Conversation)
    }
}

/// The machine that a login comes through, if any. Its challenges are bound to it.
fn machine_of<'a>(client: &Client, nas_identifier: Option<&'a [u8]>) -> Option<&'a [u8]> {
    client.machines.and(nas_identifier)
}

/// A login that is ready to be evaluated, more than once if necessary.
struct Login {
    request: Request,
    opened: Option<OpenedState>,
    seen_browser: Option<SeenBrowser>,
    requested: Option<RequestedStrength>,
    /// What was typed did not arrive in UTF-8.
    is_converted: bool,
    checks: Mutex<PasswordChecks>,
    client: Arc<Client>,
    nas: Option<Arc<dyn WaitingNas>>,
    received: Instant,
    /// The time of its receipt by the wall clock, in ms since 1970.
    received_ms: u64,
    deadline: Instant,
    /// The password that a directory accepted earlier in this login.
    known: Mutex<Option<AcceptedPassword>>,
    /// The keys of the MS-CHAPv2 response, once it is known to be correct.
    mschap: Mutex<Option<quorate_chap::Success>>,
    upstream_replies: Mutex<Vec<upstream::EarlierReply>>,
    /// What directories have told this node while its clock is wrong.
    directory_verdicts: Mutex<Vec<EarlierVerdict>>,
    /// What they have told the node that forwarded the login.
    forwarded_verdicts: Vec<EarlierVerdict>,
    /// Why the user's directory has ruled the login out before anything was checked.
    ruled_out: Option<Failure>,
    /// An accepted password that still has another product's hash.
    foreign: Mutex<Option<ForeignPassword>>,
    /// The hash queue has had room for a password of this login.
    has_hashed: AtomicBool,
    /// No controller of the directory answered, so it is not asked again.
    is_down: AtomicBool,
    /// An unused code has followed a password that must be changed, so the user may be told of that.
    has_code_after_due_password: AtomicBool,
}

impl Login {
    /// The user's own address (for IPv6, its /64), if the client reports one. Our own pages always do.
    fn user_site(&self) -> Option<IpAddr> {
        match Station::read(self.request.calling_station_id.as_deref()?) {
            Station::Address(address) => Some(site_of(address)),
            Station::Mac | Station::Telephone | Station::Unreadable => None,
        }
    }

    /// Lets the login be evaluated as if it had just been received: its password, its code and its verdict.
    fn begin_anew(&mut self, conversation: ConversationId, now_ms: u64) {
        self.request.begun = Some(conversation);
        self.deadline = Instant::now() + limits::LOGIN_DEADLINE;
        self.request.received_ms = now_ms;
        if let Some(nas) = &self.nas {
            nas.hold_until(self.deadline);
        }
    }
}
