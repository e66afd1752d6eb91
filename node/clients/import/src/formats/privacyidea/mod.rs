//! privacyIDEA: the exports of its own tool, and its tables.
//!
//! ```text
//! pi-tokenjanitor find export --format pi      recommended: JSON in a Fernet envelope; prints the key
//! pi-tokenjanitor find export --format csv     no counters, no hash function, secrets in clear text
//! pi-tokenjanitor find export --format pskc    see `pskc`; prints the key; no owners; disabled tokens look enabled
//! mysqldump DATABASE token tokenowner tokeninfo realm     with the encryption key file (PI_ENCFILE) as key file
//! ```
//!
//! privacyIDEA expects the PIN of a token in front of the code, where Quorate expects a password.
//!
//! All of this describes privacyIDEA 3.14 (older versions call the tool pi-token-janitor or privacyidea-token-janitor).
//! In the tables of old versions keys have another padding, which is supported, too.

mod encfile;
mod envelope;
mod export;
mod export_csv;
mod state;
mod tables;

use quorate_message::{FieldError, Message, msg};

pub(crate) use self::{
    envelope::looks_like_envelope as is_export, export::read as read_export, export_csv::read as read_csv,
    tables::read as read_tables,
};

use crate::formats::{
    date, drift,
    fields::{self, OathParts},
    intake::RowRefusal,
    model::{TokenKind, YubikeyCounters},
    quote::quoted,
};

/// What privacyIDEA stores about a token besides its key, in any of its formats.
#[derive(Default)]
pub(crate) struct Facts {
    pub(crate) kind: String,
    pub(crate) digits: Option<u64>,
    pub(crate) counter: Option<u64>,
    pub(crate) algorithm: Option<String>,
    pub(crate) period_s: Option<u64>,
    pub(crate) time_shift: Option<String>,
    pub(crate) yubikey_prefix: Option<String>,
    pub(crate) yubikey_id: Option<String>,
}

/// The entries in a token's info that limit its validity (`DATE_FORMAT` in privacyIDEA's `lib/tokenclass.py`).
pub(crate) const PERIOD: [&str; 2] = ["validity_period_start", "validity_period_end"];

/// One of [`PERIOD`], in seconds since 1970.
pub(crate) fn period(field: &'static str, text: Option<&str>) -> Result<Option<i64>, FieldError> {
    fields::optional(field, text.filter(|text| !text.is_empty()), date::read)
}

impl Facts {
    /// The kind of token. A type that has no counterpart is skipped.
    pub(crate) fn kind(&self) -> Result<TokenKind, RowRefusal> {
        match self.kind.to_ascii_lowercase().as_str() {
            "totp" => Ok(self.oath()?.totp()),
            "hotp" => Ok(self.oath()?.hotp()),
            "yubikey" => Ok(self.yubikey()?),
            other => Err(RowRefusal::Skipped(msg::privacyidea_type_unsupported(quoted(other)))),
        }
    }

    /// The last timestep for which a TOTP code was accepted: privacyIDEA stores it as the token's counter.
    pub(crate) fn last_timestep(&self) -> Option<u64> {
        let totp = self.kind.eq_ignore_ascii_case("totp");
        self.counter.filter(|counter| totp && *counter > 0)
    }

    /// How many timesteps the clock of a TOTP token is ahead. Adds a note if that is too much.
    pub(crate) fn drift(&self, notes: &mut Vec<Message>) -> Result<i8, FieldError> {
        let totp = self.kind.eq_ignore_ascii_case("totp");
        let Some(seconds) = self.time_shift.as_ref().filter(|_| totp) else {
            return Ok(0);
        };
        let period_s = u32::try_from(self.period_s.unwrap_or(30)).unwrap_or(30);
        let steps = drift::of_time_shift(seconds, period_s)
            .ok_or_else(|| FieldError::new("timeShift", msg::is_not_a_number(), None))?;
        Ok(drift::bounded(steps).unwrap_or_else(|note| {
            notes.push(note);
            0
        }))
    }

    fn oath(&self) -> Result<OathParts, FieldError> {
        Ok(OathParts {
            algorithm: fields::optional("hashlib", self.algorithm.as_deref(), fields::algorithm)?,
            digits: fields::optional("otplen", self.digits, fields::digits_of)?,
            period_s: fields::optional("timeStep", self.period_s, fields::period_of)?,
            counter: self.counter,
        })
    }

    /// A YubiKey in AES mode. Its counter is the next one: 256 times the session, plus the uses.
    fn yubikey(&self) -> Result<TokenKind, FieldError> {
        let public_id = self.yubikey_prefix.as_deref().and_then(fields::public_id);
        let public_id =
            public_id.ok_or_else(|| FieldError::new("yubikey.prefix", msg::is_unknown_before_first_use(), None))?;
        let last = self.counter.unwrap_or(0).saturating_sub(1);
        let session =
            u16::try_from(last >> 8).map_err(|_| FieldError::new("count", msg::exceeds_yubikey_counter(), None))?;
        Ok(TokenKind::YubikeyOtp {
            public_id,
            private_id: self.yubikey_id.as_deref().and_then(fields::private_id),
            counters: YubikeyCounters {
                session,
                uses: (last & 0xff) as u8,
            },
        })
    }
}
