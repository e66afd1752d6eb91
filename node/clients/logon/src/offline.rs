//! What the machine remembers about an account, so that it can log on without the cluster.
//!
//! The offline credential is a TOTP secret (RFC 6238) that is generated here and never sent to the cluster.
//!
//! Caveat: anyone who can write to the disk can restore an earlier file, and with it the counters. The days rely
//! on the clock, which can be set back unnoticed as far as the latest time that the agent saw.

use std::io;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use qrcode::{Color, EcLevel, QrCode};
use quorate_agent_api::OfflineAllowance;
use serde::{Deserialize, Serialize};
use totp_rs::{Builder, Secret};
use zeroize::{ZeroizeOnDrop, Zeroizing};

use crate::limits::{CLOCK_TOLERANCE_S, OFFLINE_GUESSES, WRONG_CLOCK_STEPS};
use crate::{Account, Text};

/// The file of one account.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Profile {
    /// The name at the latest online logon.
    pub account: Option<Account>,
    pub credential: Option<Credential>,
    /// The user has skipped the offer of an offline credential.
    pub declined: bool,
    /// The cluster has refused this user since then, which disconnecting the network must not undo.
    pub barred: bool,
}

impl Profile {
    pub const PREFIX: &str = "user-";

    pub fn file(sid: &str) -> String {
        format!("{}{sid}", Self::PREFIX)
    }

    /// Records an online accept.
    pub fn renew(&mut self, account: &Account, allowance: Option<&OfflineAllowance>, now: u64) {
        self.account = Some(account.clone());
        self.barred = false;
        let Some(allowance) = allowance else { return };
        // The grant changes when a token is lost, and the seed may be on the same phone.
        let kept = self.credential.take().filter(|old| old.grant == allowance.grant);
        self.credential = kept.map(|old| Credential::new(old.seed, old.timestep, allowance, now));
    }

    /// The credential, if there is one. Fails if the user may not log on offline now.
    pub fn usable(&mut self, now: u64) -> Result<Option<&mut Credential>, Text> {
        if self.barred {
            return Err(Text::OfflineBlocked);
        }
        let Some(credential) = &mut self.credential else {
            return Ok(None);
        };
        credential.observe(now);
        if now + CLOCK_TOLERANCE_S < credential.latest_s {
            Err(Text::WrongClock)
        } else if credential.latest_s >= credential.expires_s || credential.logons_left == 0 {
            Err(Text::OfflineExpired)
        } else if credential.wrong_codes >= OFFLINE_GUESSES {
            Err(Text::OfflineBlocked)
        } else {
            Ok(Some(credential))
        }
    }
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Credential {
    seed: Seed,
    /// The timestep of the latest accepted code.
    timestep: u64,
    grant: String,
    #[serde(default)]
    proof: Option<String>,
    expires_s: u64,
    /// The highest time that the clock has shown since the latest online logon.
    latest_s: u64,
    pub logons_left: u32,
    wrong_codes: u32,
}

impl Credential {
    pub fn new(seed: Seed, timestep: u64, allowance: &OfflineAllowance, now: u64) -> Self {
        Self {
            seed,
            timestep,
            grant: allowance.grant.clone(),
            proof: allowance.proof.clone(),
            expires_s: now.saturating_add(allowance.lifetime_s.unwrap_or(u64::from(allowance.days) * 86_400)),
            latest_s: now,
            logons_left: allowance.logons,
            wrong_codes: 0,
        }
    }

    /// What the cluster needs to tell whether the credential is still permitted.
    pub fn evidence(&self) -> &str {
        self.proof.as_deref().unwrap_or(&self.grant)
    }

    /// Notes the time, so that setting the clock back gains nothing.
    pub fn observe(&mut self, now: u64) {
        self.latest_s = self.latest_s.max(now);
    }

    /// Uses up a code and a logon, or counts a wrong code.
    pub fn consume(&mut self, code: &str, now: u64) -> Result<(), Text> {
        self.wrong_codes += 1;
        self.timestep = self.seed.verify(code, self.timestep, now)?;
        self.wrong_codes = 0;
        self.logons_left -= 1;
        Ok(())
    }
}

#[derive(Clone, Serialize, Deserialize, ZeroizeOnDrop)]
pub(crate) struct Seed([u8; 20]);

impl Seed {
    pub fn generate() -> io::Result<Self> {
        let mut seed = Self([0; 20]);
        getrandom::fill(&mut seed.0).map_err(|error| io::Error::other(error.to_string()))?;
        Ok(seed)
    }

    /// The timestep of a current code, which must be later than `used`.
    pub fn verify(&self, code: &str, used: u64, now: u64) -> Result<u64, Text> {
        let code = Zeroizing::new(code.replace(' ', ""));
        let within = |steps| {
            Builder::new()
                .with_secret(&self.0[..])
                .with_skew(steps)
                .build_noncompliant()
                .check(&code, now)
        };
        match (within(1), within(WRONG_CLOCK_STEPS)) {
            (Some(timestep), _) if timestep > used => Ok(timestep),
            (None, Some(timestep)) if timestep > used => Err(Text::WrongClock),
            _ => Err(Text::WrongCode),
        }
    }

    pub fn base32(&self) -> Zeroizing<String> {
        Zeroizing::new(Secret::new_stack(self.0).to_base32())
    }

    /// The QR code for an authenticator app. It is kept small, because it has to fit the tile's picture.
    pub fn qr(&self, computer: &str, user: &str) -> Option<Vec<Vec<bool>>> {
        let [computer, user] = [computer, user].map(|text| utf8_percent_encode(text, NON_ALPHANUMERIC));
        let uri = Zeroizing::new(format!("otpauth://totp/{computer}:{user}?secret={}", *self.base32()));
        let code = QrCode::with_error_correction_level(uri.as_bytes(), EcLevel::L).ok()?;
        let row = |y| (0..code.width()).map(|x| code[(x, y)] == Color::Dark).collect();
        Some((0..code.width()).map(row).collect())
    }
}
