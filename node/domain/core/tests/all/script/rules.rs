//! Rules, groups and networks in scripts, and the plans that result from them.

use quorate_core::{
    ApplicationId, Attribute, AttributeKind, AttributeTest, Change, ClientId, Entrance, Factor, FactorKind, Local,
    Revision, RuleAction, RuleSettings, Trusted, UserId, UserName, When,
    change::SetLocal,
    federation::UserAttributes,
    plan::{LoginContext, Mismatch, plan},
};

use super::{
    World,
    words::{Words, duration_ms, id},
};

/// `position=10 client=vpn groups=a,b user=adm-* from=10.0.0.0/8 with=NAS-Port-Type:5 then=app` or `then=refuse`.
pub fn settings(words: &Words, name: Box<str>) -> RuleSettings {
    let test = |(kind, value): (AttributeKind, &str)| AttributeTest {
        kind,
        value: value.into(),
    };
    RuleSettings {
        name,
        position: words.number("position", 10) as u32,
        when: When {
            client_labels: quorate_core::ClientLabels::new(words.list("labels", str::to_owned)),
            client: words.key("client").map(|name| ClientId(id(name))),
            groups: words.list("groups", super::role_mappings::group),
            user: words.key("user").map(Into::into),
            networks: words.list("from", |text| text.parse().unwrap()),
            attributes: words.list("with", |text| test(attribute(text))),
            places: words.list("places", |text| text.parse().unwrap()),
        },
        then: match &*words.or("then", "app") {
            "refuse" => RuleAction::Refuse,
            application => RuleAction::Application(ApplicationId(id(application))),
        },
    }
}

/// `required=staff,vpn blocked=203.0.113.0/24 trusted=10.0.0.0/8:code`.
pub fn entrance(words: &Words) -> Entrance {
    let trusted = |text: &str| {
        let (network, waives) = text.rsplit_once(':').unwrap();
        Trusted {
            network: network.parse().unwrap(),
            waives: match waives {
                "password" => FactorKind::Password,
                _ => FactorKind::Code,
            },
        }
    };
    let directory = |name: &str| quorate_core::DirectoryId(id(name));
    Entrance {
        required_groups: words.list("required", super::role_mappings::group),
        blocked: words.list("blocked", |text| text.parse().unwrap()),
        trusted: words.list("trusted", trusted),
        default_domain: words.key("default-domain").map(directory),
        allowed_domains: words.has("domains").then(|| words.list("domains", domain)),
    }
}

/// `set-local alice groups=staff,vpn enrol=3600s language=de given-name=Alice`.
pub fn local(world: &World, words: &Words, user: UserId, expected: Option<Revision>) -> Change {
    Change::SetLocal(SetLocal {
        user,
        expected,
        local: Local {
            groups: words.list("groups", |name| name.into()),
            enrol_by_ms: words.key("enrol").map(|lasts| world.now_ms + duration_ms(lasts)),
            enrol_by_extends: words.key("extends") == Some("yes"),
            language: words.or("language", "").into(),
            manager: words.key("manager").map(|name| UserId(id(name))),
            attributes: UserAttributes::new(words.key("given-name").map(|name| ("given_name", name))),
        },
    })
}

/// `with=NAS-Port-Type:5,Framed-IP-Address:10.1.2.3` of a login.
pub fn attributes(words: &Words) -> Box<[Attribute]> {
    let parsed = |text: &str| {
        let (kind, value) = attribute(text);
        Attribute {
            kind,
            value: kind.value(value).unwrap(),
        }
    };
    words.list("with", parsed)
}

fn attribute(text: &str) -> (AttributeKind, &str) {
    let (name, value) = text.split_once(':').unwrap();
    (name.parse::<AttributeKind>().unwrap(), value)
}

impl World {
    /// `plan vpn alice station=10.1.2.3 nas=gate with=…`: what a login would have to prove, and why.
    pub fn plan(&mut self, words: &Words) {
        let user = self.state.user(UserId(id(&words.plain[1]))).cloned();
        let name = UserName::new("", &words.plain[1]);
        let client = self.state.client(ClientId(id(&words.plain[0]))).unwrap().clone();
        let attributes = attributes(words);
        let question = LoginContext {
            client: &client,
            user: user.as_deref(),
            name: user.as_ref().map(|user| &user.name).or(Some(&name)),
            calling_station_id: words.key("station").map(str::as_bytes),
            nas_identifier: words.key("nas").map(str::as_bytes),
            attributes: &attributes,
            device: super::devices::browser(words).and_then(|browser| browser.device),
            sso: super::sessions::sso(words),
            requested: super::sessions::requested(words),
            location: super::risk::location(words),
            rating: None,
            now_ms: self.now_ms,
            network: None,
        };
        let plan = plan(&self.state, &question).unwrap();
        for (rule, why) in plan.passed() {
            let name = self.state.rule(*rule).unwrap().name.clone();
            self.say(format_args!("not {name}: {}", mismatch(*why)));
        }
        let factor = |factor: &Factor| match factor {
            Factor::Password => "password".to_owned(),
            Factor::Code(_) if *factor == Factor::ANY_CODE => "code".to_owned(),
            Factor::Code(kinds) => kinds.iter().map(|kind| kind.into_str()).collect::<Vec<_>>().join("|"),
        };
        let factors: Vec<String> = plan.factors().iter().map(factor).collect();
        let rule = plan.rule();
        let matched = rule.map_or("no rule".to_owned(), |rule| format!("rule {}", rule.name));
        let application = &plan.application().name;
        self.say(format_args!("{matched}: {application} asks for {}", factors.join(", ")));
        for (waived, why) in plan.waived() {
            self.say(format_args!("not asked for: {} ({})", factor(waived), why.into_str()));
        }
        if plan.enrols() {
            self.say("then a first token is given");
        }
        if let Some(refused) = plan.refused() {
            self.say(format_args!("refused: {}", refused.reason()));
        }
    }
}

fn mismatch(why: Mismatch) -> String {
    match why {
        Mismatch::Attribute(kind) => kind.into_str().to_owned(),
        why => why.into_str().to_owned(),
    }
}

/// `local`, or the name of a directory.
pub fn domain(name: &str) -> quorate_core::Domain {
    match name {
        "local" => quorate_core::Domain::Local,
        name => quorate_core::Domain::Directory(quorate_core::DirectoryId(id(name))),
    }
}
