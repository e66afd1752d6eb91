//! Login dialogues in scripts: a shell that performs the steps, with passwords and seeds in clear text.

use quorate_core::{
    ClientId, Command, Failure, LoginDigest, Outcome, ProofDigest, TokenId, Used, UserName, limits,
    login::{self, Credential, Decision, DirectoryVerdict, OpenedState, Opening, Request, Step},
    method::Use,
};
use zeroize::Zeroizing;

use super::{
    World, devices, enrolling, risk, rules, show, tokens,
    words::{Words, digest, duration_ms, id},
};

impl World {
    /// `login vpn alice "typed field" [state=NAME] [save=NAME] [request=NAME] [age=5s] [seen=STATE]`. With `same=NAME`
    /// it is the same login as others of that name; `by=chap` names a protocol that is refused, and `by=response` hides
    /// the field. `code=` is appended to the name.
    pub fn login(&mut self, line: &str) {
        let words = Words::parse(line);
        let mut request = self.request(&words);
        request.rating = risk::rating(&self.state, &request, &words);
        let opened = words
            .key("state")
            .map(|name| self.conversations.get(name).cloned().unwrap_or(OpenedState::Unreadable));
        let begin = |state: &quorate_core::State| login::begin(state, request.clone(), opened.clone());
        let hidden = (words.key("by") == Some("response")).then(|| self.fill_in_codes(words.word(2)));
        let mut step = begin(&self.state);
        loop {
            step = match step {
                Step::CheckPassword(check) if check.upstream().is_some() => self.ask_upstream(check),
                Step::MatchCode(code) if code.is_hidden() => self.match_hidden(code, hidden.as_ref().unwrap()),
                // In scripts, a directory accepts the password "pw". A name that ends in `locked`, `old` or `due` gets
                // that state as its answer.
                Step::CheckPassword(check) if words.has("down") && check.directory().is_some() => {
                    let name = check.name().to_owned();
                    let Some(remembered) = check.recalled() else {
                        self.say(format_args!("ask directory about {name}: it is down"));
                        self.say("=> silence");
                        return;
                    };
                    let said = match remembered.verifier.as_bytes() == check.candidate() {
                        true => DirectoryVerdict::Recalled,
                        false => DirectoryVerdict::Wrong,
                    };
                    self.say(format_args!(
                        "ask directory about {name}: it is down; by memory: {said:?}"
                    ));
                    check.answer_of_directory(said)
                }
                Step::CheckPassword(check) if check.directory().is_some() => {
                    let name = check.name().to_owned();
                    let said = match (check.candidate(), &*name) {
                        (b"pw", name) if name.ends_with("locked") => {
                            DirectoryVerdict::Refuses(Failure::LockedInDirectory)
                        }
                        (b"pw", name) if name.ends_with("old") => DirectoryVerdict::Refuses(Failure::PasswordExpired),
                        (b"pw", name) if name.ends_with("due") => DirectoryVerdict::Due,
                        (typed, name) if name.ends_with("due") && typed.len() >= 75 => DirectoryVerdict::Due,
                        (b"pw", _) => DirectoryVerdict::Right,
                        _ => DirectoryVerdict::Wrong,
                    };
                    let known = check.user().map_or(", who is nobody here", |_| "");
                    self.say(format_args!("ask directory about {name}{known}: {said:?}"));
                    check.answer_of_directory(said)
                }
                Step::CheckPassword(check) => {
                    let verifier = check.verifier();
                    let candidate = hidden.as_ref().map_or(check.candidate(), String::as_bytes);
                    let right = verifier.is_some_and(|verifier| verifier.as_bytes() == candidate);
                    let stand_in = verifier.map_or(" by a stand-in", |_| "");
                    let typed = String::from_utf8_lossy(candidate);
                    let verdict = if right { "right" } else { "wrong" };
                    self.say(format_args!("check password {typed:?}{stand_in}: {verdict}"));
                    check.answer(right)
                }
                Step::MatchCode(mut code) => {
                    let open = |opening: Opening<'_>| {
                        let secret = match opening {
                            Opening::StandIn => b"stand-in",
                            Opening::Token(token) => token.secret.as_bytes(),
                            Opening::Sent(sent) => sent.verifier.as_bytes(),
                            Opening::Pin(_, pin) => pin.verifier.as_bytes(),
                        };
                        Some(Zeroizing::new(secret.to_vec()))
                    };
                    let matched = code.matching(open);
                    let stand_in = code.candidates().next().map_or(" by a stand-in", |_| "");
                    let found = matched.map_or("no match".into(), |(token, used)| self.found(token, used));
                    self.say(format_args!("match code{stand_in}: {found}"));
                    // Below the second level there is nothing to see, so only some scripts look.
                    if words.has("clocks") {
                        let mut opened = 0;
                        let count_and_open = |opening: Opening<'_>| {
                            opened += 1;
                            open(opening)
                        };
                        code.look_at_clocks(matched, || true, count_and_open);
                        self.say(format_args!("compare the code with {opened} clocks"));
                    }
                    code.answer(matched)
                }
                Step::SendCode(send) => self.send(send),
                Step::ShowNumber(show) => self.show_number(show),
                Step::HearPhone(hear) => match self.hear_phone(hear, &words) {
                    Some(step) => step,
                    None => return self.say("=> silence"),
                },
                Step::HearApprovers(hear) => self.hear_approvers(hear, &words),
                Step::CheckNewPassword(judge) => self.judge_new_password(judge),
                Step::RenewPassword(set) => match self.set_new_password(set) {
                    // What the shell does once its own state contains the change.
                    Step::JudgeAgain => {
                        self.say("judge again");
                        begin(&self.state)
                    }
                    step => step,
                },
                Step::MakeKey(make) => {
                    self.say("make key");
                    make.answer(&enrolling::KEY)
                }
                Step::EnrolToken(enrol) => self.enrol_token(enrol),
                Step::Propose(mut propose) => {
                    let challenge = propose.take_challenge();
                    let before = self.state.clone();
                    let outcome = self.apply(propose.command());
                    let proposed = match propose.command() {
                        Command::RecordFailure(record) => format!("RecordFailure {:?}", record.failure),
                        other => <&str>::from(other).to_owned(),
                    };
                    self.say(format_args!("propose {proposed}: {}", show::outcome(&outcome)));
                    self.send_in_advance(&before, propose.command(), &outcome);
                    match propose.answer(&outcome) {
                        Step::JudgeAgain if matches!(outcome, Outcome::Queued { .. }) => begin(&self.state),
                        step @ Step::Finish(Decision::Reject { .. }) => challenge.map_or(step, Step::SealState),
                        step => step,
                    }
                }
                Step::SealState(mut seal) => {
                    seal.draw(|offer| self.draw(offer));
                    let bytes = seal.conversation().to_bytes();
                    assert!(
                        bytes.len() <= limits::CONVERSATION_BYTES,
                        "a State attribute must hold it"
                    );
                    let opened = login::Conversation::from_bytes(&bytes).unwrap();
                    if let Some(name) = words.key("save") {
                        self.conversations
                            .insert(name.into(), OpenedState::Conversation(opened.into()));
                    }
                    self.say("seal state");
                    seal.answer(bytes.to_vec())
                }
                Step::JudgeAgain => return self.say("judge again"),
                Step::Finish(decision) => return self.say(decided(&decision)),
            }
        }
    }

    fn request(&mut self, words: &Words) -> Request {
        let field = self.fill_in_codes(words.word(2));
        let user = &words.plain[1];
        Request {
            client: ClientId(id(&words.plain[0])),
            user: Some(match user.split_once('@') {
                Some((name, domain)) => UserName::new(domain, name),
                None => UserName::new("", user),
            }),
            user_name: words.or("typed", user).as_bytes().into(),
            proof: ProofDigest(digest(&field)),
            credential: match words.key("by") {
                None if words.has("passkey") => Credential::Passkey {
                    answer: super::passkeys::answer(words),
                    signature: field.as_bytes().into(),
                },
                None => Credential::Typed(Zeroizing::new(field.into_bytes())),
                Some("chap") => Credential::Refused(Failure::ChapUsed),
                Some("ms-chap") => Credential::Refused(Failure::MsChapUsed),
                Some("eap") => Credential::Refused(Failure::EapUsed),
                Some("response") => super::network::response(),
                Some(_) => Credential::Absent,
            },
            login: words.key("same").map(|name| LoginDigest(digest(name))),
            begun: None,
            fingerprint: self.fingerprint(words),
            received_ms: self.now_ms - words.key("age").map_or(0, duration_ms),
            node: words.node(),
            source: "192.0.2.1".parse().unwrap(),
            calling_station_id: words.key("station").map(|station| station.as_bytes().into()),
            nas_identifier: super::resets::named(words).or(words.key("nas").map(|nas| nas.as_bytes().into())),
            attributes: rules::attributes(words),
            browser: devices::browser(words),
            location: risk::location(words),
            rating: None,
            network: self.network(words),
            name_code: words
                .key("code")
                .map(|code| Zeroizing::new(self.fill_in_codes(code).into())),
        }
    }

    /// Replaces `{phone}` by the current code of the token, `{phone-1}` by the one before, `{!phone}` by a wrong one.
    pub fn fill_in_codes(&self, field: &str) -> String {
        let Some((before, rest)) = field.split_once('{') else {
            return field.into();
        };
        let (inside, after) = rest.split_once('}').unwrap();
        let wrong = inside.starts_with('!');
        let inside = inside.trim_start_matches('!');
        if let Some(offset) = inside.strip_prefix("enrol") {
            let shown_ms = offset.parse::<i64>().unwrap_or(0) * 30_000;
            let code = enrolling::first_code(self.now_ms.saturating_add_signed(shown_ms));
            return format!("{before}{code}{}", self.fill_in_codes(after));
        }
        let (name, offset) = match inside.find(['+', '-']) {
            Some(place) => inside.split_at(place),
            None => (inside, ""),
        };
        let token = self.token(name).unwrap();
        let mut code = tokens::code(self, token, name, offset);
        if wrong {
            let last = code.pop().unwrap();
            code.push(match last {
                '0'..='8' => char::from(last as u8 + 1),
                '9' => '0',
                'c' => 'd',
                _ => 'c',
            });
        }
        format!("{before}{code}{}", self.fill_in_codes(after))
    }

    fn found(&self, token: TokenId, used: Use) -> String {
        let name = &self.state.token(token).unwrap().name;
        match (self.state.token(token).unwrap().used, used) {
            (Used::Time { .. }, Use::Counter(timestep)) => {
                let offset = timestep as i64 - self.timestep("now") as i64;
                format!("{name} at now{offset:+}")
            }
            (_, used) => format!("{name} by {used:?}"),
        }
    }
}

fn decided(decision: &Decision) -> String {
    match decision {
        Decision::Accept(_) => "=> Access-Accept".into(),
        Decision::Reject { reason } => format!("=> Access-Reject {:?} ({})", reason.reply_text(), reason.into_str()),
        Decision::Challenge { message, .. } => format!("=> Access-Challenge {message:?}"),
        Decision::Silent => "=> silence".into(),
    }
}
