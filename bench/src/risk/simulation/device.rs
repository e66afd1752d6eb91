//! Browsers, their updates and their cookies.

use std::fmt;

use super::{Dice, FIRST_DAY};

#[derive(Debug, Clone, Copy, PartialEq)]
enum Browser {
    ChromeWindows,
    EdgeWindows,
    FirefoxWindows,
    FirefoxLinux,
    ChromeMac,
    SafariMac,
    SafariIphone,
    ChromeAndroid,
}

const COMPUTERS: [(Browser, u64); 6] = [
    (Browser::ChromeWindows, 45),
    (Browser::EdgeWindows, 26),
    (Browser::FirefoxWindows, 7),
    (Browser::FirefoxLinux, 2),
    (Browser::ChromeMac, 11),
    (Browser::SafariMac, 9),
];
const PHONES: [(Browser, u64); 2] = [(Browser::SafariIphone, 50), (Browser::ChromeAndroid, 50)];

pub struct Device {
    browser: Browser,
    /// How long after its release an update is installed.
    lag_days: u64,
    cookie: u64,
    /// The chance of losing the cookie on any day. At 1, the cookie does not even last until the next login.
    cookie_loss: f64,
    pub uses_private_relay: bool,
}

impl Device {
    pub fn computer(dice: &mut Dice) -> Self {
        Self::new(dice.pick(COMPUTERS), dice)
    }

    pub fn phone(dice: &mut Dice) -> Self {
        Self::new(dice.pick(PHONES), dice)
    }

    fn new(browser: Browser, dice: &mut Dice) -> Self {
        let longest_lag_days = dice.pick([(10, 75), (40, 20), (300, 5)]);
        Self {
            browser,
            lag_days: dice.below(longest_lag_days),
            cookie: dice.draw(),
            cookie_loss: dice.pick([(1.0, 6), (1.0 / 30.0, 12), (1.0 / 365.0, 82)]),
            uses_private_relay: matches!(browser, Browser::SafariMac | Browser::SafariIphone) && dice.chance(0.25),
        }
    }

    pub fn is_phone(&self) -> bool {
        matches!(self.browser, Browser::SafariIphone | Browser::ChromeAndroid)
    }

    pub fn age_one_day(&mut self, dice: &mut Dice) {
        if dice.chance(1.0 / 1_095.0) {
            *self = if self.is_phone() {
                Self::phone(dice)
            } else {
                Self::computer(dice)
            };
        } else if dice.chance(self.cookie_loss) {
            self.cookie = dice.draw();
        }
    }

    pub fn cookie(&self, dice: &mut Dice) -> u64 {
        let is_private = self.cookie_loss >= 1.0 || dice.chance(0.02);
        if is_private { dice.draw() } else { self.cookie }
    }

    pub fn agent(&self, day: u64) -> Agent {
        Agent {
            browser: self.browser,
            release: (day + 365 - FIRST_DAY - self.lag_days) / 28,
        }
    }
}

/// Displays as a User-Agent header.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Agent {
    browser: Browser,
    /// Counts periods of four weeks.
    release: u64,
}

impl fmt::Display for Agent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const WINDOWS: &str = "Windows NT 10.0; Win64; x64";
        const MAC: &str = "Macintosh; Intel Mac OS X 10_15_7";
        const CHROME: &str = "AppleWebKit/537.36 (KHTML, like Gecko) Chrome";
        const SAFARI: &str = "AppleWebKit/605.1.15 (KHTML, like Gecko) Version";
        let (major, minor) = (131 + self.release, self.release / 2);
        f.write_str("Mozilla/5.0 ")?;
        match self.browser {
            Browser::ChromeWindows => write!(f, "({WINDOWS}) {CHROME}/{major}.0.0.0 Safari/537.36"),
            Browser::EdgeWindows => write!(f, "({WINDOWS}) {CHROME}/{major}.0.0.0 Safari/537.36 Edg/{major}.0.0.0"),
            Browser::FirefoxWindows => write!(f, "({WINDOWS}; rv:{major}.0) Gecko/20100101 Firefox/{major}.0"),
            Browser::FirefoxLinux => write!(f, "(X11; Linux x86_64; rv:{major}.0) Gecko/20100101 Firefox/{major}.0"),
            Browser::ChromeMac => write!(f, "({MAC}) {CHROME}/{major}.0.0.0 Safari/537.36"),
            Browser::SafariMac => write!(f, "({MAC}) {SAFARI}/18.{minor} Safari/605.1.15"),
            Browser::SafariIphone => write!(
                f,
                "(iPhone; CPU iPhone OS 18_{minor} like Mac OS X) {SAFARI}/18.{minor} Mobile/15E148 Safari/604.1"
            ),
            Browser::ChromeAndroid => write!(f, "(Linux; Android 10; K) {CHROME}/{major}.0.0.0 Mobile Safari/537.36"),
        }
    }
}
