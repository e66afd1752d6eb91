//! Phones in scripts: enrolling them, their answers, and logins that wait for them.

use quorate_core::{
    CodeId, CodeRequester, Command, NodeId, PhoneAnswer, PhoneVerdict, Revision, Sealed, TokenId,
    command::{AnswerQuestion, EnrolPhone, QueueCode, SetWakeUp},
    login::{AwaitPhone, QrOffer, ShowNumber, Step},
};

use super::{
    World, show,
    words::{Words, id},
};

impl World {
    /// `enrol-phone key [request=NAME] [stale=yes]`.
    pub fn enrol_phone(&mut self, words: &Words) {
        let (request, token) = (self.fingerprint(words), TokenId(id(&words.plain[0])));
        let command = Command::EnrolPhone(EnrolPhone {
            request,
            token,
            token_revision: self.revision_of(token, words),
            key: Sealed::from(b"a point of the curve".to_vec()),
            node: words.node(),
        });
        self.apply_and_say(&command);
    }

    /// `phone key approves`, `denies`, `reports` or `misreads` [question=code3] [node=2] [stale=yes].
    pub fn phone(&mut self, words: &Words) {
        let token = TokenId(id(&words.plain[0]));
        let asked = self.state.sent_code(token).map_or(CodeId(0), |sent| sent.id);
        let command = Command::AnswerQuestion(AnswerQuestion {
            token,
            token_revision: self.revision_of(token, words),
            code: words.parsed("question").map_or(asked, CodeId),
            answer: match words.plain[1].as_str() {
                "approves" => PhoneAnswer::Approved,
                "misreads" => PhoneAnswer::WrongNumber,
                "reports" => PhoneAnswer::Reported,
                _ => PhoneAnswer::Denied,
            },
            node: words.node(),
        });
        let outcome = self.apply(&command);
        self.say(format_args!("phone {}: {}", words.plain[1], show::outcome(&outcome)));
    }

    pub fn draw(&mut self, offer: &QrOffer) -> String {
        self.say("draw QR code");
        self.qr = Some(offer.clone());
        String::new()
    }

    /// `scan key`: the QR code that was shown last.
    pub fn scan(&mut self, words: &Words) {
        let (token, offer) = (TokenId(id(&words.plain[0])), self.qr.clone().unwrap());
        let request = QrOffer::request(offer.conversation);
        self.codes_made += 1;
        let outcome = self.apply(&Command::QueueCode(QueueCode {
            request,
            asker: CodeRequester::Scan(offer),
            token,
            token_revision: self.revision_of(token, words),
            code: CodeId(self.codes_made),
            verifier: number(self.codes_made).into(),
            prefix: None,
            chosen: false,
            other_phones: None,
            node: NodeId(1),
        }));
        match self.state.dispatch(request).map(|first| first.token == token) {
            Some(true) => self.say("the phone is asked"),
            Some(false) => self.say("another phone was first"),
            None => self.say(show::outcome(&outcome)),
        }
    }

    /// `wake-up key SECRET [former=SECRET]`.
    pub fn set_wake_up(&mut self, words: &Words) {
        self.apply_and_say(&Command::SetWakeUp(SetWakeUp {
            token: TokenId(id(&words.plain[0])),
            former: words.or("former", "a point of the curve").as_bytes().to_vec().into(),
            secret: words.plain[1].as_bytes().to_vec().into(),
        }));
    }

    fn revision_of(&self, token: TokenId, words: &Words) -> Revision {
        Revision(self.token_revision(token).0 + u64::from(words.has("stale")))
    }

    /// What a node does: unseals the number, which consists of two digits derived from the question.
    pub fn show_number(&mut self, show: ShowNumber) -> Step {
        let (phone, question) = show.question();
        let sent = self.state.sent_code(phone).filter(|sent| sent.id == question).cloned();
        let number = sent.map(|sent| String::from_utf8(sent.verifier.as_bytes()[..2].to_vec()).unwrap());
        self.say(format_args!("open number: {}", number.as_deref().unwrap_or("gone")));
        show.answer(number.as_deref())
    }

    /// What a node does: waits. The phone gives the answer that the login states as `phone=approves` or `phone=denies`;
    /// none if it does not answer in time.
    pub fn hear_phone(&mut self, hear: AwaitPhone, words: &Words) -> Option<Step> {
        if hear.says(&self.state).is_none()
            && let Some(said) = words.key("phone")
        {
            let name = words.or("asked", "key");
            self.phone(&Words::parse(&format!("{name} {said}")));
        }
        let says = hear.says(&self.state);
        self.say(match says.as_ref().map(|it| it.verdict) {
            Some(PhoneVerdict::Yes) => "hear phone: yes",
            Some(PhoneVerdict::No) => "hear phone: no",
            Some(PhoneVerdict::Nothing) => "hear phone: nothing any more",
            None => "hear phone: nothing yet",
        });
        says.map(|says| hear.answer(says))
    }
}

/// The number of the third question is 13.
pub fn number(question: u64) -> Vec<u8> {
    format!("{:02} sealed", 10 + question % 90).into_bytes()
}
