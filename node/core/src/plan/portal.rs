//! What holds for logins to a portal, whatever application a rule chooses.
//!
//! A session there can add a factor, and that factor opens every other application. So the registration application
//! only says what newcomers prove. Everybody else proves a factor that they have, and no network waives anything.

use crate::{
    plan::{Plan, Question, Waiver, has_never_enrolled},
    records::{Application, CodeKind, CodeKinds, Enrolment, Factor, Role, Standing, TokenKind, User},
    state::State,
};

/// What only its owner holds. An address is weaker: others can read its messages, or have them redirected.
const HELD: [CodeKind; 5] = [
    CodeKind::Totp,
    CodeKind::Hotp,
    CodeKind::Yubikey,
    CodeKind::Push,
    CodeKind::Passkey,
];

/// What takes the place of a factor that is lost.
const SPARE: [CodeKind; 2] = [CodeKind::Recovery, CodeKind::Temporary];

/// Whether a user has never had anything in use besides a password: no token, no address for codes, no passkey.
pub fn is_newcomer(state: &State, user: &User) -> bool {
    has_never_enrolled(state, user) && state.tokens_of(user.id).all(|token| token.kind != TokenKind::Passkey)
}

impl Plan {
    /// Takes the place of everything that waives factors or enrols one. `console` is the application that the same
    /// login would get at the console.
    pub(super) fn guard_portal(&mut self, state: &State, question: &Question<'_>, console: Option<&Application>) {
        let Some(user) = question.user else {
            return;
        };
        let is_new = is_newcomer(state, user);
        let mut has_password = self.asks_for_password();
        let asked: Vec<CodeKinds> = self.factors.iter().filter_map(|factor| factor.code_kinds()).collect();
        let at_console = match console {
            _ if user.role == Role::User => Vec::new(),
            Some(console) => console.factors.iter().filter_map(|one| one.code_kinds()).collect(),
            None => vec![CodeKinds::CARRIED_OR_PASSKEY],
        };
        if user.role != Role::User {
            has_password |= console.is_none_or(|console| console.asks_for_password());
        }
        let codes = match (is_new, at_console.is_empty(), self.application.enrolment) {
            (true, false, _) | (true, true, Enrolment::ByRegistrationCode) => vec![CodeKinds::REGISTRATION],
            (true, true, Enrolment::ByPassword) => {
                let waived = asked.iter().map(|kinds| (Factor::Code(*kinds), Waiver::Migration));
                self.waived.extend(waived);
                Vec::new()
            }
            (true, true, Enrolment::Off) => asked,
            (false, false, _) => at_console,
            (false, true, _) => own_codes(state, user, asked),
        };
        self.takes_passkey = matches!(codes[..], [only] if only.contains(CodeKind::Passkey));
        let password = has_password.then_some(Factor::Password);
        self.factors = password
            .into_iter()
            .chain(codes.into_iter().map(Factor::Code))
            .collect();
    }
}

/// The codes of a user who has had a factor. A lost or disabled one counts, or losing it would be a way around it.
fn own_codes(state: &State, user: &User, asked: Vec<CodeKinds>) -> Vec<CodeKinds> {
    let had = state.tokens_of(user.id);
    let had = had.filter(|token| token.standing != Standing::Unverified && token.kind != TokenKind::Registration);
    let had: CodeKinds = had.map(|token| token.kind.code_kind()).collect();
    let is_held = |kinds: &CodeKinds| HELD.iter().any(|kind| kinds.suit(*kind));
    let only: CodeKinds = match asked[..] {
        _ if is_held(&had) && !asked.iter().any(is_held) => HELD.into_iter().collect(),
        [] => had,
        [only] => only,
        _ => return asked,
    };
    // A mailbox often opens with the same password.
    let counts = |kind: &CodeKind| !matches!(kind, CodeKind::Email | CodeKind::Link) || !is_held(&had);
    vec![
        only.iter()
            .filter(counts)
            .chain(SPARE)
            .chain([CodeKind::Passkey])
            .collect(),
    ]
}
