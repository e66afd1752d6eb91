//! The values of objects, as the audit compares them before and after a change. Configured objects list theirs in
//! their own files.
//!
//! Settings are destructured without `..`, so that a new setting does not compile until it is listed.

use std::{borrow::Cow, fmt::Display};

use strum::IntoEnumIterator;

use crate::{
    audit::{Object, Value},
    stored::{
        configured::{Configured, ConfiguredRecord, ReplyTexts, Settings, configured_object},
        records::*,
        state::State,
    },
    values::{
        ids::{Sealed, UserId},
        level::LevelRule,
    },
};

/// The setting for the ID of a user's entry in the directory.
pub(super) const UNIQUE_ID: &str = "directory.unique_id";

/// All settings of one object; none if it does not exist.
#[derive(Default)]
pub(crate) struct Values(Vec<(Setting, Option<Held>)>);

type Setting = Cow<'static, str>;

/// A value while it is compared.
#[derive(PartialEq)]
pub(crate) enum Held {
    Open(Value),
    /// Never enters a record, not even sealed.
    Hidden(Sealed),
}

impl Held {
    pub(super) fn recorded(&self) -> Value {
        match self {
            Held::Open(value) => value.clone(),
            Held::Hidden(_) => Value::Secret,
        }
    }
}

impl Values {
    pub(super) fn of(state: &State, object: Object) -> Values {
        let mut values = Values::default();
        values.object(state, object);
        values
    }

