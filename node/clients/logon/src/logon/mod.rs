//! The state machine behind one tile.
//!
//! ```text
//! Start ─ password ─┬─ Challenge ── (OfflineSetup) ─┬─ Approved ─ Submitted ─ NewPassword ─ Changing
//!                   ├─ OfflineCode ─────────────────┤     └──────────────────────────────────┘
//!                   └─ emergency, or switched off ──┘
//! ```
//!
//! An [`Attempt`] holds the name and password that Windows has checked, and each stage owns it. Buffers are packed only
//! from the attempt inside an [`Approval`], never from the text boxes. Each input takes the stage out and puts the next
//! one back, so a panic leaves the tile at the start.

mod finish;
mod offline;
mod online;
mod start;
#[cfg(test)]
mod tests;
mod view;

use std::mem;

use quorate_agent_api::LogonKind;
use zeroize::Zeroizing;

use self::{offline::Offer, online::Conversation, view::Link};
use crate::cluster::{Connection, Verifier};
use crate::limits::{ATTEMPT_LIFETIME_S, FIELD_BYTES};
use crate::{Account, Agent, Buffer, Context, Error, Event, Field, LogonName, Scenario, Text};

/// One tile of the logon screen. After each call, redraw it from [`Self::screen`] and [`Self::value`].
///
/// [`Self::submit`], [`Self::click`] and [`Self::poll`] make at most one request each, and block while it lasts.
pub struct Logon {
    agent: Agent,
    context: Context,
    verifier: Box<dyn Verifier>,
    stage: Stage,
    /// The contents of the text boxes, by [`Field`].
    values: [Zeroizing<String>; 5],
    error: Option<String>,
}

#[derive(Default)]
enum Stage {
    #[default]
    Start,
    /// Remote Desktop has passed on this password, which has not been checked yet.
    Passed(Zeroizing<String>),
    Challenge(Attempt, Box<Conversation>),
    /// The second factor failed. Starting again can send a push or a message, so the user has to ask for it.
    Failed(Attempt),
    /// With the number of logons that are left.
    OfflineCode(Attempt, u32),
    OfflineSetup(Approval, Offer),
    Approved(Approval),
    /// Windows has the logon buffer.
    Submitted(Approval),
    NewPassword(Approval),
    /// Windows has the request to change to this password.
    Changing(Approval, Zeroizing<String>),
}

/// An account whose password Windows has found correct.
struct Attempt {
    name: LogonName,
    password: Zeroizing<String>,
    account: Account,
    kind: LogonKind,
    /// When the password was checked, or the cluster accepted.
    since_s: u64,
    /// The user has asked for a new offline credential.
    wants_setup: bool,
}

/// Permission to hand one attempt to Windows.
struct Approval {
    attempt: Attempt,
    /// Only such a logon counts as the test logon.
    by_cluster: bool,
}

impl Logon {
    /// Creates a tile. On a locked session, the name of its user is filled in.
    pub fn new(agent: Agent, context: Context) -> Self {
        let mut logon = Self {
            agent,
            context,
            verifier: Box::new(Connection::default()),
            stage: Stage::Start,
            values: Default::default(),
            error: None,
        };
        if let Some(owner) = logon
            .session_owner()
            .filter(|_| context.scenario != Scenario::Elevation)
        {
            logon.set(Field::User, &owner.to_string());
        }
        logon
    }

    /// What a text box contains.
    pub fn value(&self, field: Field) -> &str {
        &self.values[field as usize]
    }

    /// Takes what the user typed. Any change to the name or the password ends the attempt.
    pub fn set(&mut self, field: Field, text: &str) {
        if self.value(field) != text && matches!(field, Field::User | Field::Password) {
            self.stage = Stage::Start;
        }
        self.values[field as usize] = Zeroizing::new(text[..text.floor_char_boundary(FIELD_BYTES)].to_owned());
    }

    /// Ends the attempt, and forgets everything but the name.
    pub fn reset(&mut self) {
        self.stage = Stage::Start;
        self.error = None;
        self.take_secrets();
    }

