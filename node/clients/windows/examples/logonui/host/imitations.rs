//! Strict imitations of the calls that Wine lacks or answers with a stub. Wine's `LogonUserW` accepts any password.
//!
//! They show that the provider passes the right arguments and acts on the results, not that Windows behaves this way.
//! Each has the safety contract of the function that it replaces, and omits trailing parameters that it does not read,
//! which the x64 calling convention allows.

use std::ffi::c_void;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::{mem, slice};

use windows::Win32::Foundation::*;
use windows::Win32::Security::Authentication::Identity::{LSA_STRING, LSA_UNICODE_STRING, POLICY_PRIMARY_DOMAIN_INFO};
use windows::Win32::Security::Authorization::{ConvertSidToStringSidW, ConvertStringSidToSidW};
use windows::Win32::Security::*;
use windows::Win32::UI::WindowsAndMessaging::SM_REMOTESESSION;
use windows_core::{BOOL, HSTRING, PCWSTR, PWSTR, Result};

use super::imports::replace;

pub const DOMAIN: &str = "CORP";
pub const NEGOTIATE: u32 = 77;
/// The prefix that stands for encryption by `CredProtectW`.
pub const PROTECTED: &str = "protected:";
pub static REMOTE: AtomicBool = AtomicBool::new(false);
pub static SYSTEM: AtomicBool = AtomicBool::new(true);

const USERS: [&str; 6] = ["alice", "bob", "carol", "dave", "erin", "expired"];
const PASSWORD: &str = "Pässwort 🔑";
/// The first user's RID. A RID also serves as the handle of the user's token, far above any real handle.
const FIRST_RID: usize = 1_000_000;
const WINE_USER: &str = "S-1-5-21-0-0-0-1000";

static CALLS: Mutex<Vec<String>> = Mutex::new(Vec::new());

pub fn install() -> Result<()> {
    let imitations = [
        (c"LogonUserW", log_on as *const ()),
        (c"GetTokenInformation", token_user as _),
        (c"LookupAccountNameW", sid_of_name as _),
        (c"LookupAccountSidW", name_of_sid as _),
        (c"ConvertSidToStringSidW", sid_text as _),
        (c"LsaQueryInformationPolicy", primary_domain as _),
        (c"LsaFreeMemory", zero as _),
        (c"LsaLookupAuthenticationPackage", package as _),
        (c"CredProtectW", protect as _),
        (c"CredIsProtectedW", is_protected as _),
        (c"CredUnprotectW", unprotect as _),
        (c"GetSystemMetrics", metric as _),
        (c"WTSEnumerateSessionsW", zero as _),
        (c"WTSQuerySessionInformationW", zero as _),
        (c"WinStationQueryInformationW", peer_address as _),
        (c"ReportEventW", report_event as _),
    ];
    // SAFETY: the signatures match, and the DLL has not started a thread yet.
    imitations
        .into_iter()
        .try_for_each(|(name, imitation)| unsafe { replace(name, imitation) })
}

/// The password checks and event log entries since the previous call.
pub fn take_calls() -> Vec<String> {
    mem::take(&mut CALLS.lock().expect("poisoned"))
}

fn record(call: String) {
    CALLS.lock().expect("poisoned").push(call);
}

/// A string parameter. Only the DLL creates values of this type.
#[repr(transparent)]
struct Input(PCWSTR);

impl Input {
    fn read(&self) -> String {
        if self.0.is_null() {
            String::new()
        } else {
            // SAFETY: the DLL passes null or a string that ends in zero.
            unsafe { self.0.to_hstring() }.to_string_lossy()
        }
    }
}

/// A buffer for a string. Only the DLL creates values of this type.
#[repr(transparent)]
struct Output(*mut u16);

impl Output {
    fn write(self, size: &mut u32, text: &str) -> BOOL {
        let units: Vec<_> = text.encode_utf16().chain([0]).collect();
        // SAFETY: the DLL passes a buffer together with its size.
        let buffer = unsafe { slice::from_raw_parts_mut(self.0, *size as usize) };
        buffer[..units.len()].copy_from_slice(&units);
        *size = units.len() as u32;
        TRUE
    }
}

fn rid(name: &str) -> Option<usize> {
    let index = USERS
        .iter()
        .position(|user| name.eq_ignore_ascii_case(&format!(r"{DOMAIN}\{user}")))?;
    Some(FIRST_RID + index)
}

fn leaked_sid(rid: usize) -> PSID {
    let mut sid = PSID::default();
    // SAFETY: both arguments outlive the call.
    unsafe { ConvertStringSidToSidW(&HSTRING::from(format!("S-1-5-21-1-2-3-{rid}")), &mut sid) }.expect("invalid SID");
    sid
}

fn fail(error: WIN32_ERROR) -> BOOL {
    // SAFETY: the call takes no pointers.
    unsafe { SetLastError(error) };
    FALSE
}

extern "system" fn zero() -> u32 {
    0
}

