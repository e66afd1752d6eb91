//! Background work. Every node watches for outages, and the leader delivers logout messages and refreshes metadata.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use quorate_core::audit::{FederationAct, FederationProblem};
use quorate_core::command::FederationStep;
use quorate_core::federation::Logout;
use quorate_core::{ClientId, KeyPurpose, SessionId, UserId};
use quorate_pacing::Backlog;
use quorate_pacing::ServiceKind;
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::metadata::Failures;
use super::{IdentityProvider, Rejection, detail, form, limits};
use crate::CommitBlocker;
use crate::cluster::jobs::{self, Job};

impl IdentityProvider {
    /// Never returns.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(
            self.deliver_logouts(),
            Job::SamlMetadata.watch(self.keep_metadata()),
            Job::Sessions.watch(self.watch_quorum())
        );
    }

    async fn watch_quorum(&self) {
        loop {
            let (status, from_ms) = (self.deps.replica.commit_status(), self.now_ms());
            let is_down = CommitBlocker::of(&status).is_some() || self.deps.keys.is_empty();
            jobs::pause(limits::KEEPER_INTERVAL).await;
            if is_down {
                self.quorum.lock().note_outage(from_ms..self.now_ms());
            }
        }
    }

    fn is_leader(&self) -> bool {
        !self.deps.keys.is_empty() && self.deps.replica.leader_id() == Some(self.deps.node)
    }

    /// A node that becomes the leader starts at once, so frequent restarts cannot postpone a refresh forever.
    async fn keep_metadata(&self) {
        let (mut due, mut retry) = (Instant::now(), Instant::now());
        let mut failures = Failures::new();
        loop {
            let revision_of = |id| self.deps.state().client(id).map(|it| it.revision);
            failures.retain(|id, (revision, _)| revision_of(*id) == Some(*revision));
            if let Some((_, why)) = failures.values().next().filter(|_| self.is_leader()) {
                jobs::fail(why.clone());
            }
            for url in self.unreachable_metadata.lock().iter() {
                jobs::plan(ServiceKind::SamlMetadata, url, retry);
            }
            jobs::pause(limits::KEEPER_INTERVAL).await;
            if Instant::now() >= due && self.is_leader() {
                due = Instant::now() + limits::METADATA_INTERVAL;
                let clients = Vec::from_iter(
                    self.deps
                        .state()
                        .clients()
                        .filter(|it| it.enabled && it.saml().is_some())
                        .cloned(),
                );
                for client in clients {
                    self.refresh_metadata(&client, &mut failures).await;
                }
            } else if Instant::now() >= retry {
                self.retry_metadata(&mut failures).await;
                retry = Instant::now() + limits::METADATA_RETRY;
            }
        }
    }

    /// Delivers each message at least once. The pause before a retry equals the age of the message, unless the
    /// [`Backlog`] ends it.
    async fn deliver_logouts(self: &Arc<Self>) {
        let (mut sending, mut under_way, mut retry_ms) = (
            JoinSet::<(SessionId, bool)>::new(),
            HashMap::<SessionId, ClientId>::new(),
            HashMap::new(),
        );
        let mut backlog = Backlog::<ClientId, SessionId>::default();
        loop {
            jobs::pause(limits::KEEPER_INTERVAL).await;
            let now = Instant::now().into_std();
            while let Some(Ok((session, is_delivered))) = sending.try_join_next() {
                if let Some(client) = under_way.remove(&session).filter(|_| is_delivered) {
                    backlog.delivered(client, now);
                }
            }
            let (state, now_ms) = (self.deps.state(), self.now_ms());
            let queued = || state.logouts().filter(|logout| logout.saml.is_none());
            if queued().next().is_none() || !self.is_leader() {
                retry_ms.clear();
                backlog = Backlog::default();
                continue;
            }
            let waiting = HashSet::<_>::from_iter(queued().map(|logout| logout.session));
            retry_ms.retain(|session, at_ms| now_ms < *at_ms && waiting.contains(session));
            let early = backlog.early(queued().map(|logout| (logout.client, logout.session)), now);
            let is_due = |it: &&Logout| {
                (!retry_ms.contains_key(&it.session) || early.contains(&it.session))
                    && !under_way.contains_key(&it.session)
            };
            for logout in in_turn(queued().filter(is_due)) {
                let has_room = || {
                    under_way.len() < limits::LOGOUTS_AT_ONCE
                        && under_way.values().filter(|id| **id == logout.client).count() < limits::LOGOUTS_PER_CLIENT
                };
                if has_room() {
                    under_way.insert(logout.session, logout.client);
                    backlog.sent(logout.client, logout.session, now);
                    let is_early = retry_ms.contains_key(&logout.session);
                    let next_ms = now_ms + now_ms.saturating_sub(logout.ended_ms);
                    retry_ms.entry(logout.session).or_insert(next_ms);
                    sending.spawn(self.clone().deliver(logout.clone(), is_early));
                }
            }
            for (client, at) in backlog.next_attempts() {
                if let Some(url) = state
                    .client(client)
                    .and_then(|it| it.oidc()?.backchannel_logout_uri.as_deref())
                {
                    jobs::plan(ServiceKind::LogoutReceiver, url, at.into());
                }
            }
        }
    }

    /// Also returns whether the client has taken the message.
    async fn deliver(self: Arc<Self>, logout: Logout, is_early: bool) -> (SessionId, bool) {
        let result = self.send_logout_token(&logout).await;
        let is_delivered = result.is_ok();
        match result {
            Err(_) if is_early => {}
            Err(why) if self.now_ms() < logout.ended_ms + limits::LOGOUT_PATIENCE_MS => {
                tracing::warn!(client = %logout.client, why, "cannot deliver a back-channel logout; retrying");
            }
            // Without a report, the message stays queued and is sent again.
            result => drop(self.report_logout(logout.user, logout.session, result).await),
        }
        (logout.session, is_delivered)
    }

    /// OpenID Connect Back-Channel Logout 1.0, section 2.4.
    async fn send_logout_token(&self, logout: &Logout) -> Result<(), String> {
        let state = self.deps.state();
        let target = state.client(logout.client).and_then(|it| {
            let oidc = it.oidc()?;
            Some((
                it.client_id(),
                it.federation.as_deref()?,
                state.login_portal(it)?,
                oidc.algorithm,
                oidc.backchannel_logout_uri.as_deref()?,
            ))
        });
        let (client_id, federation, portal, algorithm, url) = target.ok_or("the client no longer has a logout URL")?;
        let now_s = self.now_ms() / 1_000;
        let claims = json!({
            "iss": portal.url,
            "aud": client_id,
            "sub": logout.user.to_string(),
            "sid": logout.session.to_string(),
            "jti": self.deps.random_id().to_string(),
            "iat": now_s,
            "exp": now_s + limits::LOGOUT_TOKEN_S,
            "events": {"http://schemas.openid.net/event/backchannel-logout": {}},
        });
        let signing = async {
            self.sign_jwt(
                &*self.active_key(KeyPurpose::Oidc, algorithm).await?,
                "logout+jwt",
                claims,
            )
            .await
        };
        let token = signing.await.map_err(|rejection| rejection.error().description)?;
        self.http
            .send(
                ServiceKind::LogoutReceiver,
                federation,
                url,
                Some(form([("logout_token", token.as_str())])),
            )
            .await
            .map(drop)
    }

    pub(super) async fn report_logout(
        &self,
        user: UserId,
        session: SessionId,
        result: Result<(), String>,
    ) -> Result<(), Rejection> {
        match result {
            Ok(()) => self.count(FederationAct::LogoutDelivered, None),
            Err(_) => self.count(FederationAct::LogoutFailed, Some(FederationProblem::Unreachable)),
        }
        self.federate(FederationStep::ReportLogout {
            user,
            session,
            failure: result.err().as_deref().map(detail),
        })
        .await
        .map(drop)
    }
}

/// Each user's oldest message, then each user's second, and so on. A user with many cannot hold up the others.
fn in_turn<'a>(queued: impl Iterator<Item = &'a Logout>) -> Vec<&'a Logout> {
    let (mut all, mut counts) = (Vec::from_iter(queued), HashMap::<UserId, usize>::new());
    all.sort_by_key(|logout| logout.ended_ms);
    let mut turns = Vec::from_iter(all.into_iter().map(|logout| {
        let count = counts.entry(logout.user).or_default();
        *count += 1;
        (*count, logout)
    }));
    turns.sort_by_key(|(turn, _)| *turn);
    turns.into_iter().map(|(_, logout)| logout).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn users_are_served_in_turn() {
        let queued = [(1, 10), (1, 11), (1, 12), (2, 30), (3, 20)].map(|(user, ended_ms)| Logout {
            user: UserId(user),
            session: SessionId(ended_ms),
            client: ClientId(1),
            parent: SessionId(0),
            saml: None,
            ended_ms,
        });
        let order = Vec::from_iter(in_turn(queued.iter()).iter().map(|logout| logout.ended_ms));
        assert_eq!(order, [10, 20, 30, 11, 12]);
    }
}
