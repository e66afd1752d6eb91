//! The tile as LogonUI sees it: fields to draw, keystrokes, and finally a buffer for LSA.
//!
//! Errors appear in a field of the tile. A status text would replace the tile with a page that has only an OK button.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use quorate_logon::Logon;
use windows::Win32::Foundation::{E_INVALIDARG, E_NOTIMPL, NTSTATUS};
use windows::Win32::Graphics::Gdi::HBITMAP;
use windows::Win32::UI::Shell::*;
use windows_core::{BOOL, IUnknownImpl, PCWSTR, PWSTR, Ref, Result, implement};

use super::layout::Part;
use super::memory::{self, Serialization};
use super::tile::Tile;
use super::{guard, lock, picture, store};
use crate::system::accounts;
use crate::wide;

#[implement(ICredentialProviderCredential, Agile = false)]
pub struct Credential {
    pub tile: Arc<Tile>,
    events: Mutex<Option<Events>>,
    /// Whether LogonUI has already been told to submit the tile.
    announced: AtomicBool,
    /// Whether the picture that LogonUI last received is a QR code.
    shows_qr: AtomicBool,
}

/// LogonUI's callback for the fields, between `Advise` and `UnAdvise`.
#[derive(Clone)]
struct Events(ICredentialProviderCredentialEvents);

// SAFETY: the provider is registered for a single-threaded apartment, and a credential is not agile. So COM calls and
// releases it only on the thread that gave it this callback. The polling thread never sees a credential.
unsafe impl Send for Events {}

impl Credential {
    pub fn new(tile: Arc<Tile>) -> Self {
        Self {
            tile,
            events: Mutex::default(),
            announced: AtomicBool::default(),
            shows_qr: AtomicBool::default(),
        }
    }

    /// Whether LogonUI should submit the tile without waiting for the user.
    pub fn announce_submit(&self) -> bool {
        let submit = self.tile.screen().auto_submit;
        self.announced.store(submit, Ordering::Relaxed);
        submit
    }

    fn picture(&self) -> Result<HBITMAP> {
        let qr = self.tile.screen().qr;
        self.shows_qr.store(qr.is_some(), Ordering::Relaxed);
        qr.as_deref().map_or_else(picture::mark, picture::qr_code)
    }
}

impl Credential_Impl {
    fn act<T>(&self, action: impl FnOnce(&mut Logon) -> T) -> Option<T> {
        let result = self.tile.act(action);
        self.announced.store(false, Ordering::Relaxed);
        self.redraw();
        result
    }

    /// Sends every field to LogonUI. A field that it refuses does not stop the others, or the logon.
    fn redraw(&self) {
        let Some(Events(events)) = lock(&self.events).clone() else {
            return;
        };
        let (this, screen) = (self.to_interface::<ICredentialProviderCredential>(), self.tile.screen());
        for (id, part) in (0..).zip(Part::all()) {
            // SAFETY: this is the thread that called `Advise`, and each string outlives its call. Microsoft does not
            // document who deletes a bitmap here, so it is left to LogonUI: at worst, two leak for each QR code.
            unsafe {
                let _ = events.SetFieldState(&this, id, part.state(&screen));
                let _ = match part {
                    Part::Picture if self.shows_qr.load(Ordering::Relaxed) == screen.qr.is_some() => Ok(()),
                    Part::Picture => self
                        .picture()
                        .and_then(|bitmap| events.SetFieldBitmap(&this, id, bitmap)),
                    Part::Submit => events.SetFieldSubmitButton(&this, id, Part::beside_submit(&screen).id()),
                    _ => events.SetFieldString(&this, id, PCWSTR(wide::encode(&self.tile.text(part)).as_ptr())),
                };
                if let Part::Input(_) = part {
                    let _ = events.SetFieldInteractiveState(&this, id, part.focus(&screen));
                }
            }
        }
    }
}

impl ICredentialProviderCredential_Impl for Credential_Impl {
    fn Advise(&self, events: Ref<ICredentialProviderCredentialEvents>) -> Result<()> {
        guard(|| {
            store(&self.events, events.cloned().map(Events));
            Ok(())
        })
    }

    fn UnAdvise(&self) -> Result<()> {
        guard(|| {
            store(&self.events, None);
            Ok(())
        })
    }

    fn SetSelected(&self) -> Result<BOOL> {
        guard(|| {
            // The screen may have changed while there was no callback, for example in `ReportResult`.
            self.redraw();
            Ok((!self.announced.load(Ordering::Relaxed) && self.announce_submit()).into())
        })
    }

    fn SetDeselected(&self) -> Result<()> {
        guard(|| {
            self.act(Logon::reset);
            Ok(())
        })
    }