    pub(super) fn settings(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|(setting, _)| &**setting)
    }

    pub(super) fn find(&self, wanted: &str) -> Option<&Held> {
        self.0.iter().find(|(setting, _)| setting == wanted)?.1.as_ref()
    }

    pub(crate) fn put(&mut self, setting: impl Into<Setting>, value: Option<Held>) {
        self.0.push((setting.into(), value));
    }

    fn object(&mut self, state: &State, object: Object) -> Option<()> {
        match object {
            Object::User(id) => self.user(state, state.user(id)?),
            Object::Token(id) => self.token(state, state.token(id)?),
            configured_object!() => {
                state.record(object)?.audit_values(state, self);
                let entries = ConfiguredRecord::find(object, state)?.into_entries();
                if !entries.is_empty() {
                    self.put("directory_entries", text(entries.join("; ")));
                }
            }
            Object::Policy => {
                self.policy(state.policy());
                self.console(state, state.console());
            }
            Object::Configuration | Object::Audit => {}
            Object::Appearance => self.appearance(state.appearance()),
            Object::ClusterSettings => self.cluster_settings(state.cluster_settings()),
            Object::Texts => self.texts(state),
            Object::ApiToken(id) => {
                let token = state.api_token(id)?;
                let role = token.role.into_str();
                self.put("role", labels([if token.metrics { "metrics" } else { role }]));
                self.scopes(state, token.scopes.as_deref());
                self.put("ends_ms", token.ends_ms.and_then(time));
                self.put("client", list(token.client.map(|id| name_or_id(state, id))));
            }
            Object::Machine(id) => self.put("revoked", flag(state.machine(id)?.revoked)),
            Object::MachineToken(id) => {
                let token = state.machine_token(id)?;
                self.put("client", text(name_or_id(state, token.client)));
                self.put("expires_ms", time(token.expires_ms));
                self.put("uses_left", number(token.uses_left));
            }
            Object::Retention => {
                self.put("max_age_ms", state.retention().max_age_ms.and_then(duration));
                self.put("max_bytes", state.retention().max_bytes.and_then(number));
            }
            Object::Device(id, _) => self.put("name", text(&state.device(id)?.name)),
        }
        Some(())
    }

    fn user(&mut self, state: &State, user: &User) {
        self.put("name", text(&user.name));
        self.put("display_name", text(&user.display_name));
        self.put("enabled", flag(user.enabled));
        self.put("ends_ms", user.ends_ms.and_then(time));
        self.put("idle_ends_ms", user.announced_idle_end_ms.and_then(time));
        self.put("role", labels([user.role.into_str()]));
        self.scopes(state, user.scopes.as_deref());
        self.put("role_mappings", list(state.role_sources(user)));
        self.put("mfa", labels([user.mfa.into_str()]));
        // A mapped role may require MFA by itself, so `mfa` does not show that the requirement will outlast the role.
        let is_own = user.mapped_role.as_ref().is_some_and(|it| it.own_mfa == Mfa::Required);
        if is_own && state.level().has(LevelRule::KeptRestrictions) {
            self.put("own_mfa_required", flag(true));
        }
        self.put("trust", labels([user.trust.into_str()]));
        self.put("password", user.password.as_ref().and_then(secret));
        self.put("must_change_password", flag(user.must_change_password));
        self.put("chooses_password", user.chooses_password.and_then(flag));
        self.put("pin", user.pin.as_ref().and_then(|pin| secret(&pin.verifier)));
        self.put("locked_until_ms", user.locked_until_ms.and_then(time));
        if let Some(trip) = state.risk().history(user.id).and_then(|it| it.trip.as_ref()) {
            self.put("trip.countries", list(&trip.countries));
            self.put("trip.from_ms", time(trip.from_ms));
            self.put("trip.until_ms", time(trip.until_ms));
        }
        self.put(
            "password_reset_by",
            user.password_reset_by.and_then(|it| labels([it.into_str()])),
        );
        self.put("had_factor", user.had_factor.then_some(true).and_then(flag));
        self.put("address_wait_until_ms", user.address_wait_until_ms.and_then(time));
        if let Some(local) = &user.local {
            self.put("groups", list(&local.groups));
            self.put("language", text(&local.language));
            self.put("attributes", list(&local.attributes));
            // A restore repeats only the dates that shorten a grace period, so a record must tell the two apart.
            let deadline = match local.enrol_by_extends {
                true => "enrol_extended_until_ms",
                false => "enrol_by_ms",
            };
            self.put(deadline, local.enrol_by_ms.and_then(time));
            self.put("manager", list(user.local_manager(state).map(|manager| &manager.name)));
        }
        if let Some(origin) = &user.origin {
            self.put(UNIQUE_ID, text(&origin.unique_id));
            self.put("directory.enabled", flag(origin.active));
            self.put("directory.groups", list(&origin.groups));
            self.put("directory.language", text(&origin.language));
            let stamp = origin.password.unwrap_or_default();
            self.put(
                "directory.password_set_ms",
                time(stamp.set_ms).filter(|_| stamp.set_ms > 0),
            );
            self.put(
                "directory.must_change_password",
                flag(true).filter(|_| stamp.must_change),
            );
            // Addresses would stay in every export, long after their owner has left.
            self.put("directory.mail", hidden(&origin.mail));
            self.put("directory.mobile", hidden(&origin.mobile));
            self.put(
                "directory.attributes",
                origin.attributes.as_ref().and_then(|all| hidden(&all.to_string())),
            );
        }
    }

    fn token(&mut self, state: &State, token: &Token) {
        self.put("name", text(&token.name));
        self.put("kind", labels([token.kind.code_kind().into_str()]));
        self.put("user", list(state.user(token.user).map(|user| &user.name)));
        self.put("state", labels([token.standing.into_str()]));
        self.put("hint", text(&token.hint));
        self.put("valid_from_ms", token.valid_from_ms.and_then(time));
        self.put("expires_ms", token.expires_ms.and_then(time));
    }

    pub(crate) fn replies(&mut self, replies: &ReplyTexts) {
        let ReplyTexts {
            accept,
            reject,
            challenge,
        } = replies;
        self.put("accept_message", list(accept));
        self.put("reject_message", list(reject));
        self.put("challenge_message", list(challenge));
    }

    pub(crate) fn connection(&mut self, adapter: &Sealed, outline: Option<&Outline>) {
        self.put("connection", secret(adapter));
        for (path, value) in outline.iter().flat_map(|outline| &outline.0) {
            let value = value.parse().map_or_else(|_| text(value), flag);
            self.put(format!("connection.{path}"), value);
        }
    }

    fn policy(&mut self, policy: &Policy) {
        let Policy {
            max_code_failures,
            lock_ms,
            totp_window,
            challenge_ms,
            hotp_look_ahead,
            revision: _,
            sent_code_ms,
            sends_per_user,
            sends_per_prefix,
            roles,
            passwords,
            pins,
            issuer,
            local_domains,
            password_enrolment,
            invites_at_sign_in,
            address_wait_ms,
            default_country,
            keeps_nt_hashes,
            advance_code_ms,
            mutes_notices,
            mutes_alerts,
            reminders,
            protects_admins,
            idle_limit_ms,
            idle_since_ms: _,
            idle_lowered_ms: _,
        } = policy;
        self.put("max_code_failures", number(*max_code_failures));
        self.put("lock_ms", duration(*lock_ms));
        self.put("totp_window", number(*totp_window));
        self.put("challenge_ms", duration(*challenge_ms));
        self.put("hotp_look_ahead", number(*hotp_look_ahead));
        self.put("sent_code_ms", duration(*sent_code_ms));
        self.put("sends_per_user", number(*sends_per_user));
        self.put("sends_per_prefix", number(*sends_per_prefix));
        self.put("pin", labels([pins.into_str()]));
        self.put("issuer", list(issuer));
        self.put("local_domains", list(local_domains.iter()));
        self.put("invite_at_sign_in", flag(true).filter(|_| *invites_at_sign_in));
        self.put("password_enrolment", password_enrolment.and_then(flag));
        self.put("protect_admins", protects_admins.and_then(flag));
        self.put("idle_limit_ms", idle_limit_ms.and_then(duration));
        self.put("address_wait_ms", address_wait_ms.and_then(duration));
        self.put("default_country", default_country.and_then(number));
        self.put("reminders", reminders.and_then(|it| number(it.count)));
        self.put("reminder_days", reminders.and_then(|it| number(it.interval_days)));
        self.put("advance_code_ms", advance_code_ms.and_then(duration));
        self.put("notify_users", flag(!mutes_notices));
        self.put("alert_administrators", flag(!mutes_alerts));
        self.put("keep_nt_hashes", flag(true).filter(|_| *keeps_nt_hashes));
        for (role, rule) in Role::iter().map(|role| role.into_str()).zip(roles) {
            self.put(format!("{role}.mfa_required"), flag(rule.mfa_required));
            self.put(format!("{role}.mfa_by_default"), rule.mfa_by_default.and_then(flag));
            self.put(format!("{role}.may_trust"), flag(rule.may_trust));
            self.put(format!("{role}.trust_ms"), duration(rule.trust_ms));
        }
        self.put("password.min_chars", number(passwords.min_chars));
        self.put("password.upper", flag(passwords.upper));
        self.put("password.lower", flag(passwords.lower));
        self.put("password.digit", flag(passwords.digit));
        self.put("password.special", flag(passwords.special));
        self.put("password.not_the_name", flag(passwords.not_the_name));
        self.put("password.not_common", flag(passwords.not_common));
        self.put("password.history", number(passwords.history));
        self.put("password.max_age_days", passwords.max_age_days.and_then(number));
        self.put("password.passphrase_chars", passwords.passphrase_chars.and_then(number));
    }

    fn console(&mut self, state: &State, console: &ConsoleSettings) {
        let ConsoleSettings {
            urls,
            idle_ms,
            absolute_ms,
            step_up_ms,
            revision: _,
            captcha,
        } = console;
        self.captcha_in_use(state, *captcha);
        self.put("urls", list(urls));
        self.put("idle_ms", duration(*idle_ms));
        self.put("absolute_ms", duration(*absolute_ms));
        self.put("step_up_ms", duration(*step_up_ms));
    }

    fn appearance(&mut self, appearance: &Appearance) {
        let Appearance {
            name,
            logo,
            accent,
            languages,
            default_language,
            revision: _,
            helpdesk,
        } = appearance;
        self.put("helpdesk_contact", list(helpdesk));
        self.put("name", list(name));
        self.put("logo", logo.clone().map(|bytes| Held::Hidden(Sealed(bytes))));
        let accent = accent.map(|[red, green, blue]| format!("#{red:02x}{green:02x}{blue:02x}"));
        self.put("accent", list(accent));
        self.put("languages", list(languages.iter().flatten()));
        self.put("default_language", list(default_language));
    }

    fn texts(&mut self, state: &State) {
        self.put("default_language", text(&state.default_language().language));
        for own in state.texts() {
            let (channel, language) = (own.purpose.name_on(own.channel), &own.language);
            self.put(format!("{channel}.{language}.subject"), text(&own.subject));
            self.put(format!("{channel}.{language}.text"), text(&own.text));
        }
    }
}

