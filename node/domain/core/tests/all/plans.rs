//! Properties of every login dialogue under any rules, groups and networks: only what is in the packet's plan is asked
//! for, and an accept has proven all of it.

use std::collections::BTreeSet;

use proptest::{collection::vec, prelude::*};
use quorate_core::{
    Browser, CodeKind, Factor, Level, ProofDigest, TokenId, Verdict,
    login::{self, Conversation, Decision, OpenedState, Request, Step},
    method::Use,
    otp,
    plan::{LoginContext, Plan, Refused, plan},
};

use crate::{
    random::{Dice, seeded_bytes},
    script::{World, devices, enrolling, last_login, words},
    share_of,
};

const STATIONS: [Option<&str>; 4] = [None, Some("10.1.2.3"), Some("203.0.113.9"), Some("aa-bb-cc")];

/// Settings that may differ from run to run, and may change in the middle of a login.
const SETTINGS: [&str; 26] = [
    "change-client vpn modes=one",
    "change-client vpn modes=two",
    "change-client vpn modes=one,two",
    "change-client vpn modes=passcode",
    "change-client vpn modes=one,two blocked=203.0.113.0/24",
    "change-client vpn modes=two trusted=10.0.0.0/8:code blocked=203.0.113.0/24",
    "change-client vpn modes=one,two trusted=10.0.0.0/8:password",
    "change-client vpn modes=two required=staff",
    "create-rule light then=light user=al*",
    "create-rule strict position=5 then=strict from=10.0.0.0/8",
    "create-rule refuse position=1 then=refuse groups=guests",
    "delete-rule light",
    "delete-rule strict",
    "set-local alice groups=staff",
    "set-local bob groups=guests",
    "change-application app factors=password,totp passthru=60s",
    "change-application app factors=password,totp enrol=password",
    "change-application app factors=password,totp enrol=code",
    "change-application app factors=totp,password",
    "change-application app factors=totp,password enrol=password passthru=60s",
    "create-token ticket kind=registration user=bob lasts=3600s",
    "set-role-rule user trust=yes",
    "set-role-rule user trust=no",
    "set-access alice trust=denied",
    "set-access alice trust=by_role",
    "revoke-devices alice",
];

fn world() -> World {
    let mut world = World::founded(Level::FIRST);
    world.run_lines(&[
        "admin create-application app factors=password,totp ; create-application light factors=password",
        "admin create-application strict factors=password,totp,totp",
        "admin create-client vpn",
        "admin create-user alice password=pw ; create-token phone user=alice ; create-token tablet user=alice",
        "admin create-user bob password=pw",
        "consume vpn alice phone request=entered browser=yes",
        "trust laptop after=entered",
    ]);
    world
}

/// One dialogue, from its first packet to its verdict.
struct Dialogue {
    user: &'static str,
    password: bool,
    codes: BTreeSet<TokenId>,
    /// Whether it has enrolled a first token.
    enrolled: bool,
    opened: Option<OpenedState>,
}

struct Run<'a> {
    world: World,
    dice: Dice<'a>,
    packets: u64,
    faults: Vec<String>,
    accepts: usize,
    /// How many of these used a trusted device.
    by_device: usize,
}

