//! Gives new credentials their origin (ADR 81).
//!
//! This reads the events of every change and command, so the code that creates a token need not know about origins.
//! A token from a command that is not named here opens no role.

use std::sync::Arc;

use crate::{
    change::{AskStage, Change, DirectoryWrite},
    command::{Command, OwnPassword, ResetPassword, ResetStep},
    commands::ceilings,
    stored::{
        configured::ClientId,
        event::{Event, UserEvent},
        records::{Actor, Channel, CredentialOrigin, Issuer, ResetStage, Role, Standing, Token, User},
        state::State,
    },
    values::{ids::TokenId, level::LevelRule},
};

/// Completes the events of a change that this actor was allowed to make.
pub(crate) fn record_change(state: &State, actor: Actor, change: &Change, events: &mut Vec<Event>) {
    if !state.level().has(LevelRule::CredentialOrigins) {
        return;
    }
    let password_stage = match change {
        Change::AskDirectory(ask) if ask.what == DirectoryWrite::Password => {
            if ask.stage == AskStage::Done && events.is_empty() {
                events.extend(state.user(ask.user).cloned().map(UserEvent::UserSaved).map(Event::User));
            }
            Some(ask.stage)
        }
        _ => None,
    };
    for event in events {
        match event {
            Event::User(UserEvent::TokenSaved(token)) => record_token(state, actor, Arc::make_mut(token)),
            Event::User(UserEvent::UserSaved(user)) => record_user(state, actor, password_stage, Arc::make_mut(user)),
            _ => {}
        }
    }
}

/// Completes the events of a command by which users get credentials themselves.
pub(crate) fn record_command(state: &State, command: &Command, events: &mut [Event]) {
    // Their changes, or the command inside, have been here already.
    let is_recorded = matches!(command, Command::Administer(_) | Command::WithNotices(_));
    if is_recorded || !state.level().has(LevelRule::CredentialOrigins) {
        return;
    }
    for event in events {
        match (event, command) {
            (Event::User(UserEvent::TokenSaved(token)), _) if state.token(token.id).is_none() => {
                let origin = state.user(token.user).and_then(|user| enrolled(state, command, user));
                let token = Arc::make_mut(token);
                token.set_origin(CredentialOrigin {
                    ceiling: ceilings::of_new_token(state, command, token),
                    ..origin.unwrap_or_else(|| CredentialOrigin::of(Issuer::Password))
                });
            }
            (Event::User(UserEvent::UserSaved(user)), Command::ResetPassword(step)) => {
                record_reset(state, step, Arc::make_mut(user));
            }
            (Event::User(UserEvent::UserSaved(user)), Command::ChangeOwnPassword(change)) => {
                if let OwnPassword::First { invitation, .. } = change.what
                    && let Some(invitation) = state.token(invitation)
                {
                    Arc::make_mut(user).set_password_origin(invitation.origin());
                }
            }
            _ => {}
        }
    }
}

/// Staff who may change a user are entitled to the user's present rank.
fn issued(state: &State, actor: Actor, user: Option<&User>) -> CredentialOrigin {
    let mut origin = CredentialOrigin::of(match actor.role(state) {
        Some(Role::SuperAdmin) => Issuer::SuperAdmin,
        Some(Role::Admin) => Issuer::Admin,
        Some(Role::Helpdesk) => Issuer::Helpdesk,
        Some(Role::Auditor | Role::User) | None => return CredentialOrigin::of(Issuer::Directory),
    });
    origin.details.scopes = actor.scopes(state).map(Box::from);
    origin.details.confirmed_for = user.and_then(User::rank);
    origin
}

fn record_token(state: &State, actor: Actor, token: &mut Token) {
    let (owner, policy) = (state.user(token.user).map(Arc::as_ref), state.policy());
    let mut origin = issued(state, actor, owner);
    if let Some(previous) = state.token(token.id) {
        let is_found = previous.standing == Standing::Lost && token.standing != Standing::Lost;
        let mut earlier = previous.origin();
        if previous.user != token.user {
            earlier.details.confirmed_for = None;
        } else if previous.secret == token.secret && !is_found {
            return;
        }
        // Its creator may still know the seed, and the actor decides who holds it now.
        origin = match owner {
            Some(owner) => origin.and(&earlier, owner, policy),
            None => earlier,
        };
    }
    let mut ceiling = token.ceiling;
    if let Some((owner, channel)) = owner.zip(token.invitation_channel()) {
        ceiling = ceiling.or(ceilings::of_invitation(state, token));
        for address in addresses(state, owner, channel) {
            origin = origin.and(&address, owner, policy);
        }
    }
    token.set_origin(CredentialOrigin { ceiling, ..origin });
}

