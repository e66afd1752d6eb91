//! Who can log in at a client, who cannot, and why.
//!
//! The answer comes from the real planner, and from what the user has to prove the plan with. The console, the
//! helpdesk's diagnosis and enrolment all use it, and the lockout preview shares its checks. These are read-only
//! queries, so no command in the log uses them.
//!
//! Caveats
//! - Locks and delays end by themselves, and do not count. Outside servers are assumed to be up.
//! - The user's location is unknown, so rules that depend on it do not match. If the login is then refused by a rule,
//!   the user is assumed to be where another rule allows it.
//! - The login is assumed to need its step-up, because every new device does.
//! - With EAP-TLS, the user is assumed to have a certificate.

mod factors;
mod obstacle;
mod profile;
mod report;
mod transport;

use std::{cell::OnceCell, sync::Arc};

use quorate_core::{
    Client, ClientId, ClientKind, CodeKinds, Rule, State, User,
    plan::{LoginContext, Plan, anywhere, plan, plan_by},
    risk::Rating,
};

pub(crate) use self::{
    factors::{Credentials, check, has_password},
    profile::ClientProfile,
};
pub use self::{
    obstacle::{Exclusion, Holdings, Obstacle},
    report::{Cause, ClientReadiness, ConfigurationVersion, Reports},
};
use crate::approvers::Approvers;

/// Whether one user can log in at one client. Better answers come first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Readiness {
    Ready,
    /// The user can log in for now, but will meet this obstacle later. The login relies on an invitation, a grace
    /// period, a migration upstream, or a temporary or recovery code.
    Provisional(Obstacle),
    /// The user is meant to log in here, and cannot.
    Blocked(Obstacle),
    /// The user is not meant to log in here.
    Excluded(Exclusion),
}

impl Readiness {
    /// What has to be fixed, now or soon.
    pub fn obstacle(self) -> Option<Obstacle> {
        match self {
            Self::Provisional(obstacle) | Self::Blocked(obstacle) => Some(obstacle),
            Self::Ready | Self::Excluded(_) => None,
        }
    }
}

/// A client for which a user needs another token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingCode {
    pub client: ClientId,
    /// A token of any of these kinds would do.
    pub kinds: CodeKinds,
}

/// The clients that the user is meant to use, and for which they lack a token. Portals are left out, because they ask
/// for whatever the user has.
pub fn missing_codes(state: &State, user: &User, now_ms: u64) -> Vec<MissingCode> {
    let assessor = Assessor::new(state, now_ms);
    let clients = clients(state).filter(|client| state.kind_of(client) != ClientKind::Portal);
    let missing = |client: &Arc<Client>| match assessor.of_login(client, user).obstacle()? {
        Obstacle::Token(_, kinds) => Some(MissingCode {
            client: client.id,
            kinds,
        }),
        _ => None,
    };
    clients.filter_map(missing).collect()
}

/// Whether this user can log in at this client.
pub fn of_login(state: &State, client: &Client, user: &User, now_ms: u64) -> Readiness {
    Assessor::new(state, now_ms).of_login(client, user)
}

/// The enabled clients at which users log in. A password reset is not a login.
pub fn clients(state: &State) -> impl Iterator<Item = &Arc<Client>> {
    state.clients().filter(|it| it.enabled && it.id != ClientId::RESET)
}

/// Answers many questions about one state.
pub struct Assessor<'a> {
    state: &'a State,
    now_ms: u64,
    approvers: Approvers<'a>,
    rating: Rating,
    can_check_mschap: &'a dyn Fn(&User) -> bool,
    rules_without_locations: OnceCell<Vec<Arc<Rule>>>,
}

impl<'a> Assessor<'a> {
    pub fn new(state: &'a State, now_ms: u64) -> Self {
        Assessor {
            state,
            now_ms,
            approvers: Approvers::of(state),
            rating: Rating::assumed_low(),
            can_check_mschap: &|_| true,
            rules_without_locations: OnceCell::new(),
        }
    }

    /// Whether a user's password can be checked by MS-CHAPv2 depends on sealed data and on a directory's own settings,
    /// which the core cannot read. Without this, it is assumed.
    #[must_use]
    pub fn knowing_mschap(self, can_check_mschap: &'a dyn Fn(&User) -> bool) -> Self {
        Assessor {
            can_check_mschap,
            ..self
        }
    }

    /// The best answer among the client's methods.
    pub fn of_login(&self, client: &Client, user: &User) -> Readiness {
        let mut best: Option<Readiness> = None;
        for network in transport::logins(client) {
            let context = LoginContext {
                rating: Some(&self.rating),
                network: network.as_ref(),
                ..LoginContext::of_user(client, user, self.now_ms)
            };
            let found = match self.of_context(&context) {
                Readiness::Ready => return Readiness::Ready,
                Readiness::Excluded(Exclusion::Rule(_)) => {
                    self.of_plan(&context, plan_by(self.state, self.rules_without_locations(), &context))
                }
                found => found,
            };
            best = Some(best.map_or(found, |best| best.min(found)));
        }
        best.unwrap_or(Readiness::Blocked(Obstacle::NothingToProve))
    }

    /// The answer for a login whose method and location are known.
    pub fn of_context(&self, context: &LoginContext<'_>) -> Readiness {
        self.of_plan(context, plan(self.state, context))
    }

    fn of_plan(&self, context: &LoginContext<'_>, plan: Option<Plan>) -> Readiness {
        let Some((plan, user)) = plan.zip(context.user) else {
            return Readiness::Excluded(Exclusion::Account);
        };
        let (state, client) = (self.state, context.client);
        let now = Credentials::current(state, client, &plan, user, self.now_ms);
        let now = check(&self.approvers, client, &plan, &now);
        if matches!(now, Readiness::Excluded(_)) {
            return now;
        }
        let method = context.network.map(|it| it.method);
        let defect = transport::defect(state, client, method)
            .or_else(|| transport::password_defect(state, &plan, user, method, self.can_check_mschap, self.now_ms));
        if let Some(defect) = defect {
            return Readiness::Blocked(defect);
        }
        let plan = factors::after_enrolment(plan);
        let lasting = Credentials::lasting(state, client, &plan, user, self.now_ms);
        match (now, check(&self.approvers, client, &plan, &lasting)) {
            (Readiness::Ready, Readiness::Blocked(obstacle)) => Readiness::Provisional(obstacle),
            (_, Readiness::Blocked(obstacle)) => Readiness::Blocked(obstacle),
            (now, _) => now,
        }
    }

    /// The rules as they apply to a user who is wherever a rule allows the login.
    fn rules_without_locations(&self) -> &[Arc<Rule>] {
        let all = || self.state.rules().map(anywhere).collect();
        self.rules_without_locations.get_or_init(all)
    }
}
