//! What portals and the console ask for, whatever their application says.
//!
//! A session there can add a factor, and that factor opens every other application. So a portal's application only says
//! what newcomers prove. Everyone else proves a factor that they have, and no network waives anything. Staff prove at a
//! portal what they would prove at the console, and at neither less than other users.

use crate::{
    plan::previous::{LoginContext, Plan, Waiver, choice::both, invited::brings_invitation, is_newcomer, plan},
    stored::{
        configured::{ApplicationSettings, ClientId, Enrolment, Factor},
        records::{CodeKind, CodeKinds, PasskeyPolicy, Role, Standing, TokenKind, User},
        state::State,
    },
    values::level::{Level, LevelRule},
};

/// What takes the place of a factor that is lost.
pub(crate) const SPARE: CodeKinds = CodeKinds::of(&[CodeKind::Recovery, CodeKind::Temporary]);

/// A mailbox often opens with the same password, so it does not count for a user who holds a token.
const MAILED: CodeKinds = CodeKinds::of(&[CodeKind::Email, CodeKind::Link]);

impl Plan {
    pub(super) fn ask_as_console(&mut self, state: &State, context: &LoginContext<'_>) {
        if let Some(user) = context.user {
            let codes = staff_codes(state, user, self.application.codes());
            self.ask_for(self.asks_for_password(), codes);
        }
    }

    pub(super) fn ask_as_portal(&mut self, state: &State, context: &LoginContext<'_>) {
        // This applies to unknown names too, so that they get the same steps.
        if self.application.is_for_passkeys(state.level()) {
            self.ask_for(true, self.application.codes());
        }
        let Some(user) = context.user else {
            return;
        };
        let mut asked = self.application.codes();
        // Without the rule, this user would have to prove a token that they hold. The rule must not offer a way around.
        if self.base.as_ref().is_some_and(|base| !base.codes().iter().any(is_held))
            && is_held(&had(state, user))
            && let Some(kinds) = asked.iter_mut().find(|kinds| is_held(kinds))
        {
            *kinds = kinds
                .iter()
                .filter(|kind| CodeKinds::HELD.contains(kind.of_token()))
                .collect();
        }
        let (needs_password, at_console, passkeys) = match user.role {
            Role::User => (false, Vec::new(), None),
            _ => asked_at_console(state, context),
        };
        self.passkeys = PasskeyPolicy::both(self.passkeys.as_ref(), passkeys.as_ref());
        let needs_password = needs_password || self.asks_for_password();
        let refused = self.application.refused_spare_codes(state.level(), needs_password);
        let codes = match (is_newcomer(state, user), at_console.is_empty()) {
            (true, true) => self.newcomer_codes(state, context, user, asked),
            (true, false) => vec![CodeKinds::REGISTRATION],
            (false, true) => own_codes(state, user, asked),
            (false, false) if !is_staff_guarded(state) => at_console,
            (false, false) => both(staff_codes(state, user, at_console), &own_codes(state, user, asked)),
        };
        let codes = codes.into_iter().map(|kinds| kinds.without(refused)).collect();
        let codes = self.or_invitation(state, user, codes, context.now_ms);
        self.ask_for(needs_password, codes);
    }

    fn newcomer_codes(
        &mut self,
        state: &State,
        context: &LoginContext<'_>,
        user: &User,
        asked: Vec<CodeKinds>,
    ) -> Vec<CodeKinds> {
        let needs_invitation = self.application.enrols_by_password()
            && (!state.lets_password_enrol() || brings_invitation(state, context, user));
        let is_first_passkey = self.application.is_for_passkeys(state.level()) && self.admits_newcomer(state, user);
        match self.application.enrolment {
            _ if needs_invitation || is_first_passkey => vec![CodeKinds::REGISTRATION],
            Enrolment::ByRegistrationCode => vec![CodeKinds::REGISTRATION],
            Enrolment::ByPassword => {
                let waived = asked.iter().map(|kinds| (Factor::Code(*kinds), Waiver::Migration));
                self.waived.extend(waived);
                Vec::new()
            }
            Enrolment::Off => asked,
        }
    }

