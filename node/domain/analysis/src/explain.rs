//! What one login has to prove, and every reason why it would fail. A real login reports only the first.

use std::sync::Arc;

use quorate_core::{
    CodeKind, Factor, NetworkLogin, Reason, State, Strength, Token, TokenKind, method,
    plan::{LoginContext, Plan, Refused, Shortfall, Waiver, plan},
};

use crate::{
    readiness::{self, Assessor, Checks, Credentials, Holdings, Obstacle},
    strength,
};

pub struct Explanation {
    pub plan: Plan,
    /// The factors in their order, each with the reason why it is waived, and whether the user is able to prove it.
    pub factors: Vec<(Factor, Option<Waiver>, bool)>,
    pub rejections: Vec<Rejection>,
    /// Why the login is not stepped up to the requested strength.
    pub shortfall: Option<Shortfall>,
    /// The most that the user's tokens can prove in this login; none if it fails.
    pub strength: Option<Strength>,
}

/// Why a login fails whatever its user enters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rejection {
    /// The audit log has a name for it.
    For(Reason),
    NoGateway,
    DirectoryDisabled,
}

impl Rejection {
    /// Its name in the API.
    pub fn into_str(self) -> &'static str {
        match self {
            Self::For(reason) => reason.into_str(),
            Self::NoGateway => "no_gateway",
            Self::DirectoryDisabled => "directory_disabled",
        }
    }
}

impl Assessor<'_> {
    /// Explains a login by the client's method that works best for its user. None if the client has no application.
    pub fn explain(&self, context: &LoginContext<'_>) -> Option<Explanation> {
        let rank = |network: &Option<NetworkLogin>| {
            let found = self.of_context(&LoginContext {
                network: network.as_ref(),
                ..*context
            });
            (
                found,
                network
                    .as_ref()
                    .map(|it| (it.certificate.is_some(), !it.method.has_prompts())),
            )
        };
        let network = readiness::logins(context.client).min_by_key(rank).flatten();
        let context = &LoginContext {
            network: network.as_ref(),
            ..*context
        };
        let plan = plan(self.state, context)?;
        let mut rejections = self.rejections(context, &plan);
        if !rejections.is_empty()
            && plan.kind().has_sessions()
            && self.rejections(context, &plan.clone().by_passkey()).is_empty()
        {
            rejections.clear();
        }
        let has = context
            .user
            .map(|user| self.current(context.client, &plan, user, Checks::All));
        let strength = match &has {
            Some(has) if rejections.is_empty() => strength::highest(&plan, has, context.now_ms),
            _ => None,
        };
        Some(Explanation {
            strength,
            factors: factors(&plan, has.as_ref()),
            shortfall: context.requested.and_then(|requested| shortfall(&plan, requested)),
            plan,
            rejections,
        })
    }

    /// Why a login with exactly this plan would fail. Unlike a report about all users, this includes locks.
    pub fn rejections(&self, context: &LoginContext<'_>, plan: &Plan) -> Vec<Rejection> {
        let user = context.user;
        let of_account = [
            (user.is_none(), Reason::UnknownUser),
            (
                user.is_some_and(|user| self.state.has_account_ended(user, context.now_ms)),
                Reason::AccountEnded,
            ),
            (user.is_some_and(|user| !user.enabled), Reason::UserDisabled),
            (user.is_some_and(|user| !user.is_active()), Reason::DisabledInDirectory),
            (
                user.is_some_and(|user| plan.is_locked(user, context.now_ms)),
                Reason::Locked,
            ),
        ];
        let reasons = of_account
            .into_iter()
            .filter_map(|(holds, reason)| holds.then_some(reason));
        let mut found = Vec::from_iter(reasons.chain(plan.refused().map(Refused::reason)).map(Rejection::For));
        let obstacles = match user.map(|user| self.current(context.client, plan, user, Checks::All)) {
            Some(has) => self.obstacles(context, plan, &has, Checks::All),
            None => readiness::client_obstacles(self.state, context, plan, Checks::All),
        };
        for rejection in obstacles.into_iter().map(|it| rejection(self.state, context, plan, it)) {
            if !found.contains(&rejection) {
                found.push(rejection);
            }
        }
        found.sort_by_key(|it| !matches!(it, Rejection::For(Reason::ClientDisabled | Reason::ApplicationDisabled)));
        found
    }
}

/// A factor as it is typed on the command line, such as `code` or `totp+yubikey`.
pub fn factor_name(factor: Factor) -> String {
    match factor.code_kinds() {
        None => "password".to_owned(),
        Some(_) if factor == Factor::ANY_CODE => "code".to_owned(),
        Some(kinds) => Vec::from_iter(kinds.iter().map(|kind| kind.into_str())).join("+"),
    }
}

