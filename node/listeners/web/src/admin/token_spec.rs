//! Converts a token to be created from the API's format.

use data_encoding::HEXLOWER_PERMISSIVE;
use quorate_api::{Confidential, CreateToken, TokenKind};
use quorate_app::{Material, TokenSpec, limits};
use quorate_core::{Channel, CodeKind, method};
use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use super::mirror::Mirror;
use crate::failure::Failure;
use crate::secret;

/// The default of authenticator apps.
const USUAL_DIGITS: u8 = 6;
/// The default of authenticator apps.
const USUAL_PERIOD_S: u32 = 30;

/// The default name of a token.
const fn usual_name(kind: TokenKind) -> &'static str {
    match kind {
        TokenKind::Totp => "authenticator",
        TokenKind::Hotp => "fob",
        TokenKind::Yubikey => "YubiKey",
        TokenKind::Recovery => "recovery codes",
        TokenKind::Static => "static code",
        TokenKind::Temporary => "temporary code",
        TokenKind::Registration => "registration code",
        TokenKind::Sms => "SMS",
        TokenKind::Email => "e-mail",
        TokenKind::Voice => "call",
        TokenKind::Push => "phone",
        TokenKind::Passkey => "passkey",
    }
}

/// # Errors
/// `invalid`, naming a field that cannot be parsed or does not apply to this kind of token.
pub(super) fn read(body: CreateToken) -> Result<TokenSpec, Failure> {
    refuse_foreign_fields(&body)?;
    let kind = kind(&body)?;
    let material = material(&body)?;
    Ok(TokenSpec {
        name: match body.name.is_empty() {
            true => usual_name(body.kind).to_owned(),
            false => body.name,
        },
        label: body.label,
        issuer: body.issuer,
        kind,
        material,
        allows_short_key: body.allow_short_key,
        verified: body.verified,
        counter: body.counter.unwrap_or(0),
        drift: body.drift.unwrap_or(0),
        expires_ms: body.expires_ms,
        valid_from_ms: body.valid_from_ms,
    })
}

/// Fields for another kind of token would otherwise be ignored silently.
fn refuse_foreign_fields(body: &CreateToken) -> Result<(), Failure> {
    use TokenKind::{Email, Hotp, Recovery, Sms, Static, Temporary, Totp, Voice, Yubikey};
    let said: [(&str, bool, &[TokenKind]); 16] = [
        ("address", body.address.is_some(), &[Sms, Email, Voice]),
        ("algorithm", body.algorithm.is_some(), &[Totp, Hotp]),
        ("label", body.label.is_some(), &[Totp, Hotp]),
        ("issuer", body.issuer.is_some(), &[Totp, Hotp]),
        ("digits", body.digits.is_some(), &[Totp, Hotp]),
        ("period_s", body.period_s.is_some(), &[Totp]),
        ("secret_base32", body.secret_base32.is_some(), &[Totp, Hotp]),
        ("allow_short_key", body.allow_short_key, &[Totp, Hotp]),
        ("counter", body.counter.is_some(), &[Totp, Hotp, Yubikey]),
        ("drift", body.drift.is_some(), &[Totp]),
        ("public_id", body.public_id.is_some(), &[Yubikey]),
        ("private_id", body.private_id.is_some(), &[Yubikey]),
        ("aes_key", body.aes_key.is_some(), &[Yubikey]),
        ("count", body.count.is_some(), &[Recovery]),
        ("code", body.code.is_some(), &[Static, Temporary]),
        (
            "uses",
            body.uses.is_some() || body.suspends_others.is_some(),
            &[Temporary],
        ),
    ];
    match said
        .iter()
        .find(|(_, said, kinds)| *said && !kinds.contains(&body.kind))
    {
        Some((field, _, _)) => Err(Failure::field(*field, msg::is_not_for_token_kind(), msg::omit_field())),
        None => Ok(()),
    }
}

