//! The kinds of templates, and what the console calls them.

use quorate_core::{Channel, TextPurpose};
use strum::IntoEnumIterator;

use crate::pages::gateways;
use crate::prelude::*;

/// A purpose on one channel.
pub(super) struct TemplateName {
    /// As in addresses, such as `email.invitation`.
    pub key: String,
    pub channel: &'static str,
    purpose: TextPurpose,
}

impl TemplateName {
    pub fn all() -> impl Iterator<Item = Self> {
        Channel::iter().flat_map(|channel| {
            TextPurpose::iter()
                .filter(move |it| it.uses(channel))
                .map(move |purpose| Self {
                    key: purpose.name_on(channel),
                    channel: channel.into_str(),
                    purpose,
                })
        })
    }

    pub fn title(&self) -> Text {
        Text::Joined(vec![gateways::channel(self.channel), self.purpose()], " · ")
    }

    pub fn purpose(&self) -> Text {
        match self.purpose {
            TextPurpose::Login => t("Login code"),
            TextPurpose::AdvanceCode => t("Code sent in advance"),
            TextPurpose::LoginLink => t("Link to confirm a login"),
            TextPurpose::Approval => t("Request to an approver"),
            TextPurpose::Invitation => t("Invitation with a link"),
            TextPurpose::InvitationCode => t("Invitation with a code"),
            TextPurpose::ResetCode => t("Code for a password reset"),
            TextPurpose::PasswordReset => t("Notice: password reset"),
            TextPurpose::FactorAdded => t("Notice: factor added"),
            TextPurpose::FactorReplaced => t("Notice: factor replaced"),
            TextPurpose::AccountEnding => t("Notice: account ends soon"),
            TextPurpose::AccountIdle => t("Notice: account is unused"),
            TextPurpose::FactorRemoved => t("Notice: factor removed"),
            TextPurpose::AddressChanged => t("Notice: address changed"),
            TextPurpose::NewPlace => t("Notice: login from a new place"),
        }
    }
}
