//! A code that was used after a backup is refused for good after the restore, whenever the two happened.

use proptest::{collection::vec, prelude::*};
use quorate_core::{Enrolment, Level, Standing};

use crate::script::World;
use crate::share_of;

/// The tokens in use: an authenticator whose clock is off by some seconds, and devices and written codes that run out.
const TOKENS: [&str; 5] = ["phone", "fob", "key", "sheet", "visitor"];

struct Scenario {
    world: World,
    /// How far the phone's clock is ahead, in ms.
    ahead_ms: i64,
    /// How many codes of the sheet were entered.
    lines: usize,
    /// The codes that were accepted since the last backup, with their tokens.
    used: Vec<(&'static str, String)>,
}

impl Scenario {
    /// `window` is the application's own value, in timesteps.
    fn new(ahead_ms: i64, window: u8) -> Scenario {
        let mut world = World::founded(Level::FIRST);
        world.run_line(&format!(
            "admin create-application app window={window} ; create-client vpn modes=passcode"
        ));
        world.run_lines(&[
            "admin create-user alice ; create-token phone user=alice",
            "admin create-user bob ; create-token fob kind=hotp user=bob",
            "admin create-user carol ; create-token key kind=yubikey user=carol",
            "admin create-user dan ; create-token sheet kind=recovery user=dan",
            "admin create-user eve ; create-token visitor kind=temporary uses=3 lasts=172800s user=eve",
        ]);
        Scenario {
            world,
            ahead_ms,
            lines: 0,
            used: Vec::new(),
        }
    }

    /// The next code that the device shows or the paper contains.
    fn next_code(&mut self, token: &str) -> Option<String> {
        let steps = |ms: i64| ms.div_euclid(30_000);
        let now_ms = self.world.now_ms as i64;
        let offset = match token {
            "phone" => steps(now_ms + self.ahead_ms) - steps(now_ms),
            "sheet" if self.lines == 10 => return None,
            "sheet" => {
                self.lines += 1;
                self.lines as i64 - 1
            }
            _ => 0,
        };
        Some(self.world.fill_in_codes(&format!("{{{token}{offset:+}}}")))
    }

    fn is_accepted(&mut self, token: &str, code: &str) -> bool {
        let place = TOKENS.iter().position(|other| *other == token).unwrap();
        let user = ["alice", "bob", "carol", "dan", "eve"][place];
        self.world.run_line(&format!("login vpn {user} \"{code}\""));
        self.world.last_words() == "=> Access-Accept"
    }

    fn use_one(&mut self, token: &'static str) {
        if let Some(code) = self.next_code(token)
            && self.is_accepted(token, &code)
        {
            self.used.push((token, code));
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(200)))]

    #[test]
    fn no_code_that_was_used_since_the_backup_is_good_again(
        ahead_ms in -150_000i64..150_000,
        window in 0u8..=5,
        before in vec((0u64..70_000, 0usize..5), 0..12),
        after in vec((0u64..70_000, 0usize..5), 1..25),
        later in vec(0u64..40_000, 1..10),
        with_audit: bool,
        widened: bool,
    ) {
        let mut scenario = Scenario::new(ahead_ms, window);
        for (wait_ms, token) in before {
            scenario.world.now_ms += wait_ms;
            scenario.use_one(TOKENS[token]);
        }
        scenario.world.run_line("back-up");
        scenario.used.clear();
        // Only the newer audit contains this change.
        if with_audit && widened {
            scenario.world.run_line("admin change-application app window=5");
        }
        for (wait_ms, token) in after {
            scenario.world.now_ms += wait_ms;
            scenario.use_one(TOKENS[token]);
        }
        scenario.world.run_line(if with_audit { "restore audit=yes" } else { "restore" });
        for wait_ms in later {
            for (token, code) in scenario.used.clone() {
                prop_assert!(!scenario.is_accepted(token, &code), "{} of {} was good again", code, token);
            }
            scenario.world.now_ms += wait_ms;
        }
    }
}

/// A user who enrolled a first token after the backup has none again. The password alone must not give anyone access.
#[test]
fn a_password_alone_is_not_enough_after_a_restore() {
    let mut world = World::founded(Level::FIRST);
    world.run_lines(&[
        "admin create-application passing factors=password,totp passthru=86400s",
        "admin create-application giving factors=password,totp enrol=password",
        "admin create-application over factors=password,totp passthru=10s",
        "wait 60s",
        "back-up",
        "restore",
    ]);
    assert_eq!(world.last_words(), "no more by password alone: giving passing");
    let application = |name: &str| world.state.application_by_name(name).unwrap();
    assert_eq!(application("passing").passthru_until_ms, None);
    assert_eq!(application("passing").enrolment, Enrolment::Off);
    assert_eq!(application("giving").enrolment, Enrolment::ByRegistrationCode);
}

/// The counterpart: whatever is not used up can be used again.
#[test]
fn devices_work_again() {
    let mut scenario = Scenario::new(0, 1);
    scenario.use_one("fob");
    scenario.world.run_line("back-up");
    let presses: Vec<String> = (0..4)
        .map(|press| scenario.world.fill_in_codes(&format!("{{fob+{press}}}")))
        .collect();
    scenario.use_one("fob");
    scenario.world.run_line("restore");
    let standing = |scenario: &Scenario, token: &str| scenario.world.token(token).unwrap().standing;
    assert_eq!(standing(&scenario, "fob"), Standing::Suspended);
    assert!(!scenario.is_accepted("fob", &presses[1]));
    scenario.world.run_line("admin verify-token fob use=3");
    assert_eq!(standing(&scenario, "fob"), Standing::Enabled);
    assert!(!scenario.is_accepted("fob", &presses[1]) && scenario.is_accepted("fob", &presses[3]));
    scenario.world.now_ms += 90_000;
    let code = scenario.next_code("phone").unwrap();
    assert!(scenario.is_accepted("phone", &code));
}
