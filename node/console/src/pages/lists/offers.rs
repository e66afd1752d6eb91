//! The bulk actions and their results in words.

use quorate_app::BulkAction::{self, People, Tokens};
use quorate_app::{Fate, PeopleAction, TokenAction};

use super::List;
use crate::prelude::*;

pub(crate) fn offered(list: List) -> impl Iterator<Item = BulkAction> {
    let all = [
        People(PeopleAction::Invite),
        People(PeopleAction::Remind),
        People(PeopleAction::Unlock),
        People(PeopleAction::RevokeDevices),
        People(PeopleAction::Enable),
        People(PeopleAction::Disable),
        People(PeopleAction::Delete),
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
        People(PeopleAction::Invite) => ("invite", t("Invite")),
        People(PeopleAction::Remind) => ("remind", t("Remind")),
        People(PeopleAction::Unlock) => ("unlock", t("Unlock")),
        People(PeopleAction::RevokeDevices) => ("revoke", t("Revoke trusted browsers")),
        People(PeopleAction::Enable) | Tokens(TokenAction::Enable) => ("enable", t("Enable")),
        People(PeopleAction::Disable) | Tokens(TokenAction::Disable) => ("disable", t("Disable")),
        People(PeopleAction::Delete) | Tokens(TokenAction::Delete) => ("delete", t("Delete")),
        Tokens(TokenAction::ReturnToStock) => ("stock", t("Unassign")),
    }
}

pub(crate) fn consequence(action: BulkAction) -> Text {
    match action {
        People(PeopleAction::Invite) => {
            t("Each user gets a registration code for a first factor, valid for a week. Emails link to the portal.")
        }
        People(PeopleAction::Remind) => {
            t("Each user gets a new email invitation, valid for a week. It replaces the previous one.")
        }
        People(PeopleAction::Unlock) => t("These users can enter codes again immediately."),
        People(PeopleAction::RevokeDevices) => t("These users must enter a code again in every browser."),
        People(PeopleAction::Enable) => t("These users can log in again, unless they are disabled in their directory."),
        People(PeopleAction::Disable) => t("These users cannot log in on any node until they are enabled again."),
        People(PeopleAction::Delete) => {
            t("These accounts and all their tokens will be deleted. This cannot be undone.")
        }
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

pub(crate) fn fate(action: BulkAction, fate: Fate, is_result: bool) -> Badge {
    let skipped = |why: Text| Badge(Tone::Neutral, t("Skipped: {why}").with("why", why));
    let by_hand = |why: Text| Badge(Tone::Warning, t("Give the code to the user: {why}").with("why", why));
    match fate {
        Fate::Applied if is_result => Badge(Tone::Good, t("Done")),
        Fate::Applied if action.withdraws() => Badge(Tone::Bad, name(action).1),
        Fate::Applied => Badge(Tone::Good, name(action).1),
        Fate::Mailed if is_result => Badge(Tone::Good, t("Email sent")),
        Fate::Mailed => Badge(Tone::Good, t("Code will be emailed")),
        Fate::MailUnconfirmed => by_hand(t("no message gateway confirmed the email")),
        Fate::NoAddress => by_hand(t("no email address")),
        Fate::AddressWaiting => by_hand(t("the new address is in its waiting period")),
        Fate::NoGateway => by_hand(t("no message gateway for email")),
        Fate::NoPassword => by_hand(t("no password would be checked")),
        Fate::AlreadySo => skipped(t("nothing to change")),
        Fate::AlreadyInvited => skipped(t("already invited")),
        Fate::NotInvited => skipped(t("not invited")),
        Fate::NotMailable => skipped(t("cannot be invited by email")),
        Fate::HasEnrolled => skipped(t("already has or had a factor")),
        Fate::HadFactor => skipped(t("allow enrolment on the user’s page first")),
        Fate::Disabled => skipped(t("the account is disabled")),
        Fate::Own => skipped(t("your own account")),
        Fate::AboveRole => skipped(t("has a higher role than yours")),
        Fate::Unverified => skipped(t("must be verified first")),
        Fate::NoDevice => skipped(t("this kind of token must have an owner")),
        Fate::NoRoom => skipped(t("too many tokens")),
        Fate::Changed => skipped(t("changed since the preview")),
        Fate::Gone => skipped(t("no longer exists")),
        Fate::Lost => skipped(t("reported lost")),
    }
}
