//! Checks an MS-CHAPv2 response against the NT hash in a user's entry.
//!
//! Caveat: there is no bind, so the directory counts no failures and enforces no policy. Only what the entry shows
//! about the account is enforced here.

use quorate_chap::{MsChapV2, NtHash, Success};

use crate::{connection::Entry, directory::Denied, person::Person};

/// Reads 16 bytes or 32 hexadecimal digits.
pub(crate) fn read(entry: &Entry, attribute: &str) -> Option<NtHash> {
    let value = entry.bytes(attribute)?;
    match value.len() {
        32 => u128::from_str_radix(str::from_utf8(value).ok()?, 16)
            .ok()
            .map(u128::to_be_bytes),
        _ => value.try_into().ok(),
    }
    .map(NtHash)
}

/// A lock is reported whatever the password, so that guessing cannot continue. Other states need the right password.
pub(crate) fn verify(entry: &Entry, attribute: &str, person: &Person, response: &MsChapV2) -> Result<Success, Denied> {
    let (own, of_services) = (person.state, person.service_state);
    if own.is_locked || of_services.is_locked {
        return Err(Denied::Locked);
    }
    let success = read(entry, attribute).and_then(|hash| response.verify(&hash));
    let success = success.ok_or(Denied::WrongPassword)?;
    let denial = own.denials().chain(of_services.denials()).next();
    let denial = denial.or((!person.unreadable.is_empty()).then_some(Denied::NotPermittedHere));
    denial.map_or(Ok(success), Err)
}
