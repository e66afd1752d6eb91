//! Reads and writes LSA's buffers with Microsoft's structure definitions, independently of the provider's packing.

use std::slice;

use quorate_logon::PROVIDER_ID;
use serde_json::{Value, json};
use windows::Win32::Security::Authentication::Identity::*;
use windows::Win32::System::Com::CoTaskMemFree;
use windows_core::PWSTR;

use super::Serialization;
use super::imitations::{DOMAIN, NEGOTIATE, PROTECTED};

/// A packed logon with a protected password.
pub fn remote_logon(user: &str, password: &str) -> Vec<u8> {
    let mut bytes = vec![0; size_of::<KERB_INTERACTIVE_UNLOCK_LOGON>()];
    let mut append = |text: &str| {
        let offset = bytes.len();
        bytes.extend(text.encode_utf16().flat_map(u16::to_le_bytes));
        let length = (bytes.len() - offset) as u16;
        LSA_UNICODE_STRING {
            Length: length,
            MaximumLength: length,
            Buffer: PWSTR(offset as *mut u16),
        }
    };
    let logon = KERB_INTERACTIVE_LOGON {
        MessageType: KerbInteractiveLogon,
        LogonDomainName: append(DOMAIN),
        UserName: append(user),
        Password: append(&format!("{PROTECTED}{password}")),
    };
    // SAFETY: the bytes start with room for the structure.
    unsafe {
        bytes
            .as_mut_ptr()
            .cast::<KERB_INTERACTIVE_LOGON>()
            .write_unaligned(logon)
    };
    bytes
}

/// Frees a buffer, and returns its message type followed by its strings.
///
/// # Safety
/// The serialization must come from the DLL, and nothing may use it afterwards.
pub unsafe fn take(given: Serialization) -> Value {
    assert_eq!(
        (given.ulAuthenticationPackage, given.clsidCredentialProvider.to_u128()),
        (NEGOTIATE, PROVIDER_ID)
    );
    assert!(given.cbSerialization as usize >= size_of::<KERB_CHANGEPASSWORD_REQUEST>());
    // SAFETY: the block is aligned, is large enough for either structure, and is freed after its last use.
    unsafe {
        let units = slice::from_raw_parts(given.rgbSerialization.cast::<u16>(), given.cbSerialization as usize / 2);
        let text = |at: LSA_UNICODE_STRING| {
            String::from_utf16_lossy(&units[at.Buffer.0 as usize / 2..][..usize::from(at.Length / 2)])
        };
        let logon = *given.rgbSerialization.cast::<KERB_INTERACTIVE_LOGON>();
        // `KerbChangePasswordMessage` and `KerbWorkstationUnlockLogon` are both 7. Their offsets differ.
        let strings = if logon.LogonDomainName.Buffer.0 as usize == size_of::<KERB_CHANGEPASSWORD_REQUEST>() {
            let change = &*given.rgbSerialization.cast::<KERB_CHANGEPASSWORD_REQUEST>();
            [
                change.DomainName,
                change.AccountName,
                change.OldPassword,
                change.NewPassword,
            ]
            .map(text)
            .to_vec()
        } else {
            [logon.LogonDomainName, logon.UserName, logon.Password]
                .map(text)
                .to_vec()
        };
        CoTaskMemFree(Some(given.rgbSerialization.cast()));
        json!([logon.MessageType.0, strings])
    }
}
