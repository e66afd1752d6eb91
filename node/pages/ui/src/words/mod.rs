//! What the console calls things, the same on every page.

mod reasons;
mod remedies;
mod remembered;

use quorate_api::TokenState;
use quorate_core::plan::Waiver;
use quorate_core::{CodeKind, Method, Reason, Role, Standing, State, Token, TokenKind, User, Verdict};

pub use self::remembered::remembered_kind;
use crate::prelude::*;

/// Why a login was rejected, and what helps.
pub struct Rejection {
    /// In a few words, for lists.
    pub name: Text,
    pub sentence: Text,
    pub remedy: Text,
    /// Who can apply the remedy.
    pub who: Text,
}

pub fn reason(reason: Reason) -> Rejection {
    Rejection {
        name: reasons::name(reason),
        sentence: reasons::sentence(reason),
        remedy: remedies::remedy(reason),
        who: remedies::who(reason),
    }
}

/// The reason that the API names by this label.
pub fn reason_of(label: &str) -> Option<Reason> {
    label.parse::<Reason>().ok()
}

pub fn verdict(verdict: Verdict) -> Badge {
    match verdict {
        Verdict::Accept => Badge(Tone::Good, t("Accepted")),
        Verdict::Reject(why) => Badge(Tone::Bad, reason(why).name),
    }
}

pub fn method(method: Method) -> Text {
    match method {
        Method::PasscodeOnly => t("Code only"),
        Method::OneStep => t("Password and code together"),
        Method::TwoStep => t("Password, then code"),
        Method::Passkey => t("Passkey"),
        Method::SingleSignOn => t("Single sign-on"),
        Method::Certificate => t("Certificate"),
        Method::Resumed => t("Resumed TLS session"),
        Method::QrCode => t("QR code"),
        Method::PasswordOnly => t("Password only"),
    }
}

pub fn waiver(waiver: Waiver) -> Text {
    match waiver {
        Waiver::CheckedByClient => t("Checked by the client"),
        Waiver::TrustedNetwork => t("Not required from a trusted network"),
        Waiver::Migration => t("Not required until the enrolment deadline"),
        Waiver::Passkey => t("Not required with a passkey"),
        Waiver::SingleSignOn => t("Covered by single sign-on"),
        Waiver::Device => t("Not required in a trusted browser"),
        Waiver::Certificate => t("Not required with a certificate"),
        Waiver::Upstream => t("Checked by the upstream"),
        Waiver::Resumed => t("Covered by the resumed TLS session"),
        Waiver::Station => t("Proven earlier from the same MAC address"),
    }
}

pub fn kind(kind: CodeKind) -> Text {
    match kind {
        CodeKind::Totp => t("Authenticator (TOTP)"),
        CodeKind::Hotp => t("Counter token (HOTP)"),
        CodeKind::Yubikey => "YubiKey".text(),
        CodeKind::Recovery => t("Recovery codes"),
        CodeKind::Static => t("Static code"),
        CodeKind::Temporary => t("Temporary code"),
        CodeKind::Sms => t("Code by SMS"),
        CodeKind::Email => t("Code by email"),
        CodeKind::Link => t("Email link"),
        CodeKind::Voice => t("Code by phone call"),
        CodeKind::Registration => t("Registration code"),
        CodeKind::Passkey => t("Passkey"),
        CodeKind::Push => t("Push approval"),
        CodeKind::Qr => t("QR code"),
    }
}

/// The model of a passkey, and whether it is synced. None for other tokens.
pub fn passkey_model(state: &State, token: &Token) -> Option<Text> {
    let facts = token.passkey.as_deref();
    let model = facts.and_then(|it| state.proven_model(it));
    let details = [
        Some(model.map_or(t("Unknown model"), |it| it.name.text())),
        facts.map(|it| if it.is_synced { t("Synced") } else { t("Device-bound") }),
        model
            .filter(|it| state.is_compromised(it.aaguid))
            .map(|_| t("Compromised")),
    ];
    (token.kind == TokenKind::Passkey).then(|| Text::Joined(details.into_iter().flatten().collect(), " · "))
}

