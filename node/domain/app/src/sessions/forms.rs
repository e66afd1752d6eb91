//! The token in every form: it shows that the form comes from this session, and makes it take effect once.

use quorate_core::command::SpendForm;
use quorate_core::{Command, Outcome, Refusal, SpentForm};
use quorate_seal::{Aad, Field};

use super::{Session, Sessions};
use crate::limits;
use crate::ports::aad;

/// Why a form must not take effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum FormRefused {
    #[error("the form has expired, or was not shown in this session")]
    Expired,
    #[error("the form was sent before")]
    Doubled,
    #[error("no quorum: this node cannot tell whether the form was sent before")]
    NoQuorum,
}

impl Sessions {
    /// A new token for a form.
    #[must_use]
    pub fn form_token(&self, session: &Session) -> String {
        self.deps
            .seal_text(bound_to(session), &(self.now_ms(), self.deps.random_id()))
    }

    /// Checks a token without using it up, for a form that changes nothing.
    ///
    /// # Errors
    /// [`FormRefused::Expired`].
    pub fn check_form(&self, session: &Session, token: &str) -> Result<(), FormRefused> {
        self.read_form(session, token).map(drop)
    }

    /// Checks a token and uses it up, in the whole cluster.
    ///
    /// # Errors
    /// [`FormRefused`].
    pub async fn spend_form(&self, session: &Session, token: &str) -> Result<(), FormRefused> {
        let (shown_ms, id) = self.read_form(session, token)?;
        let request = self.deps.random_id();
        let command = Command::SpendForm(SpendForm {
            user: session.user.id,
            session: session.id,
            form: SpentForm { shown_ms, id, request },
        });
        let proposed = self.deps.submit(&command).await;
        match proposed.map_err(|_| FormRefused::NoQuorum)?.outcome {
            Outcome::Done { .. } => Ok(()),
            Outcome::Refused(Refusal::Spent) => Err(FormRefused::Doubled),
            _ => Err(FormRefused::Expired),
        }
    }

    /// When the form was shown, and its ID.
    fn read_form(&self, session: &Session, token: &str) -> Result<(u64, u64), FormRefused> {
        let lasts = |(shown_ms, _): &(u64, u64)| self.now_ms().saturating_sub(*shown_ms) < limits::FORM_MS;
        let opened = self.deps.open_text(bound_to(session), token);
        opened.filter(lasts).ok_or(FormRefused::Expired)
    }
}

fn bound_to(session: &Session) -> Aad {
    aad(Field::FormToken, session.id.0)
}
