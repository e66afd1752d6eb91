//! The two ports that only the operating system can provide: time and randomness.

use std::time::{SystemTime, UNIX_EPOCH};

use quorate_app::{Clock, Entropy};
use quorate_raft::WallClock;

/// The system's real-time clock.
pub struct SystemClock;

impl Clock for SystemClock {
    fn now_ms(&self) -> u64 {
        // A clock before 1970 reads as 1970. Such a node judges no login, because every stamp is far ahead of it.
        SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .map_or(0, |since| since.as_millis() as u64)
    }
}

impl WallClock for SystemClock {
    fn now_ms(&self) -> u64 {
        Clock::now_ms(self)
    }
}

/// The kernel's random numbers.
pub struct SystemEntropy;

impl Entropy for SystemEntropy {
    fn fill(&self, bytes: &mut [u8]) {
        getrandom::fill(bytes).expect("invariant: the kernel gives random numbers once it has booted");
    }
}

/// Random bytes from the kernel.
pub fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    SystemEntropy.fill(&mut bytes);
    bytes
}
