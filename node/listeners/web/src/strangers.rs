//! Limits requests without a valid token. Each address can send a few; then its responses are delayed.
//!
//! Requests with a valid token are never delayed, even if others from the same address are: behind a load balancer all
//! clients share one address, and an attacker must not be able to block them. For the same reason, all requests without
//! a valid token get the same response.

use std::net::IpAddr;

use parking_lot::Mutex;
use quorate_core::site_of;
use quorate_pacing::{Buckets, Rate};

use crate::limits::{
    ANONYMOUS_LINES_BURST, ANONYMOUS_LINES_PER_SECOND, UNAUTHORIZED_ADDRESSES, UNAUTHORIZED_BURST,
    UNAUTHORIZED_PER_SECOND,
};

/// Counts requests without a valid token per address.
pub(crate) struct UnauthorizedLimiter(Mutex<Buckets<IpAddr>>);

impl Default for UnauthorizedLimiter {
    fn default() -> Self {
        let rate = Rate::per_second(UNAUTHORIZED_PER_SECOND).with_burst(UNAUTHORIZED_BURST);
        Self(Mutex::new(Buckets::new(rate, UNAUTHORIZED_ADDRESSES)))
    }
}

impl UnauthorizedLimiter {
    /// Counts one more request. Returns true if its response must be delayed.
    pub(crate) fn wait(&self, address: IpAddr, now_ms: u64) -> bool {
        !self.0.lock().take(site_of(address), now_ms)
    }
}

/// Limits the log lines of anonymous requests for the whole node, because a flood can come from many addresses.
/// Warnings have a budget of their own, so that ordinary requests cannot hide them.
pub(crate) struct AnonymousLines(Mutex<Buckets<bool>>);

impl Default for AnonymousLines {
    fn default() -> Self {
        let rate = Rate::per_second(ANONYMOUS_LINES_PER_SECOND).with_burst(ANONYMOUS_LINES_BURST);
        Self(Mutex::new(Buckets::new(rate, 2)))
    }
}

impl AnonymousLines {
    /// Counts one more line. Returns false if it exceeds the limit.
    pub(crate) fn take(&self, is_warning: bool, now_ms: u64) -> bool {
        self.0.lock().take(is_warning, now_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_then_a_rate_for_each_site_and_bounded_for_all() {
        let strangers = UnauthorizedLimiter::default();
        let at_once = |text: &str, now_ms| {
            let address: IpAddr = text.parse().expect("an address");
            (0..1_000).filter(|_| !strangers.wait(address, now_ms)).count()
        };
        let (burst, rate) = (UNAUTHORIZED_BURST as usize, UNAUTHORIZED_PER_SECOND as usize);
        assert_eq!(at_once("192.0.2.1", 0), burst);
        assert_eq!(at_once("::ffff:192.0.2.1", 0), 0, "the same address, mapped to IPv6");
        assert_eq!(at_once("192.0.2.2", 0), burst, "other addresses are not affected");
        assert_eq!(at_once("2001:db8::1", 0), burst);
        assert_eq!(at_once("2001:db8::2", 0), 0, "the same site");
        assert_eq!(at_once("192.0.2.1", 1_000), rate);
        for number in 0..2 * UNAUTHORIZED_ADDRESSES as u32 {
            strangers.wait(IpAddr::V4(number.into()), 1_000);
        }
        assert!(strangers.0.lock().len() <= UNAUTHORIZED_ADDRESSES);
    }
}
