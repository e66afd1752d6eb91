//! The gate: the one function that grants access.
//!
//! An Access-Accept, a cookie, a token, an assertion, a successful bind and an offline credential each need an
//! [`Admission`], and only [`admit`] creates one. It compares what was proven with the plan and the facts that apply
//! now. A new protocol adds a case to [`Basis`] or to [`Remembered`], and so cannot skip a check that the others make.
//!
//! - `admission.rs`: the permission, which names its user and client.
//! - `login.rs`: factors that were proven just now.
//! - `remembered.rs`: everything that stands in for a login later, and until when it is valid.
//! - `revocation.rs`: what ends or suspends each kind of remembered login.
//! - `strength.rs`: how strong a login is.
//! - `equipment.rs`: computers and listed devices, which are not users.
//! - `isolated.rs`: access that a node has granted without a quorum, when it returns.
//! - `listing.rs`: the remembered logins of a user, for display.
//!
//! Caveats
//! - The verdict on a login is decided in the log, possibly on another node. `Verdict::admission` carries that
//!   admission to the node that replies. `clippy.toml` forbids calling it, so each use has to state its reason.
//! - Single sign-on, trusted browsers, stations and TLS sessions only replace factors in a new login. The planner asks
//!   whether they are valid, and that login then passes the gate.

mod admission;
mod equipment;
mod isolated;
mod listing;
mod login;
mod remembered;
mod revocation;
mod strength;

use std::net::IpAddr;

pub(crate) use self::strength::weakness;
pub use self::{
    admission::{Admission, Grantee},
    isolated::IsolatedAccess,
    listing::ActiveSession,
    login::Login,
    remembered::{Remembered, RememberedKind},
    revocation::{Effect, Trigger},
    strength::strength,
};
use crate::{
    federation::Grant,
    limits,
    machine::Machine,
    plan::{LoginContext, Plan, plan},
    risk::{Location, Rating, RiskLevel},
    stored::{
        configured::{Client, ClientId, Configured},
        records::{
            Attribute, AttributeKind, ClientKind, LoginFacts, Proof, SessionRecord, Strength, User, WaitingLogin,
        },
        state::State,
    },
    values::{
        level::{Level, LevelRule},
        outcome::Reason,
    },
};