    fn ask_for(&mut self, needs_password: bool, codes: Vec<CodeKinds>) {
        self.takes_passkey = matches!(codes[..], [only] if only.contains(CodeKind::Passkey));
        let password = needs_password.then_some(Factor::Password);
        let codes = codes.into_iter().map(Factor::Code);
        self.factors = password.into_iter().chain(codes).collect();
    }
}

/// Whether the application that the same login would get at the console asks for the password, its codes, and its
/// passkey policy.
fn asked_at_console(state: &State, context: &LoginContext<'_>) -> (bool, Vec<CodeKinds>, Option<PasskeyPolicy>) {
    let client = state.client(ClientId::CONSOLE);
    match client.and_then(|client| plan(state, &LoginContext { client, ..*context })) {
        Some(Plan { application, base, .. }) => {
            let mut codes = application.codes();
            // Otherwise a password would be enough to enrol the token for the console's step-up.
            if let Some(risk) = application.risk.as_ref()
                && !base.as_ref().unwrap_or(&application).asks_for_code()
            {
                codes = both(risk.extra_codes.to_vec(), &codes);
            }
            (application.asks_for_password(), codes, application.passkeys.clone())
        }
        None => (true, vec![CodeKinds::CARRIED_OR_PASSKEY], None),
    }
}

/// The kinds of the user's tokens. A lost or disabled one counts, or losing it would be a way around it.
fn had(state: &State, user: &User) -> CodeKinds {
    let tokens = state.tokens_of(user.id);
    let had = tokens.filter(|token| token.standing != Standing::Unverified && token.kind != TokenKind::Registration);
    had.map(|token| token.kind.code_kind()).collect()
}

fn is_held(kinds: &CodeKinds) -> bool {
    CodeKinds::HELD.iter().any(|kind| kinds.suit(kind))
}

/// The codes that a portal asks of a user who has had a factor.
fn own_codes(state: &State, user: &User, asked: Vec<CodeKinds>) -> Vec<CodeKinds> {
    let had = had(state, user);
    let only = match asked[..] {
        _ if is_held(&had) && !asked.iter().any(is_held) => CodeKinds::HELD,
        [] => had,
        [only] => only,
        _ => return asked,
    };
    let only = if is_held(&had) { only.without(MAILED) } else { only };
    vec![only.with(SPARE).with(CodeKinds::PASSKEY)]
}

fn is_staff_guarded(state: &State) -> bool {
    state.level() >= Level::THIRD
}

/// The console's codes, without what a portal would refuse to a user with the same tokens. Unlike [`own_codes`], this
/// adds no spare kinds that the console does not accept.
pub(super) fn staff_codes(state: &State, user: &User, asked: Vec<CodeKinds>) -> Vec<CodeKinds> {
    let mut codes = preferring_held(state, user, asked);
    if state.is_super_admin_of_directory(user) {
        let addressed = MAILED.with(CodeKinds::of(&[CodeKind::Sms, CodeKind::Voice]));
        codes.iter_mut().for_each(|kinds| *kinds = kinds.without(addressed));
    }
    codes
}

fn preferring_held(state: &State, user: &User, mut asked: Vec<CodeKinds>) -> Vec<CodeKinds> {
    let mut held: CodeKinds = had(state, user)
        .iter()
        .filter(|kind| CodeKinds::HELD.contains(*kind))
        .collect();
    if held.is_empty() || !is_staff_guarded(state) {
        return asked;
    }
    let takes_held = asked.iter().any(|kinds| held.iter().any(|kind| kinds.suit(kind)));
    // Only the last of several codes can be a passkey.
    if asked.len() > 1 {
        held = held.without(CodeKinds::PASSKEY);
    }
    match &mut asked[..] {
        [only] if takes_held => *only = only.without(MAILED),
        [first, ..] if !takes_held => {
            let is_weak = |kind: &CodeKind| !CodeKinds::HELD.contains(kind.of_token());
            let weak: CodeKinds = first.without(SPARE).iter().filter(is_weak).collect();
            if !weak.is_empty() {
                *first = first.without(weak).with(held);
            }
        }
        _ => {}
    }
    asked
}
