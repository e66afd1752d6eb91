//! The policy.

use quorate_api::{ChangePolicy, LocalDomain, Nothing, Pins, Policy, Previewed, Safeguard};
use quorate_app::{Draft, FieldErrors};
use quorate_message::msg;

use super::configured::{set, set_or_remove};
use super::mirror::Mirror;
use super::{lockouts, password_rules};
use crate::call::{Answer, Call, Reply};
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<Policy> {
    Ok(reply(&call.site, call.site.replica.state().policy()))
}

pub(crate) async fn change(call: Call<ChangePolicy>) -> Answer<Previewed<Policy>> {
    let options = lockouts::options(&call, Safeguard::LockoutCheck)?;
    let settings = call.site.administrator.settings.with_options(options);
    let mut draft = Draft::from(call.site.replica.state().policy().clone());
    read(call.body, &mut draft);
    // Omitted fields were filled in from the current revision, so the change is always conditional on it.
    let expected = call.expected.or(Some(draft.settings.revision));
    let changed = settings.set_policy(call.actor, expected, draft).await;
    lockouts::reply(&call.site, call.actor, changed, |policy| reply(&call.site, &policy))
}

fn read(asked: ChangePolicy, Draft { settings, errors }: &mut Draft<quorate_core::Policy>) {
    set(&mut settings.max_code_failures, asked.max_code_failures);
    set(&mut settings.lock_ms, asked.lock_ms);
    set(&mut settings.totp_window, asked.totp_window);
    set(&mut settings.challenge_ms, asked.challenge_ms);
    set(&mut settings.hotp_look_ahead, asked.hotp_look_ahead);
    set(&mut settings.sent_code_ms, asked.sent_code_ms);
    set(&mut settings.sends_per_user, asked.sends_per_user);
    set(&mut settings.sends_per_prefix, asked.sends_per_prefix);
    set(&mut settings.pins, asked.pins.map(Pins::internal));
    set(&mut settings.keeps_nt_hashes, asked.keep_nt_hashes);
    set_or_remove(&mut settings.issuer, asked.issuer);
    set(&mut settings.invites_at_sign_in, asked.invite_at_sign_in);
    settings.password_enrolment = asked.password_enrolment.or(settings.password_enrolment);
    settings.protects_admins = asked.protect_admins.or(settings.protects_admins);
    let wait_ms = asked.address_wait_ms.or(settings.address_wait_ms);
    settings.address_wait_ms = wait_ms.filter(|wait_ms| *wait_ms > 0);
    settings.idle_limit_ms = asked.idle_limit_ms.or(settings.idle_limit_ms).filter(|ms| *ms > 0);
    let mut reminders = settings.reminders.unwrap_or_default();
    set(&mut reminders.count, asked.reminders);
    set(&mut reminders.interval_days, asked.reminder_days);
    settings.reminders = Some(reminders).filter(|it| *it != quorate_core::Reminders::default());
    settings.advance_code_ms = asked.advance_code_ms.or(settings.advance_code_ms).filter(|ms| *ms > 0);
    set(
        &mut settings.mutes_notices,
        asked.notify_users.map(|notifies| !notifies),
    );
    set(
        &mut settings.mutes_alerts,
        asked.alert_administrators.map(|alerts| !alerts),
    );
    if let Some(asked) = asked.passwords {
        password_rules::change(&mut settings.passwords, asked);
    }
    if let Some(typed) = asked.local_domain {
        settings.local_domains = errors.read_domains("local_domain.aliases", &typed.aliases).into();
    }
    if let Some(typed) = asked.default_country {
        settings.default_country = read_country(errors, &typed);
    }
}

fn read_country(errors: &mut FieldErrors, typed: &str) -> Option<u16> {
    let code = quorate_address::country_code(typed).and_then(|code| code.parse().ok());
    if code.is_none() && !typed.is_empty() {
        errors.add("default_country", msg::is_not_a_country_code(), msg::use_country_code());
    }
    code
}

fn reply(site: &Site, policy: &quorate_core::Policy) -> Reply<Policy> {
    let mut shown = shape(policy);
    shown.has_unprotected_admins = site.replica.state().has_unprotected_admins();
    if policy.issuer.is_none() {
        shown.issuer = site.replica.state().appearance().issuer();
    }
    Reply::revised(shown, policy.revision.0)
}

/// A policy as the API shows it.
#[must_use]
pub fn shape(policy: &quorate_core::Policy) -> Policy {
    Policy {
        max_code_failures: policy.max_code_failures,
        lock_ms: policy.lock_ms,
        totp_window: policy.totp_window,
        challenge_ms: policy.challenge_ms,
        hotp_look_ahead: policy.hotp_look_ahead,
        sent_code_ms: policy.sent_code_ms,
        sends_per_user: policy.sends_per_user,
        pins: Pins::from_internal(policy.pins),
        sends_per_prefix: policy.sends_per_prefix,
        local_domain: LocalDomain {
            aliases: policy.local_domains.iter().map(ToOwned::to_owned).collect(),
        },
        passwords: password_rules::shape(&policy.passwords),
        issuer: policy
            .issuer
            .as_deref()
            .unwrap_or(quorate_core::Policy::ISSUER)
            .to_owned(),
        password_enrolment: policy.password_enrolment,
        protect_admins: policy.protects_admins,
        has_unprotected_admins: false,
        address_wait_ms: policy.address_wait_ms,
        idle_limit_ms: policy.idle_limit_ms,
        default_country: policy.default_country.map(|code| code.to_string()),
        keep_nt_hashes: policy.keeps_nt_hashes,
        advance_code_ms: policy.advance_code_ms,
        invite_at_sign_in: policy.invites_at_sign_in,
        notify_users: !policy.mutes_notices,
        alert_administrators: !policy.mutes_alerts,
        reminders: policy.reminders.unwrap_or_default().count,
        reminder_days: policy.reminders.unwrap_or_default().interval_days,
        revision: policy.revision.0,
    }
}
