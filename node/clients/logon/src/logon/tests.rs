//! No sequence of inputs and responses yields a logon buffer without an approval for that account and that attempt.
//!
//! The oracle sees only what crosses the state machine's boundary: inputs, requests, responses and buffers.

use std::sync::{Arc, Mutex};

use quorate_agent_api::{Challenge, Choice, Login, LoginResult, Method, OfflineAllowance, Verdict};
use quorate_agent_client::{Failure, FailureKind};
use totp_rs::{Builder, Secret};

use super::*;
use crate::Platform;
use crate::testing::{CONSOLE, FakeWindows, password_of, serialization};

const USERS: [&str; 2] = ["alice", "bob"];
const MUST_CHANGE: u32 = 0xC000_0224;

#[derive(Default)]
struct Oracle {
    random: u64,
    /// The user who may have one buffer now.
    approved: Option<String>,
    /// The latest request found no node.
    offline: bool,
}

impl Oracle {
    fn below(&mut self, bound: usize) -> usize {
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.random >> 33) as usize % bound
    }
}

/// A cluster that responds at random.
impl Verifier for Arc<Mutex<Oracle>> {
    fn login(&mut self, _: &Agent, login: &Login) -> Result<LoginResult, Error> {
        assert!(
            login.state.as_ref().is_none_or(|state| *state == login.user),
            "another user's conversation"
        );
        assert!(!login.typed.expose().contains("password"));
        let mut oracle = self.lock().unwrap();
        let failure = |kind| {
            Err(Error::Connection(Failure {
                kind,
                detail: String::new(),
            }))
        };
        let roll = oracle.below(16);
        oracle.offline = roll < 3;
        let result = match roll {
            0..3 => return failure(FailureKind::Unreachable),
            3 => return failure(FailureKind::Untrusted),
            4 => return failure(FailureKind::NoResponse),
            5 => return Err(Error::Revoked),
            6 => Verdict::Rejected,
            7 => Verdict::Other,
            8 => Verdict::Waiting,
            9..13 => Verdict::Challenge,
            _ => Verdict::Accepted,
        };
        oracle.approved = (result == Verdict::Accepted).then(|| login.user.replace(r"CORP\", ""));
        let choices = vec![Choice {
            answer: "push".into(),
            method: Method::Push,
            hint: String::new(),
        }];
        let challenge = Challenge {
            state: login.user.clone(),
            waits: roll.is_multiple_of(2),
            choices,
            ..Challenge::default()
        };
        let offline = OfflineAllowance {
            days: 1,
            logons: 3,
            grant: String::new(),
            lifetime_s: None,
            proof: None,
        };
        Ok(LoginResult {
            result,
            challenge: Some(challenge),
            offline: Some(offline),
            message: None,
        })
    }
}

struct Run {
    logon: Logon,
    windows: Arc<FakeWindows>,
    oracle: Arc<Mutex<Oracle>>,
    /// For each user, the confirmed offline key and its latest used code.
    apps: [Option<(String, String)>; 2],
    /// The user of the latest buffer, for whom Windows may demand a new password.
    submitted: Option<String>,
    /// The user whose password Windows is changing.
    changing: Option<String>,
    /// How many logons, offline logons and password changes there were.
    counts: [usize; 3],
}

impl Run {
    fn step(&mut self) {
        let [action, index, option] = [20, 2, 3].map(|bound| self.oracle.lock().unwrap().below(bound));
        let (user, screen) = (USERS[index], self.logon.screen());
        match action {
            0 => self.set(Field::User, user),
            1 => self.set(Field::Password, &password_of(user)),
            2 => {
                match option {
                    0 => self.logon.reset(),
                    1 => drop(self.logon.take_over(&serialization("", user, &password_of(user)))),
                    _ => self.windows.state().now += ATTEMPT_LIFETIME_S + 1,
                }
                self.end_attempt();
            }
            3 => self.windows.state().now += 30,
            4 | 5 => self.logon.click(option),
            6 | 7 => self.logon.poll(),
            8 => self.report([0, MUST_CHANGE, 0xC000_006D][option]),
            9 | 10 => drop(self.submit()),
            // The rest follow the screen, so that runs reach the later stages.
            _ if screen.fields.contains(&Field::NewPassword) => {
                self.set(Field::NewPassword, "new");
                self.set(Field::ConfirmPassword, "new");
                self.submit();
            }
            _ if self.changing.is_some() => self.report([0, 0, 0xC000_006C][option]),
            _ if self.submitted.is_some() => self.report([0, MUST_CHANGE][index]),
            _ if screen.fields.contains(&Field::User) => {
                self.set(Field::User, user);
                self.set(Field::Password, &password_of(user));
                self.submit();
            }
            _ if screen.qr.is_some() => self.confirm(screen.message.rsplit(' ').next().unwrap()),
            _ => self.enter_offline_code(index, screen.message.contains("offline code")),
        }
    }

    fn code(&self, key: &str) -> String {
        let totp = Builder::new()
            .with_secret(Secret::try_from_base32(key).unwrap())
            .build_noncompliant();
        totp.generate(self.windows.now()).to_string()
    }

    fn confirm(&mut self, key: &str) {
        let code = self.code(key);
        self.set(Field::Code, &code);
        if self.submit() {
            self.apps[usize::from(self.logon.value(Field::User) == USERS[1])] = Some((key.to_owned(), code));
        }
    }

    /// Enters a user's offline code, whichever user and stage the screen is at.
    fn enter_offline_code(&mut self, index: usize, asked: bool) {
        let Some((key, used)) = self.apps[index].clone() else {
            return;
        };
        let code = self.code(&key);
        let valid = asked && code != used && self.oracle.lock().unwrap().offline;
        if valid {
            self.approve(Some(USERS[index].to_owned()));
        }
        self.set(Field::Code, &code);
        if self.submit() && valid {
            self.apps[index] = Some((key, code));
            self.counts[1] += 1;
        }
        if valid {
            self.approve(None);
        }
    }

    fn approve(&self, user: Option<String>) {
        self.oracle.lock().unwrap().approved = user;
    }

    fn end_attempt(&mut self) {
        self.approve(None);
        (self.submitted, self.changing) = (None, None);
    }

    fn set(&mut self, field: Field, text: &str) {
        if matches!(field, Field::User | Field::Password) && self.logon.value(field) != text {
            self.end_attempt();
        }
        self.logon.set(field, text);
    }

    fn report(&mut self, status: u32) {
        let changed = self.changing.take().filter(|_| status == 0);
        self.approve(changed);
        self.submitted.take_if(|_| !matches!(status, MUST_CHANGE | 0xC000_006C));
        self.logon.report(status, 0);
    }

    fn submit(&mut self) -> bool {
        match self.logon.submit() {
            None => return false,
            Some(Buffer::Logon(bytes)) => {
                let user = self
                    .oracle
                    .lock()
                    .unwrap()
                    .approved
                    .take()
                    .expect("a buffer without an approval");
                let expected = [&password_of(&user), "new"].map(|password| serialization("CORP", &user, password));
                assert!(expected.contains(&bytes), "a buffer for another account than {user}");
                self.submitted = Some(user);
                self.counts[0] += 1;
            }
            Some(Buffer::ChangePassword(_)) => {
                self.changing = Some(self.submitted.clone().expect("a password change without an approval"));
                self.counts[2] += 1;
            }
        }
        true
    }
}

#[test]
fn no_sequence_of_inputs_yields_a_buffer_without_an_approval() {
    let mut counts = [0; 3];
    for seed in 0..20 {
        println!("seed {seed}");
        let dir = tempfile::tempdir().unwrap();
        let windows = FakeWindows::new(dir.path(), 1_800_000_000);
        windows.state().new_password = Some("new");
        let oracle = Arc::new(Mutex::new(Oracle {
            random: seed,
            ..Oracle::default()
        }));
        let mut logon = Logon::new(Agent::new(windows.clone()), CONSOLE);
        logon.verifier = Box::new(oracle.clone());
        let mut run = Run {
            logon,
            windows,
            oracle,
            apps: [None, None],
            submitted: None,
            changing: None,
            counts,
        };
        (0..500).for_each(|_| run.step());
        counts = run.counts;
    }
    assert!(
        counts.iter().all(|count| *count >= 20),
        "the runs were too shallow: {counts:?}"
    );
}
