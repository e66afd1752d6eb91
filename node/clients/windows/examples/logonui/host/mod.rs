//! The commands, and the order in which LogonUI calls a provider.

mod buffers;
mod display;
mod imitations;
mod imports;

use std::io;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::Duration;

use quorate_logon::{FILTER_ID, PROVIDER_ID};
use serde_json::{Value, json};
use windows::Win32::Foundation::NTSTATUS;
use windows::Win32::System::Com::*;
use windows::Win32::UI::Shell::{CREDENTIAL_PROVIDER_CREDENTIAL_SERIALIZATION as Serialization, *};
use windows_core::{BOOL, ComObject, GUID, HSTRING, Interface, PWSTR, implement};

use display::Display;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const ADVISE_CONTEXT: usize = 42;

pub fn run() -> Result<()> {
    // SAFETY: this is the thread's first use of COM.
    unsafe { CoInitializeEx(None, COINIT_APARTMENTTHREADED) }.ok()?;
    create::<ICredentialProvider>(PROVIDER_ID)?;
    let filter = create::<ICredentialProviderFilter>(FILTER_ID)?;
    imitations::install()?;
    let mut screen = None;
    for line in io::stdin().lines() {
        let words: Vec<String> = serde_json::from_str(&line?)?;
        let mut result = match words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
            ["filter", usage] => apply(&filter, usage)?,
            ["open", usage] => open(&mut screen, usage, None)?,
            ["connect", user, password] => open(&mut screen, "remote", Some(redirect(&filter, user, password)?))?,
            ref command => screen.as_mut().ok_or("no tile")?.command(command)?,
        };
        result["calls"] = imitations::take_calls().into();
        println!("{result}");
    }
    drop((screen, filter));
    // SAFETY: every interface has been released.
    unsafe { CoUninitialize() };
    Ok(())
}

fn create<T: Interface>(class: u128) -> Result<T> {
    // SAFETY: COM is initialised on this thread.
    Ok(unsafe { CoCreateInstance(&GUID::from_u128(class), None, CLSCTX_INPROC_SERVER) }?)
}

/// Makes this process look like the named one, and returns its usage scenario and `CREDUIWIN` flags.
fn enter(usage: &str) -> (CREDENTIAL_PROVIDER_USAGE_SCENARIO, u32) {
    imitations::REMOTE.store(usage == "remote", Relaxed);
    imitations::SYSTEM.store(usage != "application", Relaxed);
    match usage {
        "logon" | "remote" => (CPUS_LOGON, 0),
        "unlock" => (CPUS_UNLOCK_WORKSTATION, 0),
        "change-password" => (CPUS_CHANGE_PASSWORD, 0),
        "uac" | "application" => (CPUS_CREDUI, 0x100),
        "plain-text" => (CPUS_CREDUI, 0x1),
        _ => panic!("unknown usage {usage}"),
    }
}

fn apply(filter: &ICredentialProviderFilter, usage: &str) -> Result<Value> {
    let (usage, flags) = enter(usage);
    let (providers, mut allowed) = ([PasswordCredentialProvider, GUID::from_u128(PROVIDER_ID)], [BOOL(1); 2]);
    // SAFETY: both arrays have two entries.
    unsafe { filter.Filter(usage, flags, providers.as_ptr(), allowed.as_mut_ptr(), 2) }?;
    Ok(json!({"password": allowed[0].as_bool(), "quorate": allowed[1].as_bool()}))
}

/// Offers the filter what Network Level Authentication would pass on.
fn redirect(filter: &ICredentialProviderFilter, user: &str, password: &str) -> Result<Serialization> {
    enter("remote");
    let (mut bytes, mut redirected) = (buffers::remote_logon(user, password), Serialization::default());
    let given = Serialization {
        ulAuthenticationPackage: imitations::NEGOTIATE,
        clsidCredentialProvider: PasswordCredentialProvider,
        cbSerialization: bytes.len().try_into()?,
        rgbSerialization: bytes.as_mut_ptr(),
    };
    // SAFETY: the bytes outlive the call.
    unsafe { filter.UpdateRemoteCredential(&given, &mut redirected) }?;
    assert_ne!(
        redirected.rgbSerialization, given.rgbSerialization,
        "the filter must return a copy"
    );
    Ok(redirected)
}

