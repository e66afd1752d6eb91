//! What the reply to a login carries besides its verdict: attributes by reply rules, and texts.
//!
//! The node that sends the reply evaluates the rules, also for a verdict that is repeated or comes from another node.
//! It does so by a state that includes the verdict: a rule or a group that was changed before the login is never
//! missed.
//!
//! Caveat: a node that lags behind learns of the very first reply rule a moment later than the others. Waiting for each
//! verdict without any rule would cost every login at a follower up to a heartbeat.

use std::sync::Arc;

use quorate_core::plan::{LoginContext, needs_first_token, plan};
use quorate_core::reply::{Login, Reply, ReplyKind, reply, text_for_strangers};
use quorate_core::{Attribute, Client, ClientKind, State, User, UserId, UserName, limits as core_limits};
use quorate_message::utc;
use tokio::time::Instant;

use super::{AccessRequest, Answer, Authenticator, Decision};
use crate::cluster::aad::secret_aad;
use crate::ports::DeadlineExceeded;

/// What rules look at, kept while the login is evaluated.
pub(super) struct Asked {
    pub(super) client: Arc<Client>,
    /// The name that the login is evaluated under, once it is known.
    pub(super) user: Option<UserName>,
    calling_station_id: Option<Vec<u8>>,
    nas_identifier: Option<Vec<u8>>,
    attributes: Vec<Attribute>,
}

impl Asked {
    pub(super) fn of(access: &AccessRequest) -> Self {
        Self {
            client: access.client.clone(),
            user: None,
            calling_station_id: access.calling_station_id.clone(),
            nas_identifier: access.nas_identifier.clone(),
            attributes: access.attributes.clone(),
        }
    }
}

/// Whether an accept for this client can carry attributes. The client's group attribute counts as a rule.
pub(super) fn has_reply_rules(state: &State, client: &Client) -> bool {
    state.reply_rule_count() > 0 || client.radius().group_attribute.is_some()
}

impl Authenticator {
    /// Waits until this node has applied the verdict, if there are reply rules or it was sent before: a repeated accept
    /// carries the same attributes.
    pub(super) async fn wait_for_reply_rules(
        &self,
        client: &Client,
        verdict: u64,
        replayed: bool,
        deadline: Instant,
    ) -> Result<(), DeadlineExceeded> {
        if replayed || has_reply_rules(&self.deps.state(), client) {
            self.deps.replica.wait_applied(verdict, deadline).await?;
        }
        Ok(())
    }

    pub(super) fn with_reply(&self, answer: Answer, asked: &Asked) -> Answer {
        let state = self.deps.state();
        let reply = match &answer.decision {
            Decision::Accept(admission) => {
                let user = admission.grantee().user;
                let mut reply = self.accept(&state, asked, user);
                // A device may parse an operator's own text, so nothing is added to that.
                if reply.message.is_none() && asked.client.is_radius() {
                    reply.message = user.and_then(|user| self.deadline_text(&state, asked, user));
                }
                reply
            }
            Decision::Reject(_) => {
                let own = text_for_strangers(&state, &asked.client, ReplyKind::Reject);
                let referral = || self.referral(&state, asked, answer.missing_token?.user);
                Reply::saying(own.or_else(|| answer.reply.message.clone()).or_else(referral))
            }
            Decision::Challenge { .. } | Decision::Silent(_) => Reply::default(),
        };
        Answer { reply, ..answer }
    }

    fn accept(&self, state: &State, asked: &Asked, user: Option<UserId>) -> Reply {
        if !has_reply_rules(state, &asked.client) {
            return Reply::saying(text_for_strangers(state, &asked.client, ReplyKind::Accept));
        }
        let name = asked.user.as_ref().map(|name| state.meant(name));
        let user = user.and_then(|id| state.user(id));
        let context = LoginContext {
            name: name.as_ref(),
            ..self.context_of(state, asked, &asked.client, user.map(|user| &**user))
        };
        self.attributes(state, &context, reply)
    }

    /// Until when the password is enough at this client, and where to enrol.
    fn deadline_text(&self, state: &State, asked: &Asked, user: UserId) -> Option<Box<str>> {
        let user: &User = state.user(user).filter(|user| needs_first_token(state, user))?;
        let context = self.context_of(state, asked, &asked.client, Some(user));
        let ends_ms = plan(state, &context)?.grace_ends_ms()?;
        let date = format!("You need a second factor from {:.16} UTC.", utc(ends_ms));
        let text = match state.enrolment_portal(user, context.now_ms) {
            Some(portal) if portal.url.len() <= core_limits::PROMPT_URL_BYTES => {
                format!("{date} Set it up at {}", portal.url)
            }
            _ => state.referral(user, &date),
        };
        Some(text.into())
    }

    /// Names the helpdesk to a user whom a roll-out has left behind, where no challenge could lead to a portal.
    fn referral(&self, state: &State, asked: &Asked, user: UserId) -> Option<Box<str>> {
        let user: &User = state.user(user).filter(|user| needs_first_token(state, user))?;
        let plan = plan(state, &self.context_of(state, asked, &asked.client, Some(user)))?;
        (plan.kind() == ClientKind::Radius && plan.application().has_grace_period())
            .then(|| state.referral(user, "You need a second factor.").into())
    }

    pub(super) fn context_of<'a>(
        &self,
        state: &State,
        asked: &'a Asked,
        client: &'a Client,
        user: Option<&'a User>,
    ) -> LoginContext<'a> {
        let mut context = LoginContext {
            user,
            name: user.map(|user| &user.name),
            calling_station_id: asked.calling_station_id.as_deref(),
            nas_identifier: asked.nas_identifier.as_deref(),
            attributes: &asked.attributes,
            ..LoginContext::of_client(client, self.deps.now_ms())
        };
        let address = context.address(state.level()).filter(|_| state.has_place_rules());
        context.location = address.map(|it| self.deps.geography.look_up(it).location);
        context
    }

    /// What an accept carries by these rules. Nothing if the client's application no longer exists.
    pub(super) fn attributes(
        &self,
        state: &State,
        context: &LoginContext<'_>,
        rules: fn(&State, &Login<'_>, ReplyKind) -> Reply,
    ) -> Reply {
        let Some(plan) = plan(state, context) else {
            return Reply::default();
        };
        let login = Login {
            client: context.client,
            application: plan.granting_application(),
            user: context.user,
        };
        let mut reply = rules(state, &login, ReplyKind::Accept);
        if context.client.is_radius() {
            reply.unmask(|rule, sealed| self.deps.keys.open(secret_aad(rule), sealed.as_bytes()).ok());
        }
        reply
    }
}