extern "system" fn log_on(
    user: Input,
    domain: Input,
    password: Input,
    kind: LOGON32_LOGON,
    _: u32,
    token: &mut usize,
) -> BOOL {
    let name = format!(r"{}\{}", domain.read(), user.read());
    record(format!("check {name}"));
    let changed = user.read() == "expired" && password.read() == "new";
    let Some(rid) = rid(&name).filter(|_| changed || password.read() == PASSWORD) else {
        return fail(ERROR_LOGON_FAILURE);
    };
    match USERS[rid - FIRST_RID] {
        "expired" if !changed => fail(ERROR_PASSWORD_EXPIRED),
        _ if REMOTE.load(Relaxed) && kind == LOGON32_LOGON_INTERACTIVE => fail(ERROR_LOGON_TYPE_NOT_GRANTED),
        _ => {
            *token = rid;
            TRUE
        }
    }
}

unsafe extern "system" fn token_user(
    token: HANDLE,
    class: TOKEN_INFORMATION_CLASS,
    out: *mut c_void,
    size: u32,
    written: *mut u32,
) -> BOOL {
    assert_eq!(class, TokenUser);
    // SAFETY: the caller provides room for a `TOKEN_USER`.
    unsafe {
        if (token.0 as usize) < FIRST_RID {
            return GetTokenInformation(token, class, Some(out), size, written)
                .is_ok()
                .into();
        }
        (*out.cast::<TOKEN_USER>()).User.Sid = leaked_sid(token.0 as usize);
    }
    TRUE
}

unsafe extern "system" fn sid_of_name(_: Input, name: Input, sid: PSID, size: &u32) -> BOOL {
    let Some(rid) = rid(&name.read()) else {
        return fail(ERROR_NONE_MAPPED);
    };
    // SAFETY: the caller provides `size` bytes.
    unsafe { CopySid(*size, sid, leaked_sid(rid)) }.is_ok().into()
}

unsafe extern "system" fn name_of_sid(
    _: Input,
    sid: PSID,
    user: Output,
    user_size: &mut u32,
    domain: Output,
    domain_size: &mut u32,
) -> BOOL {
    // SAFETY: the SID came from `leaked_sid`, so it has five subauthorities.
    let rid = unsafe { *GetSidSubAuthority(sid, 4) } as usize;
    let _ = domain.write(domain_size, DOMAIN);
    user.write(user_size, USERS[rid - FIRST_RID])
}

/// Presents Wine's only user as SYSTEM.
unsafe extern "system" fn sid_text(sid: PSID, text: &mut PWSTR) -> BOOL {
    // SAFETY: the caller passes a SID, and on success `text` is a string.
    unsafe {
        ConvertSidToStringSidW(sid, text).expect("invalid SID");
        if SYSTEM.load(Relaxed) && text.to_hstring() == WINE_USER {
            return Output(text.0).write(&mut (WINE_USER.len() as u32), "S-1-5-18");
        }
    }
    TRUE
}

extern "system" fn primary_domain(_: HANDLE, _: u32, out: &mut *mut POLICY_PRIMARY_DOMAIN_INFO) -> NTSTATUS {
    let units = DOMAIN.encode_utf16().collect::<Vec<_>>().leak();
    let length = size_of_val(units) as u16;
    let name = LSA_UNICODE_STRING {
        Length: length,
        MaximumLength: length,
        Buffer: PWSTR(units.as_mut_ptr()),
    };
    *out = Box::into_raw(Box::new(POLICY_PRIMARY_DOMAIN_INFO {
        Name: name,
        Sid: leaked_sid(0),
    }));
    STATUS_SUCCESS
}

unsafe extern "system" fn package(_: HANDLE, name: &LSA_STRING, package: &mut u32) -> NTSTATUS {
    // SAFETY: the string has the stated length.
    let name = unsafe { slice::from_raw_parts(name.Buffer.0, name.Length.into()) };
    assert_eq!(name, b"Negotiate");
    *package = NEGOTIATE;
    STATUS_SUCCESS
}

extern "system" fn protect(_: BOOL, plain: Input, length: u32, out: Output, size: &mut u32) -> BOOL {
    assert_eq!(
        length as usize,
        plain.read().encode_utf16().count() + 1,
        "the length must include the zero"
    );
    out.write(size, &format!("{PROTECTED}{}", plain.read()))
}

extern "system" fn is_protected(text: Input, protection: &mut u32) -> BOOL {
    *protection = text.read().starts_with(PROTECTED).into();
    TRUE
}

extern "system" fn unprotect(_: BOOL, text: Input, _: u32, out: Output, size: &mut u32) -> BOOL {
    out.write(size, text.read().strip_prefix(PROTECTED).expect("not protected"))
}

extern "system" fn metric(index: i32) -> i32 {
    (index == SM_REMOTESESSION.0 && REMOTE.load(Relaxed)).into()
}

extern "system" fn peer_address(_: HANDLE, _: u32, class: u32, out: &mut [u8; 32], size: u32) -> u8 {
    assert_eq!((class, size), (29, 32));
    out[..12].copy_from_slice(&[2, 0, 0, 0, 0xc0, 0x01, 0, 0, 203, 0, 113, 7]);
    1
}

extern "system" fn report_event(_: HANDLE, _: u16, _: u16, id: u32, _: PSID, _: u16, _: u32, text: &Input) -> BOOL {
    record(format!("event {id}: {}", text.read()));
    TRUE
}
