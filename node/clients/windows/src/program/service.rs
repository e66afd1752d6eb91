//! The service: checks in with the cluster, and notices sessions that started without a second factor.
//!
//! Logons do not depend on it.

use std::ffi::c_void;
use std::sync::OnceLock;
use std::sync::mpsc::{self, RecvTimeoutError, SyncSender};
use std::thread;

use quorate_logon::CHECK_IN_INTERVAL;
use windows::Win32::Foundation::{ERROR_CALL_NOT_IMPLEMENTED, NO_ERROR};
use windows::Win32::System::RemoteDesktop::WTSSESSION_NOTIFICATION;
use windows::Win32::System::Services::*;
use windows::Win32::UI::WindowsAndMessaging::{
    WTS_CONSOLE_CONNECT, WTS_REMOTE_CONNECT, WTS_SESSION_LOGON, WTS_SESSION_UNLOCK,
};
use windows_core::{PCWSTR, PWSTR, Result, w};

use crate::limits::{QUEUED_SESSIONS, STOP_WAIT_MS};
use crate::system::{self, event_log::catch_panic};

const NAME: PCWSTR = w!("QuorateAgent");

static CONTROLS: OnceLock<SyncSender<Control>> = OnceLock::new();

enum Control {
    SessionOpened(u32),
    Stop,
}

/// Connects to the service control manager, and returns when the service has stopped.
pub fn run() -> Result<()> {
    let service = SERVICE_TABLE_ENTRYW {
        lpServiceName: PWSTR(NAME.0.cast_mut()),
        lpServiceProc: Some(service_main),
    };
    // SAFETY: the table ends with an empty entry and outlives the call. The name is only read.
    unsafe { StartServiceCtrlDispatcherW([service, SERVICE_TABLE_ENTRYW::default()].as_ptr()) }
}

extern "system" fn service_main(_: u32, _: *mut PWSTR) {
    let (sender, controls) = mpsc::sync_channel(QUEUED_SESSIONS);
    CONTROLS.get_or_init(|| sender);
    // SAFETY: the name is constant, and the handler uses no context.
    let Ok(service) = (unsafe { RegisterServiceCtrlHandlerExW(NAME, Some(handle), None) }) else {
        return;
    };
    report(
        service,
        SERVICE_RUNNING,
        SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_SESSIONCHANGE,
    );
    let (running, stopped) = mpsc::channel();
    catch_panic(|| {
        thread::scope(|scope| {
            scope.spawn(move || keep_checking_in(&stopped));
            while let Ok(Control::SessionOpened(id)) = controls.recv() {
                catch_panic(|| system::agent().session_opened(id));
            }
            report(service, SERVICE_STOP_PENDING, 0);
            drop(running);
        });
    });
    report(service, SERVICE_STOPPED, 0);
}

fn keep_checking_in(stopped: &mpsc::Receiver<()>) {
    loop {
        // The next check-in repeats whatever this one fails to deliver.
        catch_panic(|| system::agent().check_in().ok());
        if stopped.recv_timeout(CHECK_IN_INTERVAL) != Err(RecvTimeoutError::Timeout) {
            return;
        }
    }
}

unsafe extern "system" fn handle(control: u32, change: u32, data: *mut c_void, _: *mut c_void) -> u32 {
    let control = match (control, change) {
        (SERVICE_CONTROL_STOP, _) => Some(Control::Stop),
        (
            SERVICE_CONTROL_SESSIONCHANGE,
            WTS_SESSION_LOGON | WTS_SESSION_UNLOCK | WTS_REMOTE_CONNECT | WTS_CONSOLE_CONNECT,
        ) => {
            // SAFETY: for this control, the data is a notification that is valid during the call.
            let session = unsafe { data.cast::<WTSSESSION_NOTIFICATION>().as_ref() };
            session.map(|session| Control::SessionOpened(session.dwSessionId))
        }
        (SERVICE_CONTROL_SESSIONCHANGE | SERVICE_CONTROL_INTERROGATE, _) => None,
        _ => return ERROR_CALL_NOT_IMPLEMENTED.0,
    };
    if let (Some(control), Some(controls)) = (control, CONTROLS.get()) {
        let _ = controls.send(control);
    }
    NO_ERROR.0
}

fn report(service: SERVICE_STATUS_HANDLE, state: SERVICE_STATUS_CURRENT_STATE, accepted: u32) {
    let status = SERVICE_STATUS {
        dwServiceType: SERVICE_WIN32_OWN_PROCESS,
        dwCurrentState: state,
        dwControlsAccepted: accepted,
        dwWaitHint: if state == SERVICE_STOP_PENDING { STOP_WAIT_MS } else { 0 },
        ..Default::default()
    };
    // SAFETY: the handle stays valid until the service has reported that it stopped.
    let _ = unsafe { SetServiceStatus(service, &status) };
}
