//! Passwords in scripts: what the shell does when one is changed, with verifiers in clear text.

use quorate_core::{
    Command, NodeId, Outcome, PasswordRules, Revision, UserId,
    change::AskStage,
    command::{ChangeOwnPassword, OwnPassword, RehashPassword},
    login::{CheckNewPassword, Decision, SetNewPassword, Step},
};
use quorate_message::Message;

use super::{
    World, show,
    words::{Words, fingerprint, id, sealed},
};

/// `history=2 age=90 min=12`; everything else has its default.
pub fn rules(words: &Words) -> PasswordRules {
    PasswordRules {
        min_chars: words.number("min", 8) as u8,
        history: words.number("history", 5) as u8,
        max_age_days: words.parsed("age"),
        ..PasswordRules::default()
    }
}

impl World {
    /// In scripts, the rules refuse `weak`, and every former password.
    pub fn judge_new_password(&mut self, judge: CheckNewPassword) -> Step {
        let user = judge.user().unwrap();
        let typed = String::from_utf8(judge.candidate().to_vec()).unwrap();
        let mut verifiers = user.password.iter().chain(&user.former_passwords);
        let used = verifiers.any(|verifier| *verifier == sealed(&typed));
        let wrong = match (&*typed, used) {
            ("weak", _) => Some("Use at least 8 characters.".to_owned()),
            ("long", _) => Some("ü".repeat(300)),
            (_, true) => Some("This password was used before.".to_owned()),
            (_, false) => None,
        };
        let verdict = if wrong.is_some() { "wrong" } else { "good" };
        self.say(format_args!("judge new password {typed:?}: {verdict}"));
        judge.answer(Vec::from_iter(wrong.map(Message::verbatim)))
    }

    pub fn set_new_password(&mut self, set: SetNewPassword) -> Step {
        let typed = String::from_utf8(set.candidate().to_vec()).unwrap();
        if let Some((_, former)) = set.directory() {
            let former = String::from_utf8(former.to_vec()).unwrap();
            return self.set_in_directory(set, &former, &typed);
        }
        let outcome = self.apply(&set.command(sealed(&typed)));
        self.say(format_args!("set new password: {}", show::outcome(&outcome)));
        set.answer(&outcome)
    }

    /// In scripts, a directory refuses "short" and does not answer to "lost"; at "dies" the node dies before it learns
    /// the result.
    fn set_in_directory(&mut self, set: SetNewPassword, former: &str, typed: &str) -> Step {
        let request = fingerprint(&self.next_request());
        let outcome = self.apply(&set.order(request));
        let said = show::outcome(&outcome);
        self.say(format_args!("order {typed:?} in place of {former:?}: {said}"));
        if !matches!(outcome, Outcome::Done { .. }) {
            return set.answer(&outcome);
        }
        let stage = match typed {
            "dies" => return Step::Finish(Decision::Silent),
            "short" => AskStage::Refused,
            "lost" => AskStage::Unknown,
            _ => AskStage::Done,
        };
        let outcome = self.apply(&set.conclusion(stage));
        self.say(format_args!("the directory: {stage:?}: {}", show::outcome(&outcome)));
        match stage {
            AskStage::Refused => set.refused(Message::verbatim("It is too short.")),
            AskStage::Unknown => set.failed(),
            AskStage::Ordered | AskStage::Done => set.answer(&outcome),
        }
    }

    /// `own alice new=pw2`, `own alice wrong`: a user changes their own password, with a right or a wrong former one.
    pub fn own_password(&mut self, words: &Words) {
        let (request, user) = (self.fingerprint(words), UserId(id(&words.plain[0])));
        let current = self.state.user(user).map(|found| found.password_revision);
        self.apply_and_say(&Command::ChangeOwnPassword(ChangeOwnPassword {
            request,
            user,
            password_revision: words.revision("revision").or(current).unwrap_or_default(),
            source: words.or("from", "192.0.2.7").parse().unwrap(),
            node: NodeId(1),
            what: match (words.key("new"), words.key("in-directory")) {
                (Some(password), _) => match words.key("invitation") {
                    Some(name) => OwnPassword::First {
                        invitation: quorate_core::TokenId(id(name)),
                        password: sealed(password),
                    },
                    None => OwnPassword::Here(sealed(password)),
                },
                (None, Some("ordered")) => OwnPassword::InDirectory(AskStage::Ordered),
                (None, Some("done")) => OwnPassword::InDirectory(AskStage::Done),
                (None, Some("refused")) => OwnPassword::InDirectory(AskStage::Refused),
                (None, Some("unknown")) => OwnPassword::InDirectory(AskStage::Unknown),
                (None, _) => OwnPassword::Wrong,
            },
        }));
    }

    /// `rehash alice a1 [judged-at=REVISION]`: the password was right, and this is our own verifier of it.
    pub fn rehash(&mut self, words: &Words) {
        let user = UserId(id(&words.plain[0]));
        let found = self.state.user(user).map_or(Revision(0), |user| user.password_revision);
        let command = Command::RehashPassword(RehashPassword {
            user,
            password_revision: words.revision("judged-at").unwrap_or(found),
            verifier: sealed(words.word(1)),
        });
        self.apply_and_say(&command);
    }

    /// The age of a user's password, and the former ones.
    pub fn show_password(&self, name: &str) -> Option<String> {
        let user = self.state.user(UserId(id(name)))?;
        let text = |verifier: &quorate_core::Sealed| String::from_utf8_lossy(verifier.as_bytes()).into_owned();
        let former: Vec<_> = user.former_passwords.iter().map(text).collect();
        let age_s = (self.now_ms - user.password_changed_ms) / 1_000;
        Some(format!(
            "{:?}, {age_s} s old, before it {former:?}, must_change={} due={} revision={}{}",
            user.password.as_ref().map(text),
            user.must_change_password,
            user.is_password_due(&self.state.policy().passwords, self.now_ms),
            user.password_revision,
            if user.foreign_password { " foreign" } else { "" },
        ))
    }
}