    fn GetFieldState(
        &self,
        id: u32,
        state: *mut CREDENTIAL_PROVIDER_FIELD_STATE,
        focus: *mut CREDENTIAL_PROVIDER_FIELD_INTERACTIVE_STATE,
    ) -> Result<()> {
        guard(|| {
            let (part, screen) = (Part::from_id(id)?, self.tile.screen());
            // SAFETY: these are LogonUI's output parameters.
            unsafe {
                memory::write(state, part.state(&screen))?;
                memory::write(focus, part.focus(&screen))
            }
        })
    }

    fn GetStringValue(&self, id: u32) -> Result<PWSTR> {
        guard(|| memory::string(&self.tile.text(Part::from_id(id)?)))
    }

    fn GetBitmapValue(&self, id: u32) -> Result<HBITMAP> {
        guard(|| match Part::from_id(id)? {
            Part::Picture => self.picture(),
            _ => Err(E_INVALIDARG.into()),
        })
    }

    fn GetSubmitButtonValue(&self, id: u32) -> Result<u32> {
        guard(|| match Part::from_id(id)? {
            Part::Submit => Ok(Part::beside_submit(&self.tile.screen()).id()),
            _ => Err(E_INVALIDARG.into()),
        })
    }

    fn SetStringValue(&self, id: u32, text: &PCWSTR) -> Result<()> {
        guard(|| {
            let Part::Input(field) = Part::from_id(id)? else {
                return Err(E_INVALIDARG.into());
            };
            // SAFETY: a string from LogonUI ends in zero and is valid during this call.
            let units = if text.is_null() { &[] } else { unsafe { text.as_wide() } };
            self.tile.edit(field, wide::decode(units));
            Ok(())
        })
    }

    fn CommandLinkClicked(&self, id: u32) -> Result<()> {
        guard(|| {
            let Part::Link(index) = Part::from_id(id)? else {
                return Err(E_INVALIDARG.into());
            };
            self.act(|logon| logon.click(index));
            if self.tile.screen().auto_submit {
                self.tile.listener.notify();
            }
            Ok(())
        })
    }

    fn GetSerialization(
        &self,
        response: *mut CREDENTIAL_PROVIDER_GET_SERIALIZATION_RESPONSE,
        out: *mut Serialization,
        text: *mut PWSTR,
        icon: *mut CREDENTIAL_PROVIDER_STATUS_ICON,
    ) -> Result<()> {
        // SAFETY: the pointers are LogonUI's output parameters.
        guard(|| unsafe {
            clear_status(text, icon);
            memory::write(response, CPGSR_NO_CREDENTIAL_NOT_FINISHED)?;
            memory::write(out, Serialization::default())?;
            let package = accounts::negotiate_package()?;
            let Some(buffer) = self.act(Logon::submit).flatten() else {
                return Ok(());
            };
            memory::write(out, memory::serialization(package, buffer.bytes())?)?;
            memory::write(response, CPGSR_RETURN_CREDENTIAL_FINISHED)
        })
    }

    fn ReportResult(
        &self,
        status: NTSTATUS,
        substatus: NTSTATUS,
        text: *mut PWSTR,
        icon: *mut CREDENTIAL_PROVIDER_STATUS_ICON,
    ) -> Result<()> {
        guard(|| {
            // SAFETY: these are LogonUI's output parameters.
            unsafe { clear_status(text, icon) };
            self.act(|logon| logon.report(status.0.cast_unsigned(), substatus.0.cast_unsigned()));
            Ok(())
        })
    }

    fn GetCheckboxValue(&self, _: u32, _: *mut BOOL, _: *mut PWSTR) -> Result<()> {
        Err(E_NOTIMPL.into())
    }

    fn SetCheckboxValue(&self, _: u32, _: BOOL) -> Result<()> {
        Err(E_NOTIMPL.into())
    }

    fn GetComboBoxValueCount(&self, _: u32, _: *mut u32, _: *mut u32) -> Result<()> {
        Err(E_NOTIMPL.into())
    }

    fn GetComboBoxValueAt(&self, _: u32, _: u32) -> Result<PWSTR> {
        Err(E_NOTIMPL.into())
    }

    fn SetComboBoxSelectedValue(&self, _: u32, _: u32) -> Result<()> {
        Err(E_NOTIMPL.into())
    }
}

/// Leaves the status message to Windows.
///
/// # Safety
/// The pointers must be null or valid for writing.
unsafe fn clear_status(text: *mut PWSTR, icon: *mut CREDENTIAL_PROVIDER_STATUS_ICON) {
    // SAFETY: the caller guarantees the pointers. Both are optional, so a null one is not an error.
    let _ = unsafe { (memory::write(text, PWSTR::null()), memory::write(icon, CPSI_NONE)) };
}
