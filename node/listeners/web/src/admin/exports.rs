//! Exports of users and tokens.

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use quorate_api::{
    Algorithm, Argon2idHash, Confidential, ExportTokens, ExportUsers, ExportedToken, ExportedTokens, ExportedUser,
    ExportedUsers,
};
use quorate_app::{PasswordVerifier, TokenExportRow, UserExportRow, limits};
use quorate_core::{Standing, State, TokenKind, Used, method, plan};

use super::mirror::Mirror;
use super::{paging, token_spec};
use crate::call::{Answer, Call, Reply};
use crate::secret;

pub(crate) async fn users(call: Call<ExportUsers>) -> Answer<ExportedUsers> {
    let listings = &call.site.administrator.listings;
    let ExportUsers { after, password_hashes } = &call.body;
    let after = paging::after_user(after.as_deref())?;
    let taken = listings
        .export_users(call.actor, after.as_ref(), *password_hashes)
        .await?;
    let last = taken.last().map(|taken| taken.user.name.to_string());
    let (state, now_ms) = (call.site.replica.state(), call.site.clock.now_ms());
    Ok(Reply::plain(ExportedUsers {
        next: last.filter(|_| taken.len() == limits::EXPORTED_PER_COMMAND),
        users: taken.iter().map(|taken| user(&state, taken, now_ms)).collect(),
    }))
}

fn user(state: &State, taken: &UserExportRow, now_ms: u64) -> ExportedUser {
    let user = &taken.user;
    let said = |text: &str| (!text.is_empty()).then(|| text.to_owned());
    let groups: std::collections::BTreeSet<String> = plan::groups_of(user).map(str::to_owned).collect();
    ExportedUser {
        name: user.name.name.to_string(),
        domain: said(&user.name.domain),
        display_name: user.display_name.to_string(),
        mail: taken.mail.as_ref().map(|it| secret::shown(&it.text)),
        mail_self_enrolled: taken.mail.as_ref().is_some_and(|it| it.is_self_enrolled),
        mobile: taken.mobile.as_ref().map(|it| secret::shown(&it.text)),
        mobile_self_enrolled: taken.mobile.as_ref().is_some_and(|it| it.is_self_enrolled),
        language: said(user.language()),
        groups: groups.into_iter().collect(),
        enabled: state.may_log_in(user, now_ms),
        ends_ms: user.ends_ms,
        mfa_required: user.mfa == quorate_core::Mfa::Required,
        foreign_password: user.foreign_password,
        password_hash: taken.verifier.as_ref().and_then(hash),
    }
}

fn hash(verifier: &PasswordVerifier) -> Option<Argon2idHash> {
    let parts = verifier.parts()?;
    Some(Argon2idHash {
        memory_kib: parts.memory_kib,
        passes: parts.passes,
        lanes: parts.lanes,
        salt: Confidential::new(HEXLOWER.encode(&parts.salt)),
        hash: Confidential::new(HEXLOWER.encode(&parts.hash[..])),
    })
}

pub(crate) async fn tokens(call: Call<ExportTokens>) -> Answer<ExportedTokens> {
    let administrator = &call.site.administrator;
    let ExportTokens { user, after } = &call.body;
    let user = user.as_deref().map(|name| administrator.users.find_user(name));
    let user = user.transpose()?.map(|user| user.id);
    let after = paging::after_id(after.as_deref())?;
    let taken = administrator.listings.export_tokens(call.actor, user, after).await?;
    Ok(Reply::plain(ExportedTokens {
        tokens: taken.tokens.iter().map(token).collect(),
        left_out: taken.left_out as u64,
        next: taken.next.map(|id| id.to_string()),
    }))
}

fn token(taken: &TokenExportRow) -> ExportedToken {
    let token = &taken.token;
    let (algorithm, digits, period_s, public_id) = match token.kind {
        TokenKind::Totp {
            algorithm,
            digits,
            period_s,
        } => (Some(algorithm), Some(digits), Some(period_s), None),
        TokenKind::Hotp { algorithm, digits } => (Some(algorithm), Some(digits), None, None),
        TokenKind::Yubikey { public_id } => (None, None, None, Some(method::modhex(&public_id))),
        TokenKind::Recovery { .. }
        | TokenKind::Static
        | TokenKind::Temporary { .. }
        | TokenKind::Registration
        | TokenKind::Push
        | TokenKind::Passkey
        | TokenKind::Sent { .. } => (None, None, None, None),
    };
    ExportedToken {
        id: token.id.to_string(),
        owner: taken.owner.as_ref().map(|owner| owner.name.to_string()),
        name: token.name.to_string(),
        kind: token_spec::api_kind(token.kind.code_kind()),
        algorithm: algorithm.map(Algorithm::from_internal),
        digits,
        period_s,
        counter: token.used.next(),
        drift: match token.used {
            Used::Time { drift, .. } => Some(drift).filter(|drift| *drift != 0),
            Used::Counter { .. } | Used::Slots { .. } | Used::Times { .. } => None,
        },
        public_id,
        secret_base32: Confidential::new(BASE32_NOPAD.encode(&taken.secret)),
        enabled: token.standing == Standing::Enabled,
        valid_from_ms: token.valid_from_ms,
        expires_ms: token.expires_ms,
        ceiling: token.ceiling.map(|strength| strength.acr().to_owned()),
    }
}
