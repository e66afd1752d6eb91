//! The import formats, and their names on the command line.

use std::str::FromStr;

use serde::Serialize;
use strum::{Display, EnumIter, IntoEnumIterator, IntoStaticStr};

/// An import format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, EnumIter, Display, IntoStaticStr)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Format {
    /// CSV with a header, one user per row, perhaps with a token.
    UsersCsv,
    /// Users and groups of a directory (RFC 2849).
    Ldif,
    /// `pi-tokenjanitor find export --format csv`.
    PrivacyideaCsv,
    /// `pi-tokenjanitor find export --format pi`: JSON inside a Fernet envelope.
    PrivacyideaExport,
    /// The tables `token`, `tokenowner` and `tokeninfo`, as a dump or as CSV.
    PrivacyideaTables,
    /// `radcheck` and `radusergroup`, as CSV or as a dump.
    Freeradius,
    /// Portable Symmetric Key Container (RFC 6030).
    Pskc,
    /// SafeNet's XML for eToken PASS.
    SafenetXml,
    /// Serial, secret, type, digits, period or counter.
    OathCsv,
    /// Logs of YubiKey tools, in both of their layouts.
    YubicoCsv,
    /// `otpauth://` and `otpauth-migration://` URIs, one per line.
    Otpauth,
}

impl Format {
    /// The name on a command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Not the name of a format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "unknown format; use one of users-csv, ldif, privacyidea-csv, privacyidea-export, privacyidea-tables, freeradius, \
     pskc, safenet-xml, oath-csv, yubico-csv, otpauth"
)]
pub struct NoSuchFormat;

impl FromStr for Format {
    type Err = NoSuchFormat;

    fn from_str(name: &str) -> Result<Self, NoSuchFormat> {
        Self::iter().find(|format| format.name() == name).ok_or(NoSuchFormat)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_format_has_one_name_everywhere() {
        for format in Format::iter() {
            assert_eq!(format.name().parse(), Ok(format));
            assert_eq!(serde_json::to_value(format).unwrap(), format.name());
            assert!(NoSuchFormat.to_string().contains(format.name()));
        }
        assert_eq!("csv".parse::<Format>(), Err(NoSuchFormat));
    }
}
