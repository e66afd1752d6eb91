//! Memory that crosses COM. Everything that is returned comes from COM's allocator, and the caller frees it.

use std::slice;

use quorate_logon::PROVIDER_ID;
use windows::Win32::Foundation::{E_OUTOFMEMORY, E_POINTER};
use windows::Win32::System::Com::CoTaskMemAlloc;
pub use windows::Win32::UI::Shell::CREDENTIAL_PROVIDER_CREDENTIAL_SERIALIZATION as Serialization;
use windows_core::{GUID, PWSTR, Result};

use crate::wide;

pub fn copy<T: Copy>(items: &[T]) -> Result<*mut T> {
    // SAFETY: the new block has the size of the items, and COM aligns it for any Windows structure.
    unsafe {
        let block = CoTaskMemAlloc(size_of_val(items)).cast::<T>();
        if block.is_null() {
            return Err(E_OUTOFMEMORY.into());
        }
        block.copy_from_nonoverlapping(items.as_ptr(), items.len());
        Ok(block)
    }
}

pub fn string(text: &str) -> Result<PWSTR> {
    copy(&wide::encode(text)).map(PWSTR)
}

/// A copy of `bytes` that names this provider.
pub fn serialization(package: u32, bytes: &[u8]) -> Result<Serialization> {
    Ok(Serialization {
        ulAuthenticationPackage: package,
        clsidCredentialProvider: GUID::from_u128(PROVIDER_ID),
        cbSerialization: bytes.len().try_into()?,
        rgbSerialization: copy(bytes)?,
    })
}

/// The authentication package and the bytes of a serialization.
///
/// # Safety
/// The pointer, and the one to the bytes, must be null or valid for `'a`.
pub unsafe fn contents<'a>(serialization: *const Serialization) -> Option<(u32, &'a [u8])> {
    // SAFETY: the caller guarantees both pointers, and neither is read if it is null.
    unsafe {
        let given = serialization.as_ref()?;
        let (start, size) = (given.rgbSerialization, given.cbSerialization as usize);
        Some((
            given.ulAuthenticationPackage,
            if start.is_null() {
                &[]
            } else {
                slice::from_raw_parts(start, size)
            },
        ))
    }
}

/// Sets an output parameter.
///
/// # Safety
/// `out` must be null or valid for writing.
pub unsafe fn write<T>(out: *mut T, value: T) -> Result<()> {
    if out.is_null() {
        return Err(E_POINTER.into());
    }
    // SAFETY: the caller guarantees the pointer, which is not null.
    unsafe { out.write(value) };
    Ok(())
}
