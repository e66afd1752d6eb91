//! Leads a user who needs a code, and has never had a token, to a portal. If none would let the user enrol, the
//! challenge names the helpdesk instead.
//!
//! The link is in a challenge, after the right password. The conversation continues as after any challenge for a code:
//! a code of the new token completes it, and any other answer is the reject that would have come at once.
//!
//! Caveat: like every challenge, it leaves no record until it is answered, except after an enrolment deadline.

use std::sync::Arc;

use crate::{
    limits,
    login::{
        ChallengeKind, Proven, Step,
        attempt::{Account, Attempt},
        step::Prompt,
    },
    method,
    plan::{self, LoginContext, Mismatch, Plan},
    stored::{
        configured::{Client, Factor, Portal, RuleAction},
        records::{ClientKind, CodeKind, CodeKinds, TokenKind, User},
        state::State,
    },
    values::level::LevelRule,
};

impl State {
    /// The portal at which a user is asked to enrol: the first by name that admits the user's domain and groups.
    pub fn portal_for(&self, user: &User) -> Option<&Arc<Portal>> {
        self.portals().find(|portal| admits(self, portal, user))
    }

    /// The first portal at which a user without a token can enrol now, or gets the invitation for it.
    pub fn enrolment_portal(&self, user: &User, now_ms: u64) -> Option<&Arc<Portal>> {
        let is_invitable = self.invites_at_sign_in(user, now_ms);
        self.portals()
            .find(|portal| enrolment_plan(self, portal, user, is_invitable, now_ms).is_some())
    }

    /// Tells a user to ask the helpdesk, with its contact if that fits into one Reply-Message.
    pub fn referral(&self, user: &User, reason: &str) -> String {
        self.referral_for("an invitation", user, reason)
    }

    fn referral_for(&self, remedy: &str, user: &User, reason: &str) -> String {
        let own = self
            .portal_for(user)
            .map(|portal| &*portal.help)
            .filter(|help| !help.is_empty());
        own.or(self.appearance().helpdesk.as_deref())
            // Some clients show the text in a web page.
            .map(|contact| contact.replace(|it: char| it.is_control() || it == '<' || it == '>', " "))
            .map(|contact| format!("{reason} Ask your helpdesk for {remedy}: {contact}"))
            .filter(|text| text.len() <= limits::PROMPT_BYTES)
            .unwrap_or_else(|| format!("{reason} Ask your helpdesk for {remedy}."))
    }
}

fn admits(state: &State, portal: &Portal, user: &User) -> bool {
    let is_open = |client: &Arc<Client>| {
        let groups = &client.entrance.required_groups;
        client.enabled && client.entrance.allows_domain_of(user) && (groups.is_empty() || plan::is_in_any(user, groups))
    };
    portal.enabled && state.client(portal.client).is_some_and(is_open)
}

/// The plan of the portal's sign-in, if the user can enrol there.
///
/// The user's network is unknown, so a rule that allows the sign-in from somewhere is enough.
fn enrolment_plan(state: &State, portal: &Portal, user: &User, assumes_invitation: bool, now_ms: u64) -> Option<Plan> {
    let has_methods = !(portal.methods.is_empty() && portal.own_addresses.is_empty());
    let client = state
        .client(portal.client)
        .filter(|_| has_methods && admits(state, portal, user));
    let plan = plan::plan(state, &LoginContext::of_user(client?, user, now_ms))?;
    let is_allowed_elsewhere = plan.passed().iter().any(|(id, why)| {
        matches!(why, Mismatch::NoAddress | Mismatch::Place)
            && state
                .rule(*id)
                .is_some_and(|it| it.when.client == Some(portal.client) && it.then != RuleAction::Refuse)
    });
    let ready = method::ready(state.tokens_of(user.id), now_ms);
    let has_passkey = state.tokens_of(user.id).any(|token| token.kind == TokenKind::Passkey);
    let can_prove = |kinds: CodeKinds| {
        (assumes_invitation && kinds.contains(CodeKind::Registration))
            || has_passkey
            || ready.iter().any(|token| kinds.suit(token.kind.code_kind()))
    };
    let has_codes = plan
        .factors()
        .iter()
        .filter_map(|factor| factor.code_kinds())
        .all(can_prove);
    (is_allowed_elsewhere || (plan.check_without_factors(Ok(())).is_ok() && has_codes)).then_some(plan)
}

