//! Other plans that follow from a finished one.

use crate::{
    plan::{Plan, Source, Waiver},
    risk::RiskAction,
};

impl Plan {
    /// The plan for the same login by a passkey, which is two factors in one and has a PIN of its own. Unchanged if the
    /// application does not accept passkeys.
    #[must_use]
    pub fn by_passkey(self) -> Plan {
        if !self.takes_passkey {
            return self;
        }
        Plan {
            demands: self.demands.by_passkey(self.application.asks_for_password()),
            is_open_to_guesses: false,
            typed_before: 0,
            enrols: false,
            sso: None,
            step_up: None,
            // A passkey proves every switched factor of an application that accepts it.
            risk: self.risk.map(|action| match action {
                RiskAction::Observed | RiskAction::Refused => action,
                _ => RiskAction::Unchanged,
            }),
            refused: self.refused.filter(|why| !why.is_lifted_by_passkey()),
            ..self
        }
    }

    /// The plan for the same login by anything but a passkey alone.
    #[must_use]
    pub fn without_passkey(self) -> Plan {
        Plan {
            takes_passkey: false,
            ..self
        }
    }

    /// The plan for a login whose earlier step was stepped up, even if this step needs nothing more.
    pub(crate) fn after_step_up(mut self) -> Plan {
        if self.risk == Some(RiskAction::Unchanged) {
            self.risk = Some(RiskAction::SteppedUp);
        }
        self
    }

    /// For analysis: what must be proven before a first token is enrolled.
    #[must_use]
    pub fn before_enrolment(self) -> Plan {
        Plan { enrols: false, ..self }
    }

    /// For analysis: the plan that the user gets once they have a first token, or once their grace period is over.
    #[must_use]
    pub fn after_enrolment(mut self) -> Plan {
        if self.enrols {
            self.demands
                .replace_codes(Source::Application, self.application.codes());
        }
        for (code, waiver) in self.waived().to_vec() {
            if matches!(waiver, Waiver::Migration | Waiver::Upstream) {
                self.demands.add(Source::Application, code);
            }
        }
        self
    }
}
