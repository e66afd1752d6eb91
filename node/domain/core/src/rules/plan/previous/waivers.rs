//! What each kind of client contributes to a plan: the factors that it waives, or asks for in place of the
//! application's. The guards run afterwards, for every kind alike.

use smallvec::smallvec;

use crate::{
    gate::Remembered,
    plan::previous::{
        LoginContext, PerFactor, Plan, Refused, Waiver, deadline::must_use_temporary_code, has_never_enrolled,
        has_passkey, is_newcomer, needs_first_token,
    },
    stored::{
        configured::{Enrolment, Factor},
        records::{ClientKind, CodeKind, CodeKinds, FactorKind, Proof, Role, TokenKind, Trusted, is_multi_factor},
        state::State,
    },
    values::level::Level,
};

impl Plan {
    /// Returns whether the login counts as more than one factor.
    pub(super) fn apply_kind(&mut self, state: &State, context: &LoginContext<'_>) -> bool {
        let (is_multi_factor, may_enrol) = match self.kind {
            ClientKind::Radius => {
                let is_multi_factor = self.waive_as_configured(state, context);
                (self.waive_for_network(state, context, is_multi_factor), true)
            }
            ClientKind::Ldap | ClientKind::Api | ClientKind::LoginPage => {
                (self.waive_as_configured(state, context), true)
            }
            ClientKind::ExternalMfa => {
                self.ask_as_external_mfa();
                (self.waive_as_configured(state, context), false)
            }
            ClientKind::SecondFactor => {
                // Only a waiver can leave nothing to prove. An application without a code rejects every login.
                self.may_ask_nothing = self.application.asks_for_code();
                (
                    self.waive_as_configured(state, context),
                    context.client.enrols_first_factor(),
                )
            }
            ClientKind::Machine => {
                let is_multi_factor = self.waive_as_configured(state, context);
                self.ask_for_possession(state, context);
                (is_multi_factor, false)
            }
            ClientKind::Console => {
                self.ask_as_console(state, context);
                (self.waive_as_configured(state, context), true)
            }
            ClientKind::Portal => {
                self.ask_as_portal(state, context);
                // A newcomer is here to get a second factor.
                let is_new = context.user.is_some_and(|user| is_newcomer(state, user));
                (self.factors.len() > 1 || is_new, false)
            }
            ClientKind::Reset => {
                self.ask_as_reset(state, context);
                (true, false)
            }
        };
        // A trusted browser counts as the second factor, because a code was proven in it.
        self.recognise(state, context);
        if may_enrol {
            self.enrol(state, context);
        }
        is_multi_factor
    }

    /// Applies the waivers of the client and the application. A password that the client has checked counts as a
    /// factor; any other waived factor does not.
    fn waive_as_configured(&mut self, state: &State, context: &LoginContext<'_>) -> bool {
        self.settle_password(state, context);
        let trusted = context.trusted(state.level());
        self.typed_before = self.codes_before_password(trusted);
        // Migration comes first: a user who needs only the password has to prove at least that.
        self.migrate(state, context);
        if let Some(trusted) = trusted {
            self.waive(trusted.waives, Waiver::TrustedNetwork);
        }
        is_multi_factor(&self.factors, context.client_checks_password(state.level()))
    }

    /// Entra ID has no name for these methods, so it would refuse them after the user has proven one.
    pub(super) fn ask_as_external_mfa(&mut self) {
        for factor in &mut self.factors {
            if let Factor::Code(kinds) = factor {
                *kinds = kinds.without(CodeKinds::of(&[CodeKind::Email, CodeKind::Link, CodeKind::Static]));
            }
        }
    }

    /// At AD FS, one of the codes must not be static, because that is the same kind of factor as the password. An
    /// administrator can still waive all of them.
    pub(super) fn ask_for_possession(&mut self, state: &State, context: &LoginContext<'_>) {
        if !context.is_reported_as_mfa(state.level()) || !self.asks_for_code() {
            return;
        }
        let known = CodeKinds::of(&[CodeKind::Static]);
        let codes = self.factors.iter_mut().filter_map(|factor| match factor {
            Factor::Code(kinds) if *kinds != known => Some(kinds),
            _ => None,
        });
        // Nothing changes if one of them takes no static code anyway.
        match codes.min_by_key(|kinds| kinds.contains(CodeKind::Static)) {
            Some(kinds) => *kinds = kinds.without(known),
            None => self.refused = self.refused.or(Some(Refused::MfaRequired)),
        }
    }