/// The origins of all addresses that an invitation may be sent to. The log does not know which one the node chose.
fn addresses(state: &State, user: &User, channel: Channel) -> Vec<CredentialOrigin> {
    let tokens = state.tokens_of(user.id).filter(|it| it.kind.channel() == Some(channel));
    let mut found = Vec::from_iter(tokens.map(|token| token.origin()));
    if (user.origin.as_ref()).is_some_and(|it| found.is_empty() || !it.address(channel).is_empty()) {
        found.push(match channel {
            Channel::Email => user.address_origin(),
            Channel::Sms | Channel::Voice => CredentialOrigin::of(Issuer::Directory),
        });
    }
    found
}

/// `password_stage` is set if the change is about a password in the user's directory.
fn record_user(state: &State, actor: Actor, password_stage: Option<AskStage>, user: &mut User) {
    let previous = state.user(user.id);
    let entries = previous.and_then(|it| it.origin.as_ref()).zip(user.origin.as_ref());
    if entries.is_some_and(|(old, new)| old.mail != new.mail) {
        user.address_confirmed_for = None;
    }
    let is_new =
        previous.is_none_or(|it| it.password != user.password || it.password_revision != user.password_revision);
    let is_local = user.origin.is_none();
    if is_local && user.password.is_none() {
        user.set_password_origin(CredentialOrigin::default());
    } else if let Some(stage) = password_stage.or((is_local && is_new).then_some(AskStage::Done)) {
        let origin = issued(state, actor, Some(&*user));
        record_password(state, origin, stage, user);
    }
}

/// Until a directory has reported success, it may have either password.
fn record_password(state: &State, new: CredentialOrigin, stage: AskStage, user: &mut User) {
    let origin = match stage {
        AskStage::Done => new,
        AskStage::Ordered | AskStage::Refused | AskStage::Unknown => {
            new.and(&user.password_origin(), user, state.policy())
        }
    };
    user.set_password_origin(origin);
}

/// A password that is reset inherits the origin of the factor that was proven.
fn record_reset(state: &State, command: &ResetPassword, user: &mut User) {
    let reset = state.memory().resets.find(&command.reset);
    let proven = reset.and_then(|reset| match reset.factor {
        Some(token) => state.token(token).map(|token| token.origin()),
        // The factor was proven just before the level rose.
        None => matches!(reset.stage, ResetStage::Proven { by_factor: true }).then(CredentialOrigin::default),
    });
    let stage = match command.step {
        ResetStep::InDirectory(stage) => stage,
        _ => AskStage::Done,
    };
    let origin = proven.unwrap_or_else(|| CredentialOrigin::of(Issuer::Directory));
    record_password(state, origin, stage, user);
}

/// The origin of a token that a user enrols; none if only a password stands behind it.
fn enrolled(state: &State, command: &Command, user: &User) -> Option<CredentialOrigin> {
    match command {
        Command::EnrolToken(enrol) => {
            let proven = Vec::from_iter(enrol.proven.codes.iter().map(|code| code.token));
            inherited(state, user, enrol.proven.judged.client, &proven)
        }
        Command::ChangeOwn(own) => {
            let Actor::Session { session, .. } = own.actor else {
                return None;
            };
            let session = state.session(user.id, session)?;
            // Only root's sign-in link starts a session without a proof.
            match session.client == ClientId::CONSOLE && session.proof.is_none() {
                true => Some(CredentialOrigin::of(Issuer::SuperAdmin)),
                false => inherited(state, user, session.client, &session.tokens),
            }
        }
        _ => None,
    }
}

/// The origin that the tokens of a login pass on. A login at the console has opened the user's role even without any.
fn inherited(state: &State, user: &User, client: ClientId, proven: &[TokenId]) -> Option<CredentialOrigin> {
    let origins = proven.iter().filter_map(|id| state.token(*id)).map(|it| it.origin());
    let at_console = || (client == ClientId::CONSOLE).then(|| CredentialOrigin::of(Issuer::Password).confirmed(user));
    origins
        .reduce(|one, other| one.and(&other, user, state.policy()))
        .or_else(at_console)
}
