//! Sizes and their reasons.

/// Account and domain names have at most 256 UTF-16 units (`UNLEN`), followed by a zero.
pub const NAME_UNITS: usize = 257;

/// Passwords have at most 256 UTF-16 units. Encryption and its encoding make them about three times as long.
pub const PROTECTED_PASSWORD_UNITS: usize = 4096;

/// The largest size at which Windows draws an account picture, so the QR code is never enlarged and blurred.
pub const PICTURE_PIXELS: usize = 448;

/// Notifications that may wait for the service: more than the sessions of a large terminal server.
pub const QUEUED_SESSIONS: usize = 4096;

/// How long Windows should wait for the service to stop: enough for a check-in that has just started.
pub const STOP_WAIT_MS: u32 = 10_000;
