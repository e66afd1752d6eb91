//! `%ProgramFiles%\Quorate\State`, the directory for the machine's credential and the offline credentials.
//!
//! It is not in `%ProgramData%`, where any user could create it first. It has its owner and access list from the moment
//! it exists, and both are verified at every use. A link, or a directory with another owner, is never used.
//!
//! Only an administrator can widen the access list, and File Explorer does so for anyone who selects "Continue" to
//! look inside. That must not stop all logons, so the list is restored.

use std::path::PathBuf;
use std::{fs, io, ptr};

use windows::Win32::Foundation::{ERROR_ALREADY_EXISTS, ERROR_INVALID_OWNER, HLOCAL};
use windows::Win32::Security::Authorization::*;
use windows::Win32::Security::*;
use windows::Win32::Storage::FileSystem::CreateDirectoryW;
use windows::Win32::System::Com::CoTaskMemFree;
use windows::Win32::UI::Shell::{FOLDERID_ProgramFiles, KF_FLAG_DEFAULT, SHGetKnownFolderPath};
use windows_core::{BOOL, HSTRING, Owned, PCWSTR, Result, w};

use super::accounts::{self, ADMINISTRATORS, SYSTEM};

/// Owned by Administrators. They and SYSTEM have full access, which files inherit. Nothing comes from the parent.
const PRIVATE: PCWSTR = w!("O:BAD:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)");
const ACCESS_ALLOWED_ACE_TYPE: u8 = 0;

enum Access {
    Private,
    Widened,
    ForeignOwner,
}

/// The path of the directory, if it exists and can be trusted.
pub fn verified() -> io::Result<PathBuf> {
    let path = path()?;
    let name = HSTRING::from(path.as_path());
    let trusted = fs::symlink_metadata(&path)?.is_dir()
        && match access(&name)? {
            Access::Private => true,
            Access::Widened => matches!(restrict(&name).and_then(|()| access(&name))?, Access::Private),
            Access::ForeignOwner => false,
        };
    if !trusted {
        let problem = format!(
            "{} is not a private folder of SYSTEM and Administrators",
            path.display()
        );
        return Err(io::Error::new(io::ErrorKind::PermissionDenied, problem));
    }
    Ok(path)
}

/// Creates the directory if it is missing, and verifies it.
pub fn create() -> io::Result<PathBuf> {
    let path = path()?;
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    let descriptor = private_descriptor()?;
    let attributes = SECURITY_ATTRIBUTES {
        nLength: size_of::<SECURITY_ATTRIBUTES>() as u32,
        lpSecurityDescriptor: descriptor.0,
        bInheritHandle: false.into(),
    };
    // SAFETY: the name and the descriptor outlive the call.
    match unsafe { CreateDirectoryW(&HSTRING::from(path.as_path()), Some(&attributes)) } {
        Err(error) if error.code() != ERROR_ALREADY_EXISTS.to_hresult() => Err(error.into()),
        _ => verified(),
    }
}

/// Deletes the directory, if it exists, without following links.
pub fn remove() -> io::Result<()> {
    match fs::remove_dir_all(path()?) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

fn path() -> Result<PathBuf> {
    Ok(program_files()?.join(r"Quorate\State"))
}

fn program_files() -> Result<PathBuf> {
    // SAFETY: on success the call returns a string from COM's allocator, which is copied before it is freed.
    unsafe {
        let folder = SHGetKnownFolderPath(&FOLDERID_ProgramFiles, KF_FLAG_DEFAULT, None)?;
        let path = PathBuf::from(folder.to_hstring().to_os_string());
        CoTaskMemFree(Some(folder.0.cast()));
        Ok(path)
    }
}

fn owner_of(name: &HSTRING) -> Result<String> {
    let (mut owner, mut all) = (PSID::default(), PSECURITY_DESCRIPTOR::default());
    let part = OWNER_SECURITY_INFORMATION;
    // SAFETY: the owner points into the descriptor, which is freed at the end of this block.
    unsafe {
        GetNamedSecurityInfoW(name, SE_FILE_OBJECT, part, Some(&mut owner), None, None, None, &mut all).ok()?;
        let _memory = Owned::new(HLOCAL(all.0));
        if owner.is_invalid() {
            return Err(ERROR_INVALID_OWNER.into());
        }
        accounts::sid_text(owner)
    }
}

fn access(name: &HSTRING) -> Result<Access> {
    // The owner of Program Files could replace the agent anyway. That is TrustedInstaller, or Wine's only user.
    let installer = owner_of(&HSTRING::from(program_files()?.as_path()))?;
    let trusted = |sid: String| [SYSTEM, ADMINISTRATORS, &installer].contains(&sid.as_str());
    if !trusted(owner_of(name)?) {
        return Ok(Access::ForeignOwner);
    }
    let (mut list, mut all) = (ptr::null_mut(), PSECURITY_DESCRIPTOR::default());
    let part = DACL_SECURITY_INFORMATION;
    // SAFETY: the list and its entries point into the descriptor, which is freed at the end of this block.
    // An entry's SID is read only after its header has confirmed the layout.
    unsafe {
        GetNamedSecurityInfoW(name, SE_FILE_OBJECT, part, None, None, Some(&mut list), None, &mut all).ok()?;
        let _memory = Owned::new(HLOCAL(all.0));
        // Without a list, everyone has full access.
        if list.is_null() {
            return Ok(Access::Widened);
        }
        for index in 0..(*list).AceCount {
            let mut entry = ptr::null_mut();
            GetAce(list, index.into(), &mut entry)?;
            let entry = entry.cast::<ACCESS_ALLOWED_ACE>();
            if (*entry).Header.AceType != ACCESS_ALLOWED_ACE_TYPE
                || !trusted(accounts::sid_text(PSID((&raw mut (*entry).SidStart).cast()))?)
            {
                return Ok(Access::Widened);
            }
        }
    }
    Ok(Access::Private)
}

/// Restores the owner and the access list. Windows passes the list on to the files inside.
fn restrict(name: &HSTRING) -> Result<()> {
    let memory = private_descriptor()?;
    let descriptor = PSECURITY_DESCRIPTOR(memory.0);
    let parts = OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION | PROTECTED_DACL_SECURITY_INFORMATION;
    let (mut owner, mut list) = (PSID::default(), ptr::null_mut());
    // SAFETY: the owner and the list point into the descriptor, which outlives the calls.
    unsafe {
        GetSecurityDescriptorOwner(descriptor, &mut owner, &mut BOOL(0))?;
        GetSecurityDescriptorDacl(descriptor, &mut BOOL(0), &mut list, &mut BOOL(0))?;
        SetNamedSecurityInfoW(name, SE_FILE_OBJECT, parts, Some(owner), None, Some(list), None).ok()
    }
}

fn private_descriptor() -> Result<Owned<HLOCAL>> {
    let mut descriptor = PSECURITY_DESCRIPTOR::default();
    // SAFETY: on success the descriptor comes from `LocalAlloc` and has no other owner.
    unsafe {
        ConvertStringSecurityDescriptorToSecurityDescriptorW(PRIVATE, SDDL_REVISION_1, &mut descriptor, None)?;
        Ok(Owned::new(HLOCAL(descriptor.0)))
    }
}
