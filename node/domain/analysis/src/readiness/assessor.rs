//! The one evaluation of whether a user can log in at a client.

use std::{cell::OnceCell, sync::Arc};

use quorate_core::{
    ApplicationId, Client, CodeKind, DirectoryId, NetworkLogin, RadiusMethod, Rule, State, Token, TokenKind, User,
    isolation::IsolationOptions,
    method,
    plan::{LoginContext, Plan, Refused, anywhere, plan, plan_by},
    risk::Rating,
};

use super::{factors, transport};
use crate::readiness::{Exclusion, Obstacle, Readiness, approvers::Approvers, factors::Credentials};

/// Answers many questions about one state.
pub struct Assessor<'a> {
    pub(crate) state: &'a State,
    pub(crate) now_ms: u64,
    pub(crate) approvers: Approvers<'a>,
    rating: Rating,
    can_check_mschap: Box<dyn Fn(&User) -> bool + 'a>,
    can_deliver: CanDeliver<'a>,
    failed: Option<Failed<'a>>,
    rules_without_locations: OnceCell<Vec<Arc<Rule>>>,
}

type CanDeliver<'a> = Box<dyn Fn(&User, &Token) -> bool + 'a>;

/// What is assumed to have failed.
#[derive(Clone, Copy)]
pub enum Failed<'a> {
    /// With all its controllers. Remembered passwords still work.
    Directory(DirectoryId),
    /// The quorum, so that only the nodes with these names serve, in isolation.
    Quorum(&'a [&'a str]),
}

/// What is assumed about a login that has not happened.
#[derive(Clone, Copy)]
pub(crate) struct Assumptions {
    pub needs_step_up: bool,
    /// Whether a user whom a rule refuses at an unknown place is where another rule allows the login.
    pub is_at_best_place: bool,
    pub checks: Checks,
}

/// Which obstacles count.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Checks {
    All,
    /// Only those that release 0.4 checked: what the plan refuses, a disabled client or application, and a missing
    /// password, token or approver. This must not grow, or scripts that work today would be refused.
    Refusing,
    /// The same, and whether a passkey is for the client's host. For the state before a change, where a further check
    /// can only lead to fewer refusals.
    RefusingBefore,
}

impl<'a> Assessor<'a> {
    pub fn new(state: &'a State, now_ms: u64) -> Self {
        Assessor {
            state,
            now_ms,
            approvers: Approvers::of(state),
            rating: Rating::assumed_low(),
            can_check_mschap: Box::new(|_| true),
            can_deliver: Box::new(|_, _| true),
            failed: None,
            rules_without_locations: OnceCell::new(),
        }
    }

    /// Whether a user's password can be checked by MS-CHAPv2 depends on sealed data. Without this, it is assumed.
    #[must_use]
    pub fn knowing_mschap(self, can_check_mschap: impl Fn(&User) -> bool + 'a) -> Self {
        Assessor {
            can_check_mschap: Box::new(can_check_mschap),
            ..self
        }
    }

    /// Whether a message gateway accepts a token's address depends on sealed data. Without this, any gateway for the
    /// channel and the user's domain is enough.
    #[must_use]
    pub fn knowing_delivery(self, can_deliver: impl Fn(&User, &Token) -> bool + 'a) -> Self {
        Assessor {
            can_deliver: Box::new(can_deliver),
            ..self
        }
    }

    #[must_use]
    pub fn without(self, failed: Failed<'a>) -> Self {
        Assessor {
            failed: Some(failed),
            ..self
        }
    }

    /// The best answer among the client's methods.
    pub fn of_login(&self, client: &Client, user: &User) -> Readiness {
        let usual = Assumptions {
            needs_step_up: true,
            is_at_best_place: true,
            checks: Checks::All,
        };
        self.assess(client, user, usual).0
    }

    /// The answer for a login whose method and location are known.
    pub fn of_context(&self, context: &LoginContext<'_>) -> Readiness {
        self.of_plan(context, plan(self.state, context), Checks::All)
    }

