//! Hides the providers that would skip the second factor, and redirects the credentials from Remote Desktop.

use windows::Win32::Foundation::{E_NOTIMPL, E_POINTER};
use windows::Win32::UI::Shell::*;
use windows_core::{BOOL, GUID, Result, implement};

use super::memory::{self, Serialization};
use super::{guard, scenario};
use crate::system::{self, sessions};

#[implement(ICredentialProviderFilter)]
pub struct Filter;

impl ICredentialProviderFilter_Impl for Filter_Impl {
    fn Filter(
        &self,
        usage: CREDENTIAL_PROVIDER_USAGE_SCENARIO,
        flags: u32,
        providers: *const GUID,
        allowed: *mut BOOL,
        count: u32,
    ) -> Result<()> {
        guard(|| {
            let Some(scenario) = scenario(usage, flags) else {
                return Ok(());
            };
            if providers.is_null() || allowed.is_null() {
                return Err(E_POINTER.into());
            }
            let (agent, remote) = (system::agent(), sessions::is_remote());
            // No entry is ever set to true: what another filter has hidden stays hidden.
            for index in 0..count as usize {
                // SAFETY: LogonUI passes two arrays of `count` entries.
                unsafe {
                    if agent.hides(scenario, remote, (*providers.add(index)).to_u128()) {
                        allowed.add(index).write(false.into());
                    }
                }
            }
            Ok(())
        })
    }

    /// After Network Level Authentication, Windows passes the password to the provider that this method names.
    fn UpdateRemoteCredential(&self, given: *const Serialization, out: *mut Serialization) -> Result<()> {
        // SAFETY: both pointers are null or valid during this call.
        guard(|| unsafe {
            let provider = given.as_ref().ok_or(E_NOTIMPL)?.clsidCredentialProvider.to_u128();
            match memory::contents(given) {
                Some((package, bytes)) if system::agent().takes_remote(provider, bytes) => {
                    memory::write(out, memory::serialization(package, bytes)?)
                }
                _ => Err(E_NOTIMPL.into()),
            }
        })
    }
}
