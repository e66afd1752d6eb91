//! Words for the settings and values in the record of a change.

use quorate_core::audit::Value;
use quorate_core::{CodeKind, Role};

use crate::prelude::*;
use crate::words;

pub(super) fn name(setting: &str) -> Text {
    Text::Joined(setting.split('.').map(word).collect(), " · ")
}

pub(super) fn value(value: &Value) -> Text {
    match value {
        Value::Text(text) => text.text(),
        Value::Labels(labels) => Text::list(labels.split(' ').map(word)),
        Value::Flag(flag) => flag.text(),
        Value::Number(number) => number.text(),
        Value::Duration(duration_ms) => exactly(*duration_ms),
        Value::Time(at_ms) => Text::Time(*at_ms),
        Value::Secret => t("Not recorded"),
    }
}

/// In each unit that it takes: if they were rounded, an old and a new duration could look the same.
fn exactly(mut left_ms: u64) -> Text {
    let mut parts = Vec::new();
    for unit_ms in [86_400_000, 3_600_000, 60_000, 1_000, 1] {
        if left_ms >= unit_ms || (unit_ms == 1 && parts.is_empty()) {
            parts.push(Text::duration(left_ms - left_ms % unit_ms));
            left_ms %= unit_ms;
        }
    }
    Text::Joined(parts, " ")
}

