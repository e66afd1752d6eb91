//! Reads and writes `HKEY_LOCAL_MACHINE`.

use std::ffi::c_void;

use quorate_logon::{Provider, Value};
use windows::Win32::Foundation::WIN32_ERROR;
use windows_core::{GUID, Result};
use windows_registry::{LOCAL_MACHINE, Type};

const PROVIDERS: &str = r"SOFTWARE\Microsoft\Windows\CurrentVersion\Authentication\Credential Providers";

#[link(name = "advapi32")]
unsafe extern "system" {
    fn RegFlushKey(key: *mut c_void) -> WIN32_ERROR;
}

pub fn value(key: &str, name: &str) -> Result<Value> {
    let value = LOCAL_MACHINE.open(key)?.get_value(name)?;
    Ok(match value.ty() {
        Type::U32 => Value::Number(value.try_into()?),
        Type::MultiString => Value::Text(Vec::<String>::try_from(value)?.join("\n").trim_end().to_owned()),
        _ => Value::Text(value.try_into()?),
    })
}

pub fn write(key: &str, name: &str, number: u32) -> Result<()> {
    let key = LOCAL_MACHINE.create(key)?;
    key.set_u32(name, number)?;
    // SAFETY: the key is open.
    unsafe { RegFlushKey(key.as_raw()) }.ok()
}

pub fn providers() -> Result<Vec<Provider>> {
    let all = LOCAL_MACHINE.open(PROVIDERS)?;
    let provider = |key: String| {
        let id = GUID::try_from(key.trim_matches(['{', '}'])).ok()?.to_u128();
        let name = all.open(key).and_then(|key| key.get_string("")).unwrap_or_default();
        Some(Provider { id, name })
    };
    Ok(all.keys()?.filter_map(provider).collect())
}
