//! Limits, each with its reason.

/// The fragment size that Windows and Samba both accept. Every request fits into one fragment.
pub(crate) const FRAGMENT_BYTES_MAX: u16 = 4_280;

/// A logon reply lists the user's groups. Windows allows 1,015 of them, with up to 40 bytes each.
pub(crate) const REPLY_FRAGMENTS_MAX: usize = 64;

/// The longest `sAMAccountName` that the schema allows, in UTF-16 units.
pub(crate) const USER_NAME_UNITS_MAX: usize = 256;

/// A NetBIOS name has 16 bytes, of which the last is its type.
pub(crate) const NETBIOS_NAME_BYTES_MAX: usize = 15;
