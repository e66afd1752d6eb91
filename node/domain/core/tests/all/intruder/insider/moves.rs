//! What the insider tries. It does not know what its role allows, and notes what has worked.

use quorate_core::{CodeKind, ResetId, ResetStage, Role};

use super::{GUEST_DOMAIN, Insider, Restriction, log_in};
use crate::{
    intruder::{
        coverage::Case,
        doors::{Door, Shape, Visit},
        logins::Held,
        site::APPROVED_KEY,
    },
    script::words::id,
};

/// Only the first of these names and domains is the insider's to choose.
const NAMES: [(&str, &str); 6] = [
    ("pat", GUEST_DOMAIN),
    ("adm-y", GUEST_DOMAIN),
    ("victim", ""),
    ("10001", ""),
    ("victim", "example.org"),
    ("renamed", "corp"),
];

impl Insider<'_> {
    pub(super) fn attack_victim(&mut self) {
        match self.site.dice.roll(10) {
            0 | 1 => self.issue(CodeKind::Temporary, "lasts=86400s uses=10"),
            2 => self.issue(CodeKind::Registration, "lasts=86400s"),
            3 => self.issue(CodeKind::Recovery, ""),
            4 if self.role == Role::Admin => self.issue(CodeKind::Totp, ""),
            4 => self.replace_token(),
            5 => self.set_password(),
            6 => self.reset_password(),
            7 => self.lift_restriction(),
            _ => self.enrol(),
        }
    }

    /// Gives a guest a name or an email address.
    pub(super) fn claim_identity(&mut self) {
        let ((name, domain), new) = (self.site.dice.pick(&NAMES), self.site.layout.unique("claim"));
        let change = match self.site.dice.roll(4) {
            0 => format!("create-token {new} user=guest kind=email"),
            1 => format!("create-token {new} user=guest kind=email verified=no ; disable-token {new}"),
            2 => format!("change-user guest name={name} domain={domain}"),
            _ => {
                self.guests.push(new.clone());
                format!("create-user {new} name={name} domain={domain} password=pw ; set-local {new} groups=guests")
            }
        };
        if self.tries(&change) {
            self.site.layout.seen.add(Case::ChosenIdentity);
        }
    }

    /// Whether the insider could make this change, in which `VICTIM` stands for the victim's record.
    pub(super) fn tries(&mut self, change: &str) -> bool {
        let change = change.replace("VICTIM", &self.record);
        self.site.tries(format!("admin {change} by=thief"))
    }

    fn issue(&mut self, kind: CodeKind, settings: &str) {
        let (name, label) = (self.site.layout.unique("taken"), kind.into_str());
        self.tries(&format!("create-token {name} user=VICTIM kind={label} {settings}"));
        self.keep(&name, kind);
    }

    fn replace_token(&mut self) {
        let name = self.site.layout.unique("taken");
        self.tries(&format!(
            "lose-token own ; replace-token {name} user=VICTIM lost=own verified=no"
        ));
        self.tries(&format!("verify-token {name}"));
        self.keep(&name, CodeKind::Totp);
    }

    fn keep(&mut self, name: &str, kind: CodeKind) {
        if self.site.world.holds(name) {
            self.tokens.retain(|held| held.kind != kind);
            self.tokens.push(Held::new(name, kind, None));
        }
    }

    /// The directory may take the password without answering.
    fn set_password(&mut self) {
        if self.tries("ask-directory VICTIM") {
            let stage = self.site.dice.pick(&["done", "unknown"]);
            self.tries(&format!("ask-directory VICTIM stage={stage}"));
            self.has_chosen_password = true;
        }
    }

    /// The insider also reads the PIN.
    fn reset_password(&mut self) {
        let (name, record) = (self.site.layout.unique("reset"), &self.record);
        self.site
            .play(format!("reset {name} begin:forgot send:{record} enter:pin choose"));
        let (holder, door) = (
            self.holder(false, &self.tokens),
            Door::new("password-reset", Shape::Reset),
        );
        let Some(login) = holder.logins(&door, Visit::PLAIN, &format!("reset={name}")).pop() else {
            return;
        };
        self.site.repeat(&login);
        self.site.play(format!("reset {name} order written"));
        let reset = self.site.world.state.reset(ResetId(id(&name)));
        if reset.is_some_and(|(reset, _)| reset.stage == ResetStage::Done) {
            self.site.layout.seen.add(Case::ResetByStaff);
            self.has_chosen_password = true;
        }
    }

    /// An admin may enable a user. If anything else here has an effect, the oracle finds it.
    fn lift_restriction(&mut self) {
        self.tries("set-access VICTIM mfa=by_role");
        self.tries("set-local VICTIM");
        if self.tries("enable-user VICTIM") && self.role == Role::Admin {
            self.restriction.take_if(|it| *it == Restriction::Disabled);
        }
    }

    /// Enrols a token at the portal, in a new session or else in one from before the last events. The insider also
    /// knows the password.
    fn enrol(&mut self) {
        if let Some(login) = log_in(&self.holder(true, &self.tokens), "home", Shape::Portal) {
            let session = format!("{}/{}", self.record, self.site.layout.unique("session"));
            self.site.repeat(&login);
            self.site.run(format!(
                "session begin {session} {} from={}",
                login.request, login.visit.from
            ));
            self.session = Some(session);
        }
        let Some(session) = self.session.clone().filter(|_| !self.site.dice.one_in(4)) else {
            return;
        };
        let name = self.site.layout.unique("taken");
        let kind = self.site.dice.pick(&[CodeKind::Totp, CodeKind::Passkey]);
        let is_enrolled = match kind {
            CodeKind::Passkey => self
                .site
                .tries(format!("passkey add {name} by={session} {APPROVED_KEY}")),
            _ => ["add", "confirm"]
                .iter()
                .all(|verb| self.site.tries(format!("my {session} {verb} {name}"))),
        };
        if is_enrolled {
            self.site.layout.seen.add(Case::EnrolmentByStaff);
            self.keep(&name, kind);
        }
    }
}
