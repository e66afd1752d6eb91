//! The arguments and results of NetrLogonSamLogonEx (MS-NRPC §3.5.4.5.1).

use quorate_chap::{MsChapV2, PasswordHashHash};
use zeroize::Zeroizing;

use crate::ndr::{Reader, Writer, utf16};
use crate::{Account, Error};

const NETWORK_INFORMATION: u16 = 2;

/// At this level, only the connection encrypts the user's key. Lower levels also encrypt it with the account's latest
/// session key, which yields a wrong key, unnoticed, if another session has been negotiated in the meantime.
const VALIDATION_SAM_INFO_4: u16 = 6;

/// A response has the form of NTLMv1, which most controllers refuse without this flag.
const MSV1_0_ALLOW_MSVCHAPV2: u32 = 0x1_0000;
const MSV1_0_DONT_TRY_GUEST_ACCOUNT: u32 = 0x10;

const LOGON_GUEST: u32 = 1;

/// A user in the domain of the computer account.
pub struct User {
    /// The `sAMAccountName`.
    pub name: String,
    /// The binary `objectSid`. A logon counts only if the controller has checked exactly this account.
    pub sid: Vec<u8>,
}

/// Why a controller rejects a user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rejection {
    /// The name is unknown, belongs to another account, or was admitted only as a guest.
    NoSuchUser,
    /// The response is wrong, or the controller does not allow MS-CHAPv2.
    WrongPassword,
    /// The account is disabled.
    Disabled,
    /// The account is locked.
    Locked,
    /// The account has expired.
    Expired,
    /// The password has expired.
    PasswordExpired,
    /// The password must be changed first.
    MustChangePassword,
    /// The user may not log in at this time.
    OutsideLogonHours,
    /// The user may not log in from this computer, or not with NTLM.
    Restricted,
}

pub(crate) fn arguments(server: &str, account: &Account, user: &str, response: &MsChapV2) -> Zeroizing<Vec<u8>> {
    let [domain, user, workstation] = [&account.domain, user, &account.computer].map(utf16);
    let (reserved, no_lm_response, extra_flags) = ([0; 8], [0; 8], 0);
    let mut call = Writer::default();
    call.pointer().string(server).pointer().string(&account.computer);
    // The level appears as an argument, and again as the tag of the union.
    call.u16(NETWORK_INFORMATION).u16(NETWORK_INFORMATION).pointer();
    call.counted(&domain)
        .u32(MSV1_0_ALLOW_MSVCHAPV2 | MSV1_0_DONT_TRY_GUEST_ACCOUNT);
    call.bytes(&reserved).counted(&user).counted(&workstation);
    call.bytes(&response.challenge())
        .counted(&response.nt_response)
        .bytes(&no_lm_response);
    call.array(&domain, 2).array(&user, 2).array(&workstation, 2);
    call.array(&response.nt_response, 1);
    call.u16(VALIDATION_SAM_INFO_4).u32(extra_flags).finish()
}

/// The verdict about the account with this SID.
pub(crate) fn read_verdict(results: &[u8], sid: &[u8]) -> Result<Result<PasswordHashHash, Rejection>, Error> {
    let (validation, end) = results.split_last_chunk::<8>().ok_or(Error::Malformed)?;
    let mut end = Reader::new(end);
    let (_extra_flags, status) = (end.u32()?, end.u32()?);
    if status != 0 {
        return rejection(status).map(Err);
    }
    let validation = Validation::read(validation)?;
    if validation.flags & LOGON_GUEST != 0 || validation.sid != sid {
        return Ok(Err(Rejection::NoSuchUser));
    }
    // Anyone could derive the MPPE keys from an empty key.
    match u128::from_le_bytes(validation.key.0) {
        0 => Err(Error::Malformed),
        _ => Ok(Ok(validation.key)),
    }
}

/// The codes are those of MS-ERREF §2.3.1.
fn rejection(status: u32) -> Result<Rejection, Error> {
    Ok(match status {
        0xc000_0064 => Rejection::NoSuchUser,
        0xc000_006a | 0xc000_006d => Rejection::WrongPassword,
        0xc000_006f => Rejection::OutsideLogonHours,
        0xc000_0071 => Rejection::PasswordExpired,
        0xc000_0072 => Rejection::Disabled,
        0xc000_0193 => Rejection::Expired,
        0xc000_0224 => Rejection::MustChangePassword,
        0xc000_0234 => Rejection::Locked,
        // A restriction of the account, its workstations or its logon types.
        0xc000_006e | 0xc000_0070 | 0xc000_015b => Rejection::Restricted,
        // A trust account, a user who needs a smart card, or an authentication policy.
        0xc000_0198..=0xc000_019a | 0xc000_02fa | 0xc000_0413 => Rejection::Restricted,
        // Access is denied to the channel, and not to the user.
        0xc000_0022 => return Err(Error::Account(status)),
        0xc000_0418 => return Err(Error::NtlmBlocked),
        _ => return Err(Error::Logon(status)),
    })
}

/// The parts of `NETLOGON_VALIDATION_SAM_INFO4` (§2.2.1.4.13) that are used.
struct Validation {
    sid: Vec<u8>,
    flags: u32,
    key: PasswordHashHash,
}

impl Validation {
    fn read(bytes: &[u8]) -> Result<Self, Error> {
        let mut reader = Reader::new(bytes);
        if reader.u16()? != VALIDATION_SAM_INFO_4 || !reader.pointer()? {
            return Err(Error::Malformed);
        }
        let _times = reader.take(6 * 8)?;
        let profile_strings = reader.skip_counted(6)?;
        let (_counters, rid, _primary_group) = (reader.u32()?, reader.u32()?, reader.u32()?);
        let (_group_count, has_groups) = (reader.u32()?, reader.pointer()?);
        let (flags, key) = (reader.u32()?, PasswordHashHash(reader.bytes()?));
        let server_strings = reader.skip_counted(2)?;
        if !reader.pointer()? {
            return Err(Error::Malformed);
        }
        // From `LMKey` to `ExtraSids`, and twelve strings whose content follows the domain's SID.
        reader.take(48)?;
        reader.skip_counted(12)?;

        reader.skip_contents(profile_strings)?;
        if has_groups {
            reader.elements(8)?;
        }
        reader.skip_contents(server_strings)?;
        Ok(Self {
            sid: read_sid(&mut reader, rid)?,
            flags,
            key,
        })
    }
}

/// Reads a domain's SID, and appends the relative ID of an account (MS-DTYP §2.4.2).
fn read_sid(reader: &mut Reader, rid: u32) -> Result<Vec<u8>, Error> {
    let (_capacity, [revision, count]) = (reader.u32()?, reader.bytes()?);
    let authorities = reader.take(6 + 4 * usize::from(count))?;
    Ok([&[revision, count.saturating_add(1)], authorities, &rid.to_le_bytes()].concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzzing::{SID, accepted_logon};

    #[test]
    fn only_the_expected_account_with_a_key_is_accepted() {
        let verdict =
            |flags, key, sid: &[u8]| Some(read_verdict(&accepted_logon(flags, key), sid).ok()?.map(|key| key.0));
        assert_eq!(verdict(0, [7; 16], &SID), Some(Ok([7; 16])));
        assert_eq!(verdict(LOGON_GUEST, [7; 16], &SID), Some(Err(Rejection::NoSuchUser)));
        assert_eq!(verdict(0, [0; 16], &SID), None);
        for place in 0..SID.len() {
            let mut other = SID;
            other[place] ^= 1;
            assert_eq!(verdict(0, [7; 16], &other), Some(Err(Rejection::NoSuchUser)));
        }
    }
}
