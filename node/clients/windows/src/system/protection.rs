//! Encryption by Windows: DPAPI for files, and `CredProtectW` for passwords on their way to LSA.
//!
//! Any process on this machine can reverse DPAPI's machine scope. It protects copies of the files; on the machine
//! itself, the access list of the state directory protects them.

use std::slice;

use windows::Win32::Foundation::{HLOCAL, LocalFree};
use windows::Win32::Security::Credentials::{CredIsProtectedW, CredProtectW, CredUnprotectW, CredUnprotected};
use windows::Win32::Security::Cryptography::*;
use windows_core::{PCWSTR, PWSTR, Result};
use zeroize::{Zeroize, Zeroizing};

use crate::limits::PROTECTED_PASSWORD_UNITS;
use crate::wide;

pub fn protect(plain: &[u8]) -> Result<Vec<u8>> {
    let flags = CRYPTPROTECT_LOCAL_MACHINE | CRYPTPROTECT_UI_FORBIDDEN;
    let mut output = CRYPT_INTEGER_BLOB::default();
    // SAFETY: the input is only read, and the output is taken only after DPAPI has filled it.
    unsafe {
        CryptProtectData(&blob(plain)?, None, None, None, None, flags, &mut output)?;
        Ok(take(output))
    }
}

pub fn unprotect(protected: &[u8]) -> Result<Zeroizing<Vec<u8>>> {
    let mut output = CRYPT_INTEGER_BLOB::default();
    // SAFETY: the input is only read, and the output is taken only after DPAPI has filled it.
    unsafe {
        CryptUnprotectData(
            &blob(protected)?,
            None,
            None,
            None,
            None,
            CRYPTPROTECT_UI_FORBIDDEN,
            &mut output,
        )?;
        Ok(Zeroizing::new(take(output)))
    }
}

pub fn protect_password(password: &str) -> Result<Zeroizing<Vec<u16>>> {
    // `CredProtectW` does not accept an empty string.
    if password.is_empty() {
        return Ok(Zeroizing::default());
    }
    let mut output = Zeroizing::new(vec![0; PROTECTED_PASSWORD_UNITS]);
    let mut size = PROTECTED_PASSWORD_UNITS as u32;
    // SAFETY: the input includes its zero, as the call requires, and the output has room for `size` units.
    unsafe {
        CredProtectW(
            false,
            &wide::encode(password),
            PWSTR(output.as_mut_ptr()),
            &mut size,
            None,
        )
    }?;
    Ok(Zeroizing::new(wide::before_zero(&output).to_vec()))
}

pub fn unprotect_password(password: &[u16]) -> Result<Zeroizing<String>> {
    let input = Zeroizing::new([wide::before_zero(password), &[0]].concat());
    let mut protection = CredUnprotected;
    // SAFETY: the input ends in zero.
    let recognised = unsafe { CredIsProtectedW(PCWSTR(input.as_ptr()), &mut protection) }.is_ok();
    if !recognised || protection == CredUnprotected {
        return Ok(wide::decode(&input));
    }
    let mut output = Zeroizing::new(vec![0; PROTECTED_PASSWORD_UNITS]);
    let mut size = PROTECTED_PASSWORD_UNITS as u32;
    // SAFETY: the output has room for `size` units.
    unsafe { CredUnprotectW(false, &input, Some(PWSTR(output.as_mut_ptr())), &mut size) }?;
    output.truncate(size as usize);
    Ok(wide::decode(&output))
}

fn blob(bytes: &[u8]) -> Result<CRYPT_INTEGER_BLOB> {
    Ok(CRYPT_INTEGER_BLOB {
        cbData: bytes.len().try_into()?,
        pbData: bytes.as_ptr().cast_mut(),
    })
}

/// Copies, wipes and frees a blob.
///
/// # Safety
/// DPAPI must have returned the blob, and nothing may use it afterwards.
unsafe fn take(blob: CRYPT_INTEGER_BLOB) -> Vec<u8> {
    if blob.pbData.is_null() {
        return Vec::new();
    }
    // SAFETY: DPAPI allocated `cbData` bytes with `LocalAlloc`, and they now belong to this function.
    unsafe {
        let bytes = slice::from_raw_parts_mut(blob.pbData, blob.cbData as usize);
        let copy = bytes.to_vec();
        bytes.zeroize();
        LocalFree(Some(HLOCAL(blob.pbData.cast())));
        copy
    }
}
