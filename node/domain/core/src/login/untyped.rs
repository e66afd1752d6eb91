//! Logins that begin without anything typed: the device sends a name alone, or an empty field.
//!
//! Where the first thing to prove is a code, the user's phone is asked or a code is sent, as if the user had requested
//! it. Remote desktop gateways and some firewalls only ever log in like this.
//!
//! Caveat: where the application has no password, a name is enough to have a code sent, as it is with a keyword such as
//! `sms`. Daily limits apply. Phones are never asked like that ([`crate::plan::Plan`]).

use std::{ops::ControlFlow, sync::Arc};

use crate::{
    command::Failure,
    login::{Credential, SendCode, Step, attempt::Attempt, factor, machine, sending},
    stored::{configured::Factor, records::Token},
};

/// Begins such a login, or says why it cannot. Continues as usual with anyone who could have typed a code and left the
/// field empty.
pub(super) fn begin(attempt: Box<Attempt>, first: Factor) -> ControlFlow<Step, Box<Attempt>> {
    match address(&attempt, first) {
        Some(token) if attempt.plan.has_prompts() && sending::has_advance_code(&attempt, &token) => {
            ControlFlow::Break(machine::challenge(attempt, &[], first))
        }
        Some(token) => {
            let send = SendCode::new(attempt, Vec::new(), first, token, false).with_all_phones();
            ControlFlow::Break(Step::SendCode(send))
        }
        None if is_name_alone(&attempt) => {
            let failure = failure(&attempt, first);
            ControlFlow::Break(attempt.fail(failure))
        }
        None => ControlFlow::Continue(attempt),
    }
}

/// The phone that is asked, or the address that a code is sent to.
fn address(attempt: &Attempt, first: Factor) -> Option<Arc<Token>> {
    if attempt.user().is_none() || attempt.barred_after(&[]).is_some() {
        return None;
    }
    let any = || sending::first_address(attempt, first, &[]).filter(|_| is_name_alone(attempt));
    sending::obvious(attempt, first, &[]).or_else(any)
}

fn is_name_alone(attempt: &Attempt) -> bool {
    matches!(attempt.request.credential, Credential::Absent)
}

fn failure(attempt: &Attempt, first: Factor) -> Failure {
    match &attempt.account {
        _ if first == Factor::Password => Failure::NoPassword,
        None => Failure::UnknownUser,
        Some(account) => {
            let futile = attempt.barred_after(&[]).or_else(|| factor::missing(first, account));
            futile.unwrap_or(Failure::NoPassword)
        }
    }
}