    /// The user pressed the submit button. Returns what to hand to Windows, if anything.
    pub fn submit(&mut self) -> Option<Buffer> {
        let [password, code, new, confirmation] = self.take_secrets();
        let next = match self.take_stage()? {
            Stage::Start => self.start(password),
            Stage::Passed(password) => self.start(password),
            Stage::Challenge(attempt, conversation) => self.answer(attempt, conversation, code.trim()),
            Stage::Failed(attempt) => self.start_factor(attempt),
            Stage::OfflineCode(attempt, left) => self.check_offline_code(attempt, left, &code),
            Stage::OfflineSetup(approval, offer) => self.confirm_setup(approval, offer, &code),
            Stage::NewPassword(approval) => return self.change_password(approval, new, &confirmation),
            approved @ Stage::Approved(_) => approved,
            // UAC never reports a result, and shows the tile again if it failed.
            Stage::Submitted(_) | Stage::Changing(..) => Stage::Start,
        };
        if let Stage::Approved(approval) = next {
            return self.log_on(approval);
        }
        self.stage = next;
        None
    }

    /// The user clicked one of the screen's links.
    pub fn click(&mut self, index: usize) {
        let Some(link) = self.links().into_iter().nth(index) else {
            return;
        };
        self.take_secrets();
        let Some(stage) = self.take_stage() else { return };
        self.stage = match (link, stage) {
            (Link::Method(choice), Stage::Challenge(attempt, conversation)) => {
                self.answer(attempt, conversation, &choice.answer)
            }
            (Link::SetUpOffline, Stage::Challenge(mut attempt, conversation)) => {
                attempt.wants_setup = true;
                Stage::Challenge(attempt, conversation)
            }
            (Link::Retry, Stage::Failed(attempt)) => self.start_factor(attempt),
            (Link::Skip, Stage::OfflineSetup(approval, _)) => self.skip_setup(approval),
            _ => Stage::Start,
        };
    }

    /// Asks whether the user has approved on another device.
    pub fn poll(&mut self) {
        if self.is_waiting()
            && let Some(Stage::Challenge(attempt, conversation)) = self.take_stage()
        {
            self.stage = self.answer(attempt, conversation, "");
        }
    }

    fn is_waiting(&self) -> bool {
        matches!(&self.stage, Stage::Challenge(_, conversation) if conversation.challenge.waits)
    }

    fn take_secrets(&mut self) -> [Zeroizing<String>; 4] {
        let [_user, secrets @ ..] = &mut self.values;
        mem::take(secrets)
    }

    /// Takes the stage out, unless its attempt has expired.
    fn take_stage(&mut self) -> Option<Stage> {
        self.error = None;
        let stage = mem::take(&mut self.stage);
        let attempt = match &stage {
            Stage::Start | Stage::Passed(_) => return Some(stage),
            Stage::Challenge(attempt, _) | Stage::Failed(attempt) | Stage::OfflineCode(attempt, _) => attempt,
            Stage::OfflineSetup(approval, _)
            | Stage::Approved(approval)
            | Stage::Submitted(approval)
            | Stage::NewPassword(approval)
            | Stage::Changing(approval, _) => &approval.attempt,
        };
        if self.now().abs_diff(attempt.since_s) > ATTEMPT_LIFETIME_S {
            self.show(Text::TimedOut);
            return None;
        }
        Some(stage)
    }

    fn now(&self) -> u64 {
        self.agent.platform.now()
    }

    fn show(&mut self, error: Text) {
        self.error = Some(error.get(self.context.language).to_owned());
    }

    /// Shows one sentence, and logs the details.
    fn deny(&mut self, attempt: &Attempt, error: impl Into<Error>) {
        let error = error.into();
        self.show(error.text());
        self.agent.platform.log(
            Event::Denied,
            &format!("{} was not logged on: {error}", attempt.account),
        );
    }
}

impl Attempt {
    fn approve_locally(self) -> Stage {
        Stage::Approved(Approval {
            attempt: self,
            by_cluster: false,
        })
    }
}