/// Why access should be granted.
#[derive(Clone, Copy)]
pub enum Basis<'a> {
    /// These factors were proven just now.
    Login(Login<'a>, &'a Proof),
    /// The factors were proven earlier, and the login has waited for approvers.
    Approved(Login<'a>, &'a WaitingLogin),
    /// An earlier login is used again.
    Remembered(Remembered<'a>, Requester<'a>),
    /// A session's client wants a new authorization code, assertion or answer.
    Answer(Answer<'a>),
    /// An API accepts the tokens of another client's grant. Its refusals apply, but not its application's factors.
    Audience(&'a Grant, &'a Client),
    /// A directory has accepted the password of an entry that the LDAP client exempts from further factors.
    ExemptBind(&'a LoginContext<'a>),
    /// An upstream has accepted a login of its realm.
    Proxied(&'a LoginContext<'a>),
    /// A verified certificate names this computer account, which its directory has just returned.
    Computer(&'a LoginContext<'a>),
    /// A network device has seen a MAC address. The context has the stand-in of its entry in the client's list.
    MacBypass(&'a LoginContext<'a>),
    /// An OpenID Connect client has proven its own secret or key, from this address. Its token stands for no user.
    /// Tokens of releases up to 0.4 have no address.
    ClientCredentials(&'a Client, Option<IpAddr>),
    /// A node has granted this access while it was isolated. An admission only lets it continue.
    Isolated(IsolatedAccess<'a>),
}

/// Who presents a remembered login. Rules are applied to this.
#[derive(Clone, Copy)]
pub enum Requester<'a> {
    /// The address at which the login was made, for a request that a client's server makes on the user's behalf.
    Original,
    /// A browser or a device. Without a rating, no risk policy applies.
    Address(IpAddr, Option<Location>, Option<&'a Rating>),
    /// A request that repeats an accepted one.
    Repetition(&'a LoginFacts),
    Machine(&'a Machine),
}

/// A client's request for a new statement that a session's user has signed in.
#[derive(Clone, Copy)]
pub struct Answer<'a> {
    pub session: &'a SessionRecord,
    pub requester: Requester<'a>,
    /// When the client gets the answer, in ms since 1970. An authorization code is redeemed a little later.
    pub issued_ms: u64,
    /// The request accepts only factors that were proven since then, in ms since 1970.
    pub not_before_ms: u64,
    /// In the device flow: the address of the device.
    pub device: Option<IpAddr>,
    /// The strength that the client requests. A weaker session is admitted only if its user cannot step up.
    pub requested: Option<Strength>,
}

/// Decides whether access is granted.
///
/// # Errors
/// Why it is not.
pub fn admit(state: &State, basis: Basis<'_>, now_ms: u64) -> Result<Admission, Reason> {
    let now_ms = now_ms.max(state.stamp().ms);
    let fresh = Admission::now(basis.grantee());
    match basis {
        Basis::Login(login, proof) => login.check(state, proof, now_ms).map(|()| fresh),
        Basis::Approved(login, waiting) => login.check_approved(state, waiting, now_ms).map(|()| fresh),
        Basis::Remembered(remembered, requester) => admit_remembered(state, remembered, requester, 0, None, now_ms),
        Basis::Answer(answer) => {
            let not_before_ms = answer.not_before_ms(state)?;
            let session = Remembered::Session(answer.session);
            admit_remembered(
                state,
                session,
                answer.requester,
                not_before_ms,
                answer.requested,
                now_ms,
            )
        }
        Basis::Computer(context) => equipment::check_computer(state, context).map(|()| fresh),
        Basis::MacBypass(context) => equipment::check_bypass(state, context).map(|()| fresh),
        Basis::ClientCredentials(client, source) => {
            let is_allowed = client.enabled && client.oidc().is_some_and(|oidc| oidc.client_credentials);
            require(is_allowed, Reason::ClientDisabled)?;
            if let Some(source) = source.filter(|_| state.level().has(LevelRule::ClientTokenNetworks)) {
                let is_blocked = client.entrance.blocked.iter().any(|network| network.contains(source));
                require(client.asks_from(source) && !is_blocked, Reason::NetworkBlocked)?;
            }
            state.check_isolated_account(client.id, None, now_ms).map(|()| fresh)
        }
        Basis::Isolated(access) => access.check(state, now_ms).map(|()| fresh),
        Basis::Audience(grant, api) => admit_audience(state, grant, api, now_ms),
        Basis::ExemptBind(context) | Basis::Proxied(context) => {
            require(context.client.enabled, Reason::ClientDisabled)?;
            match basis {
                Basis::ExemptBind(_) => state.check_isolated_account(context.client.id, context.user, now_ms)?,
                _ => state.check_isolation(context.client.id, context.user, now_ms)?,
            }
            context
                .user
                .map_or(Ok(()), |user| check_account(state, user, now_ms))
                .map(|()| fresh)
        }
    }
}

fn require(condition: bool, otherwise: Reason) -> Result<(), Reason> {
    condition.then_some(()).ok_or(otherwise)
}

fn check_account(state: &State, user: &User, now_ms: u64) -> Result<(), Reason> {
    state.account_bar(user, now_ms).map_or(Ok(()), |bar| Err(bar.reason()))
}

fn admit_audience(state: &State, grant: &Grant, api: &Client, now_ms: u64) -> Result<Admission, Reason> {
    let remembered = Remembered::Grant(grant);
    let admission = admit_remembered(state, remembered, Requester::Original, 0, None, now_ms)?;
    let user = state.user(grant.user).ok_or(Reason::UnknownUser)?;
    state.check_isolation(api.id, Some(user), now_ms)?;
    let context = LoginContext::of_user(api, user, now_ms);
    Requester::Original.check_plan(state, context, remembered, |plan| plan.check_without_factors(Ok(())))?;
    let grantee = Basis::Audience(grant, api).grantee();
    Ok(Admission { grantee, ..admission })
}

fn admit_remembered(
    state: &State,
    remembered: Remembered<'_>,
    requester: Requester<'_>,
    not_before_ms: u64,
    requested: Option<Strength>,
    now_ms: u64,
) -> Result<Admission, Reason> {
    let until_ms = remembered.ends_ms(state).filter(|ends_ms| now_ms < *ends_ms);
    let until_ms = until_ms.ok_or(Reason::Voided)?;
    let user = state.user(remembered.user()).ok_or(Reason::UnknownUser)?;
    check_account(state, user, now_ms)?;
    let until_ms = until_ms.min(state.account_ends_ms(user).unwrap_or(u64::MAX));
    let (client, proof) = (remembered.client(), remembered.proof(state, now_ms));
    state.check_isolation(client.unwrap_or_default(), Some(user), now_ms)?;
    let grantee = Basis::Remembered(remembered, requester).grantee();
    let admission = |authenticated_ms| Admission {
        authenticated_ms,
        until_ms,
        ..Admission::now(grantee)
    };
    if proof.is_none() && !is_checked_without_proof(state, remembered, client) {
        return Ok(admission(remembered.begun_ms()));
    }
    let client = client.and_then(|id| state.client(id)).ok_or(Reason::Voided)?;
    let requested = match remembered {
        Remembered::Grant(grant) => grant.stepped_up,
        _ => requested,
    };
    let check = |plan: Plan| {
        let Some(proof) = &proof else {
            let is_recent = remembered.begun_ms().is_none_or(|begun_ms| begun_ms >= not_before_ms);
            plan.check_without_factors(require(is_recent, Reason::ConversationExpired))?;
            return Ok(admission(remembered.begun_ms()));
        };
        check_proof(state, &plan, proof)?;
        // A trusted browser never proves a recent code.
        let recent = || proof.since(not_before_ms).with_codes_where(|_| !proof.is_from_trust);
        let is_recent = not_before_ms == 0 || plan.is_satisfied_by(state, &recent());
        require(is_recent, Reason::ConversationExpired)?;
        let authenticated_ms = plan.authenticated_ms(state, proof);
        Ok(Admission {
            strength: strength(state, &plan, &proof.since(authenticated_ms)),
            shortfall: plan.shortfall(),
            stepped_up: requested.filter(|it| plan.required_code().is_some_and(|code| code.strength == *it)),
            ..admission(Some(authenticated_ms))
        })
    };
    let context = LoginContext {
        requested,
        ..LoginContext::of_user(client, user, now_ms)
    };
    requester.check_plan(state, context, remembered, check)
}

/// Checks that an earlier login has proven everything that this plan requires.
fn check_proof(state: &State, plan: &Plan, proof: &Proof) -> Result<(), Reason> {
    require(plan.application().enabled, Reason::ApplicationDisabled)?;
    let is_enough = plan.is_satisfied_by(state, proof) && plan.accepts_conditions(state, proof);
    require(
        is_enough,
        plan.refused().map_or(Reason::PlanChanged, |why| why.reason()),
    )
}

/// Whether the rules apply to a remembered login that has no proof.
fn is_checked_without_proof(state: &State, remembered: Remembered<'_>, client: Option<ClientId>) -> bool {
    match remembered {
        // A link opens the console whatever has become of its client, so that the client can be repaired.
        Remembered::Session(_) | Remembered::Pass(_) => {
            client.and_then(|id| state.client_kind(id)) == Some(ClientKind::LoginPage)
        }
        _ => state.level() >= Level::FOURTH,
    }
}

impl Requester<'_> {
    /// Checks the plan of a login by this requester.
    fn check_plan<T>(
        self,
        state: &State,
        context: LoginContext<'_>,
        remembered: Remembered<'_>,
        check: impl Fn(Plan) -> Result<T, Reason>,
    ) -> Result<T, Reason> {
        let check = |context: LoginContext<'_>| check(plan(state, &context).ok_or(Reason::ApplicationDisabled)?);
        let check_at = |source: Option<IpAddr>, location, rating| {
            let station = source.map(|source| source.to_canonical().to_string());
            check(LoginContext {
                calling_station_id: station.as_deref().map(str::as_bytes),
                location,
                rating,
                ..context
            })
        };
        match self {
            Requester::Original => check_at(remembered.source(), remembered.location(), None),
            Requester::Address(source, location, rating) => check_at(Some(source), location, rating),
            // The first request was rated, and its own accept has changed the history since.
            Requester::Repetition(facts) => check(LoginContext {
                rating: None,
                ..LoginContext::of_facts(context.client, context.user, context.name, facts, context.now_ms)
            }),
            // An offline credential serves both kinds of logon that are made at the machine itself.
            Requester::Machine(machine) => {
                let name = machine.nas_identifier();
                let check_kind = |kind: &[u8]| {
                    let attributes = [Attribute {
                        kind: AttributeKind::NasPortId,
                        value: kind.into(),
                    }];
                    check(LoginContext {
                        nas_identifier: Some(name.as_bytes()),
                        attributes: &attributes,
                        ..context
                    })
                };
                check_kind(b"logon").and_then(|_| check_kind(b"unlock"))
            }
        }
    }
}

impl Answer<'_> {
    /// Since when the factors must have been proven.
    ///
    /// # Errors
    /// The session cannot give this answer, however recent it is.
    fn not_before_ms(&self, state: &State) -> Result<u64, Reason> {
        let (session, proof) = (self.session, self.session.proof.as_ref());
        let client = state.client(session.client).ok_or(Reason::Voided)?;
        // A web application's answers only lead to passes for the same session, so they share its approval.
        let is_approved = proof.is_some_and(|it| it.is_approved) && state.level() >= Level::FOURTH;
        if (is_approved && client.federation.is_some()) || self.needs_step_up(state) {
            let is_made_for_this = proof.is_some_and(|it| it.for_device == self.device);
            let is_unused = is_made_for_this && !session.has_answered;
            require(is_unused, Reason::ConversationSpent)?;
        }
        let Some(max_age_ms) = client.max_age_ms else {
            return Ok(self.not_before_ms);
        };
        let has_moved = matches!(self.requester, Requester::Address(source, ..) if source != session.source);
        require(!(session.has_answered && has_moved), Reason::ConversationSpent)?;
        let is_just_begun = self.issued_ms < session.begun_ms.saturating_add(limits::FIRST_ANSWER_MS);
        let slack_ms = match (session.has_answered || !is_just_begun, is_approved) {
            (true, _) => 0,
            (false, false) => limits::FIRST_ANSWER_MS,
            (false, true) => limits::FIRST_ANSWER_MS + limits::APPROVAL_MS.end(),
        };
        let oldest_ms = self.issued_ms.saturating_sub(max_age_ms.saturating_add(slack_ms));
        Ok(self.not_before_ms.max(oldest_ms))
    }

    /// Whether a login from the device's address would be stepped up. A High rating is left to the plan, which refuses.
    fn needs_step_up(&self, state: &State) -> bool {
        let Requester::Address(_, _, Some(rating)) = self.requester else {
            return false;
        };
        !matches!(rating.level, RiskLevel::Safe | RiskLevel::High)
            && rating.policy.find(state).is_some_and(|it| it.enforces)
    }
}
