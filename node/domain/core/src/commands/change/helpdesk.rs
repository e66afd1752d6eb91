//! What the helpdesk does for a caller: it checks who is calling, and replaces a lost token.
//!
//! Both put a secret of the caller into the agent's hands, so neither reaches the agent's peers
//! ([`crate::Actor::may_help`]).

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{CreateToken, Decide, Effect, Terms},
    command::{CodeProof, counted},
    gate::Trigger,
    method::{self, Moment},
    stored::{
        event::{Event, LoginEvent, SessionEvent},
        permissions::Permission,
        records::{CodeKind, Invitation, PhoneQuestion, PhoneVerdict, Standing, Token, User},
        state::State,
    },
    values::{
        ids::{Revision, TokenId, UserId},
        level::Level,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Gives a user an app in place of a token that is reported lost, usually by the same command.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ReplaceToken {
    /// The lost token.
    #[n(0)]
    pub lost: TokenId,
    /// An unverified authenticator app or phone of the same user, or a registration code that leads to one.
    #[n(1)]
    pub new: CreateToken,
}

/// Records whether a caller has proven to be this user. A proof is used up; a failure counts as a wrong code.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct IdentifyCaller {
    /// Who the caller claims to be.
    #[n(0)]
    pub user: UserId,
    /// The right code, or the approval on a phone; none if the caller gave another code.
    #[n(1)]
    pub proof: Option<CodeProof>,
}

impl Decide for ReplaceToken {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ReplaceToken, Permission::ReplaceTokens).of(self.new.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let lost = state.token(self.lost).ok_or(Refusal::NotFound)?;
        require(lost.user == self.new.user && lost.user != UserId(0), Field::Owner)?;
        let is_app = matches!(self.new.kind.code_kind(), CodeKind::Totp | CodeKind::Push);
        let is_link = self.new.kind.code_kind() == CodeKind::Registration && state.level() >= Level::THIRD;
        let can_replace = is_link || (is_app && !self.new.verified);
        // Otherwise a temporary code, which the helpdesk can make, would lead to a token that lasts.
        if lost.standing != Standing::Lost || !lost.is_personal() || !can_replace {
            return Err(Refusal::NotAllowed);
        }
        // A session on the lost phone need not depend on the lost token, and could enrol another one.
        let ended = Event::Session(SessionEvent::SignedOut(lost.user, Trigger::Compromise));
        let effect = self
            .new
            .create(state, revision, is_link.then_some(Invitation::Replacement))?;
        Ok(effect.with((state.level() >= Level::THIRD).then_some(ended)))
    }

    fn required_level(&self) -> Level {
        Level::SECOND
    }
}

impl Decide for IdentifyCaller {
    fn terms(&self, _: &State) -> Terms {
        let kind = match self.proof {
            Some(_) => ChangeKind::CallerIdentified,
            None => ChangeKind::CallerNotIdentified,
        };
        Terms::new(kind, Permission::IdentifyCallers).of(self.user)
    }

    /// Users call because they are locked. So a lock leaves them as many tries as led to it.
    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let user = state.user(self.user).ok_or(Refusal::NotFound)?;
        let (policy, now_ms) = (state.policy(), state.stamp().ms);
        let is_locked = user.locked_at(now_ms);
        if is_locked && user.code_failures >= policy.max_code_failures {
            return Err(Refusal::NoTriesLeft);
        }
        let event = match self.proof {
            Some(proof) => return use_up(state, user, proof),
            None if is_locked => Event::Login(LoginEvent::WrongCodeCounted {
                user: user.id,
                failures: user.code_failures.saturating_add(1),
            }),
            None => counted(user, policy, now_ms),
        };
        Ok(Effect::of_user(user, vec![event]))
    }

    fn required_level(&self) -> Level {
        Level::SECOND
    }
}

fn use_up(state: &State, user: &User, proof: CodeProof) -> Result<Effect, Refusal> {
    let token = state.token(proof.token).ok_or(Refusal::Stale)?;
    require(token.user == user.id, Field::Owner)?;
    let (method, at) = (method::of_token(token), moment(state, token));
    let is_current = token.revision == proof.revision && state.identifies_caller(token, at.now_ms);
    Refusal::Stale.unless(is_current && method.refuse(token, proof.used, at).is_none())?;
    let used = method.after(token, proof.used, at);
    let consumed = Event::Login(LoginEvent::CodeConsumed { token: token.id, used });
    Ok(Effect::of_token(token, vec![consumed]))
}

/// The approval of a login says nothing about who is calling.
fn moment(state: &State, token: &Token) -> Moment {
    let now_ms = state.stamp().ms;
    let sent = state.sent_code(token.id).map(|sent| &**sent);
    let asked = sent.filter(|sent| sent.question.as_ref().is_some_and(PhoneQuestion::is_about_call));
    Moment {
        is_approved: asked.and_then(|sent| state.phone_says(token.id, sent.id, now_ms)) == Some(PhoneVerdict::Yes),
        ..Moment::new(now_ms, state.policy()).after(sent)
    }
}
