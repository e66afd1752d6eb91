//! An enrolment link for one user, who has no token yet or has lost one.

use std::sync::Arc;

use quorate_core::change::{LoseToken, ReplaceToken, RevokeDevices};
use quorate_core::{
    Actor, Change, Level, Permission, Refusal, Report, Revision, Standing, State, Token, TokenId, User, UserId, plan,
};
use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use super::registration::{self, Registration};
use super::route::Route;
use super::{BulkActions, RowOutcome, needs_enrolment_allowed};
use crate::AdminError;

/// A new link. The actor gets the link and its code only if no email is known to have been sent.
pub struct SentLink {
    pub outcome: RowOutcome,
    /// A hint at the address; empty if no email was sent.
    pub mailed_to: String,
    pub expires_ms: u64,
    pub portal_url: Option<String>,
    pub link: Option<Zeroizing<String>>,
    pub code: Option<Zeroizing<String>>,
}

impl BulkActions {
    /// How a link would reach the user after these tokens are reported lost.
    ///
    /// # Errors
    /// What has to be done before a link can work.
    pub fn preview_enrolment_link(&self, user: &User, lost: &[Arc<Token>]) -> Result<RowOutcome, Message> {
        let state = self.submitter.state();
        let replaced = replaced(&state, user, lost);
        Ok(route(&state, user, &replaced, self.submitter.clock.now_ms())?.outcome())
    }

    /// Reports the tokens in `lost` lost, and sends a link in place of any earlier one. If the link cannot work, nothing
    /// changes. A link that replaces a token ends the user's sessions. `expected` is a revision of the user.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn send_enrolment_link(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
        lost: &[Arc<Token>],
    ) -> Result<SentLink, AdminError> {
        let (owner, state) = (self.submitter.read_user(user)?, self.submitter.state());
        // This permission does not reach the helpdesk's peers, even with an API token.
        actor.may_help(&state, Permission::ReplaceTokens, user)?;
        if expected.is_some_and(|expected| expected != owner.revision) {
            return Err(Refusal::Conflict.into());
        }
        if !lost.iter().all(|token| token.user == user && token.is_personal()) {
            return Err(AdminError::field(
                "lost",
                msg::is_incorrect(),
                msg::choose_token_of_user(),
            ));
        }
        let replaced = replaced(&state, &owner, lost);
        let route = route(&state, &owner, &replaced, self.submitter.clock.now_ms())
            .map_err(|remedy| AdminError::field("user", msg::cannot_get_link(), remedy))?;
        let registration = Registration::random(&self.submitter, TokenId(self.submitter.random_id()));
        let mut outcome = route.outcome();
        let email = (outcome == RowOutcome::Mailed)
            .then(|| registration.email(&route, plan::deadline_ms(route.state, route.user, route.now_ms), false))
            .transpose()?;
        let new = registration.create(user, email.as_ref());
        let mailed_to = new.hint.to_string();

        let mut changes = Vec::from_iter(
            replaced
                .first()
                .map(|_| Change::RevokeDevices(RevokeDevices { user, expected })),
        );
        changes.extend(lost.iter().map(|token| {
            Change::LoseToken(LoseToken {
                token: token.id,
                expected: None,
            })
        }));
        changes.extend(registration::delete_previous(&state, user).chain(self.tokens.make_room(user)));
        changes.push(match replaced.first() {
            Some(lost) => Change::ReplaceToken(ReplaceToken { lost: lost.id, new }),
            None => Change::CreateToken(new),
        });
        self.submitter.administer(actor, changes).await?;

        if let Some(email) = email
            && !matches!(self.submitter.courier.clone().invite(email).await, Report::Sent { .. })
        {
            // The actor must not get a link that sets the password.
            if route.chooses_password() {
                return Err(AdminError::field(
                    "user",
                    msg::cannot_get_link(),
                    msg::link_needs_email(),
                ));
            }
            outcome = RowOutcome::MailUnconfirmed;
        }
        if outcome == RowOutcome::Mailed {
            self.note_reached(&[user]).await;
        }
        Ok(SentLink {
            outcome,
            mailed_to,
            expires_ms: registration.expires_ms,
            portal_url: route.portal.map(|portal| portal.url.to_string()),
            link: registration.link(&route).filter(|_| outcome.is_handed_over()),
            code: outcome.is_handed_over().then_some(registration.code),
        })
    }
}

/// The tokens that are lost now, and those that were reported earlier.
fn replaced(state: &State, user: &User, lost: &[Arc<Token>]) -> Vec<Arc<Token>> {
    let earlier = state
        .tokens_of(user.id)
        .filter(|token| token.standing == Standing::Lost && token.is_personal());
    lost.iter().chain(earlier).cloned().collect()
}

fn route<'a>(state: &'a State, user: &'a User, replaced: &'a [Arc<Token>], now_ms: u64) -> Result<Route<'a>, Message> {
    let route = Route::of(state, user, replaced, now_ms);
    match replaced {
        _ if !state.may_log_in(user, now_ms) => Err(msg::link_needs_account()),
        [] if needs_enrolment_allowed(state, user) => Err(msg::allow_enrolment_first()),
        [] if !plan::needs_first_token(state, user) => Err(msg::link_needs_loss()),
        [_, ..] if state.level() < Level::THIRD => Err(msg::link_needs_upgrade()),
        _ if !route.has_password() => Err(msg::link_needs_password()),
        _ if !route.has_destination() => Err(msg::link_needs_portal()),
        _ if route.outcome() == RowOutcome::NotMailable => Err(msg::link_needs_email()),
        _ => Ok(route),
    }
}
