//! One user: their habits, what they were told, and how they log in and enrol.

use std::collections::BTreeSet;
use std::ops::Range;

use quorate_api::Confidential;
use quorate_app::{FirstCode, Message, Replica, SendReason, SignIn, SignInStep, TokenSpec};
use quorate_core::{OtpAlgorithm, TextPurpose, otp};
use serde_json::{Value, json};

use super::directory::PASSWORD;
use super::{day_of, time_of};
use crate::support::{Node, gateways::MAIL_DOMAIN};

pub struct Employee {
    number: usize,
    pub name: String,
    pub group: &'static str,
    pub habit: Habit,
    pub absence: Range<u64>,
    /// The first day on which a token is required.
    pub deadline: Option<u64>,
    /// The first day on which the account no longer works.
    pub end: Option<u64>,
    /// The day of each warning by email, and the day that it named.
    warnings: BTreeSet<(u64, u64)>,
    /// The days on which an alert led the administrator to this user.
    pub alerts: BTreeSet<u64>,
    /// The codes of all invitations, the newest last.
    pub invitations: Vec<String>,
    /// The key in the authenticator app.
    pub seed: Option<Vec<u8>>,
    pub was_locked_out: bool,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Habit {
    EnrolsAfterEmails(usize),
    EnrolsWhenLockedOut,
    NeverEnrols,
    /// Asks for an invitation when locked out.
    HasNoAddress,
    /// The mail server rejects it. Never enrols.
    HasWrongAddress,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Outcome {
    PasswordOnly,
    Mfa,
    AskedToEnrol,
    Rejected,
}

impl Employee {
    pub fn new(number: usize) -> Self {
        Self {
            number,
            name: format!("u{number:03}@example.org"),
            group: match number {
                0..20 => "pilot",
                20..100 => "sales",
                _ => "works",
            },
            habit: match number % 20 {
                0 => Habit::EnrolsWhenLockedOut,
                1 => Habit::HasNoAddress,
                2 => Habit::HasWrongAddress,
                3 => Habit::NeverEnrols,
                4..7 => Habit::EnrolsAfterEmails(3),
                7..11 => Habit::EnrolsAfterEmails(2),
                _ => Habit::EnrolsAfterEmails(1),
            },
            absence: Range::default(),
            deadline: None,
            end: None,
            warnings: BTreeSet::new(),
            alerts: BTreeSet::new(),
            invitations: Vec::new(),
            seed: None,
            was_locked_out: false,
        }
    }

    pub fn address(&self) -> String {
        match self.habit {
            Habit::HasNoAddress => String::new(),
            Habit::HasWrongAddress => format!("box{}@closed.test", self.number),
            _ => format!("box{}{MAIL_DOMAIN}", self.number),
        }
    }

    pub fn is_reachable(&self) -> bool {
        !matches!(self.habit, Habit::HasNoAddress | Habit::HasWrongAddress)
    }

    pub fn has_ended(&self, day: u64) -> bool {
        self.end.is_some_and(|end| end <= day)
    }

    /// Once a week, and on both sides of each date.
    pub fn logs_in_on(&self, day: u64) -> bool {
        let mut dates = self.deadline.into_iter().chain(self.end);
        let is_due = day % 7 == self.number as u64 % 7 || dates.any(|date| date == day || date == day + 1);
        is_due && !self.absence.contains(&day)
    }

    pub fn wants_to_enrol(&self) -> bool {
        let is_willing = match self.habit {
            Habit::EnrolsAfterEmails(count) => self.invitations.len() >= count,
            Habit::EnrolsWhenLockedOut | Habit::HasNoAddress => self.was_locked_out,
            Habit::NeverEnrols | Habit::HasWrongAddress => false,
        };
        is_willing && self.seed.is_none()
    }

    pub fn read(&mut self, email: &Message, day: u64) {
        let date_ms = match &email.occasion {
            SendReason::Invitation { deadline_ms, .. } => {
                assert!(self.seed.is_none(), "{} was invited after enrolling", self.name);
                assert_eq!(deadline_ms.map(day_of), self.deadline, "{} on day {day}", self.name);
                let (_, code) = email.code.split_once("?code=").expect("a link to the portal");
                self.invitations.push(code.to_owned());
                deadline_ms.expect("only users with a date are invited")
            }
            SendReason::AccountChanged(it)
                if matches!(it.purpose, TextPurpose::AccountEnding | TextPurpose::AccountIdle) =>
            {
                it.at_ms
            }
            _ => return,
        };
        let is_new = self.warnings.insert((day, day_of(date_ms)));
        assert!(is_new, "{} was warned twice on day {day}", self.name);
    }

    /// Checks the outcome, and that a lockout was announced with its date.
    pub async fn log_in(&mut self, node: &Node, client: &Confidential, day: u64) -> Outcome {
        let outcome = self.converse(node, client, day).await;
        assert_eq!(outcome, self.expected(day), "{} on day {day}", self.name);
        let was_warned = match outcome {
            Outcome::PasswordOnly | Outcome::Mfa => return outcome,
            Outcome::AskedToEnrol => self
                .deadline
                .is_some_and(|date| self.was_warned(date, 7) && self.was_warned(date, 1)),
            Outcome::Rejected => self
                .end
                .is_some_and(|date| self.was_warned(date, 7) && self.alerts.contains(&(date - 7))),
        };
        assert!(
            was_warned,
            "{} is locked out on day {day}, after the emails {:?} and the alerts {:?}",
            self.name, self.warnings, self.alerts
        );
        self.was_locked_out = true;
        outcome
    }

    /// Signs in at the portal with the newest invitation, and adds an authenticator app.
    pub async fn enrol(&mut self, node: &Node, day: u64) {
        let portal = node.replica.state().portals().next().unwrap().client;
        let first = SignIn {
            user_name: &self.name,
            typed: PASSWORD,
            ..SignIn::at(portal, [198, 51, 100, 7].into())
        };
        let second = SignIn {
            typed: self.invitations.last().unwrap(),
            ..first
        };
        let SignInStep::Asks(challenge) = node.sessions.sign_in(first).await else {
            panic!("{} was not asked for an invitation on day {day}", self.name);
        };
        let second = SignIn {
            challenge: Some(&challenge),
            ..second
        };
        let SignInStep::Done(signed_in) = node.sessions.sign_in(second).await else {
            panic!("the invitation of {} did not work on day {day}", self.name);
        };
        let (account, session) = (&node.administrator.own_account, &signed_in.session);
        let app = TokenSpec {
            name: "app".to_owned(),
            ..TokenSpec::default()
        };
        let (token, _) = account.add_own_factor(session, app, None).await.unwrap();
        let key = account.own_enrolment(session, token).unwrap().seed_base32.unwrap();
        let seed = data_encoding::BASE32_NOPAD.decode(key.as_bytes()).unwrap();
        let confirmed = account.confirm_own_factor(session, token, &code(&seed, day)).await;
        assert_eq!(confirmed.unwrap(), FirstCode::Right);
        self.seed = Some(seed);
    }

    fn expected(&self, day: u64) -> Outcome {
        if self.has_ended(day) {
            Outcome::Rejected
        } else if self.seed.is_some() {
            Outcome::Mfa
        } else if self.deadline.is_some_and(|date| date <= day) {
            Outcome::AskedToEnrol
        } else {
            Outcome::PasswordOnly
        }
    }

    fn was_warned(&self, date: u64, days_before: u64) -> bool {
        match self.is_reachable() {
            true => self.warnings.contains(&(date - days_before, date)),
            false => self.alerts.contains(&(date - days_before)),
        }
    }

    async fn converse(&self, node: &Node, client: &Confidential, day: u64) -> Outcome {
        let send = async |login: Value| {
            let answer = node.with_token(client, "POST", "logins", login).await;
            assert_eq!(answer.status, 200, "{}", answer.body);
            answer.body
        };
        let first = send(json!({"user": self.name, "typed": PASSWORD})).await;
        match (first["result"].as_str().unwrap(), &self.seed) {
            ("accepted", _) => Outcome::PasswordOnly,
            ("challenge", None) => Outcome::AskedToEnrol,
            ("challenge", Some(seed)) => {
                let second = send(json!({"user": self.name, "typed": code(seed, day), "state": first["state"]})).await;
                match second["result"] == "accepted" {
                    true => Outcome::Mfa,
                    false => Outcome::Rejected,
                }
            }
            _ => Outcome::Rejected,
        }
    }
}

fn code(seed: &[u8], day: u64) -> String {
    otp::hotp(OtpAlgorithm::Sha1, seed, otp::timestep(time_of(day), 30), 6)
}