/// Where a login sends a user for a first token.
pub(super) struct Signpost {
    portal: Arc<Portal>,
    /// The text that names the helpdesk, if the user cannot enrol there yet.
    referral: Option<String>,
}

/// None if the user needs none, or the login cannot show it.
pub(super) fn signpost(state: &State, plan: &Plan, account: &Account, now_ms: u64) -> Option<Signpost> {
    let ignores_spent_codes = state.level().has(LevelRule::Rollouts);
    let lacks_factor = || {
        let is_new = match ignores_spent_codes {
            true => plan::needs_first_token(state, &account.user),
            false => plan::has_never_enrolled(state, &account.user),
        };
        // A page can ask for a passkey.
        let has_passkey = state.tokens_of(account.user.id).any(|it| it.kind == TokenKind::Passkey);
        is_new && !(has_passkey && plan.kind().has_sessions())
    };
    let mut tokens = account.tokens.iter();
    let is_needed = tokens.all(|token| token.kind == TokenKind::Registration || method::is_used_up(token))
        && lacks_factor()
        && plan.has_prompts()
        && plan.kind() != ClientKind::Portal;
    if !is_needed || !plan.asks_for_code() {
        return None;
    }
    let user = &*account.user;
    let is_invitable = !plan.kind().has_sessions() && state.invites_at_sign_in(user, now_ms);
    // A token that only a password has enrolled would be rejected at a step-up.
    let accepts_any = plan.required_code().is_none() || !plan.applies_ceilings();
    let portal = state.portals().find(|portal| {
        enrolment_plan(state, portal, user, is_invitable, now_ms).is_some_and(|it| accepts_any || it.asks_for_code())
    });
    // A page sends the invitation or names the helpdesk itself, after the reject.
    if portal.is_none() && plan.kind().has_sessions() {
        return None;
    }
    // A portal that accepts a password alone counts only the link of an invitation, which not every user can get.
    let remedy = if accepts_any {
        "an invitation"
    } else {
        "a temporary code"
    };
    let referral = portal
        .is_none()
        .then(|| state.referral_for(remedy, user, "You need a second factor."));
    let portal = portal.or_else(|| state.portal_for(user))?.clone();
    (portal.url.len() <= limits::PROMPT_URL_BYTES).then_some(Signpost { portal, referral })
}

/// The challenge with the signpost, if that leads to a token for this factor.
pub(super) fn lead(attempt: &Attempt, proofs: &[Proven], next: Factor) -> Option<Step> {
    let (signpost, user) = (attempt.signpost.as_ref()?, attempt.user()?);
    let mut kinds = next.code_kinds()?.iter();
    let is_offered = kinds.any(|kind| kind != CodeKind::Passkey && signpost.portal.offers(kind));
    let mut conversation = attempt.conversation_after(user, proofs);
    let has_password = attempt.has_proven_password(proofs) || attempt.plan.kind() == ClientKind::SecondFactor;
    if !is_offered || attempt.barred().is_some() || !has_password {
        return None;
    }
    // The user may first have to install an app.
    conversation.expires_ms = attempt.request.received_ms.saturating_add(limits::CHALLENGE_MS_MAX);
    Some(Step::challenge(
        conversation,
        prompt(signpost, attempt.account.as_ref()?),
    ))
}

/// With the longest link, the text must fit into [`limits::PROMPT_BYTES`].
fn prompt(signpost: &Signpost, account: &Account) -> Prompt {
    if let Some(text) = &signpost.referral {
        return Prompt::plain(ChallengeKind::Portal(Box::default()), text.as_str());
    }
    let url = &*signpost.portal.url;
    let text = match account.has_any_passkey {
        true => format!("Passkeys do not work here. Add another method at {url} and then enter its code here."),
        false => format!("You need a second factor. Set it up at {url} and then enter its next code here."),
    };
    Prompt::plain(ChallengeKind::Portal(url.into()), text)
}
