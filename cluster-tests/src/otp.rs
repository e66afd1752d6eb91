//! One-time codes for tests. They come from totp-rs, as the server's do, so they are no independent check of the
//! arithmetic. `tests/clusters/programs/oathtool.rs` is.

use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Result, ensure};
use data_encoding::{BASE32_NOPAD, HEXLOWER};
use totp_rs::Builder;

use crate::process;

/// Seconds in one timestep (RFC 6238, the default of every authenticator).
pub const PERIOD_S: u64 = 30;

/// The current timestep.
pub fn timestep() -> u64 {
    now_s() / PERIOD_S
}

pub fn now_s() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .expect("invariant: the clock is past 1970")
        .as_secs()
}

/// The six-digit code of `seed` at `timestep`.
pub fn code(seed: &[u8], timestep: u64) -> String {
    let totp = Builder::new().with_secret(seed).build_noncompliant();
    totp.generate(timestep * PERIOD_S).to_string()
}

/// A code that is not valid in any timestep within an hour of this one: it would be taken for a clock that is off.
pub fn wrong_code(seed: &[u8], attempt: u32) -> String {
    let now = timestep();
    let right: Vec<String> = (now - 123..=now + 123).map(|step| code(seed, step)).collect();
    (0..)
        .map(|n| format!("{:06}", (attempt * 7 + n) % 1_000_000))
        .find(|guess| !right.contains(guess))
        .expect("invariant: some hundred codes are not a million")
}

pub fn seed_from_base32(text: &str) -> Option<Vec<u8>> {
    BASE32_NOPAD
        .decode(text.trim_end_matches('=').to_ascii_uppercase().as_bytes())
        .ok()
}

pub fn seed_to_base32(seed: &[u8]) -> String {
    BASE32_NOPAD.encode(seed)
}
/// What the YubiKey `cccccccccccd` types after it was plugged in once: the block from Yubico's manual, encrypted by
/// openssl.
pub fn yubikey(key: &[u8; 16], private_id: &[u8; 6], press: u8) -> Result<String> {
    let mut block = private_id.to_vec();
    block.extend([1, 0, 0x34, 0x12, 0, press, 0xaa, 0x55]);
    let crc = !block.iter().fold(0xffffu16, |crc, byte| {
        (0..8).fold(crc ^ u16::from(*byte), |crc, _| {
            let carry = crc & 1 == 1;
            if carry { crc >> 1 ^ 0x8408 } else { crc >> 1 }
        })
    });
    block.extend(crc.to_le_bytes());
    let mut openssl = Command::new("openssl");
    openssl.args(["enc", "-aes-128-ecb", "-nopad", "-K", &HEXLOWER.encode(key)]);
    let sealed = process::finish_with_input(openssl, Some(&block))?.stdout;
    ensure!(sealed.len() == 16, "openssl returned {} bytes", sealed.len());
    let hexadecimal = HEXLOWER.encode(&[[0, 0, 0, 0, 0, 2].as_slice(), &sealed].concat());
    let letter = |digit: char| b"cbdefghijklnrtuv"[digit.to_digit(16).unwrap_or(0) as usize];
    Ok(hexadecimal.chars().map(|digit| char::from(letter(digit))).collect())
}
