//! The provider: tells LogonUI which fields and which tile there are.

use std::sync::{Arc, Mutex};

use quorate_logon::Scenario;
use windows::Win32::Foundation::{E_INVALIDARG, E_NOTIMPL, E_UNEXPECTED, S_FALSE};
use windows::Win32::UI::Shell::*;
use windows_core::{BOOL, ComObject, Ref, Result, implement};

use super::credential::Credential;
use super::layout::Part;
use super::memory::{self, Serialization};
use super::tile::{Listener, Tile};
use super::{guard, lock, pin_library, scenario, store};
use crate::system::{self, accounts, sessions};

#[implement(ICredentialProvider, Agile = false)]
#[derive(Default)]
pub struct Provider {
    credential: Mutex<Option<ComObject<Credential>>>,
    listener: Arc<Listener>,
}

impl Provider {
    fn credential(&self) -> Result<ComObject<Credential>> {
        lock(&self.credential).clone().ok_or_else(|| E_UNEXPECTED.into())
    }
}

impl ICredentialProvider_Impl for Provider_Impl {
    fn SetUsageScenario(&self, usage: CREDENTIAL_PROVIDER_USAGE_SCENARIO, flags: u32) -> Result<()> {
        guard(|| {
            store(&self.credential, None);
            let context = sessions::context(scenario(usage, flags).ok_or(E_NOTIMPL)?)?;
            let agent = system::agent();
            if !agent.offers(context.scenario, context.remote) {
                return Err(E_NOTIMPL.into());
            }
            pin_library()?;
            let tile = Tile::new(agent, context, self.listener.clone());
            store(&self.credential, Some(ComObject::new(Credential::new(tile))));
            Ok(())
        })
    }

    fn SetSerialization(&self, given: *const Serialization) -> Result<()> {
        guard(|| {
            // SAFETY: the serialization is valid during this call.
            let (package, bytes) = unsafe { memory::contents(given) }.ok_or(E_INVALIDARG)?;
            let tile = &self.credential()?.tile;
            let dialog = tile.context.scenario == Scenario::Elevation;
            if dialog && package != accounts::negotiate_package()? {
                return Err(E_INVALIDARG.into());
            }
            match tile.act(|logon| logon.take_over(bytes)) {
                Some(true) => Ok(()),
                // This keeps the tile for `CREDUIWIN_AUTHPACKAGE_ONLY`, but not for `CREDUIWIN_IN_CRED_ONLY`.
                _ if dialog => Err(S_FALSE.into()),
                _ => Err(E_INVALIDARG.into()),
            }
        })
    }

    fn Advise(&self, events: Ref<ICredentialProviderEvents>, context: usize) -> Result<()> {
        guard(|| {
            self.listener.set(events.cloned().map(|events| (events, context)));
            Ok(())
        })
    }

    fn UnAdvise(&self) -> Result<()> {
        guard(|| {
            self.listener.set(None);
            Ok(())
        })
    }

    fn GetFieldDescriptorCount(&self) -> Result<u32> {
        guard(|| Ok(Part::all().count().try_into()?))
    }

    fn GetFieldDescriptorAt(&self, id: u32) -> Result<*mut CREDENTIAL_PROVIDER_FIELD_DESCRIPTOR> {
        guard(|| {
            let part = Part::from_id(id)?;
            memory::copy(&[CREDENTIAL_PROVIDER_FIELD_DESCRIPTOR {
                dwFieldID: id,
                cpft: part.kind(),
                pszLabel: memory::string(part.label(self.credential()?.tile.context.language))?,
                guidFieldType: part.purpose(),
            }])
        })
    }

    fn GetCredentialCount(&self, count: *mut u32, default: *mut u32, auto_logon: *mut BOOL) -> Result<()> {
        guard(|| {
            let submit = self.credential()?.announce_submit();
            // SAFETY: these are LogonUI's output parameters.
            unsafe {
                memory::write(count, 1)?;
                memory::write(default, 0)?;
                memory::write(auto_logon, submit.into())
            }
        })
    }

    fn GetCredentialAt(&self, index: u32) -> Result<ICredentialProviderCredential> {
        guard(|| match index {
            0 => Ok(self.credential()?.into_interface()),
            _ => Err(E_INVALIDARG.into()),
        })
    }
}