fn open(screen: &mut Option<Screen>, usage: &str, remote: Option<Serialization>) -> Result<Value> {
    *screen = None;
    let (provider, (usage, flags)) = (create::<ICredentialProvider>(PROVIDER_ID)?, enter(usage));
    let (sender, changes) = mpsc::channel();
    // SAFETY: the serialization comes from the filter, and is freed after its last use.
    let credential = unsafe {
        if provider.SetUsageScenario(usage, flags).is_err() {
            return Ok(json!({}));
        }
        if let Some(remote) = remote {
            provider.SetSerialization(&remote)?;
            buffers::take(remote);
        }
        provider.Advise(&ICredentialProviderEvents::from(Changes(sender)), ADVISE_CONTEXT)?;
        provider.GetCredentialAt(0)?
    };
    screen
        .insert(Screen {
            provider,
            credential,
            changes,
            display: ComObject::default(),
        })
        .command(&["enumerate"])
}

struct Screen {
    provider: ICredentialProvider,
    credential: ICredentialProviderCredential,
    changes: Receiver<usize>,
    display: ComObject<Display>,
}

impl Screen {
    fn command(&self, command: &[&str]) -> Result<Value> {
        let Self {
            credential,
            display,
            changes,
            ..
        } = self;
        // SAFETY: all pointers are to local variables that outlive the calls.
        let submit = unsafe {
            match *command {
                ["type", label, text] => credential
                    .SetStringValue(display.enter(label, text), &HSTRING::from(text))
                    .map(|()| false)?,
                ["click", text] => credential.CommandLinkClicked(display.link(text)).map(|()| false)?,
                ["submit"] => true,
                ["enumerate"] => self.enumerate()?,
                ["deselect"] => credential.SetDeselected().map(|()| false)?,
                ["wait"] => {
                    assert_eq!(changes.recv_timeout(Duration::from_secs(60))?, ADVISE_CONTEXT);
                    self.enumerate()?
                }
                ["report", status] => {
                    let (status, mut icon) = (NTSTATUS(u32::from_str_radix(status, 16)?.cast_signed()), CPSI_NONE);
                    credential.UnAdvise()?;
                    credential.ReportResult(status, NTSTATUS(0), &mut PWSTR::null(), &mut icon)?;
                    self.select()?
                }
                _ => panic!("unknown command {command:?}"),
            }
        };
        let buffer = if submit { self.submit()? } else { Value::Null };
        Ok(json!({"submitted": submit, "buffer": buffer, "tile": display.describe()}))
    }

    /// Reads and selects the tile. Returns whether it asks to be submitted.
    fn enumerate(&self) -> Result<bool> {
        let (mut count, mut default, mut by_provider) = (0, u32::MAX, BOOL(0));
        // SAFETY: all pointers are to local variables.
        unsafe {
            self.credential.UnAdvise()?;
            self.provider
                .GetCredentialCount(&mut count, &mut default, &mut by_provider)?;
            assert_eq!((count, &self.provider.GetCredentialAt(default)?), (1, &self.credential));
        }
        self.display.read(&self.provider, &self.credential)?;
        let by_credential = self.select()?;
        assert!(
            !(by_provider.as_bool() && by_credential),
            "the tile asked twice to be submitted"
        );
        Ok(by_provider.as_bool() || by_credential)
    }

    fn select(&self) -> Result<bool> {
        // SAFETY: the credential takes its own reference to the callback.
        unsafe {
            self.credential
                .Advise(&self.display.to_interface::<ICredentialProviderCredentialEvents>())?;
            Ok(self.credential.SetSelected()?.as_bool())
        }
    }

    fn submit(&self) -> Result<Value> {
        let (mut response, mut buffer, mut text, mut icon) = Default::default();
        // SAFETY: all pointers are to local variables, and the buffer is taken only if the provider returned one.
        unsafe {
            self.credential
                .GetSerialization(&mut response, &mut buffer, &mut text, &mut icon)?;
            if response == CPGSR_RETURN_CREDENTIAL_FINISHED {
                return Ok(buffers::take(buffer));
            }
        }
        assert_eq!(
            (response, buffer),
            (CPGSR_NO_CREDENTIAL_NOT_FINISHED, Serialization::default())
        );
        Ok(Value::Null)
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        // SAFETY: the calls take no pointers.
        unsafe { self.credential.UnAdvise().and(self.provider.UnAdvise()) }.expect("UnAdvise failed");
    }
}

#[implement(ICredentialProviderEvents)]
struct Changes(Sender<usize>);

impl ICredentialProviderEvents_Impl for Changes_Impl {
    fn CredentialsChanged(&self, context: usize) -> windows_core::Result<()> {
        let _ = self.0.send(context);
        Ok(())
    }
}