/// A plan has no shortfall of its own if its application or its kind of client ignores requests.
fn shortfall(plan: &Plan, requested: Strength) -> Option<Shortfall> {
    let planned = plan.required_code().map_or(Strength::SingleFactor, |it| it.strength);
    plan.shortfall()
        .or((planned < requested).then_some(Shortfall::NotOffered))
}

fn rejection(state: &State, context: &LoginContext<'_>, plan: &Plan, obstacle: Obstacle) -> Rejection {
    Rejection::For(match obstacle {
        Obstacle::NoGateway(_) => return Rejection::NoGateway,
        Obstacle::DirectoryDisabled(_) => return Rejection::DirectoryDisabled,
        Obstacle::NoApprover(_) => Reason::NoApprover,
        Obstacle::Unconfirmed => Reason::UnconfirmedCredential,
        Obstacle::SelfEnrolled => Reason::SelfEnrolled,
        Obstacle::NoPin => Reason::NoPin,
        Obstacle::SameChannel => Reason::SameChannel,
        Obstacle::Token(..) if plan.has_certificate() => Reason::NoPushToken,
        Obstacle::Token(holdings, _) => missing_code(state, context, plan, holdings),
        Obstacle::NoPassword => Reason::WrongPassword,
        Obstacle::PasswordDue => Reason::PasswordExpired,
        Obstacle::MfaRequired(_) => Reason::MfaRequired,
        Obstacle::NoStepUpPrompt(_) => Reason::NoStepUpPrompt,
        Obstacle::TooManyGroups(_) => Reason::TooManyGroups,
        Obstacle::UpstreamUntrusted(_) => Reason::UpstreamUntrusted,
        Obstacle::NoMschap(_) | Obstacle::NoChap => Reason::NoNtHash,
        Obstacle::PasswordUnchecked => Reason::PasswordUnchecked,
        Obstacle::NothingToProve => Reason::NothingToProve,
        Obstacle::UpstreamDisabled(_) => Reason::UpstreamUnusable,
        Obstacle::ApplicationDisabled(_) => Reason::ApplicationDisabled,
        Obstacle::NoPeerCas(_) | Obstacle::TlsProfileDisabled(_) | Obstacle::NoTlsProfile => Reason::TlsProfileUnusable,
        Obstacle::PortalDisabled(_) | Obstacle::ClientDisabled => Reason::ClientDisabled,
    })
}

/// Why the user has no code for the plan.
fn missing_code(state: &State, context: &LoginContext<'_>, plan: &Plan, holdings: Holdings) -> Reason {
    let is_asked = |token: &&Arc<Token>| token.kind != TokenKind::Passkey && plan.takes(token.kind.code_kind());
    let tokens = || context.user.into_iter().flat_map(|user| state.tokens_of(user.id));
    let ready = method::ready(tokens(), context.now_ms);
    let rejected = ready.iter().find_map(|token| plan.check_passkey(state, token).err());
    if let Some(reason) = rejected.filter(|_| holdings == Holdings::RejectedPasskey) {
        reason
    } else if method::usable(tokens(), context.now_ms)
        .iter()
        .any(|token| is_asked(token) && !ready.contains(token))
    {
        Reason::CodeUsed
    } else if tokens().any(|token| token.waits_at(context.now_ms) && is_asked(&token)) {
        Reason::NotValidYet
    } else {
        Reason::NoToken
    }
}

/// The factors of the login in their order: why each is waived, and whether the user could prove it.
fn factors(plan: &Plan, has: Option<&Credentials<'_>>) -> Vec<(Factor, Option<Waiver>, bool)> {
    let mut waived = plan.waived().to_vec();
    // Portals and the console ask for what the user has, whatever their application lists. A step-up changes the codes.
    let mut asked = match (plan.kind().controls_accounts() && !plan.enrols()) || plan.required_code().is_some() {
        true => Vec::from_iter(
            plan.factors()
                .iter()
                .copied()
                .chain(waived.iter().map(|(factor, _)| *factor)),
        ),
        false => plan.application().factors.to_vec(),
    };
    if plan.required_code().is_some() {
        asked.sort_by_key(|factor| *factor != Factor::Password);
    }
    let is_provable = |place: usize| {
        has.is_some_and(|has| match asked[place] {
            Factor::Password => has.has_password || plan.upstream().is_some(),
            // What leads to the first token is proven instead of its code.
            _ if plan.enrols() => {
                (has.has_password || !plan.checks_own_password()) && has.have_codes(plan, plan.factors())
            }
            factor if plan.mails_links() && factor.takes(CodeKind::Link) => has.have_codes(plan, plan.factors()),
            _ => has.have_codes(plan, &asked[..=place]),
        })
    };
    let mut left_out = |factor: Factor| {
        let place = waived.iter().position(|(other, _)| *other == factor)?;
        Some(waived.remove(place).1)
    };
    let asked = asked.iter().enumerate();
    asked
        .map(|(place, factor)| (*factor, left_out(*factor), is_provable(place)))
        .collect()
}