pub(crate) fn text(shown: impl Display) -> Option<Held> {
    let text = shown.to_string();
    (!text.is_empty()).then(|| Held::Open(Value::Text(text.into())))
}

pub(crate) fn list(items: impl IntoIterator<Item: Display>) -> Option<Held> {
    text(Vec::from_iter(items.into_iter().map(|item| item.to_string())).join(", "))
}

pub(crate) fn labels(labels: impl IntoIterator<Item = &'static str>) -> Option<Held> {
    Some(Held::Open(Value::Labels(Vec::from_iter(labels).join(" ").into())))
}

pub(crate) fn flag(is_on: bool) -> Option<Held> {
    Some(Held::Open(Value::Flag(is_on)))
}

pub(crate) fn number(number: impl Into<u64>) -> Option<Held> {
    Some(Held::Open(Value::Number(number.into())))
}

pub(crate) fn duration(duration_ms: u64) -> Option<Held> {
    Some(Held::Open(Value::Duration(duration_ms)))
}

pub(crate) fn time(at_ms: u64) -> Option<Held> {
    Some(Held::Open(Value::Time(at_ms)))
}

pub(crate) fn secret(sealed: &Sealed) -> Option<Held> {
    Some(Held::Hidden(sealed.clone()))
}

/// A text of which the record only says that it has changed.
pub(crate) fn hidden(shown: &str) -> Option<Held> {
    text(shown).and(secret(&shown.as_bytes().to_vec().into()))
}

pub(crate) fn name_or_id<Id: Configured>(state: &State, id: Id) -> String {
    let record = id.find(state);
    record.map_or_else(|| id.to_string(), |record| record.settings.name().to_owned())
}

pub(crate) fn user_name(state: &State, id: UserId) -> String {
    state.user(id).map_or(id.to_string(), |user| user.name.to_string())
}
