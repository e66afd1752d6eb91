//! Passwords that an upstream checks. As with a directory, the cluster still commits the verdict.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_chap::Response;
use quorate_core::login::CheckPassword;
use quorate_core::{Failure, State, Upstream, UpstreamId, User, UserId, UserName};
use quorate_seal::constant_time_eq;
use tokio::time::Instant;

use crate::authenticate::evaluate::{Interrupted, Performed};
use crate::authenticate::factors::patience::patience;
use crate::authenticate::{Authenticator, Login, Silence};
use crate::detours::Wiped;
use crate::limits;
use crate::ports::{UpstreamPassword, UpstreamReply, UpstreamRequest, Upstreams};
use crate::users::names::fold_received_name;

/// A reply that an upstream sent earlier in this login. It would not accept the same code a second time.
#[derive(Encode, Decode)]
pub(in crate::authenticate) struct EarlierReply {
    #[n(0)]
    asked: (UpstreamId, UserId),
    #[n(1)]
    password: Wiped,
    #[n(2)]
    reply: UpstreamReply,
}

/// The users of directories whom the typed name would mean if no local user had it and no directory were disabled. An
/// admin can arrange both, and must not get a super admin's password by it.
fn namesakes<'a>(state: &'a State, login: &Login) -> impl Iterator<Item = &'a Arc<User>> + use<'a> {
    let mut found = Vec::new();
    if let Ok(typed) = fold_received_name(&login.request.user_name) {
        let defaults = state
            .directories()
            .filter(|it| login.client.may_default_to(it))
            .filter(|_| typed.domain.is_empty());
        found.extend(defaults.filter_map(|it| state.user_by_name(&UserName::new(&it.domain, &typed.name))));
        found.extend(state.users_also_named(&typed));
    }
    found.into_iter()
}

impl Authenticator {
    /// Without this, logins that need an upstream get no reply.
    #[must_use]
    pub fn with_upstreams(mut self, upstreams: Arc<dyn Upstreams>) -> Self {
        self.upstreams = Some(upstreams);
        self
    }

    pub(in crate::authenticate) async fn ask_upstream(
        &self,
        state: &State,
        login: &Login,
        id: UpstreamId,
        check: CheckPassword,
    ) -> Performed {
        let Some(upstream) = state.upstream(id).filter(|it| it.enabled) else {
            return Ok(check.fail(Failure::UpstreamUnusable));
        };
        let is_empty = login.response().is_none() && check.candidate().is_empty() && check.upstream_state().is_none();
        // On the wire a NUL is padding, so the upstream would check a shorter password, or an empty one.
        let is_sendable = !is_empty && !check.candidate().contains(&0);
        let Some(user) = check.user().and_then(|user| state.user(user)).filter(|_| is_sendable) else {
            return Ok(check.answer_of_upstream(false));
        };
        if !state.may_ask_upstream(id, user) || namesakes(state, login).any(|it| !state.may_ask_upstream(id, it)) {
            return Ok(check.fail(Failure::UpstreamUntrusted));
        }
        let needs_keys = matches!(login.response(), Some(Response::MsChapV2(_)));
        let reply = self.reply_of(state, login, upstream, user, &check).await?;
        if login.nas.is_some() && Instant::now() + limits::PHONE_RESERVE >= login.deadline {
            return Err(Interrupted::Waited(check.conversation()));
        }
        Ok(match reply {
            UpstreamReply::Accept(None) if needs_keys => check.fail(Failure::UpstreamUnusable),
            UpstreamReply::Accept(success) => {
                login.note_mschap(success);
                check.answer_of_upstream(true)
            }
            UpstreamReply::Reject => check.answer_of_upstream(false),
            UpstreamReply::Challenge { state, prompt } => check.relay_challenge(&state, &prompt),
        })
    }

    async fn reply_of(
        &self,
        state: &State,
        login: &Login,
        upstream: &Upstream,
        user: &User,
        check: &CheckPassword,
    ) -> Result<UpstreamReply, Silence> {
        let asked = (upstream.id, user.id);
        let is_same = |it: &&EarlierReply| it.asked == asked && constant_time_eq(&it.password.0, check.candidate());
        if let Some(earlier) = login.upstream_replies.lock().iter().find(is_same) {
            return Ok(earlier.reply.clone());
        }
        // The upstream might take an email address, or a name that only folds to this user's, for another account.
        let (typed, own_name) = (&login.request.user_name, user.name.to_string());
        let is_own_name = fold_received_name(typed).is_ok_and(|it| {
            state.meant_at(&login.client, &it) == user.name
                && String::from_utf8_lossy(typed).to_lowercase().contains(&*it.name)
        });
        let request = UpstreamRequest {
            user_name: match login.response() {
                // The response depends on the name, so no other can be sent.
                Some(Response::MsChapV2(mschap)) if is_own_name => &mschap.user_name,
                Some(Response::MsChapV2(_)) => return Ok(UpstreamReply::Reject),
                _ if is_own_name => typed,
                _ => own_name.as_bytes(),
            },
            password: login
                .response()
                .map_or(UpstreamPassword::Pap(check.candidate()), UpstreamPassword::Response),
            calling_station_id: login.request.calling_station_id.as_deref(),
            state: check.upstream_state(),
        };
        let upstreams = self.upstreams.as_ref().ok_or(Silence::Upstream)?;
        let reply = upstreams.check(upstream, request, login.upstream_deadline()).await;
        let reply = reply.ok_or(Silence::Upstream)?;
        login.upstream_replies.lock().push(EarlierReply {
            asked,
            password: Wiped::new(check.candidate()),
            reply: reply.clone(),
        });
        Ok(reply)
    }
}

impl Login {
    /// An upstream may wait for the user's phone, so it gets as much time as the NAS gives this node.
    fn upstream_deadline(&self) -> Instant {
        let Some(nas) = &self.nas else {
            return self.deadline;
        };
        let until = self.received + patience(&self.client, nas.longest_gap());
        if until > self.deadline {
            nas.hold_until(until + limits::LOGIN_DEADLINE);
        }
        until.max(self.deadline)
    }

    pub(in crate::authenticate) fn was_rejected_upstream(&self) -> bool {
        let replies = self.upstream_replies.lock();
        replies.iter().any(|it| matches!(it.reply, UpstreamReply::Reject))
    }
}
