//! What each kind of client demands, and the waivers that a login qualifies for before it is stepped up.

use crate::{
    gate::Remembered,
    plan::{Demands, LoginContext, Plan, Refused, Source, Waiver, deadline::must_use_temporary_code, is_newcomer},
    stored::{
        configured::Factor,
        records::{ClientKind, CodeKind, CodeKinds, FactorKind, Proof, Trusted, are_several_factors},
        state::State,
    },
    values::level::LevelRule,
};

impl Plan {
    /// Adapts the application's demands to the kind of client.
    pub(super) fn demand_for_kind(&mut self, state: &State, context: &LoginContext<'_>) {
        match self.kind {
            ClientKind::Radius | ClientKind::Ldap | ClientKind::Api | ClientKind::LoginPage | ClientKind::Machine => {}
            ClientKind::ExternalMfa => self.ask_as_external_mfa(),
            ClientKind::SecondFactor => {
                // Only a waiver can leave nothing to prove. An application without a code rejects every login.
                self.may_ask_nothing = self.application.asks_for_code();
            }
            ClientKind::Console => self.ask_as_console(state, context),
            ClientKind::Portal => self.ask_as_portal(state, context),
            ClientKind::Reset => self.ask_as_reset(state, context),
        }
    }

    /// Returns whether the login counts as more than one factor. A password that the client has checked counts as a
    /// factor, and so does a trusted browser, because a code was proven in it. Any other waived factor does not.
    pub(super) fn offer_waivers(&mut self, state: &State, context: &LoginContext<'_>) -> bool {
        // If the client checks passwords and nothing else is asked for, nothing remains to be proven, and the login fails.
        if self.is_password_checked {
            self.demands.offer(Waiver::CheckedByClient, |_| true);
        }
        let trusted = context.trusted(state.level());
        // A grace period comes before a network: a user who needs only the password has to prove at least that.
        if !matches!(self.kind, ClientKind::Portal | ClientKind::Reset) {
            self.typed_before = self.codes_before_password(trusted);
            self.offer_grace_period(state, context);
        }
        if let Some(trusted) = trusted {
            self.offer_if_any_remains(Waiver::TrustedNetwork, trusted.waives);
        }
        let has_several = are_several_factors(self.factors(), self.is_password_checked);
        let is_multi_factor = match self.kind {
            ClientKind::Radius => self.offer_for_network(state, context, has_several),
            ClientKind::Machine => {
                self.ask_for_possession(state, context);
                has_several
            }
            // A newcomer is here to get a second factor.
            ClientKind::Portal => self.factors().len() > 1 || context.user.is_some_and(|user| is_newcomer(state, user)),
            ClientKind::Reset => true,
            ClientKind::Ldap
            | ClientKind::Api
            | ClientKind::LoginPage
            | ClientKind::ExternalMfa
            | ClientKind::SecondFactor
            | ClientKind::Console => has_several,
        };
        let is_multi_factor = self.narrow_to_mfa(state, context, is_multi_factor);
        self.offer_trusted_browser(state, context);
        is_multi_factor
    }

    /// Entra ID has no name for these methods, so it would refuse them after the user has proven one.
    pub(super) fn ask_as_external_mfa(&mut self) {
        self.demands.edit_codes(|codes| {
            for kinds in codes {
                *kinds = kinds.without(CodeKinds::of(&[CodeKind::Email, CodeKind::Link, CodeKind::Static]));
            }
        });
    }

    /// At AD FS, one of the codes must not be static, because that is the same kind of factor as the password. An
    /// administrator can still waive all of them.
    pub(super) fn ask_for_possession(&mut self, state: &State, context: &LoginContext<'_>) {
        if context.is_reported_as_mfa(state.level()) && self.asks_for_code() && self.ask_for_held_code(true).is_none() {
            self.refused.get_or_insert(Refused::MfaRequired);
        }
    }

    /// Returns the kinds of one code that need not be static. With `narrows`, it is then no longer allowed to be.
    pub(super) fn ask_for_held_code(&mut self, narrows: bool) -> Option<CodeKinds> {
        let (known, mut held) = (CodeKinds::of(&[CodeKind::Static]), None);
        self.demands.edit_codes(|codes| {
            let others = codes.iter_mut().filter(|kinds| **kinds != known);
            // Nothing changes if one of them takes no static code anyway.
            if let Some(kinds) = others.min_by_key(|kinds| kinds.contains(CodeKind::Static)) {
                held = Some(kinds.without(known));
                if narrows {
                    *kinds = kinds.without(known);
                }
            }
        });
        held
    }

    /// One code of a kind that can follow the PIN, and only once the PIN was right.
    fn ask_as_reset(&mut self, state: &State, context: &LoginContext<'_>) {
        let kinds = context.user.and_then(|user| {
            let (_, _, profile) = state.reset_awaiting(context.nas_identifier?, user, context.now_ms)?;
            Some(state.reset_factors(profile, user, context.now_ms))
        });
        self.demands = Demands::new(
            state.level(),
            Source::Account,
            [Factor::Code(kinds.unwrap_or_default())],
        );
        if kinds.is_none() {
            self.refused.get_or_insert(Refused::NoReset);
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

    fn offer_grace_period(&mut self, state: &State, context: &LoginContext<'_>) {
        self.deadline = self.find_deadline(state, context);
        let Some((user, deadline)) = context.user.zip(self.deadline) else {
            return;
        };
        if !deadline.has_passed(context.now_ms) && !must_use_temporary_code(state, user, context.now_ms) {
            self.offer_if_any_remains(Waiver::Migration, FactorKind::Code);
        }
    }

    /// Whether the login has a password that trust and enrolment can rest on: its own, or a second-factor-only client's.
    pub(super) fn rests_on_password(&self) -> bool {
        self.asks_for_password() || self.kind == ClientKind::SecondFactor
    }

    /// A trusted browser stands for the codes that were proven in it.
    fn offer_trusted_browser(&mut self, state: &State, context: &LoginContext<'_>) {
        let Some((user, claim)) = context.user.zip(context.device) else {
            return;
        };
        // A cookie alone must not be a way in.
        if !(self.accepts_trust && self.rests_on_password() && self.asks_for_code()) {
            return;
        }
        let Some(device) = state.trusted_device(user, &claim, context.now_ms) else {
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
        let is_enough = !state.level().has(LevelRule::TrustNeedsProof) || asked.is_satisfied_by(state, &proof);
        if is_enough {
            self.offer_if_any_remains(Waiver::Device, FactorKind::Code);
            self.trusted_browser = Some(device.id);
        }
    }

    /// Offers a waiver for a kind of factor, if another factor remains or none has to.
    fn offer_if_any_remains(&mut self, waiver: Waiver, kind: FactorKind) {
        let applies = |factor: Factor| FactorKind::of(factor) == kind;
        if self.may_ask_nothing || !self.factors().iter().copied().all(applies) {
            self.demands.offer(waiver, applies);
        }
    }
}
