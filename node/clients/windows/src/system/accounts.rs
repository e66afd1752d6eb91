//! Passwords, SIDs and the names of accounts and domains.

use quorate_logon::{Account, LogonName, PasswordCheck};
use windows::Win32::Foundation::*;
use windows::Win32::Security::Authentication::Identity::*;
use windows::Win32::Security::Authorization::{ConvertSidToStringSidW, ConvertStringSidToSidW};
use windows::Win32::Security::*;
use windows::Win32::System::SystemInformation::{ComputerNameNetBIOS, GetComputerNameExW};
use windows::Win32::System::Threading::{GetCurrentProcess, OpenProcessToken};
use windows_core::{HSTRING, Owned, PCWSTR, PSTR, PWSTR, Result};

use crate::limits::NAME_UNITS;
use crate::wide;

pub const SYSTEM: &str = "S-1-5-18";
pub const ADMINISTRATORS: &str = "S-1-5-32-544";

/// Aligned room for a `TOKEN_USER` (16 bytes) and the longest SID (68 bytes).
type SidBuffer = [u64; 11];

pub fn check_password(name: &LogonName, password: &str) -> PasswordCheck {
    // `LogonUserW` stops at a zero and LSA does not, so they would see different accounts.
    if [&name.domain, &name.user, password]
        .iter()
        .any(|text| text.contains('\0'))
    {
        return PasswordCheck::Incorrect;
    }
    let sid = log_on(name, password, LOGON32_LOGON_INTERACTIVE)
        .or_else(|error| match WIN32_ERROR::from_error(&error) {
            // A user of Remote Desktop may lack the right to log on at the console.
            Some(ERROR_LOGON_TYPE_NOT_GRANTED) => log_on(name, password, LOGON32_LOGON_NETWORK),
            _ => Err(error),
        })
        .or_else(|error| match WIN32_ERROR::from_error(&error) {
            // Windows reports these only for a correct password, but returns no token.
            Some(ERROR_PASSWORD_EXPIRED | ERROR_PASSWORD_MUST_CHANGE) => sid_of_name(name),
            _ => Err(error),
        });
    match sid {
        Ok(sid) => account(&sid).map_or(PasswordCheck::Unnamed(sid), PasswordCheck::Correct),
        Err(error) if error.code() == ERROR_LOGON_FAILURE.to_hresult() => PasswordCheck::Incorrect,
        Err(error) => PasswordCheck::Refused(error.message()),
    }
}

/// Returns the SID of the account that Windows authenticated.
fn log_on(name: &LogonName, password: &str, kind: LOGON32_LOGON) -> Result<String> {
    let (user, domain, password) = (
        HSTRING::from(&name.user),
        HSTRING::from(&name.domain),
        wide::encode(password),
    );
    let domain = if domain.is_empty() {
        PCWSTR::null()
    } else {
        PCWSTR(domain.as_ptr())
    };
    let mut token = Owned::<HANDLE>::default();
    // SAFETY: the strings end in zero and outlive the call. The domain must be null for a UPN.
    unsafe {
        LogonUserW(
            &user,
            domain,
            PCWSTR(password.as_ptr()),
            kind,
            LOGON32_PROVIDER_DEFAULT,
            &mut *token,
        )
    }?;
    sid_of_token(&token)
}

/// The SID of the account that runs this process, even if the thread is impersonating another.
pub fn own_sid() -> Result<String> {
    let mut token = Owned::<HANDLE>::default();
    // SAFETY: the handle of the current process is always valid.
    unsafe { OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY, &mut *token) }?;
    sid_of_token(&token)
}

pub fn sid_of_token(token: &Owned<HANDLE>) -> Result<String> {
    let mut buffer = SidBuffer::default();
    // SAFETY: the buffer has the stated size. On success it holds a `TOKEN_USER` and the SID to which that points.
    unsafe {
        let user = buffer.as_mut_ptr().cast::<TOKEN_USER>();
        GetTokenInformation(
            **token,
            TokenUser,
            Some(user.cast()),
            size_of::<SidBuffer>() as u32,
            &mut 0,
        )?;
        sid_text((*user).User.Sid)
    }
}

pub fn exists(name: &LogonName) -> bool {
    if name.user.starts_with("S-1-") {
        account(&name.user).is_ok()
    } else {
        sid_of_name(name).is_ok()
    }
}

