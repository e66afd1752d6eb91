//! The gate's second look at access that an isolated node has granted, once that node has returned.

use std::net::IpAddr;

use super::{check_account, check_proof, require};
use crate::{
    audit::LoginEntry,
    plan::{LoginContext, plan},
    stored::{
        configured::ClientId,
        records::{Method, Proof, Standing, User},
        state::State,
    },
    values::{
        ids::{Revision, UserId},
        outcome::Reason,
    },
};

/// Access from an isolated node's journal.
#[derive(Clone, Copy)]
pub struct IsolatedAccess<'a> {
    pub user: UserId,
    pub client: ClientId,
    /// The login, unless the access rests on an earlier one or on a directory.
    pub login: Option<&'a LoginEntry>,
    /// None if another server has checked the login, and in journals from before level 5.
    pub proof: Option<&'a Proof>,
    /// The address of the session, if the access rests on one.
    pub source: Option<IpAddr>,
    /// The last change that the node had heard of.
    pub heard: Revision,
}

impl IsolatedAccess<'_> {
    pub(super) fn check(&self, state: &State, now_ms: u64) -> Result<(), Reason> {
        let client = state.client(self.client).filter(|it| it.enabled);
        let client = client.ok_or(Reason::ClientDisabled)?;
        let user = state.user(self.user).ok_or(Reason::UnknownUser)?;
        check_account(state, user, now_ms)?;
        let Some(login) = self.login else {
            return self.check_session(state, user, now_ms);
        };
        let is_in_use = |id| (state.token(id)).is_some_and(|it| it.user == user.id && it.standing == Standing::Enabled);
        require(login.tokens.iter().copied().all(is_in_use), Reason::Voided)?;
        require(login.device.is_none_or(|id| state.has_device(id)), Reason::Voided)?;
        require(!self.has_new_password(user, login), Reason::PasswordChanged)?;
        let context = LoginContext {
            rating: None,
            ..LoginContext::of_facts(client, Some(user), Some(&user.name), &login.facts, now_ms)
        };
        let plan = plan(state, &context).ok_or(Reason::ApplicationDisabled)?;
        let mut tokens = login.tokens.iter().filter_map(|id| state.token(*id));
        plan.check_without_factors(tokens.try_for_each(|token| plan.check_passkey(state, token)))?;
        // The planner has compared the proof of a TLS session that the cluster knows too.
        let proof = self.proof.filter(|_| !plan.is_resumed());
        proof.map_or(Ok(()), |proof| check_proof(state, &plan, proof))
    }

    fn check_session(&self, state: &State, user: &User, now_ms: u64) -> Result<(), Reason> {
        let Some(proof) = self.proof else { return Ok(()) };
        let has_new_password = proof.has_password && user.password_revision > self.heard;
        require(!has_new_password, Reason::PasswordChanged)?;
        let plan = state.plan_on_page(self.client, user.id, self.source, proof.location, now_ms);
        check_proof(state, &plan.ok_or(Reason::ApplicationDisabled)?, proof)
    }

    fn has_new_password(&self, user: &User, login: &LoginEntry) -> bool {
        let rests_on_password = match login.facts.method {
            Method::OneStep | Method::TwoStep | Method::PasswordOnly | Method::SingleSignOn | Method::Resumed => true,
            Method::PasscodeOnly | Method::Passkey | Method::QrCode | Method::Certificate => false,
        };
        rests_on_password && user.password_revision > self.heard
    }
}
