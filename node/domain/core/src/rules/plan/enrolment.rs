//! When a login enrols its user's first token, in place of asking for a code.

use crate::{
    plan::{LoginContext, Plan, Source, has_never_enrolled, has_passkey, needs_first_token},
    stored::{
        configured::{Enrolment, Factor},
        records::{ClientKind, CodeKind, CodeKinds, Role, TokenKind},
        state::State,
    },
    values::level::LevelRule,
};

impl Plan {
    /// Runs after everything that waives factors: a user who needs no code needs no token. Without challenges, a key
    /// cannot be shown.
    pub(super) fn offer_enrolment(&mut self, state: &State, context: &LoginContext<'_>) {
        let may_enrol = match self.kind {
            ClientKind::Radius | ClientKind::Ldap | ClientKind::Api | ClientKind::LoginPage | ClientKind::Console => {
                true
            }
            ClientKind::SecondFactor | ClientKind::ExternalMfa => context.client.enrols_first_factor(),
            ClientKind::Machine | ClientKind::Portal | ClientKind::Reset => false,
        };
        if !may_enrol {
            return;
        }
        let way = self.application.enrolment;
        // Such a client has checked the password itself.
        let is_vouched = context.client.names_user();
        let fits = || match is_vouched {
            true => way.fits(&[&[Factor::Password][..], self.factors()].concat()),
            false => way.fits(self.factors()),
        };
        let is_possible = way != Enrolment::Off && self.asks_for_code() && fits();
        let lacks_token = |user: &_| is_possible && self.has_prompts && needs_first_token(state, user);
        let Some(user) = context.user.filter(|user| lacks_token(user)) else {
            return;
        };
        let tokens = || state.tokens_of(user.id);
        let ready = crate::method::ready(tokens(), context.now_ms);
        let is_invited = ready.iter().any(|token| token.kind == TokenKind::Registration);
        if self.may_ask_passkey() && has_passkey(state, user) && !is_invited {
            return;
        }
        // A temporary code is asked for while it lasts. After it, only an invitation leads to a token.
        let had_temporary = !has_never_enrolled(state, user);
        let has_temporary = ready.iter().any(|token| token.kind.code_kind() == CodeKind::Temporary);
        if had_temporary && (has_temporary || !is_invited) {
            return;
        }
        // A token that staff enrol at another client would open the console. No one expects the first login of staff
        // whose role comes from a group, so the password is not enough for them at the console either.
        let is_staff_elsewhere = user.role != Role::User && self.kind != ClientKind::Console;
        let needs_invitation = had_temporary
            // A token that only the password has enrolled would not count.
            || self.required_code.is_some()
            || self.needs_unlimited_token()
            || !state.lets_password_enrol()
            || state.is_super_admin_of_directory(user)
            || user.mapped_role.is_some()
            || (is_staff_elsewhere && state.level().has(LevelRule::StaffGuarded));
        if way == Enrolment::ByPassword && !needs_invitation {
            // The password alone would lead to a token, and that token around the passkey.
            if has_passkey(state, user) || (is_staff_elsewhere && self.kind.has_sessions()) {
                return;
            }
            self.demands.replace_codes(Source::Application, []);
        } else {
            // Someone who only reads the mailbox must get no token.
            let is_mailed = tokens().any(|token| token.is_mailed_registration() && token.active_at(context.now_ms));
            if is_mailed && !is_vouched && !self.asks_for_password() {
                return;
            }
            self.demands
                .replace_codes(Source::Application, [CodeKinds::REGISTRATION]);
        }
        self.enrols = true;
    }
}
