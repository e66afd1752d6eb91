//! Limits of this crate, with reasons.

/// Characters of a telephone number as entered.
pub const PHONE_INPUT_CHARS: usize = 64;

/// Digits of an international number: E.164 section 6.2.1.
pub const PHONE_DIGITS: usize = 15;

/// Fewest digits of a number with its country code: the shortest in use (Niue, Saint Helena) have seven.
pub const PHONE_DIGITS_MIN: usize = 7;

/// Bytes of an email address: RFC 5321 section 4.5.3.1.3, less the angle brackets.
pub const MAIL_BYTES: usize = 254;

/// Bytes before the `@`: RFC 5321 section 4.5.3.1.1.
pub const MAIL_LOCAL_BYTES: usize = 64;

/// Bytes of a domain before it is converted to ASCII: 253 characters of up to four bytes each.
pub const DOMAIN_INPUT_BYTES: usize = 4 * 253;

/// Bytes of a distinguished name. Active Directory limits each part to 255 characters.
pub const DN_BYTES: usize = 4_096;

/// Bytes of the name of an LDAP attribute, or of one of its options. Real names have less than half of this.
pub const ATTRIBUTE_BYTES: usize = 128;

/// Hexadecimal digits from which a word in a list is meant as a MAC address, which has 12. A date has only 8.
pub(crate) const MISTYPED_MAC_DIGITS: usize = 11;