/// A number or the tag of a language stays as it is.
fn word(label: &str) -> Text {
    let role = || Role::of_label(label).map(words::role);
    let kind = || CodeKind::of_label(label).map(words::kind);
    match label {
        "absolute_ms" => t("Absolute limit"),
        "accent" => t("Accent colour"),
        "accept_message" => t("Message on acceptance"),
        "address" => t("Address"),
        "aliases" => t("Other names of the domain"),
        "allow" => t("May enter"),
        "allow_others" => t("All others may enter"),
        "allowed" => t("Allowed"),
        "application" => t("Application"),
        "at_once" => t("Messages at a time, from all nodes"),
        "attributes" => t("RADIUS attributes"),
        "blocked_networks" => t("Blocked networks"),
        "by_role" => t("As for the role"),
        "ca" => t("CA of the server, for TLS"),
        "challenge_message" => t("Message of a challenge"),
        "challenge_ms" => t("Time to answer a challenge"),
        "channels" => t("Channels"),
        "captcha" => t("CAPTCHA"),
        "ca_pem" => t("Trusted CAs"),
        "client" => t("Client"),
        "code_length" => t("Length of the code"),
        "connection" => t("Connection"),
        "default_language" => t("Default language"),
        "denied" => t("Not allowed"),
        "deny" => t("May not enter"),
        "device_type" => t("Type of device"),
        "digit" => t("Needs a digit"),
        "directory" => t("Directory"),
        "disabled" => t("Disabled"),
        "display_name" => t("Display name"),
        "effort" => t("Effort"),
        "domain" => t("Domain"),
        "enabled" => t("Enabled"),
        "enrol_by_ms" => t("Enrolment deadline"),
        "enrolment" => t("Enrolment during a login"),
        "exempt" => t("Exempt"),
        "expires_ms" => t("Valid until"),
        "factor" => t("Factor"),
        "geo_profile" => t("Geographic profile"),
        "gateway" => t("Gateway"),
        "groups" => t("Groups"),
        "help" => t("How to reach the helpdesk"),
        "hint" => t("Address"),
        "history" => t("Recent passwords that are barred"),
        "hotp_look_ahead" => t("HOTP look-ahead"),
        "idle_ms" => t("Idle limit"),
        "if_set" => t("Those who have a PIN"),
        "is_default" => t("Names without a domain belong to this directory"),
        "issuer" => t("Issuer"),
        "kind" => t("Kind"),
        "language" => t("Language"),
        "languages" => t("Offered languages"),
        "last" => t("Skip all later reply rules"),
        "local_domains" => t("Domains that local people may type"),
        "local_users" => t("Local people"),
        "lock_ms" => t("A lock lasts"),
        "locked_until_ms" => t("Locked until"),
        "logo" => t("Logo"),
        "lost" => t("Lost"),
        "login" => t("Login"),
        "lower" => t("Needs a lower-case letter"),
        "mail" => t("Mail address"),
        "max_age_days" => t("Days until a password expires"),
        "max_age_ms" => t("Maximum age"),
        "max_bytes" => t("Maximum size in bytes"),
        "max_code_failures" => t("Wrong codes until a lock"),
        "may_trust" | "trust" => t("May trust a browser"),
        "methods" => t("Methods to enrol"),
        "mfa" | "mfa_required" => t("Needs two factors"),
        "min_chars" => t("Minimum length"),
        "min_score_percent" => t("Lowest score, in percent"),
        "mobile" => t("Mobile number"),
        "must_change_password" => t("Must change the password"),
        "name" => t("Name"),
        "nas_identifier" => t("NAS-Identifier"),
        "networks" => t("Networks"),
        "networks_without_code" => t("Networks that need no code"),
        "networks_without_password" => t("Networks that need no password"),
        "not_common" => t("Must not be a common password"),
        "not_the_name" => t("Must not contain the person’s name"),
        "note" => t("Note"),
        "off" => t("Off"),
        "one_step" => t("Password and code in one field"),
        "own_addresses" => t("Own addresses to change"),
        "passcode_only" => t("Only the code: the device checks the password itself"),
        "passthru_until_ms" => t("The password is enough until"),
        "manager" => t("Manager"),
        "approval.manager" => t("The manager is asked"),
        "approval.group" => t("Group that is asked"),
        "approval.needed" => t("Approvals needed"),
        "approval.within_ms" => t("Time to approve"),
        "password" => t("Password"),
        "pin" => t("PIN"),
        "pin_ms" => t("The PIN is valid for"),
        "portals" => t("Portals"),
        "position" => t("Position"),
        "priority" => t("Priority"),
        "proxy" => t("Proxy"),
        "refuse" => t("Refuse the login"),
        "reject_message" => t("Message on rejection"),
        "remember_passwords_h" => t("Hours that passwords are remembered"),
        "require_factor" => t("Only people who have a factor"),
        "require_message_authenticator" => t("Require Message-Authenticator"),
        "required" => t("Required"),
        "portal" => t("Portal"),
        "return_urls" => t("Return addresses"),
        "required_groups" => t("Required groups"),
        "resets_per_address" => t("Resets per IP address and day"),
        "resets_per_user" => t("Resets per person and day"),
        "retry_timeout_ms" => t("The device repeats a request after"),
        "retry_tries" => t("Tries in total"),
        "role" => t("Role"),
        "second_code_ms" => t("Time for the second code"),
        "second_secret" => t("Second shared secret"),
        "secret" => t("Shared secret"),
        "secret_key" => t("Secret key"),
        "service_url" => t("Address of the service"),
        "site_key" => t("Site key"),
        "sends_per_prefix" => t("Messages per number prefix and day"),
        "sends_per_user" => t("Messages per person and day"),
        "sent_code_ms" => t("A sent code is valid for"),
        "separator" => t("Character between password and code"),
        "special" => t("Needs a special character"),
        "state" => t("State"),
        "step_up_ms" => t("Ask again after"),
        "subject" => t("Subject"),
        "suspended" => t("Suspended"),
        "syslog_profile" => t("Syslog profile"),
        "text" => t("Text"),
        "totp_window" => t("TOTP window"),
        "transport" => t("Protocol"),
        "trust_ms" => t("A browser is trusted for"),
        "two_step" => t("The password first, then the code"),
        "unverified" => t("Unverified"),
        "upper" => t("Needs an upper-case letter"),
        "url" => t("Address"),
        "urls" => t("Public addresses"),
        "valid_from_ms" => t("Valid from"),
        _ => role().or_else(kind).unwrap_or_else(|| label.text()),
    }
}
