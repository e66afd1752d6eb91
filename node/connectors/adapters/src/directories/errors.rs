//! Translates the adapter's errors for the use cases.

use quorate_app::{DirectoryRefused, NotChanged};
use quorate_core::Failure;
use quorate_directory::{ChangeError, Denied, Failure as Trouble, PasswordRefused, Unavailable, WriteBackError};
use quorate_message::msg;

pub(super) fn refused(denied: Denied) -> DirectoryRefused {
    match denied {
        Denied::NotFound => DirectoryRefused::NotFound,
        Denied::WrongPassword | Denied::Ambiguous => DirectoryRefused::Wrong,
        Denied::Disabled => DirectoryRefused::Account(Failure::DisabledInDirectory),
        Denied::Locked => DirectoryRefused::Account(Failure::LockedInDirectory),
        Denied::Expired => DirectoryRefused::Account(Failure::ExpiredInDirectory),
        Denied::PasswordExpired | Denied::MustChangePassword => DirectoryRefused::Account(Failure::PasswordExpired),
        Denied::NotPermittedNow | Denied::NotPermittedHere => DirectoryRefused::Account(Failure::NotPermittedNow),
    }
}

/// The directory is down if every one of its `controllers` was tried and none answered. A full bulkhead, a deadline
/// that passed before the last one was tried, or a refusal does not prove that. For a name that needs a server named in
/// a referral, the directory is down while that server is.
pub(super) fn unavailable(why: &Unavailable, controllers: usize) -> DirectoryRefused {
    let said = why.to_string();
    match why {
        Unavailable::TimedOut(each) | Unavailable::Controllers(each)
            if each.len() == controllers && each.iter().all(|(_, trouble)| trouble.is_outage()) =>
        {
            DirectoryRefused::Down(said)
        }
        Unavailable::Refused(_, trouble @ (Trouble::Elsewhere { .. } | Trouble::NotFoundSoFar(_)))
            if trouble.is_outage() =>
        {
            DirectoryRefused::Down(said)
        }
        Unavailable::TimedOut(_)
        | Unavailable::Controllers(_)
        | Unavailable::Full
        | Unavailable::BrokenOff
        | Unavailable::NoMsChap
        | Unavailable::Refused(..) => DirectoryRefused::Unavailable(said),
    }
}

/// A change that timed out may have been sent; its outcome is then unknown.
fn change_unavailable(why: &Unavailable) -> NotChanged {
    let said = why.to_string();
    let was_sent = match why {
        Unavailable::TimedOut(_) => true,
        Unavailable::Refused(_, trouble) => matches!(trouble, Trouble::Unknown(_)),
        Unavailable::Controllers(each) => each.iter().any(|(_, trouble)| matches!(trouble, Trouble::Unknown(_))),
        Unavailable::Full | Unavailable::BrokenOff | Unavailable::NoMsChap => false,
    };
    match was_sent {
        true => NotChanged::Unknown(said),
        false => NotChanged::Unavailable(said),
    }
}

pub(super) fn password_not_set(error: ChangeError) -> NotChanged {
    match error {
        ChangeError::Denied(denied) => NotChanged::NotPossible(denied.to_string()),
        ChangeError::Refused(refused) => password_refused(refused),
        ChangeError::NotPrivate | ChangeError::NoRight(_) | ChangeError::NotPossible(_) => {
            NotChanged::NotPossible(error.to_string())
        }
        ChangeError::Unavailable(why) => change_unavailable(&why),
    }
}

fn password_refused(refused: PasswordRefused) -> NotChanged {
    let problem = match refused {
        PasswordRefused::WrongOld => return NotChanged::WrongOld,
        PasswordRefused::Denied(denied) => return NotChanged::NotPossible(denied.to_string()),
        PasswordRefused::TooYoung | PasswordRefused::NotAllowed => return NotChanged::NotPossible(refused.to_string()),
        PasswordRefused::TooShort => msg::is_too_short(),
        PasswordRefused::TooLong => msg::is_empty_or_too_long(),
        PasswordRefused::InHistory => msg::was_used_before(),
        PasswordRefused::TooSimple => msg::is_too_simple(),
        PasswordRefused::Policy => msg::violates_directory_policy(),
    };
    NotChanged::Refused(problem)
}

pub(super) fn contact_not_written(error: WriteBackError) -> NotChanged {
    match error {
        WriteBackError::Value(_) => NotChanged::Refused(msg::is_rejected_by_directory()),
        WriteBackError::Unavailable(why) => change_unavailable(&why),
        WriteBackError::Denied(_) | WriteBackError::NoAttribute(_) | WriteBackError::NotPossible(_) => {
            NotChanged::NotPossible(error.to_string())
        }
    }
}
