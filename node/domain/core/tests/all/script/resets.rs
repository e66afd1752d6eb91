//! Password resets in scripts. Each step says what was recorded, and what the reset waits for afterwards.

use quorate_core::{
    Channel, Command, DirectoryId, GatewayId, NodeId, Outcome, ProofDigest, ResetId, ResetProfileId,
    ResetProfileSettings, State, UserId,
    change::AskStage,
    command::{ResetPassword, ResetStep},
};

use super::{
    World, last_entry, show,
    words::{Words, digest, id, sealed},
};

/// `[directory=NAME] [channel=sms] [gateway=NAME] [expiry=180] [factor=yes] [per-user=N] [per-address=N]`.
pub fn profile(words: &Words, name: &str) -> ResetProfileSettings {
    ResetProfileSettings {
        name: name.into(),
        directories: words.key("directory").map(id).map(DirectoryId).into_iter().collect(),
        channel: words.or("channel", "email").parse::<Channel>().unwrap(),
        gateway: words.key("gateway").map(id).map(GatewayId),
        expiry_s: words.number("expiry", 180) as u32,
        require_factor: words.has("factor"),
        per_user: words.number("per-user", 100) as u32,
        per_address: words.number("per-address", 100) as u32,
        ..ResetProfileSettings::default()
    }
}

/// The NAS-Identifier of `login password-reset … reset=NAME`.
pub fn named(words: &Words) -> Option<Box<[u8]>> {
    Some(ResetId(id(words.key("reset")?)).to_string().as_bytes().into())
}

impl World {
    /// `reset NAME STEP… [from=ADDRESS] [request=NAME]`. The PIN is `pin`, and a second code is `code`.
    pub fn reset(&mut self, words: &Words) {
        let reset = ResetId(id(&words.plain[0]));
        for word in &words.plain[1..] {
            let (next, seq) = (self.next_request(), self.state.audit().next_seq());
            let outcome = self.apply(&Command::ResetPassword(ResetPassword {
                reset,
                request: id(&words.or("request", &next)),
                name: "typed".into(),
                source: words.or("from", "192.0.2.9").parse().unwrap(),
                node: NodeId(1),
                step: step(word),
            }));
            let entry = last_entry(&self.state).filter(|_| self.state.audit().next_seq() > seq);
            let label = entry.map_or("no record", |entry| entry.label());
            let said = match (&outcome, self.state.reset(reset)) {
                (Outcome::Done { .. }, Some((it, _))) => format!("{label}; {:?}, {} tries", it.stage, it.tries_left),
                (Outcome::Done { .. }, None) => label.to_owned(),
                _ => show::outcome(&outcome),
            };
            self.say(format_args!("{word}: {said}"));
        }
        // A snapshot must lose nothing that a later step depends on.
        self.state = State::from_rows(self.state.rows()).unwrap();
    }
}

fn step(word: &str) -> ResetStep {
    let code = |text| ProofDigest(digest(text));
    match word.split_once(':').unwrap_or((word, "")) {
        ("begin", profile) => ResetStep::Begin(ResetProfileId(id(profile))),
        ("robot", profile) => ResetStep::FailCaptcha(ResetProfileId(id(profile))),
        ("send", user) => ResetStep::Send {
            user: UserId(id(user)),
            pin: code("pin"),
            prefix: None,
        },
        ("enter", typed) => ResetStep::Enter(code(typed)),
        ("choose", _) => ResetStep::Choose(code("code")),
        ("unfit", _) => ResetStep::Unfit,
        ("set", password) => ResetStep::Set(sealed(password)),
        ("order", _) => ResetStep::InDirectory(AskStage::Ordered),
        ("refused", _) => ResetStep::InDirectory(AskStage::Refused),
        ("unknown", _) => ResetStep::InDirectory(AskStage::Unknown),
        ("written", _) => ResetStep::InDirectory(AskStage::Done),
        _ => panic!("no such step of a reset: {word}"),
    }
}