    /// The best answer among the client's methods, with the application of that login.
    pub(crate) fn assess(&self, client: &Client, user: &User, assumed: Assumptions) -> (Readiness, ApplicationId) {
        let by_method = |network: Option<NetworkLogin>| {
            let context = LoginContext {
                rating: assumed.needs_step_up.then_some(&self.rating),
                network: network.as_ref(),
                ..LoginContext::of_user(client, user, self.now_ms)
            };
            let mut plan = plan(self.state, &context);
            if assumed.is_at_best_place && plan.as_ref().is_some_and(|it| it.refused() == Some(Refused::ByRule)) {
                plan = plan_by(self.state, self.rules_without_locations(), &context);
            }
            let application = plan.as_ref().map_or(client.application, |it| it.application().id);
            (self.of_plan(&context, plan, assumed.checks), application)
        };
        let best = transport::logins(client).map(by_method).min();
        best.unwrap_or((Readiness::Blocked(Obstacle::NothingToProve), client.application))
    }

    fn of_plan(&self, context: &LoginContext<'_>, plan: Option<Plan>, checks: Checks) -> Readiness {
        let user = context.user.filter(|user| self.state.may_log_in(user, context.now_ms));
        let Some((plan, user)) = plan.zip(user) else {
            return Readiness::Excluded(Exclusion::Account);
        };
        let unserved = || (!self.is_served(context.client, &plan, user)).then_some(Exclusion::Restriction);
        if let Some(exclusion) = factors::exclusion(&plan, user).or_else(unserved) {
            return Readiness::Excluded(exclusion);
        }
        let current = self.current(context.client, &plan, user, checks);
        let now = self.first_obstacle(context, &plan, &current, checks);
        let plan = plan.after_enrolment();
        let tokens = factors::lasting_tokens(self.state, user, self.now_ms);
        let lasting = self.credentials(context.client, &plan, user, tokens, checks);
        match (now, self.first_obstacle(context, &plan, &lasting, checks)) {
            (None, None) => Readiness::Ready,
            (None, Some(obstacle)) => Readiness::Provisional(obstacle),
            (Some(obstacle @ Obstacle::NoApprover(_)), _) | (_, Some(obstacle)) | (Some(obstacle), None) => {
                Readiness::Blocked(obstacle)
            }
        }
    }

    /// A passkey alone may avoid the obstacles of the usual login, but not a lack of approvers.
    fn first_obstacle(
        &self,
        context: &LoginContext<'_>,
        plan: &Plan,
        has: &Credentials<'_>,
        checks: Checks,
    ) -> Option<Obstacle> {
        let first = |plan: &Plan| self.obstacles(context, plan, has, checks).first().copied();
        let usual = first(plan)?;
        match (plan.kind().has_sessions() && plan.takes_passkey()).then(|| first(&plan.clone().by_passkey())) {
            Some(found @ (None | Some(Obstacle::NoApprover(_)))) => found,
            _ => Some(usual),
        }
    }

    /// Everything that would keep a login with this plan and the right input from being accepted.
    pub(crate) fn obstacles(
        &self,
        context: &LoginContext<'_>,
        plan: &Plan,
        has: &Credentials<'_>,
        checks: Checks,
    ) -> Vec<Obstacle> {
        let (state, user, is_complete) = (self.state, has.user, checks == Checks::All);
        let mut found = transport::client_obstacles(state, context, plan, checks);
        if is_complete {
            found.extend(transport::password_defect(
                state,
                context,
                plan,
                user,
                &self.can_check_mschap,
            ));
        }
        found.extend(has.missing_password(plan));
        found.extend(has.missing_code(plan));
        found.extend(factors::refusal(plan, user));
        if is_complete && found.is_empty() && plan.kind().guards_staff() {
            found.extend(has.missing_confirmation(plan));
        }
        let is_hidden = |login: &NetworkLogin| login.method == RadiusMethod::Chap || login.method.uses_mschapv2();
        if is_complete && found.is_empty() && context.network.is_some_and(is_hidden) {
            found.extend(has.missing_hidden_code(plan));
        }
        let approval = plan.application().approval.as_ref();
        if approval.is_some_and(|approval| !self.approvers.are_enough(approval, user)) {
            found.push(Obstacle::NoApprover(plan.application().id));
        }
        found
    }

