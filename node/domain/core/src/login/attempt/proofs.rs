//! Which factors a login has proven, and which are still due.

use crate::{
    command::CodeProof,
    login::{Conversation, Proven, Step, attempt::Attempt, machine},
    plan::PerFactor,
    stored::{configured::Factor, records::User},
    values::{ids::TokenId, level::LevelRule, short_list::ShortList},
};

impl Attempt {
    /// Whether the password was right, in this packet or an earlier one.
    pub fn has_proven_password(&self, proofs: &[Proven]) -> bool {
        self.previous_proofs().iter().chain(proofs).any(Proven::is_password)
    }

    /// Whether the password was proven but must be changed before the user can log in.
    pub fn is_password_due(&self, proofs: &[Proven]) -> bool {
        let is_proven = self.has_proven_password(proofs);
        let is_due_here = |user: &User| user.is_password_due(&self.policy.passwords, self.now_ms);
        is_proven
            && self.plan.upstream().is_none()
            && (self.due_there.is_some() || self.user().is_some_and(is_due_here))
    }

    /// Whether the directory requires a new password, which the user chooses after the other factors.
    pub(super) fn renews_last(&self) -> bool {
        self.due_there.is_some() && self.level.has(LevelRule::RenewalAfterFactors)
    }

    /// Whether the login cannot continue with its other factors until the password is changed.
    pub fn renews_first(&self, proofs: &[Proven]) -> bool {
        self.is_password_due(proofs) && !(self.renews_last() && self.plan.has_prompts())
    }

    /// The factors that are still to be proven, in order.
    pub fn due(&self) -> PerFactor<Factor> {
        self.due_after(self.previous_proofs())
    }

    /// The factors that were proven in earlier packets.
    pub(super) fn previous_proofs(&self) -> &[Proven] {
        self.conversation.as_ref().map_or(&[], |previous| &previous.proven)
    }

    pub(super) fn due_after(&self, proven: &[Proven]) -> PerFactor<Factor> {
        let mut due = PerFactor::<_>::from(self.plan.factors());
        for proof in proven {
            if let Some(place) = due.iter().position(|factor| self.proves(proof, *factor)) {
                due.remove(place);
            }
        }
        due
    }

    fn proves(&self, proof: &Proven, factor: Factor) -> bool {
        match proof {
            Proven::Password | Proven::Recalled(_) => factor == Factor::Password,
            Proven::Code(code) => self
                .account
                .iter()
                .flat_map(|account| account.tokens.iter())
                .any(|token| {
                    token.id == code.token && factor.is_met(token.kind.code_kind(), self.has_scanned(token.id))
                }),
        }
    }

    /// Whether a phone's proof came from a QR code. After a wrong code, the scan belongs to an earlier conversation.
    fn has_scanned(&self, phone: TokenId) -> bool {
        let question = || self.account.as_ref()?.sent_code(phone)?.question.as_ref();
        self.scan.is_some() || question().is_some_and(|it| it.is_scanned)
    }

    /// The codes that were right in previous packets.
    pub fn former_codes(&self) -> impl Iterator<Item = &CodeProof> {
        self.conversation.iter().flat_map(Conversation::codes)
    }

    /// The next step after the user has approved the login on the phone.
    pub fn after_phone(self: Box<Self>, mut proofs: Vec<Proven>, approved: CodeProof) -> Step {
        proofs.push(Proven::Code(approved));
        let next = self.due().get(proofs.len()).copied();
        machine::continue_login(self, &proofs, next)
    }

    /// The codes that were right in previous packets and in this one.
    pub fn codes(&self, proofs: &[Proven]) -> ShortList<CodeProof, 1> {
        let codes = self.former_codes().chain(proofs.iter().filter_map(Proven::code));
        codes.copied().collect()
    }
}