    /// One code of a kind that can follow the PIN, and only once the PIN was right.
    fn ask_as_reset(&mut self, state: &State, context: &LoginContext<'_>) {
        let kinds = context.user.and_then(|user| {
            let (_, _, profile) = state.reset_awaiting(context.nas_identifier?, user, context.now_ms)?;
            Some(state.reset_factors(profile, user, context.now_ms))
        });
        self.factors = smallvec![Factor::Code(kinds.unwrap_or_default())];
        if kinds.is_none() {
            self.refused.get_or_insert(Refused::NoReset);
        }
    }

    /// If the client checks passwords and nothing else is asked for, nothing remains to be proven, and the login fails.
    fn settle_password(&mut self, state: &State, context: &LoginContext<'_>) {
        if context.client_checks_password(state.level()) && self.asks_for_password() {
            self.factors.retain(|factor| *factor != Factor::Password);
            self.waived.push((Factor::Password, Waiver::CheckedByClient));
        }
    }

    /// Depends on the client and the network, not on the user, because it is visible before anything is proven.
    fn codes_before_password(&self, trusted: Option<&Trusted>) -> usize {
        let is_whole = self.asks_for_password() && trusted.is_none();
        match self.application.factors.split_last() {
            Some((Factor::Password, before)) if is_whole => before.len(),
            _ => 0,
        }
    }

    fn migrate(&mut self, state: &State, context: &LoginContext<'_>) {
        self.deadline = self.find_deadline(state, context);
        let Some((user, deadline)) = context.user.zip(self.deadline) else {
            return;
        };
        if !deadline.has_passed(context.now_ms) && !must_use_temporary_code(state, user, context.now_ms) {
            self.waive(FactorKind::Code, Waiver::Migration);
        }
    }

    /// Whether the login has a password that trust and enrolment can rest on: its own, or a second-factor-only client's.
    fn rests_on_password(&self) -> bool {
        self.asks_for_password() || self.kind == ClientKind::SecondFactor
    }

    /// A trusted browser replaces the codes that were proven in it, and never the password.
    fn recognise(&mut self, state: &State, context: &LoginContext<'_>) {
        let may_waive = |_: &_| self.accepts_trust && self.rests_on_password() && self.asks_for_code();
        let shown = context.user.zip(context.device).filter(may_waive);
        let Some(device) = shown.and_then(|(user, claim)| state.trusted_device(user, &claim, context.now_ms)) else {
            return;
        };
        let proof = Remembered::TrustedBrowser(device).proof(state, context.now_ms);
        // The password is still asked for.
        let proof = Proof {
            has_password: true,
            ..proof.unwrap_or_default().into_owned()
        };
        let mut asked = self.clone();
        asked.offer_links(state, context);
        let is_enough = state.level() < Level::THIRD || asked.is_satisfied_by(state, &proof);
        if is_enough {
            self.waive(FactorKind::Code, Waiver::Device);
            self.device = Some(device.id);
        }
    }

    /// Runs after everything that waives factors: a user who needs no code needs no token. Without challenges, a key
    /// cannot be shown.
    fn enrol(&mut self, state: &State, context: &LoginContext<'_>) {
        let way = self.application.enrolment;
        let fits = || match self.kind == ClientKind::SecondFactor {
            true => way.fits(&[&[Factor::Password][..], &self.factors[..]].concat()),
            false => way.fits(&self.factors),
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
            || !state.lets_password_enrol()
            || state.is_super_admin_of_directory(user)
            || user.mapped_role.is_some()
            || (is_staff_elsewhere && state.level() >= Level::THIRD);
        if way == Enrolment::ByPassword && !needs_invitation {
            // The password alone would lead to a token, and that token around the passkey.
            if has_passkey(state, user) || (is_staff_elsewhere && self.kind.has_sessions()) {
                return;
            }
            self.factors.retain(|factor| *factor == Factor::Password);
        } else {
            // Someone who only reads the mailbox must get no token.
            let is_mailed = tokens().any(|token| token.is_mailed_registration() && token.active_at(context.now_ms));
            if is_mailed && !self.rests_on_password() {
                return;
            }
            for factor in self.factors.iter_mut().filter(|factor| **factor != Factor::Password) {
                *factor = Factor::Code(CodeKinds::REGISTRATION);
            }
        }
        self.enrols = true;
    }

    /// Waives a kind of factor, if another factor remains or none has to.
    fn waive(&mut self, kind: FactorKind, waiver: Waiver) {
        let is_waived = |factor: &Factor| FactorKind::of(*factor) == kind;
        let (left_out, kept): (PerFactor<Factor>, PerFactor<Factor>) =
            self.factors.iter().copied().partition(is_waived);
        if !kept.is_empty() || self.may_ask_nothing {
            self.waived.extend(left_out.into_iter().map(|factor| (factor, waiver)));
            self.factors = kept;
        }
    }
}
