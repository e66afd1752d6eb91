//! The COM server: a credential provider with one tile, and a filter for the other providers.
//!
//! The tile is a "version 1" credential with its own box for the user name. Credentials that attach to the tiles of
//! users (`ICredentialProviderCredential2`) have two drawbacks: Windows shows the user's picture where the QR code
//! belongs, and computers outside a domain normally have no "Other user" tile in which to type the emergency account.
//!
//! Every method that does any work runs inside [`guard`]. No lock is held while LogonUI is called, because LogonUI may
//! call back.

mod credential;
mod filter;
mod layout;
mod memory;
mod picture;
mod provider;
mod tile;

use std::ffi::c_void;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::{mem, process, ptr};

use quorate_logon::{FILTER_ID, PROVIDER_ID, Scenario};
use windows::Win32::Foundation::*;
use windows::Win32::Security::Credentials::{CREDUIWIN_GENERIC, CREDUIWIN_PACK_32_WOW};
use windows::Win32::Security::{RevertToSelf, TOKEN_IMPERSONATE};
use windows::Win32::System::Com::{IClassFactory, IClassFactory_Impl};
use windows::Win32::System::LibraryLoader::*;
use windows::Win32::System::Threading::{GetCurrentThread, OpenThreadToken, SetThreadToken};
use windows::Win32::UI::Shell::{CPUS_CREDUI, CPUS_LOGON, CPUS_UNLOCK_WORKSTATION, CREDENTIAL_PROVIDER_USAGE_SCENARIO};
use windows_core::{BOOL, GUID, HRESULT, IUnknown, Interface, Owned, PCWSTR, Ref, Result, implement};

use crate::system::{accounts, event_log};

#[cfg(not(panic = "unwind"))]
compile_error!("a panic must unwind, or it would end the logon screen");

#[unsafe(no_mangle)]
unsafe extern "system" fn DllGetClassObject(class: *const GUID, iid: *const GUID, out: *mut *mut c_void) -> HRESULT {
    // SAFETY: COM passes valid pointers to two GUIDs and to a place for the result.
    let result = guard(|| unsafe {
        memory::write(out, ptr::null_mut())?;
        let factory = match class.as_ref().map(GUID::to_u128) {
            Some(PROVIDER_ID) => Factory(|| provider::Provider::default().into()),
            Some(FILTER_ID) => Factory(|| filter::Filter.into()),
            _ => return Err(CLASS_E_CLASSNOTAVAILABLE.into()),
        };
        IClassFactory::from(factory).query(iid, out).ok()
    });
    result.into()
}

/// Always refuses: see [`pin_library`].
#[unsafe(no_mangle)]
extern "system" fn DllCanUnloadNow() -> HRESULT {
    S_FALSE
}

#[implement(IClassFactory)]
struct Factory(fn() -> IUnknown);

impl IClassFactory_Impl for Factory_Impl {
    fn CreateInstance(&self, outer: Ref<IUnknown>, iid: *const GUID, out: *mut *mut c_void) -> Result<()> {
        // SAFETY: COM passes valid pointers to a GUID and to a place for the result.
        guard(|| unsafe {
            memory::write(out, ptr::null_mut())?;
            if outer.is_some() {
                return Err(CLASS_E_NOAGGREGATION.into());
            }
            self.0().query(iid, out).ok()
        })
    }

    fn LockServer(&self, _: BOOL) -> Result<()> {
        Ok(())
    }
}

/// Keeps this DLL loaded until the process ends. A thread that polls or resolves a name can outlive every COM object,
/// and `CoUninitialize` unloads a server without asking it.
fn pin_library() -> Result<()> {
    let flags = GET_MODULE_HANDLE_EX_FLAG_PIN | GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS;
    // SAFETY: with these flags the name is an address within the module, and it is not read.
    unsafe { GetModuleHandleExW(flags, PCWSTR(DllCanUnloadNow as *const u16), &mut HMODULE::default()) }
}

/// Runs the body of a COM method, and turns a panic into an error.
///
/// The body runs as the account of the process, so that it can read the state even if a UAC prompt impersonates its
/// user.
fn guard<T>(body: impl FnOnce() -> Result<T>) -> Result<T> {
    let mut user = Owned::<HANDLE>::default();
    // SAFETY: the handle of the current thread is always valid.
    let reverted = unsafe {
        OpenThreadToken(GetCurrentThread(), TOKEN_IMPERSONATE, true, &mut *user).is_ok() && RevertToSelf().is_ok()
    };
    let result = event_log::catch_panic(body);
    // SAFETY: the token is still open.
    if reverted && unsafe { SetThreadToken(None, Some(*user)) }.is_err() {
        // The caller would continue with more rights than it expects.
        process::abort();
    }
    result.unwrap_or_else(|| Err(E_UNEXPECTED.into()))
}

/// Locks a value that a panic cannot leave invalid.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Stores a value, and drops the previous one after unlocking, because releasing an interface calls LogonUI.
fn store<T>(mutex: &Mutex<T>, value: T) {
    let _previous = mem::replace(&mut *lock(mutex), value);
}

/// The provider and the filter share this, so the filter never hides other tiles where there is no Quorate tile.
fn scenario(usage: CREDENTIAL_PROVIDER_USAGE_SCENARIO, flags: u32) -> Option<Scenario> {
    match usage {
        CPUS_LOGON => Some(Scenario::Logon),
        CPUS_UNLOCK_WORKSTATION => Some(Scenario::Unlock),
        // A dialog that asks for plain text or a 32-bit buffer belongs to an application, not to UAC.
        CPUS_CREDUI if flags & (CREDUIWIN_GENERIC.0 | CREDUIWIN_PACK_32_WOW.0) == 0 => {
            (accounts::own_sid().ok()? == accounts::SYSTEM).then_some(Scenario::Elevation)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_guard_turns_a_panic_into_an_error() {
        assert_eq!(guard::<()>(|| panic!("on purpose")), Err(E_UNEXPECTED.into()));
        assert_eq!(guard(|| Ok(1)), Ok(1));
    }
}
