//! The other direction: what the API exports, as the writers of files take it.

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use quorate_api::{Algorithm, Argon2idHash, Confidential, ExportedToken, ExportedUser, TokenKind};
use zeroize::Zeroizing;

use crate::formats::{Argon2id, ImportedPassword, ImportedToken, ImportedUser, UserName, YubikeyCounters};

/// A user in terms of no particular product.
pub fn user(user: &ExportedUser) -> ImportedUser {
    let shown = |secret: &Option<Confidential>| secret.as_ref().map(|text| text.expose().to_owned());
    let name = UserName {
        domain: user.domain.clone(),
        name: user.name.clone(),
    };
    ImportedUser {
        display_name: (!user.display_name.is_empty()).then(|| user.display_name.clone()),
        mail: shown(&user.mail),
        mobile: shown(&user.mobile),
        language: user.language.clone(),
        groups: user.groups.iter().cloned().collect(),
        password: user.password_hash.as_ref().and_then(password_hash),
        enabled: user.enabled,
        ends_s: user.ends_ms.and_then(|ends_ms| i64::try_from(ends_ms / 1_000).ok()),
        mfa_required: user.mfa_required,
        mail_self_enrolled: user.mail_self_enrolled,
        mobile_self_enrolled: user.mobile_self_enrolled,
        ..ImportedUser::named(name)
    }
}

fn password_hash(hash: &Argon2idHash) -> Option<ImportedPassword> {
    let bytes = |text: &Confidential| HEXLOWER.decode(text.expose().as_bytes()).ok().map(Zeroizing::new);
    let parts = Argon2id {
        memory_kib: hash.memory_kib,
        passes: hash.passes,
        lanes: hash.lanes,
        salt: bytes(&hash.salt)?[..].try_into().ok()?,
        hash: Zeroizing::new(bytes(&hash.hash)?[..].try_into().ok()?),
    };
    Some(ImportedPassword::Hash(parts.hash()))
}

/// A token in terms of no particular product. Its serial is our ID, because other products expect unique serials, and
/// the names of tokens are not unique. `None` if it has no secret that can be read.
pub fn token(token: &ExportedToken, issuer: &str) -> Option<ImportedToken> {
    let secret = BASE32_NOPAD.decode(token.secret_base32.expose().as_bytes());
    let mut secret = Zeroizing::new(secret.ok()?);
    let (algorithm, digits) = (algorithm(token.algorithm), token.digits.unwrap_or(6));
    let mut last_timestep = None;
    let kind = match token.kind {
        TokenKind::Totp => {
            last_timestep = token.counter.checked_sub(1);
            crate::formats::TokenKind::Totp {
                algorithm,
                digits,
                period_s: token.period_s.unwrap_or(30),
            }
        }
        TokenKind::Hotp => crate::formats::TokenKind::Hotp {
            algorithm,
            digits,
            counter: token.counter,
        },
        TokenKind::Yubikey => yubikey(token, &mut secret)?,
        TokenKind::Recovery
        | TokenKind::Static
        | TokenKind::Temporary
        | TokenKind::Registration
        | TokenKind::Sms
        | TokenKind::Email
        | TokenKind::Push
        | TokenKind::Passkey
        | TokenKind::Voice => return None,
    };
    let owner = token.owner.as_deref().map(|owner| match owner.split_once('@') {
        Some((name, domain)) => UserName {
            domain: Some(domain.to_owned()),
            name: name.to_owned(),
        },
        None => UserName {
            domain: None,
            name: owner.to_owned(),
        },
    });
    Some(ImportedToken {
        serial: Some(token.id.clone()),
        owner,
        name: Some(token.name.clone()).filter(|name| !name.is_empty()),
        issuer: Some(issuer.to_owned()),
        last_timestep,
        drift: token.drift.unwrap_or(0),
        valid_from_s: token
            .valid_from_ms
            .and_then(|from_ms| i64::try_from(from_ms.div_ceil(1_000)).ok()),
        valid_until_s: token.expires_ms.and_then(|end_ms| i64::try_from(end_ms / 1_000).ok()),
        enabled: token.enabled,
        self_enrolled: token.ceiling.is_some(),
        ..ImportedToken::new(kind, secret)
    })
}

/// The secret is the AES key followed by the private identity; only the AES key is left in `secret`.
fn yubikey(token: &ExportedToken, secret: &mut Vec<u8>) -> Option<crate::formats::TokenKind> {
    let (_, private_id) = secret.split_at_checked(16)?;
    let private_id = Zeroizing::new(private_id.try_into().ok()?);
    secret.truncate(16);
    // If the counter is beyond a YubiKey's range, none of its codes is valid, here or in any other product.
    let beyond = YubikeyCounters {
        session: 0x7fff,
        uses: 0xff,
    };
    Some(crate::formats::TokenKind::YubikeyOtp {
        public_id: quorate_core::method::of_modhex(token.public_id.as_deref()?.as_bytes())?,
        private_id: Some(private_id),
        counters: YubikeyCounters::of_number(token.counter.saturating_sub(1)).unwrap_or(beyond),
    })
}

const fn algorithm(algorithm: Option<Algorithm>) -> crate::formats::Algorithm {
    match algorithm {
        None | Some(Algorithm::Sha1) => crate::formats::Algorithm::Sha1,
        Some(Algorithm::Sha256) => crate::formats::Algorithm::Sha256,
        Some(Algorithm::Sha512) => crate::formats::Algorithm::Sha512,
    }
}