/// The first of these names, and how many more there are.
pub fn shortened(mut names: Vec<Text>, most: usize) -> Text {
    let more = names.len().saturating_sub(most);
    names.truncate(most);
    match more {
        0 => Text::list(names),
        _ => t("{names} and {n} more")
            .with("names", Text::list(names))
            .with("n", Text::Number(more as u64)),
    }
}

/// A token among others of its owner: its kind, and its masked address or its name.
pub fn token(token: &Token) -> Text {
    let own = [&token.hint, &token.name].into_iter().find(|text| !text.is_empty());
    let kind = kind(token.kind.code_kind());
    // Default names only repeat the kind, in English.
    let words = format!(" {kind} ").to_lowercase();
    let own = own.filter(|own| !words.contains(&format!(" {own} ").to_lowercase()));
    Text::Joined([kind].into_iter().chain(own.map(ToText::text)).collect(), " – ")
}

pub fn token_state(token: &Token, now_ms: u64) -> Badge {
    state(match token.standing {
        _ if token.expired_at(now_ms) => TokenState::Expired,
        _ if token.waits_at(now_ms) => TokenState::Waiting,
        Standing::Unverified => TokenState::Unverified,
        Standing::Enabled => TokenState::Enabled,
        Standing::Disabled => TokenState::Disabled,
        Standing::Lost => TokenState::Lost,
        Standing::Suspended => TokenState::Suspended,
    })
}

pub fn state(state: TokenState) -> Badge {
    match state {
        TokenState::Unverified => Badge(Tone::Warning, t("Unverified")),
        TokenState::Enabled => Badge(Tone::Good, t("Enabled")),
        TokenState::Disabled => Badge(Tone::Neutral, t("Disabled")),
        TokenState::Lost => Badge(Tone::Bad, t("Lost")),
        TokenState::Waiting => Badge(Tone::Neutral, t("Not valid yet")),
        TokenState::Suspended => Badge(Tone::Warning, t("Suspended")),
        TokenState::Expired => Badge(Tone::Neutral, t("Expired")),
    }
}

pub fn clock_off(ahead_s: i32) -> Text {
    let sentence = match ahead_s > 0 {
        true => t("The token’s clock is {duration} ahead."),
        false => t("The token’s clock is {duration} behind."),
    };
    sentence.with("duration", Text::duration(u64::from(ahead_s.unsigned_abs()) * 1_000))
}

pub fn person(user: &User) -> Text {
    match user.display_name.is_empty() {
        true => user.name.text(),
        false => user.display_name.text(),
    }
}

/// What keeps a person from logging in, if anything.
pub fn person_state(state: &State, user: &User, now_ms: u64) -> Option<Badge> {
    match (user.enabled, user.is_active()) {
        _ if state.has_account_ended(user, now_ms) => Some(Badge(Tone::Bad, t("Account ended"))),
        (false, _) => Some(Badge(Tone::Bad, t("Disabled"))),
        (true, false) => Some(Badge(Tone::Bad, t("Disabled in the directory"))),
        (true, true) if user.locked_at(now_ms) => Some(Badge(Tone::Warning, t("Locked"))),
        (true, true) if user.machine_lock_at(now_ms).is_some() => Some(Badge(Tone::Warning, t("Machine logon locked"))),
        (true, true) => user
            .passwordless_lock_at(now_ms)
            .map(|_| Badge(Tone::Warning, t("Passwordless sign-in locked"))),
    }
}

pub fn role(role: Role) -> Text {
    match role {
        Role::User => t("User"),
        Role::Helpdesk => t("Helpdesk"),
        Role::Auditor => t("Auditor"),
        Role::Admin => t("Admin"),
        Role::SuperAdmin => t("Super admin"),
    }
}
