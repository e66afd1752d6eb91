//! A login by a passkey. The shell has checked the signature; all else is judged as for any other login.
//!
//! If the passkey is all there is, the ceremony is the login's conversation. After a password, the ceremony is bound to
//! the conversation. Either way the first verdict spends it. A signature cannot be guessed, so a wrong
//! one does not count towards a lock.

use crate::{
    command::{CodeProof, Command, ConsumeCode, Evaluation, Failure, Method, RecordFailure},
    login::{OpenedState, Proven, Step, attempt::Attempt},
    method::Use,
    stored::{
        configured::{Client, ClientId, Factor},
        records::{CodeKind, Token, TokenKind},
        state::State,
    },
    values::{
        ids::{ConversationId, ProofDigest, TokenId},
        level::Level,
    },
};

/// What the shell has found in the answer of a passkey.
#[derive(Debug, Clone, Copy)]
pub struct PasskeyAnswer {
    /// The ceremony that it ends; none if that cannot be read.
    pub ceremony: Option<ConversationId>,
    /// The passkey that has signed, with its signature counter.
    pub signed: Result<(TokenId, u32), Failure>,
    /// Whether that passkey can be synced; none without a valid signature.
    pub is_synced: Option<bool>,
}

/// Evaluates a login by a passkey alone. Only the same fingerprint makes it a repetition.
pub(super) fn begin(state: &State, mut attempt: Box<Attempt>, answer: PasskeyAnswer) -> Step {
    attempt.method = Method::Passkey;
    let judged = Evaluation {
        conversation: answer.ceremony,
        proof: answer.ceremony.map(|_| ProofDigest(attempt.request.fingerprint.0)),
        ..attempt.judged()
    };
    Step::propose(match proof(state, &attempt, answer) {
        Ok(code) => Command::ConsumeCode(ConsumeCode {
            judged,
            codes: [code].into(),
            is_synced: news_of_sync(state, code.token, answer),
        }),
        Err(failure) => Command::RecordFailure(RecordFailure {
            judged,
            failure,
            clock: None,
            refused_by: None,
            wrong_code: None,
        }),
    })
}

/// Judges a passkey that answers the challenge for a code.
pub(super) fn resume(state: &State, attempt: Box<Attempt>, opened: OpenedState, answer: PasskeyAnswer) -> Step {
    let opened = match opened {
        // A signature is neither a new password nor a first code.
        OpenedState::Conversation(asked) if asked.renewal.is_some() || asked.enrolling.is_some() => {
            OpenedState::Unreadable
        }
        opened => opened,
    };
    super::resume(state, attempt, opened, |attempt| {
        let is_asked = matches!(attempt.due()[..], [only] if attempt.takes_passkey(only));
        match proof(state, &attempt, answer) {
            Ok(code) if is_asked => Step::propose(Command::ConsumeCode(ConsumeCode {
                judged: attempt.judged(),
                codes: attempt.codes(&[Proven::Code(code)]),
                is_synced: news_of_sync(state, code.token, answer),
            })),
            Ok(_) => attempt.fail(Failure::PasskeyNotAccepted),
            Err(failure) => attempt.fail(failure),
        }
    })
}

/// What the answer adds to what is stored about its passkey. A password manager can start to sync a passkey later.
fn news_of_sync(state: &State, token: TokenId, answer: PasskeyAnswer) -> Option<bool> {
    let known = state.token(token)?.passkey.as_ref().map(|it| it.is_synced);
    (answer.is_synced).filter(|said| state.level() >= Level::FOURTH && known < Some(*said))
}

impl State {
    /// Whether a browser could use a passkey of this host name to log in at a client.
    pub fn is_passkey_host(&self, host: &str, client: &Client) -> bool {
        let is_it = |other: &str| other.eq_ignore_ascii_case(host);
        if client.id == ClientId::CONSOLE {
            return self.console().hosts().any(is_it);
        }
        match self.portal_of(client.id).or_else(|| self.login_portal(client)) {
            Some(portal) => is_it(portal.host()),
            None => self.portals().any(|portal| is_it(portal.host())),
        }
    }

    /// Whether the token is a passkey that is not known to be bound to another host name than the client's.
    pub fn is_passkey_for(&self, token: &Token, client: &Client) -> bool {
        let is_here = |host: &str| self.is_passkey_host(host, client);
        token.kind == TokenKind::Passkey && token.relying_party.as_deref().is_none_or(is_here)
    }
}

impl Attempt {
    /// Whether one of the user's passkeys can answer the challenge for this factor.
    pub(super) fn takes_passkey(&self, factor: Factor) -> bool {
        let has_one = self.account.as_ref().is_some_and(|account| account.has_passkey);
        has_one && factor.takes(CodeKind::Passkey) && self.plan.may_ask_passkey()
    }
}

fn proof(state: &State, attempt: &Attempt, answer: PasskeyAnswer) -> Result<CodeProof, Failure> {
    if attempt.is_blocked() {
        return Err(Failure::NetworkBlocked);
    }
    let (id, counter) = answer.signed?;
    let user = attempt.user().ok_or(Failure::UnknownUser)?;
    let token = state
        .token(id)
        .filter(|it| it.user == user.id)
        .ok_or(Failure::NoToken)?;
    if !attempt.plan.takes_passkey() && attempt.conversation.is_none() {
        return Err(Failure::PasskeyNotAccepted);
    }
    Ok(CodeProof {
        token: id,
        revision: token.revision,
        used: Use::Counter(counter.into()),
    })
}
