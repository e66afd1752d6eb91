//! The bulk actions and their results in words.

use quorate_app::BulkAction::{self, People, Tokens};
use quorate_app::{Fate, PeopleAction, TokenAction};

use crate::pages::lists::List;
use crate::prelude::*;

pub(crate) struct Offer {
    pub(crate) action: BulkAction,
    /// Its value in the form.
    pub(crate) key: &'static str,
    pub(crate) label: Text,
    pub(super) consequence: Text,
}

pub(crate) fn offered(list: List) -> impl Iterator<Item = Offer> {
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
    all.into_iter()
        .filter(move |action| List::of(*action) == list)
        .map(offer)
}

pub(super) fn offer(action: BulkAction) -> Offer {
    let (key, label, consequence) = match action {
        People(PeopleAction::Invite) => (
            "invite",
            t("Invite"),
            t("Each person gets a registration code for a first factor, valid for a week. Mails link to the portal."),
        ),
        People(PeopleAction::Unlock) => ("unlock", t("Unlock"), t("They can enter codes again at once.")),
        People(PeopleAction::Remind) => (
            "remind",
            t("Remind"),
            t("Each person gets a new invitation by mail, valid for a week. It replaces the former one."),
        ),
        People(PeopleAction::RevokeDevices) => (
            "revoke",
            t("Revoke trusted devices"),
            t("They are asked for a code again on every device."),
        ),
        People(PeopleAction::Enable) => (
            "enable",
            t("Enable"),
            t("They can log in again, unless their directory has disabled them."),
        ),
        People(PeopleAction::Disable) => (
            "disable",
            t("Disable"),
            t("Every node rejects their logins until they are enabled again."),
        ),
        People(PeopleAction::Delete) => (
            "delete",
            t("Delete"),
            t("Their accounts and all their tokens are deleted. This cannot be undone."),
        ),
        Tokens(TokenAction::Enable) => ("enable", t("Enable"), t("Their codes are accepted again.")),
        Tokens(TokenAction::Disable) => (
            "disable",
            t("Disable"),
            t("Their codes are refused. Owners without another factor can no longer log in."),
        ),
        Tokens(TokenAction::ReturnToStock) => (
            "stock",
            t("Return to stock"),
            t("They can be assigned to others. Owners without another factor can no longer log in."),
        ),
        Tokens(TokenAction::Delete) => (
            "delete",
            t("Delete"),
            t("This cannot be undone. Owners without another factor can no longer log in."),
        ),
    };
    Offer {
        action,
        key,
        label,
        consequence,
    }
}

pub(super) fn fate(action: BulkAction, fate: Fate, is_result: bool) -> Badge {
    let skipped = |why: Text| Badge(Tone::Neutral, t("Skipped: {why}").with("why", why));
    let by_hand = |why: Text| Badge(Tone::Warning, t("Code to hand over: {why}").with("why", why));
    match fate {
        Fate::Applied if is_result => Badge(Tone::Good, t("Done")),
        Fate::Applied if action.withdraws() => Badge(Tone::Bad, offer(action).label),
        Fate::Applied => Badge(Tone::Good, offer(action).label),
        Fate::Mailed if is_result => Badge(Tone::Good, t("Mail sent")),
        Fate::Mailed => Badge(Tone::Good, t("Gets the code by mail")),
        Fate::MailUnconfirmed => by_hand(t("no gateway confirmed the mail")),
        Fate::NoAddress => by_hand(t("no mail address")),
        Fate::AddressWaiting => by_hand(t("the changed address is still waiting")),
        Fate::NoGateway => by_hand(t("no mail gateway")),
        Fate::NoPassword => by_hand(t("no password would be checked")),
        Fate::AlreadySo => skipped(t("nothing to change")),
        Fate::AlreadyInvited => skipped(t("already invited")),
        Fate::NotInvited => skipped(t("not invited")),
        Fate::NotMailable => skipped(t("cannot be invited by mail")),
        Fate::HasEnrolled => skipped(t("has or had a factor")),
        Fate::HadFactor => skipped(t("first allow enrolment on the user’s page")),
        Fate::Disabled => skipped(t("the account is disabled")),
        Fate::Own => skipped(t("your own account")),
        Fate::AboveRole => skipped(t("a higher role than yours")),
        Fate::Unverified => skipped(t("must be verified first")),
        Fate::NoDevice => skipped(t("this kind cannot be in stock")),
        Fate::NoRoom => skipped(t("too many tokens")),
        Fate::Changed => skipped(t("changed since the preview")),
        Fate::Gone => skipped(t("no longer exists")),
        Fate::Lost => skipped(t("reported lost")),
    }
}
