//! The bulk actions and their results in words.

use quorate_app::BulkAction::{self, People, Tokens};
use quorate_app::{RowOutcome, TokenAction, UserAction};

use super::List;
use crate::prelude::*;

pub(crate) fn offered(list: List) -> impl Iterator<Item = BulkAction> {
    let all = [
        People(UserAction::Invite),
        People(UserAction::Remind),
        People(UserAction::Unlock),
        People(UserAction::RevokeDevices),
        People(UserAction::Enable),
        People(UserAction::Disable),
        People(UserAction::Delete),
        Tokens(TokenAction::Enable),
        Tokens(TokenAction::Disable),
        Tokens(TokenAction::ReturnToStock),
        Tokens(TokenAction::Delete),
    ];
    all.into_iter().filter(move |action| List::of(*action) == list)
}

/// The value of an action in the form, and its label.
pub(crate) fn name(action: BulkAction) -> (&'static str, Text) {
    match action {
        People(UserAction::Invite) => ("invite", t("Invite")),
        People(UserAction::Remind) => ("remind", t("Remind")),
        People(UserAction::Unlock) => ("unlock", t("Unlock")),
        People(UserAction::RevokeDevices) => ("revoke", t("Revoke trusted browsers")),
        People(UserAction::Enable) | Tokens(TokenAction::Enable) => ("enable", t("Enable")),
        People(UserAction::Disable) | Tokens(TokenAction::Disable) => ("disable", t("Disable")),
        People(UserAction::Delete) | Tokens(TokenAction::Delete) => ("delete", t("Delete")),
        Tokens(TokenAction::ReturnToStock) => ("stock", t("Unassign")),
    }
}

pub(crate) fn consequence(action: BulkAction) -> Text {
    match action {
        People(UserAction::Invite) => {
            t("Each user gets a registration code for a first factor, valid for a week. Emails link to the portal.")
        }
        People(UserAction::Remind) => {
            t("Each user gets a new email invitation, valid for a week. It replaces the previous one.")
        }
        People(UserAction::Unlock) => t("These users can enter codes again immediately."),
        People(UserAction::RevokeDevices) => t("These users must enter a code again in every browser."),
        People(UserAction::Enable) => t("These users can log in again, unless they are disabled in their directory."),
        People(UserAction::Disable) => t("These users cannot log in on any node until they are enabled again."),
        People(UserAction::Delete) => t("These accounts and all their tokens will be deleted. This cannot be undone."),
        Tokens(TokenAction::Enable) => t("Codes from these tokens will be accepted again."),
        Tokens(TokenAction::Disable) => {
            t("Codes from these tokens will be rejected. Owners without another factor cannot log in.")
        }
        Tokens(TokenAction::ReturnToStock) => {
            t("These tokens can be reassigned. Owners without another factor can no longer log in.")
        }
        Tokens(TokenAction::Delete) => t("This cannot be undone. Owners without another factor can no longer log in."),
    }
}

pub(crate) fn fate(action: BulkAction, fate: RowOutcome, is_result: bool) -> Badge {
    let skipped = |why: Text| Badge(Tone::Neutral, t("Skipped: {why}").with("why", why));
    let by_hand = |why: Text| Badge(Tone::Warning, t("Give the code to the user: {why}").with("why", why));
    match fate {
        RowOutcome::Applied if is_result => Badge(Tone::Good, t("Done")),
        RowOutcome::Applied if action.withdraws() => Badge(Tone::Bad, name(action).1),
        RowOutcome::Applied => Badge(Tone::Good, name(action).1),
        RowOutcome::Mailed if is_result => Badge(Tone::Good, t("Email sent")),
        RowOutcome::Mailed => Badge(Tone::Good, t("Code will be emailed")),
        RowOutcome::Queued => Badge(Tone::Neutral, t("Email queued")),
        RowOutcome::MailUnconfirmed => by_hand(t("no message gateway confirmed the email")),
        RowOutcome::NoAddress => by_hand(t("no email address")),
        RowOutcome::AddressWaiting => by_hand(t("the new address is in its waiting period")),
        RowOutcome::ResetByEmail => by_hand(t("the password was reset by email alone")),
        RowOutcome::NoGateway => by_hand(t("no message gateway for email")),
        RowOutcome::NoPassword => by_hand(t("no password would be checked")),
        RowOutcome::HasPin => by_hand(t("the user must enter a PIN before it")),
        RowOutcome::NowhereToEnrol => skipped(t("no portal lets this user enrol")),
        RowOutcome::AlreadySo => skipped(t("nothing to change")),
        RowOutcome::AlreadyInvited => skipped(t("already invited")),
        RowOutcome::NotInvited => skipped(t("not invited")),
        RowOutcome::NotMailable => skipped(t("cannot be invited by email")),
        RowOutcome::HasEnrolled => skipped(t("already has or had a factor")),
        RowOutcome::HadFactor => skipped(t("allow enrolment on the user’s page first")),
        RowOutcome::Disabled => skipped(t("the account is disabled")),
        RowOutcome::Own => skipped(t("your own account")),
        RowOutcome::AboveRole => skipped(t("has a higher role than yours")),
        RowOutcome::OwnApprover => skipped(t("approves your own logins; ask another admin")),
        RowOutcome::ProtectedAdmin => skipped(t("only a super admin can change another admin")),
        RowOutcome::Unverified => skipped(t("must be verified first")),
        RowOutcome::NoDevice => skipped(t("this kind of token must have an owner")),
        RowOutcome::NoRoom => skipped(t("too many tokens")),
        RowOutcome::Changed => skipped(t("changed since the preview")),
        RowOutcome::Gone => skipped(t("no longer exists")),
        RowOutcome::Ended => skipped(t("the end date has passed")),
        RowOutcome::Lost => skipped(t("reported lost")),
    }
}
