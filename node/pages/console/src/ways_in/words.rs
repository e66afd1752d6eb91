//! The words for the things, steps and fixes of a way in.

use quorate_api::{Strength, WayAction, WayFix, WayIn, WaySetting, WayStep, WayThing};

use crate::prelude::*;

pub(crate) fn role(way: &WayIn) -> Text {
    quorate_ui::words::role(crate::api::core_role(way.role))
}

pub(crate) fn things(way: &WayIn) -> Vec<Text> {
    let things = way.things.iter().map(|thing| match thing {
        WayThing::Password => t("Password"),
        WayThing::Mailbox => t("Mailbox"),
        WayThing::PhoneNumber => t("Phone number"),
        WayThing::TrustedBrowser => t("Trusted browser"),
        WayThing::Network => t("Network"),
        WayThing::HelpdeskRole => t("Helpdesk role"),
        WayThing::Token => t("Token"),
        WayThing::Passkey => t("Passkey"),
        WayThing::Pin => t("PIN"),
        WayThing::Approval => t("Approval"),
        WayThing::Certificate => t("Certificate"),
        WayThing::AdminRole => t("Admin role"),
        WayThing::MappedGroup => t("Control of a mapped group"),
        WayThing::Session => t("Stolen session"),
        WayThing::RefreshToken => t("Stolen refresh token"),
        WayThing::TlsSession => t("Stolen TLS session"),
        WayThing::ObservedBind => t("Observed LDAP bind"),
        WayThing::OfflineCredential => t("Stolen offline credential"),
        WayThing::UsedCode => t("Code that was just used"),
        WayThing::RevokedCredentials => t("Recently revoked credentials"),
    });
    match way.things.is_empty() {
        true => vec![t("Only a user name")],
        false => things.collect(),
    }
}

pub(crate) fn step(step: &WayStep) -> Text {
    let action = match step.action {
        WayAction::LogIn => t("Log in to {name}"),
        WayAction::Enrol => t("Enrol a factor at {name}"),
        WayAction::Reset if step.chooses_password() => t("Choose the first password"),
        WayAction::Reset => t("Reset the password at {name}"),
        WayAction::GiveTemporaryCode => t("Issue a temporary code"),
        WayAction::Invite if step.fix.is_none() => t("Wait for an emailed invitation"),
        WayAction::Invite => t("Issue an invitation"),
        WayAction::ReplaceToken => t("Replace a token"),
        WayAction::JoinGroup => t("Get a role from the mapping {name}"),
        WayAction::Administer => t("Change credentials or settings"),
    };
    let action = action.with("name", name(step.at.as_deref().unwrap_or_default()));
    let source = Vec::from_iter(step.network.iter().chain(&step.place));
    match source.is_empty() {
        false => t("{step} from {network}")
            .with("step", action)
            .with("network", Text::list(source)),
        true => action,
    }
}

/// In a preview, an object that does not exist yet has only its ID.
pub(crate) fn name(shown: &str) -> Text {
    let is_id = shown
        .split_once('-')
        .is_some_and(|(_, digits)| digits.len() == 16 && u64::from_str_radix(digits, 16).is_ok());
    if is_id { t("what you are adding") } else { shown.text() }
}

/// What the client is told after a step-up.
pub(crate) fn result(way: &WayIn) -> Option<Text> {
    match way.requested? {
        Strength::SingleFactor => None,
        Strength::MultiFactor => Some(t("Counts as MFA")),
        Strength::PhishingResistant => Some(t("Counts as phishing-resistant MFA")),
    }
}

/// A link to the page that has the setting.
pub(crate) fn fix(fix: &WayFix) -> Link {
    let (label, page) = match fix.setting {
        WaySetting::Factors => (t("Require stronger factors in {name}"), "/applications/"),
        WaySetting::Migration => (t("End the grace period of {name}"), "/applications/"),
        WaySetting::Trust => (t("Ignore trusted browsers in {name}"), "/applications/"),
        WaySetting::TrustedNetworks => (t("Remove the trusted networks of {name}"), "/clients/"),
        WaySetting::RememberedStations => (t("Stop recognising devices by address at {name}"), "/clients/"),
        WaySetting::CertificateAlone => (t("Require more than a certificate at {name}"), "/clients/"),
        WaySetting::ExemptDns => (t("Review the exempt DNs of {name}"), "/clients/"),
        WaySetting::ProxiedRealms => (t("Review the proxied realms of {name}"), "/clients/"),
        WaySetting::Computers => (t("Review the logins of computers at {name}"), "/clients/"),
        WaySetting::MacBypass => (t("Review the listed MAC addresses of {name}"), "/clients/"),
        WaySetting::Isolation => (t("Shorten or turn off isolation for {name}"), "/clients/"),
        WaySetting::IsolationLevel => (t("Use isolation level 1 for {name}"), "/clients/"),
        WaySetting::Rule => (t("Change the rule {name}"), "/rules/"),
        WaySetting::PasswordEnrolment if fix.id.is_some() => (t("Stop enrolling first tokens at {name}"), "/clients/"),
        WaySetting::PasswordEnrolment => (t("Require an invitation to enrol"), "/policy"),
        WaySetting::RequireFactor => (t("Require a factor for resets at {name}"), "/reset-profiles/"),
        WaySetting::ResetProfile => (t("Disable the reset profile {name}"), "/reset-profiles/"),
        WaySetting::HelpdeskRole => (t("Review who has the helpdesk role"), "/people?role=helpdesk"),
        WaySetting::RoleMapping => (t("Review the role mapping {name}"), "/role-mappings/"),
        WaySetting::AdminRole => (t("Review who has the admin role"), "/people?role=admin"),
    };
    let id = fix.id.as_deref().unwrap_or_default();
    Link::new(label.with("name", &fix.name), format!("{page}{id}"))
}
