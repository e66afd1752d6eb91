//! Approvals in scripts: what an application demands, the approvers' answers, and logins that wait for them.

use quorate_core::{
    Approval, Approver, ClientId, CodeId, Command, NodeId, UserId,
    command::{AdvanceApproval, ApprovalStep},
    login::{AwaitApprovers, Step},
};

use super::{
    World, show,
    words::{Words, duration_ms, id},
};

/// `approvers=manager,GROUP needed=2 within=60s` of an application.
pub fn approval(words: &Words) -> Option<Approval> {
    let mut asked = words.key("approvers")?.split(',');
    Some(Approval {
        manager: asked.clone().any(|who| who == "manager"),
        group: asked.find(|who| *who != "manager").map(Into::into),
        needed: words.or("needed", "1").parse().unwrap(),
        within_ms: duration_ms(&words.or("within", "600s")),
    })
}

impl World {
    /// `approver boss approves vpn alice [phone=key] [former=yes]`, or `denies`.
    pub fn approver(&mut self, words: &Words) {
        let (client, user) = (ClientId(id(&words.plain[2])), UserId(id(&words.plain[3])));
        let waiting = self.state.waiting_login(user, client).filter(|_| !words.has("former"));
        let phone = words.key("phone").map(|name| self.token(name).unwrap());
        let step = ApprovalStep::Answer {
            approver: UserId(id(&words.plain[0])),
            approves: words.plain[1] == "approves",
            phone: phone.map(|phone| (phone.id, phone.revision)),
            source: [192, 0, 2, 9].into(),
        };
        let (login, node) = (waiting.map_or(CodeId(0), |waiting| waiting.id), NodeId(1));
        let outcome = self.apply(&Command::AdvanceApproval(AdvanceApproval {
            user,
            client,
            login,
            node,
            step,
        }));
        let (approver, answer) = (words.word(0), words.word(1));
        self.say(format_args!("{approver} {answer}: {}", show::outcome(&outcome)));
    }

    /// What a node does: tells the approvers and waits. With `approves=boss` or `denies=boss`, one answers meanwhile.
    pub fn hear_approvers(&mut self, hear: AwaitApprovers, words: &Words) -> Step {
        let waiting = hear.waiting();
        if waiting.announced.is_none() {
            let claim = AdvanceApproval::new(waiting, NodeId(1), ApprovalStep::Announce(CodeId(1)));
            self.apply(&Command::AdvanceApproval(claim));
            let name = |one: &Approver| self.state.user(one.user).unwrap().name.to_string();
            let names = Vec::from_iter(waiting.approvers.iter().map(name));
            self.say(format_args!("tell {}", names.join(", ")));
        }
        for word in ["approves", "denies"] {
            if let Some(who) = words.key(word).filter(|_| hear.waits()) {
                let line = format!("{who} {word} {} {}", words.word(0), words.word(1));
                self.approver(&Words::parse(&line));
            }
        }
        hear.answer(&self.state)
    }
}
