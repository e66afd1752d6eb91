//! Sent codes in scripts: the shell that generates them, administrators who request one, reports, gateways.

use quorate_core::{
    Actor, Channel, CodeId, CodeRequester, Command, ConversationId, GatewayId, GatewaySettings, Level, NodeId, Outcome,
    Report, Sealed, State, TokenId, Verdict,
    command::{HoldTurn, QueueCode, ReportMessage},
    login::{NewCode, SendCode, Step},
    method,
};

use super::{
    World, phones, show,
    words::{Words, digest, duration_ms, id, sealed},
};

impl World {
    /// What a node does: generates a code, has it queued, and sends it if it is the one that was queued.
    pub fn send(&mut self, send: SendCode) -> Step {
        let is_phone = send.is_question();
        let mut new = self.make_code(send.token().kind.channel());
        if is_phone {
            new.verifier = Sealed::from(phones::number(new.id.0));
            let (name, outcome) = (send.token().name.clone(), self.apply(&send.command(new)));
            self.say(format_args!("ask {name}: {}", show::outcome(&outcome)));
            return send.answer(&outcome);
        }
        let (id, token, name) = (new.id, send.token().id, send.token().name.clone());
        let outcome = self.apply(&send.command(new));
        let said = self.deliver(id, token, &outcome);
        self.say(format_args!("send a code to {name}: {said}"));
        send.answer(&outcome)
    }

    /// What a node does after an accept.
    pub fn send_in_advance(&mut self, before: &State, command: &Command, outcome: &Outcome) {
        let (
            Command::ConsumeCode(login),
            Outcome::Verdict {
                verdict: Verdict::Accept,
                ..
            },
        ) = (command, outcome)
        else {
            return;
        };
        for next in login.next_codes(before) {
            let queue = next.command(login, self.make_code(next.token.kind.channel()));
            let outcome = self.apply(&Command::QueueCode(queue.clone()));
            let said = self.deliver(queue.code, queue.token, &outcome);
            self.say(format_args!("send the next code to {}: {said}", next.token.name));
        }
    }

    /// `send-code mobile`: an administrator requests a code. `queue vpn alice mobile [code=3]`: a node that judged a
    /// login does. `report mobile sent`.
    pub fn sending(&mut self, verb: &str, words: &Words) {
        let name = words.plain[if verb == "queue" { 2 } else { 0 }].clone();
        let token = TokenId(id(&name));
        if verb == "report" {
            return self.report(token, &words.plain[1], words.node());
        }
        let channel = self.state.token(token).and_then(|token| token.kind.channel());
        let new = self.make_code(channel);
        let request = self.fingerprint(words);
        let asker = match verb {
            "queue" => CodeRequester::Login {
                judged: self.judged(words),
                conversation: ConversationId(digest(&words.or("conversation", "conversation"))),
            },
            "ask-caller" => CodeRequester::Helpdesk(self.actor(words)),
            _ if words.has("owner") => CodeRequester::Owner(super::sessions::actor(&words.or("owner", ""))),
            _ => CodeRequester::Administrator(Actor::Root { uid: 0 }),
        };
        let command = Command::QueueCode(QueueCode {
            request,
            asker,
            token,
            token_revision: self.token_revision(token),
            code: new.id,
            verifier: new.verifier,
            prefix: words.key("prefix").map(digest).or(new.prefix),
            chosen: false,
            other_phones: None,
            node: words.node(),
        });
        let outcome = self.apply(&command);
        let said = self.deliver(new.id, token, &outcome);
        self.say(said);
    }

    fn report(&mut self, token: TokenId, report: &str, node: NodeId) {
        let sent = self.state.sent_code(token).or(self.state.advance_code(token)).unwrap();
        let command = Command::ReportMessage(ReportMessage {
            request: sent.request,
            code: sent.id,
            node,
            report: match report {
                "sent" => Report::Sent { gateway: None },
                "failed" => Report::Failed,
                _ => Report::Unknown,
            },
            attempts: 1,
        });
        self.apply_and_say(&command);
    }

    /// `turn provider first lasts=15s node=2`: a node holds a turn at a gateway; without a time, it gives it back.
    pub fn turn(&mut self, words: &Words) {
        self.apply_and_say(&Command::HoldTurn(HoldTurn {
            gateway: GatewayId(id(&words.plain[0])),
            turn: id(&words.plain[1]),
            node: words.node(),
            lasts_ms: words.key("lasts").map_or(0, duration_ms),
        }));
    }

    /// `count-message provider`: a gateway has accepted a message.
    pub fn count_message(&mut self, words: &Words) {
        let gateway = GatewayId(id(&words.plain[0]));
        self.apply_and_say(&Command::CountMessage(quorate_core::command::CountMessage { gateway }));
        let room = self
            .state
            .gateway(gateway)
            .and_then(|it| self.state.bulk_room(it, self.now_ms));
        self.say(format!("room for bulk messages: {room:?}"));
    }

    /// The third code that is generated has the ID 3. Its digits are the ID times 111,111, so that codes differ in all
    /// places.
    fn make_code(&mut self, channel: Option<Channel>) -> NewCode {
        self.codes_made += 1;
        let id = CodeId(self.codes_made);
        NewCode {
            id,
            verifier: Sealed::from(method::verifiers(digest("salt"), [digits(id).as_bytes()])),
            prefix: channel
                .filter(|channel| *channel != Channel::Email)
                .map(|_| digest("+49 17")),
        }
    }

    /// Sends the code if it is the one that was queued, and describes the result.
    fn deliver(&mut self, id: CodeId, token: TokenId, outcome: &Outcome) -> String {
        if *outcome != (Outcome::Queued { code: id }) {
            return format!("{}, nothing goes out", show::outcome(outcome));
        }
        let sent = self.sent.entry(token).or_default();
        sent.push(digits(id));
        format!("{}, message {} goes out", show::outcome(outcome), sent.len())
    }
}

pub fn digits(id: CodeId) -> String {
    format!("{:06}", id.0 * 111_111 % 1_000_000)
}

/// `create-gateway provider channels=sms|voice priority=10`.
pub fn gateway(words: &Words, name: Box<str>) -> GatewaySettings {
    let channels = words.or("channels", "sms");
    GatewaySettings {
        name,
        channels: channels
            .split('|')
            .filter_map(|label| label.parse::<Channel>().ok())
            .collect(),
        priority: words.number("priority", 10) as u16,
        adapter: sealed(&words.or("settings", "settings")),
        at_once: words.parsed("at-once"),
        daily_limit: words.parsed("daily-limit"),
        adapter_level: words.parsed("level").map(Level),
        outline: None,
        domains: words.list("domains", super::rules::domain),
    }
}
