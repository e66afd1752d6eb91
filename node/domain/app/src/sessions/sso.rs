//! The cookie of a single sign-on session, and how much of a login that session covers.

use std::net::IpAddr;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::plan::{LoginContext, Plan, plan};
use quorate_core::{Actor, Client, PortalId, SessionId, SsoClaim, State, User, UserId};
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::{Session, SessionRefused, Sessions, SignIn};
use crate::{authenticate::device_claim, ports::aad};

/// A browser's single sign-on session, as of one request.
pub struct SingleSignOn {
    claim: SsoClaim,
    pub user: Arc<User>,
    /// What the browser has to present from now on, so that its idle time starts again.
    pub cookie: Zeroizing<String>,
}

/// How much of a login a single sign-on session covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SsoCoverage {
    Nothing,
    SomeFactors,
    /// Some or all factors, of a login that other users have to approve.
    NeedsApproval,
    Everything,
}

/// The content of the cookie.
#[derive(Encode, Decode)]
struct Cookie {
    #[n(0)]
    claim: SsoClaim,
    /// When it was last used, in ms since 1970.
    #[n(1)]
    used_ms: u64,
    /// The idle timeout at that time, so that a longer one brings no session back.
    #[n(2)]
    idle_ms: u64,
}

impl Sessions {
    /// The single sign-on session that a cookie of this portal stands for.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn resume_sso(&self, portal: PortalId, cookie: &str) -> Result<SingleSignOn, SessionRefused> {
        let cookie = self.open_sso(portal, cookie).ok_or(SessionRefused::Ended)?;
        let state = self.serving_state().await?;
        let claim = self.claim_of(&state, portal, &cookie);
        let session = state.claimed_sso(portal, claim, self.now_ms());
        let user = session.and_then(|session| state.user(session.user));
        Ok(SingleSignOn {
            claim,
            user: user.ok_or(SessionRefused::Ended)?.clone(),
            cookie: self.seal_sso(&state, portal, claim),
        })
    }

    /// A session at a client without single sign-on, in the form in which its step-up relies on it. The cookie is only
    /// for [`SignIn::sso`] in this request, and must not be sent to the browser.
    #[must_use]
    pub fn for_step_up(&self, session: &Session) -> Option<SingleSignOn> {
        let state = self.deps.state();
        let own = state.step_up_session(session.client, session.user.id, session.id, self.now_ms())?;
        Some(SingleSignOn {
            claim: own.claim(),
            user: session.user.clone(),
            cookie: self.seal_sso(&state, own.portal, own.claim()),
        })
    }

    /// How much of a login at this client the session would cover. This only chooses the page that is shown first.
    #[must_use]
    pub fn sso_coverage(&self, sso: &SingleSignOn, client: &Client, entry: &SignIn<'_>) -> SsoCoverage {
        match self.plan_by_sso(sso, client, entry) {
            None => SsoCoverage::Nothing,
            Some(plan) if plan.application().approval.is_some() => SsoCoverage::NeedsApproval,
            Some(plan) if plan.factors().is_empty() => SsoCoverage::Everything,
            Some(_) => SsoCoverage::SomeFactors,
        }
    }

    /// When the oldest factor was proven that a login at this client would not ask for, in ms since 1970. It is 0 if the
    /// session covers nothing, or if a trusted browser would replace a code.
    #[must_use]
    pub fn sso_proven_ms(&self, sso: &SingleSignOn, client: &Client, entry: &SignIn<'_>) -> u64 {
        let plan = self.plan_by_sso(sso, client, entry).filter(|it| it.device().is_none());
        plan.and_then(|plan| Some(plan.sso()?.proven_ms)).unwrap_or(0)
    }

    /// None if the session covers no factor.
    fn plan_by_sso(&self, sso: &SingleSignOn, client: &Client, entry: &SignIn<'_>) -> Option<Plan> {
        let (state, station) = (self.deps.state(), entry.source.to_canonical().to_string());
        let mut context = LoginContext {
            calling_station_id: Some(station.as_bytes()),
            device: entry.device.and_then(device_claim),
            sso: Some(sso.claim),
            ..LoginContext::of_user(client, &sso.user, self.now_ms())
        };
        let (location, rating) = self
            .authenticator
            .assess(&state, &context, Some(self.seen_browser(entry)), false);
        (context.location, context.rating) = (location, rating.as_ref());
        context.requested = entry.requested.map(|it| it.choose(&state, &context));
        plan(&state, &context).filter(|plan| plan.sso().is_some())
    }

    /// Ends the session of a cookie, even one that has been idle for too long, with its sessions at all clients.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn end_sso(&self, portal: PortalId, cookie: &str, source: IpAddr) -> Result<(), SessionRefused> {
        let (user, session) = self.sso_named_by(portal, cookie).ok_or(SessionRefused::Ended)?;
        let state = self.serving_state().await?;
        if state.sso_session(user, session, self.now_ms()).is_none() {
            return Err(self.already_ended().await);
        }
        self.end_as(Actor::Session { user, session, source }, session).await
    }

    /// Like [`Sessions::named_by`], for the cookie of a single sign-on session.
    #[must_use]
    pub fn sso_named_by(&self, portal: PortalId, cookie: &str) -> Option<(UserId, SessionId)> {
        self.open_sso(portal, cookie)
            .map(|it| (it.claim.user, it.claim.session))
    }

    /// What the browser presents in a sign-in, if its client uses single sign-on or steps up its own session.
    pub(super) fn presented_sso(&self, entry: &SignIn<'_>) -> Option<SsoClaim> {
        let state = self.deps.state();
        let client = state.client(entry.client)?;
        let is_step_up = entry.requested.is_some() && entry.relies_on_sso();
        let portal = client.sso_portal().or(client.portal.filter(|_| is_step_up))?;
        let claim = self.claim_of(&state, portal, &self.open_sso(portal, entry.sso?)?);
        Some(if entry.is_forced { claim.lapsed() } else { claim })
    }

    /// Counts a login that starts with only the cookie, and says whether its user has started too many.
    pub(super) fn exceeds_sso_rate(&self, entry: &SignIn<'_>) -> bool {
        let is_start = entry.starts_by_sso && entry.challenge.is_none();
        let claim = is_start.then(|| self.presented_sso(entry)).flatten();
        // The cookie of a session that has ended must not use up what its user needs now.
        let live = claim.filter(|it| {
            let (state, now_ms) = (self.deps.state(), self.now_ms());
            state.sso_session(it.user, it.session, now_ms).is_some()
                || state
                    .step_up_session(entry.client, it.user, it.session, now_ms)
                    .is_some()
        });
        live.is_some_and(|claim| !self.sso_logins.lock().take(claim.user, self.deps.now_ms()))
    }

    /// The cookie for the browser that has just started this session. It has the generation of that moment: a later one
    /// may come from a login in another browser.
    pub(super) fn sso_cookie_after(&self, session: &Session) -> Option<Zeroizing<String>> {
        let state = self.deps.state();
        let claim = state.session(session.user.id, session.id)?.sso?;
        Some(self.seal_sso(&state, state.client(session.client)?.sso_portal()?, claim))
    }

    fn claim_of(&self, state: &State, portal: PortalId, cookie: &Cookie) -> SsoClaim {
        match self.now_ms().saturating_sub(cookie.used_ms) < cookie.idle_ms.min(state.sso_idle_ms(portal)) {
            true => cookie.claim,
            false => cookie.claim.lapsed(),
        }
    }

    fn open_sso(&self, portal: PortalId, cookie: &str) -> Option<Cookie> {
        self.deps.open_text(aad(Field::SsoCookie, portal.0), cookie)
    }

    fn seal_sso(&self, state: &State, portal: PortalId, claim: SsoClaim) -> Zeroizing<String> {
        let cookie = Cookie {
            claim,
            used_ms: self.now_ms(),
            idle_ms: state.sso_idle_ms(portal),
        };
        self.deps.seal_text(aad(Field::SsoCookie, portal.0), &cookie).into()
    }
}
