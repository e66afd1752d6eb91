//! Words for the settings and values in the record of a change.

use quorate_core::audit::{Object, Value};
use quorate_core::{CodeKind, Role};
use quorate_ui::words;

use crate::frame::menu;
use crate::objects;
use crate::prelude::*;

/// A setting of a configured object needs no line in [`known`] if its form has a field of the same name.
pub(super) fn name(visit: &Visit, object: Object, setting: &str) -> Text {
    let in_form = || objects::kind(visit.menu, object.configured()?)?.label(visit, setting);
    let by_words = || Text::Joined(setting.split('.').map(word).collect(), " · ");
    let of_protocol = || crate::pages::clients::protocols::label(visit, setting);
    known(setting)
        .or_else(in_form)
        .or_else(of_protocol)
        .or_else(|| menu::setting_label(visit.menu, setting))
        .unwrap_or_else(by_words)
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
    let role = || label.parse::<Role>().ok().map(words::role);
    let kind = || label.parse::<CodeKind>().ok().map(words::kind);
    known(label).or_else(role).or_else(kind).unwrap_or_else(|| label.text())
}

fn known(label: &str) -> Option<Text> {
    Some(match label {
        "sites.local_reads" => t("Local reads"),
        "sites.preferred" => t("Preferred sites"),
        "isolation.nodes" => t("Nodes that may serve without a quorum"),
        "isolation.level" => t("Isolation level"),
        "isolation.lasts_ms" => t("Longest time in isolation"),
        "isolation.groups" => t("Groups served in isolation"),
        "absolute_ms" => t("Maximum session length"),
        "attributes" => t("Attributes"),
        "certificate_pem" => t("Certificate"),
        "client_secret" => t("Client secret"),
        "metadata" => t("FIDO metadata"),
        "metadata_number" => t("Edition"),
        "protocol" => t("Protocol"),
        "tunnel_password" => "Tunnel-Password".text(),
        "url_host" => t("Server"),
        "trip.countries" => t("Countries of the trip"),
        "trip.from_ms" => t("Start of the trip"),
        "trip.until_ms" => t("End of the trip"),
        "valid_secrets" => t("Valid secrets"),
        "accent" => t("Accent colour"),
        "accept_message" => t("Accept message"),
        "address" => t("Address"),
        "address_wait_ms" => t("Waiting period for changed addresses"),
        "default_country" => t("Default country code"),
        "address_wait_until_ms" => t("New address usable from"),
        "reminders" => t("Reminders per invitation"),
        "reminder_days" => t("Days between reminders"),
        "had_factor" => t("Has had a factor"),
        "password_enrolment" => t("Allow enrolling a first factor with only a password"),
        "allowed" => t("Allowed"),
        "application" => t("Application"),
        "by_role" => t("Role default"),
        "challenge_message" => t("Challenge message"),
        "challenge_ms" => t("Challenge timeout"),
        "channels" => t("Channels"),
        "captcha" => t("CAPTCHA"),
        "ca_pem" => t("Trusted CAs"),
        "client" => t("Client"),
        "directory_entries" => t("Directory entries"),
        "connection" => t("Connection"),
        "default_language" => t("Default language"),
        "denied" => t("Not allowed"),
        "digit" => t("Require a digit"),
        "directory" => t("Directory"),
        "disabled" => t("Disabled"),
        "display_name" => t("Display name"),
        "domain" => t("Domain"),
        "enabled" => t("Enabled"),
        "ends_ms" => t("End date"),
        "idle_ends_ms" => t("Disabled unless used by"),
        "idle_limit_ms" => t("Idle limit"),
        "enrol_by_ms" | "waves" => t("Enrolment deadline"),
        "enrol_extended_until_ms" => t("Enrolment deadline extended to"),
        "exempt" => t("Exempt"),
        "expires_ms" => t("Valid until"),
        "factor" => t("Factor"),
        "gateway" => t("Message gateway"),
        "groups" => t("Groups"),
        "hint" => t("Address"),
        "history" => t("Recent passwords that cannot be reused"),
        "hotp_look_ahead" => t("HOTP look-ahead"),
        "idle_ms" => t("Idle timeout"),
        "if_set" => t("Users who have a PIN"),
        "issuer" => t("Issuer"),
        "keep_nt_hashes" => t("Store NT hashes for MS-CHAPv2"),
        "kind" => t("Kind"),
        "language" => t("Language"),
        "languages" => t("Available languages"),
        "local_domains" => t("Domains that local users can enter"),
        "lock_ms" => t("Lockout duration"),
        "locked_until_ms" => t("Locked until"),
        "logo" => t("Logo"),
        "lost" => t("Lost"),
        "login" => t("Login"),
        "lower" => t("Require a lower-case letter"),
        "mail" => t("Email address"),
        "max_age_days" => t("Password expiry in days"),
        "max_age_ms" => t("Maximum age"),
        "max_bytes" => t("Maximum size in bytes"),
        "max_code_failures" => t("Wrong codes before lockout"),
        "may_trust" | "trust" => t("Can trust a browser"),
        "mfa" | "mfa_required" => t("Requires two factors"),
        "own_mfa_required" => t("Always requires two factors"),
        "mfa_by_default" => t("Require two factors for new users"),
        "passphrase_chars" => t("Passphrase length"),
        "min_chars" => t("Minimum length"),
        "mobile" => t("Mobile number"),
        "password_set_ms" => t("Password set"),
        "chooses_password" => t("Chooses a password at the invitation"),
        "must_change_password" => t("Must change password"),
        "name" => t("Name"),
        "client_labels" => t("Client labels"),
        "places" => t("Locations"),
        "risk_factor" => t("Extra factor"),
        "observe" => t("Observe only"),
        "enforce" => t("Enforce"),
        "networks" => t("Networks"),
        "networks_without_code" => t("Networks that require no code"),
        "networks_without_password" => t("Networks that require no password"),
        "not_common" => t("Must not be a common password"),
        "not_the_name" => t("Must not contain the user’s name"),
        "note" => t("Note"),
        "off" => t("Off"),
        "one_step" => t("Password and code in one field"),
        "passcode_only" => t("Code only (the device checks the password)"),
        "manager" => t("Manager"),
        "password" => t("Password"),
        "pin" => t("PIN"),
        "pin_ms" => t("PIN lifetime"),
        "proxy" => t("Proxy"),
        "proxy_password" => t("Proxy password"),
        "refuse" => t("Reject the login"),
        "reject_message" => t("Reject message"),
        "unique_id" => t("Unique ID"),
        "remember_passwords_h" => t("Password cache time in hours"),
        "required" => t("Required"),
        "portal" => t("Portal"),
        "resets_per_address" => t("Daily resets per IP address"),
        "resets_per_user" => t("Daily resets per user"),
        "revoked" => t("Revoked"),
        "role" => t("Role"),
        "role_mappings" => t("Role mappings"),
        "scopes" => t("Scopes"),
        "no_one" => t("No one"),
        "protect_admins" => t("Only super admins can change other admins"),
        "second_code_ms" => t("Time limit for the second code"),
        "second_secret" => t("Second shared secret"),
        "secret" => t("Shared secret"),
        "sends_per_prefix" => t("Daily messages per number prefix"),
        "sends_per_user" => t("Daily messages per user"),
        "advance_code_ms" => t("Lifetime of codes sent in advance"),
        "alert_administrators" => t("Emails to administrators"),
        "invite_at_sign_in" => t("Email an invitation to users who sign in without one"),
        "notify_users" => t("Email users about password resets and changed factors"),
        "helpdesk_contact" => t("Helpdesk contact"),
        "sent_code_ms" => t("Lifetime of sent codes"),
        "special" => t("Require a special character"),
        "state" => t("Status"),
        "step_up_ms" => t("Confirm identity after"),
        "subject" => t("Subject"),
        "suspended" => t("Suspended"),
        "text" => t("Text"),
        "totp_window" => t("TOTP window"),
        "trust_ms" => t("Trust browsers for"),
        "two_step" => t("Password first, then the code"),
        "unverified" => t("Unverified"),
        "upper" => t("Require an upper-case letter"),
        "url" => t("Address"),
        "urls" => t("Public addresses"),
        "uses_left" => t("Uses left"),
        "valid_from_ms" => t("Valid from"),
        _ => return None,
    })
}