    /// Everything that works now.
    pub(crate) fn current<'b>(
        &'b self,
        client: &'b Client,
        plan: &Plan,
        user: &'b User,
        checks: Checks,
    ) -> Credentials<'b> {
        let tokens = match checks {
            Checks::All => method::ready(self.state.tokens_of(user.id), self.now_ms),
            Checks::Refusing | Checks::RefusingBefore => {
                method::usable(self.state.tokens_of(user.id), self.now_ms).into_vec()
            }
        };
        self.credentials(client, plan, user, tokens, checks)
    }

    fn credentials<'b>(
        &'b self,
        client: &'b Client,
        plan: &Plan,
        user: &'b User,
        tokens: Vec<&'b Arc<Token>>,
        checks: Checks,
    ) -> Credentials<'b> {
        let state = self.state;
        let is_for_host = |token: &Token| token.kind != TokenKind::Passkey || state.is_passkey_for(token, client);
        let works = |token: &Token| {
            factors::can_ask(state, client, plan, user, token)
                && self.is_delivered(user, token)
                && is_for_host(token)
                && self
                    .isolation(client)
                    .is_none_or(|it| it.level.accepts(token.kind.code_kind()))
        };
        let (tokens, unusable) = tokens.into_iter().partition(|token| match checks {
            Checks::All => works(token),
            Checks::Refusing => true,
            Checks::RefusingBefore => is_for_host(token),
        });
        let has_password = factors::has_password(state, user) && self.can_check_password(user);
        Credentials {
            state,
            client,
            user,
            has_password,
            tokens,
            unusable,
        }
    }

    fn is_delivered(&self, user: &User, token: &Token) -> bool {
        let has_gateway = |channel| self.state.gateways_for(user, channel).next().is_some();
        token
            .kind
            .channel()
            .is_none_or(|channel| has_gateway(channel) && (self.can_deliver)(user, token))
    }

    fn can_check_password(&self, user: &User) -> bool {
        match (self.failed, &user.origin) {
            (Some(Failed::Directory(id)), Some(origin)) if origin.directory == id => self
                .state
                .directory(id)
                .is_some_and(|it| it.recalled(user, self.now_ms).is_some()),
            _ => true,
        }
    }

    fn is_served(&self, client: &Client, plan: &Plan, user: &User) -> bool {
        !matches!(self.failed, Some(Failed::Quorum(_)))
            || (self.isolation(client).is_some_and(|it| it.admits(user)) && plan.application().approval.is_none())
    }

    /// None unless an isolated node serves this client.
    pub(crate) fn isolation<'b>(&self, client: &'b Client) -> Option<&'b IsolationOptions> {
        let Some(Failed::Quorum(nodes)) = self.failed else {
            return None;
        };
        client.isolation.as_deref().filter(|it| it.names_any(nodes))
    }

    /// What the answers for a user depend on besides their own record, for classifying users.
    pub(crate) fn circumstances(&self) -> impl Fn(&User) -> Circumstances {
        let state = self.state;
        let has_mschap = state
            .clients()
            .any(|it| it.radius().methods.iter().any(|it| it.uses_mschapv2()));
        let approvals = Vec::from_iter(state.applications().filter_map(|it| it.approval.as_ref()));
        move |user| {
            let tokens = user.tokens.iter().filter_map(|id| state.token(*id));
            let undelivered = tokens.filter(|token| token.active_at(self.now_ms) && !self.is_delivered(user, token));
            Circumstances {
                password_checks: [
                    self.can_check_password(user),
                    has_mschap && (self.can_check_mschap)(user),
                ],
                undelivered: undelivered.map(|token| token.kind.code_kind()).collect(),
                has_approvers: approvals.iter().map(|it| self.approvers.are_enough(it, user)).collect(),
            }
        }
    }

    /// The rules as they apply to a user who is wherever a rule allows the login.
    fn rules_without_locations(&self) -> &[Arc<Rule>] {
        let all = || self.state.rules().map(anywhere).collect();
        self.rules_without_locations.get_or_init(all)
    }
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Circumstances {
    password_checks: [bool; 2],
    undelivered: Vec<CodeKind>,
    has_approvers: Vec<bool>,
}
