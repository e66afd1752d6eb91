//! Redirects imports of the provider within this process, so that the shipped DLL needs no switch for tests.

use std::ffi::CStr;

use windows::Win32::System::LibraryLoader::GetModuleHandleW;
use windows_core::{BOOL, Result, w};

windows_core::link!("kernel32.dll" "system" fn VirtualProtect(
    at: *mut u8, size: usize, new: u32, old: *mut u32
) -> BOOL);

const PAGE_READWRITE: u32 = 4;
// Offsets and sizes in a 64-bit image, from Microsoft's "PE Format".
const HEADER_POINTER: usize = 0x3c;
const IMPORT_DIRECTORY: usize = 0x90;
const DESCRIPTOR_SIZE: usize = 20;
const ADDRESS_TABLE: usize = 16;
const ENTRY_SIZE: usize = 8;
const HINT_SIZE: usize = 2;

/// # Safety
/// The replacement must have the signature of the named function, and no other thread may be running in the DLL.
pub unsafe fn replace(name: &CStr, replacement: *const ()) -> Result<()> {
    let mut found = false;
    // SAFETY: the loader has validated and mapped the image, so its tables lie within it.
    unsafe {
        let image = GetModuleHandleW(w!("quorate_provider.dll"))?.0.cast::<u8>();
        let number = |offset: usize| image.add(offset).cast::<u32>().read_unaligned() as usize;
        let descriptors = (number(number(HEADER_POINTER) + IMPORT_DIRECTORY)..).step_by(DESCRIPTOR_SIZE);
        for library in descriptors.take_while(|&library| number(library) != 0) {
            let entries = (number(library)..)
                .zip(number(library + ADDRESS_TABLE)..)
                .step_by(ENTRY_SIZE);
            for (entry, slot) in entries.take_while(|&(entry, _)| number(entry) != 0) {
                if CStr::from_ptr(image.add(number(entry) + HINT_SIZE).cast()) == name {
                    VirtualProtect(image.add(slot), ENTRY_SIZE, PAGE_READWRITE, &mut 0).ok()?;
                    image.add(slot).cast::<*const ()>().write_unaligned(replacement);
                    found = true;
                }
            }
        }
    }
    assert!(found, "the DLL does not import {name:?}");
    Ok(())
}
