//! Console and Remote Desktop sessions.

use std::net::IpAddr;
use std::{process, ptr, slice};

use quorate_logon::{Account, Context, Language, Scenario, Session};
use windows::Win32::Foundation::HANDLE;
use windows::Win32::Globalization::GetThreadUILanguage;
use windows::Win32::System::RemoteDesktop::*;
use windows::Win32::UI::WindowsAndMessaging::{GetSystemMetrics, SM_REMOTESESSION};
use windows_core::{Owned, PWSTR, Result};

use super::accounts;
use crate::wide;

/// Describes the session in which this process shows its screen.
pub fn context(scenario: Scenario) -> Result<Context> {
    let mut session = 0;
    // SAFETY: the only pointer is to a local variable.
    let language = unsafe {
        ProcessIdToSessionId(process::id(), &mut session)?;
        Language::from_id(GetThreadUILanguage())
    };
    let remote = is_remote();
    let address = if remote { peer_address(session) } else { None };
    Ok(Context {
        scenario,
        remote,
        session,
        address,
        language,
    })
}

/// Whether this process is shown over Remote Desktop. The system metric alone misses sessions with a virtual GPU.
pub fn is_remote() -> bool {
    // SAFETY: the call takes no pointers.
    has_remote_protocol(WTS_CURRENT_SESSION) || unsafe { GetSystemMetrics(SM_REMOTESESSION) } != 0
}

/// The sessions that have a user. Only SYSTEM can see them.
pub fn with_users() -> Vec<Session> {
    let (mut list, mut count) = (ptr::null_mut(), 0);
    // SAFETY: on success the list has `count` entries, which are read before it is freed.
    unsafe {
        if WTSEnumerateSessionsW(None, 0, 1, &mut list, &mut count).is_err() || list.is_null() {
            return Vec::new();
        }
        let entries = slice::from_raw_parts(list, count as usize);
        let sessions = entries.iter().filter_map(|entry| session(entry.SessionId)).collect();
        WTSFreeMemory(list.cast());
        sessions
    }
}

fn session(id: u32) -> Option<Session> {
    let text = |class| Some(wide::decode(&query(id, class)?).to_string());
    let user = text(WTSUserName).filter(|user| !user.is_empty())?;
    let mut token = Owned::<HANDLE>::default();
    // SAFETY: the only pointer is to a local variable.
    unsafe { WTSQueryUserToken(id, &mut *token) }.ok()?;
    let account = Account {
        sid: accounts::sid_of_token(&token).ok()?,
        domain: text(WTSDomainName)?,
        user,
    };
    Some(Session {
        id,
        account,
        remote: has_remote_protocol(id),
    })
}

fn has_remote_protocol(id: u32) -> bool {
    matches!(query(id, WTSClientProtocolType).as_deref(), Some(&[protocol, ..]) if protocol != 0)
}

fn query(id: u32, class: WTS_INFO_CLASS) -> Option<Vec<u16>> {
    let (mut buffer, mut bytes) = (PWSTR::null(), 0);
    // SAFETY: on success the buffer has the reported size, and it is copied before it is freed.
    unsafe {
        WTSQuerySessionInformationW(None, id, class, &mut buffer, &mut bytes).ok()?;
        let units = (!buffer.is_null()).then(|| slice::from_raw_parts(buffer.0, bytes as usize / 2).to_vec());
        WTSFreeMemory(buffer.0.cast());
        units
    }
}

/// `WINSTATIONREMOTEADDRESS` in Microsoft's specification MS-TSTS.
#[derive(Default)]
#[repr(C)]
struct RemoteAddress {
    family: u16,
    _padded_port: [u16; 3],
    v4: [u8; 4],
    v6: [u8; 16],
    _scope: u32,
}

/// The address from which the connection came. `WTSClientAddress` is unsuitable for rules: the client chooses it.
fn peer_address(id: u32) -> Option<IpAddr> {
    const REMOTE_ADDRESS: u32 = 29;
    const AF_INET: u16 = 2;
    const AF_INET6: u16 = 23;
    windows_core::link!("winsta.dll" "system" fn WinStationQueryInformationW(
        server: HANDLE, id: u32, class: u32, buffer: *mut RemoteAddress, size: u32, written: *mut u32
    ) -> u8);

    let (mut peer, size) = (RemoteAddress::default(), size_of::<RemoteAddress>() as u32);
    // SAFETY: the buffer has the stated size, and any bytes are valid for its fields.
    let found = unsafe { WinStationQueryInformationW(HANDLE::default(), id, REMOTE_ADDRESS, &mut peer, size, &mut 0) };
    let address = match peer.family {
        AF_INET => IpAddr::from(peer.v4),
        AF_INET6 => IpAddr::from(peer.v6).to_canonical(),
        _ => return None,
    };
    (found != 0 && !address.is_unspecified()).then_some(address)
}
