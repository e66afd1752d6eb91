//! What a sign-in says when it fails. The exact reason is only in the audit log, because a page must not tell strangers
//! which users exist or which factor was correct.

use quorate_app::{SignedIn, Silence};
use quorate_core::Reason;
use quorate_core::login::{ChallengeKind, CodeAsked};

use crate::pages::trouble;
use crate::prelude::*;

const NOT_ACCEPTED: Text = t("The code was not accepted.");

/// Only for a user who has proven the password.
pub(super) fn no_totp_in_isolation() -> Notice {
    Notice::warning(t(
        "This site is cut off, so codes from authenticator apps do not work now.",
    ))
    .part(t("Use another sign-in method, or contact your helpdesk."))
}

pub(super) fn expired() -> Notice {
    Notice::warning(t("This sign-in has expired. Start again."))
}

pub(super) fn unsent() -> Notice {
    Notice::bad(t("The message could not be sent."))
        .part(t("Choose another method, or ask your helpdesk for a temporary code."))
}

pub(super) fn passkey_rejected() -> Notice {
    Notice::bad(t(
        "The passkey was not accepted. Try again, or use another sign-in method.",
    ))
}

/// The reason that a page may act on. To someone who may be guessing, an unconfirmed password looks like a wrong one.
pub(super) fn visible_reason(reason: Reason, may_be_guess: bool) -> Reason {
    match reason {
        Reason::UnconfirmedCredential if may_be_guess => Reason::WrongPassword,
        _ => reason,
    }
}

/// `is_known` says that no code is sent for a name alone, so a word about sending gives no name away.
pub fn rejected(browser: &Browser, reason: Reason, asked: Option<&ChallengeKind>, is_known: bool) -> Notice {
    if let Some(notice) = super::waiting::rejected(reason) {
        return notice;
    }
    match (reason, asked) {
        (Reason::UnconfirmedCredential, _) => Notice::bad(t(
            "An administrator must confirm your sign-in methods for your role first.",
        )),
        (Reason::SelfEnrolled, _) if asked.is_some() || browser.form.has("passkey") => Notice::bad(t(
            "This sign-in method is not enough here. Ask your helpdesk for a temporary code to add a new one.",
        )),
        _ if browser.form.has("passkey") => passkey_rejected(),
        (Reason::ConversationExpired | Reason::ConversationSpent, _) => expired(),
        (Reason::PhoneDenied | Reason::PhoneSilent, _) => Notice::bad(t("The sign-in was not approved on your phone.")),
        (Reason::PhoneQuiet, _) => Notice::bad(t(
            "Too many requests were sent to your phone. Use a code, or try again in 15 minutes.",
        )),
        (Reason::SendLimit, _) if is_known => Notice::bad(t("No more messages can be sent to you for now."))
            .part(t("Try again later, or ask your helpdesk for a temporary code.")),
        (_, Some(ChallengeKind::Code(_) | ChallengeKind::FirstCode { .. })) => Notice::bad(NOT_ACCEPTED).part(t(
            "Sign in again. After too many incorrect codes, you have to wait or ask your helpdesk.",
        )),
        _ => Notice::bad(t("The sign-in failed.")).part(match browser.portal {
            _ if browser.form.has("password") => {
                t("Check your name, code and password, and try again. Each code works only once.")
            }
            Some(_) => t("Check your name and password. If they are correct, your helpdesk can look up the reason."),
            None => t("Check what you entered. If it is correct, an administrator can look up the reason."),
        }),
    }
}

/// Above the field in which the user can try again. It is the same for every reason.
pub(super) fn wrong_code(browser: &Browser, asked: &ChallengeKind) -> Notice {
    Notice::bad(NOT_ACCEPTED).part(match asked {
        ChallengeKind::RegistrationCode | ChallengeKind::Code(CodeAsked { sent_to: Some(_), .. }) => {
            t("Check the code in the most recent message, and enter it again.")
        }
        // The time helps only in the zone of its reader.
        ChallengeKind::Code(code) if code.takes_two_codes && browser.cookie("zone").is_some() => {
            t("Each code works only once. It is now {time}. If your phone shows a different time, open “My codes do not work”.")
                .with("time", Text::Clock(browser.reader.now_ms))
        }
        _ => t("Each code works only once. Use the next code, and check your phone’s clock."),
    })
}

/// For a login by single sign-on that was rejected before the user entered anything.
pub(super) fn sso_rejected(reason: Reason) -> Notice {
    super::waiting::rejected(reason).unwrap_or_else(|| {
        Notice::bad(t(
            "You cannot sign in to this app right now. Your helpdesk can look up the reason.",
        ))
    })
}

pub fn unanswered(browser: &Browser, silence: Silence) -> Notice {
    Notice::bad(match silence {
        _ if browser.portal.is_some() => {
            t("We cannot verify this right now because of a problem on our side. Try again shortly.")
        }
        Silence::Directory => t("Your directory is not responding. Try again later, or use a local account."),
        Silence::Clock => t("This node’s clock is wrong. Use another node."),
        Silence::NoQuorum | Silence::Unknown => trouble::sentence(&ProblemKind::NoQuorum.into()),
        Silence::DiskFull => trouble::sentence(&quorate_app::AdminError::DiskFull.into()),
        Silence::Overloaded | Silence::Late | Silence::Restless | Silence::Phone => {
            trouble::sentence(&ProblemKind::Overloaded.into())
        }
        Silence::Sealed | Silence::Refused | Silence::LogTime | Silence::Upstream => {
            trouble::sentence(&ProblemKind::Internal.into())
        }
    })
}

/// What else a sign-in has done, or could not do.
pub(super) fn news(services: &Services, browser: &Browser, done: &SignedIn) -> Option<Text> {
    let ahead_s = services.sessions.clock_ahead_s(&done.session);
    if let Some(ahead_s) = ahead_s.filter(|ahead_s| browser.form.has("next_code") && ahead_s.abs() >= 60) {
        let sentence = match ahead_s > 0 {
            true => t("Your phone’s clock is about {duration} fast. We adjusted for this, so your codes work again."),
            false => t("Your phone’s clock is about {duration} slow. We adjusted for this, so your codes work again."),
        };
        let minutes = u64::from(ahead_s.unsigned_abs() / 60);
        return Some(sentence.with("duration", Text::duration(minutes * 60_000)));
    }
    let sentence =
        t("You are signed in. This browser could not be trusted, so you will be asked for a code next time.");
    (browser.form.has("trust") && done.trusted.is_none()).then_some(sentence)
}

#[cfg(test)]
mod tests {
    use super::{Reason, visible_reason};

    #[test]
    fn a_guess_cannot_tell_an_unconfirmed_password_from_a_wrong_one() {
        let reasons = [Reason::UnconfirmedCredential, Reason::WrongPassword];
        assert_eq!(reasons.map(|it| visible_reason(it, true)), [Reason::WrongPassword; 2]);
        assert_eq!(reasons.map(|it| visible_reason(it, false)), reasons);
    }
}
