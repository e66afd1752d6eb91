//! Words for the records of OAuth 2.0, OpenID Connect and SAML.

use quorate_core::audit::{FederationAct, FederationEntry};

use crate::prelude::*;

pub(crate) fn title(act: FederationAct) -> Text {
    match act {
        FederationAct::TokensIssued => t("Tokens issued"),
        FederationAct::TokensRefreshed => t("Tokens refreshed"),
        FederationAct::TokensRevoked => t("Tokens revoked"),
        FederationAct::AssertionIssued => t("SAML assertion issued"),
        FederationAct::FederationRejected => t("OAuth or SAML request rejected"),
        FederationAct::DeviceAllowed => t("Device connected"),
        FederationAct::DeviceDenied => t("Device not connected"),
        FederationAct::LogoutDelivered => t("Logout delivered"),
        FederationAct::LogoutFailed => t("Logout not delivered"),
        FederationAct::MetadataChanged => t("Metadata changed"),
        FederationAct::MetadataFailed => t("Metadata not refreshed"),
        FederationAct::SigningKeyGenerated => t("First signing key generated"),
    }
}

/// The explanation and the detail, if there are any.
pub(crate) fn note(entry: &FederationEntry) -> Option<Text> {
    let detail = (!entry.detail.is_empty()).then(|| entry.detail.text());
    let parts = Vec::from_iter(
        entry
            .problem
            .map(|problem| problem.message().text())
            .into_iter()
            .chain(detail),
    );
    (!parts.is_empty()).then_some(Text::Joined(parts, " · "))
}
