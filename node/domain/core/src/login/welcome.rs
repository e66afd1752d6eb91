//! Leads a user who needs a code, and has never had a token, to a portal.
//!
//! The link is in a challenge, after the right password. The conversation continues as after any challenge for a code:
//! a code of the new token completes it, and any other answer is the reject that would have come at once.
//!
//! Caveat: like every challenge, it leaves no record until it is answered.

use std::sync::Arc;

use crate::{
    limits,
    login::{
        ChallengeKind, Proven, Step,
        attempt::{Account, Attempt},
        step::Prompt,
    },
    plan::{self, Plan},
    stored::{
        configured::{Client, Factor, Portal},
        records::{ClientKind, CodeKind, TokenKind, User},
        state::State,
    },
};

impl State {
    /// The portal at which a user is asked to enrol: the first by name that admits the user's domain and groups.
    pub fn portal_for(&self, user: &User) -> Option<&Arc<Portal>> {
        let admits = |client: &Arc<Client>| {
            let groups = &client.entrance.required_groups;
            client.enabled
                && client.entrance.allows_domain_of(user)
                && (groups.is_empty() || plan::is_in_any(user, groups))
        };
        self.portals()
            .find(|portal| portal.enabled && self.client(portal.client).is_some_and(admits))
    }
}

/// The portal that this login may lead to.
pub(super) fn portal(state: &State, plan: &Plan, account: &Account) -> Option<Arc<Portal>> {
    // A page can ask for a passkey.
    let lacks_factor = || {
        plan::has_never_enrolled(state, &account.user)
            && (plan::is_newcomer(state, &account.user) || !plan.kind.has_sessions())
    };
    let is_needed = account.tokens.iter().all(|token| token.kind == TokenKind::Registration)
        && lacks_factor()
        && plan.has_prompts
        && plan.kind != ClientKind::Portal;
    let portal = is_needed.then(|| state.portal_for(&account.user))??;
    (portal.url.len() <= limits::PROMPT_URL_BYTES).then(|| portal.clone())
}

/// The challenge with the link, if the portal has a token for this factor.
pub(super) fn lead(attempt: &Attempt, proofs: &[Proven], next: Factor) -> Option<Step> {
    let (portal, user) = (attempt.portal.as_ref()?, attempt.user()?);
    let mut kinds = next.code_kinds()?.iter();
    let is_offered = kinds.any(|kind| kind != CodeKind::Passkey && portal.offers(kind));
    let mut conversation = attempt.conversation_after(user, proofs);
    if !is_offered || attempt.barred().is_some() || !conversation.proven.iter().any(Proven::is_password) {
        return None;
    }
    // The user may first have to install an app.
    conversation.expires_ms = attempt.request.received_ms.saturating_add(limits::CHALLENGE_MS_MAX);
    Some(Step::challenge(
        conversation,
        prompt(&portal.url, attempt.account.as_ref()?),
    ))
}

/// With the longest link, the text must fit into [`limits::PROMPT_BYTES`].
fn prompt(url: &str, account: &Account) -> Prompt {
    let text = match account.has_any_passkey {
        true => format!("Passkeys do not work here. Add another method at {url} and then enter its code here."),
        false => format!("You need a second factor. Set it up at {url} and then enter its next code here."),
    };
    Prompt::plain(ChallengeKind::Portal(url.into()), text)
}
