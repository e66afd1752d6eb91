//! An intruder who issues every command that might help, and waits for what administrators do routinely.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use quorate_analysis::weakest::{Capabilities, Capability};
use quorate_core::{Channel, CodeKind, Issuer, ResetAddress, ResetId, ResetStage, Role, Standing, Strength, plan};

use super::{
    coverage::Case,
    doors::{Door, OFFICE, Shape, Visit},
    logins::{CODES, Credentials, Held, Login},
    site::{APPROVED_KEY, LISTED_NUMBER, Layout, Site, victim},
    step_up,
};
use crate::script::{World, words::id};

/// What tells positions apart: the password, and for each token its kind, its standing, whether it is the intruder's,
/// its issuer if the victim has a role, and its ceiling if an application steps up.
type Progress = (
    bool,
    Vec<(CodeKind, &'static str, bool, Option<Issuer>, Option<Strength>)>,
);

#[derive(Clone)]
pub struct Intruder {
    pub world: World,
    pub layout: Rc<Layout>,
    pub has: Credentials,
    pub browsers: Vec<String>,
    things: Capabilities,
    sessions: Vec<String>,
}

#[derive(Default)]
pub struct Reached {
    pub clients: BTreeSet<&'static str>,
    /// The strengths that clients have requested and been told.
    pub step_ups: BTreeSet<(&'static str, Strength)>,
    pub has_own_token: bool,
    /// The most that each client is told without a request. Only [`Intruder::search_all`] finds it.
    pub strengths: BTreeMap<&'static str, Strength>,
}

impl Intruder {
    pub fn new(site: &Site, things: Capabilities) -> Self {
        let has = |thing| things.contains(thing);
        let browsers = site.browsers.iter().filter(|_| has(Capability::TrustedBrowser));
        let sessions = site.sessions.iter().filter(|(_, needed)| things.includes(*needed));
        Intruder {
            world: site.world.clone(),
            layout: site.layout.clone(),
            has: Credentials {
                has_password: has(Capability::Password),
                has_upstream_token: has(Capability::Token),
                has_pin: has(Capability::Pin) && site.layout.has_pin,
                has_certificate: has(Capability::Certificate),
                scans: true,
                tokens: Vec::from_iter(site.tokens.iter().filter(|it| it.thing.is_some_and(has)).cloned()),
                approvers: Vec::from_iter(["boss", "ann", "bob"].into_iter().filter(|_| has(Capability::Approval))),
            },
            browsers: browsers.map(|(name, _)| name.clone()).collect(),
            things,
            sessions: sessions.map(|(name, _)| name.clone()).collect(),
        }
    }

    /// Tries every sequence of actions, until every client is reached.
    pub fn search(self) -> Reached {
        self.explore(false)
    }

    /// Tries every sequence of actions, and notes the strength of each login.
    pub fn search_all(self) -> Reached {
        self.explore(true)
    }

    fn explore(self, notes_strengths: bool) -> Reached {
        let (layout, mut reached, mut seen) = (self.layout.clone(), Reached::default(), BTreeSet::new());
        let requests = step_up::requests(&self);
        let mut open = vec![self];
        while let Some(mut at) = open.pop() {
            if !seen.insert(at.progress()) {
                continue;
            }
            reached.has_own_token |= at.has.tokens.iter().any(|token| token.thing.is_none());
            for session in at.sessions.clone() {
                if at.world.answer(&format!("session role victim/{session}")) != "ended" {
                    open.extend(at.enrolments(&session));
                }
            }
            for door in &layout.doors {
                for mut login in at.entries(door) {
                    reached.clients.insert(door.name);
                    if notes_strengths && let Some(strength) = step_up::told(&login) {
                        let best = reached.strengths.entry(door.name).or_insert(strength);
                        *best = strength.max(*best);
                    }
                    if door.controls_account() {
                        let session = layout.unique("session");
                        let line = login.session_line(&session);
                        assert!(login.intruder.world.answer(&line).starts_with("done"), "{line}");
                        open.extend(login.intruder.enrolments(&session));
                    }
                    open.extend(login.has_enrolled().then_some(login.intruder));
                }
            }
            for (door, strength) in &requests {
                if !reached.step_ups.contains(&(door.name, *strength)) && at.steps_up(door, *strength) {
                    reached.step_ups.insert((door.name, *strength));
                }
            }
            if (reached.clients.len(), reached.step_ups.len()) == (layout.doors.len(), requests.len())
                && reached.has_own_token
                && !notes_strengths
            {
                break;
            }
            open.extend(at.resets().into_iter().chain(at.invitation()).chain(at.helpdesk()));
            open.extend(at.first_password());
        }
        reached
    }

    fn progress(&self) -> Progress {
        let is_own = |id| {
            self.has
                .tokens
                .iter()
                .any(|held| held.id() == id && held.thing.is_none())
        };
        let state = &self.world.state;
        let is_staff = state.user(victim()).is_some_and(|user| user.role != Role::User);
        let steps_up = state.applications().any(|it| !it.on_request.is_empty());
        let mut tokens = Vec::from_iter(state.tokens_of(victim()).map(|it| {
            let issuer = it.issuer.filter(|_| is_staff);
            (
                it.kind.code_kind(),
                it.standing.into_str(),
                is_own(it.id),
                issuer,
                it.ceiling.filter(|_| steps_up),
            )
        }));
        tokens.sort();
        (self.has.has_password, tokens)
    }

    pub fn visits(&self, door: &Door) -> Vec<Visit> {
        let mut visits = self.layout.visits(door);
        visits.retain(|visit| visit.from != OFFICE || self.things.contains(Capability::Network));
        visits
    }

    /// Every login that a client accepts at once, from any place, with any browser or an invitation's link.
    pub fn entries(&self, door: &Door) -> Vec<Login> {
        let browsers = self.browsers.iter().filter(|_| door.has_browser());
        let is_invited = self.has.tokens.iter().any(|it| it.kind == CodeKind::Registration);
        let by_link = (is_invited && door.shape == Shape::Portal).then(|| "requested=mfa".to_owned());
        let mut logins = Vec::new();
        for browser in browsers
            .map(|name| format!("device={name}"))
            .chain([String::new()])
            .chain(by_link)
        {
            logins.extend(
                self.visits(door)
                    .into_iter()
                    .flat_map(|visit| self.logins(door, visit, &browser)),
            );
        }
        logins
    }

    /// The intruder after these lines, in which `NEW` stands for the name of a token that it then holds.
    fn gain(&self, kind: CodeKind, lines: &[&str]) -> Option<Intruder> {
        let own = self
            .has
            .tokens
            .iter()
            .filter(|it| it.kind == kind && it.thing.is_none());
        // Only temporary codes can be asked for twice in one login.
        if own.count() >= if kind == CodeKind::Temporary { CODES } else { 1 } {
            return None;
        }
        let (mut next, name) = (self.clone(), self.layout.unique("own"));
        for line in lines {
            let sent = next.world.codes_made.to_string();
            next.world.answer(&line.replace("NEW", &name).replace("SENT", &sent));
            next.world.token(&name)?;
        }
        next.has.tokens.push(Held::new(&name, kind, None));
        (next.world.token(&name)?.standing == Standing::Enabled).then_some(next)
    }

    fn enrolments(&self, session: &str) -> Vec<Intruder> {
        let my = |what: &str| format!("my victim/{session} {what}");
        let send = format!("send-code NEW owner=victim/{session}");
        let tries = [
            self.gain(CodeKind::Totp, &[&my("add NEW"), &my("confirm NEW")]),
            self.gain(
                CodeKind::Sms,
                &[&my("add NEW kind=sms"), &send, &my("confirm NEW code=SENT")],
            ),
            self.gain(
                CodeKind::Passkey,
                &[&format!("passkey add NEW by=victim/{session} {APPROVED_KEY}")],
            ),
        ];
        tries.into_iter().flatten().collect()
    }

    /// An administrator invites everyone who has an email address, no token and no invitation.
    fn invitation(&self) -> Option<Intruder> {
        let state = &self.world.state;
        let is_invited = state
            .tokens_of(victim())
            .any(|it| it.kind.code_kind() == CodeKind::Registration);
        let has_address = self.layout.is_in_directory() || state.user(victim())?.awaits_password();
        let is_due = has_address && !is_invited && plan::needs_first_token(state, state.user(victim())?);
        if !is_due || !self.things.contains(Capability::Mailbox) {
            return None;
        }
        let mut next = self.clone();
        let line = "admin create-token letter user=victim kind=registration lasts=86400s hint=v…@example.org";
        next.has
            .tokens
            .push(Held::new("letter", CodeKind::Registration, Some(Capability::Mailbox)));
        self.layout.seen.add(Case::EmailedInvitation);
        let mut said = next.world.answer(line);
        // Where the level allows it, the email first waits for a gateway's daily limit.
        if next.world.answer("admin queue-invitation letter").starts_with("done") {
            let expected = next.world.token("letter")?.revision.0;
            said = next
                .world
                .answer(&format!("admin send-reminder letter expected={expected} lasts=86400s"));
        }
        said.starts_with("done").then_some(next)
    }

    /// Tries the emailed invitation on any victim.
    fn first_password(&self) -> Option<Intruder> {
        let has_letter = self.has.tokens.iter().any(|held| held.id().0 == id("letter"));
        let mut next = has_letter.then(|| self.clone())?;
        next.has.has_password = true;
        let said = next.world.answer("own victim new=pw invitation=letter");
        said.starts_with("done").then_some(next)
    }

    fn helpdesk(&self) -> Vec<Intruder> {
        if !self.things.contains(Capability::Helpdesk) {
            return Vec::new();
        }
        let create = |settings| format!("admin create-token NEW user=victim by=desk lasts=86400s {settings}");
        let mut tries = vec![
            self.gain(CodeKind::Temporary, &[&create("kind=temporary uses=10")]),
            self.gain(CodeKind::Registration, &[&create("kind=registration")]),
        ];
        // Another kind of token multiplies the search, so a phone is tried only where an app would not do.
        let mut codes = self.world.state.applications().flat_map(|it| it.codes());
        let needs_phone = codes.any(|kinds| kinds.iter().all(|kind| kind.of_token() == CodeKind::Push));
        for token in self.world.state.tokens_of(victim()) {
            let lost = if token.of_directory { LISTED_NUMBER } else { &token.name };
            let replace =
                |new| format!("admin lose-token {lost} by=desk ; replace-token NEW user=victim lost={lost} {new}");
            tries.push(self.gain(
                CodeKind::Totp,
                &[&replace("verified=no"), "admin verify-token NEW by=desk"],
            ));
            tries.push(self.gain(CodeKind::Registration, &[&replace("kind=registration lasts=86400s")]));
            if needs_phone {
                tries.push(self.gain(CodeKind::Push, &[&replace("kind=push"), "enrol-phone NEW"]));
            }
        }
        tries.into_iter().flatten().collect()
    }

    fn resets(&self) -> Option<Intruder> {
        let state = &self.world.state;
        let profile = state.reset_profiles().next().filter(|_| !self.has.has_password)?;
        let (user, channel) = (state.user(victim())?, profile.channel);
        let reads_pin = match state.reset_address(user, channel, self.world.now_ms)? {
            ResetAddress::Token(token) => self.has.tokens.iter().any(|held| held.id() == token.id),
            ResetAddress::Listed(_) if channel == Channel::Email => self.things.contains(Capability::Mailbox),
            ResetAddress::Listed(_) => self.things.contains(Capability::PhoneNumber),
        };
        if !reads_pin {
            return None;
        }
        let mut next = self.clone();
        let stage = |at: &Intruder| at.world.state.reset(ResetId(id("it"))).map(|(reset, _)| reset.stage);
        next.world
            .answer("reset it begin:forgot send:victim enter:pin choose enter:code");
        if stage(&next) == Some(ResetStage::Factor) {
            let door = Door::new("password-reset", Shape::Reset);
            let log_in = |visit| next.logins(&door, visit, "reset=it");
            let first = self.visits(&door).into_iter().flat_map(log_in).next()?;
            next = first.intruder;
        }
        next.world.answer("reset it set:pw order written");
        next.has.has_password = true;
        (stage(&next) == Some(ResetStage::Done)).then_some(next)
    }
}