fn sid_of_name(LogonName { domain, user }: &LogonName) -> Result<String> {
    let name = HSTRING::from(if domain.is_empty() {
        user.clone()
    } else {
        format!(r"{domain}\{user}")
    });
    let (mut sid, mut domain) = (SidBuffer::default(), [0; NAME_UNITS]);
    let (sid, domain) = (PSID(sid.as_mut_ptr().cast()), PWSTR(domain.as_mut_ptr()));
    let (mut sid_size, mut domain_size, mut kind) = (SECURITY_MAX_SID_SIZE, NAME_UNITS as u32, SidTypeUser);
    // SAFETY: both buffers have at least the stated sizes, and the SID is read only after it was written.
    unsafe {
        LookupAccountNameW(
            None,
            &name,
            Some(sid),
            &mut sid_size,
            Some(domain),
            &mut domain_size,
            &mut kind,
        )?;
        sid_text(sid)
    }
}

fn account(sid: &str) -> Result<Account> {
    let (mut user, mut domain) = ([0; NAME_UNITS], [0; NAME_UNITS]);
    let (mut user_size, mut domain_size, mut kind) = (NAME_UNITS as u32, NAME_UNITS as u32, SidTypeUser);
    let mut binary = PSID::default();
    // SAFETY: both buffers have the stated sizes. The SID comes from `LocalAlloc` and is freed after the lookup.
    unsafe {
        ConvertStringSidToSidW(&HSTRING::from(sid), &mut binary)?;
        let _memory = Owned::new(HLOCAL(binary.0));
        let (user, domain) = (Some(PWSTR(user.as_mut_ptr())), Some(PWSTR(domain.as_mut_ptr())));
        LookupAccountSidW(None, binary, user, &mut user_size, domain, &mut domain_size, &mut kind)?;
    }
    Ok(Account {
        sid: sid.to_owned(),
        domain: wide::decode(&domain).to_string(),
        user: wide::decode(&user).to_string(),
    })
}

/// # Safety
/// `sid` must point to a SID.
pub unsafe fn sid_text(sid: PSID) -> Result<String> {
    let mut text = PWSTR::null();
    // SAFETY: on success `text` is a string from `LocalAlloc`, which is freed after it has been copied.
    unsafe {
        ConvertSidToStringSidW(sid, &mut text)?;
        let _memory = Owned::new(HLOCAL(text.0.cast()));
        Ok(text.to_string()?)
    }
}

pub fn computer_name() -> Result<String> {
    let (mut name, mut size) = ([0; NAME_UNITS], NAME_UNITS as u32);
    // SAFETY: the buffer has the stated size.
    unsafe { GetComputerNameExW(ComputerNameNetBIOS, Some(PWSTR(name.as_mut_ptr())), &mut size) }?;
    Ok(wide::decode(&name).to_string())
}

/// Asks LSA, because `NetGetJoinInformation` needs a service that may start later than the logon screen.
pub fn joined_domain() -> Option<String> {
    let mut policy = Owned::<LSA_HANDLE>::default();
    let mut buffer = std::ptr::null_mut();
    // SAFETY: on success the buffer holds the requested structure, whose name is copied before the buffer is freed.
    unsafe {
        let access = POLICY_VIEW_LOCAL_INFORMATION as u32;
        LsaOpenPolicy(None, &LSA_OBJECT_ATTRIBUTES::default(), access, &mut *policy)
            .ok()
            .ok()?;
        LsaQueryInformationPolicy(*policy, PolicyPrimaryDomainInformation, &mut buffer)
            .ok()
            .ok()?;
        let POLICY_PRIMARY_DOMAIN_INFO { Name: name, Sid: sid } = *buffer.cast();
        // A workgroup has a name but no SID.
        let domain = (!sid.is_invalid() && name.Length > 0)
            .then(|| String::from_utf16_lossy(std::slice::from_raw_parts(name.Buffer.0, usize::from(name.Length / 2))));
        let _ = LsaFreeMemory(Some(buffer));
        domain
    }
}

/// LSA's number for Negotiate, the package that chooses between Kerberos and NTLM.
pub fn negotiate_package() -> Result<u32> {
    let mut name = *b"Negotiate\0";
    let size = name.len() as u16;
    let name = LSA_STRING {
        Length: size - 1,
        MaximumLength: size,
        Buffer: PSTR(name.as_mut_ptr()),
    };
    let (mut lsa, mut package) = (HANDLE::default(), 0);
    // SAFETY: the name outlives the lookup, and the handle is closed once, after its last use.
    unsafe {
        LsaConnectUntrusted(&mut lsa).ok()?;
        let status = LsaLookupAuthenticationPackage(lsa, &name, &mut package);
        let _ = LsaDeregisterLogonProcess(lsa);
        status.ok().map(|()| package)
    }
}