impl Run<'_> {
    fn all(&mut self) {
        while !self.dice.is_empty() {
            for _ in 0..self.dice.roll(3) {
                self.change();
            }
            let mut dialogue = Dialogue {
                user: self.dice.pick(&["alice", "bob", "nobody"]),
                password: false,
                codes: BTreeSet::new(),
                enrolled: false,
                opened: None,
            };
            // Codes are valid once, so each dialogue has its own timesteps.
            self.world.now_ms += 30_000;
            while self.packet(&mut dialogue) {
                if self.dice.roll(4) == 0 {
                    self.change();
                }
            }
        }
    }

    fn change(&mut self) {
        let line = self.dice.pick(&SETTINGS);
        self.world.run_line(&format!("admin {line}"));
    }

    fn request(&mut self, user: &str) -> Request {
        self.packets += 1;
        let station = self.dice.pick(&STATIONS);
        let first_code = enrolling::first_code(self.world.now_ms);
        let fields = ["123456", "pw123456", "pw", "pw123456123456", &first_code];
        let field = self.dice.pick(&fields);
        Request {
            fingerprint: words::fingerprint(&self.packets.to_string()),
            proof: ProofDigest(words::digest(&self.packets.to_string())),
            received_ms: self.world.now_ms,
            source: "192.0.2.1".parse().unwrap(),
            calling_station_id: station.map(|station| station.as_bytes().into()),
            browser: self.browser(),
            ..crate::login::request("vpn", user, field.as_bytes())
        }
    }

    /// Mostly none; otherwise alice's laptop, someone who only knows its name, or a browser that is not a device yet.
    fn browser(&mut self) -> Option<Browser> {
        let device = match self.dice.roll(4) {
            0 => Some(devices::proof("laptop", "laptop")),
            1 => Some(devices::proof("laptop", "guessed")),
            2 => None,
            _ => return None,
        };
        Some(Browser {
            device,
            sso: None,
            requested: None,
            is_stepped_up: false,
            for_device: None,
        })
    }

    /// True if another packet follows.
    fn packet(&mut self, dialogue: &mut Dialogue) -> bool {
        let request = self.request(dialogue.user);
        let plan = self.plan(&request);
        let state = self.world.state.clone();
        let mut step = login::begin(&state, request, dialogue.opened.take());
        loop {
            step = match step {
                Step::CheckPassword(check) => {
                    let is_planned = plan.asks_for_password() && !is_blocked(&plan);
                    self.note(is_planned, "a password is asked for that is not in the plan");
                    let right = self.dice.roll(4) > 0 && check.verifier().is_some();
                    dialogue.password |= right;
                    check.answer(right)
                }
                Step::MatchCode(code) => {
                    let is_planned = plan.asks_for_code() && !is_blocked(&plan);
                    self.note(is_planned, "a code is asked for that is not in the plan");
                    let token = code.candidates().next().filter(|_| self.dice.roll(4) > 0).cloned();
                    dialogue.codes.extend(token.iter().map(|token| token.id));
                    let now = otp::timestep(self.world.now_ms, 30);
                    let used = |kind| match kind {
                        CodeKind::Registration => Use::Once,
                        _ => Use::Counter(now),
                    };
                    code.answer(token.map(|token| (token.id, used(token.kind.code_kind()))))
                }
                Step::SendCode(_) | Step::ShowNumber(_) | Step::HearPhone(_) | Step::HearApprovers(_) => {
                    panic!("no user here has an address")
                }
                Step::CheckNewPassword(_) | Step::RenewPassword(_) => panic!("no password here is due"),
                Step::MakeKey(make) => {
                    self.note(plan.enrols(), "a token is enrolled that is not in the plan");
                    make.answer(&enrolling::KEY)
                }
                Step::EnrolToken(enrol) => {
                    let token = TokenId(words::id(&format!("token {}", self.packets)));
                    dialogue.enrolled = enrol.is_right();
                    let key = enrol.key().to_vec();
                    enrol.right(token, key.into())
                }
                Step::Propose(propose) => {
                    let outcome = self.world.apply(propose.command());
                    propose.answer(&outcome)
                }
                Step::SealState(seal) => {
                    // While codes are entered before the password, nothing is known about the user.
                    let is_early = plan.typed_before() > 0 && !dialogue.password && !is_blocked(&plan);
                    self.note(plan.refused().is_none() || is_early, "a refused login got a challenge");
                    let bytes = seal.conversation().to_bytes();
                    let conversation = Conversation::from_bytes(&bytes).unwrap();
                    dialogue.opened = Some(OpenedState::Conversation(conversation.into()));
                    seal.answer(bytes.to_vec())
                }
                Step::JudgeAgain => {
                    self.note(false, "judged by the current state, yet stale");
                    return false;
                }
                Step::Finish(Decision::Accept(_)) => {
                    self.accepts += 1;
                    self.judge(&plan, dialogue);
                    return false;
                }
                Step::Finish(Decision::Challenge { .. }) => return true,
                Step::Finish(Decision::Reject { .. }) => return false,
                Step::Finish(Decision::Silent) => {
                    self.note(false, "an honest login got no reply");
                    return false;
                }
            }
        }
    }

    fn plan(&self, request: &Request) -> Plan {
        let state = &self.world.state;
        let client = state.client(request.client).unwrap();
        let question = LoginContext {
            client,
            user: state.user_by_name(request.user.as_ref().unwrap()).map(|user| &**user),
            name: request.user.as_ref(),
            calling_station_id: request.calling_station_id.as_deref(),
            nas_identifier: None,
            attributes: &[],
            device: request.browser.and_then(|browser| browser.device),
            sso: None,
            requested: None,
            now_ms: self.world.now_ms,
            location: None,
            rating: None,
            network: None,
        };
        plan(state, &question).unwrap()
    }

    fn judge(&mut self, plan: &Plan, dialogue: &Dialogue) {
        let codes = plan.factors().iter().filter(|it| **it != Factor::Password).count();
        self.note(plan.refused().is_none(), "a refused login was accepted");
        self.note(!plan.factors().is_empty(), "an accept without any factor");
        self.by_device += usize::from(plan.device().is_some());
        let has_password = !plan.asks_for_password() || dialogue.password;
        self.note(has_password, "accepted without the password");
        self.note(dialogue.codes.len() == codes, "accepted with unplanned codes");
        self.note(plan.enrols() == dialogue.enrolled, "enrolment differs from the plan");
        let login = last_login(&self.world.state).expect("an accept is the last record");
        let rule = plan.rule().map(|rule| rule.id);
        let says = (login.verdict, login.application, login.rule, login.device)
            == (Verdict::Accept, plan.application().id, rule, plan.device());
        self.note(says, "the audit records another plan");
    }

    fn note(&mut self, holds: bool, fault: &str) {
        if !holds {
            self.faults.push(fault.to_owned());
        }
    }
}

fn is_blocked(plan: &Plan) -> bool {
    plan.refused() == Some(Refused::NetworkBlocked)
}

/// What went wrong, how many logins were accepted, and how many of these used a trusted device.
fn run(bytes: &[u8]) -> (Vec<String>, usize, usize) {
    let mut run = Run {
        world: world(),
        dice: Dice::new(bytes),
        packets: 0,
        faults: Vec::new(),
        accepts: 0,
        by_device: 0,
    };
    run.all();
    (run.faults, run.accepts, run.by_device)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(500)))]

    #[test]
    fn only_what_the_plan_wants_is_asked_and_all_of_it(bytes in vec(any::<u8>(), 0..400)) {
        let (faults, ..) = run(&bytes);
        prop_assert!(faults.is_empty(), "{faults:?}");
    }
}

/// Random dialogues prove nothing if no one can ever log in.
#[test]
fn random_dialogues_let_somebody_in() {
    let runs: Vec<_> = (0..150).map(|seed| run(&seeded_bytes(seed, 400))).collect();
    let accepts: usize = runs.iter().map(|run| run.1).sum();
    let by_device: usize = runs.iter().map(|run| run.2).sum();
    assert!(accepts > 50 && by_device > 5, "{accepts}, {by_device} by a device");
}
