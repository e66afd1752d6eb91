//! Reply rules in scripts, and what replies carry by them.

use quorate_core::{
    ApplicationId, ClientId, ReplyAttribute, ReplyRuleSettings, ReplyTexts, ReplyWhen, UserId,
    reply::{Login, ReplyKind, reply, text_for_strangers},
};

use super::{
    World, show,
    words::{Words, id},
};

/// `position=10 clients=vpn applications=app groups=staff user=alice last=yes
/// set="Tunnel-Type:1=VLAN | Class+=staff" accept="Welcome {name}" reject=TEXT asks=TEXT`.
pub fn settings(words: &Words, name: &str) -> ReplyRuleSettings {
    let set = words.key("set").unwrap_or_default().split('|').map(str::trim);
    ReplyRuleSettings {
        name: words.or("name", name).into(),
        position: words.number("position", 10) as u32,
        when: ReplyWhen {
            client_labels: quorate_core::ClientLabels::new(words.list("labels", str::to_owned)),
            clients: words.list("clients", |name| ClientId(id(name))),
            applications: words.list("applications", |name| ApplicationId(id(name))),
            groups: words.list("groups", |name| name.into()),
            user: words.key("user").map(|name| UserId(id(name))),
        },
        attributes: set.filter(|text| !text.is_empty()).map(attribute).collect(),
        messages: ReplyTexts {
            accept: words.key("accept").map(Into::into),
            reject: words.key("reject").map(Into::into),
            challenge: words.key("asks").map(Into::into),
        },
        last: words.has("last"),
    }
}

/// `Tunnel-Type:1=VLAN` or `Class+=staff`.
pub fn attribute(text: &str) -> ReplyAttribute {
    let (name, value) = text.split_once('=').unwrap();
    let (name, adds) = name.strip_suffix('+').map_or((name, false), |name| (name, true));
    let tagged = name.split_once(':');
    ReplyAttribute {
        name: tagged.map_or(name, |(name, _)| name).into(),
        tag: tagged.map(|(_, tag)| tag.parse().unwrap()),
        value: value.into(),
        adds,
        secret: None,
    }
}

impl World {
    /// `reply vpn alice application=light`: what an accept carries; `reply vpn`: what a reject and a challenge say.
    pub fn reply(&mut self, words: &Words) {
        let client = self.state.client(ClientId(id(&words.plain[0]))).unwrap().clone();
        let Some(name) = words.plain.get(1) else {
            for kind in [ReplyKind::Reject, ReplyKind::Challenge] {
                let text = text_for_strangers(&self.state, &client, kind);
                self.say(format_args!("{kind:?}: {text:?}"));
            }
            return;
        };
        let application = words
            .key("application")
            .map_or(client.application, |name| ApplicationId(id(name)));
        let application = self.state.application(application).unwrap().clone();
        let user = self.state.user(UserId(id(name))).cloned();
        let login = Login {
            client: &client,
            application: &application,
            user: user.as_deref(),
        };
        let reply = reply(&self.state, &login, ReplyKind::Accept);
        for sent in &reply.attributes {
            let (tag, value) = sent.definition.decode(&sent.value);
            let tag = tag.map_or_else(String::new, |tag| format!(":{tag}"));
            let (name, rule) = (sent.definition.name(), &sent.rule);
            self.say(format_args!("{name}{tag} = {value} ({rule})"));
        }
        for left_out in &reply.left_out {
            let (attribute, rule, why) = (&left_out.attribute, &left_out.rule, &left_out.why);
            self.say(format_args!("left out: {attribute} {why} ({rule})"));
        }
        self.say(format_args!("text: {:?}", reply.message));
    }

    pub fn show_reply_rules(&self) -> Option<String> {
        let line = |rule: &quorate_core::ReplyRule| {
            let (name, position, enabled) = (&rule.name, rule.position, rule.enabled);
            format!("{position} {name} enabled={enabled} revision={}", rule.revision)
        };
        show::joined(self.state.reply_rules().map(|rule| line(rule)), "\n")
    }
}
