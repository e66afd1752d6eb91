//! The kinds of remembered login, as lists name them.

use quorate_core::gate::RememberedKind;

use crate::prelude::*;

/// None for an ordinary session, and for the kinds that are not listed.
#[must_use]
pub fn remembered_kind(kind: RememberedKind) -> Option<Text> {
    Some(match kind {
        RememberedKind::SingleSignOn => t("Single sign-on"),
        RememberedKind::OfflineGrant => t("Offline access"),
        RememberedKind::TrustedBrowser => t("Trusted browser"),
        RememberedKind::Station | RememberedKind::TlsSession => t("Network device"),
        RememberedKind::AdvanceCode => t("Code sent in advance"),
        RememberedKind::RegistrationCode => t("Registration code"),
        RememberedKind::Challenge | RememberedKind::Approval => t("Unfinished sign-in"),
        RememberedKind::Session
        | RememberedKind::Pass
        | RememberedKind::Grant
        | RememberedKind::RepeatedAccept
        | RememberedKind::RepeatedBind
        | RememberedKind::OfflineCredential => return None,
    })
}
