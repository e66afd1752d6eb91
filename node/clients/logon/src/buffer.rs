//! The packed structures of `ntsecapi.h` that a 64-bit credential provider exchanges with Windows.
//!
//! Each starts with a message type padded to 8 bytes, then some `UNICODE_STRING`s, then 8 bytes that are zero here: a
//! logon ID that Winlogon fills in, or the padded flag `Impersonating`. "Packed" means that the characters follow,
//! without terminators, and that each pointer is an offset from the start.

use zeroize::Zeroizing;

/// `KerbInteractiveLogon`, followed by domain, user and password.
pub const INTERACTIVE_LOGON: u32 = 2;
/// `KerbWorkstationUnlockLogon`, followed by the same.
pub const UNLOCK_LOGON: u32 = 7;
/// `KerbChangePasswordMessage`, followed by domain, user, old password and new password.
pub const CHANGE_PASSWORD: u32 = 7;

/// UTF-16 text that may be a password.
pub type Wide = Zeroizing<Vec<u16>>;

/// Encodes text as UTF-16.
pub fn wide(text: &str) -> Wide {
    // A vector that grew would leave copies behind.
    let mut units = Zeroizing::new(Vec::with_capacity(text.len()));
    units.extend(text.encode_utf16());
    units
}

/// Packs a structure. Returns `None` if a string is too long for a `UNICODE_STRING`.
pub fn pack(message_type: u32, strings: &[Wide]) -> Option<Zeroizing<Vec<u8>>> {
    let units = || strings.iter().flat_map(|string| string.iter());
    let mut offset = 8 + 16 * strings.len() + 8;
    let mut bytes = Zeroizing::new(Vec::with_capacity(offset + 2 * units().count()));
    bytes.extend(u64::from(message_type).to_le_bytes());
    for string in strings {
        let length = u16::try_from(2 * string.len()).ok()?;
        bytes.extend([length, length, 0, 0].into_iter().flat_map(u16::to_le_bytes));
        bytes.extend((offset as u64).to_le_bytes());
        offset += usize::from(length);
    }
    bytes.extend([0; 8]);
    bytes.extend(units().flat_map(|unit| unit.to_le_bytes()));
    Some(bytes)
}

/// The domain, user and password of a packed logon. Returns `None` for anything else, such as a smart card's logon.
pub fn unpack_logon(bytes: &[u8]) -> Option<[Wide; 3]> {
    if !matches!(
        u32::from_le_bytes(*bytes.first_chunk()?),
        INTERACTIVE_LOGON | UNLOCK_LOGON
    ) {
        return None;
    }
    Some([string_at(bytes, 8)?, string_at(bytes, 24)?, string_at(bytes, 40)?])
}

fn string_at(bytes: &[u8], position: usize) -> Option<Wide> {
    let header = bytes.get(position..position + 16)?;
    let length = usize::from(u16::from_le_bytes(*header.first_chunk()?));
    let offset = usize::try_from(u64::from_le_bytes(*header.last_chunk()?)).ok()?;
    let (units, odd) = bytes.get(offset..)?.get(..length)?.as_chunks();
    odd.is_empty()
        .then(|| Zeroizing::new(units.iter().copied().map(u16::from_le_bytes).collect()))
}

/// The expected bytes were derived by hand from Microsoft's reference pages for the structures and x64 alignment.
#[cfg(test)]
mod tests {
    use super::*;

    const LOGON: [u8; 80] = [
        2, 0, 0, 0, 0, 0, 0, 0, // 0: MessageType, padding
        4, 0, 4, 0, 0, 0, 0, 0, 64, 0, 0, 0, 0, 0, 0, 0, // 8: LogonDomainName
        6, 0, 6, 0, 0, 0, 0, 0, 68, 0, 0, 0, 0, 0, 0, 0, // 24: UserName
        6, 0, 6, 0, 0, 0, 0, 0, 74, 0, 0, 0, 0, 0, 0, 0, // 40: Password
        0, 0, 0, 0, 0, 0, 0, 0, // 56: LogonId
        b'A', 0, b'D', 0, // 64
        b'z', 0, b'o', 0, 0xeb, 0, // 68
        0xac, 0x20, 0x3d, 0xd8, 0x11, 0xdd, // 74: U+20AC, U+1F511
    ];

    #[test]
    fn a_logon_has_the_documented_layout() {
        let strings = ["AD", "zoë", "€\u{1f511}"].map(wide);
        assert_eq!(*pack(INTERACTIVE_LOGON, &strings).unwrap(), LOGON);
        assert_eq!(*pack(UNLOCK_LOGON, &strings).unwrap(), [&[7], &LOGON[1..]].concat());
        assert_eq!(unpack_logon(&LOGON), Some(strings));
    }

    #[test]
    fn a_password_change_has_the_documented_layout() {
        let expected = [
            7, 0, 0, 0, 0, 0, 0, 0, // 0: MessageType, padding
            4, 0, 4, 0, 0, 0, 0, 0, 80, 0, 0, 0, 0, 0, 0, 0, // 8: DomainName
            2, 0, 2, 0, 0, 0, 0, 0, 84, 0, 0, 0, 0, 0, 0, 0, // 24: AccountName
            2, 0, 2, 0, 0, 0, 0, 0, 86, 0, 0, 0, 0, 0, 0, 0, // 40: OldPassword
            2, 0, 2, 0, 0, 0, 0, 0, 88, 0, 0, 0, 0, 0, 0, 0, // 56: NewPassword
            0, 0, 0, 0, 0, 0, 0, 0, // 72: Impersonating, padding
            b'A', 0, b'D', 0, b'u', 0, b'o', 0, b'n', 0, // 80
        ];
        assert_eq!(
            *pack(CHANGE_PASSWORD, &["AD", "u", "o", "n"].map(wide)).unwrap(),
            expected
        );
    }

    #[test]
    fn malformed_buffers_are_refused() {
        assert!((0..LOGON.len()).all(|length| unpack_logon(&LOGON[..length]).is_none()));
        // A certificate logon, an odd length, and an offset far outside.
        for (position, byte) in [(0, 13), (8, 3), (23, 0xff)] {
            let mut bytes = LOGON;
            bytes[position] = byte;
            assert!(unpack_logon(&bytes).is_none());
        }
        assert!(pack(INTERACTIVE_LOGON, &[wide(&"x".repeat(32_768))]).is_none());
    }
}