fn kind(body: &CreateToken) -> Result<quorate_core::TokenKind, Failure> {
    let algorithm = body.algorithm.unwrap_or_default().internal();
    let digits = body.digits.unwrap_or(USUAL_DIGITS);
    Ok(match body.kind {
        TokenKind::Totp => quorate_core::TokenKind::Totp {
            algorithm,
            digits,
            period_s: body.period_s.unwrap_or(USUAL_PERIOD_S),
        },
        TokenKind::Hotp => quorate_core::TokenKind::Hotp { algorithm, digits },
        TokenKind::Yubikey => quorate_core::TokenKind::Yubikey {
            public_id: public_id(body.public_id.as_deref())?,
        },
        TokenKind::Recovery => quorate_core::TokenKind::Recovery {
            codes: body.count.unwrap_or(limits::RECOVERY_CODES),
        },
        TokenKind::Static => quorate_core::TokenKind::Static,
        TokenKind::Temporary => quorate_core::TokenKind::Temporary {
            uses: body.uses.unwrap_or(limits::TEMPORARY_USES),
            suspends: body.suspends_others.unwrap_or(false),
        },
        TokenKind::Registration => quorate_core::TokenKind::Registration,
        TokenKind::Sms => sent(Channel::Sms),
        TokenKind::Email => sent(Channel::Email),
        TokenKind::Voice => sent(Channel::Voice),
        TokenKind::Push => quorate_core::TokenKind::Push,
        TokenKind::Passkey => quorate_core::TokenKind::Passkey,
    })
}

const fn sent(channel: Channel) -> quorate_core::TokenKind {
    quorate_core::TokenKind::Sent { channel }
}

fn public_id(letters: Option<&str>) -> Result<[u8; 6], Failure> {
    letters
        .and_then(|letters| method::of_modhex(letters.as_bytes()))
        .and_then(|bytes| bytes.try_into().ok())
        .ok_or_else(|| Failure::field("public_id", msg::is_not_modhex(), msg::use_yubikey_prefix()))
}

fn material(body: &CreateToken) -> Result<Material, Failure> {
    if let Some(seed) = &body.secret_base32 {
        return Ok(Material::Seed(secret::seed("secret_base32", seed)?));
    }
    if let Some(address) = &body.address {
        return Ok(Material::Address(secret::clear(address)));
    }
    if let Some(code) = &body.code {
        return Ok(Material::Code(secret::clear(code)));
    }
    let missing = |field: &str, hint: Message| Err(Failure::field(field, msg::is_missing(), hint));
    match (&body.aes_key, &body.private_id) {
        (Some(key), Some(private_id)) => Ok(Material::Yubikey {
            key: hexadecimal("aes_key", key)?,
            private_id: hexadecimal("private_id", private_id)?,
        }),
        (None, None) => Ok(Material::Drawn),
        (Some(_), None) => missing("private_id", msg::required_with_aes_key()),
        (None, Some(_)) => missing("aes_key", msg::required_with_private_id()),
    }
}

fn hexadecimal(field: &str, text: &Confidential) -> Result<Zeroizing<Vec<u8>>, Failure> {
    match HEXLOWER_PERMISSIVE.decode(text.expose().as_bytes()) {
        Ok(bytes) => Ok(Zeroizing::new(bytes)),
        Err(_) => Err(Failure::field(field, msg::is_not_hexadecimal(), msg::use_hexadecimal())),
    }
}

pub(super) const fn api_kind(kind: CodeKind) -> TokenKind {
    match kind {
        CodeKind::Totp => TokenKind::Totp,
        CodeKind::Hotp => TokenKind::Hotp,
        CodeKind::Yubikey => TokenKind::Yubikey,
        CodeKind::Recovery => TokenKind::Recovery,
        CodeKind::Static => TokenKind::Static,
        CodeKind::Temporary => TokenKind::Temporary,
        CodeKind::Registration => TokenKind::Registration,
        CodeKind::Sms => TokenKind::Sms,
        CodeKind::Email | CodeKind::Link => TokenKind::Email,
        CodeKind::Voice => TokenKind::Voice,
        CodeKind::Push | CodeKind::Qr => TokenKind::Push,
        CodeKind::Passkey => TokenKind::Passkey,
    }
}
